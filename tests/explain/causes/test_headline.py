"""Tests that the first line of an explanation states the planned action and its cause."""

import pytest

from hasim.explain.causes.resource import explain_resource
from hasim.i18n import translate
from tests.explain.cib_builders import NOW, build_cluster, build_history, build_primitive

GROUP = f'<group id="g">{build_primitive("d")}{build_primitive("e")}</group>'
CLONE = f'<clone id="c">{build_primitive("d")}</clone>'
PROMOTABLE = '<meta_attributes id="cm"><nvpair id="cm1" name="promotable" value="true"/></meta_attributes>'
FAILED = build_history("d", ("monitor", 7))


@pytest.mark.parametrize(
    ("resources", "histories", "about", "plan", "reasons"),
    [
        pytest.param(
            build_primitive("d"),
            {"n1": FAILED, "n2": ""},
            "d",
            ("d", "restarts", ("n1",)),
            [translate("explain.recovers", "en", operation="monitor", nodes="n1", result="not running")],
            id="the restart is still to come",
        ),
        pytest.param(
            GROUP,
            {"n1": FAILED + build_history("e"), "n2": ""},
            "e",
            ("e", "restarts", ("n1",)),
            [
                translate("explain.failed", "en", operation="monitor", resource="d", nodes="n1", result="not running"),
                translate("dependency.after-member", "en", resource="e", other="d"),
            ],
            id="the failure is that of another resource",
        ),
        pytest.param(
            GROUP,
            {"n1": build_history("e"), "n2": ""},
            "e",
            ("e", "restarts", ("n1",)),
            [
                translate("restart.start", "en", resource="d", node="n1"),
                translate("dependency.after-member", "en", resource="e", other="d"),
            ],
            id="another resource starts first",
        ),
        pytest.param(
            build_primitive("d"),
            {"n1": ""},
            "d",
            ("d", "starts", ("n1",)),
            [translate("placement_reason.single_node", "en")],
            id="a single node",
        ),
        pytest.param(
            CLONE,
            {"n1": build_history("d"), "n2": ""},
            "c",
            ("d", "starts", ("n2",)),
            [translate("placement_reason.clone", "en")],
            id="one more instance of a clone",
        ),
    ],
)
def test_headline_states_planned_action_and_cause(
    resources: str, histories: dict[str, str], about: str, plan: tuple[object, ...], reasons: list[str]
) -> None:
    explanation = explain_resource(build_cluster(resources, histories), NOW, about)
    assert (explanation.subject, explanation.situation, explanation.targets) == plan
    (statement,) = explanation.headline
    assert statement.fields["nodes"] == explanation.targets[0]
    assert statement.fields["reason"] == translate("why.separator", "en").join(reasons)


def test_move_is_explained_by_ban_on_old_node() -> None:
    failures = {("n1", "fail-count-d#monitor_10000"): "1", ("n1", "last-failure-d#monitor_10000"): str(NOW)}
    cib = build_cluster(build_primitive("d"), {"n1": FAILED, "n2": ""}, {"migration-threshold": "1"}, failures)
    reason = translate("explain.failures", "en", resource="d", nodes="n1", count=1, threshold=1)
    expected = translate("situation.moves", "en", subject="d", before="n1", nodes="n2", reason=reason)
    assert explain_resource(cib, NOW, "d").cause == expected


def test_planned_promotion_is_explained() -> None:
    clone = CLONE.replace("<primitive", f"{PROMOTABLE}<primitive")
    cib = build_cluster(
        clone, {"n1": build_history("d"), "n2": build_history("d")}, attributes={("n2", "master-d"): "10"}
    )
    reason = translate("explain.no-promotion-score", "en", resource="d", nodes="n1", name="master-d")
    expected = translate("situation.promotes", "en", subject="d", nodes="n2", reason=reason)
    assert explain_resource(cib, NOW, "c").cause == expected


def test_planned_stop_of_clone_instance_is_explained() -> None:
    cib = build_cluster(
        CLONE, {"n1": build_history("d"), "n2": build_history("d")}, attributes={("n2", "standby"): "on"}
    )
    assert explain_resource(cib, NOW, "d:1").cause == "d will be stopped on n2: n2 is in standby."


def test_failed_stop_of_other_member_is_reported() -> None:
    stuck = build_history("d") + build_history("e", ("stop", 1))
    explanation = explain_resource(build_cluster(GROUP, {"n1": stuck, "n2": ""}, {"target-role": "Stopped"}), NOW, "d")
    assert "e failed to stop on n1" in explanation.cause
    assert explanation.cause.startswith("d needs to stop on n1, but the cluster cannot stop it")
