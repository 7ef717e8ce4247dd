"""Adding objects to a draft, and changing them."""

from __future__ import annotations

import re
from collections.abc import Sequence

from hasim.cib import Element, write_xml_line
from hasim.tools.crmsh import references
from hasim.tools.crmsh.agents import get_agent, get_agent_name
from hasim.tools.crmsh.delete import remove
from hasim.tools.crmsh.draft_cib import DraftCib
from hasim.tools.crmsh.duration import parse_milliseconds
from hasim.tools.crmsh.formatter.clauses import FormatContext
from hasim.tools.crmsh.formatter.statements import format_statement
from hasim.tools.crmsh.ids import assign_ids, is_same_element, make_id
from hasim.tools.crmsh.normalize import normalize_element
from hasim.tools.crmsh.object_index import CibObject
from hasim.tools.crmsh.object_kinds import (
    BY_TAG,
    COMMENT_TAG,
    CONTAINER_TAGS,
    DEFAULTS_TAGS,
    SET_KEYWORDS,
    SET_TAGS,
    ObjectKind,
    list_child_resources,
)
from hasim.tools.crmsh.parser.cursor import StatementSyntaxError
from hasim.tools.crmsh.parser.statement import parse_line, parse_words
from hasim.tools.crmsh.parser.tokenizer import QuoteError, Token

_VALID_ID = re.compile(r"[A-Za-z_][\w._-]*")


def create(draft: DraftCib, words: Sequence[str]) -> bool:
    """Apply one statement, given as its words, to the draft. False if it failed; the draft's messages say why."""
    try:
        element = parse_words([Token(text) for text in words], draft.make_parse_context(strict=True))
    except StatementSyntaxError as fault:
        draft.messages.error(str(fault))
        return False
    return create_element(draft, element)


def create_element(draft: DraftCib, element: Element) -> bool:
    """Apply a parsed statement to the draft. Returns False if it failed."""
    if element.tag == "op":
        return _add_operation(draft, element)
    kind = BY_TAG[element.tag]
    named = ensure_id(draft, element)
    if named is None:
        return False
    if element.tag in DEFAULTS_TAGS:
        named = named.children[0]
    finished = complete_element(draft, named, None)
    if kind.keyword in SET_KEYWORDS:
        return _set_values(draft, kind, finished)
    id_ = get_object_id(finished)
    if kind.keyword == "node":
        known = draft.inventory.find_node(id_)
        if known is not None:
            changed = merge_elements(known.element, finished)
            if changed != known.element:
                draft.replace(known, changed)
            return True
    if draft.dialect.has_crmsh_2 and not _check_references(draft, finished):
        return False
    return add(draft, kind, id_, finished)


def _check_references(draft: DraftCib, constraint: Element) -> bool:
    """Whether all resources that a constraint names exist. Only crmsh of the 1.1 generation demands this."""
    missing = [
        id_ for id_ in references.list_referenced_resources(constraint) if draft.inventory.find_resource(id_) is None
    ]
    for id_ in missing:
        draft.messages.error(f"constraint {constraint.id} references a resource {id_} which doesn't exist")
    return not missing


def get_object_id(element: Element) -> str:
    """The id of a parsed object, or a node's name; empty if it has none."""
    if element.tag in DEFAULTS_TAGS:
        element = element.children[0]
    if element.tag == "fencing-topology":
        return "fencing_topology"
    return element.id or element.get("uname") or ""


def ensure_id(draft: DraftCib, element: Element) -> Element | None:
    """The element with the default id of its kind if it has none. Adds an error and returns None for an invalid id."""
    kind = BY_TAG[element.tag]
    id_ = get_object_id(element)
    if not id_ and kind.default_id is not None:
        id_ = kind.default_id
        if element.tag in DEFAULTS_TAGS:
            element = element.with_children([element.children[0].with_attributes({"id": id_})])
        else:
            element = element.with_attributes({"id": id_})
    if element.tag != "node" and not _VALID_ID.fullmatch(id_):
        if id_:
            draft.messages.error(f"{id_}: invalid object id")
        draft.messages.error(f"No ID found for {kind.keyword}: {write_xml_line(element)}")
        return None
    return element


def complete_element(draft: DraftCib, element: Element, old: Element | None) -> Element:
    """Complete a parsed element: add ids, resolve id-refs to sets, and put in the members of containers."""
    element = assign_ids(element, old, draft.inventory.copy_ids())
    element = references.resolve_set_ids(element, draft.make_parse_context())
    element, missing = references.resolve_members(element, draft.find_element)
    _report_missing(draft, missing, element.id)
    return element


