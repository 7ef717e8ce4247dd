"""Parse the constraints and rules in ``pcs config`` output.

Before version 0.11.7, pcs prints ``web with db (score:5) (id:x)``. Later versions print
``resource 'web' with resource 'db' (id: x)`` with ``score=5`` on the next line.
"""

import re
from collections.abc import Iterator
from typing import Final

from hasim.core.cib import Element
from hasim.importers.errors import ConfigImportError
from hasim.importers.indented_text import IndentedLine, parse_pairs, split_annotations, split_id
from hasim.simulator.tools.pcs.ids import make_unique_id, sanitize_id
from hasim.simulator.tools.pcs.rules import RuleSyntaxError, build_defaults_rule, parse_defaults_rule

_ROLE: Final = r"(?:(Master|Slave|Promoted|Unpromoted|Started|Stopped) )?"
_QUOTED_NAME: Final = re.compile(r"resource( pattern)? '([^']*)'|(?:node|ticket) '([^']*)'")
_FORMS: Final = {
    "rsc_colocation": re.compile(rf"{_ROLE}(?P<rsc>\S+) with {_ROLE}(?P<with_rsc>\S+)"),
    "rsc_order": re.compile(r"(?:(\w+) )?(?P<first>\S+) then (?:(\w+) )?(?P<then>\S+)"),
    "rsc_ticket": re.compile(rf"{_ROLE}(?P<rsc>\S+)(?: depends on (?P<ticket>\S+))?"),
}
_QUALIFIERS: Final = {
    "rsc_colocation": ("rsc-role", "with-rsc-role"),
    "rsc_order": ("first-action", "then-action"),
    "rsc_ticket": ("rsc-role",),
}
"""The attributes that store the role or action written before each resource, by constraint tag."""
_DATE: Final = re.compile(r"(\d{4}-\d\d-\d\d) (\d\d:\d\d(?::\d\d)?)(?: (Z|[+-]\d\d:?\d\d))?")
"""Matches a date that contains spaces, which the rule parser does not accept."""
_SET: Final = re.compile(r"\b(set|setoptions) (.*?)(?= set | setoptions |$)")


def parse_constraints(line: IndentedLine, used: set[str], unparsed: list[str]) -> Iterator[Element]:
    """Yield the constraints of a section, appending unrecognized lines to `unparsed`."""
    kind = next((tag for tag in (*_FORMS, "rsc_location") if tag[4:7] == line.label[:3].lower()), "rsc_location")
    for child in line.children:
        if child.label == "Resource Sets":
            yield from (_parse_legacy_set_constraint(kind, nested, used) for nested in child.children)
        elif child.label == "Set Constraint":
            yield _parse_set_constraint(kind, child, used)
        elif kind == "rsc_location":
            yield from _parse_locations(child, used, unparsed)
        else:
            constraint = _parse_simple(kind, child, used)
            if constraint is not None:
                yield constraint
            else:
                unparsed.append(child.text)


def allocate_id(wanted: str, used: set[str]) -> str:
    """Derive a valid, unused id from `wanted`, and add it to `used`."""
    id = make_unique_id(sanitize_id(wanted), used)
    used.add(id)
    return id


def _split_options(text: str) -> tuple[str, dict[str, str]]:
    """Split a constraint into its words and its options, in either notation."""
    words, annotations = split_annotations(text)
    options = {name: value for name, value in annotations.items() if name not in ("non-symmetrical", "Options")}
    if "non-symmetrical" in annotations:
        options["symmetrical"] = "false"
    options |= parse_pairs(annotations.get("Options", "")) | parse_pairs(words)
    return re.split(r"(?<!\s)\s+(?=\S+=)", words, maxsplit=1)[0], options


def _parse_simple(kind: str, line: IndentedLine, used: set[str]) -> Element | None:
    words, options = _split_options(
        _QUOTED_NAME.sub(lambda match: match[2] or match[3], line.full_text).replace("on ticket", "on")
    )
    match = _FORMS[kind].fullmatch(words)
    if match is None:
        return None
    ends = {name.replace("_", "-"): value for name, value in match.groupdict().items() if value}
    before = [value for number, value in enumerate(match.groups(), 1) if number not in match.re.groupindex.values()]
    roles = {name: value for name, value in zip(_QUALIFIERS[kind], before, strict=True) if value}
    id = allocate_id(options.pop("id", "") or "-".join([kind[4:], *ends.values()]), used)
    return Element(kind, {"id": id, **ends, **roles, **options})


def _parse_set(words: str, id: str, used: set[str]) -> Element:
    names = re.split(r"(?<!\s)\s+(?=\S+=)", words, maxsplit=1)[0].split()
    references = tuple(Element("resource_ref", {"id": name}) for name in names)
    return Element("resource_set", {"id": allocate_id(id, used), **parse_pairs(words)}, references)


