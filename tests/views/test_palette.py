"""Tests that all renderers take their colors from the palette."""

import re
from pathlib import Path

import hasim
from hasim.views.palette import PALETTE_CSS


def test_renderers_use_only_palette_colors() -> None:
    root = Path(hasim.__file__).parent
    for package in ("lab", "export", "plotting", "views/static"):
        paths = [path for path in (root / package).rglob("*") if path.suffix in (".py", ".css", ".js", ".html")]
        sources = {path: path.read_text(encoding="utf-8") for path in paths}
        defined = set(re.findall(r"(--[\w-]+):", PALETTE_CSS + "".join(sources.values())))
        for path, source in sources.items():
            assert re.findall(r"(?<!&)#(?:[0-9a-f]{3}){1,2}\b", source) == [], path
            assert set(re.findall(r"(?<!content: )var\((--hasim-[\w-]+)\)", source)) <= defined, path
