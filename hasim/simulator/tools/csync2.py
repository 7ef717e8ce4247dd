"""csync2: copies changed configuration files to the other hosts of a group.

Each host records the digests of its files as they were last synchronized. A file that differs from its record is dirty.
"""

import re
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase
from hashlib import sha256

from hasim.simulator.linux.filesystem import FileSystem, get_parent
from hasim.simulator.linux.network.reachability import ConnectFailure, connect, resolve
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.machine_context import MachineFiles
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, getopt
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.stack.world import Simulation
from hasim.simulator.tools.runtime.live_access import NodeContext, require_node_context

CONFIG = "/etc/csync2/csync2.cfg"
KEY = "/etc/csync2/key_hagroup"
PORT = 30865
_RECORDS = "/var/lib/csync2/digests"
_DIRTY, _FORCED = "dirty", "forced"


@program("csync2")
def csync2(context: ProgramContext, arguments: list[str]) -> int:
    """Synchronize (``-x``), mark (``-m``), force (``-f``) or list (``-M``) dirty files, or create a key (``-k``)."""
    node = require_node_context(context)
    try:
        options = getopt(
            "csync2", arguments, "xucmfMdvk:", ignored="r", refused="T L S H R i a l o t I X U C= P= G= N="
        )
    except CommandUsageError as error:
        return context.fail(str(error))
    if "k" in options:
        path = context.resolve_path(options.get("k"))
        if node.tree.exists(path) or not node.tree.is_dir(get_parent(path)):
            return context.fail(f"Can't create key file: {path}")
        context.files.write(path, _compute_digest(f"{context.node} {context.now}") + "\n")
        return 0
    if not options.has(*"xucmfM"):
        return context.fail("Usage: csync2 [-v] [-d] {-x|-u|-c|-m|-f|-M} [-r] [FILE...] | -k KEYFILE")
    path = next((path for path in (CONFIG, "/etc/csync2.cfg") if node.tree.is_file(path)), "")
    if not path:
        return context.fail(f"Can not open config file `{CONFIG}': No such file or directory")
    return _run(node, options, re.sub("#.*", "", node.tree.read(path)))


def _run(context: NodeContext, options: ParsedOptions, config: str) -> int:
    hosts = [host.strip("()") for host in _list_values(config, "host")]
    if context.node not in (host.partition("@")[0] for host in hosts):
        return context.fail("This host is not a member of any configured group.")
    peers = [host for host in hosts if host.partition("@")[0] != context.node]
    records = _read_records(context.tree)
    selected = [context.resolve_path(operand) for operand in options.operands] or ["/"]
    paths = [
        path
        for path in _list_files(context.tree, _list_values(config, "include"))
        if _matches(path, selected) and not _matches(path, _list_values(config, "exclude"))
    ]
    dirty = [path for path in paths if records.get(path) != _compute_digest(context.tree.read(path))]
    if options.has("m", "f"):
        _update_records(context.disk, dict.fromkeys(paths, _FORCED if "f" in options else _DIRTY))
    elif "M" in options:
        context.out("".join(f"chary\t{context.node}\t{peer}\t{path}\n" for path in dirty for peer in peers))
        return 0 if dirty else 2
    if not options.has("x", "u"):
        return 0
    return _synchronize(context, options, peers, dirty, records)


def _synchronize(
    context: NodeContext, options: ParsedOptions, peers: list[str], dirty: list[str], records: dict[str, str]
) -> int:
    """Copy the dirty files to every peer. Those that fail stay dirty."""
    log = context.err if "v" in options else lambda _: None
    log("".join(f"Marking file as dirty: {path}\n" for path in dirty))
    failed: list[str] = []
    if dirty:
        for peer in peers:
            failed += _push_files(context, options, peer, dirty, records)
    _update_records(context.disk, {path: _FORCED if records.get(path) == _FORCED else _DIRTY for path in failed})
    (context.err if failed else log)(f"Finished with {len(failed)} errors.\n")
    return 1 if failed else 0


