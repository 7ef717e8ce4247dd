"""Tests that an import resumes from the recorded status and reports every difference from the scheduler's forecast."""

import warnings
from pathlib import Path

import pytest

from hasim import Session
from hasim.cli import main
from hasim.core.cib import Cib
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.importers import ConfigImportError, DifferenceReason, parse_config
from hasim.importers.forecast_comparison import ForecastComparison
from hasim.lab.widgets.config_upload import render_import_notes

NO_FENCING = {"stonith-enabled": "false", "no-quorum-policy": "ignore"}
FENCE_DEVICE = (
    '<primitive id="st" class="stonith" type="fence_ipmilan"><instance_attributes id="st-i">'
    '<nvpair id="st-hosts" name="pcmk_host_list" value="a b c"/></instance_attributes></primitive>'
)
DIGESTS = compute_parameter_digest({}), compute_parameter_digest({"CRM_meta_timeout": "20000"}, recurring=True)
ONLINE = 'in_ccm="true" crmd="online" join="member" expected="member"'
LOST = 'in_ccm="false" crmd="offline" join="down" expected="member"'
OFFLINE = 'in_ccm="false" crmd="offline" join="down" expected="down"'


def format_pairs(tag: str, owner: str, values: dict[str, str]) -> str:
    pairs = "".join(
        f'<nvpair id="{owner}-{tag}-{n}" name="{k}" value="{v}"/>' for n, (k, v) in enumerate(values.items())
    )
    return f'<{tag} id="{owner}-{tag}">{pairs}</{tag}>'


def format_agent(agent: str) -> str:
    provider, _, kind = agent.partition(":")
    return f'class="ocf" provider="{provider}" type="{kind}"'


def format_primitive(name: str, agent: str = "pacemaker:Dummy", body: str = "", interval: str = "10s") -> str:
    monitor = f'<operations><op id="{name}-monitor" name="monitor" interval="{interval}"/></operations>'
    return f'<primitive id="{name}" {format_agent(agent)}>{body}{monitor}</primitive>'


def format_promotable(agent: str) -> str:
    meta = format_pairs("meta_attributes", "dbs", {"promotable": "true"})
    return f'<clone id="dbs">{meta}{format_primitive("db", agent)}</clone>'


def format_history(name: str, *operations: tuple[str, int, int], agent: str = "pacemaker:Dummy") -> str:
    """Format the history of a resource from (operation, interval in ms, exit status) tuples."""
    entries = "".join(
        f'<lrm_rsc_op id="{name}_{task}_{interval}" operation="{task}" interval="{interval}" call-id="{call}" '
        f'rc-code="{rc}" op-status="0" op-digest="{DIGESTS[interval > 0]}" '
        f'transition-key="{call}:1:0:uuid" transition-magic="0:{rc};{call}:1:0:uuid"/>'
        for call, (task, interval, rc) in enumerate(operations, 1)
    )
    return f'<lrm_resource id="{name}" {format_agent(agent)}>{entries}</lrm_resource>'


def format_state(node: str, histories: str = "", state: str = ONLINE, attributes: dict[str, str] | None = None) -> str:
    transient = format_pairs("instance_attributes", node, attributes or {})
    return (
        f'<node_state id="id-{node}" uname="{node}" {state}><lrm id="id-{node}"><lrm_resources>{histories}'
        f'</lrm_resources></lrm><transient_attributes id="id-{node}">{transient}</transient_attributes></node_state>'
    )


def format_cib(
    resources: str, *status: str, constraints: str = "", properties: dict[str, str] = NO_FENCING, nodes: str = "ab"
) -> str:
    members = "".join(f'<node id="id-{name}" uname="{name}"/>' for name in nodes)
    return (
        '<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="id-a">'
        f"<configuration><crm_config>{format_pairs('cluster_property_set', 'options', properties)}</crm_config>"
        f"<nodes>{members}</nodes><resources>{resources}</resources><constraints>{constraints}</constraints>"
        f"</configuration><status>{''.join(status)}</status></cib>"
    )


