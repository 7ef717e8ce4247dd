"""Tests for the exit statuses and error messages of the `hasim` command."""

import json
import shlex
import sys
from importlib import import_module
from pathlib import Path

import pytest

from hasim import Session, __version__
from hasim.cli import COMMANDS, main
from hasim.core.cib import Cib, Element
from hasim.course import get_exercise

BUNDLE = Element("bundle", {"id": "web-bundle"}, (Element("docker", {"image": "web", "replicas": "90"}),))


@pytest.fixture(autouse=True)
def no_cib_file(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("CIB_file", "HASIM_DIALECT", "HASIM_DEBUG"):
        monkeypatch.delenv(name, raising=False)


def read_error_line(capsys: pytest.CaptureFixture[str]) -> str:
    error = capsys.readouterr().err
    assert 1 == error.count("\n"), error
    return error


def test_version_option_prints_version(capsys: pytest.CaptureFixture[str]) -> None:
    assert 0 == main(["--version"])
    assert f"hasim {__version__}\n" == capsys.readouterr().out


def test_help_lists_programs(capsys: pytest.CaptureFixture[str]) -> None:
    assert 0 == main([])
    assert "crm_simulate" in capsys.readouterr().out


@pytest.mark.parametrize("command", COMMANDS)
def test_help_examples_have_valid_syntax(
    command: str, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    assert 0 == main([command, "--help"])
    usage, _, examples = capsys.readouterr().out.partition("examples:\n")
    assert f"hasim {command} " in usage
    assert examples
    monkeypatch.setattr(import_module(f"hasim.cli.{COMMANDS[command][0]}"), "run", lambda args: 42)
    for example in examples.splitlines():
        assert 42 == main(shlex.split(example.partition(">")[0])[1:]), example


@pytest.mark.parametrize("command", COMMANDS)
def test_unknown_option_is_a_usage_error(command: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert 64 == main([command, "file", "--no-such-option"])
    assert "--no-such-option" in capsys.readouterr().err


@pytest.mark.parametrize(
    "arguments",
    [["cib.xml", "httpd", "--lang=ja"], ["cib.xml", "--lang", "ja", "httpd"], ["--lang=ja", "cib.xml", "httpd"]],
)
def test_options_are_accepted_in_any_position(
    arguments: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("cib.xml").write_text(Session("tutorial").run("node1", "cibadmin -Q").stdout, encoding="utf-8")
    assert 0 == main(["why", *arguments])
    assert "httpd は" in capsys.readouterr().out


def test_internal_error_is_logged_with_its_traceback(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], caplog: pytest.LogCaptureFixture
) -> None:
    monkeypatch.setattr("hasim.cli.play.run", lambda args: 1 / 0)
    assert 70 == main(["play", "file"])
    assert "ZeroDivisionError" in read_error_line(capsys)
    assert "Traceback" in caplog.text
    monkeypatch.setenv("HASIM_DEBUG", "1")
    assert 70 == main(["play", "file"])
    assert "Traceback" in capsys.readouterr().err


@pytest.mark.slow
def test_terminal_shows_a_progress_bar(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    file = tmp_path / "session.jsonl"
    file.write_text('{"hasim": 1, "scenario": "bare"}\n{"wait": 1}\n', encoding="utf-8")
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    monkeypatch.setenv("TERM", "xterm")
    assert 0 == main(["report", str(file)])
    output = capsys.readouterr()
    assert "Writing: 1 of 1" in output.err
    assert "\x1b[" in output.err
    assert f"{tmp_path / 'session.html'}\n" == output.out


def test_unknown_program_is_reported(capsys: pytest.CaptureFixture[str]) -> None:
    assert 64 == main(["crm_nonsense"])
    assert "crm_nonsense" in read_error_line(capsys)


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("check old.xml new.xml", "unrecognized arguments: new.xml"),
        ("incident pengine", "no such command or program: incident"),
        ("film session.jsonl", "no such command or program: film"),
    ],
)
def test_unsupported_usage_is_reported(line: str, message: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(line.split()) == 64
    assert message in capsys.readouterr().err


def test_misspelled_command_gets_a_suggestion(capsys: pytest.CaptureFixture[str]) -> None:
    assert 64 == main(["chek"])
    assert "did you mean check?" in read_error_line(capsys)


def test_missing_cib_file_is_reported(capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CIB_file", "/nowhere/cib.xml")
    assert 66 == main(["crm_mon", "-1"])
    assert "/nowhere/cib.xml" in read_error_line(capsys)


def test_malformed_cib_file_is_reported(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    file = tmp_path / "cib.xml"
    file.write_text("<cib><configuration>")
    monkeypatch.setenv("CIB_file", str(file))
    assert 78 == main(["crm_mon", "-1"])
    assert "not well-formed" in read_error_line(capsys)
    assert "<cib><configuration>" == file.read_text(encoding="utf-8")


def test_unknown_dialect_error_lists_choices(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("HASIM_DIALECT", "9")
    assert 64 == main(["crm_mon", "-1"])
    assert "unknown dialect '9'; choose from: 1.1, 2.1, 3.0" in read_error_line(capsys)


def test_unsupported_feature_exits_with_3(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    empty = Cib.empty()
    cib = empty.with_section(empty.resources.with_child(BUNDLE)).text()
    file = tmp_path / "session.jsonl"
    file.write_text(json.dumps({"hasim": 1, "scenario": "two-servers", "cib": cib}) + "\n", encoding="utf-8")
    assert 3 == main(["play", "--json", str(file)])
    error = read_error_line(capsys)
    assert "more than 24 instances of bundles" in error


def test_binary_cib_file_prints_single_error(
    capsys: pytest.CaptureFixture[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = tmp_path / "image"
    path.write_bytes(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\xff")
    monkeypatch.setenv("CIB_file", str(path))
    assert 66 == main(["crm_mon", "-1"])
    assert f"hasim: {path}: not text in a known encoding; save it as UTF-8\n" == capsys.readouterr().err


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("", "not a session file"),
        ('{"hasim": 1, "scenario": "moon"}', "moon"),
        ('{"hasim": 1, "scenario": "two-servers", "dialect": "7"}', "7"),
        ('{"hasim": 1, "scenario": "two-servers", "start": "yesterday"}', "yesterday"),
        ('{"hasim": 1, "scenario": "two-servers", "timezone": "Moon/Crater"}', "Moon/Crater"),
        ('{"hasim": 1, "scenario": "two-servers", "nodes": 5}', "nodes"),
        ('{"hasim": 1, "scenario": "two-servers", "cib": "<a>"}', "not well-formed"),
        ('{"hasim": 1, "scenario": "two-servers", "configure": "primitve a Dummy"}', "primitve"),
        ('{"hasim": 1, "scenario": "two-servers"}\n{"wait": -1}', "line 2"),
        ('{"hasim": 1, "scenario": "two-servers"}\n{"at": "node7", "run": "ls"}', "line 2"),
    ],
)
def test_invalid_session_file_is_reported(
    text: str, reason: str, capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    file = tmp_path / "bad.jsonl"
    file.write_text(text, encoding="utf-8")
    assert main(["play", "--json", str(file)]) in (65, 78)
    assert reason in read_error_line(capsys)


def test_play_json_prints_one_object_per_input(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    file = tmp_path / "session.jsonl"
    rows = [{"hasim": 1, "scenario": "two-servers"}, {"at": "node1", "run": "echo hello"}, {"wait": 2.5}]
    file.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
    assert 0 == main(["play", "--json", str(file)])
    echo, wait = json.loads(capsys.readouterr().out)
    assert ("hello\n", "", 0) == (echo["stdout"], echo["stderr"], echo["exit"])
    assert pytest.approx(2.5) == wait["time"] - echo["time"]
    assert {"node1", "node2"} == wait["views"].keys()
    assert {"node1": "online", "node2": "online"} == wait["nodes"]


@pytest.mark.exhaustive
@pytest.mark.slow
def test_grade_writes_one_row_per_learner(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    task = get_exercise("failover/bring-back")
    (tmp_path / "class" / "hanako").mkdir(parents=True)
    session = task.setup.create_session("en", task.name)
    session.run("node1", "crm resource move web node1")
    (tmp_path / "class" / "hanako" / "one.jsonl").write_text(session.dumps(), encoding="utf-8")
    (tmp_path / "class" / "taro.jsonl").write_text("nonsense")
    assert main(["grade", str(tmp_path / "class")]) == 2
    text = capsys.readouterr().out
    heading, hanako, taro = text.removeprefix("\ufeff").splitlines()
    assert heading.startswith("learner,failover/bring-back,total,")
    assert hanako.startswith("hanako,0,0,100,failover/bring-back: move-before-cleanup")
    assert taro.startswith("taro,,,")
    assert "taro.jsonl: cannot be loaded: " in taro
    assert main(["grade", str(tmp_path / "class"), "-o", str(tmp_path / "grades.csv")]) == 2
    assert text == (tmp_path / "grades.csv").read_text(encoding="utf-8")
    assert main(["grade", str(tmp_path / "nowhere")]) == 66
    assert main(["grade"]) == 64


@pytest.mark.slow
@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: Windows has no POSIX file modes")
def test_output_files_inherit_input_permissions(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    cib, session = tmp_path / "cib.xml", tmp_path / "mine.jsonl"
    cib.write_text(Cib.empty().text(), encoding="utf-8")
    session.write_text('{"hasim": 1, "scenario": "bare"}\n')
    for path in (cib, session):
        path.chmod(0o600)
    monkeypatch.setenv("CIB_file", str(cib))
    assert main(["crm_attribute", "--name", "x", "--update", "y"]) == 0
    assert main(["report", str(session)]) == 0
    assert 'name="x"' in cib.read_text(encoding="utf-8")
    assert {path.stat().st_mode & 0o777 for path in tmp_path.iterdir()} == {0o600}


def test_grade_prints_table_if_output_is_unwritable(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "class" / "hanako").mkdir(parents=True)
    assert main(["grade", str(tmp_path / "class"), "--exam", "7", "-o", str(tmp_path / "no" / "grades.csv")]) == 73
    rows = capsys.readouterr().out.removeprefix("\ufeff").splitlines()
    assert rows[0].startswith("learner,exam/build,exam/find,exam/protect,exam/maintain,total")
    assert rows[1] == "hanako,,,,,,400,,,no hand-in found"


def test_play_escapes_terminal_control_sequences(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Escape sequences in an untrusted session are displayed, not interpreted."""
    file = tmp_path / "s.jsonl"
    lines = [
        {"hasim": 1, "scenario": "bare"},
        {"at": "node1", "run": "printf '\\033]0;x\\007a\\tb\\n'"},
        {"wait": "\x1b"},
    ]
    file.write_text("".join(json.dumps(line) + "\n" for line in lines), encoding="utf-8")
    assert main(["play", str(file)]) == 65
    done = capsys.readouterr()
    assert "\\x1b]0;x\\x07a\tb\n" in done.out
    assert "line 3: " in done.err
    assert "\x1b" not in done.out + done.err


@pytest.mark.slow
@pytest.mark.parametrize("command", [["why"], ["lab", "--cib"]])
def test_folder_is_rejected_as_input(
    command: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("HASIM_LESSONS", str(tmp_path / "home"))
    assert main([*command, str(tmp_path)]) == 66
    assert str(tmp_path) in capsys.readouterr().err
