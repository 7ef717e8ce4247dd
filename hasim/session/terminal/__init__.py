"""An interactive terminal on a simulated node, independent of any front end."""

from hasim.session.terminal.modes import ClosedMode, EditorMode, PromptMode, RunningMode, TerminalMode
from hasim.session.terminal.shell_input import LineCompletion
from hasim.session.terminal.terminal import Terminal

__all__ = ["ClosedMode", "EditorMode", "LineCompletion", "PromptMode", "RunningMode", "Terminal", "TerminalMode"]
