"""The fail count timeline: a whole session by step or by time, or pages of steps on the Board."""

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from itertools import count
from math import inf
from typing import Final, NamedTuple

import matplotlib as mpl
from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.text import Text

from hasim.core.errors import check_name
from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    check_axes,
    clamp,
    create_axes,
    finish_axes,
    get_font_size,
    get_size_in_ems,
    measure_text,
    select_fonts,
)
from hasim.plotting._block_chart import BlockChart, Key, fit_charts, measure_full_column, measure_height, measure_margin
from hasim.plotting._column_labels import count_fitting, format_columns, has_room
from hasim.plotting._marks import LINE_HEIGHT, Mark, Scene, format_gid
from hasim.plotting._page_details import describe_page
from hasim.plotting._row_names import RowNames, measure_names
from hasim.plotting._time_axis import ChartUpdater, set_column_limits, set_time_axis
from hasim.plotting._time_chart import PADDING_EM, KeyEntry, resolve_source
from hasim.plotting.timeline_page import TimelinePage
from hasim.replay.history.timeline import Timeline
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.replay.replay import Replay
from hasim.views.alt_text import describe_failcounts
from hasim.views.cluster import ClusterView
from hasim.views.timeline_blocks import ServiceBlock, build_blocks, build_board_blocks, list_board_steps, locate_moments
from hasim.views.timeline_columns import merge_repeats
from hasim.views.timeline_labels import ColumnLabel, LabelContext, label_columns
from hasim.views.timeline_series import Moment

MAX_PAGE_STEPS: Final = 20
MAX_KEY_LINES: Final = 3
_MIN_PAGE_STEPS: Final = 3
_LEAST_LEAD_COLUMNS: Final = 0.5
"""The width of the state before the first step of a crowded page."""
_MAX_DEFAULT_STEPS: Final = 40
"""A longer history gets a time axis by default."""
_MAX_WIDTH_EM, _TIME_WIDTH_EM = 400, 38
_TITLE_EM, _TITLE_SLACK_EM, _TITLE_GAP_EM, _KEY_BASELINE_EM = 2.6, 1, 1.2, 0.9
_OUTER_SHARE: Final = 0.2
"""The room around a subplot that a layout engine can give to the names, as a part of its width."""
_MILLISECOND: Final = 0.001


class Layout(NamedTuple):
    """What the timeline of a whole session shows, and the room that it needs in ems.

    `steps` is None on a time axis. `indent` is the width of the names, and `footer` the height of the tick labels.
    """

    blocks: tuple[ServiceBlock, ...]
    steps: list[TimelineStep] | None
    labels: list[ColumnLabel]
    indent: float
    width: float
    height: float
    footer: float


def plan_layout(
    timeline: Timeline, lang: str, resources: Sequence[str] | None = None, x: str | None = None, width: float = inf
) -> Layout:
    """Return the layout in which every column has its words.

    `x` is "step", "time", or None to choose. The names leave room for the columns in a total `width`.
    """
    check_name("axis", x or "step", ("step", "time"), lang)
    blocks = build_blocks(timeline, resources)
    (steps,) = merge_repeats(timeline.steps)
    indent = measure_names(timeline.nodes, blocks, lang, width)
    height = measure_height(blocks, RowNames(timeline.nodes, blocks, lang, indent))
    subject = _name_subject(blocks)
    least_width = max(_TIME_WIDTH_EM, _measure_title(_list_titles(subject, lang)[0]) + _TITLE_SLACK_EM)
    if x == "time" or (x is None and len(steps) > _MAX_DEFAULT_STEPS):
        return Layout(blocks, None, [], indent, least_width, height + 2 * LINE_HEIGHT, footer=3.4)
    labels = label_columns(steps, lang, LabelContext(blocks, timeline.resources, subject))
    column = measure_full_column(labels)
    needed = (len(steps) + 1) * column + measure_margin(blocks, lang)
    # In a given width, the columns may be narrower than planned.
    line_count = max((len(each.lines) for each in format_columns(labels, column)), default=0) if width == inf else 2
    return Layout(
        blocks, steps, labels, indent, clamp(needed, least_width, _MAX_WIDTH_EM), height, 1.25 * line_count + 0.8
    )


