"""Known cases in which the 2.1.5 tools crash, are inconsistent or depend on the host, and hasim deviates.

Each is a named rule. Matching commands still run, but the parts that the rule excuses are not compared.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass

__all__ = ["DIFFERENCES", "ToolDifference", "ToolOutcome", "accepted"]


@dataclass(frozen=True, slots=True)
class ToolOutcome:
    """The exit status and output of a command, and the resulting CIB."""

    status: int
    out: str
    err: str
    cib: object

    def differing(self, other: ToolOutcome) -> set[str]:
        """Return the parts in which two outcomes are not the same."""
        return {part for part in ("status", "out", "err", "cib") if getattr(self, part) != getattr(other, part)}


@dataclass(frozen=True, slots=True)
class ToolDifference:
    """A rule that matches commands and real outcomes, and names the parts that it excuses."""

    name: str
    holds: Callable[[str, ToolOutcome], bool]
    parts: frozenset[str]


def _command(pattern: str) -> Callable[[str, ToolOutcome], bool]:
    return lambda line, real: re.search(pattern, line) is not None


EVERYTHING = frozenset({"status", "out", "err", "cib"})
DIFFERENCES = (
    # The program is killed by a signal once it has done its work, or before it has said anything.
    ToolDifference(
        "cleanup-of-a-file-crashes", lambda line, real: real.status in (-11, 139), frozenset({"status", "err"})
    ),
    # Its own usage text, worded by each project for itself.
    ToolDifference("usage-texts", lambda line, real: "Usage" in real.out + real.err, frozenset({"out", "err"})),
    # It waits for a cluster that is not there, loses the CIB it works on, and cannot write it back.
    ToolDifference("restart-on-a-file", _command("crm_resource --restart -r vip$"), EVERYTHING),
    # "id=(null)" for an id that was given, even where there is nothing of it to delete.
    ToolDifference(
        "id-of-a-pair-is-not-told", _command("crm_resource -p .* -i |crm_attribute .*-D.* -i "), frozenset({"out"})
    ),
    # Text that is no XML is read as far as it goes; hasim refuses it.
    ToolDifference("broken-xml-is-read", _command("-X '<primitive'$"), EVERYTHING),
    # An element that is created on the way changes the configuration, but counts as a change of the status.
    ToolDifference(
        "created-by-modify-is-no-new-epoch", _command("cibadmin -M (-c|--allow-create) "), frozenset({"cib"})
    ),
    # The scheduler's log beside the verdict: hasim tells each finding once, and no failed operations.
    ToolDifference("verify-writes-the-whole-log", _command("crm_verify .*VV"), frozenset({"err"})),
    # The agents and standards that are installed on this host.
    ToolDifference("agents-of-the-host", _command("--list-(standards|agents|ocf)"), frozenset({"out"})),
)


def accepted(line: str, real: ToolOutcome) -> set[str]:
    """Return the parts of an outcome that a difference excuses."""
    return {part for difference in DIFFERENCES if difference.holds(line, real) for part in difference.parts}
