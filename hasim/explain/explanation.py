"""The answer to a question "why?": the cause in one sentence, the evidence and the remedies."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from hasim.explain.cause import Cause, Link
from hasim.explain.remedies import Change, Effect
from hasim.i18n import join, say
from hasim.i18n.display import display_text, truncate

FIRST_LINE = 240
"""The maximum length of the causes in the first line, in characters, so that the line can be read at a glance."""


@dataclass(frozen=True, slots=True)
class Remedy:
    """Changes that together solve the problem, and their effects; `risk` names what they give up ("" for nothing)."""

    changes: tuple[Change, ...]
    effects: tuple[Effect, ...] = ()
    risk: str = ""
    lang: str = "en"

    def text(self, lang: str) -> str:
        """The changes as a sentence without its full stop."""
        words = join([each.text(lang) for each in self.changes], lang)
        return words + (say("remedy.risk", lang, risk=say(f"risk.{self.risk}", lang)) if self.risk else "")

    @property
    def commands(self) -> tuple[str, ...]:
        """The changes as crm command lines, in order; power is switched on without any."""
        return tuple(each.crm for each in self.changes if each.crm)

    @property
    def pcs(self) -> tuple[str, ...]:
        """The changes as pcs command lines, in order."""
        return tuple(each.pcs or each.low for each in self.changes if each.crm)

    def lines(self, lang: str) -> list[str]:
        """Lines that describe the changes, their crm and pcs commands, and their side effects."""
        found = [f"* {self.text(lang)}"]
        typed = [each for each in self.changes if each.crm]
        for each, crm, pcs in zip(typed, self.commands, self.pcs, strict=True):
            prompt = f"    {each.at}# " if each.at else "    # "
            found.append(prompt + crm + (f"    |    {pcs}" if pcs != crm else ""))
        if self.effects:
            found.append("    " + say("remedy.besides", lang, effects=join([e.text(lang) for e in self.effects], lang)))
        return found

    def __str__(self) -> str:
        return self.text(self.lang)

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Remedy: {self}>"


@dataclass(frozen=True)
class Answer:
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
    proven: bool = True
    notes: tuple[str, ...] = ()
    lang: str = "en"
    primitive: str = ""
    places: tuple[str, ...] = ()
    truth: str = ""
    show: Callable[[], tuple[str, ...]] = field(default=tuple, repr=False, compare=False)
    mend: Callable[[], Sequence[Remedy]] = field(default=tuple, repr=False, compare=False)

    @cached_property
    def evidence(self) -> tuple[str, ...]:
        """Lines of the configuration and results of operations that show the causes."""
        return self.show()

    @cached_property
    def remedies(self) -> tuple[Remedy, ...]:
        """The remedies, the best first; each was tried on a copy of the configuration."""
        return tuple(self.mend())

    def fenced(self, when: str, reason: str) -> Answer:
        """Return the answer about a node with the time and the reason of its fencing."""
        key = "truth.fenced" if reason else "truth.fenced.unsaid"
        return replace(self, truth=say(key, self.lang, subject=self.subject, when=when, reason=reason))

    def since(self, when: str, then: Answer) -> Answer:
        """Return the answer with the time at which the resource came to its node, and the cause that it had `then`.

        The answer is unchanged if there was no other cause than the present ones.
        """
        known = {each.key for each in self.causes}
        recovery = [each for each in then.causes if each.key.startswith("recovers")]
        fresh = [each.text(self.lang) for each in then.causes if each.key not in known and each not in recovery]
        if then.situation.startswith("restarts") and not (recovery and "restarted" in known):
            fresh = [then.fields["reason"]]
        if not fresh:
            return self
        causes = say("why.separator", self.lang).join(fresh[:2])
        reason = say("here.since", self.lang, reason=self.fields["reason"], when=when, causes=causes)
        return replace(self, fields={**self.fields, "reason": reason})

    def really(self, nodes: Sequence[str]) -> Answer:
        """Return the answer with the nodes where the resource really runs, if the cluster believes something else."""
        if set(nodes) == set(self.places) or self.situation not in ("here", "unmanaged"):
            return self
        key = "truth.elsewhere" if nodes else "truth.nowhere"
        said = say(key, self.lang, subject=self.subject, nodes=join(list(nodes), self.lang))
        return replace(self, truth=said)

    @property
    def troubled(self) -> bool:
        """Whether the resource or node is not as it should be."""
        return not self.situation.startswith(("here", "moves", "starts", "restarts", "promotes", "node-", "removed"))

    @property
    def cause(self) -> str:
        """The cause in one sentence."""
        lang = self.lang
        told: list[str] = []
        for each in self.causes:
            text = each.text(lang)
            if told and len(text) + sum(map(len, told)) > FIRST_LINE:
                break
            told.append(text)
        more = len(self.causes) - len(told)
        told += [say("answer.more", lang, count=more)] if more else []
        through = links(self.causes[: len(told)], lang) if sum(map(len, told)) < FIRST_LINE else ""
        causes = say("why.separator", lang).join([*told, *([through] if through else [])])
        words = say(f"situation.{self.situation}", lang, subject=self.subject, causes=causes, **self.fields)
        return words + ("" if lang == "ja" or not self.truth else " ") + self.truth

    def lines(self) -> list[str]:
        """The whole answer as lines, the cause first."""
        lang, found = self.lang, [self.cause, *self.notes]
        found += [] if self.proven else [say("answer.unproven", lang)]
        if self.evidence:
            found += ["", say("answer.evidence", lang), *(f"  {line}" for line in self.evidence)]
        if self.remedies:
            found += ["", say("answer.remedies", lang)]
            found += [f"  {line}" for each in self.remedies for line in each.lines(lang)]
        return found

    def __str__(self) -> str:
        return "\n".join(self.lines())

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Answer: {truncate(self.cause, FIRST_LINE)}>"


def links(causes: Iterable[Cause], lang: str) -> str:
    """How the problems of other resources affect this one, as text; each link appears once."""
    found: dict[Link, None] = {}
    for cause in causes:
        for link in cause.through:
            found.setdefault(link)
    return join([each.text(lang) for each in list(found)[:3]], lang)
