"""Tests of how events are divided into episodes, and of the triggers that each outcome gets."""

import pytest

from hasim import Cluster, Session
from hasim.replay.history.episodes import list_episodes

pytestmark = pytest.mark.slow


def find_triggers(session: Session, resource: str) -> tuple[str, list[str]]:
    """Return the kind of a resource's last outcome, and the kinds of its triggers."""
    pairs = [(episode, outcome) for episode in session.replay.timeline().episodes for outcome in episode.outcomes]
    episode, outcome = [pair for pair in pairs if pair[1].resource == resource][-1]
    return outcome.kind, [trigger.kind for trigger in episode.find_triggers(outcome)]


def create_cluster(**settings: object) -> Cluster:
    cluster = Cluster(["ash", "elm", "fir"], **settings)
    cluster.add_resource("web", preferred_node="ash")
    return cluster


def test_old_failure_is_not_the_trigger_of_a_later_move() -> None:
    cluster = create_cluster(stickiness=200)
    cluster.kill("web")
    cluster.power("ash", on=False)
    cluster.power("ash", on=True)
    assert find_triggers(cluster, "web") == ("started", ["fault.power-off"])


def test_failure_is_traced_to_its_kill_past_an_unrelated_action() -> None:
    cluster = create_cluster(monitor_interval=60)
    cluster.kill("web", settle=False)
    cluster.standby("fir", settle=False)
    cluster.wait(120)
    assert find_triggers(cluster, "web") == ("restarted", ["killed.resource"])


def test_overlapping_faults_make_one_episode() -> None:
    cluster = create_cluster(no_quorum_policy="ignore")
    cluster.power("ash", on=False, settle=False)
    cluster.power("elm", on=False)
    (episode,) = cluster.replay.timeline().episodes
    assert [trigger.nodes for trigger in episode.triggers] == [("ash",), ("elm",)]


def test_unnoticed_fault_is_an_episode_without_a_reaction() -> None:
    session = Session("tutorial")
    session.run("node1", "crm -w configure property maintenance-mode=true")
    session.wait(60)
    session.kill("httpd")
    episode = session.replay.timeline().episodes[-1]
    assert ([trigger.kind for trigger in episode.triggers], episode.has_reacted) == (["killed"], False)


def test_expiry_is_the_trigger_of_a_return() -> None:
    cluster = create_cluster(migration_threshold=1, failure_timeout=120)
    cluster.kill("web")
    cluster.wait(1000)
    assert find_triggers(cluster, "web") == ("moved", ["expired"])


def test_changed_parameter_is_not_taken_for_an_expiry() -> None:
    session = Session("tutorial")
    for path in ("/etc/httpd/conf/typo.conf", "/etc/httpd/conf/httpd.conf"):
        session.run("node1", f"crm resource param httpd set configfile {path}")
        session.settle()
    assert find_triggers(session, "httpd")[1] == ["resource.set"]


def test_reverted_change_is_not_blamed_on_another_one_in_the_same_line() -> None:
    session = Session("tutorial")
    session.run("node1", "crm -w node standby node1; crm node online node1; crm configure property batch-limit=5")
    session.settle()
    assert "node.standby.on" in find_triggers(session, "httpd")[1]


def test_command_without_a_known_effect_leaves_the_detection_as_the_trigger() -> None:
    cluster = create_cluster()
    cluster.run("ash", "iptables -A INPUT -j DROP; iptables -A OUTPUT -j DROP")
    cluster.settle()
    assert find_triggers(cluster, "web")[1] == ["contact_lost"]


def test_join_is_not_attributed_to_an_old_trigger() -> None:
    cluster = create_cluster()
    cluster.run("fir", "iptables -A INPUT -j DROP; iptables -A OUTPUT -j DROP")
    cluster.power("elm", on=False)
    cluster.power("elm", on=True)
    cluster.run("fir", "iptables -F")
    cluster.settle()
    assert [trigger.kind for trigger in cluster.replay.timeline().episodes[-1].triggers] == ["command"]


def test_extended_episodes_equal_those_of_a_reloaded_session() -> None:
    cluster = create_cluster(migration_threshold=2)
    calls = [
        lambda: cluster.kill("web", settle=False),
        lambda: cluster.wait(30),
        lambda: cluster.partition(["ash"]),
        cluster.heal,
        cluster.undo,
        lambda: cluster.standby("elm"),
    ]
    for call in calls:
        call()
        cluster.replay.timeline()
    copies = cluster, Session.loads(cluster.dumps())
    first, second = (
        [(each.start, each.triggers, len(each.records)) for each in c.replay.timeline().episodes] for c in copies
    )
    assert first == second
    assert list_episodes(cluster.world, ()) == ()
