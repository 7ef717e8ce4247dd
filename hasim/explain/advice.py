"""Selects the remedies that an expert would advise: those that remove the cause, not those that remove a protection."""

from __future__ import annotations

from collections.abc import Iterable

from hasim.explain.explanation import Remedy


def advisable(remedies: Iterable[Remedy]) -> list[Remedy]:
    """The remedies without a risk; if there are none, all of them."""
    found = list(remedies)
    return [each for each in found if not each.risk] or found
