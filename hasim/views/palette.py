"""The colors of the plots, the live cluster view and exported files."""

from dataclasses import dataclass
from typing import Final


@dataclass(frozen=True, slots=True)
class Palette:
    """Colors by meaning, as ``#rrggbb``. Renderers pair every color with a shape or a label.

    Attributes
    ----------
    ok, error, warning : str
        Running or online; failed or down; in transition or degraded.
    accent : str
        Promoted instances, selections and user actions.
    muted, border : str
        Secondary text; outlines and grid lines.
    text, background : str
        Defaults where neither a page theme nor ``rcParams`` applies.
    series : tuple of str
        Categorical colors, such as one for each node or network partition.
    """

    ok: str
    error: str
    warning: str
    accent: str
    muted: str
    border: str
    text: str
    background: str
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
    series=("#0072b2", "#a86500", "#9a4f80", "#007a5a", "#5b5fc7", "#7a5c3e", "#007c89", "#6b7500"),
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
    series=("#56b4e9", "#e69f00", "#dd93bd", "#4cc38a", "#a5a8ff", "#c9a887", "#5fd0dc", "#c3cf52"),
)
