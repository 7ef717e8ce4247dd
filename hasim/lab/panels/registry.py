"""The Board's panels, in the order of their buttons."""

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
from hasim.lab.panels.logs import LogsPanel
from hasim.lab.panels.network_faults import NetworkFaultsPanel
from hasim.lab.panels.plots import PlotsPanel
from hasim.lab.panels.predictions import PredictionsPanel
from hasim.lab.panels.presenter import PresenterPanel
from hasim.lab.panels.save_open import ImportConfigPanel, SaveOpenPanel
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

GROUPS: Mapping[str, str] = {"why": "understand", "operate": "act", "events": "look", "teach": "session"}
"""The first panel of each button group, and the name of the group."""


def create_panel_factories(controller: BoardController) -> dict[str, Callable[[], DrawerPanel]]:
    """Return a function that creates each panel, by key."""
    return {key: partial(panel_class, controller, controller.lang) for key, panel_class in PANELS.items()}
