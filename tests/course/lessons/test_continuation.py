"""A state machine that mixes the cells of generated lessons with what a learner does in between.

It judges each decision only by what the learner can see: the placement, the fail counts, and the answers to questions.
"""

from collections.abc import Callable, Iterator
from copy import copy
from dataclasses import dataclass, replace
from functools import cache, cached_property
from itertools import accumulate
from typing import Any
from unittest.mock import patch

import pytest
from hypothesis import settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, precondition, rule, run_state_machine_as_test

from hasim import Session
from hasim.course.lessons import checkpoints
from hasim.course.lessons.checkpoints import RecordedCell
from hasim.course.lessons.continuation import ClusterProgress, Credit, Entry, Keep, Reset
from hasim.course.questions.question import ClusterQuestion, list_correct_choices
from hasim.course.questions.quiz import parse_question
from hasim.replay.files.autosave_journal import ACCEPTED_KEY
from hasim.replay.log.inputs import SessionInput
from hasim.replay.log.steps import Step, run_step
from hasim.simulator.stack import World
from tests.support.cib_strategies import make_settings

pytestmark = pytest.mark.slow

HEADER = {"hasim": 1, "scenario": "tutorial"}
THRESHOLD = 3
HARMLESS, NO_FAILOVER = "property batch-limit=5", "rsc_defaults migration-threshold=9"


@dataclass(frozen=True)
class CellPlan:
    """A cell that kills httpd a number of times, after an optional command."""

    source: str
    kills: int = 1
    command: str = ""


SHELL, PYTHON = CellPlan("%%on node1\n..."), CellPlan("session.kill('httpd')")
STEP, LONG_STEP = CellPlan("your_turn('once')"), CellPlan("your_turn('twice')", 2)
WHERE, DOWNTIME = CellPlan("%%predict where httpd\n..."), CellPlan("%%predict downtime\n...")
LONG_SHELL = replace(SHELL, kills=2)
READ, EDIT = replace(SHELL, kills=0, command="ls"), replace(SHELL, command="touch /root/needed")
LESSONS = [
    (STEP, STEP, STEP, WHERE),
    (STEP, STEP, WHERE, LONG_STEP),
    (STEP, DOWNTIME, SHELL, STEP),
    (STEP, SHELL, SHELL, DOWNTIME),
    (STEP, LONG_STEP, READ, SHELL),
    (SHELL, READ, STEP, LONG_SHELL),
    (DOWNTIME, DOWNTIME, LONG_STEP),
    (LONG_SHELL, PYTHON, EDIT),
    (EDIT, STEP, PYTHON),
    (LONG_STEP, WHERE),
    (SHELL,),
]


START, OTHER_START = Session._from_header(HEADER), Session("two-servers")


def memoize(function: Callable[..., Any]) -> Callable[..., Any]:
    """Cache a pure function of a world, which is immutable but not hashable."""
    results: dict[object, tuple[World, Any]] = {}

    def look_up(world: World, *arguments: object) -> Any:
        if (key := (id(world), repr(arguments))) not in results:
            results[key] = world, function(world, *arguments)
        return results[key][1]

    return look_up


ANSWERS: dict[object, list[str]] = {}


def list_answers(question: ClusterQuestion, before: Session, after: Session) -> list[str]:
    """Cache the answers to a question. `run_input` keeps the worlds alive, so their ids are unique."""
    if (key := (repr(question), id(before.world), id(after.world))) not in ANSWERS:
        ANSWERS[key] = list_correct_choices(question, before, after)
    return ANSWERS[key]


@pytest.fixture(scope="module", autouse=True)
def _simulate_each_input_once() -> Iterator[None]:
    run_action = memoize(lambda world, action: run_step(world, SessionInput(action)))

    def run_input(world: World, given: SessionInput, _: None = None) -> Step:
        return replace(run_action(world, given.action), input=given)

    with (
        patch("hasim.replay.step_log.run_step", run_input),
        patch("hasim.replay.sandbox.run_step", run_input),
        patch("hasim.course.lessons.continuation.list_correct_choices", list_answers),
        patch.object(checkpoints, "summarize_status", memoize(checkpoints.summarize_status)),
        patch.object(checkpoints, "summarize_configuration", memoize(checkpoints.summarize_configuration)),
    ):
        yield
    ANSWERS.clear()
    record.cache_clear()


