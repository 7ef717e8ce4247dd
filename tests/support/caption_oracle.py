"""Checks that captions are short and well formed, that events are in order, and that every claim is true."""

import re
from collections.abc import Sequence
from itertools import combinations
from typing import Any

from hasim.i18n import LANGUAGES
from hasim.i18n.display import measure_width
from hasim.lab import kernel
from hasim.replay.log.steps import Step
from hasim.session import Session
from hasim.simulator.stack import World
from hasim.views.animation import ClusterAnimation, build_animation
from hasim.views.captions.claims import CAUSE, RESULT
from hasim.views.captions.headline import Headline, compose_headline
from hasim.views.captions.narrative import Narrative, build_narrative
from tests.support.claim_evidence import Evidence

MAX_WIDTH = 140
SENTENCE_END = re.compile(r"\.(?: |$)|。")
FORMATTING_ARTIFACT = re.compile(r"[{}\[\]|]|None|\bcaption\.|\.\.|。。|、[。 ]| [,.;。、]|1000000|  |^ |^[がをにはで]")
"""A pattern that matches unformatted fields, message keys, and stray punctuation."""


def check_narration(before: World, steps: Sequence[Step], lang: str) -> ClusterAnimation:
    """Build the animation for the steps and assert that its captions are valid."""
    animation = build_animation(before, steps, lang)
    events = [event for frame in animation.frames for event in frame.events]
    for text in (animation.summary, *(item.text for item in (*animation.frames, *events))):
        assert not FORMATTING_ARTIFACT.search(text), text
        assert measure_width(text) <= MAX_WIDTH, text
    times = [before.time, *(event.time for event in events), animation.frames[-1].view.time]
    assert times == sorted(times), events
    narrative = build_narrative(before, steps)
    headline = compose_headline(narrative, lang)
    assert headline.text in ("", animation.summary)
    assert len(SENTENCE_END.findall(headline.text.removesuffix(headline.reason))) <= 2, headline.text
    check_order(headline, narrative)
    Evidence(before, steps).check(animation, headline)
    return animation


def check_order(headline: Headline, narrative: Narrative) -> None:
    """Assert the order of time. Only a subject or a promotion may overtake a result, and only another resource's."""
    assert list(headline.causes) == sorted(headline.causes, key=lambda cause: cause.time), headline.text
    triggers = [claim for claim in narrative.claims if claim.priority == CAUSE or claim.matches(("detected", "failed"))]
    named = {
        member for claim in triggers for name in claim.resources for member in narrative.context.list_members(name)
    }
    assert headline.subjects <= named, headline.text
    for first, second in combinations(headline.results, 2):
        if first.time <= second.time:
            continue
        is_subject, passes_subject = (not headline.subjects.isdisjoint(each.resources) for each in (first, second))
        is_new_primary = first.key == "promoted" and second.key != "promoted"
        assert second.resources, headline.text
        assert second.priority == RESULT, headline.text
        assert is_new_primary if is_subject == passes_subject else is_subject, headline.text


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
                worlds = [session.replay.initial_world, *(step.world for step in session.history)]
                self._cells.append((worlds[-len(new) - 1], new))
                self._seen.update({id(step): step for step in new})

    def verify(self) -> None:
        for before, steps in self._cells:
            for lang in LANGUAGES:
                check_narration(before, steps, lang)
