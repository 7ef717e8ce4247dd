"""The place for a task's terminal on the Board of an incident or a project."""

import traitlets

from hasim.lab.widgets.frontend_widget import FrontendWidget


class TerminalSlot(FrontendWidget):
    """An empty area. While it is docked, the page moves the terminal of the card with the same `board` into it."""

    view = "terminal_slot"
    board = traitlets.Unicode().tag(sync=True)
