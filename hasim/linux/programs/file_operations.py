"""Programs that change the file system: cp, mv, rm, mkdir, rmdir, touch, ln, chmod, chown."""

from __future__ import annotations

import re
from collections.abc import Callable

from hasim.linux.fast_replace import replace
from hasim.linux.filesystem import FileEntry, FileSystem, FileType, normalize_path
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt, resolve_operand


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


@command("cp")
def cp(context: MachineContext, arguments: list[str]) -> int:
    """cp [-aprRfvn] SOURCE... DESTINATION"""
    parsed = getopt(
        "cp",
        arguments,
        "aprRvnt:",
        ("archive", "recursive", "verbose", "preserve?", "no-clobber"),
        idle="f force",
        refused="i u d b H L P",
    )
    sources, target, into = _resolve_targets(context, "cp", parsed)
    status = 0
    for source in sources:
        goal = f"{target}/{normalize_path(source, '/').rpartition('/')[2]}" if into else target
        try:
            status = _copy(context, parsed, source, goal, target) or status
        except OSError as error:
            context.err(f"cp: cannot create regular file {_quote_name(goal)}: {error.strerror}\n")
            status = 1
    return status


@command("install")
def install(context: MachineContext, arguments: list[str]) -> int:
    """install [-m MODE] [-o OWNER] [-g GROUP] SOURCE... DESTINATION; install -d DIRECTORY...: copy files, executable"""
    parsed = getopt("install", arguments, "dm:", ("directory", "mode="), idle="D v p c o= g= owner= group=")
    mode = _apply_mode(parsed.get("m") or parsed.get("mode") or "755", FileEntry(FileType.FILE, mode=0))
    if parsed.has("d", "directory"):
        for operand in parsed.operands:
            context.disk.change(context.tree.mkdir(resolve_operand(context, operand), now=context.now, parents=True))
        return 0
    sources, target, into = _resolve_targets(context, "install", parsed)
    for source in sources:
        goal = f"{target}/{normalize_path(source, '/').rpartition('/')[2]}" if into else target
        if not context.tree.is_file(resolve_operand(context, source)):
            return context.fail(f"install: cannot stat {_quote_name(source)}: No such file or directory")
        text = context.tree.read(resolve_operand(context, source))
        context.disk.change(context.tree.write(goal, text, now=context.now).chmod(goal, mode))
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
    if parsed.has("n", "no-clobber") and tree.exists(goal):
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
    """mv [-fvn] SOURCE... DESTINATION"""
    parsed = getopt("mv", arguments, "vnt:", ("verbose", "no-clobber"), idle="f force", refused="i interactive u b")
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
        if parsed.has("n", "no-clobber") and context.tree.exists(goal):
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
    """rm [-rfvi] FILE..."""
    parsed = getopt(
        "rm", arguments, "rRfvd", ("recursive", "force", "verbose", "dir"), idle="no-preserve-root", refused="i I"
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
    """mkdir [-p] [-m MODE] DIRECTORY..."""
    parsed = getopt("mkdir", arguments, "pvm:", ("parents", "verbose", "mode="))
    if not parsed.operands:
        raise CommandUsageError("mkdir: missing operand\nTry 'mkdir --help' for more information.")
    mode = _apply_mode(parsed.get("m") or parsed.get("mode") or "755", FileEntry(FileType.DIRECTORY, mode=0o755))
    parents = parsed.has("p", "parents")

    def change(path: str) -> FileSystem:
        tree = context.tree.mkdir(path, now=context.now, mode=mode, parents=parents)
        if parsed.has("v", "verbose") and not context.tree.exists(path):
            context.out(f"mkdir: created directory {_quote_name(path)}\n")
        return tree

    return _apply_to_paths(context, parsed.operands, "mkdir: cannot create directory {}", change)


@command("rmdir")
def rmdir(context: MachineContext, arguments: list[str]) -> int:
    """rmdir DIRECTORY..."""
    parsed = getopt("rmdir", arguments, "", refused="p v")

    def change(path: str) -> FileSystem:
        if not context.tree.is_dir(path) and context.tree.exists(path):
            raise NotADirectoryError(20, "Not a directory", path)
        return context.tree.remove(path)

    return _apply_to_paths(context, parsed.operands, "rmdir: failed to remove {}", change)


@command("touch")
def touch(context: MachineContext, arguments: list[str]) -> int:
    """touch [-c] FILE..."""
    parsed = getopt("touch", arguments, "ca", idle="m", refused="t= d= r=")
    if not parsed.operands:
        raise CommandUsageError("touch: missing file operand\nTry 'touch --help' for more information.")

    def change(path: str) -> FileSystem:
        entry = context.tree.find(path)
        if entry is None:
            return context.tree if "c" in parsed else context.tree.write(path, "", now=context.now)
        if "a" in parsed:  # the access time, which is not stored
            return context.tree
        return context.tree.put(path, replace(entry, mtime=context.now))

    return _apply_to_paths(context, parsed.operands, "touch: cannot touch {}", change)


@command("ln")
def ln(context: MachineContext, arguments: list[str]) -> int:
    """ln [-sfn] TARGET [LINK]; a hard link is simulated as a copy."""
    parsed = getopt("ln", arguments, "sfnT", ("symbolic", "force", "no-dereference"), refused="v")
    if not parsed.operands:
        raise CommandUsageError("ln: missing file operand\nTry 'ln --help' for more information.")
    target = parsed.operands[0]
    name = parsed.operands[1] if len(parsed.operands) > 1 else target.rpartition("/")[2]
    path = normalize_path(name, context.cwd)
    symbolic = parsed.has("s", "symbolic")
    if context.tree.is_dir(path) and not parsed.has("n", "no-dereference", "T"):
        path = f"{path}/{target.rstrip('/').rpartition('/')[2]}"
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
    return 0


_BITS = {"r": 4, "w": 2, "x": 1}


def _apply_mode(text: str, old: FileEntry) -> int:
    """Apply an octal or symbolic mode to the permission bits ``old``."""
    if re.fullmatch(r"[0-7]{1,4}", text):
        return int(text, 8)
    mode = old.mode
    for part in text.split(","):
        match = re.fullmatch(r"([ugoa]*)([-+=])([rwxX]*)", part)
        if match is None:
            raise CommandUsageError(f"invalid mode: '{text}'")
        bits = sum(_BITS.get(letter.lower(), 0) for letter in match[3])
        who = "ugo" if match[1] in ("", "a") else match[1]
        shifted = sum(bits << {"u": 6, "g": 3, "o": 0}[letter] for letter in who)
        whole = sum(7 << {"u": 6, "g": 3, "o": 0}[letter] for letter in who)
        mode = {"+": mode | shifted, "-": mode & ~shifted, "=": (mode & ~whole) | shifted}[match[2]]
    return mode


@command("chmod")
def chmod(context: MachineContext, arguments: list[str]) -> int:
    """chmod [-R] MODE FILE..."""
    minus = [item for item in arguments if re.fullmatch(r"-[rwx]+", item)]
    parsed = getopt("chmod", [item for item in arguments if item not in minus], "R", ("recursive",), refused="v f")
    operands = [*minus, *parsed.operands]
    if len(operands) < 2:
        raise CommandUsageError("chmod: missing operand\nTry 'chmod --help' for more information.")

    def change(path: str) -> FileSystem:
        tree = context.tree
        tree.get_entry(path)
        real = tree.resolve(path)
        for item in tree.list_tree(real) if parsed.has("R", "recursive") else [real]:
            tree = tree.put(
                item, replace(tree.entries[item], mode=_apply_mode(operands[0], tree.entries[item])), follow=False
            )
        return tree

    return _apply_to_paths(context, operands[1:], "chmod: cannot access {}", change)


@command("chown")
def chown(context: MachineContext, arguments: list[str]) -> int:
    """chown [-R] OWNER[:GROUP] FILE..."""
    parsed = getopt("chown", arguments, "R", ("recursive",), refused="v f h")
    if len(parsed.operands) < 2:
        raise CommandUsageError("chown: missing operand\nTry 'chown --help' for more information.")
    owner, _, group = parsed.operands[0].replace(".", ":").partition(":")

    def change(path: str) -> FileSystem:
        tree = context.tree
        tree.get_entry(path)
        real = tree.resolve(path)
        for descendant in tree.list_tree(real) if parsed.has("R", "recursive") else [real]:
            old = tree.entries[descendant]
            tree = tree.put(descendant, replace(old, owner=owner or old.owner, group=group or old.group), follow=False)
        return tree

    return _apply_to_paths(context, parsed.operands[1:], "chown: cannot access {}", change)
