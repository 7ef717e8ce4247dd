"""Tests that an incomplete analysis never passes and that findings report the root cause."""

import json
import pickle
from collections.abc import Iterator
from concurrent.futures import BrokenExecutor, Executor, Future
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest

from hasim import Session
from hasim.analysis import Disturbance, FaultTrace, OutageSearch, ServiceVerdict, Verdict, state_space
from hasim.analysis.check_command import CheckOptions, run_check
from hasim.analysis.diagnosis import Diagnosis, diagnose_trace
from hasim.analysis.fault_injection import inject_disturbance
from hasim.analysis.faults import iter_major_faults
from hasim.analysis.outage_report import build_report
from hasim.analysis.state_space import StateSpace
from hasim.cli import main
from hasim.importers import parse_config
from hasim.importers.forecast_comparison import DifferenceReason, ForecastComparison, ForecastDifference
from hasim.simulator.stack import World

pytestmark = pytest.mark.slow

SAFE = """\
pcs cluster setup demo a b c
pcs stonith create power fence_apc ip=10.0.0.9 username=admin password=S3CRET pcmk_host_list="a b c"
pcs resource create app ocf:pacemaker:Dummy op monitor interval=10s
"""
FAILING_SCRIPT = SAFE + "pcs constraint colocation add app with absent\n"
UNFENCED = "node a\nnode b\nproperty stonith-enabled=false no-quorum-policy=ignore\n"
APP = "primitive app Dummy op monitor interval=10s\n"


@pytest.fixture
def few_faults(monkeypatch: pytest.MonkeyPatch) -> None:
    """Limit the search to a few faults, for tests that check only the verdict."""
    monkeypatch.setattr("hasim.analysis.outage_search.iter_major_faults", lambda world: [Disturbance("power-off", "a")])
    monkeypatch.setattr("hasim.analysis.outage_search.iter_minor_faults", iter_resource_failures)


def iter_resource_failures(world: World) -> Iterator[Disturbance]:
    return (event for event in iter_major_faults(world) if event.kind == "fails")


def check(folder: Path, text: str, *, options: tuple[str, ...] = ()) -> int:
    path = folder / "cluster"
    path.write_text(text, encoding="utf-8")
    return main(["check", str(path), "--seconds", "0", "--workers", "1", *options])


def search_single_faults(session: Session, executor: Executor | None = None) -> OutageSearch:
    search = OutageSearch(session, executor)
    list(search.run(lambda: False, max_depth=1))
    return search


