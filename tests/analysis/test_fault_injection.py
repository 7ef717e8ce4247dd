"""Tests for the verdict and downtime of injected events."""

import os
import subprocess
import sys
from collections.abc import Iterable
from dataclasses import replace

import pytest

from hasim import Session
from hasim.analysis.fault_injection import (
    WARMUP_TRANSITIONS,
    LivelockDetector,
    ServiceOutcome,
    ServiceVerdict,
    inject_disturbance,
)
from hasim.analysis.faults import Disturbance, iter_admin_actions, iter_major_faults, iter_minor_faults, list_daemons
from hasim.analysis.state_key import compute_state_key
from hasim.core.cib import Cib
from hasim.importers import parse_config
from hasim.replay.log.inputs import SessionInput
from hasim.replay.log.steps import run_step
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.settle import SETTLE_TIMEOUT_MS
from hasim.simulator.stack.status.records import TransitionRecord
from hasim.simulator.stack.status.service_availability import ServiceMonitor, ServicePartKind, find_services
from hasim.simulator.stack.world import Simulation, World
from tests.analysis.configurations import SHARED_DISK_CONFIG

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


def build_world(text: str = "") -> World:
    session = Session._from_header(parse_config(text).build_header()) if text else Session("tutorial")
    session.wait(60)
    session.settle()
    return session.world


@pytest.fixture(scope="module")
def world() -> World:
    return build_world()


def inject_outcome(world: World, event: Disturbance) -> ServiceOutcome:
    result = inject_disturbance(world, event, find_services(world))
    assert result is not None
    return result.outcomes[0]


def test_service_consists_of_group_members(world: World) -> None:
    assert [(service.name, [part.id for part in service.parts]) for service in find_services(world)] == [
        ("web", ["vip", "httpd"])
    ]


@pytest.mark.slow
def test_failover_downtime_matches_session_downtime(world: World) -> None:
    outcome = inject_outcome(world, Disturbance("power-off", "node1"))
    assert (outcome.verdict, outcome.nodes) == (ServiceVerdict.MOVES, ("node2",))
    session = Session("tutorial")
    session.wait(60)
    session.settle()
    session.fault("power-off", node="node1")
    session.settle()
    seen = float(session.downtime()["seconds"].iloc[0])
    assert outcome.downtime is not None
    assert abs(outcome.downtime - seen) <= 1


def test_resource_moves_at_migration_threshold(world: World) -> None:
    assert inject_outcome(world, Disturbance("fails", "node1", "httpd")).verdict is ServiceVerdict.RECOVERS
    assert inject_outcome(world, Disturbance("fails", "node1", "httpd", 3)).verdict is ServiceVerdict.MOVES


def test_inapplicable_event_returns_none(world: World) -> None:
    assert inject_disturbance(world, Disturbance("fails", "node2", "httpd"), find_services(world)) is None
    assert inject_disturbance(world, Disturbance("killed", "node1", "nothing"), find_services(world)) is None


def test_conflict_is_classified_as_data_or_address(world: World) -> None:
    assert inject_outcome(world, Disturbance("cut", "node1", "node2")).conflict is ServicePartKind.ADDRESS
    disks = build_world(SHARED_DISK_CONFIG)
    assert inject_outcome(disks, Disturbance("cut", "a", "b")).conflict is ServicePartKind.DATA
    # An unplugged node is unreachable, but can still write to the shared disk.
    assert inject_outcome(disks, Disturbance("unplug", find_provider(disks))).conflict is ServicePartKind.DATA


def find_provider(world: World) -> str:
    return ServiceMonitor(find_services(world)).assess(world.machines, world.network)[0].by[0]


def test_two_promoted_instances_conflict_on_data() -> None:
    world = build_world(PROMOTED)
    assert [(service.clone, service.promoted) for service in find_services(world)] == [(True, 1)]
    outcome = inject_outcome(world, Disturbance("cut", "a", "b"))
    assert (outcome.verdict, outcome.conflict, outcome.nodes) == (
        ServiceVerdict.MULTIPLE_ACTIVE,
        ServicePartKind.DATA,
        ("a", "b"),
    )


@pytest.mark.slow
def test_fence_loop_is_classified_as_flapping() -> None:
    outcome = inject_outcome(build_world(FENCED_WITHOUT_QUORUM), Disturbance("cut", "node1", "node2"))
    assert outcome.verdict is ServiceVerdict.FLAPPING


@pytest.mark.slow
def test_livelock_is_detected_early_with_same_verdicts(monkeypatch: pytest.MonkeyPatch) -> None:
    world, event = build_world(FENCED_WITHOUT_QUORUM), Disturbance("cut", "node1", "node2")
    services = find_services(world)
    detected = inject_disturbance(world, event, services)
    monkeypatch.setattr(LivelockDetector, "detect", lambda *_: False)
    exhaustive = inject_disturbance(world, event, services)
    assert detected is not None
    assert exhaustive is not None
    assert detected.world.time < world.time + SETTLE_TIMEOUT_MS <= exhaustive.world.time
    assert [outcome.verdict for outcome in detected.outcomes] == [outcome.verdict for outcome in exhaustive.outcomes]


