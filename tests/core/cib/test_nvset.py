"""Tests for the precedence of name-value sets."""

from hasim.core.cib import Element, parse_xml
from hasim.core.cib.ids import ElementIdIndex
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.rule import RuleContext


def unpack(blocks: str, first: str = "", **given: str) -> dict[str, str]:
    root = parse_xml(f"<x>{blocks}</x>")
    return unpack_nvpairs(root, "set", RuleContext(0, ElementIdIndex(root)), into=dict(given), first=first)


def format_set(id: str, pairs: dict[str, str], extra: str = "", inner: str = "") -> str:
    text = "".join(f'<nvpair id="{id}-{name}" name="{name}" value="{value}"/>' for name, value in pairs.items())
    return f'<set id="{id}" {extra}>{inner}{text}</set>'


def test_set_with_higher_score_wins() -> None:
    assert unpack(format_set("a", {"n": "1"}, 'score="5"') + format_set("b", {"n": "2"}, 'score="9"')) == {"n": "2"}


def test_later_set_wins_on_equal_scores() -> None:
    assert unpack(format_set("a", {"n": "1", "m": "1"}) + format_set("b", {"n": "2"})) == {"n": "2", "m": "1"}


def test_set_named_first_takes_precedence_over_scores() -> None:
    blocks = format_set("a", {"n": "1"}) + format_set("b", {"n": "2"}, 'score="INFINITY"')
    assert unpack(blocks, first="a") == {"n": "1"}


def test_set_with_false_rule_is_ignored() -> None:
    never = '<rule id="r"><date_expression operation="lt" end="1960-01-01"/></rule>'
    assert unpack(format_set("a", {"n": "1"}) + format_set("b", {"n": "2"}, inner=never)) == {"n": "1"}


def test_existing_values_are_not_overwritten() -> None:
    assert unpack(format_set("a", {"n": "1", "m": "2"}), n="0") == {"n": "0", "m": "2"}


def test_default_keyword_removes_value() -> None:
    assert unpack(format_set("a", {"n": "1"}, 'score="2"') + format_set("b", {"n": "#default"}, 'score="1"')) == {}


def test_id_refs_are_resolved_for_sets_and_pairs() -> None:
    target = format_set("a", {"n": "1"})
    root = parse_xml(f'<x><all>{target}</all><y><set id-ref="a"/><set id="c"><nvpair id-ref="a-n"/></set></y></x>')
    context = RuleContext(0, ElementIdIndex(root))
    y = root.first("y")
    assert y is not None
    assert unpack_nvpairs(y, "set", context) == {"n": "1"}
    dangling = Element("y", {}, (Element("set", {"id-ref": "nowhere"}),))
    assert unpack_nvpairs(dangling, "set", context) == {}
