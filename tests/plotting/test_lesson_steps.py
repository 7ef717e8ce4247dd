"""Tests that the plots are legible after every step of every lesson."""

from collections.abc import Iterator
from itertools import cycle

import pytest
from matplotlib import pyplot, rc_context
from matplotlib.figure import Figure

from hasim import Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.i18n import LANGUAGES, translate
from hasim.plotting import rendering
from hasim.plotting._axes import _load_japanese_font, select_fonts
from hasim.plotting.accessor import PLOT_KINDS
from hasim.plotting.overview import plot_recent
from hasim.plotting.rendering import CELL_WIDTH_PIXELS, CSS_DPI, open_figure
from tests.plotting.inspection import find_defects, find_omissions

BOARD_SIZE_PIXELS = (640, 245)
MIN_TEXT_PIXELS = 11
RECORDED_LESSONS = [lesson.name for lesson in LESSONS if get_builtin_path(lesson.name, "crm").exists()]


def iter_steps(lesson: str) -> Iterator[tuple[str, Session, str]]:
    """Yield the id of each cell that starts or changes the lesson's cluster, the session, and alternating languages."""
    languages = cycle(LANGUAGES)
    for cell in parse_cells(get_builtin_path(lesson, "crm").read_text(encoding="utf-8")):
        if cell.header:
            session = Session._from_header(cell.header)
        for data in cell.inputs:
            session.apply(data)
        if cell.header or cell.inputs:
            yield cell.id, session, next(languages)


def find_overview_defects(session: Session, lang: str, size: tuple[int, int]) -> list[str]:
    with open_figure() as figure:
        figure.set_dpi(CSS_DPI)
        plot_recent(session, figure, (size[0] / CSS_DPI, size[1] / CSS_DPI), lang)
        return [*find_defects(figure, min_text_pixels=MIN_TEXT_PIXELS), *find_omissions(figure.axes[-1], lang)]


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize("lesson", RECORDED_LESSONS)
def test_figure_of_each_step_is_legible(lesson: str) -> None:
    defects = []
    for cell, session, lang in iter_steps(lesson):
        for size in (BOARD_SIZE_PIXELS, (CELL_WIDTH_PIXELS, 0)):
            defects += [(cell, size, defect) for defect in find_overview_defects(session, lang, size)]
    assert defects == []


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize("lesson", RECORDED_LESSONS)
def test_each_plot_of_each_step_is_legible(lesson: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Consecutive steps draw similar plots, so each plot goes through both sizes and both languages in four steps."""
    defects = []

    def inspect(figure: Figure, *_: object) -> None:
        figure.set_dpi(CSS_DPI)
        defects.extend((cell, kind, defect) for defect in find_defects(figure, min_text_pixels=MIN_TEXT_PIXELS))

    monkeypatch.setattr(rendering, "encode_figure", inspect)
    for step, (cell, session, lang) in enumerate(iter_steps(lesson)):
        for index, kind in enumerate(PLOT_KINDS):
            if (step // len(LANGUAGES) + index) % 2:
                rendering.render_plot(kind, session, lang=lang)
                continue
            figure = getattr(session.plot, kind)(lang=lang).figure
            assert isinstance(figure, Figure)
            defects += [(cell, kind, "default size", defect) for defect in find_defects(figure)]
            pyplot.close(figure)
    assert defects == []


def test_symbols_are_drawn_if_the_only_font_is_japanese() -> None:
    """Importing matplotlib_fontja, as some lessons do, makes it the only font."""
    with rc_context({"font.family": _load_japanese_font()}):
        figure = Figure()
        text = figure.text(0.1, 0.5, "✖ " + translate("plot.action.kill", "ja"))
        assert find_defects(figure) != []
        select_fonts([text])
        assert find_defects(figure) == []
