"""Checks that headlines are short and accurate, and that events are in order."""

import re
from collections.abc import Sequence
from itertools import combinations
from typing import Any

from hasim.cluster import World
from hasim.cluster.status import records
from hasim.cluster.status.cluster_status import find_running, read_statuses
from hasim.i18n import LANGUAGES
from hasim.i18n.display import measure_width
from hasim.lab import kernel
from hasim.linux.storage.drbd import SplitBrainRecord
from hasim.replay.steps import Step
from hasim.session import Session
from hasim.views.animation import ClusterAnimation, build_animation
from hasim.views.animation.captions import Caption
from hasim.views.animation.headline import compose_headline
from hasim.views.animation.narrative import build_narrative

MAX_WIDTH = 140
SENTENCE_END = re.compile(r"\.(?: |$)|。")
FORMATTING_ARTIFACT = re.compile(r"[{}\[\]|]|None|\bcaption\.|\.\.|。。|、[。 ]| [,.;。、]|1000000|  |^ |^[がをにはで]")
"""A pattern that matches unformatted fields, message keys, and stray punctuation."""
RUNNING_KEYS = (
    "started",
    "restarted",
    "failed_over",
    "moved",
    "migrated",
    "result.returned",
    "result.single",
    "result.single.spread",
)


def check_narration(before: World, steps: Sequence[Step], lang: str) -> ClusterAnimation:
    """Build the animation for the steps and assert that its captions are valid."""
    animation = build_animation(before, steps, lang)
    events = [event for frame in animation.frames for event in frame.events]
    for text in (animation.summary, *(item.text for item in (*animation.frames, *events))):
        assert not FORMATTING_ARTIFACT.search(text), text
        assert measure_width(text) <= MAX_WIDTH, text
    times = [before.time, *(event.time for event in events), animation.frames[-1].view.time]
    assert times == sorted(times), events
    headline = compose_headline(build_narrative(before, steps), lang)
    assert headline.text in ("", animation.summary)
    assert len(SENTENCE_END.findall(headline.text)) <= 2, headline.text
    for sentence in (headline.causes, headline.results):
        assert list(sentence) == sorted(sentence, key=lambda caption: caption.time), headline.text
    for result in headline.results:
        assert _is_true(result, before, steps), f"{result.key}: {headline.text}"
    return animation


def _is_true(result: Caption, before: World, steps: Sequence[Step]) -> bool:
    """Return whether a result caption is true of the final world. An unknown caption key is an error."""
    world, key, nodes = steps[-1].world, result.key, set(result.nodes)
    statuses, running = read_statuses(world), find_running(world)
    places = [set(running.get(name, ())) for name in result.resources]
    believed = [
        {node for status in statuses.values() for node in status.resources.get(name, ())} for name in result.resources
    ]
    unclean = {name for status in statuses.values() for name, state in status.nodes.items() if state == "unclean"}
    if key in RUNNING_KEYS:
        # A clone may also run on nodes that the caption does not name.
        is_exact = key == "started" or all(len(place) == 1 for place in places)
        return is_exact and nodes <= set().union(*places) and all(place & nodes for place in places)
    logged = {type(record) for step in steps for record in step.records}
    checks = {
        "result.inactive": lambda: not any(places),
        "result.apart": lambda: places == [nodes] and nodes.isdisjoint(result.values["holder"]),
        "result.stopped": lambda: not any(nodes <= place for place in places),
        "result.undetected": lambda: not any(places) and all(believed),
        "result.awaiting_fencing": lambda: not any(places) and nodes <= unclean,
        "result.blocked": lambda: all(
            any(status.failcounts.get(name, {}).keys() & nodes for status in statuses.values())
            for name in result.resources
        ),
        "result.multiple_active": lambda: all(len(place) > 1 and place <= nodes for place in places),
        "result.split_brain": lambda: all(len(place) > 1 and place <= nodes for place in places),
        "promoted": lambda: all(
            any(
                status.resources.get(name, {}).get(node) == "Promoted" for status in statuses.values() for node in nodes
            )
            for name in result.resources
        ),
        "result.unchanged": lambda: all(
            set(new) <= set(find_running(before).get(name, ())) for name, new in running.items()
        ),
        "result.redundant": lambda: all(
            any(link.is_connected(a, b) for link in world.network.links) for a, b in combinations(statuses, 2)
        ),
        "joined": lambda: all(len(_find_members(world, node)) > 1 for node in nodes),
        "cluster_formed": lambda: all(nodes <= _find_members(world, node) for node in nodes),
        "rebooted": lambda: all(world.machines[node].on for node in nodes),
        "result.unclean": lambda: nodes <= unclean,
        "result.quorum": lambda: not any(statuses[node].quorate for node in nodes),
        "quorum.lost": lambda: all(
            read_statuses(before)[node].quorate and not statuses[node].quorate for node in nodes
        ),
        "double_mount": lambda: records.DoubleMountRecord in logged,
        "data_diverged": lambda: SplitBrainRecord in logged,
    }
    return checks[key]()


def _find_members(world: World, node: str) -> set[str]:
    corosync = world.stacks[node].corosync
    return set(corosync.members) if corosync is not None else set()


class NarrationVerifier:
    """A verifier that collects the steps of each notebook cell and checks their captions in every language."""

    def __init__(self, shell: Any) -> None:
        self._shell = shell
        self._seen: dict[int, Step] = {}
        self._cells: list[tuple[World, list[Step]]] = []
        shell.events.register("post_run_cell", self._collect)

    def _collect(self, _: object) -> None:
        candidates = [*self._shell.user_ns.values(), *(view.controller.session for view in kernel.VIEWS)]
        for session in (candidate for candidate in candidates if isinstance(candidate, Session)):
            if new := [step for step in session.history if id(step) not in self._seen]:
                worlds = [session.initial_world, *(step.world for step in session.history)]
                self._cells.append((worlds[-len(new) - 1], new))
                self._seen.update({id(step): step for step in new})

    def verify(self) -> None:
        for before, steps in self._cells:
            for lang in LANGUAGES:
                check_narration(before, steps, lang)
