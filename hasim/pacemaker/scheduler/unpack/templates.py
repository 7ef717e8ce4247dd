"""Resource templates: merging a primitive with the template that it names.

Corresponds to `unpack_template` in Pacemaker.
"""

from __future__ import annotations

from hasim.cib.element import Element


def with_template(element: Element, template: Element) -> Element:
    """`element` merged with the `template` that it names.

    The result is a copy of the template with the resource's id, and with the resource's own children after those of the
    template, which gives them precedence. An operation of the resource replaces one with the same name and role.
    """
    kept = [child for child in template.children if child.tag != "operations"]
    theirs, own = template.first("operations"), element.first("operations")
    if theirs is not None and own is None:
        kept = list(template.children)
    children = [_merged(theirs, child) if theirs and child is own else child for child in element.children]
    return Element(element.tag, {**template.attributes, "id": element.id}, (*kept, *children))


def _merged(theirs: Element, own: Element) -> Element:
    taken = {_purpose(operation) for operation in own.all("op")}
    return own.with_children(
        (*own.children, *(inherited for inherited in theirs.all("op") if _purpose(inherited) not in taken))
    )


def _purpose(operation: Element) -> tuple[str, str]:
    """Return the name and role of an operation; Unpromoted (or Slave) counts as Started."""
    role = operation.get("role") or "Started"
    return operation.get("name") or "", "Started" if role in ("Unpromoted", "Slave") else role
