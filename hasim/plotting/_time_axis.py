"""What the time plots share: the axis, the strip for the client, the actions, and the key.

Lengths are multiples of the font size, and y points down. The names of the rows stand left of the Axes.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import groupby, pairwise, zip_longest
from math import inf, log1p
from typing import Final, NamedTuple

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.backend_bases import RendererBase
from matplotlib.text import Text
from matplotlib.ticker import MaxNLocator
from matplotlib.transforms import Affine2D

from hasim.core.errors import check_name
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.display import UNIT_SECONDS, choose_time_unit, format_duration
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    get_background,
    get_font_size,
    get_pale_fills,
    get_palette,
    get_size,
    measure_text,
    select_fonts,
    shorten_names,
    shorten_text,
    truncate_text,
)
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Rect, Rule, Scene, draw_marks, list_state_marks
from hasim.plotting._time_scale import Span, TimeScale
from hasim.replay.history.actions import HistoryAction, WaitInterval
from hasim.replay.history.timeline import Timeline
from hasim.replay.replay import Replay
from hasim.simulator.linux.time_formats import to_local_time
from hasim.views.states import SERVICE_STATES, StateStyle
from hasim.views.timeline_blocks import accumulate_downtime
from hasim.views.timeline_series import (
    ClientSeries,
    format_action,
    format_outage,
    format_reason,
    format_service,
)

PADDING_EM: Final = 0.3
STRIP_HEIGHT_EM: Final = 1.5
MIN_BAR_EM: Final = 0.25
MAX_PRESENT_EM: Final = 12
"""The largest width of the margin that shows the current state on a linear axis."""
NAME_GAP_EM: Final = 0.5
SKIPPED_SIGN: Final = "✕"
_ACTION_GAP_EM, _MAX_TARGET_EM, _MAX_LAST_TARGET_EM, _SWATCH_EM = 0.9, 7.5, 14, 1.1
MAX_NAME_EM: Final = 6.5
_MIN_SECONDS: Final = 20
_LEAD_IN_FRACTION: Final = 0.06
_LONG_HISTORY_SECONDS: Final = 7 * UNIT_SECONDS["days"]
_MAX_LABELED_ACTIONS: Final = 12
_BRIEF_OUTAGE_SECONDS: Final = UNIT_SECONDS["minutes"]


class KeyEntry(NamedTuple):
    """An entry of the key. `swatch` is a fill color, "dashed", or "" for a note."""

    text: str
    swatch: str = ""
    color: str | None = None
    gid: str = "key"

    @property
    def width(self) -> float:
        """The width of the swatch and the text."""
        return measure_label(self.text) + (_SWATCH_EM + PADDING_EM if self.swatch else 0)


class _ActionLabel(NamedTuple):
    """The label of an action and its immediate repetitions. `targets` are ordered from long to short."""

    time: float
    verb: str
    targets: tuple[str, ...]
    is_skipped: bool


class _ActionLine(NamedTuple):
    """The part of an action's label in one row. Its `forms` are ordered from long to short."""

    row: int
    forms: Sequence[str]
    color: str | None


def resolve_source(source: Replay | Timeline, lang: str | None) -> tuple[Timeline, str]:
    """Return the timeline to plot and the language of its labels."""
    check_name("language", lang or "en", LANGUAGES, "en")  # Fail before a figure is created.
    return (source, lang or "en") if isinstance(source, Timeline) else (source.replay.timeline(), lang or source.lang)


def measure_label(text: str, *, bold: bool = False) -> float:
    """Return the width of a label."""
    return measure_text(text, SMALL_FONT_SCALE, bold=bold)


def shorten_node_names(nodes: Iterable[str]) -> dict[str, str]:
    """Return the label of each node."""
    return shorten_names(nodes, MAX_NAME_EM, SMALL_FONT_SCALE)


