"""Reads constraints, and rules, as `pcs config` prints them.

pcs of before 0.11.7 writes `web with db (score:5) (id:x)`, later ones `resource 'web' with resource 'db' (id: x)` with
`score=5` below it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from hasim.cib import Element
from hasim.importers.errors import ConfigImportError
from hasim.importers.indented_text import IndentedLine, parse_pairs, split_annotations, split_id
from hasim.tools.pcs.ids import make_unique_id, sanitize_id
from hasim.tools.pcs.settings.defaults_rule import build_rule_element
from hasim.tools.pcs.settings.defaults_rule_parser import RuleSyntaxError, parse_defaults_rule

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
"""What the words before the resources are, in this order."""
_DATE: Final = re.compile(r"(\d{4}-\d\d-\d\d) (\d\d:\d\d(?::\d\d)?)(?: (Z|[+-]\d\d:?\d\d))?")
"""A date with spaces, which nobody can type in a rule."""
_SET: Final = re.compile(r"\b(set|setoptions) (.*?)(?= set | setoptions |$)")


def parse_constraints(line: IndentedLine, used: set[str], strange: list[str]) -> Iterator[Element]:
    """The constraints of a section; lines that are not understood are added to `strange`."""
    kind = next((tag for tag in (*_FORMS, "rsc_location") if tag[4:7] == line.label[:3].lower()), "rsc_location")
    for each in line.children:
        if each.label == "Resource Sets":
            yield from (_parse_legacy_set_constraint(kind, one, used) for one in each.children)
        elif each.label == "Set Constraint":
            yield _parse_set_constraint(kind, each, used)
        elif kind == "rsc_location":
            yield from _parse_locations(each, used, strange)
        else:
            found = _parse_simple(kind, each, used)
            if found is not None:
                yield found
            else:
                strange.append(each.text)


def allocate_id(wanted: str, used: set[str]) -> str:
    """A valid id like the wanted one that is not used; it is added to `used`."""
    id = make_unique_id(sanitize_id(wanted), used)
    used.add(id)
    return id


def _split_options(text: str) -> tuple[str, dict[str, str]]:
    """The words of a constraint, and its options, whatever way they are written."""
    words, told = split_annotations(text)
    options = {name: value for name, value in told.items() if name not in ("non-symmetrical", "Options")}
    if "non-symmetrical" in told:
        options["symmetrical"] = "false"
    options |= parse_pairs(told.get("Options", "")) | parse_pairs(words)
    return re.split(r"\s+(?=\S+=)", words, maxsplit=1)[0], options


def _parse_simple(kind: str, line: IndentedLine, used: set[str]) -> Element | None:
    words, options = _split_options(
        _QUOTED_NAME.sub(lambda found: found[2] or found[3], line.full_text).replace("on ticket", "on")
    )
    found = _FORMS[kind].fullmatch(words)
    if found is None:
        return None
    ends = {name.replace("_", "-"): value for name, value in found.groupdict().items() if value}
    before = [value for number, value in enumerate(found.groups(), 1) if number not in found.re.groupindex.values()]
    roles = {name: value for name, value in zip(_QUALIFIERS[kind], before, strict=True) if value}
    id = allocate_id(options.pop("id", "") or "-".join([kind[4:], *ends.values()]), used)
    return Element(kind, {"id": id, **ends, **roles, **options})


# -- sets --------------------------------------------------------------------------------------------------------------


def _parse_set(words: str, id: str, used: set[str]) -> Element:
    names = re.split(r"\s+(?=\S+=)", words, maxsplit=1)[0].split()
    references = tuple(Element("resource_ref", {"id": name}) for name in names)
    return Element("resource_set", {"id": allocate_id(id, used), **parse_pairs(words)}, references)


def _parse_legacy_set_constraint(kind: str, line: IndentedLine, used: set[str]) -> Element:
    options: dict[str, str] = {}
    text, last = split_id(line.full_text)
    own = allocate_id(last or kind, used)
    sets = []
    for word, each in _SET.findall(text):
        words, id = split_id(each)
        if word == "set":
            sets.append(_parse_set(words, id or f"{own}_set", used))
        else:
            options = parse_pairs(words)
    return Element(kind, {"id": own, **options}, tuple(sets))


def _parse_set_constraint(kind: str, line: IndentedLine, used: set[str]) -> Element:
    own = allocate_id(line.value or kind, used)
    sets = []
    for each in line.children:
        if each.label == "Resource Set":
            words = IndentedLine("", [one for one in each.children if one.label != "Resources"]).full_text
            names = " ".join(re.findall(r"'([^']+)'", " ".join(one.full_text for one in each.children)))
            sets.append(_parse_set(f"{names} {words}", each.value or f"{own}_set", used))
    return Element(kind, {"id": own, **line.collect_pairs()}, tuple(sets))


# -- locations and rules -----------------------------------------------------------------------------------------------


def _parse_locations(line: IndentedLine, used: set[str], strange: list[str]) -> Iterator[Element]:
    later = re.match(
        rf"{_ROLE}resource( pattern)? '(.*?)'(?: (prefers|avoids) node '(.*?)' with score (\S+))?", line.text
    )
    if later is not None:
        role, pattern, name, verb, node, score = later.groups()
        given = {"rsc-pattern" if pattern else "rsc": name} | ({"role": role} if role else {})
        if verb:
            given |= {"node": node, "score": f"-{score}" if verb == "avoids" else score}
        rules = [one for each in line.children if each.label == "Rules" for one in each.children]
        id = allocate_id(split_id(line.text)[1] or f"location-{name}", used)
        yield Element(
            "rsc_location",
            {"id": id, **given, **IndentedLine("", line.children).collect_pairs()},
            _parse_rules(rules, used),
        )
        return
    about = {"Resource": "rsc", "Resource pattern": "rsc-pattern"}.get(line.label)
    if about is None:
        strange.append(line.text)
        return
    for each in line.children:
        if each.label.startswith("Constraint"):
            id, _, options = each.value.partition(" ")
            yield Element(
                "rsc_location",
                {"id": allocate_id(id, used), about: line.value, **parse_pairs(options.strip("()"))},
                _parse_rules(each.children, used),
            )
            continue
        for one in ([IndentedLine(each.value)] if each.value else []) + each.children:
            place, told = _split_options(one.full_text.removeprefix("Node: "))
            id = allocate_id(told.pop("id", "") or f"location-{line.value}-{place}", used)
            yield Element("rsc_location", {"id": id, about: line.value, "node": place, **told})


def _parse_rules(lines: list[IndentedLine], used: set[str]) -> tuple[Element, ...]:
    return tuple(parse_rule(each, used) for each in lines if each.label.startswith("Rule"))


def parse_rule(line: IndentedLine, used: set[str]) -> Element:
    """A rule with the expressions and rules below it."""
    words, id = split_id(line.value)
    own = allocate_id(id or "rule", used)
    parts = (
        parse_rule(each, used) if each.label.startswith("Rule") else _parse_expression(each, own, used)
        for each in line.children
    )
    return Element("rule", {"id": own, **parse_pairs(words)}, tuple(parts))


def _parse_expression(line: IndentedLine, holder: str, used: set[str]) -> Element:
    """An expression, which is written as it is typed, but for the parts of dates, which stand below it."""
    words, id = split_id(line.value)
    for each in line.children:
        words += f" date-spec {split_id(each.value)[0]}" if each.label == "Date Spec" else f" {split_id(each.value)[0]}"
    words = _DATE.sub(lambda date: f"{date[1]}T{date[2]}{date[3] or ''}", words)
    try:
        (found,) = build_rule_element(
            parse_defaults_rule(words.strip()), Element("rule", {"id": holder}), set()
        ).children
    except RuleSyntaxError:
        raise ConfigImportError("line", line=line.full_text) from None
    own = allocate_id(id or f"{holder}-expr", used)
    inner = (
        one.with_attributes({"id": allocate_id(split_id(each.value)[1] or f"{own}-part", used)})
        for one, each in zip(found.children, line.children, strict=False)
    )
    return found.with_attributes({"id": own}).with_children(inner)
