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
    title=Message("Exercise 1: Configure automatic failback"),
    text=Message(
        "node1 has the fastest disks, so `db` should run there whenever possible. Configure `db` to fail "
        "over if node1 fails and to move back automatically when node1 rejoins. `app` and `mail` must "
        "**not** move back after a failover. **Check** tests this by crashing and restarting each node in "
        "a copy of your cluster."
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"nodes": NODES, "configure": CONFIG}),
    goals=(
        TaskGoal(Message("db runs on node1"), lambda s: predicates.get_location(s, "db") == "node1"),
        TaskGoal(
            Message("db fails over if node1 fails"),
            lambda s: bool(predicates.list_locations(predicates.simulate_crash(s, "node1"), "db")),
        ),
        TaskGoal(Message("db moves back when node1 rejoins"), fails_back),
        TaskGoal(
            Message("app and mail do not move back after a failover"),
            keeps_others_in_place,
        ),
    ),
    misconceptions=(
        Misconception(
            "pinned",
            lambda s: not predicates.list_locations(predicates.simulate_crash(s, "node1"), "db"),
            Message(
                "db cannot run anywhere if node1 fails. A negative score bans a node, so give node1 a higher "
                "score instead of giving the other nodes negative scores."
            ),
        ),
        Misconception(
            "everybody-wanders",
            lambda s: fails_back(s) and not keeps_others_in_place(s),
            Message(
                "db moves back, but the other resources also move when a node rejoins. Keep their stickiness, and "
                "change the scores for db only."
            ),
        ),
        Misconception(
            "outbid",
            lambda s: bool(predicates.list_constraints(s, "rsc_location", "db", "node1")) and not fails_back(s),
            Message(
                "db has a location constraint for node1, but its current node still has the higher score when "
                "node1 rejoins. Compare the constraint's score with resource-stickiness."
            ),
        ),
        Misconception(
            "no-inertia",
            lambda s: (
                not predicates.list_constraints(s, "rsc_location", "db")
                and predicates.get_meta_attribute(s, "db", "resource-stickiness") in ("0", "")
            ),
            Message(
                "Without stickiness, db is free to move, but nothing makes it prefer node1. When all scores are "
                "0, placement depends only on the number of resources on each node."
            ),
        ),
        Misconception(
            "no-wish",
            lambda s: not predicates.list_constraints(s, "rsc_location", "db"),
            Message(
                "db has no location constraint, so it has no reason to return to node1 after a failover. Raise "
                "its score on node1."
            ),
        ),
    ),
)

SUM: Final = QuizExercise(
    name="scores/sum",
    title=Message("Exercise 2: Add up the scores"),
    text=Message(
        "`db` is running on node1 with a stickiness of 100. It has three location constraints: 60 for "
        "node2, `INFINITY` for node3, and `-INFINITY` for node3. If you add a fourth constraint with a "
        "score of 60 for node2, where will `db` run?"
    ),
    setup=ExerciseSetup(
        "two-servers",
        (
            {"settle": True},
            # Add this constraint only once db runs on node1. At the first start, without stickiness, it would place db
            # on node2.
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
            Message(
                "Each score of 60 is lower than the stickiness of 100, but Pacemaker compares the total scores of "
                "the nodes."
            ),
        ),
        Distractor(
            "infinity-always-wins",
            lambda before, after: "node3",
            Message("node3 has both INFINITY and -INFINITY. What is their sum?"),
        ),
        Distractor(
            "a-ban-stops-everything",
            lambda before, after: "nowhere",
            Message("A ban applies to only one node. Add up the scores on each of the other nodes."),
        ),
    ),
)

EXERCISES: Final = (HOME, SUM)
