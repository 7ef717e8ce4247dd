"""Task 4 of the exam: both nodes of a running site are rebooted, after somebody else has worked on one of them."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.course.exam.variants import (
    ConfigTypo,
    NodeBan,
    build_setup,
    choose_ban,
    choose_typo,
    choose_variant,
    move_site_to,
)
from hasim.course.exercise import Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    are_all_online,
    get_node_state,
    get_site_node,
    has_rebooted,
    list_constraints,
    measure_downtime,
    survives_node_loss,
)
from hasim.course.tutorial import NODES, get_peer
from hasim.i18n.message import Message
from hasim.session import Session

MAX_DOWNTIME = 5.5
"""Seconds for which users may miss the site: two orderly moves, as seen by a client that asks once a second."""


@dataclass(frozen=True, slots=True)
class RebootScenario:
    """The node `at` where the site runs, and its `home` at the end; `choose_typo` and `choose_ban` make a takeover impossible."""

    active_node: str
    home: str
    typo: ConfigTypo
    ban: NodeBan

    @property
    def passive_node(self) -> str:
        """The node where somebody has worked."""
        return get_peer(self.active_node)


def choose_scenario(number: int) -> RebootScenario:
    """The site of the exam with that number."""
    at = choose_variant(number, "maintain: at", NODES)
    home = choose_variant(number, "maintain: home", NODES)
    return RebootScenario(
        at, home, choose_typo(number, "maintain: mistake"), choose_ban(number, "maintain: ban", get_peer(at))
    )


def is_restored(session: Session) -> bool:
    """Whether both nodes can take over the site, and its own location constraint is the only one."""
    return (
        are_all_online(session) and len(list_constraints(session, "rsc_location")) == 1 and survives_node_loss(session)
    )


def build_task(number: int) -> TaskExercise:
    """The task of the exam with that number."""
    one = choose_scenario(number)
    inputs = (
        *move_site_to(one.active_node),
        {"at": one.passive_node, "run": one.typo.command},
        {"at": one.passive_node, "run": one.ban.command},
        {"settle": True},
    )

    return TaskExercise(
        name="exam/maintain",
        title=Message(en="Task 4: maintain it", ja="課題 4: 保守"),
        text=Message(
            en=f"The site runs on {one.active_node}. A colleague has worked on {one.passive_node} and has gone home. Both nodes need a reboot. "
            f"The site may be down for at most five seconds in all. At the end it runs on {one.home}, either node can take it "
            "over, and nothing is left behind in the configuration.",
            ja=f"サイトは {one.active_node} で動いています。同僚が {one.passive_node} で作業をして、帰宅しました。両方のノードを再起動する必要が"
            f"あります。サイトの停止は合計 5 秒まで。最後にサイトは {one.home} で動き、どちらのノードも引き継げる状態で、設定には"
            "何も残さないこと。",
        ),
        setup=build_setup(number, "tutorial", inputs),
        goals=(
            TaskGoal(
                Message(en="both nodes were rebooted", ja="両ノードとも再起動された"),
                lambda s: all(has_rebooted(s, node) for node in NODES),
            ),
            TaskGoal(
                Message(en="the site was down for five seconds at most", ja="サイトの停止は合計 5 秒以内"),
                lambda s: measure_downtime(s) <= MAX_DOWNTIME,
            ),
            TaskGoal(
                Message(en=f"the site runs on {one.home}", ja=f"サイトは {one.home} で動いている"),
                lambda s: get_site_node(s) == one.home,
            ),
            TaskGoal(
                Message(
                    en="either node can take the site over, and no order is left",
                    ja="どちらのノードもサイトを引き継げ、指示は残っていない",
                ),
                is_restored,
            ),
        ),
        misconceptions=(
            Misconception(
                "under-running-services",
                lambda s: measure_downtime(s) > MAX_DOWNTIME,
                Message(
                    en="A node was taken down under the running site, or the site was sent where it could not run.",
                    ja="サイトが動いているままのノードを落としたか、動けない所へサイトを送りました。",
                ),
            ),
            Misconception(
                "half-done",
                lambda s: (
                    sum(has_rebooted(s, node) for node in NODES) == 1
                    or any(get_node_state(s, node) == "standby" for node in NODES)
                ),
                Message(en="One node is done.", ja="片方は済みました。"),
            ),
            Misconception(
                "orders-left",
                lambda s: len(list_constraints(s, "rsc_location")) > 1,
                Message(
                    en="An order that somebody gave once is still in force.",
                    ja="誰かがいつか出した指示が、まだ有効です。",
                ),
            ),
        ),
    )
