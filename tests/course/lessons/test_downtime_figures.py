"""The card, the caption, and the timeline agree about each downtime in a lesson."""

import re

import pytest

from hasim import Session
from hasim.course import load_task
from hasim.course.lessons.registry import list_ids
from hasim.course.questions.measurements import measure_outage
from hasim.i18n.display import format_duration
from hasim.replay.history.timeline import WEBSITE
from hasim.views.captions.headline import build_headline
from tests.support.lesson_cards import Card, list_cards

pytestmark = pytest.mark.slow

LESSONS = {"01-failover": "failover", "06-failure-handling": "failures", "07-quorum": "quorum", "08-fencing": "fencing"}
"""The prefix of the steps of each lesson."""
STEPS = [name for name in list_ids("step") if name.partition("/")[0] in LESSONS.values()]


def measure_parts(session: Session) -> tuple[float, float]:
    """Return the seconds in which the website was down and on two nodes, which the table and the timeline agree on."""
    timeline = session.replay.timeline()
    if not timeline.configuration.website:
        return 0, 0
    table = session.downtime(timeline.configuration.website)
    seconds, duplicated = table["seconds"].sum(), table["duplicated"].sum()
    strip_ms = sum(span.end - span.start for span in timeline.spans[WEBSITE] if not span.nodes)
    assert strip_ms / 1000 == pytest.approx(seconds, abs=0.001)
    total = timeline.measure_downtime([timeline.configuration.website])
    assert (total.seconds, total.split_brain) == pytest.approx((seconds, duplicated), abs=0.001)
    return seconds - duplicated, duplicated


def rewind(session: Session, position: int) -> Session:
    past = session.fork()
    past.replay.seek(position)
    return past


def list_screens(card: Card) -> set[range]:
    """Return the steps that one caption can describe: the whole card, or an input and the waits after it."""
    inputs = {index: card.session.history[index].input.to_json() for index in card.steps}
    starts = [index for index in card.steps if not inputs[index].keys() & {"wait", "settle"}]
    return {card.steps, *map(range, starts, [*starts[1:], card.steps.stop], strict=False)}


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("lesson", LESSONS)
def test_captions_and_predictions_agree_with_the_timeline(lesson: str) -> None:
    figure_count = 0
    for card in list_cards(lesson):
        for steps in list_screens(card):
            before, after = rewind(card.session, steps.start), rewind(card.session, steps.stop)
            (old_down, old_duplicated), (down, duplicated) = measure_parts(before), measure_parts(after)
            caption = build_headline(before.world, after.history[steps.start :], "en")
            for figure in re.findall(r"website down ([^)]+)\)", caption):
                assert figure == format_duration(down - old_down, "en"), (card.name, caption)
                predicted = measure_outage(after, before)
                assert predicted == pytest.approx(down + duplicated - old_down - old_duplicated, abs=0.01), card.name
                figure_count += 1
    assert figure_count


@pytest.mark.exhaustive(sample=3)
@pytest.mark.parametrize("step", STEPS)
def test_looking_before_acting_earns_no_warning(step: str) -> None:
    attempt = load_task(step)
    node = next(name for name, machine in attempt.session.world.machines.items() if machine.on)
    attempt.session.run(node, "crm_mon -1; sleep 60")
    attempt.solve()
    assert not [warning for warning in attempt.check().warnings if "along the way" in warning]


def test_warning_gives_only_the_time_in_which_the_client_was_not_served() -> None:
    attempt = load_task("failures/stray-copy")
    session = attempt.session
    earlier, _ = measure_parts(session)  # The timeline includes the earlier cards.
    session.wait(60)
    attempt.solve()
    session.run("node1", "crm resource stop web; sleep 40; crm resource start web")
    session.settle()
    down, duplicated = measure_parts(session)
    assert duplicated > 60
    (warning,) = attempt.check().warnings
    assert f"down for {format_duration(down - earlier, 'en')} along" in warning


def test_second_copy_that_the_learner_starts_is_not_called_down() -> None:
    attempt = load_task("failover/kill-node2")
    session = attempt.session
    session.run("node1", "crm_resource --force-start --force -r httpd; sleep 30; pkill httpd")
    attempt.solve()
    _, duplicated = measure_parts(session)
    (warning,) = attempt.check().warnings
    assert f"on two nodes for {format_duration(duplicated, 'en')}" in warning
