"""Reads constraints, and rules, as `pcs config` prints them.

pcs of before 0.11.7 writes `web with db (score:5) (id:x)`, later ones `resource 'web' with resource 'db' (id: x)` with
`score=5` below it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from hasim.cib import Element
from hasim.importers.errors import IntakeError
from hasim.importers.indented_text import Line, named, pairs, remarks
from hasim.tools.pcs.ids import free_id, safe_id
from hasim.tools.pcs.settings.defaults_rule import rule_element
from hasim.tools.pcs.settings.defaults_rule_parser import RuleError, read_rule

_ROLE: Final = r"(?:(Master|Slave|Promoted|Unpromoted|Started|Stopped) )?"
_LATER_NAME: Final = re.compile(r"resource( pattern)? '([^']*)'|(?:node|ticket) '([^']*)'")
_FORMS: Final = {
    "rsc_colocation": re.compile(rf"{_ROLE}(?P<rsc>\S+) with {_ROLE}(?P<with_rsc>\S+)"),
    "rsc_order": re.compile(r"(?:(\w+) )?(?P<first>\S+) then (?:(\w+) )?(?P<then>\S+)"),
    "rsc_ticket": re.compile(rf"{_ROLE}(?P<rsc>\S+)(?: depends on (?P<ticket>\S+))?"),
}
_ENDS: Final = {
    "rsc_colocation": ("rsc-role", "with-rsc-role"),
    "rsc_order": ("first-action", "then-action"),
    "rsc_ticket": ("rsc-role",),
}
"""What the words before the resources are, in this order."""
_DATE: Final = re.compile(r"(\d{4}-\d\d-\d\d) (\d\d:\d\d(?::\d\d)?)(?: (Z|[+-]\d\d:?\d\d))?")
"""A date with spaces, which nobody can type in a rule."""
_SET: Final = re.compile(r"\b(set|setoptions) (.*?)(?= set | setoptions |$)")


def constraints(line: Line, used: set[str], strange: list[str]) -> Iterator[Element]:
    """The constraints of a section; lines that are not understood are added to `strange`."""
    kind = next((tag for tag in (*_FORMS, "rsc_location") if tag[4:7] == line.head[:3].lower()), "rsc_location")
    for each in line.below:
        if each.head == "Resource Sets":
            yield from (_with_sets(kind, one, used) for one in each.below)
        elif each.head == "Set Constraint":
            yield _with_later_sets(kind, each, used)
        elif kind == "rsc_location":
            yield from _locations(each, used, strange)
        else:
            found = _plain(kind, each, used)
            if found is not None:
                yield found
            else:
                strange.append(each.text)


def new_id(wanted: str, used: set[str]) -> str:
    """A valid id like the wanted one that is not used; it is added to `used`."""
    id = free_id(safe_id(wanted), used)
    used.add(id)
    return id


def _options(text: str) -> tuple[str, dict[str, str]]:
    """The words of a constraint, and its options, whatever way they are written."""
    words, told = remarks(text)
    options = {name: value for name, value in told.items() if name not in ("non-symmetrical", "Options")}
    if "non-symmetrical" in told:
        options["symmetrical"] = "false"
    options |= pairs(told.get("Options", "")) | pairs(words)
    return re.split(r"\s+(?=\S+=)", words, maxsplit=1)[0], options


def _plain(kind: str, line: Line, used: set[str]) -> Element | None:
    words, options = _options(
        _LATER_NAME.sub(lambda found: found[2] or found[3], line.whole).replace("on ticket", "on")
    )
    found = _FORMS[kind].fullmatch(words)
    if found is None:
        return None
    ends = {name.replace("_", "-"): value for name, value in found.groupdict().items() if value}
    before = [value for number, value in enumerate(found.groups(), 1) if number not in found.re.groupindex.values()]
    roles = {name: value for name, value in zip(_ENDS[kind], before, strict=True) if value}
    id = new_id(options.pop("id", "") or "-".join([kind[4:], *ends.values()]), used)
    return Element(kind, {"id": id, **ends, **roles, **options})


# -- sets --------------------------------------------------------------------------------------------------------------


def _set(words: str, id: str, used: set[str]) -> Element:
    names = re.split(r"\s+(?=\S+=)", words, maxsplit=1)[0].split()
    references = tuple(Element("resource_ref", {"id": name}) for name in names)
    return Element("resource_set", {"id": new_id(id, used), **pairs(words)}, references)


def _with_sets(kind: str, line: Line, used: set[str]) -> Element:
    options: dict[str, str] = {}
    text, last = named(line.whole)
    own = new_id(last or kind, used)
    sets = []
    for word, each in _SET.findall(text):
        words, id = named(each)
        if word == "set":
            sets.append(_set(words, id or f"{own}_set", used))
        else:
            options = pairs(words)
    return Element(kind, {"id": own, **options}, tuple(sets))


def _with_later_sets(kind: str, line: Line, used: set[str]) -> Element:
    own = new_id(line.rest or kind, used)
    sets = []
    for each in line.below:
        if each.head == "Resource Set":
            words = Line("", [one for one in each.below if one.head != "Resources"]).whole
            names = " ".join(re.findall(r"'([^']+)'", " ".join(one.whole for one in each.below)))
            sets.append(_set(f"{names} {words}", each.rest or f"{own}_set", used))
    return Element(kind, {"id": own, **line.pairs()}, tuple(sets))


# -- locations and rules -----------------------------------------------------------------------------------------------


def _locations(line: Line, used: set[str], strange: list[str]) -> Iterator[Element]:
    later = re.match(
        rf"{_ROLE}resource( pattern)? '(.*?)'(?: (prefers|avoids) node '(.*?)' with score (\S+))?", line.text
    )
    if later is not None:
        role, pattern, name, verb, node, score = later.groups()
        given = {"rsc-pattern" if pattern else "rsc": name} | ({"role": role} if role else {})
        if verb:
            given |= {"node": node, "score": f"-{score}" if verb == "avoids" else score}
        rules = [one for each in line.below if each.head == "Rules" for one in each.below]
        id = new_id(named(line.text)[1] or f"location-{name}", used)
        yield Element("rsc_location", {"id": id, **given, **Line("", line.below).pairs()}, _rules(rules, used))
        return
    about = {"Resource": "rsc", "Resource pattern": "rsc-pattern"}.get(line.head)
    if about is None:
        strange.append(line.text)
        return
    for each in line.below:
        if each.head.startswith("Constraint"):
            id, _, options = each.rest.partition(" ")
            yield Element(
                "rsc_location",
                {"id": new_id(id, used), about: line.rest, **pairs(options.strip("()"))},
                _rules(each.below, used),
            )
            continue
        for one in ([Line(each.rest)] if each.rest else []) + each.below:
            place, told = _options(one.whole.removeprefix("Node: "))
            id = new_id(told.pop("id", "") or f"location-{line.rest}-{place}", used)
            yield Element("rsc_location", {"id": id, about: line.rest, "node": place, **told})


def _rules(lines: list[Line], used: set[str]) -> tuple[Element, ...]:
    return tuple(rule(each, used) for each in lines if each.head.startswith("Rule"))


def rule(line: Line, used: set[str]) -> Element:
    """A rule with the expressions and rules below it."""
    words, id = named(line.rest)
    own = new_id(id or "rule", used)
    parts = (rule(each, used) if each.head.startswith("Rule") else _expression(each, own, used) for each in line.below)
    return Element("rule", {"id": own, **pairs(words)}, tuple(parts))


def _expression(line: Line, holder: str, used: set[str]) -> Element:
    """An expression, which is written as it is typed, but for the parts of dates, which stand below it."""
    words, id = named(line.rest)
    for each in line.below:
        words += f" date-spec {named(each.rest)[0]}" if each.head == "Date Spec" else f" {named(each.rest)[0]}"
    words = _DATE.sub(lambda date: f"{date[1]}T{date[2]}{date[3] or ''}", words)
    try:
        (found,) = rule_element(read_rule(words.strip()), Element("rule", {"id": holder}), set()).children
    except RuleError:
        raise IntakeError("line", line=line.whole) from None
    own = new_id(id or f"{holder}-expr", used)
    inner = (
        one.with_attributes({"id": new_id(named(each.rest)[1] or f"{own}-part", used)})
        for one, each in zip(found.children, line.below, strict=False)
    )
    return found.with_attributes({"id": own}).with_children(inner)
