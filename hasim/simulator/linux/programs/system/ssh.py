"""The ``ssh``, ``scp`` and ``rsync`` commands. No passwords are needed, as if root's keys were on every machine."""

import errno
import re
from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import FileSystem, FileType, normalize_path
from hasim.simulator.linux.network.reachability import SSH_PORT, ConnectFailure, connect_ssh, resolve
from hasim.simulator.linux.programs.machine_context import MachineContext, MachineFiles
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.simulator.linux.shell.globbing import is_match
from hasim.simulator.linux.shell.state import CommandStreams, InputStream
from hasim.simulator.linux.shell.tty import TERMINAL_HINT, LoginRequest, TerminalWait

KEY_DIRECTORY = "/root/.ssh"
_SSH_IGNORED_OPTIONS = "4 6 A a C K k n q T t v X x Y y B= E= F= I= S= c= e= i= l= m= o= p="
_SSH_REFUSED = "b= D= f G g J= L= M N O= Q= R= s V W= w="
_NO_ROUTE_SECONDS = 3.0


class FenceDeviceLoginError(Unsupported):
    """Raised for a login to a fence device, which is reachable but has no simulated shell or files."""


def connect_to_host(context: MachineContext, host: str) -> LoginRequest:
    """Connect to ``[user@]host``, raising CommandUsageError with ssh's message if it is unreachable."""
    host = host.rpartition("@")[2]
    config = context.tree.read(path) if context.tree.is_file(path := f"{KEY_DIRECTORY}/config") else ""
    alias = re.search(rf"(?im)^\s*Host +{re.escape(host)} *\n(?:(?!\s*Host ).*\n)*?\s*HostName +(\S+)", config)
    address = resolve(context.sim, context.node, alias[1] if alias else host)
    if address is None:
        raise CommandUsageError(f"ssh: Could not resolve hostname {host}: Name or service not known", 255)
    target = connect_ssh(context.sim, context.node, address)
    if isinstance(target, ConnectFailure):
        network = context.sim.network
        devices = (network.power_switch, network.hypervisor, *network.bmcs.values())
        if target is ConnectFailure.REFUSED and address in devices and address in network.hosts:
            raise FenceDeviceLoginError(f"logging in to {host}, which only answers fence agents")
        if target is ConnectFailure.NO_ROUTE:
            context.wait(_NO_ROUTE_SECONDS)
        raise CommandUsageError(f"ssh: connect to host {host} port {SSH_PORT}: {target}", 255)
    return LoginRequest(target, host, address)


@command("ssh")
def ssh(context: MachineContext, arguments: list[str]) -> int:
    """Run a command in a new shell on the host, or log in (``ssh [OPTION...] [USER@]HOST [COMMAND...]``)."""
    parsed = getopt("ssh", arguments, "", ignored=_SSH_IGNORED_OPTIONS, refused=_SSH_REFUSED, status=255, permute=False)
    if not parsed.operands:
        raise CommandUsageError("usage: ssh [user@]host [command]", 255)
    host, *words = parsed.operands
    later = getopt("ssh", words, "", ignored=_SSH_IGNORED_OPTIONS, refused=_SSH_REFUSED, status=255, permute=False)
    words = later.operands
    if (port := later.get("p") or parsed.get("p", str(SSH_PORT))) != str(SSH_PORT):
        raise Unsupported(f"ssh -p {port}")
    login = connect_to_host(context, host)
    if context.terminal and not words:
        raise TerminalWait(login)
    target = login.node
    text = " ".join(words) if words else context.stdin
    if not text.strip():
        return context.fail(f"ssh: give a command to run on {target}. {TERMINAL_HINT}", 3)
    state = context.fresh_state(target)
    state.name, state.aliases = "bash", {}
    stdin = InputStream(context.stdin if words else "", terminal=context.terminal)
    return context.run_text(target, text, state, CommandStreams(stdin, {1: context.out, 2: context.err}))


@command("scp")
def scp(context: MachineContext, arguments: list[str]) -> int:
    """Copy files between hosts (``scp [-rpq] SOURCE... TARGET``). Each operand is a path or [USER@]HOST:PATH."""
    parsed = getopt("scp", arguments, "rp", ignored="q B C v 3 4 6 O i= o= l= c= F=", refused="P= S=")
    if len(parsed.operands) < 2:
        raise CommandUsageError("usage: scp [-346BCpqrv] [[user@]host1:]file1 ... [[user@]host2:]file2")
    return _transfer(context, parsed.operands, "r" in parsed, "p" in parsed)


@command("rsync")
def rsync(context: MachineContext, arguments: list[str]) -> int:
    """Copy files (``rsync [-arp] SOURCE... TARGET``). A trailing slash selects a source directory's contents."""
    ignored = "v verbose z compress h P progress q A X H l t o g e= rsh="
    parsed = getopt("rsync", arguments, "arp", ("archive",), ignored=ignored, refused="delete exclude= n dry-run u")
    if len(parsed.operands) < 2:
        raise CommandUsageError("Usage: rsync [OPTION]... SRC [SRC]... [USER@]HOST:DEST")
    flags = parsed.has("a", "archive", "r"), parsed.has("a", "archive", "p")
    return _transfer(context, parsed.operands, *flags, is_rsync=True)


