"""The `Terminal` class.

A line first runs on a copy of the world; see `linux.shell.tty`. Once it needs no more input, it is added to the
session together with its replies. The output of a live program is computed from the current world.
"""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Iterable
from dataclasses import replace
from itertools import takewhile
from typing import TYPE_CHECKING, NamedTuple

from hasim.i18n import translate
from hasim.i18n.notices import translate_notices
from hasim.replay.log.inputs import ECHO_KEY, InputAction, RunAction, WriteAction
from hasim.replay.terminal.modes import ClosedMode, EditorMode, PromptMode, RunningMode, TerminalMode
from hasim.replay.terminal.shell_input import (
    LineCompletion,
    complete_line,
    format_prompt,
    is_blank_or_comment,
    is_complete_command,
)
from hasim.replay.terminal.state import (
    SCROLLBACK_LENGTH,
    ForegroundJob,
    NodeLogin,
    TerminalSnapshot,
    is_up,
    to_plain_text,
)
from hasim.simulator.linux.accounts import mask_password
from hasim.simulator.linux.shell.tty import (
    CTRL_C,
    CTRL_D,
    EditRequest,
    FollowRequest,
    LineRequest,
    LoginRequest,
    Reply,
    TerminalWait,
    Tty,
    format_echo,
)
from hasim.simulator.stack import Simulation, World
from hasim.simulator.tools.crm.message_writer import format_columns
from hasim.simulator.tools.runtime.shell_runner import format_connection_lost, render_live_output, run_line

if TYPE_CHECKING:
    from hasim.replay.log.steps import Step
    from hasim.replay.replay import Replay

MAX_OUTPUT_LENGTH = 20_000
"""The number of characters above which the middle of a command's output is omitted."""
_PLAIN_EDIT = re.compile(r"\s*(sudo\s+)?(vim?|nano)(\s+[\w./~@:+-]+)?\s*")


class _LiveOutput(NamedTuple):
    """The output of a program that runs until it is interrupted, and the world in which it was rendered."""

    wait: TerminalWait
    world: World
    text: str


class _SavedState(NamedTuple):
    """The state to restore when the history returns to `step`, which is None for the start of the session.

    It is looked up by ``id(step)``. Holding the step keeps Python from reusing that ID.
    """

    step: Step | None
    state: TerminalSnapshot


