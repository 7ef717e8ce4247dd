"""Evaluate rules on node attributes, dates, resources and operations. See "Rules" in Pacemaker Explained."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, datetime, tzinfo

from hasim.core.cib.dates import add_period, matches_date_spec, parse_date
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.element import Element
from hasim.core.cib.errors import CibError
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.value_parsing import parse_integer

_MAX_DEPTH = 200
"""The maximum rule nesting depth. Deeper nesting can only result from a reference loop."""
_NUMBER = re.compile(r"\s*[+-]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][+-]?[0-9]+)?")
_VERSION = re.compile(r"[0-9]+(?:\.[0-9]+)*")
_GROUP = re.compile(r"%([0-9])")


@dataclass(slots=True)
class RuleContext:
    """The data that a rule is evaluated against. Conditions on missing data are false.

    Treat it as immutable. It is not frozen only because that would triple its creation time in a hot path.
    """

    now: int
    """The evaluation time in epoch seconds."""
    references: ElementIdIndex
    attributes: Mapping[str, str] = field(default_factory=dict)
    """Node attributes."""
    agent: tuple[str, str, str] | None = None
    """Class, provider and type of the resource."""
    operation: tuple[str, int] | None = None
    """The operation's name and interval in milliseconds."""
    parameters: Mapping[str, str] = field(default_factory=dict)
    """Instance attributes, for ``value-source=param``."""
    meta: Mapping[str, str] = field(default_factory=dict)
    """Meta-attributes, for ``value-source=meta``."""
    groups: tuple[str, ...] = ()
    """The text matched by a resource pattern, followed by its capture groups."""
    zone: tzinfo = UTC
    """The time zone of dates without an offset."""
    boundaries: list[int] = field(default_factory=list)
    """Times (epoch seconds) at which an evaluated date condition changes; derived contexts share the list."""
    needs_node: bool = False
    """Whether all attribute conditions, even ``not_defined``, are false without a node (as in Pacemaker 2.1.5)."""

    def for_node(self, attributes: Mapping[str, str]) -> RuleContext:
        """Return a copy with these node attributes."""
        return self.for_agent(self.agent, self.operation, attributes)

    def for_agent(
        self,
        agent: tuple[str, str, str] | None,
        operation: tuple[str, int] | None = None,
        attributes: Mapping[str, str] | None = None,
    ) -> RuleContext:
        """Return a copy for an agent and operation, optionally with other node attributes."""
        return RuleContext(  # Hot path: `dataclasses.replace` is more than twice as slow.
            self.now,
            self.references,
            self.attributes if attributes is None else attributes,
            agent,
            operation,
            self.parameters,
            self.meta,
            self.groups,
            self.zone,
            self.boundaries,
            self.needs_node,
        )


def evaluate_rule(rule: Element, context: RuleContext, depth: int = 0) -> bool:
    """Return whether a ``rule`` element matches. An empty rule matches. Raise CibError for a circular reference."""
    if depth > _MAX_DEPTH:
        raise CibError(f"rule {rule.id} refers to itself")
    conditions = [child for child in rule.children if child.tag == "rule" or child.tag in _CHECKS]
    if not conditions:
        return True
    results = (_evaluate_condition(condition, context, depth) for condition in conditions)
    return any(results) if (rule.get("boolean-op") or "and").lower() == "or" else all(results)


def _evaluate_condition(condition: Element, context: RuleContext, depth: int) -> bool:
    resolved = context.references.resolve(condition)
    if resolved is None:
        return False
    if resolved.tag == "rule":
        return evaluate_rule(resolved, context, depth + 1)
    return _CHECKS[resolved.tag](resolved, context)


def expand_groups(text: str, groups: tuple[str, ...]) -> str:
    """Replace ``%0`` through ``%9`` with the groups of a pattern match. Missing groups expand to nothing.

    >>> expand_groups("ping-%1", ("web-7", "7")), expand_groups("%2x", ("a",)), expand_groups("50%1", ())
    ('ping-7', 'x', '50%1')
    """
    if not groups:
        return text
    return _GROUP.sub(lambda match: groups[int(match[1])] if int(match[1]) < len(groups) else "", text)


# Attribute conditions


def _evaluate_expression(condition: Element, context: RuleContext) -> bool:
    """Test a node attribute. A missing attribute is unequal to any value, and neither less nor greater."""
    operation = (condition.get("operation") or "").lower()
    value = condition.get("value")
    name = condition.get("attribute")
    if not name or (context.needs_node and not context.attributes):
        return False
    actual = context.attributes.get(expand_groups(name, context.groups))
    if operation in ("defined", "not_defined"):
        return value is None and (actual is not None) == (operation == "defined")
    compare = _COMPARISONS.get(operation)
    if compare is None or value is None:
        return False
    wanted = _get_reference_value(condition.get("value-source") or "literal", value, context)
    order = _compare(actual, wanted, _infer_type(condition.get("type"), operation, actual, wanted))
    if order is None:
        return operation == "ne"
    return compare(order)


