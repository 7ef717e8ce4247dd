"""The `Session` class. Undo, saving, forking and grading all rely on replaying the same inputs deterministically."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import dataclass, replace
from os import PathLike
from typing import TYPE_CHECKING, Any, Self, overload

from hasim import __version__
from hasim.cib import Cib
from hasim.cluster import Simulation, World
from hasim.cluster.faults.kill_commands import index_resources
from hasim.cluster.status import cluster_status
from hasim.cluster.status.cluster_status import ClusterStatus
from hasim.cluster.status.event_text import describe_record
from hasim.cluster.support.settings import format_setting_warnings
from hasim.explain.runtime_facts import collect_runtime_facts
from hasim.i18n import LANGUAGES, translate
from hasim.i18n.display import display_text
from hasim.linux.time_formats import get_timezone
from hasim.replay.dataframes import build_frame
from hasim.replay.errors import UnknownNameError, VerbError, check_name
from hasim.replay.fault_arguments import build_fault
from hasim.replay.inputs import (
    AUTOSAVE_KEY,
    CLOCK_KEY,
    JOINED_KEY,
    Action,
    RunAction,
    SessionError,
    SessionInput,
    SettleAction,
    WaitAction,
    WriteAction,
    format_session_file,
    parse_input,
    parse_session_file,
)
from hasim.replay.masking import mask_header, mask_inputs
from hasim.replay.scenarios import build_initial_world
from hasim.replay.share_link import decode_link, encode_link
from hasim.replay.steps import Step, count_joined, find_last_group, merge_ticks, run_setup_steps, run_step
from hasim.replay.storage import get_storage
from hasim.replay.verbs import VerbMixin
from hasim.tools.runtime.shell_runner import CommandResult
from hasim.util.execution_budget import BudgetExceeded, limit_execution, spend

if TYPE_CHECKING:
    import networkx as nx
    import pandas as pd

    from hasim.engine import EventRecord
    from hasim.explain import ScoreBreakdown
    from hasim.explain.explanation import Explanation
    from hasim.explain.remedies import Remedy
    from hasim.plotting.accessor import PlotAccessor
    from hasim.replay.timeline import Timeline, TimelineBuilder

__all__ = [
    "ClusterStatus",
    "CommandResult",
    "ReplayError",
    "ReplayMismatch",
    "Session",
    "SessionError",
    "Step",
    "UnknownNameError",
    "VerbError",
]


_REPLAY_BUDGET_INPUTS = 20


@dataclass(frozen=True, slots=True)
class ReplayMismatch:
    """The first point at which a replayed session differs from the saved one.

    Attributes
    ----------
    input_count : int
        Number of inputs applied when the difference appeared.
    version : str
        The hasim version that saved the session.
    """

    input_count: int
    version: str


class ReplayError(SessionError):
    """A line of a session file cannot be replayed.

    Attributes
    ----------
    partial_session : Session
        The session up to that line.

    Examples
    --------
    >>> try:
    ...     Session.loads(Session("bare").dumps() + '{"wait": -1}')
    ... except ReplayError as error:
    ...     print(error.partial_session.history)
    ()
    """

    def __init__(self, text: str, beginning: Session) -> None:
        super().__init__(text)
        self.partial_session = beginning


class Session(VerbMixin):
    """A simulated cluster and the history of its inputs.

    The simulation is deterministic, so a session is saved and pickled as its inputs and restored by replaying them.

    Parameters
    ----------
    scenario : {"tutorial", "two-servers", "bare", "own"}, default "tutorial"
        The initial state: a running web cluster, a running cluster without resources, servers without cluster
        software, or machines built to fit `cib` (see `from_config`).
    dialect : {"1.1", "2.1", "3.0"}, optional
        Pacemaker version whose syntax and output the tools use. It does not affect scheduling. By default, the version
        that `os` provides, or "2.1".
    nodes : list of str, optional
        Names of 1 to 16 cluster nodes. By default, those in `cib`, or node1 and node2.
    remotes : list of str, optional
        Additional machines that can become Pacemaker Remote nodes.
    cib : str, optional
        Initial configuration as XML.
    configure : str, optional
        Initial configuration as ``crm configure`` statements.
    lang : {"en", "ja"}, default "en"
        Language of explanations and errors. Command output is not translated.
    start : str, optional
        Simulated start time in ISO 8601 format.
    timezone : str, default "UTC"
        Time zone of the machines.
    links : {1, 2}, default 1
        Number of networks between the nodes.
    corosync_conf : str, optional
        Text of the corosync.conf, for the scenario "own". Its addresses are replaced with those of the machines.
    sbd : mapping of str to str, optional
        Variables of /etc/sysconfig/sbd, such as ``SBD_WATCHDOG_TIMEOUT``, for the scenario "own". Enables SBD.
    os : {"el7", "el9", "el10", "sles15", "ubuntu"}, optional
        Linux distribution, which sets the package manager, package names, paths, and defaults. By default, the
        CentOS servers of the lessons.
    addresses : list of str, optional
        One IPv4 address per machine, such as ``"192.168.122.101/24"``, all in one subnet. The prefix length defaults
        to 24, and the gateway has the first free address. By default, 192.168.0.201 and the following addresses.
        To add a second link, append one more address per machine, which implies ``links=2``.
    interface : str or list of str, optional
        Name of the network interface. By default, eth0 if `os` is given and ens33 otherwise. To use two links, pass two
        names as a list or separated by a comma. This implies ``links=2``.
    system_vg : str, optional
        Name of the LVM volume group on each machine's system disk, which has free space. ``{node}`` in the name
        stands for the host name. The default is the distribution's usual name, if `os` is given and it has one.
    power_switch : str or list of str, optional
        Address or host name of the power switch or hypervisor that can fence every machine. A list gives the
        management controller (IPMI) of each machine instead.

    Raises
    ------
    ValueError
        If an argument is invalid.

    Warns
    -----
    UserWarning
        If the initial configuration has a setting that is not simulated.

    Examples
    --------
    >>> session = Session("tutorial")
    >>> session.standby("node1")
    >>> session.running()["httpd"]
    ['node2']
    """

    replay_mismatch: ReplayMismatch | None = None
    """The first difference between this replay and the saved session, or None."""

    def __init__(
        self,
        scenario: str = "tutorial",
        *,
        dialect: str | None = None,
        nodes: list[str] | None = None,
        remotes: list[str] | None = None,
        cib: str | None = None,
        configure: str | None = None,
        lang: str = "en",
        start: str | None = None,
        timezone: str | None = None,
        links: int | None = None,
        corosync_conf: str | None = None,
        sbd: Mapping[str, str] | None = None,
        os: str | None = None,
        addresses: list[str] | None = None,
        interface: str | list[str] | None = None,
        system_vg: str | None = None,
        power_switch: str | list[str] | None = None,
    ) -> None:
        """Build the initial state of the scenario."""
        options: dict[str, Any] = {
            "dialect": dialect,
            "start": start,
            "timezone": timezone,
            "lang": lang,
            "nodes": nodes,
        }
        options |= {"remotes": remotes, "links": links, "corosync_conf": corosync_conf}
        options |= {"sbd": dict(sbd) if isinstance(sbd, Mapping) else sbd}
        options |= {"os": os, "addresses": addresses, "interface": interface}
        options |= {"system_vg": system_vg, "power_switch": power_switch}
        options |= {"cib": cib, "configure": configure}
        header = {
            "hasim": 1,
            "scenario": scenario,
            **{name: value for name, value in options.items() if value is not None},
        }
        self._initialize(header)
        if lines := format_setting_warnings(cluster_status.read_unsimulated_settings(self.world), lang):
            warnings.warn("\n".join(lines), stacklevel=2)

    @classmethod
    def from_config(
        cls,
        source: str | bytes | PathLike[str],
        *,
        nodes: Sequence[str] | None = None,
        corosync_conf: str | bytes | PathLike[str] | None = None,
        dialect: str | None = None,
        lang: str = "en",
        **options: Any,
    ) -> Self:
        r"""Create a running cluster from an existing configuration.

        A CIB with a status section resumes from that status. Otherwise, the session begins with the resources running.
        Passwords are masked, and agents that are not simulated are replaced by stubs.

        Parameters
        ----------
        source : str, bytes or pathlib.Path
            CIB XML, ``crm configure show`` or ``pcs config`` output, or crm or pcs commands. A `str` is the text
            itself, never a file name.
        nodes : sequence of str, optional
            All cluster nodes, including any that `source` defines. By default, the nodes that it defines or mentions,
            or node1 and node2.
        corosync_conf : str, bytes or pathlib.Path, optional
            The cluster's corosync.conf, which supplies the timeouts, up to two links, the votes, and the quorum device.
            By default, these come from pcs commands or output in `source`, or else from the release's defaults.
        dialect : {"1.1", "2.1", "3.0"}, optional
            By default, inferred from `source`.
        lang : {"en", "ja"}, default "en"
            Language of explanations and errors. Command output is not translated.
        **options
            Passed to `Session`, for example `start` or `timezone`.

        Returns
        -------
        Session
            A session with an empty history.

        Raises
        ------
        hasim.importers.ConfigImportError
            If `source` is invalid, too large to simulate, or conflicts with `nodes`.
        hasim.cib.Unsupported
            If it uses a feature that is not simulated.
        OSError
            If the file cannot be read.

        Warns
        -----
        UserWarning
            If lines, failed commands, or Corosync settings were skipped, if a fence agent is unknown, or if the cluster
            will not reach the state that the scheduler predicts for `source`. The warning gives the reason for each
            difference.

        Examples
        --------
        >>> text = "primitive app ocf:pacemaker:Dummy\nproperty stonith-enabled=false"
        >>> Session.from_config(text, nodes=["a", "b", "c"]).running()
        {'app': ['a']}
        """
        from hasim.importers.loader import import_config, warn_about_differences

        config = import_config(source, nodes, lang, corosync_conf)
        options = {**config.stack_options, **options}
        session = cls("own", cib=config.cib.text(), dialect=dialect or str(config.dialect), lang=lang, **options)
        config.record_gaps(session)
        warn_about_differences(config, session.world, lang)
        return session

    @classmethod
    def from_header(cls, header: Mapping[str, Any]) -> Session:
        """Create a session from the header of a session file.

        Parameters
        ----------
        header : mapping
            The parsed first line of the file.

        Returns
        -------
        Session
            A session with an empty history.

        Raises
        ------
        ValueError
            If the header is invalid.

        Examples
        --------
        >>> Session.from_header({"hasim": 1, "scenario": "bare", "nodes": ["a", "b", "c"]}).nodes
        ('a', 'b', 'c')
        """
        session = object.__new__(cls)
        session._initialize(header)
        return session

    def _initialize(self, header: Mapping[str, Any]) -> None:
        self.header = mask_header(header)
        self.name = ""
        self._scenario_world = build_initial_world(self.header)
        self._setup_steps = run_setup_steps(self._scenario_world, self.header)
        self._initial_world = self._setup_steps[-1].world if self._setup_steps else self._scenario_world
        self._steps: list[Step] = []
        self._undone: list[Step] = []
        self._listeners: list[Callable[[], None]] = []
        self._group_start: int | None = None
        self._timeline: TimelineBuilder | None = None

    _repr_pretty_ = display_text

    def __repr__(self) -> str:
        state = f"nodes={list(self.nodes)}, inputs={len(self._steps)}, time={self.time:.1f}s"
        return f"<Session {self.name or self.scenario!r}, dialect={self.dialect}, {state}>"

    def __str__(self) -> str:
        return "\n".join(
            [repr(self), *(f"  {name}: {', '.join(nodes) or '-'}" for name, nodes in self.running().items())]
        )

    def __getstate__(self) -> dict[str, Any]:
        inputs = (step.input for step in (*self._steps, *self.redo_stack))
        return {"text": format_session_file(self.header, inputs), "position": len(self._steps), "name": self.name}

    def __setstate__(self, state: dict[str, Any]) -> None:
        # A pickle is trusted, so the work limit of `loads` does not apply.
        header, rows = parse_session_file(state["text"])
        self._initialize(header)
        self.name = state["name"]
        for _, data in rows:
            self.apply(data)
        self.seek(state["position"])

    def __copy__(self) -> Self:
        duplicate = self.fork(self.name)
        duplicate.header, duplicate._undone, duplicate.replay_mismatch = (
            deepcopy(self.header),
            list(self._undone),
            self.replay_mismatch,
        )
        return duplicate

    def __deepcopy__(self, memo: dict[int, object]) -> Self:
        return self.__copy__()  # steps are immutable, so no replay is needed

    # -- state --------------------------------------------------------------------------------------------------------

    @property
    def world(self) -> World:
        """The current immutable state of all machines, the network, and the cluster software."""
        return self._steps[-1].world if self._steps else self._initial_world

    @property
    def initial_world(self) -> World:
        """The world before the first input in `history`."""
        return self._initial_world

    @property
    def scenario_world(self) -> World:
        """The world that the scenario built, before `setup_steps`."""
        return self._scenario_world

    @property
    def setup_steps(self) -> tuple[Step, ...]:
        """The steps that prepared `initial_world`, such as the fault of an exercise. They cannot be undone."""
        return self._setup_steps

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
        return tuple(self._steps)

    @property
    def redo_stack(self) -> tuple[Step, ...]:
        """The undone steps, starting with the next one to redo."""
        return tuple(reversed(self._undone))

    @property
    def scenario(self) -> str:
        """The name of the initial scenario."""
        return str(self.header.get("scenario", "tutorial"))

    @property
    def lang(self) -> str:
        """The language of explanations and errors, such as "en" or "ja"."""
        return str(self.header.get("lang", "en"))

    @property
    def dialect(self) -> str:
        """The Pacemaker version ("1.1", "2.1", or "3.0") whose syntax and output the tools use."""
        return str(self.world.dialect)

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of the cluster nodes, followed by those of any remote machines."""
        return self.world.nodes

    @property
    def machines(self) -> tuple[str, ...]:
        """The names in `nodes`, and those of all virtual machines and containers that have run on them."""
        return tuple(self.world.machines)

    @property
    def time(self) -> float:
        """The simulated time in seconds since the session started."""
        return self.world.time / 1000

    def timestamp(self) -> float:
        """Return the simulated wall-clock time.

        Returns
        -------
        float
            Seconds since the Unix epoch.

        Examples
        --------
        >>> Session("bare", start="2020-01-01T00:00:00").timestamp()
        1577836800.0
        """
        return self.world.now

    def view(self, node: str | None = None) -> ClusterStatus | None:
        """Return the cluster status as one node sees it.

        Parameters
        ----------
        node : str, optional
            By default, the first node in alphabetical order that is running Pacemaker.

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
        if node is not None:
            self._check_node(node)
            return cluster_status.read_status(self.world, node)
        return next(iter(cluster_status.read_statuses(self.world).values()), None)

    def cib(self, node: str | None = None) -> Cib | None:
        """Return one node's copy of the Cluster Information Base.

        Parameters
        ----------
        node : str, optional
            By default, the first node in alphabetical order that is running Pacemaker.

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
        if node is not None:
            self._check_node(node)
        names = [node] if node is not None else list(cluster_status.read_statuses(self.world))
        return cluster_status.get_node_cib(self.world, names[0]) if names else None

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

    def constraint_graph(self) -> nx.MultiDiGraph[str]:
        """Return the constraints as a graph, with resource sets, tags, and patterns expanded.

        Returns
        -------
        networkx.MultiDiGraph
            Resources, nodes, and tickets by id, with an edge per constraint and pair.
            `hasim.views.constraints.build_constraint_graph` lists the attributes.

        Examples
        --------
        >>> Session("tutorial").constraint_graph().nodes["web"]["children"]
        ['vip', 'httpd']
        """
        from hasim.views.constraints import build_constraint_graph

        return build_constraint_graph(self)

    def transition_graph(self, number: int | None = None) -> nx.DiGraph[int]:
        """Return the actions of a transition, with an edge from each action to those that wait for it.

        Parameters
        ----------
        number : int, optional
            The transition number in the log. Defaults to the current transition or, on a settled cluster, to the
            most recent one that had actions.

        Returns
        -------
        networkx.DiGraph
            Actions by id. `hasim.views.transition.build_transition_graph` lists the attributes.

        Raises
        ------
        ValueError
            If no transition with this number was recorded.

        Examples
        --------
        >>> graph = Session("tutorial").transition_graph()
        >>> "httpd_start_0" in dict(graph.nodes(data="key")).values()
        True
        """
        from hasim.views.transition import build_transition_graph

        return build_transition_graph(self, number)

    def placement_graph(self) -> nx.DiGraph[str]:
        """Return a graph with an edge from each primitive to each node on which it actually runs.

        Returns
        -------
        networkx.DiGraph
            The vertices are resource ids and node names, with the flags ``is_resource`` and ``is_node``. A remote
            node has the name of its connection resource, so their shared vertex has both flags set.

            * Nodes have ``state``, ``dc``, ``quorate``, ``partition`` (0 unless the cluster is split) and
              ``node_type`` ("member", "remote", or "guest").
            * Resources have ``parents`` (outermost first), ``managed``, ``migration_threshold`` (None without a
              limit) and ``fail_counts`` (by node).
            * Edges have ``role`` (None if unknown to the cluster), ``fail_count``, and ``state``: "running",
              "duplicate", "untracked" (unknown to the cluster), "pending", "failed", or "blocked".

        Examples
        --------
        >>> graph = Session("tutorial").placement_graph()
        >>> list(graph.predecessors("node1"))
        ['vip', 'httpd', 'ping']
        >>> graph.edges["httpd", "node1"]["role"]
        'Started'
        """
        from hasim.views.placement import build_placement_graph

        return build_placement_graph(self)

    # -- inputs -------------------------------------------------------------------------------------------------------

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
        return self.apply(RunAction(node, line)).result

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

    def fault(self, kind: str, **where: Any) -> Step:
        """Inject or repair a power, network, or disk fault.

        The cluster reacts only as time passes: call `settle` or `wait` afterward.

        Parameters
        ----------
        kind : str
            One of these, with the keywords that it needs:

            - "power-off", "broken", "power-on": `node`. A broken node also loses its BMC.
            - "unplug", "plug": `node`, optionally `link`.
            - "cut", "heal": `between`, optionally `link`.
            - "unreachable", "reachable": `node`, `host`.
            - "host-down", "host-up": `host`.
            - "disk-lost", "disk-found": `node`, `disk`.
        **where
            `node` is a node name, `between` a pair of them, `host` an IP address, `disk` the path of a shared disk, and
            `link` 0 (default) or 1 for the second network.

        Returns
        -------
        Step
            The new history entry.

        Raises
        ------
        SessionError
            If a keyword is missing, or the kind, a keyword, or its value is unknown.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> _ = session.fault("cut", between=["node1", "node2"])
        >>> _ = session.settle()
        >>> session.running()["httpd"]
        ['node1', 'node2']
        """
        return self.apply(build_fault(self.world, kind, where, self.lang))

    def wait(self, seconds: float) -> Step:
        """Advance the simulated time.

        Parameters
        ----------
        seconds : float
            Duration, from 0 to 10,000,000.

        Returns
        -------
        Step
            The new history entry.

        Raises
        ------
        SessionError
            If `seconds` is not a number in that range.

        Examples
        --------
        >>> Session("bare").wait(30)
        <Step wait=30, time=30.0s>
        """
        return self.apply({"wait": seconds})

    def tick(self, seconds: float) -> Step:
        """Advance the simulated time on behalf of a running clock.

        Unlike with `wait`, consecutive calls are recorded as one input, which `undo` reverts together with the input
        before it.

        Parameters
        ----------
        seconds : float
            Duration, from 0 to 10,000,000.

        Returns
        -------
        Step
            The last history entry, which includes the events of the earlier ticks that it replaces.

        Raises
        ------
        SessionError
            If `seconds` is not a number in that range.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.tick(0.5), session.tick(1)
        >>> session.history
        (<Step wait=1.5, time=1.5s>,)
        """
        step = self._run_input(parse_input({"wait": seconds, CLOCK_KEY: True, JOINED_KEY: True}, ()))
        before = self._steps[-2].world if len(self._steps) > 1 else self._initial_world
        if self._steps and (merged := merge_ticks(before, self._steps[-1], step)):
            self._steps.pop()
            step = merged
        return self._append(step)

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
        return self.apply(SettleAction()).settled

    def step(self, limit: float = 600) -> Step | None:
        """Advance the simulated time to the next event.

        Parameters
        ----------
        limit : float, default 600
            Maximum wait in seconds.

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
        end = sim.time + int(limit * 1000)
        while not sim.records:
            due = sim.peek_time()
            if due is None or due > end:
                return None
            sim.step()
        return self.apply(WaitAction((sim.time - self.world.time) / 1000))

    def apply(self, action: Action | Mapping[str, Any]) -> Step:
        r"""Apply one input and add it to the history, discarding any undone inputs.

        Parameters
        ----------
        action : mapping or action
            A line of a session file, such as ``{"wait": 30}``, or the ``input.action`` of a `Step`. Unknown keys are
            stored and otherwise ignored.

        Returns
        -------
        Step
            The new history entry.

        Raises
        ------
        SessionError
            If the input is invalid.

        Examples
        --------
        >>> step = Session("bare").apply({"at": "node2", "run": "hostname"})
        >>> Session("tutorial").apply(step.input.action).result.stdout
        'node2\n'
        """
        data: Any = SessionInput(action).to_json() if isinstance(action, Action) else action
        data = dict(data) if isinstance(data, Mapping) else data  # `parse_input` rejects any other type.
        session_input = parse_input(data, self.machines)
        if self._group_start is not None:
            session_input = session_input.with_joined(len(self._steps) > self._group_start)
        return self._append(self._run_input(session_input))

    @contextmanager
    def undo_group(self) -> Iterator[None]:
        """Group the inputs of a ``with`` block into one undo step.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> with session.undo_group():
        ...     session.standby("node1")
        ...     session.online("node1")
        >>> session.undo(), session.history
        (True, ())
        """
        outer = self._group_start
        self._group_start = len(self._steps) if outer is None else outer
        try:
            yield
        finally:
            self._group_start = outer

    @contextmanager
    def _open_transaction(self) -> Iterator[Self]:
        draft = self.fork()
        draft._group_start = self._group_start
        with draft.undo_group():
            yield draft
        self._steps = draft._steps
        self._undone.clear()
        self._notify_listeners()

    def _run_input(self, session_input: SessionInput) -> Step:
        step = run_step(self.world, session_input)
        checksum = f"{__version__} {cluster_status.compute_fingerprint(step.world)}"
        version, _, saved = session_input.checksum.rpartition(" ")
        if saved and saved != checksum.rpartition(" ")[2] and self.replay_mismatch is None:
            self.replay_mismatch = ReplayMismatch(len(self._steps) + 1, version)
        return replace(step, input=replace(session_input, checksum=checksum))

    def _append(self, step: Step) -> Step:
        self._steps.append(step)
        self._undone.clear()
        self._notify_listeners()
        return step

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
        >>> session.set_metadata("author", "Kim")
        >>> Session.loads(session.dumps()).header["author"]
        'Kim'
        """
        self.header = {key: text for key, text in self.header.items() if key != name} | ({name: value} if value else {})
        self._notify_listeners()

    def add_listener(self, listener: Callable[[], None]) -> None:
        """Register a callback for changes to the history or the header.

        Parameters
        ----------
        listener : callable
            Called without arguments after each change.

        Examples
        --------
        >>> session = Session("bare")
        >>> session.add_listener(lambda: print(session.time))
        >>> _ = session.wait(5)
        5.0
        """
        self._listeners.append(listener)

    def remove_listener(self, listener: Callable[[], None]) -> None:
        """Remove a callback, if it is registered.

        Parameters
        ----------
        listener : callable
            The callback that was passed to `add_listener`.

        Examples
        --------
        >>> session = Session("bare")
        >>> session.add_listener(print)
        >>> session.remove_listener(print)
        >>> _ = session.wait(5)
        """
        self._listeners = [other for other in self._listeners if other != listener]

    def _notify_listeners(self) -> None:
        for listener in tuple(self._listeners):
            listener()

    # -- time travel ------------------------------------------------------------------------------------------------

    @property
    def can_undo(self) -> bool:
        """Whether `undo` would revert anything."""
        return bool(self._steps)

    @property
    def can_redo(self) -> bool:
        """Whether `redo` would restore anything."""
        return bool(self._undone)

    def undo(self) -> bool:
        """Revert the last action (such as `kill`), click, `undo_group` block, or single input.

        Use `seek` to move by individual inputs.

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
        before = len(self._steps)
        self.seek(find_last_group(self._steps))
        return len(self._steps) < before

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
        before = len(self._steps)
        self.seek(before + 1 + count_joined(self.redo_stack[1:]))
        return len(self._steps) > before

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
        >>> session.seek(1)
        >>> session.time, len(session.redo_stack)
        (5.0, 1)
        """
        before = len(self._steps)
        while len(self._steps) > max(position, 0):
            self._undone.append(self._steps.pop())
        while len(self._steps) < position and self._undone:
            self._steps.append(self._undone.pop())
        if len(self._steps) != before:
            self._notify_listeners()

    def reset(self) -> None:
        """Undo all inputs; `redo` and `seek` can restore them.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.reset()
        >>> session.running()["httpd"]
        ['node1']
        """
        self.seek(0)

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
        duplicate = object.__new__(type(self))
        duplicate.header = dict(self.header)
        duplicate.name = name
        duplicate._scenario_world, duplicate._setup_steps, duplicate._initial_world = (
            self._scenario_world,
            self._setup_steps,
            self._initial_world,
        )
        duplicate._steps = list(self._steps)
        duplicate._undone = []
        duplicate._listeners = []
        duplicate._group_start = None
        duplicate._timeline = self._timeline.copy() if self._timeline else None
        return duplicate

    # -- saving -------------------------------------------------------------------------------------------------------

    def dumps(self) -> str:
        r"""Serialize the session.

        Returns
        -------
        str
            JSON Lines: the header, then one input per line. Undone inputs are omitted.

        Examples
        --------
        >>> Session("bare").dumps()
        '{"hasim": 1, "scenario": "bare", "lang": "en"}\n'
        """
        return format_session_file(self.header, (step.input for step in self._steps))

    def save(self, path: str | PathLike[str]) -> None:
        """Write the session to a file in the format of `dumps`.

        Parameters
        ----------
        path : str or pathlib.Path
            Path on the real machine.

        Raises
        ------
        OSError
            If writing fails. An existing file is then unchanged.

        Examples
        --------
        >>> from tempfile import TemporaryDirectory
        >>> with TemporaryDirectory() as directory:
        ...     Session("bare").save(f"{directory}/session.jsonl")
        ...     Session.load(f"{directory}/session.jsonl").scenario
        'bare'
        """
        get_storage().write(str(path), self.dumps())

    @classmethod
    def loads(cls, text: str, progress: Callable[[int, int], None] | None = None) -> Session:
        """Replay the text of a session file.

        The total work is limited, so that an untrusted file cannot run indefinitely.

        Parameters
        ----------
        text : str
            The output of `dumps`.
        progress : callable, optional
            Called after each input with the number of inputs replayed and their total.

        Returns
        -------
        Session
            The session after its last input.

        Raises
        ------
        SessionError
            If the text is not a session file.
        ReplayError
            If an input is invalid or exceeds the limit. Its ``partial_session`` contains the inputs before it.

        Examples
        --------
        >>> Session.loads(Session("bare").dumps()).scenario
        'bare'
        """
        header, rows = parse_session_file(text)
        with limit_execution(_REPLAY_BUDGET_INPUTS):
            try:
                session = cls.from_header({name: value for name, value in header.items() if name != AUTOSAVE_KEY})
            except BudgetExceeded:
                raise SessionError("the configuration is too large to simulate in a session") from None
            for count, (number, data) in enumerate(rows, 1):
                try:
                    session.apply(data)
                    spend()
                except SessionError as error:
                    raise ReplayError(f"line {number}: {error}", session) from None
                except BudgetExceeded:
                    reason = "the session is too large to simulate beyond this line"
                    raise ReplayError(f"line {number}: {reason}", session) from None
                if progress is not None:
                    progress(count, len(rows))
        return session

    def mask_secrets(self) -> Session:
        """Return an equivalent session without the passwords that were typed into it.

        Links, reports, and animations are created from this session. Passwords are recognized by their context, such as
        ``password=X``, ``mysql -pX``, or ``user/X@db``. A replay verifies that every input has the same exit status,
        events, and placement.

        Returns
        -------
        Session
            A new session, or this one if it contains no secrets.

        Raises
        ------
        SessionError
            If the outcome depends on too many values that look like passwords.

        Warns
        -----
        UserWarning
            If a value is kept because the outcome depends on it.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.run("node1", "mysql -u root -phunter2")
        >>> session.mask_secrets().history[0].input.action.line
        'mysql -u root -pREDACTED1'
        """
        header = mask_header(self.header, for_export=True)
        inputs = [step.input.to_json() for step in self._steps]
        replays: list[Session] = []

        def is_equivalent(rows: list[Any]) -> bool:
            replay = self.from_header(header)
            for row, step in zip(rows, self._steps, strict=True):
                replay.apply(row)
                if _summarize_outcome(replay._steps[-1]) != _summarize_outcome(step):
                    return False
            replays.append(replay)
            return True

        masked = mask_inputs(inputs, is_equivalent)
        if (header, masked) == (self.header, inputs):
            return self
        if not replays and not is_equivalent(masked):
            raise SessionError("the configuration depends on a value that looks like a password")
        return replays[-1]

    def to_link(self) -> str:
        """Encode the session for a URL or an email, without the secrets that `mask_secrets` finds.

        Returns
        -------
        str
            Compressed text for `from_link`.

        Raises
        ------
        SessionError
            If the session is too large.

        Examples
        --------
        >>> Session.from_link(Session("bare").to_link()).scenario
        'bare'
        """
        return encode_link(self.mask_secrets().dumps())

    @classmethod
    def from_link(cls, text: str) -> Session:
        """Replay a session that `to_link` encoded.

        Parameters
        ----------
        text : str
            The encoded session, or a URL or message that contains it.

        Returns
        -------
        Session
            The session after its last input.

        Raises
        ------
        SessionError
            If the text contains no valid session.

        Examples
        --------
        >>> Session.from_link("hasim1.IxR8eLSipHXcTocEvzEw-AE.8_Fx9A").running()["httpd"]
        ['node2']
        """
        return cls.loads(decode_link(text))

    @classmethod
    def load(cls, path: str | PathLike[str]) -> Session:
        """Replay a session file; see `loads`.

        Parameters
        ----------
        path : str or pathlib.Path
            Path on the real machine.

        Returns
        -------
        Session
            The session after its last input.

        Raises
        ------
        OSError
            If the file cannot be read.
        SessionError
            If its content is invalid.

        See Also
        --------
        save : Write a session file, with an example.
        """
        return cls.loads(get_storage().read(str(path)))

    # -- tables and explanations --------------------------------------------------------------------------------------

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
        return [record for step in (*self._setup_steps, *self._steps) for record in step.records]

    def timeline(self) -> Timeline:
        """Return the data behind `placement`, `failcounts`, `downtime`, and the time plots, without using pandas.

        Returns
        -------
        hasim.replay.timeline.Timeline
            Times are simulated seconds.

        Examples
        --------
        >>> Session("tutorial").timeline().services
        ('web',)
        """
        from hasim.replay.timeline import TimelineBuilder

        self._timeline = self._timeline or TimelineBuilder()
        return self._timeline.build(self._scenario_world, self._setup_steps, self._steps)

    @property
    def plot(self) -> PlotAccessor:
        """The matplotlib plots of this session; see :class:`hasim.plotting.accessor.PlotAccessor`."""
        from hasim.plotting.accessor import PlotAccessor

        return PlotAccessor(self)

    def events(self) -> pd.DataFrame:
        """Return the events that occurred since the session started.

        Returns
        -------
        pandas.DataFrame
            One row per event, oldest first. The columns are ``time`` (float, simulated seconds), ``node``, ``kind``
            (an identifier such as ``"monitor-failed"``) and ``text`` (a description in the session's language).

        Examples
        --------
        >>> session = Session("tutorial")
        >>> _ = session.run("node1", "pkill -9 httpd")
        >>> _ = session.settle()
        >>> session.events().query("kind == 'monitor-failed'")["node"].tolist()
        ['node1']
        """
        records = (record for step in self._steps for record in step.records)
        rows = [
            (record.time / 1000, record.node, record.kind, describe_record(record, self.lang)) for record in records
        ]
        return build_frame(rows, {"time": float, "node": str, "kind": str, "text": str})

    def placement(self) -> pd.DataFrame:
        """Return where each primitive actually ran, regardless of what the cluster reported.

        Returns
        -------
        pandas.DataFrame
            One row per period, ordered by start. The columns are ``resource``, ``node``, ``role`` ("Started",
            "Promoted", or "Unpromoted"), ``start``, and ``end`` (float, simulated seconds). ``end`` is NaN while the
            resource still runs, so those rows match `running`.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.placement().query("resource == 'httpd'")["node"].tolist()
        ['node1', 'node2']
        """
        dtypes = {"resource": str, "node": str, "role": str, "start": float, "end": float}
        return build_frame(self.timeline().placement, dtypes)

    def failcounts(self) -> pd.DataFrame:
        """Return the history of the fail counts, as ``crm_failcount`` reported them on each node.

        Returns
        -------
        pandas.DataFrame
            One row per change. The columns are ``time`` (float, simulated seconds), ``node``, ``resource``,
            ``fail_count`` (int; INFINITY is 1000000) and ``cause``, which is one of:

            - "failure": an operation failed.
            - "cleanup" or "expired": it was cleared by a user or by ``failure-timeout``.
            - "lost": the node left the cluster or was fenced, which erases its transient attributes.
            - "initial": it was part of the starting state, such as an imported status.
            - "synchronized": it was copied from another node's CIB.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.cleanup("httpd")
        >>> session.failcounts()[["node", "fail_count", "cause"]]
            node  fail_count    cause
        0  node1           1  failure
        1  node1           0  cleanup
        """
        dtypes = {"time": float, "node": str, "resource": str, "fail_count": "int64", "cause": str}
        return build_frame(self.timeline().fail_counts, dtypes)

    def downtime(self, resource: str | None = None) -> pd.DataFrame:
        """Return the periods in which a configured resource was not up.

        A resource is up if a machine that is connected to the network runs all of its members or, for a promotable
        clone, a promoted instance, and no second machine holds the same address or writes the same data. The plots and
        ``hasim check`` use the same rule. Planned stops count as downtime, but firewall rules and application errors do
        not.

        Parameters
        ----------
        resource : str, optional
            A primitive, group, clone, or bundle. By default, all top-level resources except fence devices, monitoring
            agents such as ping, and resources that were disabled throughout.

        Returns
        -------
        pandas.DataFrame
            One row per outage of a resource. The columns are ``resource``, ``reason`` ("not running", "not promoted",
            "unreachable", or "multiple active", at the start), ``start``, ``end``, and ``seconds`` (float, simulated
            seconds). For an ongoing outage, ``end`` is NaN and ``seconds`` is the duration so far.

        Raises
        ------
        UnknownNameError
            If the resource was never configured.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.downtime("web")["reason"].tolist()
        ['not running']
        """
        timeline = self.timeline()
        if resource is not None:
            check_name("resource", resource, timeline.resources, self.lang)
        outages = timeline.select_outages(timeline.services if resource is None else [resource])
        rows = [(*outage, round(timeline.resolve_end(outage.end) - outage.start, 3)) for outage in outages]
        return build_frame(rows, {"resource": str, "reason": str, "start": float, "end": float, "seconds": float})

    def scores(self, node: str | None = None) -> pd.DataFrame:
        """Return the scores that the scheduler computes for the current CIB, as ``crm_simulate -s`` lists them.

        Parameters
        ----------
        node : str, optional
            The node whose copy of the CIB is used; by default, the first node that has one. The copies can differ
            while the cluster is partitioned.

        Returns
        -------
        pandas.DataFrame
            One row per score, in the order of computation; empty if there is no CIB. The columns are ``step`` (the
            Pacemaker function that reports the score), ``resource``, ``node``, and ``score`` (int; INFINITY is
            1000000). A resource and node can appear in several steps.

        Examples
        --------
        >>> scores = Session("tutorial").scores()
        >>> int(scores.query("resource == 'httpd' and node == 'node2'")["score"].iloc[-1])
        -1000000
        """
        from hasim.explain import list_scores

        copy = self.cib(node)
        rows = (
            list_scores(copy, int(self.timestamp()), zone=get_timezone(self.world.timezone)) if copy is not None else []
        )
        return build_frame(rows, {"step": str, "resource": str, "node": str, "score": "int64"})

    @overload
    def why(self, resource: str, *, moment: int | None = None, lang: str = "") -> Explanation: ...

    @overload
    def why(self, resource: str, node: str, *, moment: int | None = None, lang: str = "") -> ScoreBreakdown: ...

    def why(
        self, resource: str, node: str | None = None, *, moment: int | None = None, lang: str = ""
    ) -> Explanation | ScoreBreakdown:
        """Explain the state of a resource or node, or the score of a resource on a node.

        Parameters
        ----------
        resource : str
            Resource id or, without `node`, a node name.
        node : str, optional
            Break down the score of the resource on this node.
        moment : int, optional
            Explain the state after this many inputs instead of the current one.
        lang : {"en", "ja"}, optional
            By default, the language of the session.

        Returns
        -------
        Explanation or ScoreBreakdown
            An Explanation, whose text has the cause in its first line, or a ScoreBreakdown if `node` is given.

        Raises
        ------
        UnknownNameError
            If a name does not exist, or no node is running Pacemaker.
        SessionError
            If `moment` is outside the history.

        Examples
        --------
        >>> Session("tutorial").why("httpd").nodes
        ('node1',)
        """
        from hasim.explain import break_down_score
        from hasim.explain.live_cluster import explain_subject

        lang = self._choose_language(lang)
        if moment is not None and abs(moment) > len(self._steps):
            raise SessionError(translate("session.moment", lang, moment=moment, count=len(self._steps)))
        steps = self._steps[:moment]
        world = steps[-1].world if steps else self._initial_world
        copy = _require_subject(world, resource, node, lang)
        if node is not None:
            return replace(
                break_down_score(copy, int(world.now), resource, node, zone=get_timezone(world.timezone)), lang=lang
            )
        records = [record for step in (*self._setup_steps, *steps) for record in step.records]
        return explain_subject(world, records, resource, lang)

    def diagnose(self, *, lang: str = "") -> list[Explanation]:
        """Explain every resource and node that is not in its expected state.

        Parameters
        ----------
        lang : {"en", "ja"}, optional
            By default, the language of the session.

        Returns
        -------
        list of Explanation
            Empty if the cluster is healthy, or if no node is running Pacemaker.

        Examples
        --------
        >>> Session("tutorial").diagnose()
        []
        """
        from hasim.explain.live_cluster import explain_problems

        return explain_problems(self.world, self.records(), self._choose_language(lang))

    def remedies(self, resource: str, node: str | None = None, *, lang: str = "") -> list[Remedy]:
        """Suggest changes that would let a resource run.

        Parameters
        ----------
        resource : str
            Resource id.
        node : str, optional
            Suggest how to place the resource on this node.
        lang : {"en", "ja"}, optional
            By default, the language of the session.

        Returns
        -------
        list of Remedy
            Most advisable first. ``commands`` has the crm commands and ``pcs`` their pcs equivalents.

        Raises
        ------
        UnknownNameError
            If a name does not exist, or no node is running Pacemaker.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> _ = session.run("node1", "crm -w resource stop web")
        >>> session.remedies("httpd")[0].commands
        ('crm resource meta web set target-role Started',)
        """
        from hasim.explain.resource import suggest_remedies

        if node is None:
            return list(self.why(resource, lang=lang).remedies)
        facts, timezone = collect_runtime_facts(self.world), get_timezone(self.world.timezone)
        now, lang = int(self.timestamp()), self._choose_language(lang)
        return suggest_remedies(
            _require_subject(self.world, resource, node, lang),
            now,
            resource,
            node,
            lang=lang,
            facts=facts,
            zone=timezone,
        )

    def _choose_language(self, lang: str) -> str:
        check_name("language", lang or self.lang, LANGUAGES, self.lang)
        return lang or self.lang


def _require_subject(world: World, name: str, node: str | None, lang: str) -> Cib:
    """Validate the names against the CIB that explanations use, and return that CIB."""
    copy = cluster_status.get_node_cib(world, next(iter(cluster_status.read_statuses(world)), ""))
    if copy is None:
        raise UnknownNameError(translate("session.cluster_down", lang))
    cluster = cluster_status.unpack_cached(copy, int(world.now), world.timezone)
    if cluster.resource(name) is None:
        kind, nodes = ("subject", world.nodes) if node is None else ("resource", ())
        check_name(kind, name, [*index_resources(cluster), *nodes], lang)
    if node is not None:
        check_name("node", node, [node.name for node in cluster.nodes], lang)
    return copy


def _summarize_outcome(step: Step) -> object:
    """Return what a masked replay must reproduce: the exit status, the time, the events and the placement."""
    events = [(record.time, record.node, record.kind) for record in step.records]
    return step.result.exit, step.world.time, events, cluster_status.find_running(step.world)
