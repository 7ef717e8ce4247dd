"""Tests for pcs 0.9 (dialect 1.1), pcs 0.12 (dialect 3.0), and late 0.11 syntax (dialect 2.1).

The expected output for 0.12 comes from pcs 0.12.0. For 0.9, it follows published sessions on CentOS 7.
"""

from functools import cache
from textwrap import dedent

import pytest

from hasim import Session
from hasim.core.cib import Cib
from hasim.importers.config import parse_config
from hasim.simulator.tools.completion import NodeCompletionSource, complete
from hasim.simulator.tools.equivalents import is_equivalent_config
from tests.support.commands import run_until_settled

DUMMY, STATEFUL = "ocf:pacemaker:Dummy --no-default-ops", "ocf:pacemaker:Stateful --no-default-ops"
COMMON = (
    "pcs property set stonith-enabled=false",
    f"pcs resource create app {DUMMY} fake=1 --group site",
    f"pcs resource create solo {DUMMY}",
    "pcs constraint location solo prefers node2=50",
)
SCRIPTS = {
    "1.1": (
        *COMMON,
        f"pcs resource create db {STATEFUL} --master notify=true",
        "pcs constraint colocation add site db-master INFINITY with-rsc-role=Master",
        "pcs constraint order promote db-master then site",
        "pcs resource defaults resource-stickiness=10",
    ),
    "2.1": (*COMMON, f"pcs resource create db {STATEFUL} promotable meta notify=true --future"),
    "3.0": (
        *COMMON,
        f"pcs resource create db {STATEFUL} promotable meta notify=true --future",
        "pcs constraint colocation add site with Promoted db-clone score=100",
        "pcs constraint order promote db-clone then site kind=Optional",
        "pcs constraint location site rule score=-INFINITY 'defined x and x eq \"a b\"'",
        "pcs resource defaults update resource-stickiness=10",
    ),
}


@cache
def _build_cluster(dialect: str) -> Session:
    session = Session("two-servers", dialect=dialect)
    for line in SCRIPTS[dialect]:
        run_until_settled(session, line)
    return session


def fork(dialect: str) -> Session:
    return _build_cluster(dialect).fork()


@pytest.mark.slow
@pytest.mark.parametrize(("dialect", "version"), [("1.1", "0.9.168"), ("2.1", "0.11.5"), ("3.0", "0.12.0")])
def test_version_depends_on_dialect(dialect: str, version: str) -> None:
    assert run_until_settled(fork(dialect), "pcs --version") == f"{version}\n"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dialect", "line", "message"),
    [
        ("1.1", "host auth node1", "which uses: pcs cluster auth"),
        ("1.1", "cluster setup lab node1 node2", "A cluster name (--name <name>) is required"),
        ("1.1", "resource config", "which uses: pcs resource show --full"),
        ("1.1", "resource promotable solo", "which uses: pcs resource master"),
        ("1.1", "resource clone solo copies", "missing value of 'copies' option"),
        ("1.1", "resource cleanup solo node=node1", "--node <node>"),
        ("1.1", "resource defaults update a=1", "missing value of 'update' option"),
        ("1.1", "constraint colocation add solo with Promoted db-master", "the roles Master and Slave"),
        ("1.1", "constraint order db then solo", "db is a master/slave resource"),
        ("1.1", "property set stonith=false", "unknown cluster property: 'stonith'"),
        ("1.1", "tag create t solo", "Usage: pcs [-f file]"),
        ("2.1", "cluster standby node1", "which uses: pcs node standby"),
        ("2.1", "cluster auth node1 node2", "which uses: pcs host auth"),
        ("2.1", "cluster setup --name lab node1 node2", "which uses: pcs cluster setup <cluster name>"),
        ("2.1", "constraint colocation add solo site INFINITY", "add <resource> with <resource>"),
        ("3.0", "property list", "has been replaced with 'pcs property config'"),
        ("3.0", "constraint order show", "has been replaced with 'pcs constraint order config'"),
        ("3.0", "resource op defaults timeout=5", "has been replaced with 'pcs resource op defaults update'"),
        ("3.0", "resource ban db-clone node1 --master", "which uses: pcs resource ban ... --promoted"),
        ("3.0", "constraint colocation add solo with master db-clone", "invalid role value 'master'"),
        ("3.0", "stonith disable solo", "This command does not accept resources."),
        ("3.0", "stonith confirm node2", "use --yes to override"),
        ("3.0", "resource delete solo nothing", "Unable to find resource: 'nothing'"),
    ],
)
def test_syntax_of_other_releases_fails(dialect: str, line: str, message: str) -> None:
    session = fork(dialect)
    before = run_until_settled(session, "cibadmin -Q -o configuration")
    result = session.run("node1", f"pcs {line}")
    assert (result.exit, message in result.stderr) == (1, True), result.stderr
    assert run_until_settled(session, "cibadmin -Q -o configuration") == before


