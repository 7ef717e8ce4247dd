"""Lesson 15: three incidents."""

from typing import Final

from hasim.cluster.status.viewpoint import find_viewpoint
from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.tutorial_inputs import NODES, kill_httpd
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

SITE_UP: Final = TaskGoal(
    Message("all resources of the website are running on one node"),
    lambda s: bool(predicates.get_site_node(s)),
)
NO_FAILURES: Final = TaskGoal(Message("all fail counts are cleared"), lambda s: not predicates.get_view(s).failcounts)


def fails_over_and_back(session: Session) -> bool:
    """Return whether the site fails over in both directions after three httpd crashes."""
    first = predicates.get_site_node(session)
    if not first:
        return False
    failed_over = simulate(session, *kill_httpd(first, 3))
    peer = predicates.get_site_node(failed_over)
    cleaned = (
        simulate(failed_over, {"at": peer, "run": "crm resource cleanup web"}, *kill_httpd(peer, 3))
        if peer in NODES
        else failed_over
    )
    return {first, peer} == set(NODES) and predicates.get_site_node(cleaned) == first


def has_node_ban(session: Session) -> bool:
    """Return whether a location constraint still bans the site from a named node."""
    constraints = predicates.list_constraints(session, "rsc_location", "web")
    return any(constraint.get("node") and constraint.get("score") == "-INFINITY" for constraint in constraints)


NO_FAILOVER: Final = TaskExercise(
    name="incidents/no-failover",
    title=Message("Incident 1"),
    text=Message(
        "Restore the website, and make sure that it can fail over from **either** node. **Check** tests "
        "this on a copy of the cluster by killing httpd three times on each node."
    ),
    setup=ExerciseSetup(
        inputs=(
            {"at": "node2", "run": "crm configure location kernel-update web -inf: node2"},
            {"settle": True},
            *kill_httpd("node1", 3),
        )
    ),
    goals=(
        SITE_UP,
        NO_FAILURES,
        TaskGoal(
            Message("the website can fail over from either node"),
            fails_over_and_back,
        ),
    ),
    misconceptions=(
        Misconception(
            "moved-on-top",
            lambda s: bool(predicates.list_cli_constraints(s)),
            Message(
                "Your command added another location constraint. Remove it, and then look for an older constraint "
                "that applies to node2."
            ),
        ),
        Misconception(
            "cleaned-the-symptom",
            lambda s: has_node_ban(s) and predicates.get_location(s, "httpd") == "node1",
            Message(
                "The website is running on node1 again, but it still cannot fail over. Find out why it did not "
                "move to node2 last night."
            ),
        ),
        Misconception(
            "nowhere-to-go",
            lambda s: has_node_ban(s) and not predicates.list_locations(s, "httpd"),
            Message(
                "httpd is stopped even though node2 is healthy. Check each node separately, because the reason "
                "that httpd cannot run is different on each one."
            ),
        ),
        Misconception(
            "up-but-scarred",
            lambda s: not has_node_ban(s) and bool(predicates.get_view(s).failcounts),
            Message(
                "The website is running and the ban is gone, but one node still has a fail count. Compare it with "
                "the migration threshold."
            ),
        ),
    ),
)

BREAK_HTTPD: Final = "echo 'VirtualHostt *:80' > /etc/httpd/conf.d/shop.conf"


def simulate_cleanup(session: Session) -> Session:
    """Return a fork in which the site's failures have been cleaned up."""
    viewpoint = find_viewpoint(session.world)
    return simulate(
        session, {"at": viewpoint.node if viewpoint else session.nodes[0], "run": "crm resource cleanup web"}
    )


