"""What the time plots share: the bars, the strip for the client, the actions, and the key.

Lengths are multiples of the font size, and y points down. The names of the rows stand left of the Axes.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby, pairwise, zip_longest
from math import inf, log1p
from typing import Final, NamedTuple

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.text import Text
from matplotlib.transforms import Affine2D

from hasim.core.errors import check_name
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.display import UNIT_SECONDS, format_duration
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    clamp,
    get_background,
    get_pale_fills,
    get_palette,
    get_size_in_ems,
    measure_text,
    shorten_names,
    shorten_text,
    truncate_text,
)
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Rect, Rule, Scene, draw_marks, list_state_marks
from hasim.plotting._time_scale import Span, TimeScale
from hasim.replay.history.actions import HistoryAction, WaitInterval
from hasim.replay.history.timeline import Timeline
from hasim.replay.log.verbs import format_verb
from hasim.replay.replay import Replay
from hasim.simulator.linux.time_formats import to_local_time
from hasim.views.labels import join_with_commas
from hasim.views.states import SERVICE_STATES, StateStyle
from hasim.views.timeline_blocks import accumulate_downtime
from hasim.views.timeline_series import (
    ClientSeries,
    Period,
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
_KEY_GAP_EM: Final = 0.8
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

    def choose_form(self, width: float) -> str:
        """Return the longest form that fits into `width`, or ""."""
        return next((form for form in self.forms if measure_label(form) <= width), "")


def resolve_source(source: Replay | Timeline, lang: str | None) -> tuple[Timeline, str]:
    """Return the timeline to plot and the language of its labels."""
    check_name("language", lang or "en", LANGUAGES, "en")  # Fail before a figure is created.
    if isinstance(source, Timeline):
        return source, lang or "en"
    return source.replay.timeline(), lang or source.lang


def locate_action_rows(top: float, count: int) -> list[float]:
    """Return the y coordinate of the center of each row of action labels below `top`."""
    return [top + 0.3 + (row + 0.5) * LINE_HEIGHT for row in range(count)]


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
        self.ax = ax
        self.timeline = timeline
        self.lang = lang
        self.indent = indent or 0
        self.palette = get_palette(ax)
        self.background = get_background(ax)
        self.width, self.height = get_size_in_ems(ax)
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
        """Return the linear map from seconds to ems for the current x limits of the Axes."""
        left, right = self.ax.get_xlim()
        end = self.timeline.end
        # The limits may reach far past the session. Use at most MAX_PRESENT_EM of the width after its end.
        session_share = (end - left) / (right - left)
        used_share = clamp(session_share + MAX_PRESENT_EM / self.width, 0.05, 1)
        last_time = left + used_share * (right - left)
        width = used_share * self.width
        return TimeScale(times=(left, last_time), positions=(0, width), width=width, end=end, is_linear=True)

    def is_crowded(self, scale: TimeScale) -> bool:
        """Return whether a long history has so many actions that it must be summarized. Zooming in shows them."""
        start = scale.start
        end = scale.last_time
        is_short = end - start < _LONG_HISTORY_SECONDS
        if not scale.is_linear or self.labels_every_action or is_short:
            return False
        visible_count = sum(start <= action.time <= end for action in self.timeline.actions)
        return visible_count > _MAX_LABELED_ACTIONS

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

        `style` gives the bar the line style and the hatch of a state. The result is None if the bar is not visible.
        """
        start, end = times
        top, bottom = heights
        if not scale.overlaps(start, end):
            return None
        left = min(scale.locate(start), scale.width - MIN_BAR_EM)
        width = max(scale.locate(end) - left, MIN_BAR_EM)
        rect = Rect(left + width / 2, (top + bottom) / 2, width, bottom - top)
        box = Box(rect, fill, zorder=zorder, gid=gid)
        if style and has_outline:
            box = box._replace(outline=style.get_color(self.palette))
        scene.marks += list_state_marks(box, style) if style else [box]

        # On a linear axis, a line at the present divides a bar that has not ended. The label gets the wider part.
        now_x = scale.locate(scale.end)
        if scale.is_linear and end == inf and left < now_x < scale.width:
            width = now_x - left
            margin_width = scale.width - now_x
            if margin_width >= width:
                left = now_x
                width = margin_width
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
        direction = {"left": -1, "center": 0, "right": 1}[align]
        x = rect.x + direction * (rect.width / 2 - PADDING_EM)
        fitting = (text for text in texts if measure_label(text, bold=bold) + 1.4 * PADDING_EM <= rect.width)
        return scene.place(Label(x, rect.y, text, color, align, bold=bold, gid=gid) for text in fitting)

    # The client

    def list_strip_spans(self, client: ClientSeries, label: str) -> Iterator[Span]:
        """Yield the minimum widths in ems of the bars that show a service's status. The last bar must fit `label`."""
        for start, end, _ in client.list_outages():
            seconds = end - max(start, self.timeline.start)
            width = 0.5 + 0.55 * log1p(seconds) if end < inf else 0  # A longer outage gets a somewhat wider bar.
            yield Span(start, end, width, is_outage=True)
        # Even the shortest period stays visible. The current one ends at inf.
        periods = client.status.list_periods()
        for period in periods:
            yield Span(period.start, period.end, 0.3)
        yield Span(periods[-1].start, inf, measure_label(label) + 2 * PADDING_EM)

    def list_duration_spans(self, client: ClientSeries) -> Iterator[Span]:
        """Yield the width that the duration of each finished outage needs before the next one begins."""
        finished = [outage for outage in client.list_outages() if outage.end < inf]
        for outage, following in zip_longest(finished, finished[1:]):
            width = measure_label(format_outage(outage, self.timeline.start, self.lang)) + 0.9
            if following:
                yield Span(outage.start, following.start, width)
            else:  # The reason for the current outage shares the row of the durations.
                yield Span(outage.start, inf, width + measure_label(format_reason(client.reason.current, self.lang)))

    def label_status(self, client: ClientSeries, *, is_named: bool) -> list[str]:
        """Return the labels of the current status, from long to short.

        With `is_named`, the short form without the name of the service is left out.
        """
        text = SERVICE_STATES[client.current_state].format_word(self.lang)
        if not client.status.current:  # No service is offered.
            return [text]
        labels = [f"{self._label_service(client)}: {text}"]
        if not is_named:
            labels.append(text)
        return labels

    def _label_service(self, client: ClientSeries) -> str:
        return shorten_text(format_service(client.service, self.lang), 6, SMALL_FONT_SCALE)

    def add_client(
        self, scene: Scene, scale: TimeScale, client: ClientSeries, top: float, rows: int, *, is_named: bool
    ) -> None:
        """Add the "Client" strip, which shows when the service was up, below `rows` rows for the outage durations.

        With `is_named`, the label of the current status names the service if there is room.
        """
        strip_top = top + rows * LINE_HEIGHT
        heights = (strip_top, strip_top + STRIP_HEIGHT_EM)
        name = translate("plot.client", self.lang)
        scene.marks.append(Label(-NAME_GAP_EM, sum(heights) / 2, name, align="right", gid="name"))
        current = self.add_strip(scene, scale, client, heights, rows)
        texts = self.label_status(client, is_named=is_named) + self.label_status(client, is_named=False)
        color = self.background if client.status.current == "down" else None
        self.label_bar(scene, current, texts, color, gid="status")

    def add_strip(
        self, scene: Scene, scale: TimeScale, client: ClientSeries, heights: tuple[float, float], rows: int
    ) -> Rect | None:
        """Add a bar for each period of a service's status, and `rows` rows of outage durations above the bars.

        Return the space for the label of the current bar. The status is "" while the service is not offered.
        """
        brief_starts = self._find_brief_outages(scale, client)
        current_rect = None
        for start, end, status in reversed(client.status.list_periods()):
            style = SERVICE_STATES[status or "none"]
            # Thin bars can overlap, so the more serious ones are on top.
            if status != "down":
                fill, zorder = self.pale_fills[style.tone], 2.0
            elif start in brief_starts:
                fill, zorder = self.brief_outage_fill, 2.05
            else:
                fill, zorder = self.palette.error, 2.1
            is_current = end == inf
            prefix = "current-" if is_current else ""
            rect = self.add_bar(scene, scale, (start, end), heights, fill, f"{prefix}client:{status}", zorder, style)
            if is_current:
                current_rect = rect
            elif status not in ("", "down") and not self.has_several_services:
                self.label_bar(scene, rect, [style.format_word(self.lang)], self.palette.muted)
        if rows:
            top, _ = heights
            row_ys = [top - (row + 0.5) * LINE_HEIGHT - 0.05 for row in range(rows)]
            self._label_outages(scene, scale, client, row_ys)
        return current_rect

    def _find_brief_outages(self, scale: TimeScale, client: ClientSeries) -> set[float]:
        """Return the starts of the outages that are drawn pale, because seconds and hours are equally thin bars."""
        if not self.is_crowded(scale):
            return set()
        return {start for start, end, _ in client.list_outages() if end - start < _BRIEF_OUTAGE_SECONDS}

    def _label_outages(self, scene: Scene, scale: TimeScale, client: ClientSeries, row_ys: Sequence[float]) -> None:
        """Write the reason for the current outage and the duration of each finished one above the strip."""
        color = self.palette.error
        outages = [outage for outage in client.list_outages() if scale.overlaps(outage.start, outage.end)]
        if outages and outages[-1].end == inf:  # The current outage has no duration yet.
            del outages[-1]
            reason = format_reason(client.reason.current, self.lang)
            if reason:
                scene.place(Label(scale.width, y, reason, color, "right", gid="reason") for y in row_ys)

        # Not every label may fit, so the latest outages come first or, on a linear axis, the longest.
        if scale.is_linear:
            brief_starts = self._find_brief_outages(scale, client)
            outages = [outage for outage in outages if outage.start not in brief_starts]
            outages.sort(key=lambda outage: outage.end - outage.start)
        texts = [format_outage(outage, self.timeline.start, self.lang) for outage in outages]
        for index in reversed(range(len(outages))):
            candidate_xs = self._list_duration_places(scale, outages[index], texts[index])
            if index and not scale.is_linear:  # Leave the room that the scale has reserved for the previous label.
                reserved_until = scale.locate(outages[index - 1].start) + measure_label(texts[index - 1]) + 0.5
                candidate_xs.sort(key=lambda x: x < reserved_until)  # Places that intrude are tried last.
            candidates = (
                Label(x, y, texts[index], color, "left", gid="duration") for y in row_ys for x in candidate_xs
            )
            scene.place(candidates, margin=0.25)

    def _list_duration_places(self, scale: TimeScale, outage: Period[str], text: str) -> list[float]:
        """Return where the label of an outage may begin: centered on its bar, or aligned with either end."""
        left = scale.locate(outage.start)
        right = scale.locate(outage.end)
        width = measure_label(text)
        centered = (left + right - width) / 2
        if self.is_crowded(scale):  # Only a centered label tells its bar from the neighbors.
            return [centered]
        return [centered, left, right - width]

    def format_downtime(self, scale: TimeScale, client: ClientSeries) -> list[KeyEntry]:
        """Return the total downtime of the session as an entry of the key, if there was any."""
        seconds = accumulate_downtime(self.timeline, client).current
        key = "plot.downtime.open" if client.status.current == "down" else "plot.downtime"
        service = self._label_service(client)
        text = translate(key, self.lang, service=service, duration=format_duration(seconds, self.lang))
        entries = [KeyEntry(text, self.palette.error, gid="downtime")] if client.list_outages() else []
        if self._find_brief_outages(scale, client):
            entries.append(KeyEntry(translate("plot.brief_outage", self.lang), self.brief_outage_fill))
        return entries

    # The actions

    def _merge_actions(
        self, actions: Sequence[HistoryAction], changes: Sequence[float], scale: TimeScale | None = None
    ) -> list[_ActionLabel]:
        """Return the labels of the actions, of which simultaneous and repeated ones share one.

        Repetitions are merged if none of the `changes`, the times at which the cluster changed, lies between them.
        On a linear `scale`, they are merged if they are too close to have their own labels.
        """
        runs: list[list[HistoryAction]] = []
        placeholder = HistoryAction(-inf, "")  # It precedes the first action, which therefore starts a run.
        for previous, action in pairwise([placeholder, *actions]):
            is_repetition = self.label_verb(previous) == self.label_verb(action)
            if self.has_several_services or action is actions[-1]:  # These labels must name their targets.
                is_repetition = is_repetition and previous.targets == action.targets
            if self.labels_every_action or not is_repetition:
                shares_label = False
            elif scale and scale.is_linear:
                distance = scale.locate(action.time) - scale.locate(previous.time)
                shares_label = distance < measure_label(self.label_verb(action)) + 2 * PADDING_EM
            else:
                shares_label = not any(previous.time <= time < action.time for time in changes)
            if shares_label or previous.time == action.time:
                runs[-1].append(action)
            else:
                runs.append([action])
        return [self._label_actions(run) for run in runs]

    def label_verb(self, action: HistoryAction) -> str:
        """Return the verb of an action, after a sign if it was not possible."""
        verb = format_verb(action.verb, self.lang)
        return f"{SKIPPED_SIGN} {verb}" if action.is_skipped else verb

    def _label_actions(self, run: Sequence[HistoryAction]) -> _ActionLabel:
        """Return one label for consecutive actions, with their last two verbs and the targets that they share."""
        verbs = []
        for verb, repetitions in groupby(run, key=self.label_verb):
            count = len(list(repetitions))
            verbs.append(verb if count == 1 else f"{verb} ×{count}")
        text = join_with_commas(verbs[-2:], self.lang)
        last = run[-1]
        if last.is_skipped:
            return _ActionLabel(last.time, text, (translate("plot.skipped", self.lang),), is_skipped=True)

        shared_targets = []
        for name in last.targets:
            if all(name in action.targets for action in run if action.targets):
                shared_targets.append(self.node_names.get(name, name))
        # Each shorter form drops one more target from the end.
        forms = [" ".join(shared_targets[:length]) for length in range(len(shared_targets), 0, -1)]
        return _ActionLabel(last.time, text, tuple(forms), is_skipped=False)

    def list_action_spans(
        self, actions: Sequence[HistoryAction], changes: Sequence[float], *, has_clock: bool
    ) -> Iterator[Span]:
        """Yield the width that each action's label needs before the next. Only the last needs all its targets."""
        labels = self._merge_actions(actions, changes)
        for label, following in zip_longest(labels, labels[1:]):
            if following:
                end = following.time
                targets = label.targets[-1:]  # Only the shortest form.
                max_target_width = _MAX_TARGET_EM
                gap = _ACTION_GAP_EM
            else:
                end = inf
                targets = label.targets
                max_target_width = _MAX_LAST_TARGET_EM
                gap = 0.5
            widths = [measure_label(label.verb)]
            widths += [width for width in map(measure_label, targets) if width <= max_target_width]
            if has_clock:
                widths.append(measure_label(self._format_clock(label.time)))
            yield Span(label.time, end, max(widths) + gap, is_period=False)
        for early, late in pairwise(actions):  # Keep the lines of actions that share a label apart.
            yield Span(early.time, late.time, 0.3, is_period=False)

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
        visible = [action for action in actions if scale.shows(action.time)]
        row_ys = locate_action_rows(bottom, rows)
        if self.is_crowded(scale):
            self._summarize_actions(scene, scale, visible, bottom, row_ys)
            return

        # The lower end of each line by its x. A line that leads to a label is longer.
        line_ends = {scale.locate_rounded(action.time): bottom + 0.3 for action in visible}
        if visible:
            labels = self._merge_actions(visible, changes, scale)
            line_ends |= self._add_action_labels(scene, scale, labels, row_ys)
        elif not scale.is_linear:  # Name the last action, although it lies outside the axis.
            labels = self._merge_actions(actions[-1:], changes, scale)
            labels = [label._replace(verb=f"… {label.verb}") for label in labels]
            self._add_action_labels(scene, scale, labels, row_ys)

        skipped_xs = {scale.locate_rounded(action.time) for action in visible if action.is_skipped}
        for x, end in line_ends.items():
            line = Rule((x, top), (x, end), self.palette.border, is_dashed=x in skipped_xs, zorder=1.8, gid="action")
            scene.marks.append(line)

    def _add_action_labels(
        self, scene: Scene, scale: TimeScale, labels: Sequence[_ActionLabel], row_ys: Sequence[float]
    ) -> dict[float, float]:
        """Add the labels that fit, from right to left. Return the lower end of the line to each one, by its x."""
        line_ends = {}
        free_until = [self.width] * len(row_ys)  # Each row is free from the left edge up to this x.
        for label in reversed(labels):
            is_last = label is labels[-1]
            line_x = scale.locate(label.time)
            left = line_x + PADDING_EM
            verb = shorten_text(label.verb, self.width - 1, SMALL_FONT_SCALE)
            if is_last:  # It moves left until it fits.
                left = min(left, self.width - measure_label(verb) - 0.01)
            elif self.labels_every_action:
                verb = truncate_text(verb, free_until[0] - left, SMALL_FONT_SCALE)
            label = label._replace(verb=verb)

            free_row = self._find_free_row(scale, label, left, free_until)
            if free_row is None:
                continue
            room = free_until[free_row] - left
            lines = self._list_action_lines(scale, label, free_row, len(row_ys))
            gid = "last-action" if is_last else "action-label"
            for line in lines:
                text = line.choose_form(room)
                if text:
                    scene.add(Label(left, row_ys[line.row], text, line.color, "left", gid=gid))

            # The label and its line now block all rows down to its last one.
            last_row = lines[-1].row
            for row in range(last_row + 1):
                free_until[row] = min(line_x, left) - 0.25
            if left > line_x:  # Otherwise, the line would strike through the text.
                line_ends[round(line_x, 2)] = row_ys[last_row] + 0.4
        return line_ends

    def _find_free_row(
        self, scale: TimeScale, label: _ActionLabel, left: float, free_until: Sequence[float]
    ) -> int | None:
        """Return the first row with room for a label that begins at `left`, or None if there is none."""
        texts = [label.verb]
        if self.has_several_services and scale.is_linear and label.targets:  # Prefer a row that also fits the target.
            texts.insert(0, f"{label.verb} {label.targets[-1]}")
        for text in texts:
            for row, limit in enumerate(free_until):
                if left + measure_label(text) <= limit:
                    return row
        return None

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
        self, scene: Scene, scale: TimeScale, actions: Sequence[HistoryAction], top: float, row_ys: Sequence[float]
    ) -> None:
        """Add a tick for each action, and count them by verb. Lines would hide the data, and few labels would fit."""
        for x in sorted({scale.locate_rounded(action.time) for action in actions}):
            scene.marks.append(Rule((x, top), (x, top + PADDING_EM), self.palette.border, gid="action"))
        counts = Counter(self.label_verb(action) for action in actions)
        text = join_with_commas((f"{verb} ×{count}" for verb, count in counts.most_common()), self.lang)
        text = truncate_text(text, self.width, SMALL_FONT_SCALE)
        if row_ys:
            scene.add(Label(0, row_ys[0], text, align="left", gid="action-label"))

    def _label_wait(self, wait: WaitInterval) -> tuple[str, str]:
        return translate("plot.wait", self.lang), format_duration(wait.end - wait.start, self.lang)

    def list_wait_spans(self, waits: Sequence[WaitInterval], action_spans: Sequence[Span]) -> Iterator[Span]:
        """Yield the width that each wait's label needs, alone and together with that of the action before it."""
        for wait in waits:
            width = max(map(measure_label, self._label_wait(wait))) + 2 * PADDING_EM
            yield Span(wait.start, wait.end, width, is_period=False)
            # The label of the preceding action shares the row, so both must fit before the wait ends.
            for span in action_spans:
                if span.start <= wait.start < span.end:
                    yield span._replace(end=wait.end, width=span.width + width)

    def add_waits(self, scene: Scene, scale: TimeScale, waits: Sequence[WaitInterval], top: float, rows: int) -> None:
        """Underline the periods in which the user waited, if the rows of the actions have room for a label."""
        row_ys = locate_action_rows(top, rows)
        for wait in waits:
            left = scale.locate(wait.start)
            right = scale.locate(wait.end)
            for labels in self._list_wait_layouts(wait, right, row_ys):
                fits = all(label.rect.width < right - left and scene.is_free(label, margin=0.2) for label in labels)
                if fits:
                    for label in labels:
                        scene.add(label)
                    scene.marks.append(Rule((left, top + 0.2), (right, top + 0.2), self.palette.accent, gid="wait"))
                    break

    def _list_wait_layouts(self, wait: WaitInterval, right: float, row_ys: Sequence[float]) -> list[list[Label]]:
        """Return the ways to label a wait, from the best: in the first row, split over two rows, or in a lower row."""

        def create_label(text: str, y: float) -> Label:
            return Label(right - PADDING_EM, y, text, self.palette.accent, "right", gid="wait")

        verb, duration = self._label_wait(wait)
        layouts = [[create_label(f"{verb} {duration}", y)] for y in row_ys]
        if len(row_ys) > 1:
            layouts.insert(1, [create_label(verb, row_ys[0]), create_label(duration, row_ys[1])])
        return layouts

    def add_present(self, scene: Scene, scale: TimeScale, heights: tuple[float, float]) -> None:
        """End a linear axis at the current time, and label the margin that shows the current state."""
        if not scale.is_linear:
            return
        self.ax.spines["bottom"].set_bounds(scale.start, clamp(scale.end, scale.start, scale.last_time))
        is_present_visible = scale.start < scale.end < scale.last_time
        if not is_present_visible:
            return
        x = scale.locate(scale.end)
        top, bottom = heights
        # A line in the background color cuts a gap into the bars at the present.
        scene.marks.append(Rule((x, top), (x, bottom), self.background, width=0.15, zorder=2.4, gid="now"))
        margin_width = scale.width - x
        if margin_width > 4:
            label_x = 0.4 * x + 0.6 * scale.width  # A little right of the middle of the margin.
            scene.marks.append(Label(label_x, self.height + 0.4, translate("diagram.step.now", self.lang), gid="now"))

    # The key

    def wrap_key(self, entries: Sequence[KeyEntry]) -> list[list[KeyEntry]]:
        """Divide the entries of the legend into rows, shortening any entry that is wider than a row."""
        rows: list[list[KeyEntry]] = []
        row_width = self.width + self.indent
        for entry in entries:
            max_text_width = row_width - 2 if entry.swatch else row_width
            entry = entry._replace(text=shorten_text(entry.text, max_text_width, SMALL_FONT_SCALE))
            fits_in_last_row = rows and sum(other.width + _KEY_GAP_EM for other in rows[-1]) + entry.width <= row_width
            if not fits_in_last_row:
                rows.append([])
            rows[-1].append(entry)
        return rows

    def add_key(self, scene: Scene, rows: Sequence[Sequence[KeyEntry]], top: float) -> None:
        """Add the swatch and the text of each entry of the key, in rows below `top`."""
        for index, row in enumerate(rows):
            x = -self.indent
            y = top + (index + 0.5) * LINE_HEIGHT
            for entry in row:
                if entry.swatch == "dashed":
                    scene.marks.append(Rule((x, y), (x + _SWATCH_EM, y), self.palette.error, is_dashed=True, gid="key"))
                elif entry.swatch:
                    scene.marks.append(Box(Rect(x + _SWATCH_EM / 2, y, _SWATCH_EM, 0.75), entry.swatch, gid="key"))
                x += entry.width
                color = entry.color or self.palette.muted
                scene.add(Label(x - measure_label(entry.text), y, entry.text, color, "left", gid=entry.gid))
                x += _KEY_GAP_EM
