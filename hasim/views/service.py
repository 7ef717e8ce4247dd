"""The downtime of the website during steps, without the timeline of the whole session."""

from collections.abc import Sequence
from typing import NamedTuple

from hasim.replay.history.state_sampling import MULTIPLE_ACTIVE, StateSample, StateSampler
from hasim.replay.history.timeline import WEBSITE
from hasim.replay.history.timeline_builder import find_service_spans
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World


class StepDowntime(NamedTuple):
    """The seconds in which the client was not served, and those in which the website ran on too many nodes."""

    down: float = 0.0
    duplicated: float = 0.0


def is_website_down(world: World) -> bool:
    """Return whether the website's service is down, which in a split brain it is even if the client gets the page."""
    sample = StateSampler(services_only=True).sample(world)
    return sample.catalog.website in sample.down


def measure_step_downtime(before: World, steps: Sequence[Step]) -> StepDowntime:
    """Return the website's downtime during one or more consecutive steps."""
    sampler = StateSampler()
    samples: list[StateSample] = []
    world = before
    for step in steps:
        samples += sampler.sample_step(world, step)
        world = step.world
    spans = find_service_spans(samples, WEBSITE, end_ms=world.time)
    # The nodes of a span are those that serve the website. Its times are in milliseconds.
    outages = [span for span in spans if not span.nodes]
    # The part of an outage before time 0 does not count.
    seconds = sum(max(0, outage.end - max(outage.start, 0)) for outage in outages) / 1000

    duplicated = 0.0
    for sample, end in zip(samples, [*(each.time for each in samples[1:]), world.time / 1000], strict=False):
        if sample.down.get(sample.catalog.website) == MULTIPLE_ACTIVE:
            duplicated += max(0, end - max(sample.time, 0))
    return StepDowntime(max(0, round(seconds - duplicated, 3)), round(duplicated, 3))
