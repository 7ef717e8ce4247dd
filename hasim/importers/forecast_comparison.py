"""Comparison of an imported cluster with the scheduler's forecast for the same file.

The forecast assumes that every action succeeds and that nothing else happens. In the simulation, fenced nodes reboot,
agents set attributes and operations fail. To find the reason for a difference, the forecast is repeated for the inputs
of the simulated scheduler: the reason is the event between two consecutive inputs that lead to different forecasts.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from enum import StrEnum
from functools import cached_property
from typing import Final

from hasim.core.cib import Cib
from hasim.core.failcount import FAILURE_PREFIXES
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.i18n import format_list, translate
from hasim.importers.scheduler_forecast import has_status, read_roles, simulate_startup, simulate_until_idle
from hasim.replay.sandbox import Sandbox
from hasim.replay.scenarios.recorded_status import (
    find_agentless_resources,
    is_shutting_down,
    list_recorded_instances,
    unpack_recorded_status,
)
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack import World
from hasim.simulator.stack.agents.ocf import OK, PROMOTED
from hasim.simulator.stack.daemons.status_edits import put_attribute
from hasim.simulator.stack.status.records import (
    FenceFailureRecord,
    FenceSuccessRecord,
    JoinRecord,
    OperationResultRecord,
    TransitionEndRecord,
    TransitionRecord,
)

OBSERVATION_SECONDS: Final = 60
"""The number of seconds that the cluster runs before the comparison waits for it to settle."""
MAX_RECORDS: Final = 10_000
"""The number of event records after which a cluster is assumed to be in an endless loop."""
MAX_LISTED: Final = 6
"""The maximum number of differences listed per reason. The rest are only counted."""

_Key = tuple[str, str]
"""A key of the form ("node", name) or ("resource", id)."""
_State = Mapping[_Key, tuple[str, ...]]


class DifferenceReason(StrEnum):
    """Why a simulated cluster differs from the scheduler's forecast."""

    UNEXPLAINED = "unexplained"
    NEW_FAILURE = "new-failure"
    NOT_SETTLED = "not-settled"
    MISSING_AGENT = "missing-agent"
    START_FAILURE = "start-failure"
    FAILED_AGAIN = "failed-again"
    FENCING_FAILED = "fencing-failed"
    NODES_STARTED = "nodes-started"
    SHUTDOWN_CANCELED = "shutdown-canceled"
    NODE_REJOINED = "node-rejoined"
    NODE_JOINED = "node-joined"
    NODE_LEFT = "node-left"
    QUORUM = "quorum"
    ATTRIBUTES = "attributes"
    TIME = "time"
    RESCHEDULED = "rescheduled"
    RECHECK = "recheck"


_INCONCLUSIVE: Final = (
    DifferenceReason.UNEXPLAINED,
    DifferenceReason.NEW_FAILURE,
    DifferenceReason.NOT_SETTLED,
    DifferenceReason.MISSING_AGENT,
)
_NORMAL_STARTUP: Final = (
    DifferenceReason.ATTRIBUTES,
    DifferenceReason.NODE_JOINED,
    DifferenceReason.RESCHEDULED,
    DifferenceReason.RECHECK,
)
_Cause = tuple[DifferenceReason, tuple[str, ...]]


@dataclass(frozen=True, slots=True)
class ForecastDifference:
    """A node or resource that does not reach the state that the scheduler predicts for the imported file.

    Attributes
    ----------
    kind : {"node", "resource"}
        What differs.
    name : str
        The name of the node or the id of the primitive.
    forecast, simulated : tuple of str
        For a node, ``("online",)``, ``("unclean",)`` or ``("offline",)``. For a resource, the nodes where it is active,
        such as ``("node1 (Promoted)", "node2")``. They are equal if the resource recovered from a new failure.
    reason : DifferenceReason
        The event that changed the outcome.
    causes : tuple of str
        The nodes, attributes, or operations that `reason` refers to.

    Examples
    --------
    >>> from hasim.importers import parse_config
    >>> config = parse_config('''property stonith-enabled=false
    ... primitive app ocf:pacemaker:Dummy params fail_start_on=node1''')
    >>> (difference,) = config.differences
    >>> difference.forecast, difference.simulated, difference.causes
    (('node1',), ('node2',), ('app_start_0@node1',))
    """

    kind: str
    name: str
    forecast: tuple[str, ...]
    simulated: tuple[str, ...]
    reason: DifferenceReason
    causes: tuple[str, ...] = ()

    @property
    def explained(self) -> bool:
        """Whether a real cluster is expected to differ too. If not, results of the simulation are unreliable."""
        return self.reason not in _INCONCLUSIVE

    def describe(self, lang: str = "en") -> str:
        """Describe both states in the language `lang`."""
        forecast, simulated = (", ".join(state) or "Stopped" for state in (self.forecast, self.simulated))
        return translate("import.forecast.difference", lang, name=self.name, forecast=forecast, simulated=simulated)

    def describe_reason(self, lang: str = "en") -> str:
        """Describe the reason in the language `lang`."""
        causes = list(self.causes[:MAX_LISTED])
        if more := len(self.causes) - len(causes):
            causes.append(translate("import.more", lang, count=more))
        listed = ", ".join(causes) if more else format_list(causes, lang)
        return translate(f"import.forecast.{self.reason}", lang, causes=listed)


