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
    title=Message("Exercise 1: web1 stays offline"),
    text=Message(
        "`web1` was reinstalled last night. Since then the cluster cannot connect to it, although ping works, and `app` runs on "
        "another node. Bring `app` back to web1."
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
        TaskGoal(Message("app runs on web1"), lambda s: get_location(s, "app") == "web1"),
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
                "The connection is tried and refused, again and again. How do the cluster and web1 recognise each other?"
            ),
        ),
        Misconception(
            "repaired-not-told",
            has_same_key,
            Message(
                "web1 would accept the connection now. But the cluster remembers the failures, and does not try again."
            ),
        ),
    ),
)

QUORUM: Final = QuizExercise(
    name="remote/quorum",
    title=Message("Exercise 2: three of five"),
    text=Message(
        "Three nodes with Corosync, node1 to node3, and two remote nodes, web1 and web2. `no-quorum-policy` is not set, and there is no fencing. "
        "`app` runs on web1. node2 and node3 lose power: three of five machines are left. Where will app run?"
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
            Message("Three of five would be a majority, if all of them had a vote. Who has one?"),
        ),
        Distractor(
            "the-last-member-takes-it",
            lambda before, after: "node1",
            Message("node1 is alive. Count its votes: what does it do without quorum?"),
        ),
    ),
)

EXERCISES: Final = (SAME_KEY, QUORUM)
