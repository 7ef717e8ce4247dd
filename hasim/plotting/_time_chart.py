"""What the time plots share: the bars, the strip of a service, the symbols of the steps, and the key.

Lengths are multiples of the font size, and y points down. The names of the rows stand left of the Axes.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from math import inf
from typing import Final, NamedTuple

from matplotlib.artist import Artist
from matplotlib.axes import Axes
from matplotlib.text import Text
from matplotlib.transforms import Affine2D

from hasim.core.errors import check_name
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.display import format_duration
from hasim.plotting._artists import draw_marks
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    clamp,
    get_background,
    get_pale_fills,
    get_palette,
    get_size_in_ems,
    measure_text,
    shorten_text,
)
from hasim.plotting._marks import LINE_HEIGHT, Box, Label, Mark, Rect, Rule, Scene, Shapes, list_state_marks
from hasim.replay.history.timeline import Timeline
from hasim.replay.history.timeline_steps import TimelineStep
from hasim.replay.replay import Replay
from hasim.views.labels import join_with_commas
from hasim.views.states import SERVICE_STATES, StateStyle
from hasim.views.timeline_columns import OTHER_SYMBOL, label_steps
from hasim.views.timeline_series import ClientSeries, Outage

PADDING_EM: Final = 0.3
NAME_GAP_EM: Final = 0.5
_FRAYED_EM: Final = 1.4
SYMBOL_EM: Final = 1.1
_MIN_BAR_EM, _SWATCH_EM, _KEY_GAP_EM, _NARROW_KEY_GAP_EM = 0.15, 1.1, 0.8, 0.5
_MAX_SYMBOL_ROWS: Final = 4
_SLIVER_SECONDS, _BRIEF_OUTAGE_SECONDS, _LONG_HISTORY_SECONDS = 1, 60, 7 * 86400


class Scale(NamedTuple):
    """The linear map from x (seconds or columns) between `left` and `right` to `width` ems. The data stop at `end`."""

    left: float
    right: float
    width: float
    end: float

    @property
    def unit(self) -> float:
        """The width of a second or a column."""
        return self.width / (self.right - self.left)

    def locate(self, x: float) -> float:
        """Return the position of x, or that of the nearest edge of the data."""
        return round(self.unit * (clamp(x, self.left, min(self.end, self.right)) - self.left), 3)

    def overlaps(self, start: float, end: float) -> bool:
        """Return whether any part of a period is visible."""
        return end > self.left and start < min(self.end, self.right)


class KeyEntry(NamedTuple):
    """An entry of the key. `swatch` is a sample of marks in the `SWATCH` rectangle, and is empty for a note."""

    text: str
    swatch: tuple[Box, ...] | tuple[Rule, ...] = ()
    style: StateStyle | None = None
    color: str | None = None
    gid: str = "key"
    gap: float = _KEY_GAP_EM

    @property
    def width(self) -> float:
        """The width of the swatch and the text."""
        return measure_label(self.text) + (_SWATCH_EM + PADDING_EM if self.swatch else 0)


SWATCH: Final = Rect(0, 0, _SWATCH_EM, 0.75)


def condense_key(entries: Sequence[KeyEntry]) -> list[KeyEntry]:
    """Return the entries with less space between them."""
    return [entry._replace(gap=_NARROW_KEY_GAP_EM) for entry in entries]


def split_key(entries: Sequence[KeyEntry], width: float) -> tuple[Sequence[KeyEntry], Sequence[KeyEntry]]:
    """Return the entries that fit into a width together, favoring the first, and the others."""
    fitting, others = [], []
    for entry in entries:
        if entry.width <= width:
            fitting.append(entry)
            width -= entry.width + entry.gap
        else:
            others.append(entry)
    return fitting, others


def resolve_source(source: Replay | Timeline, lang: str | None) -> tuple[Timeline, str]:
    """Return the timeline to plot and the language of its labels."""
    check_name("language", lang or "en", LANGUAGES, "en")  # Fail before a figure is created.
    if isinstance(source, Timeline):
        return source, lang or "en"
    return source.replay.timeline(), lang or source.lang


def measure_label(text: str, *, bold: bool = False) -> float:
    """Return the width of a label."""
    return measure_text(text, SMALL_FONT_SCALE, bold=bold)


def format_total(seconds: float, lang: str) -> str:
    """Return the label at the end of a strip, or "" if the service was never down."""
    return translate("plot.total", lang, duration=format_duration(seconds, lang)) if seconds else ""


class TimeChart:
    """The base class of the time plots, which lays out marks for the current size and x limits of an Axes.

    The data stop at x = `end`. `indent` is the space left of the Axes that the key may use.
    """

    has_columns = False
    """Whether x counts columns instead of seconds."""
    is_compared = False
    """Whether a second chart shares the key, which then has no totals. An open outage also gets a frayed end."""

    def __init__(self, ax: Axes, timeline: Timeline, lang: str, end: float, indent: float = 0) -> None:
        self.ax = ax
        self.timeline = timeline
        self.lang = lang
        self.indent = indent
        self.palette = get_palette(ax)
        self.background = get_background(ax)
        # Arithmetic is much slower with the scalars of NumPy.
        self.width, self.height = map(float, get_size_in_ems(ax))
        self.extents = tuple(map(float, ax.get_position().extents))
        left, right = map(float, ax.get_xlim())
        self.full_scale = Scale(left, right, self.width, end)
        self.scale = self.full_scale
        """The scale of the moment that is being laid out, whose data can stop earlier."""
        self.pale_fills = get_pale_fills(ax)

    def draw(self, moments: Sequence[Sequence[Mark]]) -> list[Artist]:
        """Draw the marks of each moment."""
        transform = Affine2D().scale(1 / self.width, -1 / self.height).translate(0, 1) + self.ax.transAxes
        artists = draw_marks(self.ax, moments, transform)
        for artist in artists:
            artist.set_in_layout(isinstance(artist, Text) and artist.get_position()[0] == -NAME_GAP_EM)
        return artists

    def locate_bar(self, start: float, end: float, top: float, bottom: float) -> Rect | None:
        """Return the visible part of a bar, or None. On a time axis, it is at least a thin line."""
        if not self.scale.overlaps(start, end):
            return None
        left = self.scale.locate(start)
        width = max(self.scale.locate(end) - left, 0 if self.has_columns else _MIN_BAR_EM)
        return Rect(left + width / 2, (top + bottom) / 2, width, bottom - top)

    def label_bar(self, scene: Scene, rect: Rect, texts: Iterable[str], color: str | None, gid: str) -> bool:
        """Add the first text that fits into a bar, and return whether there was one."""
        fitting = (text for text in texts if measure_label(text) + PADDING_EM <= rect.width)
        return scene.place(Label(rect.x, rect.y, text, color, gid=gid) for text in fitting)

    def list_margin_label(self, y: float, text: str, color: str | None, gid: str, *, bold: bool = False) -> list[Mark]:
        """Return a label to the right of the data, unless their end is out of view."""
        if not text or self.scale.end > self.scale.right:
            return []
        return [Label(self.margin_x, y, text, color, "left", bold=bold, gid=gid)]

    @property
    def margin_x(self) -> float:
        """The position of the labels to the right of the data."""
        return self.full_scale.locate(inf) + PADDING_EM

    # The strip

    def _create_outage_box(self, rect: Rect, state: str) -> tuple[Box, StateStyle | None]:
        """Return a solid bar for an outage, a pale one if it was brief, and a hatched one for a conflict."""
        error = self.palette.error
        if state == "conflict":
            return Box(rect, self.pale_fills["error"], error, zorder=2.25), SERVICE_STATES[state]
        if state == "brief":
            return Box(rect._replace(height=rect.height / 2), blend(self.ax, error, 0.5), zorder=2.05), None
        return Box(rect, error, zorder=2.25), None  # Above the gaps between columns, which would cut its label.

    def _fray_bar(self, scene: Scene, rect: Rect) -> Rect:
        """Fray the end of a bar, and return the part that remains for its label."""
        frayed = min(_FRAYED_EM, rect.width / 4)
        gaps = [rect._replace(x=rect.right - frayed * share, width=frayed / 7) for share in (0.95, 0.57, 0.22)]
        scene.marks.append(Shapes(tuple(gaps), self.background, zorder=2.3, gid="open-end"))
        return rect._replace(x=rect.x - frayed / 2, width=rect.width - frayed)

    def _classify_outage(self, outage: Outage) -> str:
        """Return the state of an outage, or "brief" on a long time axis, where seconds and hours look alike."""
        is_long = self.scale.right - self.scale.left > _LONG_HISTORY_SECONDS
        is_brief = is_long and outage.state == "down" and outage.seconds < _BRIEF_OUTAGE_SECONDS
        return "brief" if is_brief else outage.state

    def add_strip(
        self, scene: Scene, client: ClientSeries, outages: Sequence[Outage], top: float, bottom: float
    ) -> list[Outage]:
        """Add the status of a service, with a bar for each outage. Return those whose length has no room."""
        words = []
        for start, end, status in client.status.list_periods():
            rect = self.locate_bar(start, end, top, bottom)
            tone = "ok" if status == "down" else SERVICE_STATES[status or "none"].tone
            if rect:
                prefix = "current-client" if end == inf else "client"
                scene.marks.append(Box(rect, self.pale_fills[tone], gid=f"{prefix}:{status}"))
            if rect and tone == "muted":
                words.append((rect, SERVICE_STATES[status or "none"].format_word(self.lang)))

        bars = []
        unlabeled = []
        free_until = self.margin_x - PADDING_EM
        sliver_end = 0.0
        for previous, outage in reversed(list(zip([None, *outages], outages, strict=False))):
            rect = self.locate_bar(outage.start, outage.end, top, bottom)
            if rect is None:
                continue
            bars.append(rect)
            state = self._classify_outage(outage)
            box, style = self._create_outage_box(rect, state)
            box = box._replace(gid=f"outage:{outage.state}")
            scene.marks += list_state_marks(box, style) if style else [box]
            # The length of a sliver at the end of a long bar would be taken for that of the bar.
            if previous and previous.end >= outage.start and outage.seconds < min(previous.seconds, _SLIVER_SECONDS):
                sliver_end = max(sliver_end, rect.right)
            elif state != "brief":
                if not self._label_outage(scene, outage, rect, (max(rect.right, sliver_end), free_until)):
                    unlabeled.append(outage)
                free_until = rect.left
                sliver_end = 0

        for rect in bars:
            scene.reserve(rect)
        for rect, word in words:
            self.label_bar(scene, rect, [word], self.palette.muted, "status")
        return unlabeled

    def _label_outage(self, scene: Scene, outage: Outage, rect: Rect, free: tuple[float, float]) -> bool:
        """Write the length of an outage into its bar or the `free` range after it, and return whether it fits.

        An open outage gets its state, which has precedence over its length so far.
        """
        inside_color = self.background if outage.state == "down" else None
        if outage.end == inf:
            words = [SERVICE_STATES[outage.state].format_word(self.lang), translate(f"plot.{outage.state}", self.lang)]
            words.sort(key=measure_label, reverse=True)
            if self.is_compared:
                rect = self._fray_bar(scene, rect)
            if outage.seconds < inf:
                so_far = format_duration(outage.seconds, self.lang)
                text = translate(f"plot.so_far.{outage.state}", self.lang, duration=so_far)
                if self.label_bar(scene, rect, [text], inside_color, "status"):
                    return True
            self.label_bar(scene, rect, words, inside_color, "status")
            return False
        text = format_duration(outage.seconds, self.lang)
        if len(outage.periods) > 1:
            text = format_total(outage.seconds, self.lang)
        if self.label_bar(scene, rect, [text], inside_color, "duration"):
            return True
        left, right = free
        label = Label(left + 0.15, rect.y, text, self.palette.error, "left", gid="duration")
        return label.rect.right <= right + 0.1 and scene.place([label])

    def list_outage_key(self, outages: Sequence[Outage], duplicated: Mapping[str, float]) -> list[KeyEntry]:
        """Return an entry for each kind of visible outage.

        `duplicated` has the seconds of each total in which a service ran on two nodes. A single one needs no name.
        """
        states = {self._classify_outage(each) for each in outages if self.scale.overlaps(each.start, each.end)}
        texts = {state: translate(f"plot.{state}", self.lang) for state in sorted(states, reverse=True)}
        parts = [f"{name} {format_duration(each, self.lang)}".strip() for name, each in duplicated.items() if each]
        if parts and "conflict" in texts and not self.is_compared:
            texts["conflict"] = translate("plot.conflict_total", self.lang, parts=join_with_commas(parts, self.lang))
        entries = []
        for state, text in texts.items():
            box, style = self._create_outage_box(SWATCH, state)
            entries.append(KeyEntry(text, (box,), style))
        return entries

    # The steps on a time axis

    def list_visible_steps(self) -> list[TimelineStep]:
        """Return the steps within the limits of a time axis. It has no need for waits and quiet commands."""
        left, right, _, _ = self.scale
        steps = [step for step in self.timeline.steps if left <= step.time <= right and step.verb != "wait"]
        return [step for step in steps if not step.is_quiet]

    def list_symbol_rows(self, steps: Sequence[TimelineStep]) -> list[list[Label]]:
        """Return rows of symbols at y = 0, in which each step takes the first row with room. The key counts all."""
        rows: list[list[Label]] = []
        for step, label in zip(steps, label_steps(steps, self.lang), strict=True):
            x = self.scale.locate(step.time)
            row = next((row for row in rows if x - row[-1].x >= SYMBOL_EM), None)
            if row is None:
                rows.append(row := [])
            row.append(Label(x, 0, label.symbol or OTHER_SYMBOL, gid="symbol"))
        # Symbols for only some of the steps would suggest that there were no others.
        return rows if len(rows) <= _MAX_SYMBOL_ROWS else []

    def add_symbol_rows(
        self, scene: Scene, steps: Sequence[TimelineStep], rows: Sequence[Sequence[Label]], top: float, bottom: float
    ) -> None:
        """Add a line for each step from `top` to `bottom`, or only a tick if they are crowded, and symbols below."""
        for x in sorted({round(self.scale.locate(step.time), 1) for step in steps}):
            start = (x, top if rows else bottom)
            scene.marks.append(Rule(start, (x, bottom + PADDING_EM), self.palette.border, zorder=1.1, gid="step"))
        for index, row in enumerate(rows):
            scene.marks += [label._replace(y=bottom + PADDING_EM + (index + 0.5) * LINE_HEIGHT) for label in row]

    def count_symbols(self, steps: Sequence[TimelineStep]) -> list[KeyEntry]:
        """Return an entry for each symbol, with its verbs and how often they occur."""
        counts = Counter((label.symbol or OTHER_SYMBOL, label.verb) for label in label_steps(steps, self.lang))
        verbs: dict[str, list[str]] = {}
        for (symbol, verb), count in counts.items():
            verbs.setdefault(symbol, []).append(f"{verb} ×{count}" if count > 1 else verb)
        return [KeyEntry(f"{each} {join_with_commas(verbs[each], self.lang)}", gid="verb") for each in verbs]

    # The key

    @property
    def key_width(self) -> float:
        """The width of a row of the key."""
        return self.width + self.indent - 0.6  # Font hinting can make a text wider than measured.

    def wrap_key(self, entries: Iterable[KeyEntry]) -> list[list[KeyEntry]]:
        """Divide the distinct entries of the key into rows, shortening any entry that is wider than a row."""
        rows: list[list[KeyEntry]] = []
        row_width = self.key_width
        for entry in dict.fromkeys(entries):
            max_text_width = row_width - 2 if entry.swatch else row_width
            entry = entry._replace(text=shorten_text(entry.text, max_text_width, SMALL_FONT_SCALE))
            fits_in_last_row = rows and sum(other.width + other.gap for other in rows[-1]) + entry.width <= row_width
            if not fits_in_last_row:
                rows.append([])
            rows[-1].append(entry)
        return rows

    def list_key_marks(self, rows: Sequence[Sequence[KeyEntry]], top: float, offset: float = 0) -> list[Mark]:
        """Return the swatch and the text of each entry of the key, in rows below `top` and indented by `offset`."""
        marks: list[Mark] = []
        for index, row in enumerate(rows):
            x = offset - self.indent
            y = top + (index + 0.5) * LINE_HEIGHT
            for entry in row:
                for mark in entry.swatch:
                    if isinstance(mark, Rule):
                        marks.append(mark._replace(start=(x, y), end=(x + _SWATCH_EM, y), gid="key"))
                    else:
                        box = mark._replace(rect=mark.rect._replace(x=x + _SWATCH_EM / 2, y=y), gid="key")
                        marks += list_state_marks(box, entry.style) if entry.style else [box]
                x += entry.width
                color = entry.color or self.palette.muted
                marks.append(Label(x - measure_label(entry.text), y, entry.text, color, "left", gid=entry.gid))
                x += entry.gap
        return marks
