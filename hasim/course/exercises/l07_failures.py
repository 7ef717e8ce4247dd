"""Lesson 7: fail counts and their expiry."""

from typing import Final

from hasim.cib import INFINITY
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
from hasim.pacemaker.records import FailCountRecord
from hasim.session import Session
from hasim.session.sandbox import simulate

HOUR: Final = 3600
RECHECK: Final = 16 * 60
"""Slightly longer than the default cluster-recheck-interval, in seconds."""


def expires_failures(session: Session) -> bool:
    """Return whether a failure still counts after 30 minutes and expires at the first recheck after an hour."""
    soon = simulate(session, kill_httpd("node1")[0], {"wait": HOUR / 2})
    late = simulate(soon, {"wait": HOUR / 2 + RECHECK})
    return get_fail_count(soon, "httpd", "node1") > 0 and get_fail_count(late, "httpd", "node1") == 0


def fails_over(session: Session) -> bool:
    """Return whether three consecutive crashes still cause a failover."""
    return get_site_node(simulate(session, *kill_httpd("node1", 3))) == "node2"


def recovers_rare_crashes_in_place(session: Session) -> bool:
    """Return whether crashes a day apart are all recovered in place."""
    day = ({"at": "node1", "run": "kill -9 $(cat /etc/httpd/run/httpd.pid)"}, {"wait": 24 * HOUR})
    return get_site_node(simulate(session, *day, *day, *day)) == "node1"


FORGIVE: Final = TaskExercise(
    name="failures/forgive",
    title=Message("Exercise 1: forgive, but not everything"),
    text=Message(
        "A leak makes httpd crash about once a day. Each crash is repaired in place within seconds, but every third day "
        "the site fails over for nothing. Until the leak is fixed: let the cluster forget a failure after **an hour**. "
        "Three crashes in quick succession must still lead to a failover, as today."
    ),
    goals=(
        TaskGoal(Message("httpd runs on node1"), lambda s: get_site_node(s) == "node1"),
        TaskGoal(
            Message("one crash a day is always repaired in place"),
            recovers_rare_crashes_in_place,
        ),
        TaskGoal(
            Message("a failure is remembered for half an hour, and forgotten after an hour"),
            expires_failures,
        ),
        TaskGoal(Message("three crashes in a row lead to node2"), fails_over),
    ),
    misconceptions=(
        Misconception(
            "forgets-too-fast",
            lambda s: get_fail_count(simulate(s, kill_httpd("node1")[0], {"wait": HOUR / 2}), "httpd", "node1") == 0,
            Message(
                "The cluster forgets, but so fast that it is gone within half an hour. In which unit is the number that "
                "you gave?"
            ),
        ),
        Misconception(
            "threshold-instead",
            lambda s: not fails_over(s),
            Message(
                "Now three crashes in quick succession no longer lead to a failover: you have changed how many failures "
                "are too many. The question was how long they count."
            ),
        ),
        Misconception(
            "remembers-too-long",
            lambda s: get_meta_attribute(s, "httpd", "failure-timeout") not in ("", "0") and not expires_failures(s),
            Message("There is a time limit, but after an hour the failure still counts."),
        ),
        Misconception(
            "never-forgets",
            lambda s: get_meta_attribute(s, "httpd", "failure-timeout") in ("", "0"),
            Message(
                "Nothing tells the cluster when to forget: a count stays until somebody cleans it up. You could clean up by "
                "hand every day, but the cluster can do it for you."
            ),
        ),
    ),
)

BREAK_HTTPD: Final = "echo BrokenDirective on >> /etc/httpd/conf/httpd.conf"

BOTH_BROKEN: Final = QuizExercise(
    name="failures/both-broken",
    title=Message("Exercise 2: the careful rollout"),
    text=Message(
        "The same mistake was copied into Apache's configuration on **both** nodes. Everything runs, no failures are "
        "counted. Then httpd crashes on node1, once. migration-threshold is 3. Where will httpd run when all has settled?"
    ),
    setup=ExerciseSetup(inputs=({"at": "node1", "run": BREAK_HTTPD}, {"at": "node2", "run": BREAK_HTTPD})),
    inputs=kill_httpd("node1"),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "a-crash-is-restarted",
            lambda before, after: get_location(before, "httpd"),
            Message(
                "The crash itself counts only 1 of 3. But to be repaired, httpd has to start. What does a failed start "
                "count?"
            ),
        ),
        Distractor(
            "the-other-is-fine",
            lambda before, after: get_peer(get_location(before, "httpd")),
            Message("It will be tried there. What will the start find in the configuration file of that node?"),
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
    title=Message("Exercise 3: blocked"),
    text=Message(
        "`batch` needs 15 seconds to stop, and was given 10. Somebody put node1 on standby, the stop failed, and now "
        "`batch` is blocked on node1. Bring it to node2 in good health, let node1 work again, and see to it that the next "
        "standby does not end the same way. At no moment may it run twice."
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
            Message("no failures are remembered"),
            lambda s: not get_view(s).failcounts,
        ),
        TaskGoal(
            Message("both nodes are online"),
            lambda s: all(get_node_state(s, node) == "online" for node in s.nodes),
        ),
        TaskGoal(Message("the next standby works"), moves_on_standby),
        TaskGoal(
            Message("batch never ran twice"),
            lambda s: not was_multiple_active(s, "batch"),
        ),
    ),
    misconceptions=(
        Misconception(
            "node-left-out",
            lambda s: get_node_state(s, "node1") == "standby" and get_location(s, "batch") == "node2",
            Message("batch is where it should be. But if node2 dies now, who is there to take over?"),
        ),
        Misconception(
            "cleanup-alone",
            lambda s: (
                has_failed_again(s) or (not moves_on_standby(s) and get_fail_count(s, "batch", "node1") < INFINITY)
            ),
            Message(
                "The failure was forgotten, but its cause is not removed: each stop has as little time as the last."
            ),
        ),
        Misconception(
            "repaired-not-told",
            lambda s: get_fail_count(s, "batch", "node1") >= INFINITY,
            Message(
                "The cluster still believes that the stop has failed, and will touch nothing. Who tells it to look again?"
            ),
        ),
    ),
)

EXERCISES: Final = (FORGIVE, BOTH_BROKEN, UNBLOCK)
