"""Tests that every view shows a session in which verbs and changes to the configuration are mixed."""

import logging
import random
import re
import warnings
from collections.abc import Callable
from contextlib import suppress
from typing import Any
from xml.etree.ElementTree import fromstring

import pytest
from matplotlib import pyplot

from hasim import Cluster, Session
from hasim.lab import Board
from hasim.session import SessionError
from hasim.views.timeline_series import build_roles
from tests.lab.board_inspection import iter_visible, request_plot

pytestmark = pytest.mark.slow


def create_session(seed: int) -> Session:
    if seed % 2:
        return Session("tutorial", dialect="1.1" if seed % 3 == 0 else "2.1")
    cluster = Cluster(3, migration_threshold=2)
    for name in ("vip", "web", "db"):
        cluster.add_resource(name)
    cluster.add_group("site", ["vip", "web"])
    return cluster


def edit(board: Board, change: Callable[[Session], object]) -> None:
    board.controller.edit_configuration(change)


def take_step(board: Board, draw: random.Random, number: int) -> None:
    ids = [resource.id for resource in board.session.resources]
    if not ids:  # The Board offers only names that exist.
        edit(board, lambda session: session.add_resource("web"))
        return
    name, other = draw.choices(ids, k=2)
    node = draw.choice(board.session.nodes)
    new = draw.choice(["web", "site", "db", f"new{number}"])  # A name may come back as another kind of resource.
    rename = f"crm -w resource stop {name}; crm -F configure rename {name} {new}; crm resource start {new}"
    verbs: list[tuple[Any, ...]] = [("kill", name), ("cleanup", name), ("move", name, node), ("ban", name, node)]
    verbs += [("stop", name), ("standby", node), ("online", node), ("undo",), ("redo",)]
    changes: list[tuple[Any, ...]] = [("remove_resource", name)] * 3 + [("add_resource", new)] * 2
    changes += [("add_group", new, [name, other]), ("add_clone", new, name, draw.random() < 0.5)]
    changes += [("add_colocation", name, other), ("add_order", name, other), ("run", node, rename)]
    changes += [("run", node, f"crm -F configure delete {name}")]
    with suppress(SessionError, ValueError), warnings.catch_warnings(action="ignore"):
        if draw.random() < 0.4:
            verb, *arguments = draw.choice(verbs)
            getattr(board, verb)(*arguments)
        else:
            method, *arguments = draw.choice(changes)
            edit(board, lambda session: getattr(session, method)(*arguments))


def list_groups(svg: str, index: int) -> set[str]:
    gids = (element.get("data-gid", "") for element in iter_visible(fromstring(svg), index))
    return {gid.removeprefix("group:") for gid in gids if gid.startswith("group:")}


def check_board(board: Board) -> None:
    for width, only in ((640, ""), (300, "failcounts"), (520, "placement")):
        reply = request_plot(board, width=width, only=only)
        assert reply["status"] == ""
        assert not re.search(r">\(\+\d+\)<", reply["svg"])
    for index, moment in enumerate(board.view.plots._animator.moments):
        assert list_groups(reply["svg"], index) == {each.group for each in moment.view.resources if each.group}


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("seed", range(30))
def test_every_view_follows_a_changing_configuration(seed: int, caplog: pytest.LogCaptureFixture) -> None:
    draw = random.Random(seed)
    board = Board(create_session(seed), autosave=False)
    for number in range(10):
        take_step(board, draw, number)
        check_board(board)
        session = board.session
        for view in ("failcounts", "placement", "downtime", "events", "placement_graph", "diagnose"):
            getattr(session, view)()
        for resource in session.resources:
            assert str(session.why(resource.id))
    session.plot().canvas.draw()
    for kind in ("history", "constraints", "scores", "transition"):
        getattr(session.plot, kind)().figure.canvas.draw()
    pyplot.close("all")
    board.close()
    assert [record.message for record in caplog.records if record.levelno >= logging.ERROR] == []


def test_moments_before_a_group_is_removed_still_show_it() -> None:
    board = Board(Session("tutorial"), autosave=False)
    board.kill("httpd")
    board.move("web", "node2")
    edit(board, lambda session: session.remove_resource("web"))
    svg = request_plot(board)["svg"]
    assert (list_groups(svg, 0), list_groups(svg, -1)) == ({"web"}, set())
    board.close()


def test_roles_follow_the_configuration_of_their_time() -> None:
    cluster = Cluster(2)
    cluster.run("node1", "crm configure primitive db ocf:pacemaker:Stateful op monitor interval=10s")
    cluster.wait(10)
    cluster.add_clone("copies", "db", promotable=True)
    cluster.wait(10)
    cloned_at = cluster.time
    cluster.wait(10)
    cluster.remove_resource("copies")
    cluster.add_resource("db")
    cluster.partition(["node1"])
    timeline = cluster.replay.timeline()
    roles = [build_roles(timeline, "db", node) for node in cluster.nodes]
    assert sorted(each.get(5) for each in roles) == ["", "running"]
    assert sorted(each.get(cloned_at) for each in roles) == ["promoted", "unpromoted"]
    assert [each.current for each in roles] == ["duplicate", "duplicate"]


@pytest.mark.parametrize("is_replaced", [False, True])
def test_group_inherits_only_the_outages_of_its_own_members(is_replaced: bool) -> None:
    cluster = Cluster(2)
    cluster.add_resource("db")
    cluster.kill("db")
    (seconds,) = cluster.downtime("db")["seconds"]
    if is_replaced:
        cluster.remove_resource("db")
        cluster.add_resource("db")
    cluster.add_group("site", ["db"])
    assert (seconds in cluster.downtime("site")["seconds"].tolist()) != is_replaced


@pytest.mark.parametrize("dialect", ["1.1", "2.1"])
def test_moved_resource_is_removed_with_its_constraint(dialect: str) -> None:
    session = Session("tutorial", dialect=dialect)
    session.move("web", "node2", force=True)
    session.remove_resource("web")
    assert "web" not in str(session.run("node1", "cibadmin -Q -o constraints"))
