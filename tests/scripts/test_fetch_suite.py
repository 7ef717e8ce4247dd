"""Tests for downloading and extracting Pacemaker's regression suite."""

import io
import json
import tarfile
from pathlib import Path

import pytest

from scripts import fetch_suite
from scripts.fetch_suite import fetch

SCRIPT = """#!@PYTHON@
        SchedulerTest("simple",
                      "Start"),
        SchedulerTest("dated", "At a time (with [brackets])", ["-t", "2005-020"]),
        SchedulerTest("other", "At another", ["-t", "2005-021"]),
        # SchedulerTest("disabled", "Commented out", ["-t", "2005-022"]),
"""
FILES = {
    "cts/scheduler/xml/simple.xml": "<cib/>",
    "cts/scheduler/xml/dated.xml": "<cib/>",
    "cts/scheduler/xml/other.xml": "<cib/>",
    "cts/scheduler/exp/dated.exp": "<transition_graph/>",
    "cts/scheduler/Makefile.am": "",
    "cts/scheduler/xml/disabled.xml": "<cib/>",
    "cts/scheduler/xml/unlisted.xml": "<cib/>",
    "cts/cts-scheduler.in": SCRIPT,
    "lib/pengine/unpack.c": "",
}


def create_archive(folder: Path, contents: dict[str, str] = FILES) -> str:
    """Create an archive with the layout of a Pacemaker release and return its URL."""
    path = folder / "release.tar.gz"
    with tarfile.open(path, "w:gz") as made:
        for name, text in contents.items():
            entry = tarfile.TarInfo(f"pacemaker-1.0/{name}")
            entry.size = len(text)
            made.addfile(entry, io.BytesIO(text.encode()))
    return path.as_uri()


def list_files(folder: Path) -> set[str]:
    return {each.relative_to(folder).as_posix() for each in folder.rglob("*") if each.is_file()}


def test_cases_that_the_runner_lists_are_fetched_by_default(tmp_path: Path) -> None:
    suite = tmp_path / "suite"
    assert fetch(create_archive(tmp_path), suite) == 3
    assert list_files(suite) == {"args.json", "xml/simple.xml", "xml/dated.xml", "xml/other.xml", "exp/dated.exp"}
    assert json.loads((suite / "args.json").read_text()) == {"dated": ["-t", "2005-020"], "other": ["-t", "2005-021"]}


def test_only_requested_cases_are_fetched(tmp_path: Path) -> None:
    suite = tmp_path / "suite"
    assert fetch(create_archive(tmp_path), suite, {"dated"}) == 1
    assert list_files(suite) == {"args.json", "xml/dated.xml", "exp/dated.exp"}
    assert json.loads((suite / "args.json").read_text()) == {"dated": ["-t", "2005-020"]}


def test_command_fails_until_suite_is_complete(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(fetch_suite, "RECORDINGS", tmp_path)
    monkeypatch.setattr(fetch_suite, "list_known_cases", lambda: {"dated"})

    def run(url: str) -> None:
        monkeypatch.setattr("sys.argv", ["fetch_suite", "--url", url])
        fetch_suite.main()

    missing = (tmp_path / "missing.tar.gz").as_uri()
    for url, message in ((create_archive(tmp_path), "such as dated"), (missing, "Could not fetch")):
        with pytest.raises(SystemExit, match=r"^1$"):
            run(url)
        assert message in capsys.readouterr().err
    run(create_archive(tmp_path, FILES | {f"cts/scheduler/{kind}/dated.{kind}": "" for kind in fetch_suite.KINDS}))
    run(missing)
    assert "already" in capsys.readouterr().out
