"""Random failures and repairs, and one run of a cluster under them."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from heapq import merge
from math import comb, inf
from random import Random
from typing import Final, Literal, NamedTuple

from hasim.core.errors import SessionError, VerbError
from hasim.core.settings import read_property
from hasim.i18n import translate
from hasim.replay.editing.config_editor import ConfigEditor
from hasim.replay.history.node_states import NodeStateReader
from hasim.replay.history.state_sampling import StateSample, StateSampler
from hasim.replay.history.timeline import Downtime
from hasim.replay.log.admin_node import read_resources
from hasim.replay.log.inputs import INITIAL_KEY, MAX_WAIT_SECONDS, SessionInput, format_session_file, parse_session_file
from hasim.replay.log.steps import SETUP_KEY
from hasim.replay.replay import Replay
from hasim.replay.serialization import ReplayT
from hasim.simulator.linux.services.unitfile import list_boot_units
from hasim.simulator.stack import World
from hasim.simulator.stack.faults.kill_commands import find_kill_targets
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_fail_counts
from hasim.simulator.tools.equivalents.verbs import CRM

_CACHED_DESIGNS: Final = 16


class FailureEvent(NamedTuple):
    """A failure or repair, `time` seconds into a run. `choice`, from 0 to 1, selects the instance of a clone."""

    time: float
    kind: Literal["fail", "repair", "kill"]
    target: str
    choice: float = 0.0


@dataclass(frozen=True, slots=True)
class FailureModel:
    """How often things fail and how soon they are repaired, in seconds. `Session.simulate_failures` has the details."""

    duration: float
    node_mttf: float | None
    node_mttr: float | None
    resource_mttf: float | None
    response_time: float | None
    seed: int

    def draw_events(self, run: int, nodes: Sequence[str], primitives: Sequence[str]) -> list[FailureEvent]:
        """Return the events of a run in order.

        Each node and primitive has its own random stream, so that designs meet the same failures.
        """
        streams = [self._draw_node_events(run, node) for node in nodes]
        streams += [self._draw_kills(run, primitive) for primitive in primitives]
        return list(merge(*streams))

    def _draw_node_events(self, run: int, node: str) -> Iterator[FailureEvent]:
        if self.node_mttf is None or self.node_mttr is None:
            return
        random = Random(f"{self.seed}/{run}/node/{node}")
        time = 0.0
        while (time := time + random.expovariate(1 / self.node_mttf)) < self.duration:
            yield FailureEvent(time, "fail", node)
            time += random.expovariate(1 / self.node_mttr)
            if time < self.duration:
                yield FailureEvent(time, "repair", node)

    def _draw_kills(self, run: int, primitive: str) -> Iterator[FailureEvent]:
        if self.resource_mttf is None:
            return
        random = Random(f"{self.seed}/{run}/resource/{primitive}")
        time = 0.0
        while (time := time + random.expovariate(1 / self.resource_mttf)) < self.duration:
            yield FailureEvent(time, "kill", primitive, random.random())

    def compute_textbook_availability(self, node_count: int, needed: int) -> float:
        """Return the long-run probability that at least `needed` nodes are up, by the k-out-of-n formula.

        >>> FailureModel(1000, 90, 10, None, None, 0).compute_textbook_availability(2, 1)
        0.99
        """
        assert self.node_mttf is not None
        assert self.node_mttr is not None
        up = self.node_mttf / (self.node_mttf + self.node_mttr)
        too_few = (comb(node_count, k) * up**k * (1 - up) ** (node_count - k) for k in range(needed))
        return 1 - sum(too_few)

    def compute_ideal_downtime(self, run: int, nodes: Sequence[str], needed: int) -> float:
        """Return the seconds of a run in which fewer than `needed` nodes are up."""
        up_count, since, downtime = len(nodes), 0.0, 0.0
        for event in [*self.draw_events(run, nodes, ()), FailureEvent(self.duration, "repair", "")]:
            if up_count < needed:
                downtime += event.time - since
            up_count += 1 if event.kind == "repair" else -1
            since = event.time
        return downtime


@dataclass(frozen=True, slots=True)
class Design:
    """A cluster to study. It is sent to workers, so it holds the cluster as text.

    Attributes
    ----------
    text : str
        A session file whose inputs are all marked as initial, so that the history of a run begins after them.
    nodes : tuple of str
        The nodes that fail.
    primitives : tuple of str
        The primitives that are killed.
    services : tuple of str
        The resources that must all be up.
    needed : int or None
        The k of the k-out-of-n formula, or None if the formula does not describe this cluster.
    handicaps : tuple of str
        The catalog keys of sentences about what stays wrong throughout, such as a cut link.
    """

    text: str
    nodes: tuple[str, ...]
    primitives: tuple[str, ...]
    services: tuple[str, ...]
    needed: int | None
    handicaps: tuple[str, ...]


def prepare_design(original: Replay, resource: str | None, model: FailureModel) -> Design:
    """Return a session's cluster with all nodes running and no fail counts. Raises SessionError without a service."""
    session = original.fork()
    _repair_cluster(session)
    configuration = StateSampler().sample(session.world).catalog
    enabled = [name for name in configuration.services if name not in configuration.disabled]
    if not enabled:
        raise SessionError(translate("study.no_service", session.lang))
    services = (resource,) if resource else tuple(enabled)

    header = {key: value for key, value in session.header.items() if key != SETUP_KEY}
    inputs = [step.input for step in (*session.setup_steps, *session.history)]
    initial = [SessionInput(each.action, {**each.metadata, INITIAL_KEY: True}) for each in inputs]
    handicaps = tuple(_list_handicaps(session.world))
    has_formula = model.resource_mttf is None and not handicaps
    return Design(
        text=format_session_file(header, initial),
        nodes=session.nodes,
        primitives=tuple(member for name in enabled for member in configuration.members[name]),
        services=services,
        needed=_count_needed_nodes(session, services) if has_formula else None,
        handicaps=handicaps,
    )


