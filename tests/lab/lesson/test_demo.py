"""Tests that the prepared lectures play to the end and match their notes."""

import re
import tomllib
from base64 import b64decode
from html import escape
from typing import Any

import pytest

from hasim.course.authoring.schema import describe_demo, validate_table
from hasim.course.errors import TableError
from hasim.course.lessons import compiled as lessons
from hasim.course.lessons.demos import build_demo, verify_demo
from hasim.course.lessons.notebooks import find_lesson
from hasim.i18n import LANGUAGES
from hasim.lab import Board, demo, demo_notes
from hasim.lab.lesson.demo import list_demos
from hasim.lab.model.lecture import LectureScene
from hasim.session import Session
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.timeline_series import build_states
from tests.lab.board_inspection import get_widget_states
from tests.support import ROOT
from tests.support.exercise_cases import is_met
from tests.support.lesson_runner import LESSONS

ALL = list_demos()
TABLES = {name: table for lesson in lessons.LESSONS for name, table in lesson.demos.items()}
PROJECTOR_LOG_LINES = 8
OUTPUT_WORDS = re.compile(r"\b(output|warning|log|crm_mon|shows?|reports?|says?)\b")


def script(name: str) -> tuple[Session, list[LectureScene]]:
    """Return the session and the scenes of a new demo."""
    board = demo(name, lang="en")
    return board.session, board.controller.lecture.scenes


def test_every_lesson_has_demo() -> None:
    assert set(ALL) - LESSONS == {"05-constraints", "09-moving"}  # Lessons with two topics have a second demo.
    assert set(ALL) >= LESSONS


@pytest.mark.parametrize("name", ALL)
def test_demos_are_short_and_have_translated_notes(name: str) -> None:
    _, scenes = script(name)
    assert 4 <= len(scenes) <= 8
    for scene in scenes:
        assert set(LANGUAGES) == set(scene.note)
        assert scene.get_note("ja") != scene.get_note("en")
        assert not scene.get_note("ja").isascii()
        assert len(scene.get_note("en").split()) <= 18
        assert len(scene.get_note("ja")) <= 50
        if OUTPUT_WORDS.search(scene.get_note("en")):
            assert any("prints" in row for row in scene.inputs), scene.note
        if scene.hide:  # Otherwise the diagram already shows the answer.
            assert any(row.keys() & {"run", "fault", "wait"} for row in scene.inputs), scene.note
    assert any(scene.hide for scene in scenes)


@pytest.mark.parametrize("name", ALL)
def test_every_question_hides_its_result_and_has_checked_answer(name: str) -> None:
    for scene in TABLES[name]["scenes"]:
        note, is_question = scene["note"], "?" in scene["note"]["en"].replace("What if?", "")
        assert is_question == note["ja"].endswith("か。") == scene.get("hide", False), note
        assert ("answer" in scene) == (is_question or "What if?" in note["en"]), note
        if is_question:
            assert scene.keys() & {"running", "expect"} or re.search("'(prints|fails)'", str(scene["inputs"])), note
            english, japanese = (set(re.findall(r"node\d", scene["answer"][lang])) for lang in ("en", "ja"))
            assert english == japanese, note


def get_screen(board: Board) -> tuple[str, str, str]:
    """Return the note, the caption, and the log of a Board."""
    view = board.view
    return view._note.value, view.cluster_widget.view_data["summary"], view._log.value


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", ALL)
def test_answers_are_not_projected_and_back_restores_each_scene(name: str) -> None:
    board, screens = demo(name, lang="en"), []
    lecture = board.controller.lecture
    for scene in TABLES[name]["scenes"]:
        lecture.advance()
        if board.hidden:
            answer = scene["answer"]["en"]
            assert not any(answer in state for state in get_widget_states(board))
            lecture.advance()
            if seconds := re.match(r"About (\d+) seconds", answer):
                assert re.search(rf"\(website down {seconds[1]}\.\d s", get_screen(board)[1])
        screens.append(get_screen(board))
    for screen in reversed(screens):
        assert get_screen(board) == screen
        lecture.previous_scene()


@pytest.mark.parametrize("lang", LANGUAGES)
def test_notes_have_duration_and_answers(lang: str) -> None:
    notes = demo_notes("08-fencing", lang=lang).data
    assert {"en": "(8 min)", "ja": "約 8 分"}[lang] in notes
    assert notes.count("<li>") == 5
    assert re.findall("<strong>(.*?)</strong>", notes) == [
        escape(scene["answer"][lang]) for scene in TABLES["08-fencing"]["scenes"] if "answer" in scene
    ]


@pytest.mark.slow
def test_reference_lists_every_key_and_has_working_example() -> None:
    text = (ROOT / "docs/reference/activities.md").read_text("utf-8").partition("\n## Demos\n")[2].partition("\n## ")[0]
    keys = describe_demo()["properties"]
    documented = set(re.findall(r"(?m)^\| \**`(\w+)`", text))
    assert documented == {*keys, *keys["scenes"]["items"]["properties"], "prints", "fails"}
    table = {"setup": "tutorial"} | tomllib.loads(text.partition("```{demo}")[2].partition("```")[0])
    validate_table(table, describe_demo())
    verify_demo(table, ["crm"])
    table["scenes"][0]["expect"] = {"fenced": "node1"}
    with pytest.raises(TableError, match=r"scenes\[0\]: `expect` is not met: .*node1"):
        verify_demo(table, ["crm"])
    table["scenes"][0]["states"] = {}
    with pytest.raises(TableError, match=r"scenes\[0\]: `states` is not met: .*'node1': 'off'"):
        verify_demo(table, ["crm"])


