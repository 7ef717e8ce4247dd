"""Tests for behavior observed on real nodes (Pacemaker 2.1.5, Corosync 3.1.7, crmsh 4.4.1, resource-agents 4.12)."""

import pytest

from hasim.session import Session

DUMMY = "ocf:pacemaker:Dummy op monitor interval=5s"


def create_unfenced_cluster(*lines: str, dialect: str = "2.1") -> Session:
    """Return a settled two-node cluster without fencing, after running the commands on node1."""
    session = Session("two-servers", dialect=dialect)
    session.run("node1", "crm configure property stonith-enabled=false")
    for line in lines:
        session.run("node1", line)
    session.settle()
    return session


def create_tutorial() -> Session:
    session = Session("tutorial")
    session.settle()
    return session


def list_operations(session: Session) -> list[str]:
    """Return the non-recurring operations that completed during the last input, as ``resource operation``."""
    done = [record.details for record in session.history[-1].records if record.kind == "operation"]
    return [f"{one['resource']} {one['operation']}" for one in done if not one["interval"]]


def list_failures(session: Session) -> list[str]:
    """Return the failed actions that crm_mon lists, without timestamps."""
    shown = session.run("node1", "crm_mon -1rf").stdout.partition("Failed Resource Actions:\n")[2]
    return [line[4:].split(" at ")[0] for line in shown.splitlines() if line]


@pytest.mark.parametrize(("dialect", "order"), [("2.1", ["node2", "node1"]), ("1.1", ["node1", "node2"])])
def test_node_state_order_after_cold_start_depends_on_dialect(dialect: str, order: list[str]) -> None:
    session = create_unfenced_cluster(dialect=dialect)
    cib = session.cib("node1")
    assert cib is not None
    assert [state.get("uname") for state in cib.status.all("node_state")] == order
    assert session.view("node1").dc == "node1"


def test_parameter_change_reloads_or_restarts_resource() -> None:
    session = create_unfenced_cluster(f"crm configure primitive d {DUMMY}")
    done = {}
    for name in ("fake", "passwd", "state"):
        session.run("node1", f"crm_resource -r d -p {name} -v /run/other")
        session.settle()
        done[name] = list_operations(session)
    assert done == {"fake": ["d reload-agent"], "passwd": ["d reload-agent"], "state": ["d stop", "d start"]}


@pytest.mark.slow
def test_cleanup_clears_clone_instance_failure() -> None:
    session = create_unfenced_cluster(f"crm configure primitive w {DUMMY}", "crm configure clone ws w")
    session.run("node2", "rm -f /run/Dummy-w.state")
    session.settle()
    assert list_failures(session) == ["w 5s-interval monitor on node2 returned 'not running'"]
    session.run("node1", "crm resource cleanup w")
    session.settle()
    assert (list_operations(session), list_failures(session)) == (["w monitor"], [])


def test_last_node_stops_resources_on_shutdown_after_dc_leaves() -> None:
    session = create_unfenced_cluster(f"crm configure primitive d {DUMMY}")
    session.run("node1", "systemctl stop pacemaker corosync")
    session.run("node2", "systemctl stop pacemaker corosync")
    assert (list_operations(session), session.running()["d"]) == (["d stop"], [])


def test_refresh_all_returns_after_first_reply() -> None:
    answer = "Waiting for 1 reply from the controller\n... got reply (done)\n"
    session = create_tutorial()
    assert [session.run("node1", "crm_resource --refresh").stdout for _ in range(2)] == [answer, answer]


def test_reprobe_option_is_accepted_only_by_1_1() -> None:
    result = create_tutorial().run("node1", "crm_resource --reprobe")
    assert (result.stderr, result.exit) == ("crm_resource: Unknown option --reprobe\n", 64)
    assert create_unfenced_cluster(dialect="1.1").run("node1", "crm_resource --reprobe").exit == 0