def _list_handicaps(world: World) -> Iterator[str]:
    if any(link.cuts or link.unplugged for link in world.network.links):
        yield "study.network_fault"
    if set(NodeStateReader().read(world).values()) != {"online"}:
        yield "study.not_online"
    if not all(resource.managed for resource in read_resources(world).values()):
        yield "study.unmanaged"


def _repair_cluster(session: Replay) -> None:
    """Start the nodes, make them rejoin after each boot, and clear the fail counts."""
    start = len(session.history)
    _power_on(session, session.nodes)
    if len(session.history) > start:
        session.settle()
    for node, stack in session.world.stacks.items():
        is_enabled = "pacemaker.service" in list_boot_units(session.world.machines[node].files)
        if stack.disk is not None and not (is_enabled and stack.controller):
            session.run(node, "systemctl enable --now pacemaker")
    _clean_up(session)
    if len(session.history) > start:
        session.settle()


def _power_on(session: Replay, nodes: Collection[str]) -> None:
    for node in nodes:
        if not session.world.machines[node].on:
            session.apply({"fault": "power-on", "node": node})


def _clean_up(session: Replay) -> None:
    for name in dict.fromkeys(name for name, _ in read_fail_counts(session.world)):
        with suppress(SessionError):  # Without a running cluster, there is nothing to clean up.
            ConfigEditor(session, {}).perform({"verb": "cleanup", "target": name, "tools": session.tools or CRM})


def _count_needed_nodes(session: Replay, services: Sequence[str]) -> int | None:
    """Return k if the services can run on any k of the nodes, and otherwise None."""
    world = session.world
    cib = get_current_cib(world)
    daemons = [stack.corosync for stack in world.stacks.values() if stack.corosync]
    if cib is None or len(daemons) != len(session.nodes):
        return None
    conf = daemons[0].conf
    has_special_votes = conf.device or conf.last_man_standing or conf.auto_tie_breaker
    if has_special_votes or any(node.votes != 1 for node in conf.nodes):
        return None
    needed = {"stop": daemons[0].quorum, "ignore": 1}.get(read_property(cib, "no_quorum_policy"))
    return needed if needed and _can_run_on_each_node(session.fork(), services) else None


def _can_run_on_each_node(session: Replay, services: Sequence[str]) -> bool:
    """Leave one node online at a time, and return whether the services come up on each."""
    editor = ConfigEditor(session, {})
    others = session.nodes[1:]
    try:
        for node in session.nodes:
            if node != session.nodes[0]:
                editor.perform({"verb": "online", "target": node})
            for other in others:
                editor.perform({"verb": "standby", "target": other})
            editor.settle()
            if not StateSampler().sample(session.world).down.keys().isdisjoint(services):
                return False
            others = (node,)
    except VerbError:
        return False
    return True


