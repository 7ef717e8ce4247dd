"""Tests for the cache that is keyed by element identity."""

from __future__ import annotations

from hasim.cib import Element
from hasim.cib.identity_cache import cache_by_identity


def test_result_is_computed_once_per_element() -> None:
    asked: list[str] = []

    @cache_by_identity(3)
    def name(element: Element) -> str:
        asked.append(element.id)
        return element.id

    kept = Element("a", {"id": "kept"})
    assert [name(kept), name(kept)] == ["kept", "kept"]
    assert asked == ["kept"]
    # Most of these elements are freed immediately, so their IDs are reused.
    assert [name(Element("a", {"id": str(number)})) for number in range(50)] == [str(number) for number in range(50)]
    assert name(kept) == "kept"
