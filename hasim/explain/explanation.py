"""The result of `Session.why`: a cause, its evidence, and remedies."""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import groupby, pairwise
from operator import attrgetter
from typing import Final

from hasim.explain import categories
from hasim.explain.cause import Cause, join_clauses, merge_by_kind
from hasim.explain.remedies import Remedy
from hasim.explain.remedies.gate import Protection
from hasim.explain.scheduling.what_if import WhatIfScheduler
from hasim.explain.situations import Situation
from hasim.explain.statement import (
    ACTUAL_STATE,
    AGENT_ERROR,
    GROUP_STATE,
    HIDDEN_CAUSE,
    MISTAKE,
    NOTE,
    SITUATION,
    SYMPTOM,
    WARNING,
    Statement,
    StatementRole,
)
from hasim.explain.summary import count_words, fit_clauses
from hasim.i18n import join_sentences, translate
from hasim.i18n.display import display_text, truncate
from hasim.replay.history.effects import Effect

MAX_SUMMARY_WORDS = 50
MAX_REACTION_WORDS = 45
"""This leaves room for the state of a group."""
MIN_CAUSES = 3
"""The number of causes that are named even if there is no room for them."""
MAX_CAUSE_WORDS = 34
"""The room for causes in the sentence about a situation."""
MAX_REPR_LENGTH = 240
RUNNING_SITUATIONS: Final[set[Situation]] = {"running", "running.assumed", "running.brief", "running.reported"}
RESTART_SITUATIONS: Final[set[Situation]] = {"restarts", "restarts.multiple-active", "restarts.stop-unexpected"}
_START_SITUATIONS: Final[set[Situation]] = {"starts", "starts.unconfirmed"}
_MOVE_SITUATIONS: Final[set[Situation]] = {"moves", "moves.instance", "instance.leaves", "instance.leaves.unclean"}
_AVAILABLE_NODE_SITUATIONS: Final[set[Situation]] = {"node-busy", "node-idle", "node-fencing", "node-unknown"}
NODE_SITUATIONS: Final[set[Situation]] = {*_AVAILABLE_NODE_SITUATIONS, "node", "missing"}
EXPECTED_SITUATIONS: Final[set[Situation]] = {
    *RUNNING_SITUATIONS,
    *RESTART_SITUATIONS,
    *_START_SITUATIONS,
    *_MOVE_SITUATIONS,
    *_AVAILABLE_NODE_SITUATIONS,
    "reloads",
    "promotes",
    "demotes",
    "removed",
}
"""The situations that are not problems."""
_ROUTINE_OPERATIONS = re.compile(r"(?: op (?!monitor )\S+ interval=0s? timeout=\S+(?= op | meta |$)){2,}")
_OUTDATED_MESSAGES: Final[dict[Situation, Situation]] = {
    "running": "running.reported",
    "unmanaged": "unmanaged.reported",
    "unpromoted": "unpromoted.reported",
    "stop-blocked": "stop-blocked.reported",
    "stopping.impossible": "stop-blocked.reported",
}


