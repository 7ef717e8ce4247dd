"""Account for work on the tasks that an assigned lesson no longer has."""

from collections.abc import Iterable

from hasim.course.grading.assignment import GradingOptions
from hasim.course.grading.autograde import SessionGrade, mark_ungraded, shorten
from hasim.course.grading.exercise_file import list_exam_ids, list_lessons_beside
from hasim.course.grading.submitted_files import SubmittedSession, read_exercise_name
from hasim.course.lessons.graded_work import RENAMED_KEY, WITHDRAWN_KEY, list_former_ids, list_present_ids
from hasim.course.lessons.registry import list_gradable_ids
from hasim.i18n import translate


class FormerTasks:
    """The tasks that have left an assignment. `renamed` has the present id of each that still counts."""

    def __init__(self, options: GradingOptions) -> None:
        own_lessons = options.load_own_lessons()
        tasks = set(options.list_tasks())
        self._lang = options.lang
        renamed = {old: new for lesson in own_lessons for old, new in lesson.get(RENAMED_KEY, {}).items()}
        self.renamed = {old: new for old, new in renamed.items() if new in tasks and old not in tasks}
        self._accounted = {*tasks, *renamed, *(name for lesson in own_lessons for name in list_present_ids(lesson))}
        if options.exam is None:
            self._accounted.update(list_exam_ids(own_lessons))

        self._withdrawn = {name for lesson in own_lessons for name in lesson.get(WITHDRAWN_KEY, ())}
        self._withdrawn.update(name for lesson in options.list_builtin_lessons() for name in list_former_ids(lesson))
        self._former = {name for lesson in own_lessons for name in list_former_ids(lesson)}
        # If a compiled file was deleted, only the start of an id says to which lesson it belonged.
        self._prefixes = tuple(f"{topic}/" for lesson in own_lessons for topic in lesson["lesson"].get("topics", ()))
        neighbors = list_lessons_beside(options.exercise_files)
        self._known = {*list_gradable_ids(), *(name for lesson in neighbors for name in lesson.activities)}

    def list_withdrawn(self, sessions: Iterable[SubmittedSession]) -> list[str]:
        """List the withdrawn tasks on which a learner has worked."""
        names = (read_exercise_name(session.text) for session in sessions if session.has_work)
        return sorted(self._withdrawn.intersection(names) - self._accounted)

    def grade_missing(self, sessions: Iterable[SubmittedSession]) -> dict[SubmittedSession, SessionGrade]:
        """Return a grade that leaves the total open for the work on each task whose fate the author has not stated."""
        grades = {}
        for session in sessions:
            name = read_exercise_name(session.text) or ""
            if session.has_work and self._is_missing(name):
                exercise = shorten(name)
                remark = translate("grade.missing-task", self._lang, exercise=exercise)
                grades[session] = mark_ungraded(SessionGrade("", exercise), remark)
        return grades

    def _is_missing(self, name: str) -> bool:
        if name in self._accounted or name in self._withdrawn:
            return False
        return name in self._former or (name.startswith(self._prefixes) and name not in self._known)
