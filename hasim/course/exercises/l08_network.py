"""Lesson 8: external connectivity."""

from collections.abc import Mapping
from typing import Any, Final

from hasim.course.exercise import Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_location, get_site_node, list_constraints
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import get_peer
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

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
    title=Message("Exercise 1: the better connected"),
    text=Message(
        "The cluster of lesson 1 once more, with its rule. Change it so that the site always goes to the node that reaches "
        "the gateway, **and** keeps running where it is when nobody reaches it. (*Check* tries both, on both nodes.)"
    ),
    goals=(
        TaskGoal(Message("the site runs"), lambda s: bool(get_site_node(s))),
        TaskGoal(
            Message("it leaves a node that loses the gateway"),
            follows_connectivity,
        ),
        TaskGoal(
            Message("it runs on when nobody reaches the gateway"),
            survives_gateway_loss,
        ),
    ),
    misconceptions=(
        Misconception(
            "never-instead-of-better-not",
            lambda s: follows_connectivity(s) and not survives_gateway_loss(s),
            Message(
                "When the gateway dies, the rule still says never, to every node. What would say: rather the other one?"
            ),
        ),
        Misconception(
            "no-rule-no-eyes",
            lambda s: not list_constraints(s, "rsc_location", "web") and not follows_connectivity(s),
            Message("The site no longer stops, but nothing listens to the attribute any more, either."),
        ),
        Misconception(
            "limit-never-reached",
            lambda s: survives_gateway_loss(s) and not follows_connectivity(s) and bans_by_rule(s),
            Message(
                "The rule still says never below its limit. Which number does a node have that has lost the gateway and "
                "nothing else?"
            ),
        ),
        Misconception(
            "stickier-than-the-net",
            lambda s: survives_gateway_loss(s) and not follows_connectivity(s),
            Message(
                "The wish is there, but it is outbid when it comes to leaving. Add up what keeps the site where it is: "
                "every member of the group counts."
            ),
        ),
    ),
)

FLICKER: Final = QuizExercise(
    name="network/flicker",
    title=Message("Exercise 2: a flicker"),
    text=Message(
        "The cluster of lesson 1: `ping` is monitored every 10 seconds, three pings a round, `dampen=5s`. The site runs on "
        "node1, and resource-stickiness is INFINITY. node1 loses the gateway for **one minute**, then reaches it again. "
        "Where is the site ten minutes later?"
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
                "When node1 is allowed again: what does INFINITY say about leaving the node where the site runs by then?"
            ),
        ),
        Distractor(
            "lost-means-stopped",
            lambda before, after: "nowhere",
            Message("The rule forbids the nodes that do not reach the gateway. Which one still did?"),
        ),
    ),
)

EXERCISES: Final = (BEST, FLICKER)
