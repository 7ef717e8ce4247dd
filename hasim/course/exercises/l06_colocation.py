"""Lesson 6: colocation, order, groups."""

from collections.abc import Mapping
from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_location, list_constraints, list_locations, simulate_crash
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

DNS_CONFIG: Final = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive dns1 ocf:pacemaker:Dummy op monitor interval=10s
primitive dns2 ocf:pacemaker:Dummy op monitor interval=10s
location fast-one dns1 50: node1
location fast-two dns2 50: node1
"""


def run_apart(session: Session) -> bool:
    """Return whether the name servers run on different nodes."""
    first, second = list_locations(session, "dns1"), list_locations(session, "dns2")
    return bool(first) and bool(second) and first != second


def swap_on_ban(session: Session) -> bool:
    """Return whether banning either name server from its node swaps the two."""
    outcomes = {name: simulate(session, _ban_from_current_node(session, name)) for name in ("dns1", "dns2")}
    return all(
        run_apart(outcome) and get_location(outcome, name) != get_location(session, name)
        for name, outcome in outcomes.items()
    )


def _ban_from_current_node(session: Session, name: str) -> Mapping[str, str]:
    node = get_location(session, name)
    return {"at": "node1", "run": f"crm configure location hasim-trial {name} -inf: {node}"}


def survive_node_loss(session: Session) -> bool:
    """Return whether both name servers run after either node crashes."""
    return all(
        list_locations(simulate_crash(session, node), name) for node in ("node1", "node2") for name in ("dns1", "dns2")
    )


APART: Final = TaskExercise(
    name="together/apart",
    title=Message("Exercise 1: Keep two resources apart"),
    text=Message(
        "Two name servers, `dns1` and `dns2`, both prefer node1, so a failure of that node interrupts "
        "both at once. Make them run on **different** nodes while both nodes are available, even after "
        "one of them is moved. If only one node is available, both name servers must run on it. Do not "
        "change the two existing location constraints. **Check** tests the failure of each node and a ban "
        "on each name server."
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"configure": DNS_CONFIG}),
    goals=(
        TaskGoal(Message("dns1 and dns2 run on different nodes"), run_apart),
        TaskGoal(
            Message("if a node fails, both name servers run on the other node"),
            survive_node_loss,
        ),
        TaskGoal(
            Message("if either name server is banned from its node, the two swap nodes"),
            swap_on_ban,
        ),
        TaskGoal(
            Message("the two location constraints for node1 are unchanged"),
            lambda s: all(get_location_score(s, name) == "50" for name in ("fast-one", "fast-two")),
        ),
    ),
    misconceptions=(
        Misconception(
            "never-together",
            lambda s: run_apart(s) and not survive_node_loss(s),
            Message(
                "The name servers run on different nodes, but one of them stops if only one node is available. A "
                "score of -INFINITY allows no exceptions, so try a finite score."
            ),
        ),
        Misconception(
            "wishes-removed",
            lambda s: any(get_location_score(s, name) != "50" for name in ("fast-one", "fast-two")),
            Message(
                "One of the location constraints for node1 was changed or removed. Restore it with a score of 50, "
                "and add a separate constraint that keeps the name servers apart."
            ),
        ),
        Misconception(
            "too-weak",
            lambda s: bool(list_constraints(s, "rsc_colocation", "dns1", "dns2")) and not run_apart(s),
            Message(
                "There is a colocation constraint, but the total scores still favor running both name servers on "
                "the same node. Check the sign of the constraint's score, and make sure that it outweighs the "
                "location score of 50."
            ),
        ),
        Misconception(
            "pinned-apart",
            lambda s: len(list_constraints(s, "rsc_location")) > 2 and not list_constraints(s, "rsc_colocation"),
            Message(
                "You used location constraints to assign the name servers to specific nodes. Use a constraint "
                "between the two resources instead, so that they stay apart wherever they run."
            ),
        ),
    ),
)


def get_location_score(session: Session, name: str) -> str:
    """Return the score that the named location constraint gives node1, or ""."""
    constraints = [
        constraint
        for constraint in list_constraints(session, "rsc_location", name)
        if constraint.get("node") == "node1"
    ]
    return next((constraint.get("score") or "" for constraint in constraints), "")


CHAIN_CONFIG: Final = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive db ocf:pacemaker:Dummy op monitor interval=10s
primitive app ocf:pacemaker:Dummy op monitor interval=10s
colocation together inf: db app
order sequence Mandatory: db app
"""
STOP_APP: Final = ({"at": "node1", "run": "crm resource stop app"}, {"settle": True})

DIRECTION: Final = QuizExercise(
    name="together/direction",
    title=Message("Exercise 2: Check the direction of a constraint"),
    text=Message(
        "The configuration contains `order sequence Mandatory: db app` and `colocation together inf: db "
        "app`. In pcs syntax, these constraints are `order db then app` and `colocation add db with app`. "
        "Both resources are running on the same node. If you stop `app` for an update, where will `db` "
        "run?"
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"configure": CHAIN_CONFIG}),
    inputs=STOP_APP,
    question=ClusterQuestion("where", "db"),
    distractors=(
        Distractor(
            "same-direction-in-both",
            lambda before, after: get_location(before, "db"),
            Message(
                "The ordering constraint does not make db depend on app. Now look at the colocation constraint, "
                "in which the dependent resource comes first."
            ),
        ),
        Distractor(
            "it-moves-away",
            lambda before, after: next(node for node in before.nodes if node != get_location(before, "db")),
            Message(
                "app is not running on the other node either. Does the colocation constraint allow db to run there?"
            ),
        ),
    ),
)

EXERCISES: Final = (APART, DIRECTION)