def _report_missing(draft: DraftCib, missing: list[str], owner: str) -> None:
    for id_ in missing:
        draft.messages.error(f"{owner} refers to missing object {id_}")


def add(draft: DraftCib, kind: ObjectKind, id_: str, element: Element) -> bool:
    """Add a new object. A container takes its members and the constraints on them over. False if that is impossible."""
    present = draft.inventory.find(id_)
    if present is not None and [kind.keyword, present.kind.keyword].count("node") != 1:
        if draft.dialect.has_crmsh_2:
            draft.messages.error(f"{id_}: id is already in use")
            return False
        draft.messages.error(
            f"Cannot create {kind.keyword} with ID '{id_}': Found existing {present.kind.keyword} with same ID."
        )
        return False
    label = id_ if kind.keyword == "fencing_topology" else f"{kind.keyword}:{id_}"
    if not _check_members_unused(draft, element, id_, label):
        return False
    _detach_members(draft, element)
    draft.append(kind, _normalize_parameter_names(draft, element))
    draft.mark_changed(id_, is_node=kind.keyword == "node")
    _redirect_constraints(draft, element, id_)
    _reparse(draft, kind, id_, element)
    return True


def _reparse(draft: DraftCib, kind: ObjectKind, id_: str, element: Element) -> None:
    """Parse the statement of a new object once more, as crm does; this repeats messages about its faults."""
    bare = normalize_element(element)
    bare = bare.with_children([child for child in bare.children if child.tag != COMMENT_TAG])
    text = format_statement(kind, id_, bare, FormatContext(node_count=len(draft.inventory.node_names)), broken=False)
    around = draft.make_parse_context()
    try:
        read = references.resolve_set_ids(parse_line(text or "", around), around)
        _report_missing(draft, references.resolve_members(read, draft.find_element)[1], id_)
    except (StatementSyntaxError, QuoteError) as fault:
        draft.messages.error(str(fault))


def _check_members_unused(draft: DraftCib, element: Element, id_: str, label: str) -> bool:
    if element.tag not in CONTAINER_TAGS:
        return True
    for child in list_child_resources(element):
        item = draft.inventory.find_resource(child.id)
        if item is not None and item.parent is not None and item.parent.id != id_:
            draft.messages.error(f"Cannot create {label}: Child {item} already in {item.parent}")
            return False
    return True


def _detach_members(draft: DraftCib, element: Element) -> None:
    if element.tag in CONTAINER_TAGS:
        for child in list_child_resources(element):
            item = draft.inventory.find_resource(child.id)
            if item is not None:
                draft.detach(item)


def _redirect_constraints(draft: DraftCib, element: Element, id_: str) -> None:
    if element.tag not in CONTAINER_TAGS:
        return
    for child in list_child_resources(element):
        for name in [item.id for item in draft.find_constraints(child.id)]:
            constraint = draft.inventory.find_resource(name)
            if constraint is not None:
                draft.redirect(constraint, child.id, id_)
    for constraint in draft.find_constraints(id_):
        if references.is_degenerate(constraint.element, id_):
            remove(draft, constraint, quiet=True)


def update(draft: DraftCib, item: CibObject, element: Element) -> bool:
    """Replace an object by `element`; members that a container loses are put at the end of the resources."""
    label = str(item)
    before, after = draft.list_members(item), [child.id for child in list_child_resources(element)]
    if element.tag in CONTAINER_TAGS and after:
        if not _check_members_unused(draft, element, item.id, label):
            return False
        lost = [each for each in draft.inventory.list_children(item) if each.id in set(before) - set(after)]
        for child in list_child_resources(element):
            found = draft.inventory.find_resource(child.id)
            if found is not None and found.parent is None:
                draft.detach(found)
        draft.replace(_report_duplicate(draft, item), element)
        for each in lost:
            draft.append(each.kind, each.element)
        return True
    draft.replace(item, element)
    return True


def _report_duplicate(draft: DraftCib, item: CibObject) -> CibObject:
    found = draft.inventory.find_node(item.id) if item.is_node else draft.inventory.find_resource(item.id)
    assert found is not None
    return found


def _normalize_parameter_names(draft: DraftCib, element: Element) -> Element:
    """A primitive whose parameters typed with hyphens get the agent's names, if these have underscores."""
    if element.tag not in ("primitive", "template"):
        return element
    named = element
    if element.get("template"):
        found = draft.find_element(element.get("template") or "")
        if found is None:
            return element
        named = found
    known = get_agent(get_agent_name(named))
    if known is None:
        if not draft.dialect.has_crmsh_2:
            draft.messages.error(f"{get_agent_name(named)}: got no meta-data, does this RA exist?")
        return element
    if named is not element:
        return element

    def renamed(pair: Element) -> Element:
        name = pair.get("name") or ""
        other = name.replace("-", "_")
        wrong = pair.tag == "nvpair" and name not in known.parameters and other in known.parameters
        return pair.with_attributes({"name": other}) if wrong else pair

    children = [
        child.with_children(map(renamed, child.children)) if child.tag == "instance_attributes" else child
        for child in element.children
    ]
    return element.with_children(children)


