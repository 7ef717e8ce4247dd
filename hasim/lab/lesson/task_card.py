"""The card of a task, which adds a terminal and the transcript of the learner's commands."""

from collections.abc import Iterable, Mapping, Sequence
from html import escape
from textwrap import indent
from typing import Any
from uuid import uuid4

from hasim.course import ExerciseResult
from hasim.course.goals.log_answers import parse_command
from hasim.i18n import translate
from hasim.i18n.notices import translate_notices
from hasim.lab.board_view import BoardView
from hasim.lab.dock import DOCK
from hasim.lab.lesson.answer_form import AnswerForm, choose_running_node, format_answer, is_answer
from hasim.lab.panels.terminal import TerminalPane, list_uncommitted
from hasim.lab.panels.terminal_messages import TerminalMessage
from hasim.lab.widgets.card import Card, CardStatus, render_note
from hasim.replay.log.inputs import SettleAction, WaitAction
from hasim.replay.log.steps import Step
from hasim.replay.terminal import RunningMode
from hasim.replay.terminal.state import to_plain_text
from hasim.replay.terminal.terminal import MAX_OUTPUT_LENGTH


class TaskCard(TerminalPane, Card):
    """A card with a terminal. The cards of one cluster share their shells, including history and scrollback."""

    view = "card"

    def __init__(self, kind: str, board_view: BoardView, lang: str, node: str = "") -> None:
        self._board_view = board_view
        controller = board_view.controller
        self._details = ""
        self._earlier_texts: dict[str, list[str]] = {}
        """The lines that each node had before this card."""
        for terminal in controller.task_terminals.values():
            if isinstance(terminal.mode, RunningMode):  # Every task starts at a prompt.
                terminal.interrupt()
        if node and not controller.session.world.machines[node].on:  # It would have no prompt.
            node = ""
        # The page can move the terminal to the Board of this name, where it replaces the plots.
        board = board_view.name
        if controller.is_project and not board_view.has_nothing_to_plot:
            board = ""  # The terminal stays in the card, because the tests of the service need the plots.
        super().__init__(controller, node, lang, controller.task_terminals, kind=kind, card_lang=lang, board=board)
        self.form = AnswerForm(self, board_view, lang)
        self.observe(lambda _: self.refresh(), "content")
        controller.observe(lambda _: self.refresh(), ["revision", "ticks"])

    def refresh(self) -> None:
        """Update the terminal while it is shown."""
        if not (self.content and self.content["has_terminal"]):
            self.text = ""
            return
        session = self._controller.session
        with self.hold_sync():
            self.nodes = list(session.nodes)  # Each variant of an incident has other names.
            if self._node not in self.nodes:
                self._node = choose_running_node(session)
            super().refresh()

            # Cards share a terminal. Count the lines that precede this card, which stay in the scrollback.
            lines = self.terminal.text.split("\n")[:-1]
            self.earlier_lines = _count_common_lines(self._earlier_texts.get(self._node, lines), lines)
            self._earlier_texts[self._node] = lines[: self.earlier_lines]

    def click(self, key: str) -> None:
        """Run the action of a button. The page adds the button "terminal" while the terminal is on the Board."""
        if key == "terminal":
            DOCK.activate(self._board_view)
            self._controller.close_terminal()  # The Board's own terminal would cover it.
            self.focus_request = uuid4().hex
        else:
            super().click(key)

    def handle_request(self, message: TerminalMessage) -> None:
        """Bring the task's Board to the front, and handle a request of the terminal."""
        DOCK.activate(self._board_view)
        super().handle_request(message)
        self._show_uncommitted()

    def show(self, status: CardStatus, instruction: str, **parts: Any) -> None:
        """Replace the content. See `Card.show`."""
        super().show(status, instruction, **parts)
        self._details = parts.get("details", "")
        self._show_uncommitted()

    def _show_uncommitted(self) -> None:
        """Add a note above the hints if a change was typed at the crm prompt but has not been committed."""
        if not (self.content and self.content["has_terminal"]):
            return
        note = ""
        if edits := list_uncommitted(self._terminals.values()):
            note = render_note(translate("clue.uncommitted", self._lang, command=edits[-1]))
        self.content = {**self.content, "details": note + self._details}

    def render_transcript(self, steps: Sequence[Step]) -> str:
        """Render commands and faults with their output, which is folded except for the last command."""
        attempts = list_attempts(steps)
        rows = []
        # The output of a program that is still running, such as crm_mon.
        live = self._terminals[self._node].live_output if self._node in self._terminals else ""
        for step in attempts:
            data = step.input.to_json() | {"typed": None}  # The output shows each reply after its prompt.
            # Further lines, such as the content of a written file, are folded with the output.
            command, _, rest = format_inputs([data], self._lang).partition("\n")
            output = translate_notices(step.result.stdout + step.result.stderr, self._lang)
            is_last = step is attempts[-1]
            if is_last and not output:
                output = live
            output = to_plain_text(f"{rest}\n{output}"[-MAX_OUTPUT_LENGTH:]).strip("\n")
            if is_answer(step):  # It is stored as an `echo` command, whose output would repeat it.
                output = ""
            if output:
                start_tag = "<details open>" if is_last else "<details>"
                rows.append(f"{start_tag}<summary>{escape(command)}</summary><pre>{escape(output)}</pre></details>")
            else:
                rows.append(f"<pre>{escape(command)}</pre>")
        return f'<div class="hasim-card-transcript">{"".join(rows)}</div>' if rows else ""


