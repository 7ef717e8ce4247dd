"""Known differences from the 2.1.5 tools, in cases where those tools crash, are inconsistent, or depend on the host.

Each difference is a named rule. Matching commands still run, but the parts that the rule excludes are not compared.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass

__all__ = ["DIFFERENCES", "ToolDifference", "ToolOutcome", "find_excluded_parts"]


@dataclass(frozen=True, slots=True)
class ToolOutcome:
    """The exit status and output of a command, and the resulting CIB."""

    status: int
    out: str
    err: str
    cib: object

    def differing(self, other: ToolOutcome) -> set[str]:
        """Return the names of the parts that differ between two outcomes."""
        return {part for part in ("status", "out", "err", "cib") if getattr(self, part) != getattr(other, part)}


@dataclass(frozen=True, slots=True)
class ToolDifference:
    """A known difference from the real tools.

    If `holds` is true for a command line and its real outcome, the output `parts` are not compared.
    """

    name: str
    holds: Callable[[str, ToolOutcome], bool]
    parts: frozenset[str]


def _command(pattern: str) -> Callable[[str, ToolOutcome], bool]:
    return lambda line, real: re.search(pattern, line) is not None


EVERYTHING = frozenset({"status", "out", "err", "cib"})
DIFFERENCES = (
    # The real tool crashes, either after making its changes or before printing anything.
    ToolDifference(
        "cleanup-of-a-file-crashes", lambda line, real: real.status in (-11, 139), frozenset({"status", "err"})
    ),
    # The usage text is worded differently.
    ToolDifference("usage-texts", lambda line, real: "Usage" in real.out + real.err, frozenset({"out", "err"})),
    # The real tool waits for a nonexistent cluster, loses its working CIB, and cannot write it back.
    ToolDifference("restart-on-a-file", _command("crm_resource --restart -r vip$"), EVERYTHING),
    # The real tool prints "id=(null)" for an explicit ID, even if there is nothing to delete.
    ToolDifference(
        "id-of-a-pair-is-not-told", _command("crm_resource -p .* -i |crm_attribute .*-D.* -i "), frozenset({"out"})
    ),
    # The real tool parses malformed XML as far as it can, whereas hasim rejects it.
    ToolDifference("broken-xml-is-read", _command("-X '<primitive'$"), EVERYTHING),
    # The real tool counts an element created by --allow-create as a status change.
    ToolDifference(
        "created-by-modify-is-no-new-epoch", _command("cibadmin -M (-c|--allow-create) "), frozenset({"cib"})
    ),
    # The real tool prints the full scheduler log. hasim reports each finding once and omits failed operations.
    ToolDifference("verify-writes-the-whole-log", _command("crm_verify .*VV"), frozenset({"err"})),
    # The output depends on the agents and standards installed on the host.
    ToolDifference("agents-of-the-host", _command("--list-(standards|agents|ocf)"), frozenset({"out"})),
)


def find_excluded_parts(line: str, real: ToolOutcome) -> set[str]:
    """Return the parts of an outcome that known differences exclude from comparison."""
    return {part for difference in DIFFERENCES if difference.holds(line, real) for part in difference.parts}
