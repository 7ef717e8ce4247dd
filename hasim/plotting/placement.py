"""Plot which resources run on which nodes."""

from __future__ import annotations

from collections.abc import Collection
from itertools import groupby
from typing import Any, Final

import networkx as nx
from matplotlib.axes import Axes
from matplotlib.figure import Figure
from matplotlib.patches import FancyBboxPatch, Patch
from matplotlib.transforms import TransformedPatchPath

from hasim.i18n import translate
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    check_axes,
    create_figure,
    finish_axes,
    get_font_size,
    get_palette,
    get_size,
    measure_text,
    shorten_text,
    show_message,
)
from hasim.plotting._placement_layout import (
    GAP,
    LEFT,
    LINE,
    PADDING,
    RIGHT,
    ROW,
    TITLE,
    CardEntry,
    NodeCard,
    PlacementLayout,
)
from hasim.views.alt_text import describe_placement
from hasim.views.cluster import ABSENT_STATES, NodeView, Selection
from hasim.views.cluster_builder import ViewSource, build_cluster_view
from hasim.views.palette import DARK
from hasim.views.placement import build_placement_graph
from hasim.views.session_protocol import get_language

_MARGIN, _TITLE_HEIGHT, _MAX_HEIGHT = 0.5, 2.4, 140
"""The margin, title height, and maximum height, in multiples of the font size."""
_COLORS: Final = {
    "running": "ok",
    "unpromoted": "ok",
    "promoted": "accent",
    "pending": "warning",
    "untracked": "warning",
    "failures": "muted",
    "banned": "muted",
}
_FILLED: Final = frozenset({"running", "promoted", "unpromoted", "duplicate", "untracked"})
_DASHED: Final = (0, (3, 2))


def suggest_size(source: ViewSource, *, lang: str | None = None) -> tuple[float, float]:
    """Return a figure size in inches at which the plot and its title fit at the current font size."""
    width, height = PlacementLayout(build_cluster_view(source), lang or get_language(source)).suggest_size()
    em = get_font_size() / 72
    return (width + 2 * _MARGIN) * em, (min(height, _MAX_HEIGHT) + _MARGIN + _TITLE_HEIGHT) * em


def add_fixed_axes(figure: Figure) -> Axes:
    """Add an Axes that fills the figure. The plot's layout depends on its size, so no layout engine may change it."""
    x, y = (get_font_size() / 72 / length for length in figure.get_size_inches())
    return figure.add_axes((_MARGIN * x, _MARGIN * y, 1 - 2 * _MARGIN * x, 1 - (_MARGIN + _TITLE_HEIGHT) * y))


def plot_placement(
    source: ViewSource,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    highlight: Collection[str] = (),
) -> Axes:
    """Plot the nodes and resources of a session, world, CIB or view. See `PlotAccessor.placement`."""
    view, lang = build_cluster_view(source), lang or get_language(source)
    selections = {Selection.parse(item) for item in highlight}
    if ax is None:
        ax = add_fixed_axes(create_figure(suggest_size(view, lang=lang), layout="none"))
    check_axes(ax)
    title = translate("placement.title", lang)
    if not view.nodes:
        return show_message(ax, title, translate("placement.no_nodes", lang))
    ax.set_axis_off()
    _PlacementPainter(ax, PlacementLayout(view, lang, legend=legend), selections).draw()
    return finish_axes(ax, title, describe_placement(view, lang))