def _count_common_lines(old: Sequence[str], new: Sequence[str]) -> int:
    """Return the number of leading lines that two texts share."""
    count = 0
    for old_line, new_line in zip(old, new, strict=False):
        if old_line != new_line:
            break
        count += 1
    return count


def list_attempts(steps: Iterable[Step]) -> list[Step]:
    """Return the steps that do more than let time pass."""
    return [step for step in steps if not isinstance(step.input.action, WaitAction | SettleAction)]


def mark_goals(result: ExerciseResult, *, has_failed: bool) -> list[tuple[str, bool | None]]:
    """Return each goal with its mark in the checklist. A goal that is not reached or tested yet is neutral (None)."""
    unmet_mark = False if has_failed else None
    return [
        (goal, None if number in result.untested else is_met or unmet_mark)
        for number, (goal, is_met) in enumerate(result.goals, 1)
    ]


def format_inputs(inputs: Iterable[Mapping[str, Any]], lang: str) -> str:
    """Return a transcript of the commands, written files and faults among session inputs.

    For example, ``{"at": "node1", "run": "crm_mon -1"}`` becomes "node1# crm_mon -1".
    """
    lines = []
    for data in inputs:
        match data:
            case {"run": str(line)} if fields := parse_command(line):  # A submitted answer form
                lines.append(format_answer(fields, lang))
            case {"at": node, "run": line}:
                # "typed" holds the replies to the command's prompts.
                replies = [reply for reply in data.get("typed") or () if isinstance(reply, str) and reply.isprintable()]
                lines += [f"{node}# {line}", *(f"> {reply}" for reply in replies)]
            case {"at": node, "write": path, "text": text}:
                lines.append(f"{node}:{path}\n{indent(str(text).rstrip(), '    ')}")
            case {"fault": kind}:
                named = [data[key] for key in ("node", "host", "disk", "resource") if key in data]
                targets = data.get("between") or named
                lines.append(translate(f"step.fault.{kind}", lang, targets=", ".join(targets)))
    return "\n".join(lines)


def render_inputs(inputs: Iterable[Mapping[str, Any]], lang: str) -> str:
    """Render the result of `format_inputs`, unless it is empty."""
    text = escape(format_inputs(inputs, lang))
    return f'<div class="hasim-card-transcript"><pre>{text}</pre></div>' if text else ""
