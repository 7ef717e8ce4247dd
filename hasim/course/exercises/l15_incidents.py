"""Lesson 15: three incidents."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.tutorial_inputs import NODES, kill_httpd
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

SITE_UP: Final = TaskGoal(
    Message("the site is up, all of it, on one node"),
    lambda s: bool(predicates.get_site_node(s)),
)
NO_FAILURES: Final = TaskGoal(Message("all fail counts are cleared"), lambda s: not predicates.get_view(s).failcounts)


def fails_over_both_ways(session: Session) -> bool:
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
        "Bring the site back, and see to it that the **next** failover comes, from either node. (*Check* lets httpd die "
        "three times on each node, on a copy.)"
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
            Message("it fails over from either node"),
            fails_over_both_ways,
        ),
    ),
    misconceptions=(
        Misconception(
            "moved-on-top",
            lambda s: bool(predicates.list_cli_constraints(s)),
            Message(
                "Now there is one more order in the configuration. What did it say about node2 before you gave it?"
            ),
        ),
        Misconception(
            "cleaned-the-symptom",
            lambda s: has_node_ban(s) and predicates.get_location(s, "httpd") == "node1",
            Message(
                "It runs again, on node1, as it did yesterday. Why did it not go to node2 last night, and would it go there "
                "now?"
            ),
        ),
        Misconception(
            "nowhere-to-go",
            lambda s: has_node_ban(s) and not predicates.list_locations(s, "httpd"),
            Message(
                "httpd runs nowhere, although node2 is well. Look for the reason on each node by itself: it is not the "
                "same on both."
            ),
        ),
        Misconception(
            "up-but-scarred",
            lambda s: not has_node_ban(s) and bool(predicates.get_view(s).failcounts),
            Message(
                "The site is up and the way is free. But one node still counts as broken. How often may httpd fail there?"
            ),
        ),
    ),
)

BREAK_HTTPD: Final = "echo 'VirtualHostt *:80' > /etc/httpd/conf.d/shop.conf"


def simulate_cleanup(session: Session) -> Session:
    """Return a fork in which the site's failures have been cleaned up."""
    reachable = next((node for node in session.nodes if session.view(node) is not None), session.nodes[0])
    return simulate(session, {"at": reachable, "run": "crm resource cleanup web"})


HALF_ALIVE: Final = TaskExercise(
    name="incidents/half-alive",
    title=Message("Incident 2"),
    text=Message("Bring the site back, so that it survives the death of either node. (*Check* tries it.)"),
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
            Message("both nodes may run it"),
            predicates.are_all_online,
        ),
        TaskGoal(
            Message("it survives the death of either node"),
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
                "It fails to start wherever it is tried, however often the failures are forgotten. What does httpd itself say "
                "about its configuration?"
            ),
        ),
        Misconception(
            "one-leg",
            lambda s: (
                len(predicates.list_locations(s, "httpd")) == 1
                and any(predicates.get_node_state(s, node) == "standby" for node in NODES)
            ),
            Message("The site is up on one leg. One entry of the change log was not quite done."),
        ),
        Misconception(
            "repaired-not-told",
            lambda s: (
                any(predicates.get_fail_count(s, "httpd", node) for node in NODES)
                and predicates.survives_node_loss(simulate_cleanup(s))
            ),
            Message(
                "The cause is removed on both nodes, but the cluster still remembers failed starts, and will not try again "
                "where it does."
            ),
        ),
        Misconception(
            "the-other-node-too",
            lambda s: len(predicates.list_locations(s, "httpd")) == 1 and not predicates.survives_node_loss(s),
            Message(
                "It runs here. Would it run there? A change that was made on both nodes has to be repaired on both."
            ),
        ),
    ),
)

NETWORK: Final = TaskExercise(
    name="incidents/network-is-fine",
    title=Message("Incident 3"),
    text=Message(
        "Bring the site back. If one node really loses the gateway, the site must still leave it. (*Check* tries it.)"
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
            Message("both nodes are known to reach the gateway"),
            lambda s: all(get_ping_score(s, node) >= 1000 for node in NODES),
        ),
        TaskGoal(
            Message("the site leaves a node that loses the gateway"),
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
                "The site runs, because nobody asks about the network any more. Was the question wrong, or the answer?"
            ),
        ),
        Misconception(
            "asks-what-always-answers",
            lambda s: (
                all(get_ping_score(s, node) >= 1000 for node in NODES)
                and bool(predicates.list_locations(s, "httpd"))
                and not follows_connectivity(s)
            ),
            Message("Both nodes reach what they ping. Would they not reach it just the same if the gateway were gone?"),
        ),
        Misconception(
            "right-question-wrong-host",
            lambda s: any(get_ping_score(s, node) == 0 for node in NODES),
            Message(
                "Both nodes say that they reach nothing. Type the ping yourself, to whom they ping. Whose address is that?"
            ),
        ),
    ),
)


def get_ping_score(session: Session, node: str) -> int:
    """Return the node's ping attribute, or 0 if it is unset or not a number."""
    text = predicates.get_node_attribute(session, node, "default_ping_set")
    return int(text) if text.isdecimal() else 0


def follows_connectivity(session: Session) -> bool:
    """Return whether the site moves when only its node loses the gateway."""
    node = predicates.get_site_node(session)
    if not node:
        return False
    after = simulate(session, {"fault": "unreachable", "node": node, "host": "192.168.0.1"}, {"wait": 60})
    return predicates.get_site_node(after) not in (node, "")


EXERCISES: Final = (NO_FAILOVER, HALF_ALIVE, NETWORK)
