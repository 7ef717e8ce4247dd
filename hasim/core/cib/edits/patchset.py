"""Patchsets in version 2 of Pacemaker's XML format.

Elements are identified by tag and id. Deletions come first, followed by the other changes in document order.
"""

import re
from collections.abc import Iterator

from hasim.core.cib import Element
from hasim.core.cib.value_parsing import is_number

_VERSION = ("admin_epoch", "epoch", "num_updates")


class PatchError(Exception):
    """The patch cannot be applied to the document. The message is the path of the change that failed."""


def create_patchset(old: Element, new: Element) -> Element | None:
    """Return the patch from `old` to `new`, or None if they are equal."""
    changes = [*_iter_deletions(old, new, f"/{new.tag}"), *_iter_changes(old, new, f"/{new.tag}")]
    if not changes:
        return None
    head = Element("version", {}, (_version("source", old), _version("target", new)))
    return Element("diff", {"format": "2"}, (head, *changes))


def _version(tag: str, root: Element) -> Element:
    return Element(tag, {name: root.get(name) or "0" for name in _VERSION})


def _extend_path(parent: str, element: Element) -> str:
    return f"{parent}/{element.tag}" + (f"[@id='{element.id}']" if element.id else "")


def _find_counterpart(element: Element, others: tuple[Element, ...]) -> Element | None:
    return next(
        (candidate for candidate in others if candidate.tag == element.tag and candidate.id == element.id), None
    )


def _iter_deletions(old: Element, new: Element, path: str) -> Iterator[Element]:
    for child in old.children:
        kept = _find_counterpart(child, new.children)
        if kept is None:
            yield Element("change", {"operation": "delete", "path": _extend_path(path, child)})
        else:
            yield from _iter_deletions(child, kept, _extend_path(path, child))


def _iter_changes(old: Element, new: Element, path: str) -> Iterator[Element]:
    """Yield the modifications, creations, and moves that turn `old` into `new`."""
    if list(old.attributes.items()) != list(new.attributes.items()):  # The order matters too.
        attribute_changes = tuple(_iter_attribute_changes(old, new))
        result = Element("change-result", {}, (new.with_children(()),))
        if attribute_changes:
            yield Element(
                "change", {"operation": "modify", "path": path}, (Element("change-list", {}, attribute_changes), result)
            )
    moved_positions = _find_moved(old, new)
    for position, child in enumerate(new.children):
        old_child = _find_counterpart(child, old.children)
        if old_child is None:
            yield Element("change", {"operation": "create", "path": path, "position": str(position)}, (child,))
            continue
        yield from _iter_changes(old_child, child, _extend_path(path, child))
        if position in moved_positions:
            yield Element("change", {"operation": "move", "path": _extend_path(path, child), "position": str(position)})


def _iter_attribute_changes(old: Element, new: Element) -> Iterator[Element]:
    """Yield the changed or reordered attributes, followed by the removed attributes."""
    positions = {name: index for index, name in enumerate(old.attributes)}
    for index, (name, value) in enumerate(new.attributes.items()):
        if old.get(name) != value or positions[name] != index:
            yield Element("change-attr", {"name": name, "operation": "set", "value": value})
    for name in old.attributes:
        if name not in new.attributes:
            yield Element("change-attr", {"name": name, "operation": "unset"})


def _find_moved(old: Element, new: Element) -> set[int]:
    """Return the indices in `new` of the children that moved relative to the others."""
    # Deleted, created, and already moved children shift their siblings, which does not count as a move.
    skipped_old = {index for index, child in enumerate(old.children) if _find_counterpart(child, new.children) is None}
    skipped_new = {index for index, child in enumerate(new.children) if _find_counterpart(child, old.children) is None}
    moved = set()
    for index, child in enumerate(new.children):
        if index in skipped_new:
            continue
        old_index = next(
            n for n, candidate in enumerate(old.children) if (candidate.tag, candidate.id) == (child.tag, child.id)
        )
        old_place = sum(n not in skipped_old for n in range(old_index))
        new_place = sum(n not in skipped_new for n in range(index))
        if old_place == new_place:
            continue
        moved.add(index)
        if old_place > new_place:
            skipped_old.add(old_index)
        else:
            skipped_new.add(index)
    return moved


def apply_patchset(root: Element, patch: Element) -> Element:
    """Apply a patch to a document. Raise PatchError if the patch does not match the document."""
    # Positions refer to the new document, so they apply only after the deletions.
    positioned = []
    for change in patch.all("change"):
        if change.get("operation") in ("create", "move"):
            positioned.append(change)
        else:
            root = _apply(root, change)
    for change in positioned:
        root = _apply(root, change)
    return root


_STEP = re.compile(r"/([\w-]+)(?:\[@id=(?:'([^']*)'|\"([^\"]*)\")\])?")


def _apply(root: Element, change: Element) -> Element:
    """Apply one ``change`` element, whose path is split into (tag, id) steps."""
    steps = [(match[1], match[2] or match[3] or "") for match in _STEP.finditer(change.get("path") or "")]
    operation = change.get("operation")
    if not steps or steps[0][0] != root.tag:
        raise PatchError(change.get("path") or "")
    changed = _apply_at_path(root, steps[1:], change, operation or "")
    if changed is None:
        raise PatchError(change.get("path") or "")
    return changed


def _apply_at_path(element: Element, steps: list[tuple[str, str]], change: Element, operation: str) -> Element | None:
    """Apply a change to the descendant at the path `steps`. Return None if the element itself is deleted."""
    if not steps:
        return _apply_change(element, change, operation)
    tag, id = steps[0]
    children = list(element.children)
    index = next((n for n, candidate in enumerate(children) if candidate.tag == tag and candidate.id == id), None)
    if index is None:
        if operation == "delete":
            return element
        raise PatchError(change.get("path") or "")
    if operation == "move" and len(steps) == 1:
        child = children.pop(index)
        children.insert(_read_position(change, len(children)), child)
        return element.with_children(children)
    changed = _apply_at_path(children[index], steps[1:], change, operation)
    children[index : index + 1] = [changed] if changed is not None else []
    return element.with_children(children)


def _read_position(change: Element, child_count: int) -> int:
    text = change.get("position") or ""
    return min(int(text), child_count) if is_number(text) else child_count


def _apply_change(element: Element, change: Element, operation: str) -> Element | None:
    """Delete `element` (giving None), create a child in it, or replace its attributes."""
    if operation == "delete":
        return None
    if operation == "create":
        at = _read_position(change, len(element.children))
        return element.with_children([*element.children[:at], *change.children[:1], *element.children[at:]])
    if operation == "modify":
        result = change.first("change-result")
        if result is None or not result.children:
            raise PatchError(change.get("path") or "")
        wanted = result.children[0].attributes
        return Element(element.tag, dict(wanted), element.children, element.text)
    return element
