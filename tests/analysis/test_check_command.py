"""`hasim check` as it is typed."""

from __future__ import annotations

import json
from concurrent.futures import Executor, Future
from pathlib import Path
from xml.etree import ElementTree

import pytest

from hasim.analysis.fault_injection import Verdict
from hasim.analysis.formatters.outages_text import WIDTH, width, wrapped
from hasim.analysis.outage_report import result_of
from hasim.analysis.outage_search import Check
from hasim.analysis.static_failover import decided
from hasim.cli import main
from hasim.importers import take
from hasim.session import Session

ONE_SERVICE = """\
node 1: a
node 2: b
primitive vip IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10s
property stonith-enabled=false no-quorum-policy=ignore
"""
TOO_MANY = """\
node 1: a
node 2: b
primitive each Dummy
clone many each meta clone-max=101
primitive pinned Dummy
location only pinned -inf: b
property stonith-enabled=false no-quorum-policy=ignore
"""


@pytest.fixture
def given(tmp_path: Path) -> str:
    path = tmp_path / "cluster.crm"
    path.write_text(ONE_SERVICE, encoding="utf-8")
    return str(path)


def test_a_single_fault_that_is_enough_fails_the_check_and_can_be_accepted(
    given: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["check", given, "--seconds", "0", "--format", "json"]) == 1
    told = json.loads(capsys.readouterr().out)
    assert "cut:a:b vip=twice" in told["accepted"]
    baseline = tmp_path / "accepted.json"
    baseline.write_text(json.dumps(told), encoding="utf-8")
    assert main(["check", given, "--seconds", "0", "--baseline", str(baseline)]) == 0
    told["accepted"].remove("cut:a:b vip=twice")
    baseline.write_text(json.dumps(told), encoding="utf-8")
    capsys.readouterr()
    assert main(["check", given, "--seconds", "0", "--baseline", str(baseline), "--format", "junit"]) == 1
    suite = ElementTree.fromstring(capsys.readouterr().out)[0]
    failed = [case.get("name") for case in suite if case.find("failure") is not None]
    assert failed == ["a and b lose each other"]
    assert suite.get("failures") == "1"


