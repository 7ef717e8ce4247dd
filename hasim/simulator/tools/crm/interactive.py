"""The read-eval-print loop of crm on a terminal."""

import shlex
from dataclasses import dataclass, field

from hasim.core.cib import CibError
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.shell.tty import ReplCheckpoint, Reply, TerminalInterrupt, Tty
from hasim.simulator.tools.crm.preferences import Preferences
from hasim.simulator.tools.crm.shell import CrmShell, QuitShell

_CONTINUATION_PROMPT = "   > "


def run_interactively(shell: CrmShell, terminal: Tty) -> int:
    """Read and run lines until the user exits crm, and return the exit status."""
    shell.is_interactive = True
    try:
        try:
            _CommandLoop(shell, terminal).run()
            succeeded = shell.leave()
        except QuitShell as end:
            succeeded = end.succeeded
    except TerminalInterrupt:
        shell.console.out("Ctrl-C, leaving")
        shell.leave()
        succeeded = False
    shell.console.out("bye")
    return 0 if succeeded else 1


@dataclass
class _CommandLoop:
    """Runs interactive input, and records the lines needed to restore the shell's state."""

    shell: CrmShell
    terminal: Tty
    staged: list[Reply] = field(default_factory=list)
    """The lines that produced the uncommitted changes, in a form that can be replayed at the ``configure`` level."""

    @property
    def path(self) -> list[str]:
        return [level.name for level in self.shell.stack[1:]]

    def run(self) -> None:
        while (line := self._read_line()) is not None:
            self._run_line(line)

    def _read_line(self) -> str | None:
        shell = self.shell
        host = "" if shell.context.dialect.has_crmsh_2 else f"/{shell.context.node}"
        prompt = f"crm({shell.shadow or 'live'}{host}){' '.join(self.path)}# "
        line = self.terminal.read_line(prompt, checkpoint=self._make_checkpoint())
        begun = ""
        while line is not None and line.strip().endswith("\\"):
            begun += line.strip().rstrip("\\")
            line = self.terminal.read_line(_CONTINUATION_PROMPT)
        return None if line is None else begun + line.strip()

    def _run_line(self, line: str) -> None:
        shell, terminal = self.shell, self.terminal
        path, position = self.path, terminal.position
        draft = shell.open_draft
        cib = draft.cib if draft is not None else None
        try:
            succeeded = shell.run(line)
        except CibError as refusal:  # Leaving crm would discard the uncommitted changes.
            shell.context.err(" ".join(str(refusal).split()) + "\n")
            del shell.stack[len(path) + 1 :]
            succeeded = False
        answers = terminal.replies[position : terminal.position]
        if shell.open_draft is None or shell.open_draft is not draft or not shell.open_draft.has_changed:
            self.staged = []
        if shell.open_draft is not None and shell.open_draft.has_changed and shell.open_draft.cib is not cib:
            self.staged += [" ".join([*path[1:], line]), *answers]
        elif not succeeded and terminal.is_replaying:  # The cluster has changed since the line was typed.
            terminal.notices += [*terminal.screen, format_notice("uncommitted", line=line) + "\n"]

    def _make_checkpoint(self) -> ReplCheckpoint:
        shell, path, defaults = self.shell, self.path, Preferences()
        words = ["crm", *(["-n"] if shell.answers_no else []), *(["-c", shell.shadow] if shell.shadow else [])]
        for name, value in shell.preferences.values.items():
            if value.lower() != defaults.get(name).lower():
                words += ["-o", f"{name}={value}"]
        replies = [*self.staged, *path[1:]]
        words += path[:1]
        cib = shell.open_draft.cib if shell.open_draft is not None else None
        return ReplCheckpoint(shlex.join(words), tuple(replies), " ".join(["crm", *path, ""]), cib)
