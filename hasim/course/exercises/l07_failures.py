"""Lesson 7: fail counts and their expiry."""

from typing import Final

from hasim.cib import INFINITY
from hasim.cluster.status.records import FailCountRecord
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    get_fail_count,
    get_location,
    get_meta_attribute,
    get_node_state,
    get_site_node,
    get_view,
    was_multiple_active,
)
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import get_peer, kill_httpd
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

SECONDS_PER_HOUR: Final = 3600
RECHECK_SECONDS: Final = 16 * 60
"""A wait that is slightly longer than the default cluster-recheck-interval, in seconds."""


def expires_failures(session: Session) -> bool:
    """Return whether a failure still counts after 30 minutes and expires at the first recheck after an hour."""
    soon = simulate(session, kill_httpd("node1")[0], {"wait": SECONDS_PER_HOUR / 2})
    late = simulate(soon, {"wait": SECONDS_PER_HOUR / 2 + RECHECK_SECONDS})
    return get_fail_count(soon, "httpd", "node1") > 0 and get_fail_count(late, "httpd", "node1") == 0


def fails_over(session: Session) -> bool:
    """Return whether three consecutive crashes still cause a failover."""
    return get_site_node(simulate(session, *kill_httpd("node1", 3))) == "node2"


def recovers_rare_crashes_in_place(session: Session) -> bool:
    """Return whether crashes a day apart are all recovered in place."""
    day = ({"at": "node1", "run": "kill -9 $(cat /etc/httpd/run/httpd.pid)"}, {"wait": 24 * SECONDS_PER_HOUR})
    return get_site_node(simulate(session, *day, *day, *day)) == "node1"


FORGIVE: Final = TaskExercise(
    name="failures/forgive",
    title=Message("Exercise 1: Let old failures expire"),
    text=Message(
        "A memory leak makes `httpd` crash about once a day. The cluster restarts it within seconds, but "
        "every third crash causes an unnecessary failover. Configure the cluster so that a failure "
        "expires after **one hour**. Three crashes in quick succession must still cause a failover."
    ),
    goals=(
        TaskGoal(Message("httpd runs on node1"), lambda s: get_site_node(s) == "node1"),
        TaskGoal(
            Message("one crash a day never causes a failover"),
            recovers_rare_crashes_in_place,
        ),
        TaskGoal(
            Message("a failure still counts after 30 minutes and expires after an hour"),
            expires_failures,
        ),
        TaskGoal(Message("three crashes in a row cause a failover to node2"), fails_over),
    ),
    misconceptions=(
        Misconception(
            "forgets-too-fast",
            lambda s: (
                get_fail_count(simulate(s, kill_httpd("node1")[0], {"wait": SECONDS_PER_HOUR / 2}), "httpd", "node1")
                == 0
            ),
            Message(
                "Failures now expire in less than 30 minutes. Check the unit of your value: a number without a "
                "unit means seconds."
            ),
        ),
        Misconception(
            "threshold-instead",
            lambda s: not fails_over(s),
            Message(
                "Three crashes in a row no longer cause a failover. Keep the migration threshold at 3, and change "
                "how long a failure counts instead."
            ),
        ),
        Misconception(
            "remembers-too-long",
            lambda s: get_meta_attribute(s, "httpd", "failure-timeout") not in ("", "0") and not expires_failures(s),
            Message("The failure-timeout value is too long, so a failure still counts after an hour."),
        ),
        Misconception(
            "never-forgets",
            lambda s: get_meta_attribute(s, "httpd", "failure-timeout") in ("", "0"),
            Message(
                "Failures are not set to expire, so the fail count remains until you clean it up. Set the "
                "meta-attribute that clears it automatically."
            ),
        ),
    ),
)

BREAK_HTTPD: Final = "echo BrokenDirective on >> /etc/httpd/conf/httpd.conf"

