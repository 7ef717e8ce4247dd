"""Parse the access control statements ``user``, ``role``, ``acl_target``, and ``acl_group``."""

import re

from hasim.core.cib import Element
from hasim.data import load_toml
from hasim.simulator.tools.crm.language.object_kinds import ACL_RIGHTS
from hasim.simulator.tools.crm.language.parser.cursor import TokenCursor

_RIGHT = re.compile("|".join(ACL_RIGHTS), re.I)
_ROLE_REFERENCE = re.compile(r"role:(.+)", re.I)
_RULE_PARTS = ("xpath", "ref", "tag", "attribute")
_PERMISSION_PARTS = {
    "xpath": "xpath",
    "ref": "reference",
    "reference": "reference",
    "tag": "object-type",
    "type": "object-type",
    "attr": "attribute",
    "attribute": "attribute",
}
SHORTCUTS: dict[str, list[str]] = load_toml("crmsh")["acl-shortcuts"]
"""XPath shortcuts. Each is a list of fragments in which ``@@`` is a placeholder for an argument after the colon."""


def parse_user(cursor: TokenCursor) -> Element:
    """Parse ``user ID {role:ROLE | RIGHT SPEC}...`` (schemas before 2.0)."""
    attributes = {"id": cursor.take_identifier()}
    children: list[Element] = []
    while cursor.remaining:
        match = cursor.accept(_ROLE_REFERENCE)
        children.append(Element("role_ref", {"id": match[1]}) if match else _parse_rule(cursor))
    return Element("acl_user", attributes, tuple(children))


def parse_acl_target(cursor: TokenCursor) -> Element:
    """Parse ``acl_target ID ROLE...``."""
    return _parse_with_roles(cursor, "acl_target")


def parse_acl_group(cursor: TokenCursor) -> Element:
    """Parse ``acl_group ID ROLE...``."""
    return _parse_with_roles(cursor, "acl_group")


def _parse_with_roles(cursor: TokenCursor, tag: str) -> Element:
    attributes = {"id": cursor.take_identifier()}
    roles: list[Element] = []
    while cursor.remaining:
        roles.append(Element("role", {"id": cursor.take_identifier()}))
    return Element(tag, attributes, tuple(roles))


def parse_role(cursor: TokenCursor) -> Element:
    """Parse ``role ID {RIGHT SPEC...}...``."""
    attributes = {"id": cursor.take_identifier()}
    permissions = cursor.context.schema.acl_permissions
    if permissions:
        attributes |= cursor.take_description()
    children: list[Element] = []
    while cursor.remaining:
        children += _parse_permission(cursor) if permissions else [_parse_rule(cursor)]
    return Element("acl_role", attributes, tuple(children))


def _parse_right(cursor: TokenCursor) -> str:
    return cursor.expect(_RIGHT, f"Expected ({_RIGHT.pattern})")[0].lower()


def _parse_permission(cursor: TokenCursor) -> list[Element]:
    base = {"kind": _parse_right(cursor)}
    id_ = cursor.take_initial_id()
    base |= ({"id": id_} if id_ else {}) | cursor.take_description()
    parts: dict[str, str] = {}
    while cursor.next and cursor.next.split(":", 1)[0] in (*_PERMISSION_PARTS, *SHORTCUTS):
        name, colon, value = cursor.take().partition(":")
        if name in SHORTCUTS:
            parts["xpath"] = _expand_shortcut(cursor, name, value if colon else None)
        elif not value:
            raise cursor.make_error("Expected <type>:<spec>")
        else:
            parts[_PERMISSION_PARTS[name]] = value
    if "attribute" in parts and "object-type" not in parts:
        raise cursor.make_error("attribute is only valid in combination with tag/object-type")
    typed = {name: parts[name] for name in ("object-type", "attribute") if name in parts}
    kinds = [{name: parts[name]} for name in ("xpath", "reference") if name in parts] + ([typed] if typed else [])
    return [Element("acl_permission", base | kind) for kind in kinds]


def _expand_shortcut(cursor: TokenCursor, name: str, value: str | None) -> str:
    pieces = SHORTCUTS[name]
    if value is None:
        if "@@" in pieces[0]:
            raise cursor.make_error(f"Missing argument to ACL shortcut {name}")
        return pieces[0]
    path = ""
    left = list(pieces)
    for part in value.split(":"):
        while left and "@@" not in left[0]:
            path += left.pop(0)
        if not left:
            raise cursor.make_error("Expected <type>:<spec>")
        path += left.pop(0).replace("@@", part)
    return path


def _parse_rule(cursor: TokenCursor) -> Element:
    right = _parse_right(cursor)
    attributes: dict[str, str] = {}
    eligible = list(_RULE_PARTS)
    while cursor.next:
        name, colon, value = cursor.next.partition(":")
        if name in SHORTCUTS:
            name, value, colon = "xpath", _expand_shortcut(cursor, name, value if colon else None), ":"
        if not colon or name not in eligible:
            break
        cursor.take()
        attributes[name] = value
        eligible.remove(name)
        if name == "attribute":
            break
        others = ("ref", "tag") if name == "xpath" else ("xpath",)
        eligible = [candidate for candidate in eligible if candidate not in others]
    return Element(right, attributes)
