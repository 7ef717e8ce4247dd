"""Parse the resource statements: primitive, rsc_template, group, clone, ms, bundle, and monitor."""

import re

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.agents import find_providers
from hasim.simulator.tools.crm.language.object_kinds import REFERENCE_TAG
from hasim.simulator.tools.crm.language.parser.attributes import (
    parse_attribute_set,
    parse_attribute_sets,
    parse_implicit_set,
    parse_pairs,
)
from hasim.simulator.tools.crm.language.parser.cursor import TokenCursor

_TEMPLATE = re.compile(r"@(.+)")
_SETS = {"params": "instance_attributes", "meta": "meta_attributes"}
_PRIMITIVE_SETS = {**_SETS, "utilization": "utilization"}
_OPERATION_SETS = {"op_params": "instance_attributes", "op_meta": "meta_attributes"}
_BUNDLE_PARTS = ("docker", "rkt", "network", "storage", "primitive")
_BUNDLE_ENDS = ("network", "storage", "meta", "primitive")
_MAPPINGS = ("port-mapping", "storage-mapping")


def parse_primitive(cursor: TokenCursor) -> Element:
    """Parse ``primitive ID {AGENT | @TEMPLATE} [description=...] [params...] [meta...] [utilization...] [op...]``."""
    return _parse_with_agent(cursor, "primitive")


def parse_template(cursor: TokenCursor) -> Element:
    """Parse ``rsc_template ID AGENT ...``, which takes the same clauses as a primitive."""
    return _parse_with_agent(cursor, "template")


def _parse_with_agent(cursor: TokenCursor, tag: str) -> Element:
    attributes = {"id": cursor.take_identifier()}
    reference = cursor.accept(_TEMPLATE) if tag == "primitive" else None
    attributes |= {"template": reference[1]} if reference else _parse_agent(cursor)
    attributes |= cursor.take_description()
    return Element(tag, attributes, tuple(_parse_primitive_body(cursor)))


def _parse_agent(cursor: TokenCursor) -> dict[str, str]:
    """Parse ``[class:[provider:]]type``. The class defaults to ocf. The provider defaults to heartbeat or pacemaker."""
    if cursor.next is None:
        raise cursor.make_error("Expected resource type")
    spec = cursor.next
    parts = spec.split(":")
    if len(parts) == 1:
        parts = ["ocf", parts[0]]
    if len(parts) == 2:
        parts.insert(1, _choose_provider(parts[1]) if parts[0] == "ocf" else "")
    if len(parts) != 3 or not parts[2]:
        cursor.context.messages.error(f"bad resource type specification {spec}")
        raise cursor.make_error("Unknown resource type")
    if parts[0] == "ocf" and not parts[1]:
        cursor.context.messages.error(f"provider could not be determined for {spec}")
        raise cursor.make_error("Unknown resource type")
    if parts[0] != "ocf" and parts[1]:
        cursor.context.messages.warning(f"ra class {parts[0]} does not support providers")
    cursor.take()
    return {name: value for name, value in zip(("class", "provider", "type"), parts, strict=True) if value}


def _choose_provider(type_: str) -> str:
    known = find_providers(type_)
    for preferred in ("heartbeat", "pacemaker"):
        if not known or preferred in known:
            return preferred
    return known[0]


def _parse_primitive_body(cursor: TokenCursor) -> list[Element]:
    children: list[Element] = []
    if cursor.remaining and cursor.keyword not in (*_PRIMITIVE_SETS, "operations", "op"):
        children += parse_implicit_set(cursor, "params", "instance_attributes")
    while cursor.keyword in (*_PRIMITIVE_SETS, "operations", "op"):
        if cursor.keyword in ("operations", "op"):
            children.append(_parse_operations(cursor))
        children += parse_attribute_sets(cursor, _PRIMITIVE_SETS)
    return children


def _parse_operations(cursor: TokenCursor) -> Element:
    attributes: dict[str, str] = {}
    if cursor.accept_word("operations"):
        spec = cursor.take_id_spec()
        if spec is None:
            raise cursor.make_error("Expected $id-ref=<id> or $id=<id>")
        name, value = spec
        attributes[name] = cursor.context.resolve("operations", "operations", value) if name == "id-ref" else value
    operations: list[Element] = []
    while cursor.accept_word("op"):
        operations.append(_parse_operation(cursor))
    return Element("operations", attributes, tuple(operations))


def _parse_operation(cursor: TokenCursor) -> Element:
    attributes = {"name": cursor.take_identifier()}
    listed = parse_pairs(cursor)
    if not any(pair.get("name") == "interval" for pair in listed):
        listed.append(Element("nvpair", {"name": "interval", "value": "0"}))
    parameters: list[Element] = []
    for pair in listed:
        name = pair.get("name") or ""
        if name.lower() not in cursor.context.schema.op_attributes:
            parameters.append(pair)
        elif parameters:
            raise cursor.make_error(f"Attribute order error: {name} must appear before any instance attribute")
        else:
            attributes[name] = pair.get("value") or ""
    nvsets = [Element("instance_attributes", {}, tuple(parameters))] if parameters else []
    return Element("op", attributes, (*nvsets, *parse_attribute_sets(cursor, _OPERATION_SETS, "op_params")))


