"""Tests for pcs commands that need simulated nodes rather than a CIB file."""

import pytest

from hasim import Session
from hasim.simulator.tools.completion import NodeCompletionSource, complete, get_help_at

pytestmark = pytest.mark.slow


@pytest.fixture
def tutorial() -> Session:
    return Session("tutorial")


def run_unchecked(session: Session, line: str, node: str = "node1") -> tuple[int, str]:
    """Return the exit status and combined output of a command."""
    done = session.run(node, line)
    return done.exit, done.stdout + done.stderr


def locate_resource(session: Session, resource: str) -> str:
    return run_unchecked(session, f"crm_resource --quiet --locate --resource {resource}")[1].split()[-1]


def test_ineffective_move_changes_nothing(tutorial: Session) -> None:
    """With infinite stickiness, pcs only simulates the move and leaves the cluster unchanged."""
    status, text = run_unchecked(tutorial, "pcs resource move web node2")
    assert (status, "Unable to move resource 'web' using a location constraint" in text) == (1, True)
    assert "cli-prefer" not in run_unchecked(tutorial, "cibadmin -Q -o constraints")[1]


def test_move_to_node_where_start_fails_leaves_constraint(tutorial: Session) -> None:
    run_unchecked(tutorial, "pcs resource defaults update resource-stickiness=100")
    run_unchecked(tutorial, "echo Nonsense on >> /etc/httpd/conf/httpd.conf", "node2")
    status, text = run_unchecked(tutorial, "pcs resource move web node2")
    assert (status, "has been created" in text, "has been removed" in text) == (1, True, False)
    assert "cli-prefer-web" in run_unchecked(tutorial, "cibadmin -Q -o constraints")[1]


def test_move_leaves_no_constraint(tutorial: Session) -> None:
    run_unchecked(tutorial, "pcs resource defaults update resource-stickiness=100")
    status, text = run_unchecked(tutorial, "pcs resource move web node2")
    assert (status, text.splitlines()[-1]) == (0, "resource 'web' is running on node 'node2'")
    assert "cli-prefer" not in run_unchecked(tutorial, "cibadmin -Q -o constraints")[1]
    assert locate_resource(tutorial, "httpd") == "node2"


def test_node_standby_moves_resources_and_can_be_reverted(tutorial: Session) -> None:
    assert run_unchecked(tutorial, "pcs node standby --wait")[0] == 0
    assert locate_resource(tutorial, "httpd") == "node2"
    assert " Standby: node1" in run_unchecked(tutorial, "pcs status nodes")[1]
    assert run_unchecked(tutorial, "pcs node unstandby") == (0, "")


def test_cluster_stop_and_start_apply_to_all_nodes(tutorial: Session) -> None:
    assert run_unchecked(tutorial, "pcs cluster stop --all")[0] == 0
    assert run_unchecked(tutorial, "pcs status")[0] == 1
    assert run_unchecked(tutorial, "pcs property set a=b") == (1, "Error: unable to get cib\n")
    assert run_unchecked(tutorial, "pcs cluster start --all") == (
        0,
        "node1: Starting Cluster...\nnode2: Starting Cluster...\n",
    )


@pytest.mark.parametrize("dialect", ["1.1", "2.1", "3.0"])
def test_resources_are_listed_in_every_dialect(dialect: str) -> None:
    status, text = run_unchecked(Session("tutorial", dialect=dialect), "pcs resource")
    assert (status, "Started node1" in text, "clone_ping" in text) == (0, True, True)


def test_stop_that_loses_quorum_requires_force() -> None:
    session = Session("two-servers", nodes=["node1", "node2", "node3"])
    assert run_unchecked(session, "pcs cluster stop node3")[0] == 0
    session.settle()
    status, text = run_unchecked(session, "pcs cluster stop")
    assert (status, text) == (
        1,
        "Error: Stopping the node will cause a loss of the quorum, use --force to override\n",
    )
    assert run_unchecked(session, "pcs cluster stop --force")[0] == 0


