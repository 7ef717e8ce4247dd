"""What an event makes of each service, and how long users wait."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import replace

import pytest

from hasim import Session
from hasim.analysis.fault_injection import Outcome, Verdict, attempt
from hasim.analysis.faults import Event, daemons, faults, small_faults, steps
from hasim.analysis.livelock import PATIENCE, Circle
from hasim.analysis.state_key import essence
from hasim.importers import take
from hasim.pacemaker.services import Kind, Watcher, services
from hasim.pacemaker.settle import LIMIT
from hasim.pacemaker.world import Stage, World
from hasim.session.inputs import Input
from hasim.session.steps import play
from tests.analysis.configurations import DATA

FENCED_WITHOUT_QUORUM = """\
node 1: node1
node 2: node2
primitive vip IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10s
primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc pcmk_host_map="node1:1;node2:2"
property stonith-enabled=true no-quorum-policy=ignore
"""
PROMOTED = """\
node 1: a
node 2: b
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Master op monitor interval=11s role=Slave
ms ms-db db
property stonith-enabled=false no-quorum-policy=ignore
"""


def world_of(text: str = "") -> World:
    session = take(text).session() if text else Session("tutorial")
    session.wait(60)
    session.settle()
    return session.world


@pytest.fixture(scope="module")
def world() -> World:
    return world_of()


def outcome(world: World, event: Event) -> Outcome:
    trial = attempt(world, event, services(world))
    assert trial is not None
    return trial.outcomes[0]


def test_a_service_is_what_users_have(world: World) -> None:
    assert [(each.name, [part.id for part in each.parts]) for each in services(world)] == [("web", ["vip", "httpd"])]


def test_users_wait_until_the_other_node_serves(world: World) -> None:
    found = outcome(world, Event("power-off", "node1"))
    assert (found.verdict, found.nodes) == (Verdict.MOVES, ("node2",))
    session = Session("tutorial")
    session.wait(60)
    session.settle()
    session.fault("power-off", node="node1")
    session.settle()
    seen = float(session.downtime()["seconds"].iloc[0])
    assert found.waited is not None
    assert abs(found.waited - seen) <= 1


def test_a_resource_that_fails_to_its_threshold_moves(world: World) -> None:
    assert outcome(world, Event("fails", "node1", "httpd")).verdict is Verdict.BACK
    assert outcome(world, Event("fails", "node1", "httpd", 3)).verdict is Verdict.MOVES


def test_what_cannot_happen_is_not_tried(world: World) -> None:
    assert attempt(world, Event("fails", "node2", "httpd"), services(world)) is None
    assert attempt(world, Event("killed", "node1", "nothing"), services(world)) is None


def test_data_that_two_machines_write_is_told_apart_from_an_address(world: World) -> None:
    assert outcome(world, Event("cut", "node1", "node2")).kind is Kind.ADDRESS
    disks = world_of(DATA)
    assert outcome(disks, Event("cut", "a", "b")).kind is Kind.DATA
    # Nobody reaches the one without a cable, but its disk does.
    assert outcome(disks, Event("unplug", services_on(disks))).kind is Kind.DATA


def services_on(world: World) -> str:
    return Watcher(services(world)).look(world.machines, world.network)[0].by[0]


def test_two_that_are_promoted_write_the_same_data() -> None:
    world = world_of(PROMOTED)
    assert [(each.clone, each.promoted) for each in services(world)] == [(True, 1)]
    found = outcome(world, Event("cut", "a", "b"))
    assert (found.verdict, found.kind, found.nodes) == (Verdict.TWICE, Kind.DATA, ("a", "b"))


def test_a_cluster_that_fences_itself_for_ever_never_comes_to_rest() -> None:
    found = outcome(world_of(FENCED_WITHOUT_QUORUM), Event("cut", "node1", "node2"))
    assert found.verdict is Verdict.RESTLESS


def test_a_circle_is_what_goes_on_until_the_time_limit(monkeypatch: pytest.MonkeyPatch) -> None:
    world, event = world_of(FENCED_WITHOUT_QUORUM), Event("cut", "node1", "node2")
    known = services(world)
    seen = attempt(world, event, known)
    monkeypatch.setattr(Circle, "closed", lambda *_: False)
    played = attempt(world, event, known)
    assert seen is not None
    assert played is not None
    assert seen.world.time < world.time + LIMIT <= played.world.time
    assert [each.verdict for each in seen.outcomes] == [each.verdict for each in played.outcomes]


def test_what_still_awaits_something_is_no_circle(world: World) -> None:
    """As a resource that is tried again and again until a failure expires."""
    stage, circle = Stage(world), Circle()
    stage.after(60_000, "recheck", "node1")
    for _ in range(2 * PATIENCE):
        stage.wait(1000)
        stage.record("transition", "node1", "")
        assert not circle.closed(stage)
    stage.wait(60_000)
    stage.record("transition", "node1", "")
    assert circle.closed(stage)


@pytest.mark.parametrize("text", ["", FENCED_WITHOUT_QUORUM])
def test_nothing_depends_on_the_logs_that_a_trial_leaves_out(text: str) -> None:
    world = world_of(text)
    known = services(world)
    for event in (*faults(world), *small_faults(world)):
        trial = attempt(world, event, known)
        if trial is None or Verdict.RESTLESS in {each.verdict for each in trial.outcomes}:
            continue
        with_logs = world
        for each in trial.inputs:
            with_logs = play(with_logs, each).world
        assert essence(with_logs) == essence(trial.world), event


def test_every_single_fault_is_there(world: World) -> None:
    found = [*faults(world), *small_faults(world)]
    assert len(found) == len(set(found))
    kinds = {each.kind for each in found}
    assert kinds == {"power-off", "unplug", "cut", "host-down", "unreachable", "fails", "reboot", "killed"}
    assert {each.other for each in found if each.kind == "killed"} == set(daemons(world, "node1"))


def test_what_is_broken_can_be_mended(world: World) -> None:
    for event in (Event("unplug", "node2"), Event("standby", "node2"), Event("move", other="web")):
        trial = attempt(world, event, services(world))
        assert trial is not None
        back = {"unplug": "plug", "standby": "online", "move": "clear"}[event.kind]
        assert back in {each.kind for each in steps(trial.world, ["web"])}


def test_the_order_of_things_that_do_not_touch_each_other_makes_no_other_world(world: World) -> None:
    ends = set()
    pair = Event("standby", "node2"), Event("unreachable", "node2", "192.168.0.1")
    for events in (pair, pair[::-1]):
        now = world
        for event in events:
            trial = attempt(now, event, services(world))
            assert trial is not None
            now = trial.world
        ends.add(essence(now))
    assert len(ends) == 1
    assert essence(replace(world, time=world.time + 5)) == essence(world)
    assert essence(world) not in ends


ESSENCES = """
from hasim import Session
from hasim.analysis.state_space import Worlds
from hasim.analysis.faults import faults, small_faults
session = Session("tutorial")
session.settle()
worlds = Worlds(session.world)
for event in (*faults(worlds.start), *small_faults(worlds.start)):
    reached = worlds.reached((), event)
    print(event.key, reached and reached.essence)
