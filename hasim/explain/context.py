"""What the explanations of one moment of a simulation share."""

from collections.abc import Sequence
from functools import cached_property

from hasim.core.scheduler import Decision
from hasim.explain.runtime_facts import RuntimeFacts, collect_runtime_facts, create_scheduler, unpack_now
from hasim.replay.history.episodes import Fencing, Outcome, list_fencings, list_outcomes
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.status.cluster_status import read_cib_status
from hasim.simulator.stack.status.viewpoint import Viewpoint
from hasim.simulator.stack.world import World


class Context:
    """A world and its records as one node sees them. `cluster` is the unpacked CIB before scheduling."""

    def __init__(self, world: World, records: Sequence[EventRecord], viewpoint: Viewpoint, lang: str) -> None:
        self.world = world
        self.records = records
        self.viewpoint = viewpoint
        self.lang = lang
        self.cib = viewpoint.cib
        self.cluster = unpack_now(self.cib, world)
        self.status = read_cib_status(self.cib, int(world.now), world.timezone)
        self.scheduler = create_scheduler(self.cib, world)
        self.zone = self.scheduler.zone

    @cached_property
    def decision(self) -> Decision:
        """The scheduler's decision, with the reasons for its scores. It is shared, so it must not be modified."""
        return self.scheduler.schedule(explain=True)

    @cached_property
    def facts(self) -> RuntimeFacts:
        """The facts that the CIB lacks."""
        return collect_runtime_facts(self.world, self.viewpoint.node, self.records)

    @cached_property
    def outcomes(self) -> list[Outcome]:
        """What the cluster has done to its resources, oldest first."""
        return list(list_outcomes(self.records))

    @cached_property
    def fencings(self) -> dict[str, Fencing]:
        """The last fencing of each node."""
        return {fencing.node: fencing for fencing in list_fencings(self.records)}
