"""Tests that the first line of an explanation states the planned action and its cause."""

from __future__ import annotations

import pytest

from hasim.explain.causes.resource import explain_resource
from tests.explain.cib_builders import NOW, build_cluster, build_history, build_primitive

GROUP = f'<group id="g">{build_primitive("d")}{build_primitive("e")}</group>'
CLONE = f'<clone id="c">{build_primitive("d")}</clone>'
PROMOTABLE = '<meta_attributes id="cm"><nvpair id="cm1" name="promotable" value="true"/></meta_attributes>'
FAILED = build_history("d", ("monitor", 7))


@pytest.mark.parametrize(
    ("resources", "histories", "about", "cause"),
    [
        pytest.param(
            build_primitive("d"),
            {"n1": FAILED, "n2": ""},
            "d",
            "d will be restarted on n1: its monitor operation failed on n1 (not running).",
            id="the restart is still to come",
        ),
        pytest.param(
            GROUP,
            {"n1": FAILED + build_history("e"), "n2": ""},
            "e",
            "e will be restarted on n1: the monitor operation of d failed on n1 (not running); e starts only after d.",
            id="the failure is that of another resource",
        ),
        pytest.param(
            GROUP,
            {"n1": build_history("e"), "n2": ""},
            "e",
            "e will be restarted on n1: d has to start on n1; e starts only after d.",
            id="another resource starts first",
        ),
        pytest.param(
            build_primitive("d"), {"n1": ""}, "d", "d will start on n1: there is no other node.", id="a single node"
        ),
        pytest.param(
            CLONE,
            {"n1": build_history("d"), "n2": ""},
            "c",
            "d will start on n2: it is a clone with an instance on every node.",
            id="one more instance of a clone",
        ),
    ],
)
def test_headline_states_planned_action_and_cause(
    resources: str, histories: dict[str, str], about: str, cause: str
) -> None:
    assert explain_resource(build_cluster(resources, histories), NOW, about).cause == cause


def test_move_is_explained_by_ban_on_old_node() -> None:
    failures = {("n1", "fail-count-d#monitor_10000"): "1", ("n1", "last-failure-d#monitor_10000"): str(NOW)}
    cib = build_cluster(build_primitive("d"), {"n1": FAILED, "n2": ""}, {"migration-threshold": "1"}, failures)
    cause = "d will move from n1 to n2: d reached its migration threshold on n1 (fail count 1, migration-threshold 1)."
    assert explain_resource(cib, NOW, "d").cause == cause


def test_planned_promotion_is_explained() -> None:
    clone = CLONE.replace("<primitive", f"{PROMOTABLE}<primitive")
    cib = build_cluster(
        clone, {"n1": build_history("d"), "n2": build_history("d")}, attributes={("n2", "master-d"): "10"}
    )
    assert (
        explain_resource(cib, NOW, "c").cause
        == "d will be promoted on n2: the agent of d has not set a promotion score on n1 (master-d)."
    )


def test_planned_stop_of_clone_instance_is_explained() -> None:
    cib = build_cluster(
        CLONE, {"n1": build_history("d"), "n2": build_history("d")}, attributes={("n2", "standby"): "on"}
    )
    assert explain_resource(cib, NOW, "d:1").cause == "d will be stopped on n2: n2 is in standby."


def test_failed_stop_of_other_member_is_reported() -> None:
    stuck = build_history("d") + build_history("e", ("stop", 1))
    explanation = explain_resource(build_cluster(GROUP, {"n1": stuck, "n2": ""}, {"target-role": "Stopped"}), NOW, "d")
    assert "the stop operation of e failed on n1" in explanation.cause
    assert explanation.cause.startswith("d needs to stop on n1, but the cluster cannot stop it")
