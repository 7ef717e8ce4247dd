"""The room that the names of a placement plot need, and what gives way to keep them whole. Lengths are in ems."""

import re
from collections.abc import Collection, Iterable, Sequence
from typing import Final, NamedTuple

from hasim.plotting._axes import SMALL_FONT_SCALE, measure_text, measure_widest, shorten_names
from hasim.views.cluster import ClusterView

MAX_NAME_CHARACTERS: Final = 24
"""A longer name gets no room at the expense of other names, or of the timeline."""
EDGE_SPAN, NODE_PADDING, RESOURCE_PADDING, CAPTION_OVERHANG = 2.4, 0.6, 0.5, 0.4
_NOTE_PADDING: Final = 0.9
_MAX_WORD_CHARACTERS: Final = 12
"""A longer part of a name may be broken anywhere."""


class Density(NamedTuple):
    """The lengths that can shrink, and whether the names of the nodes and of the resources may take two lines.

    `badges_width` is the room in a node's box for the letter of its partition, and as much on the other side.
    """

    badges_width: float = 1.9
    node_scale: float = 1
    edge_span: float = EDGE_SPAN
    arc_width: float = 1.4
    wraps_nodes: bool = False
    wraps_resources: bool = False

    @property
    def is_wrapped(self) -> bool:
        """Whether any name may take two lines."""
        return self.wraps_nodes or self.wraps_resources


ROOMY: Final = Density()
WITHOUT_BADGES: Final = Density(badges_width=0)
_TIGHT: Final = Density(badges_width=0, node_scale=SMALL_FONT_SCALE, edge_span=1.8, arc_width=1)
DENSITIES: Final = (
    ROOMY,
    WITHOUT_BADGES,
    _TIGHT,
    _TIGHT._replace(wraps_nodes=True),
    _TIGHT._replace(wraps_resources=True),
    _TIGHT._replace(wraps_nodes=True, wraps_resources=True),
)
"""The densities in the order of preference."""


class NameWidths(NamedTuple):
    """The widths of the longest names: of a node, in a resource's box or above a group, and in a note under a node."""

    node: float
    resource: float
    note: float = 0

    @classmethod
    def from_views(cls, views: Sequence[ClusterView], max_characters: int | None = None) -> NameWidths:
        """Measure the names, or their first characters."""
        nodes = {node.name for view in views for node in view.nodes}
        resources = {resource.id: resource for view in views for resource in view.resources}
        groups = {resource.group for view in views for resource in view.resources if resource.group}

        def measure(names: Iterable[str], scale: float = SMALL_FONT_SCALE, *, bold: bool = False) -> float:
            return measure_widest((name[:max_characters] for name in names), scale, bold=bold)

        box_width = max(measure(resources), measure(groups) - CAPTION_OVERHANG)
        # A helper seldom has a note, which can then go into the footer.
        note_width = measure(name for name, resource in resources.items() if not resource.is_helper)
        return cls(measure(nodes, 1, bold=True), box_width, note_width)

    @classmethod
    def from_names(cls, nodes: Iterable[str], resources: Iterable[str], density: Density) -> NameWidths:
        """Measure only the names in the boxes. Notes and the names of groups can go into the footer."""
        if density.wraps_nodes:
            nodes = [line for name in nodes for line in split_name(name, bold=True)]
        if density.wraps_resources:
            resources = [line for name in resources for line in split_name(name)]
        return cls(measure_widest(nodes, density.node_scale, bold=True), measure_widest(resources, SMALL_FONT_SCALE))

    def measure_side(self, density: Density = ROOMY, *, has_sides: bool) -> float:
        """Return the least width of a node with its edges and its notes."""
        box_width = self.node + NODE_PADDING + (0 if has_sides else density.badges_width)
        return max(box_width + density.edge_span, self.note + _NOTE_PADDING)

    def measure_graph(self, density: Density = ROOMY, *, has_sides: bool) -> float:
        """Return the least width of a graph that has whole names."""
        side = self.measure_side(density, has_sides=has_sides)
        return side + self.resource + RESOURCE_PADDING + (side if has_sides else density.arc_width) + 0.01


def split_name(name: str, *, bold: bool = False) -> tuple[str, ...]:
    """Break a name into the two narrowest lines, after a separator if it has enough of them.

    Examples
    --------
    >>> split_name("lon-web-prod-01"), split_name("node1")
    (('lon-web-', 'prod-01'), ('node1',))
    """
    breaks: list[int] = []
    for word in re.finditer(r"[^-_.:]*[-_.:]*", name):
        is_long = len(word[0]) > _MAX_WORD_CHARACTERS
        breaks += range(word.start() + 1, word.end() + 1) if is_long else [word.end()]
    forms = [(name[:index], name[index:]) for index in breaks if 0 < index < len(name)]
    return min([(name,), *forms], key=lambda lines: measure_widest(lines, 1, bold=bold))


def fit_names(
    names: Collection[str], width: float, scale: float, *, wraps: bool, bold: bool = False
) -> dict[str, tuple[str, ...]]:
    """Return the lines of each name within `width`: whole if possible, and otherwise shortened."""
    lines: dict[str, tuple[str, ...]] = {name: (name,) for name in names}
    if wraps:
        too_wide = (name for name in names if measure_text(name, scale, bold=bold) > width)
        lines |= {name: split_name(name, bold=bold) for name in too_wide}
    too_long = [name for name in names if measure_widest(lines[name], scale, bold=bold) > width]
    return lines | {name: (label,) for name, label in shorten_names(too_long, width, scale, bold=bold).items()}