@dataclass(frozen=True, slots=True)
class Reaction:
    """The recorded reaction of the cluster that led to a state.

    Attributes
    ----------
    event : str
        A sentence that says what happened and what set it off.
    decider : str
        A sentence that names the deciding setting or constraint, or "" if that is not known.
    settings : tuple of str
        The Pacemaker options that decided.
    triggers : tuple of hasim.replay.history.effects.Effect
        What set it off. A single trigger is stated as the cause, and several only as what came before.
    brief : str
        `decider` in a few words, or "" if it has no such wording.
    rest : str
        A sentence with the further reasons, for which `decider` had no room.
    requested_node : str
        The destination of a move that had no effect, or "".
    """

    event: str
    decider: str = ""
    settings: tuple[str, ...] = ()
    triggers: tuple[Effect, ...] = ()
    brief: str = ""
    rest: str = ""
    requested_node: str = ""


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
    statements : tuple of Statement
        What is said besides the situation, as (role, key, fields). Properties such as `symptom` give the text of one
        role, which is empty if no statement has that role.
    lang : str
        Language of the text.
    primitive : str
        Configured id of the explained primitive; empty for a node.
    nodes : tuple of str
        The nodes on which the cluster reports the primitive as running.
    targets : tuple of str
        The nodes of the action that the situation announces, if any.
    event_settings : tuple of str
        The options that decided something other than the causes, such as a fence race. They lead `settings`.
    is_outdated : bool
        Whether the situation rests on a status that differs from what runs, so it is worded as the cluster's view.
    reaction : Reaction or None
        How the subject came into this state, if that happened during the session.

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
    situation: Situation
    fields: Mapping[str, str] = field(default_factory=dict)
    causes: tuple[Cause, ...] = ()
    is_proven: bool = True
    statements: tuple[Statement, ...] = ()
    lang: str = "en"
    primitive: str = ""
    nodes: tuple[str, ...] = ()
    targets: tuple[str, ...] = ()
    event_settings: tuple[str, ...] = ()
    is_outdated: bool = False
    reaction: Reaction | None = None
    find_evidence: Callable[[], tuple[str, ...]] = field(default=tuple, repr=False, compare=False)
    find_forecast: Callable[[], str] = field(default=str, repr=False, compare=False)
    find_remedies: Callable[[], Sequence[Remedy]] = field(default=tuple, repr=False, compare=False)

    @cached_property
    def evidence(self) -> tuple[str, ...]:
        """The configuration statements and operation results behind the causes, computed on first use."""
        return self.find_evidence()

    @cached_property
    def remedies(self) -> tuple[Remedy, ...]:
        """The remedies, most advisable first, and then the changes that prevent a repeat, computed on first use."""
        return tuple(dict.fromkeys(self.find_remedies()))

    @property
    def symptom(self) -> str:
        """What the website's client sees. Only `Session.diagnose` reports it."""
        return join_sentences(self._describe(SYMPTOM), self.lang)

    @property
    def hidden_cause(self) -> str:
        """The faults that the cluster cannot detect."""
        return join_sentences(self._describe(HIDDEN_CAUSE), self.lang)

    @property
    def agent_error(self) -> str:
        """The error behind a failed operation."""
        return join_sentences(self._describe(AGENT_ERROR), self.lang)

    @property
    def mistake(self) -> str:
        """The configuration mistake that decides the state."""
        return join_sentences(self._describe(MISTAKE), self.lang)

    @property
    def actual_state(self) -> str:
        """The facts that the cluster's status does not show."""
        return join_sentences(self._describe(ACTUAL_STATE), self.lang)

    @cached_property
    def forecast(self) -> str:
        """What happens if nobody intervenes, such as the expiry of a failure, computed on first use."""
        return self.find_forecast()

    @property
    def warnings(self) -> tuple[str, ...]:
        """All configuration mistakes that concern the resource."""
        return self._describe(WARNING)

    @property
    def notes(self) -> tuple[str, ...]:
        """Additional sentences, such as a note about planned fencing."""
        return self._describe(NOTE)

    def _describe(self, role: StatementRole) -> tuple[str, ...]:
        return tuple(item.describe(self.lang) for item in select_statements(self, role))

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
        return self.situation not in EXPECTED_SITUATIONS

    @property
    def cause_keys(self) -> set[str]:
        """The keys of the causes."""
        return {cause.key for cause in self.causes}

    @property
    def settings(self) -> tuple[str, ...]:
        """The names of the options that decided, such as "migration-threshold", most decisive first."""
        past = self.reaction.settings if self.reaction else ()
        present = [setting for cause in self.causes for setting in cause.settings]
        return tuple(dict.fromkeys([*past, *self.event_settings, *present]))

    @property
    def is_requested(self) -> bool:
        """Whether this only describes a state that a command or a power switch has asked for."""
        has_fault = bool(select_statements(self, MISTAKE, HIDDEN_CAUSE, AGENT_ERROR, ACTUAL_STATE))
        if has_fault or self.situation == "unmanaged.down":
            return False
        return bool(self.causes) and self.cause_keys <= categories.REQUESTED

    @property
    def headline(self) -> list[Statement]:
        """The statements of `cause`: the symptoms and faults, then the cluster's reaction, then the present state."""
        statements = select_statements(self, SYMPTOM, GROUP_STATE, HIDDEN_CAUSE, AGENT_ERROR, MISTAKE)
        if self.reaction:
            statements.append(Statement(SITUATION, "reaction.text", {"text": self._describe_reaction(self.reaction)}))
        if not self._is_situation_redundant:
            statements += [self._state_situation(), *select_statements(self, ACTUAL_STATE)]
        if self.situation in RUNNING_SITUATIONS and not self.mistake and not self.reaction:
            # Without a mistake or an event, a warning is the likeliest reason for the question.
            statements += select_statements(self, WARNING)[:1]
        return statements

    @property
    def _is_situation_redundant(self) -> bool:
        """Whether the reaction or the mistake already describes the present state."""
        if self.reaction:
            return self.situation == "running" or bool(self.primitive and self.reaction.decider)
        return bool(self.mistake) and self.situation in ("config-error", "hazard", "unpromoted.unknown")

    def _describe_reaction(self, reaction: Reaction) -> str:
        """Return both sentences of a reaction, or only one if the faults before them leave too little room.

        The `event` sentence says what happened, and the `decider` sentence names the setting or constraint behind it.
        """
        both = join_sentences([reaction.event, reaction.decider], self.lang)
        faults = [self.hidden_cause, self.agent_error, self.mistake]
        paragraph = " ".join([*faults, both])
        if not any(faults) or count_words(paragraph, self.lang) <= MAX_REACTION_WORDS:
            return both
        is_still_wrong = self.is_problem or self.actual_state
        # An error only matters through what the cluster made of it, such as a ban by start-failure-is-fatal.
        word_count = count_words(" ".join([*self._describe(GROUP_STATE), *faults, reaction.decider]), self.lang)
        completes_error = self.agent_error and word_count <= MAX_SUMMARY_WORDS
        if (is_still_wrong or completes_error) and reaction.decider:
            return reaction.decider
        return reaction.event

    @property
    def cause(self) -> str:
        """The state and its cause, and the deciding mistake or a warning about a running resource."""
        return join_sentences((item.describe(self.lang) for item in self.headline), self.lang)

    @property
    def summary(self) -> str:
        """The first paragraph: what happened, and the reason that decided it."""
        return join_sentences(self._list_summary_texts(), self.lang)

    def _list_summary_texts(self) -> list[str]:
        """Return the sentences of the headline up to the first reason, and the later ones that fit the word limit."""
        texts: list[str] = []
        room = MAX_SUMMARY_WORDS
        has_reason = False
        for statement in self.headline:
            text = statement.describe(self.lang)
            words = count_words(text, self.lang)
            if words <= room or not has_reason:
                texts.append(text)
                room -= words
            # These two roles say what is wrong, but not why.
            if statement.role not in (SYMPTOM, GROUP_STATE):
                has_reason = True
        return texts

    @property
    def details(self) -> list[str]:
        """The further reasons and faults, the warnings, and the notes."""
        statements = [*self.headline, *select_statements(self, ACTUAL_STATE, WARNING, NOTE)]
        described = self._list_summary_texts()
        texts = dict.fromkeys([*self._list_omitted_reaction(), *(item.describe(self.lang) for item in statements)])
        return [text for text in texts if text not in described]

    def _list_omitted_reaction(self) -> list[str]:
        """Return the sentences of the reaction for which the headline has no room."""
        if self.reaction is None:
            return []
        told = self._describe_reaction(self.reaction)
        return [text for text in (self.reaction.event, self.reaction.decider, self.reaction.rest) if text not in told]

    def _state_situation(self) -> Statement:
        """Return the sentence that gives the situation and its causes."""
        key = self.situation
        if self.is_outdated:
            key = _OUTDATED_MESSAGES.get(key, key)
        fields = {"subject": self.subject, "causes": self._describe_causes(), **self.fields}
        return Statement(SITUATION, f"situation.{key}", fields)

    def _describe_causes(self) -> str:
        """Join the causes, merged by kind, and their dependencies. The first cause is never shortened."""
        lang = self.lang
        causes = merge_by_kind(self.causes)
        full = [cause.describe(lang) for cause in causes[:1]]
        full += [cause.describe(lang, brief=cause.key == previous.key) for previous, cause in pairwise(causes)]
        brief = [*full[:1], *(cause.describe(lang, brief=True) for cause in causes[1:])]
        links = describe_links(self.causes, lang)
        room = MAX_CAUSE_WORDS - count_words(" ".join(links), lang)
        return join_clauses([*fit_clauses(full, brief, room, lang, least=MIN_CAUSES), *links], lang)

    def format_lines(self) -> list[str]:
        """Format the cause, the notes, the evidence, and the remedies.

        Returns
        -------
        list of str
            The lines of ``str()``.
        """
        lang = self.lang
        lines = [self.summary]
        details = [self.forecast, *self.details] if self.forecast else self.details
        if not self.is_proven:
            details.append(translate("explanation.unproven", lang))
        if details:
            lines += ["", *details]
        if self.evidence:
            lines += ["", translate("explanation.evidence", lang)]
            lines += [f"  {_abbreviate(line)}" for line in self.evidence]
        for is_prevention, remedies in groupby(self.remedies, key=attrgetter("is_prevention")):
            lines += ["", translate("explanation.preventions" if is_prevention else "explanation.remedies", lang)]
            for remedy in remedies:
                lines += [f"  {line}" for line in remedy.format_lines(lang)]
        return lines

    def __str__(self) -> str:
        return "\n".join(self.format_lines())

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Explanation: {truncate(self.cause, MAX_REPR_LENGTH)}>"


