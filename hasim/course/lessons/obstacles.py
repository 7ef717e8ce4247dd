"""Find out whether a step can be solved on the learner's cluster, and which earlier warnings are in the way."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import combinations
from typing import Any, Final, NamedTuple

from hasim.course.activities.task import Task
from hasim.course.goals.queries import list_inputs
from hasim.course.lessons.continuation import rewind
from hasim.course.lessons.registry import list_ids, load_step
from hasim.course.solutions import is_wait
from hasim.replay.files.autosave_journal import WARNED_KEY
from hasim.replay.sandbox import hide_history, simulate
from hasim.session import Session, SessionError

_MAX_BLOCKERS: Final = 2
"""The number of earlier changes that are taken back together while the learner waits."""


class _Suspect(NamedTuple):
    """An earlier warning, and how to take its cause back.

    `reversal` runs after the position `last`, where the step ended. Without one, the inputs at `omitted` are left out.
    """

    text: str
    reversal: Sequence[Mapping[str, Any]]
    last: int
    omitted: list[int]


def can_solve(step: Task, solution: Sequence[Mapping[str, Any]], session: Session, since: int) -> bool:
    """Return whether a solution meets the goals on a copy. The step began when the history had the length `since`.

    The learner may have applied the first inputs of the solution already.
    """
    attempt_count = sum(not is_wait(each.input.to_json()) for each in session.history[since:])
    # Try the whole solution, and then skip as many of its first inputs as the learner may have applied.
    for skipped in range(min(attempt_count + 1, len(solution))):
        trial = simulate(session, {"settle": True})
        with suppress(SessionError):  # An input does not fit this cluster.
            for data in solution[skipped:]:
                trial = simulate(trial, data)
                attempt = hide_history(trial, since)
                if all(goal.is_met(attempt) for goal in step.goals):
                    return True
    return False


def record_warning(session: Session, step: Task, start: int, end: int) -> None:
    """Note in the header that the inputs between two positions have passed a step with a warning."""
    warned = _read_warned_steps(session)
    if warned.get(step.name) != [start, end]:
        session.replay.set_metadata(WARNED_KEY, warned | {step.name: [start, end]})


def has_warned(session: Session) -> bool:
    """Return whether a step has passed with a warning, so that later steps may be impossible on this cluster."""
    return bool(_read_warned_steps(session))


def list_blocking_warnings(
    step: Task, solution: Sequence[Mapping[str, Any]], session: Session, since: int, tools: str
) -> list[str]:
    """Return the earlier warnings whose changes must be taken back for a failing solution to work.

    The smallest combinations are tried first. The step began when the history had the length `since`.
    """

    def can_solve_without(suspects: Sequence[_Suspect]) -> bool:
        with suppress(SessionError):  # A later input needs the change.
            trial = _take_back(session, suspects)
            shift = len(trial.history) - len(session.history)  # Inputs were added or left out before the step.
            return can_solve(step, solution, trial, since + shift)
        return False

    suspects = _list_suspects(session, since, tools)
    for count in range(1, _MAX_BLOCKERS + 1):
        for blockers in combinations(suspects, count):
            if can_solve_without(blockers):
                return [blocker.text for blocker in blockers]
    return []


def list_remaining_cautions(session: Session, since: int, tools: str) -> list[str]:
    """Return the cautions that steps within the first `since` inputs have shown, and that still apply."""
    cautions = []
    for step, start, end in _iter_warned_steps(session, since, tools):
        shown = step.list_cautions(hide_history(rewind(session, end), start), session.lang)
        cautions += [text for text in step.list_cautions(hide_history(session, start), session.lang) if text in shown]
    return cautions


def _take_back(session: Session, suspects: Sequence[_Suspect]) -> Session:
    """Return a fork that repeats the history without the causes of some warnings.

    For each suspect, the inputs at the positions `omitted` are left out, and the command `reversal` is inserted after
    the position `last`, where its step ended.
    """
    omitted = {position for suspect in suspects for position in suspect.omitted}
    step_ends = {suspect.last for suspect in suspects}
    trial = rewind(session, min(omitted | step_ends))
    for position in range(len(trial.history), len(session.history)):
        if position not in omitted:
            trial = simulate(trial, session.history[position].input.to_json(), settle=False)
        for suspect in suspects:
            if position == suspect.last:
                trial = simulate(trial, *suspect.reversal)
    return trial


def _list_suspects(session: Session, since: int, tools: str) -> list[_Suspect]:
    """Return the warnings that still apply, from the steps within the first `since` inputs.

    They are computed again, because the learner may have removed the harm or returned to a checkpoint.
    """
    suspects: list[_Suspect] = []
    for step, start, end in _iter_warned_steps(session, since, tools):
        suspects += _iter_step_suspects(step, session, start, end)
    return suspects


def _iter_warned_steps(session: Session, since: int, tools: str) -> Iterator[tuple[Task, int, int]]:
    """Yield each step that passed with a warning within the first `since` inputs, and where it began and ended."""
    for name, span in _read_warned_steps(session).items():
        # The span comes from the saved header, so it may be malformed or refer to inputs that were undone.
        match span:
            case [int(start), int(end)] if 0 <= start < end <= since and name in list_ids("step"):
                yield load_step(name, tools), start, end


def _iter_step_suspects(step: Task, session: Session, start: int, end: int) -> Iterator[_Suspect]:
    """Yield the warnings that still apply from one step, which was solved between two positions of the history."""
    attempt = hide_history(rewind(session, end), start)
    for warning in step.list_remaining_warnings(attempt, session.world, session.lang):
        omitted = []
        if not warning.reversal and warning.origin is not None:  # No command undoes it, so its cause is left out.
            omitted = [start + index for index in _find_repeats(attempt, warning.origin)]
        yield _Suspect(warning.text, warning.reversal, last=end - 1, omitted=omitted)


def _find_repeats(attempt: Session, index: int) -> list[int]:
    """Return the indexes of an input and of its repetitions on any node, which get no warning of their own."""
    commands = [data.get("run", data) for data in list_inputs(attempt.history)]
    return [other for other, command in enumerate(commands) if command == commands[index]]


def _read_warned_steps(session: Session) -> dict[str, object]:
    warned = session.replay.header.get(WARNED_KEY)
    return warned if isinstance(warned, dict) else {}
