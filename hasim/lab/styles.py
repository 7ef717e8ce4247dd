"""Load the style sheets of the widgets."""

from pathlib import Path

from hasim.views.palette import PALETTE_CSS


def load_css(*names: str) -> str:
    """Concatenate the palette's custom properties and the named files in ``static``."""
    folder = Path(__file__).with_name("static")
    return PALETTE_CSS + "".join((folder / f"{name}.css").read_text(encoding="utf-8") for name in names)
