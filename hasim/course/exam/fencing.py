"""Task 3 of the exam: a service that must never run twice, on three nodes."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import permutations

from hasim.cib import Element
from hasim.course.exam.variants import build_setup, choose_variant
from hasim.course.exercise import Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import (
    can_be_fenced,
    find_element,
    get_cib,
    get_cluster_option,
    get_location,
    list_locations,
    was_multiple_active,
)
from hasim.i18n import Message
from hasim.pacemaker.cluster_status import get_current_cib
from hasim.session import Session
from hasim.session.sandbox import simulate

CONFIGURATION = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive {name} ocf:pacemaker:Dummy params op_sleep={sleep} \
op start timeout=30s interval=0 op stop timeout=10s interval=0 op monitor interval=60s timeout=30s
location home {name} 100: {home}
"""


@dataclass(frozen=True, slots=True)
class ExclusiveService:
    """The service, the seconds that its stop takes, its home node, and the nodes in order of their power outlets."""

    name: str
    sleep: int
    home: str
    nodes: tuple[str, ...]

    def is_never_multiple_active(self, session: Session) -> bool:
        """Whether cutting off any node leads to exactly one copy of the service, and never to two."""
        if not all(can_be_fenced(session, node) for node in session.nodes):
            return False
        ends = [simulate(session, {"fault": "unplug", "node": node}, {"wait": 60}) for node in session.nodes]
        return all(len(list_locations(end, self.name)) == 1 and not was_multiple_active(end, self.name) for end in ends)

    def survives_stop_failure(self, session: Session) -> bool:
        """Whether the service runs on another node, and only there, after its stop has failed."""
        at = get_location(session, self.name)
        away = next(node for node in session.nodes if node != at)
        after = list_locations(simulate(session, {"at": away, "run": f"crm node standby {at}"}), self.name)
        return len(after) == 1 and after != [at]

    def is_unmodified(self, session: Session) -> bool:
        """Whether the configuration of the service is unchanged, apart from its target-role."""
        start = get_current_cib(session.initial_world)
        before = next((each for each in start.resources.walk() if each.id == self.name), None) if start else None
        now = find_element(session, self.name)
        return before is not None and now is not None and _normalize(before) == _normalize(now)


NormalizedElement = tuple[str, frozenset[tuple[str, str]], frozenset["NormalizedElement"]]


def _normalize(element: Element) -> NormalizedElement:
    """The content of an element, without what tools may add: ids, the target-role, and empty parts."""
    own = frozenset((name, value) for name, value in element.attributes.items() if name != "id")
    parts = (each for each in element.children if each.get("name") != "target-role")
    told = frozenset(_normalize(each) for each in parts)
    return element.tag, own, frozenset(each for each in told if each[1] or each[2])


def choose_service(number: int) -> ExclusiveService:
    """The service of the exam with that number."""
    nodes = choose_variant(
        number, "protect: nodes", tuple(permutations(("alpha", "beta", "gamma", "delta", "sigma", "omega"), 3))
    )
    return ExclusiveService(
        choose_variant(number, "protect: name", ("db", "ledger", "queue", "store", "orders")),
        choose_variant(number, "protect: sleep", range(12, 19)),
        choose_variant(number, "protect: home", nodes),
        nodes,
    )


def build_task(number: int) -> TaskExercise:
    """The task of the exam with that number."""
    one = choose_service(number)
    name, outlets = one.name, ", ".join(f"{place}: {node}" for place, node in enumerate(one.nodes, 1))
    return TaskExercise(
        name="exam/protect",
        title=Message("Task 3: protect it"),
        text=Message(
            "Three nodes run `{name}`, which must never run twice, and whose stop takes longer than it may (leave "
            "`{name}` as it is). At 192.168.0.250 there is a power switch for `fence_apc` (user and password "
            "`apc`) with these outlets: {outlets}. Configure the cluster such that {name} never runs twice when "
            "any node is cut off, and runs elsewhere when its stop fails.",
            name=name,
            outlets=outlets,
        ),
        setup=build_setup(
            number,
            "two-servers",
            ({"settle": True},),
            nodes=list(one.nodes),
            configure=CONFIGURATION.format(name=name, sleep=one.sleep, home=one.home),
        ),
        goals=(
            TaskGoal(
                Message("{name} runs, once", name=name),
                lambda s: len(list_locations(s, name)) == 1,
            ),
            TaskGoal(
                Message("{name} never runs twice, nor nowhere, when a node is cut off", name=name),
                one.is_never_multiple_active,
            ),
            TaskGoal(
                Message("a stop that fails is survived"),
                one.survives_stop_failure,
            ),
            TaskGoal(Message("{name} itself is as it was", name=name), one.is_unmodified),
        ),
        misconceptions=(
            Misconception(
                "quorum-alone",
                lambda s: (
                    get_cluster_option(s, "no-quorum-policy") in ("stop", "")
                    and get_cluster_option(s, "stonith-enabled") == "false"
                ),
                Message(
                    "A side without quorum promises to stop {name}. Can it keep that promise, if the stop fails?",
                    name=name,
                ),
            ),
            Misconception(
                "device-not-used",
                lambda s: (
                    any(each.get("class") == "stonith" for each in get_cib(s).resources.walk())
                    and get_cluster_option(s, "stonith-enabled") == "false"
                ),
                Message("There is a device that nobody may use."),
            ),
            Misconception(
                "nothing-yet",
                lambda s: get_cluster_option(s, "no-quorum-policy") == "ignore",
                Message("Every part of a cluster in pieces still acts."),
            ),
        ),
    )
