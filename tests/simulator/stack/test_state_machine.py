"""Stateful property-based tests that check invariants under random faults and commands.

The default seed is fixed, which detects regressions. To search for new bugs, pass `--hypothesis-seed=N` to pytest
or raise the number of inputs with HASIM_INPUTS.
"""

import os
import re
from dataclasses import fields
from datetime import UTC, datetime
from hashlib import sha256
from pathlib import Path
from typing import Any
from unittest.mock import patch

import pytest
from hypothesis import HealthCheck, Phase, seed, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, invariant, rule, run_state_machine_as_test

from hasim.core.cib import Cib, Dialect
from hasim.core.scheduler import schedule
from hasim.core.scheduler.model import WorkingSet
from hasim.session import Session, Step
from hasim.simulator.linux.process import find_pids as processes
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import ClusterStatus, read_status
from hasim.simulator.stack.world import Simulation
from hasim.simulator.tools.common.working_set import unpack_working_set
from tests.support import SEED, oracle_cache, require_program
from tests.support.input_strategies import inputs, resolve_nodes, start_session, worlds

INPUTS = int(os.environ.get("HASIM_INPUTS", 3_000))
SHARDS = 8
STEPS = 40
EXPIRY = "clear_failcount"
"""An action that may remain pending, because settling does not wait for the recheck that clears old failures."""
CLEARING_CAUSES = {"cleanup", "expired", "lost"}
LOSSES = {"membership", "node-lost", "killed", "panic", "watchdog", "fault", "join", "dc"}


def fingerprint(world: World) -> str:
    """Return a hash of the complete state of a world."""
    with patch.object(Cib, "__repr__", lambda cib: repr(cib.root)):  # The default repr is only a summary.
        text = repr([getattr(world, field.name) for field in fields(world)])
    return sha256(text.encode()).hexdigest()


class Cluster(RuleBasedStateMachine):
    """A state machine that applies random inputs to a session.

    `played` counts all inputs applied so far, and `runs` counts the runs.
    """

    played = 0
    runs = 0
    outside: Path | None = None

    session: Session

    @initialize(name=worlds())
    def start(self, name: str) -> None:
        self.session = start_session(name)
        self.last: Step | None = None

    def play(self, session: Session, data: dict[str, Any]) -> Step:
        Cluster.played += 1
        return session.apply(resolve_nodes(data, session.nodes))

    @rule(data=inputs())
    def apply_input(self, data: dict[str, Any]) -> None:
        self.before = self.session.world
        self.last = self.play(self.session, data)

    @rule(data=st.lists(inputs(), min_size=1, max_size=3))
    def undo_and_redo(self, data: list[dict[str, Any]]) -> None:
        """Check that undo restores the previous world and that redo reverts the undo."""
        world, mark = self.session.world, fingerprint(self.session.world)
        for each in data:
            self.play(self.session, each)
        there = self.session.world
        for _ in data:
            assert self.session.undo()
        assert self.session.world is world
        assert fingerprint(self.session.world) == mark
        for _ in data:
            assert self.session.redo()
        assert self.session.world is there
        self.last = None

    @rule(data=st.lists(inputs(), min_size=1, max_size=3))
    def compare_fork(self, data: list[dict[str, Any]]) -> None:
        """Check that forks are independent and reach the same world from the same inputs."""
        twin, world, past = self.session.fork("twin"), self.session.world, len(self.session.history)
        for each in data:
            self.play(twin, each)
        assert self.session.world is world
        assert len(self.session.history) == past
        for each in data:
            self.play(self.session, each)
        assert twin.world == self.session.world
        self.last = None

    @invariant()
    def powered_off_nodes_run_nothing(self) -> None:
        world = self.session.world
        for nodes in self.session.running().values():
            assert all(world.machines[node].on for node in nodes)
        for node in world.nodes:
            if not world.machines[node].on:
                assert self.session.view(node) is None
                assert [] == processes(Simulation(world), node, "corosync")

    @invariant()
    def clones_keep_their_limits(self) -> None:
        views = [self.session.view(node) for node in self.session.nodes]
        whole = [found for found in views if found is not None]
        for found in whole:
            for places in found.resources.values():
                assert len(places) <= len(self.session.nodes)
        if self.last is None or not self.last.settled or "settle" not in str(self.last.input.to_json()):
            return
        for found in whole:
            for clone in set(found.resources) & {"spread", "state"}:
                assert len(get_online_roles(found, clone)) <= 2
                assert sum(role in ("Master", "Promoted") for role in get_online_roles(found, clone).values()) <= 1

    @invariant()
    def fail_counts_never_decrease_until_cleared(self) -> None:
        if self.last is None:
            return
        records = self.last.records
        lost = any(record.kind in LOSSES for record in records)
        forgotten = {
            (record.details["resource"], record.node)
            for record in records
            if record.kind == "fail-count" and record.details["cause"] in CLEARING_CAUSES
        }
        for node in self.session.nodes:
            was, now = get_failcounts(self.before, node), get_failcounts(self.session.world, node)
            for place, number in was.items() if now is not None and was is not None else ():
                assert now is not None
                assert lost or place in forgotten or now.get(place, 0) >= number, (node, place)

    @invariant()
    def settled_cluster_schedules_no_actions(self) -> None:
        if self.last is None or self.last.input.to_json() != {"settle": True}:
            return
        if not self.last.settled:
            # Two cases never settle: partitions that ignore quorum fence each other forever, and a start fails forever
            # if the attribute daemon holds a fail count that the CIB has lost.
            fenced = [record for record in self.last.records if record.kind == "fenced"]
            starts = [record for record in self.last.records if re.fullmatch("start of .*: error", record.text)]
            assert len(fenced) > 1 or len(starts) > 10, "the cluster did not settle"
            return
        for dc in list_idle_dcs(self.session.world):
            cib = self.session.cib(dc)
            assert cib is not None
            graph = schedule(cib, int(self.session.world.now)).graph
            actions = [action for synapse in graph.synapses for action in synapse.actions]
            wanted = [action for action in actions if action.kind != "pseudo_event" and action.operation != EXPIRY]
            assert [] == [action.operation_key for action in wanted], dc

    def teardown(self) -> None:
        """Check that replaying the session gives the same world and that the real programs accept the result."""
        if not hasattr(self, "session"):
            return
        self.session.settle()
        Cluster.runs += 1
        if Cluster.runs % 5 == 1:
            assert fingerprint(Session.loads(self.session.dumps()).world) == fingerprint(self.session.world)
        if Cluster.outside is not None:
            for dc in list_idle_dcs(self.session.world):
                self.check_with_real_programs(Cluster.outside, dc)

    def check_with_real_programs(self, folder: Path, dc: str) -> None:
        """Check that the real programs accept the CIB and schedule no actions."""
        cib, file, graph = self.session.cib(dc), folder / "cib.xml", folder / "graph.xml"
        assert cib is not None
        file.write_text(cib.text(), encoding="utf-8")
        now = datetime.fromtimestamp(int(self.session.world.now), UTC).strftime("%Y-%m-%d %H:%M:%SZ")
        run_real_program(["crm_verify", "-x", str(file)])
        run_real_program(["crm_simulate", "-x", str(file), "-G", str(graph), "-t", now])
        wanted = re.findall("<(?:rsc_op|crm_event) .*", graph.read_text(encoding="utf-8"))
        watched = _find_partly_monitored(unpack_working_set(cib, int(self.session.world.now), Dialect.V2_1))
        known = {f'operation="{EXPIRY}"', *(f'operation_key="{name}_monitor_' for name in watched)}
        assert [] == [action for action in wanted if not any(text in action for text in known)]


