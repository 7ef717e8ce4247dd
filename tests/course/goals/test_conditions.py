"""Tests for the conditions that define goals in data files."""

import tomllib
from functools import cache

import pytest

from hasim import Session
from hasim.course import ExerciseError
from hasim.course.activities.factory import build_task
from hasim.course.authoring.schema import compile_activity
from hasim.course.goals.conditions import ConditionChecker, ConditionResult
from hasim.course.goals.values import matches_value
from hasim.i18n import translate

CONFIGURATION = """
primitive a ocf:pacemaker:Dummy params fake=x op monitor interval=1min timeout=20 meta failure-timeout=3600
primitive b ocf:pacemaker:Dummy utilization cpu=2
primitive c ocf:pacemaker:Dummy
primitive db ocf:pacemaker:Stateful op monitor interval=10 role=Promoted op monitor interval=11 role=Unpromoted
group pair a b meta migration-threshold=5
clone copies db meta promotable=true notify=yes
location home pair 50: node2
location db-home copies rule $role=Promoted 100: #uname eq node1
colocation follow inf: c copies:Promoted
order chain Mandatory: copies:promote c:start pair:start
rsc_defaults resource-stickiness=10
op_defaults timeout=90
property stonith-enabled=no
"""
# The name of a cluster, a condition that it meets, a similar one that it does not, and the explanation for that.
CASES = [
    ("own", 'runs = {resource="pair", on="node2"}', 'runs = {resource="pair", on="node1"}', "a is running on node2."),
    ("own", 'runs = {resource="db", on="all"}', 'runs = {resource="db", on="nowhere"}', "on node1 and node2"),
    ("own", 'runs = {resource="db", on="node1", role="Master"}', 'runs = {resource="c", role="Promoted"}', "any node"),
    ("own", 'runs = {resource="a", apart_from="c"}', 'runs = {resource="a", same_node_as="c"}', "apart from c"),
    ("own", 'not.resource = "x"', 'not.runs = "x"', "There is no resource x."),
    ("own", 'resource = {agent="ocf:pacemaker:Stateful"}', 'resource = {id="a", agent="systemd:a"}', "not systemd:a"),
    ("own", 'resource = {id="a", parameters.fake="x"}', 'resource = {id="pair", parameters.fake="x"}', "of b is not"),
    (
        "own",
        'resource = {id="a", meta={migration-threshold=5, failure-timeout="1h", resource-stickiness=10}}',
        'resource = {id="b", meta.migration-threshold=3}',
        "migration-threshold of b is 5, not 3.",
    ),
    (
        "own",
        'resource = {id="a", operations={monitor.interval="60s", start.timeout=90}}',
        'resource = {id="c", operations.monitor={}}',
        "c has no recurring monitor",
    ),
    (
        "own",
        'resource = {id="db", promotable=true, meta.notify=true, operations.monitor.role="Unpromoted"}',
        'resource = {id="b", utilization.cpu=2, clone=true}',
        "b is not cloned.",
    ),
    ("own", 'group = ["a", "b"]', 'group = {id="pair", members=["b", "a"]}', "in order: a, b."),
    ("own", 'location = {resource="b", on="node2", score.min=1}', 'location = {resource="a", score="inf"}', "of 50"),
    (
        "own",
        'colocation = {resource="c", primary="db", primary_role="Promoted"}',
        'colocation = {resource="db", primary="c"}',
        "No colocation constraint",
    ),
    ("own", 'order = {first="c", then="a"}', 'order = {first="db", then="c"}', "is promote, not start"),
    ("own", 'order = {first="db", then="c", first_action="promote"}', 'order = {first="a", then="c"}', "No ordering"),
    ("own", "property.maintenance-mode = false", "property.stonith-enabled = true", "is no, not true"),
    ("own", "resource_defaults.resource-stickiness = 10", 'operation_defaults.timeout = ""', "is 90."),
    ("own", 'any = [{runs="x"}, {runs="a"}]', 'all = [{runs="a"}, {runs="x"}]', "no resource x"),
    ("web", 'cli_constraint = "prefer"', 'not.cli_constraint = "any"', "cli-prefer-web"),
    ("web", 'fail_count = {resource="httpd", on="node1", count=1}', 'fail_count = {resource="web", count=0}', "is 1."),
    ("web", 'node = {name="node2", attributes.rack=7}', 'node.state = "standby"', "node1 is online"),
    ("web", "quorum.total_votes = 2", "quorum.quorate = false", "node1 has quorum"),
    ("web", 'unit = "pacemaker"', 'unit = {name="httpd", enabled=true}', "does not start at boot"),
    ("web", 'not.blocked = ["80/tcp"]', 'blocked = ["25/tcp"]', "node1 does not block 25/tcp"),
    ("web", 'package = "pacemaker"', 'package = "nginx"', "not installed on node1"),
    ("web", 'probe = {run="hostname", output="^node"}', 'probe = "hostname | grep 1"', "On node2"),
    ("web", 'served.by = "node1"', 'served = "192.168.0.77"', "does not get the page"),
    ("web", 'ran = "pkill"', 'ran = {pattern="pkill", on="node2"}', "None of your commands"),
    ("web", "downtime = 600", "downtime = 0", "was down for"),
    ("web", 'powered = "all"', 'any = [{fenced="node1"}, {rebooted="node1"}]', "has not been fenced"),
    (
        "web",
        'after = {inputs=[{fault="power-off", node="node1"}], served.by="node2"}',
        'can_be_fenced = "node1"',
        "kept running",
    ),
]


