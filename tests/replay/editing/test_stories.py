"""Relations between `what_if`, doing it by hand, and saved clusters, on random stories."""

import pytest

from hasim import Cluster, Session
from tests.support import generate_seeds
from tests.support.stories import SETTINGS, TOLERANCE_SECONDS, agree, make_story, measure, play

pytestmark = pytest.mark.slow

TRIGGERS = {
    "reboot": "fault.power",
    "standby": "node.standby",
    "typed-standby": "node.standby",
    "partition": ("fault.cut", "fault.heal"),
    "move": ("move_requested", "cleared"),
}
"""The prefixes of the triggers that each kind of action can have."""


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", generate_seeds(42))
def test_what_if_equals_doing_it_by_hand(seed: int) -> None:
    story, setting = make_story(seed), SETTINGS[seed % len(SETTINGS)]
    cluster, hosts = play(story)
    alternative = cluster.what_if(**setting).alternative
    repeated, by_hand = measure(alternative), measure(play(story, hosts, **setting)[0])
    assert {name: nodes for name, (nodes, _) in repeated.items()} == {name: on for name, (on, _) in by_hand.items()}
    # The time of an impossible action passes only in the alternative.
    has_skipped = any(action.is_skipped for action in alternative.replay.timeline().actions)
    if not has_skipped and not story.has_chosen_moment:
        assert agree(repeated, by_hand), (story, setting, repeated, by_hand)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", generate_seeds(15))
def test_fencing_changes_no_downtime_unless_node_is_lost(seed: int) -> None:
    story = make_story(seed, without=("reboot", "partition", "wait"))
    cluster, _ = play(story)
    original, fenced = measure(cluster), measure(cluster.what_if(fencing=True).alternative)
    for name, (nodes, seconds) in original.items():
        if nodes:  # A service that stays down is down for as long as the story happens to last.
            assert fenced[name][1] == pytest.approx(seconds, abs=TOLERANCE_SECONDS), story


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("seed", generate_seeds(8))
def test_saved_cluster_continues_alike_with_either_loader(seed: int) -> None:
    cluster, _ = play(make_story(seed))
    copies = [cluster, Cluster.loads(cluster.dumps()), Session.loads(cluster.dumps())]
    for copy in copies:
        copy.add_resource("mail")
        copy.kill("mail")
    assert len({copy.dumps() for copy in copies}) == 1
    assert cluster.downtime("mail").seconds.sum() == pytest.approx(5, abs=0.3)


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", generate_seeds(30))
def test_why_names_the_last_event_that_moved_a_resource(seed: int) -> None:
    kind = list(TRIGGERS)[seed % len(TRIGGERS)]
    story = make_story(seed)
    cluster, hosts = play(story._replace(actions=[*story.actions, ("wait", ""), (kind, "web")]))
    last_wait = max(step.world.time for step in cluster.history if step.input.to_json().get("wait") == 1000)
    starts = [
        row for row in cluster.replay.timeline().placement if row.resource == "web" and row.start > last_wait / 1000
    ]
    if starts and cluster.running()["web"]:
        reaction = cluster.why("web").reaction
        assert reaction is not None
        assert reaction.triggers
        for trigger in reaction.triggers:
            assert trigger.time >= last_wait, (story, hosts, reaction)
            assert trigger.kind.startswith(TRIGGERS[kind]), (story, hosts, reaction)
