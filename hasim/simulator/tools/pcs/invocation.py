"""The state of a pcs invocation, including its options, CIB access, output, and error reporting."""

from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import NoReturn

from hasim.core.cib import Cib, Dialect
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.core.cib.schema.structure import has_removed_options
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import run_program
from hasim.simulator.tools.common.cib_file import bump_version
from hasim.simulator.tools.pcs.errors import CANNOT_CONTINUE, PcsError, PcsExit
from hasim.simulator.tools.pcs.releases import PcsRelease

_REFUSED = "Call failed: Update does not conform to the configured schema"
_ATTRIBUTES = {
    tag: frozenset(names.split())
    for tag, names in (
        ("rsc_location", "id rsc rsc-pattern role node score score-attribute resource-discovery"),
        ("rsc_colocation", "id rsc with-rsc node-attribute score rsc-role with-rsc-role influence"),
        ("rsc_order", "id symmetrical require-all score kind first then first-action then-action"),
        ("rsc_ticket", "id rsc rsc-role ticket loss-policy"),
    )
}
"""The attributes that the schema allows for each kind of constraint."""
FORCE = ", use --force to override"


_tolerant: ContextVar[bool] = ContextVar("elsewhere", default=False)


@contextmanager
def tolerate_unknown_agents() -> Iterator[None]:
    """Accept unknown agents and options, for replaying commands that a real cluster has accepted."""
    token = _tolerant.set(True)
    try:
        yield
    finally:
        _tolerant.reset(token)


def format_quoted_list(words: Collection[str], separator: str = ", ") -> str:
    """Return the words sorted, each in single quotes."""
    return separator.join(f"'{word}'" for word in sorted(words))


