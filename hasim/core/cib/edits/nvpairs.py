"""Find, set and delete name-value pairs."""

from collections.abc import Mapping
from dataclasses import dataclass

from hasim.core.cib import Cib, Element

_KEPT = "-_."


@dataclass(frozen=True, slots=True)
class NvpairMatch:
    """An existing name/value pair and the set that contains it."""

    set: Element
    pair: Element

    @property
    def value(self) -> str:
        """The pair's value; empty if it has none."""
        return self.pair.get("value") or ""


def make_safe_id(text: str) -> str:
    """Replace characters that are invalid in an XML id with dots."""
    return "".join(character if character.isalnum() or character in _KEPT else "." for character in text)


def find_pairs(
    holder: Element, set_tag: str, name: str = "", *, set_id: str = "", pair_id: str = "", deep: bool = False
) -> list[NvpairMatch]:
    """Find the pairs in sets tagged `set_tag`, optionally by name or id. If `deep` is true, search recursively."""
    elements = holder.walk() if deep else holder.children
    sets = [nvset for nvset in elements if nvset.tag == set_tag]
    return [
        NvpairMatch(nvset, pair)
        for nvset in sets
        if not set_id or nvset.id == set_id
        for pair in nvset.all("nvpair")
        if (not name or pair.get("name") == name) and (not pair_id or pair.id == pair_id)
    ]


def set_pair(
    cib: Cib, holder: Element, set_tag: str, name: str, value: str, *, set_id: str, pair_id: str = ""
) -> tuple[Cib, str]:
    """Set a pair, creating the set if necessary. Return the new CIB and the id of the pair."""
    pair_id = pair_id or f"{set_id}-{make_safe_id(name)}"
    for match in find_pairs(holder, set_tag, set_id=set_id):
        if match.pair.id == pair_id or match.pair.get("name") == name:
            changed = match.pair.with_attributes({"name": name, "value": value})
            return cib.edit(match.pair, changed), match.pair.id
    pair = Element("nvpair", {"id": pair_id, "name": name, "value": value})
    return add_pair(cib, holder, set_tag, pair, set_id=set_id), pair_id


def add_pair(cib: Cib, holder: Element, set_tag: str, pair: Element, *, set_id: str) -> Cib:
    """Append a pair to the set `set_id` of `holder`, creating the set if necessary."""
    target = next((nvset for nvset in holder.all(set_tag) if nvset.id == set_id), None)
    if target is None:
        return cib.edit(holder, holder.with_child(Element(set_tag, {"id": set_id}, (pair,))))
    return cib.edit(target, target.with_child(pair))


def delete_pair(cib: Cib, match: NvpairMatch) -> Cib:
    """Remove a pair, keeping its set even if it becomes empty."""
    return cib.edit(match.pair, None)


def build_set(tag: str, id: str, values: Mapping[str, str]) -> Element:
    """Return a set of name-value pairs."""
    pairs = (Element("nvpair", {"id": f"{id}-{name}", "name": name, "value": value}) for name, value in values.items())
    return Element(tag, {"id": id}, tuple(pairs))
