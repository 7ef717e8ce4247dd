"""Tests that the locations in each caption match its frame. `animate` checks the headline."""

import re
from collections.abc import Iterator
from typing import Final

import pytest

from hasim.analysis.faults import Disturbance, build_inputs, iter_admin_actions, iter_major_faults, iter_minor_faults
from hasim.i18n import get_template
from hasim.session import Session
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.views.animation import ClusterAnimation
from hasim.views.cluster import ClusterView
from tests.support.input_strategies import Data, start_session
from tests.views.animation.helpers import animate, run_and_settle

pytestmark = pytest.mark.slow

LOCATION_KEYS: Final = ("also_started", "started", "restarted", "failed_over", "moved")
LATER: Final = re.compile(r"^[\d.]+ (?:s|min|h|d) later: ")
STOP: Final = "systemctl stop pacemaker corosync"


def _pattern(template: str) -> re.Pattern[str]:
    parts = re.split(r"\{(\w+)\}", template.rstrip("."))
    return re.compile("".join(f"(?P<{p}>.+)" if n % 2 else re.escape(p) for n, p in enumerate(parts)), re.IGNORECASE)


PATTERNS: Final = {key: _pattern(get_template(f"caption.{key}", "en")) for key in LOCATION_KEYS}


def _split_names(words: str) -> set[str]:
    return set(re.split(r", and |, | and ", words))


def parse_claims(text: str) -> Iterator[tuple[str, str, set[str]]]:
    """Parse an English caption, and yield the resource, message key, and nodes of each statement."""
    for clause in re.split(r"\. |\.$", LATER.sub("", text)):
        matches = ((key, match) for key, pattern in PATTERNS.items() if (match := pattern.fullmatch(clause)))
        key, match = next(matches, ("", None))
        if match is not None and not re.search(r" (was|were) |\d resources|(\d|multiple) nodes", clause):
            for name in _split_names(match["what"]):
                yield name, key, _split_names(match["node"])


def _locate_resources(view: ClusterView) -> dict[str, set[str]]:
    locations: dict[str, set[str]] = {}
    for instance in view.instances:
        if instance.state != "dead":
            locations.setdefault(instance.resource.id, set()).add(instance.node.name)
    return locations


def check_claims(animation: ClusterAnimation) -> None:
    """Assert that the resource locations in each caption match its frame."""
    for frame in animation.frames:
        locations = _locate_resources(frame.view)
        for name, key, nodes in parse_claims(frame.text):
            actual = locations.get(name, set())
            assert nodes <= actual, frame.text
            assert key != "also_started" or len(actual) > 1, frame.text


def _events(session: Session) -> list[Disturbance]:
    world = session.world
    return [*iter_major_faults(world), *iter_minor_faults(world), *iter_admin_actions(world, [*find_running(world)])]


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", ["tutorial 2.1", "four 2.1", "rich 2.1", "fenced 2.1"])
def test_captions_are_accurate_after_every_fault(name: str) -> None:
    origin = start_session(name)
    origin.settle()
    kinds = set()
    for event in _events(origin):
        session = origin.fork("")
        done = build_inputs(session.world, event)
        if done:
            check_claims(animate(session, *done, {"settle": True}))
            if event.kind in kinds:
                continue
            kinds.add(event.kind)
            check_claims(animate(session, *(data for node in session.nodes for data in run_and_settle(STOP, node))))


def _create_three_nodes() -> Session:
    configured = """
property stonith-enabled=false
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location db-on-3 db 100: node3
"""
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configured)
    session.settle()
    return session


def test_resource_that_moves_and_then_stops_is_reported_as_stopped() -> None:
    session = Session("tutorial")
    animation = animate(session, *({"at": node, "run": STOP} for node in session.nodes))
    assert animation.summary.endswith("vip and httpd are stopped (the website is down).")


def test_single_instance_is_not_reported_as_duplicate() -> None:
    session = _create_three_nodes()
    animation = animate(session, {"fault": "unplug", "node": "node3"}, {"settle": True})
    assert animation.frames[-1].text.startswith("db failed over to node1.")
    assert not [frame for frame in animation.frames if "also started" in frame.text]


def test_resource_stays_visible_after_cluster_services_stop() -> None:
    session = Session("tutorial")
    animate(session, *run_and_settle("crm configure property maintenance-mode=true"))
    animation = animate(session, *({"at": node, "run": STOP} for node in session.nodes))
    assert _locate_resources(animation.frames[-1].view)["httpd"] == {"node1"}
    assert animation.summary == "Pacemaker was stopped on node1 and node2."


def test_restarted_daemon_is_not_reported_as_stopped() -> None:
    session = Session("tutorial")
    done: Data = {"at": "node2", "run": "kill -9 $(pidof pacemakerd)"}
    assert "stopped" not in animate(session, done, {"settle": True}).summary


def test_caption_reports_start_on_multiple_nodes() -> None:
    session = start_session("rich 2.1")
    animation = animate(session, *run_and_settle("kill -9 $(pidof pacemaker-based)"))
    assert "started on multiple nodes" in " ".join(frame.text for frame in animation.frames)