def _parse_legacy_set_constraint(kind: str, line: IndentedLine, used: set[str]) -> Element:
    options: dict[str, str] = {}
    text, last = split_id(line.full_text)
    constraint_id = allocate_id(last or kind, used)
    sets = []
    for word, clause in _SET.findall(text):
        words, id = split_id(clause)
        if word == "set":
            sets.append(_parse_set(words, id or f"{constraint_id}_set", used))
        else:
            options = parse_pairs(words)
    return Element(kind, {"id": constraint_id, **options}, tuple(sets))


def _parse_set_constraint(kind: str, line: IndentedLine, used: set[str]) -> Element:
    constraint_id = allocate_id(line.value or kind, used)
    sets = []
    for child in line.children:
        if child.label == "Resource Set":
            words = IndentedLine("", [nested for nested in child.children if nested.label != "Resources"]).full_text
            names = " ".join(re.findall(r"'([^']+)'", " ".join(nested.full_text for nested in child.children)))
            sets.append(_parse_set(f"{names} {words}", child.value or f"{constraint_id}_set", used))
    return Element(kind, {"id": constraint_id, **line.collect_pairs()}, tuple(sets))


def _parse_locations(line: IndentedLine, used: set[str], unparsed: list[str]) -> Iterator[Element]:
    modern = re.match(
        rf"{_ROLE}resource( pattern)? '(.*?)'(?: (prefers|avoids) node '(.*?)' with score (\S+))?", line.text
    )
    if modern is not None:
        role, pattern, name, verb, node, score = modern.groups()
        attributes = {"rsc-pattern" if pattern else "rsc": name} | ({"role": role} if role else {})
        if verb:
            attributes |= {"node": node, "score": f"-{score}" if verb == "avoids" else score}
        rules = [nested for child in line.children if child.label == "Rules" for nested in child.children]
        id = allocate_id(split_id(line.text)[1] or f"location-{name}", used)
        yield Element(
            "rsc_location",
            {"id": id, **attributes, **IndentedLine("", line.children).collect_pairs()},
            _parse_rules(rules, used),
        )
        return
    selector = {"Resource": "rsc", "Resource pattern": "rsc-pattern"}.get(line.label)
    if selector is None:
        unparsed.append(line.text)
        return
    for child in line.children:
        if child.label.startswith("Constraint"):
            id, _, options = child.value.partition(" ")
            yield Element(
                "rsc_location",
                {"id": allocate_id(id, used), selector: line.value, **parse_pairs(options.strip("()"))},
                _parse_rules(child.children, used),
            )
            continue
        for nested in ([IndentedLine(child.value)] if child.value else []) + child.children:
            node_name, node_options = _split_options(nested.full_text.removeprefix("Node: "))
            id = allocate_id(node_options.pop("id", "") or f"location-{line.value}-{node_name}", used)
            yield Element("rsc_location", {"id": id, selector: line.value, "node": node_name, **node_options})


def _parse_rules(lines: list[IndentedLine], used: set[str]) -> tuple[Element, ...]:
    return tuple(parse_rule(line, used) for line in lines if line.label.startswith("Rule"))


def parse_rule(line: IndentedLine, used: set[str]) -> Element:
    """Parse a rule with its nested expressions and rules."""
    words, id = split_id(line.value)
    rule_id = allocate_id(id or "rule", used)
    parts = (
        parse_rule(child, used) if child.label.startswith("Rule") else _parse_expression(child, rule_id, used)
        for child in line.children
    )
    return Element("rule", {"id": rule_id, **parse_pairs(words)}, tuple(parts))


def _parse_expression(line: IndentedLine, rule_id: str, used: set[str]) -> Element:
    """Parse an expression. It is printed in command syntax, except that date parts are on child lines."""
    words, id = split_id(line.value)
    for child in line.children:
        words += (
            f" date-spec {split_id(child.value)[0]}" if child.label == "Date Spec" else f" {split_id(child.value)[0]}"
        )
    words = _DATE.sub(lambda date: f"{date[1]}T{date[2]}{date[3] or ''}", words)
    if quoted := re.fullmatch(r'(.* )"(.*)"', words.strip()):  # The parser reads only values without spaces.
        words = quoted[1] + quoted[2].replace(" ", "_")
    try:
        (expression,) = build_defaults_rule(parse_defaults_rule(words.strip()), rule_id, set()).children
    except RuleSyntaxError:
        raise ConfigImportError("line", line=line.full_text) from None
    if quoted and "value" in expression.attributes:
        expression = expression.with_attributes({"value": quoted[2]})
    expression_id = allocate_id(id or f"{rule_id}-expr", used)
    inner = (
        part.with_attributes({"id": allocate_id(split_id(child.value)[1] or f"{expression_id}-part", used)})
        for part, child in zip(expression.children, line.children, strict=False)
    )
    return expression.with_attributes({"id": expression_id}).with_children(inner)
