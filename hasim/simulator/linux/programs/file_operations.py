"""Programs that change the file system: cp, mv, rm, mkdir, rmdir, touch, ln, chmod, chown, chgrp."""

import errno
import re
from collections.abc import Callable
from dataclasses import replace
from functools import reduce
from operator import or_

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import FileEntry, FileSystem, FileType, get_parent, normalize_path
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    resolve_operand,
)


def _quote_name(name: str) -> str:
    """Quote a file name for a message, as the GNU tools do in the C locale."""
    return f"'{name}'"


def _resolve_targets(context: MachineContext, program: str, parsed: ParsedOptions) -> tuple[list[str], str, bool]:
    """Return the sources, the destination path, and whether the destination is a directory."""
    operands = list(parsed.operands)
    if parsed.get("t"):
        return operands, resolve_operand(context, parsed.get("t")), True
    if not operands:
        raise CommandUsageError(f"{program}: missing file operand\nTry '{program} --help' for more information.")
    if len(operands) == 1:
        shown = _quote_name(operands[0])
        raise CommandUsageError(
            f"{program}: missing destination file operand after {shown}\nTry '{program} --help' for more information."
        )
    target = operands.pop()
    path = resolve_operand(context, target)
    into = context.tree.is_dir(path)
    if len(operands) > 1 and not into:
        reason = " is not a directory"
        if not context.dialect.has_centos_7_programs:
            reason = ": Not a directory" if context.tree.exists(path) else ": No such file or directory"
        raise CommandUsageError(f"{program}: target {_quote_name(target)}{reason}")
    if (
        target.endswith("/")
        and not into
        and not any(context.tree.is_dir(resolve_operand(context, operand)) for operand in operands)
    ):
        first = _quote_name(operands[0])
        verb = "create regular file" if program == "cp" else f"move {first} to"
        raise CommandUsageError(f"{program}: cannot {verb} {_quote_name(target)}: Not a directory")
    return operands, normalize_path(path), into


def _confirm(context: MachineContext, question: str) -> bool:
    """Prompt for the confirmation of ``-i``. Without a terminal or any input, as in a cell, the answer is yes."""
    if context.terminal:
        answer = context.ask(question) or ""
    else:
        answer, _, rest = (context.stdin or "y").partition("\n")
        context.stdin = rest or context.stdin  # The last answer also applies to further questions.
        context.err(f"{question}{answer}\n")
    return answer[:1] in ("y", "Y")


def _may_overwrite(context: MachineContext, program: str, parsed: ParsedOptions, goal: str) -> bool:
    """Return whether ``-n`` and ``-i`` allow writing to a path."""
    if not context.tree.exists(goal):
        return True
    if parsed.has("n", "no-clobber"):
        return False
    return "i" not in parsed or context.tree.is_dir(goal) or _confirm(context, f"{program}: overwrite '{goal}'? ")


@command("cp")
def cp(context: MachineContext, arguments: list[str]) -> int:
    """Copy files and directories (``cp [-aiprRfvn] SOURCE... DESTINATION``)."""
    parsed = getopt(
        "cp",
        arguments,
        "aiprRvnt:",
        ("archive", "recursive", "verbose", "preserve?", "no-clobber"),
        ignored="f force",
        refused="u d b H L P",
    )
    sources, target, into = _resolve_targets(context, "cp", parsed)
    status = 0
    for source in sources:
        goal = f"{target}/{normalize_path(source, '/').rpartition('/')[2]}" if into else target
        try:
            status = _copy(context, parsed, source, goal, target) or status
        except OSError as error:
            problem = "error writing" if error.errno == errno.ENOSPC else "cannot create regular file"
            context.err(f"cp: {problem} {_quote_name(goal)}: {error.strerror}\n")
            status = 1
    return status


@command("install")
def install(context: MachineContext, arguments: list[str]) -> int:
    """Copy files as executables or, with ``-d``, create directories. Supports ``-m``, ``-o`` and ``-g``."""
    parsed = getopt("install", arguments, "dDm:o:g:", ("directory", "mode=", "owner=", "group="), ignored="v p c")
    mode = _apply_mode(parsed.get_either("m", "mode") or "755", FileEntry(FileType.FILE, mode=0))
    owner, group = parsed.get_either("o", "owner", default="root"), parsed.get_either("g", "group", default="root")

    def set_attributes(tree: FileSystem, path: str) -> None:
        context.disk.change(tree.put(path, replace(tree.get_entry(path), mode=mode, owner=owner, group=group)))

    if parsed.has("d", "directory"):
        for operand in parsed.operands:
            path = normalize_path(operand, context.cwd)
            set_attributes(context.tree.mkdir(path, now=context.now, parents=True), path)
        return 0
    sources, target, into = _resolve_targets(context, "install", parsed)
    for source in sources:
        goal = f"{target}/{normalize_path(source, '/').rpartition('/')[2]}" if into else target
        if not context.tree.exists(resolve_operand(context, source)):
            return context.fail(f"install: cannot stat {_quote_name(source)}: No such file or directory")
        text = context.tree.read(resolve_operand(context, source))
        tree = context.tree.mkdir(get_parent(goal), now=context.now, parents=True) if "D" in parsed else context.tree
        set_attributes(tree.write(goal, text, now=context.now), goal)
    return 0


