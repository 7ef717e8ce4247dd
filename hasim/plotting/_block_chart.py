"""The layout of the timeline: the key, a block for each service, and the actions.

Lengths are multiples of the font size, and y points down.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import cached_property
from math import inf
from typing import Final, NamedTuple

from matplotlib.axes import Axes

from hasim.core.cib import INFINITY
from hasim.i18n import translate
from hasim.i18n.display import format_duration
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    clamp,
    measure_text,
    shorten_names,
)
from hasim.plotting._block_selection import (
    MIN_LANE_EM,
    MIN_STRIP_EM,
    count_failures,
    count_lanes,
    select_blocks,
    select_lanes,
)
from hasim.plotting._lanes import LANE_GAP_EM, LaneChart
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Rect, Rule, Scene
from hasim.plotting._outage_details import list_outage_details
from hasim.plotting._time_chart import (
    MAX_NAME_EM,
    MAX_PRESENT_EM,
    NAME_GAP_EM,
    SKIPPED_SIGN,
    STRIP_HEIGHT_EM,
    KeyEntry,
    locate_action_rows,
    measure_label,
    shorten_node_names,
)
from hasim.plotting._time_scale import MILLISECOND, Span, TimeScale, compress_time
from hasim.plotting.rendering import OutageDetails
from hasim.replay.history.actions import HistoryAction, WaitInterval
from hasim.replay.history.timeline import WEBSITE, Timeline
from hasim.views.cluster import ClusterView
from hasim.views.states import SERVICE_STATES
from hasim.views.timeline_blocks import RECENT_ACTIONS, ServiceBlock, crop_actions
from hasim.views.timeline_series import (
    Moment,
    find_latest_outage,
)

_THIN_LANE_EM, _ROOMY_LANE_EM, _MAX_LANE_EM = 1.7, 3.0, 5.2
_THIN_STRIP_EM, _STRIP_GAP_EM = 1.2, 0.1
_MIN_PRESENT_EM: Final = 6
_BOLD_SCALE: Final = 1.15 * SMALL_FONT_SCALE
_MIN_CLOCK_WIDTH_EM: Final = 24
"""A narrower timeline omits the clock, so that more actions fit."""


class ChartState(NamedTuple):
    """The part of the history that is visible at one moment."""

    blocks: tuple[ServiceBlock, ...]
    actions: tuple[HistoryAction, ...]
    waits: tuple[WaitInterval, ...]

    def list_changes(self) -> list[float]:
        """Return the sorted times at which a strip or a lane changes."""
        return sorted({time for block in self.blocks for time in block.list_changes()})

    def list_times(self) -> list[float]:
        """Return the sorted times at which anything is drawn."""
        times = set(self.list_changes())
        times.update(action.time for action in self.actions)
        return sorted(times.union(*self.waits))  # Each wait is a pair of times.


class _BlockHeights(NamedTuple):
    """The top and bottom of a block's strip, and those of its lanes."""

    top: float
    strip_bottom: float
    lanes_top: float
    bottom: float


def measure_names(nodes: Sequence[str], blocks: Sequence[ServiceBlock], lang: str) -> float:
    """Return the width of the column of names."""
    widths = [3, *map(measure_label, shorten_node_names(nodes).values())]
    if len(blocks) > 1:
        widths += [min(measure_text(block.name, _BOLD_SCALE), MAX_NAME_EM) for block in blocks]
    else:
        widths.append(measure_label(translate("plot.client", lang)))
    return max(widths) + NAME_GAP_EM + 0.05


def measure_height(blocks: Sequence[ServiceBlock]) -> float:
    """Return a height at which nothing is left out."""
    lane_count = count_lanes(blocks)
    extra_strips_height = (len(blocks) - 1) * (MIN_STRIP_EM + LINE_HEIGHT)
    lanes_height = min(3.6 * lane_count, 8 + _THIN_LANE_EM * lane_count)  # Many lanes are thinner than a few.
    return 11 + extra_strips_height + lanes_height