def test_interrupted_dummy_sleep_makes_next_probe_fail() -> None:
    slow = "ocf:pacemaker:Dummy params op_sleep=5 op start timeout=30 op stop timeout=3 op monitor interval=30"
    session = create_unfenced_cluster(f"crm configure primitive slow {slow}", "crm configure location l slow 10: node1")
    session.run("node1", "crm node standby node1")
    session.settle()
    session.run("node1", "crm_resource -r slow -p op_sleep -v 1")
    session.run("node1", "crm resource cleanup slow")
    session.settle()
    assert list_failures(session) == ["slow probe on node1 returned 'error' (alternate universe collision)"]
    assert session.running()["slow"] == ["node2"]


@pytest.mark.slow
def test_missing_apache_config_fails_start_and_leaves_server_running() -> None:
    session = create_tutorial()
    session.run("node1", "mv /etc/httpd/conf/httpd.conf /root/")
    session.settle()
    reason = "environment is invalid, resource considered stopped"
    assert list_failures(session) == [f"httpd start on node1 returned 'not installed' ({reason})"]
    assert session.running()["httpd"] == ["node1", "node2"]


@pytest.mark.slow
def test_missing_interface_is_fatal_configuration_error() -> None:
    session = create_tutorial()
    session.run("node1", "crm resource param vip set nic eth9")
    session.settle()
    assert list_failures(session) == ["vip start on node1 returned 'not configured' ([findif] failed)"]
    assert session.view("node1").resources["vip"] == {}


def test_heartbeat_dummy_reports_missing_state_file() -> None:
    session = create_unfenced_cluster("crm configure primitive d ocf:heartbeat:Dummy op monitor interval=5s")
    session.run("node1", "rm -f /run/resource-agents/Dummy-d.state")
    session.settle()
    assert list_failures(session) == [
        "d 5s-interval monitor on node1 returned 'not running' (No process state file found)",
    ]


RESTARTED = """\
{performing}Set 'ws' option: id=ws-meta_attributes-target-role set=ws-meta_attributes name=target-role value=stopped
Waiting for 2 resources to stop:
 * ws
 * after
{deleting}Deleted 'ws' option: id=ws-meta_attributes-target-role name=target-role
Waiting for 2 resources to start again:
 * ws
 * after
"""


@pytest.mark.slow
@pytest.mark.parametrize("name", ["ws", "w"])
def test_restart_output_lists_clone_and_dependents(name: str) -> None:
    session = create_unfenced_cluster(
        f"crm configure primitive w {DUMMY}",
        "crm configure clone ws w",
        f"crm configure primitive after {DUMMY}",
        "crm configure order o Mandatory: ws after",
    )
    output = "" if name == "ws" else "Performing {} of 'target-role' on 'ws', the parent of 'w:0'\n"
    expected = RESTARTED.format(performing=output.format("update"), deleting=output.format("delete"))
    assert session.run("node1", f"crm_resource --restart -r {name}").stdout == expected


def test_clone_restart_on_one_node_prints_nothing() -> None:
    session = create_unfenced_cluster(f"crm configure primitive w {DUMMY}", "crm configure clone ws w")
    result = session.run("node1", "crm_resource --restart -r ws -N node2")
    assert (result.stdout, result.stderr, result.exit) == ("", "", 0)
    assert list_operations(session) == ["w stop", "w start"]
    assert "cli-ban" not in session.run("node1", "crm configure show").stdout


def test_restart_timeout_reports_remaining_resources() -> None:
    slow = "ocf:pacemaker:Dummy params op_sleep=30 op start timeout=60 op stop timeout=60"
    session = create_unfenced_cluster(f"crm configure primitive slow {slow}")
    session.wait(60)
    result = session.run("node1", "crm_resource --restart -r slow --timeout 4")
    expected = "Could not complete shutdown of slow, 1 resources remaining\n"
    assert result.stderr == expected + "crm_resource: Error performing operation: Timeout occurred\n"
    assert result.exit == 124


AGENT = "/usr/lib/ocf/resource.d/heartbeat/apache"


@pytest.mark.slow
def test_non_executable_agent_fails_with_insufficient_privileges() -> None:
    session = create_tutorial()
    session.run("node1", f"chmod 644 {AGENT}")
    session.settle()
    why = "'insufficient privileges' (Child process was unable to execute file)"
    assert list_failures(session) == [f"httpd stop on node1 returned {why}"]
    session.run("node1", f"chmod 755 {AGENT}")
    session.run("node1", "crm resource cleanup httpd")
    session.settle()
    assert (list_failures(session), session.view("node1").resources["httpd"]) == ([], {"node1": "Started"})


