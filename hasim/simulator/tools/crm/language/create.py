"""Create and update objects in a draft."""

import re
from collections.abc import Sequence

from hasim.core.cib import Element, write_xml_line
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.tools.crm.language import constraint_references, object_kinds
from hasim.simulator.tools.crm.language.agents import get_agent, get_agent_name, is_imported_stub
from hasim.simulator.tools.crm.language.delete import remove
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.duration import parse_milliseconds
from hasim.simulator.tools.crm.language.formatter.clauses import FormatContext
from hasim.simulator.tools.crm.language.formatter.statements import format_statement
from hasim.simulator.tools.crm.language.ids import assign_ids, is_same_element, make_id
from hasim.simulator.tools.crm.language.normalize import normalize_element
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.parser.cursor import StatementSyntaxError
from hasim.simulator.tools.crm.language.parser.statement import parse_line, parse_words
from hasim.simulator.tools.crm.language.parser.tokenizer import QuoteError, Token

_VALID_ID = re.compile(r"[A-Za-z_][\w._-]*")


def create(draft: DraftCib, words: Sequence[str]) -> bool:
    """Apply a tokenized statement to the draft. On failure, add messages to the draft and return False."""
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
    kind = object_kinds.BY_TAG[element.tag]
    named = ensure_id(draft, element)
    if named is None:
        return False
    if element.tag in object_kinds.DEFAULTS_TAGS:
        named = named.children[0]
    finished = complete_element(draft, named, None)
    if kind.keyword in object_kinds.SET_KEYWORDS:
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
    """Check that a constraint's resources exist, which crmsh requires only in dialect 1.1."""
    missing = [
        id_
        for id_ in constraint_references.list_referenced_resources(constraint)
        if draft.inventory.find_resource(id_) is None
    ]
    for id_ in missing:
        draft.messages.error(f"constraint {constraint.id} references a resource {id_} which doesn't exist")
    return not missing


def get_object_id(element: Element) -> str:
    """Return the ID of a parsed object (the name for a node), or an empty string if it has no ID."""
    if element.tag in object_kinds.DEFAULTS_TAGS:
        element = element.children[0]
    if element.tag == "fencing-topology":
        return "fencing_topology"
    return element.id or element.get("uname") or ""


def ensure_id(draft: DraftCib, element: Element) -> Element | None:
    """Assign the default ID to an element that has no ID. If the ID is invalid, report an error and return None."""
    kind = object_kinds.BY_TAG[element.tag]
    id_ = get_object_id(element)
    if not id_ and kind.default_id is not None:
        id_ = kind.default_id
        if element.tag in object_kinds.DEFAULTS_TAGS:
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
    """Complete a parsed element by adding IDs, resolving id-refs, and inserting the members of containers."""
    element = assign_ids(element, old, draft.inventory.copy_ids())
    element = constraint_references.resolve_set_ids(element, draft.make_parse_context())
    element, missing = constraint_references.resolve_members(element, draft.find_element)
    _report_missing(draft, missing, element.id)
    return element


def _report_missing(draft: DraftCib, missing: list[str], owner: str) -> None:
    for id_ in missing:
        draft.messages.error(f"{owner} refers to missing object {id_}", reason=Refusal.MISSING_MEMBER, names=(id_,))


def add(draft: DraftCib, kind: object_kinds.ObjectKind, id_: str, element: Element) -> bool:
    """Add an object and return False on failure. For a container, move its members and their constraints to it."""
    present = draft.inventory.find(id_)
    if present is not None and [kind.keyword, present.kind.keyword].count("node") != 1:
        error = f"Cannot create {kind.keyword} with ID '{id_}': Found existing {present.kind.keyword} with same ID."
        # Deleting an object of another kind would not be a correction, and crm refuses to delete a running resource.
        key = "existing.crm-resource" if kind.keyword == "primitive" else "existing.crm"
        hint = format_notice(key, id=id_) if present.kind.keyword == kind.keyword != "node" else ""
        text = f"{id_}: id is already in use" if draft.dialect.has_crmsh_2 else error
        draft.messages.error(text, hint)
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


