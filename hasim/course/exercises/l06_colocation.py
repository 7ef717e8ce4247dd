"""Lesson 6: colocation, order, groups."""

from collections.abc import Mapping
from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_location, list_constraints, list_locations, simulate_crash
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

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
    title=Message("Exercise 1: two baskets"),
    text=Message(
        "Two name servers, `dns1` and `dns2`, both like node1, and so both run there: if node1 dies, both are gone for "
        "a while. Let them run on **different** nodes as long as there are two. But if only one node is left, both "
        "shall run on it: two name servers in one basket are better than one. Leave the two location constraints alone. "
        "(*Check* tries it with each node dead.)"
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"configure": DNS_CONFIG}),
    goals=(
        TaskGoal(Message("dns1 and dns2 run on different nodes"), run_apart),
        TaskGoal(
            Message("if a node dies, both run on the other"),
            survive_node_loss,
        ),
        TaskGoal(
            Message("if one has to leave its node, the other one gives way"),
            swap_on_ban,
        ),
        TaskGoal(
            Message("both constraints for node1 are as they were"),
            lambda s: all(get_location_score(s, name) == "50" for name in ("fast-one", "fast-two")),
        ),
    ),
    misconceptions=(
        Misconception(
            "never-together",
            lambda s: run_apart(s) and not survive_node_loss(s),
            Message("Apart they are. But what if one node is left? A score of -INFINITY means never, not even then."),
        ),
        Misconception(
            "wishes-removed",
            lambda s: any(get_location_score(s, name) != "50" for name in ("fast-one", "fast-two")),
            Message(
                "One of the two wishes for node1 is not as it was. They belong to somebody else, and are no mistake: only "
                "the sentence that both should not be in the same place is missing."
            ),
        ),
        Misconception(
            "too-weak",
            lambda s: bool(list_constraints(s, "rsc_colocation", "dns1", "dns2")) and not run_apart(s),
            Message(
                "There is a colocation, but the scores still add up in favour of being together. Do the sum for each "
                "node: what speaks for it, what against? And mind the sign."
            ),
        ),
        Misconception(
            "pinned-apart",
            lambda s: len(list_constraints(s, "rsc_location")) > 2 and not list_constraints(s, "rsc_colocation"),
            Message(
                "You have told each where to be. Say what you really want instead: that they should not be in the same "
                "place, wherever that is."
            ),
        ),
    ),
)


def get_location_score(session: Session, name: str) -> str:
    """Return the node1 score of the location constraint with the given id, or ""."""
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
    title=Message("Exercise 2: read it again"),
    text=Message(
        "The configuration has `order sequence Mandatory: db app` and `colocation together inf: db app`. Somebody stops "
        "`app` for an update. Where will `db` run meanwhile? (At the moment both run on the same node: see the Board.)"
    ),
    setup=ExerciseSetup("two-servers", ({"settle": True},), {"configure": CHAIN_CONFIG}),
    inputs=STOP_APP,
    question=ClusterQuestion("where", "db"),
    distractors=(
        Distractor(
            "same-direction-in-both",
            lambda before, after: get_location(before, "db"),
            Message(
                "In the order db comes first and needs nobody. But read the colocation as a sentence: who goes where "
                "whom is?"
            ),
        ),
        Distractor(
            "it-moves-away",
            lambda before, after: next(node for node in before.nodes if node != get_location(before, "db")),
            Message("On the other node there is no app either. What would the colocation say there?"),
        ),
    ),
)

EXERCISES: Final = (APART, DIRECTION)
