"""Tests for ``hasim lab``."""

import errno
import json
import os
import signal
import socket
import subprocess
import sys
import time
import urllib.request
from itertools import count
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch

import pytest
from jupyter_client.manager import start_new_kernel
from jupyter_server.services.contents.fileio import path_to_intermediate

from hasim.cli import _safe_contents, lab, main
from hasim.course.learner.record import NotebookRecord
from hasim.course.lessons import notebooks
from hasim.course.lessons.cell_kinds import classify_data_cell
from hasim.course.lessons.compiled import LESSONS, get_lesson
from hasim.course.lessons.progress import list_cards
from hasim.i18n import translate
from hasim.importers import parse_config
from hasim.lab import Board
from hasim.lab.record import RecordKeeper
from hasim.session import Session
from scripts.browser import find_free_port


@pytest.fixture
def opened(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> list[tuple[Path, str]]:
    """The (folder, notebook) pairs passed to `open_lab`, which is replaced with a stub."""
    calls: list[tuple[Path, str]] = []

    def record_call(folder: Path, notebook: Path, lang: str, *, verbose: bool) -> None:
        calls.append((folder, notebook.as_posix()))

    monkeypatch.setattr(lab, "open_lab", record_call)
    monkeypatch.setenv("HASIM_LESSONS", str(tmp_path / "mine"))
    monkeypatch.setenv("LC_ALL", "C.UTF-8")
    return calls


def test_lab_opens_copy_of_first_lesson(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    assert main(["lab"]) == 0
    assert opened == [(tmp_path / "mine", "en/01-failover.ipynb")]
    assert (tmp_path / "mine" / "ja" / "01-failover.ipynb").exists()


@pytest.mark.slow
@pytest.mark.parametrize("name", ["1", "01", "failover", "01-failover", "01-failover.ipynb"])
def test_lesson_is_selected_by_number_or_name(opened: list[tuple[Path, str]], name: str) -> None:
    assert main(["lab", name, "--lang", "ja"]) == 0
    assert opened[0][1] == "ja/01-failover.ipynb"


def finish_cards(folder: Path, number: int, cards: slice = slice(None)) -> Path:
    """Finish cards of a lesson after all earlier work, and leave only the notebook, as on a second computer."""
    lesson = get_lesson(number)
    path = folder / f"{lesson.name}.ipynb"
    answers = dict.fromkeys(list(list_cards(lesson).values())[cards], True)
    notebook = json.loads(path.read_bytes())
    notebook["metadata"]["hasim_record"] = NotebookRecord(answers=answers, changed_at=next(_days) * 86_400).to_json()
    path.write_text(json.dumps(notebook), encoding="utf-8")
    return path


_days = count(1)
ALL_CARDS, FIRST_CARD, LAST_CARD = slice(None), slice(1), slice(-1, None)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("work", "options", "expected"),
    [
        ([("en", 1, FIRST_CARD)], "", "en/01-failover"),
        ([("en", 1, ALL_CARDS)], "", "en/02-status-and-logs"),
        ([("en", 1, LAST_CARD)], "", "en/02-status-and-logs"),
        ([("en", 1, FIRST_CARD), ("en", 7, FIRST_CARD)], "", "en/07-quorum"),
        ([("en", 7, FIRST_CARD), ("ja-pcs", 8, FIRST_CARD)], "", "ja-pcs/08-fencing"),
        ([("ja-pcs", 8, FIRST_CARD), ("en", 7, FIRST_CARD)], "", "en/07-quorum"),
        ([("ja-pcs", 8, FIRST_CARD), ("en", 7, FIRST_CARD)], "--lang ja", "ja-pcs/08-fencing"),
        ([("en", 7, FIRST_CARD), ("ja-pcs", 8, FIRST_CARD)], "--tools crm", "en/07-quorum"),
        ([("ja-pcs", 8, FIRST_CARD)], "--lang en", "en/01-failover"),
        ([("en", 7, FIRST_CARD)], "1", "en/01-failover"),
        ([("ja-pcs", 7, FIRST_CARD)], "1", "ja-pcs/01-failover"),
        ([("en-pcs", 1, FIRST_CARD), ("ja", 7, FIRST_CARD)], "1", "en-pcs/01-failover"),
        ([("en-pcs", 1, FIRST_CARD)], "1 --tools crm", "en/01-failover"),
        ([("en", lesson.number, LAST_CARD) for lesson in LESSONS], "", "en/00-index"),
    ],
)
def test_lab_opens_the_lesson_in_progress(
    opened: list[tuple[Path, str]], tmp_path: Path, work: list[tuple[str, int, slice]], options: str, expected: str
) -> None:
    notebooks.copy_lessons(tmp_path / "mine")
    for edition, number, cards in work:
        finish_cards(tmp_path / "mine" / edition, number, cards)
    assert main(["lab", *options.split()]) == 0
    assert opened == [(tmp_path / "mine", f"{expected}.ipynb")]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("last", "options", "expected"),
    [
        ("ja-pcs/23-exam", "", "ja-pcs/23-exam"),
        ("ja-pcs/05-scores-and-constraints", "", "ja-pcs/05-scores-and-constraints"),
        ("ja-pcs/05-scores-and-constraints", "7", "ja-pcs/07-quorum"),
        ("ja/27-demo", "", "en/01-failover"),
    ],
)
def test_work_without_a_finished_card_is_continued(
    opened: list[tuple[Path, str]], tmp_path: Path, last: str, options: str, expected: str
) -> None:
    folder = tmp_path / "mine"
    notebooks.copy_lessons(folder)
    finish_cards(folder / "en", 1, FIRST_CARD)
    notebook = json.loads((folder / f"{last}.ipynb").read_bytes())
    record = NotebookRecord({"board": Session("bare").dumps()}, changed_at=next(_days) * 86_400)
    notebook["metadata"]["hasim_record"] = record.to_json()
    (folder / f"{last}.ipynb").write_text(json.dumps(notebook), encoding="utf-8")
    assert main(["lab", *options.split()]) == 0
    assert opened == [(folder, f"{expected}.ipynb")]