def test_cluster_setup_creates_cluster_after_destroy(tutorial: Session) -> None:
    run_unchecked(tutorial, "pcs cluster destroy --all")
    status, text = run_unchecked(tutorial, "pcs cluster setup lab node1 node2 --start")
    assert (status, "Cluster has been successfully set up." in text) == (0, True)
    tutorial.settle()
    status, text = run_unchecked(tutorial, "pcs status")
    assert "Cluster name: lab" in text
    assert "* Online: [ node1 node2 ]" in text


def test_running_resource_is_stopped_before_deletion(tutorial: Session) -> None:
    run_unchecked(tutorial, "pcs resource create d ocf:pacemaker:Dummy --wait")
    assert run_unchecked(tutorial, "pcs resource delete d") == (0, "Attempting to stop: d... Stopped\n")


def test_changes_can_be_staged_in_cib_file(tutorial: Session) -> None:
    lines = ["pcs cluster cib x.xml", "pcs -f x.xml resource disable web", "pcs cluster cib-push x.xml --config"]
    assert [run_unchecked(tutorial, line)[0] for line in lines] == [0, 0, 0]
    assert "web (disabled)" in run_unchecked(tutorial, "pcs resource")[1]


def test_unsupported_error_names_the_feature(tutorial: Session) -> None:
    assert run_unchecked(tutorial, "pcs status booth") == (3, "not simulated by hasim: pcs status booth\n")
    assert run_unchecked(tutorial, "pcs booth")[0] == 3


def test_trailing_help_is_equivalent_to_help_option(tutorial: Session) -> None:
    assert run_unchecked(tutorial, "pcs status help") == (0, run_unchecked(tutorial, "pcs status --help")[1])


def test_services_are_listed_as_agents(tutorial: Session) -> None:
    assert run_unchecked(tutorial, "pcs resource list httpd") == (0, "service:httpd\nsystemd:httpd\n")


def test_describe_shows_parameters_and_operations(tutorial: Session) -> None:
    status, text = run_unchecked(tutorial, "pcs resource describe ipaddr2")
    assert status == 0
    assert text.startswith("ocf:heartbeat:IPaddr2\n\nResource options:\n  ip (required) (unique): ")
    assert "  monitor:\n    interval=10s\n    timeout=20s\n" in text
    assert "descriptions and default values are not included" in text
    assert "pcmk_off_timeout" not in run_unchecked(tutorial, "pcs stonith describe fence_ipmilan")[1]
    assert "\n  pcmk_off_timeout\n" in run_unchecked(tutorial, "pcs stonith describe fence_ipmilan --full")[1]
    assert run_unchecked(tutorial, "pcs stonith describe fence_nothing")[0] == 1


def test_completion_and_help_use_command_definitions(tutorial: Session) -> None:
    scene = NodeCompletionSource(tutorial.world, "node1")
    for line, expected in [
        ("pcs resource mo", {"move", "move-with-constraint"}),
        ("pcs -f x.xml constraint loc", {"location"}),
        ("pcs resource move web --pro", {"--promoted"}),
        ("pcs resource move we", {"web", "web_location"}),
    ]:
        assert {completion.text for completion in complete(line, len(line), scene)[1]} == expected, line
    assert "move <resource id> [<node>]" in get_help_at("pcs resource move", 17, scene)


def test_safe_disable_fails_if_other_resources_are_affected(tutorial: Session) -> None:
    for name in ("a", "b"):
        run_unchecked(tutorial, f"pcs resource create {name} ocf:pacemaker:Dummy --wait")
    run_unchecked(tutorial, "pcs constraint order a then b")
    status, text = run_unchecked(tutorial, "pcs resource safe-disable a --brief")
    assert (status, text.splitlines()[0]) == (
        1,
        "Error: Disabling specified resource would have an effect on this resource: 'b'",
    )
    assert run_unchecked(tutorial, "pcs resource disable a --simulate --brief") == (0, "b\n")
    assert "disabled" not in run_unchecked(tutorial, "pcs resource")[1]
    assert run_unchecked(tutorial, "pcs resource safe-disable b") == (0, "")


