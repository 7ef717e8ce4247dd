"""Tests that all renderers take their colors from the palette."""

import re
from pathlib import Path

import hasim
from hasim.views.palette import PALETTE_CSS


def test_renderers_use_only_palette_colors() -> None:
    root = Path(hasim.__file__).parent
    for path in (
        path for package in ("lab", "export", "plotting", "views/static") for path in (root / package).rglob("*")
    ):
        if path.suffix in (".py", ".css", ".js", ".html"):
            source = path.read_text(encoding="utf-8")
            assert re.findall(r"(?<!&)#(?:[0-9a-f]{3}){1,2}\b", source) == [], path
            for name in re.findall(r"(?<!content: )var\((--hasim-[\w-]+)\)", source):
                assert f"{name}:" in PALETTE_CSS + source, path
