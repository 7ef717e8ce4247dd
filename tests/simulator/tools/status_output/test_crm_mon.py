"""Tests that crm_mon output matches recordings of the real tool and the article."""

import re
from pathlib import Path

import pytest

from hasim import Session
from hasim.core.cib import Dialect, Unsupported
from hasim.simulator.tools.common.cib_file import CibFile
from tests.simulator.tools.pacemaker.harness import NOW, FakeLiveCluster, compare_with_real, run_tool, tutorial_cib
from tests.support import RECORDINGS, list_recordings

FAILED_AT = NOW - 300
RECORDED_AT = 1_795_344_300
"""The time of the recordings, in epoch seconds (November 2026)."""

ARTICLE_STOPPED = """\
Stack: corosync
Current DC: node1 (version 1.1.21-1.el7-f14e36f) - partition with quorum
Last updated: Sun May  3 09:37:11 2020
Last change: Sun May  3 09:14:10 2020 by root via crm_resource on node1

2 nodes configured
4 resources configured

Online: [ node1 node2 ]

Active resources:

 Resource Group: web
     vip\t(ocf::heartbeat:IPaddr2):\tStarted node1
     httpd\t(ocf::heartbeat:apache):\tStopped
 Clone Set: clone_ping [ping]
     Started: [ node1 node2 ]

Node Attributes:
* Node node1:
    + default_ping_set                \t: 1000BLANKS
* Node node2:
    + default_ping_set                \t: 1000BLANKS

Migration Summary:
* Node node2:
* Node node1:
   httpd: migration-threshold=3 fail-count=3 last-failure='Sun May  3 09:32:11 2020'

Failed Resource Actions:
* httpd_monitor_10000 on node1 'not running' (7): call=36, status=complete, exitreason='',
    last-rc-change='Sun May  3 09:32:11 2020', queued=0ms, exec=0ms
""".replace("BLANKS", 6 * " ")


def test_legacy_format_lists_stopped_group_member() -> None:
    """1.1 lists all members of a partially active group, and every online node in the migration summary."""
    cib = tutorial_cib(httpd_runs=False, failures=3, failed_at=FAILED_AT)
    assert run_tool("crm_mon -Af1", cib, Dialect.V1_1).out == ARTICLE_STOPPED


def test_legacy_format_shows_unknown_without_dc_properties() -> None:
    lines = run_tool("crm_mon -Af1", tutorial_cib(versions=False), Dialect.V1_1).out.splitlines()
    assert lines[:2] == ["Stack: unknown", "Current DC: node1 (version unknown) - partition with quorum"]


def test_partially_active_group_hides_stopped_members_since_2_0() -> None:
    screen = run_tool("crm_mon -1", tutorial_cib(httpd_runs=False)).out
    assert "  * Resource Group: web (1 member inactive):\n    * vip\t" in screen
    assert "httpd" not in screen


def test_empty_resource_list_is_reported_in_both_formats() -> None:
    cib = re.sub(r"<resources>.*</resources>", "<resources/>", tutorial_cib())
    cib = re.sub(r"<lrm_resource .*?</lrm_resource>", "", cib)
    assert "\nNo active resources\n\n" in run_tool("crm_mon -1", cib, Dialect.V1_1).out
    assert "Active Resources:\n  * No active resources\n" in run_tool("crm_mon -1", cib).out


def test_only_live_cluster_shows_pacemakerd_status() -> None:
    first = "Status of pacemakerd: 'Pacemaker is running' (last updated 2020-05-03 09:37:11Z)"
    assert run_tool("crm_mon -1", FakeLiveCluster(tutorial_cib())).out.splitlines()[0] == first
    assert run_tool("crm_mon -1", tutorial_cib()).out.splitlines()[0] == "Cluster Summary:"


@pytest.mark.parametrize("option", ["--output-as=html", "-h page.html", "--as-html=page.html", "-w", "--html-title=x"])
def test_html_output_is_not_simulated(option: str) -> None:
    result = Session("tutorial").run("node1", f"crm_mon {option}")
    assert result.exit == 3
    assert "not simulated" in result.stderr


