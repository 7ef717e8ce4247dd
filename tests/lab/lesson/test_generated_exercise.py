"""An exercise that makes its own clusters: what was found is remembered, and there is always another one."""

from pathlib import Path

import pytest

from hasim.course.exam import PRACTICE
from hasim.course.generated.base_cluster import cluster
from hasim.lab.lesson.exercise import exercise
from hasim.lab.lesson.generated_exercise import AnotherPanel
from hasim.lab.model import autosave_path


def test_undo_does_not_take_back_what_was_found() -> None:
    panel = exercise("own/weak-spot", lang="en")
    assert isinstance(panel, AnotherPanel)
    assert panel.board.finder.button.layout.display == "none"
    panel.board.fault("unplug", node=cluster(PRACTICE).home)
    panel.board.undo()
    verdict = panel.check()
    assert [True, True, False] == [met for _, met in verdict.marks]


def test_another_one_is_another_cluster_where_nothing_was_found_yet() -> None:
    panel = exercise("own/weak-spot", lang="en")
    assert isinstance(panel, AnotherPanel)
    panel.board.fault("unplug", node=cluster(PRACTICE).home)
    panel.another()
    other = cluster(PRACTICE + 1)
    assert {other.home, other.away} == set(panel.session.nodes)
    assert panel.session.running()["vip"] == [other.home]
    assert panel.check().slip == "nothing-has-happened"
    panel.board.fault("cut", between=[other.home, other.away])
    panel.again()
    assert panel.check().marks[0][1]


def test_a_cell_that_runs_again_shows_the_cluster_to_which_it_has_gone_on(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HASIM_AUTOSAVE", str(tmp_path))
    panel = exercise("own/weak-spot", lang="en")
    assert isinstance(panel, AnotherPanel)
    panel.another()
    for number in (PRACTICE, PRACTICE + 5):
        autosave_path._made.clear()
        again = exercise("own/weak-spot", lang="en", exam=number)
        assert isinstance(again, AnotherPanel)
        assert again.number == {PRACTICE: PRACTICE + 1}.get(number, number)
        assert set(again.session.nodes) == {cluster(again.number).home, cluster(again.number).away}
