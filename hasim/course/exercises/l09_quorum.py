"""Lesson 9: quorum and split brain."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_cluster_option, list_locations
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

NODES: Final = ["node1", "node2", "node3", "node4", "node5"]
QUORUM_CONFIG: Final = """\
property stonith-enabled=false
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location home db 100: node1
"""


PARTITION: Final = tuple(
    {"fault": "cut", "between": [a, b]} for a in ("node1", "node2") for b in ("node3", "node4", "node5")
)
"""Faults that separate node1 and node2 from the other three nodes."""

FIVE_NODES: Final = QuizExercise(
    name="quorum/five",
    title=Message("Exercise 1: five nodes"),
    text=Message(
        "Five nodes, `no-quorum-policy` is not set, no fencing. `db` likes node1 best and runs there. The switch between "
        "the rooms fails: node1 and node2 still hear each other, and so do node3, node4 and node5, but not across. "
        "On how many nodes does `db` run when all has settled, and on which?"
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"nodes": NODES, "configure": QUORUM_CONFIG}),
    inputs=(*PARTITION, {"settle": True}),
    choices=(*NODES, "node1,node3", NOWHERE),
    question=ClusterQuestion("where", "db"),
    distractors=(
        Distractor(
            "who-runs-it-keeps-it",
            lambda before, after: "node1",
            Message("It runs there, it likes to be there, and it works there. Count the votes of that side."),
        ),
        Distractor(
            "both-sides-run-it",
            lambda before, after: "node1,node3",
            Message("That would be a split brain. What does a side without quorum do, if nobody has set a policy?"),
        ),
        Distractor(
            "a-cut-stops-all",
            lambda before, after: NOWHERE,
            Message("One side stops, yes. Is there a side with more than half of five?"),
        ),
    ),
)

IGNORE_QUORUM_CONFIG: Final = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive db ocf:pacemaker:Dummy op monitor interval=10s
location home db 100: node3
"""


def is_never_multiple_active(session: Session) -> bool:
    """Return whether isolating any one node leaves at most one instance of db."""
    return all(
        len(list_locations(simulate(session, {"fault": "unplug", "node": node}), "db")) <= 1 for node in session.nodes
    )


def survives_node_loss(session: Session) -> bool:
    """Return whether db still runs after any one node is isolated or crashes."""
    faults = [{"fault": kind, "node": node} for kind in ("unplug", "power-off") for node in session.nodes]
    return all(list_locations(simulate(session, fault), "db") for fault in faults)


PROMISE: Final = TaskExercise(
    name="quorum/promise",
    title=Message("Exercise 2: one copy"),
    text=Message(
        "Three nodes, and a configuration that was copied from a two-node tutorial. Whenever one node is cut off, `db` "
        "runs twice. Change the cluster so that it never runs twice, and still runs somewhere when any single node is cut "
        "off or dies. (*Check* tries every node, both ways.)"
    ),
    setup=ExerciseSetup(
        "two-servers", ({"settle": True},), {"nodes": ["node1", "node2", "node3"], "configure": IGNORE_QUORUM_CONFIG}
    ),
    goals=(
        TaskGoal(Message("db runs now"), lambda s: len(list_locations(s, "db")) == 1),
        TaskGoal(Message("db never runs twice"), is_never_multiple_active),
        TaskGoal(Message("db survives the loss of any node"), survives_node_loss),
    ),
    misconceptions=(
        Misconception(
            "frozen-copy",
            lambda s: get_cluster_option(s, "no-quorum-policy") == "freeze" and not is_never_multiple_active(s),
            Message(
                "A frozen side starts nothing new, but it goes on with what it has. What does it have, and what does the "
                "other side do?"
            ),
        ),
        Misconception(
            "nobody-may",
            lambda s: is_never_multiple_active(s) and not survives_node_loss(s),
            Message(
                "Never twice, but sometimes not at all: now something keeps db from running on the side that may act."
            ),
        ),
        Misconception(
            "still-ignoring",
            lambda s: get_cluster_option(s, "no-quorum-policy") == "ignore",
            Message("Every side still acts as if it had quorum. With three nodes, who would have it after a cut?"),
        ),
    ),
)

EXERCISES: Final = (FIVE_NODES, PROMISE)
