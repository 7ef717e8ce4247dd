"""Tests for the sandbox notebook and its form."""

import re
from typing import Any

import pytest

from hasim import Session
from hasim.course.notebooks import find_lesson
from hasim.lab import open_sandbox
from hasim.lab.magics.shell import on
from tests.support import ROOT


def test_hasim_lab_finds_the_sandbox() -> None:
    assert find_lesson("sandbox", "ja") == "26-sandbox"


def test_sandbox_opens_with_the_diagram() -> None:
    assert not open_sandbox(lang="en").board.controller.panel


def test_form_creates_servers_for_the_cell_magics(capsys: pytest.CaptureFixture[str]) -> None:
    panel = open_sandbox(lang="en")
    values = {"os": "ubuntu", "nodes": "web1, web2", "addresses": "10.0.0.5 10.0.0.6", "interface": " enp1s0 enp2s0"}
    for name, value in values.items():
        panel.fields[name].value = value
    panel.create_servers()
    on("all", "ip -o address show enp1s0")
    output = capsys.readouterr().out
    assert "inet 10.0.0.5/24" in output
    assert "inet 10.0.0.6/24" in output
    assert "nodes=[&quot;web1&quot;, &quot;web2&quot;]" in panel.message.value


def test_invalid_form_preserves_session_and_field_values() -> None:
    panel = open_sandbox(lang="ja", nodes=["a", "b"])
    session = panel.board.session
    panel.fields["addresses"].value = "10.0.0.5"
    panel.create_servers()
    assert panel.board.session is session
    assert "a, b のそれぞれ" in panel.message.value
    assert (panel.fields["nodes"].value, panel.fields["addresses"].value) == ("a b", "10.0.0.5")


@pytest.mark.slow
def test_documented_environments_are_valid() -> None:
    calls = re.findall(
        r"(?ms)^open_sandbox\((.+?)\)$", (ROOT / "docs" / "how-to/follow-a-tutorial.md").read_text(encoding="utf-8")
    )
    assert len(calls) > 10
    for arguments in (eval(f"dict({call})") for call in calls):
        session = Session("bare", **arguments)
        assert arguments["addresses"][0] in session.run(arguments["nodes"][0], "ip address").stdout


@pytest.mark.browser
@pytest.mark.exhaustive
def test_cluster_is_built_on_servers_from_the_form(lab_page: Any) -> None:
    lab_page.open_lesson("26-sandbox.ipynb", "ja")
    lab_page.run_cell("sandbox")
    lab_page.wait_for_board()
    lab_page.page.fill(".hasim-sandbox-nodes input", "ash elm")
    lab_page.page.fill(".hasim-sandbox-addresses input", "10.7.0.11/24 10.7.0.12/24")
    lab_page.page.click(".hasim-sandbox-create")
    lab_page.wait_for_text("[data-hasim-stage]", "elm")
    lab_page.save_screenshot("sandbox-form")
    lab_page.add_cell(
        "%%on all\ndnf install -q pcs\nsystemctl stop firewalld\nsystemctl start pcsd\npasswd hacluster",
    )
    lab_page.add_cell("%%on ash\npcs host auth ash elm\npcs cluster setup grove ash elm --start")
    lab_page.add_cell("%%on ash\npcs property set stonith-enabled=false\npcs resource create vip IPaddr2 ip=10.7.0.50")
    lab_page.wait_for_resource("vip", "ash")
    lab_page.choose("node:ash", "power-off")
    lab_page.wait_for_resource("vip", "elm")
    lab_page.save_screenshot("sandbox-failover")
