"""The answer to a question "why?": the cause in one sentence, the evidence and the remedies."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from hasim.explain.cause import Cause, CauseLink
from hasim.explain.remedies import Remedy
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import display_text, truncate

MAX_HEADLINE_LENGTH = 240
"""The maximum length of the causes in the first line, in characters, so that the line can be read at a glance."""


@dataclass(frozen=True)
class Explanation:
    """Why a resource or a node is in its state.

    `situation` selects the message of the first line (``situation.<key>``), `fields` has its values. `primitive` is the
    configured id of the resource in question, `places` are the nodes on which the cluster believes it to be; `truth` is
    a sentence about facts that the cluster does not know. If `proven`, the state would be different without the
    `causes`; if not, they are only possible causes. The evidence and the remedies are computed when they are first
    used.
    """

    subject: str
    situation: str
    fields: Mapping[str, str] = field(default_factory=dict)
    causes: tuple[Cause, ...] = ()
    is_proven: bool = True
    notes: tuple[str, ...] = ()
    lang: str = "en"
    primitive: str = ""
    nodes: tuple[str, ...] = ()
    actual_state: str = ""
    find_evidence: Callable[[], tuple[str, ...]] = field(default=tuple, repr=False, compare=False)
    find_remedies: Callable[[], Sequence[Remedy]] = field(default=tuple, repr=False, compare=False)

    @cached_property
    def evidence(self) -> tuple[str, ...]:
        """Lines of the configuration and results of operations that show the causes."""
        return self.find_evidence()

    @cached_property
    def remedies(self) -> tuple[Remedy, ...]:
        """The remedies, the best first; each was tried on a copy of the configuration."""
        return tuple(self.find_remedies())

    def with_fencing(self, when: str, reason: str) -> Explanation:
        """Return the answer about a node with the time and the reason of its fencing."""
        key = "truth.fenced" if reason else "truth.fenced.unsaid"
        return replace(self, actual_state=translate(key, self.lang, subject=self.subject, when=when, reason=reason))

    def with_history(self, when: str, then: Explanation) -> Explanation:
        """Return the answer with the time at which the resource came to its node, and the cause that it had `then`.

        The answer is unchanged if there was no other cause than the present ones.
        """
        known = {each.key for each in self.causes}
        recovery = [each for each in then.causes if each.key.startswith("recovers")]
        fresh = [each.describe(self.lang) for each in then.causes if each.key not in known and each not in recovery]
        if then.situation.startswith("restarts") and not (recovery and "restarted" in known):
            fresh = [then.fields["reason"]]
        if not fresh:
            return self
        causes = translate("why.separator", self.lang).join(fresh[:2])
        reason = translate("here.since", self.lang, reason=self.fields["reason"], when=when, causes=causes)
        return replace(self, fields={**self.fields, "reason": reason})

    def with_actual_nodes(self, nodes: Sequence[str]) -> Explanation:
        """Return the answer with the nodes where the resource really runs, if the cluster believes something else."""
        if set(nodes) == set(self.nodes) or self.situation not in ("here", "unmanaged"):
            return self
        key = "truth.elsewhere" if nodes else "truth.nowhere"
        said = translate(key, self.lang, subject=self.subject, nodes=format_list(list(nodes), self.lang))
        return replace(self, actual_state=said)

    @property
    def is_problem(self) -> bool:
        """Whether the resource or node is not as it should be."""
        return not self.situation.startswith(("here", "moves", "starts", "restarts", "promotes", "node-", "removed"))

    @property
    def cause(self) -> str:
        """The cause in one sentence."""
        lang = self.lang
        told: list[str] = []
        for each in self.causes:
            text = each.describe(lang)
            if told and len(text) + sum(map(len, told)) > MAX_HEADLINE_LENGTH:
                break
            told.append(text)
        more = len(self.causes) - len(told)
        told += [translate("answer.more", lang, count=more)] if more else []
        through = describe_links(self.causes[: len(told)], lang) if sum(map(len, told)) < MAX_HEADLINE_LENGTH else ""
        causes = translate("why.separator", lang).join([*told, *([through] if through else [])])
        words = translate(f"situation.{self.situation}", lang, subject=self.subject, causes=causes, **self.fields)
        return join_sentences([words, self.actual_state], lang)

    def format_lines(self) -> list[str]:
        """The whole answer as lines, the cause first."""
        lang, found = self.lang, [self.cause, *self.notes]
        found += [] if self.is_proven else [translate("answer.unproven", lang)]
        if self.evidence:
            found += ["", translate("answer.evidence", lang), *(f"  {line}" for line in self.evidence)]
        if self.remedies:
            found += ["", translate("answer.remedies", lang)]
            found += [f"  {line}" for each in self.remedies for line in each.format_lines(lang)]
        return found

    def __str__(self) -> str:
        return "\n".join(self.format_lines())

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Explanation: {truncate(self.cause, MAX_HEADLINE_LENGTH)}>"


def describe_links(causes: Iterable[Cause], lang: str) -> str:
    """How the problems of other resources affect this one, as text; each link appears once."""
    found: dict[CauseLink, None] = {}
    for cause in causes:
        for link in cause.links:
            found.setdefault(link)
    return format_list([each.describe(lang) for each in list(found)[:3]], lang)
