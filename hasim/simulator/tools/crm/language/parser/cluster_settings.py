"""Parse statements for nodes, properties, defaults, fencing topology, tags, alerts, and raw XML."""

import re
from collections import Counter

from hasim.core.cib import CibError, Element, parse_xml
from hasim.simulator.tools.crm.language.object_kinds import BY_TAG, DEFAULTS_TAGS
from hasim.simulator.tools.crm.language.parser.attributes import parse_attribute_sets, parse_pairs
from hasim.simulator.tools.crm.language.parser.cursor import TokenCursor
from hasim.simulator.tools.crm.language.parser.rules import parse_rules
from hasim.simulator.tools.crm.language.parser.scores import SCORE

_UNAME = re.compile(r"([^:]+)(?::(normal|member|ping|remote))?", re.I)
_TAG = re.compile(r"([a-zA-Z_][^\s:]*):?")
_TARGET_ATTRIBUTE = re.compile(r"attr:([\w-]+)=([\w-]+)", re.I)
_TARGET_PATTERN = re.compile(r"pattern:(.+)", re.I)


def parse_node(cursor: TokenCursor) -> Element:
    """Parse ``node [ID:] NAME[:TYPE] [description=...] [attributes ...] [utilization ...]``."""
    id_ = cursor.take_initial_id()
    attributes = {"id": id_} if id_ else {}
    match = cursor.expect(_UNAME, "Expected uname[:type]")
    attributes["uname"] = match[1]
    if match[2]:
        attributes["type"] = match[2]
    attributes |= cursor.take_description()
    tags = {"attributes": "instance_attributes", "utilization": "utilization"}
    return Element("node", attributes, tuple(parse_attribute_sets(cursor, tags, "attributes")))


def parse_properties(cursor: TokenCursor) -> Element:
    """Parse ``property [ID:] [rule ...] name=value...``."""
    return _parse_settings(cursor, "cluster_property_set")


def parse_rsc_defaults(cursor: TokenCursor) -> Element:
    """Parse ``rsc_defaults [ID:] [rule ...] name=value...``."""
    return Element("rsc_defaults", {}, (_parse_settings(cursor, "meta_attributes"),))


def parse_op_defaults(cursor: TokenCursor) -> Element:
    """Parse ``op_defaults [ID:] [rule ...] name=value...``."""
    return Element("op_defaults", {}, (_parse_settings(cursor, "meta_attributes"),))


def _parse_settings(cursor: TokenCursor, tag: str) -> Element:
    attributes: dict[str, str] = {}
    id_ = cursor.take_initial_id()
    spec = None if id_ is not None else cursor.take_id_spec()
    if id_ is not None:
        attributes["id"] = id_
    elif spec is not None:
        attributes[spec[0]] = cursor.context.resolve(tag, tag, spec[1]) if spec[0] == "id-ref" else spec[1]
    strict = cursor.context.strict
    listed = [
        *parse_rules(cursor),
        *(parse_pairs(cursor, (), names=False, empty=False) if strict else parse_pairs(cursor)),
    ]
    return Element(tag, attributes, tuple(listed))


def parse_fencing_topology(cursor: TokenCursor) -> Element:
    """Parse ``fencing_topology {DEVICES... | {TARGET DEVICES...}...}``. The default target is every node."""
    target: dict[str, str] | None = None
    levels: list[tuple[dict[str, str] | None, str]] = []
    while cursor.remaining:
        if match := cursor.accept(_TARGET_ATTRIBUTE):
            target = {"target-attribute": match[1], "target-value": match[2]}
        elif match := cursor.accept(_TARGET_PATTERN):
            target = {"target-pattern": match[1]}
        elif match := cursor.accept(SCORE):
            target = {"target": match[1]}
        else:
            levels.append((target, cursor.take()))
    if levels and levels[0][0] is None:
        plain = [devices for _, devices in levels]
        levels = [({"target": name}, devices) for name in cursor.context.node_names for devices in plain]
    return Element("fencing-topology", {}, tuple(_parse_levels(levels)))