def suggest_size(source: Replay | Timeline, lang: str = "en", layout: Layout | None = None) -> tuple[float, float]:
    """Return a figure size in inches that fits `layout`, or else the default one."""
    layout = layout or plan_layout(resolve_source(source, None)[0], lang)
    em_inches = get_font_size() / 72
    return (layout.indent + layout.width + 1.5) * em_inches, (_TITLE_EM + layout.height + layout.footer) * em_inches


def plot_failcounts(
    source: Replay | Timeline,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    resources: Sequence[str] | None = None,
    x: str | None = None,
    layout: Layout | None = None,
) -> Axes:
    """Plot a whole session. See `PlotAccessor.failcounts`. With a `layout`, its indent is free left of the Axes."""
    timeline, lang = resolve_source(source, lang)
    indent = layout.indent if layout else 0
    width = inf if ax is None else get_size_in_ems(check_axes(ax))[0]
    layout = layout or plan_layout(timeline, lang, resources, x, width)
    blocks, steps = layout.blocks, layout.steps
    axes = create_axes(suggest_size(timeline, lang, layout)) if ax is None else ax
    # The layout engine has not yet widened the Axes of a new figure, or made room for the names beside a given one.
    if ax is None:
        width = layout.width
    elif not indent:
        width -= max(0, layout.indent - _OUTER_SHARE * width)
    title, has_title = _choose_title(blocks, lang, width + _get_title_indent(indent))
    names = RowNames(timeline.nodes, blocks, lang, layout.indent, has_title=has_title)
    labels = layout.labels
    margin = measure_margin(blocks, lang)
    end = inf
    if steps is None:
        end = set_time_axis(axes, timeline, lang, margin)
    else:
        _set_step_axis(axes, labels, width, margin)

    def draw_chart() -> list[Artist]:
        chart = BlockChart(axes, timeline, lang, blocks, steps, labels, names, end=end, indent=indent)
        chart.has_counts = True  # Show the fail counts even if all are zero, because they are the subject of this plot.
        if steps is None:
            return chart.draw([_list_time_marks(chart, legend=legend)])
        earlier = [step for number, step in enumerate(steps, 1) if number < chart.scale.left]
        key = fit_charts([chart], count_hidden_steps(earlier, "earlier", lang), chart.height, legend=legend).rows
        return chart.draw([chart.list_key_marks(key, top=0) + chart.list_marks() + chart.list_column_marks()])

    axes.add_artist(ChartUpdater(axes, draw_chart))
    _place_title(axes, title, indent)
    return finish_axes(axes, title, describe_failcounts(timeline, lang, blocks))


def _set_step_axis(ax: Axes, labels: Sequence[ColumnLabel], width: float, margin: float) -> None:
    """Give each column a tick, whose label has as many words as the current width allows."""
    set_column_limits(
        ax, len(labels) - count_fitting([labels], width - margin, shares=False), len(labels), width, margin
    )
    planned = measure_full_column(labels)

    @lru_cache(maxsize=1)  # matplotlib asks for each tick in turn.
    def format_ticks(left: float, right: float, width: float) -> dict[float, str]:
        column = width / (right - left)
        # The layout engine's last small adjustment must not add a line for which it has left no room.
        if 0.98 * planned < column < planned:
            column = planned
        visible = [x for x in range(1, len(labels) + 1) if left <= x <= right]
        captions = format_columns([labels[x - 1] for x in visible], column, shares=False)
        return {visible[caption.last]: "\n".join(caption.lines) for caption in captions}

    def format_tick(x: float, _: object) -> str:
        width, height = get_size_in_ems(ax)
        text = format_ticks(*ax.get_xlim(), width).get(x, "")
        if text:  # An empty first line would count as a part of the label, and overlap its neighbors.
            texts[round(x) - 1].set_y(-LINE_HEIGHT / height if text.startswith("\n") else 0)
        return text.strip()

    ax.xaxis.set_major_locator(mpl.ticker.FixedLocator(range(1, len(labels) + 1)))
    ax.xaxis.set_major_formatter(format_tick)
    ax.tick_params("x", length=0, labelsize=SMALL_FONT_SCALE * get_font_size())
    # matplotlib reuses the ticks for other columns, so each needs the fonts of all.
    sample = "".join(text for label in labels for verb, details in label.wordings for text in (verb, *details))
    texts = [tick.label1 for tick in ax.xaxis.get_major_ticks()]
    select_fonts(texts, sample)
    for number, text in enumerate(texts, 1):  # Otherwise they are empty until the figure is drawn.
        text.set_text(format_ticks(*ax.get_xlim(), width).get(number, "").strip())
    ax.set_yticks([])
    ax.spines[:].set_visible(False)


