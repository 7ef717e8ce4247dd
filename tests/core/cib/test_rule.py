"""Tests for rule evaluation."""

from dataclasses import replace

import pytest

from hasim.core.cib import CibError, Element, parse_xml
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.rule import RuleContext, evaluate_rule, expand_groups

NOON = 1_106_222_400  # 2005-01-20 12:00 UTC
CONTEXT = RuleContext(NOON, ElementIdIndex(Element("cib")), attributes={"a": "10", "b": "9", "v": "1.10", "s": "Web"})


def evaluate(conditions: str, context: RuleContext = CONTEXT, operator: str = "and") -> bool:
    return evaluate_rule(parse_xml(f'<rule id="r" boolean-op="{operator}">{conditions}</rule>'), context)


def expression(**attributes: str) -> str:
    text = " ".join(f'{name.replace("_", "-")}="{value}"' for name, value in attributes.items())
    return f"<expression {text}/>"


@pytest.mark.parametrize(
    ("attribute", "operation", "value", "type_", "expected"),
    [
        ("s", "eq", "web", None, True),  # Case-insensitive.
        ("s", "ne", "web", None, False),
        ("a", "gt", "9", None, True),  # Compared as integers, unless a value contains a period.
        ("a", "gt", "9", "string", False),
        ("a", "lte", "10.0", None, True),
        ("a", "lt", "nine", "integer", True),  # Non-numeric values are compared as strings.
        ("v", "gt", "1.9", "version", True),
        ("v", "gt", "1.9", "number", False),
        ("missing", "eq", "x", None, False),
        ("missing", "ne", "x", None, True),
        ("missing", "lt", "1", None, False),
        ("missing", "gte", "1", None, False),
    ],
)
def test_attribute_expression_compares_by_type(
    attribute: str, operation: str, value: str, type_: str | None, expected: bool
) -> None:
    given = {"attribute": attribute, "operation": operation, "value": value} | ({"type": type_} if type_ else {})
    assert evaluate(expression(**given)) is expected


def test_defined_expression_is_false_if_value_is_given() -> None:
    assert evaluate(expression(attribute="a", operation="defined"))
    assert not evaluate(expression(attribute="a", operation="not_defined"))
    assert not evaluate(expression(attribute="a", operation="defined", value="10"))


def test_value_source_reads_parameters_and_meta_attributes() -> None:
    context = replace(CONTEXT, parameters={"p": "10"}, meta={"m": "9"})
    assert evaluate(expression(attribute="a", operation="eq", value="p", value_source="param"), context)
    assert evaluate(expression(attribute="b", operation="eq", value="m", value_source="meta"), context)
    assert not evaluate(expression(attribute="a", operation="eq", value="nothing", value_source="param"), context)


def test_boolean_op_combines_conditions() -> None:
    true, false = expression(attribute="a", operation="defined"), expression(attribute="x", operation="defined")
    assert (evaluate(true + false), evaluate(true + false, operator="or")) == (False, True)
    assert evaluate("")
    assert evaluate(f'<rule id="n" boolean-op="or">{false}{true}</rule>{true}')


@pytest.mark.parametrize(
    ("attributes", "inner", "expected"),
    [
        ('operation="gt" start="2005-01-20"', "", True),
        ('operation="gt" start="2005-01-20T12:00"', "", False),
        ('operation="lt" end="2005-01-20T12:00"', "", False),
        ('start="2005-01-20T12:00" end="2005-01-20T12:00"', "", True),
        ('start="2005-01-20"', '<duration hours="12"/>', True),
        ('start="2005-01-20"', '<duration hours="11"/>', False),
        ('start="someday"', "", False),
        ('operation="date_spec"', '<date_spec hours="12"/>', True),
    ],
)
def test_date_expression_compares_with_current_time(attributes: str, inner: str, expected: bool) -> None:
    assert evaluate(f"<date_expression {attributes}>{inner}</date_expression>") is expected


def test_date_expression_records_boundaries() -> None:
    context = RuleContext(NOON, ElementIdIndex(Element("cib")))
    evaluate('<date_expression start="2005-01-20T13:00" end="2005-01-20T14:00"/>', context.for_node({"a": "1"}))
    assert context.boundaries == [NOON + 3600, NOON + 7201]


def test_rsc_and_op_expressions_match_context() -> None:
    context = replace(CONTEXT, agent=("ocf", "heartbeat", "apache"), operation=("monitor", 10_000))
    assert evaluate('<rsc_expression class="ocf" type="apache"/>', context)
    assert not evaluate('<rsc_expression class="systemd"/>', context)
    assert evaluate('<op_expression name="monitor" interval="10s"/>', context)
    assert not evaluate('<op_expression name="start"/>', context)
    assert not evaluate('<rsc_expression class="ocf"/>')


def test_rule_reference_is_resolved_unless_circular() -> None:
    document = parse_xml(
        '<cib><rule id="one"><expression attribute="a" operation="defined"/></rule>'
        '<rule id="two"><rule id-ref="one"/></rule><rule id="loop"><rule id-ref="loop"/></rule></cib>'
    )
    context = replace(CONTEXT, references=ElementIdIndex(document))
    assert evaluate_rule(document.children[1], context)
    with pytest.raises(CibError, match="loop refers to itself"):
        evaluate_rule(document.children[2], context)


def test_dangling_rule_reference_is_false() -> None:
    assert not evaluate('<rule id-ref="nowhere"/>')


def test_regex_groups_expand_in_attribute_names() -> None:
    context = replace(CONTEXT, groups=("web-a", "a"))
    assert evaluate(expression(attribute="%1", operation="eq", value="10"), context)
    assert expand_groups("ping-%0-%9", context.groups) == "ping-web-a-"


@pytest.mark.parametrize("operation", ["not_defined", "ne"])
def test_attribute_expression_is_false_without_node(operation: str) -> None:
    value = {} if operation == "not_defined" else {"value": "x"}
    condition = expression(attribute="#uname", operation=operation, **value)
    without_node = replace(CONTEXT, attributes={})
    assert [evaluate(condition, context) for context in (without_node, replace(without_node, needs_node=True))] == [
        True,
        False,
    ]
    assert evaluate(condition, replace(CONTEXT, needs_node=True))
