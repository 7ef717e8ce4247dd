"""Which nodes provided the cluster's main service, and for how long it was down.

The main service is the website, which is available while a client's request succeeds. In a cluster without a website,
it is the top-level resource that clients are most likely to use.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from math import inf
from typing import TYPE_CHECKING

from hasim.cluster import World
from hasim.replay.state_sampling import StateSampler
from hasim.replay.steps import Step
from hasim.replay.timeline import ServiceSpan, find_service_spans

if TYPE_CHECKING:
    from hasim.replay.replay import Replay


def list_service_spans(session: Replay) -> tuple[ServiceSpan, ...]:
    """Return the periods of the main service in chronological order. They are cached with the session's timeline."""
    return session.timeline().service_spans


def measure_downtime(spans: Iterable[ServiceSpan], start_ms: float = 0, end_ms: float = inf) -> float:
    """Return the seconds between two times for which the service was down."""
    return sum(max(0, min(span.end, end_ms) - max(span.start, start_ms)) for span in spans if not span.nodes) / 1000


def measure_step_downtime(before: World, steps: Sequence[Step]) -> float:
    """Return the seconds for which the website was down during one or more consecutive steps."""
    sampler, worlds = StateSampler(), (before, *(step.world for step in steps))
    traces = (sampler.sample_step(world, step)[0] for world, step in zip(worlds, steps, strict=False))
    return measure_downtime(find_service_spans([sample for trace in traces for sample in trace], "", worlds[-1].time))
