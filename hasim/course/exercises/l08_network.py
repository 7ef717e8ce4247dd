"""Lesson 8: external connectivity."""

from collections.abc import Mapping
from typing import Any, Final

from hasim.course.exercise import Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_location, get_site_node, list_constraints
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import get_peer
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

GATEWAY: Final = "192.168.0.1"
GATEWAY_DOWN: Final = {"fault": "host-down", "host": GATEWAY}


def lose_gateway(node: str) -> Mapping[str, Any]:
    """Return the fault that makes the gateway unreachable from one node."""
    return {"fault": "unreachable", "node": node, "host": GATEWAY}


def follows_connectivity(session: Session) -> bool:
    """Return whether the site leaves whichever node loses the gateway."""
    first = get_site_node(session)
    if not first:
        return False
    moved = simulate(session, lose_gateway(first))
    moved_back = simulate(moved, {"fault": "reachable", "node": first, "host": GATEWAY}, lose_gateway(get_peer(first)))
    return (get_site_node(moved), get_site_node(moved_back)) == (get_peer(first), first)


def survives_gateway_loss(session: Session) -> bool:
    """Return whether the site stays up when no node reaches the gateway."""
    return bool(get_site_node(simulate(session, GATEWAY_DOWN)))


def bans_by_rule(session: Session) -> bool:
    """Return whether the site still has a location rule with score -INFINITY."""
    rules = (rule for constraint in list_constraints(session, "rsc_location", "web") for rule in constraint.all("rule"))
    return any(rule.get("score") == "-INFINITY" for rule in rules)


BEST: Final = TaskExercise(
    name="network/best",
    title=Message("Exercise 1: Prefer the connected node"),
    text=Message(
        "This cluster bans the website from any node that cannot reach the gateway. Change the "
        "configuration so that the website moves to a node that can reach the gateway **and** keeps "
        "running when no node can. **Check** tests both cases."
    ),
    goals=(
        TaskGoal(Message("the website is running"), lambda s: bool(get_site_node(s))),
        TaskGoal(
            Message("the website leaves a node that cannot reach the gateway"),
            follows_connectivity,
        ),
        TaskGoal(
            Message("the website keeps running when no node can reach the gateway"),
            survives_gateway_loss,
        ),
    ),
    misconceptions=(
        Misconception(
            "never-instead-of-better-not",
            lambda s: follows_connectivity(s) and not survives_gateway_loss(s),
            Message(
                "When the gateway fails, the rule still bans the website from every node. Replace the ban with a "
                "preference for the node that can reach the gateway."
            ),
        ),
        Misconception(
            "no-rule-no-eyes",
            lambda s: not list_constraints(s, "rsc_location", "web") and not follows_connectivity(s),
            Message(
                "The website no longer stops, but it does not move either, because no constraint uses the "
                "connectivity attribute. Add a rule that does."
            ),
        ),
        Misconception(
            "limit-never-reached",
            lambda s: survives_gateway_loss(s) and not follows_connectivity(s) and bans_by_rule(s),
            Message(
                "The rule bans a node only if its attribute is below the value that the rule specifies. What is "
                "the attribute's value on a node that can reach every host except the gateway?"
            ),
        ),
        Misconception(
            "stickier-than-the-net",
            lambda s: survives_gateway_loss(s) and not follows_connectivity(s),
            Message(
                "The location preference is not strong enough to overcome stickiness. Compare it with the total "
                "stickiness of all members of the group."
            ),
        ),
    ),
)

FLICKER: Final = QuizExercise(
    name="network/flicker",
    title=Message("Exercise 2: Predict the effect of a brief disconnection"),
    text=Message(
        "The website is running on node1, and a rule bans it from any node that cannot reach the gateway. "
        "`ping` has a monitor interval of 10 seconds and `dampen=5s`, and `resource-stickiness` is "
        "`INFINITY`. node1 loses its connection to the gateway for **one minute**. Where will the website "
        "be running ten minutes after the connection is restored?"
    ),
    inputs=(
        lose_gateway("node1"),
        {"wait": 60},
        {"fault": "reachable", "node": "node1", "host": GATEWAY},
        {"wait": 600},
    ),
    question=ClusterQuestion("where", "vip"),
    distractors=(
        Distractor(
            "resources-go-home",
            lambda before, after: get_location(before, "vip"),
            Message(
                "One minute is long enough to cause a failover. With a stickiness of INFINITY, does the website "
                "move again when node1 recovers?"
            ),
        ),
        Distractor(
            "lost-means-stopped",
            lambda before, after: "nowhere",
            Message(
                "The rule bans only the nodes that cannot reach the gateway. Which node could reach it the whole time?"
            ),
        ),
    ),
)

EXERCISES: Final = (BEST, FLICKER)
