"""Heat map of the allocation scores."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from matplotlib.axes import Axes
from matplotlib.patches import Rectangle

from hasim.cib import INFINITY
from hasim.cib.score import format_score
from hasim.cib.value_parsing import natural_key
from hasim.i18n import format_list, translate
from hasim.plotting import _diagram
from hasim.plotting._axes import blend, check_axes, create_axes, get_palette, measure_text, shorten_text, show_message
from hasim.plotting._diagram import LABEL_WIDTH, SMALL_FONT_SCALE, BoxLine, Diagram, draw_text
from hasim.views.scores import ScoreMatrix, build_score_matrix
from hasim.views.session_protocol import SchedulerSource, get_language

MAX_RESOURCES: Final = 30
MAX_NODES: Final = 16
ROW_HEIGHT: Final = 2.0


@dataclass
class _ScoreGrid(Diagram):
    resources: list[str]
    nodes: list[str]
    label_width: float
    cell_width: float


def plot_scores(source: SchedulerSource, *, ax: Axes | None = None, lang: str | None = None) -> Axes:
    """Plot the final allocation score of each resource on each node, and the node that it is assigned to.

    Parameters
    ----------
    source : Session, World or Cib
        The cluster to plot.
    ax : matplotlib.axes.Axes, optional
        The Axes to draw on. By default, a new figure is created.
    lang : {"en", "ja"}, optional
        The language of the labels. Defaults to the session's language.

    Returns
    -------
    matplotlib.axes.Axes
        Its label is the alternative text. A note shows how many resources and nodes do not fit.

    Examples
    --------
    >>> from hasim import Session
    >>> "httpd is assigned to node1" in plot_scores(Session("tutorial")).get_label()
    True
    """
    lang = lang or get_language(source)
    matrix = build_score_matrix(source)
    ax = create_axes(suggest_size(source, lang=lang)) if ax is None else check_axes(ax)
    title = translate("scores.title", lang)
    if matrix is None or not matrix.scores:
        return show_message(ax, title, translate("scores.none" if matrix else "plot.no_cluster", lang))
    ax.set_axis_off()
    grid = _fit(matrix, _diagram.get_available_size(ax), lang)
    _draw_labels(ax, matrix, grid, lang)
    _draw_cells(ax, matrix, grid)
    return _diagram.finish_diagram(ax, grid, title, _describe(matrix, lang))


def suggest_size(source: SchedulerSource, *, lang: str | None = None) -> tuple[float, float]:
    """Return a suitable figure width and height in inches."""
    matrix = build_score_matrix(source)
    if matrix is None or not matrix.scores:
        return _diagram.MESSAGE_SIZE
    return _diagram.compute_figure_size(_fit(matrix, _diagram.MAX_SIZE, lang or get_language(source)))


def _measure_column(labels: list[str]) -> float:
    return min(LABEL_WIDTH, max(measure_text(label, SMALL_FONT_SCALE) for label in labels)) + 1


def _fit(matrix: ScoreMatrix, max_size: tuple[float, float], lang: str) -> _ScoreGrid:
    def arrange(limit: int) -> _ScoreGrid:
        resources = list(matrix.scores)[:limit]
        values = [_format_score(score) for name in resources for score in matrix.scores[name].values()]
        left, cell = _measure_column(resources), _measure_column([*matrix.nodes, *values, "00000"])
        right = _measure_column(
            [*matrix.nodes, translate("scores.assigned", lang), translate("scores.unassigned", lang)]
        )
        columns = max(1, min(MAX_NODES, int((max_size[0] / _diagram.get_min_scale() - left - right - 0.4) / cell)))
        assigned = [node for name in resources if (node := matrix.assignments[name])]
        by_priority = list(dict.fromkeys([*assigned, *sorted(matrix.nodes, key=natural_key)]))
        nodes = sorted(by_priority[:columns], key=natural_key)
        cell = max(cell, min(8, (min(max_size[0] - 1, 42) - left - right) / max(1, len(nodes))))
        notes = [translate("scores.legend", lang)]
        if matrix.dc:
            notes.append(translate("scores.source", lang, node=matrix.dc))
        omitted = {"resources": len(matrix.scores) - limit, "nodes": len(matrix.nodes) - len(nodes)}
        notes += [translate(f"scores.omitted.{kind}", lang, count=count) for kind, count in omitted.items() if count]
        body = (left + cell * len(nodes) + right, ROW_HEIGHT * (limit + 1))
        return _ScoreGrid(body, [" ".join(notes)], resources, nodes, left, cell)

    return _diagram.select_diagram(map(arrange, range(min(len(matrix.scores), MAX_RESOURCES), 0, -1)), max_size)


def _draw_labels(ax: Axes, matrix: ScoreMatrix, grid: _ScoreGrid, lang: str) -> None:
    def draw(x: float, row: int, text: str, align: str, color: str = "text") -> None:
        draw_text(
            ax, x, ROW_HEIGHT * (row + 0.5), BoxLine(shorten_text(text, LABEL_WIDTH, SMALL_FONT_SCALE), color), align
        )

    right = grid.label_width + grid.cell_width * len(grid.nodes) + 0.6
    for column, node in enumerate(grid.nodes):
        draw(grid.label_width + grid.cell_width * (column + 0.5), 0, node, "center")
    draw(right, 0, translate("scores.assigned", lang), "left", "muted")
    for row, resource in enumerate(grid.resources, 1):
        draw(0, row, resource, "left")
        if assigned := matrix.assignments[resource]:
            draw(right, row, assigned, "left")
        else:  # A spare clone instance is not a problem.
            draw(right, row, translate("scores.unassigned", lang), "left", "muted" if ":" in resource else "error")


def _draw_cells(ax: Axes, matrix: ScoreMatrix, grid: _ScoreGrid) -> None:
    palette = get_palette(ax)
    largest = max((abs(s) for row in matrix.scores.values() for s in row.values() if abs(s) < INFINITY), default=1)
    for row, resource in enumerate(grid.resources, 1):
        for column, node in enumerate(grid.nodes):
            score = matrix.scores[resource].get(node)
            color, opacity = palette.muted, 0.03 if score is None else 0.14
            if score:
                color = palette.accent if score > 0 else palette.error
                opacity = 0.34 if abs(score) >= INFINITY else 0.1 + 0.14 * abs(score) / largest
            x, y = grid.label_width + grid.cell_width * column, ROW_HEIGHT * row
            cell = Rectangle((x + 0.12, y + 0.12), grid.cell_width - 0.24, ROW_HEIGHT - 0.24, in_layout=False)
            cell.set(facecolor=blend(ax, color, opacity), linewidth=0)
            if node == matrix.assignments[resource]:
                cell.set(edgecolor=palette.ok, linewidth=1.8, zorder=2)
            ax.add_artist(cell)
            draw_text(ax, x + grid.cell_width / 2, y + ROW_HEIGHT / 2, BoxLine(_format_score(score)))


def _format_score(score: int | None) -> str:
    return "·" if score is None else format_score(score).replace("INFINITY", "INF").replace("-", "−")


def _describe(matrix: ScoreMatrix, lang: str) -> str:
    sentences = []
    for resource, row in matrix.scores.items():
        scores = [
            translate("scores.alt.score", lang, node=n, score=format_score(row[n])) for n in matrix.nodes if n in row
        ]
        node = matrix.assignments[resource]
        key = "scores.alt.assigned" if node else "scores.alt.unassigned"
        details = format_list(scores, lang) or translate("scores.alt.no_candidates", lang)
        sentences.append(translate(key, lang, resource=resource, node=node, scores=details))
    return " ".join(sentences)
