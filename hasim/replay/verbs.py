"""The verbs of a session: kill, cleanup, move, unmove, standby, online and power."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager
from typing import Any, Self

from hasim.cluster import World
from hasim.cluster.faults.kill_commands import build_kill_command, can_kill, find_kill_targets, index_resources
from hasim.cluster.status.cluster_status import get_current_cib, get_node_cib, unpack_cached
from hasim.core.resource import Resource
from hasim.i18n import translate
from hasim.replay.errors import VerbError, check_name
from hasim.replay.inputs import Action, FaultAction, RunAction, SessionError, SettleAction
from hasim.replay.steps import Step
from hasim.tools.equivalents.verbs import CRM, LOW, PCS, get_verb


def find_admin_node(world: World) -> str | None:
    """Return the first node of the quorate, or else the largest, partition. Return None if the cluster is down."""
    copies = {node: copy for node in world.nodes if (copy := get_node_cib(world, node)) is not None}

    def rank(node: str) -> tuple[bool, int]:
        # A node that was just cut off still reports quorum, so count its reachable peers too.
        peers = sum(any(link.is_connected(node, peer) for link in world.network.links) for peer in copies)
        return copies[node].root.get("have-quorum") == "1", peers

    return max(copies, key=rank, default=None)


def require_admin_node(world: World, lang: str) -> str:
    """Return the node on which to run cluster commands. Raises VerbError if the cluster is down."""
    node = find_admin_node(world)
    if node is None:
        raise VerbError(translate("session.cluster_down", lang))
    return node


def read_resources(world: World) -> dict[str, Resource]:
    """Return all resources by id, from the saved configuration if the cluster is down."""
    node = find_admin_node(world)
    copy = get_node_cib(world, node) if node else get_current_cib(world)
    return index_resources(unpack_cached(copy, int(world.now), world.timezone)) if copy is not None else {}


class VerbMixin(ABC):
    """The verbs of `Session`. Each one records ordinary inputs as one undo step, or raises and records nothing."""

    @property
    @abstractmethod
    def world(self) -> World:
        """The current state of the simulation."""

    @property
    @abstractmethod
    def lang(self) -> str:
        """The language of error messages."""

    @abstractmethod
    def apply(self, action: Action | Mapping[str, Any]) -> Step:
        """Apply an input and add it to the history."""

    @abstractmethod
    def _open_transaction(self) -> AbstractContextManager[Self]:
        """Yield a fork whose new inputs are adopted unless the block raises."""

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
            Let the cluster react before returning; see `settle`.

        Raises
        ------
        UnknownNameError
            If the resource or node does not exist.
        VerbError
            If the resource is not running there or is a fence device, or if the command fails.

        Examples
        --------
        >>> from hasim import Session
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.view().failcounts
        {'httpd': {'node1': 1}}
        """
        selected = self._get_resource(resource)
        targets = list(find_kill_targets(self.world, selected))
        if node is not None:
            self._check_node(node)
            carrier = self.world.network.get_carrier
            targets = [
                target
                for target in targets
                if target.node == node or (selected.bundle and carrier(target.node) == node)
            ]
        if not targets:
            key = "not_running" if node is None else "not_running_on"
            if {leaf.is_fence_device for leaf in selected.leaves()} == {True}:
                key = "fence_device"
            raise VerbError(translate(f"session.{key}", self.lang, resource=resource, node=node))
        with self._record(settle) as draft:
            for target in targets:
                if can_kill(draft.world, target):  # Killing an earlier target may have stopped this one.
                    draft._run_checked(*build_kill_command(draft.world, target))

    def cleanup(self, resource: str, node: str | None = None, *, settle: bool = True, tools: str = CRM) -> None:
        """Clear the fail counts and failed operations of a resource.

        Parameters
        ----------
        resource : str
            Id of a primitive, group, clone, or bundle.
        node : str, optional
            Node whose failures to clear. By default, all nodes.
        settle : bool, default True
            Let the cluster react before returning; see `settle`.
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
        >>> from hasim import Session
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.cleanup("httpd")
        >>> session.view().failcounts
        {}
        """
        self._get_resource(resource)
        if node is not None:
            self._check_node(node)
        self._administer("resource.cleanup", settle, tools, target=resource, node=node or "")

    def move(self, resource: str, node: str, force: bool = False, *, settle: bool = True, tools: str = CRM) -> None:
        """Add a location constraint that moves a resource to a node.

        The constraint stays until `unmove` removes it. It does not override a ban, standby mode, or a migration
        threshold that was reached on the destination. Use `why` if the resource does not move.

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
            Let the cluster react before returning; see `settle`.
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
        >>> from hasim import Session
        >>> session = Session("tutorial")
        >>> session.move("web", "node2", force=True)
        >>> session.running()["httpd"]
        ['node2']
        """
        movable = self._get_movable(resource)
        self._check_node(node)
        scope = "promotable" if movable.promotable else "resource"
        self._administer(f"{scope}.force" if force else f"{scope}.move", settle, tools, target=movable.id, node=node)

    def unmove(self, resource: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Remove the location constraints that `move` added.

        Parameters
        ----------
        resource : str
            The resource id that was passed to `move`.
        settle : bool, default True
            Let the cluster react before returning; see `settle`.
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
        >>> from hasim import Session
        >>> session = Session("tutorial")
        >>> session.move("web", "node2")
        >>> session.unmove("web")
        >>> session.cib().by_id("cli-prefer-web") is None
        True
        """
        self._administer("resource.clear", settle, tools, target=self._get_movable(resource).id)

    def standby(self, node: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Put a node into standby mode, in which it keeps its vote but runs no resources.

        Parameters
        ----------
        node : str
            Node name.
        settle : bool, default True
            Let the cluster react before returning; see `settle`.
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
        >>> from hasim import Session
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.running()["httpd"]
        ['node2']
        """
        self._check_node(node)
        self._administer("node.standby", settle, tools, target=node)

    def online(self, node: str, *, settle: bool = True, tools: str = CRM) -> None:
        """Take a node out of standby mode.

        Parameters
        ----------
        node : str
            Node name.
        settle : bool, default True
            Let the cluster react before returning; see `settle`.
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
        >>> from hasim import Session
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.online("node1")
        >>> session.view().nodes["node1"]
        'online'
        """
        self._check_node(node)
        self._administer("node.online", settle, tools, target=node)

    def power(self, node: str, on: bool, *, settle: bool = True) -> None:
        """Switch a machine on, or cut its power without a shutdown.

        Parameters
        ----------
        node : str
            Node name.
        on : bool
            The new power state.
        settle : bool, default True
            Let the cluster react before returning; see `settle`.

        Raises
        ------
        UnknownNameError
            If the node does not exist.
        SessionError
            If `on` is not a boolean.

        Examples
        --------
        >>> from hasim import Session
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

    def _check_node(self, node: str) -> None:
        check_name("node", node, self.world.machines, self.lang)

    def _get_resource(self, name: str) -> Resource:
        resources = read_resources(self.world)
        check_name("resource", name, resources, self.lang)
        return resources[name]

    def _get_movable(self, name: str) -> Resource:
        resource = self._get_resource(name)
        return resource.bundle or resource.in_clone or resource

    @contextmanager
    def _record(self, settle: bool) -> Iterator[Self]:
        with self._open_transaction() as draft:
            yield draft
            if settle:
                draft.apply(SettleAction())

    def _administer(self, verb: str, settle: bool, tools: str, **arguments: str) -> None:
        """Run a cluster command, with Pacemaker's own tools if the requested shell is not installed."""
        check_name("tools", tools, (CRM, PCS, LOW), self.lang)
        node = require_admin_node(self.world, self.lang)
        installed = any(self.world.machines[node].find_file(f"/usr/{folder}/{tools}") for folder in ("sbin", "bin"))
        with self._record(settle) as draft:
            draft._run_checked(
                node, get_verb(verb).format(tools if installed else LOW, arguments, str(self.world.dialect))
            )

    def _run_checked(self, node: str, command: str) -> None:
        result = self.apply(RunAction(node, command)).result
        if result.exit:
            output = (result.stderr or result.stdout).strip()
            raise VerbError(
                translate(
                    "session.command_failed", self.lang, command=command, node=node, status=result.exit, output=output
                )
            )
