"""The terminal, which has a tab for each node."""

from collections import deque
from collections.abc import Iterable
from dataclasses import asdict
from typing import Any, cast
from uuid import uuid4

import ipywidgets as widgets
import traitlets

from hasim.core.cib.secrets import mask_text
from hasim.i18n import translate
from hasim.lab.model.controller import BoardController
from hasim.lab.panels.terminal_messages import (
    TerminalEditorCode,
    TerminalLabels,
    TerminalLine,
    TerminalMessage,
    TerminalReply,
    TerminalRequest,
    TerminalState,
)
from hasim.lab.widgets.frontend_widget import STATIC, FrontendWidget, create_json_trait
from hasim.replay.log.inputs import ECHO_KEY, RunAction
from hasim.replay.terminal import ClosedMode, EditorMode, PromptMode, RunningMode, Terminal
from hasim.replay.terminal.state import to_plain_text

MODE_NAMES = {PromptMode: "prompt", RunningMode: "running", EditorMode: "editor", ClosedMode: "closed"}
MAX_REMEMBERED_REPLIES = 100
"""Each page repeats only its last request, but several pages can show the same pane."""


class TerminalPane(FrontendWidget):
    """A pane that shows the selected node's `Terminal`. The browser edits the line and sends one request at a time."""

    view = "terminal"
    pane_id = traitlets.Unicode().tag(sync=True)
    """The key under which the views of this pane share the line being typed."""
    nodes = traitlets.List(traitlets.Unicode()).tag(sync=True)
    labels: TerminalLabels | None = create_json_trait()
    text = traitlets.Unicode().tag(sync=True)
    earlier_lines = traitlets.Int().tag(sync=True)
    """The number of lines of `text` that a card leaves in the scrollback, because they precede its task."""
    state: TerminalState | None = create_json_trait()
    reply: TerminalReply | None = create_json_trait()
    """The answer to the last request. Unlike a custom message, a trait arrives together with the new screen."""
    focus_request = traitlets.Unicode().tag(sync=True)
    """A unique ID for the latest request for the focus, or "". The page grants each once, when the pane is visible."""

    def __init__(
        self,
        controller: BoardController,
        node: str,
        lang: str,
        terminals: dict[str, Terminal] | None = None,
        **options: Any,
    ) -> None:
        labels = {name: translate(f"panel.terminal.{name}", lang) for name in TerminalLabels.__annotations__}
        super().__init__(pane_id=uuid4().hex, nodes=list(controller.session.nodes), labels=labels, **options)
        self._controller = controller
        self._node = node
        self._lang = lang
        self._terminals = {} if terminals is None else terminals
        self._editor_keys: dict[str, str] = {}
        """The key of the open editor on each node. An editor's unsaved text exists only in the browser."""
        self._replies: deque[TerminalReply] = deque(maxlen=MAX_REMEMBERED_REPLIES)
        self.on_msg(lambda _, content, __: self._receive(content))
        self.refresh()

    def _receive(self, message: Any) -> None:
        if "request" in message:
            self.handle_request(message)
        elif "load_editor" in message:
            self.send(TerminalEditorCode(editor_code=(STATIC / "editor.js").read_text(encoding="utf-8")))

    @property
    def terminal(self) -> Terminal:
        """The terminal of the selected node."""
        if self._node not in self._terminals:
            self._terminals[self._node] = Terminal(self._controller.session, self._node, self._lang)
            self._controller.terminals.add(self._terminals[self._node])
        return self._terminals[self._node]

    def refresh(self) -> None:
        """Synchronize the terminal with the session and display it."""
        terminal, node = self.terminal, self._node
        terminal.sync(self._controller.session)
        mode = terminal.mode
        state = {
            "node": node,
            "label": translate("panel.terminal.label", self._lang, node=terminal.host),
            "history": list(terminal.history),
            "mode": MODE_NAMES[type(mode)],
            **asdict(mode),
        }
        # The browser keeps unsaved text under this key, so it must stay the same until the editor closes.
        if isinstance(mode, EditorMode):
            state["key"] = self._editor_keys.setdefault(node, f"hasim-editor-{uuid4().hex}")
        else:
            self._editor_keys.pop(node, None)
        text = terminal.text
        if isinstance(mode, ClosedMode):
            text += translate("panel.terminal.offline", self._lang, node=node) + "\n"
        if self._controller.has_lost_lines:
            lines = "".join(f"  {to_plain_text(line)}\n" for line in self._controller.uncommitted)
            text += f"{translate('panel.terminal.lost_lines', self._lang)}\n{lines}"
        with self.hold_sync():
            self.text = text
            self.state = cast(TerminalState, state)

    def handle_request(self, message: TerminalMessage) -> None:
        """Handle a request from the browser once. The browser waits for the reply even if the request fails."""
        # The browser repeats a request until it gets the reply.
        earlier = next((reply for reply in self._replies if reply["id"] == message["id"]), None)
        if earlier:
            with self.hold_sync():
                self.reply = earlier
                self.send_state(["text", "state", "reply"])  # The first update may have been lost.
            return
        reply: TerminalReply = {"id": message["id"]}
        self._replies.append(reply)
        with self.hold_sync():
            self.focus_request = ""  # A reloaded page must not grant it again.
            try:
                if completion := self._dispatch(message["request"]):
                    reply["completion"] = completion
                if message["request"]["type"] == "submit" or not self._controller.has_lost_lines:
                    self._note_uncommitted()
                self.refresh()
            finally:
                self.reply = reply

    def _note_uncommitted(self) -> None:
        """Tell the controller which changes wait for a commit, so that the next kernel can report their loss."""
        controller = self._controller
        terminals = sorted(controller.terminals, key=lambda terminal: terminal.node)
        controller.has_lost_lines = False
        controller.uncommitted = tuple(list_uncommitted(terminals))

    def _dispatch(self, request: TerminalRequest) -> TerminalLine | None:
        """Pass a request to the selected terminal. Return the completed line if it asks for a completion."""
        terminal, run = self.terminal, self._controller.run_in_terminal
        terminal.sync(self._controller.session)
        match request:
            case {"type": "select", "node": str(node)} if node in self.nodes:
                self._node = node
            case {"type": "complete", "line": str(line), "cursor": int(cursor)}:
                return self._complete(line, cursor)
            case {"type": "close"}:
                self._controller.close_terminal()
            case {"type": "clear"}:
                terminal.clear()
            case {"type": "submit", "text": str(text)}:
                run(lambda: terminal.submit(text))
            case {"type": "interrupt", "line": str(line)}:
                run(lambda: terminal.interrupt(line))
            case {"type": "eof"}:
                run(terminal.send_eof)
            case {"type": "save", "text": str(text)}:
                run(lambda: terminal.save(text))
                self._forget_closed_editor()
            case {"type": "write", "text": str(text)}:
                run(lambda: terminal.write(text))
            case {"type": "cancel"}:
                run(terminal.cancel)
                self._forget_closed_editor()
        return None

    def _complete(self, line: str, cursor: int) -> TerminalLine:
        """Complete a line. The browser counts the cursor position in UTF-16 code units."""
        bytes_before_cursor = line.encode("utf-16-le", "replace")[: 2 * cursor]
        index = len(bytes_before_cursor.decode("utf-16-le", "ignore"))
        completion = self.terminal.complete(line, index)
        bytes_before_cursor = completion.line[: completion.cursor].encode("utf-16-le", "replace")
        return {"line": completion.line, "cursor": len(bytes_before_cursor) // 2}

    def _forget_closed_editor(self) -> None:
        """Discard the closed editor's key, so that an editor opened by the next pasted command gets a new key."""
        mode = self.terminal.mode
        has_save_failed = isinstance(mode, EditorMode) and mode.error
        if not has_save_failed and not self._controller.outcome.error:
            self._editor_keys.pop(self._node, None)


def list_uncommitted(terminals: Iterable[Terminal]) -> list[str]:
    """Return the changes that were typed at a crm prompt and not committed, without their secrets."""
    lines = [line for terminal in terminals for line in terminal.pending_lines]
    if not lines:
        return []
    from hasim.course.activities.diagnosis import list_edits  # Not needed for the first cluster view.

    return [mask_text(edit) for edit in list_edits(lines)]


class TerminalPanel:
    """A panel with two terminal panes. The page shows the second one only if both have room for 80 columns."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller = controller
        self._echoed: object = None
        nodes = controller.session.nodes
        pane_nodes = (nodes * 2)[:2]  # A single node is shown in both panes.
        self.panes = tuple(TerminalPane(controller, node, lang) for node in pane_nodes)
        self.widget = widgets.HBox(self.panes)
        self.widget.add_class("hasim-terminals")
        controller.observe(self._on_tick, "ticks")
        # Stop observing when the widget is closed.
        self.widget.observe(lambda _: controller.unobserve(self._on_tick, "ticks"), "comm")

    def refresh(self) -> None:
        """Update both panes from the session. The first one switches to the node of a newly echoed command."""
        for step in self._controller.session.history[-2:]:  # A command is followed by the wait for its effect.
            is_new_echo = ECHO_KEY in step.input.metadata and step is not self._echoed
            if is_new_echo and isinstance(step.input.action, RunAction):
                self._echoed = step
                self.panes[0]._node = step.input.action.node
        for pane in self.panes:
            pane.refresh()

    def focus(self) -> None:
        """Move the keyboard focus to the first pane as soon as it is visible."""
        self.panes[0].focus_request = uuid4().hex

    def _on_tick(self, _: object) -> None:
        if self._controller.terminal_open and not self._controller.hidden:
            self.refresh()
