"""Sample placement, fail counts and service state at every point in time during a step.

The samples come from the machines and their CIBs, not from event records, so they cannot drift from what the tools
report. Each step is replayed when its samples are first needed. `StateSample.down` is the definition of
downtime that all tables, texts and plots use.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain
from operator import attrgetter, is_
from typing import Final, NamedTuple

from hasim.core.cib import Cib, Element
from hasim.core.moves import read_ban_ends
from hasim.core.resource import Bundle, Clone
from hasim.core.roles import Role
from hasim.core.scheduler.working_set import WorkingSet
from hasim.replay.history.node_states import NodeStateReader
from hasim.replay.log.inputs import RunAction, SessionInput
from hasim.replay.log.steps import Step, apply_within_budget
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.machine_memo import MachineMemo, has_same_settings
from hasim.simulator.linux.storage.device_paths import can_reach, get_volume_key
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.daemons.daemon_state import list_internal_resources
from hasim.simulator.stack.primitive_lookup import has_parameter_rules, list_primitives
from hasim.simulator.stack.status.cluster_status import (
    get_current_cib,
    read_fail_counts,
    read_thresholds,
    read_unique_instances,
    unpack_cached,
)
from hasim.simulator.stack.status.http_client import DOUBLE, OK, ClientResponse, find_last_response, probe_website
from hasim.simulator.stack.status.service_availability import (
    PartActivity,
    Service,
    ServicePart,
    ServicePartKind,
    ServiceState,
    ServingPrimitives,
    assess_service,
    combine_activity,
    find_website,
    has_same_resources,
    inspect_part,
    read_clone_max,
    read_part,
    select_required_parts,
)
from hasim.util.caching import CACHES_ARE_ON
from hasim.util.execution_budget import BudgetPause
from hasim.util.garbage_collection import collect_rarely
from hasim.util.value_class import value_class

MULTIPLE_ACTIVE: Final = "multiple active"
"""The reason for an outage in which a resource runs, or is promoted, on too many nodes."""
_read_daemons = attrgetter("cib", "disk", "corosync", "fencer", "frozen")
_read_hardware = attrgetter("power", "interfaces")
_RESOURCE_TAGS = ("primitive", "group", "clone", "master", "bundle")


@dataclass(frozen=True, slots=True)
class SampledConfiguration:
    """The parts of a configuration that sampling needs.

    `resources` has an entry for every resource id, nested ones included. `services` are the top-level resources that
    have clients, and `disabled` lists the services whose target role is Stopped. `website` is the service that
    contains the website's server, and `website_services` also has those of its address and any other servers.
    `members` lists the primitives of each resource. `website_address` is the primitive of the website's address, if
    that is certain. `fence_devices` are the primitives of the class stonith. `bans` has the epoch time at which the
    ban of each (resource, node) pair ends.
    """

    primitives: tuple[str, ...] = ()
    parts: tuple[ServicePart, ...] = ()
    resources: Mapping[str, Service] = field(default_factory=dict)
    services: tuple[str, ...] = ()
    disabled: frozenset[str] = frozenset()
    promotable: frozenset[str] = frozenset()
    thresholds: Mapping[str, int] = field(default_factory=dict)
    website: str = ""
    website_services: tuple[str, ...] = ()
    members: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    website_address: str = ""
    fence_devices: frozenset[str] = frozenset()
    bans: Mapping[tuple[str, str], float] = field(default_factory=dict)


@value_class
class StateSample:
    """The state from `time` (seconds) until the next sample.

    `roles` and `fail_counts` are keyed by (primitive, node). `down` maps each unavailable resource to the reason, and
    `providers` maps each available one to its nodes. `response` is None if there is no website. For `node_states`
    and `fencing_states`, see `NodeStateReader.read` and `NodeStateReader.read_fencing`.
    """

    time: float = field(compare=False)
    catalog: SampledConfiguration
    roles: Mapping[tuple[str, str], str]
    fail_counts: Mapping[tuple[str, str], int]
    down: Mapping[str, str]
    node_states: Mapping[str, str]
    fencing_states: Mapping[str, str]
    providers: Mapping[str, tuple[str, ...]]
    response: ClientResponse | None
    workers: Mapping[tuple[str, str], bool]
    """The web servers whose main process is dead while their child processes still answer."""

    def select_unavailable(self, resources: Sequence[str]) -> tuple[str, ...]:
        """Return those of the resources that are down."""
        return tuple(name for name in resources if name in self.down)


class _Inspection(NamedTuple):
    """What the primitives on a machine do, and those of them whose main process runs."""

    machine: Machine
    inspected: Machine
    """The earlier state of `machine` from which the result was read."""
    activity: ServingPrimitives
    running: frozenset[str]


class _ServiceSources(NamedTuple):
    """Everything besides the configuration that decides whether a service is up."""

    activity: Mapping[str, ServingPrimitives]
    roles: Mapping[tuple[str, str], str]
    unplugged: frozenset[str]
    response: ClientResponse | None


class StateSampler:
    """Take samples of successive states, inspecting only the machines that have changed.

    `logs` is whether the machines write their logs during `run_step`. With `services_only`, the samples have no fail
    counts and no node states, which are the most expensive parts.
    """

    def __init__(self, *, logs: bool = True, services_only: bool = False) -> None:
        self._logs = logs
        self._services_only = services_only
        self._forget()

    def _forget(self) -> None:
        self._configuration: Element | None = None
        self._catalog = SampledConfiguration()
        self._has_date_rules = False
        self._inspections: dict[str, _Inspection] = {}
        self._inspected_parts: dict[str, ServicePart] = {}
        self._memos = defaultdict[str, MachineMemo[ServicePart, PartActivity]](lambda: MachineMemo(inspect_part))
        self._node_state_reader = NodeStateReader()

        # Each result below is cached with its sources, and is computed again when they change.
        self._cluster_sources: list[object] = []
        self._read_at = 0.0
        self._fail_counts: dict[tuple[str, str], int] = {}
        self._node_states: dict[str, str] = {}
        self._fencing_states: dict[str, str] = {}
        self._response_sources: list[object] = []
        self._response: ClientResponse | None = None
        self._activity_sources: object = None
        self._activity: dict[str, ServingPrimitives] = {}
        self._roles: dict[tuple[str, str], str] = {}
        self._workers: dict[tuple[str, str], bool] = {}
        self._service_sources: _ServiceSources | None = None
        self._down: dict[str, str] = {}
        self._providers: dict[str, tuple[str, ...]] = {}

    @property
    def recheck_by(self) -> float:
        """The epoch time at which the last sample can become outdated without an event, or inf."""
        return self._node_state_reader.recheck_by

    def sample(self, world: World | Simulation) -> StateSample:
        """Return the current state. Most events change only a part of it, so the rest is reused."""
        sim = Simulation(world) if isinstance(world, World) else world
        if not CACHES_ARE_ON:
            self._forget()
        if self._services_only:
            self._update_catalog(sim)
        else:
            self._update_cluster_state(sim)
        inspections = {node: self._inspect(machine) for node, machine in sim.machines.items()}
        self._update_response(sim, inspections)
        self._update_activity(sim, inspections)
        self._update_services(sim.network.unplugged)
        return StateSample(
            time=world.time / 1000,
            catalog=self._catalog,
            roles=self._roles,
            fail_counts=self._fail_counts,
            down=self._down,
            node_states=self._node_states,
            fencing_states=self._fencing_states,
            providers=self._providers,
            response=self._response,
            workers=self._workers,
        )

    def _update_activity(self, sim: Simulation, inspections: Mapping[str, _Inspection]) -> None:
        """Combine what runs on the machines with what only the daemons know, unless neither has changed."""
        catalog = self._catalog
        # A fence device has no process on the machine, so only the node's daemons know whether it runs.
        in_daemons = {node: list_internal_resources(stack) for node, stack in sim.stacks.items()}
        on_machines = [(node, inspection.activity, inspection.running) for node, inspection in inspections.items()]
        sources = catalog, on_machines, in_daemons
        if sources == self._activity_sources and not sim.storage.lost:
            return
        self._activity_sources = None if sim.storage.lost else sources

        in_executor = frozenset(part.id for part in catalog.parts if part.agent.in_executor)
        web_servers = {part.id for part in catalog.parts if part.is_web_server}.intersection(catalog.primitives)
        activity: dict[str, ServingPrimitives] = {}
        roles: dict[tuple[str, str], str] = {}
        workers: dict[tuple[str, str], bool] = {}
        for node, state, running in on_machines:
            internal = in_executor.intersection(in_daemons.get(node, ()))
            serving = (state.serving | internal) - _find_diskless(sim, node, catalog)
            activity[node] = state if serving == state.serving else state._replace(serving=serving)
            # A web server that serves without its main process has only its workers left.
            for name in sorted((state.serving & web_servers) - running):
                workers[name, node] = True
            for name in sorted(running | internal):
                roles[name, node] = _get_role(name, state, catalog)
        self._activity, self._roles, self._workers = activity, roles, workers

    def _update_cluster_state(self, sim: Simulation) -> None:
        """Read the configuration, the fail counts, and the node states, unless their sources are unchanged."""
        # The sources are immutable, so the same objects give the same result, unless time alone changes it.
        sources: list[object] = [sim.network]
        sources += chain(*map(_read_daemons, sim.stacks.values()), *map(_read_hardware, sim.machines.values()))
        is_current = self._read_at <= sim.now < self.recheck_by and not self._has_date_rules
        if is_current and _are_identical(sources, self._cluster_sources):
            return
        self._cluster_sources = sources
        self._read_at = sim.now
        self._update_catalog(sim)
        self._fail_counts = read_fail_counts(sim)
        self._node_states = self._node_state_reader.read(sim)
        self._fencing_states = self._node_state_reader.read_fencing(sim)

    def _update_response(self, sim: Simulation, inspections: Mapping[str, _Inspection]) -> None:
        """Request the website, unless everything that the response depends on is unchanged."""
        # These objects are immutable, so comparing their identities detects any change.
        sources: list[object] = [self._configuration, self._catalog, sim.network, sim.storage, find_last_response(sim)]
        for node, machine in sim.machines.items():
            sources += (inspections[node].activity, machine.zones, machine.selinux)
        if not _are_identical(sources, self._response_sources):
            self._response = probe_website(sim)
            self._response_sources = sources

    def _update_services(self, unplugged: frozenset[str]) -> None:
        """Find the providers of each resource, or the reason why it is down, if the activity has changed.

        A resource that is active on too many nodes is down, even if it answers. Otherwise, the website is judged by the
        response that a client gets, and every other resource by what runs on the nodes.
        """
        catalog = self._catalog
        sources = _ServiceSources(self._activity, self._roles, unplugged, self._response)
        if sources == self._service_sources:
            return
        activity, roles, _, response = sources
        self._service_sources = sources
        self._down, self._providers = {}, {}  # Earlier samples keep the old mappings.
        # Each partition may run its own fence device.
        node_counts = Counter(name for name, _ in roles if name not in catalog.fence_devices)
        for name, service in catalog.resources.items():
            served = assess_service(service, activity, unplugged)
            if _is_multiple_active(service, served, node_counts):
                self._down[name] = MULTIPLE_ACTIVE
            elif name == catalog.website and response is not None:  # What the client sees decides.
                if response.seen == OK:
                    self._providers[name] = response.servers
                elif served.is_available:
                    self._down[name] = MULTIPLE_ACTIVE if response.seen == DOUBLE else "unreachable"
                else:
                    self._down[name] = _explain_outage(service, activity)
            elif _is_bypassed(service, served, activity, catalog):
                self._down[name] = "unreachable"
            elif served.is_available:
                self._providers[name] = served.by
            else:
                self._down[name] = _explain_outage(service, activity)

    def sample_step(self, before: World, step: Step) -> list[StateSample]:
        """Return the distinct states during a step. If `run_step` did not sample it, it is replayed once."""
        if not CACHES_ARE_ON or step._derived.get("before") is not before:
            sim = _SampledWorld(before, self)
            # A command may read the logs, and writing them affects when an input exceeds its budget.
            sim.logs = isinstance(step.input.action, RunAction) or not step.settled
            if step.world.time != before.time:  # Otherwise, the step has only its final state.
                with collect_rarely():
                    apply_within_budget(sim, step.input)
            self._cache_samples(sim, before, step)
        samples: list[StateSample] = step._derived["samples"]
        return samples

    def run_step(self, before: World, session_input: SessionInput) -> Step:
        """Apply an input and sample it in the same pass, so that `sample_step` need not replay it."""
        sim = _SampledWorld(before, self)
        sim.logs = self._logs
        result, settled = apply_within_budget(sim, session_input)
        step = Step(session_input, result, sim.freeze(), settled)
        self._cache_samples(sim, before, step)
        return step

    def _cache_samples(self, sim: _SampledWorld, before: World, step: Step) -> None:
        """Store the samples that `sim` took during a step in that step, followed by a sample of the final state."""
        # For the final state, inspect a machine again if anything but its logs and its shell has changed.
        for name, machine in step.world.machines.items():
            cached = self._inspections.get(name)
            if cached and not has_same_settings(cached.inspected, machine):
                del self._inspections[name]
        last = self.sample(step.world)
        samples = [sample for sample in sim.samples if sample.time < last.time]
        if not samples or samples[-1] != last:  # Samples are equal if their states are, whatever their times.
            samples.append(last)
        step._derived.update(samples=samples, before=before)

    def _update_catalog(self, world: World | Simulation) -> None:
        """Read the configuration if it has changed, or has rules whose result depends on the time or the status."""
        cib = get_current_cib(world)
        configuration = cib.configuration if cib is not None else None
        has_rules = self._has_date_rules or (configuration is not None and has_parameter_rules(configuration))
        previous, self._configuration = self._configuration, configuration
        if not has_rules and _has_same_resources(previous, configuration):
            return
        if cib is None:
            self._has_date_rules = False
            catalog = SampledConfiguration()
        else:
            elements = chain(cib.resources.walk(), cib.rsc_defaults.walk())
            self._has_date_rules = any(element.tag == "date_expression" for element in elements)
            catalog = _read_catalog(cib, world)
        # What was inspected and assessed for another configuration is no longer valid.
        if catalog != self._catalog:
            self._catalog = catalog
            # Fence devices and other resources that exist only inside Pacemaker leave nothing to inspect.
            self._inspected_parts = {part.id: part for part in catalog.parts if not part.agent.in_executor}
            self._inspections = {}
            self._service_sources = None

    def _inspect(self, machine: Machine) -> _Inspection:
        """Return what runs on a machine, reusing the last result if the machine has the same resources."""
        cached = self._inspections.get(machine.name)
        if cached is not None and cached.machine is machine:
            return cached
        if cached is not None and has_same_resources(cached.machine, machine):
            inspection = _Inspection(machine, cached.inspected, cached.activity, cached.running)
        else:
            serving = self._memos[machine.name].answer(machine, self._inspected_parts)
            running = frozenset(name for name, part in serving.items() if part.is_running)
            running = running.intersection(self._catalog.primitives)
            inspection = _Inspection(machine, machine, combine_activity(machine, serving), running)
        self._inspections[machine.name] = inspection
        return inspection


def _has_same_resources(first: Element | None, second: Element | None) -> bool:
    """Return whether two configurations differ at most in the attributes of their nodes, as after a standby."""
    if first is second or first is None or second is None:
        return first is second
    if has_parameter_rules(first) or len(first.children) != len(second.children):
        return False
    for old, new in zip(first.children, second.children, strict=True):
        if old.tag == new.tag == "nodes":
            if [node.attributes for node in old.children] != [node.attributes for node in new.children]:
                return False
        elif old != new:
            return False
    return True


def _get_role(primitive: str, activity: ServingPrimitives, catalog: SampledConfiguration) -> str:
    """Return the role of a primitive that runs on the machine that `activity` describes."""
    if primitive not in catalog.promotable:
        return "Started"
    return "Promoted" if primitive in activity.promoted else "Unpromoted"


def _are_identical(first: Sequence[object], second: Sequence[object]) -> bool:
    return len(first) == len(second) and all(map(is_, first, second, strict=False))


def _find_diskless(sim: Simulation, node: str, catalog: SampledConfiguration) -> set[str]:
    """Return the primitives that cannot serve data on a node, because it has lost the connection to their disk."""
    if not sim.storage.lost:
        return set()
    diskless = set()
    for part in catalog.parts:
        parameters = part.get_instances(node)[0]
        device = parameters.get("device", "")
        # Only a path such as "/dev/sdb1" is checked, not an NFS export such as "server:/data".
        if device.startswith("/") and not can_reach(sim, node, get_volume_key(sim, node, device)):
            diskless.add(part.id)
    return diskless


def _is_multiple_active(service: Service, served: ServiceState, node_counts: Counter[str]) -> bool:
    """Return whether a resource is active on too many nodes, given the number of nodes that run each primitive."""
    if served.twice in (ServicePartKind.ADDRESS, ServicePartKind.DATA):
        return True
    return not service.clone and any(node_counts[part.id] > 1 for part in service.parts)


def _is_bypassed(
    service: Service, served: ServiceState, activity: Mapping[str, ServingPrimitives], catalog: SampledConfiguration
) -> bool:
    """Return whether the website's cloned server runs only on nodes that do not have the website's address."""
    serving_nodes = served.by
    is_server = service.clone and catalog.members[service.name] == catalog.members.get(catalog.website)
    if not (is_server and serving_nodes and catalog.website_address):
        return False
    return all(catalog.website_address not in activity[node].serving for node in serving_nodes)


def _explain_outage(service: Service, activity: Mapping[str, ServingPrimitives]) -> str:
    """Return why a service is unavailable, by finding the condition without which it would be served."""
    if not service.promoted and service.parts:  # Usually, no machine has even the first part.
        if not any(service.parts[0].id in state.serving for state in activity.values()):
            return "not running"
    without_firewall = {name: state._replace(is_firewalled=False) for name, state in activity.items()}
    # Would it be served without firewalls and unplugged cables? `by` lists the nodes that would serve it.
    if assess_service(service, without_firewall, unplugged=()).by:
        return "unreachable"
    # Would it be served if, in addition, it needed no promoted instance?
    if assess_service(replace(service, promoted=0), without_firewall, unplugged=()).by:
        return "not promoted"
    return "not running"


def _read_catalog(cib: Cib, world: World | Simulation) -> SampledConfiguration:
    """Return what sampling needs to know about a configuration at the current time."""
    now = int(world.now)
    cluster = unpack_cached(cib, now, world.timezone)
    parts, enabled = _read_parts(cib, cluster, world)
    promoted_max = _read_promoted_max(cluster)
    resources: dict[str, Service] = {}
    members_by_id: dict[str, tuple[str, ...]] = {}
    services: list[str] = []
    disabled: set[str] = set()
    promotable: set[str] = set()
    for top in cib.resources.children:
        is_clone = top.tag not in ("primitive", "group")
        promoted = promoted_max.get(top.id, 0)
        clone_max = read_clone_max(top, cib, now, world.timezone)
        # Nested resources get their own entries, with the clone settings of the top-level one.
        for element in top.walk():
            if element.tag in _RESOURCE_TAGS:
                members = tuple(_list_members(element))
                members_by_id[element.id] = members
                required = select_required_parts({name: parts.get(name) for name in members}, enabled)
                resources[element.id] = Service(element.id, required, is_clone, promoted, clone_max)
        top_members = _list_members(top)
        if promoted:
            promotable.update(top_members)
        # A part is None if its agent is not installed, in which case it is assumed to have clients.
        may_have_clients = any(part is None or part.has_clients for part in map(parts.get, top_members))
        if may_have_clients:
            services.append(top.id)
            if top_members[0] not in enabled:  # Stopping a group's first member stops the rest.
                disabled.add(top.id)
    primitives = list_primitives(cib)
    catalog = SampledConfiguration(
        primitives=tuple(dict.fromkeys(primitive.id for primitive in primitives)),
        fence_devices=frozenset(item.id for item in primitives if item.get("class") == "stonith"),
        parts=tuple(filter(None, parts.values())),
        resources=resources,
        services=tuple(services),
        disabled=frozenset(disabled),
        promotable=frozenset(promotable),
        thresholds=read_thresholds(cib, now, world.timezone),
        members=members_by_id,
        bans=read_ban_ends(cib),
    )
    return _add_website(catalog, cib)


def _read_parts(
    cib: Cib, cluster: WorkingSet, world: World | Simulation
) -> tuple[dict[str, ServicePart | None], set[str]]:
    """Return the parts of all resources by ID, and the IDs of those whose target role is not Stopped.

    A part holds the agent and the parameters of a primitive. It is None if the agent is not installed.
    """
    unique_instances = read_unique_instances(cib, int(world.now), world.timezone)
    parts = {
        primitive.id: read_part(world, cib, primitive, unique_instances.get(primitive.id, ()))
        for primitive in list_primitives(cib)
    }
    enabled = {leaf.configured_id for leaf in cluster.leaves() if leaf.target_role is not Role.STOPPED}
    for bundle in cluster.resources:
        # A bundle without a primitive is one part, whose instances are its containers.
        if isinstance(bundle, Bundle) and bundle.element.first("primitive") is None:
            containers = [replica.container for replica in bundle.replicas]
            template = containers[0].element.with_attributes({"id": bundle.id})
            parts[bundle.id] = read_part(world, cib, template, [container.id for container in containers])
            if containers[0].id in enabled:
                enabled.add(bundle.id)
    return parts, enabled


def _read_promoted_max(cluster: WorkingSet) -> dict[str, int]:
    """Return the number of instances that each bundle and promotable clone may promote."""
    return {
        top.configured_id: top.promoted_max
        for top in cluster.resources
        if isinstance(top, Bundle) or (isinstance(top, Clone) and top.promotable)
    }


def _add_website(catalog: SampledConfiguration, cib: Cib) -> SampledConfiguration:
    """Return a copy of `catalog` with the fields that describe the website, if there is one."""
    website = find_website(cib)
    if not website:
        return catalog
    return replace(
        catalog,
        website=website.services[0] if website.servers else "",
        website_services=website.services,
        website_address=website.address_id if website.is_certain else "",
    )


def _list_members(resource: Element) -> list[str]:
    """Return the IDs of a resource's parts. A bundle without a primitive is a single part with the bundle's ID."""
    members = [element.id for element in resource.walk() if element.tag == "primitive"]
    if not members and resource.tag == "bundle":
        return [resource.id]
    return members


class _SampledWorld(Simulation):
    """A simulation that takes a sample whenever its clock is about to advance."""

    def __init__(self, world: World, sampler: StateSampler) -> None:
        self._time = world.time
        super().__init__(world)
        self.samples: list[StateSample] = []
        self._sampler = sampler

    @property
    def time(self) -> int:
        return self._time

    @time.setter
    def time(self, value: int) -> None:
        # Sample the state before the clock moves. Sampling does not count against the input's work budget.
        while value != self._time:
            with BudgetPause():
                sample = self._sampler.sample(self)
            if not self.samples or self.samples[-1] != sample:
                self.samples.append(sample)
            # The state can change without an event, so stop at each time at which it may.
            recheck_in_ms = max(1, 1000 * (self._sampler.recheck_by - self.now))
            self._time = round(min(value, self._time + recheck_in_ms))
