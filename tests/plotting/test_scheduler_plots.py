"""Tests for the content and legibility of the constraint, transition, and score plots."""

import re
from collections.abc import Callable
from io import BytesIO

import pytest
from matplotlib import pyplot
from matplotlib.axes import Axes
from matplotlib.figure import Figure

from hasim import Session
from hasim.core.cib import Cib
from hasim.i18n import LANGUAGES, translate
from hasim.plotting.constraints import plot_constraints
from hasim.plotting.scores import plot_scores
from hasim.plotting.transition import plot_transition
from tests.plotting.inspection import find_defects, read_texts
from tests.support.configurations import ALL_CONSTRAINT_KINDS, load_case
from tests.support.sample_sessions import RECORDED, build_large_cib, get_sample_session

pytestmark = pytest.mark.slow

Plot = Callable[..., Axes]
each_plot = pytest.mark.parametrize("plot", [plot_constraints, plot_transition, plot_scores])


@each_plot
@pytest.mark.conformance
@pytest.mark.exhaustive(sample=9)
@pytest.mark.parametrize("case", RECORDED)
def test_recorded_configuration_is_legible(plot: Plot, case: str) -> None:
    ax = plot(load_case(case)[0], lang=LANGUAGES[len(case) % 2])
    assert find_defects(ax.figure) == []
    assert ax.get_label()


@each_plot
def test_large_cluster_fits_small_subplot(plot: Plot) -> None:
    figure = Figure(figsize=(7, 3))
    ax, other = figure.subplots(1, 2)
    assert plot(build_large_cib(), ax=ax) is ax
    assert find_defects(figure) == []
    assert "not shown" in " ".join(read_texts(figure))
    assert all(text.get_fontsize() >= 4.9 and text.get_window_extent().x1 <= ax.bbox.x1 + 3 for text in ax.texts)
    assert not other.has_data()
    assert not pyplot.get_fignums()


@each_plot
def test_plot_supports_styles_resizing_and_vector_formats(plot: Plot) -> None:
    with pyplot.style.context("dark_background"):
        ax = plot(get_sample_session("failover"), lang="ja")
    assert "white" in {text.get_color() for text in ax.texts}
    ax.figure.set_size_inches(3, 2)
    assert find_defects(ax.figure) == []
    for name in ("svg", "pdf"):
        ax.figure.savefig(BytesIO(), format=name)


@each_plot
def test_plot_shows_message_without_cluster(plot: Plot) -> None:
    assert plot(Session("bare", dialect="1.1", lang="ja")).get_label() == translate("plot.no_cluster", "ja")


@pytest.mark.parametrize("lang", LANGUAGES)
def test_every_constraint_is_labeled(lang: str) -> None:
    cib = Cib.parse(ALL_CONSTRAINT_KINDS)
    ax = plot_constraints(cib, lang=lang)
    ids = {element.id for element in cib.constraints.children}
    details = {"rule 50: #uname eq n2", "d → a", "with-rsc-role=Promoted", translate("constraints.unmatched", lang)}
    assert ids | details <= set(read_texts(ax.figure))
    assert all(name in ax.get_label() for name in ids)


def test_plot_shows_number_of_omitted_constraints() -> None:
    texts = read_texts(plot_constraints(build_large_cib()).figure)
    shown = sum(bool(re.match(r"(location|colocation|order)( |$)", text)) for text in texts)
    assert translate("constraints.omitted", "en", count=len(build_large_cib().constraints.children) - shown) in texts


def test_transition_shows_progress() -> None:
    ax = plot_transition(get_sample_session("halfway"))
    assert {"▶ in progress", "pending", "node1", "node2"} <= set(read_texts(ax.figure))
    assert "stop vip on node1 (after stop httpd on node1): pending." in ax.get_label()


def test_unknown_transition_creates_no_figure() -> None:
    with pytest.raises(ValueError, match="99"):
        plot_transition(get_sample_session("failover"), 99)
    assert not pyplot.get_fignums()


def test_score_row_shows_values_and_assignment() -> None:
    ax = plot_scores(get_sample_session("failover"))
    cells = sorted((*text.get_position(), text.get_text()) for text in ax.texts)
    row = next(y for _, y, text in cells if text == "httpd")
    assert [text for _, y, text in cells if y == row] == ["httpd", "−INF", "INF", "node2"]
    assert "httpd is assigned to node2 (-INFINITY on node1 and INFINITY on node2)." in ax.get_label()


def test_scores_include_promotion_scores() -> None:
    session = Session.from_config(
        "property stonith-enabled=false\nprimitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true\n"
    )
    ax = plot_scores(session)
    cells = sorted((*text.get_position(), text.get_text()) for text in ax.texts)
    row = next(y for _, y, text in cells if text == "dbs promotion")
    assert [text for _, y, text in cells if y == row] == ["dbs promotion", "5", "10", "node2"]
