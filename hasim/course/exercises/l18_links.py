"""Lesson 18: redundant Corosync links, and alerts."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import list_locations
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import NODES, get_peer
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

CLUSTER: Final = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.203 cidr_netmask=24 op monitor interval=10s
"""
ALERT_AGENT: Final = "/usr/local/bin/tell"
LOG: Final = "/var/log/told"
SCRIPT: Final = f"""\
#!/bin/sh
echo "$CRM_alert_kind $CRM_alert_node $CRM_alert_desc" >> {LOG}
"""


def read_alert_log(session: Session, node: str) -> str:
    """Return the alert agent's log on a node."""
    files = session.world.machines[node].files
    return files.read(LOG) if files.is_file(LOG) else ""


def alerts_on_loss(session: Session, lost: str) -> bool:
    """Return whether the peer logs an alert when the node `lost` crashes."""
    after = simulate(session, {"fault": "power-off", "node": lost})
    new = read_alert_log(after, get_peer(lost)).removeprefix(read_alert_log(session, get_peer(lost)))
    return any(lost in line for line in new.splitlines())


MISSING_ALERT: Final = TaskExercise(
    name="links/told",
    title=Message("Exercise 1: A missing alert"),
    text=Message(
        "Last night, node1 failed and node2 took over, but the configured alert did not report it. The "
        "alert agent `{alert_agent}` should have written a line to `{log}`. Find the cause, and make sure "
        "that the failure of either node is reported.",
        alert_agent=ALERT_AGENT,
        log=LOG,
    ),
    setup=ExerciseSetup(
        "two-servers",
        (
            {"settle": True},
            {"at": "node1", "write": ALERT_AGENT, "text": SCRIPT},
            {"at": "node1", "run": f"crm configure alert tell {ALERT_AGENT}"},
            {"settle": True},
        ),
        {"configure": CLUSTER},
    ),
    goals=(
        TaskGoal(
            Message("a failure of node1 is reported"),
            lambda s: alerts_on_loss(s, "node1"),
        ),
        TaskGoal(
            Message("a failure of node2 is reported"),
            lambda s: alerts_on_loss(s, "node2"),
        ),
        TaskGoal(Message("the virtual IP address is running"), lambda s: len(list_locations(s, "vip")) == 1),
    ),
    misconceptions=(
        Misconception(
            "only-where-i-was",
            lambda s: any(alerts_on_loss(s, node) for node in NODES),
            Message(
                "Failures are reported for only one of the two nodes. The alert agent runs on the surviving node, "
                "so it must work on both."
            ),
        ),
        Misconception(
            "there-is-not-enough",
            lambda s: all(s.world.machines[node].files.is_file(ALERT_AGENT) for node in NODES),
            Message(
                "The alert agent is now on both nodes, but it still writes nothing. Try running it from the terminal."
            ),
        ),
        Misconception(
            "configured-is-not-enough",
            lambda s: not s.world.machines["node2"].files.is_file(ALERT_AGENT),
            Message(
                "Pacemaker copies the configuration to every node, but not the files that it refers to. Check "
                "that the alert agent exists on both nodes."
            ),
        ),
    ),
)

ONE_LEFT: Final = QuizExercise(
    name="links/one-left",
    title=Message("Exercise 2: Losing the second link"),
    text=Message(
        "Two nodes are connected by two links, and fencing is disabled. The virtual IP address `vip` runs "
        "on node1. The first link failed a month ago with no visible effect. Now the second link fails "
        "too. Where will `vip` run?"
    ),
    setup=ExerciseSetup(
        "two-servers",
        ({"settle": True}, {"fault": "cut", "between": list(NODES)}, {"settle": True}),
        {"configure": CLUSTER, "links": 2},
    ),
    inputs=({"fault": "cut", "between": list(NODES), "link": 1}, {"settle": True}),
    choices=(*NODES, ",".join(NODES), NOWHERE),
    question=ClusterQuestion("where", "vip"),
    distractors=(
        Distractor(
            "two-links-always-help",
            lambda before, after: "node1",
            Message(
                "That was the result of the first failure, when one link still worked. Can the nodes communicate now?"
            ),
        ),
        Distractor(
            "it-moves-away",
            lambda before, after: "node2",
            Message("node2 does start vip. Without fencing, does anything stop it on node1?"),
        ),
    ),
)

EXERCISES: Final = (MISSING_ALERT, ONE_LEFT)
