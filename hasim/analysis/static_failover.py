"""A configuration that cannot run here is asked of the scheduler: what follows when a machine dies or leaves?

No time passes, so nobody knows how long users wait, and nothing runs twice.
"""

from __future__ import annotations

from collections.abc import Mapping

from hasim.analysis.failover_table import Row
from hasim.analysis.fault_injection import Outcome, Verdict
from hasim.analysis.faults import Event
from hasim.analysis.sites import sites
from hasim.importers import Taken
from hasim.importers.scheduler_forecast import Forecast, Places
from hasim.pacemaker.primitives import primitives
from hasim.pacemaker.services import WATCHERS
from hasim.session.scenarios.options import remote_names


def decided(taken: Taken) -> tuple[Row, ...]:
    """The failover table of the loss and of the orderly leaving of each node, as the scheduler decides them.

    A guest node is back with the resource that runs it, after a time that nobody knows here, so nothing is said of it.
    """
    services = parts(taken)
    rows = []
    members = [one.get("uname") or "" for one in taken.cib.nodes.all("node") if one.get("type") != "remote"]
    for node in (*members, *remote_names(taken.cib)):
        for event, found in (
            (Event("power-off", node), taken.forecast(dead=(node,))),
            (Event("leaves", node), taken.forecast(down=(node,))),
        ):
            rows.append(_row(event, services, found))
    for place, names in sites(taken.cib, members).items():
        rows.append(_row(Event("site-off", other=place, among=names), services, taken.forecast(dead=names)))
    return tuple(rows)


def _row(event: Event, services: Mapping[str, frozenset[str]], found: Forecast) -> Row:
    outcomes = (_outcome(name, inside, found.before, found.after) for name, inside in services.items())
    return Row(event, tuple(each for each in outcomes if each is not None))


def parts(taken: Taken) -> Mapping[str, frozenset[str]]:
    """Each service with its primitives."""
    served = {one.id for one in primitives(taken.cib)
              if one.get("class") != "stonith" and one.get("type") not in WATCHERS}  # fmt: skip
    found = {}
    for element in taken.cib.resources.children:
        inside = frozenset(one.id for one in element.walk() if one.tag == "primitive" and one.id in served)
        if inside:
            found[element.id] = inside
    return found


def _outcome(name: str, inside: frozenset[str], before: Places, after: Places) -> Outcome | None:
    """What becomes of a service; None for one that did not run."""
    ran = {part for part in inside if before.get(part)}
    if not ran:
        return None
    if any(not after.get(part) for part in ran):
        return Outcome(name, Verdict.DOWN, (), None)
    nodes = tuple(dict.fromkeys(node for part in sorted(ran) for node in after[part]))
    kept = all(set(after[part].items()) & set(before[part].items()) for part in ran)
    return Outcome(name, Verdict.STAYS if kept else Verdict.MOVES, nodes, 0 if kept else None)
