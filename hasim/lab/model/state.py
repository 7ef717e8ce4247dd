"""The observable state of a Board, and the execution of the steps that change it."""

import gc
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext

from traitlets import Bool, HasTraits, Instance, Int, Tuple, Unicode

from hasim.core.cib import Unsupported
from hasim.i18n import translate
from hasim.lab.model.branches import BranchError, BranchSet
from hasim.lab.model.errors import report_error
from hasim.lab.model.user_actions import StepOutcome
from hasim.replay.log.size import SessionSizeError
from hasim.session import Session, VerbError

CAPTION = "#caption"
"""The value of `explained` that stands for the caption. It is not a valid name."""


@contextmanager
def pause_garbage_collection() -> Iterator[None]:
    """Postpone garbage collection, which would take an eighth of a step's time, or 100 ms for a full collection."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


class ObservableBoardState(HasTraits):
    """The traits that widgets observe. The lecture and the autosave use this part of the controller."""

    session = Instance(Session)
    """The session of the current branch."""
    branches = Instance(BranchSet)
    nodes = Tuple()
    """The nodes of the session at the last refresh. Adopting an alternative can change them."""
    revision = Int()
    """Incremented when the widgets must be updated from the session."""
    progress = Int()
    """Incremented when an input has been applied but the step is still running."""
    clock_running = Bool()
    """Whether simulated time advances in real time. Call `toggle_clock` to change it."""
    ticks = Int()
    """Incremented instead of `revision` when the running clock has advanced and no event has occurred."""
    auto = Bool(True)
    """Whether the cluster settles after each step while the clock is paused."""
    hidden = Bool()
    """Whether the results of steps are concealed, so that a class can predict them."""
    investigating = Bool()
    """Whether the Board offers only what an administrator has: terminals, power switches, and time."""
    predicting = Bool()
    """Whether a question about this cluster is waiting for the learner's prediction."""
    graded = Bool()
    """Whether the cluster belongs to a test, or to an exercise or the final project that has not been passed."""
    is_project = Bool()
    """Whether the learner builds the cluster from bare servers, so that the terminal matters more than the plots."""
    large = Bool()
    """Whether the Board fills the window in large type."""
    panel = Unicode()
    """The key of the open panel, or "". A step closes it to show the plots, except for the terminal and What if."""
    what_if_resets = Int()
    """Incremented when the What if panel must discard its changes."""
    scored = Unicode()
    """The resource whose scores the diagram shows, or ""."""
    selected = Unicode()
    """The resource that the toolbar acts on, or ""."""
    followed = Unicode()
    """The resource that the user last selected, which the timeline shows."""
    explained = Unicode()
    """The resource or node that is explained instead of the selected resource, `CAPTION`, or ""."""
    uncommitted = Tuple()
    """The changes that were typed at a crm prompt and not committed, without their secrets."""

    def __init__(self, session: Session, lang: str) -> None:
        super().__init__(session=session, branches=BranchSet(session, lang), nodes=session.nodes)
        self.lang = lang
        self.outcome = StepOutcome()
        self._shown_world = self._last_revealed_world = session.world
        self.captioned_steps = range(0)
        """The indexes of the steps that the diagram's caption describes."""
        self.has_lost_lines = False
        """Whether `uncommitted` was typed in an earlier kernel, so that its prompt is gone."""
        self.is_in_step = False
        """Whether `run_step` is calling its action. A refresh will follow."""
        self.is_ticking = False
        """Whether the current change comes from the running clock and not from the user."""
        self.observe(lambda _: setattr(self, "explained", ""), "selected")
        self.observe(self._forget_caption, "panel")
        self.observe(self._on_mode_change, ["hidden", "large"])
        self.observe(self._close_unavailable_panel, ["hidden", "predicting", "graded"])

    @property
    def terminal_open(self) -> bool:
        """Whether the Board's terminal is shown."""
        return self.panel == "terminal"

    @property
    def what_if_open(self) -> bool:
        """Whether the What if panel is shown."""
        return self.panel == "what_if"

    @property
    def what_if_obstacle(self) -> str:
        """The reason why the What if panel is unavailable, or "". It could reveal an answer."""
        reasons = {
            "disabled.graded": self.graded,
            "disabled.predicting": self.predicting,
            "disabled.hidden": self.hidden,
        }
        for key, applies in reasons.items():
            if applies:
                return translate(key, self.lang)
        return ""

    @property
    def is_stale(self) -> bool:
        """Whether the session has changed since the last refresh."""
        return self._shown_world is not self.session.world

    @property
    def has_hidden_steps(self) -> bool:
        """Whether the session has changed since results were hidden."""
        return self.hidden and self._last_revealed_world is not self.session.world

    @property
    def should_settle(self) -> bool:
        """Whether a command or click is followed by settling the cluster."""
        return self.auto and not self.clock_running

    def tick(self, seconds: float, *, refresh: bool = False) -> bool:
        """Advance time. If an event occurred or `refresh` is set, refresh all widgets and return True."""
        if self.is_stale:  # A cell or a callback has acted.
            self.outcome = StepOutcome()
            refresh = True
        start = self.session.world.time
        self.is_ticking = True
        try:
            records = self.session.replay.tick(seconds).records
            # Consecutive ticks are merged into one step, so the records can include older events.
            has_new_event = bool(records) and records[-1].time > start
            refresh = refresh or has_new_event
            if refresh:
                self.refresh()
            else:
                self._shown_world = self.session.world
                self.ticks += 1
        finally:
            self.is_ticking = False
        return refresh

    def refresh(self, *, keep_panel: bool = False) -> None:
        """Notify the widgets that they must show the current state, and uncover the plots if it has changed."""
        if self.is_stale and not (keep_panel or self.is_ticking or self.terminal_open):
            self.panel = ""
        self._shown_world = self.session.world
        self.nodes = self.session.nodes
        self.revision += 1

    def select(self, resource: str) -> None:
        """Select a resource for the toolbar and the timeline, at the user's request."""
        self.selected = self.followed = resource

    def close_what_if(self) -> None:
        """Close the What if panel if it is open. Its changes are kept."""
        if self.what_if_open:
            self.panel = ""

    def reset_what_if(self) -> None:
        """Close the What if panel, and discard its changes."""
        self.close_what_if()
        self.what_if_resets += 1

    def toggle(self, name: str) -> None:
        """Invert a Boolean trait."""
        setattr(self, name, not getattr(self, name))

    def show_progress(self) -> None:
        """Notify the widgets that the first frame of a running step is available."""
        self.progress += 1

    def show_outcome(self, outcome: StepOutcome) -> None:
        """Show the outcome of inputs that were applied elsewhere, for example by a cell."""
        self.outcome = outcome
        self.refresh()

    def show_outside_change(self) -> None:
        """Show a change that a cell or a callback made to the session. It outdates the log of the last step."""
        self.show_outcome(StepOutcome())

    def handle_error(self, error: Exception) -> str:
        """Log an unexpected exception and return the message for the user."""
        return translate("board.error", self.lang, error=report_error(error))

    @pause_garbage_collection()
    def run_step(
        self, note: str, action: Callable[[], object], *, grouped: bool = False, keep_panel: bool = False
    ) -> None:
        """Call `action`, then show its outcome or its error.

        `note` is logged in place of a command. With `grouped`, one undo reverts all inputs of the step.
        `keep_panel` is for moving through the history, which is done from a panel.
        """
        self.outcome = StepOutcome([note] if note else [])
        was_in_step = self.is_in_step
        self.is_in_step = True
        try:
            with self.session.replay.undo_group() if grouped else nullcontext():
                action()
        except Unsupported as error:
            self.outcome.error = translate("board.unsupported", self.lang, error=error)
        except BranchError as error:
            self.outcome = StepOutcome(error=str(error))
        except (VerbError, SessionSizeError) as error:
            self.outcome.error = str(error)
        except Exception as error:
            self.outcome.error = self.handle_error(error)
        finally:
            self.is_in_step = was_in_step
        self.refresh(keep_panel=keep_panel or self.what_if_open)

    def replace_branches(self, branches: BranchSet, note: str = "") -> None:
        """Replace all branches, after restoring a saved session or opening another one."""
        # Saved work records neither the edition nor that it came from a private file.
        for session in branches.sessions.values():
            session.replay.tools = session.replay.tools or self.session.replay.tools
            session._restrict_mode(self.session._allowed_mode)

        def replace() -> None:
            self.outcome.is_remark = True
            with self.hold_trait_notifications():
                self.branches = branches
                self._activate(branches.current)

        self.run_step(note or translate("save.resumed", self.lang), replace)

    def _activate(self, branch: Session) -> None:
        self.session = branch

    def _forget_caption(self, _: object) -> None:
        if self.panel != "why" and self.explained == CAPTION:
            self.explained = ""

    def _close_unavailable_panel(self, _: object) -> None:
        if self.what_if_obstacle:
            self.close_what_if()

    def _on_mode_change(self, change: dict[str, object]) -> None:
        """Remember the visible state when `hidden` changes, or close the panel when `large` changes."""
        if change["name"] == "hidden":
            self._last_revealed_world = self.session.world
        elif not self.investigating:
            self.panel = ""
        if not self.is_in_step:  # A step already ends with a refresh.
            self.refresh()
