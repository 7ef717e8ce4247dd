"""Exam task 3: configure fencing for a service that must never be multiple-active."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import permutations

from hasim.cib import Element
from hasim.cib.duration import parse_duration
from hasim.cluster.primitive_lookup import list_primitives, read_parameters
from hasim.cluster.status.cluster_status import get_current_cib
from hasim.course import predicates
from hasim.course.exam.variants import build_setup, choose_variant
from hasim.course.exercise import Misconception, TaskExercise, TaskGoal
from hasim.i18n import Message
from hasim.replay.sandbox import simulate
from hasim.session import Session

CONFIGURATION = """\
property stonith-enabled=false no-quorum-policy=ignore
primitive {name} ocf:pacemaker:Dummy params op_sleep={sleep} \
op start timeout=30s interval=0 op stop timeout=10s interval=0 op monitor interval=60s timeout=30s
location home {name} 100: {home}
"""


@dataclass(frozen=True, slots=True)
class FencingTaskParameters:
    """The parameters of the fencing task.

    They specify the service, its stop duration in seconds, its preferred node, and the order of the nodes' power
    outlets. `delay` is the required fencing delay in seconds.
    """

    name: str
    sleep: int
    home: str
    nodes: tuple[str, ...]
    delay: int

    def is_never_multiple_active(self, session: Session) -> bool:
        """Return whether exactly one instance survives when any node is unplugged, and two never run at once."""
        if not all(predicates.can_be_fenced(session, node) for node in session.nodes):
            return False
        outcomes = [simulate(session, {"fault": "unplug", "node": node}, {"wait": 60}) for node in session.nodes]
        return all(
            len(predicates.list_locations(outcome, self.name)) == 1
            and not predicates.was_multiple_active(outcome, self.name)
            for outcome in outcomes
        )

    def survives_stop_failure(self, session: Session) -> bool:
        """Return whether the service is recovered on exactly one other node after a failed stop."""
        active = predicates.get_location(session, self.name)
        peer = next(node for node in session.nodes if node != active)
        after = predicates.list_locations(
            simulate(session, {"at": peer, "run": f"crm node standby {active}"}), self.name
        )
        return len(after) == 1 and after != [active]

    def has_delay(self, session: Session) -> bool:
        """Return whether there are fence devices and each has the required fixed delay."""
        primitives = list_primitives(predicates.get_cib(session))
        devices = [read_parameters(device) for device in primitives if device.get("class") == "stonith"]
        delays = {sum(parse_duration(device.get(name)) for name in ("pcmk_delay_base", "delay")) for device in devices}
        return delays == {self.delay * 1000}

    def is_unmodified(self, session: Session) -> bool:
        """Return whether the service's configuration is unchanged, ignoring target-role."""
        initial = get_current_cib(session.initial_world)
        before = (
            next((element for element in initial.resources.walk() if element.id == self.name), None)
            if initial
            else None
        )
        current = predicates.find_element(session, self.name)
        return before is not None and current is not None and _normalize(before) == _normalize(current)


NormalizedElement = tuple[str, frozenset[tuple[str, str]], frozenset["NormalizedElement"]]


def _normalize(element: Element) -> NormalizedElement:
    """Return an element's content without ids, target-role and empty children, which tools may add."""
    attributes = frozenset((name, value) for name, value in element.attributes.items() if name != "id")
    children = (child for child in element.children if child.get("name") != "target-role")
    normalized = frozenset(_normalize(child) for child in children)
    return element.tag, attributes, frozenset(child for child in normalized if child[1] or child[2])


def choose_service(number: int) -> FencingTaskParameters:
    """Choose the service for an exam number."""
    nodes = choose_variant(
        number, "protect: nodes", tuple(permutations(("alpha", "beta", "gamma", "delta", "sigma", "omega"), 3))
    )
    return FencingTaskParameters(
        choose_variant(number, "protect: name", ("db", "ledger", "queue", "store", "orders")),
        choose_variant(number, "protect: sleep", range(12, 19)),
        choose_variant(number, "protect: home", nodes),
        nodes,
        choose_variant(number, "protect: delay", range(5, 30)),
    )


def build_task(number: int) -> TaskExercise:
    """Build the task for an exam number."""
    service = choose_service(number)
    name, outlets = service.name, ", ".join(f"{outlet}: {node}" for outlet, node in enumerate(service.nodes, 1))
    return TaskExercise(
        name="exam/protect",
        title=Message("Task 3: Configure fencing"),
        text=Message(
            "A three-node cluster runs the resource `{name}`, which must never be active on two nodes at "
            "once. Its stop operation takes longer than the configured timeout. Do not change the definition "
            "of `{name}`.\n\nA power switch that works with `fence_apc` is available at 192.168.0.250. The user "
            "name and the password are both `apc`. Each node is connected to a numbered outlet ({outlets})."
            "\n\nConfigure the cluster to meet these requirements:\n\n1. If any node is disconnected from the "
            "network, `{name}` ends up on exactly one node and is never active on two.\n2. If `{name}` fails "
            "to stop, it is recovered on another node.\n3. Every fencing action is delayed by {delay} seconds "
            "(`pcmk_delay_base`).",
            delay=service.delay,
            name=name,
            outlets=outlets,
        ),
        setup=build_setup(
            number,
            "two-servers",
            ({"settle": True},),
            nodes=list(service.nodes),
            configure=CONFIGURATION.format(name=name, sleep=service.sleep, home=service.home),
        ),
        goals=(
            TaskGoal(
                Message("{name} is running on exactly one node", name=name),
                lambda s: len(predicates.list_locations(s, name)) == 1,
            ),
            TaskGoal(
                Message("if a node is disconnected, {name} ends up on one node and is never active on two", name=name),
                service.is_never_multiple_active,
            ),
            TaskGoal(
                Message("the resource is recovered on another node after a failed stop"),
                service.survives_stop_failure,
            ),
            TaskGoal(
                Message("every fencing action is delayed by {delay} seconds", delay=service.delay), service.has_delay
            ),
            TaskGoal(Message("the definition of {name} is unchanged", name=name), service.is_unmodified),
        ),
        misconceptions=(
            Misconception(
                "quorum-alone",
                lambda s: (
                    predicates.get_cluster_option(s, "no-quorum-policy") in ("stop", "")
                    and predicates.get_cluster_option(s, "stonith-enabled") == "false"
                ),
                Message(
                    "A partition without quorum tries to stop {name}. What protects the data if that stop fails?",
                    name=name,
                ),
            ),
            Misconception(
                "device-not-used",
                lambda s: (
                    any(element.get("class") == "stonith" for element in predicates.get_cib(s).resources.walk())
                    and predicates.get_cluster_option(s, "stonith-enabled") == "false"
                ),
                Message("A fence device is configured, but fencing is disabled."),
            ),
            Misconception(
                "nothing-yet",
                lambda s: predicates.get_cluster_option(s, "no-quorum-policy") == "ignore",
                Message(
                    "When the network splits, each partition still runs resources, even without quorum. Check "
                    "no-quorum-policy."
                ),
            ),
        ),
    )
