"""Tests for the names of the user's actions, and for the waits that the user chose."""

from collections.abc import Iterable, Iterator
from random import Random

import pytest

from hasim import Cluster, Session
from hasim.lab.model.context_menu import MenuItem, list_menu_items
from hasim.lab.model.controller import BoardController
from hasim.views.cluster import Selection

pytestmark = pytest.mark.slow


def measure_waits(session: Session) -> list[float]:
    return [step.seconds for step in session.replay.timeline().steps if step.verb == "wait"]


def test_only_chosen_waits_are_listed() -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("web")
    cluster.kill("web")
    cluster.replay.tick(5)
    cluster.kill("web", settle=False)
    cluster.step()
    cluster.settle()
    cluster.wait(0)
    assert measure_waits(cluster) == []
    cluster.wait(10)
    cluster.run("node1", "sleep 20")
    cluster.power("node2", on=False, settle=False)
    cluster.wait(40)
    assert measure_waits(cluster) == [30, 40]
    assert cluster.replay.timeline().steps[-1].time == pytest.approx(cluster.time - 40)
    assert len(cluster.replay.timeline().actions) == 3


@pytest.mark.parametrize(
    ("line", "seconds"),
    [
        ("sleep 1m; crm status", [60]),
        ("crm node standby; sleep 1m", []),  # The column of the action shows its result.
        ("for n in 1 2; do sleep $n; done", [3]),
        ("ssh node2 sleep 7", [7]),
        ("echo sleep 5; false && sleep 5; ping -c 3 node2; sleep 9 &", []),
    ],
)
def test_typed_sleep_is_a_wait(line: str, seconds: list[float]) -> None:
    session = Session("tutorial")
    session.run("node1", line)
    assert measure_waits(session) == seconds


def list_labels(session: Session) -> list[str]:
    return [" ".join([action.verb, *action.targets]) for action in session.replay.timeline().actions]


def iter_leaves(items: Iterable[MenuItem]) -> Iterator[MenuItem]:
    for item in items:
        yield from iter_leaves(item.submenu) if item.submenu else [item]


NODE_LABELS = {
    "kill:web": "kill web",
    "kill-corosync": "kill corosync {node}",
    "freeze": "freeze corosync {node}",
    "resume": "resume corosync {node}",
    "confirm-fenced:accept": "confirm-fenced {node}",
}
"""The labels of the items that are not named by their key and their node."""


@pytest.mark.parametrize("seed", range(4))
def test_click_names_itself_in_any_state(seed: int) -> None:
    random = Random(seed)
    cluster = Cluster(["node1", "node2"], fencing=True)
    cluster.add_resource("web")
    controller = BoardController(cluster, "en")
    expected = []
    for _ in range(8):
        node = random.choice(cluster.nodes)
        items = iter_leaves(list_menu_items(controller, Selection("node", (node,))))
        item = random.choice([each for each in items if each.key not in ("why", "confirm-fenced:cancel")])
        item.action()
        expected.append(NODE_LABELS.get(item.key, "{key} {node}").format(key=item.key, node=node))
    assert list_labels(cluster) == expected


def test_typed_kill_of_corosync_does_not_name_fence_device() -> None:
    cluster = Cluster(["node1", "node2"], fencing=True)
    (node,) = cluster.running()["power-switch"]
    cluster.run(node, "killall -9 corosync")
    assert list_labels(cluster) == [f"kill corosync {node}"]


@pytest.mark.parametrize(("nodes", "label"), [("ab", "partition a b"), ("abc", "partition b")])
def test_partition_and_heal_name_themselves(nodes: str, label: str) -> None:
    cluster = Cluster(list(nodes))
    cluster.partition(["b"], settle=False)
    cluster.heal()
    cluster.fault("cut", between=["a", "b"])
    cluster.heal()
    assert list_labels(Session.loads(cluster.dumps())) == [label, "heal-all", "cut a b", "heal-all"]


def test_kill_with_another_verb_follows_its_resource_in_alternative() -> None:
    cluster = Cluster(["node1", "node2"])
    cluster.add_resource("web", preferred_node="node1")
    cluster.run("node1", "crm_resource --force-stop -r web")
    cluster.settle()
    assert cluster.what_if("web", preferred_node="node2").alternative.fail_count("web", "node2") == 1


def test_replaced_constraint_is_named_by_new_one() -> None:
    session = Session("tutorial")
    session.run("node1", "pcs constraint location web prefers node2=5")
    session.run("node1", "pcs constraint location web avoids node2")
    session.remove_constraint("web", "node2")
    assert list_labels(session) == ["location web node2", "location web node2", "delete-constraint web node2"]