def _push_files(
    context: NodeContext, options: ParsedOptions, peer: str, paths: list[str], records: dict[str, str]
) -> list[str]:
    """Copy files to a peer, and return the paths that failed."""
    log = context.err if "v" in options else lambda _: None
    log(f"Connecting to host {peer.partition('@')[0]} (SSL) ...\n")
    target = _find_peer(context, peer.rpartition("@")[2])
    if not target:
        context.err(f"ERROR: Connection to remote host `{peer}' failed.\n")
        return paths
    failed = []
    for path in paths:
        log(f"Updating {path} on {peer} ...\n")
        if records.get(path) != _FORCED and _has_conflict(context.tree, context.sim.machines[target].files, path):
            context.err(f"While syncing file {path}:\nERROR from peer {peer}: File is also marked dirty here!\n")
            failed.append(path)
        elif "d" not in options:
            copy_files(context.sim, context.node, target, [path])
    return failed


def copy_files(sim: Simulation, source: str, target: str, patterns: Iterable[str]) -> None:
    """Copy the files that match paths or glob patterns between machines, and record them as synchronized."""
    origin, goal = MachineFiles(sim, source), MachineFiles(sim, target)
    digests = {}
    for path in _list_files(origin.tree, patterns):
        tree = goal.tree if goal.is_dir(get_parent(path)) else goal.tree.mkdir(get_parent(path), parents=True)
        goal.change(tree.put(path, origin.tree.get_entry(path)))
        digests[path] = _compute_digest(origin.read(path))
    for files in (origin, goal):
        _update_records(files, digests)


def _list_values(config: str, keyword: str) -> list[str]:
    return [word.strip('"') for values in re.findall(rf"\b{keyword}\s+([^;{{}}]+);", config) for word in values.split()]


def _matches(path: str, patterns: Iterable[str]) -> bool:
    """Return whether any pattern matches a file or a parent directory. Relative patterns match the base name."""
    return any(
        fnmatchcase(path, pattern if pattern[0] == "/" else f"*/{pattern}")
        or fnmatchcase(path, f"{pattern.rstrip('/')}/*")
        for pattern in patterns
    )


def _list_files(tree: FileSystem, patterns: Iterable[str]) -> Iterator[str]:
    for pattern in patterns:
        root = get_parent(re.split(r"[*?[]", pattern)[0] + "x") if re.search(r"[*?[]", pattern) else pattern
        if root.startswith("/") and tree.exists(root):
            yield from (path for path in tree.list_tree(root) if tree.is_file(path) and _matches(path, [pattern]))


def _find_peer(context: NodeContext, host: str) -> str:
    """Return the machine whose csync2 is reachable under a host name, or an empty string."""
    address = resolve(context.sim, context.node, host)
    target = None if address is None else connect(context.sim, context.node, address, PORT)
    if target is None or isinstance(target, ConnectFailure):
        return ""
    return target if context.sim.machines[target].files.exists("/usr/sbin/csync2") else ""


def _has_conflict(local: FileSystem, remote: FileSystem, path: str) -> bool:
    """Return whether the peer has changed its copy since the last synchronization."""
    if not remote.is_file(path) or remote.read(path) == local.read(path):
        return False
    digest = _compute_digest(remote.read(path))
    return _read_records(remote).get(path, digest) != digest


def _compute_digest(text: str) -> str:
    return sha256(text.encode(errors="replace")).hexdigest()


def _read_records(tree: FileSystem) -> dict[str, str]:
    lines = tree.read(_RECORDS).splitlines() if tree.is_file(_RECORDS) else []
    return {path: digest for digest, _, path in (line.partition(" ") for line in lines)}


def _update_records(files: MachineFiles, digests: dict[str, str]) -> None:
    if digests and files.is_dir(get_parent(_RECORDS)):
        records = _read_records(files.tree) | digests
        files.write(_RECORDS, "".join(f"{digest} {path}\n" for path, digest in sorted(records.items())))