class BlockChart(LaneChart):
    """The timeline of `all_blocks`, of which `blocks` fit. The block of `selected` is the last to lose details.

    `arrange_rows` sets the heights that the moments of one page share.
    """

    def __init__(
        self,
        ax: Axes,
        timeline: Timeline,
        lang: str,
        indent: float | None,
        blocks: tuple[ServiceBlock, ...],
        *,
        selected: str = "",
        legend: bool = True,
    ) -> None:
        super().__init__(ax, timeline, lang, indent)
        self.all_blocks = blocks
        self.actions = timeline.actions
        self.selected = selected
        self.legend = legend
        self.has_several_services = len(blocks) > 1
        self.has_counts = any(block.needs_fail_counts for block in blocks)
        self.key_rows = 0
        self.duration_rows = 0
        self.action_rows = 0

        name_width = indent - NAME_GAP_EM if indent else MAX_NAME_EM
        self._block_names = shorten_names([block.name for block in blocks], name_width, _BOLD_SCALE)
        self._block_marks: dict[object, list[Mark]] = {}

        self.blocks = self._select_blocks()
        has_tall_lanes = self.height - 8.2 >= _ROOMY_LANE_EM * count_lanes(self.blocks)
        self.has_clock = self.width >= _MIN_CLOCK_WIDTH_EM and has_tall_lanes and not self.has_several_services

    def _select_blocks(self) -> tuple[ServiceBlock, ...]:
        """Return the blocks that fit into the height, each with the lanes that fit."""
        if self.has_several_services:
            room = self.height - 3 * LINE_HEIGHT - 0.6  # One row of the key, and two of the actions.
            blocks = select_blocks(self.all_blocks, room, self.selected)
            if self.list_omissions(blocks):  # The note about the omissions needs a row, too.
                return select_blocks(self.all_blocks, room - LINE_HEIGHT, self.selected)
            return blocks
        (block,) = self.all_blocks
        reserved_height = 7.5  # For the key, the strip and the actions.
        lane_capacity = int((self.height - reserved_height) / _THIN_LANE_EM)
        if len(block.lanes) <= max(lane_capacity, 2):
            return (block,)
        # The note about the omitted lanes takes the room of one more.
        return (select_lanes(block, max(lane_capacity - 1, 1)),)

    def crop(self, start: float = -inf, end: float = inf, view: ClusterView | None = None) -> ChartState:
        """Return the history from `start` as it was known at `end`, when the diagram showed `view`."""
        blocks = [block.crop(start, end) for block in self.blocks]
        if view is not None:
            blocks = [block.match_view(view, end) for block in blocks]
        waits = [wait for wait in self.timeline.waits if start <= wait.start and wait.end <= end]
        return ChartState(tuple(blocks), crop_actions(self.actions, start, end), tuple(waits))

    # The time scale

    def compress(self, end: float) -> TimeScale:
        """Return the compressed time scale of the page that ends at `end` seconds.

        A page is the part of the history that is shown at once. It begins at one of the recent actions if possible.
        """
        action_times = [action.time for action in self.actions if action.time <= end]
        possible_starts = action_times[-RECENT_ACTIONS:]
        if len(action_times) <= RECENT_ACTIONS and not self.timeline.is_partial:
            possible_starts.insert(0, -inf)  # Nothing was cut off, so the page may start before the first action.
        earliest_start = possible_starts[0] if possible_starts else -inf
        state = self.crop(earliest_start, end)

        latest_outage = None
        if end == self.timeline.end:  # The last page makes room for the latest outage.
            outages = [find_latest_outage(self.timeline, block.client) for block in state.blocks]
            latest_outage = max(filter(None, outages), default=None)
        times = state.list_times()
        return compress_time(times, self.list_spans(state), possible_starts, end, self.width, latest_outage)

    def compress_latest(self) -> TimeScale:
        """Return the time scale of the last page, and turn `has_clock` off if a short session fits only without it."""
        scale = self.compress(self.timeline.end)
        is_short_session = len(self.actions) <= RECENT_ACTIONS / 2
        # The time of day under each action takes width, which can push the first actions off the page.
        if self.has_clock and is_short_session and self.has_earlier(scale):
            self.has_clock = False
            without_clock = self.compress(self.timeline.end)
            if not self.has_earlier(without_clock):
                return without_clock
            self.has_clock = True
        return scale

    def list_spans(self, state: ChartState) -> list[Span]:
        """Return the widths that the labels of the actions, waits, strips and lanes need on the time axis."""
        action_spans = list(self.list_action_spans(state.actions, state.list_changes(), has_clock=self.has_clock))
        spans = [*action_spans, *self.list_wait_spans(state.waits, action_spans)]
        for block in state.blocks:
            if self.has_several_services:
                label = self._label_downtime(block)[0]  # The longest wording.
            else:
                labels = self.label_status(block.client, is_named=self._needs_service_name(block))
                label = labels[-1]  # The shortest wording.
                spans += self.list_duration_spans(block.client)
            spans += self.list_strip_spans(block.client, label)
            for lane in block.lanes:
                spans += self.list_lane_spans(block, lane)
        return spans

    def measure_present(self) -> float:
        """Return the width of the margin that shows the current state on a linear axis."""
        widths = []
        for block in self.all_blocks:
            if self.has_several_services:
                longest_label = self._label_downtime(block)[0]
                widths.append(measure_label(longest_label))
            for lane in block.lanes:
                widths += [measure_label(text, bold=True) for text in self.label_current_count(block, lane)]
        needed_width = max(widths, default=0) + 1
        return clamp(needed_width, _MIN_PRESENT_EM, MAX_PRESENT_EM)

    def locate_moments(self, moments: Sequence[Moment]) -> list[float]:
        """Return the time of each moment in seconds."""
        changes = self.crop().list_changes()
        return [min(moment.locate(changes, self.actions), self.timeline.end) for moment in moments]

    def has_earlier(self, scale: TimeScale) -> bool:
        """Return whether anything happened before the left edge."""
        if self.timeline.is_partial:
            return True
        without_waits = self.crop()._replace(waits=())
        return min(without_waits.list_times(), default=inf) < scale.start

    # The rows

    def arrange_rows(self, scale: TimeScale, states: Collection[ChartState]) -> None:
        """Divide the height among the key, the blocks and the actions, dropping details if it is small."""
        self._choose_layout(scale, states)

        # If the lanes are still too thin, take rows from the actions and then from the key, except for its notes.
        min_lane_height = MIN_LANE_EM if self.has_several_services else _THIN_LANE_EM
        if self._measure_lane_height() < min_lane_height and not self.has_several_services:
            self.action_rows = 1
        note_rows = len(self.wrap_key(self.list_omissions(self.blocks)))
        while self.key_rows > note_rows and self._measure_lane_height() < min_lane_height:
            self.key_rows -= 1

        max_lane_height = inf if scale.is_linear else _MAX_LANE_EM
        self.lane_height = clamp(self._measure_lane_height(), 1.2, max_lane_height)
        self.place_rows(top=self.key_rows * LINE_HEIGHT + 0.2)

    def _choose_layout(self, scale: TimeScale, states: Collection[ChartState]) -> None:
        """Set the numbers of rows to those of the first layout that leaves the lanes tall enough.

        The key (legend) gets enough rows for each of the `states`, so that the lanes do not move during an animation.
        """
        for min_lane_height, duration_rows, action_rows in self._list_layouts(scale):
            self.duration_rows = duration_rows
            self.action_rows = action_rows
            self.is_roomy = min_lane_height >= _ROOMY_LANE_EM
            self.key_rows = 1 if self.legend else 0
            if self._measure_lane_height() < min_lane_height:
                continue  # Even the shortest key leaves too little room, so there is no need to lay it out.
            keys = [self.wrap_key(self.list_key(scale, state)) for state in states]
            self.key_rows = max(map(len, keys))
            if self._measure_lane_height() >= min_lane_height:
                return

    def _list_layouts(self, scale: TimeScale) -> list[tuple[float, int, int]]:
        """Return the (minimum lane height, duration rows, action rows) to try, from the best to the most compact."""
        # A crowded axis has one summary row, a linear one staggers its labels, and a compressed one has a row each for
        # the verb, the targets and the clock.
        if self.is_crowded(scale):
            action_rows = 1
        elif scale.is_linear:
            action_rows = min(3, len(self.actions) + len(self.timeline.waits))
        else:
            action_rows = 3 if self.has_clock else 2
        # The last layout accepts lanes of any height.
        if self.has_several_services:
            return [(_ROOMY_LANE_EM, 1, action_rows), (_THIN_LANE_EM, 1, action_rows), (-inf, 0, 2)]
        duration_rows = 2 if scale.is_linear else 1
        return [(_ROOMY_LANE_EM, duration_rows, action_rows), (_ROOMY_LANE_EM, 1, 2), (-inf, 1, 2)]

    def measure_strips(self) -> float:
        """Return the height of all strips with their durations and gaps."""
        height = MIN_STRIP_EM if self.has_several_services else STRIP_HEIGHT_EM + LANE_GAP_EM
        return len(self.blocks) * (height + self.duration_rows * LINE_HEIGHT)

    def _measure_lane_height(self) -> float:
        """Return the height that the key, the strips and the actions leave for each lane."""
        room = self.height - (self.key_rows + self.action_rows) * LINE_HEIGHT - self.measure_strips() - 0.6
        return room / max(count_lanes(self.blocks), 1)

    def place_rows(self, top: float) -> None:
        """Set the y coordinates of each service's status strip and of the node lanes under it, from `top` downward."""
        if self.has_several_services:
            strip_height = _THIN_STRIP_EM
            gap = _STRIP_GAP_EM
            margin = MIN_STRIP_EM - strip_height - gap
        else:
            strip_height = STRIP_HEIGHT_EM
            gap = LANE_GAP_EM
            margin = 0.0
        self._heights = []
        for block in self.blocks:
            strip_top = top + margin + self.duration_rows * LINE_HEIGHT
            strip_bottom = strip_top + strip_height
            lanes_top = strip_bottom + gap
            lanes_bottom = lanes_top + len(block.lanes) * self.lane_height
            self._heights.append(_BlockHeights(strip_top, strip_bottom, lanes_top, lanes_bottom - gap))
            top = lanes_bottom
        self.lanes_bottom = top

    def get_extent(self) -> tuple[float, float]:
        """Return the top of the first strip and the bottom of the actions."""
        return self._heights[0].top, min(self.height, self.lanes_bottom + 0.3 + self.action_rows * LINE_HEIGHT)

    def list_outages(self, scale: TimeScale) -> list[OutageDetails]:
        """Describe the visible outages, with their heights as fractions of `get_extent`."""
        top, bottom = self.get_extent()
        outages = []
        for block, heights in zip(self.blocks, self._heights, strict=True):
            strip_top = (heights.top - top) / (bottom - top)
            strip_bottom = (heights.strip_bottom - top) / (bottom - top)
            outages += list_outage_details(self.timeline, block.client, scale, (strip_top, strip_bottom), self.lang)
        return outages

    # The key

    def list_omissions(self, shown: Sequence[ServiceBlock]) -> list[KeyEntry]:
        """Return the notes that count what is missing from the `shown` blocks."""
        omitted_services = len(self.all_blocks) - len(shown)
        omitted_failures = count_failures(self.all_blocks) - count_failures(shown)
        omitted_nodes = len(self.timeline.nodes) - len({lane.node for lane in shown[0].lanes})
        entries = []
        if omitted_services:
            text = translate("plot.more_services", self.lang, number=omitted_services)
            entries.append(KeyEntry(text, color=self.palette.error, gid="omitted"))
        if omitted_failures:
            text = translate("plot.more_fail_counts", self.lang, number=omitted_failures)
            entries.append(KeyEntry(text, color=self.palette.error, gid="omitted"))
        if omitted_nodes and not self.has_several_services:
            text = translate("placement.more_nodes", self.lang, count=omitted_nodes)
            entries.append(KeyEntry(text, gid="omitted"))
        return entries

    def list_key(self, scale: TimeScale, state: ChartState) -> list[KeyEntry]:
        """Return the notes, and an entry for each color that may appear without a label."""
        entries = self.list_omissions(self.blocks)
        if self.legend:
            entries += self._list_legend(scale, state)
        if not scale.is_linear and len(scale.times) > 2:
            entries.append(KeyEntry(translate("plot.not_to_scale", self.lang)))
        return entries

    def _list_legend(self, scale: TimeScale, state: ChartState) -> list[KeyEntry]:
        """Return the entries of the key that explain colors and signs, followed by the total downtime."""
        lanes = [lane for block in state.blocks for lane in block.lanes]
        # What is labeled in place needs no entry, but only an unsqueezed, compressed axis reserves room for labels.
        may_lack_room = scale.is_linear or scale.is_squeezed
        has_outage = any("down" in block.client.status.values for block in state.blocks)
        has_role_labels = self.is_roomy and not may_lack_room
        entries = self.list_role_key(lanes, omit_current=has_role_labels, has_outage=has_outage)
        if self.has_several_services:
            is_red_explained = any(entry.swatch == self.palette.error for entry in entries)
            if has_outage and not is_red_explained:
                entries.append(KeyEntry(translate("plot.down", self.lang), self.palette.error))
            entries += self.list_count_key([lane for lane in lanes if lane.has_failed])
        else:
            entries += self.list_count_key(lanes)
        if may_lack_room:
            entries += self.list_expiry_key(lanes) + self.list_state_key(scale, lanes)
        if any(action.is_skipped for action in state.actions):
            entries.append(KeyEntry(f"{SKIPPED_SIGN} {translate('plot.skipped', self.lang)}", gid="skipped"))
        if scale.is_linear and not self.has_several_services:
            entries += self.format_downtime(scale, state.blocks[0].client)
        return entries

    # The marks

    def find_highest_counts(self, scale: TimeScale) -> dict[str, int]:
        """Return the highest finite fail count or threshold of each service on a page."""
        highest = {}
        for block in self.crop(scale.start, scale.end).blocks:
            values = [1]
            for lane in block.lanes:
                values += [count for count in lane.fail_count.values if count < INFINITY]
                # A lane without a threshold has room for three failures.
                values += [threshold or 3 for threshold in lane.threshold.values]
            highest[block.service] = max(values)
        return highest

    def list_marks(self, scale: TimeScale, state: ChartState, highest: Mapping[str, int]) -> list[Mark]:
        """Return the marks of one moment. `highest` has the top of each service's fail count axis."""
        scene = Scene(self.width, self.height)
        key_rows = self.wrap_key(self.list_key(scale, state))
        self.add_key(scene, key_rows[: self.key_rows], top=0)
        for block, heights in zip(state.blocks, self._heights, strict=True):
            if (scale, block) not in self._block_marks:  # Most blocks stay the same during an animation.
                self._block_marks[scale, block] = self._list_block_marks(scale, block, heights, highest[block.service])
            scene.marks += self._block_marks[scale, block]

        top = self._heights[0].top
        bottom = self._heights[-1].bottom
        self.add_present(scene, scale, (top, bottom))
        if self.has_several_services:
            self._add_action_lines(scene, scale, state.actions)
            top = bottom  # The remaining lines only lead from the last block to the labels.
        self.add_actions(scene, scale, state.actions, state.list_changes(), (top, bottom), self.action_rows)
        if not self.is_crowded(scale):
            self.add_waits(scene, scale, state.waits, bottom, self.action_rows)
        return scene.marks

    def _list_block_marks(
        self, scale: TimeScale, block: ServiceBlock, heights: _BlockHeights, highest: int
    ) -> list[Mark]:
        """Return the marks of a block's strip and lanes. `highest` is the fail count that fills a lane."""
        scene = Scene(self.width, self.height)
        if self.has_several_services:
            self._add_named_strip(scene, scale, block, heights)
        else:
            top = heights.top - self.duration_rows * LINE_HEIGHT
            is_named = self._needs_service_name(block)
            self.add_client(scene, scale, block.client, top, self.duration_rows, is_named=is_named)
        self.add_lanes(scene, scale, block, heights.lanes_top, highest)
        return scene.marks

    def _needs_service_name(self, block: ServiceBlock) -> bool:
        """Return whether the Client strip must name its service, because the block is not the website's."""
        return block.client.service != WEBSITE or self.timeline.configuration.website not in ("", block.service)

    def _add_named_strip(self, scene: Scene, scale: TimeScale, block: ServiceBlock, heights: _BlockHeights) -> None:
        """Add the name of one of several services, and its strip or, if it has no clients, a separator line."""
        y = (heights.top + heights.strip_bottom) / 2
        name = self._block_names[block.name]
        scene.marks.append(Label(-NAME_GAP_EM, y, name, align="right", bold=True, gid=f"select:{block.name}"))
        if block.service not in self.timeline.services:
            scene.marks.append(Rule((0, y), (scale.width, y), self.palette.border, gid="separator"))
            return
        self.add_strip(scene, scale, block.client, (heights.top, heights.strip_bottom), self.duration_rows)
        # Write the current state and the total downtime into the last bar, whose fill is solid red during an outage.
        current = block.client.status.list_periods()[-1]
        rect = Rect.for_label(scale.locate(current.start), scale.width, y)
        color = self.background if current.value == "down" else None
        self.label_bar(scene, rect, self._label_downtime(block), color, "right", gid="status")

    def _label_downtime(self, block: ServiceBlock) -> list[str]:
        """Return the labels with the current state and the total downtime of a service, from long to short."""
        state = SERVICE_STATES[block.client.current_state].format_word(self.lang)
        status_since, status = block.client.status.changes[-1]
        counted_until, seconds = block.downtime.changes[-1]
        # During an animation, the total does not include the outage that is under way.
        is_total_outdated = status == "down" and counted_until < status_since
        if not seconds or is_total_outdated:
            return [state]
        duration = format_duration(seconds, self.lang)
        # "address" is the status of a running service that consists only of IP addresses.
        key = "plot.total.up" if status in ("served", "address") else "plot.total.state"
        return [translate(key, self.lang, state=state, duration=duration), duration]

    @cached_property
    def _concerning_actions(self) -> dict[str, set[HistoryAction]]:
        """The actions that concern each service, even in lanes that do not fit."""
        return {block.service: set(block.select_actions(self.actions)) for block in self.all_blocks}

    def _add_action_lines(self, scene: Scene, scale: TimeScale, actions: Sequence[HistoryAction]) -> None:
        """Add a line for each action across the blocks that it concerns."""
        if self.is_crowded(scale):
            return
        for block, heights in zip(self.blocks, self._heights, strict=True):
            zorder = 1.8 if block.lanes else 2.02  # The line passes behind the strip, unless there is nothing else.
            gid = f"action:{block.service}"
            for action in actions:
                if action not in self._concerning_actions[block.service] or not scale.shows(action.time):
                    continue
                x = scale.locate_rounded(action.time)
                start = (x, heights.top)
                end = (x, heights.bottom)
                line = Rule(start, end, self.palette.border, is_dashed=action.is_skipped, zorder=zorder, gid=gid)
                scene.marks.append(line)

    def list_links(self, scale: TimeScale, later: TimeScale | None, *, is_clickable: bool) -> list[Mark]:
        """Return links to the neighboring pages. The gid of a link has the time to show, in milliseconds.

        `later` is the scale of the next page, or None on the last page.
        """
        targets = []
        if self.has_earlier(scale):
            # The previous page ends just before this one starts.
            targets.append(("earlier", scale.start - MILLISECOND / 2))
        if later:
            targets.append(("later", later.end))
        color = self.palette.accent if is_clickable else self.palette.muted
        # The links stand left of the rows of actions, one in each row.
        row_ys = locate_action_rows(self._heights[-1].bottom, self.action_rows)
        links: list[Mark] = []
        for y, (direction, time) in zip(row_ys, targets, strict=False):
            text = translate(f"plot.page.{direction}", self.lang)
            links.append(Label(-self.indent, y, text, color, "left", gid=f"seek:{1000 * time:.0f}"))
        return links

    def list_cursor(self, scale: TimeScale, time: float) -> list[Mark]:
        """Return a dot at a moment before the present. It lies below the lanes, where it covers no data."""
        if time >= self.timeline.end:
            return []
        x = round(4 * scale.locate(time)) / 4  # Events in quick succession share their artist.
        rect = Rect(min(x, self.width - 0.3), self._heights[-1].bottom, 0.6, 0.6)
        return [Box(rect, self.palette.text, rounding=0.3, zorder=2.6, gid="cursor")]