def test_return_after_a_failover_is_not_called_a_failover() -> None:
    lines = ["crm configure rsc_defaults resource-stickiness=100", "crm resource move web node2"]
    lines += [*["pkill -9 httpd"] * 3, "crm resource cleanup web"]
    inputs = [item for line in lines for item in ({"at": "node2", "run": line}, {"settle": True})]
    assert "vip and httpd moved to node2" in animate(Session("tutorial"), *inputs).summary


@pytest.mark.parametrize("line", ["corosync-cmapctl -s quorum.cancel_wait_for_all u8 1", "corosync-quorumtool -e 1"])
def test_forced_quorum_is_the_cause_of_what_follows(line: str) -> None:
    session = start_alone()
    assert animate(session, *run_and_settle(line)).summary.startswith("node1 gained quorum. vip and httpd started")


def test_attribute_of_a_starting_agent_is_not_a_cause() -> None:
    session = start_alone()
    session.apply({"at": "node1", "run": "corosync-cmapctl -s quorum.cancel_wait_for_all u8 1"})
    assert animate(session, {"settle": True}).summary.startswith("vip and httpd started")


def start_alone() -> Session:
    """Return a cluster in which node1 waits for node2, which is off."""
    session = Session("tutorial")
    session.run("node1", "sed -i 's/^quorum {/quorum {\\n two_node: 1/' /etc/corosync/corosync.conf")
    session.run("node1", "crm configure property no-quorum-policy=stop startup-fencing=false")
    session.power("node2", on=False)
    session.run("node1", "systemctl restart corosync pacemaker")
    session.settle()
    return session


def test_refresh_is_not_called_a_cleanup() -> None:
    summary = animate(Session("tutorial"), *run_and_settle("crm resource refresh httpd")).summary
    assert "history of" in summary
    assert "cleaned" not in summary


def test_change_of_viewpoint_is_not_a_configuration_change() -> None:
    session = Session("tutorial")
    session.fault("cut", between=["node1", "node2"])
    session.settle()
    session.run("node2", "crm configure property batch-limit=5")
    session.settle()
    frames = animate(session, {"at": "node1", "run": "systemctl stop pacemaker"}).frames
    assert [event.text for frame in frames for event in frame.events if "batch-limit" in event.text] == []


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("pkill -9 httpd; sleep 30; crm node standby node2", "httpd は node1 で稼働中です。"),
        ("crm resource stop httpd; sleep 20; crm node standby node2", "httpd は停止したままです（サービス停止中）。"),
    ],
)
def test_result_of_an_earlier_episode_is_a_state_in_japanese(line: str, expected: str) -> None:
    assert expected in animate(Session("tutorial"), *run_and_settle(line), lang="ja").summary


def test_reaction_in_progress_is_not_credited_to_a_later_input() -> None:
    session = Session("tutorial")
    animate(session, {"fault": "power-off", "node": "node1"}, {"wait": 0.5})
    summary = animate(session, *run_and_settle("crm_attribute -n batch-limit -v 5", "node2")).summary
    assert "vip and httpd are running on node2" in summary


def test_resource_on_a_new_node_has_not_restarted() -> None:
    session = start_session("tutorial 2.1")
    session.settle()
    summary = animate(session, *run_and_settle("ip link set ens33 down", "node2")).summary
    assert "restarted" not in summary


def test_late_effect_of_a_lost_gateway_is_not_blamed_on_a_recovered_failure() -> None:
    session = start_session("four 2.1")
    session.settle()
    animate(session, {"fault": "host-down", "host": "192.168.0.1"}, {"wait": 2.5})
    summary = animate(session, *run_and_settle("pkill -9 httpd")).summary
    assert summary.startswith("default_ping_set")
    assert "website" not in animate(session, *run_and_settle("kill -9 $(pidof pacemaker-based)", "node2")).summary


@pytest.mark.parametrize(
    ("line", "is_by_hand"),
    [
        ("pcs node standby node1 --wait", False),
        ("crm -w resource stop web", False),
        ("crm -w resource stop web; crm configure delete web", False),
        ("systemctl stop httpd", True),
    ],
)
def test_stop_of_a_unit_by_the_cluster_is_not_told_as_the_users_action(line: str, is_by_hand: bool) -> None:
    session = Session("two-servers")
    for command in ("property stonith-enabled=false", "primitive web systemd:httpd op monitor interval=10"):
        session.run("node1", f"crm configure {command}")
    session.settle()
    assert session.running() == {"web": ["node1"]}
    summary = animate(session, *run_and_settle(line)).summary
    assert session.running().get("web") != ["node1"] or is_by_hand
    assert ("httpd service was stopped" in summary) == is_by_hand


@pytest.mark.parametrize(
    ("line", "is_replaced"),
    [("crm configure monitor httpd 7s", False), ("pcs resource update httpd op monitor interval=7s", True)],
)
def test_second_monitor_is_not_told_as_a_changed_interval(line: str, is_replaced: bool) -> None:
    summary = animate(Session("tutorial"), *run_and_settle(line)).summary
    assert ("interval of httpd was set" in summary) == is_replaced