class _PlacementPainter:
    """Draws a layout. One data unit is the font size, and y increases downward."""

    def __init__(self, ax: Axes, layout: PlacementLayout, highlight: Collection[Selection]) -> None:
        self.ax, self.layout, self.highlight = ax, layout, highlight
        self.palette = get_palette(ax)
        # Otherwise matplotlib computes a clip box for every artist, although nothing is clipped.
        self.common: dict[str, Any] = {
            "clip_path": TransformedPatchPath(ax.patch),
            "clip_on": False,
            "in_layout": False,
        }
        self.graph = build_placement_graph(layout.view)
        self.grid, self.size = layout.fit(*get_size(ax), get_font_size())
        # A clone is drawn once per node, so each edge of the placement graph gets its own route points.
        self.routes: nx.Graph[tuple[float, float]] = nx.Graph()

    def draw(self) -> None:
        grid = self.grid
        width, height = (length / self.size for length in get_size(self.ax))
        y = GAP / 3
        for row in grid.rows:
            for column, (card, offsets) in enumerate(zip(row.cards, row.offsets, strict=True)):
                x = GAP / 3 + column * (grid.card_width + GAP)
                self._draw_card(card, x, y, row.height, row.header)
                self._draw_entries(card, x, y + row.header, offsets)
            y += row.height + GAP
        y -= GAP / 2
        for line in grid.footer:
            self._add_text(GAP / 3, y + LINE / 2, line, width - GAP)
            y += LINE
        if any(Selection("resource", (name,)) in self.highlight for name in self.layout.stopped):
            self._outline(GAP / 3, y - LINE * len(grid.footer), width - GAP, LINE, "stopped")
        self.ax.set(xlim=(0, width), ylim=(height, 0))
        positions = {point: point for point in self.routes}
        nx.draw_networkx_edges(
            self.routes, positions, ax=self.ax, edge_color=self.palette.ok, width=self.size / 8, hide_ticks=False
        )
        if self.layout.legend:
            self._draw_legend(y + 0.15)

    def _draw_card(self, card: NodeCard, x: float, y: float, height: float, header: float) -> None:
        node, width, color = card.node, self.grid.card_width, self._get_node_color(card.node)
        absent = node.state in ABSENT_STATES
        self._add_box(
            x, y, width, header - 0.3, fc=blend(self.ax, color, 0.04 if absent else 0.15), ec="none", zorder=0.4
        )
        self._add_box(x, y, width, height, gid=f"node:{node.name}", fc="none", ec=color, ls=_DASHED if absent else "-")
        center, muted = x + width / 2, self.palette.muted
        self._add_text(
            center, y + 1.05, node.name, width - 0.6, 1, bold=True, ha="center", color=muted if absent else None
        )
        for index, note in enumerate(card.notes):
            note_color = self.palette.error if "✂" in note else muted if color == self.palette.border else color
            self._add_text(center, y + TITLE + LINE * (index + 0.4), note, width, ha="center", color=note_color)
        if card.omitted:
            text = translate("placement.more", self.layout.lang, count=card.omitted)
            self._add_text(center, y + height - PADDING - 0.4, text, width, ha="center", color=muted)
        if any(item.kind in ("node", "link") and node.name in item.names for item in self.highlight):
            self._outline(x, y, width, height, node.name)

    def _get_node_color(self, node: NodeView) -> str:
        if node.fencing or node.state == "unclean":
            return self.palette.error
        if node.quorate is False:
            return self.palette.warning
        if node.partition:
            return self.palette.series[(node.partition - 1) % len(self.palette.series)]
        return self.palette.border if node.state in {"online", *ABSENT_STATES} else self.palette.warning

    def _draw_entries(self, card: NodeCard, x: float, y: float, offsets: dict[str, float]) -> None:
        width, stem = self.grid.card_width - LEFT - RIGHT, x + 0.5
        previous = (stem, y - 0.3)
        for parents, members in groupby(card.entries, lambda entry: entry.resource.parents):
            rows = [(entry, y + offsets[entry.resource.id]) for entry in members]
            if parents:
                top = rows[0][1] - LINE * self.grid.captions
                style = {
                    "fc": blend(self.ax, self.palette.muted, 0.2 if self.palette is DARK else 0.1),
                    "ec": "none",
                    "zorder": 0.7,
                }
                self._add_box(x + LEFT - 0.25, top - 0.03, width + 0.5, rows[-1][1] + ROW - top + 0.1, **style)
                if self.grid.captions:
                    caption = " / ".join(parents)
                    self._add_text(x + LEFT + 0.2, top + 0.62, caption, width - 0.2, color=self.palette.muted)
            for entry, top in rows:
                running = self.graph.has_edge(entry.resource.id, card.node.name)
                self._draw_entry(entry, card.node.name, x + LEFT, top, running)
                if running:
                    junction = (stem, top + ROW / 2)
                    nx.add_path(self.routes, [previous, junction, (x + LEFT, junction[1])])
                    previous = junction

    def _draw_entry(self, entry: CardEntry, node: str, x: float, y: float, running: bool) -> None:
        name, width = entry.resource.id, self.grid.card_width - LEFT - RIGHT
        box = (x, y + 0.15, width, ROW - 0.3)
        prefix = "running" if running else "reported" if entry.state in _FILLED else entry.state
        self._add_box(*box, gid=f"{prefix}:{name}@{node}", zorder=2, **self._get_style(entry.state))
        color = self.palette.background if entry.state in _FILLED else None
        free_width, middle = width - 0.8, y + ROW / 2
        if entry.badge:
            limit = max(0.6 * free_width, free_width - measure_text(name, 1) - 0.3)
            self._add_text(x + width - 0.4, middle, entry.badge, limit, ha="right", color=color)
            free_width -= min(limit, measure_text(entry.badge, SMALL_FONT_SCALE)) + 0.25
        self._add_text(x + 0.4, middle, name, free_width, 1, color=color)
        if Selection("resource", (name, node)) in self.highlight or Selection("resource", (name,)) in self.highlight:
            self._outline(*box, f"{name}@{node}")

    def _get_style(self, state: str) -> dict[str, Any]:
        color = getattr(self.palette, _COLORS.get(state, "error"))
        if state in _FILLED:
            return {"fc": color, "ec": color}
        absent = state in ("failures", "threshold", "banned")
        opacity = 0 if state == "failures" else 0.1 if absent else 0.25
        return {"fc": blend(self.ax, color, opacity), "ec": color, "ls": _DASHED if absent else "-"}

    def _draw_legend(self, y: float) -> None:
        labels = self.layout.legend
        self.ax.legend(
            [Patch(linewidth=self.size / 12, **self._get_style(state)) for state in labels],
            list(labels.values()),
            loc="upper left",
            bbox_to_anchor=(GAP / 3, y),
            bbox_transform=self.ax.transData,
            ncols=self.grid.legend_columns,
            fontsize=SMALL_FONT_SCALE * self.size,
            frameon=False,
            borderpad=0,
            borderaxespad=0,
            handlelength=1.3,
            handletextpad=0.4,
            columnspacing=1.1,
            labelspacing=0.3,
        ).set_in_layout(False)

    def _outline(self, x: float, y: float, width: float, height: float, name: str) -> None:
        style = {"fc": "none", "ec": self.palette.accent, "lw": self.size / 5, "zorder": 2.5}
        self._add_box(x - 0.15, y - 0.15, width + 0.3, height + 0.3, gid=f"highlight:{name}", **style)

    def _add_box(self, x: float, y: float, width: float, height: float, **style: Any) -> None:
        style = {"lw": self.size / 10} | self.common | style
        # Unlike add_patch, add_artist skips the costly update of the data limits.
        self.ax.add_artist(FancyBboxPatch((x, y), width, height, "round,pad=0,rounding_size=0.45", **style))

    def _add_text(
        self,
        x: float,
        y: float,
        text: str,
        width: float,
        scale: float = SMALL_FONT_SCALE,
        *,
        bold: bool = False,
        **style: Any,
    ) -> None:
        text = shorten_text(text, width, scale, bold=bold)
        weight = "bold" if bold else "normal"
        self.ax.text(x, y + 0.33 * scale, text, size=scale * self.size, weight=weight, **self.common, **style)
