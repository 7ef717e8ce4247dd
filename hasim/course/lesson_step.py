"""`LessonStep`: a goal that the learner reaches on the lesson's own cluster."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any

from hasim.course.exercise import ExerciseResult, TaskExercise, TaskGoal, convert_text, set_fields
from hasim.course.solutions import Solution, parse_solution
from hasim.i18n import Message
from hasim.replay.sandbox import hide_history
from hasim.session import Session
from hasim.tools.equivalents.verbs import PCS


@dataclass(frozen=True, slots=True)
class LessonStep:
    """A "Your turn" step, which `hasim.lab.your_turn` displays. Unlike an exercise, it is not graded.

    Parameters
    ----------
    text : str or Message
        What the learner should do, as one line of Markdown.
    goals : list of TaskGoal
        The conditions that must all hold. They are tested after every change to the cluster, so keep them fast.
        The history of the session that they get begins when the step is displayed.
    solution : str or list
        The shell commands that Show me runs, one per line. A list can also contain session inputs, such as
        ``{"at": "node2", "run": "reboot"}`` or ``{"wait": 60}``. The cluster settles after each one.
    hints : list of str or Message, optional
        Plain text that is revealed one item at a time.
    node : str, optional
        The node that runs the solution. Defaults to the first node.
    pcs_solution : str or list, optional
        The solution in a lesson that uses pcs, if it differs.
    terminal : bool, optional
        Whether the step has a terminal. By default, it has one if the solution runs a command or writes a file.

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
    solution: Solution
    hints: tuple[Message, ...]
    node: str
    pcs_solution: Solution
    terminal: bool | None

    def __init__(
        self,
        text: Message | str,
        goals: Iterable[TaskGoal],
        solution: Solution,
        hints: Iterable[Message | str] | str = (),
        *,
        node: str = "",
        pcs_solution: Solution = "",
        terminal: bool | None = None,
    ) -> None:
        if not isinstance(solution, str | list | tuple):
            raise TypeError(f"solution must be a string of commands or a list, not {type(solution).__name__}")
        set_fields(
            self,
            task=TaskExercise("LessonStep", text, text, goals),
            solution=solution,
            hints=tuple(convert_text(hint, "hints") for hint in ([hints] if isinstance(hints, str) else hints)),
            node=node,
            pcs_solution=pcs_solution or solution,
            terminal=terminal,
        )

    def list_inputs(self, session: Session, tools: str = "crm") -> list[dict[str, Any]]:
        """Return the session inputs of the solution.

        Parameters
        ----------
        session : Session
            The session that supplies the node names.
        tools : {"crm", "pcs"}, default "crm"
            The tool whose solution to use.

        Returns
        -------
        list of dict
            Arguments for `Session.apply`.
        """
        return list(parse_solution(self.pcs_solution if tools == PCS else self.solution, session.nodes, self.node))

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

    def evaluate(self, session: Session, since: int = 0) -> ExerciseResult:
        """Evaluate the goals against a session.

        Parameters
        ----------
        session : Session
            The learner's session. It is not modified.
        since : int, default 0
            The length of the session's history when the step began.

        Returns
        -------
        ExerciseResult
            The state of each goal and a hint, in the session's language.
        """
        result = self.task.evaluate(hide_history(session, since), lang=session.lang)
        # Drop the implicit goal that forbids deleting resources, because lessons may delete them.
        goals = result.goals[: len(self.task.goals)]
        return replace(result, done=all(met for _, met in goals), goals=goals)