class TimeChart:
    """The base class of the time plots, which lays out marks for the current size of an Axes.

    `indent` is the space left of the Axes that names and the key may use, or None if the figure will make room.
    """

    labels_every_action = False
    """Whether each action has its own label, which is abbreviated if necessary."""
    has_several_services = False
    """Whether the chart is about several services, so that a verb without its target would be ambiguous."""

    def __init__(self, ax: Axes, timeline: Timeline, lang: str, indent: float | None = None) -> None:
        self.ax, self.timeline, self.lang, self.indent = ax, timeline, lang, indent
        self.palette, self.background = get_palette(ax), get_background(ax)
        self.width, self.height = (length / get_font_size() for length in get_size(ax))
        self.node_names = shorten_node_names(timeline.nodes)
        self.pale_fills = get_pale_fills(ax)
        self.brief_outage_fill = blend(ax, self.palette.error, 0.4)

    def draw(self, moments: Sequence[Sequence[Mark]]) -> list[Artist]:
        """Draw the marks of each moment."""
        transform = Affine2D().scale(1 / self.width, -1 / self.height).translate(0, 1) + self.ax.transAxes
        artists = draw_marks(self.ax, moments, transform)
        for artist in artists:
            artist.set_in_layout(isinstance(artist, Text) and artist.get_position()[0] == -NAME_GAP_EM)
        return artists

    def get_linear_scale(self) -> TimeScale:
        """Return the scale that the limits of the Axes define. It ends soon after the session, even if they do not."""
        (left, right), end = self.ax.get_xlim(), self.timeline.end
        share = max(0.05, min(1, (end - left) / (right - left) + MAX_PRESENT_EM / self.width))
        return TimeScale((left, left + share * (right - left)), (0, share * self.width), share * self.width, end, True)

    def is_crowded(self, scale: TimeScale) -> bool:
        """Return whether a long history has so many actions that it must be summarized. Zooming in shows them."""
        if not scale.is_linear or self.labels_every_action or scale.times[-1] - scale.start < _LONG_HISTORY_SECONDS:
            return False
        return (
            sum(scale.start <= action.time <= scale.times[-1] for action in self.timeline.actions)
            > _MAX_LABELED_ACTIONS
        )

    def add_bar(
        self,
        scene: Scene,
        scale: TimeScale,
        times: tuple[float, float],
        heights: tuple[float, float],
        fill: str,
        gid: str,
        zorder: float = 2,
        style: StateStyle | None = None,
        *,
        has_outline: bool = False,
    ) -> Rect | None:
        """Add the visible part of a bar, at least as a thin line, and return the space for its label.

        The bar has the shape of the `style` of a state.
        """
        if times[1] < scale.start or times[0] > scale.times[-1]:
            return None
        left, (top, bottom) = min(scale.locate(times[0]), scale.width - MIN_BAR_EM), heights
        width = max(scale.locate(times[1]) - left, MIN_BAR_EM)
        rect = Rect(left + width / 2, (top + bottom) / 2, width, bottom - top)
        box = Box(rect, fill, zorder=zorder, gid=gid)
        if style and has_outline:
            box = box._replace(outline=style.get_color(self.palette))
        scene.marks += list_state_marks(box, style) if style else [box]
        now = scale.locate(scale.end)
        if scale.is_linear and times[1] == inf and left < now < scale.width:  # See add_present.
            left, width = (left, now - left) if now - left > scale.width - now else (now, scale.width - now)
        return rect._replace(x=left + width / 2, width=width)

    def label_bar(
        self,
        scene: Scene,
        rect: Rect | None,
        texts: Iterable[str],
        color: str | None = None,
        align: str = "center",
        *,
        bold: bool = False,
        gid: str = "label",
    ) -> bool:
        """Add the first text that fits into a bar, and return whether there was one."""
        if rect is None or rect.width < 0.5:
            return False
        x = rect.x + {"left": -1, "center": 0, "right": 1}[align] * (rect.width / 2 - PADDING_EM)
        fitting = (text for text in texts if measure_label(text, bold=bold) + 1.4 * PADDING_EM <= rect.width)
        return scene.place(Label(x, rect.y, text, color, align, bold=bold, gid=gid) for text in fitting)

    # The client

    def list_strip_spans(self, client: ClientSeries, label: str) -> Iterator[Span]:
        """Yield the room for the bars of a strip, and for the `label` of the current one."""
        for start, end, _ in client.list_outages():
            seconds = end - max(start, self.timeline.start)
            yield Span(start, end, 0.5 + 0.55 * log1p(seconds) if end < inf else 0, is_outage=True)
        periods = client.status.list_periods()
        yield from (Span(start, end, 0.3) for start, end, _ in periods)
        yield Span(periods[-1].start, inf, measure_label(label) + 2 * PADDING_EM)

    def list_duration_spans(self, client: ClientSeries) -> Iterator[Span]:
        """Yield the room for the length of each finished outage."""
        finished = [outage for outage in client.list_outages() if outage.end < inf]
        for outage, following in zip_longest(finished, finished[1:]):
            width = measure_label(format_outage(outage, self.timeline.start, self.lang)) + 0.9
            if following:
                yield Span(outage.start, following.start, width)
            else:  # The reason for the current outage shares the row of the durations.
                yield Span(outage.start, inf, width + measure_label(format_reason(client.reason.current, self.lang)))

    def label_status(self, client: ClientSeries, *, is_named: bool) -> list[str]:
        """Return the labels of the current status, from long to short."""
        text = SERVICE_STATES[client.current_state].format_word(self.lang)
        if not client.status.current:
            return [text]
        service = shorten_text(format_service(client.service, self.lang), 6, SMALL_FONT_SCALE)
        labels = [f"{service}: {text}"]
        if not is_named:
            labels.append(text)
        return labels

    def add_client(
        self, scene: Scene, scale: TimeScale, client: ClientSeries, top: float, rows: int, *, is_named: bool
    ) -> None:
        """Add the strip below `rows` rows of durations. With `is_named`, its label names the service."""
        heights = top + rows * LINE_HEIGHT, top + rows * LINE_HEIGHT + STRIP_HEIGHT_EM
        name = translate("plot.client", self.lang)
        scene.marks.append(Label(-NAME_GAP_EM, sum(heights) / 2, name, align="right", gid="name"))
        current = self.add_strip(scene, scale, client, heights, rows)
        texts = self.label_status(client, is_named=is_named) + self.label_status(client, is_named=False)
        color = self.background if client.status.current == "down" else None
        self.label_bar(scene, current, texts, color, gid="status")

    def add_strip(
        self, scene: Scene, scale: TimeScale, client: ClientSeries, heights: tuple[float, float], rows: int
    ) -> Rect | None:
        """Add the bars of a strip and `rows` rows of durations. Return the space for the label of the current bar."""
        brief = self._find_brief_outages(scale, client)
        current = None
        for start, end, status in reversed(client.status.list_periods()):
            style = SERVICE_STATES[status or "none"]
            prefix = "current-" if end == inf else ""
            fill, zorder = self.pale_fills[style.tone], 2.0
            if status == "down":
                fill, zorder = (self.brief_outage_fill, 2.05) if start in brief else (self.palette.error, 2.1)
            rect = self.add_bar(scene, scale, (start, end), heights, fill, f"{prefix}client:{status}", zorder, style)
            if end == inf:
                current = rect
            elif status not in ("", "down") and not self.has_several_services:
                self.label_bar(scene, rect, [style.format_word(self.lang)], self.palette.muted)
        if rows:
            above = [heights[0] - (row + 0.5) * LINE_HEIGHT - 0.05 for row in range(rows)]
            self._label_outages(scene, scale, client, above)
        return current

    def _find_brief_outages(self, scale: TimeScale, client: ClientSeries) -> set[float]:
        """Return the starts of the outages that are drawn pale, because seconds and hours are equally thin bars."""
        if not self.is_crowded(scale):
            return set()
        periods = client.status.list_periods()
        return {start for start, end, status in periods if status == "down" and end - start < _BRIEF_OUTAGE_SECONDS}

    def _label_outages(self, scene: Scene, scale: TimeScale, client: ClientSeries, rows: Sequence[float]) -> None:
        """Write the reason for the current outage and the duration of each finished one above the strip."""
        error = self.palette.error
        outages = [each for each in client.list_outages() if each.end >= scale.start and each.start <= scale.times[-1]]
        if outages and outages[-1].end == inf:
            del outages[-1]
            reason = format_reason(client.reason.current, self.lang)
            scene.place(Label(scale.width, y, reason, error, "right", gid="reason") for y in rows if reason)
        texts = [format_outage(outage, self.timeline.start, self.lang) for outage in outages]
        numbered = list(enumerate(outages))
        if scale.is_linear:  # Not every label may fit, so the longest outages come first.
            brief = self._find_brief_outages(scale, client)
            numbered = [(index, outage) for index, outage in numbered if outage.start not in brief]
            numbered.sort(key=lambda item: item[1].end - item[1].start)
        for index, (start, end, _) in reversed(numbered):
            left, right, width = scale.locate(start), scale.locate(end), measure_label(texts[index])
            places = [(left + right - width) / 2, left, right - width]
            if self.is_crowded(scale):  # Only a centered label tells its bar from the neighbors.
                del places[1:]
            if index and not scale.is_linear:  # Leave the room that the scale has reserved for the previous label.
                reserved = scale.locate(outages[index - 1].start) + measure_label(texts[index - 1]) + 0.5
                places.sort(key=lambda x: x < reserved)
            scene.place(
                (Label(x, y, texts[index], error, "left", gid="duration") for y in rows for x in places), margin=0.25
            )

    def format_downtime(self, scale: TimeScale, client: ClientSeries) -> list[KeyEntry]:
        """Return the total downtime of the session as an entry of the key, if there was any."""
        seconds = accumulate_downtime(self.timeline, client).current
        key = "plot.downtime.open" if client.status.current == "down" else "plot.downtime"
        service = shorten_text(format_service(client.service, self.lang), 6, SMALL_FONT_SCALE)
        text = translate(key, self.lang, service=service, duration=format_duration(seconds, self.lang))
        entries = [KeyEntry(text, self.palette.error, gid="downtime")] if client.list_outages() else []
        if self._find_brief_outages(scale, client):
            entries.append(KeyEntry(translate("plot.brief_outage", self.lang), self.brief_outage_fill))
        return entries

    # The actions

    def _merge_actions(
        self, actions: Sequence[HistoryAction], changes: Sequence[float], scale: TimeScale | None = None
    ) -> list[_ActionLabel]:
        """Give one label to simultaneous actions, and to a repeated action if none of the `changes` is in between.

        On a linear `scale`, repetitions share a label if they are too close to have their own.
        """
        runs: list[list[HistoryAction]] = []
        for previous, action in pairwise([HistoryAction(-inf, ""), *actions]):
            is_same = self.label_verb(previous) == self.label_verb(action)
            if self.has_several_services or action is actions[-1]:
                is_same = is_same and previous.targets == action.targets
            if self.labels_every_action or not is_same:
                is_shared = False
            elif scale and scale.is_linear:
                distance = scale.locate(action.time) - scale.locate(previous.time)
                is_shared = distance < measure_label(self.label_verb(action)) + 2 * PADDING_EM
            else:
                is_shared = not any(previous.time <= time < action.time for time in changes)
            if is_shared or previous.time == action.time:
                runs[-1].append(action)
            else:
                runs.append([action])
        return [self._label_actions(run) for run in runs]

    def label_verb(self, action: HistoryAction) -> str:
        """Return the verb of an action, after a sign if it was not possible."""
        verb = format_action(action, self.lang)
        return f"{SKIPPED_SIGN} {verb}" if action.is_skipped else verb

    def _label_actions(self, run: Sequence[HistoryAction]) -> _ActionLabel:
        verbs = [self.label_verb(action) for action in run]
        counts = [(verb, len(list(same))) for verb, same in groupby(verbs)][-2:]
        text = translate("list.separator", self.lang).join(verb if n == 1 else f"{verb} ×{n}" for verb, n in counts)
        if run[-1].is_skipped:
            return _ActionLabel(run[-1].time, text, (translate("plot.skipped", self.lang),), is_skipped=True)
        shared = [name for name in run[-1].targets if all(name in each.targets for each in run if each.targets)]
        shared = [self.node_names.get(name, name) for name in shared]
        targets = (" ".join(shared[:count]) for count in range(len(shared), 0, -1))
        return _ActionLabel(run[-1].time, text, tuple(targets), is_skipped=False)

    def list_action_spans(
        self, actions: Sequence[HistoryAction], changes: Sequence[float], *, has_clock: bool
    ) -> Iterator[Span]:
        """Yield the room that the labels of the actions need. Only the last one needs all its targets."""
        labels = self._merge_actions(actions, changes)
        for label, end in zip(labels, [*(label.time for label in labels[1:]), inf], strict=False):
            widths = [measure_label(label.verb), has_clock * measure_label(self._format_clock(label.time))]
            targets = label.targets if end == inf else label.targets[-1:]
            limit = _MAX_LAST_TARGET_EM if end == inf else _MAX_TARGET_EM
            widths += [width for width in map(measure_label, targets) if width <= limit]
            yield Span(label.time, end, max(widths) + (_ACTION_GAP_EM if end < inf else 0.5), is_period=False)
        yield from (Span(early.time, late.time, 0.3, is_period=False) for early, late in pairwise(actions))

    def _format_clock(self, time: float) -> str:
        clock = to_local_time(self.timeline.origin + time, self.timeline.timezone)
        return f"{clock:%H:%M:%S}" if self.timeline.end < UNIT_SECONDS["days"] else f"{clock:%m-%d %H:%M}"

    def add_actions(
        self,
        scene: Scene,
        scale: TimeScale,
        actions: Sequence[HistoryAction],
        changes: Sequence[float],
        heights: tuple[float, float],
        rows: int,
    ) -> None:
        """Add a line for each action across `heights`, and `rows` rows of labels, in which later actions come first.

        On a compressed axis, the rows have the verb, the targets and the clock. On a linear axis, each label takes the
        first row that has room.
        """
        top, bottom = heights
        visible = [action for action in actions if scale.start <= action.time <= scale.times[-1]]
        ys = [bottom + 0.3 + (row + 0.5) * LINE_HEIGHT for row in range(rows)]
        if self.is_crowded(scale):
            self._summarize_actions(scene, scale, visible, bottom, ys)
            return
        ends = {round(scale.locate(action.time), 2): bottom + 0.3 for action in visible}
        if visible:
            ends |= self._add_action_labels(scene, scale, self._merge_actions(visible, changes, scale), ys)
        elif not scale.is_linear:  # Name the last action, although it lies outside the axis.
            labels = self._merge_actions(actions[-1:], changes, scale)
            self._add_action_labels(scene, scale, [label._replace(verb=f"… {label.verb}") for label in labels], ys)
        skipped = {round(scale.locate(action.time), 2) for action in visible if action.is_skipped}
        scene.marks += [
            Rule((x, top), (x, end), self.palette.border, is_dashed=x in skipped, zorder=1.8, gid="action")
            for x, end in ends.items()
        ]

    def _add_action_labels(
        self, scene: Scene, scale: TimeScale, labels: Sequence[_ActionLabel], ys: Sequence[float]
    ) -> dict[float, float]:
        """Add the labels that fit in the rows at `ys`. Return the x and lower end of each line that leads to one."""
        ends = {}
        limits = [self.width] * len(ys)  # The labels are placed from right to left. Each row is free up to its limit.
        for label in reversed(labels):
            x, is_last = scale.locate(label.time), label is labels[-1]
            verb = shorten_text(label.verb, self.width - 1, SMALL_FONT_SCALE)
            left = x + PADDING_EM
            if is_last:
                left = min(left, self.width - measure_label(verb) - 0.01)
            elif self.labels_every_action:
                verb = truncate_text(verb, limits[0] - left, SMALL_FONT_SCALE)
            texts = [verb]
            if self.has_several_services and scale.is_linear and label.targets:
                texts.insert(0, f"{verb} {label.targets[-1]}")
            free_row = _find_free_row(texts, left, limits)
            if free_row is None:
                continue
            room = limits[free_row] - left
            lines = self._list_action_lines(scale, label._replace(verb=verb), free_row, len(ys))
            gid = "last-action" if is_last else "action-label"
            for line in lines:
                if text := next((form for form in line.forms if measure_label(form) <= room), ""):
                    scene.add(Label(left, ys[line.row], text, line.color, "left", gid=gid))
            last_row = lines[-1].row
            if left > x:
                ends[round(x, 2)] = ys[last_row] + 0.4
            limits[: last_row + 1] = [min(x, left) - 0.25] * (last_row + 1)
        return ends

    def _list_action_lines(self, scale: TimeScale, label: _ActionLabel, free_row: int, rows: int) -> list[_ActionLine]:
        """Return one line in `free_row` or, on a compressed axis, a line for each of the first three rows."""
        color = self.palette.error if label.is_skipped else None
        if scale.is_linear or rows == 1:
            forms = [f"{label.verb} {text}" for text in label.targets]
            return [_ActionLine(free_row, [*forms, label.verb], color)]
        lines = [
            _ActionLine(0, [label.verb], color),
            _ActionLine(1, label.targets, color),
            _ActionLine(2, [self._format_clock(label.time)], self.palette.muted),
        ]
        return lines[:rows]

    def _summarize_actions(
        self, scene: Scene, scale: TimeScale, actions: Sequence[HistoryAction], top: float, rows: Sequence[float]
    ) -> None:
        """Add a tick for each action, and count them by verb. Lines would hide the data, and few labels would fit."""
        for x in sorted({round(scale.locate(action.time), 2) for action in actions}):
            scene.marks.append(Rule((x, top), (x, top + PADDING_EM), self.palette.border, gid="action"))
        counts = Counter(self.label_verb(action) for action in actions)
        text = translate("list.separator", self.lang).join(f"{verb} ×{count}" for verb, count in counts.most_common())
        text = truncate_text(text, self.width, SMALL_FONT_SCALE)
        for y in rows[:1]:
            scene.add(Label(0, y, text, align="left", gid="action-label"))

    def _label_wait(self, wait: WaitInterval) -> tuple[str, str]:
        return translate("plot.wait", self.lang), format_duration(wait.end - wait.start, self.lang)

    def list_wait_spans(self, waits: Sequence[WaitInterval], action_spans: Sequence[Span]) -> Iterator[Span]:
        """Yield the room for the label of each wait, which follows that of the previous action."""
        for wait in waits:
            width = max(map(measure_label, self._label_wait(wait))) + 2 * PADDING_EM
            yield Span(wait.start, wait.end, width, is_period=False)
            for span in action_spans:
                if span.start <= wait.start < span.end:
                    yield span._replace(end=wait.end, width=span.width + width)

    def add_waits(self, scene: Scene, scale: TimeScale, waits: Sequence[WaitInterval], top: float, rows: int) -> None:
        """Underline the periods in which the user waited, if the rows of the actions have room for a label."""
        ys = [top + 0.3 + (row + 0.5) * LINE_HEIGHT for row in range(rows)]
        for wait in waits:
            left, right = scale.locate(wait.start), scale.locate(wait.end)
            verb, duration = self._label_wait(wait)
            layouts = [{y: f"{verb} {duration}"} for y in ys]
            if rows > 1:
                layouts.insert(1, {ys[0]: verb, ys[1]: duration})
            for layout in layouts:
                style = Label(right - PADDING_EM, 0, "", self.palette.accent, "right", gid="wait")
                labels = [style._replace(y=y, text=text) for y, text in layout.items()]
                if all(label.rect.width < right - left and scene.is_free(label, margin=0.2) for label in labels):
                    for label in labels:
                        scene.add(label)
                    scene.marks.append(Rule((left, top + 0.2), (right, top + 0.2), self.palette.accent, gid="wait"))
                    break

    def add_present(self, scene: Scene, scale: TimeScale, heights: tuple[float, float]) -> None:
        """End a linear axis at the current time, and label the margin that shows the current state."""
        if not scale.is_linear:
            return
        self.ax.spines["bottom"].set_bounds(scale.start, max(scale.start, min(scale.end, scale.times[-1])))
        if scale.start < scale.end < scale.times[-1]:
            x, (top, bottom), text = scale.locate(scale.end), heights, translate("diagram.step.now", self.lang)
            scene.marks.append(Rule((x, top), (x, bottom), self.background, 0.15, zorder=2.4, gid="now"))
            if scale.width - x > 4:
                scene.marks.append(Label(0.4 * x + 0.6 * scale.width, self.height + 0.4, text, gid="now"))

    # The key

    def wrap_key(self, entries: Sequence[KeyEntry]) -> list[list[KeyEntry]]:
        """Divide the entries of the key into rows."""
        rows: list[list[KeyEntry]] = []
        width = self.width + (self.indent or 0)
        for entry in entries:
            entry = entry._replace(text=shorten_text(entry.text, width - 2 * bool(entry.swatch), SMALL_FONT_SCALE))
            if not rows or sum(other.width + 0.8 for other in rows[-1]) + entry.width > width:
                rows.append([])
            rows[-1].append(entry)
        return rows

    def add_key(self, scene: Scene, rows: Sequence[Sequence[KeyEntry]], top: float) -> None:
        """Add rows of the key."""
        for index, row in enumerate(rows):
            x, y = -(self.indent or 0), top + (index + 0.5) * LINE_HEIGHT
            for entry in row:
                if entry.swatch == "dashed":
                    scene.marks.append(Rule((x, y), (x + _SWATCH_EM, y), self.palette.error, is_dashed=True, gid="key"))
                elif entry.swatch:
                    scene.marks.append(Box(Rect(x + _SWATCH_EM / 2, y, _SWATCH_EM, 0.75), entry.swatch, gid="key"))
                x += entry.width
                color = entry.color or self.palette.muted
                scene.add(Label(x - measure_label(entry.text), y, entry.text, color, "left", gid=entry.gid))
                x += 0.8