def _load_start(kind: type[ReplayT], text: str) -> ReplayT:
    header, rows = parse_session_file(text)
    session = kind.from_header(header)
    for _, data in rows:
        session.apply(data)
    return session


@lru_cache(maxsize=_CACHED_DESIGNS)
def _load_cached_start(text: str) -> Replay:
    return _load_start(Replay, text)


def replay_run(kind: type[ReplayT], design: Design, model: FailureModel, run: int) -> ReplayT:
    """Return a run as a session of the class `kind`, with logs."""
    session = _load_start(kind, design.text)
    _FailureInjector(session, design, model, logs=True).inject(run)
    return session


def measure_run(design: Design, model: FailureModel, run: int) -> Downtime:
    """Simulate a run, and return its downtime. This is the task that a worker receives."""
    session = _load_cached_start(design.text).fork()
    _FailureInjector(session, design, model, logs=False).inject(run)
    return session.timeline().measure_downtime(design.services)


class _FailureInjector:
    """Apply the events of a run to a session, and act as its administrator."""

    def __init__(self, session: Replay, design: Design, model: FailureModel, *, logs: bool) -> None:
        self._session, self._design, self._model = session, design, model
        self._sampler = StateSampler(logs=logs)
        self._down_since: float | None = None

    def inject(self, run: int) -> None:
        """Simulate the whole duration. Raises SessionError if the cluster never comes to rest."""
        session, start = self._session, self._session.time
        session._sampler = self._sampler
        for event in self._model.draw_events(run, self._design.nodes, self._design.primitives):
            self._watch_until(start + event.time)
            self._apply(event)
        self._watch_until(start + self._model.duration)
        session._sampler = None

    def _apply(self, event: FailureEvent) -> None:
        session = self._session
        if event.kind == "fail":
            session.apply({"fault": "broken", "node": event.target, "keep_bmc": True})
        elif event.kind == "repair":
            session.apply({"fault": "power-on", "node": event.target})
        elif node := _choose_host(session.world, event):
            with suppress(VerbError):  # It is just starting or stopping.
                ConfigEditor(session, {}).perform({"verb": "kill", "target": event.target, "node": node})

    def _watch_until(self, end: float) -> None:
        """Let time pass. If the service stays down for the response time, the administrator steps in once."""
        session, position = self._session, len(self._session.history)
        visit = self._find_visit(self._wait_until(end))
        if visit is None:
            return
        time, sample = visit
        if sample.fail_counts or any(not session.world.machines[node].on for node in _list_intact_nodes(session.world)):
            # Most outages end by themselves, so it is cheaper to go back than to stop and look every time.
            session.seek(position)
            self._wait_until(time)
            _power_on(session, _list_intact_nodes(session.world))
            _clean_up(session)
            self._wait_until(end)

    def _find_visit(self, samples: Sequence[StateSample]) -> tuple[float, StateSample] | None:
        """Return when the service has been down for the response time, and the state at that time."""
        times = [*(sample.time for sample in samples), self._session.time]
        for sample, until in zip(samples, times[1:], strict=True):
            if sample.down.keys().isdisjoint(self._design.services):
                self._down_since = None
                continue
            if self._down_since is None:
                self._down_since = sample.time
            due = self._down_since + (self._model.response_time or inf)
            if due < until:
                self._down_since = None  # If the outage lasts, the next failure or repair prompts another visit.
                return due, sample
        return None

    def _wait_until(self, end: float) -> list[StateSample]:
        """Wait, and return the distinct states in that time."""
        session, samples = self._session, []
        while (seconds := round(end - session.time, 3)) > 0:
            before = session.world
            step = session.wait(min(seconds, MAX_WAIT_SECONDS))
            if not step.settled:
                raise SessionError(translate("study.restless", session.lang))
            samples += self._sampler.sample_step(before, step)[0]
        return samples


def _list_intact_nodes(world: World) -> list[str]:
    return [node for node in world.nodes if not world.machines[node].broken]


def _choose_host(world: World, event: FailureEvent) -> str:
    """Return the node on which a kill strikes, or "" if its target is not running."""
    resource = read_resources(world).get(event.target)
    nodes = sorted({target.node for target in find_kill_targets(world, resource)}) if resource else []
    return nodes[int(event.choice * len(nodes))] if nodes else ""