def _reparse(draft: DraftCib, kind: object_kinds.ObjectKind, id_: str, element: Element) -> None:
    """Parse a new object's statement again, as crm does, which repeats any diagnostics."""
    bare = normalize_element(element)
    bare = bare.with_children([child for child in bare.children if child.tag != object_kinds.COMMENT_TAG])
    text = format_statement(kind, id_, bare, FormatContext(node_count=len(draft.inventory.node_names)), broken=False)
    context = draft.make_parse_context()
    try:
        read = constraint_references.resolve_set_ids(parse_line(text or "", context), context)
        _report_missing(draft, constraint_references.resolve_members(read, draft.find_element)[1], id_)
    except (StatementSyntaxError, QuoteError) as fault:
        draft.messages.error(str(fault))


def _check_members_unused(draft: DraftCib, element: Element, id_: str, label: str) -> bool:
    if element.tag not in object_kinds.CONTAINER_TAGS:
        return True
    for child in object_kinds.list_child_resources(element):
        item = draft.inventory.find_resource(child.id)
        if item is not None and item.parent is not None and item.parent.id != id_:
            draft.messages.error(
                f"Cannot create {label}: Child {item} already in {item.parent}", reason=Refusal.ALREADY_EXISTS
            )
            return False
    return True


def _detach_members(draft: DraftCib, element: Element) -> None:
    if element.tag in object_kinds.CONTAINER_TAGS:
        for child in object_kinds.list_child_resources(element):
            item = draft.inventory.find_resource(child.id)
            if item is not None:
                draft.detach(item)


def _redirect_constraints(draft: DraftCib, element: Element, id_: str) -> None:
    if element.tag not in object_kinds.CONTAINER_TAGS:
        return
    for child in object_kinds.list_child_resources(element):
        for name in [item.id for item in draft.find_constraints(child.id)]:
            constraint = draft.inventory.find_resource(name)
            if constraint is not None:
                draft.redirect(constraint, child.id, id_)
    for constraint in draft.find_constraints(id_):
        if constraint_references.is_degenerate(constraint.element, id_):
            remove(draft, constraint, quiet=True)


def update(draft: DraftCib, item: CibObject, element: Element) -> bool:
    """Replace an object with `element`. Members removed from a container move to the end of the resources section."""
    label = str(item)
    before, after = draft.list_members(item), [child.id for child in object_kinds.list_child_resources(element)]
    if element.tag in object_kinds.CONTAINER_TAGS and after:
        if not _check_members_unused(draft, element, item.id, label):
            return False
        lost = [member for member in draft.inventory.list_children(item) if member.id in set(before) - set(after)]
        for child in object_kinds.list_child_resources(element):
            existing = draft.inventory.find_resource(child.id)
            if existing is not None and existing.parent is None:
                draft.detach(existing)
        draft.replace(_report_duplicate(draft, item), element)
        for member in lost:
            draft.append(member.kind, member.element)
        return True
    draft.replace(item, element)
    return True


def _report_duplicate(draft: DraftCib, item: CibObject) -> CibObject:
    existing = draft.inventory.find_node(item.id) if item.is_node else draft.inventory.find_resource(item.id)
    assert existing is not None
    return existing


def _normalize_parameter_names(draft: DraftCib, element: Element) -> Element:
    """Replace hyphens with underscores in a primitive's parameter names where the agent uses underscores."""
    if element.tag not in ("primitive", "template"):
        return element
    named = element
    if element.get("template"):
        template = draft.find_element(element.get("template") or "")
        if template is None:
            return element
        named = template
    known = get_agent(get_agent_name(named))
    if known is None:
        if not draft.dialect.has_crmsh_2 and not is_imported_stub(get_agent_name(named)):
            draft.messages.error(f"{get_agent_name(named)}: got no meta-data, does this RA exist?")
        return element
    if named is not element:
        return element

    def renamed(pair: Element) -> Element:
        name = pair.get("name") or ""
        other = name.replace("-", "_")
        misspelled = pair.tag == "nvpair" and name not in known.parameters and other in known.parameters
        return pair.with_attributes({"name": other}) if misspelled else pair

    children = [
        child.with_children(map(renamed, child.children)) if child.tag == "instance_attributes" else child
        for child in element.children
    ]
    return element.with_children(children)


