"""The data that a terminal pane exchanges with the browser."""

from typing import Literal, NotRequired, TypedDict


class TerminalLabels(TypedDict):
    """The translated labels of a pane."""

    node: str
    keys: str
    running_keys: str
    close: str
    save: str
    cancel: str
    editor_loading: str
    editor_keys: str
    editor_confirm: str
    editor_filename: str
    editor_written: str
    editor_deferred: str
    editor_position: str
    editor_undo: str
    editor_ime: str
    editor_unknown_key: str
    editor_normal: str
    editor_insert: str
    editor_unsaved: str


class TerminalState(TypedDict):
    """The selected node, its command history, and the name and fields of its terminal's mode."""

    node: str
    label: str
    history: list[str]
    mode: Literal["prompt", "running", "editor", "closed"]
    prompt: NotRequired[str]
    echo: NotRequired[bool]
    screen: NotRequired[str | None]
    title: NotRequired[str]
    text: NotRequired[str]
    error: NotRequired[str]
    is_modal: NotRequired[bool]
    saved_text: NotRequired[str]
    is_deferred: NotRequired[bool]
    key: NotRequired[str]
    """The key under which the browser keeps the unsaved text of the open editor."""


class TerminalSimpleRequest(TypedDict):
    """A request without arguments."""

    type: Literal["close", "clear", "eof", "cancel"]


class TerminalTextRequest(TypedDict):
    """A request to run command lines, or to save the text of the editor. ``write`` leaves the editor open."""

    type: Literal["submit", "save", "write"]
    text: str


class TerminalSelectRequest(TypedDict):
    """A request to show the terminal of another node."""

    type: Literal["select"]
    node: str


class TerminalInterruptRequest(TypedDict):
    """A press of Ctrl+C, with the line that it discards."""

    type: Literal["interrupt"]
    line: str


class TerminalLine(TypedDict):
    """A command line. The cursor position is in UTF-16 code units."""

    line: str
    cursor: int


class TerminalCompleteRequest(TerminalLine):
    """A request to complete the word at the cursor."""

    type: Literal["complete"]


TerminalRequest = (
    TerminalSimpleRequest
    | TerminalTextRequest
    | TerminalSelectRequest
    | TerminalInterruptRequest
    | TerminalCompleteRequest
)


class TerminalMessage(TypedDict):
    """A request with a unique ID. The browser repeats the message until it gets the reply."""

    id: str
    request: TerminalRequest


class TerminalEditorCode(TypedDict):
    """The JavaScript module of the editor, which a page without CodeMirror requests with ``load_editor``."""

    editor_code: str


class TerminalReply(TypedDict):
    """The answer to the message with the same ID."""

    id: str
    completion: NotRequired[TerminalLine]
