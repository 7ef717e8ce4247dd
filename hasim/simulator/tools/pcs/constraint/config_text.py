"""Format constraints and rules as pcs prints them."""

from collections.abc import Callable, Iterable

from hasim.core.cib import Cib, Element
from hasim.core.cib.dates import add_period, parse_date
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.tools.pcs.quoting import format_pairs, quote_if_needed
from hasim.simulator.tools.pcs.roles import format_attribute_value, modernize_role

State = Callable[[Element], str]


def _format_options(element: Element) -> list[str]:
    return [
        f"{name}={format_attribute_value(name, value)}"
        for name, value in sorted(element.attributes.items())
        if name != "id"
    ]


def _indent(lines: list[str]) -> list[str]:
    return [f"  {line}" for line in lines]


def _format_id(element: Element, with_ids: bool) -> list[str]:
    return [f"(id:{element.id})"] if with_ids else []


def format_rule_details(rule: Element, *, with_ids: bool, expired: bool = False) -> list[str]:
    """Format a location constraint's rule with one line per expression."""
    head = "Rule (expired):" if expired else "Rule:"
    lines = [" ".join([head, *_format_options(rule), *_format_id(rule, with_ids)])]
    for child in rule.children:
        if child.tag == "expression":
            lines += _indent([" ".join(["Expression:", *_format_comparison(child), *_format_id(child, with_ids)])])
        elif child.tag == "date_expression":
            lines += _indent(_format_date_lines(child, with_ids))
        elif child.tag == "rule":
            lines += _indent(format_rule_details(child, with_ids=with_ids, expired=expired))
    return lines


def _format_comparison(expression: Element, *, normal: bool = False) -> list[str]:
    attribute, operation = expression.get("attribute") or "", expression.get("operation") or ""
    value = expression.get("value")
    if value is None:
        return [operation, attribute]
    type_ = expression.get("type") or ("string" if normal else "")
    return [attribute, operation, *([type_] if type_ else []), value]


def _format_date_lines(expression: Element, with_ids: bool) -> list[str]:
    operation = expression.get("operation") or ""
    spec, duration = expression.first("date_spec"), expression.first("duration")
    if operation == "date_spec" and spec is not None:
        inner = " ".join(["Date Spec:", *_format_options(spec), *_format_id(spec, with_ids)])
        return [" ".join(["Expression:", *_format_id(expression, with_ids)]), *_indent([inner])]
    start, end = expression.get("start"), expression.get("end")
    parts = ["Expression:", "date", operation]
    if start:
        parts += [start, "to"] if operation == "in_range" else [start]
    parts += [end] if end else []
    if operation != "in_range" or duration is None:
        return [" ".join([*parts, *_format_id(expression, with_ids)])]
    inner = " ".join(["Duration:", *_format_options(duration), *_format_id(duration, with_ids)])
    return [" ".join([*parts, "duration", *_format_id(expression, with_ids)]), *_indent([inner])]


def unparse_rule(part: Element) -> str:
    """Format a rule or expression in command-line syntax."""
    return _TYPED[part.tag](part)


def _unparse_boolean(rule: Element) -> str:
    parts = [
        f"({unparse_rule(child)})" if child.tag == "rule" else unparse_rule(child)
        for child in rule.children
        if child.tag in _TYPED
    ]
    return f" {rule.get('boolean-op') or 'and'} ".join(parts)


def _unparse_comparison(expression: Element) -> str:
    words = _format_comparison(expression)
    if expression.get("value") is not None:
        words[-1] = quote_if_needed(words[-1], " ")
    return " ".join(words)


def _unparse_date(expression: Element) -> str:
    spec, duration = expression.first("date_spec"), expression.first("duration")
    operation = expression.get("operation") or ""
    dates = [value for value in (expression.get("start"), expression.get("end")) if value is not None]
    if operation == "date_spec":
        return " ".join(["date-spec", *([_unparse_parts(spec)] if spec is not None else [])])
    if operation != "in_range":
        return " ".join(["date", operation, *dates])
    start, end = expression.get("start"), expression.get("end")
    words = ["date", "in_range", *([start] if start is not None else []), "to", *([end] if end is not None else [])]
    return " ".join([*words, *(["duration", _unparse_parts(duration)] if duration is not None else [])])