def resume(text: str) -> Session:
    """Import a CIB, let the cluster settle, and assert that the result matches the forecast."""
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        warnings.filterwarnings("error", "The simulated cluster differs")
        session = Session.from_config(text)
    session.wait(60)
    assert session.settle()
    return session


def get_roles(session: Session, resource: str) -> dict[str, str]:
    view = session.view()
    assert view is not None
    return dict(view.resources.get(resource, {}))


STARTED = (("start", 0, 0), ("monitor", 10_000, 0))
APP, RUNNING = format_primitive("app"), format_history("app", *STARTED)
PREFER_B = '<rsc_location id="prefer" rsc="app" node="b" score="50"/>'
FENCED_NODE = format_cib(
    APP + FENCE_DEVICE,
    format_state("a"),
    format_state("b", RUNNING, LOST),
    format_state("c"),
    constraints=PREFER_B,
    properties={"stonith-enabled": "true"},
    nodes="abc",
)


@pytest.mark.slow
@pytest.mark.parametrize(("granted", "nodes"), [("true", ["a"]), ("false", [])])
def test_ticket_state_is_preserved(granted: str, nodes: list[str]) -> None:
    tickets = f'<tickets><ticket_state id="site" granted="{granted}"/></tickets>'
    needs = '<rsc_ticket id="needs" rsc="app" ticket="site" loss-policy="stop"/>'
    session = resume(format_cib(APP, format_state("a", RUNNING), format_state("b"), tickets, constraints=needs))
    assert session.running()["app"] == nodes


@pytest.mark.slow
@pytest.mark.parametrize("agent", ["pacemaker:Stateful", "linbit:drbd", "pacemaker:Dummy"])
def test_promoted_instance_with_numbered_scores_stays_promoted(agent: str) -> None:
    """The promoted instance also has a monitor entry from before its promotion."""
    first = format_state("a", format_history("db:1", *STARTED, agent=agent), attributes={"master-db:1": "20"})
    history = format_history("db:0", *STARTED, ("promote", 0, 0), agent=agent)
    session = resume(
        format_cib(format_promotable(agent), first, format_state("b", history, ONLINE, {"master-db:0": "70"}))
    )
    assert get_roles(session, "db") == {"a": "Unpromoted", "b": "Promoted"}
    session.standby("b")
    assert get_roles(session, "db") == {"a": "Promoted"}


@pytest.mark.slow
def test_outdated_digest_causes_only_one_restart() -> None:
    history = format_history("db", *STARTED, agent="pacemaker:Stateful").replace(DIGESTS[0], "0" * 32)
    state = format_state("a", history, attributes={"master-db": "5"})
    session = resume(format_cib(format_promotable("pacemaker:Stateful"), state, nodes="a"))
    assert get_roles(session, "db") == {"a": "Promoted"}


def test_imported_delay_resource_does_not_time_out() -> None:
    history = format_history("wait", *STARTED, agent="heartbeat:Delay")
    session = resume(format_cib(format_primitive("wait", "heartbeat:Delay"), format_state("a", history), nodes="a"))
    assert session.running()["wait"] == ["a"]


def test_monitors_do_not_add_promotion_scores() -> None:
    history = format_history("db", *STARTED, agent="pacemaker:Stateful")
    states = format_state("a", history), format_state("b", history)
    session = resume(format_cib(format_promotable("pacemaker:Stateful"), *states))
    assert get_roles(session, "db") == {"a": "Unpromoted", "b": "Unpromoted"}


