"""Tests for ticket constraints and loss policies."""

import pytest

from hasim.core.cib import Cib, Element
from tests.support.scheduler_inputs import assign_resources, cib, get_assignments, primitive

LOST = Element("ticket_state", {"id": "t", "granted": "false"})
GRANTED = Element("ticket_state", {"id": "t", "granted": "true"})
STANDBY = Element("ticket_state", {"id": "t", "granted": "true", "standby": "true"})


def with_ticket(state: Element | None, policy: str, *, active: bool) -> Cib:
    constraint = f'<rsc_ticket id="x" rsc="a" ticket="t" loss-policy="{policy}"/>'
    document = cib(primitive("a"), constraint, running={"a": "n1"} if active else {})
    if state is None:
        return document
    return document.with_section(document.status.with_child(Element("tickets", {}, (state,))))


@pytest.mark.parametrize(
    ("state", "policy", "active", "node"),
    [
        (GRANTED, "stop", True, "n1"),
        (None, "stop", True, ""),  # An unknown ticket is not granted.
        (LOST, "stop", True, ""),
        (LOST, "demote", True, ""),
        (LOST, "freeze", True, "n1"),
        (LOST, "freeze", False, ""),
        (STANDBY, "stop", True, ""),
    ],
)
def test_placement_follows_ticket_state_and_loss_policy(
    state: Element | None, policy: str, active: bool, node: str
) -> None:
    assert get_assignments(assign_resources(with_ticket(state, policy, active=active))) == {"a": node}


def test_freeze_policy_unmanages_resource() -> None:
    (resource,) = assign_resources(with_ticket(LOST, "freeze", active=True)).resources
    assert (resource.managed, resource.blocked) == (False, True)


def test_fence_policy_only_stops_resource_if_fencing_is_disabled() -> None:
    cluster = assign_resources(with_ticket(LOST, "fence", active=True))
    assert not any(node.unclean for node in cluster.nodes)
    assert get_assignments(cluster) == {"a": ""}


def test_constraint_with_unknown_resource_registers_ticket() -> None:
    cluster = assign_resources(cib(primitive("a"), '<rsc_ticket id="x" rsc="gone" ticket="t"/>'))
    assert list(cluster.tickets) == ["t"]
