"""Lesson 14: an imported cluster configuration."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    can_be_fenced,
    get_cluster_option,
    get_location,
    list_cli_constraints,
    list_locations,
)
from hasim.course.question import ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.importers import parse_config
from hasim.replay.sandbox import simulate
from hasim.session import Session

ERP: Final = """\
node 1: alpha
node 2: beta
primitive st-alpha stonith:fence_ipmilan params ip=10.1.0.11 username=admin password=x pcmk_host_list={alpha} op monitor interval=60s
primitive st-beta stonith:fence_ipmilan params ip=10.1.0.12 username=admin password=x pcmk_host_list=beta op monitor interval=60s
primitive fs ocf:heartbeat:Filesystem params device=/dev/sdb1 directory=/srv fstype=xfs op monitor interval=20s
primitive vip ocf:heartbeat:IPaddr2 params ip=10.1.0.50 cidr_netmask=24 op monitor interval=10s
group erp fs vip
primitive backup ocf:pacemaker:Dummy op monitor interval=60s
{more}
property stonith-enabled=true
rsc_defaults resource-stickiness=1000 migration-threshold=3
"""
DEFECTIVE_CONFIG: Final = ERP.format(alpha="beta", more="location cli-ban-erp-on-beta erp role=Started -inf: beta")
ANTI_COLOCATED_CONFIG: Final = ERP.format(
    alpha="alpha", more="colocation backup-elsewhere -inf: backup erp\nlocation home erp 100: alpha"
)


def build_setup(text: str) -> ExerciseSetup:
    """Build a setup by importing a configuration."""
    imported = parse_config(text)
    return ExerciseSetup("own", ({"settle": True},), {"cib": imported.cib.text(), "dialect": str(imported.dialect)})


def simulate_power_loss(session: Session, node: str) -> Session:
    """Return a fork of the session, advanced to 30 seconds after the node loses power."""
    return simulate(session, {"fault": "power-off", "node": node}, {"wait": 30}, settle=False)


def is_erp_running(session: Session) -> bool:
    """Return whether the ERP file system and address run together on exactly one node."""
    return len(list_locations(session, "vip")) == 1 and list_locations(session, "vip") == list_locations(session, "fs")


def survives_loss_of(session: Session, node: str) -> bool:
    """Return whether the ERP system runs after the node loses power."""
    return is_erp_running(simulate_power_loss(session, node))


SIGN: Final = TaskExercise(
    name="own/sign",
    title=Message("Exercise 1: Review a production configuration"),
    text=Message(
        "This ERP system has run on alpha for a year, but nobody has tested a failover. Find out what "
        "happens when alpha fails. Then fix the configuration so that the `erp` group keeps running after "
        "**either** node fails. Keep fencing enabled."
    ),
    setup=build_setup(DEFECTIVE_CONFIG),
    goals=(
        TaskGoal(Message("the ERP system is running"), is_erp_running),
        TaskGoal(
            Message("the ERP system survives the failure of alpha"),
            lambda s: survives_loss_of(s, "alpha"),
        ),
        TaskGoal(
            Message("the ERP system survives the failure of beta"),
            lambda s: survives_loss_of(s, "beta"),
        ),
        TaskGoal(
            Message("both nodes can be fenced"),
            lambda s: all(can_be_fenced(s, node) for node in s.nodes),
        ),
        TaskGoal(
            Message("fencing is enabled"),
            lambda s: get_cluster_option(s, "stonith-enabled") in ("", "true"),
        ),
    ),
    misconceptions=(
        Misconception(
            "switched-the-safety-off",
            lambda s: get_cluster_option(s, "stonith-enabled") == "false",
            Message(
                "Without fencing, the group fails over even if the other node is still running and writing to the "
                "same disk. Enable fencing again."
            ),
        ),
        Misconception(
            "nobody-can-fence-alpha",
            lambda s: not list_cli_constraints(s) and not can_be_fenced(s, "alpha"),
            Message(
                "The group is now allowed to run on beta, but a failure of alpha leaves that node UNCLEAN, and "
                "nothing fails over. Check the pcmk_host_list parameter of each fence device. Which device can "
                "fence alpha?"
            ),
        ),
        Misconception(
            "an-old-order",
            lambda s: bool(list_cli_constraints(s)),
            Message(
                "A constraint prevents erp from running on beta. Look for one that a move or ban command left "
                "behind. Its ID starts with cli-."
            ),
        ),
    ),
)

BACKUP: Final = QuizExercise(
    name="own/backup",
    title=Message("Exercise 2: Anti-colocation with one node left"),
    text=Message(
        "The `erp` group runs on alpha, and `backup` runs on beta. The constraint `colocation "
        "backup-elsewhere -inf: backup erp` keeps them apart, and fencing works. Now alpha suffers a "
        "hardware failure and stays down. Where will `backup` run?"
    ),
    setup=build_setup(ANTI_COLOCATED_CONFIG),
    inputs=({"fault": "power-off", "node": "alpha"}, {"wait": 30}),
    question=ClusterQuestion("where", "backup"),
    distractors=(
        Distractor(
            "it-was-there-first",
            lambda before, after: get_location(before, "backup"),
            Message(
                "The erp group fails over to beta, and it cannot share a node with backup. According to the "
                "constraint, which of the two is placed first?"
            ),
        ),
        Distractor(
            "they-change-places",
            lambda before, after: get_location(before, "vip"),
            Message("That node has no power."),
        ),
    ),
)

EXERCISES: Final = (SIGN, BACKUP)