def _list_time_marks(chart: BlockChart, *, legend: bool) -> list[Mark]:
    """Return the marks of a chart over time, with the symbols of the steps below the blocks."""
    symbol_rows = chart.list_symbol_rows(chart.steps)
    height = chart.height - len(symbol_rows) * LINE_HEIGHT - PADDING_EM
    key = chart.list_key_marks(fit_charts([chart], [], height, legend=legend).rows, top=0)
    scene = Scene(chart.width, chart.height)
    chart.add_symbol_rows(scene, chart.steps, symbol_rows, chart.rows[0].top, chart.bottom)
    return key + chart.list_marks() + scene.marks


def count_hidden_steps(steps: Sequence[TimelineStep], direction: str, lang: str) -> list[KeyEntry]:
    """Return the note that counts some "earlier" or "later" steps, if there are any."""
    total = sum(step.repeats for step in steps)
    return [KeyEntry(translate(f"plot.page.{direction}", lang, count=total), gid=direction)] if total else []


def _read_since(session: Replay, start: float) -> Timeline:
    """Return a timeline that covers the time since `start` seconds. A recent part is faster in a long session."""
    recent = session.replay.timeline(actions=MAX_PAGE_STEPS + 1)
    return recent if not recent.is_partial or recent.start < start else session.replay.timeline()


def build_recent_blocks(session: Replay, selected: str) -> tuple[ServiceBlock, ...]:
    """Return the blocks of the services that the last steps affected."""
    (steps,) = merge_repeats(list_board_steps(_read_since(session, inf), selected))
    since = steps[-MAX_PAGE_STEPS].time if len(steps) > MAX_PAGE_STEPS else -inf
    return build_board_blocks(_read_since(session, since), selected, since, inf)


def plot_recent_failcounts(
    session: Replay,
    blocks: tuple[ServiceBlock, ...],
    ax: Axes,
    lang: str,
    indent: float,
    *,
    selected: str = "",
    moments: Sequence[Moment] = (),
    page: int | None = None,
    controls: float = 0,
) -> list[TimelinePage]:
    """Plot the steps that fit, as they appear at each of the `moments` or else at the present.

    The steps are divided into pages from the present backward. Each moment is shown on its own page, unless `page`
    gives the number of one. `controls` is the width that the title leaves free, in ems. `blocks` are from
    `build_recent_blocks`.
    """
    ax.set_axis_off()
    recent = _read_since(session, inf)
    (steps,) = merge_repeats(list_board_steps(recent, selected))
    times = locate_moments(moments, blocks, recent)
    begun_counts = [bisect_right(steps, time, key=lambda step: step.time) for time in times]

    marks: list[list[Mark]] = [[] for _ in times]
    titles = [""] * len(times)
    pages: list[TimelinePage] = []
    remaining = list(range(len(times)))
    title_room = get_size_in_ems(ax)[0] + _get_title_indent(indent) - controls
    # Over a single plot, the Board has buttons of an unknown width in the row of the title.
    key_room = 0 if moments and not controls else title_room
    pager = _Pager(session, steps, ax, lang, indent, selected, title_room, key_room, has_links=bool(moments))
    for current in pager.iter_pages(blocks):
        chart = current.chart
        indexes = remaining  # The earliest page takes all that are left.
        if current.first and page is None:
            indexes = [index for index in remaining if begun_counts[index] > current.first]
        elif current.first and current.number != page:
            continue
        if not indexes:
            continue
        shared = current.list_key_marks() + chart.list_column_marks()
        for index in indexes:
            marks[index] = shared + current.list_marks(times[index], moments[index].view if moments else None)
            titles[index] = current.title
        if not pages:
            latest, latest_title = chart, current.title
        pages.insert(0, describe_page(chart, indexes, current.end))
        remaining = [index for index in remaining if index not in indexes]
        if not remaining:
            break

    ax.set_xlim(latest.scale.left, latest.scale.right)
    latest.draw(marks)
    _show_title_of_each_moment(ax, _place_title(ax, latest_title, indent), titles)
    finish_axes(ax, latest_title, describe_failcounts(latest.timeline, lang, latest.all_blocks, latest.steps))
    return pages


