"""Lesson 12: clones and a database pair."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Inputs, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_location, get_roles, get_view, list_constraints
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.pacemaker.records import OperationRecord, OperationStartRecord
from hasim.session import Session
from hasim.session.sandbox import simulate

CREATE_DATA_DIRS: Final = "mkdir -p /var/lib/pgsql/data /var/lib/pgsql/tmp; echo 15 > /var/lib/pgsql/data/PG_VERSION"
LOCK: Final = "/var/lib/pgsql/tmp/PGSQL.lock"
PGSQL_CONFIG: Final = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive pg ocf:heartbeat:pgsql params rep_mode=sync node_list="node1 node2" \
op start timeout=120s interval=0 op stop timeout=120s interval=0 \
op promote timeout=120s interval=0 op demote timeout=120s interval=0 \
op monitor interval=10s role=Master timeout=60s op monitor interval=11s role=Slave timeout=60s
clone pgs pg meta promotable=true notify=true
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.203 nic=ens33 cidr_netmask=24 op monitor interval=10s
"""
VIP_CONSTRAINTS: Final = """\
colocation vip-with-primary inf: vip pgs:Master
order promote-first Mandatory: pgs:promote vip:start
"""


def build_setup(configuration: str, *commands: str) -> ExerciseSetup:
    """Build a two-node setup with data directories, the configuration, and further commands run on node1."""
    load: Inputs = (
        *({"at": node, "run": CREATE_DATA_DIRS} for node in ("node1", "node2")),
        {"at": "node1", "write": "/root/pair.crm", "text": configuration},
        {"at": "node1", "run": "crm configure load update /root/pair.crm"},
        {"settle": True},
    )
    extra: Inputs = tuple(entry for line in commands for entry in ({"at": "node1", "run": line}, {"settle": True}))
    return ExerciseSetup("two-servers", (*load, *extra))


def get_primary(session: Session) -> str:
    """Return the node of the promoted instance, or ""."""
    return next((node for node, role in get_roles(session, "pg").items() if role == "Promoted"), "")


def simulate_primary_crash(session: Session) -> Session:
    """Return a fork in which the primary's processes have been killed."""
    return simulate(session, {"at": get_primary(session), "run": "pkill -9 postgres"})


def is_vip_on_primary(session: Session) -> bool:
    """Return whether vip is on the primary, both now and after the primary crashes."""
    after = simulate_primary_crash(session)
    return all(get_location(state, "vip") == get_primary(state) != "" for state in (session, after)) and get_primary(
        after
    ) != get_primary(session)


def starts_vip_after_promotion(session: Session) -> bool:
    """Return whether vip starts only once the promotion has completed after a primary crash."""
    records = [
        record for step in simulate_primary_crash(session).history[len(session.history) :] for record in step.records
    ]
    promotions = [
        record.time for record in records if isinstance(record, OperationRecord) and record.operation == "promote"
    ]
    starts = [
        record.time
        for record in records
        if isinstance(record, OperationStartRecord) and (record.operation, record.resource) == ("start", "vip")
    ]
    return bool(promotions) and bool(starts) and max(promotions) <= min(starts)


