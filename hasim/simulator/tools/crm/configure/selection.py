"""Select configuration objects by ID (with wildcards), ``type:``, ``tag:``, ``related:``, or ``changed``."""

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language import constraint_references
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.formatter.clauses import FormatContext
from hasim.simulator.tools.crm.language.normalize import serialize_document
from hasim.simulator.tools.crm.language.object_index import CibObject, ObjectIndex
from hasim.simulator.tools.crm.language.object_kinds import CONTAINER_TAGS, RESOURCE_TAGS
from hasim.simulator.tools.crm.shell import CrmShell

_REQUIRED_SECTIONS = ("crm_config", "nodes", "resources", "constraints")


class UnknownObjectError(Exception):
    """Raised when no object has the given ID."""


def format_selection(shell: CrmShell, draft: DraftCib, words: list[str], hidden: tuple[str, ...]) -> tuple[str, bool]:
    """Format the selected objects as statements or XML. Return the text and whether all objects were found."""
    xml = bool(words) and words[0] == "xml"
    presenter = shell.make_formatter(draft)
    succeeded = True
    try:
        chosen = select_objects(presenter.inventory, words[1:] if xml else words, draft)
    except UnknownObjectError as unknown:
        shell.console.error(f"object {unknown} does not exist")
        chosen, succeeded = [], False
    if xml:
        root = build_partial_cib(draft, chosen, hidden)
        return '<?xml version="1.0" ?>\n' + serialize_document(root), succeeded
    presenter.hidden = hidden
    return presenter.format_objects(chosen), succeeded


def select_objects(inventory: ObjectIndex, words: list[str], draft: DraftCib) -> list[CibObject]:
    """Return the objects that `words` selects, or all objects if `words` is empty. Raises UnknownObjectError."""
    if not words:
        return list(inventory.items)
    chosen: list[CibObject] = []
    earlier: list[CibObject] | None = None
    pending = False
    for word in words:
        if word == "or":
            continue
        if word == "and":
            earlier, chosen, pending = chosen, [], True
            continue
        chosen += [item for item in _find_matching(inventory, word, draft) if item not in chosen]
        if pending and earlier is not None:
            chosen, pending = [item for item in chosen if item in earlier], False
    return earlier if pending and earlier is not None else chosen


def _find_matching(inventory: ObjectIndex, word: str, draft: DraftCib) -> list[CibObject]:
    _, _, name = word.partition(":")
    if word == "changed":
        return [item for item in inventory.items if (item.is_node, item.id) in draft.changed]
    if word.startswith("type:"):
        return inventory.select(name)
    if word.startswith("tag:"):
        tags = [item for item in inventory.select("tag") if item.id == name]
        matches = (inventory.find_resource(reference.id) for tag in tags for reference in tag.element.all("obj_ref"))
        return [item for item in matches if item is not None]
    if word.startswith("related:"):
        return _find_related(inventory, name)
    found_items = inventory.find_matching(word)
    if not found_items:
        raise UnknownObjectError(word)
    return found_items


def _find_related(inventory: ObjectIndex, name: str) -> list[CibObject]:
    matches = inventory.find_matching(name)
    item = inventory.find(name)
    if item is not None and item.element.tag in RESOURCE_TAGS:
        matches += [item for item in inventory.items if item not in matches and _is_related(item, name)]
    parts = name.split(":")
    names = ("class", "provider", "type")[-len(parts) :] if len(parts) != 2 else ("class", "type")
    if name and len(parts) <= 3:
        wanted = dict(zip(names, parts, strict=True))
        matches += [
            item
            for item in inventory.items
            if item not in matches and all(item.element.get(key) == value for key, value in wanted.items())
        ]
    return matches


def _is_related(item: CibObject, resource: str) -> bool:
    element = item.element
    if element.tag == "tag":
        return any(reference.id == resource for reference in element.all("obj_ref"))
    if element.tag in CONTAINER_TAGS:
        inner = ("primitive", "group", "clone", "master")
        return any(
            descendant.tag in inner and descendant.id == resource
            for descendant in element.walk()
            if descendant is not element
        )
    return constraint_references.refers_to(element, resource)


def build_partial_cib(draft: DraftCib, chosen: list[CibObject], hidden: tuple[str, ...]) -> Element:
    """Build a CIB that contains only the selected objects and their containers, with no status."""
    sections = {name: Element(name) for name in _REQUIRED_SECTIONS}
    for item in dict.fromkeys(item.top for item in draft.list_objects(chosen)):
        name = item.kind.section
        if name == "configuration":
            sections[item.element.tag] = item.element
        else:
            sections[name] = (sections.get(name) or Element(name)).with_child(item.element)
    configuration = Element("configuration", {}, tuple(sections.values()))
    root = Element("cib", draft.cib.root.attributes, (configuration,))
    return _obscure_values(root, FormatContext(hidden=hidden)) if hidden else root


def _obscure_values(element: Element, setting: FormatContext) -> Element:
    if element.tag == "nvpair" and element.get("value") is not None:
        return element.with_attributes({"value": setting.mask(element.get("name"), element.get("value"))})
    return element.with_children([_obscure_values(child, setting) for child in element.children])