def test_unknown_option_is_usage_error() -> None:
    ran = run_tool("crm_mon -1Z", tutorial_cib())
    assert (ran.status, ran.out, ran.err.splitlines()[-1]) == (64, "", "crm_mon: Unknown option -Z")


def test_non_interactive_crm_mon_prints_status_once() -> None:
    assert run_tool("crm_mon", tutorial_cib()).out == run_tool("crm_mon -1", tutorial_cib()).out


def _comparable(text: str) -> list[str]:
    lines = [line.rstrip() for line in text.splitlines() if "Last updated:" not in line]
    return [line for line in lines if line]


def _screen(cib: Path) -> list[str] | None:
    try:
        return _comparable(run_tool("crm_mon -1rAf", CibFile(cib.read_text(encoding="utf-8")), now=RECORDED_AT).out)
    except Unsupported:
        return None


@pytest.mark.conformance
@pytest.mark.unpublished
def test_output_matches_2_1_5_recordings() -> None:
    recorded = {
        path.stem: _comparable(path.read_text(encoding="utf-8")) for path in list_recordings("peer", "mon/*.txt")
    }
    ours = {name: _screen(RECORDINGS / "peer" / "xml" / f"{name}.xml") for name in recorded}
    different = [name for name, screen in ours.items() if screen is not None and screen != recorded[name]]
    assert different == []
    assert sum(screen is not None for screen in ours.values()) == len(recorded)


def _without_attributes(text: str) -> list[str]:
    """Return the output without the parts that vary between recordings of the same step."""
    text = re.sub(r"last updated .*\)", "", text)
    return _comparable(re.sub(r"Node Attributes:\n(  .*\n)*", "", text))


@pytest.mark.conformance
@pytest.mark.unpublished
@pytest.mark.parametrize("options", ["-1", "-Af1", "-Afr1"])
def test_output_matches_real_cluster_recordings(options: str) -> None:
    steps = [
        path
        for path in list_recordings("real-cluster", "*/cib.xml")
        if (path.parent / f"crm_mon_{options}.txt").exists()
    ]
    different = []
    for cib in steps:
        want = (cib.parent / f"crm_mon_{options}.txt").read_text(encoding="utf-8")
        got = run_tool(f"crm_mon {options}", FakeLiveCluster(cib.read_text(encoding="utf-8"))).out
        if _without_attributes(got) != _without_attributes(want):
            different.append(cib.parent.name)
    assert different == []


OPTIONS = [
    "-1 -r",
    "-1 -A",
    "-1 -f",
    "-1 -n",
    "-1 -nr",
    "-1 -o",
    "-1 -ot",
    "-1 -D",
    "-1 -b",
    "-1 -br",
    "-1 -bn",
    "-1 -R",
    "-1 -RrAf",
    "-1 -c",
    "-1 -L",
    "-1 --include=none,nodes,resources",
    "-1 --exclude=summary",
    "-1 --include=all",
    "-1 --include=options",
    "-1 --node=node1 -rA",
    "-1 --resource=vip -o",
    "-s",
]


@pytest.mark.differential
@pytest.mark.parametrize("options", OPTIONS)
@pytest.mark.parametrize("healthy", [True, False], ids=["healthy", "failed"])
def test_options_match_real_crm_mon(options: str, healthy: bool, tmp_path: Path) -> None:
    file = tmp_path / "cib.xml"
    file.write_text(
        tutorial_cib() if healthy else tutorial_cib(httpd_runs=False, failures=3, failed_at=FAILED_AT), encoding="utf-8"
    )
    compare_with_real(f"crm_mon {options}", file, cib_changes=False)


def test_stack_line_includes_pacemakerd_status_since_2_1_6() -> None:
    lines = run_tool("crm_mon -1", FakeLiveCluster(tutorial_cib()), Dialect.V3_0).out.splitlines()
    assert lines[:2] == ["Cluster Summary:", "  * Stack: corosync (Pacemaker is running)"]
    assert "  * Last updated: Sun May  3 09:37:11 2020 on node1" in lines


@pytest.mark.parametrize("line", ["crm_mon -W", "crm_mon -d"])
def test_unsupported_features_are_rejected(line: str) -> None:
    with pytest.raises(Unsupported):
        run_tool(line, tutorial_cib())
