"""What the living picture is told: a film of what is new, or a still of where one went back to."""

from __future__ import annotations

import pytest

from hasim.lab import Board, live
from hasim.session import Session
from hasim.text import say
from hasim.views.animation.outage import outage
from tests.lab.seen import items


def test_a_step_is_a_film_and_going_back_a_still(board: Board) -> None:
    assert board.picture.shown["still"]
    board.kill("httpd", "node1")
    shown = board.picture.shown
    assert not shown["still"]
    assert not shown["open"]
    assert shown["frames"][0]["nodes"] != shown["frames"][-1]["nodes"]
    assert "on node1 died" in shown["sentence"]
    assert shown["counts"]["lines"]
    board.undo()
    assert board.picture.shown["still"]
    assert len(board.picture.shown["frames"]) == 1
    board.redo()
    assert board.picture.shown["frames"] == shown["frames"]


def test_the_first_moment_is_there_while_the_rest_is_worked_out(board: Board) -> None:
    seen: list[tuple[int, bool, str]] = []

    def follow(event: dict[str, object]) -> None:
        shown = board.picture.shown
        seen.append((shown["number"], shown["open"], shown["frames"][0]["text"]))

    board.picture.observe(follow, "shown")
    board.kill("httpd", "node1")
    (number, begun, text), (again, more, same) = seen
    assert (begun, more) == (True, False)
    assert number == again
    assert text == same != ""


def test_a_picture_that_cannot_be_made_says_why_and_the_step_is_done(
    start: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    board = Board(start.fork(""))

    def broken(*_: object) -> None:
        raise RuntimeError("the film is torn")

    with monkeypatch.context() as torn:
        torn.setattr(live, "film", broken)
        board.standby("node1")
        assert "the film is torn" in board.picture.shown["veil"]
        assert board.session.running()["httpd"] == ["node2"]
    board.undo()
    assert "httpd" in items(board)["node1"]


@pytest.mark.parametrize("lang", ["en", "ja"])
def test_while_visitors_miss_the_page_the_headline_says_so_after_a_look_and_after_undo(
    start: Session, lang: str
) -> None:
    board = Board(start.fork(""), lang=lang)
    assert board.picture.shown["words"]["hint"] == say("live.hint", lang)
    for node in ("node1", "node2"):
        for _ in range(3):
            board.kill("httpd", node)
    said = outage(board.picture.film.frames[-1].view, lang)
    board.act(lambda: board.session.run("node1", "crm_mon -1"))
    shown = board.picture.shown
    assert (shown["sentence"], shown["frames"][-1]["text"], shown["words"]["hint"]) == ("", "", said)
    board.cleanup("httpd")
    board.undo()
    assert (board.picture.shown["sentence"], board.picture.shown["words"]["hint"]) == ("", said)
