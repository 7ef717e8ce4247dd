"""The table of the Board's panels, in the order of their buttons.

A panel's name is part of its message key.
"""

from collections.abc import Callable, Mapping
from functools import partial

from hasim.lab.model.controller import BoardController
from hasim.lab.panels.commands import CommandsPanel
from hasim.lab.panels.compare_branches import CompareBranchesPanel
from hasim.lab.panels.configuration import ConfigurationPanel
from hasim.lab.panels.drawer import DrawerPanel
from hasim.lab.panels.events import EventsPanel
from hasim.lab.panels.explanation import ExplanationPanel
from hasim.lab.panels.files import FilesPanel
from hasim.lab.panels.history import HistoryPanel
from hasim.lab.panels.import_config import ImportConfigPanel
from hasim.lab.panels.logs import LogsPanel
from hasim.lab.panels.network_faults import NetworkFaultsPanel
from hasim.lab.panels.plots import PlotsPanel
from hasim.lab.panels.predictions import PredictionsPanel
from hasim.lab.panels.presenter import PresenterPanel
from hasim.lab.panels.save_open import SaveOpenPanel
from hasim.lab.panels.shortcuts import ShortcutsPanel
from hasim.lab.panels.terminal import TerminalPanel

PANELS: Mapping[str, Callable[[BoardController, str], DrawerPanel]] = {
    "why": ExplanationPanel,
    "predict": PredictionsPanel,
    "pictures": PlotsPanel,
    "travel": HistoryPanel,
    "compare": CompareBranchesPanel,
    "operate": CommandsPanel,
    "configure": ConfigurationPanel,
    "faults": NetworkFaultsPanel,
    "terminal": TerminalPanel,
    "events": EventsPanel,
    "logs": LogsPanel,
    "files": FilesPanel,
    "teach": PresenterPanel,
    "keys": ShortcutsPanel,
    "keep": SaveOpenPanel,
    "own": ImportConfigPanel,
}
"""The class of each panel, which is called with a Board and a language."""

GROUPS: Mapping[str, str] = {"why": "understand", "operate": "act", "events": "look", "teach": "session"}
"""The first panel of each group of buttons, and the group's name (a "drawer.*" message)."""


def create_panel_factories(controller: BoardController) -> dict[str, Callable[[], DrawerPanel]]:
    """The function that creates each panel for a Board."""
    return {key: partial(make, controller, controller.lang) for key, make in PANELS.items()}
