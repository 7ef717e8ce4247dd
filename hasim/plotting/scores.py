"""Heat map of the allocation scores."""

from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import Final

from matplotlib.axes import Axes
from matplotlib.patches import Rectangle

from hasim.core.cib import INFINITY
from hasim.core.cib.score import format_score
from hasim.core.cib.value_parsing import natural_key
from hasim.i18n import format_list, translate
from hasim.plotting import _diagram
from hasim.plotting._axes import (
    SMALL_FONT_SCALE,
    blend,
    check_axes,
    clamp,
    create_axes,
    get_palette,
    measure_text,
    shorten_text,
    show_message,
)
from hasim.plotting._diagram import LABEL_WIDTH, BoxLine, Diagram, draw_text
from hasim.views.labels import abbreviate_list
from hasim.views.scores import ScoreMatrix, ScoreRow, build_score_matrix
from hasim.views.session_protocol import SchedulerSource, get_language

MAX_RESOURCES: Final = 30
MAX_NODES: Final = 16
ROW_HEIGHT: Final = 1.7


@dataclass
class _ScoreGrid(Diagram):
    rows: list[ScoreRow]
    nodes: list[str]
    label_width: float
    cell_width: float


def plot_scores(
    source: SchedulerSource,
    *,
    ax: Axes | None = None,
    lang: str | None = None,
    legend: bool = True,
    primitives: Collection[str] | None = None,
    focus: Collection[str] = (),
    seen_from: str | None = None,
) -> Axes:
    """Plot the scores of `primitives`, keeping those in `focus` if some rows do not fit. See `PlotAccessor.scores`."""
    lang = lang or get_language(source)
    matrix = build_score_matrix(source, seen_from)
    if matrix and primitives is not None:
        rows = tuple(row for row in matrix.rows if row.primitives.intersection(primitives))
        matrix = replace(matrix, rows=rows)
    ax = create_axes(_compute_size(matrix, lang)) if ax is None else check_axes(ax)
    title = translate("scores.title", lang)
    if matrix is None or not matrix.rows:
        return show_message(ax, title, translate("scores.none" if matrix else "plot.no_cluster", lang))
    ax.set_axis_off()
    grid = _fit(matrix, _diagram.get_available_size(ax), lang, focus, legend=legend)
    _draw_labels(ax, grid, lang)
    _draw_cells(ax, grid)
    return _diagram.finish_diagram(ax, grid, title, _describe(matrix, lang))


def suggest_size(source: SchedulerSource, *, lang: str | None = None) -> tuple[float, float]:
    """Return a suitable figure width and height in inches."""
    return _compute_size(build_score_matrix(source), lang or get_language(source))


def _compute_size(matrix: ScoreMatrix | None, lang: str) -> tuple[float, float]:
    if matrix is None or not matrix.rows:
        return _diagram.MESSAGE_SIZE
    return _diagram.compute_figure_size(_fit(matrix, _diagram.MAX_SIZE, lang))


def _measure_column(labels: list[str]) -> float:
    return min(LABEL_WIDTH, max(measure_text(label, SMALL_FONT_SCALE) for label in labels)) + 0.8


def _format_name(row: ScoreRow, lang: str) -> str:
    return translate("scores.promotion", lang, resource=row.resource) if row.is_promotion else row.resource


def _format_chosen(row: ScoreRow, lang: str) -> str:
    """Return the first chosen node and the number of others, as in "node1 and 2 more"."""
    if not row.chosen:
        return translate("scores.unassigned", lang)
    return abbreviate_list(row.chosen, 1, lang)


def _fit(
    matrix: ScoreMatrix, max_size: tuple[float, float], lang: str, focus: Collection[str] = (), *, legend: bool = True
) -> _ScoreGrid:
    """Return the largest grid that is legible at `max_size`. It prefers the rows in `focus`, and then promotions."""
    ranked = sorted(matrix.rows, key=lambda row: (row.primitives.isdisjoint(focus), not row.is_promotion))
    max_width, _ = max_size
    max_rows = min(len(matrix.rows), MAX_RESOURCES)
    candidates = (_arrange_grid(matrix, ranked[:count], max_width, lang, legend) for count in range(max_rows, 0, -1))
    return _diagram.select_diagram(candidates, max_size)


def _arrange_grid(matrix: ScoreMatrix, kept: list[ScoreRow], max_width: float, lang: str, legend: bool) -> _ScoreGrid:
    """Lay out the `kept` rows: their names, a cell for each node that fits, and the chosen nodes."""
    rows = [row for row in matrix.rows if row in kept]
    scores = [_format_score(score) for row in rows for score in row.scores.values()]
    chosen = [_format_chosen(row, lang) for row in rows]
    name_width = _measure_column([_format_name(row, lang) for row in rows])
    cell_width = _measure_column([*matrix.nodes, *scores, "00000"])  # At least five digits wide.
    chosen_width = _measure_column([translate("scores.assigned", lang), *chosen])

    # Drop the column of chosen nodes if all cells then fit. The cells of those nodes are outlined anyway.
    available = max_width / _diagram.get_min_scale() - name_width - 0.5
    all_cells_width = len(matrix.nodes) * cell_width
    if all_cells_width <= available < all_cells_width + chosen_width:
        chosen_width = 0
    nodes = _select_nodes(matrix, rows, capacity=int((available - chosen_width) / cell_width))

    # Widen the cells if there is room to spare.
    room_for_cells = min(max_width - 1, 42) - name_width - chosen_width
    cell_width = clamp(room_for_cells / max(1, len(nodes)), cell_width, 8)
    width = name_width + cell_width * len(nodes) + chosen_width
    height = ROW_HEIGHT * (len(kept) + 1)

    notes = _list_legend(rows, matrix.dc, lang) if legend else []
    omitted = {"resources": len(matrix.rows) - len(kept), "nodes": len(matrix.nodes) - len(nodes)}
    notes += [translate(f"scores.omitted.{kind}", lang, count=count) for kind, count in omitted.items() if count]
    return _ScoreGrid((width, height), [" ".join(notes)], rows, nodes, name_width, cell_width)


