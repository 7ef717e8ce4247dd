"""Compilation of the regular expressions for grep, sed and awk."""

from __future__ import annotations

from hasim.linux.execution_budget import remembered, spend
from hasim.linux.posix_regex import Grammar, Pattern, compile_pattern


def expression(text: str, grammar: Grammar, *, ignore_case: bool = False) -> Pattern:
    """A compiled regular expression, whose work counts towards the budget of the input; raises PatternError."""
    return remembered(
        (text, grammar, ignore_case),
        lambda: compile_pattern(text, grammar, ignore_case=ignore_case, count=spend),
    )
