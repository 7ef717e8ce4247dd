"""The crm shell: the current level, the draft configuration, and command dispatch."""

import shlex
from dataclasses import replace

from hasim.core.cib import Cib, Unsupported
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.simulator.linux.program_notes import CrmSubcommand
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import lookup, run_program
from hasim.simulator.tools.common.shadow_cib import open_shadow
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel, CrmCommand
from hasim.simulator.tools.crm.language.diagnostics import DiagnosticList
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.formatter.configuration import ConfigFormatter
from hasim.simulator.tools.crm.language.normalize import normalize_cibadmin_output, normalize_for_storage
from hasim.simulator.tools.crm.language.object_kinds import BY_TAG, COMMENT_TAG, DEFAULTS_TAGS
from hasim.simulator.tools.crm.language.schema import CibSchema
from hasim.simulator.tools.crm.message_writer import CrmMessageWriter
from hasim.simulator.tools.crm.preferences import Preferences

_COMMENT_NAME = "<cyfunction Comment at 0x7f0000000450>"
"""The name that the real crm prints for an XML comment between objects. The real address varies between runs."""


class QuitShell(Exception):
    """Raised to exit crm. `succeeded` is False if the last commit failed, which results in exit status 1."""

    def __init__(self, succeeded: bool) -> None:
        super().__init__()
        self.succeeded = succeeded


