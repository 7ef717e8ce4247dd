"""Lesson 1: failover and failback."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.failover_goal import build_failover_goal
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import NODES, get_peer, kill_httpd
from hasim.i18n import Message
from hasim.session import Session

BRING_BACK = TaskExercise(
    name="failover/bring-back",
    title=Message("Exercise 1: Fail back to node1"),
    text=Message(
        "Overnight, `httpd` failed three times on node1, and the website failed over to node2. The cause "
        "has been fixed. Move the website back to node1, and make sure that it can fail over in either "
        "direction again."
    ),
    setup=ExerciseSetup(inputs=kill_httpd("node1", 3)),
    goals=(
        TaskGoal(
            Message("the website runs on node1"),
            lambda s: predicates.get_site_node(s) == "node1",
        ),
        TaskGoal(
            Message("all fail counts are cleared"),
            lambda s: not any(predicates.get_fail_count(s, "httpd", node) for node in NODES),
        ),
        TaskGoal(
            Message("no extra location constraints remain"),
            lambda s: (
                not predicates.list_cli_constraints(s) and len(predicates.list_constraints(s, "rsc_location")) == 1
            ),
        ),
        # The goals above cover the fail counts and the constraints of moves.
        build_failover_goal(Message("the website can fail over"), ignore_failures=True, ignore_moves=True),
        TaskGoal(
            Message("the stickiness and the migration threshold are unchanged"),
            lambda s: has_infinite_stickiness(s) and has_original_threshold(s),
        ),
    ),
    misconceptions=(
        Misconception(
            "move-too-weak",
            lambda s: predicates.get_site_node(s) == "node2" and bool(predicates.list_cli_constraints(s)),
            Message(
                "You requested a move, but the website is still on node2. The move added a constraint whose ID "
                "starts with cli-, but that constraint cannot outweigh a resource-stickiness of INFINITY. Use a "
                "command that bans the current node, and remove the constraints afterward."
            ),
        ),
        Misconception(
            "move-without-clear",
            lambda s: bool(predicates.list_cli_constraints(s)),
            Message(
                "The constraint that the move created is still in the configuration and can affect the next "
                "failover. Look for an ID that starts with cli-, and remove that constraint."
            ),
        ),
        Misconception(
            "standby-for-good",
            lambda s: predicates.get_node_state(s, "node2") == "standby",
            Message("node2 is still in standby mode, so it cannot take over if node1 fails. Bring it back online."),
        ),
        Misconception(
            "inertia-gone",
            lambda s: not has_infinite_stickiness(s),
            Message(
                "You changed resource-stickiness, so the website might move unexpectedly when a node recovers. "
                "Restore the value to INFINITY."
            ),
        ),
        Misconception(
            "limit-raised",
            lambda s: not has_original_threshold(s),
            Message(
                "You changed migration-threshold, which affects every future failover. Set it back to 3, and "
                "clear the fail count instead."
            ),
        ),
        Misconception(
            "a-rule-instead-of-an-action",
            lambda s: len(predicates.list_constraints(s, "rsc_location")) > 1,
            Message(
                "You added a permanent location constraint, but the task calls for a one-time move. Remove the "
                "constraint once the website is on node1."
            ),
        ),
        Misconception(
            "counted-forever",
            lambda s: predicates.get_site_node(s) == "node2" and predicates.get_fail_count(s, "httpd", "node1") >= 3,
            Message(
                "httpd cannot run on node1 because its fail count there has reached the migration threshold of 3. "
                "Fixing the cause does not reset the fail count, so you need to run a cleanup."
            ),
        ),
        Misconception(
            "cleanup-moves-back",
            lambda s: predicates.get_site_node(s) == "node2" and predicates.get_fail_count(s, "httpd", "node1") == 0,
            Message(
                "The fail count is cleared, so the website can run on node1 again. However, resource-stickiness "
                "keeps it on node2 until you move it."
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
    title=Message("Exercise 2: Predict the next failure"),
    text=Message(
        "`httpd` failed three times on node1, failed over, and then failed twice on node2. No cleanup has "
        "been run. If it fails once more on node2, where will it run after the cluster settles?"
    ),
    setup=ExerciseSetup(inputs=(*kill_httpd("node1", 3), *kill_httpd("node2", 2))),
    inputs=kill_httpd("node2"),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "restarted-in-place",
            lambda before, after: predicates.get_location(before, "httpd"),
            Message(
                "httpd restarted on the same node after the first two failures. With migration-threshold=3, what "
                "happens after the third?"
            ),
        ),
        Distractor(
            "other-node-is-fresh",
            lambda before, after: get_peer(predicates.get_location(before, "httpd")),
            Message("Check the fail count on that node. Fail counts do not expire unless failure-timeout is set."),
        ),
    ),
)

EXERCISES: Final = (BRING_BACK, THIRD_DEATH)
