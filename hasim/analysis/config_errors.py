"""Configuration errors that only a running cluster reveals. `hasim.explain.mistakes.checks` finds the others."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from hasim.analysis.diagnosis import list_monitor_intervals
from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.faults import Disturbance
from hasim.core.cib import Cib
from hasim.core.cib.duration import parse_duration
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.explain.mistakes.checks import Mistake
from hasim.i18n import translate
from hasim.i18n.display import format_seconds
from hasim.simulator.stack.primitive_lookup import has_stonith_primitive
from hasim.simulator.stack.sbd.state import read_sysconfig
from hasim.simulator.stack.sbd.watchdog_checks import read_configured_timeout
from hasim.simulator.stack.world import World

UNFENCED_MESSAGE: Final = "check.error.unfenced"


@dataclass(frozen=True, slots=True, kw_only=True)
class SlowRecoveryError(Mistake):
    """A service that recovers from the fault `event`, but not in time."""

    event: Disturbance

    def describe(self, lang: str) -> str:
        """Describe the fault, the downtime and the limit."""
        return translate(self.message, lang, id=self.subject, fault=self.event.describe(lang), **self.fields)


def build_unfenced_error(node: str) -> Mistake:
    """Return the error for a node that the cluster does not fence after it loses power."""
    return Mistake(f"node:{node} unfenced", node, frozenset(), UNFENCED_MESSAGE)


def find_slow_recoveries(world: World, rows: Iterable[FailoverRow], limit_seconds: float) -> list[Mistake]:
    """Return an error for each service and kind of fault whose recovery can take longer than a limit."""
    slowest: dict[tuple[str, str], tuple[float, Disturbance]] = {}
    for row in rows:
        event = row.event
        # The trial fails a resource at one moment, but a failure right after a monitor waits for a whole interval.
        intervals = list_monitor_intervals(world, event.node, event.other) if event.kind == "fails" else ()
        for outcome in row.outcomes:
            if outcome.downtime and not outcome.verdict.is_outage:
                seconds = max(outcome.downtime / event.times, min(intervals, default=0) / 1000)
                if seconds > slowest.get((outcome.service, event.kind), (limit_seconds,))[0]:
                    slowest[outcome.service, event.kind] = seconds, event
    return [
        SlowRecoveryError(
            f"{kind}:* {service}=slow",
            service,
            frozenset({service}),
            "check.error.slow",
            {"seconds": format_seconds(seconds), "limit": f"{limit_seconds:g}"},
            event=event,
        )
        for (service, kind), (seconds, event) in slowest.items()
    ]


def find_watchdog_errors(world: World, cib: Cib) -> tuple[Mistake, ...]:
    """Return an error if ``stonith-watchdog-timeout`` is below the SBD timeout, or unset when only SBD can fence."""
    name, value = "stonith-watchdog-timeout", read_configured_timeout(cib).strip()
    if value in ("", "0", "0s") and len(world.nodes) > 1 and all(world.stacks[node].sbd for node in world.nodes):
        if not has_stonith_primitive(cib) and unpack_cluster(cib, int(world.now)).options.fencing_enabled:
            return (Mistake(f"property:{name} unset", name, frozenset(), "check.error.watchdog.unset"),)
    settings = (read_sysconfig(world.machines[node].files) for node in world.nodes)
    longest = max((parse_duration(item.get("SBD_WATCHDOG_TIMEOUT")) for item in settings), default=0)
    if value.startswith("-") or not 0 < parse_duration(value) < longest:
        return ()
    fields = {"value": value, "seconds": str(longest // 1000)}
    return (Mistake(f"property:{name} short", name, frozenset(), "check.error.watchdog", fields),)