def _find_partly_monitored(cluster: WorkingSet) -> set[str]:
    """Return the resources that are active on several nodes, including a node in maintenance.

    Pacemaker 2.1 still monitors such a resource on its other nodes.
    """
    several = [leaf for leaf in cluster.leaves() if len(leaf.current_nodes) > 1]
    return {leaf.id for leaf in several if any(node.maintenance for node in leaf.current_nodes)}


def run_real_program(command: list[str]) -> None:
    """Run a real program and assert that it succeeds."""
    files = [Path(each) for each in command if each.startswith("/")]
    done = oracle_cache.run_cached_program(
        [require_program(command[0]), *command[1:]], files, {"PATH": os.environ["PATH"]}
    )
    assert done.returncode == 0, f"{command}: {done.stdout}{done.stderr}"


def get_online_roles(found: ClusterStatus, resource: str) -> dict[str, str]:
    """Return the roles of a resource on the nodes that are not offline."""
    return {node: role for node, role in found.resources[resource].items() if found.nodes[node] != "offline"}


def get_failcounts(world: World, node: str) -> dict[tuple[str, str], int] | None:
    """Return the fail counts known to a node, by resource and host."""
    found = read_status(world, node)
    if found is None:
        return None
    return {(name, host): number for name, hosts in found.failcounts.items() for host, number in hosts.items()}


def list_idle_dcs(world: World) -> list[str]:
    """Return the DCs that are idle and have no unclean peers."""
    controllers = {node: world.stacks[node].controller for node in world.nodes if world.machines[node].on}
    idle = [node for node, one in controllers.items() if one is not None and one.state == "S_IDLE"]
    views = [(node, read_status(world, node)) for node in idle]
    return [node for node, found in views if found is not None and "unclean" not in found.nodes.values()]


def walk(number: int, inputs_wanted: int) -> None:
    """Apply at least `inputs_wanted` random inputs, in runs of a few dozen steps."""
    print(f"--hypothesis-seed={SEED}, share {number}: {inputs_wanted} inputs")
    started_at, turn = Cluster.played, 0
    chosen = settings(
        max_examples=10,
        stateful_step_count=STEPS,
        deadline=None,
        database=None,
        phases=[Phase.generate],
        suppress_health_check=list(HealthCheck),
        print_blob=True,
    )
    while Cluster.played - started_at < inputs_wanted:
        machine = seed(SEED * 1_000_003 + number * 1009 + turn)(type("Cluster", (Cluster,), {}))
        run_state_machine_as_test(machine, settings=chosen)
        turn += 1


@pytest.fixture
def outside(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Check the final state of each run with the real programs."""
    require_program("crm_verify")
    require_program("crm_simulate")
    monkeypatch.setattr(Cluster, "outside", tmp_path)


@pytest.mark.slow
def test_invariants_hold_for_random_inputs() -> None:
    walk(SHARDS, 300)


@pytest.mark.differential
@pytest.mark.exhaustive
@pytest.mark.usefixtures("outside")
@pytest.mark.parametrize("share", range(SHARDS))
def test_real_programs_accept_state_after_random_inputs(share: int) -> None:
    walk(share, INPUTS // SHARDS)
