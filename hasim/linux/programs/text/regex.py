"""Compilation of the regular expressions for grep, sed and awk."""

from __future__ import annotations

from hasim.linux.execution_budget import get_cached, spend
from hasim.linux.posix_regex import PosixRegex, RegexSyntax, compile_pattern


def compile_regex(text: str, grammar: RegexSyntax, *, ignore_case: bool = False) -> PosixRegex:
    """A compiled regular expression, whose work counts towards the budget of the input; raises PatternError."""
    return get_cached(
        (text, grammar, ignore_case),
        lambda: compile_pattern(text, grammar, ignore_case=ignore_case, count=spend),
    )