_COMPARISONS: dict[str, Callable[[int], bool]] = {
    "lt": lambda order: order < 0,
    "gt": lambda order: order > 0,
    "lte": lambda order: order <= 0,
    "gte": lambda order: order >= 0,
    "eq": lambda order: order == 0,
    "ne": lambda order: order != 0,
}


def _get_reference_value(source: str, value: str, context: RuleContext) -> str | None:
    if source == "param":
        return context.parameters.get(value)
    return context.meta.get(value) if source == "meta" else value


def _infer_type(given: str | None, operation: str, actual: str | None, wanted: str | None) -> str:
    """Return the type to compare as. By default, equality compares strings, and the other operations numbers."""
    if given:
        return given.lower()
    if operation in ("eq", "ne"):
        return "string"
    return "number" if "." in (actual or "") + (wanted or "") else "integer"


def _compare(actual: str | None, wanted: str | None, type_: str) -> int | None:
    """Return the three-way comparison of two values, or None if exactly one is missing."""
    if actual is None or wanted is None:
        return 0 if actual is wanted else None
    parse = _PARSERS.get(type_)
    if parse is not None:
        left, right = parse(actual), parse(wanted)
        if left is not None and right is not None:
            return (left > right) - (left < right)
    elif type_ == "version":
        return _compare_versions(actual, wanted)
    # Values that are not valid numbers are compared as strings.
    first, second = actual.lower(), wanted.lower()
    return (first > second) - (first < second)


def _parse_float(text: str) -> float | None:
    match = _NUMBER.match(text)
    return float(match[0]) if match else None


_PARSERS: dict[str, Callable[[str], float | None]] = {"integer": parse_integer, "number": _parse_float}


def _compare_versions(left: str, right: str) -> int:
    first, second = _parse_version(left), _parse_version(right)
    length = max(len(first), len(second))
    first += [0] * (length - len(first))
    second += [0] * (length - len(second))
    return (first > second) - (first < second)


def _parse_version(text: str) -> list[int]:
    match = _VERSION.match(text.strip())
    return [int(part[:30]) for part in match[0].split(".")] if match else []


# Date, resource, and operation conditions


def _evaluate_date_expression(condition: Element, context: RuleContext) -> bool:
    """Test the current time. Except for a ``date_spec``, note when the answer changes, for the next recheck."""
    now = datetime.fromtimestamp(context.now, context.zone)
    operation = (condition.get("operation") or "in_range").lower()
    if operation == "date_spec":
        spec = condition.first("date_spec")
        return spec is not None and matches_date_spec(now, spec)
    start = parse_date(condition.get("start"), context.zone)
    end = parse_date(condition.get("end"), context.zone)
    if operation == "in_range":
        end = _get_range_end(condition, start, end)
    _record_boundaries(context, operation, start, end)
    if operation == "gt":
        return start is not None and now > start
    if operation == "lt":
        return end is not None and now < end
    return operation == "in_range" and _is_in_range(condition, now, start, end)


def _get_range_end(condition: Element, start: datetime | None, end: datetime | None) -> datetime | None:
    """Return the end of a date range: its ``end`` attribute if it has one, or else its start plus its duration."""
    period = condition.first("duration")
    if end is None and start is not None and period is not None and "end" not in condition.attributes:
        return add_period(start, period)
    return end


def _record_boundaries(context: RuleContext, operation: str, start: datetime | None, end: datetime | None) -> None:
    """Record the times at which the result of a date condition changes.

    A range includes its end time, and ``gt`` excludes its start time.
    """
    if start is not None and operation != "lt":
        context.boundaries.append(int(start.timestamp()) + (operation == "gt"))
    if end is not None and operation != "gt":
        context.boundaries.append(int(end.timestamp()) + (operation == "in_range"))


def _is_in_range(condition: Element, now: datetime, start: datetime | None, end: datetime | None) -> bool:
    """Return whether `now` is in an inclusive range. A range with an invalid date, or with no dates, never matches."""
    unreadable = any(date is None and name in condition.attributes for name, date in (("start", start), ("end", end)))
    if unreadable or (start is None and end is None):
        return False
    return (start is None or start <= now) and (end is None or now <= end)


def _evaluate_rsc_expression(condition: Element, context: RuleContext) -> bool:
    if context.agent is None:
        return False
    given = (condition.get(name) for name in ("class", "provider", "type"))
    return all(wanted is None or wanted == actual for wanted, actual in zip(given, context.agent, strict=True))


def _evaluate_op_expression(condition: Element, context: RuleContext) -> bool:
    if context.operation is None:
        return False
    name, interval = context.operation
    wanted = condition.get("interval")
    return condition.get("name") == name and (wanted is None or parse_duration(wanted) == interval)


_CHECKS: dict[str, Callable[[Element, RuleContext], bool]] = {
    "expression": _evaluate_expression,
    "date_expression": _evaluate_date_expression,
    "rsc_expression": _evaluate_rsc_expression,
    "op_expression": _evaluate_op_expression,
}
