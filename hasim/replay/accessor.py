"""``session.replay``: what tools need of a session besides its actions."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from hasim.core.durations import Duration
from hasim.replay.editions import copy_simulator
from hasim.replay.files.autosave_journal import ReplacedSession, has_same_start
from hasim.replay.log.inputs import CLOCK_KEY, JOINED_KEY, format_session_file, parse_input
from hasim.replay.log.steps import Step, count_initial, merge_ticks
from hasim.replay.state import Adoption, ReplayMismatch
from hasim.replay.undo import UndoableLog
from hasim.simulator.stack import World

if TYPE_CHECKING:
    from hasim.replay.history.timeline import Timeline


MAX_SAVED_ADOPTIONS = 5
"""The number of adoptions in a row that can still be undone in a new kernel. Each saves a whole session."""


class ReplayAccessor:
    """The machinery behind a session, which the Board, the lessons, and the grader use. Get it as ``session.replay``.

    Parameters
    ----------
    session : Session
        The session to read and change.

    Examples
    --------
    >>> Session("bare").replay.header["scenario"]
    'bare'
    """

    __slots__ = ("_session",)

    def __init__(self, session: UndoableLog) -> None:
        self._session = session

    @property
    def header(self) -> dict[str, Any]:
        """The first line of the session file, which describes the initial world and holds metadata."""
        return self._session._state.header

    @header.setter
    def header(self, header: dict[str, Any]) -> None:
        self._session._state.header = header

    @property
    def tools(self) -> str:
        """The tool whose commands remedies show, "crm" or "pcs"; by default, both. A lesson sets it to its edition."""
        return self._session._state.options.tools

    @tools.setter
    def tools(self, tools: str) -> None:
        state = self._session._state
        state.options = replace(state.options, tools=tools)

    @property
    def mismatch(self) -> ReplayMismatch | None:
        """The first difference between this replay and the saved session, or None."""
        return self._session._state.mismatch

    @property
    def scenario(self) -> str:
        """The name of the initial scenario."""
        return str(self.header.get("scenario", "tutorial"))

    @property
    def scenario_world(self) -> World:
        """The world that the scenario built, before `setup_steps`."""
        return self._session._state.scenario_world

    @property
    def setup_steps(self) -> tuple[Step, ...]:
        """The steps that prepared `initial_world`, such as the fault of an exercise. They cannot be undone."""
        return self._session._state.setup_steps

    @property
    def initial_world(self) -> World:
        """The world before the first input in `history`."""
        return self._session._state.initial_world

    @property
    def redo_stack(self) -> tuple[Step, ...]:
        """The undone steps, starting with the next one to redo."""
        return self._session._redo_stack

    @property
    def can_undo(self) -> bool:
        """Whether `undo` would revert anything."""
        return bool(self._session._state.steps) or self._session._find_last_adoption() is not None

    @property
    def can_redo(self) -> bool:
        """Whether `redo` would restore anything."""
        return bool(self._session._state.undone) or self._session._find_redo_target() is not None

    def set_metadata(self, name: str, value: Any) -> None:
        """Store metadata in the header of the session.

        Parameters
        ----------
        name : str
            Key in the header.
        value : object
            A JSON-serializable value. A false value removes the key.

        Examples
        --------
        >>> session = Session("bare")
        >>> session.replay.set_metadata("author", "Kim")
        >>> Session.loads(session.dumps()).replay.header["author"]
        'Kim'
        """
        header = {key: text for key, text in self.header.items() if key != name}
        if value:
            header[name] = value
        self._session._state.header = header
        self._session._notify_listeners()

    def add_listener(self, listener: Callable[[], None]) -> None:
        """Register a callback for changes to the history or the header.

        Parameters
        ----------
        listener : callable
            Called without arguments after each change.

        Examples
        --------
        >>> session = Session("bare")
        >>> session.replay.add_listener(lambda: print(session.time))
        >>> _ = session.wait(5)
        5.0
        """
        self._session._listeners.append(listener)

    def remove_listener(self, listener: Callable[[], None]) -> None:
        """Remove a callback, if it is registered.

        Parameters
        ----------
        listener : callable
            The callback that was passed to `add_listener`.

        Examples
        --------
        >>> session = Session("bare")
        >>> session.replay.add_listener(print)
        >>> session.replay.remove_listener(print)
        >>> _ = session.wait(5)
        """
        self._session._listeners = [other for other in self._session._listeners if other != listener]

    def tick(self, seconds: Duration) -> Step:
        """Advance the simulated time on behalf of a running clock.

        Unlike with `wait`, consecutive calls are recorded as one input, which `undo` reverts together with the input
        before it.

        Parameters
        ----------
        seconds : float, timedelta, or str
            The duration, such as ``30`` or ``"2min"``, from 0 to 10,000,000 seconds.

        Returns
        -------
        Step
            The last history entry, which includes the events of the earlier ticks that it replaces.

        Raises
        ------
        SessionError
            If `seconds` is not a duration in that range.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.replay.tick(0.5), session.replay.tick(1)
        >>> session.history
        (<Step wait=1.5, time=1.5s>,)
        """
        session = self._session
        steps = self._session._state.steps
        seconds = session._convert_wait("seconds", seconds)
        wait = parse_input({"wait": seconds, CLOCK_KEY: True, JOINED_KEY: True}, nodes=())
        step = session._run_input(wait)
        # If the last step was a tick too, replace it with one that covers both.
        before = steps[-2].world if len(steps) > 1 else self.initial_world
        merged = merge_ticks(before, steps[-1], step) if steps else None
        if merged:
            steps.pop()
            step = merged
        return session._append(step)

    @contextmanager
    def undo_group(self) -> Iterator[None]:
        """Group the inputs of a ``with`` block into one undo step.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> with session.replay.undo_group():
        ...     session.standby("node1")
        ...     session.online("node1")
        >>> session.undo(), session.history
        (True, ())
        """
        session = self._session
        outer = session._group_start
        if outer is None:
            session._group_start = len(session._state.steps)
        try:
            yield
        finally:
            session._group_start = outer

    def seek(self, position: int) -> None:
        """Move backward or forward in the history.

        Parameters
        ----------
        position : int
            Number of inputs to have applied, clipped to the available range.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.wait(5), session.wait(10)
        >>> session.replay.seek(1)
        >>> session.time, len(session.replay.redo_stack)
        (5.0, 1)
        """
        self._session._seek(position)

    def restore(self, checkpoint: UndoableLog) -> None:
        """Replace the history with that of another session, and discard the undone inputs.

        Parameters
        ----------
        checkpoint : Session
            A session with the same initial state, such as an earlier `fork`.

        Raises
        ------
        ValueError
            If `checkpoint` has another initial state.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> checkpoint = session.fork()
        >>> session.standby("node1")
        >>> session.replay.restore(checkpoint)
        >>> session.running()["httpd"], session.replay.can_redo
        (['node1'], False)
        """
        session = self._session
        if not has_same_start(self.header, checkpoint._state.header):
            raise ValueError("checkpoint has another initial state; create it with fork()")
        session._state.header = copy_simulator(self.header, checkpoint._state.header)
        session._state.steps = list(checkpoint.history)
        session._state.undone = []
        session._state.discard_adoption()
        session._notify_listeners()

    def adopt(self, other: UndoableLog) -> None:
        """Continue with the cluster and the history of another session, such as the alternative of `what_if`.

        One `undo` returns to the present cluster. A saved file contains only the adopted history.

        Parameters
        ----------
        other : Session
            The session to copy, with its undone inputs. It may have other nodes.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.replay.adopt(session.what_if(migration_threshold=1).alternative)
        >>> session.running()["httpd"], session.undo(), session.running()["httpd"]
        (['node2'], True, ['node1'])
        """
        session = self._session
        text = format_session_file(self.header, (step.input for step in session.history))
        saved = (ReplacedSession(text, len(other.history)), *session._list_replaced())[:MAX_SAVED_ADOPTIONS]
        previous = session._take_over(other.__copy__()._state)
        session._state.adoption = Adoption(other.history, saved, previous)
        self._session._notify_listeners()

    def timeline(self, *, actions: int | None = None) -> Timeline:
        """Return the data behind `placement`, `failcounts`, `downtime`, and the time plots, without using pandas.

        Parameters
        ----------
        actions : int, optional
            Return only a recent part that has at least this many of the user's actions, which is faster in a long
            session. By default, the timeline covers the whole session.

        Returns
        -------
        hasim.replay.history.timeline.Timeline
            Times are simulated seconds.

        Examples
        --------
        >>> Session("tutorial").replay.timeline().services
        ('web',)
        """
        from hasim.replay.history.timeline_builder import TimelineBuilder

        session = self._session
        steps = self._session._state.steps
        session._state.timeline = session._state.timeline or TimelineBuilder()
        builder = session._state.timeline
        count = count_initial(steps)
        if count and not self.setup_steps:
            # The timeline starts after the inputs that built the initial configuration.
            return builder.build(steps[count - 1].world, setup=(), history=steps, first=count, actions=actions)
        if session._state.hides_setup:
            return builder.build(self.initial_world, setup=(), history=steps, first=0, actions=actions)
        return builder.build(self.scenario_world, setup=self.setup_steps, history=steps, first=0, actions=actions)
