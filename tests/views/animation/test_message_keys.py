"""Every caption key has a message."""

import re
from pathlib import Path

import hasim.views.animation
from hasim.i18n import has_message

LINE = re.compile(r'\b(?:Line|make)\(\s*"([\w.-]+)"')
CHOICE = re.compile(r'\b(?:Line|make)\(\s*"([\w.-]+)" if [^"]* else "([\w.-]+)"')


def test_each_key_is_in_the_catalogue() -> None:
    folder = Path(hasim.views.animation.__file__).parent
    source = "\n".join(path.read_text(encoding="utf-8") for path in folder.glob("*.py"))
    keys = {*LINE.findall(source), *(key for pair in CHOICE.findall(source) for key in pair)}
    assert len(keys) > 20
    assert [] == [key for key in keys if not has_message(f"film.{key}")]