@pytest.mark.slow
@pytest.mark.parametrize("target", ["host", "container"])
def test_stub_agent_in_bundle_is_promoted(target: str) -> None:
    meta = format_pairs("meta_attributes", "box", {"container-attribute-target": target})
    bundle = (
        '<bundle id="box"><podman image="db" replicas="2" promoted-max="1"/><network ip-range-start="10.7.0.5"/>'
        f"{meta}{format_primitive('db', 'heartbeat:galera')}</bundle>"
    )
    assert sorted(get_roles(resume(format_cib(bundle)), "db").values()) == ["Promoted", "Unpromoted"]


@pytest.mark.parametrize("configured", [True, False])
def test_imported_ipaddr2_without_parameters_passes_monitor(configured: bool) -> None:
    history = format_history("vip", *STARTED, agent="heartbeat:IPaddr2")
    resources = format_primitive("vip", "heartbeat:IPaddr2") if configured else ""
    properties = {**NO_FENCING, "stop-orphan-resources": "false"}
    session = resume(format_cib(resources, format_state("a", history), format_state("b"), properties=properties))
    assert not any(record.kind == "monitor-failed" for record in session.records())


def test_imported_apache_resources_use_separate_processes() -> None:
    resources = format_primitive("one", "heartbeat:apache") + format_primitive("two", "heartbeat:apache")
    history = format_history("one", *STARTED, agent="heartbeat:apache")
    running = resume(format_cib(resources, format_state("a", history), format_state("b"))).running()
    assert running == {"one": ["a"], "two": ["b"]}


def test_node_shutdown_continues_after_import() -> None:
    leaving = format_state("b", RUNNING, attributes={"shutdown": "1700000000"})
    session = resume(format_cib(APP, format_state("a"), leaving, constraints=PREFER_B))
    assert session.running()["app"] == ["a"]
    assert session.view("b") is None


def test_pending_node_stays_pending() -> None:
    pending = format_state("b", state='in_ccm="true" crmd="offline" join="down" expected="down"')
    states = format_state("a", RUNNING), pending
    session = resume(format_cib(APP + FENCE_DEVICE, *states, constraints=PREFER_B, properties={}))
    assert session.running()["app"] == ["a"]


@pytest.mark.slow
def test_node_id_rule_applies_after_import() -> None:
    rule = '<rule id="r" score="50"><expression id="e" attribute="#id" operation="eq" value="id-b"/></rule>'
    location = f'<rsc_location id="prefer" rsc="app">{rule}</rsc_location>'
    assert resume(format_cib(APP, format_state("a"), format_state("b"), constraints=location)).running()["app"] == ["b"]


@pytest.mark.slow
def test_disconnected_remote_node_connects_after_import() -> None:
    session = resume(format_cib(format_primitive("far", "pacemaker:remote"), format_state("a"), format_state("b")))
    assert list(get_roles(session, "far").values()) == ["Started"]


@pytest.mark.slow
def test_deleted_remote_node_is_disconnected_without_fencing() -> None:
    remote = format_state("far", RUNNING, 'remote_node="true" in_ccm="true"').replace("id-far", "far")
    host = format_state("a", format_history("far", *STARTED, agent="pacemaker:remote"))
    session = resume(format_cib(APP, host, remote, nodes="a"))
    assert session.running()["app"] == ["a"]


@pytest.mark.slow
def test_virtual_ip_starts_on_imported_guest_node() -> None:
    guest = format_primitive("vm", body=format_pairs("meta_attributes", "vm", {"remote-node": "guest"}))
    address = format_primitive(
        "vip", "heartbeat:IPaddr2", format_pairs("instance_attributes", "vip", {"ip": "10.7.0.5"})
    )
    location = '<rsc_location id="inside" rsc="vip" node="guest" score="INFINITY"/>'
    session = resume(format_cib(guest + address, format_state("a"), format_state("b"), constraints=location))
    assert get_roles(session, "vip") == {"guest": "Started"}


