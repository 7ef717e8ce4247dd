"""Tests that the reason for an outcome is that of its decision, whatever happens later."""

from collections.abc import Callable

import pytest

from hasim import Cluster, Session
from hasim.lab.model.caption_answer import explain_caption
from tests.support import generate_seeds
from tests.support.stories import make_story, play

pytestmark = pytest.mark.slow

NODES = ["ash", "elm", "fir", "oak", "yew"]
WEB = "property stonith-enabled=false\nprimitive web ocf:pacemaker:Dummy op monitor interval=10s\n"
VIP = "primitive vip ocf:pacemaker:Dummy op monitor interval=10s\n"
HOME = f"{WEB}location home web 100: ash\n"
CLONE = f"{WEB}clone webs web meta clone-max=2\n"
PROMOTABLE = """property stonith-enabled=false
primitive web ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone webs web meta promotable=true clone-max=3
"""
Action = Callable[[Cluster], object]


def run(*lines: str) -> Action:
    def act(cluster: Cluster) -> None:
        for line in lines:
            assert cluster.run("oak", line).exit == 0
            cluster.settle()

    return act


def build(config: str, *actions: Action) -> Cluster:
    cluster = Cluster.from_config(config, nodes=NODES)
    for action in actions:
        action(cluster)
    return cluster


def kill(cluster: Cluster) -> None:
    cluster.kill("web", cluster.running()["web"][0])


def switch(node: str, *, on: bool) -> Action:
    return lambda cluster: cluster.power(node, on=on)


def stop_primary(cluster: Cluster) -> None:
    (node,) = (name for name in NODES if f"promoted on {name}" in cluster.why("web").cause)
    cluster.power(node, on=False)


def use_other_resource(cluster: Cluster) -> None:
    run("pcs resource create mail ocf:pacemaker:Dummy --disabled", "pcs constraint location mail prefers yew")(cluster)
    run("pcs resource enable mail")(cluster)
    cluster.kill("mail")
    cluster.cleanup("mail")


STANDBY, ONLINE = run("crm node standby ash"), run("crm node online ash")
OUTCOMES: dict[str, tuple[str, list[Action], str]] = {
    "restart": (f"{WEB}rsc_defaults migration-threshold=3", [kill], "fail count (1) was below"),
    "threshold": (f"{WEB}rsc_defaults migration-threshold=1", [kill], "reached its migration threshold on ash"),
    "expiry": (
        f"{WEB}rsc_defaults migration-threshold=2 failure-timeout=60",
        [kill, lambda cluster: cluster.wait(200), kill],
        "had expired",
    ),
    "standby": (WEB, [STANDBY], "had the same score on fir, oak, and yew"),
    "failback": (HOME, [STANDBY, ONLINE], "no stickiness"),
    "no failback": (f"{HOME}rsc_defaults resource-stickiness=200", [STANDBY, ONLINE], "stickiness keeps web"),
    "cleared move": (WEB, [run("crm resource move web fir", "crm resource clear web")], "has since been removed"),
    "partition": (WEB, [lambda cluster: cluster.partition(["ash"])], "had 4 of 5 votes"),
    "healed partition": (WEB, [lambda cluster: cluster.partition(["ash"]), Cluster.heal], "had 4 of 5 votes"),
    "return": (f"{WEB}rsc_defaults resource-stickiness=1", [STANDBY, ONLINE], "stickiness keeps web"),
    "regained quorum": (
        WEB,
        [*(switch(node, on=False) for node in ("ash", "elm", "fir")), switch("ash", on=True)],
        "had 3 of 5 votes",
    ),
    "disabled": (WEB, [run("crm resource stop web")], "stopped web on ash"),
    "ordering": (
        f"{WEB}{VIP}order first Mandatory: vip web\ncolocation together inf: web vip",
        [run("crm resource stop vip", "crm resource start vip")],
        "vip was enabled. web ",
    ),
    "clone restart": (CLONE, [kill], "restarted web on ash"),
    "clone ban": (f"{WEB}clone webs web\nlocation never webs -inf: yew", [run("crm resource ban webs ash")], "bans"),
    "clone partition": (
        f"{WEB}clone webs web\nlocation never webs -inf: yew",
        [lambda cluster: cluster.partition(["ash"])],
        "had only 1 of 5 votes",
    ),
    "promotion": (PROMOTABLE, [stop_primary], "broke the tie"),
}
"""The configuration, the actions, and words of the reason. None of them puts web on yew."""
BYSTANDERS: dict[str, list[Action]] = {
    "attribute": [run("crm_attribute --node yew --name rack --update 7")],
    "idle standby": [run("crm node standby yew"), run("crm node online yew")],
    "wait": [lambda cluster: cluster.wait(1000)],
    "query": [run("crm status", "crm_simulate -sL")],
    "other resource": [use_other_resource],
}


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("name", OUTCOMES)
def test_reason_survives_harmless_actions(name: str) -> None:
    config, actions, words = OUTCOMES[name]
    cluster = build(config, *actions)
    reason = cluster.why("web").cause
    assert words in reason
    for bystander, steps in BYSTANDERS.items():
        later = cluster.fork()
        for step in steps:
            step(later)
            assert later.why("web").cause == reason, bystander


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", generate_seeds(30))
def test_reason_of_random_story_survives_harmless_actions(seed: int) -> None:
    story = make_story(seed)
    cluster, _ = play(story)
    before = {name: cluster.why(name) for name in cluster.running()}
    for line in ("crm_attribute --name rack --update 7 --node ash", "crm status", "sleep 600"):
        cluster.run("ash", line)
        cluster.settle()
        for name, explanation in before.items():
            assert cluster.why(name).cause == explanation.cause, (story, line)


