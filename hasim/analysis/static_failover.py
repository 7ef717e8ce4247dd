"""A configuration that cannot run here is asked of the scheduler: what follows when a machine dies or leaves?

No time passes, so nobody knows how long users wait, and nothing runs twice.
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


def build_static_table(taken: ImportedConfig) -> tuple[FailoverRow, ...]:
    """The failover table of the loss and of the orderly leaving of each node, as the scheduler decides them.

    A guest node is back with the resource that runs it, after a time that nobody knows here, so nothing is said of it.
    """
    services = map_service_primitives(taken)
    rows = []
    members = [one.get("uname") or "" for one in taken.cib.nodes.all("node") if one.get("type") != "remote"]
    for node in (*members, *list_remote_nodes(taken.cib)):
        for event, found in (
            (Disturbance("power-off", node), taken.forecast(dead=(node,))),
            (Disturbance("leaves", node), taken.forecast(down=(node,))),
        ):
            rows.append(_build_row(event, services, found))
    for place, names in find_sites(taken.cib, members).items():
        rows.append(
            _build_row(Disturbance("site-off", other=place, site_nodes=names), services, taken.forecast(dead=names))
        )
    return tuple(rows)


def _build_row(event: Disturbance, services: Mapping[str, frozenset[str]], found: SchedulerForecast) -> FailoverRow:
    outcomes = (_assess_outcome(name, inside, found.before, found.after) for name, inside in services.items())
    return FailoverRow(event, tuple(each for each in outcomes if each is not None))


def map_service_primitives(taken: ImportedConfig) -> Mapping[str, frozenset[str]]:
    """Each service with its primitives."""
    served = {one.id for one in list_primitives(taken.cib)
              if one.get("class") != "stonith" and one.get("type") not in WATCHERS}  # fmt: skip
    found = {}
    for element in taken.cib.resources.children:
        inside = frozenset(one.id for one in element.walk() if one.tag == "primitive" and one.id in served)
        if inside:
            found[element.id] = inside
    return found


def _assess_outcome(
    name: str, inside: frozenset[str], before: RolesByResource, after: RolesByResource
) -> ServiceOutcome | None:
    """What becomes of a service; None for one that did not run."""
    ran = {part for part in inside if before.get(part)}
    if not ran:
        return None
    if any(not after.get(part) for part in ran):
        return ServiceOutcome(name, ServiceVerdict.DOWN, (), None)
    nodes = tuple(dict.fromkeys(node for part in sorted(ran) for node in after[part]))
    kept = all(set(after[part].items()) & set(before[part].items()) for part in ran)
    return ServiceOutcome(name, ServiceVerdict.STAYS if kept else ServiceVerdict.MOVES, nodes, 0 if kept else None)