BOTH_BROKEN: Final = QuizExercise(
    name="failures/both-broken",
    title=Message("Exercise 2: Predict the effect of an error on both nodes"),
    text=Message(
        "The Apache configuration contains the same error on **both** nodes. All resources are still "
        "running, every fail count is 0, and `migration-threshold` is 3. If `httpd` crashes once on "
        "node1, where will it run after the cluster settles?"
    ),
    setup=ExerciseSetup(inputs=({"at": "node1", "run": BREAK_HTTPD}, {"at": "node2", "run": BREAK_HTTPD})),
    inputs=kill_httpd("node1"),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "a-crash-is-restarted",
            lambda before, after: get_location(before, "httpd"),
            Message(
                "The crash adds only 1 to the fail count, but the cluster then has to start httpd again. What "
                "does a failed start do to the fail count?"
            ),
        ),
        Distractor(
            "the-other-is-fine",
            lambda before, after: get_peer(get_location(before, "httpd")),
            Message(
                "The cluster does try to start httpd on node2. Can it start with the configuration file on that node?"
            ),
        ),
    ),
)

SLOW_STOP_CONFIG: Final = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive batch ocf:pacemaker:Dummy params op_sleep=15 \
op start timeout=30s interval=0 op stop timeout=10s interval=0 op monitor interval=60s timeout=30s
"""


def moves_on_standby(session: Session) -> bool:
    """Return whether batch moves when its node is put in standby."""
    node = get_location(session, "batch")
    return get_location(simulate(session, {"at": node, "run": f"crm node standby {node}"}), "batch") == get_peer(node)


def has_failed_again(session: Session) -> bool:
    """Return whether the stop failed again after a cleanup, leaving the fail count at INFINITY."""
    records = [record for record in session.records() if isinstance(record, FailCountRecord)]
    failures = [failure for failure in records if failure.resource == "batch" and failure.value >= INFINITY]
    return len(failures) > 1 and get_fail_count(session, "batch", "node1") >= INFINITY


UNBLOCK: Final = TaskExercise(
    name="failures/unblock",
    title=Message("Exercise 3: Recover a blocked resource"),
    text=Message(
        "`batch` takes 15 seconds to stop, but its stop timeout is 10 seconds. When node1 was put in "
        "standby mode, the stop failed, and `batch` is now blocked there. Get `batch` running on node2, "
        "clear its failures, and bring node1 back online. Also make sure that the stop succeeds the next "
        "time a node is put in standby mode. `batch` must never run on both nodes at once."
    ),
    setup=ExerciseSetup(
        "two-servers",
        ({"settle": True}, {"at": "node1", "run": "crm node standby node1"}, {"settle": True}),
        {"configure": SLOW_STOP_CONFIG},
    ),
    goals=(
        TaskGoal(
            Message("batch runs on node2"),
            lambda s: get_location(s, "batch") == "node2",
        ),
        TaskGoal(
            Message("all fail counts are cleared"),
            lambda s: not get_view(s).failcounts,
        ),
        TaskGoal(
            Message("both nodes are online"),
            lambda s: all(get_node_state(s, node) == "online" for node in s.nodes),
        ),
        TaskGoal(Message("batch moves the next time its node is put in standby mode"), moves_on_standby),
        TaskGoal(
            Message("batch never ran on both nodes at once"),
            lambda s: not was_multiple_active(s, "batch"),
        ),
    ),
    misconceptions=(
        Misconception(
            "node-left-out",
            lambda s: get_node_state(s, "node1") == "standby" and get_location(s, "batch") == "node2",
            Message("batch runs on node2, but node1 is still in standby mode and cannot take over if node2 fails."),
        ),
        Misconception(
            "cleanup-alone",
            lambda s: (
                has_failed_again(s) or (not moves_on_standby(s) and get_fail_count(s, "batch", "node1") < INFINITY)
            ),
            Message(
                "A cleanup clears the failure but does not fix its cause. The stop operation still takes longer "
                "than its timeout."
            ),
        ),
        Misconception(
            "repaired-not-told",
            lambda s: get_fail_count(s, "batch", "node1") >= INFINITY,
            Message(
                "The failed stop is still recorded, so batch remains blocked. After you fix the cause, clear the "
                "failure."
            ),
        ),
    ),
)

EXERCISES: Final = (FORGIVE, BOTH_BROKEN, UNBLOCK)
