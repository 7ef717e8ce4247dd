"""Error messages that several commands share."""

from collections.abc import Collection

from hasim.simulator.tools.pcs.invocation import format_quoted_list


def format_invalid_options(names: Collection[str], allowed: Collection[str], kind: str = "") -> str:
    """Return the message for unknown options, which lists the allowed ones."""
    prefix = f"{kind} " if kind else ""
    head = f"invalid {prefix}option{'s:' if len(names) > 1 else ''} {format_quoted_list(names)},"
    if not allowed:
        return f"{head} there are no options allowed"
    return f"{head} allowed option{'s are:' if len(allowed) > 1 else ' is'} {format_quoted_list(allowed)}"


def format_missing_options(names: Collection[str], kind: str = "") -> str:
    """Return the message for required options that were not given."""
    prefix = f"{kind} " if kind else ""
    plural = len(names) > 1
    return f"required {prefix}option{'s' * plural} {format_quoted_list(names)} {'are' if plural else 'is'} missing"


def format_invalid_value(name: str, value: str, hint: str) -> str:
    """Return the message for an invalid value. `hint` describes the valid values."""
    return f"'{value}' is not a valid {name} value" + (f", use {hint}" if hint else "")