@pytest.mark.parametrize(
    ("dialect", "line", "expected"),
    [
        (
            "1.1",
            "resource show db-master",
            """\
             Master: db-master
              Meta Attrs: notify=true
              Resource: db (class=ocf provider=pacemaker type=Stateful)
               Operations: monitor interval=10s role=Master timeout=20s (db-monitor-interval-10s)
                           monitor interval=11s role=Slave timeout=20s (db-monitor-interval-11s)
            """,
        ),
        (
            "1.1",
            "constraint",
            """\
            Location Constraints:
              Resource: solo
                Enabled on: node2 (score:50)
            Ordering Constraints:
              promote db-master then start site (kind:Mandatory)
            Colocation Constraints:
              site with db-master (score:INFINITY) (with-rsc-role:Master)
            Ticket Constraints:
            """,
        ),
        ("1.1", "resource defaults", "resource-stickiness=10\n"),
        ("1.1", "resource failcount show solo node1", "No failcounts for resource 'solo' on node 'node1'\n"),
        ("1.1", "property show stonith-enabled", "Cluster Properties:\n stonith-enabled: false\n"),
        (
            "3.0",
            "constraint",
            """\
            Location Constraints:
              resource 'solo' prefers node 'node2' with score 50
              resource 'site'
                Rules:
                  Rule: boolean-op=and score=-INFINITY
                    Expression: defined x
                    Expression: x eq "a b"
            Colocation Constraints:
              Started resource 'site' with Promoted resource 'db-clone'
                score=100
            Order Constraints:
              promote resource 'db-clone' then start resource 'site'
                kind=Optional
            """,
        ),
        (
            "3.0",
            "resource config solo",
            """\
            Resource: solo (class=ocf provider=pacemaker type=Dummy)
              Operations:
                monitor: solo-monitor-interval-10s
                  interval=10s timeout=20s
            """,
        ),
        (
            "3.0",
            "property config stonith-enabled",
            "Cluster Properties: cib-bootstrap-options\n  stonith-enabled=false\n",
        ),
        ("3.0", "constraint ticket", ""),
    ],
)
def test_output_format_matches_release(dialect: str, line: str, expected: str) -> None:
    assert dedent(run_until_settled(fork(dialect), f"pcs {line}")) == dedent(expected)


def _import(text: str) -> Cib:
    """Import a configuration and convert legacy role names."""
    return Cib.parse(parse_config(text).cib.text().replace('"Master"', '"Promoted"').replace('"Slave"', '"Unpromoted"'))


@pytest.mark.slow
@pytest.mark.parametrize("dialect", SCRIPTS)
def test_pcs_config_output_and_script_import_to_same_cib(dialect: str) -> None:
    shown = _import(run_until_settled(fork(dialect), "pcs config"))
    typed = _import("\n".join(SCRIPTS[dialect]))
    assert len(shown.constraints.children) == sum("constraint" in line for line in SCRIPTS[dialect])
    for section in (shown.resources, shown.constraints):
        by_id = {element.id: element for element in section.children}
        ordered = section.with_children(by_id[element.id] for element in typed.section(section.tag).children)
        assert is_equivalent_config(typed.with_section(ordered), typed)


@pytest.mark.slow
def test_setup_in_0_9_writes_corosync_2_config() -> None:
    session = fork("1.1")
    assert session.run("node1", "pcs cluster setup --name lab node1 node2").exit == 1
    output = run_until_settled(
        session, "pcs cluster setup --force --start --enable --name lab node1 node2 --token 3000"
    )
    assert "node2: Starting Cluster (pacemaker)...\nnode1: Cluster Enabled\n" in output
    conf = run_until_settled(session, "pcs cluster corosync node2")
    assert "cluster_name: lab\n    secauth: off\n    transport: udpu\n    token: 3000\n" in conf
    assert "ring0_addr: node2\n        nodeid: 2\n" in conf
    assert "Online: [ node1 node2 ]" in run_until_settled(session, "pcs status")
    run_until_settled(session, "pcs cluster node remove node2 --force")
    assert "node2" not in run_until_settled(session, "pcs cluster corosync")
    run_until_settled(session, "pcs cluster node add node2 --start")
    assert "Online: [ node1 node2 ]" in run_until_settled(session, "pcs status")


@pytest.mark.slow
def test_prebuilt_el7_cluster_can_be_managed_with_pcs() -> None:
    session = Session("two-servers", os="el7")
    assert run_until_settled(session, "pcs cluster stop --all").endswith("node2: Stopping Cluster (corosync)...\n")
    run_until_settled(session, "pcs cluster start --all")
    assert "Online: [ node1 node2 ]" in run_until_settled(session, "pcs status")


