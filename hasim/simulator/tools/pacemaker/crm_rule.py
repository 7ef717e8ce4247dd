"""`crm_rule`: reports whether a rule with a date expression is in effect."""

from __future__ import annotations

import re
from datetime import UTC, datetime

from hasim.core.cib import Cib, CibError, Element
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.dates import add_period, parse_date
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.exit_codes import ToolError
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program

TOOL = load_tool("crm_rule")
_OK, _EXPIRED, _NOT_YET_IN_EFFECT, _MISSING, _UNSUPPORTED = 0, 110, 111, 105, 3
_STATUS_MESSAGES = {
    _EXPIRED: "is expired",
    _NOT_YET_IN_EFFECT: "has not yet taken effect",
    113: "does not satisfy conditions",
}


@tool_program(TOOL)
def crm_rule(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Check the given rules, and return the exit status for the last one."""
    if "check" not in parsed:
        return context.fail("crm_rule: No mode operation given", 64)
    if not parsed.get_all("rule"):
        return context.fail("crm_rule: --check requires use of --rule=", 64)
    now: datetime | None = datetime.fromtimestamp(int(context.now), context.timezone)
    if "date" in parsed:
        now = parse_date(parsed.get("date"), context.timezone)
    if now is None:
        return context.fail(f"crm_rule: Invalid date specified: '{parsed.get('date')}'", 65)
    try:
        cib = _read_cib(context, parsed)
    except (NotConnectedError, CibError) as error:
        return context.fail(f"crm_rule: Could not query CIB: {error}", 102)
    status = _OK
    for id in parsed.get_all("rule"):
        status = _check(context, cib, id, now, parsed)
    return status


def _read_cib(context: ProgramContext, parsed: ParsedArgs) -> Cib:
    text = parsed.get("xml-text")
    if not text:
        return context.cluster.query()
    try:
        return Cib.parse(context.stdin if text == "-" else text)
    except CibError:
        return Cib(Element("cib"))


def _check(context: ProgramContext, cib: Cib, id: str, now: datetime, parsed: ParsedArgs) -> int:
    try:
        status, words = _evaluate_rule(cib, id, now)
        context.out(f"Rule {id} {words}\n")
    except ToolError as error:
        status = error.status
        context.err(f"Could not determine whether rule {id} is in effect: {error.text}\n")
    parsed.content.append(Element("rule-check", {"rule-id": id, "rc": str(status)}))
    return status


def _evaluate_rule(cib: Cib, id: str, now: datetime) -> tuple[int, str]:
    rule = next((element for element in cib.configuration.walk() if element.tag == "rule" and element.id == id), None)
    if rule is None:
        raise ToolError("Rule not found", _MISSING)
    dates = [element for element in rule.walk() if element.tag == "date_expression"]
    if not dates:
        raise ToolError("Rule does not have a date expression", _UNSUPPORTED)
    if len(dates) > 1:
        raise ToolError("Rule has more than one date expression", _UNSUPPORTED)
    if dates[0].get("operation") == "date_spec":
        return _evaluate_years(dates[0], now)
    status = _evaluate_dates(dates[0], now)
    return status, _STATUS_MESSAGES.get(status, "is still in effect")


def _evaluate_dates(expression: Element, now: datetime) -> int:
    start, end = parse_date(expression.get("start"), now.tzinfo or UTC), None
    duration = expression.first("duration")
    if expression.get("end") is not None:
        end = parse_date(expression.get("end"), now.tzinfo or UTC)
    elif start is not None and duration is not None:
        end = add_period(start, duration)
    operation = expression.get("operation") or "in_range"
    if operation == "gt":
        return _OK if start is not None and now > start else _NOT_YET_IN_EFFECT
    if operation == "lt":
        return _OK if end is not None and now < end else _EXPIRED
    if start is not None and now < start:
        return _NOT_YET_IN_EFFECT
    return _EXPIRED if end is not None and now > end else _OK


def _evaluate_years(expression: Element, now: datetime) -> tuple[int, str]:
    specification = expression.first("date_spec")
    years = specification.get("years") if specification is not None else None
    if specification is None or years is None or specification.get("moon") is not None:
        raise ToolError("Rule must either not use date_spec, or use date_spec with years= but not moon=", _UNSUPPORTED)
    numbers = [int(year) for year in re.findall(r"\d+", years)]
    if numbers and now.year < numbers[0]:
        return _NOT_YET_IN_EFFECT, _STATUS_MESSAGES[_NOT_YET_IN_EFFECT]
    if numbers and now.year > numbers[-1] and not years.endswith("-"):
        return _EXPIRED, _STATUS_MESSAGES[_EXPIRED]
    return _OK, "satisfies conditions"