def select_statements(explanation: Explanation, *roles: StatementRole) -> list[Statement]:
    """Return the distinct statements that have one of the roles, in the order of the roles."""
    return list(dict.fromkeys(item for role in roles for item in explanation.statements if item.role is role))


def add_statements(
    explanation: Explanation, *new: Statement | None, first: bool = False, replacing: StatementRole | None = None
) -> Explanation:
    """Return a copy with more statements, which come last in their roles unless `first` is True. None is skipped."""
    old = [item for item in explanation.statements if item.role is not replacing]
    statements = (*new, *old) if first else (*old, *new)
    return replace(explanation, statements=tuple(filter(None, statements)))


def screen_remedies(explanation: Explanation, scheduler: WhatIfScheduler) -> Explanation:
    """Return a copy with only the remedies that, according to the scheduler, leave the cluster no less protected."""
    return replace(explanation, find_remedies=lambda: Protection(scheduler).screen(explanation.remedies))


def note_omitted(explanation: Explanation, causes: Iterable[Cause]) -> list[Statement]:
    """Return a note for each of the causes that an explanation does not describe yet."""
    described = [value for item in explanation.statements for value in item.fields.values()]
    described += explanation.causes[:MIN_CAUSES]
    return [Statement(NOTE, "explanation.also", {"cause": cause}) for cause in causes if cause not in described]


def _abbreviate(statement: str) -> str:
    """Elide the runs of operations that have only a timeout, which pcs adds to every resource."""
    return _ROUTINE_OPERATIONS.sub(" ...", statement)


def describe_links(causes: Iterable[Cause], lang: str) -> list[str]:
    """Describe up to two distinct dependencies through which the causes affect the resource."""
    links = dict.fromkeys(link for cause in causes for link in cause.links)
    return [link.describe(lang) for link in list(links)[:2]]