def _parse_levels(levels: list[tuple[dict[str, str] | None, str]]) -> list[Element]:
    counts: Counter[str] = Counter()
    children: list[Element] = []
    for target, devices in levels:
        named = target or {}
        name = next(iter(named.values()), "")
        counts[name] += 1
        attributes = {"index": str(counts[name]), "devices": devices}
        children.append(Element("fencing-level", named | attributes if "target" in named else attributes | named))
    return children


def parse_tag(cursor: TokenCursor) -> Element:
    """Parse ``tag ID[:] RSC...``."""
    name = cursor.expect(_TAG, "Expected tag name")[1]
    members: list[Element] = []
    while cursor.remaining:
        members.append(Element("obj_ref", {"id": cursor.take_resource()}))
    if not members:
        raise cursor.make_error("Expected at least one resource")
    return Element("tag", {"id": name}, tuple(members))


def parse_raw_xml(cursor: TokenCursor) -> Element:
    """Parse ``xml <element .../>``, which defines any object as XML.

    A bare meta-attribute set could belong to rsc_defaults or op_defaults (crm prints this form but cannot parse it).
    An existing set stays in its section. A new set goes into op_defaults if it has only operation attributes or an
    operation rule, and into rsc_defaults otherwise.
    """
    if not cursor.remaining:
        raise cursor.make_error("Expected XML data")
    text = " ".join(word.text for word in cursor.take_rest())
    try:
        element = parse_xml(text)
    except CibError as error:
        cursor.context.messages.error(f"Cannot parse XML data: {text}")
        raise cursor.make_error(str(error)) from None
    if element.tag == "meta_attributes":
        return Element(_get_keyword(cursor, element), {}, (element,))
    if element.tag not in BY_TAG:
        raise cursor.make_error(f"Element {element.tag} not recognized")
    return element


def _get_keyword(cursor: TokenCursor, element: Element) -> str:
    known = cursor.context.tag_of(element.id)
    if known in DEFAULTS_TAGS:
        return known
    names = {pair.get("name") for pair in element.all("nvpair")}
    about_operations = any(descendant.tag == "op_expression" for descendant in element.walk())
    return "op_defaults" if about_operations or names <= set(cursor.context.schema.op_attributes) else "rsc_defaults"


_PATH = re.compile(r".*", re.S)
_SETS = {"attributes": "instance_attributes", "meta": "meta_attributes"}
_SELECTIONS = ("nodes", "fencing", "resources", "attributes")


def parse_alert(cursor: TokenCursor) -> Element:
    """Parse an alert, and generate recipient IDs numbered from 1."""
    attributes = {"id": cursor.take_identifier()}
    attributes["path"] = cursor.expect(_PATH, "Expected path")[0]
    attributes |= cursor.take_description()
    children: list[Element] = []
    recipients = 0
    while cursor.remaining:
        if cursor.next in _SETS:
            children += parse_attribute_sets(cursor, _SETS, None, ("attributes", "meta", "to", "select"))
        elif cursor.next == "select":
            children += _parse_selection(cursor)
        elif cursor.accept_word("to"):
            recipients += 1
            children.append(_parse_recipient(cursor, f"{attributes['id']}-recipient-{recipients}"))
        else:
            raise cursor.make_error("Expected to")
    return Element("alert", attributes, tuple(children))


def _parse_selection(cursor: TokenCursor) -> list[Element]:
    cursor.take()
    chosen: list[Element] = []
    while cursor.next in _SELECTIONS:
        name = cursor.take()
        if name == "attributes" and cursor.next != "{":
            cursor.position -= 1
            break
        names: list[Element] = []
        if name == "attributes":
            cursor.take()
            while cursor.next != "}":
                names.append(Element("attribute", {"name": cursor.take_identifier()}))
            cursor.take()
        chosen.append(Element(f"select_{name}", {}, tuple(names)))
    return [Element("select", {}, tuple(chosen))] if chosen else []


def _parse_recipient(cursor: TokenCursor, id_: str) -> Element:
    braced = cursor.accept_word("{") is not None
    attributes = {"id": id_, "value": cursor.take()} | cursor.take_description()
    ends = ("attributes", "meta", "to", "}") if braced else ("attributes", "meta", "to")
    sets = parse_attribute_sets(cursor, _SETS, None, ends)
    if braced and not cursor.accept_word("}"):
        raise cursor.make_error("Expected }")
    return Element("recipient", attributes, tuple(sets))