def format_differences(differences: Iterable[ForecastDifference], lang: str) -> list[str]:
    """Format differences as one heading per reason, followed by indented lines."""
    groups: dict[str, list[ForecastDifference]] = {}
    for difference in differences:
        groups.setdefault(difference.describe_reason(lang), []).append(difference)
    lines = []
    for reason, group in groups.items():
        lines.append(translate("import.forecast.heading", lang, reason=reason))
        lines += [f"  {difference.describe(lang)}" for difference in group[:MAX_LISTED]]
        if rest := group[MAX_LISTED:]:
            lines.append(f"  {translate('import.forecast.others', lang, names=', '.join(item.name for item in rest))}")
    return lines


@dataclass(frozen=True)
class _Snapshot:
    """A scheduler input at time `now` (epoch seconds). `position` is the index of the next event record."""

    cib: Cib
    now: int
    position: int

    @cached_property
    def cluster(self) -> WorkingSet:
        return unpack_cluster(self.cib, self.now)

    @cached_property
    def forecast(self) -> _State:
        return _read_state(simulate_until_idle(self.cib, self.now), forecast=True)


class ForecastComparison:
    """A comparison between the forecast for `cib` and the simulated behavior of the imported cluster.

    `world` is a copy of the cluster after settling. `settled` is False if the cluster was still busy at the time limit.
    """

    def __init__(self, cib: Cib, initial: World) -> None:
        sandbox = Sandbox(initial, lambda sim: len(sim.records) > MAX_RECORDS)
        sandbox.apply({"wait": OBSERVATION_SECONDS})
        self.settled = len(sandbox.world.records) <= MAX_RECORDS and sandbox.settle()
        self.world = sandbox.world
        self._records = [*initial.setup_transitions, *(item for step in sandbox.steps for item in step.world.records)]
        recorded = unpack_recorded_status(cib, initial.start)
        self._resumed = recorded is not None
        instances = list_recorded_instances(recorded) if recorded is not None else []
        self._agentless = tuple(sorted(find_agentless_resources(instances)))
        # A remote node that has failed is unreachable from every cluster node.
        self._known_failures = {
            (instance.name, "" if instance.is_connection else instance.node.name)
            for instance in instances
            if instance.failures
        }
        self._started = () if self._resumed or not has_status(cib) else initial.nodes
        if recorded is None:
            cib = simulate_startup(cib.with_section(cib.status.with_children(())), initial.start)
        else:
            cib = recorded.cib
        self._inputs = [_Snapshot(cib, initial.start, 0)]
        self._inputs += [
            _Snapshot(record.cib, initial.start + record.time // 1000, position)
            for position, record in enumerate(self._records)
            if isinstance(record, TransitionRecord)
        ]
        final = _find_dc_cib(self.world)
        self._final = (
            None if final is None else _Snapshot(final, initial.start + self.world.time // 1000, len(self._records))
        )

    @cached_property
    def differences(self) -> tuple[ForecastDifference, ...]:
        """The differences, ordered by reason with the unexplained ones first."""
        forecast = self._inputs[0].forecast
        simulated = {} if self._final is None else _read_state(self._final.cluster, forecast=False)
        causes = {
            key: self._find_cause(key, simulated.get(key))
            for key in sorted({*forecast, *simulated})
            if forecast.get(key) != simulated.get(key)
        }
        for record in self._list_failures(self._records):
            if not self._is_known(record):
                causes[("resource", record.resource.partition(":")[0])] = self._explain_failures([record])
        differences = [
            ForecastDifference(*key, _get_value(forecast, key), _get_value(simulated, key), reason, names)
            for key, (reason, names) in causes.items()
            # A file without a status has no attributes or placement that the simulation could contradict.
            if self._resumed or reason not in _NORMAL_STARTUP
        ]
        differences += [
            ForecastDifference("node", name, ("offline",), ("online",), DifferenceReason.NODES_STARTED)
            for name in self._started
        ]
        if not self.settled and all(difference.explained for difference in differences):
            differences += self._list_restless(forecast, simulated)
        return tuple(sorted(differences, key=lambda difference: list(DifferenceReason).index(difference.reason)))

    def _list_restless(self, forecast: _State, simulated: _State) -> list[ForecastDifference]:
        """Report the resource of the last operation as not settled, even if it momentarily matches the forecast."""
        last = [record for record in self._records if isinstance(record, OperationResultRecord)][-1:]
        keys = [("resource", record.resource.partition(":")[0]) for record in last]
        return [
            ForecastDifference(
                *key, _get_value(forecast, key), _get_value(simulated, key), DifferenceReason.NOT_SETTLED
            )
            for key in keys
        ]

    def _find_cause(self, key: _Key, simulated: tuple[str, ...] | None) -> _Cause:
        """Bisect the scheduler inputs to find the event that made the forecast for `key` match the simulation."""
        inputs, expected = self._inputs, self._inputs[0].forecast.get(key)
        if inputs[-1].forecast.get(key) != simulated:
            if self._final is None or not self.settled or self._final.forecast.get(key) != simulated:
                return self._explain_unfinished(key, simulated)
            inputs = [*inputs, self._final]  # Transitions without actions are not recorded.
        low, high = 0, len(inputs) - 1
        if inputs[1].forecast.get(key) != expected:
            high = 1
        while high - low > 1:
            middle = (low + high) // 2
            low, high = (low, middle) if inputs[middle].forecast.get(key) == simulated else (middle, high)
        return self._explain_change(key, inputs[low], inputs[high])

    def _explain_unfinished(self, key: _Key, simulated: tuple[str, ...] | None) -> _Cause:
        """Explain why the cluster did not carry out the last decision of its scheduler."""
        records = self._records[self._inputs[-1].position :]
        if targets := sorted({record.target for record in self._records if isinstance(record, FenceFailureRecord)}):
            return DifferenceReason.FENCING_FAILED, tuple(targets)
        if failures := self._list_failures(records if self.settled and self._final else self._records):
            return self._explain_failures(failures)
        if not self.settled:
            return DifferenceReason.NOT_SETTLED, ()
        if any(isinstance(record, TransitionEndRecord) and record.end == "complete" for record in records):
            last = self._inputs[-1]
            after_one = simulate_until_idle(last.cib, last.now, limit=1)
            if _read_state(after_one, forecast=True).get(key) == simulated:
                return DifferenceReason.RECHECK, ()
        return DifferenceReason.UNEXPLAINED, ()

    def _explain_change(self, key: _Key, before: _Snapshot, after: _Snapshot) -> _Cause:
        """Explain why two consecutive scheduler inputs lead to different forecasts for `key`."""
        is_resuming = before is self._inputs[0] and self._resumed
        if is_resuming and is_shutting_down(before.cluster):
            return DifferenceReason.SHUTDOWN_CANCELED, ()
        records = self._records[before.position : after.position]
        joined = tuple(sorted({record.node for record in records if isinstance(record, JoinRecord)}))
        if key[1] in joined:
            return self._explain_join((key[1],), after)
        if failures := self._list_failures(records):
            return self._explain_failures(failures)
        if membership := self._explain_membership(before, after):
            return membership
        if before.cluster.quorate != after.cluster.quorate:
            return DifferenceReason.QUORUM, ()
        expected = before.forecast.get(key)
        if attributes := self._find_deciding_attributes(key, before, after):
            return DifferenceReason.ATTRIBUTES, attributes
        if _Snapshot(after.cib, before.now, 0).forecast.get(key) == expected:
            return DifferenceReason.TIME, ()
        if is_resuming:
            reason = DifferenceReason.MISSING_AGENT if self._agentless else DifferenceReason.UNEXPLAINED
            return reason, self._agentless
        return self._explain_remote_join(joined, after)

    def _find_deciding_attributes(self, key: _Key, before: _Snapshot, after: _Snapshot) -> tuple[str, ...]:
        """Return the names of the changed node attributes if undoing the changes alters the forecast for `key`."""
        changes = list(_iter_attribute_changes(before.cluster, after.cluster))
        if not changes:
            return ()
        status = after.cib.status
        for node_id, name, value in changes:
            status = put_attribute(status, node_id, name, value)
        undone = _Snapshot(after.cib.with_section(status), after.now, 0)
        if undone.forecast.get(key) == after.forecast.get(key):
            return ()
        return tuple(sorted({name for _, name, _ in changes}))

    def _explain_remote_join(self, joined: tuple[str, ...], after: _Snapshot) -> _Cause:
        """Name the remote nodes among those that `joined` or, if there are none, the new scheduler run itself."""
        remote = tuple(node.name for node in after.cluster.nodes if node.is_remote and node.name in joined)
        if remote:
            return self._explain_join(remote, after)
        return DifferenceReason.RESCHEDULED, ()

    def _explain_join(self, nodes: tuple[str, ...], after: _Snapshot) -> _Cause:
        fenced = {record.target for record in self._records[: after.position] if isinstance(record, FenceSuccessRecord)}
        rejoined = tuple(name for name in nodes if name in fenced)
        return (DifferenceReason.NODE_REJOINED, rejoined) if rejoined else (DifferenceReason.NODE_JOINED, nodes)

    def _explain_membership(self, before: _Snapshot, after: _Snapshot) -> _Cause | None:
        """Return a cause if nodes joined or left contrary to the earlier forecast, otherwise None."""
        joined, left = [], []
        for node in after.cluster.nodes:
            key = ("node", node.name)
            if node.is_remote:
                continue  # Their state follows from the placement of resources.
            was_up, is_up = (snapshot.forecast.get(key) == ("online",) for snapshot in (before, after))
            if is_up and not was_up:
                joined.append(node.name)
            elif was_up and not is_up:
                left.append(node.name)
        if joined:
            return self._explain_join(tuple(joined), after)
        if left:
            is_restoration = before is self._inputs[0]
            return DifferenceReason.UNEXPLAINED if is_restoration else DifferenceReason.NODE_LEFT, tuple(left)
        return None

    def _list_failures(self, records: Iterable[EventRecord]) -> list[OperationResultRecord]:
        """Return the failed operations. A probe that finds a resource active does not count as a failure."""
        failed = (record for record in records if isinstance(record, OperationResultRecord) and record.failed)
        return [
            item for item in failed if item.interval or item.operation != "monitor" or item.rc not in (OK, PROMOTED)
        ]

    def _is_known(self, record: OperationResultRecord) -> bool:
        """Return whether the file records a failure of the same resource on the same node."""
        return not self._known_failures.isdisjoint({(record.resource, record.node), (record.resource, "")})

    def _explain_failures(self, records: list[OperationResultRecord]) -> _Cause:
        new = [record for record in records if not self._is_known(record)]
        names = {f"{item.resource}_{item.operation}_{item.interval}@{item.node}" for item in new or records}
        if not new:
            return DifferenceReason.FAILED_AGAIN, tuple(sorted(names))
        return DifferenceReason.NEW_FAILURE if self._resumed else DifferenceReason.START_FAILURE, tuple(sorted(names))


def _find_dc_cib(world: World) -> Cib | None:
    """Return the CIB of the first DC, or None if there is none."""
    stacks = world.stacks.items()
    return next((stack.cib for name, stack in stacks if stack.controller and stack.controller.dc == name), None)


def _read_state(cluster: WorkingSet, *, forecast: bool) -> _State:
    """Return the state of each node that is not offline, and the nodes of each active primitive."""
    state: dict[_Key, tuple[str, ...]] = {}
    gone = set()
    for node in cluster.nodes:
        # A simulated transition does not record shutdowns or the fencing of remote nodes.
        fenced = node.is_remote and node.unclean and cluster.options.fencing_enabled
        is_held = any(resource.managed or (resource.failed and not resource.maintenance) for resource in node.running)
        if forecast and (node.shutting_down or fenced) and not is_held:
            gone.add(node.name)
        elif node.unclean or (node.online and not node.pending):
            state["node", node.name] = ("unclean" if node.unclean else "online",)
    for name, roles in read_roles(cluster).items():
        labels = [
            f"{node} ({role})" if role == "Promoted" else node for node, role in roles.items() if node not in gone
        ]
        if labels:
            state["resource", name] = tuple(sorted(labels))
    return state


def _get_value(state: _State, key: _Key) -> tuple[str, ...]:
    return state.get(key, ("offline",) if key[0] == "node" else ())


def _iter_attribute_changes(before: WorkingSet, after: WorkingSet) -> Iterator[tuple[str, str, str | None]]:
    """Yield (node id, name, earlier value) for the changed transient attributes that agents can set."""
    for node in after.nodes:
        old = previous.transient if (previous := before.node(node.name)) is not None else {}
        for name in sorted({*old, *node.transient}):
            is_internal = name.startswith((*FAILURE_PREFIXES, "#feature-set")) or name in ("shutdown", "terminate")
            if not is_internal and old.get(name) != node.transient.get(name):
                yield node.id, name, old.get(name)
