"""The classes of the panels that are created on first use."""

from collections.abc import Callable, Mapping

from hasim.lab.model.controller import BoardController
from hasim.lab.panels.area import BoardPanel
from hasim.lab.panels.configuration import ConfigurationPanel
from hasim.lab.panels.events import EventsPanel
from hasim.lab.panels.explanation import ExplanationPanel
from hasim.lab.panels.history import HistoryPanel
from hasim.lab.panels.logs import LogsPanel
from hasim.lab.panels.more_plots import MorePlotsPanel
from hasim.lab.panels.save_open import SaveOpenPanel
from hasim.lab.panels.shortcuts import ShortcutsPanel
from hasim.lab.panels.terminal import TerminalPanel
from hasim.lab.panels.what_if import WhatIfPanel
from hasim.lab.widgets.equivalent_commands import EquivalentCommandsPanel

PANEL_CLASSES: Mapping[str, Callable[[BoardController, str], BoardPanel]] = {
    "terminal": TerminalPanel,
    "what_if": WhatIfPanel,
    "why": ExplanationPanel,
    "configuration": ConfigurationPanel,
    "inputs": HistoryPanel,
    "events": EventsPanel,
    "logs": LogsPanel,
    "commands": EquivalentCommandsPanel,
    "plots": MorePlotsPanel,
    "save": SaveOpenPanel,
    "keys": ShortcutsPanel,
}