class CrmShell:
    """A crm session, which executes command lines against a node or a CIB file."""

    def __init__(self, context: ProgramContext, root: CommandLevel) -> None:
        self.context = context
        self.live = context.cluster
        """The connection to the live cluster, even while a shadow CIB is in use."""
        self.shadow = ""
        """The name of the active shadow CIB, or an empty string."""
        self.shadow_is_temporary = False
        self.console = CrmMessageWriter(context)
        self.preferences = Preferences()
        self.is_interactive = False
        """Whether lines are read from a terminal."""
        self.answers_no = False
        self.stack = [root]
        self._mark = 1
        self.command_name = ""
        self._current: CrmSubcommand | None = None
        """The record of the running line, once its command is known."""
        self._draft: DraftCib | None = None
        self.read: Cib | None = None
        """The CIB as it was when editing began."""

    @property
    def level(self) -> CommandLevel:
        """The current level."""
        return self.stack[-1]

    @property
    def is_in_transit(self) -> bool:
        """Whether the current level was entered only for the current line."""
        return len(self.stack) > self._mark

    @property
    def qualified_name(self) -> str:
        """The dotted name of the running command, such as ``resource.move``."""
        return ".".join([*(level.name for level in self.stack[1:]), self.command_name])

    def run_program(self, name: str, *arguments: str) -> int:
        """Run a program on the node with crm's output streams, and return its exit status."""
        return run_program(self.context, name, list(arguments))

    def capture(self, name: str, *arguments: str) -> tuple[int, str, str]:
        """Run a program and capture its output: (exit status, standard output, standard error)."""
        context, out, err = self.context.capture_output()
        status = run_program(context, name, list(arguments))
        return status, "".join(out), "".join(err)

    def use_shadow(self, name: str) -> None:
        """Switch to a shadow CIB, or back to the live cluster if the name is empty."""
        self.shadow = name
        self.context = replace(self.context, cluster=open_shadow(self.context, name) if name else self.live)

    def reopen_shadow(self) -> None:
        """Reload the active shadow CIB after its file has changed."""
        if self.shadow:
            self.use_shadow(self.shadow)

    def get_live_context(self) -> ProgramContext:
        """Return a context that is connected to the live cluster, even if a shadow CIB is in use."""
        return replace(self.context, cluster=self.live)

    def query_cib(self, *operation: str) -> Cib | None:
        """Query the CIB. Without a connection, print an error and return None.

        `operation` holds the extra options that crmsh passes to cibadmin, which the error message quotes.
        """
        try:
            return self.context.cluster.query()
        except NotConnectedError:
            options = ["-Ql", *operation]
            _, _, error = self.capture("cibadmin", *options)
            self.console.error(f"running cibadmin {' '.join(options)}: {error}")
            return None

    def get_draft(self) -> DraftCib | None:
        """Return the draft configuration, loading it on first use. Return None if there is no connection."""
        if self._draft is None:
            cib = self.query_cib()
            if cib is not None:
                self.load(cib)
        return self._draft

    def require_draft(self) -> DraftCib:
        """Return the draft, or raise CommandError if there is no connection."""
        draft = self.get_draft()
        if draft is None:
            raise CommandError("No CIB!")
        return draft

    @property
    def open_draft(self) -> DraftCib | None:
        """The configuration that is being edited, or None if it has not been read yet."""
        return self._draft

    def load(self, cib: Cib) -> None:
        """Load `cib` as the draft, and warn about unknown elements. May raise CommandError."""
        self.read = cib
        cib = cib.with_section(normalize_for_storage(normalize_cibadmin_output(cib.configuration)))
        self._draft = DraftCib(cib, is_running=self.is_running, dialect=self.context.dialect)
        if not self.context.dialect.has_crmsh_2:
            # In a running cluster, this value comes from hasim's import rather than from the user.
            if cib.root.get("validate-with") == "none" and not self.context.cluster.live:
                path = "/usr/share/pacemaker/none.rng"
                self.console.error(f"Cannot read schema file '{path}': [Errno 2] No such file or directory: '{path}'")
            self._report_unrecognized(cib)
            presenter = self.make_formatter(self._draft)
            self.console.write_messages(presenter.messages)
            if presenter.fault:
                self._draft = None
                raise CommandError(presenter.fault)

    def _report_unrecognized(self, cib: Cib) -> None:
        for section in cib.configuration.children:
            if section.tag in (*DEFAULTS_TAGS, "fencing-topology"):
                continue
            for child in section.children:
                if child.tag == COMMENT_TAG:
                    self.console.warning(f"unrecognized CIB element {_COMMENT_NAME}")
                elif child.tag not in BY_TAG:
                    self.console.warning(f"unrecognized CIB element {child.tag}")

    def discard_draft(self) -> None:
        """Drop the edited configuration with all uncommitted changes."""
        self._draft = None

    def make_formatter(self, draft: DraftCib) -> ConfigFormatter:
        """Return a `ConfigFormatter` for the objects of a draft."""
        return ConfigFormatter(draft.cib.configuration, CibSchema(draft.cib.root.get("validate-with") or ""))

    def flush_messages(self, messages: DiagnosticList) -> None:
        """Print messages and clear the list."""
        self.console.write_messages(messages)
        messages.clear()

    def is_running(self, resource: str) -> bool:
        """Return whether a resource, or any of its clone instances, is running. Always False with a CIB file."""
        if not self.context.cluster.live:
            return False
        _, text, _ = self.capture("crm_resource", "-W", "-r", self._find_clone(resource) or resource)
        return "running" in text and "NOT" not in text

    def _find_clone(self, resource: str) -> str | None:
        item = self._draft.inventory.find_resource(resource) if self._draft is not None else None
        above = item.top if item is not None else None
        return above.id if above is not None and above.element.tag in ("clone", "master") else None

    def confirm(self, question: str) -> bool:
        """Ask for confirmation. The answer is always yes with --force, and no without a terminal."""
        if self.preferences.force:
            self.console.info(f"{question} [YES]")
            return True
        prompt = f"{question[:-1]} (y/n)? " if question.endswith("?") else f"{question} "
        while not self.answers_no and (answer := self.context.ask(prompt)) is not None:
            if answer[:1].lower() in ("y", "n"):
                return answer[:1].lower() == "y"
        return False

    def run(self, line: str) -> bool:
        """Run one command line. On failure, print the error and return False."""
        line = line.strip()
        if not line or line.startswith("#"):
            return True
        self._mark = len(self.stack)
        try:
            words = shlex.split(line)
        except ValueError as error:
            self.console.error(f"{'None' if not self.command_name else self.qualified_name}: {error}")
            return self._return_to(self._mark) and False
        self._current = None
        succeeded = False
        try:
            succeeded = self._run_words(words)
        except QuitShell as end:
            succeeded = end.succeeded
            raise
        finally:
            if self._current:
                self.context.notes.subcommands.append(self._current._replace(status=0 if succeeded else 1))
        return succeeded

    def _run_words(self, words: list[str]) -> bool:
        command: CrmCommand | None = None
        try:
            command, arguments = self._descend(words)
            succeeded = command is None or self._execute(command, arguments)
        except CommandError as error:
            self.console.error(f"{self.qualified_name}: {error}")
            succeeded = False
        if command is not None or not succeeded:
            succeeded = self._return_to(self._mark) and succeeded
        self.stay()
        if succeeded and command is not None and command.waits and self.preferences.wait:
            return self.wait_for_idle()
        return succeeded

    def _descend(self, words: list[str]) -> tuple[CrmCommand | None, list[str]]:
        rest = list(words)
        while rest:
            word = rest.pop(0)
            self.command_name = word
            entry = self.level.find(word, old=self.context.dialect.has_crmsh_2)
            if entry is None:
                self._begin([], [word, *rest])
                if self.is_interactive and not self.is_in_transit and lookup(word):
                    self.context.report_notice("crm-prompt", name=word)
                raise CommandError("No such command")
            self._announce(word, entry)
            self.command_name = word if self.context.dialect.has_crmsh_2 else entry.name
            if isinstance(entry, CrmCommand):
                self._begin([entry.name], rest)
                return entry, rest
            self.enter(entry)
        return None, []

    def _begin(self, names: list[str], arguments: list[str]) -> None:
        path = ("crm", *(level.name for level in self.stack[1:]), *names)
        self._current = CrmSubcommand(path, tuple(arguments), 0, self.shadow)

    def _announce(self, word: str, entry: CrmCommand | CommandLevel) -> None:
        if self.context.dialect.has_crmsh_2 or word == entry.name:
            return
        if isinstance(entry, CrmCommand) and word in entry.aliases and word not in ("-h", "--help"):
            self.console.warning(f"This command '{word}' is deprecated, please use '{entry.name}'")
        self.console.info(f'"{word}" is accepted as "{entry.name}"')

    def enter(self, level: CommandLevel) -> None:
        """Enter a sublevel of the current level."""
        if level.needs_cib and self.get_draft() is None:
            raise CommandError("Missing requirements")
        self.stack.append(level)

    def _execute(self, command: CrmCommand, arguments: list[str]) -> bool:
        command.check_argument_count(arguments)
        if not command.simulated:
            raise Unsupported(" ".join(["crm", *(level.name for level in self.stack[1:]), command.name]))
        return command.function(self, arguments) is not False

    def _return_to(self, depth: int) -> bool:
        succeeded = True
        while len(self.stack) > max(depth, 1):
            succeeded = self.pop_level() and succeeded
        return succeeded

    def pop_level(self) -> bool:
        """Leave the current level, running its exit hook. Return False if the hook failed."""
        succeeded = self.leave()
        if len(self.stack) > 1:
            self.stack.pop()
        return succeeded

    def go_up(self) -> bool:
        """Move to the parent level, and stay there after the current line has run."""
        succeeded = self.pop_level()
        self.stay()
        return succeeded

    def stay(self) -> None:
        """Stay at the current level after this line has run, instead of returning to the previous level."""
        self._mark = len(self.stack)

    def leave(self) -> bool:
        """Run the exit hook of the current level, such as committing changes. Return False if it failed."""
        return self.level.on_leave is None or self.level.on_leave(self)

    def wait_for_idle(self) -> bool:
        """Wait up to an hour for the DC to become idle. Return False if there is no DC or it is still busy."""
        cluster = self.context.cluster
        try:
            controller = cluster.designated_controller()
            if not controller:
                self.console.warning("can't find DC")
                return False
            self.context.wait(0.25)
            for _ in range(3600):
                if cluster.controller_state(cluster.designated_controller()) == "S_IDLE":
                    return True
                self.context.wait(1)
        except NotConnectedError:
            self.console.warning("can't find DC")
        return False
