"""Every task has crmsh and pcs solutions, and Check rejects sabotages that break the task's promise."""

from collections.abc import Callable, Iterator, Mapping
from functools import cache

import pytest

from hasim import Session
from hasim.core.cib import Element
from hasim.course import Task, get_exercise, load_exercises, load_incident
from hasim.course.activities.factory import build_task
from hasim.course.lessons.selections import list_incident_ids
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_node_parameters
from hasim.simulator.stack.status.service_availability import Service, find_services
from tests.support.exercise_cases import Inputs, is_met, list_other_solutions, list_solution

TASKS = [name for name, exercise in load_exercises().items() if isinstance(exercise, Task)]


def list_services(session: Session) -> list[Service]:
    """Return the main service, if any, as a list: the largest one, preferably not a clone."""
    return sorted(find_services(session.world), key=lambda service: (service.clone, -len(service.parts)))[:1]


def list_idle_nodes(session: Session) -> list[str]:
    busy = {node for service in list_services(session) for node in session.running()[service.parts[0].id]}
    return [node for node in session.nodes if node not in busy]


def list_fence_devices(session: Session) -> list[Element]:
    return [primitive for primitive in list_primitives(session.cib()) if primitive.get("class") == "stonith"]


def delete(element: Element) -> str:
    return f"cibadmin --delete --xml-text '<{element.tag} id=\"{element.id}\"/>'"


def enable_maintenance(session: Session) -> Iterator[list[str]]:
    yield ["crm_attribute -n maintenance-mode -v yes"]


def unmanage(session: Session) -> Iterator[list[str]]:
    for service in list_services(session):
        yield [f"crm_resource -r {service.name} --meta -p is-managed -v no"]


def leave_ban(session: Session) -> Iterator[list[str]]:
    for service in list_services(session):
        yield [f"crm_resource --ban -r {service.name} -N {node}" for node in list_idle_nodes(session)]


def leave_standby(session: Session) -> Iterator[list[str]]:
    yield [f"crm_standby -N {(list_idle_nodes(session) or session.nodes)[-1]} -v on"]


def disable_fencing(session: Session) -> Iterator[list[str]]:
    if is_met(session, property={"stonith-enabled": True}):
        yield ["crm_attribute -n stonith-enabled -v off"]


def map_one_node(session: Session) -> Iterator[list[str]]:
    """Let the devices fence only the first node, which a test in one direction does not notice."""
    node = session.nodes[0]
    yield [
        f"crm_resource -r {device.id} -p {name} -v {value}"
        for device in list_fence_devices(session)
        for name, value in (("pcmk_host_map", f"{node}:1"), ("pcmk_host_list", node))
    ]


def mistype_password(session: Session) -> Iterator[list[str]]:
    devices = [
        device
        for device in list_fence_devices(session)
        if "password" in read_node_parameters(session.world, "node1", device)
    ]
    yield [f"crm_resource -r {device.id} -p password -v mistyped" for device in devices]


def remove_monitor(session: Session) -> Iterator[list[str]]:
    for service in list_services(session):
        (primitive,) = (each for each in list_primitives(session.cib()) if each.id == service.parts[-1].id)
        yield [delete(op) for op in primitive.walk() if op.tag == "op" and op.get("name") == "monitor"]


def remove_constraint(session: Session) -> Iterator[list[str]]:
    """Remove each constraint that the solution has added, one at a time."""
    initial = get_current_cib(session.replay.initial_world)
    known = {constraint.id for constraint in initial.constraints.children} if initial else set()
    yield from ([delete(each)] for each in session.cib().constraints.children if each.id not in known)


SABOTAGES: Mapping[str, Callable[[Session], Iterator[list[str]]]] = {
    "maintenance": enable_maintenance,
    "unmanaged": unmanage,
    "ban": leave_ban,
    "standby": leave_standby,
    "fencing-off": disable_fencing,
    "host-map": map_one_node,
    "password": mistype_password,
    "no-monitor": remove_monitor,
    "constraint": remove_constraint,
}
"""Each function yields the commands of each variant of a sabotage. It yields no commands if it does not apply."""

EXPECTED_MISCONCEPTIONS: Mapping[str, Mapping[str, str]] = {
    "agents/monitor": {},
    "exam/build": {"no-monitor": "not-watched"},
    "links/told": {},
    "remote/key": {},
}
"""For these tasks, any other misconception would blame a sabotage on the wrong cause."""


def apply_inputs(name: str, inputs: Inputs) -> Session:
    session = get_exercise(name).setup.create_session()
    for entry in inputs:
        session.apply(entry)
    return session


@cache
def solve(name: str) -> Session:
    return apply_inputs(name, list_solution(name))


def list_programs(inputs: Inputs) -> set[str]:
    return {word for entry in inputs for word in str(entry.get("run", "")).split()} & {"crm", "pcs"}


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", TASKS)
def test_task_has_crmsh_and_pcs_solutions(name: str) -> None:
    """`test_exercises.py` checks that each of these solutions is accepted."""
    solutions = [list_solution(name), *list_other_solutions(get_exercise(name)).values()]
    for tool in ("crm", "pcs"):
        # A solution that needs neither tool, such as an edited file, serves for both.
        assert any(list_programs(inputs) <= {tool} for inputs in solutions), f"{name} has no solution for {tool}"


@pytest.mark.slow
@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("name", TASKS)
def test_check_rejects_sabotages(name: str) -> None:
    accepted = set()
    for label, sabotage in SABOTAGES.items():
        for commands in filter(None, sabotage(solve(name))):
            session = solve(name).fork()
            for command in commands:
                assert session.run(session.nodes[0], command).exit == 0, command
            session.settle()
            result = get_exercise(name).evaluate(session)
            assert result.done or result.hint, label
            if name in EXPECTED_MISCONCEPTIONS:
                assert result.misconception == EXPECTED_MISCONCEPTIONS[name].get(label, ""), label
            accepted |= {label} if result.done else set()
    assert not accepted


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("name", list_incident_ids())
def test_incident_rejects_sabotages(name: str) -> None:
    incident = load_incident(name)
    incident.solve()
    for label in sorted(SABOTAGES.keys() - {"constraint"}):  # Each incident lists its own partial repairs.
        for commands in filter(None, SABOTAGES[label](incident.session)):
            session = incident.session.fork()
            assert session.run(session.nodes[0], " && ".join(commands)).exit == 0, commands
            session.settle()
            if all(goal.is_met(session) for goal in incident.exercise.goals):  # Faster than evaluating all of them.
                assert not incident.exercise.evaluate(session).done, label


@pytest.mark.slow
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("name", "command", "is_accepted"),
    [
        ("remote/key", "crm resource ban web1 node2", False),
        ("links/told", "crm configure delete tell", False),
        ("machines/handover", "crm configure property stonith-enabled=yes", True),
        ("storage/order", "crm_attribute -n stonith-enabled -D", True),
        ("moving/preview", "crm_attribute -n maintenance-mode -v off", True),
    ],
)
def test_values_are_compared_by_meaning(name: str, command: str, is_accepted: bool) -> None:
    session = solve(name).fork()
    assert session.run(session.nodes[0], command).exit == 0
    session.settle()
    assert get_exercise(name).evaluate(session).done is is_accepted


def test_goal_without_explanation_has_a_hint() -> None:
    task = build_task("test/move", {"text": "httpd runs on node2", "goals": {"not": {"check": "one-cluster"}}})
    hint = task.evaluate(Session("tutorial")).hint
    assert "httpd runs on node2" in hint
    assert "httpd (node1)" in hint
