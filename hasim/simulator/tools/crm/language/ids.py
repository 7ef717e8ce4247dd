"""Generate IDs for elements that were entered without them.

A changed element keeps its existing IDs. A new ID consists of the parent's ID, the name and, for an operation, the
interval. A number is appended if the ID is already in use.
"""

from collections.abc import Sequence

from hasim.core.cib import Element
from hasim.data import load_toml
from hasim.simulator.tools.crm.language.object_kinds import COMMENT_TAG, ID_SUFFIXES, REFERENCE_TAG

_FIRST_PREFIX: dict[str, str] = load_toml("crmsh")["id-prefixes"]
_WITHOUT_ID = frozenset(
    (
        "operations",
        "fencing-topology",
        "network",
        "docker",
        "rkt",
        "podman",
        "lifetime",
        "storage",
        "select",
        "select_attributes",
        "select_fencing",
        "select_nodes",
        "select_resources",
        "resource_ref",
        "obj_ref",
        REFERENCE_TAG,
        COMMENT_TAG,
    )
)
_IDENTITY: dict[str, list[str]] = load_toml("crmsh")["identity"]
"""The attributes used to match an element to its previous version, by tag. Other elements are matched by tag alone."""


def is_same_element(new: Element, old: Element, *, with_id: bool) -> bool:
    """Return whether `new` is a version of `old`. With `with_id`, an ID on `new` must also match."""
    names: Sequence[str] = _IDENTITY.get(new.tag, ())
    if with_id and new.id:
        names = (*names, "id")
    return new.tag == old.tag and all(new.get(name) == old.get(name) for name in names)


def make_id(element: Element, prefix: str, used: set[str]) -> str:
    """Generate an unused ID for an element and add it to `used`. `prefix` is the parent's ID."""
    if prefix.isdecimal() and element.tag != "node":
        prefix = f"num-{prefix}"
    if element.tag == "nvpair":
        wanted = f"{prefix}-{element.get('name')}"
    elif element.tag == "op":
        interval = element.get("interval")
        wanted = f"{prefix}-{element.get('name')}-{interval}" if interval else f"{prefix}-{element.get('name')}"
    else:
        suffix = ID_SUFFIXES.get(element.tag)
        wanted = f"{prefix}-{suffix}" if suffix else prefix
    candidate, number = wanted, 0
    while candidate in used:
        candidate = f"{wanted}-{number}"
        number += 1
    used.add(candidate)
    return candidate


def assign_ids(element: Element, old: Element | None, used: set[str]) -> Element:
    """Assign all missing IDs, reusing the IDs in `old` where possible. New IDs are added to `used`."""
    return _IdAssigner(used).apply(element, old, _FIRST_PREFIX.get(element.tag, ""))


class _IdAssigner:
    def __init__(self, used: set[str]) -> None:
        self.used = used
        self.kept: set[int] = set()  # The old elements whose IDs have already been reused.

    def apply(self, element: Element, old: Element | None, prefix: str) -> Element:
        before = self.find(element, old)
        if element.tag not in _WITHOUT_ID and element.get("id-ref") is None:
            element = self.assign_id(element, before, prefix)
        if element.tag == "node" and element.get("uname") is not None:
            prefix = element.get("uname") or ""
        elif element.get("id") is not None:
            prefix = element.id
        reference = before if before is not None else old
        return element.with_children([self.apply(child, reference, prefix) for child in element.children])

    def find(self, element: Element, old: Element | None) -> Element | None:
        if old is None:
            return None
        for child in old.children:
            if id(child) not in self.kept and is_same_element(element, child, with_id=True):
                return child
        return None

    def assign_id(self, element: Element, before: Element | None, prefix: str) -> Element:
        earlier = before.id if before is not None else ""
        chosen = element.id or earlier or element.get("uname")
        if chosen:
            self.used.add(chosen)
        else:
            chosen = make_id(element, prefix, self.used)
        if before is not None and earlier == chosen:
            self.kept.add(id(before))
        return element.with_attributes({"id": chosen})
