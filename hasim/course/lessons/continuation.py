"""How a lesson continues on the learner's cluster. This module needs neither a kernel nor widgets.

Before a cell runs, `ClusterProgress.decide_entry` returns `Keep`, `Credit` or `Reset`, and the caller carries it out.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from hasim.course.lessons.cell_kinds import CARD_KINDS
from hasim.course.lessons.checkpoints import (
    Checkpoints,
    RecordedCell,
    has_same_files,
    hash_configuration,
    summarize_state,
    summarize_status,
)
from hasim.course.questions.question import ClusterQuestion, list_correct_choices
from hasim.i18n import translate
from hasim.replay.files.autosave_journal import ACCEPTED_KEY, has_same_start
from hasim.replay.log.steps import Step
from hasim.session import Session


@dataclass(frozen=True, slots=True)
class Keep:
    """The cell works on the learner's cluster.

    `before` is where the cell starts, which is in the past if the learner has begun a step early. `trial` is the result
    that the cell will have, if it builds on a correct answer that differs from the recorded one.
    """

    before: Session
    trial: Session | None = None


@dataclass(frozen=True, slots=True)
class Credit:
    """The learner has already done what the cell does, between the states `before` and `after`.

    `steps` are the cell's own inputs with the results that they would have had.
    """

    before: Session
    after: Session
    steps: Sequence[Step]


@dataclass(frozen=True, slots=True)
class Reset:
    """The cell needs the recorded state `checkpoint`.

    With `follows_solution`, the cluster is the unchanged result of a correct answer. With `is_in_use`, the learner has
    changed or undone something since the previous cell, so only an explicit request may replace it.
    """

    checkpoint: Session
    follows_solution: bool = False
    is_in_use: bool = False


type Entry = Keep | Credit | Reset


class _Span(NamedTuple):
    """The positions of the recorded states before and after a cell, and whether the text discusses its output."""

    start: int
    end: int
    is_example: bool


class ClusterProgress:
    """The learner's progress on one cluster of a lesson.

    Parameters
    ----------
    cells : sequence of RecordedCell
        All code cells of the lesson. The methods take indexes into them.
    opening : int
        The cell that starts this cluster.
    session : Session
        A session with the recorded header. What it has done so far is never credited to a cell.
    mentions_dc : bool, default True
        Whether the text can depend on which node is the DC.
    """

    def __init__(
        self, cells: Sequence[RecordedCell], opening: int, session: Session, *, mentions_dc: bool = True
    ) -> None:
        self._mentions_dc = mentions_dc
        self._cells = cells
        self._opening = opening
        self._initial = session.fork()
        later_openings = (index for index in range(opening + 1, len(cells)) if cells[index].header)
        self._next_opening = next(later_openings, len(cells))
        """The cell that starts the next cluster, or the number of cells."""
        self._reached = session.history
        """The history when a cell last started or finished. Later steps are the learner's own."""
        self._accepted_status: object = None
        """The status that the last correct answer has led to. Any other status is the result of an experiment."""
        self._accepted_position = -1
        """The number of recorded inputs up to the end of that answer's cell."""
        self._has_entered = False
        """Whether a cell has started. Until then, the work in a resumed session counts as recent."""

    @cached_property
    def _checkpoints(self) -> Checkpoints:
        inputs = (data for cell in self._cells[self._opening : self._next_opening] for data in cell.inputs)
        return Checkpoints(self._initial, inputs, mentions_dc=self._mentions_dc)

    def compute_checkpoint(self) -> bool:
        """Compute one more recorded state, and return False if all of them are known."""
        return self._checkpoints.advance()

    def get_checkpoint(self, index: int) -> Session:
        """Return a new session in the recorded state before a cell."""
        return self._checkpoints.get(self._count_inputs(index))

    def _count_inputs(self, index: int) -> int:
        """Return the number of recorded inputs of this cluster before a cell."""
        return sum(len(cell.inputs) for cell in self._cells[self._opening : index])

    def _get_span(self, index: int) -> _Span:
        """Return the positions of the recorded states before and after a cell. The opening cell has already run."""
        start = self._count_inputs(max(index, self._opening + 1))
        is_example = index < self._next_opening and self._cells[index].kind in ("shell", "question")
        return _Span(start, self._count_inputs(index + 1), is_example)

    # Decisions

    def decide_entry(self, index: int, session: Session, *, is_attended: bool) -> Entry:
        """Decide how a cell starts on the learner's session, which is not changed.

        With `is_attended`, the learner can get credit, and a card waits for them instead of applying its inputs.
        """
        checkpoint = self._checkpoints.get(self._get_span(index).start)
        if not self.is_own(session):
            return Reset(checkpoint, is_in_use=True)
        # First choice: the cell works on the learner's cluster as it is.
        if keep := self._try_keeping(index, session, may_ask=is_attended):
            return keep
        # Second choice: the learner has worked ahead, and their own steps (from `start` on) do what the cell would do.
        start = self._count_reached(session)
        before = rewind(session, start)
        if is_attended and self._try_keeping(index, before, may_ask=False):
            if entry := self._match_work_ahead(index, session, start):
                return entry
        # Last resort: return to the checkpoint. What remains is to tell whether that discards any work.
        has_accepted_status = self._accepted_status == summarize_status(session.world)
        is_own_result = has_accepted_status and self._is_accepted(index, session)
        # If the lesson has gone past this cell, the later cells have changed the cluster, and not the answer.
        follows_solution = is_own_result and self._accepted_position == self._get_span(index).start
        has_worked = summarize_state(before.world) != summarize_state(session.world)
        has_undone = start < len(self._reached)
        has_resumed = not self._has_entered and self.has_own_work(self._initial) and self.has_own_work(session)
        is_in_use = has_worked or has_undone or has_resumed or is_own_result
        return Reset(checkpoint, follows_solution, is_in_use)

    def describe_difference(self, index: int, session: Session) -> str:
        """Say why a cell needs a `Reset` after a correct answer."""
        span = self._get_span(index)
        if sentence := self._checkpoints.describe_difference(session, *span):
            return sentence
        has_same_effect = self._checkpoints.try_inputs(session, *span) is not None
        return translate("lesson.differs.answer" if has_same_effect else "lesson.differs.other", session.lang)

    def is_own(self, session: Session) -> bool:
        """Return whether a session is one of this cluster, and not a file that the learner has opened."""
        return has_same_start(session.replay.header, self._cells[self._opening].header)

    def can_continue(self, index: int, session: Session) -> bool:
        """Return whether a cell has its recorded effect on a session."""
        return self._checkpoints.can_continue(session, *self._get_span(index))

    def has_only_waited(self, index: int, session: Session) -> bool:
        """Return whether a session has exactly the recorded commands before a cell, so a reset needs no notice."""
        expected = self._checkpoints.count_commands(self._get_span(index).start)
        return self._checkpoints.find_position(session) == expected

    def has_own_work(self, session: Session) -> bool:
        """Return whether a reset would lose anything, including undone steps, that running the cells cannot restore."""
        return self._checkpoints.find_position(session, with_undone=True) is None

    def list_answers(self, index: int) -> list[str]:
        """Return the correct answers to the question of a cell, on the recorded cluster."""
        return list_correct_choices(
            self._parse_question(index), self.get_checkpoint(index), self.get_checkpoint(index + 1)
        )

    def _parse_question(self, index: int) -> ClusterQuestion:
        from hasim.course.questions.quiz import parse_question  # Slow to import, and the set-up cell does not need it.

        magic_line = self._cells[index].source.strip().splitlines()[0]
        return parse_question(magic_line.removeprefix("%%predict"))

    def _has_recorded_answer(self, index: int, before: Session, after: Session) -> bool:
        """Return whether a cell's question, if it has one, has the same correct answers here as in the recording."""
        if self._cells[index].kind != "question":
            return True
        return list_correct_choices(self._parse_question(index), before, after) == self.list_answers(index)

    def _try_keeping(self, index: int, session: Session, *, may_ask: bool) -> Keep | None:
        """Return `Keep` if a cell would have its recorded effect on the session as it is, or else None.

        With `may_ask`, a step or a question waits for the learner instead of applying its inputs.
        """
        kind = self._cells[index].kind
        # After a correct answer of the learner's own, the configuration may differ from the recorded one.
        if self._is_accepted(index, session):
            # If the learner solves this step, the sample solution need not work here. The status must still match.
            expected = summarize_status(self.get_checkpoint(index).world)
            if may_ask and kind == "step" and summarize_status(session.world) == expected:
                return Keep(session.fork())
            trial = self._checkpoints.try_inputs(session, *self._get_span(index))
            if trial is not None and self._has_recorded_answer(index, session, trial):
                waits_for_learner = may_ask and kind in CARD_KINDS
                return Keep(session.fork(), None if waits_for_learner else trial)
        # Failing that, the state of the cluster must match the recorded one.
        return Keep(session.fork()) if self.can_continue(index, session) else None

    def _match_work_ahead(self, index: int, session: Session, start: int) -> Keep | Credit | None:
        """Match the learner's steps from `start` with this cell and the next ones. None of them may be left over.

        Return `Credit` if some of the steps reach the result of this cell, `Keep` if they have only begun a "Your turn"
        step, and None otherwise.
        """
        if index == self._next_opening or self._cells[index].kind not in ("shell", *CARD_KINDS):
            return None
        history = session.history
        before = rewind(session, start)
        present_state = summarize_state(session.world)
        trial = self._checkpoints.try_inputs(before, *self._get_span(index))
        if trial is None or not has_same_files(before.world, trial.world):  # The status does not show an edited file.
            return None
        steps = trial.history[start:]
        target_state = summarize_state(trial.world)
        if target_state == summarize_state(before.world):
            # The cell changes nothing, so no step can show that it was done.
            return None
        # Find the step after which the learner had the result of the cell. Later steps must match later cells.
        for end in range(start + 1, len(history) + 1):
            if summarize_state(history[end - 1].world) != target_state:
                continue
            after = rewind(session, end)
            if not self._has_recorded_answer(index, before, after):
                continue
            if target_state == present_state or self._match_work_ahead(index + 1, session, end):
                return Credit(before, after, steps)
        is_step = self._cells[index].kind == "step"
        is_begun = is_step and any(summarize_state(step.world) == present_state for step in steps)
        return Keep(before) if is_begun else None

    # Bookkeeping

    def mark_reached(self, session: Session) -> None:
        """Note that the lesson has accounted for all steps of a session."""
        self._reached = session.history

    def _count_reached(self, session: Session) -> int:
        """Return how many steps at the start of a session the lesson has accounted for."""
        count = 0
        for reached, step in zip(self._reached, session.history, strict=False):
            if reached is not step:
                break
            count += 1
        return count

    def accept(self, index: int, result: Session, session: Session) -> None:
        """Note that `result` is a correct outcome of a cell. The note is saved in the header of `session`."""
        self._accepted_status = summarize_status(result.world)
        self._accepted_position = self._count_inputs(index + 1)
        # The note maps the number of recorded inputs up to the end of the cell to a hash of the configuration.
        accepted = _read_accepted(session)
        position = str(self._accepted_position)
        digest = hash_configuration(result.world)
        if accepted.get(position) != digest:
            session.replay.set_metadata(ACCEPTED_KEY, accepted | {position: digest})

    def _is_accepted(self, index: int, session: Session) -> bool:
        """Return whether a session has the configuration of a correct answer to the cells before `index`."""
        position = str(self._get_span(index).start)
        return _read_accepted(session).get(position) == hash_configuration(session.world)

    def enter(self, index: int, session: Session, entry: Entry) -> None:
        """Note that a cell has started as `entry` says. After a `Reset`, `session` is the restored one."""
        self._has_entered = True
        match entry:
            case Credit(after=after):  # The learner has already done what the cell does.
                self.mark_reached(after)
                self.accept(index, after, session)
            case Keep(before, trial):  # The cell runs on the learner's cluster. `trial` is its result, if known.
                self.mark_reached(before)
                if trial is not None:
                    self.accept(index, trial, session)
            case Reset():
                self.mark_reached(session)


def _read_accepted(session: Session) -> dict[str, str]:
    accepted = session.replay.header.get(ACCEPTED_KEY)
    return accepted if isinstance(accepted, dict) else {}


def rewind(session: Session, position: int) -> Session:
    """Return a fork of a session with only its first `position` inputs."""
    earlier = session.fork()
    earlier.replay.seek(position)
    return earlier.fork()
