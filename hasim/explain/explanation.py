"""The result of `Session.why`: a cause, its evidence, and remedies."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property

from hasim.explain.cause import Cause, CauseDepth
from hasim.explain.remedies import Remedy
from hasim.i18n import format_list, join_sentences, translate
from hasim.i18n.display import display_text, truncate

MAX_HEADLINE_LENGTH = 240
"""The maximum length of the causes in the first line, in characters."""
EXPECTED_SITUATIONS = (
    *("running", "moves", "starts", "restarts", "reloads", "promotes", "demotes"),
    *("instance.leaves", "node-", "removed"),
)
"""The prefixes of the situations that are not problems."""
_ROUTINE_OPERATIONS = re.compile(r"(?: op (?!monitor )\S+ interval=0s? timeout=\S+(?= op | meta |$)){2,}")
_OUTDATED_MESSAGES = {
    "running": "running.reported",
    "unmanaged": "unmanaged.reported",
    "unpromoted": "unpromoted.reported",
    "stop-blocked": "stop-blocked.reported",
    "stopping.impossible": "stop-blocked.reported",
}
REQUESTED_CAUSES = frozenset(
    ("target-role", "standby", "maintenance-mode", "unmanaged", "offline-power", "offline-booting", "offline-software")
)
"""The keys of the causes that a user normally brings about on purpose."""


@dataclass(frozen=True)
class Explanation:
    """The reason for the state of a resource or node. ``str()`` gives the full text, with the cause first.

    Attributes
    ----------
    subject : str
        Name of the resource or node.
    situation : str
        Identifier of the state, such as "running", "moves", "stopped", or "blocked".
    fields : mapping of str to str
        Values for the message ``situation.<situation>``.
    causes : tuple of Cause
        The facts behind the state, most direct first.
    is_proven : bool
        False if removing the causes did not change the scheduler's decision, so they are unconfirmed.
    notes : tuple of str
        Additional sentences, such as a note about planned fencing.
    lang : str
        Language of the text.
    primitive : str
        Configured id of the explained primitive; empty for a node.
    nodes : tuple of str
        The nodes on which the cluster reports the primitive as running.
    actual_state : str
        A sentence about facts that the cluster has not detected, or "".
    lasting_cause : Cause or None
        If `actual_state` only says that a failure needs a cleanup, the first cause that a cleanup would not remove.
    mistake : str
        A sentence about the configuration mistake that decides the state, or "". It starts the `cause`.
    hidden_cause : str
        A sentence about a fault that the cluster cannot detect, or "". It starts the `cause`.
    agent_error : str
        A sentence about the error behind a failed operation, or "". It follows `hidden_cause`.
    symptom : str
        A sentence about what the website's client sees, or "". Only `Session.diagnose` sets it.
    fencing : str
        A sentence about the fencing of the missing node in the first cause, or "". Only the summary shows it.
    warnings : tuple of str
        All configuration mistakes that concern the resource.
    is_outdated : bool
        Whether the situation rests on a status that differs from what runs, so it is worded as the cluster's view.

    Examples
    --------
    >>> from hasim import Session
    >>> session = Session("tutorial")
    >>> _ = session.run("node1", "crm -w resource stop web")
    >>> explanation = session.why("vip")
    >>> explanation.situation, [cause.key for cause in explanation.causes]
    ('stopped', ['target-role'])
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
    lasting_cause: Cause | None = None
    mistake: str = ""
    hidden_cause: str = ""
    agent_error: str = ""
    symptom: str = ""
    fencing: str = ""
    warnings: tuple[str, ...] = ()
    is_outdated: bool = False
    find_evidence: Callable[[], tuple[str, ...]] = field(default=tuple, repr=False, compare=False)
    find_remedies: Callable[[], Sequence[Remedy]] = field(default=tuple, repr=False, compare=False)

    @cached_property
    def evidence(self) -> tuple[str, ...]:
        """The configuration statements and operation results behind the causes, computed on first use."""
        return self.find_evidence()

    @cached_property
    def remedies(self) -> tuple[Remedy, ...]:
        """The remedies, most advisable first, computed on first use."""
        return tuple(dict.fromkeys(self.find_remedies()))

    def with_fencing(self, when: str, reason: str) -> Explanation:
        """Return a copy that mentions the node's last fencing.

        Parameters
        ----------
        when : str
            Formatted time of day.
        reason : str
            Why the node was fenced; may be empty.

        Returns
        -------
        Explanation
        """
        key = "actual_state.fenced" if reason else "actual_state.fenced.no_reason"
        sentence = translate(key, self.lang, subject=self.subject, when=when, reason=reason)
        return replace(self, actual_state=join_sentences([self.actual_state, sentence], self.lang))

    def with_history(self, when: str, then: Explanation, *, has_followed: bool = False) -> Explanation:
        """Return a copy that mentions the earlier causes that placed the resource, if they differ.

        Parameters
        ----------
        when : str
            Formatted time of day of the placement.
        then : Explanation
            The explanation at that time.
        has_followed : bool, default False
            Whether the resource moved to join another one that stayed in place.

        Returns
        -------
        Explanation
        """
        if then.mistake in self.warnings and not self.mistake:
            return replace(self, mistake=then.mistake).with_history(when, then, has_followed=has_followed)
        current = {cause.key.partition("-")[0] for cause in self.causes}
        recovery = [cause for cause in then.causes if cause.key.startswith("recovers")]
        earlier = [
            cause.describe(self.lang)
            for cause in then.causes
            if cause.key.partition("-")[0] not in current and cause not in recovery and cause.depth < CauseDepth.DETAIL
        ]
        if then.situation.startswith("restarts"):
            if recovery and "restarted" in current:  # It was on this node before, and the restart is already told.
                return self
            earlier = [then.fields["reason"]]
            if current <= {"equal", "sticky"}:  # The restart says more than the reason for staying.
                return self._with_event("restarted", when=when, reason=earlier[0])
        elif len(self.nodes) > 1:  # The instances of a clone were placed at different times.
            return self
        elif then.situation == "moves" and then.causes and then.causes[0].key.startswith(("preferred", "equal")):
            first, before = then.causes[0], then.fields["before"]
            is_forced = has_followed or any(name.startswith("cli-") for name in first.elements)
            is_forced |= any(link.key == "with-promoted" for link in first.links)
            if not is_forced and first.key.partition("-")[0] in current and then.fields["nodes"] in self.nodes:
                return self._with_event("moved", when=when, before=before, reason=then.fields["reason"])
        if not earlier:
            return self
        causes = translate("why.separator", self.lang).join(earlier[:2])
        reason = translate("placement_reason.since", self.lang, reason=self.fields["reason"], when=when, causes=causes)
        return replace(self, fields={**self.fields, "reason": reason})

    def _with_event(self, kind: str, **fields: str) -> Explanation:
        """Return a copy whose reason is the restart or move that last started the resource."""
        reason = translate(f"placement_reason.{kind}", self.lang, **fields)
        result = replace(self, fields={**self.fields, "reason": reason})
        notes = result.describe_omitted(self.causes) if kind == "restarted" else []
        return replace(result, notes=(*notes, *self.notes))

    def with_actual_nodes(self, nodes: Sequence[str], *, is_unfenced: bool = False) -> Explanation:
        """Return a copy that mentions where the resource actually runs, if the cluster reports otherwise.

        Parameters
        ----------
        nodes : sequence of str
            The nodes on which it actually runs.
        is_unfenced : bool, default False
            Whether one of them is in another partition while fencing is disabled.

        Returns
        -------
        Explanation
        """
        if set(nodes) == set(self.nodes) or self.situation not in ("running", "unmanaged", "stopped"):
            return self
        if self.situation == "unmanaged" and set(nodes).isdisjoint(self.nodes):
            elsewhere = translate("actual_state.elsewhere", self.lang, nodes=format_list(list(nodes), self.lang))
            return replace(self, situation="unmanaged.down", actual_state=elsewhere if nodes else self.actual_state)
        key = "actual_state.elsewhere" if nodes else "actual_state.not_running"
        key = "actual_state.unfenced" if is_unfenced else key
        sentence = translate(key, self.lang, subject=self.subject, nodes=format_list(list(nodes), self.lang))
        situation = "stopped.reported" if self.situation == "stopped" else self.situation
        return replace(self, situation=situation, actual_state=sentence)

    def with_tools(self, tools: str) -> Explanation:
        """Return a copy whose remedies show only the commands of one tool.

        Parameters
        ----------
        tools : {"crm", "pcs", ""}
            The tool, or "" for both.

        Returns
        -------
        Explanation
        """
        return replace(self, find_remedies=lambda: [replace(remedy, tools=tools) for remedy in self.remedies])

    @property
    def is_problem(self) -> bool:
        """Whether the resource or node is not in its expected state."""
        return not self.situation.startswith(EXPECTED_SITUATIONS)

    @property
    def cause_keys(self) -> set[str]:
        """The keys of the causes."""
        return {cause.key for cause in self.causes}

    @property
    def is_requested(self) -> bool:
        """Whether this only describes a state that a command or a power switch has asked for."""
        is_plain = not (self.mistake or self.hidden_cause or self.agent_error or self.actual_state)
        is_plain &= self.situation != "unmanaged.down"
        return is_plain and bool(self.causes) and self.cause_keys <= REQUESTED_CAUSES

    @property
    def cause(self) -> str:
        """The first line: the state and its cause, and the deciding mistake or a warning about a running resource."""
        warnings = self.warnings[:1] if self.situation.startswith("running") and not self.mistake else ()
        is_told = bool(self.mistake) and self.situation == "unpromoted.unknown"
        situation = "" if is_told or self.situation in ("config-error", "hazard") else self._describe_situation()
        return join_sentences(
            [self.symptom, self.hidden_cause, self.agent_error, self.mistake, situation, *warnings], self.lang
        )

    @property
    def details(self) -> list[str]:
        """The warnings and the notes that `cause` omits."""
        cause = self.cause
        return list(dict.fromkeys(text for text in (*self.warnings, *self.notes) if text not in cause))

    def _describe_situation(self) -> str:
        lang = self.lang
        parts: list[str] = []
        for cause in self.causes:
            text = cause.describe(lang)
            if parts and len(text) + sum(map(len, parts)) > MAX_HEADLINE_LENGTH:
                break
            parts.append(text)
        more = len(self.causes) - len(parts)
        if sum(map(len, parts)) < MAX_HEADLINE_LENGTH:
            parts += describe_links(self.causes[: len(parts)], lang)
        parts += [translate("explanation.more-causes", lang, count=more)] if more else []
        causes = translate("why.separator", lang).join(parts)
        key = _OUTDATED_MESSAGES.get(self.situation, self.situation) if self.is_outdated else self.situation
        sentence = translate(f"situation.{key}", lang, subject=self.subject, causes=causes, **self.fields)
        return join_sentences([sentence, self.actual_state], lang)

    def describe_omitted(self, causes: Iterable[Cause]) -> list[str]:
        """Describe the causes that the first line does not mention.

        Parameters
        ----------
        causes : iterable of Cause
            The causes to consider.

        Returns
        -------
        list of str
            One sentence per cause.
        """
        headline, texts = self._describe_situation(), (cause.describe(self.lang) for cause in causes)
        return [translate("explanation.also", self.lang, cause=text) for text in texts if text not in headline]

    def format_lines(self) -> list[str]:
        """Format the cause, the notes, the evidence, and the remedies.

        Returns
        -------
        list of str
            The lines of ``str()``.
        """
        lang, lines = self.lang, [self.cause, *self.details]
        lines += [] if self.is_proven else [translate("explanation.unproven", lang)]
        if self.evidence:
            lines += [
                "",
                translate("explanation.evidence", lang),
                *(f"  {_abbreviate(line)}" for line in self.evidence),
            ]
        if self.remedies:
            lines += ["", translate("explanation.remedies", lang)]
            lines += [f"  {line}" for remedy in self.remedies for line in remedy.format_lines(lang)]
        return lines

    def __str__(self) -> str:
        return "\n".join(self.format_lines())

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Explanation: {truncate(self.cause, MAX_HEADLINE_LENGTH)}>"


def _abbreviate(statement: str) -> str:
    """Elide the runs of operations that have only a timeout, which pcs adds to every resource."""
    return _ROUTINE_OPERATIONS.sub(" ...", statement)


def describe_links(causes: Iterable[Cause], lang: str) -> list[str]:
    """Describe up to three distinct dependencies through which the causes affect the resource."""
    links = dict.fromkeys(link for cause in causes for link in cause.links)
    return [link.describe(lang) for link in list(links)[:3]]