def _copy(context: MachineContext, parsed: ParsedOptions, source: str, goal: str, target: str) -> int:
    tree, path = context.tree, resolve_operand(context, source)
    entry = tree.find(path)
    if entry is None:
        context.err(f"cp: cannot stat {_quote_name(source)}: No such file or directory\n")
        return 1
    if entry.kind is FileType.DIRECTORY and not parsed.has("r", "R", "a", "recursive", "archive"):
        why = "" if context.dialect.has_centos_7_programs else "-r not specified; "
        context.err(f"cp: {why}omitting directory {_quote_name(source)}\n")
        return 1
    real = tree.resolve(path)
    if tree.find(goal) is not None and tree.resolve(goal) == real:
        context.err(f"cp: {_quote_name(source)} and {_quote_name(goal)} are the same file\n")
        return 1
    keep = parsed.has("p", "a", "archive", "preserve")
    if not _may_overwrite(context, "cp", parsed, goal):
        return 0
    for child in tree.list_tree(real):
        tree = _copy_entry(tree, child, goal + child[len(real) :], keep, context.now)
    context.disk.change(tree)
    if parsed.has("v", "verbose"):
        context.out(f"{_quote_name(source)} -> {_quote_name(goal)}\n")
    return 0


def _copy_entry(tree: FileSystem, source: str, goal: str, keep: bool, now: float) -> FileSystem:
    entry = tree.entries[source]
    old = tree.find(goal)
    if entry.kind is FileType.DIRECTORY and old is not None:
        return tree
    mtime = entry.mtime if keep else now
    if old is not None and old.kind is FileType.FILE and not keep:
        return tree.put(goal, replace(old, content=entry.content, mtime=mtime))
    if old is not None and old.kind is FileType.DEVICE:
        return tree
    return tree.put(goal, replace(entry, mtime=mtime))


@command("mv")
def mv(context: MachineContext, arguments: list[str]) -> int:
    """Move or rename files (``mv [-fivn] SOURCE... DESTINATION``)."""
    parsed = getopt("mv", arguments, "ivnt:", ("verbose", "no-clobber"), ignored="f force", refused="interactive u b")
    sources, target, into = _resolve_targets(context, "mv", parsed)
    status = 0
    for source in sources:
        goal = f"{target}/{normalize_path(source, context.cwd).rpartition('/')[2]}" if into else target
        if context.tree.find(resolve_operand(context, source), follow=False) is None:
            context.err(f"mv: cannot stat {_quote_name(source)}: No such file or directory\n")
            status = 1
            continue
        if normalize_path(source, context.cwd) == goal:
            context.err(f"mv: {_quote_name(source)} and {_quote_name(goal)} are the same file\n")
            status = 1
            continue
        if not _may_overwrite(context, "mv", parsed, goal):
            continue
        try:
            context.disk.change(context.tree.rename(normalize_path(source, context.cwd), goal))
        except OSError as error:
            shown = f"{_quote_name(source)} to {_quote_name(goal)}"
            context.err(f"mv: cannot move {shown}: {error.strerror}\n")
            status = 1
            continue
        if parsed.has("v", "verbose"):
            renamed = "" if context.dialect.has_centos_7_programs else "renamed "
            context.out(f"{renamed}{_quote_name(source)} -> {_quote_name(goal)}\n")
    return status


@command("rm")
def rm(context: MachineContext, arguments: list[str]) -> int:
    """Remove files and directories (``rm [-rfvi] FILE...``)."""
    parsed = getopt(
        "rm", arguments, "rRfivd", ("recursive", "force", "verbose", "dir"), ignored="no-preserve-root", refused="I"
    )
    force = parsed.has("f", "force")
    if not parsed.operands and not force:
        raise CommandUsageError("rm: missing operand\nTry 'rm --help' for more information.")
    status = 0
    for operand in parsed.operands:
        status = _remove(context, parsed, operand, force) or status
    return status