@pytest.mark.slow
@pytest.mark.parametrize("content", [b"\0" * 900, b"[" * 100_000], ids=["null bytes", "nested"])
def test_damaged_progress_is_passed_over(opened: list[tuple[Path, str]], tmp_path: Path, content: bytes) -> None:
    folder = tmp_path / "mine"
    notebooks.copy_lessons(folder)
    finish_cards(folder / "en", 7, FIRST_CARD)
    finish_cards(folder / "ja", 8, FIRST_CARD).write_bytes(content)
    (folder / "ja-pcs" / "folder.ipynb").mkdir()
    assert main(["lab"]) == 0
    assert opened == [(folder, "en/07-quorum.ipynb")]


@pytest.mark.slow
def test_renamed_lesson_is_continued_whatever_was_saved_since(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    folder = tmp_path / "mine"
    notebooks.copy_lessons(folder)
    earlier = finish_cards(folder / "en", 2, FIRST_CARD)
    finish_cards(folder / "en", 7, FIRST_CARD).rename(folder / "en" / "my work v1.2.ipynb")
    os.utime(earlier, (2**31, 2**31))
    assert [main(["lab"]), main(["lab", "7"])] == [0, 0]
    assert opened == [(folder, "en/my work v1.2.ipynb")] * 2


def test_jupyter_names_its_temporary_copy_as_hasim_expects(tmp_path: Path) -> None:
    copy = Path(path_to_intermediate(str(tmp_path / "a.ipynb")))
    with patch.object(Path, "is_symlink", lambda path: path.name == copy.name):
        copy.touch()
        _safe_contents.remove_linked_copy("a.ipynb", Mock(root_dir=tmp_path))
    assert not copy.exists()


def test_own_notebook_is_opened_in_its_folder(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    (tmp_path / "fencing.ipynb").touch()
    assert main(["lab", str(tmp_path / "fencing.ipynb")]) == 0
    assert opened == [(tmp_path, "fencing.ipynb")]


@pytest.mark.slow
def test_language_defaults_to_system_locale(opened: list[tuple[Path, str]], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LC_ALL", "ja_JP.UTF-8")
    assert main(["lab"]) == 0
    assert opened[0][1] == "ja/01-failover.ipynb"


@pytest.mark.slow
def test_existing_copy_is_not_overwritten(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    main(["lab"])
    edited = tmp_path / "mine" / "en" / "01-failover.ipynb"
    edited.write_text("my own notes")
    (tmp_path / "mine" / "ja" / "01-failover.ipynb").unlink()
    assert main(["lab"]) == 0
    assert edited.read_text(encoding="utf-8") == "my own notes"
    assert (tmp_path / "mine" / "ja" / "01-failover.ipynb").exists()  # Missing lessons are restored.


@pytest.mark.slow
def test_each_session_gets_its_own_notebook(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    file = tmp_path / "週 3's.jsonl"
    for scenario in ("bare", "tutorial"):
        Session(scenario).save(file)
        assert main(["lab", str(file)]) == 0
    assert main(["lab", f"https://example.org/lab?hasim={Session('two-servers').to_link()}"]) == 0
    scenarios = []
    for folder, name in opened:
        [cell] = json.loads((folder / name).read_bytes())["cells"]
        assert classify_data_cell(cell["source"]) == cell["metadata"]["hasim"]["kind"] == "setup"
        scenarios.append(Session.load((folder / name).with_name(cell["source"].split('"')[1])).replay.scenario)
    assert scenarios == ["bare", "tutorial", "two-servers"]


@pytest.mark.slow
def test_unreadable_session_is_not_opened(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    (tmp_path / "bad.jsonl").write_text("nonsense\n")
    sources = tmp_path / "missing.jsonl", tmp_path / "bad.jsonl", "https://example.org/lab?hasim=hasim1.abc"
    assert [main(["lab", str(source)]) for source in sources] == [66, 65, 65]
    assert opened == []


LESSON = Path("en", "01-failover.ipynb")


def dump_lesson(source: str) -> str:
    cell = {"id": "start", "cell_type": "code", "source": [source], "outputs": [], "metadata": {}}
    return json.dumps({"cells": [cell], "metadata": {}})


@pytest.fixture
def copy(opened: list[tuple[Path, str]], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The learner's copy of the only lesson, after an upgrade that changed the lesson."""
    source = tmp_path / "package" / LESSON
    source.parent.mkdir(parents=True)
    monkeypatch.setattr(notebooks, "find_lessons_folder", lambda: tmp_path / "package")
    source.write_text(dump_lesson("old"))
    main(["lab"])
    source.write_text(dump_lesson("new"))
    return tmp_path / "mine" / LESSON


def edit_notebook(path: Path, cell: dict[str, Any], metadata: dict[str, Any]) -> bytes:
    notebook = json.loads(path.read_bytes())
    notebook["cells"][0].update(cell)
    notebook["metadata"].update(metadata)
    path.write_text(json.dumps(notebook))
    return path.read_bytes()


def read_backups(copy: Path) -> list[str]:
    return [path.read_text() for path in copy.parents[1].glob(".hasim/replaced/*/*")]


def test_lesson_that_was_only_opened_is_refreshed_once(copy: Path) -> None:
    edit_notebook(copy, {"outputs": [{}], "execution_count": 1}, {"language_info": {"version": "3.11"}})
    assert LESSON in notebooks.copy_lessons(copy.parents[1]).refreshed
    assert '"new"' in copy.read_text()
    assert notebooks.copy_lessons(copy.parents[1]).refreshed == []


def test_lesson_with_a_record_is_left_to_the_page(copy: Path) -> None:
    work = edit_notebook(copy, {}, {"hasim_record": {}})
    assert main(["lab"]) == 0
    assert copy.read_bytes() == work


def test_conflicting_edit_follows_the_new_cell(copy: Path) -> None:
    edit_notebook(copy, {"source": ["mine"]}, {})
    main(["lab"])
    assert [cell["source"] for cell in json.loads(copy.read_bytes())["cells"]] == [["new"], ["mine"]]


def test_copy_without_a_merge_base_is_updated_and_backed_up(copy: Path) -> None:
    copy.write_text(dump_lesson("perhaps mine"))
    main(["lab"])
    assert '"new"' in copy.read_text()
    assert read_backups(copy) == ["perhaps mine\n"]


@pytest.mark.parametrize("length", [0, 30])
def test_truncated_copy_is_replaced_and_backed_up(copy: Path, length: int) -> None:
    truncated = copy.read_text()[:length]
    copy.write_text(truncated)
    assert main(["lab"]) == 0
    assert '"new"' in copy.read_text()
    assert read_backups(copy) == ([truncated] if truncated else [])


def test_full_disk_changes_nothing_and_is_fatal_only_without_a_copy(
    copy: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def fail(_: int) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    before = copy.read_bytes()
    monkeypatch.setattr(os, "fsync", fail)
    assert main(["lab"]) == 0
    assert translate("launch.cannot_copy", "en", file=copy, reason="No space left on device") in capsys.readouterr().err
    assert [path.read_bytes() for path in copy.parent.iterdir()] == [before]
    copy.unlink()
    assert main(["lab"]) == 73
    assert list(copy.parent.iterdir()) == []


@pytest.mark.slow
def test_packaged_lessons_are_not_modified(opened: list[tuple[Path, str]]) -> None:
    before = {path: path.read_bytes() for path in notebooks.find_lessons_folder().rglob("*.ipynb")}
    main(["lab"])
    Path(opened[0][0], opened[0][1]).write_text("changed")
    assert {path: path.read_bytes() for path in notebooks.find_lessons_folder().rglob("*.ipynb")} == before


@pytest.mark.parametrize("name", ["knitting", "10-fencing", "05-scores"])
def test_unknown_lesson_error_lists_choices(
    opened: list[tuple[Path, str]], capsys: pytest.CaptureFixture[str], name: str
) -> None:
    """A name from an earlier numbering must not open the lesson that now has its number."""
    assert main(["lab", name]) == 64
    names = ", ".join(notebooks.list_lessons("en"))
    assert capsys.readouterr().err == f"hasim: There is no lesson {name!r}. Choose from: {names}.\n"
    assert opened == []


def test_missing_notebook_is_reported(opened: list[tuple[Path, str]], capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["lab", "week3.ipynb"]) == 66
    assert "No such file" in capsys.readouterr().err
    assert opened == []


@pytest.mark.slow
def test_cib_option_creates_import_notebook(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    cib = tmp_path / "shop.xml"
    cib.write_text("<cib><configuration/><status/></cib>")
    assert main(["lab", "--cib", str(cib)]) == 0
    folder, notebook = opened[0]
    assert notebook == "en/own/shop.ipynb"
    source = json.loads((folder / notebook).read_text(encoding="utf-8"))["cells"][0]["source"]
    assert "Path('shop.xml')" in source
    assert "import_cluster(" in source
    assert (folder / "en" / "own" / "shop.xml").read_text(encoding="utf-8") == cib.read_text(encoding="utf-8")


SECRETS = (
    "primitive f stonith:fence_ibm_powervs params token=SECRET1 region=eu-de plug=x\n"
    'primitive fs Filesystem params device="//nas/x" directory=/x fstype=cifs options="username=b,password=SECRET2"\n'
    "# SECRET3\n"
)


@pytest.mark.slow
def test_imported_copy_masks_secrets_and_keeps_mode(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    source = tmp_path / "shop.txt"
    source.write_text(SECRETS, encoding="utf-8")
    source.chmod(0o600)
    assert main(["lab", "--configure", str(source)]) == 0
    copy = opened[0][0] / "en" / "own" / "shop.txt"
    assert "SECRET" not in copy.read_text(encoding="utf-8")
    assert "region=eu-de" in copy.read_text(encoding="utf-8")
    assert copy.stat().st_mode & 0o777 == (0o666 if sys.platform == "win32" else 0o600)
    assert parse_config(copy.read_bytes()).cib.resources == parse_config(SECRETS).cib.resources
    copy.chmod(0o644)
    assert main(["lab", "--configure", str(source)]) == 0
    assert copy.stat().st_mode & 0o777 == (0o666 if sys.platform == "win32" else 0o600)


@pytest.mark.slow
def test_edited_import_copy_is_not_overwritten(opened: list[tuple[Path, str]], tmp_path: Path) -> None:
    cib = tmp_path / "shop.xml"
    cib.write_text("<cib><configuration><resources/></configuration></cib>")
    assert main(["lab", "--lang", "en", "--cib", str(cib)]) == 0
    folder, _ = opened[0]
    copy = folder / "en" / "own" / "shop.xml"
    copy.write_text("<cib><!-- edited --></cib>")
    for _ in range(2):
        assert main(["lab", "--lang", "en", "--cib", str(cib)]) == 0
    assert copy.read_text(encoding="utf-8") == "<cib><!-- edited --></cib>"
    assert [notebook for _, notebook in opened] == ["en/own/shop.ipynb", *["en/own/shop-2.ipynb"] * 2]
    assert (folder / "en" / "own" / "shop-2.xml").read_text(encoding="utf-8") == cib.read_text(encoding="utf-8")


@pytest.mark.slow
@pytest.mark.parametrize(("text", "status"), [(None, 66), ("<html/>", 65)])
def test_missing_or_invalid_cib_is_rejected(
    opened: list[tuple[Path, str]], tmp_path: Path, capsys: pytest.CaptureFixture[str], text: str | None, status: int
) -> None:
    cib = tmp_path / "broken.xml"
    if text is not None:
        cib.write_text(text, encoding="utf-8")
    assert main(["lab", "--cib", str(cib)]) == status
    assert capsys.readouterr().err.startswith("hasim: ")
    assert opened == []


COMMAND = [sys.executable, "-m", "hasim.cli", "lab", "--lang", "ja"]


@pytest.fixture
def port(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> int:
    """The port of a server that keeps its files in the temporary folder."""
    number = find_free_port()
    (tmp_path / "jupyter_server_config.json").write_text(json.dumps({"ServerApp": {"open_browser": False}}))
    variables = {"JUPYTER_PORT": number, "JUPYTER_PORT_RETRIES": 0, "JUPYTER_TOKEN": "secret"}
    folders = {"HASIM_LESSONS": tmp_path / "mine", "JUPYTER_CONFIG_DIR": tmp_path}
    folders |= {"JUPYTER_RUNTIME_DIR": tmp_path / "run", "JUPYTERLAB_WORKSPACES_DIR": tmp_path / "workspaces"}
    for name, value in (variables | folders).items():
        monkeypatch.setenv(name, str(value))
    return number


@pytest.mark.exhaustive
@pytest.mark.slow
def test_occupied_port_is_reported(port: int) -> None:
    with socket.create_server(("127.0.0.1", port)):
        result = subprocess.run(COMMAND, capture_output=True, encoding="utf-8", timeout=60)
    reason, advice = result.stderr.splitlines()
    assert (result.returncode, str(port) in reason, "--verbose" in advice) == (69, True, True)


@pytest.mark.slow
def test_notebook_folder_supplies_only_the_modules_that_a_cell_imports(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    # pandas tries to import numexpr, which is optional.
    for name in ("ipykernel_launcher", "random", "hasim", "anywidget", "numexpr", "mine"):
        (tmp_path / f"{name}.py").write_text(f"open('{name}.imported', 'w').close()")
    monkeypatch.setenv("JUPYTER_PATH", str(lab.SETTINGS))
    manager, client = start_new_kernel(kernel_name="python3", cwd=str(tmp_path))
    try:
        for code in ("from hasim.lab import Board", "import random, pandas", "import os, mine as module"):
            assert client.execute_interactive(code, timeout=60)["content"]["status"] == "ok"
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)
    assert [path.stem for path in tmp_path.glob("*.imported")] == ["mine"]


@pytest.mark.slow
def test_jupyterlab_server_redirects_to_lesson(tmp_path: Path, port: int) -> None:
    with (tmp_path / "log").open("w") as log:
        server = subprocess.Popen(COMMAND, stdout=log, stderr=log)
        try:
            answer = wait_for_redirect(f"http://127.0.0.1:{port}/?token=secret", server)
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/lab?token=secret", timeout=30) as page:
                config = page.read().decode()
            [script] = lab.LABEXTENSIONS.glob("hasim/static/remoteEntry.*.js")
            address = f"http://127.0.0.1:{port}/lab/extensions/hasim/static/{script.name}?token=secret"
            with urllib.request.urlopen(address, timeout=30) as served:
                assert served.read() == script.read_bytes()
        finally:
            server.send_signal(signal.SIGTERM if sys.platform == "win32" else signal.SIGINT)
            server.wait(30)
    assert answer.endswith("/lab/tree/ja/01-failover.ipynb"), (tmp_path / "log").read_text(encoding="utf-8")[-2000:]
    assert (tmp_path / "mine" / "ja" / "01-failover.ipynb").exists()
    # The news prompt is disabled.
    assert '"disabledExtensions": ["@jupyterlab/apputils-extension:announcements"' in config
    assert '"hasimAutorun": true' in config
    assert '"buildCheck": false' in config
    lines = (tmp_path / "log").read_text(encoding="utf-8").splitlines()
    assert lines[2].strip() == f"http://localhost:{port}/lab/tree/ja/01-failover.ipynb"
    if sys.platform != "win32":
        assert (server.returncode, lines[4:]) == (0, ["", "JupyterLab を終了しました。"])


def wait_for_redirect(address: str, server: subprocess.Popen[bytes]) -> str:
    """Return the URL that the server redirects to, or "" if the server does not start."""
    end = time.monotonic() + 60
    while time.monotonic() < end and server.poll() is None:
        try:
            with urllib.request.urlopen(address, timeout=5) as answer:
                return str(answer.geturl()).partition("?")[0]
        except OSError:
            time.sleep(0.2)
    return ""


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: needs POSIX modes")
@pytest.mark.parametrize("was_public", [False, True])
def test_notebook_and_autosaves_of_a_private_session_are_private(
    opened: list[tuple[Path, str]], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, was_public: bool
) -> None:
    source = tmp_path / "private.jsonl"
    source.write_text('{"hasim": 1, "scenario": "bare"}\n{"wait": 1}\n', encoding="utf-8")
    if was_public:
        assert main(["lab", str(source)]) == 0
    source.chmod(0o600)
    assert main(["lab", str(source)]) == 0
    notebook = Path(*opened[-1])
    monkeypatch.setattr("hasim.lab.autosave_folder.get_notebook_folder", lambda: notebook.parent)
    monkeypatch.setenv("JPY_SESSION_NAME", str(notebook))
    monkeypatch.setenv("HASIM_AUTOSAVE", "on")
    board = Board(Session.load(source))
    board.open(Session("bare"))  # This backs up the autosave.
    board.close()
    RecordKeeper().keep_answer("question", 1)
    files = list(notebook.parent.rglob("private*"))
    assert [path.stat().st_mode & 0o777 for path in files] == [0o600] * 5


@pytest.mark.slow
@pytest.mark.usefixtures("opened")
def test_imported_cluster_gets_the_chosen_tools(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HASIM_TOOLS", "crm")
    (tmp_path / "shop.xml").write_text("<cib><configuration/><status/></cib>")
    assert main(["lab", "--cib", str(tmp_path / "shop.xml"), "--tools", "pcs"]) == 0
    assert notebooks.detect_command_language() == "pcs"