def _set_values(draft: DraftCib, kind: ObjectKind, element: Element) -> bool:
    """Add values to a set of properties or defaults, which is created if it does not exist."""
    item = draft.inventory.find(element.id)
    if item is None:
        draft.append(kind, element.with_children(()))
        item = draft.inventory.find(element.id)
        assert item is not None
    draft.replace(item, _add_values(draft, item.element, element))
    return True


def _add_values(draft: DraftCib, old: Element, new: Element) -> Element:
    children = list(old.children)
    used = draft.inventory.copy_ids()
    for each in new.children:
        found = next((index for index, child in enumerate(children) if _is_replacement(each, child)), None)
        if each.tag == "nvpair" and each.get("value") is not None:
            if found is None:
                fresh = make_id(each, old.id, used) if not each.id else each.id
                children.append(each.with_attributes({"id": fresh}))
            else:
                children[found] = children[found].with_attributes({"value": each.get("value")})
        elif found is not None and each.tag not in (COMMENT_TAG, "nvpair"):
            children[found] = each
        elif found is None or each.tag == "nvpair":
            children.append(each)
    return old.with_children(children)


def _is_replacement(new: Element, old: Element) -> bool:
    if new.tag == COMMENT_TAG:
        return old.tag == COMMENT_TAG and old.text == new.text
    if new.tag == "nvpair":
        return old.tag == "nvpair" and old.get("name") == new.get("name")
    return bool(new.id) and old.id == new.id


def merge_elements(old: Element, new: Element) -> Element:
    """The element `old` with the sets of attributes and operations of `new` merged in; the rest is kept."""
    children = list(old.children)
    for each in new.children:
        found = next(
            (index for index, child in enumerate(children) if is_same_element(each, child, with_id=False)), None
        )
        if found is None:
            children += [each] if each.tag in (*SET_TAGS, "operations") else []
        elif each.tag in SET_TAGS:
            children[found] = merge_pairs(children[found], each, "nvpair")
        elif each.tag == "operations":
            children[found] = merge_pairs(children[found], each, "op")
    return old.with_children(children)


def merge_pairs(old: Element, new: Element, tag: str) -> Element:
    """A set with the values (or operations) of another one added; existing ones are overwritten and keep their ids."""
    children = list(old.children)
    for each in new.all(tag):
        found = next(
            (index for index, child in enumerate(old.children) if is_same_element(each, child, with_id=False)), None
        )
        if found is None:
            children.append(each)
        else:
            values = {name: value for name, value in each.attributes.items() if name != "id"}
            children[found] = children[found].with_attributes(values)
    return old.with_children(children)


def _add_operation(draft: DraftCib, operation: Element) -> bool:
    """Apply the statement ``monitor``: add an operation to an existing primitive."""
    resource = operation.get("rsc") or ""
    item = draft.inventory.find_resource(resource)
    if item is None:
        draft.messages.error(f"object {resource} does not exist")
        return False
    if item.kind.keyword != "primitive":
        draft.messages.error(f"{resource} is not a primitive")
        return False
    name, interval = operation.get("name") or "", operation.get("interval")
    if find_operation(item.element, name, interval) is not None:
        draft.messages.error(f"{resource} already has a {name} op with interval {interval}")
        return False
    used = draft.inventory.copy_ids()
    own = operation.with_attributes({"rsc": None, "id": make_id(operation, resource, used)})
    draft.replace(item, append_operation(item.element, own))
    return True


def append_operation(primitive: Element, operation: Element) -> Element:
    """The primitive with an additional operation."""
    present = primitive.first("operations")
    if present is None:
        return primitive.with_child(Element("operations", {}, (operation,)))
    children = [child.with_child(operation) if child is present else child for child in primitive.children]
    return primitive.with_children(children)


def find_operation(primitive: Element, name: str, interval: str | None = None) -> Element | None:
    """The operation with this name and interval; without an interval the only one of this name, or that with 0."""
    named = [op for each in primitive.all("operations") for op in each.all("op") if op.get("name") == name]
    if interval is None and len(named) == 1:
        return named[0]
    wanted = parse_milliseconds(interval or "0")
    return next((op for op in named if parse_milliseconds(op.get("interval")) == wanted), None)
