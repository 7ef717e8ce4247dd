"""Lesson cells start from their checkpoints, whatever the learner has done in between."""

import builtins
import os
import random
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import cycle
from pathlib import Path
from symtable import symtable
from unittest.mock import patch

import pytest

from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS
from hasim.lab import kernel
from hasim.lab.magics import predict
from hasim.session import Session, SessionError
from tests import support
from tests.support.lesson_kernel import LessonKernel, open_kernel, read_code_cells

pytestmark = pytest.mark.slow

NOTICE, KEPT = "reset for this cell", "Your experiment was kept"
FAILURES = read_code_cells("en", "06-failure-handling")
FAILOVER = read_code_cells("en", "01-failover")


@pytest.fixture
def lesson() -> Iterator[LessonKernel]:
    """Lesson 1 after its first kill."""
    with open_kernel(FAILOVER) as opened:
        assert NOTICE not in opened.run("start", "kill-1")
        yield opened


def get_fail_counts(session: Session) -> dict[str, int]:
    view = session.view()
    assert view is not None
    return view.failcounts.get("httpd", {})


def test_cell_returns_to_checkpoint_and_keeps_experiment_as_branch(lesson: LessonKernel) -> None:
    session = lesson.session
    lesson.board.standby("node1")
    assert KEPT in lesson.run("kill-2")
    assert lesson.session is session
    assert (get_fail_counts(session), session.running()["httpd"]) == ({"node1": 2}, ["node1"])
    lesson.board.controller.switch_branch("Experiment 1")
    assert (get_fail_counts(lesson.session), lesson.session.running()["httpd"]) == ({"node1": 1}, ["node2"])
    assert KEPT in lesson.run("kill-3")
    assert lesson.session is session
    assert get_fail_counts(session) == {"node1": 3}
    assert lesson.board.controller.branches.names == ("main", "Experiment 1")


def test_read_only_command_and_idle_time_cause_no_notice(lesson: LessonKernel) -> None:
    lesson.run_source("added", "%%on node1\ncrm_mon -1f\nsleep 33")
    assert NOTICE not in lesson.run("kill-2")
    assert "crm_mon -1f" in lesson.session.dumps()


def test_idle_time_that_changes_the_cluster_is_reverted_silently() -> None:
    with open_kernel(FAILURES) as lesson:
        lesson.run("start", "failure-timeout")
        lesson.session.run("node1", "crm_mon -1")
        lesson.session.wait(600)
        assert get_fail_counts(lesson.session) == {}
        assert NOTICE not in lesson.run("wait")
        assert lesson.session.time < 600


def test_change_is_kept_until_a_cell_fails_on_it(lesson: LessonKernel) -> None:
    lesson.session.run("node2", "echo Broken on >> /etc/httpd/conf/httpd.conf")
    assert NOTICE not in lesson.run("kill-2")
    assert KEPT in lesson.run("kill-3")
    assert lesson.session.running()["httpd"] == ["node2"]


def test_skipping_and_repeating_cells_creates_no_branch(lesson: LessonKernel) -> None:
    for _ in range(2):
        assert NOTICE in lesson.run("kill-3")
        assert get_fail_counts(lesson.session) == {"node1": 3}
    assert lesson.board.controller.branches.names == ("main",)


def test_starting_in_the_middle_causes_no_notice() -> None:
    with open_kernel(FAILOVER) as lesson:
        assert NOTICE not in lesson.run("start", "kill-3")
        assert get_fail_counts(lesson.session) == {"node1": 3}


@pytest.mark.parametrize("cell_id", ["kill-3", "added"])
def test_edited_or_added_cell_runs_on_current_cluster(lesson: LessonKernel, cell_id: str) -> None:
    lesson.board.cleanup("httpd")
    assert NOTICE not in lesson.run_source(cell_id, FAILOVER["kill-1"])
    assert get_fail_counts(lesson.session) == {"node1": 1}


def test_cells_keep_their_cluster_after_an_exercise_opens(lesson: LessonKernel) -> None:
    lesson.run_source("added", "%%on node1\nhostname")
    assert NOTICE not in lesson.run("exercise-bring-back")
    exercise = kernel.get_session()
    lesson.run_source("for-exercise", "%%on node1\ncrm resource cleanup httpd")
    for cell_id in ("added", "kill-3", "kill-1"):  # An added, an edited, and an unedited cell.
        lesson.run_source("for-exercise", "%%on node1\n# Nothing.")
        assert kernel.get_session() is exercise
        history = exercise.history
        lesson.run_source(cell_id, FAILOVER["kill-1"])
        assert kernel.get_session() is lesson.session
        assert exercise.history == history


def test_prediction_is_asked_again_if_the_cluster_has_changed(lesson: LessonKernel) -> None:
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.run("kill-3")
    lesson.board.cleanup("httpd")
    prompt = predict._pending[-1]
    prompt.card.click("choice:node1")
    assert "answer again" in prompt.card.html
    assert get_fail_counts(lesson.session) == {"node1": 2}
    prompt.card.click("choice:node2")
    assert "answer again" not in prompt.card.html
    assert "✘" not in prompt.card.html
    assert lesson.session.running()["httpd"] == ["node2"]


def test_unanswered_prediction_runs_once_before_the_next_cell(lesson: LessonKernel) -> None:
    with patch.dict(os.environ, HASIM_PREDICT="on"):
        lesson.run("kill-3")
    following = list(FAILOVER)[list(FAILOVER).index("kill-3") + 1]
    assert NOTICE not in lesson.run(following)
    assert get_fail_counts(lesson.session)["node1"] == 3


