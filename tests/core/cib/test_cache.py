"""Tests for the cache that is keyed by element identity."""

from hasim.core.cib import Element
from hasim.util.caching import cache_by_identity


def test_result_is_computed_once_per_element() -> None:
    calls: list[str] = []

    @cache_by_identity(3)
    def name(element: Element) -> str:
        calls.append(element.id)
        return element.id

    element_a = Element("a", {"id": "kept"})
    assert [name(element_a), name(element_a)] == ["kept", "kept"]
    assert calls == ["kept"]
    # Most of these elements are freed immediately, so their IDs are reused.
    assert [name(Element("a", {"id": str(number)})) for number in range(50)] == [str(number) for number in range(50)]
    assert name(element_a) == "kept"
