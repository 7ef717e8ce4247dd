"""A change that an input made, and that the cluster may react to."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Protocol, cast

from hasim.replay.history.kinds import EffectCategory, EffectKind


@dataclass(frozen=True, slots=True)
class Effect:
    """A change that the cluster may react to. ``caption.<kind>`` is its message.

    Attributes
    ----------
    kind : str
        The type of the change, such as "fault.power-off" or "node.standby.on".
    resources, nodes : tuple of str
        What it concerns.
    values : mapping
        The other fields of the message. A tuple lists nodes.
    time : int
        Simulated milliseconds.
    event_count : int or None
        The number of the step's records after which the change is visible, or None for the end of the step.
    side : str
        For a configuration change that other running nodes did not receive, a node that did.
    is_transient : bool
        Whether the same input also reverted it, as ``pcs resource move`` does with its constraint.
    """

    kind: EffectKind
    resources: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    values: Mapping[str, Any] = field(default_factory=dict)
    time: int = 0
    event_count: int | None = None
    side: str = ""
    is_transient: bool = False

    @property
    def category(self) -> EffectCategory:
        """The first part of `kind`, such as "fault" or "node"."""
        category, _, _ = self.kind.partition(".")
        return cast("EffectCategory", category)


class EffectFactory(Protocol):
    """The constructor of `Effect`, with defaults such as the time of the step filled in."""

    def __call__(self, kind: EffectKind, **fields: Any) -> Effect: ...
