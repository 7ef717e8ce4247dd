"""Parses the statement ``alert ID PATH [attributes ...] [meta ...] [select ...] [to RECIPIENT ...]...``."""

from __future__ import annotations

import re

from hasim.cib import Element
from hasim.tools.crmsh.parser.attributes import parse_attribute_sets
from hasim.tools.crmsh.parser.cursor import TokenCursor

_PATH = re.compile(r".*", re.S)
_SETS = {"attributes": "instance_attributes", "meta": "meta_attributes"}
_SELECTIONS = ("nodes", "fencing", "resources", "attributes")


def parse_alert(cursor: TokenCursor) -> Element:
    """Parse an alert; its recipients get ids with numbers from 1."""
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
