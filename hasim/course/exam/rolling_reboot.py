"""Task 4 of the exam: both nodes of a running site are rebooted, after somebody else has worked on one of them."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.course.exam.variants import Ban, Mistake, ban, brought_to, draw, mistake, start
from hasim.course.exercise import Goal, Slip, Task
from hasim.course.predicates import all_online, constraints, downtime, rebooted, site, state, survives
from hasim.course.tutorial import NODES, other
from hasim.i18n.message import Message
from hasim.session import Session

ALLOWED = 5.5
"""Seconds for which users may miss the site: two orderly moves, as seen by a client that asks once a second."""


@dataclass(frozen=True, slots=True)
class Site:
    """The node `at` where the site runs, and its `home` at the end; `mistake` and `ban` make a takeover impossible."""

    at: str
    home: str
    mistake: Mistake
    ban: Ban

    @property
    def away(self) -> str:
        """The node where somebody has worked."""
        return other(self.at)


def site_of(number: int) -> Site:
    """The site of the exam with that number."""
    at = draw(number, "maintain: at", NODES)
    home = draw(number, "maintain: home", NODES)
    return Site(at, home, mistake(number, "maintain: mistake"), ban(number, "maintain: ban", other(at)))


def tidy(session: Session) -> bool:
    """Whether both nodes can take over the site, and its own location constraint is the only one."""
    return all_online(session) and len(constraints(session, "rsc_location")) == 1 and survives(session)


def task(number: int) -> Task:
    """The task of the exam with that number."""
    one = site_of(number)
    inputs = (
        *brought_to(one.at),
        {"at": one.away, "run": one.mistake.made},
        {"at": one.away, "run": one.ban.made},
        {"settle": True},
    )

    return Task(
        name="exam/maintain",
        title=Message(en="Task 4: maintain it", ja="課題 4: 保守"),
        text=Message(
            en=f"The site runs on {one.at}. A colleague has worked on {one.away} and has gone home. Both nodes need a reboot. "
            f"The site may be down for at most five seconds in all. At the end it runs on {one.home}, either node can take it "
            "over, and nothing is left behind in the configuration.",
            ja=f"サイトは {one.at} で動いています。同僚が {one.away} で作業をして、帰宅しました。両方のノードを再起動する必要が"
            f"あります。サイトの停止は合計 5 秒まで。最後にサイトは {one.home} で動き、どちらのノードも引き継げる状態で、設定には"
            "何も残さないこと。",
        ),
        start=start(number, "tutorial", inputs),
        goals=(
            Goal(
                Message(en="both nodes were rebooted", ja="両ノードとも再起動された"),
                lambda s: all(rebooted(s, node) for node in NODES),
            ),
            Goal(
                Message(en="the site was down for five seconds at most", ja="サイトの停止は合計 5 秒以内"),
                lambda s: downtime(s) <= ALLOWED,
            ),
            Goal(
                Message(en=f"the site runs on {one.home}", ja=f"サイトは {one.home} で動いている"),
                lambda s: site(s) == one.home,
            ),
            Goal(
                Message(
                    en="either node can take the site over, and no order is left",
                    ja="どちらのノードもサイトを引き継げ、指示は残っていない",
                ),
                tidy,
            ),
        ),
        slips=(
            Slip(
                "under-running-services",
                lambda s: downtime(s) > ALLOWED,
                Message(
                    en="A node was taken down under the running site, or the site was sent where it could not run.",
                    ja="サイトが動いているままのノードを落としたか、動けない所へサイトを送りました。",
                ),
            ),
            Slip(
                "half-done",
                lambda s: (
                    sum(rebooted(s, node) for node in NODES) == 1 or any(state(s, node) == "standby" for node in NODES)
                ),
                Message(en="One node is done.", ja="片方は済みました。"),
            ),
            Slip(
                "orders-left",
                lambda s: len(constraints(s, "rsc_location")) > 1,
                Message(
                    en="An order that somebody gave once is still in force.",
                    ja="誰かがいつか出した指示が、まだ有効です。",
                ),
            ),
        ),
    )
