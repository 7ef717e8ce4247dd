"""The replay log. Undo, saving, forking, and grading all rely on replaying the same inputs deterministically."""

from __future__ import annotations

import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import replace
from typing import TYPE_CHECKING, Any, Self

from hasim.core.cib import Cib
from hasim.core.durations import Duration
from hasim.core.errors import check_name
from hasim.i18n import translate
from hasim.i18n.display import display_text, format_duration
from hasim.replay.accessor import ReplayAccessor
from hasim.replay.log.inputs import (
    NEXT_EVENT_KEY,
    RunAction,
    SettleAction,
    WriteAction,
    format_session_file,
    parse_session_file,
)
from hasim.replay.log.steps import Step, count_initial
from hasim.replay.undo import UndoableLog
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.status import cluster_status
from hasim.simulator.stack.status.cluster_status import ClusterStatus
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.tools.runtime.shell_runner import CommandResult

if TYPE_CHECKING:
    from hasim.replay.history.episodes import Episode
    from hasim.simulator.engine import EventRecord


class Replay(UndoableLog):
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

    # State

    @property
    def replay(self) -> ReplayAccessor:
        """The machinery behind this session; see :class:`hasim.session.ReplayAccessor`."""
        return ReplayAccessor(self)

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
        return deepcopy(replace(status, seen_from=viewpoint.label))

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

    # Branches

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