def _transfer(context: MachineContext, operands: list[str], recursive: bool, keep: bool, is_rsync: bool = False) -> int:
    *sources, target = operands
    try:
        goal_node, goal = _resolve_location(context, target)
    except CommandUsageError as fault:
        raise CommandUsageError(f"{fault}\nlost connection", 1) from None
    status = 0
    for source in sources:
        try:
            node, path = _resolve_location(context, source)
        except CommandUsageError as fault:
            context.err(f"{fault}\n")
            status = 1
            continue
        tree = context.sim.machines[node].files
        paths = _expand_pattern(tree, path) or [path]
        if is_rsync and recursive and tree.is_dir(path):
            machine = context.sim.machines[goal_node]
            files = machine.files.mkdir(goal, parents=True)
            if keep and source.endswith("/"):  # The directory itself gets the owner and the mode of the source.
                files = files.put(goal, tree.get_entry(path))
            context.sim.machines[goal_node] = replace(machine, files=files)
            paths = [f"{path}/{name}" for name in tree.listdir(path)] if source.endswith("/") else paths
        for path in paths:
            status = _copy(context, (node, path, source), (goal_node, goal, target), recursive, keep) or status
    return status


def _expand_pattern(tree: FileSystem, path: str) -> list[str]:
    """Return the paths that match a wildcard in the last component, as the remote shell would expand it."""
    directory, _, pattern = path.rpartition("/")
    names = tree.listdir(directory) if re.search(r"[*?[]", pattern) and tree.is_dir(directory) else []
    return [f"{directory}/{name}" for name in names if is_match(pattern, name) and not name.startswith(".")]


def _resolve_location(context: MachineContext, operand: str) -> tuple[str, str]:
    """Return the machine and absolute path of an operand. A remote path is relative to root's home directory."""
    host, colon, path = operand.partition(":")
    if not colon or "/" in host:
        return context.node, normalize_path(operand, context.cwd)
    return connect_to_host(context, host).node, normalize_path(re.sub(r"^~(?=/|$)", ".", path) or ".", "/root")


def _copy(
    context: MachineContext, source: tuple[str, str, str], goal: tuple[str, str, str], recursive: bool, keep: bool
) -> int:
    node, path, shown = source
    tree = context.sim.machines[node].files
    entry = tree.find(path)
    local, target = shown.rpartition(":")[2], goal[2].rpartition(":")[2]
    old = context.dialect.has_centos_7_programs
    if entry is None:
        where = local if old or ":" in shown else f'stat local "{local}"'
        return context.fail(f"{'' if old and ':' not in shown else 'scp: '}{where}: No such file or directory")
    if entry.kind is FileType.DIRECTORY and not recursive:
        return context.fail(f"{'' if old else 'scp: '}{local}: not a regular file")
    try:
        _put(context, tree, tree.resolve(path), goal, keep)
    except OSError as error:
        if old or entry.kind is FileType.DIRECTORY:
            return context.fail(f"scp: {target}: {error.strerror}")
        if ":" not in goal[2]:
            return context.fail(f'scp: open local "{target}": {error.strerror}')
        reason = "Failure" if isinstance(error, IsADirectoryError) else error.strerror  # SFTP has no such status.
        upload = "" if ":" in shown else f"\nscp: failed to upload file {local} to {target}"
        return context.fail(f'scp: dest open "{target}": {reason}{upload}')
    return 0


def _put(context: MachineContext, tree: FileSystem, path: str, target: tuple[str, str, str], keep: bool) -> None:
    node, goal, shown = target
    machine = context.sim.machines[node]
    files = machine.files
    if f"{goal}/".startswith(f"{KEY_DIRECTORY}/"):  # Real nodes that trust each other already have this directory.
        files = files.mkdir(KEY_DIRECTORY, now=context.now, mode=0o700, parents=True)
    if files.is_dir(goal):
        goal = f"{goal.rstrip('/')}/{path.rpartition('/')[2]}"
    elif shown.endswith("/") and not tree.is_dir(path):
        raise IsADirectoryError(errno.EISDIR, "Is a directory")
    for source_path in tree.list_tree(path):
        entry = tree.entries[source_path]
        mtime = entry.mtime if keep else context.now
        target_path = goal + source_path[len(path) :]
        old = files.find(target_path)
        if entry.kind is FileType.DIRECTORY and old is not None:
            continue
        entry = replace(entry, mtime=mtime) if old is None or keep else replace(old, content=entry.content, mtime=mtime)
        files = files.put(target_path, entry)
    MachineFiles(context.sim, node).change(files)
