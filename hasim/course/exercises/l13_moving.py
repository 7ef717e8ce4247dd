"""Lesson 13: moving resources manually."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import get_peer, kill_httpd
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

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
    title=Message("Exercise 1: Move without leaving a constraint"),
    text=Message(
        "Move the website to node2 without leaving a constraint in the configuration. If the website "
        "later fails over to node1, it must **not** move back to node2 when you clean up the failures. "
        "**Check** tests this case and the failure of each node."
    ),
    setup=ExerciseSetup(inputs=SET_FINITE_STICKINESS),
    goals=(
        TaskGoal(
            Message("the website runs on node2 and survives the failure of either node"),
            is_safely_on_node2,
        ),
        TaskGoal(Message("no move constraint remains"), lambda s: not predicates.list_cli_constraints(s)),
        TaskGoal(
            Message("the website stays on node1 after a failover and a cleanup"),
            avoids_failback,
        ),
        TaskGoal(
            Message("both nodes are online and can run resources"),
            predicates.are_all_online,
        ),
    ),
    misconceptions=(
        Misconception(
            "a-ban-stays",
            lambda s: any(name.startswith("cli-ban-") for name in predicates.list_cli_constraints(s)),
            Message(
                "A ban is still in the configuration. The website cannot fail over to the banned node until you "
                "remove it."
            ),
        ),
        Misconception(
            "a-wish-stays",
            lambda s: any(name.startswith("cli-prefer-") for name in predicates.list_cli_constraints(s)),
            Message(
                "The location preference that the move created is still in the configuration. After a failover "
                "and a cleanup, it would move the website back."
            ),
        ),
        Misconception(
            "a-rule-instead-of-an-action",
            lambda s: len(predicates.list_constraints(s, "rsc_location")) > 1,
            Message(
                "You added a permanent location constraint, but the task is a one-time move. Remove the "
                "constraint after the website has moved."
            ),
        ),
        Misconception(
            "still-on-standby",
            lambda s: predicates.get_node_state(s, "node1") != "online",
            Message("node1 is not online, so it cannot take over if node2 fails. Bring it back online."),
        ),
        Misconception(
            "not-moved",
            lambda s: predicates.get_location(s, "httpd") == "node1",
            Message(
                "The website is on node1. Move it to node2 in a way that leaves no constraint, or remove the "
                "constraint after the move."
            ),
        ),
    ),
)

WEEKEND: Final = QuizExercise(
    name="moving/weekend",
    title=Message("Exercise 2: A ban for the weekend"),
    text=Message(
        "The website runs on node1, and `resource-stickiness` is 100. On Friday evening, an administrator "
        "bans it from node1 for two days with `crm_resource --ban -r web -N node1 --lifetime P2D`. On "
        "Sunday morning, before the ban expires, node2 loses power. Where does httpd run afterward?"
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
            Message(
                "node1 is healthy and is the only node left, but the ban has not expired. Does a ban make an "
                "exception for the last node?"
            ),
        ),
        Distractor(
            "it-stays-where-it-was-sent",
            lambda before, after: get_peer(predicates.get_location(before, "httpd")),
            Message("The ban moved httpd to node2, but node2 has since lost power."),
        ),
    ),
)

EXERCISES: Final = (TIDY, WEEKEND)
