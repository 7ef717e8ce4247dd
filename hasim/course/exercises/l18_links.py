"""Lesson 18: redundant Corosync links, and alerts."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import list_locations
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import NODES, get_peer
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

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


TOLD: Final = TaskExercise(
    name="links/told",
    title=Message("Exercise 1: nobody was told"),
    text=Message(
        "Last night node1 died, node2 took over, and nobody was told, although an alert is configured. Its "
        "program `{alert_agent}` should write a line to `{log}`. Find out why it did not, and see to it that "
        "the loss of either node is reported.",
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
            Message("the loss of node1 is reported"),
            lambda s: alerts_on_loss(s, "node1"),
        ),
        TaskGoal(
            Message("the loss of node2 is reported"),
            lambda s: alerts_on_loss(s, "node2"),
        ),
        TaskGoal(Message("the address is up"), lambda s: len(list_locations(s, "vip")) == 1),
    ),
    misconceptions=(
        Misconception(
            "only-where-i-was",
            lambda s: any(alerts_on_loss(s, node) for node in NODES),
            Message(
                "The loss of one of the two would be reported. Who calls the program: the node that is lost, or the one that notices it?"
            ),
        ),
        Misconception(
            "there-is-not-enough",
            lambda s: all(s.world.machines[node].files.is_file(ALERT_AGENT) for node in NODES),
            Message("The program is on both nodes now, and still nothing is written. Try to run it yourself."),
        ),
        Misconception(
            "configured-is-not-enough",
            lambda s: not s.world.machines["node2"].files.is_file(ALERT_AGENT),
            Message("The configuration is the same on both nodes. Are the files that it names on both, too?"),
        ),
    ),
)

ONE_LEFT: Final = QuizExercise(
    name="links/one-left",
    title=Message("Exercise 2: one left"),
    text=Message(
        "Two nodes, two links between them, no fencing; the address vip is on node1. A month ago the first link was cut, and nothing "
        "happened. Tonight the second one is cut. On which nodes will vip be?"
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
            Message("That was so after the first cut. Over which link would the nodes talk now?"),
        ),
        Distractor(
            "it-moves-away",
            lambda before, after: "node2",
            Message("node2 does take it. Who tells node1 to let it go?"),
        ),
    ),
)

EXERCISES: Final = (TOLD, ONE_LEFT)
