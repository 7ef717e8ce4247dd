"""`practice`: show the exercise that is due for review."""

from datetime import date
from functools import partial

from hasim.course.learner.spaced_repetition import read_attempts
from hasim.course.lessons.notebooks import language
from hasim.course.lessons.registry import get_exercise, list_ids
from hasim.course.lessons.selections import select_reviews
from hasim.i18n import translate
from hasim.lab.autosave_folder import get_autosave_folder
from hasim.lab.lesson.exercise_controller import FeedbackLevel
from hasim.lab.lesson.exercise_panel import ExercisePanel
from hasim.lab.lesson.incident import IncidentPanel
from hasim.lab.lesson.on_call import recommend_incident
from hasim.lab.notebook import display_output

FEEDBACK_BY_STREAK = (FeedbackLevel.ALL, FeedbackLevel.GOALS, FeedbackLevel.NONE)
"""The feedback level for each streak length. The last level applies to all longer streaks."""


def practice(*, lang: str | None = None, today: date | None = None) -> ExercisePanel:
    """Show the exercise that is most overdue for review.

    An exercise is due 1, 3, 7, 14, 30, and then 60 days after successive successes, and 1 day after a mistake.
    Feedback decreases as the streak grows. An incident is reviewed in a new variant. If nothing is due, the incident
    that `on_call` recommends is shown.

    Parameters
    ----------
    lang : str, optional
        The interface language. Defaults to the notebook's language.
    today : datetime.date, optional
        The date to schedule for. Defaults to the current date.

    Returns
    -------
    ExercisePanel
        A displayable panel. A heading that explains the choice is displayed immediately.

    Examples
    --------
    >>> panel = practice(lang="en", today=date(2026, 3, 2))
    {...Each exercise that you solve appears here for review the next day...}
    >>> panel.check().done
    False
    """
    panel_lang = lang or language()
    now = today or date.today()
    reviews = select_reviews(read_attempts(get_autosave_folder()))
    open_incident = partial(
        IncidentPanel, lang=panel_lang, is_graded=False, title=translate("practice.title", panel_lang)
    )
    panel: ExercisePanel
    due = [review for review in reviews if review.day <= now]
    if due:
        first = due[0]
        heading = translate("practice.due", panel_lang, count=len(due))
        heading += " " + translate("practice.last_attempt", panel_lang, days=(now - first.last_attempt).days)
        if first.exercise in list_ids("incident"):
            panel = open_incident(first.exercise)
        else:
            exercise = get_exercise(first.exercise, now.toordinal())  # Exam tasks get a new cluster each day.
            feedback = FEEDBACK_BY_STREAK[min(first.streak, len(FEEDBACK_BY_STREAK) - 1)]
            panel = ExercisePanel(exercise, panel_lang, feedback=feedback, is_graded=False)
        if panel.result is not None or panel.was_helped:  # Left over from an earlier review.
            panel.open_new_session()
        if not panel.session.history:
            heading += " " + translate("practice.reset", panel_lang)
    else:
        if reviews:
            heading = translate("practice.none", panel_lang, day=reviews[0].day)
        else:
            heading = translate("practice.intro", panel_lang)
        panel = open_incident(recommend_incident(), resumes_any=True)
        if panel.result:
            panel.open_new_session(recommend_incident())
    display_output({"text/html": f"<b>{heading}</b>", "text/plain": heading})
    return panel
