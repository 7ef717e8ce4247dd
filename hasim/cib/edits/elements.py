"""Creating, modifying, replacing and deleting elements as Pacemaker's CIB manager does."""

from __future__ import annotations

import re

from hasim.cib import Cib, Element
from hasim.cib.score import parse_score

__all__ = ["EditError", "create_element", "delete_element", "expand_increment", "modify_element", "replace_element"]


class EditError(Exception):
    """The change is impossible. `reason` is the text of the system error, `failed` the element that caused it."""

    def __init__(self, reason: str, failed: Element | None = None) -> None:
        super().__init__(reason)
        self.reason = reason
        self.failed = failed


def _section(cib: Cib, scope: str) -> Element:
    if scope in ("", "cib", "all"):
        return cib.root
    return cib.configuration if scope == "configuration" else cib.section(scope)


def _list_fragments(piece: Element, section: Element) -> list[Element]:
    """The elements to put into `section`: `piece`, or its children if `piece` is such a section itself."""
    return list(piece.children) if piece.tag == section.tag else [piece]


def _with(cib: Cib, section: Element, changed: Element) -> Cib:
    if section is cib.root:
        return Cib(changed)
    return cib.with_section(changed)


def create_element(cib: Cib, scope: str, piece: Element) -> Cib:
    """The CIB with `piece` added to the section `scope`. Raises EditError for an element that exists already."""
    section = _section(cib, scope)
    changed = section
    if not scope and piece.tag != "cib":
        raise EditError("No such device or address", piece)
    for each in _list_fragments(piece, section):
        if any(child.tag == each.tag and child.id == each.id for child in changed.children):
            raise EditError("File exists", each)
        changed = changed.with_child(each)
    return _with(cib, section, changed)


def modify_element(cib: Cib, scope: str, piece: Element, *, create: bool) -> Cib:
    """The CIB with `piece` merged into the existing element of the same tag and id.

    An element that does not exist is added if `create`, else EditError is raised.
    """
    if piece.tag == "cib":
        return _with_updates(Cib(_merge(cib.root, piece)), cib)
    section = _section(cib, scope)
    for each in _list_fragments(piece, section):
        section = _section(cib, scope)
        present = _find(section, each)
        if present is not None:
            cib = Cib(_merge(present, each)) if present is cib.root else cib.edit(present, _merge(present, each))
        elif create:
            cib = _with(cib, section, section.with_child(each))
        else:
            raise EditError("No such device or address", each)
    return cib


def _find(section: Element, piece: Element) -> Element | None:
    for each in section.walk():
        if each.tag == piece.tag and each.id == piece.id:
            return each
    return None


def _with_updates(changed: Cib, cib: Cib) -> Cib:
    """`changed` with num_updates increased by 1 if the change set the version of the CIB itself."""
    if changed.version == cib.version:
        return changed
    return changed.with_root_attributes({"num_updates": str(changed.version[2] + 1)})


_COUNT = re.compile(r"(?:\+\+|\+=(-?\d+))$")


def expand_increment(present: Element, name: str, value: str) -> str:
    """The new value of the attribute `name`; ``epoch++`` or ``value+=5`` add to its present value."""
    more = _COUNT.match(value.removeprefix(name)) if value.startswith(name) else None
    if more is None:
        return value
    return str(parse_score(present.get(name) or "0") + int(more[1] or 1))


def _merge(present: Element, piece: Element) -> Element:
    changed = present.with_attributes(
        {name: expand_increment(present, name, value) for name, value in piece.attributes.items()}
    )
    for child in piece.children:
        match = next((each for each in changed.children if each.tag == child.tag and each.id == child.id), None)
        if match is None:
            changed = changed.with_child(child)
        else:
            changed = changed.with_children(_merge(each, child) if each is match else each for each in changed.children)
    return changed


def replace_element(cib: Cib, scope: str, piece: Element) -> Cib:
    """The CIB with an element in place of the one of the same tag and id; EditError if there is none.

    A whole CIB that is older than the present one is refused.
    """
    if piece.tag == "cib":
        if Cib(piece).version < cib.version:
            raise EditError("Update was older than existing configuration", piece)
        return Cib(piece)
    section = _section(cib, scope)
    if piece.tag == section.tag:
        return _with(cib, section, piece)
    present = _find(section, piece)
    if present is None:
        raise EditError("No such device or address", piece)
    return cib.edit(present, piece)


def delete_element(cib: Cib, scope: str, piece: Element) -> Cib:
    """The CIB without the first element that has the tag and all attributes of `piece`; unchanged if there is none.

    If `piece` is the section `scope` itself, this is done for each of its children. ``cibadmin --delete`` does so, and
    ``cibadmin --delete-all`` as well: it deletes all matches only of an XPath.
    """
    section = _section(cib, scope)
    if scope and piece.tag == section.tag:
        for child in piece.children:
            cib = delete_element(cib, scope, child)
        return cib
    for each in section.walk():
        if each.tag == piece.tag and all(each.get(name) == value for name, value in piece.attributes.items()):
            return cib.edit(each, None)
    return cib
