"""The claims that a caption consists of, before they are formatted as text."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import Any, Final, cast

from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.replay.history.effects import Effect
from hasim.views.captions.context import CaptionContext, abbreviate, format_nodes
from hasim.views.captions.keys import ClaimFamily, ClaimKey

CAUSE, RESULT, STEP, HINT, MINOR = 9, 7, 5, 3, 1
"""Claim priorities. STEP links a cause to its result, and MINOR repeats what the diagram already shows."""
START_KEYS: Final[tuple[ClaimKey, ...]] = ("started", "restarted", "failed_over", "moved", "also_started", "migrated")
SHUTDOWN_KEYS: Final[tuple[ClaimKey, ...]] = (
    "software.stopped",
    "software.restarted",
    "machine.off",
    "machine.restarted",
)
"""The caption keys for events that cause a node to leave the cluster cleanly."""
STATE_KEYS: Final[tuple[ClaimKey, ...]] = (
    "result.running",
    "result.running.spread",
    "result.inactive",
    "result.inactive.still",
    "result.undetected",
    "result.blocked",
    "result.awaiting_fencing",
    "result.unrecovered",
    "result.split_brain",
    "result.multiple_active",
    "result.quorum",
)
"""The keys of the results that may be older than the stated causes, and so must not read as a change."""


@dataclass(frozen=True, slots=True)
class Claim:
    """A statement about the simulation. `key` is its type, and ``caption.<key>`` is its message.

    A claim about an event rests on record number `event_count` of step number `step`, counting from 1. A claim about
    an input or a result rests on the states before and after it. In a frame, the claim appears with the state after
    that record, or at the end of the step if `event_count` is None.

    The message is formatted with `resources`, `nodes` and `values`; a tuple in `values` lists nodes. `time` is in
    milliseconds. With `is_spread`, each resource is on only some of the nodes. `side` is set for a configuration
    change that other running nodes did not receive, and names a node that did.
    """

    key: ClaimKey
    priority: int
    resources: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    values: Mapping[str, Any] = field(default_factory=dict)
    time: int = 0
    step: int = 0
    event_count: int | None = None
    is_spread: bool = False
    side: str = ""

    @classmethod
    def from_effect(cls, effect: Effect, step: int) -> Claim:
        """Create the claim of what the input of step number `step` changed."""
        return cls(
            key=effect.kind,
            priority=CAUSE,
            resources=effect.resources,
            nodes=effect.nodes,
            values=effect.values,
            time=effect.time,
            step=step,
            event_count=effect.event_count,
            side=effect.side,
        )

    @property
    def family(self) -> ClaimFamily:
        """The first part of the key, which related claims share. That of "fenced.confirmed" is "fenced"."""
        family, _, _ = self.key.partition(".")
        return cast("ClaimFamily", family)

    def matches(self, keys: Collection[ClaimFamily]) -> bool:
        """Return whether the claim's key or its family is one of `keys`."""
        return self.key in keys or self.family in keys

    def at_time_of(self, other: Claim) -> Claim:
        """Return a copy with the time, the step and the event count of another claim."""
        return replace(self, time=other.time, step=other.step, event_count=other.event_count)

    def format_fields(self, context: CaptionContext, lang: str) -> dict[str, Any]:
        """Return the fields of the message. `count` selects its plural form."""
        values = {}
        for name, value in self.values.items():
            if isinstance(value, tuple):  # A tuple always holds node names.
                values[name] = format_nodes(value, lang, context.max_names)
            else:
                values[name] = abbreviate(str(value))
        if "seconds" in self.values:
            values["duration"] = format_duration(float(self.values["seconds"]), lang)
        nodes = format_nodes(self.nodes, lang, context.max_names)
        return {
            "what": context.format_resources(self.resources, lang),
            "node": translate("caption.names.multiple_nodes", lang) if self.is_spread else nodes,
            "count": len(self.resources or self.nodes),
            **values,
        }

    def format(self, context: CaptionContext, lang: str) -> str:
        """Format the claim as a clause."""
        clause = translate(f"caption.{self.key}", lang, **self.format_fields(context, lang))
        return translate("caption.one_side", lang, clause=clause, node=abbreviate(self.side)) if self.side else clause

    def merge(self, other: Claim) -> Claim | None:
        """Merge with a later claim that differs only in its resources or nodes, or return None.

        For example, the starts of vip and of httpd on node1 become one claim about both resources.
        """
        is_alike = (self.key, self.values, self.side) == (other.key, other.values, other.side)
        is_never_merged = self.key in ("", "promoted", "cluster_formed", "fenced.stop_failed")
        if is_never_merged or not is_alike:
            return None
        # The nodes of a link claim are a pair, not a list.
        is_link = self.key.startswith(("fault.cut", "fault.heal"))
        differs_in_nodes = self.nodes != other.nodes
        # If the resources differ too, the result would no longer say which is on which node.
        if differs_in_nodes and (is_link or self.resources != other.resources):
            return None
        resources = dict.fromkeys((*self.resources, *other.resources))
        nodes = {*self.nodes, *other.nodes}
        return replace(other, resources=tuple(resources), nodes=tuple(sorted(nodes)))
