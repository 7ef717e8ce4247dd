"""``NAME=VALUE`` operands of crm_resource, which override configured parameters."""

from __future__ import annotations

from hasim.tools.crm_resource.invocation import USAGE, Invocation, ToolError
from hasim.tools.hash_order import sort_in_hash_order
from hasim.tools.options import ParsedArgs

COMMANDS_WITH_OPERANDS = (
    *("validate", "digests", "force-demote", "force-stop", "force-start", "force-promote", "force-check"),
)
"""The commands that accept such operands."""


def reject_operands(parsed: ParsedArgs) -> None:
    """Raise ToolError if there are any operands."""
    words = parsed.words
    if words:
        listed = "".join(f"[{number} of {len(words)}] {word}\n" for number, word in enumerate(words, 1))
        raise ToolError(f"crm_resource: non-option ARGV-elements:\n{listed}", USAGE)


def parse_overrides(run: Invocation) -> dict[str, str]:
    """Parse the overrides, in the order in which the real tool handles them. Raises ToolError for an invalid one."""
    overrides: dict[str, str] = {}
    for word in run.parsed.words:
        name, _, value = word.partition("=")
        if not name or not value:  # the real tool names the first word of the line, whichever is wrong
            raise ToolError(f"crm_resource: Error parsing '{run.parsed.typed[0]}' as a name=value pair", USAGE)
        overrides[name] = value
    return dict(sort_in_hash_order(overrides.items(), lambda pair: pair[0]))
