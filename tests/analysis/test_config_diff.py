"""Two configurations compared by what faults do to them."""

from __future__ import annotations

import json
from functools import cache
from pathlib import Path
from xml.etree import ElementTree

import pytest

from hasim.analysis.config_diff import Comparison, Kind, compared, sides
from hasim.analysis.formatters.outages_text import WIDTH, width
from hasim.cli import main
from hasim.importers import take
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
def comparison(old: str, new: str) -> Comparison:
    return compared(*sides(take(old), take(new), "en"), lambda done, of: None)


def keys(found: Comparison, kind: Kind) -> set[str]:
    return {event.key for each in found.of(kind) for event in each.events}


def test_the_same_configuration_is_no_change_whatever_its_text() -> None:
    found = comparison(OLD, OLD.replace("100", "200"))
    assert not found.changes
    assert not found.moved


def test_a_forgotten_ban_makes_the_loss_of_the_other_machine_an_outage() -> None:
    found = comparison(OLD, BANNED)
    assert "power-off:a" in keys(found, Kind.WORSE)
    assert keys(comparison(BANNED, OLD), Kind.BETTER) == keys(found, Kind.WORSE)


def test_an_address_that_is_newly_pinged_is_a_new_danger() -> None:
    assert keys(comparison(OLD, OLD + PINGED), Kind.WORSE) == {"host-down::192.168.0.1".replace("::", ":")}


def test_a_service_that_has_moved_its_home_is_not_worse_off() -> None:
    found = comparison(OLD, OLD + "location home web 50: b\n")
    assert [(each.service, each.old, each.new) for each in found.moved] == [("web", "a", "b")]
    assert not found.changes


def test_a_longer_interval_is_seen_at_whatever_moment_the_failure_happens() -> None:
    found = comparison(OLD, OLD.replace("Dummy op monitor interval=10s", "Dummy op monitor interval=60s"))
    assert keys(found, Kind.SLOWER) == {"fails:a:app"}
    (slower,) = found.of(Kind.SLOWER)
    assert slower.old is not None
    assert slower.new is not None
    assert 8 <= (slower.old.outcome.waited or 0) <= 12
    assert 50 <= (slower.new.outcome.waited or 0) <= 62


def test_a_service_that_is_moved_back_for_nothing_interrupts_its_users_twice() -> None:
    old = OLD + "location home web 50: a\n"
    assert keys(comparison(old, old.replace("=100", "=0")), Kind.SLOWER) == {"returns:a"}


def test_other_names_make_nothing_worse() -> None:
    found = comparison(OLD, OLD.replace("node 2: b", "node 2: c").replace("group web", "group shop"))
    assert (found.only_old, found.only_new) == (("b", "web"), ("c", "shop"))
    assert {each.kind for each in found.changes} <= {Kind.ADDED, Kind.GONE}


def test_a_new_machine_name_alone_leaves_the_service_as_it_was() -> None:
    found = comparison(OLD, OLD.replace("node 2: b", "node 2: c"))
    assert {each.kind for each in found.changes} <= {Kind.ADDED, Kind.GONE}


def test_a_service_that_no_longer_starts_is_worse() -> None:
    found = comparison(OLD, OLD + "location never web -inf: a\nlocation ever web -inf: b\n")
    assert keys(found, Kind.WORSE) == {"begins"}


@pytest.mark.slow
def test_the_command(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    old, new, folder = tmp_path / "old.crm", tmp_path / "new.crm", tmp_path / "found"
    old.write_text(OLD, encoding="utf-8")
    new.write_text(BANNED, encoding="utf-8")
    assert main(["check", str(old), str(new), "--save", str(folder)]) == 1
    printed = capsys.readouterr().out
    assert printed.startswith("This change makes 2 things worse and ")
    assert "a loses power: web moved to b after" in printed
    files = sorted(folder.iterdir())
    assert len(files) == 2
    assert Session.load(str(files[0])).running()["vip"] == []
    assert main(["check", str(new), str(old), "--format", "json"]) == 1
    told = json.loads(capsys.readouterr().out)
    assert [each["services"] for each in told["better"]] == [["web"], ["web"]]
    assert main(["check", str(old), str(new), "--format", "junit"]) == 1
    suite = ElementTree.fromstring(capsys.readouterr().out)[0]
    assert suite.get("failures") == "2"
    assert main(["check", str(old), str(old)]) == 0
    assert capsys.readouterr().out.startswith("This change makes nothing worse and nothing better.")


def test_it_fits_on_a_terminal_in_japanese(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    old, new = tmp_path / "old.crm", tmp_path / "new.crm"
    old.write_text(OLD, encoding="utf-8")
    new.write_text(BANNED, encoding="utf-8")
    main(["check", str(old), str(new), "--lang", "ja"])
    assert max(width(line) for line in capsys.readouterr().out.splitlines()) <= WIDTH


def test_what_cannot_run_here_is_compared_by_the_scheduler() -> None:
    crowd = "primitive each Dummy\nclone crowd each meta clone-max=101\n"
    found = comparison(OLD + crowd, BANNED + crowd)
    assert keys(found, Kind.WORSE) == {"power-off:a", "leaves:a"}


def test_two_files_take_no_options_for_one(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", "a", "b", "--seconds", "3"]) == 64
    assert "hasim check OLD NEW" in capsys.readouterr().err
