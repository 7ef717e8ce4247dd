"""One run of pcs: its options, access to the CIB, its output, and its errors."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import NoReturn

from hasim.cib import Cib, Dialect
from hasim.cib.connection import NotConnected
from hasim.cib.schema.integrity import problems
from hasim.linux.programs.context import Context
from hasim.linux.programs.registry import run_program
from hasim.tools.cib_file import next_version
from hasim.tools.pcs.errors import CANNOT_CONTINUE, Failure, Stop

__all__ = ["FORCE", "Run", "accepted_elsewhere", "quoted_list"]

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


_elsewhere: ContextVar[bool] = ContextVar("elsewhere", default=False)


@contextmanager
def accepted_elsewhere() -> Iterator[None]:
    """For commands that a real cluster has accepted: agents and options that only it knew are no errors here."""
    token = _elsewhere.set(True)
    try:
        yield
    finally:
        _elsewhere.reset(token)


def quoted_list(words: Collection[str], separator: str = ", ") -> str:
    """The words sorted, each in single quotes."""
    return separator.join(f"'{word}'" for word in sorted(words))


@dataclass
class Run:
    """One run of pcs, which every command function receives.

    `options` maps the name of each given option to its value. `failed` tells whether an error was reported.
    """

    context: Context
    options: Mapping[str, str]
    failed: bool = field(default=False, init=False)

    @property
    def dialect(self) -> Dialect:
        """The generation of the cluster's tools."""
        return self.context.dialect

    @property
    def force(self) -> bool:
        """Whether `--force` was given."""
        return "--force" in self.options

    @property
    def on_file(self) -> bool:
        """Whether the run works on a CIB file and not on a cluster."""
        return not self.context.cluster.live

    @property
    def cib(self) -> Cib:
        """The present CIB; raises Failure if the cluster does not answer."""
        try:
            return self.context.cluster.query()
        except NotConnected as error:
            raise Failure(_no_cib(error)) from error

    def store(self, cib: Cib) -> None:
        """Store a changed CIB; raises Failure if it violates the schema or the cluster does not answer."""
        if problems(cib) or strange_attributes(cib):
            raise Failure(f"Unable to update cib\n{_numbered(next_version(self.cib, cib))}\n{_REFUSED}\n\n")
        try:
            self.context.cluster.replace(cib, client="cibadmin", user=self.context.user)
        except NotConnected as error:
            raise Failure(_no_cib(error)) from error

    def out(self, text: str) -> None:
        """Write a line (or lines) to standard output."""
        self.context.out(text + "\n")

    def say(self, text: str) -> None:
        """Write a line to standard error, where pcs writes everything except requested data."""
        self.context.err(text + "\n")

    def warn(self, text: str) -> None:
        """Write a warning."""
        self.say(f"Warning: {text}")

    def deprecated(self, text: str) -> None:
        """Write a deprecation warning."""
        self.say(f"Deprecation Warning: {text}")

    def error(self, text: str) -> None:
        """Report an error and go on; `check` or `end_if_failed` ends the run later."""
        self.say(f"Error: {text}")
        self.failed = True

    def plain_error(self, text: str) -> NoReturn:
        """Report an error and end the run immediately."""
        raise Failure(text)

    def forceable(self, text: str) -> None:
        """Report an error, or with `--force` only a warning."""
        if self.force:
            self.warn(text)
        else:
            self.error(text + FORCE)

    @property
    def elsewhere(self) -> bool:
        """Whether the commands are repeated from a real cluster; see `accepted_elsewhere`."""
        return _elsewhere.get()

    def unknown(self, text: str) -> None:
        """Report something that the software installed here does not know, unless a real cluster has accepted it."""
        if not self.elsewhere:
            self.forceable(text)

    def end_if_failed(self) -> None:
        """End the run if an error was reported, without a further message."""
        if self.failed:
            raise Stop

    def forceable_now(self, text: str) -> None:
        """Report an error and end the run immediately; with `--force`, only write a warning."""
        self.forceable(text)
        self.end_if_failed()

    def check(self) -> None:
        """End the run if an error was reported, with pcs's closing message."""
        if self.failed:
            self.say(f"Error: {CANNOT_CONTINUE}")
            raise Stop

    def program(self, *words: str) -> tuple[int, str]:
        """Run another program on this node; return its exit status and all its output."""
        pieces: list[str] = []
        quiet, _, _ = self.context.quiet()
        quiet.out = quiet.err = pieces.append
        status = run_program(quiet, words[0], list(words[1:]))
        return status, "".join(pieces)


def _numbered(cib: Cib) -> str:
    """The CIB with numbered lines, as cibadmin prints it when it is rejected."""
    return "".join(f"{number:4} {line}\n" for number, line in enumerate(cib.text().split("\n"), 1)).rstrip("\n")


def strange_attributes(cib: Cib) -> bool:
    """Whether any constraint has an attribute that the schema does not allow."""
    return any(set(each.attributes) - _ATTRIBUTES[each.tag] for each in cib.constraints.all(*_ATTRIBUTES))


def _no_cib(error: NotConnected) -> str:
    """The message for a CIB that cannot be read."""
    return f"unable to get cib\n{error.reason}" if error.service not in ("pacemakerd", "cib") else "unable to get cib"