def test_pending_timer_is_not_a_livelock(world: World) -> None:
    """Transitions can repeat while a timer is pending, as when a resource is retried until its failure expires."""
    sim, detector = Simulation(world), LivelockDetector()
    sim.schedule(60_000, events.RecheckDue(), "node1")
    for _ in range(2 * WARMUP_TRANSITIONS):
        sim.wait(1000)
        sim.record(TransitionRecord(sim.time, "node1", "", 0, [], Cib.empty()))
        assert not detector.detect(sim)
    sim.wait(60_000)
    sim.record(TransitionRecord(sim.time, "node1", "", 0, [], Cib.empty()))
    assert detector.detect(sim)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("text", ["", FENCED_WITHOUT_QUORUM])
def test_disabled_logs_do_not_change_state(text: str) -> None:
    world = build_world(text)
    services = find_services(world)
    for event in (*iter_major_faults(world), *iter_minor_faults(world)):
        result = inject_disturbance(world, event, services)
        if result is None or ServiceVerdict.FLAPPING in {item.verdict for item in result.outcomes}:
            continue
        with_logs = world
        for item in result.inputs:
            with_logs = run_step(with_logs, item).world
        assert compute_state_key(with_logs) == compute_state_key(result.world), event


def test_all_single_faults_are_enumerated(world: World) -> None:
    faults = [*iter_major_faults(world), *iter_minor_faults(world)]
    assert len(faults) == len(set(faults))
    kinds = {item.kind for item in faults}
    assert kinds == {"power-off", "unplug", "cut", "host-down", "unreachable", "fails", "reboot", "killed"}
    assert {item.other for item in faults if item.kind == "killed"} == set(list_daemons(world, "node1"))


def test_faults_have_repair_actions(world: World) -> None:
    for event in (Disturbance("unplug", "node2"), Disturbance("standby", "node2"), Disturbance("move", other="web")):
        result = inject_disturbance(world, event, find_services(world))
        assert result is not None
        back = {"unplug": "plug", "standby": "online", "move": "clear"}[event.kind]
        assert back in {event.kind for event in iter_admin_actions(result.world, ["web"])}


def test_independent_events_commute(world: World) -> None:
    ends = set()
    pair = Disturbance("standby", "node2"), Disturbance("unreachable", "node2", "192.168.0.1")
    for order in (pair, pair[::-1]):
        now = world
        for event in order:
            result = inject_disturbance(now, event, find_services(world))
            assert result is not None
            now = result.world
        ends.add(compute_state_key(now))
    assert len(ends) == 1
    assert compute_state_key(replace(world, time=world.time + 5)) == compute_state_key(world)
    assert compute_state_key(world) not in ends


PRINT_STATE_KEYS = """
from hasim import Session
from hasim.analysis.state_space import StateSpace
from hasim.analysis.faults import iter_major_faults, iter_minor_faults
session = Session("tutorial")
session.settle()
worlds = StateSpace(session.world)
for event in (*iter_major_faults(worlds.start), *iter_minor_faults(worlds.start)):
    summary = worlds.inject((), event)
    print(event.key, summary and summary.state_key)
"""


@pytest.mark.slow
def test_state_key_ignores_hash_seed() -> None:
    """Set iteration order differs between processes."""
    outputs = []
    for seed in "12":
        command, environment = [sys.executable, "-c", PRINT_STATE_KEYS], os.environ | {"PYTHONHASHSEED": seed}
        outputs.append(subprocess.run(command, env=environment, capture_output=True, text=True, check=True).stdout)
    assert outputs[0] == outputs[1] != ""


SWITCHED = """\
node 1: node1
node 2: node2
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.222 op monitor interval=10s
location first vip 100: node1
primitive fence stonith:{agent} op monitor interval=60s
"""


@pytest.mark.parametrize(
    ("agent", "verdict"), [("fence_vmware_rest", ServiceVerdict.MOVES), ("fence_ilo5", ServiceVerdict.DOWN)]
)
def test_broken_node_verdict_depends_on_fence_agent(agent: str, verdict: ServiceVerdict) -> None:
    session = Session._from_header(parse_config(SWITCHED.format(agent=agent)).build_header())
    session.settle()
    result = inject_disturbance(session.world, Disturbance("broken", "node1"), find_services(session.world))
    assert result is not None
    assert [verdict] == [outcome.verdict for outcome in result.outcomes]


@pytest.mark.slow
@pytest.mark.parametrize("home", ["node1", "node2"])
def test_fence_race_result_is_replayable_for_either_active_node(home: str) -> None:
    session = Session._from_header(
        parse_config(SWITCHED.format(agent="fence_vmware_rest").replace("100: node1", f"100: {home}")).build_header()
    )
    session.settle()
    result = inject_disturbance(session.world, Disturbance("cut", "node1", "node2"), find_services(session.world))
    assert result is not None
    assert result.outcomes[0].downtime
    played = replay_inputs(session, result.inputs)
    assert compute_state_key(played) == compute_state_key(result.world)


def replay_inputs(session: Session, inputs: Iterable[SessionInput]) -> World:
    for step_input in inputs:
        session.apply(step_input.to_json())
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


@pytest.mark.slow
def test_injection_waits_for_failure_timeout() -> None:
    session = Session._from_header(parse_config(EXPIRING).build_header())
    session.settle()
    for name in ("soon", "later"):
        result = inject_disturbance(session.world, Disturbance("fails", "a", name), find_services(session.world))
        assert result is not None
        outcome = next(outcome for outcome in result.outcomes if outcome.service == name)
        assert outcome.verdict is ServiceVerdict.RECOVERS
        assert (outcome.downtime or 0) > (60 if name == "soon" else 600)
