"""Checks that captions are short and well formed, that events are in order, and that every claim is true."""

import re
from collections.abc import Sequence
from typing import Any

from hasim.i18n import LANGUAGES
from hasim.i18n.display import measure_width
from hasim.lab import kernel
from hasim.replay.log.steps import Step
from hasim.session import Session
from hasim.simulator.stack import World
from hasim.views.animation import ClusterAnimation, build_animation
from hasim.views.captions.headline import compose_headline
from hasim.views.captions.narrative import build_narrative
from hasim.views.captions.subjects import rank_result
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
    headline = compose_headline(build_narrative(before, steps), lang)
    assert headline.text in ("", animation.summary)
    assert len(SENTENCE_END.findall(headline.text.removesuffix(headline.reason))) <= 2, headline.text
    # The results about the subjects lead. Within each rank, the order is that of time.
    ranked = {}
    for result in headline.results:
        ranked.setdefault(rank_result(result, headline.subjects), []).append(result)
    for sentence in (headline.causes, *ranked.values()):
        assert list(sentence) == sorted(sentence, key=lambda caption: caption.time), headline.text
    Evidence(before, steps).check(animation, headline)
    return animation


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
