"""Tests for the targets, rules, and scores of location constraints."""

import pytest

from hasim.core.cib.score import INFINITY
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.unpack.location import unpack_location
from hasim.core.scheduler.version_policy import PACEMAKER_2_1, PACEMAKER_3_0
from tests.support.scheduler_inputs import NOW, assign_resources, cib, collective, get_final_scores, primitive

TAGS = '<tags><tag id="t"><obj_ref id="a"/><obj_ref id="b"/><obj_ref id="a"/><obj_ref id="nothing"/></tag></tags>'


def compute_scores(*constraints: str, **more: object) -> dict[str, dict[str, int]]:
    resources = primitive("a") + primitive("b") + '<template id="tp" class="ocf" provider="p" type="D"/>'
    resources += '<primitive id="x" template="tp"/>'
    document = cib(resources, "".join(constraints), extra=TAGS, **more)  # type: ignore[arg-type]
    cluster = assign_resources(document)
    return {name: get_final_scores(cluster, name) for name in ("a", "b", "x")}


def rule(conditions: str, **attributes: str) -> str:
    text = " ".join(f'{name.replace("_", "-")}="{value}"' for name, value in attributes.items())
    return f'<rsc_location id="l" rsc="a"><rule id="r" {text}>{conditions}</rule></rsc_location>'


AT_N1 = '<expression id="e" attribute="#uname" operation="eq" value="n1"/>'
NONE = {"n1": 0, "n2": 0}
FIVE = {"n1": 5, "n2": 0}


@pytest.mark.parametrize(
    ("target", "expected"),
    [
        ('rsc="a"', "a"),
        ('rsc="t"', "ab"),
        ('rsc="tp"', "x"),
        ('rsc-pattern="^[ab]$"', "ab"),
        ('rsc-pattern="!^[ab]$"', "x"),
        ('rsc-pattern="("', ""),
        ('rsc="nothing"', ""),
    ],
)
def test_constraint_selects_by_id_tag_template_or_pattern(target: str, expected: str) -> None:
    found = compute_scores(f'<rsc_location id="l" {target} node="n1" score="5"/>')
    assert {name for name, scores in found.items() if scores == FIVE} == set(expected)


def test_resource_set_score_overrides_constraint_score() -> None:
    sets = '<resource_set id="s" score="7"><resource_ref id="a"/></resource_set>'
    sets += '<resource_set id="s2"><resource_ref id="t"/></resource_set>'
    found = compute_scores(f'<rsc_location id="l" node="n1" score="5">{sets}</rsc_location>')
    assert (found["a"], found["b"]) == ({"n1": 12, "n2": 0}, FIVE)


def test_unknown_node_name_and_node_id_are_ignored() -> None:
    unknown = '<rsc_location id="l" rsc="a" node="n7" score="5"/><rsc_location id="m" rsc="a" node="1" score="5"/>'
    assert compute_scores(unknown)["a"] == NONE


def test_rule_scores_matching_nodes() -> None:
    assert compute_scores(rule(AT_N1, score="5"))["a"] == FIVE


def test_not_defined_rule_bans_node_without_attribute() -> None:
    condition = '<expression id="e" attribute="ping" operation="lt" value="1"/>'
    or_missing = '<expression id="f" attribute="ping" operation="not_defined"/>'
    given = {"n1": {"ping": "100"}}
    found = compute_scores(rule(condition + or_missing, score="-INFINITY", boolean_op="or"), attributes=given)
    assert found["a"] == {"n1": 0, "n2": -INFINITY}


def test_score_attribute_provides_score() -> None:
    given = {"n1": {"like": "5"}, "n2": {"like": "much"}}
    assert compute_scores(rule("", score_attribute="like"), attributes=given)["a"] == FIVE


def test_pattern_submatch_is_expanded_in_score_attribute() -> None:
    pattern = '<rsc_location id="l" rsc-pattern="^(a|b)$"><rule id="r" score-attribute="like-%1"/></rsc_location>'
    found = compute_scores(pattern, attributes={"n1": {"like-b": "5"}})
    assert (found["a"], found["b"]) == (NONE, FIVE)


def test_multiple_rules_apply_independently() -> None:
    second = '<rule id="r2" score="2"><expression id="f" attribute="#uname" operation="eq" value="n2"/></rule>'
    constraint = rule(AT_N1, score="5").replace("</rsc_location>", second + "</rsc_location>")
    assert compute_scores(constraint)["a"] == {"n1": 5, "n2": 2}


@pytest.mark.parametrize(("end", "expected"), [("1999-01-01", NONE), ("2999-01-01", FIVE)])
def test_constraint_applies_only_during_lifetime(end: str, expected: dict[str, int]) -> None:
    lifetime = f'<lifetime><rule id="r"><date_expression id="d" operation="lt" end="{end}"/></rule></lifetime>'
    assert (
        compute_scores(f'<rsc_location id="l" rsc="a" node="n1" score="5">{lifetime}</rsc_location>')["a"] == expected
    )


def test_role_constraint_applies_only_to_that_role() -> None:
    constraint = '<rsc_location id="l" rsc="a" node="n1" score="5" role="{}"/>'
    assert compute_scores(constraint.format("Started"))["a"] == FIVE
    assert compute_scores(constraint.format("Promoted"))["a"] == NONE


def test_group_score_applies_only_to_first_member() -> None:
    group = collective("group", "g", primitive("a"), primitive("b"))
    location = '<rsc_location id="l" rsc="g" node="n1" score="5"/>'
    cluster = assign_resources(cib(group, location))
    assert get_final_scores(cluster, "a", "pcmk__group_assign") == FIVE
    assert get_final_scores(cluster, "b", "pcmk__group_assign") == NONE


def test_cause_names_constraint_and_rule() -> None:
    cluster = assign_resources(cib(primitive("a"), rule(AT_N1, score="5")))
    (cause,) = next(record.causes for record in cluster.records if record.node == "n1")
    assert (cause.id, cause.rule, cause.score) == ("l", "r", 5)


@pytest.mark.parametrize(
    ("attributes", "old", "scores"),
    [
        ({"score_attribute": "rank"}, False, []),
        ({"score_attribute": "rank"}, True, [-INFINITY, -INFINITY]),  # A missing attribute bans the node.
        ({"score": "5", "boolean_op": "or"}, False, [5, 5]),
        ({"score": "5", "boolean_op": "or"}, True, [5, -INFINITY]),  # Includes the node's own score, and n2 is offline.
        ({"score": "5"}, True, [5, 5]),
    ],
)
def test_rule_scores_depend_on_version(attributes: dict[str, str], old: bool, scores: list[int]) -> None:
    everywhere = '<expression id="e" attribute="#uname" operation="defined"/>'
    document = cib(primitive("a"), rule(everywhere, **attributes), offline=["n2"])
    cluster = unpack_cluster(document, NOW, policy=PACEMAKER_2_1 if old else PACEMAKER_3_0)
    unpack_location(cluster, document.constraints.children[0])
    assert [entry.score for location in cluster.locations for entry in location.entries] == scores