class _Page(NamedTuple):
    """The plot of the steps from the index `first`, which last from `start` to `end` seconds."""

    number: int
    first: int
    start: float
    end: float
    title: str
    chart: BlockChart
    key: Key

    def list_key_marks(self) -> list[Mark]:
        """Return the marks of the key, whose first entries may stand on the baseline of the title."""
        top = -mpl.rcParams["axes.titlepad"] / get_font_size() - _KEY_BASELINE_EM
        offset = _measure_title(self.title) + _TITLE_GAP_EM
        beside_title = self.chart.list_key_marks([self.key.beside_title], top, offset)
        return beside_title + self.chart.list_key_marks(self.key.rows, top=0)

    def list_marks(self, time: float, view: ClusterView | None) -> list[Mark]:
        """Return the blocks and the cursor at a time, or at the nearest edge of the page."""
        nearest = clamp(time, self.start - _MILLISECOND / 2, self.end)
        return self.chart.list_marks(nearest, view if nearest == time else None) + self.chart.list_cursor(nearest)


@dataclass(frozen=True, slots=True)
class _Pager:
    """The division of the steps into pages, each with as many steps as its labels and its key have room for."""

    session: Replay
    steps: Sequence[TimelineStep]
    ax: Axes
    lang: str
    indent: float
    selected: str
    title_room: float
    key_room: float
    has_links: bool

    def iter_pages(self, blocks: Sequence[ServiceBlock]) -> Iterator[_Page]:
        """Yield the pages from the present backward. `blocks` are those of the last steps."""
        margin = measure_margin(blocks, self.lang)
        room = get_size_in_ems(self.ax)[0] - margin
        stop = len(self.steps)
        context = LabelContext(blocks, _read_since(self.session, inf).resources, _name_subject(blocks))
        for number in count():
            candidates = self.steps[max(0, stop - MAX_PAGE_STEPS) : stop]
            labels = label_columns(candidates, self.lang, context)
            page = self._fit_page(number, count_fitting([labels], room, start=_LEAST_LEAD_COLUMNS), stop, margin)
            yield page
            stop = page.first
            if not stop:
                return

    def _fit_page(self, number: int, length: int, stop: int, margin: float) -> _Page:
        """Return the page of at most `length` steps before `stop`. Fewer steps need fewer rows and a shorter key."""
        crowded = None
        while True:
            page = self._create_page(number, stop - length, stop, margin)
            line_count = len(page.key.rows) + bool(page.key.beside_title)
            if (line_count <= MAX_KEY_LINES and page.chart.has_all_verbs) or length <= 1:
                if not page.chart.hides_events:
                    return page
                crowded = crowded or page
                if length <= _MIN_PAGE_STEPS:  # Nothing was gained by leaving out steps.
                    return crowded
            length = length * 2 // 3

    def _create_page(self, number: int, first: int, stop: int, margin: float) -> _Page:
        steps, lang = self.steps, self.lang
        start = steps[first].time if first else -inf
        end = steps[stop].time - _MILLISECOND / 2 if number else inf
        timeline = _read_since(self.session, start)
        blocks = build_board_blocks(timeline, self.selected, start, end)
        shown = [block.crop(start, end) for block in blocks]
        labels = label_columns(steps[first:stop], lang, LabelContext(shown, timeline.resources, _name_subject(shown)))
        margin = max(margin, measure_margin(shown, lang))
        width, _ = get_size_in_ems(self.ax)
        lead = 1 if has_room(labels, (width - margin) / (len(labels) + 1)) else _LEAST_LEAD_COLUMNS
        set_column_limits(self.ax, 0, len(labels), width, margin, lead)
        has_counts = any(block.needs_fail_counts for block in shown)
        title, has_title = _choose_title(shown, lang, self.title_room, has_counts=has_counts)
        names = RowNames(timeline.nodes, shown, lang, self.indent, has_title=has_title)
        chart = BlockChart(
            self.ax, timeline, lang, shown, steps[first:stop], labels, names, indent=self.indent, selected=self.selected
        )

        links = count_hidden_steps(steps[:first], "earlier", lang) + count_hidden_steps(steps[stop:], "later", lang)
        if self.has_links:
            links = [_create_link(link, number, chart.palette.accent) for link in links]
        title_gap = self.key_room - _measure_title(title) - _TITLE_GAP_EM - _TITLE_SLACK_EM
        key = fit_charts([chart], links, chart.height, title_gap=title_gap)
        return _Page(number, first, start, end, title, chart, key)