@pytest.mark.slow
def test_missing_agent_is_reported_and_probed_as_stopped() -> None:
    session = create_tutorial()
    session.run("node1", f"mv {AGENT} /root/")
    session.settle()
    why = "Not installed: apache: No such file or directory"
    assert list_failures(session) == [f"httpd stop on node1 could not be executed ({why})"]
    session.run("node1", "crm resource cleanup httpd")
    session.settle()
    assert session.view("node1").resources["httpd"] == {"node2": "Started"}


def test_first_monitor_failure_increments_fail_count() -> None:
    session = create_unfenced_cluster(
        f"crm configure primitive d {DUMMY} timeout=20", "crm_resource -r d -p op_sleep -v 3"
    )
    session.settle()
    session.run("node1", 'cibadmin -M -o resources -X \'<op id="d-monitor-5s" timeout="1s"/>\'')
    session.wait(4)
    assert session.view("node1").failcounts == {"d": {"node1": 1}}


def test_cibadmin_error_names_request_and_prints_rejected_cib() -> None:
    session = create_tutorial()
    again = 'cibadmin -C -o constraints -X \'<rsc_location id="web_location" rsc="web" node="node2" score="1"/>\''
    assert session.run("node1", again).stderr == "Call cib_create failed: File exists\n"
    result = session.run("node1", "cibadmin -C -o resources -X '<bogus id=\"b\"/>'")
    assert result.stderr == "Call cib_create failed: Update does not conform to the configured schema\n"
    assert result.stdout.startswith("<cib ")
    assert '<bogus id="b"/>' in result.stdout


def test_cib_erase_rejoins_nodes_and_orphans_resources() -> None:
    session = create_tutorial()
    session.run("node1", "cibadmin -E --force")
    session.settle()
    shown = session.run("node1", "crm_mon -1r").stdout
    assert "  * 2 nodes configured\n  * 3 resource instances configured\n" in shown
    assert "  * vip\t(ocf:heartbeat:IPaddr2):\t ORPHANED Started node1\n" in shown
    assert "dc-version" in session.run("node1", "cibadmin -Q -o crm_config").stdout
    assert "cluster-name" not in session.run("node1", "cibadmin -Q -o crm_config").stdout


def test_simple_and_xml_status_start_with_pacemakerd_state() -> None:
    session = create_tutorial()
    first, line = session.run("node1", "crm_mon -s").stdout.splitlines()
    assert first.startswith("Status of pacemakerd: 'Pacemaker is running' (last updated ")
    assert line == "CLUSTER OK: 2 nodes online, 4 resource instances configured"
    shown = session.run("node1", "crm_mon -1 --output-as=xml").stdout.splitlines()
    assert shown[1].startswith('  <pacemakerd sys_from="pacemakerd" state="running" last_updated="')
    assert not any("fence_history" in line for line in shown)


def test_crm_node_prints_minus_one_for_large_node_id() -> None:
    session = create_tutorial()
    assert session.run("node1", "crm_node -i").stdout == "-1\n"
    result = session.run("node1", "crm_node --name-for-id=3232235722")
    assert (result.stderr, result.exit) == ("Node is not known to cluster\n", 68)


def test_operation_digests_match_real_cluster() -> None:
    session = create_unfenced_cluster(
        f"crm configure primitive d {DUMMY}", "crm configure primitive s ocf:pacemaker:Stateful"
    )
    session.run("node1", "rm -f /run/Dummy-d.state")
    session.settle()
    cib = session.cib("node1")
    assert cib is not None
    kept = {entry.id: entry.attributes for entry in cib.status.walk() if entry.tag == "lrm_rsc_op"}
    empty, timeout = "f2317cad3d54cec5d7d7aa7d0bf35cf8", "4811cef7f7f94e3a35a70be7916cb2fd"
    extra = ("op-digest", "op-force-restart", "op-restart-digest", "op-secure-params", "op-secure-digest")
    assert {id: [kept[id].get(name, "") for name in extra] for id in kept} == {
        "d_last_0": [empty, "  state  ", empty, "  passwd  ", empty],
        "d_monitor_5000": [timeout, "", "", "  passwd  ", timeout],
        "d_last_failure_0": [timeout, "", "", "", ""],
        "s_last_0": [empty, "  state  ", empty, "", ""],
    }


