"""Remedies and their side effects."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass, field
from itertools import groupby, zip_longest

from hasim.core.cib import Cib
from hasim.explain.remedies.changes import DESTRUCTIVE, PHYSICAL, RemedyChange, assess_risk
from hasim.explain.scheduling.transition_prediction import Placement
from hasim.i18n import format_list, has_message, translate
from hasim.i18n.display import display_text
from hasim.simulator.stack.status.viewpoint import append_viewpoint
from hasim.simulator.tools.equivalents.verbs import CRM, PCS


@dataclass(frozen=True, slots=True)
class SideEffect:
    """A move, start, stop, restart, promotion, or demotion that a remedy causes.

    Attributes
    ----------
    resource : str
        Name of the affected primitive.
    before, after : str or None
        Its node without and with the remedy; None if it is stopped. They are equal for a restart.
    is_role_change : bool
        Whether the effect is on the promoted role. Then `before` is the node on which the primitive is no longer
        promoted, and `after` the one on which it becomes promoted.
    """

    resource: str
    before: str | None
    after: str | None
    is_role_change: bool = False

    def describe(self, lang: str = "en") -> str:
        """Return the effect as a clause in the language `lang`."""
        if self.before == self.after:
            key = "restarts"
        elif self.before and self.after:
            key = "moves"
        elif self.after:
            key = "starts"
        else:
            key = "stops"
        if self.is_role_change:
            key = f"role.{key}"
        return translate(f"effect.{key}", lang, resource=self.resource, before=self.before, after=self.after)


@dataclass(frozen=True, slots=True)
class Assessment:
    """What a remedy has done on a copy of the cluster, besides solving the problem.

    Attributes
    ----------
    interrupted : tuple of str
        The running services that it stopped, if only to move them.
    leftovers : tuple of str
        The constraints from move and ban commands that remained.
    failover_obstacle : str
        A clause that says why the resource could not fail over afterward, or "".
    """

    interrupted: tuple[str, ...] = ()
    leftovers: tuple[str, ...] = ()
    failover_obstacle: str = ""


@dataclass(frozen=True, slots=True)
class Remedy:
    """Changes that together solve a problem. ``str()`` says what to change.

    Attributes
    ----------
    changes : tuple of RemedyChange
        The changes in order. On a running cluster, their commands have also been tried when pasted at once.
    effects : tuple of SideEffect
        What happens to other resources, any change of role, and any interruption of the resource itself that was not
        asked for.
    risk : str
        "data" if the changes disable a safeguard against data corruption, such as fencing, "protection" if they disable
        another safeguard, otherwise empty.
    lang : str
        Language of ``str()``.
    seen_from : str
        The node whose CIB was read, if the cluster is partitioned.
    tools : str
        "crm" or "pcs" to show only the commands of that tool; by default, both.
    afterward : tuple of RemedyChange
        The steps whose commands follow a manual repair. They cannot be tried, so `commands` leaves them out.
    is_partial : bool
        Whether the changes remove only the first of several obstacles.
    is_prevention : bool
        Whether the changes keep the same fault from doing the same harm again, as opposed to repairing anything.
    assessment : Assessment or None
        The result of its trial, which decides its rank. None if it could not be tried.

    Examples
    --------
    >>> from hasim import Session
    >>> remedy = Session("tutorial").remedies("vip", "node2")[0]
    >>> remedy.commands
    ('crm --wait resource move web node2 force', 'crm resource clear web')
    >>> remedy.effects[0].describe()
    'httpd moves from node1 to node2'
    """

    changes: tuple[RemedyChange, ...]
    effects: tuple[SideEffect, ...] = ()
    risk: str = ""
    lang: str = "en"
    seen_from: str = ""
    tools: str = ""
    afterward: tuple[RemedyChange, ...] = ()
    is_partial: bool = False
    is_prevention: bool = False
    assessment: Assessment | None = field(default=None, compare=False)

    @property
    def commands(self) -> tuple[str, ...]:
        """The crm command lines, in order. There is no command for powering on a node."""
        return tuple(change.crm for change in self.changes if change.crm)

    @property
    def pcs(self) -> tuple[str, ...]:
        """The pcs equivalents of `commands`."""
        return tuple(change.pcs for change in self.changes if change.crm)

    @property
    def is_manual(self) -> bool:
        """Whether a change needs more than a command or the power switch, so that hasim cannot try it."""
        return any(change.is_manual for change in self.changes)

    @property
    def is_destructive(self) -> bool:
        """Whether the remedy cuts the power, erases something, or can corrupt data."""
        return any(change.key in DESTRUCTIVE for change in self.changes)

    def describe(self, lang: str) -> str:
        """Return the changes and their risk as a sentence without a final period, in the language `lang`."""
        steps = groupby(change.describe(lang, self.tools) for change in self.changes)  # Nodes can share a step.
        text = translate("check.then", lang).join(step for step, _ in steps)
        if self.is_partial:
            text += translate("remedy.partial", lang)
        return text + self.describe_risk(lang)

    def describe_risk(self, lang: str) -> str:
        """Return the warning that follows the description, or "", in the language `lang`."""
        return translate("remedy.risk", lang, risk=translate(f"risk.{self.risk}", lang)) if self.risk else ""

    def format_lines(self, lang: str) -> list[str]:
        """Return the description, the commands, and the side effects as lines in the language `lang`."""
        lines = [*self._format_commands(self.changes), *self.list_remarks(lang)]
        if self.afterward:
            lines += [translate("remedy.afterward", lang), *self._format_commands(self.afterward)]
        return [f"* {self.describe(lang)}", *(f"    {line}" for line in lines)]

    def _format_commands(self, changes: Iterable[RemedyChange]) -> Iterator[str]:
        tools = [self.tools] if self.tools else [CRM, PCS]
        for change in changes:
            if change.crm:
                commands = dict.fromkeys(change.get_command(tool) for tool in tools)
                yield f"{change.node}# {'    |    '.join(commands)}"

    def list_remarks(self, lang: str) -> list[str]:
        """Return the sentences that follow the commands, in the language `lang`, such as the side effects."""
        remarks = [_describe_action(change, lang) for change in self.changes if change.key in PHYSICAL]
        remarks = list(dict.fromkeys(remarks))
        if self.effects:
            effects = format_list([effect.describe(lang) for effect in self.effects], lang)
            remarks.append(translate("remedy.side_effects", lang, effects=effects))
        if self.assessment and self.assessment.failover_obstacle:
            remarks.append(translate("remedy.no_failover", lang, obstacle=self.assessment.failover_obstacle))
        for change in self.changes:
            if has_message(f"drawback.{change.key}"):
                drawback = translate(f"drawback.{change.key}", lang, **change.fields)
                remarks.append(translate("remedy.drawback", lang, drawback=drawback))
        return remarks

    def __str__(self) -> str:
        return append_viewpoint(self.describe(self.lang), self.seen_from, self.lang)

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        return f"<Remedy: {self}>"


def _describe_action(change: RemedyChange, lang: str) -> str:
    """Say how to make a physical change: with which method and, if the Board has one, with which menu item."""
    if "call" not in change.fields:
        return translate("remedy.physical", lang)
    if "label" not in change.fields:
        return translate("remedy.physical.call", lang, call=change.fields["call"])
    label = translate(change.fields["label"], lang)
    target = translate(change.fields.get("clicked", "remedy.physical.node"), lang, node=change.fields["node"])
    return translate("remedy.physical.click", lang, target=target, label=label, call=change.fields["call"])


def prefer_safe_remedies(remedies: Iterable[Remedy], cib: Cib) -> list[Remedy]:
    """Return the remedies that risk at most a location constraint or, if there are none, all of them."""
    candidates = list(remedies)
    locations = {constraint.id for constraint in cib.constraints.all("rsc_location")}

    def is_safe(remedy: Remedy) -> bool:
        return not assess_risk(cib, (change for change in remedy.changes if change.fields.get("id") not in locations))

    return [remedy for remedy in candidates if is_safe(remedy)] or candidates


def find_side_effects(before: Placement, after: Placement, ignored: Collection[str]) -> Iterator[SideEffect]:
    """Yield the differences between two placements. Of the `ignored` primitives, only changes of role count."""
    for name, is_promoted in {**before, **after}:
        if is_promoted or name not in ignored:
            old = before.get((name, is_promoted), ())
            new = after.get((name, is_promoted), ())
            # Instances that only swap nodes make no difference.
            sources = [node for node in old if node not in new]
            destinations = [node for node in new if node not in old]
            for source, destination in zip_longest(sources, destinations):
                yield SideEffect(name, source, destination, is_promoted)
