"""The Board's timeline shows the outage that the last step or scene is about, without a click on "earlier"."""

import pytest

from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CSS_DPI, open_figure
from hasim.views.timeline_series import build_client_series
from tests.support.lesson_cards import DEMOS, LESSON_NAMES, Card, list_cards, list_scenes

pytestmark = pytest.mark.slow

SIZES_PX = {"failcounts": (676, 134), "": (640, 245)}
"""The timeline alone in projector mode, and both plots on a laptop."""


def assert_outage_is_shown(card: Card) -> None:
    session = card.session
    worlds = [session.replay.initial_world, *(step.world for step in session.history)]
    timeline, began = session.replay.timeline(), worlds[card.steps.start].time / 1000
    periods = build_client_series(timeline).status.list_periods()
    if not any(period.value == "down" and period.end > began for period in periods):
        return
    for only, (width, height) in SIZES_PX.items():
        with open_figure() as figure:
            (page,) = plot_recent(session, figure, (width / CSS_DPI, height / CSS_DPI), "en", only=only)
        assert page["outages"], (card.name, only)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("demo", DEMOS)
def test_scene_shows_its_outage(demo: str) -> None:
    for scene in list_scenes(demo):
        assert_outage_is_shown(scene)


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lesson", LESSON_NAMES)
def test_card_shows_its_outage(lesson: str) -> None:
    for card in list_cards(lesson):
        assert_outage_is_shown(card)
