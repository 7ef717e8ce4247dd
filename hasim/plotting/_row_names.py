"""The names of the timeline's rows: in the left margin, or above the rows if it is too narrow. Lengths are in ems."""

from collections.abc import Sequence
from math import inf

from hasim.plotting._axes import SMALL_FONT_SCALE, shorten_names
from hasim.plotting._time_chart import NAME_GAP_EM, measure_label
from hasim.replay.history.timeline import WEBSITE
from hasim.views.timeline_blocks import ServiceBlock
from hasim.views.timeline_series import name_strip

_MIN_NAME_EM, _ORDINARY_NAME_EM, _SLACK_EM = 3, 7, 0.05
_MAX_NODE_SHARE, _MAX_RESOURCE_SHARE = 0.4, 0.2
"""The parts of a timeline's width that names may take. Only that of a resource can go elsewhere."""


class RowNames:
    """The names of some blocks beside a margin of the width `indent`.

    `has_title` is False if the title lacks the room to name the resource of the lanes.

    Attributes
    ----------
    nodes : dict of str to str
        The label of each node, which is shortened if it does not fit.
    strips : dict of str to str
        The name of each service's strip.
    lanes : dict of (str, str) to str
        The text in the margin of each (primitive, node) lane.
    headings : set of (str, str)
        The (service, member) pairs whose name stands above their rows. The member of a strip is "".
    """

    def __init__(
        self, nodes: Sequence[str], blocks: Sequence[ServiceBlock], lang: str, indent: float, *, has_title: bool = True
    ) -> None:
        room = indent - NAME_GAP_EM
        self.nodes = shorten_names(nodes, room, SMALL_FONT_SCALE)
        self.is_bold = len(blocks) > 1
        self.strips = {block.service: block.name if self.is_bold else _name_only_strip(block, lang) for block in blocks}
        self.lanes: dict[tuple[str, str], str] = {}
        self.headings: set[tuple[str, str]] = set()
        has_several = sum(bool(block.lanes) for block in blocks) > 1
        for block in blocks:
            strip = self.strips[block.service]
            if block.has_strip and measure_label(strip, bold=self.is_bold) > room:
                self.headings.add((block.service, ""))
            # Beside the lane of another member, an unnamed one would seem to be the whole service.
            is_ambiguous = block.shows_several_members or (has_several and block.has_failed and len(block.members) > 1)
            is_untitled = not has_title and strip != block.primitive
            self._name_lanes(block, room, names_members=is_ambiguous or is_untitled)

    def _name_lanes(self, block: ServiceBlock, room: float, *, names_members: bool) -> None:
        plain = {(lane.resource, lane.node): self.nodes[lane.node] for lane in block.lanes}
        named = {(member, node): f"{member} {label}" for (member, node), label in plain.items()}
        fits = all(measure_label(text) <= room for text in named.values())
        self.lanes |= named if names_members and fits else plain
        if names_members and not fits:
            self.headings.update((block.service, lane.resource) for lane in block.lanes)

    def sort_lanes(self, block: ServiceBlock) -> ServiceBlock:
        """Return a block in which the lanes under one heading are adjacent."""
        if not any((block.service, lane.resource) in self.headings for lane in block.lanes):
            return block
        lanes = sorted(block.lanes, key=lambda lane: (lane.resource != block.primitive, lane.resource))
        return block._replace(lanes=tuple(lanes))


def _name_only_strip(block: ServiceBlock, lang: str) -> str:
    name = name_strip(block.client.service, lang)
    return block.name if name == block.service else name


def measure_names(nodes: Sequence[str], blocks: Sequence[ServiceBlock], lang: str, width: float = inf) -> float:
    """Return the width of the margin for some blocks, or any one of them, in a timeline of a total `width`."""
    node_limit = max(_ORDINARY_NAME_EM, _MAX_NODE_SHARE * width)
    names = RowNames(nodes, blocks, lang, node_limit + NAME_GAP_EM)
    node_widths = map(measure_label, names.nodes.values())

    widths = []
    for block in blocks:
        lanes = [names.lanes[lane.resource, lane.node] for lane in block.lanes]
        widths.append(max(map(measure_label, lanes), default=0))
        if block.has_strip:
            widths.append(measure_label(names.strips[block.service], bold=names.is_bold))
        if block.client.service == WEBSITE:  # It has another name on a page of its own.
            widths.append(measure_label(_name_only_strip(block, lang)))
    fitting = [each for each in widths if each <= max(_ORDINARY_NAME_EM, _MAX_RESOURCE_SHARE * width)]
    return max(_MIN_NAME_EM, *node_widths, *fitting) + NAME_GAP_EM + _SLACK_EM
