"""Tests for finding the nodes whose score ties with the assigned node."""

import pytest

from hasim.course.goals.queries import find_tied_nodes
from hasim.session import Session

DB = "primitive db ocf:pacemaker:Dummy\nlocation home db 100: node3\n"
PAIR = "primitive ip ocf:pacemaker:Dummy\ngroup web ip db\n"
OTHER = "primitive other ocf:pacemaker:Dummy meta priority=10\n"
WITH = "primitive ip ocf:pacemaker:Dummy\ncolocation both inf: ip db\n"


@pytest.mark.parametrize(
    ("more", "resource", "equal"),
    [
        ("", "db", {"node2"}),
        ("location second db 10: node1\n", "db", set()),
        ("location never db -inf: node2\n", "db", set()),
        (PAIR, "db", {"node2"}),
        (WITH, "ip", {"node2"}),
        (f"{OTHER}location there other inf: node2\n", "db", set()),  # node1 runs fewer resources.
    ],
)
def test_tied_nodes_differ_from_assigned_node_only_by_name(more: str, resource: str, equal: set[str]) -> None:
    configuration = f"property stonith-enabled=false\n{DB}{more}"
    session = Session("two-servers", nodes=["node1", "node2", "node3"], configure=configuration)
    session.settle()
    assert find_tied_nodes(session, resource, 0) == set()
    before = session.time
    session.fault("unplug", node="node3")
    session.settle()
    assert session.running()[resource] == ["node1"]
    assert find_tied_nodes(session, resource, before) == equal
    assert find_tied_nodes(session, resource, session.time) == set()  # The resource has not moved since then.
