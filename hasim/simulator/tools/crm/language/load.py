"""Load statements or XML into a draft."""

from collections.abc import Iterable

from hasim.core.cib import CibError, Element, parse_xml
from hasim.simulator.tools.crm.language import create
from hasim.simulator.tools.crm.language.delete import delete, erase
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.normalize import is_equivalent, normalize_element, normalize_for_storage
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.object_kinds import (
    BY_TAG,
    CHILD_TAGS,
    COMMENT_TAG,
    CONSTRAINT_TAGS,
    CONTAINER_TAGS,
    DEFAULTS_TAGS,
    SET_KEYWORDS,
    list_child_resources,
)
from hasim.simulator.tools.crm.language.parser.cursor import StatementSyntaxError
from hasim.simulator.tools.crm.language.parser.statement import parse_line
from hasim.simulator.tools.crm.language.parser.tokenizer import QuoteError, split_logical_lines

METHODS = ("update", "replace", "push")


def load(draft: DraftCib, text: str, method: str = "update", *, xml: bool = False) -> bool:
    """Load statements or XML into the draft.

    The ``update`` method adds and changes objects, ``replace`` first deletes all objects, and ``push`` deletes those
    that are not in the text. If the text has an error, none of it is applied and False is returned. As in crmsh 4.4.1,
    the objects deleted by ``replace`` are not restored.
    """
    if method == "replace":
        erase(draft)
    elements = _read_xml(draft, text) if xml else _read(draft, text)
    if elements is None:
        return False
    replaced = list(draft.inventory.items) if method == "push" else None
    return apply(draft, elements, replaced, merge=method != "replace", xml=xml)


def load_statements(draft: DraftCib, text: str) -> bool:
    """Load statements like `load`, but merge repeated property and defaults statements as the crm prompt does."""
    elements = _read(draft, text, repeat_sets=True)
    if elements is None:
        return False
    batches: list[list[Element]] = [[]]
    for element in elements:
        if _is_repeated_set(element, batches[0]):
            batches.append([element])
        else:
            batches[0].append(element)
    return all(apply(draft, batch, None, merge=True) for batch in batches)


def _is_repeated_set(element: Element, earlier: list[Element]) -> bool:
    is_set = BY_TAG[element.tag].keyword in SET_KEYWORDS
    return is_set and any(
        previous.tag == element.tag and create.get_object_id(previous) == create.get_object_id(element)
        for previous in earlier
    )


def replace_objects(draft: DraftCib, items: list[CibObject], text: str) -> bool:
    """Replace the objects in `items` with those defined in `text`, deleting any that it omits."""
    elements = _read(draft, text)
    return elements is not None and apply(draft, elements, items, merge=False, only=True)


def _read(draft: DraftCib, text: str, *, repeat_sets: bool = False) -> list[Element] | None:
    """Parse a string into elements, or return None on a syntax error. Comments attach to the following object."""
    elements: list[Element] = []
    comments: list[Element] = []
    succeeded = True
    context = draft.make_parse_context()
    try:
        for number, line in enumerate(split_logical_lines(text), 1):
            draft.messages.line = number
            if line.startswith("#"):
                comments.append(Element(COMMENT_TAG, {}, (), line))
                continue
            try:
                element = parse_line(line, context)
            except (StatementSyntaxError, QuoteError) as fault:
                draft.messages.error(str(fault))
                succeeded = False
                continue
            elements.append(_attach_comments(element, comments))
            comments = []
            succeeded = succeeded and _is_new(draft, elements, repeat_sets)
    finally:
        draft.messages.line = 0
    return elements if succeeded else None


def _attach_comments(element: Element, comments: list[Element]) -> Element:
    if not comments:
        return element
    if element.tag in DEFAULTS_TAGS:
        inner = element.children[0]
        return element.with_children([inner.with_children([*comments, *inner.children])])
    return element.with_children([*comments, *element.children])


def _is_new(draft: DraftCib, elements: list[Element], repeat_sets: bool) -> bool:
    """Return whether the last element's ID is valid and unique. A missing ID is first set to the default."""
    named = create.ensure_id(draft, elements[-1])
    if named is None:
        return False
    elements[-1] = named
    if repeat_sets and _is_repeated_set(named, elements[:-1]):
        return True
    is_node = named.tag == "node"
    if any(
        create.get_object_id(previous) == create.get_object_id(named) and (previous.tag == "node") == is_node
        for previous in elements[:-1]
    ):
        draft.messages.error(f"Duplicate {'node' if is_node else 'resource'}: {create.get_object_id(named)}")
        return False
    return True


def _read_xml(draft: DraftCib, text: str) -> list[Element] | None:
    try:
        root = parse_xml(text)
    except CibError as error:
        draft.messages.error(str(error))
        draft.messages.info(f"offending string: {text}")
        return None
    elements: list[Element] = []
    for incoming in _list_top_objects(normalize_for_storage(root)):
        named = create.ensure_id(draft, incoming)
        if named is None:
            return None
        elements.append(named)
    return elements


def _list_top_objects(element: Element) -> Iterable[Element]:
    for child in element.children:
        if child.tag in DEFAULTS_TAGS:
            for nvset in child.all("meta_attributes"):
                yield Element(child.tag, {}, (nvset,))
        elif child.tag in BY_TAG:
            yield child
        elif child.tag != "status":
            yield from _list_top_objects(child)


