"""The colors of the plots, the live cluster view and exported files."""

from dataclasses import asdict, dataclass
from typing import Final


@dataclass(frozen=True, slots=True)
class Palette:
    """Colors by meaning, as ``#rrggbb``. Renderers pair every color with a shape or a label.

    Attributes
    ----------
    ok, error, warning : str
        The colors for healthy, failed, and transitional or degraded states, respectively.
    accent : str
        Promoted instances, selections and user actions.
    muted, border : str
        `muted` is for secondary text, and `border` is for outlines and grid lines.
    text, background : str
        Defaults where neither a page theme nor ``rcParams`` applies.
    surface, divider : str
        `surface` is the background of code and cards, and `divider` is for the lines between them.
    accent_surface, error_surface, warning_surface : str
        The backgrounds of notes, error messages and marked text.
    series : tuple of str
        Colors for kinds of constraints and operations. None of them is green, amber or red, which stand for states.
    """

    ok: str
    error: str
    warning: str
    accent: str
    muted: str
    border: str
    text: str
    background: str
    surface: str
    divider: str
    accent_surface: str
    error_surface: str
    warning_surface: str
    series: tuple[str, ...]


LIGHT: Final = Palette(
    ok="#187d51",
    error="#c4362f",
    warning="#946600",
    accent="#0072b2",
    muted="#5b6770",
    border="#9aa5ad",
    text="#1a1a1a",
    background="#ffffff",
    surface="#f6f7f8",
    divider="#c9ced3",
    accent_surface="#eaf3fc",
    error_surface="#fff2ef",
    warning_surface="#fff0b3",
    series=("#0072b2", "#8338b8", "#007c89", "#a8327f", "#3d45b0", "#6e5a4b", "#44607a", "#6b5a8e"),
)
DARK: Final = Palette(
    ok="#4cc38a",
    error="#ff7b72",
    warning="#e3b341",
    accent="#56b4e9",
    muted="#a0abb4",
    border="#66727b",
    text="#e8eaed",
    background="#212121",
    surface="#2b2e31",
    divider="#4a5259",
    accent_surface="#1c3345",
    error_surface="#422523",
    warning_surface="#453a14",
    series=("#56b4e9", "#cf9bff", "#5fd0dc", "#f08fcb", "#9aa2ff", "#c2ae9f", "#9fbad1", "#bbaedb"),
)
NODE_COLORS: Final = ("#56b4e9", "#e69f00", "#009e73", "#cc79a7", "#f0e442", "#0072b2")
"""The colors of Okabe and Ito for readers with color blindness, without black and the red that an outage has."""


def _format_properties(palette: Palette) -> str:
    colors = asdict(palette)
    colors |= {f"series-{index}": color for index, color in enumerate(colors.pop("series"))}
    return " ".join(f"--hasim-{name.replace('_', '-')}: {color};" for name, color in colors.items())


PALETTE_CSS: Final = (
    f':root {{ {_format_properties(LIGHT)} }}\n[data-jp-theme-light="false"] {{ {_format_properties(DARK)} }}\n'
)
"""The colors as CSS custom properties, such as ``--hasim-ok``, that follow the JupyterLab theme."""


def _format_variable(name: str, fallback: str) -> str:
    return f"var(--hasim-{name.replace('_', '-')}, {fallback})"


THEME: Final = Palette(
    **{name: _format_variable(name, color) for name, color in asdict(LIGHT).items() if name != "series"},
    series=tuple(_format_variable(f"series-{index}", color) for index, color in enumerate(LIGHT.series)),
)
"""References to the `PALETTE_CSS` properties, for inline styles. They fall back to the light colors."""