def _remove(context: MachineContext, parsed: ParsedOptions, operand: str, force: bool) -> int:
    tree, shown = context.tree, _quote_name(operand)
    path = normalize_path(operand, context.cwd)
    entry = tree.find(path, follow=False)
    recursive = parsed.has("r", "R", "recursive")
    if entry is None:
        if not force:
            context.err(f"rm: cannot remove {shown}: No such file or directory\n")
        return int(not force)
    if path == "/":
        context.err(
            "rm: it is dangerous to operate recursively on '/'\nrm: use --no-preserve-root to override this failsafe\n"
        )
        return 1
    empty = parsed.has("d", "dir") and entry.kind is FileType.DIRECTORY and not tree.listdir(path)
    if entry.kind is FileType.DIRECTORY and not recursive and not empty:
        context.err(f"rm: cannot remove {shown}: Is a directory\n")
        return 1
    if "i" in parsed and not force:
        if entry.kind is not FileType.FILE:
            raise Unsupported("rm -i with anything other than regular files")
        if not _confirm(context, f"rm: remove regular {'' if entry.size else 'empty '}file {shown}? "):
            return 0
    context.disk.change(tree.remove_tree(path) if recursive else tree.remove(path))
    if parsed.has("v", "verbose"):
        context.out(f"removed {'directory ' if entry.kind is FileType.DIRECTORY else ''}{shown}\n")
    return 0


def _apply_to_paths(
    context: MachineContext, operands: list[str], text: str, change: Callable[[str], FileSystem]
) -> int:
    """Apply a change to each path and return the exit status. ``text`` is the error message template."""
    status = 0
    for operand in operands:
        try:
            context.disk.change(change(normalize_path(operand, context.cwd)))
        except OSError as error:
            context.err(f"{text.format(_quote_name(operand))}: {error.strerror}\n")
            status = 1
    return status


@command("mkdir")
def mkdir(context: MachineContext, arguments: list[str]) -> int:
    """Create directories (``mkdir [-p] [-m MODE] DIRECTORY...``)."""
    parsed = getopt("mkdir", arguments, "pvm:", ("parents", "verbose", "mode="))
    if not parsed.operands:
        raise CommandUsageError("mkdir: missing operand\nTry 'mkdir --help' for more information.")
    mode = _apply_mode(parsed.get_either("m", "mode") or "755", FileEntry(FileType.DIRECTORY, mode=0o755))
    parents = parsed.has("p", "parents")

    def change(path: str) -> FileSystem:
        tree = context.tree.mkdir(path, now=context.now, mode=mode, parents=parents)
        if parsed.has("v", "verbose") and not context.tree.exists(path):
            context.out(f"mkdir: created directory {_quote_name(path)}\n")
        return tree

    return _apply_to_paths(context, parsed.operands, "mkdir: cannot create directory {}", change)


@command("rmdir")
def rmdir(context: MachineContext, arguments: list[str]) -> int:
    """Remove empty directories (``rmdir DIRECTORY...``)."""
    parsed = getopt("rmdir", arguments, "", refused="p v")

    def change(path: str) -> FileSystem:
        if not context.tree.is_dir(path) and context.tree.exists(path):
            raise NotADirectoryError(20, "Not a directory", path)
        return context.tree.remove(path)

    return _apply_to_paths(context, parsed.operands, "rmdir: failed to remove {}", change)


@command("touch")
def touch(context: MachineContext, arguments: list[str]) -> int:
    """Create files or update their modification times (``touch [-c] FILE...``)."""
    parsed = getopt("touch", arguments, "ca", ignored="m", refused="t= d= r=")
    if not parsed.operands:
        raise CommandUsageError("touch: missing file operand\nTry 'touch --help' for more information.")

    def change(path: str) -> FileSystem:
        entry = context.tree.find(path)
        if entry is None:
            return context.tree if "c" in parsed else context.tree.write(path, "", now=context.now)
        if "a" in parsed:  # The access time is not stored.
            return context.tree
        return context.tree.put(path, replace(entry, mtime=context.now))

    return _apply_to_paths(context, parsed.operands, "touch: cannot touch {}", change)


@command("ln")
def ln(context: MachineContext, arguments: list[str]) -> int:
    """Create a link (``ln [-sfn] TARGET [LINK]``). A hard link is simulated as a copy."""
    parsed = getopt("ln", arguments, "sfnTv", ("symbolic", "force", "no-dereference"))
    if not parsed.operands:
        raise CommandUsageError("ln: missing file operand\nTry 'ln --help' for more information.")
    if len(parsed.operands) > 2:
        raise Unsupported("ln with several targets")
    target = parsed.operands[0]
    name = parsed.operands[1] if len(parsed.operands) > 1 else target.rpartition("/")[2]
    path = normalize_path(name, context.cwd)
    symbolic = parsed.has("s", "symbolic")
    if context.tree.is_dir(path) and not parsed.has("n", "no-dereference", "T"):
        base = target.rstrip("/").rpartition("/")[2]
        path, name = f"{path}/{base}", f"{name.rstrip('/')}/{base}"
    if parsed.has("f", "force") and context.tree.find(path, follow=False) is not None:
        context.disk.change(context.tree.remove(path))
    try:
        if symbolic:
            context.disk.change(context.tree.link(path, target, now=context.now))
        elif context.tree.find(path) is not None:
            raise FileExistsError(17, "File exists", path)
        else:
            context.disk.change(context.tree.put(path, context.tree.get_entry(normalize_path(target, context.cwd))))
    except OSError as error:
        kind = "symbolic" if symbolic else "hard"
        context.err(f"ln: failed to create {kind} link {_quote_name(name)}: {error.strerror}\n")
        return 1
    if "v" in parsed:
        context.out(f"{_quote_name(name)} {'->' if symbolic else '=>'} {_quote_name(target)}\n")
    return 0


