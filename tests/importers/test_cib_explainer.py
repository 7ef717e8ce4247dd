"""Tests for ``hasim why`` on a CIB file."""

import re
from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import main
from hasim.i18n import LANGUAGES, translate
from hasim.importers import parse_config
from hasim.importers.cib_explainer import CibExplainer
from hasim.importers.scheduler_forecast import forecast_transition
from hasim.simulator.stack.status.records import TransitionRecord

pytestmark = pytest.mark.slow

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
    assert "httpd reached its migration threshold on node1" in first
    assert "node2 is in standby" in first


@pytest.mark.parametrize("lang", LANGUAGES)
def test_all_problems_are_listed_without_a_name(broken: Path, lang: str, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["why", str(broken), "--lang", lang]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert {line.split()[0] for line in lines} == {"httpd", "node2"}


def test_why_explains_node_state(broken: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["why", str(broken), "node2"]) == 0
    assert capsys.readouterr().out.startswith("node2 is in standby.")


def test_invalid_input_sets_exit_status(broken: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    text = tmp_path / "text"
    text.write_text("no configuration")
    cases = {(): 64, ("a", "b", "c"): 64, (str(tmp_path / "none"),): 66, (str(text),): 65, (str(broken), "nobody"): 64}
    for arguments, status in cases.items():
        assert main(["why", *arguments]) == status
        assert capsys.readouterr().err.splitlines()[-1].startswith(("hasim: ", "hasim why: error: "))


def list_findings(session: Session, name: str = "") -> list[str]:
    return parse_config(session.run("node1", "cibadmin -Q").stdout).create_explainer().format_lines(name)


def test_healthy_cluster_reports_no_problems() -> None:
    assert list_findings(Session("tutorial")) == [translate("explanation.healthy", "en")]


@pytest.mark.parametrize(
    "fault",
    [
        {"at": "node1", "run": "kill -9 $(cat /etc/httpd/run/httpd.pid)"},
        {"at": "node1", "run": "crm resource ban web node1"},
        {"at": "node1", "run": "crm resource param vip set cidr_netmask 25"},
        {"at": "node1", "run": "crm configure monitor vip 33s"},
    ],
)
def test_pending_transition_is_not_reported_as_healthy(fault: dict[str, str]) -> None:
    session = Session("tutorial")
    session.apply(fault)
    session.settle()
    records = [record for step in session.history for record in step.records]
    first = next(record for record in records if isinstance(record, TransitionRecord))
    assert not CibExplainer(first.cib).format_lines()[0].startswith("Everything")


def test_failed_member_is_explained_for_its_group() -> None:
    session = Session("tutorial")
    session.kill("httpd")
    failed = next(
        record.cib
        for record in reversed(session.records())
        if isinstance(record, TransitionRecord) and "Recover" in " ".join(forecast_transition(record.cib).actions)
    )
    for name in ("", "web"):
        assert CibExplainer(failed).format_lines(name)[0].startswith("httpd will be restarted on node1: its monitor")
    (finding,) = list_findings(session)
    assert finding.startswith("The monitor operation of httpd failed on node1 at 2026-05-03 09:00:")


def test_fail_count_and_pending_operation_are_listed() -> None:
    session = Session("tutorial")
    session.run("node1", "crm_attribute -N node2 -l reboot -n 'fail-count-vip#monitor_10000' -v 1")
    session.settle()
    assert list_findings(session) == [translate("explanation.fail-count", "en", resource="vip", node="node2", value=1)]
    slow = Session.from_config("property stonith-enabled=false\nprimitive app ocf:pacemaker:Dummy params op_sleep=9")
    slow.run("node1", "crm resource stop app")
    slow.wait(2)
    assert translate("explanation.pending", "en", operation="stop", resource="app", node="node1") in list_findings(slow)


@pytest.mark.parametrize(
    "text",
    [
        "primitive app ocf:acme:db\nclone apps app meta promotable=true",
        "primitive app Dummy meta resource-stickiness=100",
        (
            "primitive app Dummy\nprimitive p ocf:pacemaker:ping params host_list=gw\nclone ps p\n"
            "location l app rule -inf: not_defined pingd or pingd lte 0"
        ),
        "primitive far ocf:pacemaker:remote\nprimitive app Dummy\nlocation l app inf: far",
    ],
)
def test_file_without_status_reports_state_as_unknown(text: str) -> None:
    explainer = parse_config(f"node 1: a\nnode 2: b\nproperty stonith-enabled=false\n{text}").create_explainer()
    [line] = explainer.format_lines()
    assert line == translate("explanation.no-status.only", "en")
    cause = explainer.why("app").cause
    assert cause.startswith("app would run")
    assert not re.search("promotion score|stickiness|offline", cause)
    assert explainer.why("a").cause.startswith("The state of a is unknown")


def test_ticket_state_is_unknown_without_status() -> None:
    text = "property stonith-watchdog-timeout=10\nprimitive app Dummy\nrsc_ticket t site: app"
    cause = parse_config(text).create_explainer().why("app").cause
    assert cause.startswith("hasim cannot determine whether app would run: it needs the ticket site")
    assert "fence device" not in cause


@pytest.mark.parametrize(
    "resource",
    [
        "stonith:fence_ipmilan params ip=10.0.0.9 user-name=CANARY",
        "stonith:fence_ipmilan params ip=10.0.0.9 meta username=CANARY",
        "apache params config-file='/etc/web.conf CANARY'",
        "Dummy meta target-rol=********",
    ],
)
def test_remedy_has_no_value_that_an_import_masks(resource: str) -> None:
    explanation = parse_config(f"property stonith-enabled=false\nprimitive a {resource}").create_explainer().why("a")
    assert explanation.remedies
    assert not re.search(r"CANARY|# crm .*\*{8}", "\n".join(explanation.format_lines()))


def test_remedy_has_value_that_an_import_keeps() -> None:
    config = parse_config("property stonith-enabled=false\nprimitive a apache params config-file=/etc/web.conf")
    assert "set configfile /etc/web.conf" in "\n".join(config.create_explainer().format_lines("a"))