def test_relocate_moves_to_preferred_nodes(tutorial: Session) -> None:
    for line in ("pcs resource defaults update resource-stickiness=50", "pcs constraint location web prefers node2=10"):
        assert run_unchecked(tutorial, line)[0] == 0
    assert "httpd prefers node2=INFINITY" in run_unchecked(tutorial, "pcs resource relocate dry-run")[1]
    assert locate_resource(tutorial, "httpd") == "node1"
    assert run_unchecked(tutorial, "pcs resource relocate run web")[0] == 0
    assert locate_resource(tutorial, "httpd") == "node2"
    assert "pcs-relocate" not in run_unchecked(tutorial, "cibadmin -Q -o constraints")[1]


def test_node_can_be_removed_and_added_while_stopped() -> None:
    session = Session("two-servers", nodes=["node1", "node2", "node3"])
    run_unchecked(session, "pcs cluster stop --all")
    assert run_unchecked(session, "pcs cluster node remove node3")[0] == 0
    run_unchecked(session, "pcs cluster start --all")
    session.settle()
    assert " Offline:\nPacemaker Remote" in run_unchecked(session, "pcs status nodes")[1]
    assert "node3" not in run_unchecked(session, "pcs status nodes")[1]
    run_unchecked(session, "pcs cluster stop --all")
    assert run_unchecked(session, "pcs cluster node add node3")[0] == 0
    run_unchecked(session, "pcs cluster start --all")
    session.settle()
    assert " Online: node1 node2 node3" in run_unchecked(session, "pcs status nodes")[1]


def test_node_can_be_removed_and_added_while_running() -> None:
    session = Session("two-servers", nodes=["node1", "node2", "node3"])
    assert run_unchecked(session, "pcs cluster node remove node3")[0] == 0
    session.settle()
    assert "node3" not in run_unchecked(session, "pcs status nodes both")[1]
    assert "2Node Quorate" in run_unchecked(session, "pcs quorum status", "node2")[1]
    assert run_unchecked(session, "pcs cluster node add node3 --start --wait")[0] == 0
    session.settle()
    assert " Online: node1 node2 node3" in run_unchecked(session, "pcs status nodes")[1]
    assert "Expected votes:   3" in run_unchecked(session, "pcs quorum status", "node2")[1]


def test_corosync_options_are_changed_on_all_nodes(tutorial: Session) -> None:
    run_unchecked(tutorial, "pcs cluster stop --all")
    assert run_unchecked(tutorial, "pcs cluster config update totem token=5000")[0] == 0
    for node in ("node1", "node2"):
        assert "token: 5000" in run_unchecked(tutorial, "pcs cluster config", node)[1]
    assert run_unchecked(tutorial, "pcs status nodes both")[0] == 1


def test_link_can_be_added_updated_and_removed() -> None:
    session = Session("two-servers")
    for line in ("pcs cluster destroy --all", "pcs cluster setup lab node1 node2"):
        assert run_unchecked(session, line)[0] == 0
    assert run_unchecked(session, "pcs cluster link add node1=10.0.0.1 node2=10.0.0.2 options link_priority=5")[0] == 0
    assert "Link 1 address: 10.0.0.2" in run_unchecked(session, "pcs cluster config", "node2")[1]
    assert run_unchecked(session, "pcs cluster link update 1 node2=10.0.0.9 options link_priority=")[0] == 0
    assert "ring1_addr: 10.0.0.9" in run_unchecked(session, "cat /etc/corosync/corosync.conf")[1]
    assert run_unchecked(session, "pcs cluster link remove 1")[0] == 0
    assert "Link 1" not in run_unchecked(session, "pcs cluster config")[1]
    assert "less than allowed" in run_unchecked(session, "pcs cluster link remove 0")[1]