def test_each_finding_is_a_session_that_plays(given: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    folder = tmp_path / "found"
    assert main(["check", given, "--seconds", "0", "--save", str(folder)]) == 1
    printed = capsys.readouterr().out
    files = sorted(folder.iterdir())
    assert files
    assert all(f"hasim play {each}" in printed.replace("\n    ", "") for each in files)
    cut = next(each for each in files if "cut" in each.name)
    assert Session.load(str(cut)).running() == {"vip": ["a", "b"]}


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_it_fits_on_a_terminal(given: str, lang: str, capsys: pytest.CaptureFixture[str]) -> None:
    main(["check", given, "--seconds", "0", "--lang", lang])
    assert max(width(line) for line in capsys.readouterr().out.splitlines()) <= WIDTH


def test_no_line_begins_with_what_closes_a_sentence() -> None:
    text = "全マシンのフェンスデバイス、stonith-enabled=true（これがないと、単独で起動したマシンが相手を落とす）。"
    for columns in range(10, 60):
        lines = wrapped(text, 0, columns)
        assert "".join(lines) == text
        assert not any(line[0] in "、。）" or line[-1] == "（" for line in lines)


def test_what_cannot_run_here_is_asked_of_the_scheduler(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "many.crm"
    path.write_text(TOO_MANY, encoding="utf-8")
    assert main(["check", str(path), "--format", "json"]) == 1
    told = json.loads(capsys.readouterr().out)
    rows = {row["key"]: row["services"]["pinned"]["outcome"] for row in told["table"]}
    assert rows["power-off:a"] == "down"
    assert rows["power-off:b"] == "stays"
    assert told["accepted"] == ["power-off:a pinned=down", "leaves:a pinned=down"]


def test_interrupting_keeps_what_was_found() -> None:
    check = Check(Session("tutorial"))
    trials = check.run(lambda: True)
    for _ in range(5):
        next(trials)
    trials.close()
    assert [each.way.events[0].key for each in check.findings()] == ["cut:node1:node2"]


@pytest.mark.parametrize(
    "words", [[], ["a", "b", "c"], ["--format", "x", "a"], ["--seconds", "-1", "a"], ["--seconds", "soon", "a"]]
)
def test_a_wrong_word_gives_the_usage(words: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", *words]) == 64
    assert "usage: hasim check FILE" in capsys.readouterr().err


def test_files_that_are_no_such_thing(given: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", str(tmp_path / "absent.xml")]) == 66
    assert main(["check", given, "--baseline", given]) == 65


@pytest.mark.parametrize("fencing", ["true", "false"])
def test_the_loss_of_a_remote_node_moves_what_runs_there(fencing: str) -> None:
    remote = (
        "primitive far ocf:pacemaker:remote\nprimitive app Dummy\nprimitive f stonith:fence_apc params ip=10.0.0.1\n"
    )
    site = TOO_MANY.replace("stonith-enabled=false", f"stonith-enabled={fencing}")
    text = f"{site}{remote}location there app 100: far\n"
    rows = {(row.event.kind, row.event.node): row.outcomes for row in decided(take(text))}
    assert {node for _, node in rows} == {"a", "b", "far"}
    for kind in ("power-off", "leaves"):
        (app,) = [each for each in rows[kind, "far"] if each.service == "app"]
        assert (app.verdict, app.nodes != ("far",)) == (Verdict.MOVES, True)


def test_a_service_that_never_ran_is_named_with_the_cause(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Without a fence device the cluster starts nothing: that is said, and not that no fault takes a service down."""
    path = tmp_path / "cluster.crm"
    path.write_text(ONE_SERVICE.replace("stonith-enabled=false", "stonith-enabled=true"), encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0"]) == 1
    told = " ".join(capsys.readouterr().out.split())
    assert "Not checked, because it runs nowhere to begin with: vip." in told
    assert "Why: vip runs nowhere: no fence device is configured" in told
    assert "No single fault takes a service down" not in told
    main(["check", str(path), "--seconds", "0", "--format", "junit"])
    assert ElementTree.fromstring(capsys.readouterr().out)[0].get("failures") == "1"
    main(["check", str(path), "--seconds", "0", "--format", "json"])
    baseline = tmp_path / "accepted.json"
    baseline.write_text(capsys.readouterr().out, encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0", "--baseline", str(baseline)]) == 0


def test_what_helps_a_service_that_never_ran_was_tried(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "cluster.crm"
    volumes = "primitive volumes LVM-activate params vgname=vg vg_access_mode=system_id\n"
    files = "primitive files Filesystem params device=/dev/vg/data directory=/srv fstype=xfs\n"
    path.write_text(f"{ONE_SERVICE}{volumes}{files}colocation together inf: files volumes\n", encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0"]) == 1
    told = " ".join(capsys.readouterr().out.split())
    assert "What helps (tried): let files start only where volumes is" in told


@pytest.mark.parametrize("error", [KeyboardInterrupt, TimeoutError])
def test_where_causes_take_too_long_the_findings_are_told_without(error: type[BaseException]) -> None:
    """The other process never answers; whoever waits for it is interrupted, or has no more time."""

    class Stuck(Executor):
        def submit(self, function, /, *args, **more):  # type: ignore[no-untyped-def]
            answer: Future[object] = Future()
            if check.table != full:
                answer.set_result(function(*args, **more))
            return answer

    def time_left() -> bool:
        nonlocal asked
        asked += 1
        if asked > 1 and error is KeyboardInterrupt:
            raise KeyboardInterrupt
        return asked < 2

    alone = Check(take(ONE_SERVICE).session())
    assert list(alone.run(lambda: False, 1))
    full, asked = alone.table, 0
    check = Check(take(ONE_SERVICE).session(), Stuck())
    assert list(check.run(lambda: False, 1))
    found = result_of(check, "en", time_left, lambda words: None)
    assert [each.finding for each in found.told] == alone.findings()
    assert found.lost
    assert not any(each.why for each in found.told)
    assert any("not worked out" in words for words in found.left_out("en"))


def test_a_baseline_that_is_none_is_named(given: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    baseline = tmp_path / "accepted.json"
    baseline.write_text("no JSON")
    assert main(["check", given, "--baseline", str(baseline)]) == 65
    assert str(baseline) in capsys.readouterr().err
