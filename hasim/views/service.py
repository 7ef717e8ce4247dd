"""The downtime of the website during steps, without the timeline of the whole session."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.history.timeline import find_service_spans
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World


def measure_step_downtime(before: World, steps: Sequence[Step]) -> float:
    """Return the seconds for which the website was down during one or more consecutive steps."""
    sampler, worlds = StateSampler(), (before, *(step.world for step in steps))
    traces = (sampler.sample_step(world, step)[0] for world, step in zip(worlds, steps, strict=False))
    spans = find_service_spans([sample for trace in traces for sample in trace], "", worlds[-1].time)
    return sum(max(0, span.end - max(span.start, 0)) for span in spans if not span.nodes) / 1000
