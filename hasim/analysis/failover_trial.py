"""Test whether a service survives given kinds of faults on each node in turn."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final, NamedTuple

from hasim.analysis.diagnosis import TraceDiagnoser, diagnose_inactive
from hasim.analysis.fault_injection import InjectionResult, ServiceVerdict, inject_disturbance
from hasim.analysis.faults import Disturbance, build_inputs, iter_major_faults, iter_repairs
from hasim.analysis.trace_search import FaultTrace
from hasim.core.moves import is_clearable
from hasim.explain.mistakes.cib_hazards import find_long_fence_delay
from hasim.i18n import join_sentences, translate
from hasim.replay.log.inputs import SessionInput
from hasim.replay.sandbox import Sandbox
from hasim.simulator.stack.settle import is_busy
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_statuses, unpack_cached
from hasim.simulator.stack.status.service_availability import (
    Service,
    ServiceMonitor,
    ServicePartKind,
    find_services,
    find_unserved,
    read_activity,
)
from hasim.simulator.stack.world import Simulation, World

NODE_FAULTS: Final = {"power-off": "power-off", "unplug": "unplug", "partition": "isolated"}
"""The faults that make the cluster lose a node, with the kinds of their disturbances."""
EVICTING_FAULTS: Final = {"kill-repeatedly": "fails", "standby": "standby", "gateway": "unreachable"}
"""The faults that leave a node in the cluster, but must move the service off it."""


@dataclass(frozen=True, slots=True)
class TrialState:
    """A state of the cluster during a trial, with the events and inputs that led to it."""

    world: World = field(repr=False)
    events: tuple[Disturbance, ...] = ()
    inputs: tuple[SessionInput, ...] = ()

    def advance(self, world: World, inputs: Sequence[SessionInput], *events: Disturbance) -> TrialState:
        """Return the following step."""
        return TrialState(world, (*self.events, *events), (*self.inputs, *inputs))


class TrialError(Exception):
    """The reason why a service failed a `FailoverTrial`. `key` names the observation, and `step` is its state."""

    def __init__(self, key: str, step: TrialState, cause: tuple[World, InjectionResult] | None = None, **fields: str):
        super().__init__(key)
        self.key, self.step, self._cause, self._fields = key, step, cause, fields

    def describe(self, lang: str) -> str:
        """Describe what was tested, what was observed, its cause if known, and what to do next."""
        events = translate("trial.then", lang).join(event.describe(lang) for event in self.step.events)
        cause = self._diagnose(lang)
        # The advice for these keys only says where to look.
        is_explained = cause and self.key in ("stopped", "unserved", "restless", "down", "not-restarted")
        sentences = [
            translate("trial.events", lang, events=events) if events else "",
            translate(f"trial.{self.key}", lang, **self._fields),
            cause,
            "" if is_explained else translate(f"trial.{self.key}.next", lang, **self._fields),
        ]
        return join_sentences(filter(None, sentences), lang)

    def list_inputs(self) -> tuple[dict[str, Any], ...]:
        """Return the inputs that reproduce the problem, or () if it exists without any fault."""
        return tuple(entry.to_json() for entry in self.step.inputs) if self.step.events else ()

    def _diagnose(self, lang: str) -> str:
        if self._cause is None:
            names = [self._fields["resource"]] if self.key == "stopped" else []
            return diagnose_inactive(self.step.world, names, lang, find_remedy=False).cause
        before, result = self._cause
        trace = FaultTrace((result.event,), result.outages)
        return TraceDiagnoser(trace, (before, result.world), find_services(before), lang).cause


class Injection(NamedTuple):
    """A fault of a trial, with the states before it and after the cluster has reacted."""

    event: Disturbance
    before: TrialState
    after: TrialState


class TrialOutcome(NamedTuple):
    """The faults of a trial and its first problem, if any. A fault that led to the problem is the last one."""

    injections: list[Injection]
    error: TrialError | None = None


@dataclass(frozen=True, slots=True)
class FailoverTrial:
    """A test of a service's availability.

    Each kind of fault is injected on a copy of the cluster, first on the active node. That node is then repaired,
    and the node that took over fails in turn. The goal is unmet if a fault has no effect, or if the service stays
    down or is active twice (even briefly, if fencing is enabled). All nodes must be online, and the service managed.

    Attributes
    ----------
    resources : list of str
        The primitives or groups that make up the service. By default, every service in the cluster.
    promoted : str
        A primitive that must be promoted on the node that runs `resources`.
    address : str
        The IP address at which a client must get the web page. By default, an address of the service that
        serves the page before the first fault, if there is one.
    together : bool, default True
        Whether `resources` must run on the same node.
    faults : list of str, default ["kill", "power-off"]
        Any of "kill", "power-off", "unplug", "partition" (between the nodes only), "standby", "gateway" (one
        node cannot reach it), and "kill-repeatedly" (up to the migration threshold). The last three must move
        the service.
    kill : list of str
        The primitives to kill. By default, all of the service. "kill-repeatedly" uses the last one.
    fencing : bool, default False
        Whether fencing must be enabled and must really reset an unplugged node.
    ignore_moves, ignore_failures : bool, default False
        Whether to clear the constraints of move commands, or the fail counts, on the copy first.
    recover : list of str
        Commands to run on a failed node as part of its repair.
    """

    resources: Sequence[str] = ()
    promoted: str = ""
    address: str = ""
    together: bool = True
    faults: Sequence[str] = ("kill", "power-off")
    kill: Sequence[str] = ()
    fencing: bool = False
    ignore_moves: bool = False
    ignore_failures: bool = False
    recover: Sequence[str] = ()

    def __post_init__(self) -> None:
        if unknown := set(self.faults) - {"kill", *NODE_FAULTS, *EVICTING_FAULTS}:
            raise ValueError(f"unknown fault {min(unknown)!r}; use kill, {', '.join(NODE_FAULTS | EVICTING_FAULTS)}")

    def run(self, world: World) -> TrialOutcome:
        """Run the trial on a copy of the cluster, up to its first problem."""
        injections: list[Injection] = []
        try:
            _TrialRun(self, world, injections).run()
        except TrialError as error:
            if events := error.step.events:  # The problem may appear only after the fault has been repaired.
                while injections[-1].after.events != events[: len(injections[-1].after.events)]:
                    injections.pop()
                injections[-1] = injections[-1]._replace(after=error.step)
            return TrialOutcome(injections, error)
        return TrialOutcome(injections)


class _TrialRun:
    """One run of a trial. Its methods raise `TrialError`."""

    def __init__(self, trial: FailoverTrial, world: World, injections: list[Injection]) -> None:
        self._injections = injections
        self._trial, self._killed_on = trial, set[str]()
        self._start = TrialState(world)
        names = [*trial.resources, *filter(None, [trial.promoted])]
        self._check_cluster(names)
        if (commands := _list_preparations(trial, world)) or is_busy(Simulation(world)):
            sandbox = Sandbox(world)
            for line in commands:
                sandbox.run(next(iter(read_statuses(world))), line)
            sandbox.settle()
            self._start = self._start.advance(world := sandbox.world, sandbox.inputs)
        self._services = [service for service in find_services(world) if _contains(service, names)]
        self._exclusive = [_forbid_overlap(service) for service in self._services]
        self._parts = {part.id: part for service in self._services for part in service.parts}
        members = {service.name: [part.id for part in service.parts] for service in self._services}
        self._members = [member for name in names for member in members.get(name, [name])]
        if stopped := [name for name in self._members or find_unserved(world) if name not in self._parts]:
            raise TrialError("stopped", self._start, resource=stopped[0])
        self._address = trial.address or _find_served_address(world, self._services)

    def run(self) -> None:
        """Inject each kind of fault, starting from the same state."""
        self._kill(self._start)
        for fault in (fault for fault in self._trial.faults if fault != "kill"):
            self._fail_each_node(fault)
        if self._trial.fencing and not self._has_fencing:  # Last, so that the learner sees any consequences first.
            raise TrialError("no-fencing", self._start)

    def _check_cluster(self, names: Collection[str]) -> None:
        """Report the settings that rule out a failover, which is clearer than the outage that they would cause."""
        step, world = self._start, self._start.world
        if (cib := get_current_cib(world)) is None:
            raise TrialError("absent", step, node=world.nodes[0])
        cluster = unpack_cached(cib, int(world.now), world.timezone)
        if cluster.options.maintenance_mode:
            raise TrialError("maintenance-mode", step)
        statuses = read_statuses(world).values()
        for name in world.nodes:
            states = {status.nodes.get(name) for status in statuses}
            if states != {"online"}:
                key = next((state for state in ("standby", "maintenance") if state in states), "absent")
                raise TrialError(key, step, node=name)
        for leaf in cluster.leaves():
            if not leaf.managed and (not names or leaf.configured_id in names or leaf.top.id in names):
                raise TrialError("unmanaged", step, resource=leaf.configured_id)
        self._has_fencing = cluster.options.fencing_enabled

    def _locate(self, step: TrialState) -> str:
        """Return the node that provides the service."""
        world, trial = step.world, self._trial
        needed = set(self._members if trial.together else self._members[:1])
        connected = (name for name in world.machines if name not in world.network.unplugged)
        activity = {name: read_activity(world.machines[name], self._parts.values()) for name in connected}
        for name in self._members:
            if not any(name in state.serving for state in activity.values()):
                raise TrialError("stopped", step, resource=name)
        nodes = [name for name, state in activity.items() if state.serving and needed <= state.serving]
        if not nodes:
            raise TrialError("apart" if needed else "idle", step, resources=", ".join(self._members))
        if trial.promoted and not (nodes := [name for name in nodes if trial.promoted in activity[name].promoted]):
            raise TrialError("unpromoted", step, resource=trial.promoted)
        if not self._address:
            return nodes[0]
        response = http_client.request_page(Simulation(world), self._address)
        if response.seen != http_client.OK or response.servers[0] not in nodes:
            raise TrialError("unserved", step, address=self._address, response=response.seen)
        return response.servers[0]

    def _list_victims(self, world: World, node: str) -> Sequence[str]:
        """List the resources to kill on a node. Some, such as a volume group, have nothing that can be killed."""
        names = self._members or list(self._parts)
        killable = [name for name in names if build_inputs(world, Disturbance("fails", node, name))]
        return self._trial.kill or killable or names

    def _kill(self, step: TrialState) -> None:
        """Kill each resource separately, unless that has been tested on the active node."""
        node = self._locate(step)
        if "kill" in self._trial.faults and node not in self._killed_on:
            self._killed_on.add(node)
            for name in self._list_victims(step.world, node):
                self._inject(step, Disturbance("fails", node, name))

    def _fail_each_node(self, fault: str) -> None:
        """Fail the active node, recover it, and continue with the node that has taken over."""
        step, remaining = self._start, list(self._start.world.nodes)
        while remaining:
            active = self._locate(step)
            if active not in remaining and fault in EVICTING_FAULTS and step is not self._start:
                return
            node = active if active in remaining or fault in EVICTING_FAULTS else remaining[0]
            step = self._inject(step, self._build_event(fault, step.world, node))
            if fault in EVICTING_FAULTS and self._locate(step) == node:
                raise TrialError("stayed", step, node=node)
            if fault == "power-off" and self._locate(step) == node:
                # Fencing has restarted the node, which does not prove that another node can take over.
                try:
                    self._inject(step, Disturbance("standby", node))
                finally:
                    self._injections.pop()  # This check belongs to the power loss, and decides its result.
            remaining = [name for name in remaining if name != node]
            if fault == "partition" and len(step.world.nodes) == 2:  # Isolating the other node is the same fault.
                return
            if remaining:
                self._kill(step := self._recover(step, node))

    def _build_event(self, fault: str, world: World, node: str) -> Disturbance:
        if fault == "kill-repeatedly":
            event = Disturbance("fails", node, self._list_victims(world, node)[-1])
            return next((each for each in iter_major_faults(world) if replace(each, times=1) == event), event)
        return Disturbance((NODE_FAULTS | EVICTING_FAULTS)[fault], node, world.network.gateway * (fault == "gateway"))

    def _inject(self, before: TrialState, event: Disturbance) -> TrialState:
        """Inject an event, and check that it took effect and that the service survived."""
        # Without fencing, nothing can prevent a brief overlap while an isolated node stops its resources.
        services = self._exclusive if self._has_fencing else self._services
        result = inject_disturbance(before.world, event, services)
        step = before.advance(result.world, result.inputs, event) if result else before.advance(before.world, (), event)
        self._injections.append(Injection(event, before, step))
        if result is None:
            raise TrialError("no-effect", step, node=event.node)
        cause = before.world, result
        reset = list(_iter_reset_nodes(before.world, result.world))
        self._check_exclusive(step, cause, services)
        if event.kind in ("power-off", "unplug"):
            if others := [name for name in reset if name != event.node]:
                raise TrialError("wrong-node", step, node=event.node, other=others[0])
            if _is_unclean(result.world, event.node):
                raise _build_fencing_error(step, event.node)
        if result.outages:
            outage = result.outages[0]
            if outage.verdict is not ServiceVerdict.FLAPPING:
                self._check_client(step, cause)
            key = self._classify_outage(outage.verdict, event)
            raise TrialError(key, step, cause, resource=outage.service, victim=event.other)
        if self._trial.fencing and event.kind == "unplug" and event.node not in reset:
            raise _build_fencing_error(step, event.node)
        self._locate(step)
        return step

    def _check_exclusive(
        self, step: TrialState, cause: tuple[World, InjectionResult], services: Sequence[Service]
    ) -> None:
        """Report a service that ran twice during the cluster's reaction, or that still does."""
        _, result = cause
        for outcome in result.outages:
            if outcome.verdict is ServiceVerdict.MULTIPLE_ACTIVE:
                raise TrialError("twice", step, cause, resource=outcome.service)
        states = ServiceMonitor(self._exclusive).assess(result.world.machines, result.world.network)
        if twice := [service.name for service, state in zip(services, states, strict=True) if state.twice]:
            raise TrialError("twice", step, resource=twice[0])

    def _classify_outage(self, verdict: ServiceVerdict, event: Disturbance) -> str:
        """Return the key of the `TrialError` for a service that did not survive an event."""
        if verdict is ServiceVerdict.FLAPPING:
            return "restless"
        if event.kind == "fails" and event.times == 1:
            return "not-restarted"
        if any(status.failcounts for status in read_statuses(self._start.world).values()):
            return "down-after-failure"  # The cause may be fixed already, but its record still blocks the node.
        return "down"

    def _check_client(self, step: TrialState, cause: tuple[World, InjectionResult]) -> None:
        """Report a service that runs but does not answer the client, which needs other advice than a stopped one."""
        try:
            self._locate(step)
        except TrialError as error:
            if error.key == "unserved":
                raise TrialError(error.key, step, cause, **error._fields) from None

    def _recover(self, step: TrialState, node: str) -> TrialState:
        """Repair the last fault as an administrator would, and bring the cluster back to full strength."""
        sandbox = Sandbox(step.world)
        repairs = list(iter_repairs(step.world))
        if step.events[-1].kind == "standby":
            repairs.append(Disturbance("online", node))
        for repair in (each for each in repairs if each not in set(iter_repairs(self._start.world))):
            sandbox.apply(*build_inputs(sandbox.world, repair))
        sandbox.settle()
        commands = [(node, line) for line in self._trial.recover]
        statuses = read_statuses(sandbox.world)
        commands += [(name, "systemctl start pacemaker") for name in step.world.nodes if name not in statuses]
        if failed := [name for name, status in statuses.items() if status.failcounts]:
            commands.append((failed[0], "crm_resource --cleanup"))
        for command in commands:
            sandbox.run(*command)
            sandbox.settle()
        return step.advance(sandbox.world, sandbox.inputs, Disturbance("repaired", node))