def parse_clone(cursor: TokenCursor) -> Element:
    """Parse ``clone ID CHILD [description=...] [params...] [meta...]``."""
    return _parse_clone_like(cursor, "clone")


def parse_master(cursor: TokenCursor) -> Element:
    """Parse ``ms ID CHILD ...``, the legacy form of a promotable clone."""
    return _parse_clone_like(cursor, "master")


def _parse_clone_like(cursor: TokenCursor, tag: str) -> Element:
    attributes = {"id": cursor.take_identifier()}
    child = Element(REFERENCE_TAG, {"id": cursor.take_resource()})
    attributes |= cursor.take_description()
    return Element(tag, attributes, (*parse_attribute_sets(cursor, _SETS, "params"), child))


def parse_group(cursor: TokenCursor) -> Element:
    """Parse ``group ID MEMBER... [description=...] [params...] [meta...]``."""
    attributes = {"id": cursor.take_identifier()}
    members: list[str] = []
    while cursor.next and "=" not in cursor.next and cursor.keyword not in _SETS:
        member = cursor.take()
        if member in members:
            raise cursor.make_error(f"child {member} listed more than once in group {attributes['id']}")
        members.append(member)
    attributes |= cursor.take_description()
    sets = parse_attribute_sets(cursor, _SETS, "params")
    return Element("group", attributes, (*sets, *(Element(REFERENCE_TAG, {"id": member}) for member in members)))


def parse_bundle(cursor: TokenCursor) -> Element:
    """Parse ``bundle ID docker|rkt ... [network ...] [storage ...] [primitive ID] [meta ...]``."""
    attributes = {"id": cursor.take_identifier()} | cursor.take_description()
    children: list[Element] = []
    while cursor.keyword in (*_BUNDLE_PARTS, "meta"):
        part = cursor.take().lower()
        if part == "meta":
            children.append(parse_attribute_set(cursor, "meta", "meta_attributes", ("network", "storage", "primitive")))
        elif part == "primitive":
            children.append(_parse_bundled_primitive(cursor))
        else:
            _merge_part(children, _parse_bundle_part(cursor, part))
    return Element("bundle", attributes, tuple(children))


def _parse_bundled_primitive(cursor: TokenCursor) -> Element:
    listed = parse_pairs(cursor, _BUNDLE_ENDS)
    if len(listed) != 1 or listed[0].get("value"):
        given = ", ".join(f"{pair.get('name')}={pair.get('value') or ''}" for pair in listed)
        raise cursor.make_error(f"Expected primitive reference, got {given}")
    return Element(REFERENCE_TAG, {"id": listed[0].get("name") or ""})


def _parse_bundle_part(cursor: TokenCursor, tag: str) -> Element:
    part = Element(tag)
    for pair in parse_pairs(cursor, _BUNDLE_ENDS):
        name = pair.get("name") or ""
        value = {name: pair.get("value") or ""}
        if name in _MAPPINGS:
            part = part.with_child(Element(name))
        elif part.children:
            last = part.children[-1].with_attributes(value)
            part = part.with_children((*part.children[:-1], last))
        else:
            part = part.with_attributes(value)
    return part


def _merge_part(children: list[Element], part: Element) -> None:
    """Add a clause to a bundle. If the clause is repeated, the earlier occurrence is merged into the later one."""
    for index, present in enumerate(children):
        if present.tag == part.tag:
            del children[index]
            part = Element(part.tag, {**present.attributes, **part.attributes}, present.children + part.children)
            break
    children.append(part)


def parse_monitor(cursor: TokenCursor) -> Element:
    """Parse ``monitor RESOURCE[:ROLE] INTERVAL[:TIMEOUT]`` into an operation whose ``rsc`` names the resource."""
    attributes = {"name": "monitor"}
    resource, role = parse_value_and_suffix(cursor)
    if role:
        known = {candidate.lower(): candidate for candidate in cursor.context.schema.roles}
        if role.lower() not in known and not role.isdecimal():
            raise cursor.make_error(f"Invalid role '{role}' for resource '{resource}'")
        attributes["instance" if role.isdecimal() else "role"] = known.get(role.lower(), role)
    attributes["rsc"] = resource
    interval, timeout = parse_value_and_suffix(cursor)
    attributes |= {name: value for name, value in (("interval", interval), ("timeout", timeout)) if value}
    return Element("op", attributes)


def parse_value_and_suffix(cursor: TokenCursor) -> tuple[str, str]:
    """Parse ``value[:suffix]``; the suffix is empty if it is missing."""
    parts = (cursor.next or "").split(":")
    if not cursor.next or len(parts) > 2:
        raise cursor.make_error("Expected value[:value]")
    cursor.take()
    return parts[0], parts[1] if len(parts) == 2 else ""
