"""Lesson 17: watchdog self-fencing with SBD."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Inputs, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_cluster_option, get_location, list_locations
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

NODES: Final = ("node1", "node2", "node3")
CLUSTER: Final = """\
property stonith-enabled=true
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location home db 100: node3
"""
WATCHDOG: Final = "echo softdog > /etc/modules-load.d/watchdog.conf; modprobe softdog; systemctl enable sbd"


def run_on_all(*lines: str) -> Inputs:
    """Return inputs that run each command on all nodes in turn and then let the cluster settle."""
    return (*({"at": node, "run": line} for line in lines for node in NODES), {"settle": True})


ENABLE_SBD: Final = run_on_all(WATCHDOG, "systemctl stop pacemaker corosync", "systemctl start pacemaker")
"""Inputs that enable diskless SBD on every node."""
SET_WATCHDOG_TIMEOUT: Final[Inputs] = (
    {"at": "node1", "run": "crm configure property stonith-watchdog-timeout=10"},
    {"settle": True},
)


def recovers_from_isolation(session: Session) -> bool:
    """Return whether db runs on exactly one other node after its node is isolated."""
    home = get_location(session, "db")
    after = simulate(session, {"fault": "unplug", "node": home}) if home in NODES else None
    return (
        after is not None and list_locations(after, "db") not in ([], [home]) and len(list_locations(after, "db")) == 1
    )


def is_sbd_running(session: Session) -> bool:
    """Return whether sbd runs on every node."""
    return all(machine.processes.find_by_name("sbd") for machine in session.world.machines.values())


ENABLE: Final = TaskExercise(
    name="watchdog/enable",
    title=Message("Exercise 1: Fencing without a power switch"),
    text=Message(
        "You rent three servers from a provider that offers no remote power control. `db` does not start, "
        "because the cluster requires fencing and has no fence device. Get `db` running. If its node is "
        "disconnected from the network, another node must take over, and `db` must never run on two nodes "
        "at once."
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"nodes": list(NODES), "configure": CLUSTER}),
    goals=(
        TaskGoal(Message("db is running"), lambda s: len(list_locations(s, "db")) == 1),
        TaskGoal(
            Message("if its node is disconnected, db fails over to exactly one other node"),
            recovers_from_isolation,
        ),
        TaskGoal(
            Message("fencing is still enabled"),
            lambda s: get_cluster_option(s, "stonith-enabled") == "true",
        ),
    ),
    misconceptions=(
        Misconception(
            "promise-without-a-guard",
            lambda s: s.view() is None,
            Message(
                "Pacemaker has shut down on every node. It does this when stonith-watchdog-timeout is set but the "
                "sbd daemon is not running."
            ),
        ),
        Misconception(
            "switched-the-safety-off",
            lambda s: get_cluster_option(s, "stonith-enabled") != "true",
            Message(
                "With fencing disabled, the cluster cannot confirm that db has stopped on a disconnected node. "
                "Enable fencing, and set up a method that needs no power switch."
            ),
        ),
        Misconception(
            "never-told-how-long",
            is_sbd_running,
            Message(
                "Every node can now fence itself, but Pacemaker does not rely on self-fencing yet. Set the "
                "cluster property that specifies how long to wait for the watchdog."
            ),
        ),
    ),
)

LAST: Final = QuizExercise(
    name="watchdog/last",
    title=Message("Exercise 2: The last remaining node"),
    text=Message(
        "A three-node cluster uses diskless SBD with a `stonith-watchdog-timeout` of 10 seconds, and `db` "
        "runs on node3. Now node1 and node2 lose power at the same time, while node3 remains healthy. "
        "Where will `db` be running five minutes later?"
    ),
    setup=ExerciseSetup(
        "two-servers", (*ENABLE_SBD, *SET_WATCHDOG_TIMEOUT), {"nodes": list(NODES), "configure": CLUSTER}
    ),
    inputs=(
        {"fault": "power-off", "node": "node1"},
        {"fault": "power-off", "node": "node2"},
        {"wait": 300},
        {"settle": True},
    ),
    question=ClusterQuestion("where", "db"),
    distractors=(
        Distractor(
            "the-survivor-keeps-it",
            lambda before, after: "node3",
            Message(
                "node3 cannot tell whether the other nodes have failed or are only unreachable. How many votes "
                "does it have, and what does sbd do without quorum?"
            ),
        ),
        Distractor(
            "somebody-takes-over",
            lambda before, after: "node1",
            Message("That node has no power."),
        ),
    ),
)

EXERCISES: Final = (ENABLE, LAST)
