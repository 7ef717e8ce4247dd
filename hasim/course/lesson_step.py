"""`LessonStep`: a goal that the learner reaches on the lesson's own cluster."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

from hasim.course.exercise import ExerciseResult, TaskExercise, TaskGoal, convert_text, set_fields
from hasim.i18n import Message
from hasim.session import Session


@dataclass(frozen=True, slots=True)
class LessonStep:
    """A "Your turn" step, which `hasim.lab.your_turn` displays. Unlike an exercise, it is not graded.

    Parameters
    ----------
    text : str or Message
        What the learner should do, as one line of Markdown.
    goals : list of TaskGoal
        The conditions that must all hold. They are tested after every change to the cluster, so keep them fast.
    solution : str
        The shell commands that Show me runs, one per line. The cluster settles after each one.
    hints : list of str or Message, optional
        Plain text that is revealed one item at a time.
    node : str, optional
        The node that runs the solution. Defaults to the first node.
    pcs_solution : str, optional
        The solution in a lesson that uses pcs, if it differs.

    Raises
    ------
    ExerciseError
        If there are no goals.
    TypeError
        If an argument has the wrong type.

    Examples
    --------
    >>> goal = TaskGoal("httpd runs on node2", lambda session: session.running()["httpd"] == ["node2"])
    >>> step = LessonStep("Move the website to node2.", [goal], "crm node standby node1")
    >>> step.is_done(Session("tutorial"))
    False
    """

    task: TaskExercise
    solution: str
    hints: tuple[Message, ...]
    node: str
    pcs_solution: str

    def __init__(
        self,
        text: Message | str,
        goals: Iterable[TaskGoal],
        solution: str,
        hints: Iterable[Message | str] | str = (),
        *,
        node: str = "",
        pcs_solution: str = "",
    ) -> None:
        if not isinstance(solution, str):
            raise TypeError(f"solution must be a string of commands, not {type(solution).__name__}")
        set_fields(
            self,
            task=TaskExercise("LessonStep", text, text, goals),
            solution=solution,
            hints=tuple(convert_text(hint, "hints") for hint in ([hints] if isinstance(hints, str) else hints)),
            node=node,
            pcs_solution=pcs_solution or solution,
        )

    def is_done(self, session: Session) -> bool:
        """Return whether a session meets every goal.

        Parameters
        ----------
        session : Session
            The learner's session. It is not modified.

        Returns
        -------
        bool
            True if the step is solved.

        Raises
        ------
        ExerciseError
            If a goal uses an unknown resource or node, or raises an exception.
        """
        return bool(self.evaluate(session).done)

    def evaluate(self, session: Session) -> ExerciseResult:
        """Evaluate the goals against a session.

        Parameters
        ----------
        session : Session
            The learner's session. It is not modified.

        Returns
        -------
        ExerciseResult
            The state of each goal and a hint, in the session's language.
        """
        result = self.task.evaluate(session, lang=session.lang)
        # An exercise adds a goal for removed resources, but a lesson may have removed them itself.
        goals = result.goals[: len(self.task.goals)]
        return replace(result, done=all(met for _, met in goals), goals=goals)
