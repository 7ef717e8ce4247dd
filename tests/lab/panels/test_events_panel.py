"""Tests for filtering and navigating the Board's event log."""

import pytest

from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.lab.panels.events import EventsPanel, iter_event_rows
from hasim.session import Session

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def start() -> Session:
    session = Session("tutorial")
    board = Board(session)
    for _ in range(3):
        board.kill("httpd", "node1")
    return session


@pytest.fixture
def panel(board: Board) -> EventsPanel:
    found: EventsPanel = board.view.panels.open("events")
    return found


def count_rows(panel: EventsPanel) -> int:
    """Return the number of displayed rows."""
    return int(panel._table.html.count("data-value"))


@pytest.mark.parametrize(
    ("filters", "passes"),
    [
        ({}, lambda record: True),
        ({"kind": "fail-count"}, lambda record: record.kind == "fail-count"),
        ({"node": "node2"}, lambda record: record.node == "node2"),
        ({"resource": "vip"}, lambda record: record.details.get("resource") == "vip"),
        ({"text": "START of"}, lambda record: "start of" in record.text),
        ({"start": "10", "end": "20.5"}, lambda record: 10_000 <= record.time <= 20_500),
        ({"start": "ten"}, lambda record: True),
        ({"kind": "operation", "node": "node2", "resource": "httpd"}, None),
        ({"text": "no such words"}, lambda record: False),
    ],
)
def test_filters_select_matching_events(
    board: Board, panel: EventsPanel, filters: dict[str, str], passes: object
) -> None:
    for name, value in filters.items():
        panel._filters[name].value = value
    records = board.session.records()
    if passes is None:
        chosen = [r for r in records if (r.kind, r.node, r.details.get("resource")) == ("operation", "node2", "httpd")]
    else:
        chosen = [record for record in records if passes(record)]  # type: ignore[operator]
    assert count_rows(panel) == len(chosen)
    assert f"{len(chosen)} of {len(records)} events" in panel._table.html


def test_event_click_seeks_and_marks_later_events_undone(board: Board, panel: EventsPanel) -> None:
    every = list(iter_event_rows(board.session))
    first = next(each for each in every if each.record.kind == "fail-count")
    panel._table.handle_message({"value": str(first.moment)})
    assert len(board.session.history) == first.moment
    view = board.session.view()
    assert view is not None
    assert view.failcounts == {"httpd": {"node1": 1}}
    assert count_rows(panel) == len(every)
    assert "(undone)" in panel._table.html
    panel._table.handle_message({"value": str(every[-1].moment)})
    assert "(undone)" not in panel._table.html


@pytest.mark.parametrize("lang", LANGUAGES)
def test_events_use_board_language(start: Session, lang: str) -> None:
    board = Board(start.fork(""), lang=lang)
    assert {"en": "fail count of httpd", "ja": "フェイルカウント"}[lang] in board.view.panels.open("events")._table.html