def _set_values(draft: DraftCib, kind: object_kinds.ObjectKind, element: Element) -> bool:
    """Add values to a set of properties or defaults, creating the set if necessary."""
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
    for incoming in new.children:
        position = next((index for index, child in enumerate(children) if _is_replacement(incoming, child)), None)
        if incoming.tag == "nvpair" and incoming.get("value") is not None:
            if position is None:
                fresh = make_id(incoming, old.id, used) if not incoming.id else incoming.id
                children.append(incoming.with_attributes({"id": fresh}))
            else:
                children[position] = children[position].with_attributes({"value": incoming.get("value")})
        elif position is not None and incoming.tag not in (object_kinds.COMMENT_TAG, "nvpair"):
            children[position] = incoming
        elif position is None or incoming.tag == "nvpair":
            children.append(incoming)
    return old.with_children(children)


def _is_replacement(new: Element, old: Element) -> bool:
    if new.tag == object_kinds.COMMENT_TAG:
        return old.tag == object_kinds.COMMENT_TAG and old.text == new.text
    if new.tag == "nvpair":
        return old.tag == "nvpair" and old.get("name") == new.get("name")
    return bool(new.id) and old.id == new.id


def merge_elements(old: Element, new: Element) -> Element:
    """Return `old` with the attribute sets and operations of `new` merged into it."""
    children = list(old.children)
    for incoming in new.children:
        position = next(
            (index for index, child in enumerate(children) if is_same_element(incoming, child, with_id=False)), None
        )
        if position is None:
            children += [incoming] if incoming.tag in (*object_kinds.SET_TAGS, "operations") else []
        elif incoming.tag in object_kinds.SET_TAGS:
            children[position] = merge_pairs(children[position], incoming, "nvpair")
        elif incoming.tag == "operations":
            children[position] = merge_pairs(children[position], incoming, "op")
    return old.with_children(children)


def merge_pairs(old: Element, new: Element, tag: str) -> Element:
    """Merge the nvpairs or operations of `new` into `old`. Overwritten elements keep their IDs."""
    children = list(old.children)
    for incoming in new.all(tag):
        position = next(
            (index for index, child in enumerate(old.children) if is_same_element(incoming, child, with_id=False)), None
        )
        if position is None:
            children.append(incoming)
        else:
            values = {name: value for name, value in incoming.attributes.items() if name != "id"}
            children[position] = children[position].with_attributes(values)
    return old.with_children(children)


def _add_operation(draft: DraftCib, operation: Element) -> bool:
    """Apply a ``monitor`` statement, which adds an operation to an existing primitive."""
    resource = operation.get("rsc") or ""
    item = draft.inventory.find_resource(resource)
    if item is None:
        draft.messages.error(f"object {resource} does not exist")
        return False
    if item.kind.keyword != "primitive":
        draft.messages.error(f"{resource} is not a primitive")
        return False
    interval = operation.get("interval")
    if parse_milliseconds(interval) in _list_monitor_intervals(item.element):
        draft.messages.error(f"{resource} already has a monitor op with interval {interval}")
        return False
    used = draft.inventory.copy_ids()
    anonymous = operation.with_attributes({"rsc": None, "id": make_id(operation, resource, used)})
    draft.replace(item, append_operation(item.element, anonymous))
    return True


def append_operation(primitive: Element, operation: Element) -> Element:
    """Return the primitive with an additional operation."""
    present = primitive.first("operations")
    if present is None:
        return primitive.with_child(Element("operations", {}, (operation,)))
    children = [child.with_child(operation) if child is present else child for child in primitive.children]
    return primitive.with_children(children)


def _list_monitor_intervals(primitive: Element) -> list[int]:
    """Return the interval of each monitor in milliseconds. crmsh refuses a second one, whatever its unit or role."""
    monitors = [each for each in primitive.walk() if each.tag == "op" and each.get("name") == "monitor"]
    return [parse_milliseconds(monitor.get("interval")) for monitor in monitors]
