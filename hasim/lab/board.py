"""The Board: an animated diagram of a cluster, with controls to operate, break and repair it."""

from __future__ import annotations

import reprlib
from collections.abc import Iterable
from html import escape
from pathlib import Path
from typing import TYPE_CHECKING, Any

import ipywidgets as widgets
import traitlets

from hasim.course.lessons.notebooks import language
from hasim.i18n import translate
from hasim.lab import kernel
from hasim.lab.board_view import BoardView
from hasim.lab.dock import DOCK, PLACEHOLDER_MIME_TYPE, BoardPlaceholder
from hasim.lab.extensions import INSTALL_COMMAND
from hasim.lab.inline_board import is_board_inline, move_board
from hasim.lab.magics.registration import register_magics
from hasim.lab.model.autosave import choose_autosave_path
from hasim.lab.model.controller import BoardController
from hasim.lab.model.lecture import ScriptRows
from hasim.lab.notebook import (
    CELL,
    call_after_cell,
    display_output,
    find_variable_name,
    is_batch_run,
    rebind_variables,
)
from hasim.lab.widgets.static_copy import WIDGET_MIME_TYPE
from hasim.plotting.rendering import render_overview
from hasim.session import Session

if TYPE_CHECKING:
    import pandas as pd


class Board(widgets.Box):  # type: ignore[misc]
    """An animated diagram of a session's cluster, with controls to operate, break, and repair it.

    Make it the last expression of a cell to display it. The cell magics use the session of the newest Board.
    A Board is a widget, so ``ipywidgets.HBox([Board(a), Board(b)])`` shows two clusters side by side in the cell.

    Like the buttons, the methods apply a command, let the cluster settle, and update the diagram. One `undo` reverts
    the whole call. A rejected command raises the same error as the `Session` method of that name.

    Parameters
    ----------
    session : Cluster or Session
        The cluster to show. The Board changes it in place, and follows the changes of cells and other widgets.
    lang : str, optional
        The language of the user interface, such as "en" or "ja". Defaults to the session's language.
    autosave : bool or str, optional
        Where the session is saved after each input: True for the folder ``.hasim`` beside the notebook, the path of
        another folder, or False to disable saving. The default comes from ``HASIM_AUTOSAVE``. If that variable is
        unset, sessions are saved in notebooks but not in Voila.
    script : iterable of dict, str or Path, optional
        A demo to step through: session inputs with optional ``note`` and ``hide`` keys, or the path of a session
        file.
    title : str, optional
        The label of the Board's tab. Defaults to the name of the variable that holds the session.
    **kwargs
        The keywords of an ``ipywidgets.Box``, such as ``layout``, except ``children``. They take effect when the Board
        is inside another box. A Board that is displayed by itself fills the side panel.

    Attributes
    ----------
    controller : BoardController
        The state and commands that the widgets share. For use within hasim.
    view : BoardView
        The widgets. For use within hasim.

    Raises
    ------
    TypeError
        If `session` is not a cluster, or a keyword is unknown.
    SessionError
        If `script` has an invalid input or was written for another scenario.

    Examples
    --------
    >>> from hasim import Session
    >>> from hasim.lab import Board
    >>> board = Board(Session("tutorial"), autosave=False)
    >>> board.power("node1", on=False)
    >>> board.session.running()["httpd"]
    ['node2']
    >>> board.undo()
    >>> board.session.running()["httpd"]
    ['node1']

    Observe `revision` to follow the Board with your own code:

    >>> board.observe(lambda change: print(board.session.fail_count("httpd", "node1")), "revision")
    >>> board.kill("httpd")
    1
    >>> board.undo()
    0
    """

    revision = traitlets.Int(read_only=True)
    """A read-only trait that increases once for each action, undo, and redo, after the session has changed.

    The changes that a cell or a widget's callback makes to the session itself count as one action, when it ends.
    """

    def __init__(
        self,
        session: Session,
        *,
        lang: str | None = None,
        autosave: bool | str | None = None,
        script: ScriptRows | str | Path | None = None,
        title: str = "",
        **kwargs: Any,
    ) -> None:
        if not isinstance(session, Session):
            raise TypeError(translate("board.not_a_cluster", lang or language(), value=reprlib.repr(session)))
        for keyword in kwargs:  # traitlets would only warn about a misspelled keyword.
            if keyword == "children" or keyword not in widgets.Box.class_trait_names():
                raise TypeError(f"Board() got an unexpected keyword argument {keyword!r}")
        self.controller = controller = BoardController(session, lang or session.lang)
        if script is not None:
            controller.lecture.load(script)
        title = title or find_variable_name(session, session.name or session.replay.scenario)
        self.view = view = BoardView(controller, title)
        super().__init__([view.widget], **kwargs)
        self.add_class("hasim-embedded")  # Only a container renders this box. The dock renders its child.
        # Set when the Board is displayed by itself, as opposed to inside a container.
        self._has_placeholder = False
        view.observe_embedding(self._on_embedded)
        # Observers run in this order: a step is drawn, then saved, and then the result of saving is reported.
        if path := choose_autosave_path(autosave, session.replay.header):
            controller.enable_autosave(path)
            controller.observe(lambda _: view.show_autosave_notices(), "revision")
        controller.observe(self._on_refresh, "revision")
        controller.observe(self._on_session_replaced, "session")
        session.replay.add_listener(self._on_session_change)
        controller.observe(lambda _: DOCK.send_state(), "large")
        controller.observe(lambda change: rebind_variables(change["old"].current, controller.session), "branches")
        register_magics()
        kernel.activate(view)
        # The page is rerunning the cell to restore the notebook, so resume without asking.
        if DOCK.resuming and controller.autosave:
            controller.autosave.resume()
        if DOCK.resuming:
            DOCK.restore_board(view)
        controller.refresh()
        self._counted_session, self._counted_world = self.session, self.session.world
        controller.observe(self._update_revision, "revision")
        DOCK.add(view)
        controller.observe(lambda _: DOCK.save_board(view), ["selected", "followed", "scored", "uncommitted"])
        if is_batch_run():
            call_after_cell(self._embed_picture)

    @property
    def session(self) -> Session:
        """The session that is shown. It changes when another branch or session is opened."""
        return self.controller.session

    @property
    def caption(self) -> str:
        """The text above the diagram once the cluster rests."""
        return self.view.animator.caption

    @property
    def lang(self) -> str:
        """The language of the user interface."""
        return self.controller.lang

    @property
    def auto(self) -> bool:
        """Whether the cluster settles after each command. If set to False, advance with `step` or `settle`."""
        return self.controller.auto

    @auto.setter
    def auto(self, value: bool) -> None:
        self.controller.auto = bool(value)

    @property
    def hidden(self) -> bool:
        """Whether results are concealed so that a class can predict them. Set it to False to reveal them."""
        return self.controller.hidden

    @hidden.setter
    def hidden(self, value: bool) -> None:
        self.controller.hidden = bool(value)

    @property
    def large(self) -> bool:
        """Whether the Board fills the window in large type, for a projector. This property is writable."""
        return self.controller.large

    @large.setter
    def large(self, value: bool) -> None:
        self.controller.large = bool(value)

    def kill(self, resource: str, node: str | None = None) -> None:
        """Make a resource fail. See :meth:`hasim.session.Session.kill` for the parameters."""
        self.controller.kill(resource, node)

    def cleanup(self, resource: str | None = None, node: str | None = None) -> None:
        """Clear the failures of one or all resources. See :meth:`hasim.session.Session.cleanup` for the parameters."""
        self.controller.cleanup(resource, node)

    def move(self, resource: str, node: str, force: bool = False) -> None:
        """Move a resource to a node. See :meth:`hasim.session.Session.move` for the parameters."""
        self.controller.move(resource, node, force)

    def ban(self, resource: str, node: str) -> None:
        """Keep `resource` off `node` until `unmove`."""
        self.controller.perform("ban", resource, node=node)

    def unmove(self, resource: str) -> None:
        """Remove the constraints that `move` and `ban` created for `resource`."""
        self.controller.perform("unmove", resource)

    def stop(self, resource: str) -> None:
        """Stop `resource` until `start`, without counting a failure."""
        self.controller.perform("stop", resource)

    def start(self, resource: str) -> None:
        """Let the cluster start `resource` again after `stop`."""
        self.controller.perform("start", resource)

    def standby(self, node: str) -> None:
        """Put `node` into standby mode."""
        self.controller.perform("standby", node)

    def online(self, node: str) -> None:
        """Take `node` out of standby mode."""
        self.controller.perform("online", node)

    def power(self, node: str, on: bool) -> None:
        """Switch `node` on, or cut its power if `on` is False."""
        self.controller.power(node, on)

    def partition(self, *groups: Iterable[str]) -> None:
        """Split the network. See :meth:`hasim.session.Session.partition` for the parameters."""
        self.controller.partition(*groups)

    def heal(self) -> None:
        """Restore all cut links between the nodes."""
        self.controller.heal()

    def fault(self, kind: str, **where: Any) -> None:
        """Inject or repair a fault. See :meth:`hasim.session.Session.fault` for the parameters."""
        self.controller.fault(kind, **where)

    def step(self) -> None:
        """Advance simulated time to the next event."""
        self.controller.step()

    def settle(self) -> None:
        """Advance simulated time until the cluster is idle, for at most 600 seconds."""
        self.controller.settle()

    def undo(self) -> None:
        """Revert the last click, method call, or cell that changed the session."""
        self.controller.undo()

    def redo(self) -> None:
        """Reapply what `undo` reverted."""
        self.controller.redo()

    def why(self, name: str) -> None:
        """Explain the state of the resource or node `name` in a panel, unless `hidden` is set."""
        self.session.why(name)  # Raises for an unknown name.
        self.controller.explain(name)

    def open(self, session: Session | None = None, *, note: str = "") -> None:
        """Show another session and discard the predictions.

        The autosave file of the current session is kept under another name. Notebook variables that hold the current
        session are rebound to the new one.

        Parameters
        ----------
        session : Session, optional
            The session to show. It can have different nodes than the current session. Without it, this method only
            connects the widget to the page, as it does for every widget.
        note : str, optional
            The text for the status bar.
        """
        if session is None:
            super().open()
        else:
            self.controller.open(session, note=note)

    def close(self) -> None:
        """Remove the Board from the page, and stop following and saving its session, which stays usable."""
        # ipywidgets also calls this for a Board that is already closed, or whose arguments were rejected.
        if self.comm is None:
            return
        controller = self.controller
        controller.clock_running = False
        controller.session.replay.remove_listener(self._on_session_change)
        if controller.autosave:
            controller.autosave.close()
        controller.unobserve_all()
        kernel.deactivate(self.view)
        DOCK.remove(self.view)
        self.view.close()
        super().close()

    def predictions(self) -> pd.DataFrame:
        """Return the predictions that have been revealed.

        Returns
        -------
        pandas.DataFrame
            One row per prediction. `predicted_at`, `revealed_at`: simulated seconds. `kind`: the question, such as
            "where". `resource`, `node`: its subject. `answer`, `truth`: the predicted and the actual value. `hit`:
            whether the prediction was right.
        """
        return self.controller.prediction_log.to_frame()

    def _on_refresh(self, _: object) -> None:
        if not self.controller.is_ticking:
            DOCK.show(self.view)

    def _on_session_replaced(self, change: dict[str, Session]) -> None:
        change["old"].replay.remove_listener(self._on_session_change)
        change["new"].replay.add_listener(self._on_session_change)
        kernel.activate(self.view)

    def _on_session_change(self) -> None:
        """Follow a change that was made elsewhere. The Board's own steps and ticks end with a refresh."""
        if not (self.controller.is_in_step or self.controller.is_ticking):
            kernel.request_refresh(self.view)

    def _update_revision(self, _: object) -> None:
        """Count a refresh only if the session has changed, because a change of mode also causes one."""
        session = self.session
        if session is not self._counted_session or session.world is not self._counted_world:
            self._counted_session, self._counted_world = session, session.world
            self.set_trait("revision", self.revision + 1)

    def _on_embedded(self) -> None:
        if not self._has_placeholder:  # A placeholder refers the reader to the dock.
            DOCK.remove(self.view)

    def _embed_picture(self) -> None:
        if not self._has_placeholder:  # The Board may be in a container.
            self.children = [widgets.HTML(self._render_picture())]

    def __repr__(self) -> str:
        return f"<Board {self.view.title!r}>"

    def _ipython_display_(self) -> None:
        """Display the Board: as a picture in a batch run, and otherwise in the dock or below the cell."""
        if self.comm is None:
            display_output({"text/plain": translate("board.closed", self.lang)})
            return
        self._has_placeholder = True
        view = self.view
        DOCK.add(view)
        text = translate("board.side_panel", self.lang)
        CELL.has_board = True
        # The page picks one MIME type. The extension renders this one, which refers to the dock.
        placeholder: BoardPlaceholder = {"key": view.name, "cell": view.cell_id, "lang": self.lang, "text": text}
        bundle = {PLACEHOLDER_MIME_TYPE: placeholder, "text/plain": translate("board.static", self.lang)}
        if is_batch_run():
            display_output({**bundle, "text/html": self._render_picture()})
            return
        widget = view.widget
        if is_board_inline():
            widget = move_board(view)
            # A page that cannot display any widget shows the plain text.
            bundle["text/plain"] = f"{translate('extensions.needed', self.lang)}\n\n{INSTALL_COMMAND}"
        model = {"version_major": 2, "version_minor": 0, "model_id": widget.model_id}
        display_output({**bundle, WIDGET_MIME_TYPE: model})

    def _render_picture(self) -> str:
        """Render what replaces the Board for a reader without a kernel. A concealed cluster stays concealed."""
        is_concealed = self.controller.hidden or self.controller.investigating
        image = "" if is_concealed else render_overview(self.session, self.lang).to_html()
        caption = f"<figcaption>{escape(translate('board.static', self.lang))}</figcaption>"
        return f'<figure class="hasim-board-picture" style="margin:4px 0">{image}{caption}</figure>'