def _find_free_row(texts: Sequence[str], left: float, limits: Sequence[float]) -> int | None:
    """Return the first row with room between `left` and its limit for the first of the texts that fits anywhere."""
    for text in texts:
        for row, limit in enumerate(limits):
            if left + measure_label(text) <= limit:
                return row
    return None


def set_time_axis(ax: Axes, timeline: Timeline, lang: str, margin: float) -> None:
    """Set up an x axis whose data is in seconds. The `margin` after the current time shows that time, without ticks."""
    width = get_size(ax)[0] / get_font_size()
    used = max(0.5, 1 - margin / width)
    left = timeline.start - _LEAD_IN_FRACTION * max(timeline.end - timeline.start, _MIN_SECONDS)
    limits = left, left + (timeline.end - left) / used, *(() if ax.get_autoscalex_on() else ax.get_xlim())
    ax.set_xlim(min(limits), max(limits))  # The axis may be shared.
    label_width = measure_text("000 min0", get_font_size(mpl.rcParams["xtick.labelsize"]) / get_font_size())
    ax.xaxis.set_major_locator(_SessionLocator(timeline.end, max(2, min(8, int(width / label_width)))))

    def format_tick(seconds: float, _: object) -> str:
        # Each tick names its unit, because zooming or sharing the axis can change it.
        start, end = sorted(ax.get_xlim())
        unit = choose_time_unit(end - start)
        return translate(f"duration.{unit}", lang, number=f"{seconds / UNIT_SECONDS[unit]:.10g}")

    ax.xaxis.set_major_formatter(format_tick)
    select_fonts(ax.get_xticklabels())
    ax.set_xlabel(translate("plot.time", lang))
    ax.set_yticks([])
    ax.spines[["top", "right", "left"]].set_visible(False)
    ax.spines["bottom"].set_in_layout(False)  # Its bounds follow new limits only when it is drawn.


