"""Lesson 14: somebody's own cluster."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    can_be_fenced,
    get_cluster_option,
    get_location,
    list_cli_constraints,
    list_locations,
)
from hasim.course.question import Distractor, QuizExercise, where
from hasim.i18n.message import Message
from hasim.importers import parse_config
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
    """A start with servers that fit the configuration, which is read like that of a user."""
    taken = parse_config(text)
    return ExerciseSetup("own", ({"settle": True},), {"cib": taken.cib.text(), "dialect": str(taken.dialect)})


def simulate_power_loss(session: Session, node: str) -> Session:
    """The session 30 seconds after a node has lost power, on a branch."""
    branch = session.fork("lost")
    branch.apply({"fault": "power-off", "node": node})
    branch.apply({"wait": 30})
    return branch


def is_erp_running(session: Session) -> bool:
    """Whether the disk and the address of the ERP system run on the same node, and only there."""
    return len(list_locations(session, "vip")) == 1 and list_locations(session, "vip") == list_locations(session, "fs")


def survives_loss_of(session: Session, node: str) -> bool:
    """Whether the ERP system runs after the loss of the node."""
    return is_erp_running(simulate_power_loss(session, node))


SIGN: Final = TaskExercise(
    name="own/sign",
    title=Message(en="Exercise 1: sign it?", ja="演習 1: 承認しますか"),
    text=Message(
        en="This configuration was reviewed, signed, and has run for a year on alpha. Ask it what nobody has asked: what if "
        "alpha dies? Change it until the ERP system (`erp`) survives the loss of **either** node. Fencing stays on.",
        ja="この設定はレビューを通って承認され、1 年間 alpha で動いてきました。誰も尋ねなかったことを尋ねてください。alpha が落ちた"
        "ら? **どちらの**ノードを失っても ERP システム（`erp`）が生き残るまで、設定を直してください。フェンシングは有効のままです。",
    ),
    setup=build_setup(DEFECTIVE_CONFIG),
    goals=(
        TaskGoal(Message(en="the ERP system runs", ja="ERP システムは動いている"), is_erp_running),
        TaskGoal(
            Message(en="it survives the loss of alpha", ja="alpha を失っても生き残る"),
            lambda s: survives_loss_of(s, "alpha"),
        ),
        TaskGoal(
            Message(en="it survives the loss of beta", ja="beta を失っても生き残る"),
            lambda s: survives_loss_of(s, "beta"),
        ),
        TaskGoal(
            Message(en="whichever node is lost can be fenced", ja="どちらのノードを失っても、フェンスできる"),
            lambda s: all(can_be_fenced(s, node) for node in s.nodes),
        ),
        TaskGoal(
            Message(en="fencing is on", ja="フェンシングは有効"),
            lambda s: get_cluster_option(s, "stonith-enabled") in ("", "true"),
        ),
    ),
    misconceptions=(
        Misconception(
            "switched-the-safety-off",
            lambda s: get_cluster_option(s, "stonith-enabled") == "false",
            Message(
                en="Without fencing it moves, yes: also when the other node is alive and still writing to the same disk.",
                ja="フェンシングがなければ確かに移ります。相手が生きていて、同じディスクに書き込んでいるときにも。",
            ),
        ),
        Misconception(
            "nobody-can-fence-alpha",
            lambda s: not list_cli_constraints(s) and not can_be_fenced(s, "alpha"),
            Message(
                en="The way to beta is free, but after the loss alpha stays UNCLEAN and nothing starts. Which device may fence "
                "alpha? Read what each says about its targets.",
                ja="beta への道は空きました。しかし alpha を失うと UNCLEAN のまま、何も起動しません。alpha をフェンスできる装置は"
                "どれでしょう。それぞれの対象ノードの設定を読んでみてください。",
            ),
        ),
        Misconception(
            "an-old-order",
            lambda s: bool(list_cli_constraints(s)),
            Message(
                en="alpha could be lost a hundred times, and erp would not go to beta. Somebody once gave an order. Its name "
                "begins as all such orders do.",
                ja="alpha が何回落ちても、erp は beta へ行きません。かつて誰かが指示を出したからです。その名前は、この種の指示に共通の"
                "文字で始まります。",
            ),
        ),
    ),
)

BACKUP: Final = QuizExercise(
    name="own/backup",
    title=Message(en="Exercise 2: and the backup?", ja="演習 2: バックアップは?"),
    text=Message(
        en="The ERP system runs on alpha and the backup on beta: `colocation backup-elsewhere -inf: backup erp`. Fencing is "
        "in order. alpha burns down and does not come back. Where does `backup` run?",
        ja="ERP システムは alpha、バックアップは beta で動いています。`colocation backup-elsewhere -inf: backup erp`。フェンシング"
        "は正常です。alpha が焼けて、戻ってきません。`backup` はどこで動くでしょう。",
    ),
    setup=build_setup(ANTI_COLOCATED_CONFIG),
    inputs=({"fault": "power-off", "node": "alpha"}, {"wait": 30}),
    options=where,
    truth=lambda before, after: get_location(after, "backup"),
    about="backup",
    distractors=(
        Distractor(
            "it-was-there-first",
            lambda before, after: get_location(before, "backup"),
            Message(
                en="It is there already, and well. But who comes to beta now, and which of the two must give way?",
                ja="もうそこで正常に動いています。では、これから beta に来るのは誰で、譲らなければならないのはどちらでしょう。",
            ),
        ),
        Distractor(
            "they-change-places",
            lambda before, after: get_location(before, "vip"),
            Message(en="That node has no power.", ja="そのノードには電気が来ていません。"),
        ),
    ),
)

EXERCISES: Final = (SIGN, BACKUP)
