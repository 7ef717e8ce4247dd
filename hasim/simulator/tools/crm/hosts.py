"""Run commands and access files on the local node, or on other nodes through ssh."""

import shlex
from contextlib import suppress
from dataclasses import dataclass
from difflib import unified_diff

from hasim.core.cib import Unsupported
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import ConnectFailure, connect_ssh, resolve
from hasim.simulator.linux.programs.machine_context import MachineFiles
from hasim.simulator.linux.shell.state import CommandStreams, InputStream
from hasim.simulator.stack.corosync.conf import PATH, ConfError, parse
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.shell import CrmShell
from hasim.simulator.tools.csync2 import copy_files
from hasim.simulator.tools.runtime.live_access import NodeContext

_REFUSAL = str(Unsupported(""))


@dataclass(frozen=True, slots=True)
class Host:
    """A machine that crm can reach from the node in `context`."""

    context: NodeContext
    name: str

    @property
    def machine(self) -> Machine:
        """The current state of the machine."""
        return self.context.sim.machines[self.name]

    @property
    def files(self) -> MachineFiles:
        """The files of the machine."""
        return MachineFiles(self.context.sim, self.name)

    def run(self, line: str) -> tuple[int, str]:
        """Run a shell command and return its exit status and combined output. Unsupported exceptions propagate."""
        output: list[str] = []
        streams = CommandStreams(InputStream(""), {1: output.append, 2: output.append})
        status = self.context.run_text(self.name, line, self.context.fresh_state(self.name), streams)
        self.context.check_power()
        text = "".join(output)
        if status == 3 and _REFUSAL in text:
            raise Unsupported(text.rpartition(_REFUSAL)[2].strip())
        return status, text

    def check(self, *words: str) -> str:
        """Run a command and return its output. Raises CommandError if it fails."""
        status, text = self.run(shlex.join(words))
        if status:
            raise CommandError(f'Failed to run "{shlex.join(words)}" on {self.name}: {text.strip()}')
        return text

    def is_active(self, service: str) -> bool:
        """Return whether a service, named without ``.service``, is running."""
        return self.machine.is_active(f"{service}.service")

    def is_enabled(self, service: str) -> bool:
        """Return whether a service starts at boot."""
        return self.run(f"systemctl is-enabled {service}")[0] == 0

    def has_unit(self, unit: str) -> bool:
        """Return whether a systemd unit, named with its suffix, is installed."""
        return self.run(f"systemctl cat {unit}")[0] == 0

    def write(self, path: str, text: str) -> None:
        """Write a file, creating its directory if necessary."""
        self.check("mkdir", "-p", path.rpartition("/")[0])
        self.files.write(path, text)

    def copy_to(self, hosts: list[Host], *paths: str) -> None:
        """Copy files and directories to the other hosts, skipping any that do not exist."""
        for host in hosts:
            if host.name != self.name:
                copy_files(self.context.sim, self.name, host.name, paths)


def get_local_host(shell: CrmShell) -> Host:
    """Return the node on which crm runs. Raises Unsupported if crm works on a CIB file outside a session."""
    if not isinstance(shell.context, NodeContext):
        raise Unsupported(f"crm {shell.qualified_name.replace('.', ' ')} outside a simulated node")
    return Host(shell.context, shell.context.node)


def connect(shell: CrmShell, name: str) -> Host:
    """Return the host with the given name or address. Raises CommandError if ssh cannot reach it."""
    local = get_local_host(shell)
    if name == local.name:
        return local
    sim = local.context.sim
    address = resolve(sim, local.name, name)
    target = None if address is None else connect_ssh(sim, local.name, address)
    if target is None or isinstance(target, ConnectFailure):
        reason = target or f"ping: {name}: Name or service not known"
        raise CommandError(f'host "{name}" is unreachable: {reason}')
    return Host(local.context, target)


def list_cluster_nodes(shell: CrmShell) -> list[str]:
    """Return the cluster nodes in the CIB or, if the cluster is stopped, in corosync.conf.

    Raises CommandError if no nodes are found.
    """
    names: list[str] = []
    try:
        nodes = shell.live.query().nodes.all("node")
        names = [node.get("uname") or node.id for node in nodes if node.get("type") != "remote"]
    except NotConnectedError:
        with suppress(OSError, ConfError):
            entries = parse(shell.context.files.read(PATH)).first("nodelist").all("node")
            names = [entry.keys.get("name") or entry.keys.get("ring0_addr", "") for entry in entries]
    if not names:
        raise CommandError("Cannot get the node list from cluster")
    return names


def connect_all(shell: CrmShell) -> list[Host]:
    """Return all cluster nodes. Raises CommandError if one is unreachable."""
    return [connect(shell, name) for name in list_cluster_nodes(shell)]


def _connect_others(shell: CrmShell, names: list[str]) -> list[Host]:
    hosts = [connect(shell, name) for name in names] or connect_all(shell)
    return [host for host in hosts if host.name != shell.context.node]


def _read_file(host: Host, path: str) -> str:
    try:
        return host.files.read(path)
    except OSError as error:
        raise CommandError(f"{host.name}:{path}: {error.strerror}") from None


def copy_file(shell: CrmShell, arguments: list[str]) -> None:
    """Copy a file or directory to the given nodes, or to all other nodes."""
    local, path = get_local_host(shell), shell.context.resolve_path(arguments[0])
    if not local.files.exists(path):
        raise CommandError(f"{path}: No such file or directory")
    for host in _connect_others(shell, arguments[1:]):
        local.copy_to([host], path)
        shell.console.info(host.name)


def compare_file(shell: CrmShell, arguments: list[str]) -> None:
    """Compare a file with its copies on the given nodes, or on all other nodes."""
    if "--checksum" in arguments:
        raise Unsupported("crm cluster diff --checksum")
    local, path = get_local_host(shell), shell.context.resolve_path(arguments[0])
    for host in _connect_others(shell, arguments[1:]):
        ours, theirs = (_read_file(side, path).splitlines(keepends=True) for side in (local, host))
        shell.context.out("".join(unified_diff(theirs, ours, host.name, local.name)))
