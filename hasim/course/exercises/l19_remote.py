"""Lesson 19: Pacemaker Remote nodes."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_fail_count, get_location, list_locations
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.session import Session

KEY: Final = "/etc/pacemaker/authkey"
CLUSTER: Final = """\
property stonith-enabled=false
rsc_defaults resource-stickiness=100
primitive web1 ocf:pacemaker:remote params server={} op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
location app-there app 500: web1
"""


def has_same_key(session: Session) -> bool:
    """Return whether web1 and both cluster nodes have the same authkey."""
    machines = session.world.machines.values()
    return len({machine.files.read(KEY) if machine.files.is_file(KEY) else "" for machine in machines}) == 1


SAME_KEY: Final = TaskExercise(
    name="remote/key",
    title=Message("Exercise 1: A remote node that stays offline"),
    text=Message(
        "The remote node web1 was reinstalled last night. It responds to ping, but the cluster cannot "
        "connect to it, so `app` is running on another node. Get `app` running on web1 again."
    ),
    setup=ExerciseSetup(
        "two-servers",
        (
            {"at": "web1", "run": f"echo 'made by the installer' > {KEY}"},
            {"at": "node1", "write": "/root/web1.crm", "text": CLUSTER.format("192.168.0.204")},
            {"at": "node1", "run": "crm configure load update /root/web1.crm"},
            {"settle": True},
        ),
        {"remotes": ["web1"]},
    ),
    goals=(
        TaskGoal(Message("app is running on web1"), lambda s: get_location(s, "app") == "web1"),
        TaskGoal(
            Message("the cluster is connected to web1"),
            lambda s: (
                len(list_locations(s, "web1")) == 1
                and not any(get_fail_count(s, "web1", node) for node in ("node1", "node2"))
            ),
        ),
    ),
    misconceptions=(
        Misconception(
            "cleaned-the-symptom",
            lambda s: not has_same_key(s),
            Message(
                "web1 rejects every connection attempt. Check the key that the cluster nodes and web1 use to "
                "authenticate each other."
            ),
        ),
        Misconception(
            "repaired-not-told",
            has_same_key,
            Message(
                "web1 would now accept the connection, but the failed starts are still recorded. The cluster does "
                "not retry until you clean them up."
            ),
        ),
    ),
)

QUORUM: Final = QuizExercise(
    name="remote/quorum",
    title=Message("Exercise 2: Remote nodes and quorum"),
    text=Message(
        "A cluster has three cluster nodes (node1, node2, and node3) and two remote nodes (web1 and "
        "web2). `no-quorum-policy` has its default value, fencing is disabled, and `app` runs on web1. "
        "Now node2 and node3 lose power, which leaves three of the five nodes running. Where will `app` "
        "run?"
    ),
    setup=ExerciseSetup(
        "two-servers",
        ({"settle": True},),
        {
            "nodes": ["node1", "node2", "node3"],
            "remotes": ["web1", "web2"],
            "configure": CLUSTER.format("192.168.0.205")
            + "primitive web2 ocf:pacemaker:remote params server=192.168.0.206 op monitor interval=10s\n",
        },
    ),
    inputs=({"fault": "power-off", "node": "node2"}, {"fault": "power-off", "node": "node3"}, {"settle": True}),
    question=ClusterQuestion("where", "app"),
    distractors=(
        Distractor(
            "machines-vote",
            lambda before, after: "web1",
            Message("Three out of five would be a majority if every node had a vote. Which nodes have one?"),
        ),
        Distractor(
            "the-last-member-takes-it",
            lambda before, after: "node1",
            Message(
                "node1 is still running, but it has only one of three votes. What does a partition without quorum "
                "do by default?"
            ),
        ),
    ),
)

EXERCISES: Final = (SAME_KEY, QUORUM)
