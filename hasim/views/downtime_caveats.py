"""The warnings about an expected downtime that is easy to misread."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import combinations
from typing import Final, NamedTuple

from hasim.analysis.failure_model import list_failing_primitives
from hasim.analysis.outage_causes import OutageCause
from hasim.core.settings import read_property
from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.admin_node import read_resources
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.views.expected_downtime import DowntimeRow, format_services

_SLOW_START_SECONDS: Final = 120
"""The time that a real service, such as a database, can easily add to a start."""


class SplitBrainProtection(NamedTuple):
    """The settings whose purpose is to prevent a split brain."""

    has_fencing: bool
    no_quorum_policy: str
    has_quorum_device: bool


def read_protection(world: World) -> SplitBrainProtection:
    """Return how a healthy cluster prevents a split brain."""
    cib = get_current_cib(world)
    assert cib is not None
    has_device = any(stack.corosync and stack.corosync.conf.device for stack in world.stacks.values())
    return SplitBrainProtection(read_property(cib, "fencing"), read_property(cib, "no_quorum_policy"), has_device)


def list_design_caveats(row: DowntimeRow, resource: str | None, lang: str) -> Iterator[str]:
    """Yield a sentence for each part of a design that makes its result easy to misread.

    A design is one of the compared configurations. `resource` is the one that the user asked about, if any.
    """
    world, chain = row.start, row.chain
    sample, cib = StateSampler().sample(world), get_current_cib(world)
    assert cib is not None
    if resource is None and (disabled := sorted(sample.catalog.disabled)):
        yield translate("downtime.caveat.disabled", lang, services=format_services(disabled, lang))
    if set(sample.node_states.values()) & {"standby", "maintenance"}:
        yield translate("downtime.caveat.not_online", lang)
    if not all(each.managed for each in read_resources(world).values()):
        yield translate("downtime.caveat.unmanaged", lang)
    if any(element.tag == "date_expression" for element in cib.configuration.walk()):
        yield translate("downtime.caveat.date_rules", lang)
    if _depends_on_fence_race(row):
        yield translate("downtime.caveat.fence_race", lang)
    yield from _explain_largest_cause(row, lang)
    if chain.runner.worker_error:
        yield translate("downtime.caveat.worker", lang, error=chain.runner.worker_error)


def _depends_on_fence_race(row: DowntimeRow) -> bool:
    """Return whether two nodes try to fence each other in a partition, and no other cause outweighs the failovers."""
    protection = read_protection(row.start)
    can_race = protection.has_fencing and not protection.has_quorum_device and len(row.start.nodes) == 2
    if not (can_race and row.model.partition_mttf and row.solution.is_reliable):
        return False
    causes = row.solution.causes
    return not causes or causes[0].cause in (OutageCause.FAILOVER, OutageCause.FAILBACK)


def _explain_largest_cause(row: DowntimeRow, lang: str) -> Iterator[str]:
    """Yield a sentence about the largest cause of downtime if its name alone does not explain it."""
    if not row.solution.causes:
        return
    largest = row.solution.causes[0]
    if largest.cause in (OutageCause.NO_MONITOR, OutageCause.UNCOUNTED_LOOP):
        yield translate(f"downtime.caveat.{largest.cause}", lang, resource=largest.members[0])
    elif largest.cause is OutageCause.FAIL_COUNT:
        # Without a failure-timeout, fail counts add up to the threshold, and a ban outlasts the repair of a node.
        resources = read_resources(row.start)
        if largest.members and not any(resources[name].failure_timeout for name in largest.members):
            yield translate("downtime.caveat.no_failure_timeout", lang)


def list_comparison_caveats(rows: Sequence[DowntimeRow], lang: str) -> Iterator[str]:
    """Yield a sentence for each assumption that decides which of several designs looks best."""
    # Fencing and quorum show their benefit only if the model has network partitions.
    protections = {read_protection(row.start) for row in rows}
    if len(protections) > 1 and not any(row.model.partition_mttf for row in rows):
        yield translate("downtime.needs_partitions", lang)
    # A migration threshold shows its benefit only if the model has crash loops.
    thresholds = {_read_thresholds(row.start) for row in rows}
    if len(thresholds) > 1 and not any(row.model.crash_loop_mttf for row in rows):
        yield translate("downtime.needs_crash_loops", lang)
    if any(_depends_on_start_time(*pair) for pair in combinations(rows, 2)):
        yield translate("downtime.caveat.start_time", lang, duration=format_duration(_measure_start(rows[0]), lang))


def _read_thresholds(world: World) -> frozenset[int | None]:
    catalog = StateSampler().sample(world).catalog
    return frozenset(catalog.thresholds.get(name) for name in list_failing_primitives(catalog))


def _depends_on_start_time(first: DowntimeRow, second: DowntimeRow) -> bool:
    """Return whether slower starts would outweigh the difference between two designs, as one has more outages."""
    if first.model != second.model or not (first.solution.is_reliable and second.solution.is_reliable):
        return False
    outage_counts = [sum(cause.frequency for cause in row.solution.causes) for row in (first, second)]
    fewer_outages, more_outages = sorted(outage_counts)
    difference = abs(first.solution.downtime - second.solution.downtime)
    slower_start = _SLOW_START_SECONDS + _measure_start(first)
    # Each extra outage costs one more slow start. Numbers of outages within 10% count as equal.
    return more_outages > 1.1 * fewer_outages and (more_outages - fewer_outages) * slower_start > difference


def _measure_start(row: DowntimeRow) -> float:
    """Return the seconds that the slowest service took to start, according to its operation history."""
    cib = get_current_cib(row.start)
    assert cib is not None
    milliseconds: dict[str, int] = defaultdict(int)
    # The history has the form <lrm_resource id="web"><lrm_rsc_op operation="start" exec-time="120"/>.
    for resource in cib.status.walk():
        for operation in resource.all("lrm_rsc_op"):
            if operation.get("operation") == "start":
                milliseconds[resource.id] = int(operation.get("exec-time") or 0)
    # The members of a service start one after another, so their times add up.
    members = StateSampler().sample(row.start).catalog.members
    return max(sum(milliseconds[name] for name in members[service]) for service in row.chain.services) / 1000


def describe_lone_change(before: World, after: World, lang: str) -> list[str]:
    """Return a sentence if a configuration file has been changed on only one of several nodes."""
    nodes = [node for node in before.nodes if node in after.nodes]
    if len(nodes) < 2:
        return []
    for path in sorted(before.machines[nodes[0]].files.entries):
        if not path.startswith("/etc/"):
            continue
        changed = [node for node in nodes if _read_file(before, node, path) != _read_file(after, node, path)]
        # A change that makes the file the same on all nodes needs no warning.
        if len(changed) == 1 and len({_read_file(after, node, path) for node in nodes}) > 1:
            return [translate("downtime.caveat.one_node", lang, path=path, node=changed[0])]
    return []


def _read_file(world: World, node: str, path: str) -> str | None:
    entry = world.machines[node].files.entries.get(path)
    return str(entry.content) if entry else None
