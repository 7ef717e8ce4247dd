"""An interactive terminal on a simulated node, independent of any front end."""

from hasim.replay.terminal.modes import ClosedMode, EditorMode, PromptMode, RunningMode, TerminalMode
from hasim.replay.terminal.shell_input import LineCompletion
from hasim.replay.terminal.terminal import Terminal

__all__ = ["ClosedMode", "EditorMode", "LineCompletion", "PromptMode", "RunningMode", "Terminal", "TerminalMode"]
