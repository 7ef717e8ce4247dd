"""The replay log. Undo, saving, forking, and grading all rely on replaying the same inputs deterministically."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import replace
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, Self

from hasim._version import __version__
from hasim.core.cib import Cib
from hasim.core.durations import Duration, read_seconds
from hasim.core.errors import SessionError, check_name
from hasim.i18n import translate
from hasim.i18n.display import display_text, format_duration
from hasim.replay.files.autosave_journal import ReplacedSession, has_same_start
from hasim.replay.log.board_actions import resolve_input
from hasim.replay.log.fault_arguments import check_crash_loop
from hasim.replay.log.inputs import (
    CLOCK_KEY,
    JOINED_KEY,
    MAX_WAIT_SECONDS,
    NEXT_EVENT_KEY,
    InputAction,
    RunAction,
    SessionInput,
    SettleAction,
    WriteAction,
    format_session_file,
    parse_input,
    parse_session_file,
)
from hasim.replay.log.size import SessionSize, SessionSizeError, measure_work
from hasim.replay.log.steps import (
    Step,
    count_initial,
    count_joined,
    find_last_group,
    merge_ticks,
    run_step,
)
from hasim.replay.state import Adoption, ReplayMismatch, ReplayState
from hasim.simulator.stack import Simulation, World
from hasim.simulator.stack.status import cluster_status
from hasim.simulator.stack.status.cluster_status import ClusterStatus
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.tools.equivalents.verbs import CRM
from hasim.simulator.tools.runtime.shell_runner import CommandResult
from hasim.util.garbage_collection import collect_rarely

if TYPE_CHECKING:
    from hasim.replay.history.episodes import Episode
    from hasim.replay.history.state_sampling import StateSampler
    from hasim.replay.history.timeline import Timeline
    from hasim.simulator.engine import EventRecord

MAX_SAVED_ADOPTIONS = 5
"""The number of adoptions in a row that can still be undone in a new kernel. Each saves a whole session."""


class Replay:
    """A list of inputs, together with the world that results from each one.

    Importers, analyses, and plots depend on this class. `hasim.Session` extends it with the user-facing methods.

    Parameters
    ----------
    header : mapping
        The parsed first line of a session file, which describes the initial world.

    Raises
    ------
    ValueError
        If the header is invalid.

    Examples
    --------
    >>> replay = Replay({"hasim": 1, "scenario": "bare"})
    >>> replay.wait(5)
    <Step wait=5, time=5.0s>
    """

    def __init__(self, header: Mapping[str, Any]) -> None:
        self._attach(ReplayState.from_header(header))

    def _attach(self, state: ReplayState, name: str = "") -> None:
        """Set all attributes of a new session."""
        self._state = state
        self.name = name
        self._listeners: list[Callable[[], None]] = []
        self._group_start: int | None = None
        self._sampler: StateSampler | None = None
        """The sampler that runs new inputs if their timeline is likely to be needed."""

    @classmethod
    def _from_header(cls, header: Mapping[str, Any]) -> Self:
        """Create a session with an empty history from the first line of a session file. Raises ValueError."""
        session = object.__new__(cls)
        Replay.__init__(session, header)
        return session

    def _derive(self, header: Mapping[str, Any]) -> Self:
        """Create a session as `_from_header` does, from data of this one. Its files are just as private."""
        session = self._from_header(header)
        session._state.options = self._state.options
        return session

    @property
    def _allowed_mode(self) -> int:
        return self._state.options.allowed_mode

    @property
    def _size(self) -> SessionSize:
        return self._state.steps[-1]._size if self._state.steps else self._state.initial_size

    def _restrict_mode(self, allowed_mode: int) -> None:
        """Limit the permissions of the files that are saved from this session."""
        self._state.options = replace(self._state.options, allowed_mode=self._allowed_mode & allowed_mode)

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        state = f"nodes={list(self.nodes)}, inputs={len(self._state.steps)}, time={self.time:.1f}s"
        return f"<{type(self).__name__} {self.name or self.replay.scenario!r}, dialect={self.dialect}, {state}>"

    def __str__(self) -> str:
        lines = [repr(self)]
        for name, nodes in self.running().items():
            lines.append(f"  {name}: {', '.join(nodes) or '-'}")
        return "\n".join(lines)

    def __getstate__(self) -> dict[str, Any]:
        inputs = (step.input for step in (*self._state.steps, *self.replay.redo_stack))
        text = format_session_file(self._state.header, inputs)
        return {"text": text, "position": len(self._state.steps), "name": self.name, "options": self._state.options}

    def __setstate__(self, state: dict[str, Any]) -> None:
        header, rows = parse_session_file(state["text"])
        Replay.__init__(self, header)
        self.name = state["name"]
        self._state.options = state["options"]
        for _, data in rows:
            self.apply(data)
        self.replay.seek(state["position"])

    def __copy__(self) -> Self:
        duplicate = object.__new__(type(self))
        duplicate._attach(self._state.copy(), self.name)
        duplicate._state.discard_adoption()
        return duplicate

    def __deepcopy__(self, memo: dict[int, object]) -> Self:
        duplicate = self.__copy__()  # Steps are immutable, so no replay is needed.
        duplicate._state.header = deepcopy(self._state.header)
        return duplicate

    # State

    @property
    def replay(self) -> ReplayAccessor:
        """The machinery behind this session; see :class:`hasim.session.ReplayAccessor`."""
        return ReplayAccessor(self)

    @property
    def world(self) -> World:
        """The current immutable state of all machines, the network, and the cluster software."""
        return self._state.steps[-1].world if self._state.steps else self._state.initial_world

    @property
    def history(self) -> tuple[Step, ...]:
        """The applied inputs with their results, oldest first.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.wait(5)
        >>> session.history
        (<Step wait=5, time=5.0s>,)
        """
        return tuple(self._state.steps)

    @property
    def lang(self) -> str:
        """The language of explanations and errors, such as "en" or "ja"."""
        return str(self._state.header.get("lang", "en"))

    @property
    def dialect(self) -> str:
        """The Pacemaker version ("1.1", "2.1", or "3.0") whose syntax and output the tools use."""
        return str(self.world.dialect)

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the cluster nodes, followed by the names of any remote machines."""
        return self.world.nodes

    @property
    def time(self) -> float:
        """The simulated time in seconds since the session started."""
        return self.world.time / 1000

    def view(self, node: str | None = None) -> ClusterStatus | None:
        """Return the cluster status as one node sees it.

        Parameters
        ----------
        node : str, optional
            By default, a node of the quorate partition, or else of the largest one.

        Returns
        -------
        ClusterStatus or None
            None if Pacemaker is not running there.

        Raises
        ------
        UnknownNameError
            If the node does not exist.

        Examples
        --------
        >>> Session("tutorial").view("node2").resources["httpd"]
        {'node1': 'Started'}
        """
        viewpoint = self._find_viewpoint(node)
        if viewpoint is None:
            return None
        status = cluster_status.read_cib_status(viewpoint.cib, int(self.world.now), self.world.timezone)
        return replace(status, seen_from=viewpoint.label)

    def cib(self, node: str | None = None) -> Cib | None:
        """Return one node's copy of the Cluster Information Base.

        Parameters
        ----------
        node : str, optional
            By default, a node of the quorate partition, or else of the largest one.

        Returns
        -------
        Cib or None
            None if Pacemaker is not running there.

        Raises
        ------
        UnknownNameError
            If the node does not exist.

        Examples
        --------
        >>> Session("tutorial").cib().by_id("httpd").get("type")
        'apache'
        """
        viewpoint = self._find_viewpoint(node)
        return viewpoint.cib if viewpoint else None

    def running(self) -> dict[str, list[str]]:
        """Return where each primitive actually runs, which can differ from what Pacemaker reports.

        Returns
        -------
        dict of str to list of str
            Sorted node names by primitive id. The list is empty for a stopped resource.

        Examples
        --------
        >>> Session("tutorial").running()["ping"]
        ['node1', 'node2']
        """
        return cluster_status.find_running(self.world)

    # Inputs

    def run(self, node: str, line: str) -> CommandResult:
        r"""Run a command line in a node's simulated root shell.

        Time passes only until the command exits. Call `settle` to let the cluster react.

        Parameters
        ----------
        node : str
            Node name.
        line : str
            Shell command line.

        Returns
        -------
        CommandResult
            ``stdout``, ``stderr``, and ``exit``. A failed command does not raise an exception. The status is 255 if the
            node is off.

        Raises
        ------
        UnknownNameError
            If the node does not exist.

        Examples
        --------
        >>> Session("bare").run("node1", "hostname").stdout
        'node1\n'
        """
        self._check_node(node)
        return self._apply_action(RunAction(node, line)).result

    def write(self, node: str, path: str, text: str) -> CommandResult:
        """Create or overwrite a file on a simulated node.

        Parameters
        ----------
        node : str
            Node name.
        path : str
            Path on that node.
        text : str
            File content.

        Returns
        -------
        CommandResult
            ``exit`` is 1 and ``stderr`` contains the reason if the file cannot be written.

        Raises
        ------
        UnknownNameError
            If the node does not exist.

        Examples
        --------
        >>> Session("bare").write("node1", "/root/note", "hello").exit
        0
        """
        self._check_node(node)
        return self.apply(WriteAction(node, path, text)).result

    def wait(self, seconds: Duration) -> Step:
        """Advance the simulated time.

        Parameters
        ----------
        seconds : float, timedelta, or str
            The duration, such as ``30`` or ``"2min"``, from 0 to 10,000,000 seconds.

        Returns
        -------
        Step
            The new history entry.

        Raises
        ------
        SessionError
            If `seconds` is not a duration in that range.

        Warns
        -----
        UserWarning
            If the wait ends early because it has too many events to simulate at once.

        Examples
        --------
        >>> Session("bare").wait(30)
        <Step wait=30, time=30.0s>
        """
        start = self.time
        step = self._apply_action({"wait": self._convert_wait("seconds", seconds)})
        if step.result.exit:
            duration = format_duration(self.time - start, self.lang)
            warnings.warn(translate("session.wait_interrupted", self.lang, duration=duration), stacklevel=2)
        return step

    def _convert_wait(self, name: str, value: object) -> float:
        seconds = read_seconds(value)
        if seconds is None or not 0 <= seconds <= MAX_WAIT_SECONDS:
            fields = {"name": name, "value": repr(value), "maximum": MAX_WAIT_SECONDS}
            raise SessionError(translate("session.duration", self.lang, **fields))
        return seconds

    def settle(self) -> bool:
        """Advance the simulated time until the cluster is idle or 600 seconds have passed.

        Returns
        -------
        bool
            False if the cluster is still busy at the limit.

        Examples
        --------
        >>> Session("tutorial").settle()
        True
        """
        return self._apply_action(SettleAction()).settled

    def step(self, limit: Duration = 600) -> Step | None:
        """Advance the simulated time to the next event.

        Parameters
        ----------
        limit : float, timedelta, or str, default 600
            The longest wait. A number is in seconds.

        Returns
        -------
        Step or None
            None if there is no event within the limit, in which case no time passes.

        Examples
        --------
        >>> Session("tutorial").step() is None
        True
        """
        sim = Simulation(self.world)
        end = sim.time + int(self._convert_wait("limit", limit) * 1000)
        # Run a copy up to its first record to learn how long to wait.
        while not sim.records:
            due = sim.peek_time()
            if due is None or due > end:
                return None
            sim.step()
        return self.apply({"wait": (sim.time - self.world.time) / 1000, NEXT_EVENT_KEY: True})

    def apply(self, action: InputAction | Mapping[str, Any]) -> Step:
        r"""Apply one input and add it to the history, discarding any undone inputs.

        Parameters
        ----------
        action : mapping or action
            A line of a session file, such as ``{"wait": 30}``, or the ``input.action`` of a `Step`. Unknown keys are
            stored and otherwise ignored. An action of the Board, such as ``{"kill": "httpd"}``, is recorded as the
            command that performs it.

        Returns
        -------
        Step
            The new history entry.

        Raises
        ------
        SessionError
            If the input is invalid, or would make the session too large to load. The session is then unchanged.

        Examples
        --------
        >>> step = Session("bare").apply({"at": "node2", "run": "hostname"})
        >>> Session("tutorial").apply(step.input.action).result.stdout
        'node2\n'
        """
        data: Any = action  # `parse_input` rejects any type other than these two.
        if isinstance(action, InputAction):
            data = SessionInput(action).to_json()
        elif isinstance(action, Mapping):
            data = dict(action)
        resolved = resolve_input(data, self.world, self._state.options.tools or CRM)
        session_input = parse_input(resolved, self.world.machines)
        check_crash_loop(self.world, session_input.action, self.lang)
        if self._group_start is not None:
            # Within an undo group, each input but the first is joined to the previous one.
            session_input = session_input.with_joined(len(self._state.steps) > self._group_start)
        return self._append(self._run_input(session_input))

    @contextmanager
    def _open_transaction(self) -> Iterator[Self]:
        """Yield a fork, and take over its new inputs as one undo step unless the ``with`` block raises."""
        draft = self.fork()
        draft._group_start = self._group_start
        draft._sampler = self._sampler or self._action_sampler
        with draft.replay.undo_group():
            yield draft
        self._state.steps = draft._state.steps
        self._state.undone.clear()
        self._state.undone_adoption = None
        self._notify_listeners()

    @cached_property
    def _action_sampler(self) -> StateSampler:
        from hasim.replay.history.state_sampling import StateSampler

        return StateSampler()

    def _apply_action(self, action: InputAction | Mapping[str, Any]) -> Step:
        """Apply an input of the user. Unlike `apply`, which also serves loading and grading, sample it as it runs."""
        with self._sample_inputs():
            return self.apply(action)

    @contextmanager
    def _sample_inputs(self) -> Iterator[None]:
        """Sample the inputs of a ``with`` block while they run, so that the timeline need not replay them."""
        outer = self._sampler
        self._sampler = outer or self._action_sampler
        try:
            yield
        finally:
            self._sampler = outer

    def _run_input(self, session_input: SessionInput) -> Step:
        """Run an input and return its step with a new checksum. Note the first saved checksum that differs."""
        # The timeline begins after the inputs that build a cluster.
        run = self._sampler.run_step if self._sampler and not session_input.is_initial else run_step
        refusal = partial(translate, "session.too_large", self.lang)
        with collect_rarely(), measure_work(refusal, self._size.cluster_size) as meter:
            step = run(self.world, session_input)
        fingerprint = cluster_status.compute_fingerprint(step.world)
        checked_input = replace(session_input, checksum=f"{__version__} {fingerprint}")
        count = len(self._state.steps) + 1
        size = self._size.add(meter, count, checked_input.to_line())
        if not size.allows(count):
            raise SessionSizeError(refusal())
        # A saved checksum looks like "0.1.0 5c1f0a22". That of a new input is empty.
        saved_version, _, saved_fingerprint = session_input.checksum.rpartition(" ")
        has_diverged = saved_fingerprint and saved_fingerprint != fingerprint
        if has_diverged and self._state.mismatch is None:
            self._state.mismatch = ReplayMismatch(len(self._state.steps) + 1, saved_version)

        checked = replace(step, input=checked_input, _size=size)
        checked._derived.update(step._derived)  # `replace` does not copy the cached samples.
        return checked

    def _append(self, step: Step) -> Step:
        """Add a step to the history, discard the undone steps, and return the step."""
        self._state.steps.append(step)
        self._state.undone.clear()
        self._state.undone_adoption = None
        self._notify_listeners()
        return step

    def _notify_listeners(self) -> None:
        for listener in tuple(self._listeners):
            listener()

    # Undo and branches

    def undo(self) -> bool:
        """Revert the last action (such as `kill`), click, ``replay.undo_group`` block, or single input.

        Use ``replay.seek`` to move by individual inputs.

        Returns
        -------
        bool
            False if there is nothing to undo.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.undo(), session.view().failcounts
        (True, {})
        """
        if adoption := self._find_last_adoption():
            earlier = adoption.replaced or self._replay_replaced(adoption.saved)
            adopted = self._take_over(earlier)  # This restores `earlier`, and returns the state that it replaces.
            # Redo can return to that state for as long as the world stays the same.
            self._state.undone_adoption = adopted, self.world
            self._notify_listeners()
            return True
        before = len(self._state.steps)
        self.replay.seek(find_last_group(self._state.steps))
        return len(self._state.steps) < before

    def redo(self) -> bool:
        """Restore what the last `undo` reverted.

        Returns
        -------
        bool
            False if there is nothing to redo. A new input discards everything that was undone.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.wait(5)
        >>> session.undo(), session.redo(), session.time
        (True, True, 5.0)
        """
        adopted = self._find_redo_target()
        if adopted is not None:  # The last `undo` reverted an `adopt`.
            self._take_over(adopted)
            self._notify_listeners()
            return True
        before = len(self._state.steps)
        group_length = 1 + count_joined(self.replay.redo_stack[1:])
        self.replay.seek(before + group_length)
        return len(self._state.steps) > before

    def reset(self) -> None:
        """Undo all inputs; `redo` can restore them.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.reset()
        >>> session.running()["httpd"]
        ['node1']
        """
        self.replay.seek(0)

    def _take_over(self, other: ReplayState) -> ReplayState:
        """Continue from a copy of another state, keeping this session's options, and return the previous state."""
        previous = self._state
        self._state = replace(other.copy(), options=previous.options, hides_setup=False)
        self._restrict_mode(other.options.allowed_mode)
        # If both have the same initial world, keep this header, whose metadata (such as answers) is newer.
        if has_same_start(previous.header, other.header):
            self._state.header = dict(previous.header)
        return previous

    def _find_last_adoption(self) -> Adoption | None:
        """Return the adoption if that was the last action, or else None."""
        adoption = self._state.adoption
        # It was the last action if the history still has the same steps, apart from the waits of a running clock.
        return adoption if adoption and _identify_steps(adoption.steps) == _identify_steps(self._state.steps) else None

    def _list_replaced(self) -> tuple[ReplacedSession, ...]:
        """Return the sessions that adoptions have replaced, newest first, if `undo` can still reach them."""
        adoption = self._state.adoption
        if adoption is None:
            return ()
        adopted = _identify_steps(adoption.steps)
        current = _identify_steps((*self._state.steps, *self.replay.redo_stack))
        return adoption.saved if current[: len(adopted)] == adopted else ()

    def _restore_replaced(self, saved: tuple[ReplacedSession, ...]) -> None:
        """Let `undo` reach the sessions of `_list_replaced` again."""
        if saved:
            steps = (*self._state.steps, *self.replay.redo_stack)
            self._state.adoption = Adoption(steps[: saved[0].adopted_count], saved)

    def _replay_replaced(self, saved: tuple[ReplacedSession, ...]) -> ReplayState:
        header, rows = parse_session_file(saved[0].text)
        earlier = self._derive({**header, "lang": self.lang})
        for _, data in rows:
            earlier.apply(data)
        earlier._restore_replaced(saved[1:])
        return earlier._state

    def _find_redo_target(self) -> ReplayState | None:
        """Return the adopted state that `undo` reverted, unless the world has changed since."""
        if self._state.undone_adoption is None:
            return None
        adopted, world = self._state.undone_adoption
        return adopted if world is self.world else None

    def fork(self, name: str = "") -> Self:
        """Return an independent session with the same history.

        Parameters
        ----------
        name : str, optional
            Label of the new session.

        Returns
        -------
        Session
            The fork, without callbacks or undone inputs.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.fork().standby("node1")
        >>> session.running()["httpd"]
        ['node1']
        """
        duplicate = self.__copy__()
        duplicate.name = name
        duplicate._state.undone = []
        duplicate._state.mismatch = None
        return duplicate

    # Event history

    def records(self) -> list[EventRecord]:
        """Return the raw event records, including those that prepared an exercise.

        Returns
        -------
        list of EventRecord
            Oldest first. ``time`` is in simulated milliseconds.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> [record.node for record in session.records() if record.kind == "monitor-failed"]
        ['node1']
        """
        return [record for step in (*self._state.setup_steps, *self._state.steps) for record in step.records]

    def _list_episodes(self, moment: int | None = None) -> tuple[Episode, ...]:
        """Return the episodes of the history after the initial configuration, optionally of the first inputs only."""
        from hasim.replay.history.episodes import list_episodes

        steps = self._state.steps[:moment]
        count = count_initial(steps)
        start = steps[count - 1].world if count else self._state.initial_world
        return list_episodes(start, steps[count:])

    def _find_viewpoint(self, node: str | None) -> Viewpoint | None:
        """Return the viewpoint of a node, or else the default one. Raises UnknownNameError."""
        if node is not None:
            self._check_node(node)
        return find_viewpoint(self.world, node)

    def _check_node(self, node: str) -> None:
        check_name("node", node, self.world.machines, self.lang)


def _identify_steps(steps: Iterable[Step]) -> list[int]:
    return [id(step) for step in steps if not step.input.is_tick]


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

    def __init__(self, session: Replay) -> None:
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
        return tuple(reversed(self._session._state.undone))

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
        steps = self._session._state.steps
        undone = self._session._state.undone
        before = len(steps)
        while len(steps) > max(position, 0):
            undone.append(steps.pop())
        while len(steps) < position and undone:
            steps.append(undone.pop())
        if len(steps) != before:
            self._session._notify_listeners()

    def restore(self, checkpoint: Replay) -> None:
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
        session._state.steps = list(checkpoint.history)
        session._state.undone = []
        session._state.discard_adoption()
        session._notify_listeners()

    def adopt(self, other: Replay) -> None:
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
