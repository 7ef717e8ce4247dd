"""What an agent saw when its operation failed. Real agents often discard this, so it never appears in a log."""

from collections.abc import Iterable
from typing import NamedTuple


class Observation(NamedTuple):
    """An error message or a URL. Explanations describe it with the message ``hidden_cause.<kind>``."""

    kind: str
    text: str


def summarize_errors(lines: Iterable[str]) -> str:
    """Join the first two lines of a program's errors, omitting Apache's harmless warning about ServerName."""
    return " ".join([line for line in lines if "AH00558" not in line][:2]).rstrip(".!")
