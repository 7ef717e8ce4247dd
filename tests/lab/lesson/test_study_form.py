"""Tests for the playground's form that measures availability."""

from pathlib import Path
from typing import Any

import pytest

from hasim import Session
from hasim.lab import open_playground
from hasim.lab.lesson.playground import Playground
from hasim.lab.lesson.study_form import MTTF_SECONDS, MTTR_SECONDS, StudyForm, _seek_longest_outage
from hasim.lab.panels.history import render_history
from hasim.lab.panels.what_if import ComparisonRequest
from hasim.views.palette import DARK


def request_plot(form: StudyForm, *, dark: bool = False) -> str:
    request = ComparisonRequest(width=600, height=220, dark=dark, version=form.plot.version)
    return form.create_reply(request)["svg"]


def is_visible(widget: Any) -> bool:
    return bool(widget.layout.display != "none")


def start_study(*, compare: bool = False) -> Playground:
    playground = open_playground("empty", lang="en")
    playground.builder.resource_button.click()
    form = playground.study
    form.node_mttf.value, form.node_mttr.value, form.runs.value = MTTF_SECONDS[3], MTTR_SECONDS[-1], 2
    form.compare.value = compare
    form.run.click()
    return playground


def finish_study(form: StudyForm) -> None:
    while is_visible(form.cancel):
        assert not request_plot(form)


@pytest.mark.slow
def test_result_is_plotted_and_marked_while_the_cluster_differs() -> None:
    playground = start_study(compare=True)
    form = playground.study
    finish_study(form)
    svg = request_plot(form, dark=True)
    assert 'aria-label="Downtime under random failures (node MTTF 90 d, MTTR 7 d, runs of 365 d) 2 nodes: ' in svg
    assert "3 nodes: " in svg
    assert DARK.text.lower() in svg
    assert "independent" in form.notes.value
    assert "changed" not in form.status.value
    playground.builder.resource_button.click()
    assert "changed" in form.status.value
    playground.board.undo()
    assert "changed" not in form.status.value


@pytest.mark.slow
def test_cancel_keeps_the_finished_runs() -> None:
    form = start_study().study
    form.cancel.click()
    assert not any(map(is_visible, (form.plot, form.open, form.cancel)))
    form.run.click()
    while not form.progress.value:
        request_plot(form)
    form.cancel.click()
    assert "stopped after 1 of 2 runs" in request_plot(form)
    assert is_visible(form.open)


@pytest.mark.slow
@pytest.mark.parametrize(("start", "compare", "text"), [("empty", False, "Add and start"), ("bare", True, "by hand")])
def test_error_ends_the_study(start: str, compare: bool, text: str) -> None:
    form = open_playground(start, lang="en").study
    form.compare.value = compare
    form.run.click()
    finish_study(form)
    assert 'role="alert"' in form.status.value
    assert text in form.status.value
    assert not any((form.run.disabled, is_visible(form.plot), is_visible(form.open)))


@pytest.mark.slow
def test_worst_run_opens_without_losing_the_cluster(tmp_path: Path) -> None:
    playground = start_study()
    form, controller, session = playground.study, playground.board.controller, playground.board.session
    path, world = tmp_path / "playground.hasim.jsonl", session.world
    controller.enable_autosave(str(path))
    finish_study(form)
    form.open.click()
    assert not session.running().get("db")
    assert 'aria-current="step"' in render_history(session, "en")
    assert {Session.load(each).time for each in tmp_path.glob("*.jsonl")} == {session.time, world.time / 1000}
    playground.board.undo()
    assert session.world is world

    form.open.click()
    controller.seek(len(session.history) + len(session.replay.redo_stack))
    assert form.study is not None
    assert session.availability() == pytest.approx(form.study.runs.availability.min())
    form.back.click()
    assert session.world is world
    assert Session.load(path).time == session.time
    assert (is_visible(form.open), is_visible(form.back), "changed" in form.status.value) == (True, False, False)


@pytest.mark.slow
def test_short_outage_is_shown_after_it_has_ended() -> None:
    session = Session("tutorial")
    assert _seek_longest_outage(session) == 0
    session.apply({"fault": "broken", "node": "node1"})
    session.wait(200_000)
    session.wait(100)
    assert 0 < _seek_longest_outage(session) < 60
    assert (len(session.history), len(session.replay.redo_stack)) == (2, 1)
    assert "2.3 d  wait 100 s" in render_history(session, "en")
    assert "wait 2.3 d" in render_history(session, "en")


@pytest.mark.browser
@pytest.mark.exhaustive
def test_study_runs_and_opens_in_the_browser(lab_page: Any) -> None:
    lab_page.open_lesson("26-playground.ipynb", "en")
    lab_page.run_cell("playground")
    lab_page.wait_for_board()
    lab_page.page.click(".hasim-study-run")
    lab_page.page.wait_for_function("() => /[1-4] of 5/.test(document.querySelector('.hasim-study-status').innerText)")
    lab_page.page.click(".hasim-study-cancel")
    lab_page.page.wait_for_selector(".hasim-study-plot svg[role=img]")
    lab_page.page.click(".hasim-study-open")
    lab_page.wait_for_text("[data-hasim-stage]", "hardware failure")
    lab_page.page.click(".hasim-study-back")
    lab_page.wait_for_resource("httpd", "node1")
