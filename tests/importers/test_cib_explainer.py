"""Tests for ``hasim why`` on a CIB file with a status section."""

from __future__ import annotations

from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import main
from hasim.i18n import LANGUAGES

FAILED = "crm_resource --fail --resource httpd --node node1"


@pytest.fixture(scope="module")
def broken(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A cluster whose web server has failed too often on one node while the other is in standby."""
    session = Session("tutorial")
    session.run("node1", "crm node standby node2")
    for _ in range(3):
        session.run("node1", FAILED)
        session.settle()
    path = tmp_path_factory.mktemp("asked") / "cib.xml"
    path.write_text(session.run("node1", "cibadmin -Q").stdout, encoding="utf-8")
    return path


def test_recorded_status_is_used(broken: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["why", str(broken), "httpd"]) == 0
    first = capsys.readouterr().out.splitlines()[0]
    assert "httpd failed too often on node1" in first
    assert "node2 is in standby" in first


@pytest.mark.parametrize("lang", LANGUAGES)
def test_all_problems_are_listed_without_a_name(broken: Path, lang: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["why", str(broken), "--lang", lang]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert {line.split()[0] for line in lines} == {"httpd", "node2"}


def test_node_is_explained(broken: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["why", str(broken), "node2"]) == 0
    assert capsys.readouterr().out.startswith("node2 is in standby.")


def test_invalid_input_sets_exit_status(broken: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    text = tmp_path / "text"
    text.write_text("no configuration")
    cases = {(): 64, ("a", "b", "c"): 64, (str(tmp_path / "none"),): 66, (str(text),): 65, (str(broken), "nobody"): 64}
    for arguments, status in cases.items():
        assert main(["why", *arguments]) == status
        assert capsys.readouterr().err.splitlines()[-1].startswith(("hasim: ", "hasim why: error: "))
