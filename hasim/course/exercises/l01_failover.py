"""Lesson 1: failover and failback."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import NODES, get_peer, kill_httpd
from hasim.i18n import Message
from hasim.session import Session

BRING_BACK = TaskExercise(
    name="failover/bring-back",
    title=Message("Exercise 1: bring the site home"),
    text=Message(
        "During the night httpd died three times on node1, and the site failed over to node2. The machine is "
        "repaired. Bring the site back to node1, and leave the cluster as if nothing had happened: ready for the "
        "next failover, in both directions."
    ),
    setup=ExerciseSetup(inputs=kill_httpd("node1", 3)),
    goals=(
        TaskGoal(
            Message("the site runs on node1"),
            lambda s: predicates.get_site_node(s) == "node1",
        ),
        TaskGoal(
            Message("no failures are remembered"),
            lambda s: not any(predicates.get_fail_count(s, "httpd", node) for node in NODES),
        ),
        TaskGoal(
            Message("no constraint keeps it from either node"),
            lambda s: (
                not predicates.list_cli_constraints(s) and len(predicates.list_constraints(s, "rsc_location")) == 1
            ),
        ),
        TaskGoal(
            Message("both nodes may run things"),
            predicates.are_all_online,
        ),
        TaskGoal(
            Message("what runs stays where it is, and three failures are too many, as before"),
            lambda s: has_infinite_stickiness(s) and has_original_threshold(s),
        ),
    ),
    misconceptions=(
        Misconception(
            "move-too-weak",
            lambda s: predicates.get_site_node(s) == "node2" and bool(predicates.list_cli_constraints(s)),
            Message(
                "You have asked for a move, and nothing moved: your wish stands in the configuration (look for cli-), but "
                "resource-stickiness holds the site more strongly. Which kind of move does not ask, but forbids the old node? "
                "And what is to be removed afterwards?"
            ),
        ),
        Misconception(
            "move-without-clear",
            lambda s: bool(predicates.list_cli_constraints(s)),
            Message(
                "A move is carried out by a constraint, and the constraint is still there. Look for cli- in the "
                "configuration: what would it do at the next failure of node1?"
            ),
        ),
        Misconception(
            "standby-for-good",
            lambda s: predicates.get_node_state(s, "node2") == "standby",
            Message(
                "The site is where it belongs, but node2 still may run nothing. If node1 dies now, who takes over?"
            ),
        ),
        Misconception(
            "inertia-gone",
            lambda s: not has_infinite_stickiness(s),
            Message(
                "You have taken away what keeps things in place, for good. At the next failure or repair the site will move "
                "by itself, in the middle of the day. Can you bring it back without changing that?"
            ),
        ),
        Misconception(
            "limit-raised",
            lambda s: not has_original_threshold(s),
            Message(
                "node1 is allowed again because the limit was raised, not because the failures are forgotten. And from now on "
                "a bad node is given up later."
            ),
        ),
        Misconception(
            "a-rule-instead-of-an-action",
            lambda s: len(predicates.list_constraints(s, "rsc_location")) > 1,
            Message("There is a new constraint now, and it will count for ever. You were asked for one move, today."),
        ),
        Misconception(
            "counted-forever",
            lambda s: predicates.get_site_node(s) == "node2" and predicates.get_fail_count(s, "httpd", "node1") >= 3,
            Message(
                "The cluster still remembers three failures on node1, and migration-threshold is 3: it will not go "
                "there. A repaired machine does not tell the cluster that it is repaired; somebody has to."
            ),
        ),
        Misconception(
            "cleanup-moves-back",
            lambda s: predicates.get_site_node(s) == "node2" and predicates.get_fail_count(s, "httpd", "node1") == 0,
            Message(
                "The failures are forgotten, so node1 is allowed again. But allowed is not preferred: look at what "
                "resource-stickiness says about leaving a node where things run well."
            ),
        ),
    ),
)


def has_infinite_stickiness(session: Session) -> bool:
    """Return whether httpd's resource-stickiness is still INFINITY."""
    return predicates.get_meta_attribute(session, "httpd", "resource-stickiness").upper().lstrip("+") in (
        "INFINITY",
        "INF",
        "1000000",
    )


def has_original_threshold(session: Session) -> bool:
    """Return whether httpd's migration-threshold is still 3."""
    return predicates.get_meta_attribute(session, "httpd", "migration-threshold") == "3"


THIRD_DEATH = QuizExercise(
    name="failover/one-more",
    title=Message("Exercise 2: once more"),
    text=Message(
        "httpd has died three times on node1 and, after the failover, twice on node2. Nobody has cleaned up. "
        "Now it dies on node2 once more. Where will httpd run when everything has settled?"
    ),
    setup=ExerciseSetup(inputs=(*kill_httpd("node1", 3), *kill_httpd("node2", 2))),
    inputs=kill_httpd("node2"),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "restarted-in-place",
            lambda before, after: predicates.get_location(before, "httpd"),
            Message(
                "It was restarted in place after the first and the second failure. What does migration-threshold=3 "
                "say about the third?"
            ),
        ),
        Distractor(
            "other-node-is-fresh",
            lambda before, after: get_peer(predicates.get_location(before, "httpd")),
            Message(
                "It would go there, if it were allowed to. A fail count does not heal with time unless "
                "failure-timeout says so: what is the fail count on that node?"
            ),
        ),
    ),
)

EXERCISES: Final = (BRING_BACK, THIRD_DEATH)