def test_setup_in_0_9_supports_two_rings() -> None:
    line = "pcs cluster setup --local --corosync_conf c --name lab a,a2 b,b2 && cat c"
    conf = run_until_settled(fork("1.1"), line)
    assert "rrp_mode: passive" in conf
    assert "ring0_addr: b\n        ring1_addr: b2\n" in conf


@pytest.mark.slow
def test_move_in_0_9_leaves_constraint() -> None:
    session = fork("1.1")
    run_until_settled(session, "pcs resource move db-master node2 --master")
    assert session.running()["app"] == ["node2"]
    assert "Enabled on: node2 (score:INFINITY) (role: Master)" in run_until_settled(session, "pcs constraint location")
    run_until_settled(session, "pcs cluster standby node2")
    assert session.running()["app"] == ["node1"]


@pytest.mark.slow
def test_master_in_0_9_takes_id_as_first_argument() -> None:
    session = fork("1.1")
    run_until_settled(session, f"pcs resource create copy {STATEFUL} && pcs resource master copies copy master-max=1")
    assert " Master/Slave Set: copies [copy]\n     Masters: [" in run_until_settled(session, "pcs resource show")


@pytest.mark.slow
@pytest.mark.parametrize(("stickiness", "node"), [("0", "node2"), ("100", "node1")])
def test_default_resource_stickiness_prevents_failback_in_1_1(stickiness: str, node: str) -> None:
    session = fork("1.1")
    run_until_settled(session, "pcs resource defaults resource-stickiness=")
    assert session.run("node1", f"pcs property set default-resource-stickiness={stickiness}").stderr == ""
    run_until_settled(session, "pcs cluster standby node2")
    run_until_settled(session, "pcs cluster unstandby node2")
    assert session.running()["solo"] == [node]


@pytest.mark.slow
def test_remedy_uses_0_9_syntax() -> None:
    session = fork("1.1")
    run_until_settled(session, "pcs resource meta solo migration-threshold=1 && crm_resource --fail -r solo -N node2")
    assert any("pcs resource cleanup solo --node node2" in remedy.pcs for remedy in session.remedies("solo", "node2"))


@pytest.mark.parametrize("dialect", ["2.1", "3.0"])
@pytest.mark.parametrize(
    ("query", "status", "output"),
    [
        ("solo is-state started on-node node2", 0, "True\n"),
        ("solo is-state started on-node node1", 2, "False\n"),
        ("db-clone is-state promoted", 0, "True\n"),
        ("db-clone is-state promoted instances all --quiet", 2, ""),
        ("site is-state stopped members none", 0, "True\n"),
        ("db-clone get-type", 0, "clone promotable\n"),
        ("app is-in-group", 0, "True\nsite\n"),
        ("db get-nodes", 0, "node1\nnode2\n"),
        ("nothing exists", 2, "False\n"),
        ("nothing is-state started", 1, ""),
    ],
)
def test_status_query_reports_resource_state(dialect: str, query: str, status: int, output: str) -> None:
    result = fork(dialect).run("node1", f"pcs status query resource {query}")
    assert (result.exit, result.stdout) == (status, output)


@pytest.mark.slow
@pytest.mark.parametrize("dialect", ["2.1", "3.0"])
def test_several_resources_are_stopped_and_deleted(dialect: str) -> None:
    session = fork(dialect)
    run_until_settled(session, "pcs constraint order set solo db-clone && pcs tag create both solo app")
    result = session.run("node1", "pcs resource delete solo db")
    assert (result.exit, "  Clone: 'db-clone'\n" in result.stderr) == (0, True)
    assert list(session.running()) == ["app"]
    assert "ORPHANED" not in run_until_settled(session, "pcs status")


@pytest.mark.parametrize("dialect", ["2.1", "3.0"])
def test_create_with_future_option_adds_resource_to_group(dialect: str) -> None:
    session = fork(dialect)
    run_until_settled(session, f"pcs resource create first {DUMMY} group site before app --future")
    assert run_until_settled(session, "pcs resource group list") == "site: first app\n"


def test_master_option_is_deprecated_in_0_11() -> None:
    result = fork("2.1").run("node1", "pcs resource ban db-clone node1 --master")
    assert (result.exit, result.stderr.startswith("Deprecation Warning: Option '--master'")) == (0, True)


@pytest.mark.parametrize(("dialect", "expected"), [("1.1", ["manage", "master"]), ("3.0", ["manage"])])
def test_completion_depends_on_release(dialect: str, expected: list[str]) -> None:
    line = "pcs resource ma"
    found = complete(line, len(line), NodeCompletionSource(fork(dialect).world, "node1"))
    assert [completion.text for completion in found[1]] == expected
