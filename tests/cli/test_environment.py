"""Tests for the subcommands with different time zones and encodings, and with an unwritable standard output."""

import io
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import COMMANDS, main
from tests.support.cib_xml import cib, primitive

TEXT = "予備 é → 😀"
CIB = cib(primitive("アプリ", "ocf:pacemaker:Dummy", fake=TEXT))
INPUTS = [
    {"hasim": 1, "scenario": "bare"},
    {"at": "node1", "run": f"echo {TEXT}"},
    {"fault": "unplug", "node": "node2"},
]
LINES = [
    *(
        f"{line} --lang {lang}"
        for line in (
            "why cib.xml",
            "why cib.xml アプリ",
            "why 無い.xml",
            "class class",
            "link",
            "report s.jsonl -o 図.html",
        )
        for lang in ("en", "ja")
    ),
    "check one.crm --seconds 0 --workers 1 --lang ja",
    "grade class --lang ja",
    "play s.jsonl",
    "play s.jsonl --json",
    "crm_mon -1r",
    "crm configure show",
    "pcs resource config",
    "cibadmin -Q",
    "crm_resource -r 無い -W",
    "--help",
    *(f"{name} --help" for name in COMMANDS),
]


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("CIB_file", "cib.xml")
    Path("class/花子").mkdir(parents=True)
    Path("cib.xml").write_text(CIB, encoding="utf-8")
    Path("one.crm").write_text("node a\nprimitive app Dummy\nproperty stonith-enabled=false", encoding="utf-8")
    Path("s.jsonl").write_text("".join(f"{json.dumps(row)}\n" for row in INPUTS), encoding="utf-8")


def run_with_encoding(line: str, encoding: str, monkeypatch: pytest.MonkeyPatch) -> tuple[int, bytes]:
    out, err = (io.TextIOWrapper(io.BytesIO(), encoding, write_through=True) for _ in range(2))
    with monkeypatch.context() as patch:
        patch.setattr(sys, "stdout", out)
        patch.setattr(sys, "stderr", err)
        status = main(line.split())
    assert (encoding, "strict") == (out.encoding, out.errors)
    return status, out.buffer.getvalue()


@pytest.mark.exhaustive(sample=1)
@pytest.mark.slow
@pytest.mark.parametrize("line", LINES)
def test_exit_status_is_independent_of_output_encoding(line: str, monkeypatch: pytest.MonkeyPatch) -> None:
    encodings = ("utf-8", "ascii") if line.startswith("check") else ("utf-8", "ascii", "cp1252", "cp932")
    results = [run_with_encoding(line, encoding, monkeypatch) for encoding in encodings]
    assert results[0][0] != 70
    assert 1 == len({(status, bool(output)) for status, output in results})


@pytest.mark.parametrize("line", ["cibadmin -Q", "pcs resource config", "play s.jsonl --json"])
def test_redirected_data_is_utf8(line: str, monkeypatch: pytest.MonkeyPatch) -> None:
    assert TEXT in run_with_encoding(line, "cp932", monkeypatch)[1].decode()


@pytest.mark.parametrize(
    ("zone", "winter", "summer"),
    [
        ("JST-9", "21:00", "21:00"),
        (":Asia/Tokyo", "21:00", "21:00"),
        ("GMT+3", "09:00", "09:00"),
        ("<+0530>-5:30", "17:30", "17:30"),
        ("CET-1CEST,M3.5.0,M10.5.0/3", "13:00", "14:00"),
        ("AAA5BBB", "07:00", "08:00"),
        ("AEST-10AEDT,M10.1.0,M4.1.0/3", "23:00", "22:00"),
        *((odd, "12:00", "12:00") for odd in ("", "JST", "Asia", "../etc/passwd", "os/x", "日本", "AAA99", "x" * 5000)),
    ],
    ids=lambda value: ascii(value[:20]),
)
def test_timestamps_use_tz_variable(
    zone: str, winter: str, summer: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("TZ", zone)
    for noon_utc, expected in ((1579089600, winter), (1594814400, summer)):
        monkeypatch.setattr("time.time", lambda now=noon_utc: now)
        assert 0 == main(["crm_mon", "-1"])
        assert f" 15 {expected}:00 2020" in capsys.readouterr().out
    assert 0 == main(["why", "cib.xml", "アプリ"])


@pytest.mark.parametrize("zone", ["/dev/zero", "/etc/passwd", ":/nowhere", "/"])
def test_invalid_time_zone_file_is_ignored(zone: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("TZ", zone)
    assert 0 == main(["crm_mon", "-1"])


def test_simulated_shell_uses_tz_variable() -> None:
    assert "09:00 JST\n" == Session("bare").run("node1", "TZ=JST-9 date -d @0 '+%H:%M %Z'").stdout


@pytest.mark.skipif(sys.platform == "win32", reason="not applicable: Windows reports a closed pipe differently")
@pytest.mark.parametrize("line", ["--help", "why cib.xml アプリ", "play s.jsonl", "crm_mon -1", "crm configure show"])
@pytest.mark.parametrize("buffering", [1, 2**20])
def test_closed_pipe_exits_with_141(line: str, buffering: int, monkeypatch: pytest.MonkeyPatch) -> None:
    reader, writer = os.pipe()
    os.close(reader)
    with open(writer, "w", buffering, "utf-8") as pipe, monkeypatch.context() as patch:
        patch.setattr(sys, "stdout", pipe)
        assert 141 == main(line.split())


@pytest.mark.slow
@pytest.mark.skipif(not os.path.exists("/dev/full"), reason="not applicable: there is no /dev/full")
def test_c_locale_writes_utf8_and_full_disk_is_reported() -> None:
    environment = os.environ | {"LC_ALL": "C", "PYTHONUTF8": "0", "PYTHONCOERCECLOCALE": "0"}
    command = [sys.executable, "-m", "hasim.cli", "crm_attribute", "--name", "x"]
    subprocess.run([*command, "--update", TEXT], env=environment, check=True)
    assert f'name="x" value="{TEXT}"' in Path("cib.xml").read_text(encoding="utf-8")
    with open("/dev/full", "wb") as full:
        done = subprocess.run([*command, "--query"], env=environment, stdout=full, stderr=subprocess.PIPE)
    assert (73, b"hasim: standard output: No space left on device\n") == (done.returncode, done.stderr)


@pytest.mark.slow
def test_package_runs_as_module() -> None:
    done = subprocess.run([sys.executable, "-m", "hasim", "--help"], capture_output=True, text=True, check=True)
    assert done.stdout.startswith("usage: hasim ")