@dataclass
class Invocation:
    """The state of one pcs invocation, which is passed to every command function.

    `options` maps the name of each given option to its value. `failed` is true once an error has been reported.
    """

    context: ProgramContext
    options: Mapping[str, str]
    failed: bool = field(default=False, init=False)

    @property
    def dialect(self) -> Dialect:
        """The dialect of the cluster's tools."""
        return self.context.dialect

    @property
    def release(self) -> PcsRelease:
        """The release of pcs."""
        return PcsRelease.from_dialect(self.context.dialect)

    @property
    def force(self) -> bool:
        """Whether `--force` was given."""
        return "--force" in self.options

    @property
    def is_confirmed(self) -> bool:
        """Whether `--yes` or `--force` was given."""
        return self.force or "--yes" in self.options

    @property
    def on_file(self) -> bool:
        """Whether the command works on a CIB file rather than on a live cluster."""
        return not self.context.cluster.live

    @property
    def cib(self) -> Cib:
        """The current CIB. Raises PcsError if the cluster does not respond."""
        try:
            return self.context.cluster.query()
        except NotConnectedError as error:
            raise PcsError(_format_cib_error(error)) from error

    def store(self, cib: Cib) -> None:
        """Store a changed CIB. Raises PcsError if it violates the schema or the cluster does not respond."""
        is_outdated = self.is_tolerant and has_removed_options(cib.configuration)  # Written for Pacemaker 1.1.
        if find_schema_violations(cib, shape=not is_outdated) or has_unknown_attributes(cib):
            raise PcsError(f"Unable to update cib\n{_number_lines(bump_version(self.cib, cib))}\n{_REFUSED}\n\n")
        try:
            self.context.cluster.replace(cib, client="cibadmin", user=self.context.user)
        except NotConnectedError as error:
            raise PcsError(_format_cib_error(error)) from error

    def out(self, text: str) -> None:
        """Write a line (or lines) to standard output."""
        self.context.out(text + "\n")

    def err(self, text: str, end: str = "\n") -> None:
        """Write a message to standard error. Before pcs 0.11, messages other than errors go to standard output."""
        is_output = self.release is PcsRelease.V0_9 and not text.startswith("Error: ")
        (self.context.out if is_output else self.context.err)(text + end)

    def warn(self, text: str) -> None:
        """Write a warning."""
        self.err(f"Warning: {text}")

    def warn_deprecated(self, text: str) -> None:
        """Write a deprecation warning, except in 0.9, where the old syntax is the current one."""
        if self.release is not PcsRelease.V0_9:
            self.err(f"Deprecation Warning: {text}")

    def deprecate_command(self, newer: str) -> None:
        """Warn that this command is replaced by `newer`. In pcs 0.12, raise PcsError instead."""
        if self.release is PcsRelease.V0_12:
            raise PcsError(f"This command has been replaced with 'pcs {newer}'. See 'man pcs' -> Changes in pcs-0.12.")
        self.warn_deprecated(f"This command is deprecated and will be removed. Please use 'pcs {newer}' instead.")

    def error(self, text: str) -> None:
        """Report an error and continue; `raise_if_failed` or `exit_if_failed` aborts later."""
        self.err(f"Error: {text}")
        self.failed = True

    def abort(self, text: str) -> NoReturn:
        """Report an error and end the run immediately."""
        raise PcsError(text)

    def error_unless_forced(self, text: str) -> None:
        """Report an error, which `--force` downgrades to a warning."""
        if self.force:
            self.warn(text)
        else:
            self.error(text + FORCE)

    @property
    def is_tolerant(self) -> bool:
        """Whether `tolerate_unknown_agents` is in effect."""
        return _tolerant.get()

    def report_unknown(self, text: str) -> None:
        """Report an unknown agent or option, unless `tolerate_unknown_agents` is in effect."""
        if not self.is_tolerant:
            self.error_unless_forced(text)

    def exit_if_failed(self) -> None:
        """Abort without a further message if any error has been reported."""
        if self.failed:
            raise PcsExit

    def abort_unless_forced(self, text: str) -> None:
        """Report an error and abort. With `--force`, print a warning and continue instead."""
        self.error_unless_forced(text)
        self.exit_if_failed()

    def confirm(self, danger: str) -> None:
        """Abort unless `--yes` or `--force` is given or the user confirms on the terminal."""
        prefers_yes = self.release is PcsRelease.V0_12
        if prefers_yes and self.force and "--yes" not in self.options:
            self.warn_deprecated("Using --force to confirm this action is deprecated; confirm it with --yes")
        if self.is_confirmed:
            return
        if self.context.terminal is None:
            raise PcsError(danger + (", use --yes to override" if prefers_yes else FORCE))
        self.out(f"WARNING: {danger}")
        if self.context.ask("Type 'yes' or 'y' to proceed, anything else to cancel: ") not in ("yes", "y"):
            self.out("Canceled")
            raise PcsExit(0)

    def raise_if_failed(self, hint: str = "") -> None:
        """Abort with pcs's final error message if any error has been reported."""
        if self.failed:
            self._exit_with_summary(hint)

    def fail(self, text: str, hint: str = "") -> NoReturn:
        """Report an error and abort with pcs's final error message."""
        self.error(text)
        self._exit_with_summary(hint)

    def _exit_with_summary(self, hint: str) -> NoReturn:
        """Print the final error message, and on a simulated node a line of advice from hasim."""
        if self.release is not PcsRelease.V0_9:
            self.err(f"Error: {CANNOT_CONTINUE}")
        if hint and self.context.node:
            self.err(hint)
        raise PcsExit

    def require_node(self) -> None:
        """Raise PcsError if `-f` was given, for commands that need a node."""
        if self.on_file:
            raise PcsError("Specified option '-f' is not supported in this command")

    def run_program(self, *words: str, buffered: bool = False) -> tuple[int, str]:
        """Run another program on this node; return its exit status and all its output.

        If the program's standard output is `buffered`, it follows the error messages.
        """
        pieces: list[str] = []
        held: list[str] = []
        quiet, _, _ = self.context.capture_output()
        quiet.out, quiet.err = (held if buffered else pieces).append, pieces.append
        status = run_program(quiet, words[0], list(words[1:]))
        return status, "".join(pieces + held)


def _number_lines(cib: Cib) -> str:
    """Return the CIB with numbered lines, as cibadmin prints it when it is rejected."""
    return "".join(f"{number:4} {line}\n" for number, line in enumerate(cib.text().split("\n"), 1)).rstrip("\n")


def has_unknown_attributes(cib: Cib) -> bool:
    """Return whether any constraint has an attribute that the schema does not allow."""
    return any(
        set(constraint.attributes) - _ATTRIBUTES[constraint.tag] for constraint in cib.constraints.all(*_ATTRIBUTES)
    )


def _format_cib_error(error: NotConnectedError) -> str:
    """Return the message for a CIB that cannot be read."""
    return f"unable to get cib\n{error.reason}" if error.service not in ("pacemakerd", "cib") else "unable to get cib"
