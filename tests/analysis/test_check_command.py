"""Tests for ``hasim check``."""

import json
from concurrent.futures import Executor, Future
from pathlib import Path
from xml.etree import ElementTree

import pytest
from rich.cells import cell_len

from hasim.analysis.failover_table import build_static_table
from hasim.analysis.fault_injection import ServiceVerdict
from hasim.analysis.formatters.terminal import WIDTH, format_table, wrap_text
from hasim.analysis.outage_report import build_report
from hasim.analysis.outage_search import OutageSearch
from hasim.cli import main
from hasim.i18n import translate
from hasim.importers import parse_config
from hasim.session import Session

pytestmark = pytest.mark.slow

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
def config_path(tmp_path: Path) -> str:
    path = tmp_path / "cluster.crm"
    path.write_text(ONE_SERVICE, encoding="utf-8")
    return str(path)


def test_single_fault_outage_fails_check_unless_in_baseline(
    config_path: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main(["check", config_path, "--seconds", "0", "--format", "json"]) == 1
    data = json.loads(capsys.readouterr().out)
    assert "cut:a:b vip=twice" in data["accepted"]
    baseline = tmp_path / "accepted.json"
    baseline.write_text(json.dumps(data), encoding="utf-8")
    assert main(["check", config_path, "--seconds", "0", "--baseline", str(baseline)]) == 0
    data["accepted"].remove("cut:a:b vip=twice")
    baseline.write_text(json.dumps(data), encoding="utf-8")
    capsys.readouterr()
    assert main(["check", config_path, "--seconds", "0", "--baseline", str(baseline), "--format", "junit"]) == 1
    suite = ElementTree.fromstring(capsys.readouterr().out)[0]
    failed = [case.get("name") for case in suite if case.find("failure") is not None]
    assert failed == ["the link between a and b fails"]
    assert suite.get("failures") == "1"


def test_saved_findings_can_be_replayed(config_path: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    folder = tmp_path / "found"
    assert main(["check", config_path, "--seconds", "0", "--save", str(folder), "--verbose"]) == 1
    printed = capsys.readouterr().out
    files = sorted(folder.iterdir())
    assert files
    assert all(f"hasim play {file}" in printed.replace("\n    ", "") for file in files)
    cut = next(file for file in files if "cut" in file.name)
    assert Session.load(str(cut)).running() == {"vip": ["a", "b"]}


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_output_fits_terminal(config_path: str, lang: str, capsys: pytest.CaptureFixture[str]) -> None:
    main(["check", config_path, "--seconds", "0", "--lang", lang])
    assert max(cell_len(line) for line in capsys.readouterr().out.splitlines()) <= WIDTH


def test_wrapping_follows_japanese_line_breaking_rules() -> None:
    text = "全マシンのフェンスデバイス、stonith-enabled=true（これがないと、単独で起動したマシンが相手を落とす）。"
    for columns in range(10, 60):
        lines = wrap_text(text, 0, columns)
        assert "".join(lines) == text
        assert not any(line[0] in "、。）" or line[-1] == "（" for line in lines)


def test_static_config_is_checked_with_scheduler_only(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "many.crm"
    path.write_text(TOO_MANY, encoding="utf-8")
    assert main(["check", str(path), "--format", "json"]) == 1
    data = json.loads(capsys.readouterr().out)
    rows = {row["key"]: row["services"]["pinned"]["outcome"] for row in data["table"]}
    assert rows["power-off:a"] == "down"
    assert rows["power-off:b"] == "stays"
    assert [key for key in data["accepted"] if not key.endswith(" monitor")] == [
        "power-off:a pinned=down",
        "leaves:a pinned=down",
    ]
    assert "resource:pinned monitor" in data["accepted"]


def test_interrupted_search_keeps_existing_findings() -> None:
    search = OutageSearch(Session("tutorial"))
    trials = search.run(lambda: True)
    for _ in range(5):
        next(trials)
    trials.close()
    assert [finding.trace.events[0].key for finding in search.list_findings()] == ["cut:node1:node2"]


@pytest.mark.parametrize(
    "args",
    [
        [],
        ["--workers", "0", "a"],
        ["--workers", "2", "--dask-scheduler", "x", "a"],
        ["a", "b", "c"],
        ["--format", "x", "a"],
        ["--seconds", "-1", "a"],
        ["--seconds", "soon", "a"],
    ],
)
def test_invalid_arguments_print_usage(args: list[str], capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", *args]) == 64
    assert "usage: hasim check FILE" in capsys.readouterr().err


def test_invalid_files_set_exit_status(config_path: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", str(tmp_path / "absent.xml")]) == 66
    assert main(["check", config_path, "--baseline", config_path]) == 65


@pytest.mark.parametrize("fencing", ["true", "false"])
def test_remote_node_loss_moves_resources(fencing: str) -> None:
    remote = (
        "primitive far ocf:pacemaker:remote\nprimitive app Dummy\nprimitive f stonith:fence_apc params ip=10.0.0.1\n"
    )
    site = TOO_MANY.replace("stonith-enabled=false", f"stonith-enabled={fencing}")
    text = f"{site}{remote}location there app 100: far\n"
    rows = {(row.event.kind, row.event.node): row.outcomes for row in build_static_table(parse_config(text))}
    assert {node for _, node in rows} == {"a", "b", "far"}
    for kind in ("power-off", "leaves"):
        (app,) = [item for item in rows[kind, "far"] if item.service == "app"]
        assert (app.verdict, app.nodes != ("far",)) == (ServiceVerdict.MOVES, True)


def test_inactive_service_is_diagnosed(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """Nothing starts without a fence device, and such a cluster must not be reported as safe."""
    path = tmp_path / "cluster.crm"
    path.write_text(ONE_SERVICE.replace("stonith-enabled=false", "stonith-enabled=true"), encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0"]) == 2
    output = " ".join(capsys.readouterr().out.split())
    assert translate("check.not_checked", "en", names="vip") in output
    cause = translate("explain.no-fence-device", "en")
    assert translate("situation.stopped", "en", subject="vip", causes=cause).rstrip(".") in output
    assert output.startswith("INCONCLUSIVE")
    main(["check", str(path), "--seconds", "0", "--format", "junit"])
    assert ElementTree.fromstring(capsys.readouterr().out)[0].get("failures") == "1"
    main(["check", str(path), "--seconds", "0", "--format", "json"])
    baseline = tmp_path / "accepted.json"
    baseline.write_text(capsys.readouterr().out, encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0", "--baseline", str(baseline)]) == 2


def test_inactive_service_gets_verified_remedy(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "cluster.crm"
    volumes = "primitive volumes LVM-activate params vgname=vg vg_access_mode=system_id\n"
    files = "primitive files Filesystem params device=/dev/vg/data directory=/srv fstype=xfs\n"
    path.write_text(f"{ONE_SERVICE}{volumes}{files}colocation together inf: files volumes\n", encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0"]) == 1
    output = " ".join(capsys.readouterr().out.split())
    assert "Fix (tested): colocate files with volumes" in output


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("error", [KeyboardInterrupt, TimeoutError])
def test_findings_are_reported_when_diagnosis_times_out(error: type[BaseException]) -> None:
    """The worker never responds, and the wait is interrupted or times out."""

    class Stuck(Executor):
        def submit(self, function, /, *args, **more):  # type: ignore[no-untyped-def]
            answer: Future[object] = Future()
            if search.failover_table != full:
                answer.set_result(function(*args, **more))
            return answer

    def time_left() -> bool:
        nonlocal asked
        asked += 1
        if asked > 1 and error is KeyboardInterrupt:
            raise KeyboardInterrupt
        return asked < 2

    serial = OutageSearch(Session._from_header(parse_config(ONE_SERVICE).build_header()))
    assert list(serial.run(lambda: False, 1))
    full, asked = serial.failover_table, 0
    search = OutageSearch(Session._from_header(parse_config(ONE_SERVICE).build_header()), Stuck())
    assert list(search.run(lambda: False, 1))
    report = build_report(search, "en", time_left, lambda message: None)
    assert [entry.finding for entry in report.findings] == serial.list_findings()
    assert report.result.failures
    assert not any(entry.cause for entry in report.findings)
    assert any("skipped because the check timed out" in text for text in report.describe_limits("en"))


def test_invalid_baseline_error_includes_path(
    config_path: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    baseline = tmp_path / "accepted.json"
    baseline.write_text("no JSON")
    assert main(["check", config_path, "--baseline", str(baseline)]) == 65
    assert str(baseline) in capsys.readouterr().err


def test_table_aligns_wide_characters_and_prints_markup_literally() -> None:
    assert format_table([("故障", "[bold]a"), ("[b]", ":smile:")]) == ["故障  [bold]a", "[b]   :smile:"]
    lines = format_table([("n" * 90, "m" * 90, "停止、" * 30)])
    assert max(map(cell_len, lines)) <= WIDTH
    assert ["".join(lines).count(character) for character in "nm停"] == [90, 90, 30]


def test_documented_report_is_current(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    path = tmp_path / "cib.xml"
    path.write_text(Session("tutorial").cib().text(), encoding="utf-8")
    assert main(["check", str(path), "--seconds", "0", "--workers", "1"]) == 1
    report = capsys.readouterr().out
    assert len(report.splitlines()) <= 40
    assert report in (Path(__file__).parents[2] / "docs" / "how-to/check-a-configuration.md").read_text(
        encoding="utf-8"
    )
