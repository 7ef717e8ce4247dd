"""Breakdowns of the scheduler's allocation scores into terms and their causes."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from hasim.core.cib.score import format_score
from hasim.core.scores import CauseDetail, ScoreCause, ScoreRecord
from hasim.i18n import has_message, translate
from hasim.i18n.display import display_text


@dataclass(frozen=True, slots=True)
class ScoreBreakdown:
    """The terms that add up to the score of a resource on a node. ``str()`` lists them.

    Attributes
    ----------
    resource, node : str
        The pair that the score belongs to.
    score : int or None
        The total, where INFINITY is 1000000. None if the scheduler does not consider the node.
    causes : tuple of ScoreCause
        The terms. Each has a ``score``, a ``kind``, and the terms behind it in ``because``.
    lang : str
        Language of the text.
    seen_from : str
        The node whose CIB was read, if the cluster is partitioned.
    notes : tuple of str
        Sentences about what keeps the resource off the node whatever its score, such as ``clone-max``.

    Examples
    --------
    >>> from hasim import Session
    >>> print(Session("tutorial").why("vip", "node1"))
    vip on node1: INFINITY
       INFINITY  stickiness on the current node
    ...
    """

    resource: str
    node: str
    score: int | None
    causes: tuple[ScoreCause, ...] = ()
    lang: str = "en"
    seen_from: str = ""
    notes: tuple[str, ...] = ()

    def format_lines(self, lang: str = "") -> list[str]:
        """Format the breakdown.

        Parameters
        ----------
        lang : str, optional
            By default, the language of the breakdown.

        Returns
        -------
        list of str
            A heading, then one line per term, indented by depth.
        """
        lang = lang or self.lang
        if self.score is None:
            return [translate("breakdown.not_considered", lang, resource=self.resource, node=self.node)]
        heading = translate(
            "breakdown.heading", lang, resource=self.resource, node=self.node, score=format_score(self.score)
        )
        terms = [
            f"{'  ' * depth}{format_score(cause.score):>9}  {describe_score_cause(cause, lang)}"
            for depth, cause in self.flatten()
        ]
        return [heading, *terms]

    def flatten(self) -> list[tuple[int, ScoreCause]]:
        """List all terms depth-first.

        Returns
        -------
        list of (int, ScoreCause)
            Pairs of depth and term. The terms at depth 1 add up to the score.
        """
        return list(_flatten(self.causes, 1))

    def __str__(self) -> str:
        heading, *terms = self.format_lines()
        if self.seen_from:
            heading = translate("viewpoint.suffix", self.lang, text=heading, node=self.seen_from)
        return "\n".join([heading, *terms, *self.notes])

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<ScoreBreakdown: {self.format_lines()[0]}>"


def _flatten(causes: Iterable[ScoreCause], depth: int) -> Iterator[tuple[int, ScoreCause]]:
    for cause in causes:
        yield depth, cause
        yield from _flatten(cause.because, depth + 1)


def describe_score_cause(cause: ScoreCause, lang: str = "en") -> str:
    """Describe a term of a score, without its value.

    Parameters
    ----------
    cause : ScoreCause
        A term from a `ScoreBreakdown`.
    lang : str, default "en"
        Language of the text.

    Returns
    -------
    str

    Examples
    --------
    >>> from hasim import Session
    >>> describe_score_cause(Session("tutorial").why("vip", "node1").causes[0])
    'stickiness on the current node'
    """
    if cause.detail is not None and cause.detail.key == "apart":
        return translate("cause.anti-colocation", lang, id=cause.id, resource=cause.resource)
    key_with_resource = f"cause.{cause.kind}.of"
    key = key_with_resource if cause.resource and has_message(key_with_resource) else f"cause.{cause.kind}"
    text = translate(key, lang, id=cause.id, resource=cause.resource)
    detail = describe_fact(cause.detail, lang) if cause.detail is not None else ""
    rule = translate("cause.rule", lang, rule=cause.rule) if cause.rule else ""
    notes = translate("cause.and", lang).join(note for note in (rule, detail) if note)
    return text + (translate("cause.notes", lang, notes=notes) if notes else "")


def describe_fact(fact: CauseDetail, lang: str = "en") -> str:
    """Describe the detail of a score term.

    Parameters
    ----------
    fact : CauseDetail
        The ``detail`` of a `ScoreCause`.
    lang : str, default "en"
        Language of the text.

    Returns
    -------
    str

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> for _ in range(3):
    ...     session.kill("httpd")
    >>> [describe_fact(term.detail) for _, term in session.why("vip", "node1").flatten() if term.detail]
    ['fail count 3 >= migration-threshold 3']
    """
    return translate(f"fact.{fact.key}", lang, **dict(fact.values))


class ScoreIndex:
    """The final score of each resource on each node."""

    def __init__(self, scores: Iterable[ScoreRecord]) -> None:
        # Later records replace earlier ones. Those without a function are promotion scores.
        self._last = {(record.resource, record.node): record for record in scores if record.function}

    def get_breakdown(self, resource: str, node: str, lang: str = "en") -> ScoreBreakdown:
        """Return the breakdown for a resource on a node."""
        record = self._last.get((resource, node))
        if record is None:
            return ScoreBreakdown(resource, node, None, lang=lang)
        return ScoreBreakdown(resource, node, record.score, record.causes, lang)
