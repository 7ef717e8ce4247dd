"""The state of each node in a form that does not depend on its name.

Two resting clusters count as the same state if they have the same signatures, in any order. The key of the outage
search is too fine for this purpose, because it keeps operation histories, and too coarse, because it ignores files.

The order of the nodes is ignored. It decides only between nodes with equal scores on which a resource is not running.
"""

from collections.abc import Collection, Hashable, Mapping, Sequence
from typing import Final

from hasim.analysis.reaction import CountKey
from hasim.analysis.state_key import compute_digest, mask_node_names, normalize_configuration, swap_nodes
from hasim.core.cib import Element
from hasim.replay.history.state_sampling import StateSample
from hasim.simulator.linux.storage import drbd
from hasim.simulator.stack import World
from hasim.simulator.stack.daemons.status_edits import find_node_state
from hasim.simulator.stack.status.cluster_status import get_current_cib

_TRANSIENT_DIRECTORIES: Final = (
    *("/dev/", "/proc/", "/root/", "/run/", "/sys/", "/tmp/"),
    *("/var/lib/corosync/", "/var/lib/pacemaker/", "/var/log/"),
)
"""The directories whose files do not outlast a reboot, or do not affect a resource."""


class SignatureReader:
    """A reader of signatures for the worlds that descend from a healthy one."""

    def __init__(self, start: World, nodes: Sequence[str]) -> None:
        self._nodes = nodes
        self._groups = _find_first_equivalents(start, nodes)
        self._first_paths = start.machines[nodes[0]].files.entries.keys()
        self._replicated = sorted({name for node in nodes for name in drbd.list_resources(start.machines[node])})
        self._attribute_names = {name for node in nodes for name in _list_attributes(start, node)}
        self._configurations: dict[tuple[str, int], tuple[Element, str]] = {}

    def read(
        self, world: World, sample: StateSample, isolated: Collection[str], counts: Mapping[CountKey, int]
    ) -> dict[str, str]:
        """Return the signature of each node, given the decisive fail counts. It is the same in every process."""
        signatures = {}
        for node in self._nodes:
            roles = {name: role for (name, host), role in sample.roles.items() if host == node}
            machine = world.machines[node]
            parts = (
                self._groups[node],
                (machine.power, machine.broken, machine.storage_fenced, machine.crash_loops, node in isolated),
                sample.node_states.get(node),
                frozenset(item for item in roles.items() if item[0] not in sample.catalog.fence_devices),
                frozenset((name, count) for (name, host), count in counts.items() if host == node),
                _read_membership(world, node),
                _read_remote_history(world, node),
                self._read_configuration(world, node),
                self._read_runtime_settings(world, node),
                self._read_files(world, node),
                tuple(_read_replica(world, node, name, self._nodes) for name in self._replicated),
            )
            signatures[node] = compute_digest(parts)
        return signatures

    def _read_configuration(self, world: World, node: str) -> str:
        """Summarize a node's copy of the configuration, in which agents can store attributes and constraints."""
        cib = world.stacks[node].cib or world.stacks[node].disk
        if cib is None:
            return ""
        key = node, id(cib.configuration)
        if key not in self._configurations:  # The entry keeps the element alive, so that its ID is not reused.
            masked = mask_node_names(world, normalize_configuration(cib), node)
            self._configurations[key] = cib.configuration, compute_digest(masked)
        return self._configurations[key][1]

    def _read_runtime_settings(self, world: World, node: str) -> Hashable:
        """Return the settings that a restart can change, because they are not, or no longer, those in the files."""
        machine, corosync = world.machines[node], world.stacks[node].corosync
        if not machine.on:
            return None
        servers = {repr(each.data["server"]) for each in machine.processes.by_pid.values() if "server" in each.data}
        return (
            corosync and (repr(corosync.conf), corosync.key),
            mask_node_names(world, frozenset(servers), node),
            (repr(machine.chains), repr(machine.zones), machine.selinux),
            frozenset(filter(machine.is_active, machine.units)),
            frozenset(self._attribute_names & _list_attributes(world, node)),
        )

    def _read_files(self, world: World, node: str) -> Hashable:
        """Return the lasting files that have appeared or disappeared, such as the lock file of a database."""
        paths = world.machines[node].files.entries.keys() ^ self._first_paths
        return frozenset(path for path in paths if not f"{path}/".startswith(_TRANSIENT_DIRECTORIES))


def _list_attributes(world: World, node: str) -> set[str]:
    """Return the names of a node's transient attributes."""
    daemon = world.stacks[node].attributes
    if daemon is None:
        return set()
    return {name for name, attribute in daemon.attributes.items() if attribute.values.get(node)}


def _read_membership(world: World, node: str) -> Hashable:
    corosync, controller = world.stacks[node].corosync, world.stacks[node].controller
    votes = corosync and (len(corosync.members), corosync.expected, corosync.quorate, corosync.waiting)
    return votes, controller and controller.dc == node


def _read_remote_history(world: World, node: str) -> Hashable:
    """Return the entries of a remote node's operation history in their order, or None for a cluster node.

    A lost connection fails each monitor with the call ID and the time of its last success. The order of the two
    entries then decides whether the scheduler sees a failure, which blocks the resource unless the node is fenced.
    """
    cib = get_current_cib(world) if world.stacks[node].disk is None else None
    state = find_node_state(cib.status, node) if cib else None
    if state is None:
        return None
    return tuple((entry.id, entry.get("rc-code")) for entry in state.walk() if entry.tag == "lrm_rsc_op")


def _read_replica(world: World, node: str, resource: str, nodes: Sequence[str]) -> Hashable:
    """Return the state of a DRBD replica. Its generations grow forever, but only the way they compare matters."""
    own = drbd.load(world.machines[node], resource)
    others = (drbd.load(world.machines[other], resource).generations for other in nodes if other != node)
    has_data_of = sorted(own.generations[: len(generations)] == generations for generations in others)
    return own.up_to_date, own.alone, own.shared, tuple(has_data_of)


def _find_first_equivalents(world: World, nodes: Sequence[str]) -> Mapping[str, str]:
    """Map each node to the first one that is set up in the same way."""
    firsts: dict[str, str] = {}
    for node in nodes:
        candidates = dict.fromkeys(firsts.values())
        firsts[node] = next((first for first in candidates if _are_interchangeable(world, first, node)), node)
    return firsts


def _are_interchangeable(world: World, first: str, second: str) -> bool:
    """Return whether swapping two nodes would change nothing in the votes, the configuration, or the machines."""
    cib, corosync = get_current_cib(world), world.stacks[first].corosync
    if cib is None or corosync is None or world.stacks[second].corosync is None:
        return False
    # A tie-breaker prefers a node by its ID.
    conf = corosync.conf
    if conf.device or conf.auto_tie_breaker or len({entry.votes for entry in conf.nodes}) > 1:
        return False
    configuration = normalize_configuration(cib)
    if swap_nodes(world, configuration, first, second) != configuration:
        return False

    one, other = world.machines[first], world.machines[second]
    if (one.packages, one.chains, one.selinux) != (other.packages, other.chains, other.selinux):
        return False
    for path in one.files.entries.keys() & other.files.entries.keys():
        content, other_content = one.files.entries[path].content, other.files.entries[path].content
        if path.startswith((*_TRANSIENT_DIRECTORIES, drbd.FOLDER)) or content == other_content:
            continue
        if swap_nodes(world, str(content), first, second) != str(other_content):
            return False
    return True