def _create_link(note: KeyEntry, page: int, color: str) -> KeyEntry:
    """Turn the note about earlier or later steps into a link. Its gid has the number of the page to show."""
    if note.gid == "earlier":
        return KeyEntry(f"‹ {note.text}", color=color, gid=f"page:{page + 1}")
    return KeyEntry(f"{note.text} ›", color=color, gid=f"page:{page - 1}")


def _name_subject(blocks: Sequence[ServiceBlock]) -> str:
    """Return the resource that all lanes belong to, or "" if there are several services."""
    block, *others = [each for each in blocks if each.lanes] or blocks
    if others:
        return ""
    return block.service if block.shows_several_members else block.primitive


def _list_titles(subject: str, lang: str, *, has_counts: bool = True) -> list[str]:
    """Return the titles from the longest to the shortest, first with the `subject` and then without it."""
    keys = ["plot.failcounts.title", "plot.failcounts.short_title"] if has_counts else ["plot.timeline.title"]
    titles = [translate(key, lang) for key in keys]
    return [f"{title}: {subject}" for title in titles if subject] + titles


def _measure_title(title: str) -> float:
    return measure_text(title, get_font_size(mpl.rcParams["axes.titlesize"]) / get_font_size())


def _choose_title(
    blocks: Sequence[ServiceBlock], lang: str, room: float, *, has_counts: bool = True
) -> tuple[str, bool]:
    """Return the longest title that fits into `room` ems, and whether it names the resource of the lanes, if any."""
    subject = _name_subject(blocks)
    titles = _list_titles(subject, lang, has_counts=has_counts)
    title = next((title for title in titles if _measure_title(title) <= room), titles[-1])
    return title, not subject or title.endswith(f": {subject}")


def _get_title_indent(indent: float) -> float:
    """Return how far left of the Axes the title starts. Only a title on the left starts above the names."""
    return indent if mpl.rcParams["axes.titlelocation"] == "left" else 0


def _place_title(ax: Axes, title: str, indent: float) -> Text:
    """Set the title of Axes whose row names have the width `indent`, and return it."""
    text = ax.set_title(title, y=1)
    if offset := _get_title_indent(indent):
        text.set_x(-offset / get_size_in_ems(ax)[0])
    return text


def _show_title_of_each_moment(ax: Axes, main: Text, titles: Sequence[str]) -> None:
    """Replace the `main` title at the moments that have another, because an earlier page may show another service."""
    for title in dict.fromkeys(titles):
        text = main
        if title != main.get_text():
            text = ax.text(*main.get_position(), title)
            text.update_from(main)
        text.set_gid(format_gid("title", [each == title for each in titles]))
