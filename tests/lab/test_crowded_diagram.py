"""Browser tests that a crowded diagram gives up names last, without Jupyter."""

import random
from typing import Any

import pytest

from docs.generators.diagrams import read_traits, show_scene
from hasim import Session
from hasim.lab import Board

pytestmark = pytest.mark.browser

LAPTOP = 632, 250
PROJECTOR = 798, 370
RESIZE = """async ([width, height, isLarge]) => {
  document.body.style.padding = 0;
  document.body.classList.toggle("hasim-large", isLarge);
  document.querySelector(".hasim-cluster-view").style.cssText = "position: relative";
  document.querySelector(".hasim-viewport").style.cssText = `flex: none; width: ${width}px; height: ${height}px`;
  for (const _ of [1, 2, 3]) await new Promise(requestAnimationFrame);
}"""
LIST_WHOLE = """(selector) => [...document.querySelectorAll(selector)].filter((each) => {
  const { top, bottom, left, right, width } = each.getBoundingClientRect();
  for (let box = each.parentElement; box; box = box.parentElement) {
    if (!box.matches(".hasim-node") && getComputedStyle(box).overflowY === "visible") continue;
    const edge = box.getBoundingClientRect();
    if (Math.max(edge.top - top, bottom - edge.bottom, edge.left - left, right - edge.right) > 1) return false;
  }
  return width > 0;
}).map((each) => each.textContent)"""
"""JavaScript that returns the text of the elements that are visible, inside their card, and not clipped."""
NAMES = ".hasim-resource-id, .hasim-inactive-resource"


def create_board(node_count: int, names: list[str], *lines: str) -> Board:
    """Return the Board of a cluster with a fence device for each node."""
    nodes = [f"osaka-shop-{number:02}" for number in range(1, node_count + 1)]
    login = "username=a password=b"
    devices = [
        f"primitive ipmi_{node} stonith:fence_ipmilan params ip=10.1.0.{number} {login} pcmk_host_list={node}"
        for number, node in enumerate(nodes, 1)
    ]
    services = [f"primitive {name} ocf:pacemaker:Dummy op monitor interval=10s" for name in names]
    text = "\n".join([*devices, *services, *lines, "rsc_defaults resource-stickiness=100"])
    return Board(Session.from_config(text, nodes=nodes), autosave=False)


def move_away(board: Board, name: str) -> None:
    board.move(name, next(node for node in board.session.nodes if node not in board.session.running()[name]))


def show(page: Any, board: Board, size: tuple[int, int]) -> None:
    show_scene(page, read_traits() | {"selected": board.view.cluster_widget.selected}, (1280, 720))
    page.evaluate(RESIZE, [*size, size == PROJECTOR])


def send(page: Any, name: str, value: object) -> None:
    page.evaluate("([name, value]) => { traits[name] = value; listeners['change:' + name](); }", [name, value])


@pytest.mark.parametrize("seed", range(4))
def test_every_service_and_link_of_a_usual_cluster_is_whole(page: Any, seed: int) -> None:
    draw = random.Random(seed)
    names = [f"{draw.choice(['fs', 'address', 'postgres'])}_warehouse_{number}" for number in range(draw.randint(6, 9))]
    groups = f"group first_half {' '.join(names[:3])}", f"group second_half {' '.join(names[3:])}"
    board = create_board(2 + seed, names, *groups)
    move_away(board, names[-1])
    board.kill(names[-1])
    for size in (LAPTOP, PROJECTOR):
        show(page, board, size)
        assert sorted(page.evaluate(LIST_WHOLE, NAMES)) == sorted(names)
        assert page.evaluate(LIST_WHOLE, ".hasim-unmove") == ["Unmove"]
        assert len(page.evaluate(LIST_WHOLE, ".hasim-device")) == 2 + seed


def test_only_other_resources_become_squares_and_no_more_than_necessary(page: Any) -> None:
    names = [f"customer_database_{number:02}" for number in range(90)]
    failed, moved, selected, selected_later = names[-4:]
    board = create_board(3, names)
    board.kill(failed)
    move_away(board, moved)
    board.controller.select(selected)
    for size in (LAPTOP, PROJECTOR):
        show(page, board, size)
        whole = page.evaluate(LIST_WHOLE, NAMES)
        assert {failed, moved, selected} <= set(whole)
        assert selected_later not in whole
        assert len(whole) > 15
        assert len(page.evaluate(LIST_WHOLE, ".hasim-resource")) == len(names)
        assert page.evaluate(LIST_WHOLE, ".hasim-unmove") == ["Unmove"]
        send(page, "selected", selected_later)
        assert selected_later in page.evaluate(LIST_WHOLE, NAMES)


def test_stopped_resources_keep_their_names_and_give_their_room_back(page: Any) -> None:
    idle = [f"nightly_report_{number}" for number in range(9)]
    names = [f"customer_database_{number:02}" for number in range(24)]
    board = create_board(2, [*idle, *names], f"group reports {' '.join(idle)}")
    read_cards = "() => [...document.querySelectorAll('.hasim-node')].map((card) => card.outerHTML)"
    board.stop("reports")
    board.undo()
    show(page, board, PROJECTOR)
    before = page.evaluate(read_cards)
    board.stop("reports")
    send(page, "view_data", read_traits()["view_data"] | {"skip_animation": True})
    assert set(idle) <= set(page.evaluate(LIST_WHOLE, NAMES))
    board.undo()
    send(page, "view_data", read_traits()["view_data"])
    assert page.evaluate(read_cards) == before


def test_link_is_whole_on_a_card_that_scrolls(page: Any) -> None:
    names = [f"customer_database_{number:02}" for number in range(40)]
    board = create_board(5, names, f"group everything {' '.join(names)}")
    move_away(board, names[0])
    show(page, board, PROJECTOR)
    assert page.locator(".overflowing").count() == 1
    assert page.evaluate(LIST_WHOLE, ".hasim-unmove") == ["Unmove"]
