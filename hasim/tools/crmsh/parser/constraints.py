"""Parses statements for constraints: location, colocation, order, rsc_ticket."""

from __future__ import annotations

import re

from hasim.cib import Element
from hasim.tools.crmsh.parser.cursor import TokenCursor
from hasim.tools.crmsh.parser.resource_sets import parse_resource_sets
from hasim.tools.crmsh.parser.resources import parse_value_and_suffix
from hasim.tools.crmsh.parser.rules import ROLE, parse_rules
from hasim.tools.crmsh.parser.scores import SCORE, parse_order_kind, parse_score

_PATTERN = re.compile(r"/(.+)/")
_ATTRIBUTE = re.compile(r"\$?([^=]+)=(.*)")
_NODE_ATTRIBUTE = re.compile(r"node-attribute=(.+)", re.I)
_SYMMETRICAL = re.compile(r"symmetrical=(true|false|yes|no|on|off)", re.I)
_LOSS_POLICY = re.compile(r"loss-policy=(stop|demote|fence|freeze)", re.I)


def parse_location(cursor: TokenCursor) -> Element:
    """``location ID {RSC | /REGEX/ | { RSC... }} [role=R] {SCORE: NODE | rule...}``."""
    attributes = {"id": cursor.take_identifier()}
    children: list[Element] = []
    pattern = cursor.accept(_PATTERN)
    if pattern is not None:
        attributes["rsc-pattern"] = pattern[1]
    elif cursor.accept_word("{"):
        children += _parse_braced(cursor)
    else:
        attributes["rsc"] = cursor.take_resource()
    while match := cursor.accept(_ATTRIBUTE):
        attributes[match[1]] = cursor.context.normalize_role(match[2]) if match[1] == "role" else match[2]
    score = cursor.accept(SCORE)
    if score is not None:
        attributes |= parse_score(score[1])
        attributes["node"] = cursor.take_identifier()
        role = cursor.accept(ROLE)
        if role is not None:
            attributes["role"] = cursor.context.normalize_role(role[1])
        return Element("rsc_location", attributes, tuple(children))
    rules = parse_rules(cursor)
    if not rules:
        raise cursor.make_error("expected <score>: <node> or <rule> [<rule> ...]")
    return Element("rsc_location", attributes, (*children, *rules))


def _parse_braced(cursor: TokenCursor) -> list[Element]:
    words = []
    while cursor.remaining and cursor.next != "}":
        words.append(cursor.words[cursor.position])
        cursor.take()
    if not cursor.accept_word("}"):
        raise cursor.make_error("Expected }")
    if not words:
        raise cursor.make_error("Empty resource set")
    return parse_resource_sets(cursor, words, "role")


def parse_colocation(cursor: TokenCursor) -> Element:
    """``colocation ID SCORE: RSC[:ROLE] WITH[:ROLE] [node-attribute=A]``, or sets."""
    attributes = {"id": cursor.take_identifier()}
    attributes |= parse_score(cursor.expect(SCORE, "Expected <score>:")[1])
    node_attribute = cursor.take_last(_NODE_ATTRIBUTE)
    if node_attribute is not None:
        attributes["node-attribute"] = node_attribute[1].lower()
    return _parse_related(cursor, "rsc_colocation", attributes, "role", ("rsc", "with-rsc"))


def parse_order(cursor: TokenCursor) -> Element:
    """``order ID [KIND:|SCORE:] FIRST[:ACTION] THEN[:ACTION] [symmetrical=B]``, or sets."""
    attributes = {"id": cursor.take_identifier()}
    score = cursor.accept(SCORE)
    if score is not None:
        attributes |= parse_order_kind(cursor, score[1])
    symmetrical = cursor.take_last(_SYMMETRICAL)
    if symmetrical is not None:
        attributes["symmetrical"] = "true" if symmetrical[1].lower() in ("true", "yes", "on") else "false"
    return _parse_related(cursor, "rsc_order", attributes, "action", ("first", "then"))


def parse_ticket(cursor: TokenCursor) -> Element:
    """``rsc_ticket ID TICKET: RSC[:ROLE]... [loss-policy=P]``."""
    attributes = {"id": cursor.take_identifier()}
    attributes["ticket"] = cursor.expect(SCORE, "Expected <ticket-id>:")[1]
    policy = cursor.take_last(_LOSS_POLICY)
    if policy is not None:
        attributes["loss-policy"] = policy[1]
    return _parse_related(cursor, "rsc_ticket", attributes, "role", ("rsc",))


def _parse_related(
    cursor: TokenCursor, tag: str, attributes: dict[str, str], suffix: str, names: tuple[str, ...]
) -> Element:
    """Parse a constraint on single resources if there is one word per name, else on resource sets."""
    if cursor.remaining == len(names):
        for name in names:
            attributes |= _parse_member(cursor, name, suffix)
        return Element(tag, attributes)
    sets = parse_resource_sets(cursor, cursor.take_rest(), suffix)
    if not sets:
        raise cursor.make_error(f"Expected {' '.join([f'<rsc>[:<{suffix}>]'] * len(names))} | resource_sets")
    return Element(tag, attributes, tuple(sets))


def _parse_member(cursor: TokenCursor, name: str, suffix: str) -> dict[str, str]:
    resource, typed = parse_value_and_suffix(cursor)
    if not typed:
        return {name: resource}
    if suffix == "role":
        typed = cursor.context.normalize_role(typed)
    schema = cursor.context.schema
    for candidate in schema.actions if suffix == "action" else schema.roles:
        if candidate.lower() == typed.lower():
            return {name: resource, f"{name}-{suffix}": candidate}
    if typed.isdigit():
        return {name: resource, f"{name}-instance": typed}
    raise cursor.make_error(f"Invalid {suffix} '{typed}' for '{resource}'")
