"""Checks of Why? at the end of every card of every lesson, which do not depend on its wording."""

from collections import Counter
from collections.abc import Iterable

import pytest

from hasim import Session
from hasim.lab.model.caption_answer import explain_caption
from hasim.replay.history.effects import Effect
from hasim.replay.log.inputs import FaultAction, RunAction
from hasim.views.captions.headline import compose_headline
from hasim.views.captions.narrative import build_narrative
from tests.support.lesson_cards import DEMOS, LESSON_NAMES, Card, list_cards, list_scenes

pytestmark = pytest.mark.slow

OBSERVATIONS = ("monitor_failed", "attribute", "contact_lost", "joined", "expired", "reset", "command")
"""The triggers that the cluster finds itself, so that there is no input to leave out, or that are never blamed."""


def list_mentioned(card: Card) -> set[str]:
    """Return the names in the caption, and the parts of the services that are down."""
    session, timeline = card.session, card.session.replay.timeline()
    before = session.history[card.steps.start - 1].world if card.steps.start else session.replay.initial_world
    narrative = build_narrative(before, session.history[card.steps.start :])
    headline = compose_headline(narrative, "en")
    claims = [*headline.causes, *headline.results] or narrative.claims[-1:]
    names = {name for claim in claims for name in (*claim.resources, *claim.nodes)}
    configuration = timeline.configuration
    if any(claim.key == "result.unchanged" for claim in claims):  # "No resources moved" is about all services.
        names.update(configuration.services)
    for outage in timeline.outage_reasons:
        if outage.end is None:
            names.update([outage.resource] if outage.resource else configuration.website_services)
    return names | {member for name in names for member in configuration.members.get(name, ())}


def observe(session: Session, subject: str, since_ms: int) -> object:
    """Return where a resource runs or how a node is, and what has happened to it."""
    events = []
    for record in session.records():
        is_about = subject in (getattr(record, "resource", "").partition(":")[0], getattr(record, "target", ""))
        if record.time >= since_ms and is_about and record.kind in ("operation-begin", "fenced"):
            events.append((record.kind, record.node, getattr(record, "operation", "")))
        if record.time >= since_ms and record.kind == "membership" and record.node == subject:
            events.append((record.kind, record.node, str(record.details["members"])))
    if subject not in session.nodes or subject in session.running():
        return session.running().get(subject), events
    view = session.view(subject)
    return view and (view.quorate, view.nodes), events


def is_confirmed(session: Session, subject: str, trigger: Effect) -> bool:
    """Return whether the subject fares otherwise in its episode if the input behind the trigger is left out."""
    history, episodes = session.history, session.replay.timeline().episodes
    worlds = [session.replay.initial_world, *(step.world for step in history)]
    position = max(index for index, episode in enumerate(episodes) if trigger in episode.triggers)
    end = len(history)
    if later := [each for each in episodes[position + 1 :] if each.before is not episodes[position].before]:
        end = next(index for index, world in enumerate(worlds) if world is later[0].before)
    inputs = [
        index
        for index, step in enumerate(history[:end])
        if isinstance(step.input.action, RunAction | FaultAction) and worlds[index].time <= trigger.time
    ]
    # The link faults of a partition are simultaneous.
    omitted = [index for index in inputs if worlds[index].time == worlds[inputs[-1]].time]
    original, without = session.fork(), session.fork()
    original.replay.seek(end)
    without.replay.seek(omitted[0])
    for index in range(omitted[0], end):
        if index in omitted:
            without.wait((worlds[index + 1].time - worlds[index].time) / 1000)
        else:
            without.apply(history[index].input.action)
    since_ms = worlds[omitted[0]].time
    return observe(original, subject, since_ms) != observe(without, subject, since_ms)


def check_cards(cards: Iterable[Card]) -> Counter[str]:
    counts: Counter[str] = Counter()
    problems = []
    for card in cards:
        if not card.steps:
            continue
        answer = explain_caption(card.session, card.steps, "en")
        if len(answer.text.split()) > 50:
            problems.append(f"{card.name}: more than 50 words: {answer.text}")
        if answer.text and answer.subject and answer.subject.partition(":")[0] not in list_mentioned(card):
            problems.append(f"{card.name}: {answer.subject} is neither in the caption nor down: {answer.text}")
        if answer.text and explain_caption(card.session, card.steps, "ja").text.isascii():
            problems.append(f"{card.name}: no answer in Japanese")
        if len(answer.triggers) == 1 and not answer.triggers[0].kind.startswith(OBSERVATIONS):
            counts["triggers"] += 1
            if not is_confirmed(card.session, answer.subject, answer.triggers[0]):
                problems.append(f"{card.name}: the same happens without the trigger: {answer.text}")
    assert not problems, "\n".join(problems)
    return counts


def test_first_lesson_names_its_triggers() -> None:
    assert check_cards(list_cards("01-failover"))["triggers"] >= 8


def test_innocent_input_is_not_confirmed() -> None:
    session = Session("tutorial")
    session.standby("node2")
    (trigger,) = session.replay.timeline().episodes[-1].triggers
    assert not is_confirmed(session, "httpd", trigger)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lesson", LESSON_NAMES[1:])
def test_answer_is_about_the_caption_and_its_trigger_is_needed(lesson: str) -> None:
    check_cards(list_cards(lesson))


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("demo", DEMOS)
def test_answers_in_demos(demo: str) -> None:
    check_cards(list_scenes(demo))
