"""Build a failover table with the scheduler alone, for configurations that cannot be simulated.

No time passes, so downtimes are unknown and no resource is ever active twice.
"""

from __future__ import annotations

from collections.abc import Mapping

from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.faults import Disturbance, find_sites
from hasim.importers import ImportedConfig
from hasim.importers.scheduler_forecast import RolesByResource, SchedulerForecast
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.services import WATCHERS
from hasim.session.scenarios.options import list_remote_nodes


def build_static_table(config: ImportedConfig) -> tuple[FailoverRow, ...]:
    """Predict the failure and the shutdown of each node, and the loss of each site.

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
              if primitive.get("class") != "stonith" and primitive.get("type") not in WATCHERS}  # fmt: skip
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
