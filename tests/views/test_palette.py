"""Tests that all renderers take their colors from the palette."""

import re

import pytest

from hasim.views.palette import PALETTE_CSS
from hasim.views.states import STATE_CSS
from tests.support import ROOT

pytestmark = pytest.mark.slow


def test_renderers_use_only_palette_colors() -> None:
    generated = (ROOT / "hasim/lab/static", ROOT / "hasim/lab/labextensions", ROOT / "frontend/style/palette.css")
    for folders in (("hasim/lab", "frontend/src", "frontend/style"), ("hasim/export",), ("hasim/plotting",)):
        paths = [
            path
            for folder in folders
            for path in (ROOT / folder).rglob("*")
            if path.suffix in (".py", ".css", ".js", ".ts", ".html") and not any(map(path.is_relative_to, generated))
        ]
        assert paths
        sources = {path: path.read_text(encoding="utf-8") for path in paths}
        defined = set(re.findall(r"(--[\w-]+):", PALETTE_CSS + STATE_CSS + "".join(sources.values())))
        for path, source in sources.items():
            assert re.findall(r"(?<!&)#(?:[0-9a-f]{3}){1,2}\b", source) == [], path
            assert set(re.findall(r"(?<!content: )var\((--hasim-[\w-]+)\)", source)) <= defined, path
