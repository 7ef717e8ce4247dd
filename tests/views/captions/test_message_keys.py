"""Tests that every caption key has a message."""

import re
from pathlib import Path

import hasim.replay
import hasim.views
from hasim.i18n import has_message

LITERAL_KEY = re.compile(r'\b(?:Claim|Effect|make)\(\s*"([\w.-]+)"')
CONDITIONAL_KEY = re.compile(r'\b(?:Claim|Effect|make)\(\s*"([\w.-]+)" if [^"]* else "([\w.-]+)"')


def test_every_key_has_message() -> None:
    paths = [*Path(hasim.views.__file__).parent.rglob("*.py"), *Path(hasim.replay.__file__).parent.rglob("*.py")]
    source = "\n".join(path.read_text(encoding="utf-8") for path in paths)
    keys = {*LITERAL_KEY.findall(source), *(key for pair in CONDITIONAL_KEY.findall(source) for key in pair)}
    assert len(keys) > 20
    assert [] == [key for key in keys if not has_message(f"caption.{key}")]
