"""Tests for the save, open, and import dialogs, and for the standalone import form."""

import re
from base64 import b64decode
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

from hasim.course.questions.predictions import Prediction
from hasim.course.questions.question import ClusterQuestion
from hasim.i18n import LANGUAGES, translate
from hasim.lab import Board, import_cluster, kernel, open_playground
from hasim.lab.notebook import PAGE
from hasim.lab.panels import session_opener
from hasim.replay.files.share_link import decode_link
from hasim.replay.log.steps import apply_input
from hasim.session import Session
from tests.lab.board_inspection import get_items
from tests.lab.sample_cibs import LIVE_CIB, STATIC_CIB
from tests.support.cib_xml import cib

pytestmark = pytest.mark.slow


@pytest.fixture(params=LANGUAGES)
def board(request: pytest.FixtureRequest) -> Board:
    return Board(Session("tutorial", lang=request.param))


def read_download(html: str) -> tuple[str, str]:
    """Return the name and content of the file in a download link."""
    found = re.search(r'href="data:[^"]*;base64,([^"]*)" download="([^"]*)"', html)
    assert found is not None
    return found[2], b64decode(found[1]).decode()


def open_panel(board: Board, key: str) -> Any:
    return board.view.panels.open(key)


def test_download_contains_current_session(board: Board) -> None:
    board.power("node1", False)
    panel = open_panel(board, "save")
    assert read_download(panel._file.value) == ("session.jsonl", board.session.dumps())