@cache
def build_session(name: str) -> Session:
    if name == "own":
        return Session("two-servers", configure=CONFIGURATION)
    session = Session("tutorial")
    for line in (
        "pkill -9 httpd",
        "crm configure location cli-prefer-web web inf: node1",
        "crm_attribute -N node2 -n rack -v 7",
    ):
        session.run("node1", line)
        session.settle()
    return session


def validate_condition(condition: dict[str, object]) -> None:
    compile_activity("test/step", {"text": "", "goals": condition, "solution": ""})


def evaluate(session: Session, text: str, lang: str = "en") -> ConditionResult:
    validate_condition(condition := tomllib.loads(text))
    return ConditionChecker(session, lang).evaluate(condition)


@pytest.mark.exhaustive(sample=10)
@pytest.mark.parametrize(("cluster", "met", "unmet", "explanation"), CASES, ids=[case[1] for case in CASES])
def test_condition_tests_state_and_explains_it(cluster: str, met: str, unmet: str, explanation: str) -> None:
    session = build_session(cluster)
    finding = evaluate(session, met, "ja")
    assert finding.met, finding.text
    assert not finding.text.isascii()
    finding = evaluate(session, unmet)
    assert not finding.met
    assert explanation in finding.text


@pytest.mark.parametrize(
    ("statements", "met"),
    [
        ("group front app proxy\norder o Mandatory: db front", [True, True, True]),
        ("group stack db app proxy", [True, True, True]),
        ("order o Mandatory: db app proxy\ncolocation c inf: db app proxy", [True, True, True]),
        ("order o Mandatory: db ( app proxy )\ncolocation c inf: ( proxy db ) app", [True, False, True]),
        ("order o Mandatory: ( db app ) proxy\ncolocation c inf: ( proxy app ) db", [False, True, False]),
        ("group front proxy app\norder o Mandatory: front db", [False, False, False]),
    ],
)
def test_group_or_resource_set_orders_and_colocates(statements: str, met: list[bool]) -> None:
    primitives = "".join(f"primitive {name} ocf:pacemaker:Dummy\n" for name in ("db", "app", "proxy"))
    session = Session("two-servers", configure=f"property stonith-enabled=no\n{primitives}{statements}")
    session.settle()
    goals = [f'order = {{first="{first}", then="{then}"}}' for first, then in (("db", "app"), ("app", "proxy"))]
    goals.append('colocation = {resource="proxy", primary="app"}')
    assert [evaluate(session, goal).met for goal in goals] == met