def _list_preparations(trial: FailoverTrial, world: World) -> list[str]:
    """List the commands that remove what the trial ignores."""
    cib = get_current_cib(world)
    constraints = cib.constraints.children if cib is not None and trial.ignore_moves else ()
    moved = dict.fromkeys(item.get("rsc") for item in constraints if is_clearable(item))
    commands = [f"crm_resource --clear --resource {name}" for name in moved]
    return [*commands, "crm_resource --cleanup"] if trial.ignore_failures else commands


def _contains(service: Service, names: Collection[str]) -> bool:
    return not names or service.name in names or any(part.id in names for part in service.parts)


def _forbid_overlap(service: Service) -> Service:
    """Treat every part like data, so that even a brief or unreachable second instance counts as a split brain."""
    return replace(service, parts=tuple(replace(part, kind=ServicePartKind.DATA) for part in service.parts))


def _find_served_address(world: World, services: Sequence[Service]) -> str:
    """Return an address of the services at which the client gets a page, or ""."""
    addresses = (part.instances[0].get("ip") for service in services for part in service.parts)
    responses = (http_client.request_page(Simulation(world), address) for address in addresses if address)
    return next((response.address for response in responses if response.seen == http_client.OK), "")


def _iter_reset_nodes(before: World, after: World) -> Iterator[str]:
    """Yield the nodes that were powered off, rebooted, or fenced from storage."""
    for name in before.nodes:
        old, new = before.machines[name], after.machines[name]
        if not new.on or new.booted > old.booted or new.storage_fenced:
            yield name


def _build_fencing_error(step: TrialState, node: str) -> TrialError:
    if seconds := find_long_fence_delay(step.world, node):
        return TrialError("fenced-late", step, node=node, seconds=str(seconds))
    return TrialError("unfenced", step, node=node)


def _is_unclean(world: World, node: str) -> bool:
    return any(status.nodes.get(node) == "unclean" for name, status in read_statuses(world).items() if name != node)