def _unparse_parts(element: Element) -> str:
    return " ".join(format_pairs(sorted((name, value) for name, value in element.attributes.items() if name != "id")))


def _unparse_operation(expression: Element) -> str:
    interval = expression.get("interval")
    return " ".join(["op", expression.get("name") or "", *([f"interval={interval}"] if interval is not None else [])])


def _unparse_resource(expression: Element) -> str:
    return "resource " + ":".join(expression.get(name) or "" for name in ("class", "provider", "type"))


_TYPED: dict[str, Callable[[Element], str]] = {
    "rule": _unparse_boolean,
    "expression": _unparse_comparison,
    "date_expression": _unparse_date,
    "op_expression": _unparse_operation,
    "rsc_expression": _unparse_resource,
}


def format_set_rule(rule: Element, *, with_ids: bool, state: State) -> list[str]:
    """Format the rule of an attribute set as lines. `state` maps a rule to a note such as "expired", or to ""."""
    if rule.tag == "rule":
        note = state(rule)
        options = format_pairs(sorted((name, value) for name, value in rule.attributes.items() if name != "id"))
        head = " ".join([f"Rule ({note}):" if note else "Rule:", *options, *_format_id(rule, with_ids)])
        parts = [child for child in rule.children if child.tag in _TYPED]
        inner = [line for child in parts for line in format_set_rule(child, with_ids=with_ids, state=state)]
        return [head, *_indent(inner)]
    operation, spec, duration = rule.get("operation"), rule.first("date_spec"), rule.first("duration")
    if operation == "date_spec":
        below = ["Date Spec:", *([_unparse_parts(spec), *_format_id(spec, with_ids)] if spec is not None else [])]
        return [" ".join(["Expression:", *_format_id(rule, with_ids)]), *_indent([" ".join(below)])]
    if operation == "in_range" and duration is not None:
        start = [value for value in (rule.get("start"),) if value is not None]
        head = " ".join(["Expression:", "date", "in_range", *start, "to", "duration", *_format_id(rule, with_ids)])
        return [head, *_indent([" ".join(["Duration:", _unparse_parts(duration), *_format_id(duration, with_ids)])])]
    return [" ".join(["Expression:", unparse_rule(rule), *_format_id(rule, with_ids)])]


def format_canonical_rule(rule: Element) -> str:
    """Return a rule on one line with its parts sorted, so that equivalent rules have the same text."""
    parts: list[str] = []
    for child in rule.children:
        if child.tag == "expression":
            words = _format_comparison(child, normal=True)
            words[-1] = f'"{words[-1]}"' if " " in words[-1] else words[-1]
            parts.append(" ".join(words))
        elif child.tag == "date_expression":
            parts.append(" ".join(_format_date_words(child)))
        elif child.tag == "rule":
            parts.append(f"({format_canonical_rule(child)})")
    return f" {rule.get('boolean-op') or 'or'} ".join(sorted(parts))


def _format_date_words(expression: Element) -> list[str]:
    spec, duration = expression.first("date_spec"), expression.first("duration")
    if spec is not None:
        return ["date-spec", *_format_options(spec)]
    start, end = expression.get("start"), expression.get("end")
    operation = expression.get("operation") or ""
    words = ["date", operation]
    if start:
        words += [start, "to"] if operation == "in_range" else [start]
    words += [end] if end else []
    return [*words, "duration", *_format_options(duration)] if duration is not None else words


_ORDER_OWN = ("first", "then", "first-action", "then-action", "id", "score", "kind", "symmetrical")


def format_colocation(element: Element, *, with_ids: bool) -> str:
    """Format a colocation constraint between two resources on one line."""
    given = element.attributes
    words = [given.get("rsc", ""), "with", given.get("with-rsc", ""), f"(score:{given.get('score', '')})"]
    positional = ("rsc", "with-rsc", "id", "score")
    words += [
        f"({name}:{format_attribute_value(name, value)})"
        for name, value in sorted(given.items())
        if name not in positional
    ]
    return " ".join([*words, *_format_id(element, with_ids)])