"""


@pytest.mark.slow
def test_equal_worlds_are_equal_in_other_processes() -> None:
    """Each of them may order its sets in another way."""
    told = []
    for seed in "12":
        command, environment = [sys.executable, "-c", ESSENCES], os.environ | {"PYTHONHASHSEED": seed}
        told.append(subprocess.run(command, env=environment, capture_output=True, text=True, check=True).stdout)
    assert told[0] == told[1] != ""


SWITCHED = """\
node 1: node1
node 2: node2
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.222 op monitor interval=10s
location first vip 100: node1
primitive fence stonith:{agent} op monitor interval=60s
"""


@pytest.mark.parametrize(("agent", "verdict"), [("fence_vmware_rest", Verdict.MOVES), ("fence_ilo5", Verdict.DOWN)])
def test_a_machine_that_stays_off_can_only_be_fenced_from_outside(agent: str, verdict: Verdict) -> None:
    session = take(SWITCHED.format(agent=agent)).session()
    session.settle()
    trial = attempt(session.world, Event("broken", "node1"), services(session.world))
    assert trial is not None
    assert [verdict] == [each.verdict for each in trial.outcomes]


@pytest.mark.parametrize("home", ["node1", "node2"])
def test_whoever_is_dc_the_machine_with_the_service_may_be_the_one_that_is_fenced(home: str) -> None:
    session = take(SWITCHED.format(agent="fence_vmware_rest").replace("100: node1", f"100: {home}")).session()
    session.settle()
    trial = attempt(session.world, Event("cut", "node1", "node2"), services(session.world))
    assert trial is not None
    assert trial.outcomes[0].waited
    played = play_all(session, trial.inputs)
    assert essence(played) == essence(trial.world)


def play_all(session: Session, inputs: Iterable[Input]) -> World:
    for each in inputs:
        session.input(each.to_json())
    return session.world


EXPIRING = """\
node 1: a
node 2: b
primitive soon Dummy op monitor interval=10s meta failure-timeout=60s
primitive later Dummy op monitor interval=10s meta failure-timeout=600s
location soon-on-a soon inf: a
location later-on-a later inf: a
property stonith-enabled=false no-quorum-policy=ignore symmetric-cluster=false
rsc_defaults migration-threshold=1
"""


def test_failures_that_expire_are_waited_for() -> None:
    session = take(EXPIRING).session()
    session.settle()
    for name in ("soon", "later"):
        trial = attempt(session.world, Event("fails", "a", name), services(session.world))
        assert trial is not None
        outcome = next(each for each in trial.outcomes if each.service == name)
        assert outcome.verdict is Verdict.BACK
        assert (outcome.waited or 0) > (60 if name == "soon" else 600)
