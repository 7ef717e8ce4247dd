"""Tests for partitioning a cluster on the Board, and for the target of the Move button."""

import pytest

from hasim import Cluster, Session, plot_placement
from hasim.i18n import LANGUAGES
from hasim.lab import Board
from hasim.lab.model.context_menu import list_menu_items
from hasim.lab.model.kill_and_move_targets import choose_move_target
from hasim.replay.log.partitions import find_partition_changes, read_sides
from hasim.views.cluster import Selection
from tests.support.caption_oracle import check_narration

pytestmark = pytest.mark.slow


def create_board(nodes: str = "abcde") -> Board:
    cluster = Cluster(list(nodes))
    cluster.add_resource("vip")
    cluster.add_resource("web", migration_threshold=1)
    cluster.add_colocation("web", "vip")
    return Board(cluster, autosave=False)


@pytest.mark.parametrize(
    ("nodes", "count"),
    [("abc", 4), ("abcd", 14), pytest.param("abcde", 51, marks=pytest.mark.exhaustive), ("abcdef", 5)],
)
def test_menu_reaches_every_partition_of_up_to_five_nodes(nodes: str, count: int) -> None:
    board = Board(Session("two-servers", nodes=list(nodes)), autosave=False)
    items = list_menu_items(board.controller, Selection.parse("network"))
    reached = set()
    for item in (leaf for parent in items for leaf in parent.submenu or [parent]):
        board.view.run_menu_item("network", item.key)
        sides = read_sides(board.session.world)
        assert {", ".join(side) for side in sides if len(side) < 5} <= set(
            item.label.removeprefix("Split into ").split(" | ")
        )
        reached.add(sides)
        board.undo()
    assert len(reached) == count
    assert all(len(sides) > 1 for sides in reached)


@pytest.mark.parametrize("lang", LANGUAGES)
@pytest.mark.parametrize("nodes", ["ab", "abc"])
def test_remedy_for_a_split_names_a_menu_item_that_heals_it(nodes: str, lang: str) -> None:
    cluster = Cluster(list(nodes), lang=lang, no_quorum_policy="stop")
    cluster.add_resource("web")
    cluster.partition(*([node] for node in nodes))
    board = Board(cluster, autosave=False)
    remedy = next(each for each in cluster.remedies("web") if each.changes[0].key == "reconnect")
    selection = "link:a|b" if len(nodes) == 2 else "network"
    items = list_menu_items(board.controller, Selection.parse(selection))
    (item,) = [each for each in items if each.label in remedy.list_remarks(lang)[0]]
    board.view.run_menu_item(selection, item.key)
    assert len(read_sides(cluster.world)) == 1


def test_partition_reads_as_one_action() -> None:
    board = create_board()
    session = board.session
    for key, line, caption in [
        ("partition:a,d|b,c,e", "(Split the network: a, d | b, c, e)", "fault.cut.sides"),
        ("partition:a|b,c|d,e", "(Split the network: a | b, c | d, e)", "fault.cut.multiple"),
        ("heal-all", "(Heal the network)", "fault.heal.all"),
    ]:
        before, start = session.world, len(session.history)
        board.view.run_menu_item("network", key)
        assert board.controller.outcome.lines == [line]
        for lang in LANGUAGES:
            frames = check_narration(before, session.history[start:], lang).frames
            keys = [claim.key for frame in frames for claim in frame.claims]
            assert [key for key in keys if key.startswith("fault")] == [caption]
    assert "split 2 + 3 → split 1 + 2 + 2 → heal;" in session.plot.failcounts().get_label()


def test_partial_cuts_remain_separate_actions() -> None:
    session = Session("two-servers", nodes=list("abcd"))
    for other in "bc":
        session.apply({"fault": "cut", "between": ["a", other]})
    assert not list(find_partition_changes(session.history))


def test_placement_plot_marks_the_sides_until_they_are_healed() -> None:
    board = create_board()

    def read_badges() -> str:
        texts = plot_placement(board.session).texts
        return "".join(text.get_text() for text in texts if "partition:" in (text.get_gid() or ""))

    board.partition(["a", "d"], ["b", "c", "e"])
    assert read_badges() == "ABBAB"
    board.heal()
    assert read_badges() == ""


@pytest.mark.parametrize("resource", ["web", "vip"])
def test_move_avoids_a_node_at_its_threshold(resource: str) -> None:
    board = create_board("abc")
    board.kill("web")
    assert board.session.running()[resource] == ["b"]
    assert choose_move_target(board.session, resource) == "c"


def test_placement_plot_names_the_sides_of_a_pair() -> None:
    board = create_board("ab")
    board.partition(["a"])
    assert {"partition A", "partition B"} <= {text.get_text() for text in plot_placement(board.session).texts}