@pytest.mark.parametrize("actions", [[STANDBY], [run("crm resource move web fir")], [run("crm resource ban web ash")]])
def test_stickiness_is_not_blamed_for_a_forced_move(actions: list[Action]) -> None:
    assert "stickiness" not in build(WEB, *actions).why("web").cause


def test_avoided_role_is_named() -> None:
    cluster = Cluster.from_config(f"{PROMOTABLE}{VIP}colocation apart -100: vip webs:Promoted", nodes=NODES[:2])
    assert "web is promoted there" in cluster.why("vip").cause


def test_rejected_login_comes_before_the_timeout() -> None:
    session = Session("tutorial")
    start = len(session.history)
    parameters = 'ip=192.168.0.250 username=apc password=acp pcmk_host_map="node1:1;node2:2"'
    session.run("node1", f"crm configure primitive pdu stonith:fence_apc params {parameters}")
    session.settle()
    first = session.why("pdu").headline[0]
    assert (first.key, first.fields) == ("hidden_cause.login", {"device": "pdu"})
    answer = explain_caption(session, range(start, len(session.history)), "en").text
    assert "rejects the username or password" in answer
    assert "did not complete" not in answer


@pytest.mark.parametrize(("lang", "word"), [("en", "stickiness"), ("ja", "スティッキネス")])
def test_reason_to_stay_is_named_after_unmove(lang: str, word: str) -> None:
    session = Session("tutorial", lang=lang)
    session.move("web", "node2", force=True)
    session.unmove("web")
    for name in ("web", "vip", "httpd"):
        assert word in session.why(name).summary


def test_promotion_is_explained_by_the_transition_that_planned_it() -> None:
    lines = [
        "property stonith-enabled=false",
        "primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s",
        "clone dbs db meta promotable=true",
        "primitive app ocf:pacemaker:Dummy",
        "colocation together inf: app dbs:Promoted",
        "location home app 50: node1",
    ]
    session = Session("two-servers", configure="\n".join(lines))
    session.standby("node1")
    session.online("node1")
    assert session.running()["app"] == ["node1"]
    summary = session.why("dbs").summary
    assert "promoted db on node1" in summary
    assert "constraint home" in summary
    assert "promotion score" not in summary
