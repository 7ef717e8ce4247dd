"""Browser tests: the work of several lessons is downloaded in one file, restored on another server, and graded."""

import csv
import json
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any
from zipfile import ZIP_DEFLATED, ZipFile

import pytest

from hasim.cli import main
from hasim.course import get_exercise
from scripts import browser
from tests.lab.e2e.test_backup import NOTICE, OFFER, OPEN_BUTTON, choose_file, find_in_file_menu, wait_for_copies
from tests.lab.interruptions import LIVE_BOARD
from tests.lab.lab_page import LAPTOP, LabPage
from tests.lab.untrusted import wait_for_rest
from tests.support.lesson_runner import NOTEBOOKS
from tests.support.record_page import read_record

pytestmark = pytest.mark.browser

INDEX, FIRST, SECOND = "00-index.ipynb", "01-failover.ipynb", "02-status-and-logs.ipynb"
QUIZZES = {FIRST: "failover/one-more", SECOND: "screens/truth"}
OUTCOMES, CLAIM = ".hasim-backup-outcomes li", ".hasim-backup-claim"
SHOWS_PROGRESS = """(count) => {
  const texts = [...window.jupyterapp.shell.currentWidget.node.querySelectorAll("td")].map((cell) => cell.innerHTML);
  return texts.length > 0 && texts.filter((text) => text.startsWith("<strong>")).length === count;
}"""
OPEN = "async (path) => { await window.jupyterapp.commands.execute('docmanager:open', { path }) }"


def copy_course(folder: Path) -> None:
    folder.mkdir(parents=True)
    for name in (INDEX, FIRST, SECOND):
        shutil.copy(NOTEBOOKS / folder.name / name, folder)


@contextmanager
def launch(lab_page: LabPage, home: Path, path: str, port: int = 0, *, is_binder: bool = True) -> Iterator[LabPage]:
    """Open a notebook in a new tab, on a server with the page options and the base URL of Binder. Kill it on exit."""
    notebook = home / "work" / path
    if not notebook.exists():
        copy_course(notebook.parent)
    config = home / "settings" / "labconfig" / "page_config.json"
    config.parent.mkdir(parents=True, exist_ok=True)
    config.write_text(json.dumps({"hasimAutorun": True}), encoding="utf-8")
    page = lab_page.page.context.new_page()
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size(LAPTOP)
    errors: list[str] = []
    browser.collect_errors(page, errors)
    base_url = f"/user/{home.name}" if is_binder else ""
    with browser.serve_lab(home / "work", home / "settings", port=port, base_url=base_url) as server:
        browser.open_notebook(page, server, path)
        yield replace(lab_page, page=page, path=notebook, lang=notebook.parent.name)
        assert errors == []
        assert server.process is not None
        server.process.kill()


def answer_quiz(lab_page: LabPage, name: str) -> None:
    """Give the correct answer to the quiz at the end of the lesson that is in front."""
    quiz = get_exercise(QUIZZES[name])
    lab_page.page.wait_for_selector(f"{LIVE_BOARD}:visible")
    wait_for_rest(lab_page.page)
    lab_page.run_cell(f"exercise-{quiz.name.partition('/')[2]}")
    card = lab_page.page.locator(".jp-Notebook:visible .hasim-live .hasim-exercise").last
    card.locator(f".hasim-exercise-choice[value='choice:{quiz.solve()}']").click()
    card.locator(".hasim-exercise-check").click()
    replace(lab_page, path=lab_page.path.with_name(name)).read_saved(f'"done:{Path(name).stem}:exercise')


def wait_for_progress(page: Any, count: int) -> None:
    """Wait until the index shows this number of lessons with a finished card."""
    page.wait_for_function(SHOWS_PROGRESS, arg=count)


def download(button: Any, folder: Path) -> Path:
    with button.page.expect_download() as started:
        button.click()
    path = folder / started.value.suggested_filename
    started.value.save_as(path)
    return Path(path)


def grade(path: Path) -> list[dict[str, str]]:
    output = path.with_name("grades.csv")
    assert main(["grade", str(path), "--lang", "en", "--replace", "-o", str(output)]) == 0
    rows = csv.DictReader(output.read_text(encoding="utf-8-sig").splitlines())
    return [{name: row[name] for name in ("learner", *QUIZZES.values(), "remarks")} for row in rows]


