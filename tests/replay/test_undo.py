"""Tests that undo and redo operate on input groups, including after saving and loading."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from hasim.session import Session


@pytest.mark.slow
@settings(deadline=None)
@given(st.lists(st.one_of(st.integers(1, 3), st.sampled_from(["undo", "redo", "kept"])), max_size=30))
def test_undo_and_redo_move_by_groups(script: list[Any]) -> None:
    session = Session("bare")
    done, undone = [0], []
    for word in script:
        if word == "undo":
            session.undo()
            if len(done) > 1:
                undone.append(done.pop())
        elif word == "redo":
            session.redo()
            if undone:
                done.append(undone.pop())
        elif word == "kept":
            session = Session.from_link(session.to_link())
            undone = []
        else:
            with session.replay.undo_group():
                for _ in range(word):
                    session.wait(0)
            done.append(len(session.history))
            undone = []
        assert len(session.history) == done[-1]


def test_nested_groups_are_undone_together() -> None:
    session = Session("bare")
    with session.replay.undo_group():
        session.wait(1)
        with session.replay.undo_group():
            session.wait(1)
        session.wait(1)
    changes: list[int] = []
    session.replay.add_listener(lambda: changes.append(len(session.history)))
    session.undo()
    session.redo()
    assert changes == [0, 3]


def test_undo_and_redo_inside_group_move_to_boundary() -> None:
    session = Session("bare")
    session.wait(1)
    with session.replay.undo_group():
        for _ in range(3):
            session.wait(1)
    session.replay.seek(3)
    session.redo()
    assert len(session.history) == 4
    session.replay.seek(3)
    session.undo()
    assert len(session.history) == 1


def test_input_inside_undone_group_starts_new_group() -> None:
    session = Session("bare")
    with session.replay.undo_group():
        session.wait(1)
        session.wait(1)
    session.replay.seek(1)
    session.apply({"wait": 2})
    session.undo()
    assert [step.input.to_json() for step in session.history] == [{"wait": 1}]


def test_first_input_of_group_drops_joined_flag() -> None:
    session = Session("bare")
    session.wait(1)
    with session.replay.undo_group():
        session.apply({"wait": 2, "joined": True, "note": "kept"})
    assert session.history[-1].input.to_json() == {"wait": 2, "note": "kept"}