def _select_nodes(matrix: ScoreMatrix, rows: list[ScoreRow], capacity: int) -> list[str]:
    """Return the nodes that fit, in natural order. The chosen nodes of the rows are preferred."""
    count = max(1, min(MAX_NODES, capacity))
    chosen = [node for row in rows for node in row.chosen]
    by_priority = list(dict.fromkeys([*chosen, *sorted(matrix.nodes, key=natural_key)]))
    return sorted(by_priority[:count], key=natural_key)


def _list_legend(rows: list[ScoreRow], dc: str, lang: str) -> list[str]:
    """Return the sentences that explain the grid and name the source of its scores."""
    applies = {"legend": True, "legend.implied": any(row.implied for row in rows), "source": dc}
    return [translate(f"scores.{topic}", lang, node=dc) for topic in applies if applies[topic]]


def _draw_labels(ax: Axes, grid: _ScoreGrid, lang: str) -> None:
    """Draw the header, and the name and the chosen nodes of each row."""
    grid_width, _ = grid.body

    def draw(x: float, row: int, text: str, align: str, color: str = "text") -> None:
        line = BoxLine(shorten_text(text, LABEL_WIDTH, SMALL_FONT_SCALE), color)
        if x < grid_width:  # The last column may have been dropped.
            draw_text(ax, x, ROW_HEIGHT * (row + 0.5), line, align)

    chosen_x = grid.label_width + grid.cell_width * len(grid.nodes) + 0.6
    for column, node in enumerate(grid.nodes):
        draw(grid.label_width + grid.cell_width * (column + 0.5), 0, node, "center")
    draw(chosen_x, 0, translate("scores.assigned", lang), "left", "muted")
    for index, row in enumerate(grid.rows, 1):
        draw(0, index, _format_name(row, lang), "left")
        if row.chosen:
            color = "text"
        elif ":" in row.resource:  # An unassigned clone instance, such as "ping:2", is not a problem.
            color = "muted"
        else:
            color = "error"
        draw(chosen_x, index, _format_chosen(row, lang), "left", color)


def _draw_cells(ax: Axes, grid: _ScoreGrid) -> None:
    """Draw each score in a cell whose color shows its sign and size, and outline the chosen nodes.

    An implied score, a -INFINITY that only follows from other assignments, is gray and in parentheses.
    """
    palette = get_palette(ax)
    magnitudes = [abs(score) for row in grid.rows for score in row.scores.values()]
    largest_finite = max((magnitude for magnitude in magnitudes if magnitude < INFINITY), default=1)
    for index, row in enumerate(grid.rows, 1):
        for column, node in enumerate(grid.nodes):
            score = row.scores.get(node)
            if score and node not in row.implied:
                color = palette.accent if score > 0 else palette.error
                opacity = 0.34 if abs(score) >= INFINITY else 0.1 + 0.14 * abs(score) / largest_finite
            else:
                color = palette.muted
                opacity = 0.03 if score is None else 0.14
            x = grid.label_width + grid.cell_width * column
            y = ROW_HEIGHT * index
            cell = Rectangle((x + 0.12, y + 0.12), grid.cell_width - 0.24, ROW_HEIGHT - 0.24, in_layout=False)
            cell.set(facecolor=blend(ax, color, opacity), linewidth=0)
            if node in row.chosen:
                cell.set(edgecolor=palette.ok, linewidth=1.8, zorder=2)
            ax.add_artist(cell)
            text = _format_score(score)
            if node in row.implied:
                text = f"({text})"
            draw_text(ax, x + grid.cell_width / 2, ROW_HEIGHT * (index + 0.5), BoxLine(text))


def _format_score(score: int | None) -> str:
    return "·" if score is None else format_score(score).replace("INFINITY", "INF").replace("-", "−")


def _describe(matrix: ScoreMatrix, lang: str) -> str:
    """Return the alternative text, with a sentence for each row."""
    sentences = []
    for row in matrix.rows:
        by_node = [(node, format_score(row.scores[node])) for node in matrix.nodes if node in row.scores]
        scores = [translate("scores.alt.score", lang, node=node, score=score) for node, score in by_node]
        key = "scores.alt.assigned" if row.chosen else "scores.alt.unassigned"
        details = format_list(scores, lang) or translate("scores.alt.no_candidates", lang)
        nodes = format_list(row.chosen, lang)
        sentences.append(translate(key, lang, resource=_format_name(row, lang), node=nodes, scores=details))
    return " ".join(sentences)