@dataclass(frozen=True)
class Outcome:
    """What the text of these lessons describes."""

    nodes: list[str]
    fail_counts: dict[str, int]


def describe(session: Session) -> Outcome:
    return Outcome(session.running()["httpd"], session.view().failcounts.get("httpd", {}))


@dataclass(frozen=True)
class Moment:
    """A state of the learner's cluster."""

    session: Session
    setting: str = ""

    @cached_property
    def status(self) -> object:
        """Everything but the configuration."""
        return self.session.running(), self.session.view().failcounts

    @property
    def state(self) -> object:
        """The status and the configuration."""
        return self.status, self.setting


@cache
def record(plans: tuple[CellPlan, ...]) -> tuple[list[RecordedCell], list[Moment]]:
    """Return the cells of a lesson, starting with the set-up cell, and the state after each of them."""
    session = START.fork()
    cells, moments = [RecordedCell("start", "", header=HEADER)], [Moment(session.fork())]
    for plan, total in zip(plans, accumulate(plan.kills for plan in plans), strict=True):
        inputs = [{"at": "node1", "run": plan.command}] * bool(plan.command)
        for count in range(total - plan.kills, total):
            node = "node1" if count < THRESHOLD else "node2"
            inputs += [{"wait": 45}, {"at": node, "run": "pkill -9 httpd"}, {"settle": True}]
        cells.append(RecordedCell(str(len(cells)), plan.source, inputs))
        moments.append(Moment(apply_cell(session, cells[-1]).fork()))
    return cells, moments


def apply_cell(session: Session, cell: RecordedCell) -> Session:
    for data in cell.inputs:
        session.apply(data)
    return session


ACTIONS = st.sampled_from(["kill", "kill", "kill", "wait", "kill vip", "look", "undo", HARMLESS, NO_FAILOVER])
ENDINGS = st.sampled_from(["solve", "show me", "leave", "kill vip", "kill", HARMLESS, NO_FAILOVER, NO_FAILOVER])


