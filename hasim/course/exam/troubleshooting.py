"""Task 2 of the exam: a site that is down for more than one reason."""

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
    get_meta_attribute,
    get_node_state,
    get_site_node,
    get_view,
    list_constraints,
    survives_node_loss,
)
from hasim.course.tutorial import NODES, get_peer, kill_httpd
from hasim.i18n import Message
from hasim.session import Session

SITE_RESOURCES = ("vip", "httpd", "web")


@dataclass(frozen=True, slots=True)
class OutageCauses:
    """What is wrong: httpd cannot start on the node `at`, the site may not run on the other, a resource is stopped."""

    node: str
    typo: ConfigTypo
    ban: NodeBan
    stopped: str


def choose_causes(number: int) -> OutageCauses:
    """The trouble of the exam with that number."""
    at = choose_variant(number, "find: at", NODES)
    away = get_peer(at)
    standby = NodeBan(f"crm node standby {away}", f"crm node online {away}")
    return OutageCauses(
        at,
        choose_typo(number, "find: mistake"),
        choose_variant(number, "find: ban", (choose_ban(number, "find: constraint", away), standby)),
        choose_variant(number, "find: stopped", SITE_RESOURCES),
    )


def has_typo(session: Session, wrong: ConfigTypo) -> bool:
    """Whether the mistake is still in the file on any node."""
    machines = (session.world.machines[node].files for node in NODES)
    return any(wrong.line in files.read(wrong.file) for files in machines if files.is_file(wrong.file))


def build_task(number: int) -> TaskExercise:
    """The task of the exam with that number."""
    one = choose_causes(number)
    return TaskExercise(
        name="exam/find",
        title=Message("Task 2: find it"),
        text=Message(
            "The site is down. Bring it back such that it survives the death of either node. More than one thing is wrong."
        ),
        setup=build_setup(
            number,
            "tutorial",
            (
                *move_site_to(one.node),
                {"at": one.node, "run": one.ban.command},
                {"settle": True},
                {"at": one.node, "run": one.typo.command},
                *kill_httpd(one.node),
                {"at": one.node, "run": f"crm resource stop {one.stopped}"},
                {"settle": True},
            ),
        ),
        goals=(
            TaskGoal(
                Message("the site is up, and its users get the page"),
                lambda s: bool(get_site_node(s)),
            ),
            TaskGoal(
                Message("no failures are remembered"),
                lambda s: not get_view(s).failcounts,
            ),
            TaskGoal(
                Message("it survives the death of either node"),
                survives_node_loss,
            ),
        ),
        misconceptions=(
            Misconception(
                "still-told-to-stop",
                lambda s: any(get_meta_attribute(s, name, "target-role") == "Stopped" for name in SITE_RESOURCES),
                Message("Something is stopped on purpose."),
            ),
            Misconception(
                "still-broken",
                lambda s: has_typo(s, one.typo),
                Message("On one node httpd cannot start: what does it say itself?"),
            ),
            Misconception(
                "still-banned",
                lambda s: (
                    len(list_constraints(s, "rsc_location")) > 1
                    or any(get_node_state(s, node) == "standby" for node in NODES)
                ),
                Message("One node is forbidden."),
            ),
        ),
    )
