"""Lesson 13: moving resources manually."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import get_peer, kill_httpd
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

SET_FINITE_STICKINESS: Final = (
    {"at": "node1", "run": "crm configure rsc_defaults resource-stickiness=100"},
    {"settle": True},
)


def is_safely_on_node2(session: Session) -> bool:
    """Return whether the site runs on node2 and survives a crash of either node."""
    return (
        predicates.get_site_node(session) == "node2"
        and bool(predicates.get_site_node(predicates.simulate_crash(session, "node2")))
        and bool(predicates.get_site_node(predicates.simulate_crash(session, "node1")))
    )


def avoids_failback(session: Session) -> bool:
    """Return whether the site stays on node1 after a failover and a cleanup."""
    failed = simulate(session, *kill_httpd("node2", 3), {"at": "node1", "run": "crm resource cleanup web"})
    return predicates.get_site_node(failed) == "node1"


TIDY: Final = TaskExercise(
    name="moving/tidy",
    title=Message("Exercise 1: without a trace"),
    text=Message(
        "Move the site to node2, once, for today, and leave no order behind: if it fails over to node1 next month, and is "
        "cleaned up, it shall **not** run back to node2 by itself. (*Check* tries that, and the death of each node.)"
    ),
    setup=ExerciseSetup(inputs=SET_FINITE_STICKINESS),
    goals=(
        TaskGoal(
            Message("the site runs on node2 and survives either death"),
            is_safely_on_node2,
        ),
        TaskGoal(Message("no order is left behind"), lambda s: not predicates.list_cli_constraints(s)),
        TaskGoal(
            Message("after a failover and a cleanup it stays on node1"),
            avoids_failback,
        ),
        TaskGoal(
            Message("both nodes may run things"),
            predicates.are_all_online,
        ),
    ),
    misconceptions=(
        Misconception(
            "a-ban-stays",
            lambda s: any(name.startswith("cli-ban-") for name in predicates.list_cli_constraints(s)),
            Message("It is there, but node1 is forbidden now. Let node2 die, and see."),
        ),
        Misconception(
            "a-wish-stays",
            lambda s: any(name.startswith("cli-prefer-") for name in predicates.list_cli_constraints(s)),
            Message(
                "It is there, and the order that brought it there is there, too. What will it say after the next failover?"
            ),
        ),
        Misconception(
            "a-rule-instead-of-an-action",
            lambda s: len(predicates.list_constraints(s, "rsc_location")) > 1,
            Message("You have made a rule for always. Asked for was an action for today."),
        ),
        Misconception(
            "still-on-standby",
            lambda s: predicates.get_node_state(s, "node1") != "online",
            Message("Halfway: it went because node1 may not run anything. That cannot stay so."),
        ),
        Misconception(
            "not-moved",
            lambda s: predicates.get_location(s, "httpd") == "node1",
            Message(
                "The site is still on node1, or has run back to it. What makes a node give up what runs there, without a word "
                "that stays in the configuration?"
            ),
        ),
    ),
)

WEEKEND: Final = QuizExercise(
    name="moving/weekend",
    title=Message("Exercise 2: just for the weekend"),
    text=Message(
        "resource-stickiness is 100. The site runs on node1. On Friday an administrator types `crm_resource --ban -r web "
        "-N node1 --lifetime P2D` and goes home. On Sunday morning (the ban is still in force) node2 loses power. Where does "
        "httpd run?"
    ),
    setup=ExerciseSetup(inputs=SET_FINITE_STICKINESS),
    inputs=(
        {"at": "node1", "run": "crm_resource --ban -r web -N node1 --lifetime P2D"},
        {"settle": True},
        {"wait": 36 * 3600},
        {"fault": "power-off", "node": "node2"},
        {"wait": 60},
    ),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "the-last-node-is-allowed",
            lambda before, after: predicates.get_location(before, "httpd"),
            Message("It is the only node left, and healthy. What did the tool warn about when the ban was made?"),
        ),
        Distractor(
            "it-stays-where-it-was-sent",
            lambda before, after: get_peer(predicates.get_location(before, "httpd")),
            Message("That node has no power."),
        ),
    ),
)

EXERCISES: Final = (TIDY, WEEKEND)
