"""`Session`, the public API. It adds actions, tables, plots, and explanations to the replay log."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from copy import copy
from dataclasses import replace
from datetime import timedelta
from functools import cached_property
from os import PathLike
from typing import TYPE_CHECKING, Any, ClassVar, Self, Unpack, overload

from hasim.core import configuration
from hasim.core.cib import INFINITY
from hasim.core.durations import Duration
from hasim.core.errors import SessionError, UnknownNameError, VerbError, check_name
from hasim.core.failcount import sum_fail_counts
from hasim.core.setting_keywords import (
    ClusterSettings,
    ComparedSettings,
    ResourceSettings,
    WhatIfSettings,
    show_keywords,
)
from hasim.core.settings import (
    check_setting_name,
    convert_settings,
    document_settings,
    get_settings,
    list_resource_settings,
)
from hasim.explain.runtime_facts import collect_runtime_facts
from hasim.host_files import read_allowed_mode, read_saved, write_text
from hasim.i18n import LANGUAGES, translate
from hasim.replay import serialization
from hasim.replay.accessor import ReplayAccessor
from hasim.replay.dataframes import build_frame
from hasim.replay.editing.config_editor import ConfigEditor, pause_before_kill
from hasim.replay.editing.config_summary import (
    ConstraintSummary,
    ResourceSummary,
    Summaries,
    summarize_constraints,
    summarize_resources,
)
from hasim.replay.files.autosave_journal import drop_partial_line
from hasim.replay.files.share_link import decode_link, encode_link
from hasim.replay.history.node_states import NodeStateReader
from hasim.replay.log.admin_node import choose_viewpoint
from hasim.replay.log.board_actions import get_movable, get_resource, is_placed
from hasim.replay.log.fault_arguments import build_fault, build_partition_faults
from hasim.replay.log.inputs import (
    CALL_KEY,
    CLUSTER_KEY,
    DEFAULTS_KEY,
    INITIAL_KEY,
    FaultAction,
    RunAction,
    SessionInput,
    SettleAction,
)
from hasim.replay.log.steps import Step
from hasim.replay.replay import Replay
from hasim.replay.serialization import ReplayError
from hasim.replay.state import ReplayMismatch
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack import World
from hasim.simulator.stack.faults.kill_commands import index_resources
from hasim.simulator.stack.status import cluster_status
from hasim.simulator.stack.status.event_text import describe_record
from hasim.simulator.stack.status.viewpoint import Viewpoint, find_viewpoint
from hasim.simulator.stack.support.settings import format_setting_warnings
from hasim.simulator.tools.equivalents.verbs import CRM
from hasim.simulator.tools.runtime.shell_runner import CommandResult
from hasim.util.garbage_collection import collect_rarely
from hasim.views.graph_export import flatten_attributes

if TYPE_CHECKING:
    from concurrent.futures import Executor

    import networkx as nx
    import pandas as pd

    from hasim.comparison import Comparison
    from hasim.expected_downtime import ExpectedDowntime
    from hasim.explain import ScoreBreakdown
    from hasim.explain.explanation import Explanation
    from hasim.explain.remedies import Remedy
    from hasim.plotting.accessor import PlotAccessor
    from hasim.simulator.engine import EventRecord

__all__ = [
    "CommandResult",
    "ConstraintSummary",
    "ReplayAccessor",
    "ReplayError",
    "ReplayMismatch",
    "ResourceSummary",
    "Session",
    "SessionError",
    "Step",
    "UnknownNameError",
    "VerbError",
]

MeanTimes = Duration | Iterable[Duration | None] | None
"""A mean time in seconds, None for never, or several of these to compare."""
ProcessMeanTime = Duration | Mapping[str, Duration] | None
"""A mean time for every primitive, one for each of some primitives, or None for never."""


class Session(Replay):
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
    os : {"el7", "el9", "el10", "sles15", "debian12", "ubuntu"}, optional
        Linux distribution, which sets the package manager, package names, paths, and defaults. By default, the
        training servers of the lessons.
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
    domains : list of str, optional
        The hypervisor's name for each machine. With this argument, ``fence_virsh`` accepts only these names, and
        only an SSH key that ``ssh-copy-id`` has installed for root. By default, it accepts node names and any login.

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

    _HEADER: ClassVar[Mapping[str, Any]] = {}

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
        domains: list[str] | None = None,
    ) -> None:
        """Build the initial state of the scenario."""
        options = {
            "dialect": dialect,
            "start": start,
            "timezone": timezone,
            "lang": lang,
            "nodes": nodes,
            "remotes": remotes,
            "links": links,
            "corosync_conf": corosync_conf,
            "sbd": dict(sbd) if isinstance(sbd, Mapping) else sbd,
            "os": os,
            "addresses": addresses,
            "interface": interface,
            "system_vg": system_vg,
            "power_switch": power_switch,
            "domains": domains,
            "cib": cib,
            "configure": configure,
        }
        given = {name: value for name, value in options.items() if value is not None}
        super().__init__({"hasim": 1, "scenario": scenario, **given, **self._HEADER})
        if lines := format_setting_warnings(cluster_status.read_unsimulated_settings(self.world), lang):
            warnings.warn("\n".join(lines), stacklevel=2)

    @classmethod
    def from_config(
        cls,
        source: Session | str | bytes | PathLike[str],
        *,
        nodes: Sequence[str] | None = None,
        corosync_conf: str | bytes | PathLike[str] | None = None,
        dialect: str | None = None,
        lang: str | None = None,
        **options: Any,
    ) -> Self:
        r"""Create a running cluster from an existing configuration.

        A CIB with a status section resumes from that status. Otherwise, the session begins with the resources running.
        Passwords are masked, and agents that are not simulated are replaced by stubs.

        Parameters
        ----------
        source : Cluster, str, bytes or pathlib.Path
            CIB XML, ``crm configure show`` or ``pcs config`` output, or crm or pcs commands. A `str` is the text
            itself, never a file name. A `Cluster` keeps its placement and fail counts, but its partitions are rejoined.
        nodes : sequence of str, optional
            All cluster nodes, including any that `source` defines. By default, the nodes that it defines or mentions,
            or node1 and node2.
        corosync_conf : str, bytes or pathlib.Path, optional
            The cluster's corosync.conf, which supplies the timeouts, up to two links, the votes, and the quorum device.
            By default, these come from pcs commands or output in `source`, or else from the release's defaults.
        dialect : {"1.1", "2.1", "3.0"}, optional
            By default, inferred from `source`.
        lang : {"en", "ja"}, optional
            Language of explanations and errors. By default, that of a `Cluster`, or else "en".
            Command output is not translated.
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
        hasim.core.cib.Unsupported
            If it uses a feature that is not simulated.
        OSError
            If the file cannot be read.

        Warns
        -----
        UserWarning
            If lines, failed commands, or Corosync settings were skipped, if a fence agent is unknown, or if the cluster
            will not reach the state that the scheduler predicts for `source`. The warning gives the reason for each
            difference. Also if a virtual IP address needs a subnet that the given `addresses` do not provide, or if
            the file is not in Unicode.

        Examples
        --------
        >>> text = "primitive app ocf:pacemaker:Dummy\nproperty stonith-enabled=false"
        >>> Session.from_config(text, nodes=["a", "b", "c"]).running()
        {'app': ['a']}
        """
        from hasim.importers.loader import import_config, warn_about_added_networks, warn_about_differences

        if lang is None:
            lang = source.lang if isinstance(source, Session) else "en"
        if isinstance(source, Session):
            healed = copy(source)
            healed.heal()
            source = ConfigEditor(healed, {}).cib.text()
        config = import_config(source, nodes, lang, corosync_conf)
        has_addresses = bool(options.get("addresses"))
        options = {**config.stack_options, **options}
        session = object.__new__(cls)  # A Cluster has other parameters.
        Session.__init__(
            session, "own", cib=config.cib.text(), dialect=dialect or str(config.dialect), lang=lang, **options
        )
        session.replay.header.update(config.build_gap_metadata(lang))
        paths = [str(item) for item in (source, corosync_conf) if isinstance(item, PathLike)]
        session._restrict_mode(read_allowed_mode(paths))
        if has_addresses:
            warn_about_added_networks(config, session.world, lang)
        with collect_rarely():
            warn_about_differences(config, session.world, lang)
        return session

    # Configuration. Each method records crm or pcs commands as one undo step, or raises and records nothing.

    @show_keywords(ResourceSettings)
    def add_resource(self, id: str, *, start_time: Duration = 0, **settings: Unpack[ResourceSettings]) -> None:
        """Add a monitored resource, and let the cluster start it.

        The resource uses the agent ``ocf:pacemaker:Dummy``, which stands for any service. Without constraints, it
        starts on the node that has the fewest resources.

        Parameters
        ----------
        id : str
            The name of the resource.
        start_time : float, timedelta, or str, default 0
            The seconds that each start takes, up to one day. The resource is down until the start ends. With a start
            time, it uses the agent ``ocf:heartbeat:Delay``, with a start timeout that is 30 seconds longer.
        **settings
            The settings of `configure` that can differ between resources, such as `migration_threshold` and
            `stickiness`. The defaults are the values that were configured for all resources.

        Raises
        ------
        ValueError
            If the name is invalid or in use, if `start_time` is invalid, or if a setting is unknown or invalid.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("web", migration_threshold=3)
        >>> cluster.add_resource("db", monitor_interval=30)
        >>> cluster.running()
        {'web': ['a'], 'db': ['b']}
        """
        for name in settings:
            check_setting_name(name, list_resource_settings(), self.lang)
        values = convert_settings(self._read_defaults() | settings, self.nodes, self.lang)
        call: dict[str, Any] = {"verb": "create", "target": id, "settings": values, "tools": self.replay.tools or CRM}
        if seconds := configuration.convert_start_time(start_time, self.lang):
            call["start_time"] = seconds
        with self._edit(new_name=id) as editor:
            editor.perform(call)

    def add_group(self, id: str, members: Iterable[str]) -> None:
        """Group existing resources, so that they run on one node, start in order, and stop in reverse order.

        Parameters
        ----------
        id : str
            The name of the group, which other methods accept like that of any resource.
        members : list of str
            The resources in start order. Each one depends on those before it.

        Raises
        ------
        ValueError
            If the name is invalid or in use, or if a member is unknown, is a group, or already belongs to one.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("vip")
        >>> cluster.add_resource("web")
        >>> cluster.add_group("site", ["vip", "web"])
        >>> cluster.running()
        {'vip': ['a'], 'web': ['a']}
        """
        with self._edit(new_name=id) as editor:
            editor.begin({"verb": "group", "target": id})
            editor.commit(configuration.add_group(editor.cib, id, members, self.lang))

    @show_keywords(ResourceSettings)
    def add_clone(self, id: str, resource: str, promotable: bool = False, **settings: Unpack[ResourceSettings]) -> None:
        """Clone an existing resource, so that an instance of it runs on every node.

        Constraints that name the resource then apply to the clone.

        Parameters
        ----------
        id : str
            The name of the clone, which other methods accept like that of any resource.
        resource : str
            A primitive or a group that belongs to no other resource.
        promotable : bool, default False
            Also promote one instance. A resource from `add_resource` then gets the agent ``ocf:pacemaker:Stateful``
            and restarts. Any other needs an agent that has roles.
        **settings
            Settings for the clone, as in `add_resource`.

        Raises
        ------
        ValueError
            If the name is invalid or in use, if the resource is unknown or cannot be cloned, or if a setting is
            unknown or invalid.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("db")
        >>> cluster.add_clone("db-clone", "db", promotable=True)
        >>> cluster.view().resources["db"]
        {'b': 'Promoted', 'a': 'Unpromoted'}
        """
        for name in settings:
            check_setting_name(name, list_resource_settings(), self.lang)
        values = convert_settings(settings, self.nodes, self.lang)
        with self._edit(new_name=id) as editor:
            editor.begin({"verb": "clone", "target": id})
            editor.add_clone(id, resource, values, promotable=promotable)

    def add_location(self, resource: str, node: str, score: float) -> None:
        """Add a location constraint, which makes a resource prefer or avoid a node.

        Pacemaker adds up the scores and the stickiness for each node. The highest total wins, and a negative total
        excludes the node.

        Parameters
        ----------
        resource : str
            Resource id.
        node : str
            Node name.
        score : int
            From ``-hasim.INFINITY`` (never run there) to ``hasim.INFINITY`` (run there whenever possible).

        Raises
        ------
        ValueError
            If a name does not exist or the score is not an integer.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("web")
        >>> cluster.add_location("web", "b", 50)
        >>> cluster.running()
        {'web': ['b']}
        """
        self._check_node(node)
        with self._edit() as editor:
            editor.begin({"verb": "location", "target": resource, "node": node})
            editor.commit(configuration.add_location(editor.cib, resource, node, score, self.lang))

    def add_colocation(self, resource: str, with_resource: str, score: float = INFINITY) -> None:
        """Add a colocation constraint, which keeps two resources together or apart.

        Pacemaker places `with_resource` first, taking the preferences and failures of `resource` into account.

        Parameters
        ----------
        resource : str
            The dependent resource, which stops if a mandatory constraint cannot be met.
        with_resource : str
            The resource that it follows or avoids.
        score : int, default INFINITY
            ``hasim.INFINITY`` for always together, ``-hasim.INFINITY`` for never together, or a finite preference.

        Raises
        ------
        ValueError
            If a resource does not exist, both are the same, or the score is not an integer.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("vip")
        >>> cluster.add_resource("web")
        >>> cluster.add_colocation("web", "vip")
        >>> cluster.running()
        {'vip': ['a'], 'web': ['a']}
        """
        with self._edit() as editor:
            editor.begin({"verb": "colocation", "target": resource, "other": with_resource})
            editor.commit(configuration.add_colocation(editor.cib, resource, with_resource, score, self.lang))

    def add_order(self, first: str, then: str) -> None:
        """Add a mandatory ordering constraint. It does not affect which nodes the resources run on.

        Parameters
        ----------
        first : str
            The resource that starts first and stops last.
        then : str
            The resource that runs only while `first` does, and restarts with it.

        Raises
        ------
        ValueError
            If a resource does not exist or both are the same.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("db")
        >>> cluster.add_resource("web")
        >>> cluster.add_order("db", "web")
        >>> cluster.kill("db")
        >>> cluster.downtime()["resource"].tolist()
        ['db', 'web']
        """
        with self._edit() as editor:
            editor.begin({"verb": "order", "target": first, "other": then})
            editor.commit(configuration.add_order(editor.cib, first, then, self.lang))

    def remove_resource(self, id: str) -> None:
        """Stop a resource, and delete it together with its constraints.

        Parameters
        ----------
        id : str
            Resource id. Removing a group keeps its members, and removing the last member also removes the group.

        Raises
        ------
        ValueError
            If the resource does not exist or cannot be stopped.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("web", preferred_node="b")
        >>> cluster.remove_resource("web")
        >>> cluster.running(), cluster.constraints
        ({}, ())
        """
        with self._edit() as editor:
            editor.begin({"verb": "delete", "target": id})
            editor.remove_resource(id)

    def remove_constraint(self, name: str | ConstraintSummary, other: str | None = None) -> None:
        """Delete a constraint, or all constraints between two resources or between a resource and a node.

        Parameters
        ----------
        name : str or ConstraintSummary
            An item of `constraints` or its ID. With `other`, a resource id.
        other : str, optional
            The other resource, or the node.

        Raises
        ------
        UnknownNameError
            If there is no such constraint. The message lists the existing ones.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("web")
        >>> cluster.add_location("web", "b", 50)
        >>> cluster.remove_constraint("web", "b")
        >>> cluster.constraints
        ()
        """
        constraints = self.constraints
        if other is None:
            ids = [name.id if isinstance(name, ConstraintSummary) else name]
        else:
            ids = [each.id for each in constraints if {*each.resources, each.node} - {None} == {name, other}]
        wanted = ids[0] if ids else (name, other)
        check_name("constraint", wanted, [each.id for each in constraints], self.lang)
        removed = next(each for each in constraints if each.id == wanted)
        resource = next(iter(removed.resources), None)
        with self._edit() as editor:
            editor.begin({"verb": "delete-constraint", "target": resource, "node": removed.node})
            editor.commit(configuration.remove_constraints(editor.cib, ids))

    @document_settings
    @show_keywords(ClusterSettings)
    def configure(self, resource: str | None = None, **settings: Unpack[ClusterSettings]) -> None:
        """Change settings from now on, and let the cluster react.

        Parameters
        ----------
        resource : str, optional
            The resource to change, including its members. By default, all resources, including those that have their
            own value and those that `add_resource` adds later.
        **settings
            One or more of the following:

            {settings}

            The initial values are those of a new `Cluster`.

        Raises
        ------
        ValueError
            If a name is unknown or a value is invalid. The message lists the valid ones, and nothing is changed.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("web")
        >>> cluster.configure("web", migration_threshold=1)
        >>> cluster.kill("web")
        >>> cluster.running()
        {'web': ['b']}
        """
        values = convert_settings(settings, self.nodes, self.lang)
        with self._edit() as editor:
            editor.perform(
                {"verb": "configure", "target": resource, "settings": values, "tools": self.replay.tools or CRM}
            )

    def __setattr__(self, name: str, value: Any) -> None:
        if name in get_settings():  # The assignment would otherwise succeed without any effect.
            raise AttributeError(f"to change this setting, call configure({name}={value!r})")
        super().__setattr__(name, value)

    def _read_defaults(self) -> dict[str, Any]:
        """Return the settings that `configure` has given to all resources."""
        defaults: dict[str, Any] = {}
        for step in self._state.steps:
            defaults |= step.input.metadata.get(DEFAULTS_KEY, {})
        return defaults

    @contextmanager
    def _edit(self, new_name: str = "") -> Iterator[ConfigEditor]:
        """Yield an editor whose commands become one undo step, after which the cluster settles."""
        if new_name in self.nodes:  # Graphs and explanations identify both by name.
            raise VerbError(translate("session.name_in_use", self.lang, name=new_name))
        is_initial = self.replay.header.get(CLUSTER_KEY) and all(step.input.is_initial for step in self._state.steps)
        with self._open_transaction() as draft:
            editor = ConfigEditor(draft, {INITIAL_KEY: True} if is_initial else {})
            yield editor
            editor.begin({})
            editor.settle()

    # Actions. Each one records ordinary inputs as one undo step, or raises and records nothing.

    def kill(self, resource: str, node: str | None = None, *, settle: bool = True) -> None:
        """Make a running resource fail without notifying Pacemaker.

        A daemon and its workers get SIGKILL. An address, mount, or state file is removed. A DRBD device or LVM volume
        is unmounted and deactivated. For a remote connection, the daemon on the remote node is killed. Anything else
        is stopped through its agent. Pacemaker detects the failure at the next monitor operation, if there is one.

        Parameters
        ----------
        resource : str
            Resource id. A group or clone selects all of its members, and a bundle selects its containers.
        node : str, optional
            Node on which to kill the resource. By default, every node on which it is running.
        settle : bool, default True
            Return only when the cluster has reacted. A `Cluster` also waits first, until the resource is halfway
            between two monitor operations. With False, the kill strikes at once.

        Raises
        ------
        UnknownNameError
            If the resource or node does not exist.
        VerbError
            If `resource` is a node or a fence device, if it is not running there, or if the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.view().failcounts
        {'httpd': {'node1': 1}}
        """
        with self._record(settle) as draft:
            if settle:
                pause_before_kill(draft, resource, node)
            ConfigEditor(draft, {}).perform({"verb": "kill", "target": resource, "node": node})

    def cleanup(
        self, resource: str | None = None, node: str | None = None, *, settle: bool = True, tools: str = CRM
    ) -> None:
        """Clear the fail counts and failed operations of a resource, or of all resources.

        Parameters
        ----------
        resource : str, optional
            Id of a primitive, group, clone, or bundle. By default, all resources.
        node : str, optional
            Node whose failures to clear. By default, all nodes.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down or the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.cleanup("httpd")
        >>> session.view().failcounts
        {}
        """
        self._perform("cleanup", resource, settle, node=node, tools=tools)

    def move(self, resource: str, node: str, force: bool = False, *, settle: bool = True, tools: str = CRM) -> None:
        """Add a location constraint that moves a resource to a node.

        The constraint stays until `unmove` removes it. It does not override a ban, standby mode, or a migration
        threshold that was reached on the destination.

        Parameters
        ----------
        resource : str
            Resource id. For a member of a clone or bundle, the parent is moved. For a promotable clone, the promoted
            role moves.
        node : str
            Destination node.
        force : bool, default False
            Also ban the resource from its current node. This is needed if its stickiness is INFINITY, as in the
            tutorial scenario.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down, the resource is already there, or the command fails.

        Warns
        -----
        UserWarning
            If the cluster has settled and the resource is not on `node`. The warning gives the reason, and `why` has
            the fixes.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.move("web", "node2", force=True)
        >>> session.running()["httpd"]
        ['node2']
        """
        movable = get_movable(self.world, resource, self.lang)
        self._perform("move", resource, settle, node=node, force=bool(force), tools=tools)
        if settle and not is_placed(get_resource(self.world, movable.id, self.lang), node):
            explanation = self.why(movable.id)
            reaction = explanation.reaction
            lines = [
                translate("session.not_moved", self.lang, resource=resource, node=node),
                reaction.decider if reaction and reaction.requested_node and reaction.decider else explanation.summary,
                translate("session.not_moved.why", self.lang, resource=resource),
            ]
            warnings.warn("\n".join(lines), stacklevel=2)

    def ban(self, resource: str, node: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Add a location constraint that keeps a resource off a node, even if no other node is left.

        The constraint stays until `unmove` removes it.

        Parameters
        ----------
        resource : str
            Resource id. For a member of a clone or bundle, the parent is banned.
        node : str
            Node name.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down or the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.ban("web", "node1")
        >>> session.running()["httpd"]
        ['node2']
        """
        self._perform("ban", resource, settle, node=node, tools=tools)

    def unmove(self, resource: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Remove the location constraints that `move` and `ban` added.

        Parameters
        ----------
        resource : str
            The resource id that was passed to `move` or `ban`.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down or the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.move("web", "node2", force=True)
        >>> session.unmove("web")
        >>> session.cib().by_id("cli-prefer-web") is None
        True
        """
        self._perform("unmove", resource, settle, tools=tools)

    def stop(self, resource: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Stop a resource and those that depend on it, by setting its target role. This counts as no failure.

        It stays stopped until `start`.

        Parameters
        ----------
        resource : str
            Resource id. For a member of a clone or bundle, the parent is stopped.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down or the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.stop("httpd")
        >>> session.running()["httpd"]
        []
        """
        self._perform("stop", resource, settle, tools=tools)

    def start(self, resource: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Let the cluster start a resource again after `stop`. It does not clear failures or lift bans.

        Parameters
        ----------
        resource : str
            The resource id that was passed to `stop`.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down or the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.stop("web")
        >>> session.start("web")
        >>> session.running()["httpd"]
        ['node1']
        """
        self._perform("start", resource, settle, tools=tools)

    def standby(self, node: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Put a node into standby mode, in which it keeps its vote but runs no resources.

        Parameters
        ----------
        node : str
            Node name.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down or the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.running()["httpd"]
        ['node2']
        """
        self._perform("standby", node, settle, tools=tools)

    def online(self, node: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Take a node out of standby mode.

        Parameters
        ----------
        node : str
            Node name.
        settle : bool, default True
            Return only when the cluster has reacted.
        tools : {"crm", "pcs", "low"}, default "crm"
            Whether to record the action as a crmsh command, a pcs command, or a low-level Pacemaker command.

        Raises
        ------
        UnknownNameError
            If a name does not exist.
        VerbError
            If the cluster is down or the command fails.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.online("node1")
        >>> session.view().nodes["node1"]
        'online'
        """
        self._perform("online", node, settle, tools=tools)

    def power(self, node: str, on: bool, *, settle: bool = True) -> None:
        """Switch a machine on, or cut its power without a shutdown.

        Parameters
        ----------
        node : str
            Node name.
        on : bool
            The new power state.
        settle : bool, default True
            Return only when the cluster has reacted.

        Raises
        ------
        UnknownNameError
            If the node does not exist.
        SessionError
            If `on` is not a boolean.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.power("node1", on=False)
        >>> session.running()["httpd"]
        ['node2']
        """
        self._check_node(node)
        if on not in (True, False):  # A string such as "off" would be truthy.
            raise SessionError(translate("session.boolean", self.lang, name="on", value=on))
        with self._record(settle) as draft:
            draft.apply(FaultAction("power-on" if on else "power-off", {"node": node}))

    def partition(self, *groups: Iterable[str], settle: bool = True) -> None:
        """Split the network so that nodes reach only the nodes of their own group.

        This replaces any earlier partition. Clients and fence devices still reach every node. Until `heal`, changes to
        the configuration reach only the partition that has quorum, or else the largest one.

        Parameters
        ----------
        *groups : list of str
            The node names of each partition. The nodes that are not listed form one more partition.
        settle : bool, default True
            Return only when the cluster has reacted.

        Raises
        ------
        ValueError
            If there is no group, or if a node does not exist or is listed twice.

        Examples
        --------
        >>> cluster = Cluster(["a", "b", "c", "d", "e"])
        >>> cluster.add_resource("web")
        >>> cluster.partition(["a", "b"], ["c", "d", "e"])
        >>> cluster.running()
        {'web': ['c']}
        """
        if not groups:
            raise VerbError(translate("session.name_list", self.lang, value=groups))
        partitions = configuration.complete_partitions(groups, self.nodes, self.lang)
        with self._record(settle) as draft:
            metadata = {CALL_KEY: {"verb": "partition", "target": None}}
            for fault in build_partition_faults(self.world, partitions):
                draft.apply(SessionInput(fault, metadata).to_json())
                metadata = {}  # Simultaneous link faults are one action without a mark.

    def heal(self, *, settle: bool = True) -> None:
        """Repair every cut between nodes. Nodes that are powered off or unplugged stay so.

        Parameters
        ----------
        settle : bool, default True
            Return only when the cluster has reacted.

        Examples
        --------
        >>> cluster = Cluster(["a", "b", "c"])
        >>> cluster.partition(["a"])
        >>> cluster.heal()
        >>> cluster.has_quorum("a")
        True
        """
        self.partition(self.nodes, settle=settle)

    def fault(self, kind: str, **where: Any) -> Step:
        """Inject or repair a power, network, disk, or resource fault.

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
            - "crash-loop", "crash-loop-end": `node`, `resource`. The primitive crashes on that node as with `kill`: at
              once, and half a second after every start, even after a reboot.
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

    @contextmanager
    def _record(self, settle: bool) -> Iterator[Self]:
        """Yield a fork whose inputs become one undo step, optionally together with the cluster's reaction."""
        with self._open_transaction() as draft:
            yield draft
            if settle:
                draft.apply(SettleAction(is_quick=True))

    def _perform(self, verb: str, target: str | None, settle: bool, **arguments: Any) -> None:
        with self._record(settle) as draft:
            ConfigEditor(draft, {}).perform({"verb": verb, "target": target, **arguments})

    # Current state

    @property
    def resources(self) -> Summaries[ResourceSummary]:
        """The resources and their effective settings, by position or ID. To change a setting, call `configure`.

        Examples
        --------
        >>> Session("tutorial").resources["httpd"].migration_threshold
        3
        """
        return summarize_resources(self.world)

    @property
    def constraints(self) -> Summaries[ConstraintSummary]:
        """The constraints, including those of `move`, by position or ID.

        Examples
        --------
        >>> [constraint.id for constraint in Session("tutorial").constraints]
        ['web_location']
        """
        return summarize_constraints(cluster_status.get_current_cib(self.world))

    def fail_count(self, resource: str, node: str) -> int:
        """Return the current fail count of a resource on a node. For the history, see `failcounts`.

        Parameters
        ----------
        resource : str
            Resource id. The counts of a group's members are added up.
        node : str
            Node name.

        Returns
        -------
        int
            The number of failures since the last cleanup, expiry, or restart of the node. A failed start counts as
            ``hasim.INFINITY``.

        Raises
        ------
        UnknownNameError
            If a name does not exist.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.add_resource("web")
        >>> cluster.kill("web")
        >>> cluster.fail_count("web", "a"), cluster.fail_count("web", "b")
        (1, 0)
        """
        names = {leaf.configured_id for leaf in get_resource(self.world, resource, self.lang).leaves()}
        self._check_node(node)
        counts = cluster_status.read_fail_counts(self.world)
        return sum_fail_counts(counts.get((name, node), 0) for name in names)

    def has_quorum(self, node: str | None = None) -> bool:
        """Return whether the partition of a node has quorum.

        A partition needs more than half of the votes, and each node has one. In a cluster of two nodes, one vote is
        enough (``two_node`` in votequorum(5)).

        Parameters
        ----------
        node : str, optional
            Node name. By default, the result is whether any partition has quorum.

        Returns
        -------
        bool
            False also if the node is off or does not run Pacemaker.

        Raises
        ------
        UnknownNameError
            If the node does not exist.

        Examples
        --------
        >>> cluster = Cluster(["a", "b", "c"])
        >>> cluster.partition(["a"])
        >>> cluster.has_quorum("a"), cluster.has_quorum("b")
        (False, True)
        """
        if node is not None:
            self._check_node(node)
        viewpoint = find_viewpoint(self.world, node)
        return viewpoint is not None and viewpoint.is_quorate

    def get_node_state(self, node: str) -> str:
        """Return the state of a node, as that node sees it.

        Parameters
        ----------
        node : str
            Node name.

        Returns
        -------
        str
            "online", "standby", "maintenance", "pending" (joining), "unclean" (awaiting fencing), "offline" (on, but
            not a member), or "off".

        Raises
        ------
        UnknownNameError
            If the node does not exist.

        Examples
        --------
        >>> cluster = Cluster(["a", "b"])
        >>> cluster.power("b", on=False)
        >>> cluster.get_node_state("a"), cluster.get_node_state("b")
        ('online', 'off')
        """
        view = self.view(node)
        if view is None:
            return NodeStateReader().read(self.world)[node]
        return view.nodes.get(node, "pending")

    # Tables, graphs, and plots

    def status(self, seen_from: str | None = None) -> CommandResult:
        """Return the cluster status as ``crm_mon -1rf`` prints it, without adding an input to the session.

        Parameters
        ----------
        seen_from : str, optional
            The node whose view is used. By default, a node of the quorate partition, or else of the largest one.

        Returns
        -------
        CommandResult
            ``str()`` and a notebook show its text, which is the program's error if the cluster is down.

        Raises
        ------
        UnknownNameError
            If the node does not exist or does not run Pacemaker.

        Examples
        --------
        >>> "Online: [ node1 node2 ]" in str(Session("tutorial").status())
        True
        """
        viewpoint = choose_viewpoint(self.world, seen_from, self.lang)
        return self.fork().run(viewpoint.node if viewpoint else self.nodes[0], "crm_mon -1rf")

    def to_dataframe(self) -> pd.DataFrame:
        """Return the current state of each primitive on each node. For the history, see `placement` and `failcounts`.

        Returns
        -------
        pandas.DataFrame
            The columns are ``resource``, ``node``, ``running`` (bool), and ``fail_count`` (int; INFINITY is 1000000).

        Examples
        --------
        >>> Session("tutorial").to_dataframe().query("resource == 'httpd'")
          resource   node  running  fail_count
        2    httpd  node1     True           0
        3    httpd  node2    False           0
        """
        counts, running = cluster_status.read_fail_counts(self.world), self.running()
        # Guest nodes are not in `nodes`, but they can run resources and have fail counts.
        hosts = [node for on in running.values() for node in on]
        with_failures = [node for _, node in counts]
        nodes = dict.fromkeys([*self.nodes, *hosts, *with_failures])
        rows = []
        for id, on in running.items():
            rows += [(id, node, node in on, counts.get((id, node), 0)) for node in nodes]
        return build_frame(rows, {"resource": str, "node": str, "running": bool, "fail_count": "int64"})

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
        records = (record for step in self._state.steps for record in step.records)
        rows = [
            (record.time / 1000, record.node, record.kind, describe_record(record, self.lang)) for record in records
        ]
        return build_frame(rows, {"time": float, "node": str, "kind": str, "text": str})

    def placement(self, resource: str | None = None) -> pd.DataFrame:
        """Return where each primitive actually ran, regardless of what the cluster reported.

        Parameters
        ----------
        resource : str, optional
            Return only the rows of this resource. A group or clone stands for its members.

        Returns
        -------
        pandas.DataFrame
            One row per period, ordered by start. The columns are ``resource``, ``node``, ``role`` ("Started",
            "Promoted", or "Unpromoted"), ``start``, and ``end`` (float, simulated seconds). ``end`` is NaN while the
            resource still runs, so those rows match `running`.

        Raises
        ------
        UnknownNameError
            If the resource was never configured.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.placement("httpd")["node"].tolist()
        ['node1', 'node2']
        """
        dtypes = {"resource": str, "node": str, "role": str, "start": float, "end": float}
        return self._select_rows(build_frame(self.replay.timeline().placement, dtypes), resource)

    def failcounts(self, resource: str | None = None) -> pd.DataFrame:
        """Return the history of the fail counts, as ``crm_failcount`` reported them on each node.

        Parameters
        ----------
        resource : str, optional
            Return only the rows of this resource. A group or clone stands for its members.

        Returns
        -------
        pandas.DataFrame
            One row per change. The columns are ``time`` (float, simulated seconds), ``node``, ``resource``,
            ``fail_count`` (int; INFINITY is 1000000) and ``cause``, which is one of:

            - "failure": an operation failed.
            - "cleanup" or "expired": it was cleared by a user or by ``failure-timeout``.
            - "set": a user set it to a value other than 0.
            - "deleted" or "reconfigured": it was cleared because the resource was deleted or its parameters changed.
            - "lost": the node left the cluster or was fenced, which erases its transient attributes.
            - "initial": it was part of the starting state, such as an imported status.
            - "synchronized": it was copied from another node's CIB.

        Raises
        ------
        UnknownNameError
            If the resource was never configured.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.cleanup("httpd")
        >>> session.failcounts("httpd")[["node", "fail_count", "cause"]]
            node  fail_count    cause
        0  node1           1  failure
        1  node1           0  cleanup
        """
        dtypes = {"time": float, "node": str, "resource": str, "fail_count": "int64", "cause": str}
        return self._select_rows(build_frame(self.replay.timeline().fail_counts, dtypes), resource)

    def _select_rows(self, table: pd.DataFrame, resource: str | None) -> pd.DataFrame:
        """Return the rows of a resource's primitives, or all rows."""
        if resource is None:
            return table
        timeline = self.replay.timeline()
        check_name("resource", resource, timeline.resources, self.lang)
        return table[table["resource"].isin(timeline.list_members(resource))].reset_index(drop=True)

    def downtime(self, resource: str | None = None) -> pd.DataFrame:
        """Return the periods in which a configured resource was not up.

        A resource that runs, or is promoted, on too many nodes is down with the reason "multiple active", even if
        clients are served. Otherwise, the top-level resource that contains a website's server is up while a client's
        request to the floating address succeeds. Any other resource is up if a machine that is connected to the
        network runs all of its members or, for a promotable clone, a promoted instance. Planned stops count as
        downtime, but the time before the first start of a new resource does not. A group with a known server, such as
        a database, stays up if only auxiliary programs at its end are disabled.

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
            seconds). For an ongoing outage, ``end`` is NaN and ``seconds`` is the duration so far. ``trigger`` says
            what set the outage off, and is empty if that is unknown. Four more columns add up to ``seconds``:

            * ``detection``: until the cluster noticed the failure. A planned stop has none.
            * ``fencing``: from each request to fence a node until its result.
            * ``recovery``: electing a DC, scheduling, and stopping and starting resources.
            * ``waiting``: the cluster was at rest or not running, so it needed a person, quorum, or a timer. The time
              before you received the cluster of an exercise also counts as waiting.

            The last column, ``duplicated``, is the part of ``seconds`` in which the resource ran on too many nodes.
            Select it with brackets, because a DataFrame has a method of that name.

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
        >>> session.downtime("web")[["detection", "fencing", "recovery", "waiting"]].round().to_numpy().tolist()
        [[5.0, 0.0, 0.0, 0.0]]
        """
        from hasim.explain.live.triggers import describe_triggers
        from hasim.replay.history.outage_phases import PHASES

        timeline = self.replay.timeline()
        rows = []
        for outage in timeline.select_outages(self._select_services(resource)):
            seconds = round(timeline.resolve_end(outage.end) - outage.start, 3)
            phases = timeline.split_outage(outage.resource, outage.start, outage.end)
            trigger = describe_triggers(phases.triggers, self.lang)
            duplicated = timeline.measure_duplicated([outage.resource], outage.start, outage.end)
            rows.append((*outage, seconds, trigger, *phases.seconds.values(), duplicated))
        dtypes = {"resource": str, "reason": str, "start": float, "end": float, "seconds": float, "trigger": str}
        return build_frame(rows, dtypes | dict.fromkeys((*PHASES, "duplicated"), float))

    def availability(self, resource: str | None = None) -> float:
        """Return the fraction of the history in which a service was up, as `downtime` defines that.

        Parameters
        ----------
        resource : str, optional
            A primitive, group, clone, or bundle. By default, the time counts as up only while none of the resources
            that `downtime` lists by default is down.

        Returns
        -------
        float
            From 0 to 1. It is 1 if no time has passed.

        Raises
        ------
        UnknownNameError
            If the resource was never configured.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> _ = session.wait(3600)
        >>> round(session.availability("web"), 3)
        0.999
        """
        from hasim.replay.history.timeline import sum_periods

        timeline = self.replay.timeline()
        seconds = sum_periods(timeline.list_unavailable_periods(self._select_services(resource)))
        if not seconds:
            return 1.0
        total_seconds = round(timeline.end - timeline.start, 3)
        return max(0.0, 1 - seconds / total_seconds)

    def _select_services(self, resource: str | None) -> Sequence[str]:
        timeline = self.replay.timeline()
        if resource is None:
            return timeline.services
        check_name("resource", resource, timeline.resources, self.lang)
        return [resource]

    def scores(self, seen_from: str | None = None) -> pd.DataFrame:
        """Return the scores that the scheduler computes for the current CIB, as ``crm_simulate -s`` lists them.

        Parameters
        ----------
        seen_from : str, optional
            The node whose view is used. By default, a node of the quorate partition, or else of the largest one.

        Returns
        -------
        pandas.DataFrame
            One row per score, in the order of computation; empty if there is no CIB. The columns are ``step`` (the
            Pacemaker function that reports the score), ``resource``, ``node``, and ``score`` (int; INFINITY is
            1000000). A resource and node can appear in several steps. In a partitioned cluster, the name of the
            column index gives the viewpoint.

        Examples
        --------
        >>> scores = Session("tutorial").scores()
        >>> int(scores.query("resource == 'httpd' and node == 'node2'")["score"].iloc[-1])
        -1000000
        """
        from hasim.explain import list_scores

        viewpoint = choose_viewpoint(self.world, seen_from, self.lang)
        zone = get_timezone(self.world.timezone)
        rows = list_scores(viewpoint.cib, int(self.world.now), zone=zone) if viewpoint else []
        frame = build_frame(rows, {"step": str, "resource": str, "node": str, "score": "int64"})
        if viewpoint and viewpoint.is_partitioned:
            frame.columns.name = translate("panel.why.view", self.lang, node=viewpoint.node)
        return frame

    def placement_graph(self, *, constraints: bool = False) -> nx.DiGraph[str]:
        """Return a graph with an edge from each primitive to each node on which it actually runs.

        Parameters
        ----------
        constraints : bool, default False
            Return the graph that the placement plot draws. It also has edges for bans, preferences, reached migration
            thresholds, colocations, orderings, and instances that the cluster only believes to be running.

        Returns
        -------
        networkx.DiGraph
            The vertices are resource ids and node names, with the flags ``is_resource`` and ``is_node``. A remote
            node has the name of its connection resource, so their shared vertex has both flags set.

            * Nodes have ``state``, ``fencing``, ``dc``, ``quorate``, ``partition`` (0 unless the cluster is split) and
              ``node_type`` ("member", "remote", or "guest").
            * Resources have ``position`` (in the configuration), ``parents`` (outermost first), ``group``, ``cloned``,
              ``managed``, ``orphan``, ``migration_threshold`` and ``fail_counts`` (by node).
            * Edges have ``role`` (if known to the cluster), ``fail_count``, and ``state``: "running",
              "duplicate", "untracked" (unknown to the cluster), "pending", "failed", or "blocked".

            So that the graph can be saved as GraphML, unset and empty attributes are left out, lists of names are
            joined with spaces, and other lists and mappings are JSON text. With `constraints`, the attributes remain
            Python objects instead.

        Notes
        -----
        With `constraints`, each edge has ``kinds``, a tuple of one or more words.

        * From a resource to a node: "running" (it actually runs there), "promoted", any other ``state`` of the
          instance, "dead" (its failure is not detected yet), "reported" (known only from the cluster's status),
          "threshold", "ban", "prefers", "avoids", and "promotion" (a location score for the promoted role).
        * From a dependent resource to its primary: "colocation", or "apart" if the score is negative.
        * From the resource that starts first to the next: "order". If the two also have a colocation, "order" is added
          to that edge. The attribute ``first`` names the resource that starts first.

        ``scores`` maps the kinds that have a score to its total, ``rule`` is the rule that causes a ban, and
        ``operation`` is the operation of a pending instance. A ban applies to every member of a group. Its other
        constraints are attached to its first member, or to its last member if another resource starts after it.

        Nodes then also have ``shown_state``, which is ``state``, "inquorate", "fencing", or "fenced". Resources have
        ``is_fence_device`` and ``is_helper``, which is also true of ping resources.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> graph = session.placement_graph()
        >>> list(graph.predecessors("node1"))
        ['vip', 'httpd', 'ping']
        >>> graph.edges["httpd", "node1"]["role"]
        'Started'
        >>> session.move("web", "node2", force=True)
        >>> sorted(session.placement_graph(constraints=True).edges("vip", data="kinds"))
        [('vip', 'httpd', ('order',)), ('vip', 'node1', ('ban',)), ('vip', 'node2', ('running', 'prefers'))]
        """
        from hasim.views.placement import build_placement_graph

        graph = build_placement_graph(self, constraints=constraints)
        return graph if constraints else flatten_attributes(graph)

    def constraint_graph(self, *, seen_from: str | None = None) -> nx.MultiDiGraph[str]:
        """Return the constraints as a graph, with resource sets, tags, and patterns expanded.

        Parameters
        ----------
        seen_from : str, optional
            The node whose view is used. By default, a node of the quorate partition, or else of the largest one.

        Returns
        -------
        networkx.MultiDiGraph
            Resources, nodes, and tickets by id, with an edge per constraint and pair.
            `hasim.views.constraints.build_constraint_graph` lists the attributes, which are
            converted for GraphML as in `placement_graph`.

        Examples
        --------
        >>> Session("tutorial").constraint_graph().nodes["web"]["children"]
        'vip httpd'
        """
        from hasim.views.constraints import build_constraint_graph

        choose_viewpoint(self.world, seen_from, self.lang)
        return flatten_attributes(build_constraint_graph(self, seen_from))

    def transition_graph(self, number: int | None = None, *, seen_from: str | None = None) -> nx.DiGraph[int]:
        """Return the actions of a transition, with an edge from each action to those that wait for it.

        Parameters
        ----------
        number : int, optional
            The transition number in the log. Defaults to the current transition or, on a settled cluster, to the
            most recent one that had actions.
        seen_from : str, optional
            The node whose view is used. By default, a node of the quorate partition, or else of the largest one.

        Returns
        -------
        networkx.DiGraph
            Actions by id. `hasim.views.transition.build_transition_graph` lists the attributes, which are
            converted for GraphML as in `placement_graph`.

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

        choose_viewpoint(self.world, seen_from, self.lang)
        return flatten_attributes(build_transition_graph(self, number, seen_from))

    @cached_property  # Shift+Tab does not evaluate a plain property, and would show no signature.
    def plot(self) -> PlotAccessor:
        """The matplotlib plots of this session; see :class:`hasim.plotting.accessor.PlotAccessor`."""
        from hasim.plotting.accessor import PlotAccessor

        return PlotAccessor(self)

    @show_keywords(WhatIfSettings)
    def what_if(self, resource: str | None = None, **settings: Unpack[WhatIfSettings]) -> Comparison[Self]:
        """Repeat everything that was done to this cluster with other settings, and compare the results.

        The settings are in force from the start, or from the creation of the resource, even if a later command changes
        them. Fencing brings a device and its package, and a setting that is not in force at a fault is an error. Calls
        and clicks are repeated as if you had made them on the other cluster, and typed commands as they were typed. A
        kill hits the resource wherever it then runs. Waits keep their length. Where this session waited for recovery,
        so does the alternative, and the next action follows after the same pause. An action that is no longer possible
        takes as long as it and the cluster's reaction did. This session is not changed.
        Failures from before your first action, such as those that a lesson has prepared, are not repeated or compared.

        Both runs are observed for the same time after the last action, until both have come to rest. If both are down,
        that includes a failure timeout of up to ten minutes that ends the outage in one. If only one is then still
        down, they continue until it has been down for at least a minute longer than the other.

        Parameters
        ----------
        resource : str, optional
            The resource to change. By default, all resources.
        **settings
            The settings of `configure`, and ``node_count`` (1 to 16), with one value each. Added nodes join the largest
            side of a partition, or the last of equal sides. For anything else, ``command`` is a shell line that runs
            before the first action or, if it fails there, as soon as it succeeds, such as after the creation of its
            resource. It runs on one node or, if it only edits that node's files, on every node. If a later command
            undoes its change to the configuration or to a file, it runs again.

        Returns
        -------
        hasim.comparison.Comparison
            Both sessions, with ``plot()`` and ``summary()``. Its ``notes`` name the actions that were no longer
            possible and the commands that would have overridden a change.

        Raises
        ------
        ValueError
            If a name or value is invalid, the command fails, or a setting cannot be applied to this cluster. For
            example, the number of nodes is fixed if the cluster was imported or installed on bare servers.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> for _ in range(3):
        ...     session.kill("httpd")
        >>> comparison = session.what_if(migration_threshold=1)
        >>> comparison.original.running()["httpd"], comparison.alternative.running()["httpd"]
        (['node2'], [])
        >>> session.what_if(command="crm node standby node2").alternative.running()["httpd"]
        []
        """
        from hasim.comparison import Comparison
        from hasim.replay.editing.alternative import AlternativeBuilder
        from hasim.replay.editing.setting_changes import SettingChange
        from hasim.views.comparison import create_quorum_trial

        builder = AlternativeBuilder(self, [SettingChange(name, value, resource) for name, value in settings.items()])
        with collect_rarely():
            for _ in builder.build():
                pass
            if trial := create_quorum_trial(builder):
                for _ in trial.build():
                    pass
        return Comparison(builder, trial)

    @show_keywords(ComparedSettings)
    def expected_downtime(
        self,
        resource: str | None = None,
        *,
        node_mttf: MeanTimes = None,
        node_mttr: MeanTimes = None,
        partition_mttf: MeanTimes = None,
        partition_mttr: MeanTimes = None,
        resource_mttf: ProcessMeanTime | Iterable[ProcessMeanTime] = None,
        crash_loop_mttf: ProcessMeanTime | Iterable[ProcessMeanTime] = None,
        response_time: MeanTimes = 3600,
        duration: Duration = timedelta(days=365),
        executor: Executor | None = None,
        **settings: Unpack[ComparedSettings],
    ) -> ExpectedDowntime[Self]:
        """Compute how long this cluster's services are down on average, and why, and compare it with other designs.

        hasim simulates each failure and repair once from each state in which the cluster can rest, and solves the
        resulting Markov chain. Nothing is sampled, so rare outages count in full. This session is not changed.

        The period starts with a healthy copy of this cluster: all nodes and links work, there are no fail counts, and
        the cluster software starts at boot. Failures are independent, and all times are exponentially distributed.
        A duration is a number of seconds, a `datetime.timedelta`, or a text such as "4h" or "30 d". A list of values,
        for a mean time or a setting, compares them.

        Parameters
        ----------
        resource : str, optional
            The resource to measure. By default, all enabled services must be up, as in `availability`.
        node_mttf, node_mttr : float, timedelta, str or list, optional
            The mean time to failure and the mean time to repair of each node. A failed node stays off until it is
            repaired, even if it is fenced. Its fence device keeps working. With an MTTR of ``math.inf``, it never is.
        partition_mttf, partition_mttr : float, timedelta, str or list, optional
            The mean time until a given node is cut off from the others, on all links, and until it is connected again.
            Clients, fence devices, and a quorum device still reach it. Split brain counts as downtime.
        resource_mttf : float, timedelta, str, mapping or list, optional
            The mean time between two crashes of each primitive of a service, and of each instance of a clone. A
            restart cures them. With a mapping from primitives to mean times, the other primitives never crash.
        crash_loop_mttf : float, timedelta, str, mapping or list, optional
            The mean time until a primitive begins to crash after every start on its current node. A restart does not
            help, but another node does. The fault lasts until the administrator comes.
        response_time : float, timedelta, str, list or None, default 3600
            The mean time until an administrator ends crash loops, powers on fenced nodes and, only if a service is
            down, cleans up all failures. Nobody forces quorum or confirms fencing. None means no administrator.
        duration : float, timedelta, or str, default 365 days
            The length of the period.
        executor : concurrent.futures.Executor, optional
            Where to simulate, such as a process pool or Dask's ``client.get_executor()``. By default, in this process.
            The results are the same.
        **settings
            The settings of `what_if`, which apply to all resources. In a list of commands, None stands for no command.

        Returns
        -------
        hasim.expected_downtime.ExpectedDowntime
            The result, with ``summary()``, ``causes()``, ``plot()``, and ``session(index)`` to open a cause.

        Raises
        ------
        ValueError
            Before any state is explored, if an argument is invalid, nothing would fail, or there is no enabled service.

        Warns
        -----
        UserWarning
            If an interrupt, or the limit of about a minute for each design, leaves a result without a figure. It
            then has only bounds, and the warning says what to simplify.

        See Also
        --------
        simulate_failures : One random history with the same failures.

        Notes
        -----
        The cluster's reaction to an event counts as downtime, but no other failure strikes during it. A
        ``failure-timeout`` of more than ten minutes is approximated by a random time.
        :doc:`/explanation/expected-downtime` gives the size of these errors.

        Examples
        --------
        >>> hour, year = 3600, 365 * 86400
        >>> cluster = Cluster(["node1", "node2"], stickiness=100)
        >>> cluster.add_resource("web")
        >>> result = cluster.expected_downtime(node_mttf=year, node_mttr=4 * hour, node_count=[1, 2])
        >>> result.summary()[["node_count", "downtime"]].round()
           node_count  downtime
        0           1   14434.0
        1           2      23.0
        """
        from hasim.expected_downtime import ExpectedDowntime

        rates = {
            "node_mttf": node_mttf,
            "node_mttr": node_mttr,
            "partition_mttf": partition_mttf,
            "partition_mttr": partition_mttr,
            "resource_mttf": resource_mttf,
            "crash_loop_mttf": crash_loop_mttf,
            "response_time": response_time,
        }
        result = ExpectedDowntime(self, rates, resource=resource, duration=duration, settings=settings)
        result.refine(executor)
        return result

    def simulate_failures(
        self,
        duration: Duration,
        *,
        seed: int = 0,
        node_mttf: Duration | None = None,
        node_mttr: Duration | None = None,
        partition_mttf: Duration | None = None,
        partition_mttr: Duration | None = None,
        resource_mttf: ProcessMeanTime = None,
        crash_loop_mttf: ProcessMeanTime = None,
        response_time: Duration | None = 3600,
    ) -> Self:
        """Return one random history of failures and repairs, starting from a healthy copy of this cluster.

        One history says little about availability, because rare outages cause most of the downtime. Use
        `expected_downtime` for that. This session is not changed.

        Parameters
        ----------
        duration : float, timedelta, or str
            The simulated length of the history, in seconds.
        seed : int, default 0
            Selects the failures. With the same seed, a node or resource fails at the same times in every cluster.
        node_mttf, node_mttr, partition_mttf, partition_mttr : float, timedelta, or str
            The mean times, as in `expected_downtime`.
        resource_mttf, crash_loop_mttf, response_time : float, timedelta, str or mapping
            Likewise. Each restart of a crash loop is simulated, so an hour of one takes a few seconds.

        Returns
        -------
        Session
            A new session of the same class, whose plots and tables show only this history.

        Raises
        ------
        ValueError
            If an argument is invalid, nothing would fail, or the cluster keeps retrying an operation for hours.

        Examples
        --------
        >>> day = 86400
        >>> history = Session("tutorial").simulate_failures(30 * day, node_mttf=10 * day, node_mttr=day)
        >>> history.availability() < 1
        True
        """
        from hasim.expected_downtime import simulate_history

        rates = {
            "node_mttf": node_mttf,
            "node_mttr": node_mttr,
            "partition_mttf": partition_mttf,
            "partition_mttr": partition_mttr,
            "resource_mttf": resource_mttf,
            "crash_loop_mttf": crash_loop_mttf,
            "response_time": response_time,
        }
        return simulate_history(self, duration, seed, rates)

    # Explanations

    @overload
    def why(
        self, resource: str, *, moment: int | None = None, seen_from: str | None = None, lang: str = ""
    ) -> Explanation: ...

    @overload
    def why(
        self, resource: str, node: str, *, moment: int | None = None, seen_from: str | None = None, lang: str = ""
    ) -> ScoreBreakdown: ...

    def why(
        self,
        resource: str,
        node: str | None = None,
        *,
        moment: int | None = None,
        seen_from: str | None = None,
        lang: str = "",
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
        seen_from : str, optional
            The node whose view is used. By default, a node of the quorate partition, or else of the largest one.
        lang : {"en", "ja"}, optional
            By default, the language of the session.

        Returns
        -------
        Explanation or ScoreBreakdown
            An Explanation, whose text has the cause in its first line, or a ScoreBreakdown if `node` is given.

        Raises
        ------
        UnknownNameError
            If a name does not exist. While no node runs Pacemaker, any name gives the reason for that.
        SessionError
            If `moment` is outside the history, or if `node` is given while no node runs Pacemaker.

        Examples
        --------
        >>> Session("tutorial").why("httpd").nodes
        ('node1',)
        """
        from hasim.explain.advice.preventions import add_prevention
        from hasim.explain.answer import AnswerBuilder
        from hasim.explain.causes.machine_facts import add_boot_facts
        from hasim.explain.live.reactions import add_reaction
        from hasim.explain.live.subject import explain_stopped_cluster, explain_subject

        lang = self._choose_language(lang)
        if moment is not None and abs(moment) > len(self._state.steps):
            raise SessionError(translate("session.moment", lang, moment=moment, count=len(self._state.steps)))
        steps = self._state.steps[:moment]
        world = steps[-1].world if steps else self._state.initial_world
        records = [record for step in (*self._state.setup_steps, *steps) for record in step.records]
        viewpoint = _require_subject(world, resource, node, seen_from, lang)
        builder = AnswerBuilder(world, records, lang, seen_from)
        if node is not None:
            if viewpoint is None:
                raise SessionError(translate("session.cluster_down", lang))
            breakdown = _break_down_score(world, records, viewpoint, resource, node, lang)
            return replace(breakdown, lang=lang, seen_from=viewpoint.label)
        if viewpoint is None:
            return builder.complete(explain_stopped_cluster(world, resource, lang, records)).with_tools(
                self.replay.tools
            )
        explanation = builder.complete(explain_subject(world, records, resource, lang, seen_from))
        episodes = self._list_episodes(moment)
        explanation = add_boot_facts(add_reaction(explanation, episodes, world), world, records)
        explanation = add_prevention(explanation, world, viewpoint, episodes, steps)
        return builder.advisor.add_move_remedies(explanation).with_tools(self.replay.tools)

    def diagnose(self, *, seen_from: str | None = None, lang: str = "") -> list[Explanation]:
        """Explain the problems that hasim finds in the cluster.

        The list starts with the reason why the website's client gets no page. It continues with the commands that
        were refused and whose effect is still missing, failures that repeat, other resources and nodes that are not
        in their expected state, mistakes in the configuration, requested states such as standby, and failures that
        have not been cleaned up. Unsafe settings come last, with the situation "hazard". A refused command precedes
        the outage only if it concerns its cause. The first explanation is not always the true cause.

        Parameters
        ----------
        seen_from : str, optional
            The node whose view is used. By default, a node of the quorate partition, or else of the largest one.
        lang : {"en", "ja"}, optional
            By default, the language of the session.

        Returns
        -------
        list of Explanation
            Empty if hasim finds no problem. If no node is running Pacemaker, one explanation gives the reason.

        Examples
        --------
        >>> Session("tutorial").diagnose()
        []
        """
        from hasim.explain.diagnose import diagnose_cluster
        from hasim.explain.live.attempts import PastCommand
        from hasim.explain.live.reactions import add_reaction

        lang = self._choose_language(lang)
        commands = []
        before = self._state.initial_world
        for step in self._state.steps:
            action = step.input.action
            if isinstance(action, RunAction):
                commands.append(PastCommand(action.node, action.line, step.result, before))
            before = step.world
        viewpoint = choose_viewpoint(self.world, seen_from, lang)
        findings = diagnose_cluster(self.world, self.records(), commands, viewpoint, lang)
        for index, finding in enumerate(findings):
            if finding.subject in self.nodes:  # A resource's finding starts with what to repair, not with its history.
                findings[index] = add_reaction(finding, self._list_episodes(), self.world)
        return [finding.with_tools(self.replay.tools) for finding in findings]

    def remedies(
        self, resource: str, node: str | None = None, *, seen_from: str | None = None, lang: str = ""
    ) -> list[Remedy]:
        """Suggest changes that would let a resource run, and one that would keep its problem from recurring.

        Each remedy has been run on a copy of the cluster, where it worked and fenced no healthy node. None leaves a new
        ban, deletes a rule, stops an instance that should run, or keeps a service from failing over. A manual repair
        cannot be tried, so only the steps before it have commands. A change with ``is_prevention`` comes last. With
        it, the same fault did less harm on a copy.

        Parameters
        ----------
        resource : str
            Resource id.
        node : str, optional
            Suggest how to place the resource on this node: remove what is in the way there, move it, wait, and clear
            the move's constraints. The list is empty if the resource is there already, or if no safe way is known.
        seen_from : str, optional
            The node whose view is used. By default, a node of the quorate partition, or else of the largest one.
        lang : {"en", "ja"}, optional
            By default, the language of the session.

        Returns
        -------
        list of Remedy
            Most advisable first. ``commands`` has the crm commands and ``pcs`` their pcs equivalents.

        Raises
        ------
        UnknownNameError
            If a name does not exist.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> _ = session.run("node1", "crm -w resource stop web")
        >>> session.remedies("httpd")[0].commands
        ('crm resource start web',)
        """
        from hasim.explain.advice.repairs import RepairAdvisor
        from hasim.explain.live.subject import needs_setup

        lang = self._choose_language(lang)
        viewpoint = _require_subject(self.world, resource, node, seen_from, lang)
        if viewpoint is None:
            return list(self.why(resource, lang=lang).remedies)
        if node is None or needs_setup(self.world, self.records(), viewpoint, node):
            remedies = list(self.why(node or resource, seen_from=seen_from, lang=lang).remedies)
        else:
            remedies = RepairAdvisor(self.world, self.records(), lang, seen_from).suggest_placement(resource, node)
        return [replace(remedy, seen_from=viewpoint.label, tools=self.replay.tools) for remedy in remedies]

    def _choose_language(self, lang: str) -> str:
        check_name("language", lang or self.lang, LANGUAGES, self.lang)
        return lang or self.lang

    # Saving and sharing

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
        return serialization.dumps(self)

    @classmethod
    def loads(cls, text: str, progress: Callable[[int, int], None] | None = None) -> Session:
        """Replay the text of a session file.

        A session has the same size limit here as while it is built, so whatever `dumps` returns can be loaded.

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
        >>> Session.loads(Session("bare").dumps()).replay.scenario
        'bare'
        """
        return serialization.loads(cls, text, progress)

    def save(self, path: str | PathLike[str]) -> None:
        """Write the session to a file in the format of `dumps`.

        If `load` or `from_config` read the session from a file, the new file has no broader permissions than that one.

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
        ...     Session.load(f"{directory}/session.jsonl").replay.scenario
        'bare'
        """
        write_text(str(path), self.dumps(), allowed_mode=self._allowed_mode)

    @classmethod
    def load(cls, path: str | PathLike[str]) -> Session:
        """Replay a session file, with a progress line if that takes long; see `loads`.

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

        Warns
        -----
        UserWarning
            If the last line is truncated, as after an interrupted autosave. That line is skipped.

        See Also
        --------
        save : Write a session file, with an example.
        """
        from hasim.views.progress import show_replay_progress

        text = read_saved(str(path))
        complete = drop_partial_line(text)
        with show_replay_progress("en") as progress:
            session = cls.loads(complete or text, progress)
        if complete != text:
            warnings.warn(f"{path}: the last line is truncated and was skipped", stacklevel=2)
        session._restrict_mode(read_allowed_mode([str(path)]))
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
            If the outcome depends on a value that looks like a password, or the session is too large to verify.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.run("node1", "mysql -u root -phunter2")
        >>> session.mask_secrets().history[0].input.action.line
        'mysql -u root -pREDACTED1'
        """
        return serialization.mask_secrets(self)

    def to_link(self) -> str:
        """Encode the session for a URL or an email, without the secrets that `mask_secrets` finds.

        Returns
        -------
        str
            Compressed text for `from_link`. To get a URL that contains it, use the Board or ``hasim link --session``.

        Raises
        ------
        SessionError
            If the session is too large, or its passwords cannot be masked.

        Examples
        --------
        >>> Session.from_link(Session("bare").to_link()).replay.scenario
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


def _require_subject(world: World, name: str, node: str | None, seen_from: str | None, lang: str) -> Viewpoint | None:
    """Validate the names against the CIB of the viewpoint, and return the viewpoint, or None without a cluster."""
    if (viewpoint := choose_viewpoint(world, seen_from, lang)) is None:
        return None
    cluster = cluster_status.unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    if cluster.resource(name) is None:
        resources = list(index_resources(cluster))
        if node is None:
            check_name("subject", name, [*resources, *world.nodes], lang)
        else:
            check_name("resource", name, resources, lang)
    if node is not None:
        configured = [each.name for each in cluster.nodes]
        check_name("node", node, dict.fromkeys([*configured, *world.nodes]), lang)
    return viewpoint


def _break_down_score(
    world: World, records: Sequence[EventRecord], viewpoint: Viewpoint, resource: str, node: str, lang: str
) -> ScoreBreakdown:
    """Return the terms of a resource's score on a node. There are none if the CIB does not list the node."""
    from hasim.explain import ScoreBreakdown, break_down_score
    from hasim.explain.causes.scores import describe_unscored_causes

    cib, now = viewpoint.cib, int(world.now)
    if cluster_status.unpack_cached(cib, now, world.timezone).node(node) is None:
        return ScoreBreakdown(resource, node, None)
    zone = get_timezone(world.timezone)
    facts = collect_runtime_facts(world, viewpoint.node, records)
    notes = describe_unscored_causes(cib, now, resource, node, lang, facts, zone=zone)
    return replace(break_down_score(cib, now, resource, node, zone=zone), notes=notes)
