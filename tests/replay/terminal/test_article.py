"""Tests that the tutorial can be completed using only two terminals."""

import pytest

from hasim import Session
from hasim.replay.terminal import EditorMode, PromptMode, RunningMode, Terminal
from tests.replay.terminal.article import DIALECT, NODES, SCENARIO, STEPS, Edit, Expect, Interrupt, Type

pytestmark = pytest.mark.slow


def test_tutorial_runs_from_bare_servers_to_unmove() -> None:
    session = Session(SCENARIO, dialect=DIALECT)
    panes = [Terminal(session, node) for node in NODES]
    for step in STEPS:
        terminal, length = panes[step.pane], len(session.history)
        terminal.sync()
        mode, start = terminal.mode, len(terminal.text)
        match step:
            case Type(_, line, expect):
                assert isinstance(mode, PromptMode), step
                terminal.submit(line)
                assert expect in terminal.text[start:], step
            case Edit(_, change, error):
                assert isinstance(mode, EditorMode), terminal.text
                assert change(mode.text) != mode.text
                terminal.save(change(mode.text))
                after = terminal.mode
                assert isinstance(after, EditorMode) == bool(error), after
                if isinstance(after, EditorMode):
                    assert error in after.error
                    assert after.text == change(mode.text)
            case Interrupt():
                terminal.interrupt()
            case Expect(_, text):
                assert isinstance(mode, RunningMode)
                assert text in " ".join((mode.screen or "").split()), mode.screen
        if len(session.history) > length:
            assert session.settle()

    assert session.running()["httpd"] == ["node2"]
    assert [step.input.to_json() for step in session.history if step.result.exit] == []
    assert Session.loads(session.dumps()).world == session.world