def test_ignored_monitor_failure_is_counted_but_start_failure_is_not() -> None:
    operations = "op start interval=0 on-fail=ignore op monitor interval=5s on-fail=ignore"
    session = create_unfenced_cluster(
        f"crm configure primitive d ocf:pacemaker:Dummy params fail_start_on=node1 {operations}",
        "crm configure location l d 10: node1",
    )
    assert (session.view("node1").failcounts, session.running()["d"]) == ({}, ["node1"])
    session.run("node1", "rm -f /run/Dummy-d.state")
    session.settle()
    assert session.view("node1").failcounts == {"d": {"node1": 1}}


def test_resource_with_pending_stop_has_no_role_in_step_json() -> None:
    slow = "ocf:pacemaker:Dummy params op_sleep=5 op start timeout=30 op stop timeout=30 op monitor interval=30"
    session = create_unfenced_cluster(f"crm configure primitive slow {slow}")
    session.settle()
    session.run("node1", "crm resource stop slow")
    session.wait(1)
    assert session.history[-1].to_json()["resources"] == {}
    assert "Stopping node1" in session.run("node1", "crm_mon -1").stdout


def test_process_name_is_truncated_to_15_characters() -> None:
    session = create_tutorial()
    assert session.run("node1", "ps -eo comm | grep contr").stdout == "pacemaker-contr\n"
    result = session.run("node1", "pgrep pacemaker-controld")
    assert result.exit == 1
    assert result.stderr.startswith("pgrep: pattern that searches for process name longer than 15 characters")


def test_unreachable_ping_target_delays_attribute_update() -> None:
    """Two of three real monitors took 8 s, of which the last 6 s were spent waiting for a reply."""
    session = create_tutorial()
    session.fault("unreachable", node="node1", host="192.168.0.1")
    session.settle()
    records = [record for step in session.history for record in step.records]
    lost = next(one for one in records if one.kind == "attribute" and one.details.get("value") == "0")
    fault = next(one for one in records if one.kind == "fault")
    phase = (lost.time - fault.time) / 1000 - 5 - 8
    assert 0 <= phase <= 12.5


@pytest.mark.slow
def test_dc_loses_resources_when_cib_manager_is_killed() -> None:
    """In both real runs, the peer started the resources before a probe found them still active on the old DC."""
    session = create_tutorial()
    session.run("node1", "kill -9 $(pidof pacemaker-based)")
    session.settle()
    records = [record for record in session.history[-1].records if record.kind in ("operation", "operation-begin")]
    done = [record.text for record in records]
    assert done.index("start of vip on node2 began") < done.index("probe of vip on node1: ok")
    assert session.running()["vip"] == ["node2"]


def test_new_dc_expects_node_lost_with_old_dc_to_be_down() -> None:
    """If the old DC and another node are lost together, the other node is recorded as expected to be down."""
    session = Session("two-servers", nodes=["node1", "node2", "node3"])
    session.run(
        "node1",
        "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc"
        " pcmk_host_map='node1:1;node2:2;node3:3' op monitor interval=60s",
    )
    session.settle()
    view = session.view("node3")
    assert view is not None
    old = view.dc
    other = next(name for name in session.nodes if name not in ("node3", old))
    assert old != "node3"
    for name in (old, other):
        session.fault("power-off", node=name)
    session.settle()
    cib = session.cib("node3")
    assert cib is not None
    states = {state.get("uname"): state.get("expected") for state in cib.status.all("node_state")}
    assert {"node3": "member", old: "member", other: "down"} == states


def test_failcount_set_without_cluster_reports_missing_resource() -> None:
    session = create_tutorial()
    session.run("node1", "systemctl stop pacemaker corosync")
    result = session.run("node1", "crm resource failcount vip set node1 2")
    assert result.stdout == "WARNING: resource.failcount: Resource vip not exists in this cluster\n"
    assert result.stderr.startswith("ERROR: running cibadmin -Ql -o resources: Could not connect to the CIB")
    assert result.exit == 0