_BITS = {"r": 0o444, "w": 0o222, "x": 0o111, "X": 0o111, "s": 0o6000, "t": 0o1000}
_CLASSES = {"u": 0o4700, "g": 0o2070, "o": 0o1007, "a": 0o7777}


def _apply_mode(text: str, old: FileEntry) -> int:
    """Apply an octal or symbolic mode to the permission bits ``old``."""
    if re.fullmatch(r"0?[0-7]{1,4}", text):
        return int(text, 8)
    mode = old.mode
    for part in text.split(","):
        match = re.fullmatch(r"([ugoa]*)([-+=])([rwxXst]*)", part)
        if match is None:
            if re.fullmatch(r"[ugoa]*([-+=][rwxXstugo]*)+", part):
                raise Unsupported(f"the file mode {part}")
            raise CommandUsageError(f"invalid mode: '{text}'")
        letters = match[3] if old.kind is FileType.DIRECTORY or mode & 0o111 else match[3].replace("X", "")
        whole = reduce(or_, (_CLASSES[letter] for letter in match[1] or "a"))
        shifted = whole & reduce(or_, (_BITS[letter] for letter in letters), 0)
        mode = {"+": mode | shifted, "-": mode & ~shifted, "=": (mode & ~whole) | shifted}[match[2]]
    return mode


@command("chmod")
def chmod(context: MachineContext, arguments: list[str]) -> int:
    """Change file permissions (``chmod [-R] MODE FILE...``)."""
    minus = [item for item in arguments if re.fullmatch(r"-[rwx]+", item)]
    parsed = getopt("chmod", [item for item in arguments if item not in minus], "R", ("recursive",), refused="v f")
    operands = [*minus, *parsed.operands]
    if len(operands) < 2:
        raise CommandUsageError("chmod: missing operand\nTry 'chmod --help' for more information.")

    def change(path: str) -> FileSystem:
        tree = context.tree
        tree.get_entry(path)
        real = tree.resolve(path)
        targets = [real]
        if parsed.has("R", "recursive"):
            targets = tree.list_tree(real)
        for target in targets:
            old = tree.entries[target]
            tree = tree.put(target, replace(old, mode=_apply_mode(operands[0], old)), follow=False)
        return tree

    return _apply_to_paths(context, operands[1:], "chmod: cannot access {}", change)


@command("chown")
def chown(context: MachineContext, arguments: list[str]) -> int:
    """Change the owner of files (``chown [-R] OWNER[:GROUP] FILE...``)."""
    parsed = getopt("chown", arguments, "R", ("recursive",), refused="v f h")
    if len(parsed.operands) < 2:
        raise CommandUsageError("chown: missing operand\nTry 'chown --help' for more information.")
    owner, colon, group = parsed.operands[0].replace(".", ":").partition(":")
    # A bare colon selects the login group, which has the user's name except for Pacemaker's user.
    group = group or (colon and {"hacluster": "haclient"}.get(owner, owner))
    return _change_owners(context, "chown", parsed, owner, group)


@command("chgrp")
def chgrp(context: MachineContext, arguments: list[str]) -> int:
    """Change the group of files (``chgrp [-R] GROUP FILE...``)."""
    parsed = getopt("chgrp", arguments, "R", ("recursive",))
    if len(parsed.operands) < 2:
        raise CommandUsageError("chgrp: missing operand\nTry 'chgrp --help' for more information.")
    return _change_owners(context, "chgrp", parsed, "", parsed.operands[0])


def _change_owners(context: MachineContext, program: str, parsed: ParsedOptions, owner: str, group: str) -> int:
    """Set the owner and group of the files named after the first operand. An empty value is left unchanged."""

    def change(path: str) -> FileSystem:
        tree = context.tree
        tree.get_entry(path)
        real = tree.resolve(path)
        targets = [real]
        if parsed.has("R", "recursive"):
            targets = tree.list_tree(real)
        for target in targets:
            old = tree.entries[target]
            tree = tree.put(target, replace(old, owner=owner or old.owner, group=group or old.group), follow=False)
        return tree

    return _apply_to_paths(context, parsed.operands[1:], f"{program}: cannot access {{}}", change)