POWER_OFF = {"fault": "power-off", "node": "node1"}


@pytest.mark.parametrize("inputs", [POWER_OFF, [POWER_OFF], [POWER_OFF, {"settle": True}], "reboot -f", ["reboot -f"]])
@pytest.mark.parametrize(("options", "settle_count"), [({}, 1), ({"settle": False}, 0)])
def test_scene_ends_settled_unless_it_says_otherwise(inputs: Any, options: dict[str, bool], settle_count: int) -> None:
    scene = {"note": "node1 fails.", "inputs": inputs, **options}
    _, (_, *ending) = build_demo({"setup": "tutorial", "scenes": [scene]}, "en", "crm")
    assert ending == [{"settle": True}] * settle_count


def test_written_file_is_shown_as_an_edit() -> None:
    board = play_until_question("03-cluster-setup", 3)
    assert "# vi /etc/corosync/corosync.conf" in board.view._log.value


@pytest.mark.exhaustive(sample=4)
@pytest.mark.slow
@pytest.mark.parametrize("name", ALL)
def test_lecture_matches_expected_placement_and_output(name: str) -> None:
    session, scenes = script(name)
    for scene, table in zip(scenes, TABLES[name]["scenes"], strict=True):
        output = ""
        for row in scene.inputs:
            result = session.apply(row).result
            output += result.stdout + result.stderr
            assert bool(row.get("fails")) == bool(result.exit), (row, result.stderr)
            assert re.search(row.get("prints", ""), result.stdout + result.stderr), (row, result)
            if client := build_cluster_view(session).client:
                assert session.replay.timeline().service_spans[-1].nodes == (client.servers if client.served else ())
                # No note explains these states.
                assert not client.is_served_by_workers, row
                assert client.result != "error page", row
        assert table.get("running", {}).items() <= session.running().items(), scene.note
        # A scene without `states` claims that all nodes are online.
        drawn = {node: build_states(session.replay.timeline(), node).current for node in session.world.machines}
        assert {node: state for node, state in drawn.items() if state != "online"} == table.get("states", {})
        assert "expect" not in table or is_met(session, **table["expect"]), scene.note
        commands = sum("run" in row for row in scene.inputs)
        visible = "".join(output.splitlines(keepends=True)[min(-1, commands - PROJECTOR_LOG_LINES) :])
        assert all(re.search(row.get("prints", ""), visible) for row in scene.inputs), output
    assert any("running" in table for table in TABLES[name]["scenes"]) or not session.running()


@pytest.mark.slow
@pytest.mark.parametrize("lang", LANGUAGES)
def test_demo_uses_requested_language(lang: str) -> None:
    board = demo("05-scores-and-constraints", lang=lang)
    board.controller.lecture.next_scene()
    assert board.controller.lecture.note == {lang: board.controller.lecture.scenes[0].get_note(lang)}
    assert board.session.lang == lang


@pytest.mark.slow
def test_demo_notebook_starts_first_demo_and_offers_all(monkeypatch: pytest.MonkeyPatch) -> None:
    assert find_lesson("demo", "ja") == "27-demo"
    shown: list[Any] = []
    monkeypatch.setattr("hasim.lab.lesson.demo.display", shown.append)
    board = demo(lang="en")
    choice, button, link = shown[0].children
    assert choice.label.endswith("(13 min)")
    assert demo_notes(lang="en").data in b64decode(link.value.partition("base64,")[2].partition('"')[0]).decode()
    assert (choice.value, board.controller.lecture.position) == ("01-failover", 1)
    assert list(dict(choice.options).values()) == ALL
    board.controller.lecture.next_scene()
    board.large, choice.value = False, "07-quorum"
    button.click()
    assert (len(board.session.nodes), board.large, board.hidden) == (3, True, False)
    assert "votes" in board.controller.lecture.note["en"]


def test_unknown_demo_lists_valid_names() -> None:
    with pytest.raises(KeyError, match="05-scores-and-constraints"):
        demo("nonsense", lang="en")


def play_until_question(name: str, scene: int) -> Board:
    board = demo(name, lang="en")
    while board.controller.lecture.position < scene:
        board.controller.lecture.advance()
    assert board.hidden
    return board


def test_question_shows_the_policy_that_its_scene_sets() -> None:
    (frame,) = play_until_question("07-quorum", 5).view.cluster_widget.view_data["frames"]
    assert frame["settings"][1]["value"] == "ignore"
    assert len(frame["partitions"]) == 1


def test_caption_names_every_node_that_keeps_quorum() -> None:
    board = play_until_question("07-quorum", 2)
    board.hidden = False
    assert "node1 and node2 have quorum with 2 of 3 votes" in board.caption


def test_question_about_a_split_shows_two_node() -> None:
    (frame,) = play_until_question("08-fencing", 1).view.cluster_widget.view_data["frames"]
    assert [partition["votes"]["note"] for partition in frame["partitions"]] == ["two_node"]


def test_output_of_a_change_is_folded_unless_the_script_expects_it() -> None:
    board = play_until_question("01-failover", 5)
    board.controller.lecture.advance()
    assert "Cleaned up" in "".join(step.result.stdout for step in board.session.history)
    assert "Cleaned up" not in board.view._log.value
    board.controller.lecture.advance()
    assert "Move constraint created" in board.view._log.value
