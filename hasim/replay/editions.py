"""The edition of the rules that all tasks share. An attempt is judged by the one with which it began."""

from collections.abc import Mapping
from typing import Any, Final

RULES_KEY: Final = "rules"
"""The header key of the edition. An attempt under the first one lacks it."""
RULES_EDITION: Final = "2"


def has_first_rules(header: Mapping[str, Any]) -> bool:
    """Return whether a header is that of an attempt from hasim 0.2.0 or earlier."""
    return "revision" in header and RULES_KEY not in header