@pytest.mark.parametrize(
    ("expected", "accepted", "rejected"),
    [
        (True, ["yes", "1", "On"], ["no", "", "2"]),
        ("1h", ["3600", "60min", "PT1H"], ["35min", "1", ""]),
        ("inf", ["INFINITY", "+INFINITY", "1000000"], ["-INFINITY", "100"]),
        ({"min": 1, "max": "1min"}, ["1", "60s"], ["0", "61", "x", ""]),
        (["Promoted", ""], ["Master", ""], ["Started"]),
        ("192.168.0.1", ["192.168.0.1"], ["192.168.0.10"]),
    ],
)
def test_equivalent_spellings_match(expected: object, accepted: list[str], rejected: list[str]) -> None:
    assert [text for text in accepted + rejected if matches_value(text, expected)] == accepted


@pytest.mark.parametrize(
    "text", ["", "run = 1", "runs.node = 1", "not.runs = {}", "any = [{x=1}]", "after.inputs = []"]
)
def test_invalid_condition_is_an_error(text: str) -> None:
    with pytest.raises(ExerciseError):
        validate_condition(tomllib.loads(text))


def test_negation_is_unmet_without_a_cluster() -> None:
    finding = evaluate(Session("bare"), 'not.cli_constraint = "any"')
    assert not finding.met
    assert "No node" in finding.text


def test_step_ignores_commands_before_it_began() -> None:
    step, session = build_task("test/kill", {"text": "Kill it.", "goals": {"ran": "pkill"}}), build_session("web")
    assert step.evaluate(session).done
    assert not step.evaluate_since(session, since=1).done


@pytest.mark.parametrize(
    ("condition", "name", "key"),
    [
        ('meta.fake="x"', "fake", "condition.set_as_parameter"),
        ('parameters.failure-timeout="1h"', "failure-timeout", "condition.set_as_meta"),
        ('meta.other="x"', "other", "condition.unset"),
    ],
)
def test_parameter_and_meta_attribute_are_told_apart(condition: str, name: str, key: str) -> None:
    finding = evaluate(build_session("own"), f'resource = {{id="a", {condition}}}')
    assert not finding.met
    subject = translate("condition.of", "en", name=name, owner="a")
    assert translate(key, "en", subject=subject) in finding.text


@pytest.mark.parametrize(
    ("fault", "text"),
    [
        ({"fault": "cut", "between": ["node1", "node2"]}, translate("condition.node_apart", "en", node="node2")),
        (
            {"fault": "power-off", "node": "node2"},
            translate("condition.node_state", "en", node="node2", state="offline"),
        ),
    ],
)
def test_node_in_another_cluster_is_not_called_offline(fault: dict[str, object], text: str) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    for line in ({"settle": True}, fault, {"settle": True}):
        session.apply(line)
    finding = ConditionChecker(session, "en").evaluate({"node": {"state": "online"}})
    assert not finding.met
    assert finding.text.startswith(text)


@pytest.mark.parametrize(
    ("condition", "text"),
    [
        ('not.colocation = {resource="c", primary="db"}', "The constraint follow makes c follow db (score INFINITY)."),
        ('not.order = {first="c", then="a"}', "The constraint chain puts c before a."),
    ],
)
def test_unwanted_constraint_is_described(condition: str, text: str) -> None:
    assert evaluate(build_session("own"), condition)[:2] == (False, text)


@pytest.mark.slow
def test_trial_within_a_trial_is_mentioned_once() -> None:
    finding = evaluate(build_session("web"), 'after = {inputs="true", can_be_fenced="node1"}')
    assert finding.text.count("on a copy") == 1


def test_property_is_read_under_its_newer_name() -> None:
    session = Session("two-servers", dialect="3.0")
    session.run("node1", "crm_attribute --name fencing-enabled --update false")
    finding = evaluate(session, "property.stonith-enabled = true")
    assert not finding.met
    assert "fencing-enabled is false" in finding.text
    assert evaluate(session, "property.stonith-enabled = false").met
