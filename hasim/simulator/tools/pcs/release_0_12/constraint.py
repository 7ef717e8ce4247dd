"""The constraint listings of pcs 0.12, which describe each constraint in a sentence."""

from collections.abc import Iterable, Sequence

from hasim.core.cib import Element
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.tools.pcs.arguments import parse_resource_reference
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.constraint.config_text import format_set_rule, is_expired
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.quoting import format_pairs
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.pcs.roles import format_attribute_value, modernize_role

_ONLY = (PcsRelease.V0_12,)
_OPTIONS = {
    "location": ("resource-discovery",),
    "colocation": ("score", "influence"),
    "order": ("symmetrical", "require-all", "score", "kind"),
    "ticket": ("loss-policy",),
}
"""Maps each kind of constraint to the options listed below it, in pcs's order."""
_SET_OPTIONS = ("sequential", "require-all", "ordering", "action", "role", "score", "kind")
_BOOLEANS = ("symmetrical", "require-all", "sequential")


def _format_options(element: Element, names: Sequence[str]) -> list[str]:
    given = ((name, element.attributes[name]) for name in names if name in element.attributes)
    pairs = format_pairs(
        (name, str(int(is_true(value))) if name in _BOOLEANS else format_attribute_value(name, value))
        for name, value in given
    )
    return [" ".join(pairs)] if pairs else []


def _format_resource(constraint: Element, name: str, qualifier: str = "") -> str:
    """Format one resource of a constraint, preceded by the role or action stored in the `qualifier` attribute."""
    prefix = modernize_role(constraint.get(qualifier) or "")
    pattern = constraint.get("rsc-pattern")
    text = f"resource pattern '{pattern}'" if pattern else f"resource '{constraint.get(name)}'"
    return f"{prefix} {text}".lstrip()


def _is_ban(constraint: Element) -> bool:
    return (constraint.get("score") or "").startswith("-")


def _format_score(constraint: Element) -> str:
    return f"with score {(constraint.get('score') or 'INFINITY').lstrip('+-')}"


def _format_sentence(constraint: Element) -> str:
    if constraint.tag == "rsc_order":
        first, then = (_format_resource(constraint, end, f"{end}-action") for end in ("first", "then"))
        return f"{first} then {then}"
    if constraint.tag == "rsc_colocation":
        return " with ".join(_format_resource(constraint, end, f"{end}-role") for end in ("rsc", "with-rsc"))
    if constraint.tag == "rsc_ticket":
        return f"{_format_resource(constraint, 'rsc', 'rsc-role')} depends on ticket '{constraint.get('ticket')}'"
    resource = _format_resource(constraint, "rsc", "role")
    verb = "avoids" if _is_ban(constraint) else "prefers"
    node = constraint.get("node")
    return f"{resource} {verb} node '{node}' {_format_score(constraint)}" if node else resource


def _format_section(title: str, lines: Iterable[str]) -> list[str]:
    """Return the lines indented below a title, or nothing if there are none."""
    body = indent_lines(lines)
    return [title, *body] if body else []