def test_cells_are_recognized_by_source_without_ids() -> None:
    with open_kernel(FAILOVER, sends_ids=False) as lesson:
        lesson.run("start")
        lesson.board.standby("node1")
        assert KEPT in lesson.run("kill-1")
        lesson.run("kill-3")
        assert get_fail_counts(lesson.session) == {"node1": 3}


def test_other_notebook_that_borrows_the_cluster_has_no_checkpoints() -> None:
    with open_kernel(FAILOVER, sends_ids=False) as lesson:
        lesson.run_source("", "import hasim.lab\nsession, board = hasim.lab.start_lesson(1)")
        assert NOTICE not in lesson.run("kill-3")
        assert get_fail_counts(lesson.session) == {"node1": 1}


@pytest.mark.parametrize("first_cells", [["start"], []], ids=["with set-up cell", "without"])
def test_lesson_continues_after_restart(tmp_path: Path, first_cells: list[str]) -> None:
    with open_kernel(FAILOVER, autosave=tmp_path) as lesson:
        lesson.run("start", "kill-1")
        lesson.board.standby("node1")
        lesson.run("kill-2")
    with open_kernel(FAILOVER, autosave=tmp_path) as lesson:
        assert NOTICE not in lesson.run(*first_cells, "kill-3")
        assert lesson.session.running()["httpd"] == ["node2"]
        assert lesson.board.controller.branches.names == ("main", "Experiment 1")
        bar = lesson.board.view._autosave_bar
        assert bar is not None
        assert bar.widget.layout.display == "none"


def test_session_is_the_cluster_of_the_last_cell() -> None:
    with open_kernel(read_code_cells("en", "07-quorum")) as lesson:
        lesson.run("start", "unplug")
        assert (len(lesson.session.nodes), lesson.board.view.title) == (3, "three")
        lesson.run("cut")
        assert lesson.session.running()["vip"] == ["node1", "node2"]
        assert lesson.board.session is lesson.session


def list_missing_names(source: str) -> set[str]:
    """Return the global names that a cell reads, at any depth, without defining them."""
    tables = [symtable(source, "cell", "exec")]
    for table in tables:
        tables += table.get_children()
    symbols = [symbol for table in tables for symbol in table.get_symbols() if symbol.is_global()]
    defined = {symbol.get_name() for symbol in symbols if symbol.is_assigned() or symbol.is_imported()}
    return {symbol.get_name() for symbol in symbols} - defined - vars(builtins).keys()


@pytest.mark.parametrize("edition", ["en", "ja", "en-pcs", "ja-pcs"])
def test_python_cell_needs_only_the_set_up_cell(edition: str) -> None:
    """A new kernel has the names of the set-up cell, and no others."""
    assert list_missing_names("[size * day for size in sizes]") == {"day", "sizes"}
    missing = {}
    for path in (support.ROOT / "notebooks" / edition).glob("*.ipynb"):
        cells = read_code_cells(edition, path.stem)
        for cell_id, source in cells.items():
            setup = next(iter(cells.values()))
            if not source.startswith("%%") and (names := list_missing_names(f"{setup}\n{source}")):
                missing[path.stem, cell_id] = names
    assert missing == {}


def find_active(session: Session) -> tuple[str, str]:
    """Return a resource and its node, or "" and the first node if nothing runs."""
    active = ((name, nodes[0]) for name, nodes in session.running().items() if nodes)
    return next(active, ("", session.nodes[0]))


DISTURBANCES: list[Callable[[Session], object]] = [
    lambda session: session.kill(find_active(session)[0]),
    lambda session: session.run(session.nodes[0], "crm_resource --cleanup"),
    lambda session: session.standby(find_active(session)[1]),
    lambda session: session.power(find_active(session)[1], on=False),
    lambda session: session.wait(47),
    lambda session: session.undo(),
]


def describe(session: Session) -> object:
    cib = session.cib()
    views = [view and (view.failcounts, view.nodes) for view in map(session.view, session.nodes)]
    return session.running(), views, cib and sorted(constraint.id for constraint in cib.constraints.children)


RECORDED = [lesson.name for lesson in GUIDED_NOTEBOOKS if lesson.setups]
DISTURBED_EDITIONS = dict(zip(RECORDED, cycle(["en", "ja-pcs"])))
"""The edition in which each lesson is disturbed. Returning to a checkpoint does not depend on the edition."""


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("edition", ["en", "ja-pcs"])
@pytest.mark.parametrize("name", RECORDED)
def test_every_cell_has_its_recorded_effect_after_a_disturbance(name: str, edition: str) -> None:
    """The other two editions have the same code cells."""
    recorded = parse_cells(get_builtin_path(name, "crm" if edition == "en" else "pcs").read_text(encoding="utf-8"))
    steps, expected = [cell.id for cell in recorded[1:] if cell.inputs or cell.header], {}
    with open_kernel(read_code_cells(edition, name)) as lesson:
        lesson.run("start")
        for cell_id in steps:  # A notice here means that the recording is out of date: run `hasim build --force`.
            assert NOTICE not in lesson.run(cell_id), cell_id
            expected[cell_id] = describe(lesson.session)
        if edition != DISTURBED_EDITIONS[name]:
            return
        generator = random.Random(f"{support.SEED} {name} {edition}")
        for cell_id in (*steps, *generator.sample(steps, 3)):
            with suppress(SessionError):
                generator.choice(DISTURBANCES)(lesson.session)
            lesson.run(cell_id)
            assert describe(lesson.session) == expected[cell_id], cell_id