class Terminal:
    r"""An interactive terminal that is logged in to a simulated node.

    A front end shows `text` and `mode` after each call. Methods that do not apply to the current mode do nothing.
    Commands become inputs of the session, but the terminal never settles the cluster.

    Parameters
    ----------
    session : Session
        The scrollback starts with the commands that this session has run on `node`.
    node : str
        The node to log in to.
    lang : str, default "en"
        The language of hasim's own messages. The output of programs is not translated.

    Examples
    --------
    >>> from hasim import Session
    >>> terminal = Terminal(Session("tutorial"), "node1")
    >>> terminal.submit("ssh node2\ncrm configure")
    >>> terminal.mode
    PromptMode(prompt='crm(live/node2)configure# ', echo=True)
    """

    def __init__(self, session: Replay, node: str, lang: str = "en") -> None:
        self.node = node
        self.lang = lang
        self._attach(session)

    def _attach(self, session: Replay) -> None:
        """Reset the terminal to show the commands that a session has run on the node."""
        self.session = session
        self._typeahead: deque[str] = deque()
        self._input_histories: dict[str, list[str]] = {"": []}  # By program, with "" for the shell.
        self._live: _LiveOutput | None = None
        self._state = TerminalSnapshot(self._log_in(session.replay.initial_world))
        self._last_step: Step | None = None
        self._saved_states: dict[int, _SavedState] = {}
        self._remember(step=None, state=self._state)
        self._remember_past_commands()
        self.sync()  # This restores the state for the current position in the history.

    def _remember(self, step: Step | None, state: TerminalSnapshot) -> None:
        """Save the state to restore when undo or redo returns to a step."""
        self._saved_states[id(step)] = _SavedState(step, state)

    def _remember_past_commands(self) -> None:
        """Save the state after each command that the session has run on the node, including the undone ones."""
        state = self._state
        world = self.session.replay.initial_world
        for step in (*self.session.history, *self.session.replay.redo_stack):
            action = step.input.action
            if isinstance(action, RunAction) and action.node == self.node:
                state = self._echo(state, world, action.line, step)
                self._remember(step, replace(state, logins=self._log_in(step.world)))
            world = step.world

    def _echo(self, state: TerminalSnapshot, before: World, line: str, step: Step) -> TerminalSnapshot:
        """Append a command that was run elsewhere, and its output."""
        self._input_histories[""].append(line)
        state = state.with_output(format_prompt(before, self.node) + line)
        return state.with_output(self._format_output(step.result.stdout + step.result.stderr))

    @property
    def text(self) -> str:
        """The scrollback without the current prompt: plain text that is empty or ends with a line break.

        It includes the echo of submitted lines. It usually grows, but undo, `clear` and trimming replace it.
        """
        return "".join(self._state.scrollback) + self._get_streamed_output()

    @property
    def live_output(self) -> str:
        """The current output of a program that runs until it is interrupted, if there is one."""
        return self._live.text if self._live else ""

    @property
    def host(self) -> str:
        """The node that receives the commands, which differs from `node` after ``ssh``."""
        return self._state.logins[-1].node if self._state.logins else self.node

    @property
    def pending_lines(self) -> tuple[str, ...]:
        """The lines that an interactive program has read but not applied, such as uncommitted changes in crm."""
        job = self._state.job
        if not job or not job.checkpoint:
            return ()
        return tuple(reply for reply in job.checkpoint.replies if isinstance(reply, str))

    @property
    def mode(self) -> TerminalMode:
        """The current input mode."""
        state = self._state
        if not state.logins:
            return ClosedMode()
        request = state.job.request if state.job else None
        match request:
            case LineRequest(prompt, echo):
                return PromptMode(to_plain_text(prompt).replace("\n", ""), echo)
            case EditRequest(title, original, text, error, _, is_modal):
                # An editor such as that of "crm configure edit" holds back saved text until it is closed.
                if state.job and state.job.deferred_text is not None:
                    return EditorMode(title, text, error, is_modal, state.job.deferred_text, is_deferred=True)
                return EditorMode(title, text, error, is_modal, original)
            case FollowRequest(_, full_screen):
                return RunningMode(self._live.text if full_screen and self._live else None)
        # No program is in the foreground, so the shell shows its own prompt.
        prompt = "> " if state.unfinished else format_prompt(self.session.world, self.host)
        return PromptMode(to_plain_text(prompt).replace("\n", ""))

    @property
    def history(self) -> tuple[str, ...]:
        """The distinct lines that the arrow keys recall at the current prompt, oldest first."""
        return tuple(reversed(dict.fromkeys(reversed(self._get_input_history()))))

    def submit(self, text: str) -> None:
        """Enter a line or several pasted lines.

        Parameters
        ----------
        text : str
            Lines separated by line breaks, without the final one. Lines after a command that opens an editor run when
            the editor is closed.
        """
        self.sync()
        if isinstance(self.mode, PromptMode):
            self._typeahead.extend(re.split(r"\r\n?|\n", text))
            self._read_typeahead()

    def interrupt(self, line: str = "") -> None:
        """Press Ctrl-C.

        Parameters
        ----------
        line : str, optional
            The unfinished input, which stays on the screen.
        """
        self.sync()
        state = self._state
        mode = self.mode
        self._typeahead.clear()
        if isinstance(mode, RunningMode):
            output = self._get_streamed_output()
            if mode.screen is None:  # A full-screen program does not echo the key.
                output += "^C"
            self._update(replace(state.with_output(output), job=None))
        elif isinstance(mode, PromptMode):
            shown = line if mode.echo else ""
            self._update(replace(state.with_output(f"{mode.prompt}{shown}^C"), unfinished=()))
            self._reply(CTRL_C)

    def send_eof(self) -> None:
        """Press Ctrl-D on an empty line."""
        self.sync()
        state = self._state
        mode = self.mode
        if not isinstance(mode, PromptMode):
            return
        self._state = replace(state.with_output(mode.prompt), unfinished=())
        if state.job:
            self._reply(CTRL_D)
        elif state.unfinished:  # The end of the input also ends an incomplete command.
            self._run(ForegroundJob(state.logins[-1], "\n".join(state.unfinished)))
        elif self.session.world.machines[state.logins[-1].node].shell.outer_logins:
            # This is a nested "su" login, which the shell itself must leave.
            self._run(ForegroundJob(state.logins[-1], "exit"))
        else:
            self._update(self._log_out(self._state))

    def complete(self, line: str, cursor: int) -> LineCompletion:
        """Press Tab. If the line cannot be extended, the candidates are appended to `text`.

        Parameters
        ----------
        line : str
            The unfinished input.
        cursor : int
            The index of the cursor in `line`.

        Returns
        -------
        LineCompletion
            The new line and cursor position.
        """
        self.sync()
        job = self._state.job
        mode = self.mode
        # A program has a checkpoint only at its main prompt, such as "crm(live)#".
        checkpoint = job.checkpoint if job else None
        is_answering_question = job is not None and not checkpoint
        if not isinstance(mode, PromptMode) or is_answering_question:
            return LineCompletion(line, cursor)
        node = job.login.node if job else self.host
        completion = complete_line(self.session.world, node, line, cursor, checkpoint)
        if completion.candidates and completion.line == line:
            rows = [row.rstrip() for row in format_columns(completion.candidates)]
            listing = self._format_output("\n".join([mode.prompt + line, *rows]))
            self._update(self._state.with_output(listing))
        return completion

    def save(self, text: str) -> None:
        """Save and close the editor. If the text is rejected, the editor stays open with an error.

        Parameters
        ----------
        text : str
            The content of the editor.
        """
        self.sync()
        job = self._state.job
        if job and isinstance(job.request, EditRequest):
            self._reply(_to_reply(job.request, text))
            self._read_typeahead()

    def write(self, text: str) -> None:
        """Save and keep the editor open.

        ``vi FILE`` and ``nano FILE`` write the file at once. Any other command line, such as ``crm configure edit``,
        receives the text when the editor is closed.

        Parameters
        ----------
        text : str
            The content of the editor.
        """
        self.sync()
        job = self._state.job
        if not job or not isinstance(job.request, EditRequest):
            return
        if not _PLAIN_EDIT.fullmatch(job.line):
            self._update(replace(self._state, job=replace(job, deferred_text=text)))
            return
        self._reply(_to_reply(job.request, text))
        if isinstance(self.mode, PromptMode):
            # Saving has closed the editor, so open it again.
            self._run(ForegroundJob(job.login, job.line))

    def cancel(self) -> None:
        """Close the editor, and discard the changes since the last `write`."""
        self.sync()
        mode = self.mode
        if not isinstance(mode, EditorMode):
            return
        if mode.is_deferred:
            self.save(mode.saved_text)
        else:
            self._reply(CTRL_D)
            self._read_typeahead()

    def clear(self) -> None:
        """Press Ctrl-L."""
        self._update(replace(self._state, scrollback=()))

    def sync(self, session: Replay | None = None) -> None:
        """Update the terminal after time has passed or the history has changed. This never modifies the session.

        Parameters
        ----------
        session : Session, optional
            A branch or an unrelated session to switch to.
        """
        if session is not None and session.replay.initial_world is not self.session.replay.initial_world:
            self._attach(session)
            return
        self.session = session or self.session
        history = self.session.history
        # Find the newest step that has a saved state. If it is not the one on display, restore that state.
        unseen = list(takewhile(lambda step: id(step) not in self._saved_states, reversed(history)))
        seen_count = len(history) - len(unseen)
        last = history[seen_count - 1] if seen_count else None
        if last is not self._last_step:
            self._restore(last)
        state = _undo_connection_losses(self._state, len(history))
        state = self._echo_marked_commands(state, reversed(unseen))
        self._update(self._check_connections(state))

    def _restore(self, step: Step | None) -> None:
        """Return to the state that was saved for a step."""
        restored = self._saved_states[id(step)].state
        if isinstance(self.mode, EditorMode):  # Closing the editor would lose the unsaved text.
            restored = replace(restored, logins=self._state.logins, job=self._state.job)
        self._last_step = step
        self._state = restored
        self._typeahead.clear()

    def _echo_marked_commands(self, state: TerminalSnapshot, steps: Iterable[Step]) -> TerminalSnapshot:
        """Append this node's commands that were not typed here, but are marked to be shown. Return the new state."""
        for step in steps:
            action = step.input.action
            if ECHO_KEY in step.input.metadata and isinstance(action, RunAction) and action.node == self.node:
                state = self._echo(state, step.world, action.line, step)
                self._last_step = step
                self._remember(step, replace(state, job=None))
        return state

    def _update(self, state: TerminalSnapshot) -> None:
        """Set the current state, and refresh the output of its live program.

        A live program, such as ``tail -f``, runs until it is interrupted.
        """
        self._state = state
        world = self.session.world
        if not state.is_in_dialog:  # Undo never returns to a half-entered command.
            self._remember(self._last_step, state)
        if not (state.job and state.job.wait and state.job.is_following):
            self._live = None
            return
        is_up_to_date = self._live and self._live.wait is state.job.wait and self._live.world is world
        if not is_up_to_date:
            output = translate_notices(render_live_output(world, state.job.wait), self.lang)
            self._live = _LiveOutput(state.job.wait, world, to_plain_text(output))

    def _get_streamed_output(self) -> str:
        """Return the output of a live program that appends to the scrollback."""
        if not self._live or self.mode != RunningMode(screen=None):  # A full-screen program does not append.
            return ""
        text = self._live.text
        if len(text) <= SCROLLBACK_LENGTH:
            return text
        _, _, whole_lines = text[-SCROLLBACK_LENGTH:].partition("\n")
        return whole_lines

    def _get_input_history(self) -> list[str]:
        """Return the input history for the current prompt. Answers to questions have no history."""
        job = self._state.job
        if job is None:
            return self._input_histories[""]  # The shell's own history.
        if not job.checkpoint:  # The program is not at its main prompt.
            return []
        program = job.line.split()[0]
        return self._input_histories.setdefault(program, [])

    def _read_typeahead(self) -> None:
        """Enter the waiting lines one by one, for as long as the terminal shows a prompt."""
        while self._typeahead:
            mode = self.mode
            if not isinstance(mode, PromptMode):
                break
            line = self._typeahead.popleft()
            self._state = self._state.with_output(format_echo(mode.prompt, line, echo=mode.echo))
            job = self._state.job
            if job:  # The line is input for the foreground program.
                if line.strip():
                    self._get_input_history().append(line)
                self._reply(line if mode.echo else self._mask_password(job, line))
            else:
                self._enter_shell_line(line)

    def _enter_shell_line(self, line: str) -> None:
        """Run the command that a line completes, or keep the line until the rest of the command follows."""
        state = self._state
        lines = (*state.unfinished, line)
        command = "\n".join(lines)
        is_skipped = not command.strip() or (not state.unfinished and is_blank_or_comment(command))
        if is_skipped:
            self._update(state)
        elif is_complete_command(command):
            self._get_input_history().append(command)
            self._run(ForegroundJob(state.logins[-1], command))
        else:
            self._update(replace(state, unfinished=lines))

    def _mask_password(self, job: ForegroundJob, password: str) -> str:
        """Return a placeholder that keeps a password out of the session. Equal passwords share a placeholder."""
        passwords = (*job.passwords, password)
        self._state = replace(self._state, job=replace(job, passwords=passwords))
        return mask_password(password, passwords.index(password)) if password else ""

    def _reply(self, reply: Reply) -> None:
        """Run the foreground job again with one more reply."""
        job = self._state.job
        if job:
            self._run(replace(job, replies=(*job.replies, reply), deferred_text=None))

    def _run(self, job: ForegroundJob) -> None:
        """Run a job on a copy of the world, and record it unless it waits for more replies."""
        job, tty = self._try_job(job)
        waiting = replace(job, wait=tty.wait)
        request = waiting.request
        state = replace(self._state, unfinished=(), job=None)
        if tty.is_cleared:
            state = replace(state, scrollback=())

        editor_shows_error = isinstance(request, EditRequest) and request.error
        if not editor_shows_error:
            output = "".join([*tty.notices, *tty.screen])
            state = state.with_output(self._format_output(output))
        # A question or an editor leaves the command unfinished, unlike a main prompt, which has a checkpoint.
        needs_reply = isinstance(request, LineRequest | EditRequest) and not waiting.checkpoint
        if needs_reply:
            self._update(replace(state, job=waiting))
            return

        if tty.is_over_budget:
            state = state.with_output(translate("panel.terminal.over_budget", self.lang))
        elif tty.wait and tty.wait.has_later_commands:
            state = state.with_output(translate("panel.terminal.later_commands", self.lang))
        # A line at a program's own prompt, such as that of crm, is recorded only if it has side effects.
        stays_at_prompt = job.is_resumed and waiting.checkpoint
        if tty.has_side_effects or not stays_at_prompt:
            self._last_step = self.session.apply(_to_action(job, tty))
        state = self._finish_job(state, waiting, tty)
        self._update(self._check_connections(state))

    def _try_job(self, job: ForegroundJob) -> tuple[ForegroundJob, Tty]:
        """Run a job on a copy of the world. Return it with any pasted lines that it has read, and its terminal.

        A program with its own prompt, such as crm, is resumed from a checkpoint: a command line and the replies that
        lead back to that prompt. It can then read several pasted lines in one run.
        """
        pasted = list(self._typeahead) if job.is_resumed else []
        tty = Tty(job.replies, typeahead=deque(pasted))
        run_line(Simulation(self.session.world), job.login.node, job.line, tty)
        if tty.checkpoint:
            # The program has read pasted lines, and the replies now count from its checkpoint.
            job = replace(job, line=tty.checkpoint.line, replies=tuple(tty.replies))
            read_count = len(pasted) - len(tty.typeahead)
            lines = [self._typeahead.popleft() for _ in range(read_count)]
            program = job.line.split()[0]
            self._input_histories.setdefault(program, []).extend(line for line in lines if line.strip())
        return job, tty

    def _finish_job(self, state: TerminalSnapshot, job: ForegroundJob, tty: Tty) -> TerminalSnapshot:
        """Return the state after a job that has logged in, left a program in the foreground, or logged out."""
        machines = self.session.world.machines
        request = job.request
        if isinstance(request, LoginRequest):
            login = NodeLogin(request.node, machines[request.node].booted, request.host, request.address)
            return replace(state, logins=(*state.logins, login))
        # A program stays in the foreground.
        if tty.wait and tty.wait.process:
            node = tty.wait.process.node  # After "ssh NODE COMMAND", this differs from the login node.
            job = replace(job, login=NodeLogin(node, machines[node].booted, host=node))
            checkpoint = job.checkpoint
            if checkpoint:  # The program is at its main prompt, from which the next line resumes it.
                job = replace(job, line=checkpoint.line, replies=checkpoint.replies, is_resumed=True)
            return replace(state, job=job)
        if tty.has_exited:
            return self._log_out(state)
        return state

    def _log_in(self, world: World) -> tuple[NodeLogin, ...]:
        """Return the logins of a new connection to the node: one, or none if the node is off."""
        machine = world.machines.get(self.node)
        if machine is None or not machine.on:
            return ()
        return (NodeLogin(self.node, machine.booted, self.node),)

    def _log_out(self, state: TerminalSnapshot) -> TerminalSnapshot:
        """End the innermost login. The outermost login is reopened immediately."""
        host = state.logins[-1].host
        state = state.with_output(f"logout\nConnection to {host} closed." if host else "logout")
        return replace(state, logins=state.logins[:-1] or state.logins)

    def _check_connections(self, state: TerminalSnapshot) -> TerminalSnapshot:
        """End any logins and foreground job that have lost their connection, and log in again if the node is up."""
        world = self.session.world
        connected_count = state.count_connected(world)
        # Each ssh adds a login to the chain. If one is lost, so are all that follow it.
        lost = state.logins[connected_count] if connected_count < len(state.logins) else None
        if lost is None and state.job and not is_up(world, state.job.login):
            lost = state.job.login
        if lost is not None:
            state = self._disconnect(state, lost, state.logins[:connected_count])
        if not state.logins:
            state = replace(state, logins=self._log_in(world))
        return state

    def _disconnect(
        self, state: TerminalSnapshot, lost: NodeLogin, remaining: tuple[NodeLogin, ...]
    ) -> TerminalSnapshot:
        """Report a lost connection, and return a state with only the `remaining` logins and no job."""
        self._typeahead.clear()
        # Keep a state for undoing the loss. A half-finished dialog is not part of it.
        restorable = state
        if state.is_in_dialog:
            restorable = self._saved_states[id(self._last_step)].state
        before_drop = len(self.session.history), restorable

        state = state.with_output(self._get_streamed_output())
        last_output = state.scrollback[-1] if state.scrollback else ""
        is_reported = last_output.endswith(format_connection_lost(lost.node))
        if not is_reported:
            state = state.with_output(format_connection_lost(lost.host))
        return TerminalSnapshot(remaining, state.scrollback, before_drop=before_drop)

    def _format_output(self, text: str) -> str:
        """Translate hasim's notices, and omit the middle of a long output."""
        text = translate_notices(text, self.lang)
        if len(text) <= MAX_OUTPUT_LENGTH:
            return text
        half = MAX_OUTPUT_LENGTH // 2
        left_out = translate("panel.terminal.omitted", self.lang, count=len(text) - 2 * half)
        return f"{text[:half]}\n{left_out}\n{text[-half:]}"


def _undo_connection_losses(state: TerminalSnapshot, history_length: int) -> TerminalSnapshot:
    """Return the state before any connection losses whose inputs have been undone."""
    while state.before_drop:
        length_at_loss, state_before_loss = state.before_drop
        if history_length >= length_at_loss:
            break
        state = state_before_loss
    return state


def _to_reply(request: EditRequest, text: str) -> Reply:
    """Convert an editor's text to a reply, ending its last line as vi and nano do."""
    if text and not text.endswith("\n"):
        text += "\n"
    return {"original": request.original, "text": text}


def _to_action(job: ForegroundJob, tty: Tty) -> InputAction:
    """Convert a job to a session action. Replies are included only if the job used the terminal."""
    request = job.request
    if isinstance(request, EditRequest) and _PLAIN_EDIT.fullmatch(job.line):
        # Saving from a plain editor is recorded as writing the file.
        reply = job.replies[-1]
        if request.path and not isinstance(reply, str):
            return WriteAction(job.login.node, request.path, reply["text"])
    read_reply_count = tty.position
    has_used_terminal = read_reply_count or tty.wait
    return RunAction(job.login.node, job.line, job.replies if has_used_terminal else None)