def test_bundle_port_conflict_with_remote_host_is_unsupported() -> None:
    bundle = f'<bundle id="box"><podman image="x"/><network control-port="3121"/>{APP}</bundle>'
    container = format_history("box-podman-0", *STARTED, agent="heartbeat:podman")
    remote = format_state("far", container, 'remote_node="true" in_ccm="true"').replace("id-far", "far")
    host = format_state("a", format_history("far", *STARTED, agent="pacemaker:remote"))
    text = format_cib(format_primitive("far", "pacemaker:remote") + bundle, host, format_state("b"), remote)
    assert "static.port" in {note.key for note in parse_config(text).notes}
    with pytest.raises(ConfigImportError):
        Session.from_config(text)
    assert "static.port" not in {note.key for note in parse_config(text.replace("3121", "3122")).notes}


def test_idle_cluster_with_an_hourly_monitor_settles() -> None:
    resume(format_cib(format_primitive("app", interval="1h"), format_state("a"), format_state("b")))


@pytest.mark.slow
def test_rejoined_node_is_reported_in_all_outputs(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    config = parse_config(FENCED_NODE)
    difference = next(item for item in config.differences if item.name == "app")
    assert (difference.simulated, difference.reason, difference.causes) == (("b",), "node-rejoined", ("b",))
    assert difference.explained
    with pytest.warns(UserWarning, match="rebooted and rejoined: b"):
        assert not Session.from_config(FENCED_NODE).history
    assert difference.describe_reason("ja") in render_import_notes(config, "ja")
    (tmp_path / "cib.xml").write_text(FENCED_NODE, encoding="utf-8")
    main(["check", str(tmp_path / "cib.xml"), "--seconds", "0", "--workers", "1", "--verbose"])
    assert difference.describe() in " ".join(capsys.readouterr().out.split())


FAILS_ON_A = format_primitive("app", body=format_pairs("instance_attributes", "app", {"fail_start_on": "a"}))
UP = format_state("a"), format_state("b")
MISSING = format_history("app", ("monitor", 0, 5)).replace('op-status="0"', 'op-status="7"')


@pytest.mark.parametrize(
    ("text", "reason", "explained"),
    [
        (format_cib(format_promotable("pacemaker:Stateful"), *UP), DifferenceReason.ATTRIBUTES, True),
        (format_cib(APP, format_state("a", format_history("app", ("start", 0, 1))), UP[1]), "failed-again", True),
        (format_cib(APP, format_state("a", state=OFFLINE), format_state("b", state=OFFLINE)), "nodes-started", True),
        (FENCED_NODE.replace("a b c", "a c"), "fencing-failed", True),
        (format_cib(APP, format_state("a", RUNNING, ONLINE, {"shutdown": "1"}), nodes="a"), "shutdown-canceled", True),
        (format_cib(FAILS_ON_A), DifferenceReason.START_FAILURE, True),
        (format_cib(FAILS_ON_A, *UP), DifferenceReason.NEW_FAILURE, False),
        (format_cib(APP, format_state("a", MISSING), format_state("b", MISSING)), "missing-agent", False),
    ],
    ids=lambda value: "cib" if str(value).startswith("<") else None,
)
def test_forecast_difference_has_expected_reason(text: str, reason: str, explained: bool) -> None:
    assert {(item.reason, item.explained) for item in parse_config(text).differences} == {(reason, explained)}


def test_lost_ticket_state_is_reported_as_unexplained_difference() -> None:
    """The simulated cluster was built from a file without the ticket."""
    needs = '<rsc_ticket id="needs" rsc="app" ticket="site" loss-policy="stop"/>'
    states = format_state("a", RUNNING), format_state("b")
    granted = format_cib(APP, *states, '<tickets><ticket_state id="site" granted="true"/></tickets>', constraints=needs)
    world = Session._from_header(parse_config(format_cib(APP, *states, constraints=needs)).build_header()).world
    (difference,) = ForecastComparison(Cib.parse(granted), world).differences
    assert (difference.name, difference.reason, difference.explained) == ("app", DifferenceReason.UNEXPLAINED, False)
