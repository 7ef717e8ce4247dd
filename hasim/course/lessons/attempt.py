"""Open, solve, and check tasks without a notebook."""

from dataclasses import dataclass

from hasim.course.activities.factory import build_task
from hasim.course.activities.task import Task
from hasim.course.exercise import ExerciseResult
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells, replay_cells
from hasim.course.lessons.compiled import load_builtin
from hasim.course.lessons.registry import get_table, list_ids, load_step, require_id
from hasim.replay.sandbox import hide_history
from hasim.session import Session


@dataclass(frozen=True, slots=True)
class TaskAttempt:
    """An attempt at a task, as returned by `load_task` and `load_incident`.

    Attributes
    ----------
    exercise : Task
        The task. ``exercise.text.render(lang)`` is its description as Markdown.
    session : Session
        The cluster. The inputs that prepared or broke it are not part of its history.

    Examples
    --------
    >>> attempt = load_task("tuning/interval")
    >>> attempt.solve("pcs")
    >>> bool(attempt.check())
    True
    """

    exercise: Task
    session: Session

    @property
    def values(self) -> dict[str, str]:
        """The names and values of the variant, such as ``home`` for the node that normally runs the service."""
        return self.exercise.values

    @property
    def is_step(self) -> bool:
        """Whether the task is a "Your turn" step, in which harm causes a warning instead of a failure."""
        return self.exercise.is_step

    def solve(self, tools: str = "crm") -> None:
        """Apply the reference solution, which assumes that the cluster has not been changed.

        Parameters
        ----------
        tools : {"crm", "pcs"}, default "crm"
            The cluster shell to use.
        """
        with self.session.replay.undo_group():
            for entry in self.exercise.list_solution(tools, self.session.nodes):
                self.session.apply(entry)

    def check(self) -> ExerciseResult:
        """Check the goals on a copy of the cluster.

        Returns
        -------
        ExerciseResult
            True if every goal is met. Its ``warnings`` describe the harm that a step has done. Otherwise, its ``hint``
            and ``next_hints`` are those of the task's card.
        """
        lang = self.session.lang
        return self.exercise.add_hints(self.exercise.evaluate(self.session, lang=lang), self.session, lang)


def load_task(id: str, seed: int = 0, *, lang: str = "en") -> TaskAttempt:
    """Start an exercise, an exam task, an incident, or a "Your turn" step.

    A step starts from the cluster that the crmsh edition of its lesson has at that point.

    Parameters
    ----------
    id : str
        The id of a task, such as ``"scores/home"``, ``"exam/build"``, ``"no-failover"``, or ``"failover/kill"``.
    seed : int, default 0
        The variant of an incident, or the exam number. It has no effect on a task without `values`.
    lang : str, default "en"
        The language of the session.

    Returns
    -------
    TaskAttempt
        A new attempt.

    Raises
    ------
    KeyError
        If the id is unknown.

    Examples
    --------
    >>> sorted(load_task("exam/protect", seed=7).values)
    ['delay', 'home', 'name', 'node1', 'node2', 'node3', 'sleep']
    """
    name = require_id(id, "exercise", "incident", "step")
    if name in list_ids("step"):
        return TaskAttempt(load_step(name), _replay_lesson(name, lang))
    task = build_task(name, get_table(name), seed)
    return TaskAttempt(task, task.setup.create_session(lang, name))


def _replay_lesson(step: str, lang: str) -> Session:
    """Return the cluster on which a built-in step begins, with the earlier inputs hidden."""
    lessons = (name for name, each in load_builtin().items() if step in each["activities"])
    for lesson in lessons:
        cells = parse_cells(get_builtin_path(lesson, "crm").read_text("utf-8"))
        for index, cell in enumerate(cells):
            if f'your_turn("{step}")' not in cell.source:
                continue
            # A cell with a header opens a cluster. The last one before the step opens the step's.
            opening = max(number for number in range(index) if cells[number].header)
            session = replay_cells({**cells[opening].header, "lang": lang}, cells[opening:index])
            return hide_history(session, len(session.history))
    raise KeyError(f"{step!r} is not a step of a built-in lesson")


def load_incident(id: str, seed: int = 0, *, lang: str = "en") -> TaskAttempt:
    """Simulate the history of an incident, and return the broken cluster.

    Parameters
    ----------
    id : str
        An id from `list_incidents`.
    seed : int, default 0
        Selects the names, the affected node, and the values. A seed gives the same variant on every computer.
    lang : str, default "en"
        The language of the session.

    Returns
    -------
    TaskAttempt
        A new attempt.

    Raises
    ------
    KeyError
        If the id is unknown.

    Examples
    --------
    >>> incident = load_incident("no-failover")
    >>> bool(incident.check())
    False
    >>> incident.solve()
    >>> bool(incident.check())
    True
    """
    return load_task(require_id(id, "incident"), seed, lang=lang)