def apply(
    draft: DraftCib,
    elements: list[Element],
    replaced: list[CibObject] | None,
    *,
    merge: bool,
    only: bool = False,
    xml: bool = False,
) -> bool:
    """Create or update objects, and delete the rest of `replaced`. On failure, roll back and return False.

    With `merge`, values are added to properties and defaults instead of replacing them. With `only`, it is an error if
    an existing object is not in `replaced`.
    """
    before = (draft.cib, dict(draft.changed), draft.removed)
    for is_node in (True, False):
        chosen = [incoming for incoming in elements if (incoming.tag == "node") == is_node]
        existing = [item for item in replaced or [] if item.is_node == is_node]
        if not _apply_kind(draft, chosen, existing, is_node=is_node, merge=merge, only=only, xml=xml):
            draft.cib, draft.changed, draft.removed = before
            return False
    return True


def _apply_kind(
    draft: DraftCib,
    elements: list[Element],
    existing: list[CibObject],
    *,
    is_node: bool,
    merge: bool,
    only: bool,
    xml: bool,
) -> bool:
    """Apply either the nodes or the other objects, and return whether it succeeded. See `apply`."""
    names = [create.get_object_id(incoming) for incoming in elements]
    omitted = _list_omitted(existing, elements, xml=xml)
    if only:
        other_ids = _collect_ids(draft, is_node=is_node) - {item.id for item in existing}
        clashes = [name for name in names if name in other_ids]
        if clashes:
            draft.messages.error(f"Elements {', '.join(clashes)} already exist")
            return False
    running = [item.id for item in omitted if not draft.can_delete(item.id)]
    if running:
        draft.messages.error(f"Cannot delete running resources: {', '.join(running)}")
        return False

    # Containers are deleted before anything is created, so that their members can join new ones.
    constraints, containers, others = _split_by_deletion_order(omitted)
    if not delete(draft, constraints) or not delete(draft, containers):
        return False
    if not _create_or_update(draft, elements, is_node=is_node, merge=merge, xml=xml):
        return False
    if not delete(draft, list(reversed(others))):
        return False

    # Check every object, so that all errors are reported.
    results = [_validate_new(draft, name, is_node=is_node) for name in names]
    return all(results)


def _collect_ids(draft: DraftCib, *, is_node: bool) -> set[str]:
    """Return the IDs of either the draft's nodes or its other objects."""
    return {item.id for item in draft.inventory.items if item.is_node == is_node}


def _list_omitted(existing: list[CibObject], elements: list[Element], *, xml: bool) -> list[CibObject]:
    """Return the existing objects that the elements do not define."""
    defined_ids = {create.get_object_id(element) for element in elements}
    if xml:
        # In XML, a container also defines its members.
        for element in elements:
            defined_ids.update(descendant.id for descendant in element.walk() if descendant.tag in CHILD_TAGS)
    return [item for item in existing if item.id not in defined_ids]


def _split_by_deletion_order(items: list[CibObject]) -> tuple[list[str], list[str], list[str]]:
    """Return the IDs of the constraints, of the containers, and of the other objects."""
    constraints = [item.id for item in items if item.element.tag in CONSTRAINT_TAGS]
    containers = [item.id for item in items if item.element.tag in CONTAINER_TAGS]
    others = [item.id for item in items if item.id not in constraints and item.id not in containers]
    return constraints, containers, others


def _create_or_update(draft: DraftCib, elements: list[Element], *, is_node: bool, merge: bool, xml: bool) -> bool:
    """Create the objects that the draft lacks, and then update the others. Return False at the first failure."""
    present_ids = _collect_ids(draft, is_node=is_node)
    new_elements = [element for element in elements if create.get_object_id(element) not in present_ids]
    present_elements = [element for element in elements if create.get_object_id(element) in present_ids]

    create_object = _create_xml if xml else create.create_element
    for element in sorted(new_elements, key=lambda element: BY_TAG[element.tag].rank):
        if not create_object(draft, element):
            return False
    return all(_update(draft, element, is_node=is_node, merge=merge, xml=xml) for element in present_elements)


def _create_xml(draft: DraftCib, element: Element) -> bool:
    """Add an object that was given as XML; missing members of a container are created first."""
    kind = BY_TAG[element.tag]
    if element.tag in DEFAULTS_TAGS:
        element = element.children[0]
    if element.tag in CONTAINER_TAGS:
        for child in element.all(*CHILD_TAGS):
            if draft.inventory.find_resource(child.id) is None and not _create_xml(draft, child):
                return False
    return create.add(draft, kind, create.get_object_id(element), element)


def _update(draft: DraftCib, element: Element, *, is_node: bool, merge: bool, xml: bool) -> bool:
    name = create.get_object_id(element)
    item = draft.inventory.find_node(name) if is_node else draft.inventory.find_resource(name)
    if item is None:
        return False
    kind = BY_TAG[element.tag]
    if element.tag in DEFAULTS_TAGS:
        element = element.children[0]
    finished = element if xml else create.complete_element(draft, element, item.element)
    if merge and kind.keyword in SET_KEYWORDS and not xml:
        changed = create.merge_pairs(item.element, finished, "nvpair")
        if changed != item.element:
            draft.replace(item, changed)
        return True
    if is_equivalent(normalize_element(item.element), normalize_element(finished)):
        return True
    return create.update(draft, item, finished)


def _validate_new(draft: DraftCib, name: str, *, is_node: bool) -> bool:
    """Check a new object: whether a constraint's resources exist, and whether a group has only primitives."""
    item = draft.inventory.find_node(name) if is_node else draft.inventory.find_resource(name)
    if item is None or is_node:
        return True
    sound = True
    for id_ in draft.find_missing_references(item):
        draft.messages.error(f"constraint {item.id} references a resource {id_} which doesn't exist")
        sound = False
    if item.kind.keyword == "group":
        for child in list_child_resources(item.element):
            if child.tag != "primitive":
                draft.messages.error(f"a group may contain only primitives; {child.id} is {BY_TAG[child.tag].keyword}")
                sound = False
    return sound
