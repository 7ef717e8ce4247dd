"""The ``tar`` archiver. A simulated archive is a text file with one JSON array per member."""

import json

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import (
    CompressedContent,
    FileContent,
    FileEntry,
    FileType,
    get_parent,
    normalize_path,
)
from hasim.simulator.linux.programs.file_listing import format_mode
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, command, getopt, read, resolve_operand
from hasim.simulator.linux.time_formats import to_local_time

_HEADER = "hasim tar archive\n"
_FAILED = "tar: Exiting with failure status due to previous errors"
_MAX_MTIME = 8**12
"""The upper bound on a modification time in seconds, because a tar header stores twelve octal digits."""
_Members = dict[str, FileEntry]


@command("tar")
def tar(context: MachineContext, arguments: list[str]) -> int:
    """Create, list or extract an archive (``tar -c|-t|-x [-v] [-f ARCHIVE] [-C DIRECTORY]``) without compression."""
    parsed = getopt("tar", _expand_old_options(arguments), "ctxvf:C:", ignored="z j J p", status=2)
    if sum(mode in parsed for mode in "ctx") != 1:
        raise CommandUsageError("tar: You must specify one of the '-Acdtrux', '--delete' or '--test-label' options", 2)
    if len(parsed.get_all("C")) > 1:
        raise Unsupported("tar with more than one -C")
    archive, base = parsed.get("f", "-"), normalize_path(parsed.get("C", "."), context.cwd)
    try:
        context.tree.listdir(base)
        if "c" in parsed:
            members, status = _collect_members(context, base, parsed.operands)
            text = _HEADER + "".join(_serialize(name.lstrip("/") or ".", entry) for name, entry in members.items())
            if archive == "-":
                context.out(text)
            else:
                context.files.write(resolve_operand(context, archive), text)
        else:
            members = _parse_archive(context.stdin if archive == "-" else read(context, archive))
            members, status = _select_members(context, members, parsed.operands)
        if "x" in parsed:
            _extract_members(context, base, members)
    except OSError as error:
        text = f"tar: {error.filename}: Cannot open: {error.strerror}\ntar: Error is not recoverable: exiting now"
        return context.fail(text, 2)
    if parsed.has("t", "v"):
        show = context.err if "c" in parsed and archive == "-" else context.out
        for name, entry in members.items():
            details = _format_details(context, entry) if "t" in parsed and "v" in parsed else ""
            show(f"{details}{name}{'/' * (entry.kind is FileType.DIRECTORY)}\n")
    return context.fail(_FAILED, status) if status else 0


def _expand_old_options(arguments: list[str]) -> list[str]:
    """Rewrite ``czf FILE`` as ``-c -z -f FILE``."""
    if not arguments or arguments[0].startswith("-"):
        return arguments
    options, rest = [], arguments[1:]
    for letter in arguments[0]:
        options += [f"-{letter}", rest.pop(0)] if letter in "fC" and rest else [f"-{letter}"]
    return options + rest


def _format_details(context: MachineContext, entry: FileEntry) -> str:
    owner, size = f"{entry.owner}/{entry.group}", entry.size if entry.kind is FileType.FILE else 0
    time = to_local_time(entry.mtime, context.sim.timezone)
    return f"{format_mode(entry)} {owner} {size:{max(18 - len(owner), 1)}} {time:%Y-%m-%d %H:%M} "


def _collect_members(context: MachineContext, base: str, names: list[str]) -> tuple[_Members, int]:
    """Return archive members for the named files and directory trees, along with the exit status."""
    if not names:
        raise CommandUsageError("tar: Cowardly refusing to create an empty archive", 2)
    if any(name.startswith("/") for name in names):
        context.err("tar: Removing leading `/' from member names\n")
    members, status, tree = {}, 0, context.tree
    for name in names:
        path = normalize_path(name, base)
        if tree.find(path, follow=False) is None:
            status = context.fail(f"tar: {name}: Cannot stat: No such file or directory", 2)
            continue
        root = tree.resolve(path, follow=False)
        for child in tree.list_tree(root):
            members[name.rstrip("/") + child.removeprefix(root.rstrip("/"))] = tree.entries[child]
    return members, status


def _serialize(name: str, entry: FileEntry) -> str:
    if isinstance(entry.content, CompressedContent):
        raise Unsupported(f"archiving the compressed file {name} (use cp or scp)")
    fields = [name, entry.kind, str(entry.content), entry.mode, entry.owner, entry.group, entry.mtime, entry.target]
    return json.dumps(fields) + "\n"


def _parse_archive(text: str) -> _Members:
    error = CommandUsageError(f"tar: This does not look like a tar archive\n{_FAILED}", 2)
    if not text.startswith(_HEADER):
        raise error
    members = {}
    try:
        for line in text.splitlines()[1:]:
            name, kind, content, mode, owner, group, mtime, target = json.loads(line)
            if not 0 <= mtime < _MAX_MTIME:
                raise error
            fields = int(mode), str(owner), str(group), float(mtime), str(target)
            members[str(name)] = FileEntry(FileType(kind), FileContent().append(str(content)), *fields)
    except TypeError, ValueError, OverflowError, RecursionError:
        raise error from None
    return members


def _select_members(context: MachineContext, members: _Members, names: list[str]) -> tuple[_Members, int]:
    """Return the named members and their descendants (all members if no name is given), and the exit status."""
    selected, status = {} if names else members, 0
    for name in names:
        found = {member: entry for member, entry in members.items() if f"{member}/".startswith(f"{name.rstrip('/')}/")}
        status = status if found else context.fail(f"tar: {name}: Not found in archive", 2)
        selected |= found
    return selected, status


def _extract_members(context: MachineContext, base: str, members: _Members) -> None:
    for name, entry in members.items():
        path = normalize_path(name, base)
        if not context.tree.is_dir(path):
            context.disk.change(context.tree.mkdir(get_parent(path), now=context.now, parents=True))
            if entry.kind is FileType.FILE:
                context.files.write(path, str(entry.content))  # Checks the free space.
            context.disk.change(context.tree.put(path, entry, follow=False))
