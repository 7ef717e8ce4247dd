"""The reason why the result of a question differs from a wrong answer.

Each sentence rests on an event record or on the state before or after the question. The scheduler's reasons are used
only if its input agrees with what actually runs. If nothing establishes a reason, none is given.
"""

from hasim.core.cib import Unsupported
from hasim.course.questions.feedback.failures import FailureExplainer
from hasim.course.questions.feedback.membership import MembershipExplainer
from hasim.course.questions.feedback.placement import PlacementExplainer
from hasim.course.questions.question import ClusterQuestion
from hasim.i18n import join_sentences
from hasim.session import Session

EXPLAINERS = (PlacementExplainer, FailureExplainer, MembershipExplainer)


def explain_answer(question: ClusterQuestion, answer: str, before: Session, after: Session, lang: str) -> str:
    """Explain why the result differs from a wrong answer. Return "" for a custom question or an unknown result.

    >>> before, after = Session("tutorial"), Session("tutorial")
    >>> after.standby("node1")
    >>> explain_answer(ClusterQuestion("where", "httpd"), "node1", before, after, "en")
    'node1 is ruled out: node1 is in standby.'
    """
    if type(question) is not ClusterQuestion or not (truth := question.solve(after, before)):
        return ""
    explainer = next(each for each in EXPLAINERS if hasattr(each, f"_explain_{question.kind}"))
    try:
        return join_sentences(dict.fromkeys(explainer(question, answer, truth, before, after, lang).explain()), lang)
    except LookupError, Unsupported:  # No cluster is running, or it does not know the resource.
        return ""
