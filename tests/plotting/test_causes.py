"""An effect begins in the column of the action that caused it, and the key explains every mark."""

from bisect import bisect_right
from contextlib import suppress
from random import Random

import pytest

from hasim import Cluster, Session
from hasim.plotting._axes import wrap_text
from hasim.replay.history.timeline_steps import list_boundaries
from hasim.views.timeline_blocks import build_blocks
from hasim.views.timeline_columns import merge_repeats
from tests.plotting.inspection import find_defects, read_words
from tests.plotting.test_columns import covers, read_ticks
from tests.plotting.test_time_plots import plot_board, read_labels

pytestmark = [pytest.mark.slow, pytest.mark.filterwarnings("ignore:.* did not move")]


def act(cluster: Cluster, rng: Random) -> None:
    """Perform a random action, without letting the cluster settle."""
    node = rng.choice(cluster.nodes)
    others = [name for name in cluster.nodes if name != node]
    actions = [
        lambda: cluster.power(node, on=cluster.get_node_state(node) == "off", settle=False),
        lambda: cluster.power(node, on=cluster.get_node_state(node) == "off", settle=False),
        lambda: cluster.partition([node], others, settle=False),
        lambda: cluster.heal(settle=False),
        lambda: cluster.kill("web", settle=False),
        lambda: cluster.cleanup("web", settle=False),
        lambda: cluster.move("web", node, settle=False),
        lambda: cluster.ban("web", node, settle=False),
        lambda: cluster.unmove("web", settle=False),
        lambda: cluster.standby(node, settle=False),
        lambda: cluster.online(node, settle=False),
        lambda: cluster.run(node, "systemctl start pacemaker"),
        lambda: cluster.run(node, "systemctl stop pacemaker"),
    ]
    with suppress(ValueError, RuntimeError):
        rng.choice(actions)()


def foresee_changes(session: Session) -> set[tuple[object, ...]]:
    """Return the time, the node, and the value of each change that the timeline gets if nothing else is done."""
    copy = session.fork()
    copy.wait(60)
    (block,) = build_blocks(copy.replay.timeline(), ["web"])
    changes = set()
    for lane in block.lanes:
        for series in (lane.role, lane.state, lane.fail_count, lane.is_banned):
            changes |= {(time, lane.node, value) for time, value in series.changes[1:]}
    return changes


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize("seed", range(60))
def test_effect_begins_in_the_column_of_its_action(seed: int) -> None:
    rng = Random(seed)
    cluster = Cluster(rng.randint(2, 3), migration_threshold=3, fencing=rng.random() < 0.3)
    cluster.add_resource("web")
    expected = foresee_changes(cluster)
    beginnings = {}  # The time at which each action first makes a difference, by its number.
    for _ in range(8):
        earlier = len(cluster.replay.timeline().actions)
        act(cluster, rng)
        without, expected = expected, foresee_changes(cluster)
        is_action = len(cluster.replay.timeline().actions) > earlier
        if is_action and expected - without:
            beginnings[earlier] = min(time for time, *_ in expected - without)
        if rng.random() < 0.6:
            cluster.settle()
            expected = foresee_changes(cluster)
    cluster.settle()

    timeline = cluster.replay.timeline()
    (columns,) = merge_repeats(timeline.steps)
    for number, time in beginnings.items():
        action = timeline.actions[number]
        column = columns[bisect_right(list_boundaries(columns), time) - 1]
        named = [(step.time, step.verb) for step in column.commands or [column]]
        assert (action.time, action.verb) in named
    assert find_defects(cluster.plot.failcounts().figure) == []
    plot_board(cluster)


def test_simultaneous_actions_share_a_column_that_names_them() -> None:
    cluster = Cluster(2)
    cluster.add_resource("web")
    cluster.power("node1", on=False)
    cluster.power("node2", on=False)
    cluster.power("node1", on=True)
    ax = cluster.plot.failcounts()
    assert read_ticks(ax) == ["power off", "power off node2, power on node1"]
    assert read_labels(ax, "symbol:2") == ["↑", "↓"]
    assert [covers(ax, "role:web@node2=running", x) for x in (1.45, 1.55)] == [True, False]


def test_command_shares_a_column_if_its_effect_begins_during_the_next() -> None:
    session = Session("bare", os="debian12")
    for node in session.nodes:
        session.run(node, "apt-get install -y pacemaker")
    session.settle()
    assert read_ticks(session.plot.failcounts()) == ["install on node1, install on node2"]


@pytest.mark.parametrize(("count", "is_complete"), [(2, True), (30, False)])
def test_resources_share_a_column_until_they_have_started(count: int, is_complete: bool) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    for number in range(count):
        session.run("node1", f"crm configure primitive slow{number} ocf:pacemaker:Dummy params op_sleep=5")
    session.settle()
    ax = session.plot.failcounts(resource="slow0")
    assert (read_ticks(ax) == ["create slow0, create slow1"]) == is_complete
    assert len(read_labels(ax, "verb")) <= 3
    assert find_defects(ax.figure) == []


def test_each_mark_is_named_in_place_or_in_the_key() -> None:
    cluster = Cluster(3, migration_threshold=2)
    cluster.add_resource("web")
    for _ in range(3):
        cluster.kill("web")
    cluster.ban("web", "node3")
    cluster.standby("node3")
    cluster.power("node3", on=False)
    words = read_words(plot_board(cluster))
    assert {"at threshold", "threshold", "banned", "standby", "powered off"} <= set(words)


@pytest.mark.parametrize(("text", "part"), [("down 1.5 s, then up", "1.5 s,"), ("停止は 1.5 秒です", "1.5 秒")])
def test_number_keeps_its_unit_when_a_title_wraps(text: str, part: str) -> None:
    for width in range(40, 120, 2):
        assert any(part in line for line in wrap_text(text, width, 10))