@pytest.fixture
def on_hub(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(PAGE, "service", "hub")
    monkeypatch.setattr(PAGE, "server_url", "https://hub.example.org/")


def make_link(board: Board) -> tuple[str, str]:
    """Return the URL, if any, and the text below it."""
    panel = open_panel(board, "save")
    panel._make_link()
    return "".join(row["text"] for row in panel._link.lines), panel._hint.value


@pytest.mark.usefixtures("on_hub")
def test_link_restores_session_in_playground(board: Board) -> None:
    board.power("node1", False)
    url, _ = make_link(board)
    assert url.startswith(f"https://hub.example.org/hub/user-redirect/lab?edition={board.lang}&")
    other = open_playground(session=url).board
    assert other.session.world == board.session.world
    assert kernel.get_session() is other.session
    board.undo()
    assert open_panel(board, "save")._link.lines == []  # The link is stale after the undo.


@pytest.mark.usefixtures("on_hub")
def test_link_on_binder_launches_new_server(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("BINDER_LAUNCH_HOST", "https://binder.example.org/")
    monkeypatch.setenv("BINDER_PERSISTENT_REQUEST", "v2/gh/o/n/1234")
    assert make_link(board)[0].startswith("https://binder.example.org/v2/gh/o/n/1234?urlpath=lab%3F")


@pytest.mark.usefixtures("on_hub")
def test_link_masks_passwords_or_is_refused(board: Board) -> None:
    board.session.run("node1", "mysql -pCANARY")
    url, hint = make_link(board)
    assert "CANARY" not in decode_link(url)
    assert 'role="alert"' not in hint
    board.session.run("node1", "echo password=CANARY | grep CAN")
    open_panel(board, "save").refresh()
    url, hint = make_link(board)
    assert url == ""
    assert translate("save.link.cannot_mask", board.lang) in hint


def test_report_is_refused_if_password_cannot_be_masked(board: Board) -> None:
    board.session.run("node1", "echo password=CANARY | grep CAN")
    panel = open_panel(board, "save")
    panel._make_report()
    assert panel._report.value == ""
    assert translate("save.report.cannot_mask", board.lang) in panel._hint.value


@pytest.mark.usefixtures("on_hub")
def test_file_is_offered_if_link_is_too_long_for_platform(board: Board) -> None:
    board.session.write("node1", "/root/x", str([hash((1, each)) for each in range(300)]))
    assert board.session.to_link()
    url, hint = make_link(board)
    assert not url
    assert translate("save.export", board.lang) in hint


def test_file_is_offered_without_extension(board: Board) -> None:
    url, hint = make_link(board)
    assert not url
    assert translate("save.export", board.lang) in hint


def test_report_includes_predictions(board: Board) -> None:
    board.power("node1", False)
    prediction = Prediction(ClusterQuestion("where", "httpd"), "node2", 0.0)
    board.controller.prediction_log.add(prediction.grade(board.session))
    panel = open_panel(board, "save")
    panel._make_report()
    name, page = read_download(panel._report.value)
    assert name == "tutorial.html"
    assert f'<html lang="{board.lang}">' in page
    assert {"en": "1 of 1 correct", "ja": "1 問中 1 問正解"}[board.lang] in page


def test_opening_session_file_replaces_board_nodes(board: Board) -> None:
    session = Session("two-servers", nodes=["x", "y", "z"])
    session.fault("power-off", node="y")
    panel = open_panel(board, "save")
    panel._on_upload(session.dumps().encode())
    assert board.session.nodes == ("x", "y", "z")
    board.power("y", True)
    assert board.controller.outcome.error == ""
    assert board.session.world.machines["y"].power == "on"


@pytest.mark.parametrize(
    "text",
    [
        "nonsense",
        "",
        "hasim1.abc",
        '{"hasim": 1, "scenario": "nowhere"}',
        '{"hasim": 1}\n{"at": "nobody", "run": "ls"}',
    ],
)
def test_invalid_input_leaves_session_unchanged(board: Board, text: str) -> None:
    session = board.session
    panel = open_panel(board, "save")
    panel._open(text)
    assert 'role="alert"' in panel._note.value
    assert board.session is session


def test_binary_upload_shows_error(board: Board) -> None:
    panel = open_panel(board, "save")
    panel._on_upload(b"\xff\xfe\xff")
    assert 'role="alert"' in panel._note.value


def test_imported_cluster_fails_over() -> None:
    panel = import_cluster(lang="en")
    panel.box._text.value = LIVE_CIB
    panel.box._on_paste()
    board = panel.board
    assert board.session.nodes == ("alpha", "beta")
    notes = panel.box._notes.value
    assert "ocf:heartbeat:SAPInstance" in notes
    (node,) = board.session.running()["sap"]
    board.power(node, False)
    assert board.session.running()["sap"] == [({"alpha", "beta"} - {node}).pop()]
    board.kill("sap", board.session.running()["sap"][0])
    view = board.session.view()
    assert view is not None
    assert view.failcounts["sap"]


def test_static_import_offers_forecast() -> None:
    panel = import_cluster(lang="en")
    panel.box.load(STATIC_CIB)
    assert panel.box._forecast_form.layout.display is None
    assert panel.box._node.value == "alpha"
    places = panel.box._config.forecast().before["a"]
    panel.box._node.value = next(iter(places))
    panel.box._event.value = "failure"
    panel.box._forecast()
    assert "<code>" in panel.box._answer.value
    panel.box._event.value = "no_change"
    panel.box._forecast()
    assert "<code>" not in panel.box._answer.value


@pytest.mark.parametrize(("text", "message"), [("totem {\n}\n", "corosync.conf"), ("<cib", "XML"), (" ", "")])
def test_invalid_configuration_shows_error(text: str, message: str) -> None:
    panel = import_cluster(lang="en")
    panel.box._text.value = text
    panel.box._on_paste()
    assert 'role="alert"' in panel.box._notes.value
    assert message in panel.box._notes.value


def test_import_cluster_shows_board_below_form(tmp_path: Path) -> None:
    file = tmp_path / "my.xml"
    file.write_text(LIVE_CIB, encoding="utf-8")
    for source in (file, str(file), LIVE_CIB):
        form = import_cluster(source, lang="ja")
        assert form.board is not None
        assert form.board.session.nodes == ("alpha", "beta")
        assert form.widget.children == (form.box.widget, form.board.view.widget)
        assert list(get_items(form.board)) == ["alpha", "beta"]
    form.box.load(cib("", ["one"]))
    assert form.board is not None
    assert form.board.session.nodes == ("one",)


def test_import_cluster_has_no_board_without_live_configuration(tmp_path: Path) -> None:
    assert import_cluster(lang="en").board is None
    assert import_cluster(STATIC_CIB, lang="en").board is None
    with pytest.raises(OSError, match="missing"):
        import_cluster(tmp_path / "missing.xml", lang="en")


def dump_waits(count: int) -> str:
    session = Session("bare")
    for _ in range(count):
        session.wait(5)
    return session.dumps()


def test_file_with_a_torn_last_line_opens_with_a_note() -> None:
    opener = session_opener.SessionOpener(dump_waits(2)[:-10], "en", print)
    opener.replay()
    assert opener.loader.session.time == 5
    assert opener.list_notes() == ["(the file's last line is truncated and was skipped)"]


@pytest.mark.parametrize(("button", "steps"), [(0, 10), (1, 1)], ids=["rest", "loaded"])
def test_long_upload_waits_for_a_choice(board: Board, monkeypatch: pytest.MonkeyPatch, button: int, steps: int) -> None:
    monkeypatch.setattr(session_opener, "PAUSE_STEPS", 1)
    panel = open_panel(board, "save")
    panel._on_upload(dump_waits(10).encode())
    status, buttons = panel._opening.children[0].children
    assert translate("save.paused", board.lang, done=1, all=10, minutes=1) in status.value
    assert board.session.replay.scenario == "tutorial"
    buttons.children[button].click()
    assert (board.session.replay.scenario, len(board.session.history)) == ("bare", steps)


@pytest.mark.parametrize(("button", "steps"), [(0, 10), (1, 1)], ids=["rest", "loaded"])
def test_long_file_in_the_playground_offers_the_rest(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, button: int, steps: int
) -> None:
    monkeypatch.setattr(session_opener, "PAUSE_STEPS", 1)
    path = tmp_path / "long.jsonl"
    path.write_text(dump_waits(10))
    playground = open_playground(session=path)
    assert len(playground.board.session.history) == 1
    _, buttons = playground.widget.children[0].children
    buttons.children[button].click()
    assert (len(playground.board.session.history), buttons.layout.display) == (steps, "none")


def test_opened_file_is_simulated_once(board: Board, monkeypatch: pytest.MonkeyPatch) -> None:
    simulate = Mock(wraps=apply_input)
    text = dump_waits(10)
    monkeypatch.setattr("hasim.replay.log.steps.apply_input", simulate)
    open_panel(board, "save")._on_upload(text.encode())
    assert board.session.replay.timeline().end == 50
    assert simulate.call_count == 10


def test_replay_pauses_again_if_the_rest_costs_far_more(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(session_opener, "PAUSE_STEPS", 1)
    costly = '{"at": "node1", "run": "seq 5000 | sort | wc -l"}\n'
    opened: list[Session] = []
    opener = session_opener.SessionOpener(dump_waits(3) + costly * 5, "en", lambda session, _: opened.append(session))
    opener.replay()
    first_estimate = opener.loader.estimate_remaining_steps()
    opener._resume()
    assert (opener.is_paused, opened) == (True, [])
    assert opener.loader.estimate_remaining_steps() > first_estimate
