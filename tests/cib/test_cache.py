"""What is remembered of an element belongs to that element alone."""

from __future__ import annotations

from hasim.cib import Element
from hasim.cib.identity_cache import cache_by_identity


def test_each_element_is_asked_for_once() -> None:
    asked: list[str] = []

    @cache_by_identity(3)
    def name(element: Element) -> str:
        asked.append(element.id)
        return element.id

    kept = Element("a", {"id": "kept"})
    assert [name(kept), name(kept)] == ["kept", "kept"]
    assert asked == ["kept"]
    # Most of these are gone at once, so that later ones are where they were in memory.
    assert [name(Element("a", {"id": str(number)})) for number in range(50)] == [str(number) for number in range(50)]
    assert name(kept) == "kept"
