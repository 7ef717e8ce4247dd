"""The words of the command line that are no options: parameters ``NAME=VALUE`` that override the configured ones."""

from __future__ import annotations

from hasim.tools.crm_resource.invocation import USAGE, Invocation, ToolError
from hasim.tools.hash_order import sort_in_hash_order
from hasim.tools.options import ParsedArgs

__all__ = ["TAKING_WORDS", "parse_overrides", "reject_operands"]

TAKING_WORDS = (*("validate", "digests", "force-demote", "force-stop", "force-start", "force-promote", "force-check"),)
"""Commands that accept such words."""


def reject_operands(parsed: ParsedArgs) -> None:
    """Raise ToolError if there are any such words."""
    words = parsed.words
    if words:
        listed = "".join(f"[{number} of {len(words)}] {word}\n" for number, word in enumerate(words, 1))
        raise ToolError(f"crm_resource: non-option ARGV-elements:\n{listed}", USAGE)


def parse_overrides(run: Invocation) -> dict[str, str]:
    """The given parameters in the order in which the real tool handles them. Raises ToolError for an invalid word."""
    found: dict[str, str] = {}
    for word in run.parsed.words:
        name, _, value = word.partition("=")
        if not name or not value:  # the real tool names the first word of the line, whichever is wrong
            raise ToolError(f"crm_resource: Error parsing '{run.parsed.typed[0]}' as a name=value pair", USAGE)
        found[name] = value
    return dict(sort_in_hash_order(found.items(), lambda pair: pair[0]))
