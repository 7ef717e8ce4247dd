"""Edit attribute sets and elements in the CIB as pcs does.

pcs never deletes a set, even an empty one, because ACLs may allow a user to write values but not to create sets.
"""

from collections.abc import Iterable, Sequence

from hasim.core.cib import Cib, Element
from hasim.simulator.tools.pcs.ids import collect_used_ids, make_child_id, make_unique_id

Pairs = Sequence[tuple[str, str]]


def find_element(cib: Cib, tag: str, id: str) -> Element | None:
    """Return the element of the configuration with that tag and id."""
    return next((element for element in cib.configuration.walk() if element.tag == tag and element.id == id), None)


def replace_child(element: Element, old: Element, new: Element | None) -> Element:
    """Return the element with its child `old` replaced by `new`, or removed if `new` is None."""
    middle = () if new is None else (new,)
    at = next(index for index, child in enumerate(element.children) if child is old)
    return element.with_children((*element.children[:at], *middle, *element.children[at + 1 :]))


def get_value(element: Element, tag: str, name: str) -> str:
    """Return the value of `name` in the element's attribute sets with the given tag, or an empty string."""
    pairs = (pair for nvset in element.all(tag) for pair in nvset.all("nvpair") if pair.get("name") == name)
    return next((text for pair in pairs if (text := pair.get("value"))), "")


def set_values(cib: Cib, holder: Element, tag: str, pairs: Pairs, *, set_id: str = "") -> Cib:
    """Write values to the first attribute set of `holder` with this tag. An empty value deletes the attribute.

    If there is no such set and there are values to write, a new set is appended.
    """
    present = holder.first(tag)
    if not pairs or (present is None and not any(value for _, value in pairs)):
        return cib
    if present is None:
        fresh = Element(tag, {"id": make_unique_id(set_id or f"{holder.id}-{tag}", collect_used_ids(cib))})
        return cib.edit(holder, holder.with_child(_set(fresh, pairs)))
    return cib.edit(present, _set(present, pairs))


def _set(attributes: Element, pairs: Pairs) -> Element:
    for name, value in pairs:
        existing = next((pair for pair in attributes.all("nvpair") if pair.get("name") == name), None)
        if existing is not None:
            new = existing.with_attributes({"value": value}) if value else None
            attributes = replace_child(attributes, existing, new)
        elif value:
            pair = {"id": f"{attributes.id}-{name}", "name": name, "value": value}
            attributes = attributes.with_child(Element("nvpair", pair))
    return attributes


def set_values_in_first_set(
    cib: Cib, holder: Element, tag: str, pairs: Iterable[tuple[str, str]], set_id: str = ""
) -> Cib:
    """Write values like `set_values`, but sort them by name and insert a new set first, as newer pcs commands do."""
    used = collect_used_ids(cib)
    present = holder.first(tag)
    attributes = update_nvset(
        present or Element(tag, {"id": set_id or make_child_id(holder, tag, used)}), sorted(pairs), used
    )
    if present is not None:
        return cib if attributes is present else cib.edit(present, attributes)
    if not attributes.children:
        return cib
    return cib.edit(holder, holder.with_children((attributes, *holder.children)))


def update_nvset(attributes: Element, pairs: Iterable[tuple[str, str]], used: set[str]) -> Element:
    """Write pairs to an attribute set, where an empty value deletes the pair. New IDs are added to `used`."""
    for name, value in pairs:
        existing = next((pair for pair in attributes.all("nvpair") if pair.get("name") == name), None)
        if existing is not None:
            new = existing.with_attributes({"value": value}) if value else None
            attributes = replace_child(attributes, existing, new)
        elif value:
            id = make_child_id(attributes, name, used)
            used.add(id)
            attributes = attributes.with_child(Element("nvpair", {"id": id, "name": name, "value": value}))
    return attributes


def make_nvset(tag: str, holder: Element, pairs: Iterable[tuple[str, str]], used: set[str]) -> Element:
    """Return a new attribute set for a holder, with the pairs sorted by name. Its ids are added to `used`."""
    attributes = Element(tag, {"id": make_child_id(holder, tag, used)})
    used.add(attributes.id)
    return update_nvset(attributes, sorted(pairs), used)
