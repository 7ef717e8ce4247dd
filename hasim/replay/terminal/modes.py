"""The input modes of a terminal."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class PromptMode:
    """The mode in which the terminal reads a line. `prompt` is a single line, and `echo` is False for a password."""

    prompt: str
    echo: bool = True


@dataclass(frozen=True, slots=True)
class RunningMode:
    """The mode in which a program runs until it is interrupted.

    `screen` is the display of a full-screen program, or None if the program appends to `Terminal.text`.
    """

    screen: str | None = None


@dataclass(frozen=True, slots=True)
class EditorMode:
    """The mode in which an editor is open. After a failed save, `text` is the rejected text and `error` says why."""

    title: str
    text: str
    error: str = ""
    is_modal: bool = True
    saved_text: str = ""
    """The text that remains if the editor is closed without saving again."""
    is_deferred: bool = False
    """Whether `saved_text` takes effect only when the editor is closed."""


@dataclass(frozen=True, slots=True)
class ClosedMode:
    """The mode in which the node is down. The terminal ignores input and logs in again when the node is up."""


TerminalMode = PromptMode | RunningMode | EditorMode | ClosedMode
