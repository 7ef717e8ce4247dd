"""Tests that the What if? panel shows what the lessons, the first demo, and the instructor notes say it does."""

import json
from typing import Any

import pytest

from hasim.comparison import Comparison
from hasim.course.lessons.cell_kinds import classify_cell
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.i18n import translate
from hasim.lab import demo
from hasim.replay.editing.setting_changes import get_alternative_settings
from hasim.session import Session
from tests.support import ROOT

pytestmark = pytest.mark.slow

BUTTON_LABELS = {"en": "**What if?**", "ja": "「もしも」"}
SETTINGS = {
    "01-failover": ["migration_threshold"],
    "05-scores-and-constraints": ["stickiness"],
    "06-failure-handling": ["fencing"],
    "07-quorum": ["no_quorum_policy"],
    "30-workshop": ["preferred_node", "stickiness"],
}
EACH_EDITION = pytest.mark.parametrize("tools", ["crm", "pcs"])


def find_passage(lesson: str, lang: str, tools: str) -> tuple[str, dict[str, Any]]:
    """Return the only text of a lesson that uses the panel, and the code cell that follows it."""
    folder = lang if tools == "crm" else f"{lang}-pcs"
    cells = json.loads((ROOT / "notebooks" / folder / f"{lesson}.ipynb").read_text("utf-8"))["cells"]
    texts = ["".join(cell["source"]) for cell in cells]
    (index,) = (index for index, text in enumerate(texts) if BUTTON_LABELS[lang] in text)
    return texts[index], next(cell for cell in cells[index:] if cell["cell_type"] == "code")


def replay_to_passage(lesson: str, tools: str) -> Session:
    _, following = find_passage(lesson, "en", tools)
    for cell in parse_cells(get_builtin_path(lesson, tools).read_text("utf-8")):
        if cell.id == following["id"]:
            break
        if cell.header:
            session = Session._from_header(cell.header)
            session.replay.tools = tools
        for entry in cell.inputs:
            session.apply(entry)
    return session


def compare(session: Session, **settings: Any) -> Comparison[Session]:
    """Return a comparison, after checking that the panel offers the values."""
    for name, value in settings.items():
        assert value in (get_alternative_settings()[name].typical or session.nodes)
    return session.what_if(**settings)


def read_results(comparison: Comparison[Session]) -> list[tuple[Any, ...]]:
    return list(comparison.summary()[["resource", "nodes", "outages"]].itertuples(index=False, name=None))


def check_lower_threshold(session: Session) -> None:
    comparison = compare(session, migration_threshold=1)
    assert read_results(comparison) == [("web", ("node2",), 3), ("web", (), 2)]
    assert [comparison.alternative.fail_count("httpd", node) for node in session.nodes] == [1, 1]


def check_failback(session: Session) -> None:
    unchanged = ("web", ("node2",), 3)
    assert read_results(compare(session, preferred_node="node1")) == [unchanged, unchanged]
    tie = compare(session, stickiness=0)
    assert read_results(tie) == [unchanged, unchanged]
    assert "this tie gives it no reason to move" in tie.explanation
    assert read_results(compare(session, preferred_node="node1", stickiness=0))[1] == ("web", ("node1",), 4)


@EACH_EDITION
@pytest.mark.parametrize("lang", BUTTON_LABELS)
@pytest.mark.parametrize("lesson", SETTINGS)
def test_passage_names_its_settings_and_precedes_no_prediction(lesson: str, lang: str, tools: str) -> None:
    text, following = find_passage(lesson, lang, tools)
    for name in SETTINGS[lesson]:
        label = translate(f"setting.name.{name}", lang)
        assert f"**{label}**" in text or f"「{label}」" in text
    # The page opens the next card by itself, and these cards disable the panel.
    assert classify_cell("".join(following["source"])) not in ("question", "exercise")


@EACH_EDITION
def test_lower_threshold_ends_in_outage(tools: str) -> None:
    check_lower_threshold(replay_to_passage("01-failover", tools))


@EACH_EDITION
def test_db_needs_more_stickiness_than_mail(tools: str) -> None:
    session = replay_to_passage("05-scores-and-constraints", tools)
    for value in get_alternative_settings()["stickiness"].typical:
        comparison = compare(session, stickiness=value)
        running = comparison.alternative.running()
        assert comparison.resource == ("mail" if 1 <= value < 100 else "db")
        assert (running["mail"] == ["node3"]) == (value >= 1)
        assert (running["db"] == ["node1"]) == (value >= 100)


@pytest.mark.exhaustive(sample=1)
@EACH_EDITION
def test_fencing_recovers_blocked_resource(tools: str) -> None:
    comparison = compare(replay_to_passage("06-failure-handling", tools), fencing=True)
    assert comparison.outcomes[0].startswith("slow is blocked on node1")
    assert comparison.outcomes[1].startswith("slow runs on node2")
    assert comparison.explanation.startswith("With the change, slow ends up running normally instead of blocked,")
    assert not comparison.alternative.world.machines["node1"].on
    assert not comparison.notes


@EACH_EDITION
def test_majority_does_not_wait_for_minority(tools: str) -> None:
    session = replay_to_passage("07-quorum", tools)
    assert compare(session, no_quorum_policy="freeze").outcomes[1].startswith("db runs on node1 and node3 (split")
    old, new = session.replay.timeline().placement
    assert (old.node, new.node) == ("node3", "node1")
    assert old.end is not None
    assert 0 < old.end - new.start < 1


@EACH_EDITION
def test_failback_needs_preference_and_low_stickiness(tools: str) -> None:
    check_failback(replay_to_passage("30-workshop", tools))


def test_first_demo_matches_its_answers() -> None:
    board = demo("01-failover", lang="en")
    lecture = board.controller.lecture
    (index,) = (index for index, scene in enumerate(lecture.scenes) if "What if?" in scene.get_note("en"))
    while lecture.position <= index:
        lecture.advance()
    assert not board.hidden
    check_lower_threshold(board.session)
    lecture.advance()
    check_failback(board.session)
