"""The panel that compares two branches in side-by-side diagrams and a table of differences."""

from collections.abc import Sequence
from html import escape

import ipywidgets as widgets

from hasim.export.templating import render_table
from hasim.i18n import translate
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.model.controller import BoardController
from hasim.lab.model.session_diff import SessionDifference, diff_sessions
from hasim.lab.widgets.base import PANEL_STYLE, create_label, set_options, update_traits
from hasim.plotting.rendering import encode_figure, open_figure
from hasim.session import Session
from hasim.views.alt_text import describe_placement
from hasim.views.cluster_builder import build_cluster_view

CELL = "text-align:left;vertical-align:top;padding:2px 10px 2px 0"


class CompareBranchesPanel:
    """A panel that compares the current states of two selected branches."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self._following = False
        self._left, self._right = (widgets.Dropdown(options=[], layout=widgets.Layout(width="12em")) for _ in range(2))
        for made, side in ((self._left, "left"), (self._right, "right")):
            made.add_class(f"hasim-compare-{side}")
            made.observe(lambda _: self._chosen(), "value")
        words = [create_label(translate(f"panel.compare.{side}", lang)) for side in ("left", "right")]
        self._shown = widgets.HTML()
        row = widgets.HBox([words[0], self._left, words[1], self._right])
        self.widget = widgets.VBox([row, self._shown])

    def _chosen(self) -> None:
        if not self._following:
            self.refresh()

    def refresh(self) -> None:
        """Update the lists of branches, and compare the selected ones."""
        call_when_loaded(self.refresh)
        branches = self._controller.branches
        self._following = True
        try:
            fresh = self._right.value not in branches.names or self._left.value == self._right.value
            set_options(self._left, branches.names)
            set_options(self._right, branches.names)
            if fresh:
                others = [name for name in branches.names if name != self._left.value]
                update_traits(self._right, value=next(iter(others), self._left.value))
        finally:
            self._following = False
        left, right = branches.get(self._left.value), branches.get(self._right.value)
        if left is None or right is None or left is right:
            text = escape(translate("panel.compare.single_branch", self._lang))
            update_traits(self._shown, value=f'<div class="hasim-compare" style="{PANEL_STYLE}">{text}</div>')
            return
        sides = ((self._left.value, left), (self._right.value, right))
        update_traits(self._shown, value=render_comparison(sides, self._lang))


def render_comparison(sides: Sequence[tuple[str, Session]], lang: str) -> str:
    """Render two named sessions as side-by-side diagrams with a table of their differences."""
    found = diff_sessions(sides[0][1], sides[1][1], lang)
    picks = {pick for each in found for pick in each.picks}
    status = get_plot_status(lang)
    notice = f"<p>{escape(status)}</p>" if status else ""
    if status:
        bodies = [escape(describe_placement(build_cluster_view(session), lang)) for _, session in sides]
    else:
        bodies = [_render_placement(session, lang, picks) for _, session in sides]
    pictures = [
        f'<figure style="flex:1 1 360px;min-width:0;margin:0"><figcaption><b>{escape(_format_caption(side, lang))}</b>'
        f"</figcaption>{body}</figure>"
        for side, body in zip(sides, bodies, strict=True)
    ]
    row = f'<div style="display:flex;flex-wrap:wrap;gap:12px">{"".join(pictures)}</div>'
    table = _render_table(found, sides, lang)
    return f'<div class="hasim-compare" lang="{lang}" style="{PANEL_STYLE}">{row}{notice}{table}</div>'


def _format_caption(side: tuple[str, Session], lang: str) -> str:
    return translate("compare.caption", lang, name=side[0], seconds=f"{side[1].time:.0f}")


def _render_placement(session: Session, lang: str, highlight: set[str]) -> str:
    from hasim.plotting.placement import plot_placement, suggest_size

    with open_figure() as figure:
        figure.set_size_inches(suggest_size(session, lang=lang))
        ax = plot_placement(session, ax=figure.add_axes((0.01, 0.01, 0.98, 0.98)), lang=lang, highlight=highlight)
        ax.set_title("")
        return encode_figure(figure).to_html()


def _render_table(found: Sequence[SessionDifference], sides: Sequence[tuple[str, Session]], lang: str) -> str:
    """Render the differences as an HTML table."""
    if not found:
        return f"<div>{escape(translate('compare.same', lang))}</div>"
    names = [translate("compare.kind", lang), translate("compare.item", lang), sides[0][0], sides[1][0]]
    rows = [(translate(f"compare.{each.kind}", lang), each.what, each.here, each.there) for each in found]
    count = escape(translate("compare.count", lang, count=len(found)))
    return f"<div>{count}</div>{render_table(names, rows, cell_style=CELL)}"
