"""A state machine that uses the cards and the Board of a real lesson in any order."""

import os
from contextlib import ExitStack, suppress
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from hasim.course.lessons.cell_kinds import CARD_KINDS
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.continuation import ClusterProgress
from hasim.lab.lesson import follower
from hasim.lab.lesson.step import StepPanel
from hasim.lab.magics.predict import PredictionPrompt
from hasim.lab.page import skip_card
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.session import Session, SessionError
from tests.support.cib_strategies import make_settings
from tests.support.lesson_kernel import open_kernel


class NotebookLearner(RuleBasedStateMachine):
    """A learner on the first cluster of a lesson."""

    def __init__(self, name: str) -> None:
        super().__init__()
        cells = parse_cells(get_builtin_path(name, "crm").read_text(encoding="utf-8"))
        stop = next((index for index in range(1, len(cells)) if not cells[index].uses_lesson_cluster), len(cells))
        self.cells = cells[:stop]
        start = Session._from_header(cells[0].header)
        self.recording = ClusterProgress(cells, 0, start)
        self.indexes = [index for index in range(1, stop) if cells[index].kind in ("shell", *CARD_KINDS)]
        self.folder, self.kernel = TemporaryDirectory(), ExitStack()
        self.work: list[str] = []
        """Commands that the learner has typed and not undone."""
        self.numbers, self.position = count(), 0
        self.start_kernel()

    def start_kernel(self) -> None:
        enter = self.kernel.enter_context
        sources = {cell.id: cell.source for cell in self.cells}
        self.lesson = enter(open_kernel(sources, autosave=Path(self.folder.name)))
        enter(patch.dict(os.environ, HASIM_PREDICT="on"))
        enter(patch("hasim.lab.magics.predict._pending", []))
        self.steps, self.questions, self.copies = (
            enter(patch.object(kind, "display", autospec=True, side_effect=kind.display))
            for kind in (StepPanel, PredictionPrompt, StaticCopy)
        )
        self.card: StepPanel | PredictionPrompt | None = None
        self.lesson.run(self.cells[0].id)

    def teardown(self) -> None:
        self.kernel.close()
        self.folder.cleanup()

    @property
    def index(self) -> int:
        """The cell that ran last."""
        return self.indexes[self.position - 1]

    def run_cell(self, *, is_requested: bool = True) -> None:
        cell, before = self.cells[self.indexes[self.position]], self.lesson.session.history
        is_requested |= cell.kind not in CARD_KINDS
        has_fresh_work = bool(self.work and before) and self.work[-1] in str(before[-1].input.to_json())
        with patch.object(follower, "is_unrequested", lambda: not is_requested):
            output = self.lesson.run(cell.id)
        if has_fresh_work and not is_requested and self.card is None:
            assert self.lesson.session.history[: len(before)] == before, "scrolling replaced the cluster"
        if "hasim-deferral" in output:
            assert self.lesson.session.history[: len(before)] == before, "the cluster was replaced in advance"
            return
        self.position += 1
        spy = {"step": self.steps, "question": self.questions}.get(cell.kind)
        self.card = spy.call_args.args[0] if spy else None
        if self.card is None and "hasim-credit" not in output:
            self.check_text()

    def check_text(self) -> None:
        expected = self.recording.get_checkpoint(self.index + 1)
        assert self.lesson.session.running() == expected.running(), "the text after the cell is false"

    def can_click(self, key: str) -> bool:
        actions = self.card.card.actions if self.card else {}
        return any(name.startswith(key) and action.callback for name, action in actions.items())

    @initialize(data=st.data())
    def skip_ahead(self, data: st.DataObject) -> None:
        self.position = data.draw(st.integers(0, len(self.indexes) - 1))

    @precondition(lambda self: self.position < len(self.indexes))
    @rule(is_requested=st.booleans())
    def run_next_cell(self, is_requested: bool) -> None:
        self.run_cell(is_requested=is_requested or self.can_click("show") or self.can_click("choice"))

    @rule(offset=st.integers(-2, 1))
    def run_other_cell(self, offset: int) -> None:
        self.position = min(max(self.position + offset, 0), len(self.indexes) - 1)
        self.run_cell()

    @rule(action=st.sampled_from(["kill", "kill", "cleanup", "standby", "type", "undo"]))
    def use_board(self, action: str) -> None:
        board, before = self.lesson.board, self.lesson.session.history
        running = [(name, nodes[0]) for name, nodes in board.session.running().items() if nodes]
        if action == "undo":
            board.undo()
            self.work = [line for line in self.work if line in board.session.dumps()]
            return
        with suppress(SessionError, ValueError):
            if action == "type":
                line = f"crm_attribute -n work-{next(self.numbers)}- -v 1"
                if board.session.run(board.session.nodes[0], line).exit == 0:
                    self.work.append(line)
                board.controller.refresh()
            elif running:
                getattr(board, action)(running[-1][action == "standby"])
        assert self.lesson.session.history[: len(before)] == before, "a Board action was reverted"

    @precondition(lambda self: self.can_click("choice"))
    @rule(is_correct=st.booleans())
    def answer(self, is_correct: bool) -> None:
        card = self.card.card
        correct = [f"choice:{answer}" for answer in self.recording.list_answers(self.index)]
        card.click(next(key for key in card.actions if (key in correct) == is_correct))
        if is_correct:
            assert card.content["status"] == "done", "a correct answer was discarded"
        if card.content["status"] == "done":
            self.check_text()

    @precondition(lambda self: self.can_click("choice") or self.can_click("show"))
    @rule(is_skipped=st.booleans())
    def give_up(self, is_skipped: bool) -> None:
        if is_skipped or not self.can_click("show"):
            # The page offers Skip only on the last open card.
            for call in self.steps.call_args_list:
                if (step := call.args[0]).status == "open" and step._index > self.index:
                    self.card, self.position = step, self.indexes.index(step._index) + 1
            skip_card()
        else:
            self.card.card.click("show")
        assert self.card.card.content["status"] != "open", "the learner cannot go on"
        self.check_text()

    @precondition(lambda self: self.can_click("restart"))
    @rule()
    def try_again(self) -> None:
        self.card.card.click("restart")
        assert self.can_click("show")

    @precondition(lambda self: self.work)
    @rule()
    def restart_kernel(self) -> None:
        placement = self.lesson.session.running()
        self.kernel.close()
        self.start_kernel()
        assert self.lesson.session.running() == placement

    @invariant()
    def check_promises(self) -> None:
        saved = "".join(session.dumps() for session in self.lesson.board.controller.branches.sessions.values())
        assert [line for line in self.work if line not in saved] == [], "work was lost"
        steps = [call.args[0] for call in self.steps.call_args_list]
        assert sum("show" in step.card.actions for step in steps) <= 1, "two steps are open"
        boxes = [call.args[1] for call in self.copies.call_args_list]
        notices = [
            box for box in boxes if any("hasim-checkpoint" in str(part) for part in getattr(box, "children", ()))
        ]
        assert sum(box.layout.display != "none" for box in notices) <= 1, "two notices are shown"


LATER_LESSONS = ["04-resources-and-groups", "06-failure-handling", "09-maintenance", "12-clones"]


@pytest.mark.exhaustive
@pytest.mark.slow
@pytest.mark.parametrize("name", ["01-failover", *LATER_LESSONS])
def test_notebook_keeps_its_promises(name: str) -> None:
    options = settings(make_settings(16 if name in LATER_LESSONS else 48), stateful_step_count=12)
    run_state_machine_as_test(lambda: NotebookLearner(name), settings=options)


@pytest.mark.exhaustive
@pytest.mark.slow
def test_scrolling_after_a_kernel_restart_keeps_the_cluster() -> None:
    learner = NotebookLearner("01-failover")
    try:
        learner.position = 2
        learner.run_cell()
        learner.give_up(is_skipped=True)
        learner.use_board("type")
        learner.restart_kernel()
        history = learner.lesson.session.history
        learner.run_cell(is_requested=False)
        assert learner.lesson.session.history == history
    finally:
        learner.teardown()
