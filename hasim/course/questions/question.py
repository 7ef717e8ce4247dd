"""Questions about a cluster's state, shared by quizzes, the pre/post-test and ``%%predict``."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations
from typing import Final

from hasim.core.cib import INFINITY
from hasim.core.cib.score import format_score
from hasim.course.goals.queries import find_tied_nodes
from hasim.course.questions import measurements
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_seconds
from hasim.session import Session
from hasim.views.resource_hierarchy import list_primitives

NOWHERE: Final = "nowhere"
"""The answer that denotes an empty set of nodes or resources."""
SEVERAL: Final = "several"
"""An answer that matches any set of two or more nodes."""
MANUAL: Final = "manual"
"""The answer to a downtime question if the cluster does not recover by itself."""
MAX_SUBSET_SIZE: Final = 3
"""The largest number of names for which every subset is offered as an answer."""


@dataclass(frozen=True, slots=True)
class ClusterQuestion:
    """A question whose correct answer is computed from a session.

    Answers are strings. A set of names is sorted and comma-separated, and the empty set is ``"nowhere"``.

    Parameters
    ----------
    kind : str
        What is asked:

        * ``"where"``, ``"promoted"``: the nodes on which `resource` runs, or is promoted.
        * ``"fail_count"``, ``"score"``, ``"role"``: that property of `resource` on `node`.
        * ``"highest_score"``: the nodes on which `resource` has its highest score.
        * ``"online"``: the nodes that `node` reports as online.
        * ``"quorum"``, ``"dc"``, ``"fenced"``: the nodes that have quorum, act as DC, or were fenced.
        * ``"restarted"``: the primitives that were stopped or restarted, except fence devices.
        * ``"downtime"``: the seconds for which `resource` (by default, the website) was down, or ``"manual"`` if it
          stays down until manual recovery.
    resource : str, optional
        The id of a primitive.
    node : str, optional
        A node name.

    Examples
    --------
    >>> session = Session("tutorial")
    >>> session.kill("httpd")
    >>> ClusterQuestion("where", "httpd").solve(session)
    'node1'
    >>> ClusterQuestion("fail_count", "httpd", "node1").solve(session)
    '1'
    """

    kind: str
    resource: str = ""
    node: str = ""

    def solve(self, session: Session, before: Session | None = None) -> str:
        """Compute the correct answer.

        Parameters
        ----------
        session : Session
            The session to inspect. It is not modified.
        before : Session, optional
            A fork from the time when the question was asked. Questions about events ignore earlier events.

        Returns
        -------
        str
            The answer, or ``""`` if it depends on the cluster status and no node can report it.
        """
        return KINDS[self.kind].solve(self, session, before)

    def is_tied(self, answer: str, session: Session, since: float) -> bool:
        """Return whether the answer names a node that lost only a scheduler tie-break.

        Parameters
        ----------
        answer : str
            The learner's answer.
        session : Session
            The session after the resource was placed.
        since : float
            When the question was asked, in simulated seconds. Earlier placements are ignored.

        Returns
        -------
        bool
            Always False unless `kind` is ``"where"``.
        """
        return self.kind == "where" and answer in find_tied_nodes(session, self.resource, since)


@dataclass(frozen=True, slots=True)
class QuestionKind:
    """The solver, answer choices and messages for one kind of question.

    Attributes
    ----------
    arguments : str
        The arguments of ``%%predict``, as shown in its usage message.
    solve : callable
        ``solve(question, session, before)`` returns the correct answer.
    list_answers : callable
        ``list_answers(question, before)`` returns the choices. Every outcome matches exactly one of them.
    labels : mapping of str to str
        The message keys of answers that need a label specific to this kind.
    facts : mapping of str to str
        The message keys for stating particular correct answers. The default is ``predict.fact.<kind>``.
    """

    arguments: str
    solve: Callable[[ClusterQuestion, Session, Session | None], str]
    list_answers: Callable[[ClusterQuestion, Session], Sequence[str]]
    labels: Mapping[str, str] = field(default_factory=lambda: {NOWHERE: "predict.none"})
    facts: Mapping[str, str] = field(default_factory=dict)


def is_correct(answer: str, truth: str) -> bool:
    """Return whether an answer matches the result of `ClusterQuestion.solve`.

    Besides the exact value, an answer can be `SEVERAL`, the size of a set (``"#2"``), or a range of numbers that
    excludes its upper bound (``"5..15"``).
    """
    low, is_range, high = answer.partition("..")
    if is_range:
        is_number = truth.lstrip("-")[:1].isdigit()
        return is_number and float(low) <= float(truth) < float(high)
    if answer.startswith("#"):
        size = len(truth.split(","))
        return truth not in ("", NOWHERE) and answer == f"#{size}"
    return answer == truth or (answer == SEVERAL and "," in truth)


def format_answer(answer: str, lang: str) -> str:
    """Format a set of names or a number for display."""
    keys = {NOWHERE: "check.nowhere", SEVERAL: "predict.several"}
    return translate(keys[answer], lang) if answer in keys else format_list(answer.split(","), lang)


def format_question(question: ClusterQuestion, lang: str) -> str:
    """Format a question as a sentence."""
    return translate(f"predict.{question.kind}", lang, **_get_fields(question, lang))


def list_choices(question: ClusterQuestion, before: Session, lang: str) -> dict[str, str]:
    """Map each possible answer to its label. The choices do not depend on the outcome."""
    answers = KINDS[question.kind].list_answers(question, before)
    return {answer: format_choice(question, answer, lang) for answer in answers}


def format_choice(question: ClusterQuestion, answer: str, lang: str) -> str:
    """Return the label of one of the answers to a question."""
    labels = KINDS[question.kind].labels
    if answer[:1] == "#" and answer[1:].isdecimal():
        return translate(labels.get("#", "predict.choice.nodes"), lang, count=int(answer[1:]))
    return translate(labels[answer], lang) if answer in labels else format_answer(answer, lang)


def describe_truth(question: ClusterQuestion, truth: str, lang: str, session: Session | None = None) -> str:
    """Format the correct answer as a clause. An outage that has not ended in `session` is described as ongoing.

    `truth` is the result of `ClusterQuestion.solve`, such as "node1,node2" or a number. It is empty without a cluster.
    """
    if not truth:
        return translate("check.no_cluster", lang)
    fact = SEVERAL if "," in truth else truth  # A set of names is written as "node1,node2".
    key = KINDS[question.kind].facts.get(fact, f"predict.fact.{question.kind}")  # Some answers have their own wording.
    if session and question.kind == "downtime":
        is_duration = truth not in (MANUAL, "0")
        if is_duration and measurements.is_down(session, question.resource):
            key = "predict.fact.downtime.ongoing"
        # The sentence needs a subject, even if the question names no resource.
        question = replace(question, resource=question.resource or session.replay.timeline().main_resource)
    return translate(key, lang, value=format_answer(truth, lang), **_get_fields(question, lang))


def _get_fields(question: ClusterQuestion, lang: str) -> dict[str, str]:
    subject = translate("predict.subject" if question.resource else "predict.service", lang, resource=question.resource)
    return {"resource": question.resource, "node": question.node, "subject": subject}


def list_subset_answers(names: Collection[str]) -> list[str]:
    """List every subset of `names` or, if there are more than `MAX_SUBSET_SIZE` names, the possible subset sizes."""
    if len(names) > MAX_SUBSET_SIZE:
        return [NOWHERE, *(f"#{size}" for size in range(1, len(names) + 1))]
    return [_encode_names(subset) for size in range(len(names) + 1) for subset in combinations(sorted(names), size)]


def _list_single_answers(nodes: Collection[str]) -> list[str]:
    """List the choices for a question whose answer is usually a single node."""
    return list_subset_answers(nodes) if len(nodes) <= 2 else [NOWHERE, *sorted(nodes), SEVERAL]


def _list_location_answers(question: ClusterQuestion, before: Session) -> list[str]:
    cib = before.cib()
    primitives = list_primitives(cib) if cib else []
    is_cloned = any(item.id == question.resource and item.cloned for item in primitives)
    return list_subset_answers(before.world.machines) if is_cloned else _list_single_answers(before.world.machines)


def _encode_names(names: Iterable[str]) -> str:
    """Return the answer that stands for a set of names."""
    return ",".join(sorted(set(names))) or NOWHERE


def _solve_online(question: ClusterQuestion, session: Session, _: Session | None) -> str:
    view = session.view(question.node)
    return _encode_names(node for node, state in view.nodes.items() if state == "online") if view else ""


def _solve_role(question: ClusterQuestion, session: Session, _: Session | None) -> str:
    return measurements.read_role(session, question.resource, question.node)


def _solve_fail_count(question: ClusterQuestion, session: Session, _: Session | None) -> str:
    # Another partition cannot see what happens on the node in question.
    own_view = session.view(question.node) if question.node in session.nodes else None
    view = own_view or session.view()
    if not view:
        return ""
    counts = view.failcounts.get(question.resource, {})
    return format_score(counts.get(question.node, 0))


def _solve_score(question: ClusterQuestion, session: Session, _: Session | None) -> str:
    scores = measurements.read_scores(session, question.resource, question.node)
    return "" if scores is None else format_score(scores.get(question.node, -INFINITY))


def _solve_highest_score(question: ClusterQuestion, session: Session, _: Session | None) -> str:
    scores = measurements.read_scores(session, question.resource)
    if scores is None:
        return ""
    highest = max(scores.values(), default=-INFINITY)
    return _encode_names(node for node, score in scores.items() if score == highest and score > -INFINITY)


def _solve_downtime(question: ClusterQuestion, session: Session, before: Session | None) -> str:
    seconds = measurements.measure_outage(session, before, question.resource)
    if seconds is None:
        return MANUAL
    return format_seconds(seconds)


_SCORE_LABELS: Final = {
    "-inf..0": "predict.choice.negative",
    "1..100": "predict.choice.score_under_100",
    "100..200": "predict.choice.score_under_200",
    "200..inf": "predict.choice.score_from_200",
}
_DOWNTIME_LABELS: Final = {
    "0": "predict.choice.no_outage",
    "0.1..5": "predict.choice.under_5_seconds",
    "5..15": "predict.choice.under_15_seconds",
    "15..60": "predict.choice.under_60_seconds",
    "60..inf": "predict.choice.from_60_seconds",
    MANUAL: "predict.choice.manual",
}
KINDS: Final[Mapping[str, QuestionKind]] = {
    "where": QuestionKind(
        "RESOURCE",
        lambda question, session, _: _encode_names(session.running().get(question.resource, ())),
        _list_location_answers,
        labels={},
        facts={NOWHERE: "predict.fact.where.none"},
    ),
    "fail_count": QuestionKind(
        "RESOURCE NODE",
        _solve_fail_count,
        lambda *_: ("0", "1", "2", "3", "4..inf", "INFINITY"),
        labels={"4..inf": "predict.choice.from_4"},
    ),
    "online": QuestionKind(
        "NODE",
        _solve_online,
        lambda _, before: list_subset_answers(before.world.machines),
        facts={NOWHERE: "predict.fact.online.none"},
    ),
    "quorum": QuestionKind(
        "",
        lambda _, session, __: _encode_names(measurements.list_quorate_nodes(session)),
        lambda _, before: list_subset_answers(before.nodes),
        facts={NOWHERE: "predict.fact.quorum.none", SEVERAL: "predict.fact.quorum.several"},
    ),
    "fenced": QuestionKind(
        "",
        lambda _, session, before: _encode_names(measurements.list_fenced_nodes(session, before)),
        lambda _, before: _list_single_answers(before.world.machines),
        facts={NOWHERE: "predict.fact.fenced.none", SEVERAL: "predict.fact.fenced.several"},
    ),
    "dc": QuestionKind(
        "",
        lambda _, session, __: _encode_names(measurements.list_dc_nodes(session)),
        lambda _, before: _list_single_answers(before.nodes),
        facts={NOWHERE: "predict.fact.dc.none", SEVERAL: "predict.fact.dc.several"},
    ),
    "highest_score": QuestionKind(
        "RESOURCE",
        _solve_highest_score,
        lambda _, before: (*sorted(before.world.machines), SEVERAL, NOWHERE),
        labels={SEVERAL: "predict.choice.tie", NOWHERE: "predict.choice.all_banned"},
        facts={NOWHERE: "predict.fact.highest_score.none", SEVERAL: "predict.fact.highest_score.several"},
    ),
    "score": QuestionKind(
        "RESOURCE NODE",
        _solve_score,
        lambda *_: ("-INFINITY", "-inf..0", "0", "1..100", "100..200", "200..inf", "INFINITY"),
        labels=_SCORE_LABELS,
    ),
    "downtime": QuestionKind(
        "[RESOURCE]",
        _solve_downtime,
        lambda *_: tuple(_DOWNTIME_LABELS),
        labels=_DOWNTIME_LABELS,
        facts={
            "0": "predict.fact.downtime.none",
            "1": "predict.fact.downtime.one",
            MANUAL: "predict.fact.downtime.manual",
        },
    ),
    "promoted": QuestionKind(
        "RESOURCE",
        lambda question, session, _: _encode_names(measurements.list_promoted_nodes(session, question.resource)),
        lambda _, before: _list_single_answers(before.world.machines),
        facts={NOWHERE: "predict.fact.promoted.none"},
    ),
    "role": QuestionKind("RESOURCE NODE", _solve_role, lambda *_: ("Started", "Promoted", "Unpromoted", "Stopped")),
    "restarted": QuestionKind(
        "",
        lambda _, session, before: _encode_names(measurements.list_stopped_services(session, before)),
        lambda _, before: list_subset_answers(measurements.list_running_services(before)),
        labels={NOWHERE: "predict.none", "#": "predict.choice.resources"},
        facts={NOWHERE: "predict.fact.restarted.none", SEVERAL: "predict.fact.restarted.several"},
    ),
}
"""The kinds of question, by `ClusterQuestion.kind`."""


def list_correct_choices(question: ClusterQuestion, before: Session, after: Session) -> list[str]:
    """Return the offered answers that are correct for a change of the cluster."""
    truth = question.solve(after, before)
    return [answer for answer in list_choices(question, before, "en") if is_correct(answer, truth)]
