"""The input modes of a terminal."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class PromptMode:
    """The terminal reads a line after `prompt`, which has no line break. `echo` is False for a password."""

    prompt: str
    echo: bool = True


@dataclass(frozen=True, slots=True)
class RunningMode:
    """A program runs until it is interrupted.

    `screen` is the display of a full-screen program, or None if the program appends to `Terminal.text`.
    """

    screen: str | None = None


@dataclass(frozen=True, slots=True)
class EditorMode:
    """An editor is open on `text`. After a rejected save, `text` is the rejected text and `error` the reason."""

    title: str
    text: str
    error: str = ""


@dataclass(frozen=True, slots=True)
class ClosedMode:
    """The node is down. The terminal ignores input, and logs in again when the node is up."""


TerminalMode = PromptMode | RunningMode | EditorMode | ClosedMode
