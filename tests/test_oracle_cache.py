"""The oracle cache replays a program's effects, and reruns it when any input differs."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support import oracle_cache


@pytest.fixture(autouse=True)
def memory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> oracle_cache.OracleCache:
    """Provide an empty cache."""
    made = oracle_cache.OracleCache(tmp_path / "answers.sqlite")
    monkeypatch.setattr(oracle_cache, "memory", made)
    return made


def ask(folder: Path, given: str, script: str = "") -> tuple[int, str, dict[str, str]]:
    """Run a shell in a folder with one file; return its exit status, its output and the resulting files."""
    folder.mkdir()
    (folder / "given").write_text(given, encoding="utf-8")
    line = script or 'cat given; pwd; date +%N; date +%N > "$PWD/made"; echo "$PWD" > where; rm given; exit 3'
    done = oracle_cache.run(["sh", "-c", line], [folder], {"PATH": "/usr/bin:/bin"}, folder=folder)
    return done.returncode, done.stdout, {each.name: each.read_text(encoding="utf-8") for each in folder.iterdir()}


@pytest.mark.differential
def test_same_request_is_cached_across_folders(tmp_path: Path) -> None:
    first, second = ask(tmp_path / "one", "x\n"), ask(tmp_path / "another", "x\n")
    assert first[0] == second[0] == 3
    assert first[1].replace("/one", "/another") == second[1]  # the nanoseconds too
    assert first[2].keys() == second[2].keys() == {"made", "where"}
    assert first[2]["made"] == second[2]["made"]
    assert second[2]["where"] == f"{tmp_path / 'another'}\n"


@pytest.mark.differential
def test_different_file_or_command_is_a_cache_miss(tmp_path: Path) -> None:
    said = [ask(tmp_path / "1", "x"), ask(tmp_path / "2", "y"), ask(tmp_path / "3", "x", "date +%N")]
    assert len({each[1].replace(str(tmp_path), "")[2:] for each in said}) == 3


@pytest.mark.differential
def test_evicted_result_is_recomputed(tmp_path: Path, memory: oracle_cache.OracleCache) -> None:
    first = ask(tmp_path / "1", "x", "date +%N")
    memory.forget()
    assert ask(tmp_path / "2", "x", "date +%N")[1] != first[1]


@pytest.mark.differential
def test_a_program_that_hangs_is_ended(tmp_path: Path) -> None:
    done = oracle_cache.run(["sleep", "60"], [tmp_path / "none"], {"PATH": "/usr/bin:/bin"}, timeout=0.1)
    assert done.returncode == oracle_cache.HUNG
