"""The caption and the figure at the end of a cell that changed the cluster, which are saved with the notebook.

``caption.ts`` hides a caption while the live diagram shows the same headline, and ``dock.css`` hides a figure that
the learner has watched on the docked Board. After Run All, the figures are visible.
"""

import asyncio
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from html import escape
from importlib import import_module
from typing import Any, Final
from uuid import uuid4

from hasim.lab import kernel
from hasim.lab.inline_board import is_board_inline, move_board
from hasim.lab.libraries import call_when_loaded, get_plot_status
from hasim.lab.notebook import CELL, display_output
from hasim.lab.widgets.cluster_view import ClusterAnimator, ShownAnimation
from hasim.lab.widgets.static_copy import StaticCopy
from hasim.plotting.rendering import render_overview
from hasim.session import Session
from hasim.views.cluster_builder import build_cluster_view
from hasim.views.diagram.serialize import serialize_view

PRELOADED: Final = "hasim.simulator.tools.completion"
"""The module to preload, which the first steps need but the first view does not."""
PRELOAD_DELAY_SECONDS: Final = 1.0
STYLE: Final = "margin:4px 0;font-size:13px;line-height:1.4"
_boardless_animators: dict[str, ClusterAnimator] = {}
"""The animation state of sessions that are used without a Board, by language."""
_mirror_ids: list[str] = []


def display_results(source: str) -> None:
    """Display the result for each session that the last cell changed, then preload a module for the next steps."""
    # Do not repeat a plot that the cell has displayed itself.
    displayed = _pop_displayed_state()
    has_changed = False
    for session, animator in _iter_sessions():
        change = animator.finish()
        if change is not None and _is_visible_change(change, session):
            _display_result(change, session, animator.lang, with_plot=displayed is not session.world)
            if session is kernel.CURRENT.session:
                has_changed = True
    _display_inline_board(source, has_changed=has_changed)
    if PRELOADED not in sys.modules:
        with suppress(RuntimeError):  # There is no event loop.
            asyncio.get_running_loop().call_later(PRELOAD_DELAY_SECONDS, import_module, PRELOADED)


@contextmanager
def mirror_results(display_id: str) -> Iterator[None]:
    """Copy results to an existing output, because the content of an Output widget is not saved."""
    _mirror_ids.append(display_id)
    try:
        yield
    finally:
        _mirror_ids.pop()


def _display_inline_board(source: str, *, has_changed: bool) -> None:
    """Without the extension, move the Board below a cell that has used it or belongs to a lesson."""
    view = kernel.CURRENT.view
    if view is None or CELL.has_board or _mirror_ids or not is_board_inline():  # A prediction already has the Board.
        return
    uses_cluster = source.lstrip().startswith(("%%on ", "%%write ", "%%predict "))
    if has_changed or kernel.CURRENT.lesson or uses_cluster:
        StaticCopy().display(move_board(view, replay=has_changed))


def _iter_sessions() -> Iterator[tuple[Session, ClusterAnimator]]:
    """Yield each session in use with its animator."""
    for view in dict.fromkeys(kernel.CURRENT.views_by_session.values()):
        if view.controller.hidden or view.controller.investigating:
            view.animator.finish()  # Discard the result, which must stay concealed.
        else:
            yield view.controller.session, view.animator

    # A session selected with `use` has no Board, and so no animator of its own.
    session = kernel.CURRENT.session
    if session is not None and kernel.CURRENT.view is None:
        animator = _boardless_animators.setdefault(session.lang, ClusterAnimator(None, session.lang))
        animator.show(session, name="")
        yield session, animator


def _pop_displayed_state() -> object:
    """Return the state that the cell itself displayed with ``session.plot()``, if any."""
    if "hasim.plotting._axes" not in sys.modules:  # Nothing has been plotted, so avoid the slow import.
        return None
    from hasim.plotting._axes import DescribedFigure

    state = DescribedFigure.last_overview
    DescribedFigure.last_overview = None
    return state


def _is_visible_change(change: ShownAnimation, session: Session) -> bool:
    if change.animation.summary:
        return True
    before, after = (serialize_view(build_cluster_view(world), "en") for world in (change.before, session.world))
    return before["nodes"] != after["nodes"] or before["inactive"] != after["inactive"]


def _display_result(change: ShownAnimation, session: Session, lang: str, *, with_plot: bool) -> None:
    """Display the caption and the figure of a change. If matplotlib is still loading, add the figure later."""
    display_id = uuid4().hex
    mirrors = tuple(_mirror_ids)  # Other outputs that get a copy; see `mirror_results`.
    view = kernel.CURRENT.views_by_session.get(id(session))
    is_on_board = view is not None

    def publish(source: Session, *, update: bool) -> None:
        data, metadata = _build_bundle(change, source, lang, with_plot=with_plot, is_on_board=is_on_board)
        display_output(data, metadata=metadata, display_id=display_id, update=update)
        for mirror in mirrors:
            display_output(data, metadata=metadata, display_id=mirror, update=True)

    publish(session, update=False)
    if get_plot_status(lang):  # Plots are unavailable.
        snapshot = session.fork()
        call_when_loaded(lambda: publish(snapshot, update=True))


def _render_small(text: str) -> str:
    # The browser's default size would be less than 11 px in JupyterLab.
    return f'<small style="font-size:.85em">{escape(text)}</small>'


def _build_bundle(
    change: ShownAnimation, session: Session, lang: str, *, with_plot: bool, is_on_board: bool
) -> tuple[dict[str, str], dict[str, Any]]:
    """Return the MIME bundle with the caption and the plot of a change, and its metadata."""
    sentence = change.animation.summary
    status = get_plot_status(lang)  # The reason why plots are unavailable, or "".
    data = {"text/plain": sentence}
    metadata: dict[str, Any] = {}
    body = _render_small(status) if status else ""
    if with_plot and not status:
        plot = render_overview(session, lang)
        data = {"text/plain": f"{sentence}\n{plot.alt_text}", "image/png": plot.to_base64()}
        metadata["image/png"] = {"alt": plot.alt_text, "width": plot.width, "height": plot.height}
        body = plot.to_html()  # JupyterLab and nbconvert ignore the "alt" metadata of an image output.
    caption = f'<figcaption style="margin:0 0 4px">{escape(sentence)}</figcaption>'
    attributes = f'class="hasim-result" data-hasim-animation="{change.name}" lang="{lang}" style="{STYLE}"'
    if is_on_board:
        attributes += ' data-hasim-on-board="true"'
    return data | {"text/html": f"<figure {attributes}>{caption}{body}</figure>"}, metadata