class _SessionLocator(MaxNLocator):
    """A locator that has ticks at round numbers of a suitable unit, between the start and the end of a session."""

    def __init__(self, end: float, bins: int) -> None:
        super().__init__(bins, steps=[1, 2, 5, 10])
        self._end = end

    def tick_values(self, vmin: float, vmax: float) -> list[float]:
        seconds = UNIT_SECONDS[choose_time_unit(abs(vmax - vmin))]
        times = (seconds * value for value in super().tick_values(vmin / seconds, vmax / seconds))
        return [time for time in times if 0 <= time <= self._end]


class ChartUpdater(Artist):
    """An invisible artist that lays out a chart again when the size or the limits of its Axes have changed."""

    zorder = -1

    def __init__(self, ax: Axes, draw_chart: Callable[[], list[Artist]]) -> None:
        super().__init__()
        self.set(in_layout=False, gid="chart-updater")
        self._ax, self._draw_chart = ax, draw_chart
        self._style = {name: value for name, value in dict.items(mpl.rcParams) if name.startswith(("font.", "text."))}
        self._geometry, self._artists = self._get_geometry(), draw_chart()

    def _get_geometry(self) -> tuple[float, ...]:
        return *(round(length, 1) for length in get_size(self._ax)), *self._ax.get_xlim()

    def draw(self, renderer: RendererBase) -> None:
        """Replace the chart's artists if necessary. The Axes has already listed the old ones, so draw the new ones."""
        if self._geometry == self._get_geometry():
            return
        for artist in self._artists:
            artist.set_visible(False)
            if artist.axes is not None:
                artist.remove()
        with mpl.rc_context(self._style):
            self._geometry, self._artists = self._get_geometry(), self._draw_chart()
        select_fonts(artist for artist in self._artists if isinstance(artist, Text))
        for artist in sorted(self._artists, key=lambda artist: artist.zorder):
            artist.draw(renderer)