def format_order(element: Element, *, with_ids: bool) -> str:
    """Format an ordering constraint between two resources on one line."""
    given = element.attributes
    kind, score = given.get("kind", ""), given.get("score", "")
    if kind:
        strength = f"(kind:{kind})"
    elif score:
        strength = f"(score:{score})"
    else:
        strength = "(kind:Mandatory)"
    words = [given.get("first-action", ""), given.get("first", ""), "then", given.get("then-action", "")]
    words += [given.get("then", ""), strength]
    if "symmetrical" in given and not is_true(given["symmetrical"]):
        words.append("(non-symmetrical)")
    more = " ".join(f"{name}={value}" for name, value in given.items() if name not in _ORDER_OWN)
    words += [f"(Options: {more})"] if more else []
    return " ".join(word for word in [*words, *_format_id(element, with_ids)] if word)


def format_ticket(element: Element, *, with_ids: bool) -> str:
    """Format a ticket constraint for a single resource on one line."""
    given = element.attributes
    role = f"{modernize_role(given['rsc-role'])} " if given.get("rsc-role") else ""
    positional = ("rsc-role", "rsc", "id")
    options = [f"{name}={value}" for name, value in sorted(given.items()) if name not in positional]
    return role + " ".join([given.get("rsc", ""), *options, *_format_id(element, with_ids)])


def format_set_constraint(element: Element, *, with_ids: bool) -> str:
    """Format a constraint with resource sets on one line."""
    words: list[str] = []
    for resource_set in element.all("resource_set"):
        words += [
            "set",
            *(member.id for member in resource_set.all("resource_ref")),
            *_format_options(resource_set),
            *_format_id(resource_set, with_ids),
        ]
    options = _format_options(element)
    words += ["setoptions", *options] if options else []
    return " ".join([*words, *_format_id(element, with_ids)])


def format_constraints(
    title: str, elements: Iterable[Element], text: Callable[..., str], *, with_ids: bool
) -> list[str]:
    """Format the constraints of one kind under a title, listing simple constraints before set constraints."""
    constraints = list(elements)
    lines = [title]
    lines += [
        f"  {text(constraint, with_ids=with_ids)}"
        for constraint in constraints
        if constraint.first("resource_set") is None
    ]
    sets = [constraint for constraint in constraints if constraint.first("resource_set") is not None]
    if sets:
        lines.append("  Resource Sets:")
        lines += [f"    {format_set_constraint(constraint, with_ids=with_ids)}" for constraint in sets]
    return lines