class Learner(RuleBasedStateMachine):
    """A learner who mostly goes from cell to cell."""

    def __init__(self, plans: tuple[CellPlan, ...]) -> None:
        super().__init__()
        self.plans = dict(enumerate(plans, 1))
        self.cells, self.recorded = record(plans)
        self.session = START.fork()
        self.moments = [Moment(self.session.fork())]
        """The states that Undo leads back through."""
        self.accepted: dict[int, str] = {}
        """The setting that a correct answer has left for each cell."""
        self.next_cell = 1
        self.start_kernel()

    def start_kernel(self) -> None:
        self.progress = ClusterProgress(self.cells, 0, self.session)
        self.solved_status: object = None
        self.solved_cell: int | None = None
        self.has_resumed_work = self.progress.has_own_work(self.session)
        self.mark_reached(len(self.moments) - 1)

    def mark_reached(self, position: int) -> None:
        self.reached, self.has_undone = position, False

    @property
    def now(self) -> Moment:
        return self.moments[-1]

    def act(self, action: str) -> None:
        session, setting = self.session, self.now.setting
        if action == "undo":
            if len(self.moments) > 1:
                self.moments.pop()
                session.replay.seek(len(self.now.session.history))
                self.has_undone |= self.reached >= len(self.moments)
                self.reached = min(self.reached, len(self.moments) - 1)
            return
        if action == "look":
            session.run("node2", "crm_mon -1")
        elif action == "wait":  # This changes the time until the next monitor, and so the downtime.
            session.wait(7)
        elif action == "kill vip":
            if not session.view().failcounts.get("vip") and session.running()["vip"]:
                session.kill("vip")
        elif action == "kill":
            if session.running()["httpd"]:
                session.wait(45)
                session.kill("httpd")
        elif not setting:
            session.run("node1", f"crm configure {action}")
            session.settle()
            setting = action
        if len(session.history) > len(self.now.session.history):
            self.moments.append(Moment(session.fork(), setting))

    @rule(
        is_header_damaged=st.sampled_from([False, False, True]), action=st.sampled_from(["kill", HARMLESS, NO_FAILOVER])
    )
    def restart_kernel(self, is_header_damaged: bool, action: str) -> None:
        self.act(action)
        if is_header_damaged:
            self.session.replay.set_metadata(ACCEPTED_KEY, "damaged")
            self.accepted.clear()
        self.start_kernel()
        other = self.progress.decide_entry(1, OTHER_START, is_attended=True)
        assert isinstance(other, Reset), "an opened file was taken for the lesson's cluster"
        assert other.is_in_use, "an opened file may be replaced only on request"
        self.look_ahead()

    @rule(data=st.data(), actions=st.lists(ACTIONS, max_size=1))
    def run_any_cell(self, data: st.DataObject, actions: list[str]) -> None:
        self.next_cell = data.draw(st.sampled_from(list(self.plans)))
        self.run_next_cells([(actions, "solve")])

    @precondition(lambda self: self.next_cell in self.plans)
    @rule(turns=st.lists(st.tuples(st.just([]) | st.lists(ACTIONS, max_size=3), ENDINGS), min_size=3, max_size=3))
    def run_next_cells(self, turns: list[tuple[list[str], str]]) -> None:
        for actions, ending in turns[: len(self.cells) - self.next_cell]:
            for action in actions:
                self.act(action)
            self.run_cell(self.next_cell, ending)
            self.next_cell += 1
            self.look_ahead()

    def look_ahead(self) -> None:
        """Check how the next cell would start after each of the most likely actions."""
        if self.next_cell not in self.plans:
            return
        for actions in (("look", "kill", "kill"), ("wait", "kill"), ("undo",)):
            learner = copy(self)
            learner.session, learner.moments = self.session.fork(), list(self.moments)
            for action in actions:
                learner.act(action)
                learner.decide(self.next_cell, is_attended=True)

    def run_cell(self, index: int, ending: str) -> None:
        kind = self.cells[index].kind
        self.decide(index, is_attended=False)
        entry = self.enter(index, self.decide(index, is_attended=True))
        if isinstance(entry, Credit):
            return
        if kind == "step":
            self.finish_step(index, ending)
            return
        if kind == "question":
            if ending == "leave":
                return
            if ending in ("kill", HARMLESS):  # The learner uses the Board while the question is open.
                self.act(ending)
                if isinstance(entry := self.decide(index, is_attended=True), Credit):
                    self.enter(index, entry)
                    return
            self.enter(index, self.decide(index, is_attended=False))  # The answer, or Skip.
        self.moments.append(Moment(apply_cell(self.session, self.cells[index]).fork(), self.now.setting))
        assert describe(self.session) == describe(self.recorded[index].session), "the next text is false"
        self.progress.mark_reached(self.session)
        self.mark_reached(len(self.moments) - 1)

    def finish_step(self, index: int, ending: str) -> None:
        if ending == "leave":
            return
        if ending == "show me":
            self.restore(self.progress.get_checkpoint(index))
        elif ending != "solve":
            self.act(ending)
        goal = describe(self.recorded[index].session)
        for _ in range(self.plans[index].kills):
            if describe(self.session) != goal:
                self.act("kill")
        if describe(self.session) == goal:
            self.progress.accept(index, self.session, self.session)
            self.progress.mark_reached(self.session)
            self.accept(index, self.now)
            self.mark_reached(len(self.moments) - 1)

    def restore(self, checkpoint: Session) -> None:
        self.session.replay.restore(checkpoint)
        self.progress.mark_reached(self.session)
        self.moments = [Moment(self.session.fork())]
        self.mark_reached(0)

    def accept(self, index: int, result: Moment) -> None:
        self.accepted[index + 1], self.solved_status = result.setting, result.status
        self.solved_cell = index

    def locate(self, session: Session) -> int:
        return [len(moment.session.history) for moment in self.moments].index(len(session.history))

    def enter(self, index: int, entry: Entry) -> Entry:
        match entry:
            case Reset(checkpoint):
                self.restore(checkpoint)
            case Credit(after=after):
                self.accept(index, self.moments[self.locate(after)])
                self.mark_reached(self.locate(after))
            case Keep(before, trial):
                self.mark_reached(self.locate(before))
                if trial is not None:
                    self.accept(index, Moment(trial, self.now.setting))
        self.progress.enter(index, self.session, entry)
        self.has_resumed_work = False
        return entry

    def decide(self, index: int, *, is_attended: bool) -> Entry:
        """Return the decision, after checking it against the promises to the learner."""
        history, now, kind = self.session.history, self.now, self.cells[index].kind
        entry = self.progress.decide_entry(index, self.session, is_attended=is_attended)
        assert self.session.history == history, "a decision must not change the cluster"
        start, reached = self.recorded[index - 1], self.moments[self.reached]
        is_own_answer = self.accepted.get(index) == now.setting
        can_try_step = is_attended and kind == "step" and is_own_answer and now.status == start.status
        if can_try_step or self.fits(index, now):
            assert isinstance(entry, Keep), "the cluster was replaced without need"
            assert entry.before.history == history
            is_waiting = is_attended and kind in ("step", "question")
            assert (entry.trial is not None) == (is_own_answer and not is_waiting and self.works(index, now.session))
        elif is_attended and self.fits(index, reached) and (end := self.find_end(index, self.reached)) is not None:
            assert isinstance(entry, Credit if end > self.reached else Keep), "the learner got no credit"
            assert self.locate(entry.before) == self.reached
            assert end == self.reached or describe(entry.after) == describe(self.recorded[index].session)
        else:
            assert isinstance(entry, Reset), "the text would be false"
            assert describe(entry.checkpoint) == describe(start.session)
            is_solution = is_own_answer and now.status == self.solved_status
            is_last_answer = is_solution and self.solved_cell == index - 1
            assert entry.follows_solution == is_last_answer, "only an unchanged correct answer may be called correct"
            is_in_use = is_solution or self.has_undone or now.state != reached.state
            is_in_use |= self.has_resumed_work and self.progress.has_own_work(self.session)
            assert entry.is_in_use == is_in_use, "a cluster in use may be replaced only on request"
            assert self.progress.has_own_work(self.session) or not now.setting, "work would be lost"
        return entry

    def fits(self, index: int, moment: Moment) -> bool:
        """Return whether a cell can start on the recorded state, or on a correct answer that works as well."""
        is_own_answer = self.accepted.get(index) == moment.setting
        return moment.state == self.recorded[index - 1].state or (is_own_answer and self.works(index, moment.session))

    def works(self, index: int, session: Session) -> bool:
        """Return whether the text before and after a cell is true if the cell runs on a session."""
        if describe(session) != describe(self.recorded[index - 1].session):
            return False
        after = apply_cell(session.fork(), self.cells[index])
        return describe(after) == describe(self.recorded[index].session) and self.has_same_answer(index, session, after)

    def has_same_answer(self, index: int, before: Session, after: Session) -> bool:
        if self.cells[index].kind != "question":
            return True
        question = parse_question(self.cells[index].source.splitlines()[0].removeprefix("%%predict"))
        recorded = self.recorded[index - 1].session, self.recorded[index].session
        return list_answers(question, before, after) == list_answers(question, *recorded)

    def find_end(self, index: int, position: int) -> int | None:
        """Return the moment by which the learner has done a cell, or `position` if they are in the middle of a step.

        Return None unless the following cells account for everything else that they have done.
        """
        if self.plans.get(index) in (None, PYTHON, READ, EDIT):
            return None
        start = self.moments[position]
        result = Moment(apply_cell(start.session.fork(), self.cells[index]), start.setting)
        if describe(result.session) != describe(self.recorded[index].session):
            return None
        for end, moment in enumerate(self.moments[position + 1 :], position + 1):
            if moment.state == result.state and self.has_same_answer(index, start.session, moment.session):
                if moment.state == self.now.state or self.find_end(index + 1, end) is not None:
                    return end
        halfway = Moment(start.session.fork(), start.setting)
        halfway.session.kill("httpd")
        return position if self.plans[index] == LONG_STEP and halfway.state == self.now.state else None


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("plans", LESSONS)
def test_lesson_follows_learner(plans: tuple[CellPlan, ...]) -> None:
    run_state_machine_as_test(lambda: Learner(plans), settings=settings(make_settings(40), stateful_step_count=3))
