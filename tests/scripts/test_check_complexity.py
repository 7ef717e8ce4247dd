"""Tests of the complexity limit and its exemptions."""

from pathlib import Path

import pytest


@pytest.mark.slow
@pytest.mark.parametrize(
    ("complexity", "exemptions", "finding"),
    [
        (20, {}, ""),
        (21, {}, "complexity of 21"),
        (21, {"simulator/tool.py": {"run"}}, ""),
        (20, {"simulator/tool.py": {"run"}}, "FLAT_DISPATCHES"),
        (20, {"simulator/tool.py": {"renamed"}}, "renamed"),
        (20, {"simulator/deleted.py": {"run"}}, "deleted.py"),
    ],
)
def test_function_is_exempt_exactly_if_it_is_too_complex(
    complexity: int,
    exemptions: dict[str, set[str]],
    finding: str,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    check_complexity = pytest.importorskip("scripts.check_complexity", reason="radon is not installed")
    path = tmp_path / "simulator" / "tool.py"
    path.parent.mkdir()
    path.write_text("def run(x):\n" + "    if x: pass\n" * (complexity - 1), encoding="utf-8")
    monkeypatch.setattr(check_complexity, "ROOT", tmp_path)
    monkeypatch.setattr(check_complexity, "FLAT_DISPATCHES", exemptions)
    assert check_complexity.main([str(path)]) == (1 if finding else 0)
    assert finding in capsys.readouterr().out
