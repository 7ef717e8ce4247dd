"""A sampler that reuses its earlier results must agree with a new one."""

import random
from contextlib import suppress

import pytest

from hasim import Cluster
from hasim.replay.history.state_sampling import StateSampler
from hasim.replay.log.steps import replay_snapshots
from hasim.session import SessionError


def play_story(seed: int) -> Cluster:
    rng = random.Random(seed)
    cluster = Cluster(3)
    for name in ("ip", "web", "db", "mail"):
        cluster.add_resource(name, migration_threshold=2)
    cluster.add_group("site", ["ip", "web"])
    cluster.add_clone("db-clone", "db", promotable=bool(seed % 2))
    for _ in range(8):
        resource = rng.choice(["ip", "web", "db", "mail"])
        node = rng.choice(cluster.nodes)
        verb, *arguments = rng.choice(
            [
                (cluster.kill, resource),
                (cluster.stop, resource),
                (cluster.start, resource),
                (cluster.standby, node),
                (cluster.online, node),
                (cluster.partition, [node], [other for other in cluster.nodes if other != node]),
                (cluster.heal,),
            ]
        )
        with suppress(SessionError):  # The action is not possible now.
            verb(*arguments)
    return cluster


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(12))
def test_reused_sampler_equals_new_one(seed: int) -> None:
    cluster = play_story(seed)
    reused = StateSampler()
    before = cluster.replay.initial_world
    outages = set()
    for step in cluster.history:
        snapshots = replay_snapshots(before, step.input, range(len(step.records)))
        for world in (*(snapshots[count] for count in sorted(snapshots)), step.world):
            sample = reused.sample(world)
            assert sample == StateSampler().sample(world)
            outages.add(tuple(sample.down))
        before = step.world
    assert len(outages) > 2