def read_files(folder: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.exhaustive
def test_two_lessons_survive_the_loss_of_the_server_and_are_graded(lab_page: LabPage, tmp_path: Path) -> None:
    port = browser.find_free_port()
    with launch(lab_page, tmp_path / "lost", f"notebooks/en/{FIRST}", port) as lost:
        answer_quiz(lost, FIRST)
        lost.page.locator(".hasim-next a").click()
        lost.page.locator(".lm-TabBar-tab", has_text=FIRST).wait_for(state="detached")
        answer_quiz(lost, SECOND)
    archive = download(lost.page.locator(f"{NOTICE} button"), tmp_path)
    lost.page.close()
    points = dict.fromkeys(QUIZZES.values(), "20")
    expected = [{"learner": "hasim-lessons", **points, "remarks": ""}]
    assert grade(archive) == expected

    with launch(lab_page, tmp_path / "same-site", f"notebooks/en/{INDEX}", port) as same_site:
        same_site.page.check(f"{CLAIM} input")
        same_site.page.click(".jp-Dialog .jp-mod-accept")
        wait_for_progress(same_site.page, 2)
        assert grade(download(find_in_file_menu(same_site.page, "download-work"), tmp_path / "claimed")) == expected
        same_site.page.close()

    with launch(lab_page, tmp_path / "other-site", f"en/{INDEX}") as other:
        page, folder = other.page, other.path.parent
        wait_for_rest(page)
        wait_for_progress(page, 0)
        page.evaluate(OPEN, f"en/{SECOND}")
        page.wait_for_selector(f"{LIVE_BOARD}:visible")
        page.evaluate(OPEN, f"en/{INDEX}")
        choose_file(page.locator(f"{OPEN_BUTTON}:visible"), archive)
        page.wait_for_selector(OUTCOMES)
        assert page.locator(OUTCOMES).all_inner_texts() == [f"{FIRST}: restored", f"{SECOND}: restored"]
        other.save_screenshot("download-restored")
        page.click(".jp-Dialog .jp-mod-accept")
        wait_for_progress(page, 2)
        replace(other, path=folder / SECOND).read_saved('"done:02')
        assert sorted(path.name for path in folder.glob("*.ipynb")) == [INDEX, FIRST, SECOND]
        assert grade(download(find_in_file_menu(page, "download-work"), tmp_path / "again")) == expected

        page.evaluate(OPEN, f"en/{FIRST}")
        page.wait_for_selector(f"{LIVE_BOARD}:visible")
        wait_for_rest(page)
        other.save_screenshot("download-resumed")
        assert page.locator(f"{OFFER}, .hasim-stale, .hasim-other-copy").count() == 0
        choose_file(find_in_file_menu(page, "continue-from-file"), archive)
        page.wait_for_selector(OUTCOMES)
        assert page.locator(OUTCOMES, has_text="already up to date").count() == 2
    shutil.copytree(folder, tmp_path / "class" / "hasim-lessons", ignore=shutil.ignore_patterns(INDEX))
    assert grade(tmp_path / "class") == expected


@pytest.mark.exhaustive
def test_work_of_another_launch_counts_only_if_it_is_claimed(lab_page: LabPage, tmp_path: Path) -> None:
    port = browser.find_free_port()
    with launch(lab_page, tmp_path / "first", f"en/{FIRST}", port) as first:
        answer_quiz(first, FIRST)
        wait_for_copies(first.page, 1, '"done:01')
        first.page.close()
    with launch(lab_page, tmp_path / "stranger", f"en/{INDEX}", port) as stranger:
        page = stranger.page
        stranger.wait_for_text(CLAIM, "01-failover")
        stranger.save_screenshot("download-claim")
        page.click(".jp-Dialog .jp-mod-accept")
        wait_for_progress(page, 0)
        find_in_file_menu(page, "download-work").click()
        assert download(page.locator(".jp-Dialog .jp-mod-accept"), tmp_path).name == INDEX
    page.locator(f"{NOTICE} button").click()
    page.check(f"{CLAIM} input")
    with ZipFile(download(page.locator(".jp-Dialog .jp-mod-accept"), tmp_path)) as archive:
        assert archive.namelist() == [f"hasim-lessons/en/{FIRST}"]


@pytest.mark.exhaustive
def test_copy_of_a_replaced_file_is_neither_counted_nor_downloaded(lab_page: LabPage, tmp_path: Path) -> None:
    port, home = browser.find_free_port(), tmp_path / "home"
    with launch(lab_page, home, f"ja/{FIRST}", port, is_binder=False) as first:
        answer_quiz(first, FIRST)
        first.page.locator(".hasim-next a").click()
        first.page.locator(".lm-TabBar-tab", has_text=FIRST).wait_for(state="detached")
        first.page.wait_for_selector(f"{LIVE_BOARD}:visible")
        wait_for_rest(first.page)
    with ZipFile(download(first.page.locator(f"{NOTICE} button"), tmp_path)) as archive:
        assert archive.namelist() == [f"hasim-lessons/ja/{name}" for name in (FIRST, SECOND)]
    first.wait_for_text(".hasim-backup-result", "01-failover、02-status-and-logs。サーバにしかないレッスン")
    first.page.close()
    shutil.rmtree(home / "work")
    with launch(lab_page, home, f"ja/{INDEX}", port, is_binder=False) as second:
        wait_for_rest(second.page)
        wait_for_copies(second.page, 1, '"done:01')
        wait_for_progress(second.page, 0)
    assert download(second.page.locator(f"{NOTICE} button"), tmp_path).name == INDEX


def write_archive(path: Path, entries: dict[str, str]) -> Path:
    with ZipFile(path, "w", ZIP_DEFLATED) as archive:
        for name, text in entries.items():
            archive.writestr(f"hasim-lessons/{name}", text)
    return path


def add_work(name: str, writer: str) -> str:
    """Return a lesson with a record, and with a script in an output that claims to be trusted."""
    notebook = json.loads((NOTEBOOKS / name).read_bytes())
    notebook["metadata"]["hasim_record"] = {"version": 1, "answers": {writer: 1}, "changes": {writer: 1}}
    html = '<img src="data:," onerror="window.wasAttacked = true">Forged output'
    for cell in notebook["cells"]:
        if cell["cell_type"] == "code":
            cell["metadata"]["trusted"] = True
            cell["outputs"] = [{"output_type": "display_data", "data": {"text/html": html}, "metadata": {}}]
    return json.dumps(notebook)


@pytest.mark.exhaustive
def test_archive_is_untrusted_and_replaces_no_work(lab_page: LabPage, tmp_path: Path) -> None:
    from axe_playwright_python.sync_playwright import Axe

    def find_violations(selector: str) -> list[str]:
        return [each["id"] for each in Axe().run(page, context=selector).response["violations"]]

    root = tmp_path / "home" / "work"
    for edition in ("en", "ja"):
        copy_course(root / edition)
    (root / "private").mkdir()
    (root / "en" / SECOND).write_text(add_work(f"en/{SECOND}", "mine"), encoding="utf-8")
    lessons = {name: add_work(name, "theirs") for name in (f"ja/{FIRST}", f"en/{SECOND}")}
    truncated = write_archive(tmp_path / "truncated.zip", lessons)
    truncated.write_bytes(truncated.read_bytes()[:-30])
    errors = {
        truncated: "is damaged",
        write_archive(tmp_path / "large.zip", lessons | {"a.ipynb": " " * 17 * 2**20}): "is too large",
        write_archive(tmp_path / "escaping.zip", lessons | {"../../a.ipynb": "{}"}): "has a path that leads outside",
        write_archive(tmp_path / "long.zip", lessons | {f"{'z' * 300}.ipynb": lessons[f"en/{SECOND}"]}): "has a name",
    }
    with launch(lab_page, tmp_path / "home", f"en/{INDEX}") as opened:
        page = opened.page
        wait_for_rest(page)
        opened.save()
        assert find_violations(OPEN_BUTTON) == []
        before = read_files(root)
        for file, error in errors.items():
            choose_file(page.locator(OPEN_BUTTON), file)
            opened.wait_for_text(".jp-Dialog", f"{file.name} {error}")
            page.click(".jp-Dialog .jp-mod-accept")
        assert read_files(root) == before

        lessons["private/new.ipynb"] = lessons[f"en/{SECOND}"]
        choose_file(page.locator(OPEN_BUTTON), write_archive(tmp_path / "work.zip", lessons))
        page.wait_for_selector(OUTCOMES)
        opened.save_screenshot("download-outcomes")
        assert find_violations(".hasim-backup-outcomes") == []
        paths = [re.sub(":.*", "", text) for text in page.locator(OUTCOMES).all_inner_texts()]
        assert paths == [f"../ja/{FIRST}", "02-status-and-logs-2.ipynb", "new.ipynb"]
        assert read_record(root / "en" / SECOND)["answers"] == {"mine": 1}
        page.click(".jp-Dialog .jp-mod-accept")
        page.evaluate(OPEN, f"ja/{FIRST}")
        page.get_by_text("Forged output").first.wait_for(state="attached")
        wait_for_rest(page)
        assert not page.evaluate("window.wasAttacked")
