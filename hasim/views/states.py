"""The word, color and shape of each state of a node, a resource and a service, for every diagram, plot and report.

Green is healthy, amber is restricted or changing, gray is switched off, and red has failed. The shape repeats this
without color: a solid line is active, a dotted one restricted or changing, a dashed one inactive, and red is hatched.
"""

from collections.abc import Iterator, Mapping
from typing import Final, Literal, NamedTuple

from hasim.i18n import translate
from hasim.views.cluster import ABSENT_STATES, ClusterView, NodeView
from hasim.views.palette import Palette


class StateStyle(NamedTuple):
    """The key of a state's word, the name of its color in the `Palette`, and the style of its outline or edge."""

    message: str
    tone: Literal["ok", "warning", "muted", "error"]
    line: Literal["solid", "dotted", "dashed"]

    @property
    def is_hatched(self) -> bool:
        """Whether an area in this state is hatched."""
        return self.tone == "error"

    def get_color(self, palette: Palette) -> str:
        """Return the color in a palette."""
        color: str = getattr(palette, self.tone)
        return color

    def format_word(self, lang: str) -> str:
        """Return the word in a language."""
        return translate(self.message, lang)


NODE_STATES: Final[Mapping[str, StateStyle]] = {
    "online": StateStyle("node.online", "ok", "solid"),
    "standby": StateStyle("node.standby", "warning", "dotted"),
    "maintenance": StateStyle("node.maintenance", "warning", "dotted"),
    "pending": StateStyle("node.pending", "warning", "dotted"),
    "inquorate": StateStyle("node.inquorate", "warning", "dotted"),
    "split": StateStyle("node.split", "warning", "dotted"),
    "off": StateStyle("node.off", "muted", "dashed"),
    "booting": StateStyle("node.booting", "muted", "dashed"),
    "stopped": StateStyle("node.stopped", "muted", "dashed"),
    "offline": StateStyle("node.offline", "muted", "dashed"),
    "unclean": StateStyle("node.unclean", "error", "solid"),
    "fencing": StateStyle("node.fencing", "error", "dotted"),
    "fenced": StateStyle("node.fenced", "error", "dashed"),
}
RESOURCE_STATES: Final[Mapping[str, StateStyle]] = {
    "running": StateStyle("resource.running", "ok", "solid"),
    "promoted": StateStyle("resource.promoted", "ok", "solid"),
    "unpromoted": StateStyle("resource.unpromoted", "ok", "solid"),
    "pending": StateStyle("resource.pending", "warning", "dotted"),
    "workers": StateStyle("resource.workers", "warning", "dotted"),
    "stopped": StateStyle("resource.stopped", "muted", "dashed"),
    "duplicate": StateStyle("resource.duplicate", "error", "solid"),
    "overpromoted": StateStyle("resource.overpromoted", "error", "solid"),
    "untracked": StateStyle("resource.untracked", "error", "solid"),
    "blocked": StateStyle("resource.blocked", "error", "dotted"),
    "failed": StateStyle("resource.failed", "error", "dashed"),
    "dead": StateStyle("resource.dead", "error", "dashed"),
}
SERVICE_STATES: Final[Mapping[str, StateStyle]] = {
    "served": StateStyle("service.served", "ok", "solid"),
    "address": StateStyle("service.address", "muted", "solid"),  # An address alone serves nobody.
    "none": StateStyle("service.none", "muted", "dashed"),
    "conflict": StateStyle("service.conflict", "error", "solid"),
    "down": StateStyle("service.down", "error", "dashed"),
}


def classify_node(view: ClusterView, node: NodeView) -> str:
    """Return the key in `NODE_STATES` to show for a node. A fenced node is "fenced" until it rejoins the cluster."""
    if node.fencing:
        return "fencing"
    if node.state in ABSENT_STATES:
        is_fenced = any(each.target == node.name and each.phase == "done" for each in view.mechanisms.fencing)
        return "fenced" if is_fenced else node.state
    if node.quorate is False and node.state != "unclean":
        return "inquorate"
    return node.state


def _format_rules() -> Iterator[str]:
    """Yield a CSS rule with the color, line style and hatch of each state."""
    stripe = "color-mix(in srgb, var(--hasim-error) 14%, transparent)"
    hatch = f"repeating-linear-gradient(135deg, transparent 0 6px, {stripe} 6px 8px)"
    for subject, styles in (("node", NODE_STATES), ("resource", RESOURCE_STATES), ("service", SERVICE_STATES)):
        for state, style in styles.items():
            yield (
                f'[data-hasim-{subject}="{state}"] {{ --hasim-state-color: var(--hasim-{style.tone}); '
                f"--hasim-state-line: {style.line}; --hasim-state-hatch: {hatch if style.is_hatched else 'none'}; }}\n"
            )


STATE_CSS: Final = "".join(_format_rules())
"""The custom properties ``--hasim-state-color``, ``--hasim-state-line`` (a border style) and ``--hasim-state-hatch``
(a background image) of an element with an attribute such as ``data-hasim-node="fenced"``."""
