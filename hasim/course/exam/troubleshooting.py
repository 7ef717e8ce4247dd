"""Task 2 of the exam: a site that is down for more than one reason."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.course.exam.variants import Ban, Mistake, ban, brought_to, draw, mistake, start
from hasim.course.exercise import Goal, Slip, Task
from hasim.course.predicates import constraints, meta, site, state, survives, view
from hasim.course.tutorial import NODES, killed, other
from hasim.i18n.message import Message
from hasim.session import Session

PARTS = ("vip", "httpd", "web")


@dataclass(frozen=True, slots=True)
class Trouble:
    """What is wrong: httpd cannot start on the node `at`, the site may not run on the other, a resource is stopped."""

    at: str
    mistake: Mistake
    ban: Ban
    stopped: str


def trouble(number: int) -> Trouble:
    """The trouble of the exam with that number."""
    at = draw(number, "find: at", NODES)
    away = other(at)
    standby = Ban(f"crm node standby {away}", f"crm node online {away}")
    return Trouble(
        at,
        mistake(number, "find: mistake"),
        draw(number, "find: ban", (ban(number, "find: constraint", away), standby)),
        draw(number, "find: stopped", PARTS),
    )


def broken(session: Session, wrong: Mistake) -> bool:
    """Whether the mistake is still in the file on any node."""
    machines = (session.world.machines[node].files for node in NODES)
    return any(wrong.line in files.read(wrong.file) for files in machines if files.is_file(wrong.file))


def task(number: int) -> Task:
    """The task of the exam with that number."""
    one = trouble(number)
    return Task(
        name="exam/find",
        title=Message(en="Task 2: find it", ja="課題 2: 原因究明"),
        text=Message(
            en="The site is down. Bring it back such that it survives the death of either node. More than one thing is wrong.",
            ja="サイトが停止しています。どちらのノードが落ちても生き残るように復旧してください。おかしいところは 1 つではありません。",
        ),
        start=start(
            number,
            "tutorial",
            (
                *brought_to(one.at),
                {"at": one.at, "run": one.ban.made},
                {"settle": True},
                {"at": one.at, "run": one.mistake.made},
                *killed(one.at),
                {"at": one.at, "run": f"crm resource stop {one.stopped}"},
                {"settle": True},
            ),
        ),
        goals=(
            Goal(
                Message(en="the site is up, and its users get the page", ja="サイトが動き、利用者にページが届く"),
                lambda s: bool(site(s)),
            ),
            Goal(
                Message(en="no failures are remembered", ja="失敗の記録が残っていない"),
                lambda s: not view(s).failcounts,
            ),
            Goal(Message(en="it survives the death of either node", ja="どちらのノードが落ちても生き残る"), survives),
        ),
        slips=(
            Slip(
                "still-told-to-stop",
                lambda s: any(meta(s, name, "target-role") == "Stopped" for name in PARTS),
                Message(en="Something is stopped on purpose.", ja="わざと止められているものがあります。"),
            ),
            Slip(
                "still-broken",
                lambda s: broken(s, one.mistake),
                Message(
                    en="On one node httpd cannot start: what does it say itself?",
                    ja="httpd の起動できないノードがあります。httpd 自身は何と言っていますか。",
                ),
            ),
            Slip(
                "still-banned",
                lambda s: len(constraints(s, "rsc_location")) > 1 or any(state(s, node) == "standby" for node in NODES),
                Message(en="One node is forbidden.", ja="禁止されているノードがあります。"),
            ),
        ),
    )