def test_safe_cluster_passes_and_report_starts_with_assumptions(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert check(tmp_path, SAFE) == 0
    top = capsys.readouterr().out.partition("\n\n")[0]
    assert top.startswith("PASS")
    assert all(word in top for word in ("Assumptions:", "fence_apc", "token"))


@pytest.mark.usefixtures("few_faults")
def test_failed_command_is_inconclusive_in_every_format(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert check(tmp_path, FAILING_SCRIPT) == 2
    assert capsys.readouterr().out.startswith("INCONCLUSIVE")
    assert check(tmp_path, FAILING_SCRIPT, options=("--format", "junit")) == 2
    suite = ElementTree.fromstring(capsys.readouterr().out)[0]
    assert (suite.get("errors"), len(list(suite.iter("error")))) == ("1", 1)
    assert check(tmp_path, FAILING_SCRIPT, options=("--format", "json")) == 2
    baseline = tmp_path / "accepted.json"
    baseline.write_text(capsys.readouterr().out, encoding="utf-8")
    assert json.loads(baseline.read_bytes())["verdict"] == "inconclusive"
    assert check(tmp_path, FAILING_SCRIPT, options=("--baseline", str(baseline))) == 2


@pytest.mark.usefixtures("few_faults")
def test_failed_command_is_preserved_in_saved_session() -> None:
    with pytest.warns(UserWarning, match="failed"):
        session = Session.from_config(FAILING_SCRIPT)
    assert search_single_faults(Session.loads(session.dumps())).assess().verdict is Verdict.INCONCLUSIVE
    assert search_single_faults(Session.from_config(SAFE)).assess().verdict is Verdict.PASS


def test_unparsed_line_is_inconclusive(tmp_path: Path) -> None:
    single = "node a\nproperty stonith-enabled=false\n" + APP
    assert check(tmp_path, single + "colocaton typo inf: app other\n") == 2


@pytest.mark.parametrize(
    "command",
    [
        "pcs resource create x IPaddr2 params ip=10.47.0.5 cidr_netmask=24",
        "pcs resource create x IPaddr2 \\\n  params ip=10.47.0.5 op monitor interval=5s",
        "pcs resource create x IPaddr2 ip=10.47.0.4\npcs resource update x params ip=10.47.0.5",
        "pcs stonith create x fence_apc params ip=10.47.0.5 username=u",
        "pcs resource create params IPaddr2 ip=10.47.0.5",
    ],
)
def test_params_keyword_of_old_pcs_scripts_is_ignored(command: str) -> None:
    config = parse_config(f"pcs property set stonith-enabled=false\n{command}")
    assert config.list_gaps() == []
    assert 'value="10.47.0.5"' in config.cib.text()


@pytest.mark.parametrize(
    "text",
    ["[root@a ~]# crm configure show\n{}[root@a ~]# \n", "crm(live/a)configure# show\n{}crm(live/a)configure# quit\n"],
)
def test_shell_prompts_in_transcript_are_ignored(text: str) -> None:
    assert parse_config(text.format(UNFENCED + APP)).list_gaps() == []


@pytest.mark.usefixtures("few_faults")
@pytest.mark.parametrize("updates", [0, 1])
def test_interrupt_with_untried_faults_is_inconclusive(updates: int) -> None:
    calls = iter(range(100))

    def interrupt(text: str) -> None:
        if next(calls) == updates:
            raise KeyboardInterrupt

    output = run_check(parse_config(SAFE), CheckOptions(seconds=0), None, lambda seconds: lambda: True, interrupt)
    assert output.result.verdict is Verdict.INCONCLUSIVE
    assert "PASS" not in output.text


@pytest.mark.usefixtures("few_faults")
def test_fault_that_cannot_be_injected_is_inconclusive(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(state_space, "inject_disturbance", lambda world, event, services: None)
    (gap,) = search_single_faults(Session.from_config(SAFE)).assess().gaps
    assert "a loses power" in gap


@pytest.mark.usefixtures("few_faults")
def test_worker_crash_is_inconclusive_but_loses_no_results() -> None:
    class DyingExecutor(Executor):
        def submit(self, *args: Any, **kwargs: Any) -> Future[Any]:
            future: Future[Any] = Future()
            future.set_exception(BrokenExecutor("killed"))
            return future

    search = search_single_faults(Session.from_config(SAFE), DyingExecutor())
    assert len(search.failover_table) == search.fault_count
    assert ["killed" in gap for gap in search.assess().gaps] == [True]


@pytest.mark.usefixtures("few_faults")
def test_untested_resource_failure_is_inconclusive(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("hasim.analysis.outage_search.iter_minor_faults", lambda world: [])
    assert ["app fails on" in gap for gap in search_single_faults(Session.from_config(SAFE)).assess().gaps] == [True]


def test_unique_clone_instance_failure_can_be_injected() -> None:
    search = OutageSearch(Session.from_config(f"{UNFENCED}{APP}clone apps app meta globally-unique=true\n"))
    assert not any("could not be simulated" in gap for gap in search.assess().gaps)


@pytest.mark.parametrize(
    ("meta", "twice"),
    [("clone-max=1", True), ("globally-unique=true clone-max=2 clone-node-max=2", True), ("clone-max=2", False)],
)
def test_unfenced_partition_can_run_clone_twice(meta: str, twice: bool) -> None:
    search = search_single_faults(Session.from_config(f"{UNFENCED}{APP}clone apps app meta {meta}\n"))
    assert ("cut:a:b apps=twice" in search.assess().failures) == twice


@pytest.mark.parametrize(
    "agent",
    ["ocf:pacemaker:Stateful", "ocf:linbit:drbd params drbd_resource=r0 ignore_missing_notifications=true"],
    ids=["ocf:pacemaker:Stateful", "ocf:linbit:drbd"],
)
def test_promotable_clone_has_no_outage_after_fence_race(agent: str) -> None:
    search = OutageSearch(
        Session.from_config(
            "node a\nnode b\nprimitive st stonith:fence_apc params ip=10.0.0.9 pcmk_delay_max=30\n"
            f"primitive db {agent} op monitor interval=10 role=Promoted op monitor interval=11 role=Unpromoted\n"
            "clone dbs db meta promotable=true\nrsc_defaults resource-stickiness=100\n"
        )
    )
    result = inject_disturbance(search.initial_world, Disturbance("cut", "a", "b"), search.services)
    assert result is not None
    assert not result.outages


def test_forecast_difference_is_inconclusive(monkeypatch: pytest.MonkeyPatch) -> None:
    session = Session.from_config(SAFE)
    difference = ForecastDifference("resource", "app", ("a",), ("b",), DifferenceReason.UNEXPLAINED)
    monkeypatch.setattr(ForecastComparison, "differences", (difference,))
    assert "app: forecast a; simulated b" in OutageSearch(session).assess().gaps[0]


def test_scheduler_only_analysis_is_inconclusive(tmp_path: Path) -> None:
    assert check(tmp_path, UNFENCED + APP + "clone many app meta clone-max=101\n") == 2


@pytest.mark.parametrize(
    ("setting", "missing"), [("params fail_start_on=a", ("second", "third")), ("meta target-role=Stopped", ())]
)
def test_partly_started_group_is_reported(setting: str, missing: tuple[str, ...]) -> None:
    members = f"primitive second ocf:pacemaker:Dummy {setting} op monitor interval=10s\n"
    members += "primitive third Dummy op monitor interval=10s\ngroup all app second third\n"
    search = OutageSearch(
        Session._from_header(parse_config(f"node a\nproperty stonith-enabled=false\n{APP}{members}").build_header())
    )
    assert search.assess().failures == tuple(f"begins {name}=down" for name in missing)


@pytest.mark.usefixtures("few_faults")
def test_json_baseline_is_ascii_and_omits_configuration(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    text = SAFE + "pcs resource create never ocf:pacemaker:Dummy\npcs constraint location never avoids a b c\n"
    assert check(tmp_path, text, options=("--format", "json", "--lang", "ja")) == 1
    output = capsys.readouterr().out
    assert output.isascii()
    assert not any(word in output for word in ("S3CRET", "<cib", "10.0.0.9"))
    (tmp_path / "accepted.json").write_text(output, encoding="cp932")
    assert check(tmp_path, text, options=("--baseline", str(tmp_path / "accepted.json"))) == 0
    assert "the baseline accepts" in capsys.readouterr().out


def test_analysis_leaves_the_session_unchanged() -> None:
    session = Session._from_header(parse_config(UNFENCED + APP).build_header())
    session.wait(5)
    session.wait(7)
    session.undo()
    world, saved, state = session.world, session.dumps(), repr(session.world)
    events = session.events()
    search = OutageSearch(session)
    list(search.run(lambda: search.trace_search.injection_count < 5, max_depth=2))
    assert build_report(search, "en", lambda: True, lambda text: None).findings
    assert session.world is world
    assert (session.dumps(), repr(session.world), session.replay.can_redo) == (saved, state, True)
    assert session.events().equals(events)
    assert pickle.loads(pickle.dumps(session)).world == world


@pytest.mark.parametrize("interval", [500, 3600, 86400])
def test_slow_monitor_delays_recovery_and_is_reported(interval: int) -> None:
    slow = f"primitive addr IPaddr2 params ip=10.49.0.5 cidr_netmask=32 op monitor interval={interval}\n"
    text = f"{UNFENCED}primitive app Dummy op monitor interval=7200\n{slow}group all app addr\n"
    search = OutageSearch(Session._from_header(parse_config(text).build_header()))
    summary = StateSpace(search.initial_world).inject((), Disturbance("fails", "a", "addr"))
    assert summary is not None
    (outcome,) = summary.outcomes
    assert outcome.verdict is ServiceVerdict.RECOVERS
    assert 0 < (outcome.downtime or 0) <= interval + 1
    advisories = [item.describe("en") for batch in search.iter_advisories() for item in batch]
    assert any(f"for up to {interval} s, until the next monitor operation of addr" in text for text in advisories)


def test_slow_ping_monitor_does_not_hide_an_outage() -> None:
    ping = "primitive ping ocf:pacemaker:ping params host_list=10.0.0.1 op monitor interval=3600\nclone pings ping\n"
    rule = "location connected app rule -inf: not_defined pingd or pingd lt 1\n"
    diagnosis = diagnose(UNFENCED + APP + ping + rule, Disturbance("host-down", other="10.0.0.1"))
    assert "10.0.0.1" in diagnosis.cause


def diagnose(text: str, event: Disturbance) -> Diagnosis:
    space = StateSpace(OutageSearch(Session._from_header(parse_config(text).build_header())).initial_world)
    summary = space.inject((), event)
    assert summary is not None
    assert summary.outages
    return diagnose_trace(space, (FaultTrace((event,), summary.outages, (summary.inputs,)), "en"))


def test_missing_promoted_monitor_is_diagnosed() -> None:
    database = "primitive db ocf:acme:database op monitor interval=10s\nclone dbs db meta promotable=true\n"
    diagnosis = diagnose(
        f"{UNFENCED}{database}location first dbs role=Promoted 100: a\n", Disturbance("fails", "a", "db")
    )
    assert "no monitor operation for its promoted role" in diagnosis.cause
    assert "db:Promoted" in diagnosis.prevention


def test_diagnosis_reports_unreachable_node_as_cause() -> None:
    text = "node a\nproperty stonith-enabled=false\nrsc_defaults resource-stickiness=3000\n" + APP
    assert "clients cannot reach" in diagnose(text, Disturbance("unplug", "a")).cause


@pytest.mark.usefixtures("few_faults")
def test_ineffective_colocation_is_the_first_finding(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    text = (
        f"{SAFE}pcs resource create db ocf:pacemaker:Stateful promotable\n"
        "pcs constraint colocation add master app with master db-clone INFINITY id=together\n"
    )
    assert check(tmp_path, text) == 1
    assert "together" in capsys.readouterr().out.partition(" 1. ")[2].partition("\n\n")[0]
    assert check(tmp_path, text, options=("--format", "json")) == 1
    assert json.loads(capsys.readouterr().out)["findings"][0]["key"] == "constraint:together app=not-promotable"


@pytest.mark.usefixtures("few_faults")
@pytest.mark.parametrize(
    ("interval", "options", "status"), [("24h", (), 1), ("330s", (), 1), ("330s", ("--max-downtime", "400"), 0)]
)
def test_pass_requires_recovery_within_the_stated_limit(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], interval: str, options: tuple[str, ...], status: int
) -> None:
    assert check(tmp_path, SAFE.replace("10s", interval), options=options) == status
    output = " ".join(capsys.readouterr().out.split())
    assert ("exceeds the limit of 300 s" if status else "every single fault within 400 s") in output


@pytest.mark.parametrize(
    ("parameters", "meta", "is_error"),
    [("", "", True), ("", "clone-max=1", False), ("", "globally-unique=true", False), ("nic=lo", "", False)],
)
def test_cloned_address_is_an_error(parameters: str, meta: str, is_error: bool) -> None:
    address = f"primitive vip IPaddr2 params ip=192.168.0.210 {parameters} op monitor interval=10s\n"
    session = Session.from_config(f"{UNFENCED}{address}clone vips vip {meta and 'meta ' + meta}")
    assert ("resource:vip cloned" in [error.key for error in OutageSearch(session).config_errors]) is is_error


@pytest.mark.parametrize(
    ("command", "warning"),
    [
        ("", ""),
        ("pcs property set startup-fencing=false", "startup-fencing"),
        ("pcs property set enable-startup-probes=false", "enable-startup-probes"),
        ("pcs property set stop-orphan-resources=false", "stop-orphan-resources"),
        ("pcs property set no-quorum-policy=ignore", "minority"),
        ("pcs resource update app op stop on-fail=ignore", "failed stop"),
        ("pcs resource defaults update requires=quorum", "requires=quorum"),
        ("pcs resource update app op monitor interval=10s on-fail=ignore", "does not react"),
    ],
)
def test_unsafe_setting_gets_a_warning(command: str, warning: str) -> None:
    warnings = [text for text in parse_config(SAFE + command).list_assumptions() if text.startswith("warning")]
    assert [warning in text for text in warnings] == [True] * bool(warning)