class ConstraintListing:
    """Formats the constraints of the current CIB. Expired constraints are included only if `expired` is true."""

    def __init__(self, run: Invocation, *, with_ids: bool, expired: bool) -> None:
        self._now, self._with_ids = run.context.now, with_ids
        self._constraints = [
            constraint
            for constraint in run.cib.constraints.children
            if expired or not any(is_expired(rule, self._now) for rule in constraint.all("rule"))
        ]

    def format_kinds(self, kinds: Iterable[str] = _OPTIONS) -> list[str]:
        """Return the sections for these kinds of constraint."""
        lines = []
        for kind in kinds:
            plain = (line for item in self._select(kind, has_sets=False) for line in self._format_plain(item, kind))
            sets = (line for item in self._select(kind, has_sets=True) for line in self._format_sets(item, kind))
            lines += _format_section(f"{kind.capitalize()} Constraints:", plain)
            lines += _format_section(f"{kind.capitalize()} Set Constraints:", sets)
        return lines

    def format_locations(self, chosen: Sequence[str], *, by_node: bool) -> list[str]:
        """Return the location constraints grouped by node or resource; a non-empty `chosen` restricts the groups."""
        groups: dict[tuple[str, str], list[Element]] = {}
        for item in self._select("location", has_sets=False):
            label, name = ("Node", "node") if by_node else ("Resource", "rsc")
            if not by_node and item.get("rsc-pattern"):
                label, name = "Resource pattern", "rsc-pattern"
            if (value := item.get(name)) and (not chosen or value in chosen):
                groups.setdefault((label, value), []).append(item)
        lines = []
        for (label, value), items in sorted(groups.items(), key=lambda group: group[0][0]):
            lines += _format_section(f"{label}: {value}", self._format_group(items, by_node=by_node))
        return _format_section("Location Constraints:", lines)

    def _format_group(self, items: list[Element], *, by_node: bool) -> list[str]:
        lines = []
        titles = ("Preferred by:", "Avoided by:") if by_node else ("Prefers:", "Avoids:")
        for title, is_ban in zip(titles, (False, True), strict=True):
            entries = []
            for item in (item for item in items if item.get("node") and _is_ban(item) == is_ban):
                subject = _format_resource(item, "rsc") if by_node else f"node '{item.get('node')}'"
                entries.append(f"{subject} {_format_score(item)}{self._format_id(item)}")
            lines += _format_section(title, entries)
        for item in items:
            lines += _format_section(self._format_heading("Constraint", item), self._format_rules(item))
        return lines

    def _select(self, kind: str, *, has_sets: bool) -> list[Element]:
        items = (item for item in self._constraints if item.tag == f"rsc_{kind}")
        return [item for item in items if bool(item.all("resource_set")) == has_sets]

    def _format_id(self, element: Element) -> str:
        return f" (id: {element.id})" if self._with_ids else ""

    def _format_heading(self, label: str, element: Element) -> str:
        return f"{label}: {element.id}" if self._with_ids else f"{label}:"

    def _format_rules(self, constraint: Element) -> list[str]:
        def get_state(rule: Element) -> str:
            return "expired" if is_expired(rule, self._now) else ""

        rules = (format_set_rule(rule, with_ids=self._with_ids, state=get_state) for rule in constraint.all("rule"))
        return _format_section("Rules:", (line.replace(" (id:", " (id: ") for lines in rules for line in lines))

    def _format_plain(self, constraint: Element, kind: str) -> list[str]:
        details = [*_format_options(constraint, _OPTIONS[kind]), *self._format_rules(constraint)]
        return [_format_sentence(constraint) + self._format_id(constraint), *indent_lines(details)]

    def _format_sets(self, constraint: Element, kind: str) -> list[str]:
        lines = [*_format_options(constraint, ("ticket", *_OPTIONS[kind])), *self._format_rules(constraint)]
        for part in constraint.all("resource_set"):
            members = format_quoted_list([reference.id for reference in part.all("resource_ref")])
            details = [f"Resources: {members}", *_format_options(part, _SET_OPTIONS)]
            lines += _format_section(self._format_heading("Resource Set", part), details)
        return _format_section(self._format_heading("Set Constraint", constraint), lines)


def _register_listing(path: str, kinds: Sequence[str]) -> None:
    def show(run: Invocation, words: list[str]) -> None:
        """Show constraints; --full adds their ids, and --all those that have expired."""
        listing = ConstraintListing(run, with_ids="--full" in run.options, expired="--all" in run.options)
        if not words:
            lines = listing.format_kinds(kinds)
        elif kinds == ["location"] and words[0] in ("resources", "nodes"):
            if words[0] == "nodes" and any(item.all("rule") for item in run.cib.constraints.children):
                run.warn("Constraints with rules are not displayed.")
            chosen = [parse_resource_reference(word)[1] for word in words[1:]]
            lines = listing.format_locations(chosen, by_node=words[0] == "nodes")
        else:
            raise PcsUsageError
        for line in lines:
            run.out(line)

    arguments = "[resources [<resource>...] | nodes [<node>...]]" if kinds == ["location"] else ""
    command(f"{path} config", arguments, options="-f --full --all", default_of=path, only=_ONLY)(show)


_register_listing("constraint", list(_OPTIONS))
for _kind in _OPTIONS:
    _register_listing(f"constraint {_kind}", [_kind])