HALF_ALIVE: Final = TaskExercise(
    name="incidents/half-alive",
    title=Message("Incident 2"),
    text=Message(
        "Restore the website, and make sure that it survives the failure of either node. **Check** tests "
        "this on a copy of the cluster."
    ),
    setup=ExerciseSetup(
        inputs=(
            {"at": "node2", "run": "crm node standby node1"},
            {"settle": True},
            *({"at": node, "run": BREAK_HTTPD} for node in NODES),
            *kill_httpd("node2"),
        )
    ),
    goals=(
        SITE_UP,
        NO_FAILURES,
        TaskGoal(
            Message("both nodes are online and can run resources"),
            predicates.are_all_online,
        ),
        TaskGoal(
            Message("the website survives the failure of either node"),
            predicates.survives_node_loss,
        ),
    ),
    misconceptions=(
        Misconception(
            "cleanup-repairs-nothing",
            lambda s: (
                not predicates.list_locations(s, "httpd")
                and any(predicates.get_fail_count(s, "httpd", node) for node in NODES)
            ),
            Message(
                "httpd fails to start, and a cleanup alone does not fix that. Test its configuration with httpd -t."
            ),
        ),
        Misconception(
            "one-leg",
            lambda s: (
                len(predicates.list_locations(s, "httpd")) == 1
                and any(predicates.get_node_state(s, node) == "standby" for node in NODES)
            ),
            Message(
                "The website is running, but it has no node to fail over to. One of the changes in the change log "
                "was never finished."
            ),
        ),
        Misconception(
            "repaired-not-told",
            lambda s: (
                any(predicates.get_fail_count(s, "httpd", node) for node in NODES)
                and predicates.survives_node_loss(simulate_cleanup(s))
            ),
            Message(
                "You have fixed the cause on both nodes, but a failed start is still recorded. The cluster does "
                "not try to start httpd on the affected node until you clean up the failure."
            ),
        ),
        Misconception(
            "the-other-node-too",
            lambda s: len(predicates.list_locations(s, "httpd")) == 1 and not predicates.survives_node_loss(s),
            Message(
                "httpd is running, but it could not start on the other node. The faulty change was made on both "
                "nodes, so fix it on both."
            ),
        ),
    ),
)

NETWORK: Final = TaskExercise(
    name="incidents/network-is-fine",
    title=Message("Incident 3"),
    text=Message(
        "Restore the website. It must still move away from a node that cannot reach the gateway. "
        "**Check** tests this on a copy of the cluster."
    ),
    setup=ExerciseSetup(
        inputs=(
            {"at": "node1", "run": "crm resource param ping set host_list 192.168.0.11"},
            {"settle": True},
            {"wait": 60},
        )
    ),
    goals=(
        SITE_UP,
        TaskGoal(
            Message("both nodes report that the gateway is reachable"),
            lambda s: all(get_ping_score(s, node) >= 1000 for node in NODES),
        ),
        TaskGoal(
            Message("the website moves away from a node that cannot reach the gateway"),
            lambda s: follows_connectivity(s),
        ),
    ),
    misconceptions=(
        Misconception(
            "blinded",
            lambda s: (
                bool(predicates.list_locations(s, "httpd"))
                and not predicates.list_constraints(s, "rsc_location", "web")
            ),
            Message(
                "The website is running only because you removed the connectivity rule. The rule was correct. "
                "Restore it, and check the node attribute that it reads."
            ),
        ),
        Misconception(
            "asks-what-always-answers",
            lambda s: (
                all(get_ping_score(s, node) >= 1000 for node in NODES)
                and bool(predicates.list_locations(s, "httpd"))
                and not follows_connectivity(s)
            ),
            Message(
                "Both nodes can reach the ping target, but they would still reach it if the gateway failed. Use "
                "the gateway itself as the target."
            ),
        ),
        Misconception(
            "right-question-wrong-host",
            lambda s: any(get_ping_score(s, node) == 0 for node in NODES),
            Message(
                "The ping resource reports that its target is unreachable. Look up the target address and ping it "
                "yourself. Is it the address of the gateway?"
            ),
        ),
    ),
)


def get_ping_score(session: Session, node: str) -> int:
    """Return the node's ping attribute, or 0 if it is unset or not a number."""
    text = predicates.get_node_attribute(session, node, "default_ping_set")
    return int(text) if text.isdecimal() else 0


def follows_connectivity(session: Session) -> bool:
    """Return whether the site moves when the node that runs it is the only one to lose the gateway."""
    node = predicates.get_site_node(session)
    if not node:
        return False
    after = simulate(session, {"fault": "unreachable", "node": node, "host": "192.168.0.1"}, {"wait": 60})
    return predicates.get_site_node(after) not in (node, "")


EXERCISES: Final = (NO_FAILOVER, HALF_ALIVE, NETWORK)
