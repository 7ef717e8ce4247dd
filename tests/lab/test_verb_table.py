"""Every verb of the table does the same from Python, from the Board, and when it is typed."""

from collections.abc import Iterator
from inspect import signature
from typing import Any

import pytest
from matplotlib import font_manager

from hasim import Cluster, Session
from hasim.core.errors import UnknownNameError
from hasim.course.lessons.cell_parser import parse_actions
from hasim.course.lessons.checkpoints import summarize_status
from hasim.lab import Board
from hasim.lab.model.context_menu import MenuItem, list_menu_items
from hasim.replay.log.board_actions import build_command
from hasim.replay.log.verbs import VerbSpec, get_actions, get_verb_specs
from hasim.views.cluster import Selection

PREPARATIONS: dict[str, dict[str, Any]] = {
    "cleanup": {"kill": "web"},
    "online": {"standby": "a"},
    "start": {"stop": "web"},
    "unmove": {"ban": "web", "node": "a"},
}
"""The input that makes a verb apply."""
ARGUMENTS: dict[str, dict[str, Any]] = {"move": {"node": "b"}, "power": {"on": False}}
"""The required arguments, unless they are only the node on which the resource runs."""
VERBS = list(get_actions().values())


@pytest.fixture(scope="module")
def initial() -> Cluster:
    cluster = Cluster(["a", "b", "c"])
    cluster.add_resource("web", preferred_node="a")
    return cluster


def observe(session: Session) -> object:
    """Return the state after the cluster has settled, and the name of the last action."""
    session.settle()
    bans = sorted((each.node, each.score) for each in session.constraints)
    return summarize_status(session.world), bans, session.replay.timeline().actions[-1].verb


def start_sbd(session: Session, node: str) -> None:
    """Restart the cluster on a node, with sbd and a software watchdog."""
    session.run(node, "modprobe softdog; systemctl enable sbd")
    for line in ("systemctl stop pacemaker corosync", "systemctl start pacemaker"):
        session.run(node, line)
        session.settle()
    assert session.world.stacks[node].sbd is not None


def iter_items(items: list[MenuItem], verb: VerbSpec) -> Iterator[MenuItem]:
    key = {"power": "power-off"}.get(verb.name, verb.name.replace("_", "-"))
    return (item for item in items if item.key.partition(":")[0] == key)


@pytest.mark.slow
@pytest.mark.parametrize("verb", VERBS, ids=lambda verb: verb.name)
def test_every_form_of_a_verb_has_the_same_effect(initial: Cluster, verb: VerbSpec) -> None:
    before = initial.fork()
    if "runs_sbd" in verb.when:
        start_sbd(before, "a")
    if verb.name in PREPARATIONS:
        before.apply(PREPARATIONS[verb.name])
        before.settle()
    target = "web" if verb.target == "resource" else "a"
    arguments = ARGUMENTS.get(verb.name, dict.fromkeys(verb.required, "a"))
    session = before.fork()
    session.apply({verb.name: target, **arguments})
    expected = observe(session)
    assert len(session.replay.timeline().actions) == len(before.replay.timeline().actions) + 1

    board = Board(before.fork(), autosave=False)
    selection = Selection(verb.target, ("web", "a") if verb.target == "resource" else ("a",))
    next(iter_items(list_menu_items(board.controller, selection), verb)).action()
    assert observe(board.session.fork()) == expected, "click"
    assert observe(Session.loads(board.session.dumps())) == expected, "saved"
    assert observe(board.session.what_if(failure_timeout=3600).alternative) == expected, "what if"
    board.undo()
    assert summarize_status(board.session.world) == summarize_status(before.world), "undone"
    assert board.session.constraints == before.constraints

    if verb.has_method:
        called = before.fork()
        getattr(called, verb.name)(target, **arguments)
        assert observe(called) == expected, "Session method"
        getattr(board, verb.name)(target, **arguments)
        assert observe(board.session.fork()) == expected, "Board method"
        assert parse_actions(f"board.{verb.name}({target!r})")
    if verb.name != "power":  # No command pulls a plug.
        for tools in ("crm", "pcs", "low"):
            typed = before.fork()
            call = {"verb": verb.name, "target": target, "tools": tools, **arguments}
            node, line = build_command(typed.world, call, "en")
            assert verb.command == "" or line.startswith(tools.replace("low", "crm_")), line
            typed.run(node, line)
            assert observe(typed) == expected, line


@pytest.mark.parametrize("verb", [verb for verb in VERBS if verb.has_method], ids=lambda verb: verb.name)
def test_methods_have_the_arguments_of_their_row(verb: VerbSpec) -> None:
    for owner in (Session, Board):
        method = getattr(owner, verb.name)
        names = [name for name in signature(method).parameters if name not in ("self", "settle", "tools")]
        assert names == [verb.target, *verb.arguments]
        assert method.__doc__


def test_unknown_verb_raises(initial: Cluster) -> None:
    with pytest.raises(UnknownNameError, match=r"'bann'.*ban"):
        build_command(initial.world, {"verb": "bann", "target": "web", "node": "b"}, "en")


def test_symbols_tell_the_verbs_of_the_history_apart() -> None:
    """The history calls the three omitted verbs "kill", "freeze", and "power-off" or "power-on"."""
    omitted = ("kill_corosync", "freeze_sbd", "power")
    symbols = [verb.symbol for name, verb in get_verb_specs().items() if verb.symbol and name not in omitted]
    assert len(set(symbols)) == len(symbols)
    font = font_manager.get_font(font_manager.findfont("DejaVu Sans"))
    assert [symbol for symbol in symbols if not font.get_char_index(ord(symbol))] == []


@pytest.mark.slow
@pytest.mark.parametrize(("stopped", "clicked"), [("web", "web"), ("web", "httpd"), ("httpd", "httpd")])
def test_menu_starts_what_was_stopped(start: Session, stopped: str, clicked: str) -> None:
    board = Board(start.fork(), autosave=False)
    board.stop(stopped)
    items = {item.key: item for item in list_menu_items(board.controller, Selection("resource", (clicked,)))}
    assert items["start"].label == f"Start {stopped}"
    items["start"].action()
    assert board.session.running()["httpd"]