class LocationFormatter:
    """A formatter for the location constraints of a CIB.

    Constraints whose rules have all expired are included only if `expired` is true. If `check` is false, no rule is
    treated as expired.
    """

    def __init__(self, cib: Cib, now: float, *, with_ids: bool, expired: bool, check: bool) -> None:
        self.cib, self.with_ids, self.expired, self.check = cib, with_ids, expired, check
        self.now = now
        self.constraints = cib.constraints.all("rsc_location")

    def get_sort_key(self, element: Element) -> tuple[int, str]:
        """Return the sort key of a constraint's resource: patterns come first, then resources by id."""
        pattern = element.get("rsc-pattern")
        return (0, pattern) if pattern is not None else (1, element.get("rsc") or "")

    def format_title(self, key: tuple[int, str]) -> str:
        """Return the heading for the constraints of a resource."""
        return f"  Resource pattern: {key[1]}" if key[0] == 0 else f"  Resource: {key[1]}"

    def format_by_resource(self, chosen: set[tuple[str, str]]) -> list[str]:
        """Format the constraints grouped by resource. A non-empty `chosen` restricts the resources."""
        lines: list[str] = []
        for key in sorted({self.get_sort_key(constraint) for constraint in self.constraints}):
            kind = "regexp" if key[0] == 0 else "resource"
            constraints = [constraint for constraint in self.constraints if self.get_sort_key(constraint) == key]
            if chosen and (kind, key[1]) not in chosen:
                continue
            inner = [
                *self.format_groups(constraints, "Enabled on:", "Disabled on:", by_node=False),
                *self._format_rules(constraints),
            ]
            if inner:
                lines += [self.format_title(key), *inner]
        return lines

    def format_by_node(self, chosen: set[str]) -> list[str]:
        """Format constraints by node, followed by rule constraints. A non-empty `chosen` restricts the nodes."""
        lines: list[str] = []
        for node in sorted({constraint.get("node") or "" for constraint in self.constraints}):
            if not chosen or node in chosen:
                constraints = [constraint for constraint in self.constraints if (constraint.get("node") or "") == node]
                lines.append(f"  Node: {node}")
                lines += self.format_groups(constraints, "Allowed to run:", "Not allowed to run:", by_node=True)
        for key in sorted(
            {self.get_sort_key(constraint) for constraint in self.constraints if constraint.first("rule")}
        ):
            lines.append(self.format_title(key))
            lines += self._format_rules(
                [constraint for constraint in self.constraints if self.get_sort_key(constraint) == key]
            )
        return lines

    def format_groups(self, constraints: list[Element], good: str, bad: str, *, by_node: bool) -> list[str]:
        """List constraints with negative scores under the heading `bad`, and all other constraints under `good`."""
        lines: list[str] = []
        for label, positive in ((good, True), (bad, False)):
            texts = [
                self._format_constraint(constraint, by_node)
                for constraint in constraints
                if (not (constraint.get("score") or "0").startswith("-")) == positive
                and (by_node or constraint.get("node"))
            ]
            lines += [f"    {label}", *texts] if texts else []
        return lines

    def _format_constraint(self, element: Element, by_node: bool) -> str:
        label = self.format_title(self.get_sort_key(element)).strip() if by_node else f"Node: {element.get('node')}"
        words = [f"      {label}", f"(score:{element.get('score') or '0'})"]
        role = modernize_role((element.get("role") or "").capitalize())
        words += [f"(role:{role})"] if role else []
        discovery = element.get("resource-discovery")
        words += [f"(resource-discovery={discovery})"] if discovery else []
        return " ".join([*words, *_format_id(element, self.with_ids)])

    def _format_rules(self, constraints: list[Element]) -> list[str]:
        lines: list[str] = []
        for element in sorted(constraints, key=lambda constraint: constraint.id):
            rules = element.all("rule")
            if not rules:
                continue
            expired = [self.check and is_expired(rule, self.now) for rule in rules]
            if all(expired) and not self.expired:
                continue
            discovery = element.get("resource-discovery")
            more = f" (resource-discovery={discovery})" if discovery else ""
            lines.append(f"    Constraint{' (expired)' if all(expired) else ''}: {element.id}{more}")
            for rule, has_expired in zip(rules, expired, strict=True):
                text = format_rule_details(rule, with_ids=self.with_ids, expired=has_expired and self.expired)
                lines += [f"      {line}" for line in text]
        return lines


def is_expired(rule: Element, now: float) -> bool:
    """Return whether a rule can never apply again because the end of its only date expression has passed."""
    dates = [element for element in rule.walk() if element.tag == "date_expression"]
    if len(dates) != 1 or rule.all("rule"):
        return False
    start, duration = parse_date(dates[0].get("start")), dates[0].first("duration")
    end = parse_date(dates[0].get("end"))
    if end is None and start is not None and duration is not None:
        end = add_period(start, duration)
    return end is not None and end.timestamp() <= now


def format_locations(
    cib: Cib,
    now: float,
    *,
    with_ids: bool,
    expired: bool,
    check: bool = True,
    nodes: bool = False,
    chosen: set[tuple[str, str]] | None = None,
) -> list[str]:
    """Return the lines for all location constraints, grouped by resource or, with `nodes`, by node."""
    locations = LocationFormatter(cib, now, with_ids=with_ids, expired=expired, check=check)
    if nodes:
        return ["Location Constraints:", *locations.format_by_node({name for _, name in chosen or set()})]
    return ["Location Constraints:", *locations.format_by_resource(chosen or set())]
