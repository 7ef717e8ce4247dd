"""Lesson 5: scores."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.session import Session

NODES: Final = ["node1", "node2", "node3"]
CONFIG: Final = """\
property stonith-enabled=false
primitive db ocf:pacemaker:Dummy op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
primitive mail ocf:pacemaker:Dummy op monitor interval=10s
rsc_defaults resource-stickiness=200
"""


def fails_back(session: Session) -> bool:
    """Return whether db returns to node1 after node1 crashes and rejoins."""
    return predicates.get_location(predicates.simulate_crash_and_return(session, "node1"), "db") == "node1"


def keeps_others_in_place(session: Session) -> bool:
    """Return whether app and mail keep running where they are when a crashed node rejoins."""
    return all(
        predicates.get_location(predicates.simulate_crash(session, node), name)
        == predicates.get_location(predicates.simulate_crash_and_return(session, node), name)
        != NOWHERE
        for node in session.nodes
        for name in ("app", "mail")
    )


HOME: Final = TaskExercise(
    name="scores/home",
    title=Message("Exercise 1: a home for the database"),
    text=Message(
        "node1 has the fast disks. `db` should live there: if node1 dies it may run elsewhere, but as soon as node1 "
        "is back, `db` should return to it by itself. `app` and `mail` should **not** wander: wherever a failure has "
        "put them, they stay. (*Check* tries it: it crashes each node on a copy of your cluster and lets it return.)"
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"nodes": NODES, "configure": CONFIG}),
    goals=(
        TaskGoal(Message("db runs on node1"), lambda s: predicates.get_location(s, "db") == "node1"),
        TaskGoal(
            Message("when node1 dies, db runs elsewhere"),
            lambda s: bool(predicates.list_locations(predicates.simulate_crash(s, "node1"), "db")),
        ),
        TaskGoal(Message("when node1 is back, so is db"), fails_back),
        TaskGoal(
            Message("app and mail stay where a failure has put them"),
            keeps_others_in_place,
        ),
    ),
    misconceptions=(
        Misconception(
            "pinned",
            lambda s: not predicates.list_locations(predicates.simulate_crash(s, "node1"), "db"),
            Message(
                "Now db cannot run without node1: the other nodes are forbidden, not merely less loved. What is the "
                "difference between a lower score and a negative one?"
            ),
        ),
        Misconception(
            "everybody-wanders",
            lambda s: fails_back(s) and not keeps_others_in_place(s),
            Message(
                "db comes back, but the others wander, too: they have lost what kept them in place. Does the stickiness "
                "of db have to be that of all?"
            ),
        ),
        Misconception(
            "outbid",
            lambda s: bool(predicates.list_constraints(s, "rsc_location", "db", "node1")) and not fails_back(s),
            Message(
                "There is a wish for node1, but when node1 comes back, the node where db runs bids more. Compare the "
                "two numbers."
            ),
        ),
        Misconception(
            "no-inertia",
            lambda s: (
                not predicates.list_constraints(s, "rsc_location", "db")
                and predicates.get_meta_attribute(s, "db", "resource-stickiness") in ("0", "")
            ),
            Message(
                "Without inertia db is free to move, but nothing draws it to node1: at zero everywhere, only the "
                "number of resources decides."
            ),
        ),
        Misconception(
            "no-wish",
            lambda s: not predicates.list_constraints(s, "rsc_location", "db"),
            Message(
                "Today db is on node1 by the luck of a tie. Once it has run elsewhere, which number would call it back?"
            ),
        ),
    ),
)

SUM: Final = QuizExercise(
    name="scores/sum",
    title=Message("Exercise 2: do the sum"),
    text=Message(
        "`db` runs on node1, and resource-stickiness is 100. Three constraints exist: 60 for node2, INFINITY for node3, "
        "and -INFINITY for node3. Now somebody adds one more: again 60 for node2. Where will `db` run?"
    ),
    setup=ExerciseSetup(
        "two-servers",
        (
            {"settle": True},
            # Only when db runs on node1: at the first start, without inertia, the 60 would take it to node2.
            {"at": "node1", "run": "crm configure location one db 60: node2"},
            {"settle": True},
        ),
        {
            "nodes": NODES,
            "configure": "property stonith-enabled=false\n"
            "primitive db ocf:pacemaker:Dummy op monitor interval=10s\n"
            "rsc_defaults resource-stickiness=100\n"
            "location two db inf: node3\nlocation three db -inf: node3\n",
        },
    ),
    inputs=({"at": "node1", "run": "crm configure location four db 60: node2"}, {"settle": True}),
    question=ClusterQuestion("where", "db"),
    distractors=(
        Distractor(
            "largest-constraint-wins",
            lambda before, after: "node1",
            Message("Each constraint alone loses against 100. But does the scheduler compare constraints, or nodes?"),
        ),
        Distractor(
            "infinity-always-wins",
            lambda before, after: "node3",
            Message("node3 has both INFINITY and -INFINITY. What is their sum?"),
        ),
        Distractor(
            "a-ban-stops-everything",
            lambda before, after: "nowhere",
            Message("A ban speaks about one node only. Which nodes are left, and with which sums?"),
        ),
    ),
)

EXERCISES: Final = (HOME, SUM)
