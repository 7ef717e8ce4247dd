"""Tests that an explanation does not state the cluster's view as a fact where the machines differ from it."""

import pytest

from hasim import Session
from hasim.i18n import translate
from tests.support.input_strategies import start_session

SETTLE: dict[str, object] = {"settle": True}


def play(world: str, *inputs: dict[str, object]) -> Session:
    return apply(start_session(world), SETTLE, *inputs)


def apply(session: Session, *inputs: dict[str, object]) -> Session:
    for data in inputs:
        session.apply(data)
    return session


def describe(session: Session, name: str) -> str:
    explanation = session.why(name)
    return " ".join([explanation.cause, *explanation.details])


@pytest.mark.parametrize("nodes", [["node1"], ["node1", "node2"]])
def test_booting_node_is_not_called_powered_off(nodes: list[str]) -> None:
    session = play("tutorial 2.1", *({"fault": "power-off", "node": node} for node in nodes), SETTLE)
    assert "powered off" in describe(session, "node1")
    apply(session, *({"fault": "power-on", "node": node} for node in nodes), {"wait": 1})
    assert "still booting" in describe(session, "node1")
    assert "power" not in str(session.why("node1"))


def test_undetected_reboot_is_not_called_powered_off() -> None:
    session = play("tutorial 2.1", *({"fault": kind, "node": "node1"} for kind in ("power-off", "power-on")))
    assert "node1 is rebooting" in describe(session, "vip")


@pytest.mark.slow
def test_resource_on_a_dead_node_does_not_need_to_stop() -> None:
    off = [{"fault": "power-off", "node": node} for node in ("node2", "node3")]
    session = play("fenced 2.1", *off, {"wait": 12})
    assert "node3 is UNCLEAN" in describe(session, "two")
    assert "needs to stop" not in describe(session, "two")


@pytest.mark.slow
def test_ping_in_another_partition_is_not_called_stopped() -> None:
    cut, down = {"fault": "cut", "between": ["node1", "node2"]}, {"fault": "host-down", "host": "192.168.0.1"}
    session = play("tutorial 1.1", cut, SETTLE, down, SETTLE)
    assert session.running()["ping"] == ["node1", "node2"]
    assert "ping is not running" not in describe(session, "vip")
    assert "node1 cannot reach 192.168.0.1" in describe(session, "vip")


@pytest.mark.slow
def test_lost_instance_is_only_reported_as_active() -> None:
    maintenance = {"at": "node1", "run": "crm configure property maintenance-mode=true"}
    session = play("rich 2.1", maintenance, SETTLE, {"fault": "power-off", "node": "node3"})
    assert describe(session, "state").startswith("The cluster reports state as active on node2 and node3")


@pytest.mark.slow
def test_resource_that_is_being_probed_is_not_said_to_start() -> None:
    session = play("four 2.1", {"at": "node3", "run": "crm resource refresh"}, {"wait": 1})
    assert session.why("ping").situation == "starts.unconfirmed"


@pytest.mark.slow
def test_disabled_fencing_is_not_blamed_if_the_partition_could_not_fence() -> None:
    unplug = [{"fault": "unplug", "node": node} for node in ("node1", "node2")]
    session = play("rich 2.1", *unplug, SETTLE, {"at": "node1", "run": "systemctl start httpd"})
    explanation = session.why("web", seen_from="node3")
    assert explanation.actual_state == translate("actual_state.elsewhere", "en", nodes="node1")


def test_node_without_an_instance_has_no_promotion_score_to_blame() -> None:
    keys = play("fenced 2.1").why("two").cause_keys
    assert "no-instance" in keys
    assert "excluded" not in keys


def test_clone_without_quorum_is_not_said_to_have_all_of_its_instances() -> None:
    session = play("rich 2.1", *({"fault": "power-off", "node": node} for node in ("node2", "node3")), SETTLE)
    assert "limit" not in session.why("spread").cause_keys


@pytest.mark.slow
def test_running_instance_is_not_said_to_wait_for_fencing() -> None:
    session = play("fenced 2.1", {"fault": "power-off", "node": "node1"})
    while session.why("state").situation != "waiting":
        assert session.time < 200
        session.wait(1)
    assert "node3" in session.running()["state"]
    assert "cannot start on node2 yet" in describe(session, "state")


def test_clone_does_not_move_to_a_node_on_which_it_stays() -> None:
    session = play("fenced 2.1", {"at": "node3", "run": "crm node standby"}, {"wait": 0.1})
    assert describe(session, "state").startswith("state will move from node3 to node2:")


@pytest.mark.slow
def test_instance_on_a_node_that_cannot_be_fenced_is_not_said_to_stop() -> None:
    freeze = {"at": "node1", "run": "crm configure property no-quorum-policy=freeze"}
    off: list[dict[str, object]] = [{"fault": "power-off", "node": node} for node in ("node2", "node3")]
    session = play("fenced 2.1", freeze, SETTLE, *off, {"wait": 12})
    assert "will be stopped" not in describe(session, "spreads")
    assert "cannot be fenced without quorum" in describe(session, "spreads")