FOLLOW: Final = TaskExercise(
    name="clones/follow",
    title=Message("Exercise 1: follow the primary"),
    text=Message(
        "The pair replicates, but nothing ties the address `vip` to it. Applications write through `vip`, so it must "
        "always be where `pg` is **promoted**, also after a crash of the primary, and it must not answer before the "
        "promotion is done. (*Check* crashes the primary on a copy.)"
    ),
    setup=build_setup(PGSQL_CONFIG, "crm configure location elsewhere vip 50: node2"),
    goals=(
        TaskGoal(
            Message("vip is with the primary, whatever happens to it"),
            is_vip_on_primary,
        ),
        TaskGoal(Message("vip comes after the promotion"), starts_vip_after_promotion),
    ),
    misconceptions=(
        Misconception(
            "tail-wags-the-dog",
            lambda s: any(
                constraint.get("rsc") == "pgs" for constraint in list_constraints(s, "rsc_colocation", "vip", "pgs")
            ),
            Message("You have told the database to follow the address. Which of the two knows where the good data is?"),
        ),
        Misconception(
            "any-instance-will-do",
            lambda s: any(
                constraint.get("with-rsc-role") not in ("Promoted", "Master")
                for constraint in list_constraints(s, "rsc_colocation", "vip", "pgs")
            ),
            Message("vip is now with pgs, but pgs runs on both nodes. Which instance do you mean?"),
        ),
        Misconception(
            "then-means-promote-too",
            lambda s: any(
                constraint.get("first-action") == "promote" and constraint.get("then-action") is None
                for constraint in list_constraints(s, "rsc_order", "vip", "pgs")
            ),
            Message(
                "The order names an action for the first. Where none is named for the second, it is the same one: but an "
                "address is never promoted."
            ),
        ),
        Misconception(
            "when-without-where",
            lambda s: (
                bool(list_constraints(s, "rsc_order", "vip", "pgs"))
                and not list_constraints(s, "rsc_colocation", "vip", "pgs")
            ),
            Message("You have said when vip starts, but nobody has said where. An order works across nodes."),
        ),
        Misconception(
            "answers-too-early",
            lambda s: is_vip_on_primary(s) and not starts_vip_after_promotion(s),
            Message(
                "The place is right. But after a crash, vip answers while the standby is still a standby, and writes fail. "
                "Where is one thing; when is another."
            ),
        ),
        Misconception(
            "pinned",
            lambda s: len(list_constraints(s, "rsc_location", "vip")) > 1 or get_location(s, "vip") == get_primary(s),
            Message("At the moment they are together, but by luck or by name of a node. What if the primary moves?"),
        ),
    ),
)


def get_role_on_node1(session: Session) -> str:
    """The role of pg on node1."""
    return get_roles(session, "pg").get("node1", "Stopped")


RETURNS: Final = QuizExercise(
    name="clones/returns",
    title=Message("Exercise 2: the return of the primary"),
    text=Message(
        "The complete pair, node1 is primary. node1 loses power, and comes back ten minutes later; its services start. "
        "Nobody does anything else. What is `pg` on node1 then?"
    ),
    setup=build_setup(PGSQL_CONFIG + VIP_CONSTRAINTS),
    inputs=(
        {"fault": "power-off", "node": "node1"},
        {"wait": 600},
        {"fault": "power-on", "node": "node1"},
        {"settle": True},
    ),
    choices=("Promoted", "Unpromoted", "Stopped"),
    question=ClusterQuestion("role", "pg", "node1"),
    distractors=(
        Distractor(
            "takes-its-role-back",
            lambda before, after: get_role_on_node1(before),
            Message(
                "Two primaries, or the new one demoted for the sake of the old? Whose promotion score is higher by then?"
            ),
        ),
        Distractor(
            "just-follows",
            lambda before, after: "Unpromoted",
            Message(
                "That would be nice. But the last thing that node1 was sure of is that it was the primary. What did the "
                "agent leave on its disk, and who has removed it?"
            ),
        ),
    ),
)

REJOIN: Final = TaskExercise(
    name="clones/rejoin",
    title=Message("Exercise 3: a pair again"),
    text=Message(
        "The primary on node1 has crashed, node2 has taken over. A colleague has rebuilt the data on node1 and left the "
        "rest to you: make it a pair again, with node2 as primary and node1 streaming as its standby."
    ),
    setup=build_setup(PGSQL_CONFIG + VIP_CONSTRAINTS, "pkill -9 postgres"),
    goals=(
        TaskGoal(Message("node2 is the primary"), lambda s: get_primary(s) == "node2"),
        TaskGoal(
            Message("node1 follows as a standby"),
            lambda s: get_role_on_node1(s) == "Unpromoted",
        ),
        TaskGoal(
            Message("no failures are remembered"),
            lambda s: not get_view(s).failcounts,
        ),
    ),
    misconceptions=(
        Misconception(
            "lost-the-primary",
            lambda s: get_primary(s) != "node2",
            Message(
                "The good data was on node2, and now it is not the primary any more. Start over: nothing has to move."
            ),
        ),
        Misconception(
            "forgotten-not-repaired",
            lambda s: s.world.machines["node1"].files.is_file(LOCK),
            Message(
                "The start on node1 is refused before PostgreSQL is even tried. The failed action in crm_mon tells why."
            ),
        ),
        Misconception(
            "nobody-told-the-cluster",
            lambda s: not s.world.machines["node1"].files.is_file(LOCK) and bool(get_view(s).failcounts),
            Message(
                "The way is free, but the cluster still remembers that a start on node1 has failed, and that is enough for "
                "it never to try again."
            ),
        ),
    ),
)

EXERCISES: Final = (FOLLOW, RETURNS, REJOIN)
