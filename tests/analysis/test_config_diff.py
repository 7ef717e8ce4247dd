"""Tests for the comparison of two configurations."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path
from xml.etree import ElementTree

import pytest
from rich.cells import cell_len

from hasim.analysis.config_diff import ChangeKind, ConfigComparison, compare_configs, create_evaluators
from hasim.analysis.formatters.terminal import WIDTH
from hasim.cli import main
from hasim.importers import parse_config
from hasim.session import Session

OLD = """\
node 1: a
node 2: b
primitive vip IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10s
primitive app Dummy op monitor interval=10s
group web vip app
property stonith-enabled=false no-quorum-policy=ignore
rsc_defaults resource-stickiness=100
"""
BANNED = OLD + "location cli-ban-web-on-b web -inf: b\n"
PINGED = """\
primitive p-ping ocf:pacemaker:ping params host_list=192.168.0.1 name=pingd op monitor interval=15s
clone c-ping p-ping
location web-net web rule -inf: not_defined pingd or pingd lte 0
"""


@cache
def compare_texts(old: str, new: str) -> ConfigComparison:
    return compare_configs(*create_evaluators(parse_config(old), parse_config(new), "en"), lambda done, of: None)


def collect_keys(comparison: ConfigComparison, kind: ChangeKind) -> set[str]:
    return {event.key for change in comparison.select(kind) for event in change.events}


def test_equivalent_configs_have_no_changes() -> None:
    comparison = compare_texts(OLD, OLD.replace("100", "200"))
    assert not comparison.changes
    assert not comparison.relocations


def test_forgotten_ban_is_worse() -> None:
    comparison = compare_texts(OLD, BANNED)
    assert "power-off:a" in collect_keys(comparison, ChangeKind.WORSE)
    assert collect_keys(compare_texts(BANNED, OLD), ChangeKind.BETTER) == collect_keys(comparison, ChangeKind.WORSE)


def test_new_ping_target_is_worse() -> None:
    assert collect_keys(compare_texts(OLD, OLD + PINGED), ChangeKind.WORSE) == {
        "host-down::192.168.0.1".replace("::", ":")
    }


def test_relocation_is_not_a_regression() -> None:
    comparison = compare_texts(OLD, OLD + "location home web 50: b\n")
    assert [(relocation.service, relocation.old, relocation.new) for relocation in comparison.relocations] == [
        ("web", "a", "b")
    ]
    assert not comparison.changes


def test_longer_monitor_interval_is_slower() -> None:
    comparison = compare_texts(OLD, OLD.replace("Dummy op monitor interval=10s", "Dummy op monitor interval=60s"))
    assert collect_keys(comparison, ChangeKind.SLOWER) == {"fails:a:app"}
    (slower,) = comparison.select(ChangeKind.SLOWER)
    assert slower.old is not None
    assert slower.new is not None
    assert 8 <= (slower.old.outcome.downtime or 0) <= 12
    assert 50 <= (slower.new.outcome.downtime or 0) <= 62


def test_failback_is_slower() -> None:
    old = OLD + "location home web 50: a\n"
    assert collect_keys(compare_texts(old, old.replace("=100", "=0")), ChangeKind.SLOWER) == {"returns:a"}


def test_renaming_is_not_a_regression() -> None:
    comparison = compare_texts(OLD, OLD.replace("node 2: b", "node 2: c").replace("group web", "group shop"))
    assert (comparison.only_old, comparison.only_new) == (("b", "web"), ("c", "shop"))
    assert {change.kind for change in comparison.changes} <= {ChangeKind.ADDED, ChangeKind.GONE}


def test_renaming_a_node_is_not_a_regression() -> None:
    comparison = compare_texts(OLD, OLD.replace("node 2: b", "node 2: c"))
    assert {change.kind for change in comparison.changes} <= {ChangeKind.ADDED, ChangeKind.GONE}


def test_inactive_service_is_worse() -> None:
    comparison = compare_texts(OLD, OLD + "location never web -inf: a\nlocation ever web -inf: b\n")
    assert collect_keys(comparison, ChangeKind.WORSE) == {"begins"}


@pytest.mark.slow
def test_command_output_and_exit_status(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    old, new, folder = tmp_path / "old.crm", tmp_path / "new.crm", tmp_path / "found"
    old.write_text(OLD, encoding="utf-8")
    new.write_text(BANNED, encoding="utf-8")
    assert main(["check", str(old), str(new), "--save", str(folder)]) == 1
    printed = capsys.readouterr().out
    assert printed.startswith("FAIL: The new configuration has 2 regressions and ")
    assert "a loses power (affects web). Before: failover to b after" in printed
    files = sorted(folder.iterdir())
    assert len(files) == 2
    assert Session.load(str(files[0])).running()["vip"] == []
    assert main(["check", str(new), str(old), "--format", "json"]) == 1
    data = json.loads(capsys.readouterr().out)
    assert [item["services"] for item in data["better"]] == [["web"], ["web"]]
    assert main(["check", str(old), str(new), "--format", "junit"]) == 1
    suite = ElementTree.fromstring(capsys.readouterr().out)[0]
    assert suite.get("failures") == "2"
    assert main(["check", str(old), str(old)]) == 0
    assert capsys.readouterr().out.startswith("PASS: The new configuration has no regressions or improvements.")


def test_japanese_output_fits_terminal(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    old, new = tmp_path / "old.crm", tmp_path / "new.crm"
    old.write_text(OLD, encoding="utf-8")
    new.write_text(BANNED, encoding="utf-8")
    main(["check", str(old), str(new), "--lang", "ja"])
    assert max(cell_len(line) for line in capsys.readouterr().out.splitlines()) <= WIDTH


def test_static_configs_use_scheduler() -> None:
    crowd = "primitive each Dummy\nclone crowd each meta clone-max=101\n"
    comparison = compare_texts(OLD + crowd, BANNED + crowd)
    assert collect_keys(comparison, ChangeKind.WORSE) == {"power-off:a", "leaves:a"}


def test_comparison_rejects_search_options(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", "a", "b", "--seconds", "3"]) == 64
    assert "hasim check OLD NEW" in capsys.readouterr().err
