"""Build the failover table, which shows the effect of each single fault on each service.

The results come from a simulation or from the scheduler alone.
"""

from collections.abc import Hashable, Iterable, Mapping
from dataclasses import dataclass

from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance, find_sites
from hasim.importers import ImportedConfig
from hasim.importers.scheduler_forecast import RolesByResource, SchedulerForecast
from hasim.replay.scenarios.header_validation import list_remote_nodes
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.status.service_availability import MONITORING_AGENTS


@dataclass(frozen=True, slots=True)
class FailoverRow:
    """A fault and its effect on each service.

    Attributes
    ----------
    event : Disturbance
        The injected fault.
    outcomes : tuple of ServiceOutcome
        One per service.
    """

    event: Disturbance
    outcomes: tuple[ServiceOutcome, ...]

    @property
    def is_harmless(self) -> bool:
        """Whether no service is interrupted."""
        return all(outcome.verdict is ServiceVerdict.STAYS for outcome in self.outcomes)


@dataclass(frozen=True, slots=True)
class FailoverRowGroup:
    """Rows with the same kind of fault, location and outcome. Their downtimes may differ."""

    rows: tuple[FailoverRow, ...]

    def list_outcomes(self, service: str) -> list[ServiceOutcome]:
        """Return the outcome of each row for one service."""
        return [outcome for row in self.rows for outcome in row.outcomes if outcome.service == service]


def group_rows(rows: Iterable[FailoverRow]) -> list[FailoverRowGroup]:
    """Group rows by location and outcome, preserving their order."""
    groups: dict[Hashable, list[FailoverRow]] = {}
    for row in rows:
        outcomes = tuple((item.service, item.verdict, item.nodes, item.conflict) for item in row.outcomes)
        groups.setdefault((location_key(row.event), outcomes), []).append(row)
    return [FailoverRowGroup(tuple(item)) for item in groups.values()]


def location_key(event: Disturbance) -> Hashable:
    """Return a grouping key under which all process kills, or all resource failures, on one node are equal."""
    return (event.kind, event.node, event.times) if event.kind in ("killed", "fails") else event


def similarity_key(event: Disturbance, outcomes: Iterable[ServiceOutcome]) -> Hashable:
    """Return a grouping key under which faults on different nodes are equal if they cause the same outages.

    The names of multiple-active services are ignored, because they depend on the nodes.
    """
    outages = (
        (outcome.verdict, outcome.conflict, outcome.verdict is not ServiceVerdict.MULTIPLE_ACTIVE and outcome.service)
        for outcome in outcomes
        if outcome.verdict.is_outage
    )
    return event.kind, event.kind != "cut" and event.other, event.times, frozenset(outages)


def build_static_table(config: ImportedConfig) -> tuple[FailoverRow, ...]:
    """Predict the effects of each node's failure and shutdown, and of the loss of each site.

    Guest nodes are omitted, because they return with their resource after an unknown time.
    """
    services = map_service_primitives(config)
    rows = []
    members = [
        element.get("uname") or "" for element in config.cib.nodes.all("node") if element.get("type") != "remote"
    ]
    for node in (*members, *list_remote_nodes(config.cib)):
        for event, forecast in (
            (Disturbance("power-off", node), config.forecast(dead=(node,))),
            (Disturbance("leaves", node), config.forecast(down=(node,))),
        ):
            rows.append(_build_row(event, services, forecast))
    for site, names in find_sites(config.cib, members).items():
        rows.append(
            _build_row(Disturbance("site-off", other=site, site_nodes=names), services, config.forecast(dead=names))
        )
    return tuple(rows)


def _build_row(event: Disturbance, services: Mapping[str, frozenset[str]], forecast: SchedulerForecast) -> FailoverRow:
    outcomes = (_assess_outcome(name, members, forecast.before, forecast.after) for name, members in services.items())
    return FailoverRow(event, tuple(outcome for outcome in outcomes if outcome is not None))


def map_service_primitives(config: ImportedConfig) -> Mapping[str, frozenset[str]]:
    """Map each service to the ids of its primitives."""
    served = {primitive.id for primitive in list_primitives(config.cib)
              if primitive.get("class") != "stonith" and primitive.get("type") not in MONITORING_AGENTS}  # fmt: skip
    services = {}
    for element in config.cib.resources.children:
        members = frozenset(
            primitive.id for primitive in element.walk() if primitive.tag == "primitive" and primitive.id in served
        )
        if members:
            services[element.id] = members
    return services


def _assess_outcome(
    name: str, members: frozenset[str], before: RolesByResource, after: RolesByResource
) -> ServiceOutcome | None:
    """Return the outcome for a service, or None if it was not running."""
    ran = {part for part in members if before.get(part)}
    if not ran:
        return None
    if any(not after.get(part) for part in ran):
        return ServiceOutcome(name, ServiceVerdict.DOWN, (), None)
    nodes = tuple(dict.fromkeys(node for part in sorted(ran) for node in after[part]))
    kept = all(set(after[part].items()) & set(before[part].items()) for part in ran)
    return ServiceOutcome(name, ServiceVerdict.STAYS if kept else ServiceVerdict.MOVES, nodes, 0 if kept else None)
