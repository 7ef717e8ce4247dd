"""The table of the Board's panels, in the order of their buttons.

A panel's name is its key in `hasim.i18n.lab.panels`.
"""

from collections.abc import Callable, Mapping
from functools import partial
from typing import TYPE_CHECKING, Any

from hasim.lab.panels.base import Panel
from hasim.lab.panels.commands import OperatePanel
from hasim.lab.panels.compare_branches import ComparePanel
from hasim.lab.panels.configuration import ConfigurePanel
from hasim.lab.panels.events import EventsPanel
from hasim.lab.panels.explanation import WhyPanel
from hasim.lab.panels.files import FilesPanel
from hasim.lab.panels.history import TravelPanel
from hasim.lab.panels.import_config import OwnPanel
from hasim.lab.panels.logs import LogsPanel
from hasim.lab.panels.network_faults import FaultsPanel
from hasim.lab.panels.plots import PicturesPanel
from hasim.lab.panels.predictions import PredictPanel
from hasim.lab.panels.presenter import TeachPanel
from hasim.lab.panels.save_open import KeepPanel
from hasim.lab.panels.shortcuts import KeysPanel
from hasim.lab.panels.terminal import TerminalPanel

if TYPE_CHECKING:
    from hasim.lab.board import Board

PANELS: Mapping[str, Callable[[Any, str], Panel]] = {
    "why": WhyPanel,
    "predict": PredictPanel,
    "pictures": PicturesPanel,
    "travel": TravelPanel,
    "compare": ComparePanel,
    "operate": OperatePanel,
    "configure": ConfigurePanel,
    "faults": FaultsPanel,
    "terminal": TerminalPanel,
    "events": EventsPanel,
    "logs": LogsPanel,
    "files": FilesPanel,
    "teach": TeachPanel,
    "keys": KeysPanel,
    "keep": KeepPanel,
    "own": OwnPanel,
}
"""The class of each panel, which is called with a Board and a language."""

GROUPS: Mapping[str, str] = {"why": "understand", "operate": "act", "events": "look", "teach": "session"}
"""The first panel of each group of buttons, and the group's name (in `hasim.i18n.lab.panels`, as "drawer...")."""


def makers(board: "Board") -> dict[str, Callable[[], Panel]]:
    """The function that creates each panel for a Board."""
    return {key: partial(make, board, board.lang) for key, make in PANELS.items()}
