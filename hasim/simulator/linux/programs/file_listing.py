"""Programs that read the file system: ls, stat, find, readlink, realpath, basename, dirname."""

import sys
from collections.abc import Callable
from functools import partial

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import FileEntry, FileType, normalize_path
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    parse_integer,
    resolve_operand,
)
from hasim.simulator.linux.programs.real_names import reject_real_file
from hasim.simulator.linux.shell import globbing
from hasim.simulator.linux.time_formats import MONTHS, to_local_time

_HALF_YEAR_SECONDS = 15_778_476
_LETTERS = {FileType.FILE: "-", FileType.DIRECTORY: "d", FileType.LINK: "l", FileType.DEVICE: "c"}


def format_mode(entry: FileEntry) -> str:
    """Format the type and permission bits as ``ls -l`` does, such as ``-rw-r--r--``."""
    bits = "".join(letter if entry.mode >> (8 - position) & 1 else "-" for position, letter in enumerate("rwxrwxrwx"))
    for flag, at, letter in ((0o4000, 2, "s"), (0o2000, 5, "s"), (0o1000, 8, "t")):
        if entry.mode & flag:
            bits = bits[:at] + (letter if bits[at] == "x" else letter.upper()) + bits[at + 1 :]
    return _LETTERS[entry.kind] + bits


def _format_mtime(context: MachineContext, mtime: float) -> str:
    """Format a modification time as ``ls -l`` does, showing the time for recent files and the year for older files."""
    moment = to_local_time(mtime, context.sim.timezone)
    day = f"{MONTHS[moment.month - 1]} {moment.day:2d}"
    recent = context.now - _HALF_YEAR_SECONDS < mtime <= context.now
    return f"{day} {moment:%H:%M}" if recent else f"{day}  {moment.year}"


@command("ls")
def ls(context: MachineContext, arguments: list[str]) -> int:
    """List files, one per line, as the real ls does when writing to a pipe (``ls [-laAdRtrhFpS] [FILE...]``)."""
    parsed = getopt(
        "ls", arguments, "laAdRtrhFpS", ("all", "recursive"), ignored="1 color?", refused="i Z n o full-time", status=2
    )
    listing = _Listing(context, parsed)
    return listing.run(parsed.operands)


class _Listing:
    def __init__(self, context: MachineContext, parsed: ParsedOptions) -> None:
        self.context = context
        self.parsed = parsed
        self.long = "l" in parsed
        self.printed = False

    def run(self, operands: list[str]) -> int:
        """List all operands: first files, then the contents of directories. Returns the exit status."""
        files, folders, status = [], [], 0
        for operand in sorted(operands) or ["."]:
            entry = self._entry(operand)
            if entry is None:
                reject_real_file(self.context.tree, resolve_operand(self.context, operand))
                self.context.err(
                    f"ls: cannot access {operand}: No such file or directory\n"
                    if self.context.dialect.has_centos_7_programs
                    else f"ls: cannot access '{operand}': No such file or directory\n"
                )
                status = 2
            elif entry.kind is FileType.DIRECTORY and "d" not in self.parsed:
                folders.append(operand)
            else:
                files.append((operand, entry))
        if files:
            self._print(files)
        for folder in folders:
            self._folder(folder, len(operands) > 1 or self.parsed.has("R", "recursive"))
        return status

    def _entry(self, operand: str) -> FileEntry | None:
        path = resolve_operand(self.context, operand)
        follow = not (self.long or "d" in self.parsed) or operand.endswith("/")
        tree = self.context.tree
        return tree.find(path, follow=follow) or tree.find(path, follow=False)

    def _folder(self, folder: str, heading: bool) -> None:
        tree, path = self.context.tree, resolve_operand(self.context, folder)
        if heading:
            self.context.out(f"{chr(10) if self.printed else ''}{folder}:\n")
        names = [n for n in tree.listdir(path) if self.parsed.has("a", "A", "all") or not n.startswith(".")]
        entries = [(name, tree.get_entry(f"{path.rstrip('/')}/{name}", follow=False)) for name in names]
        if self.parsed.has("a", "all"):
            entries = [(".", tree.get_entry(path)), ("..", tree.get_entry(normalize_path(path + "/.."))), *entries]
        if self.long:
            blocks = sum(4 * -(-entry.size // 4096) for _, entry in entries if entry.kind is not FileType.LINK)
            self.context.out(f"total {blocks}\n")
        self._print(entries)
        self.printed = True
        if self.parsed.has("R", "recursive"):
            for name, entry in entries:
                if entry.kind is FileType.DIRECTORY and name not in (".", ".."):
                    self._folder(f"{folder.rstrip('/')}/{name}", True)

    def _print(self, entries: list[tuple[str, FileEntry]]) -> None:
        if "t" in self.parsed:
            entries = sorted(entries, key=lambda item: -item[1].mtime)
        if "S" in self.parsed:
            entries = sorted(entries, key=lambda item: -item[1].size)
        if "r" in self.parsed:
            entries = entries[::-1]
        if self.long:
            self._print_long(entries)
        else:
            for name, entry in entries:
                self.context.out(name + self._mark(entry) + "\n")
        self.printed = True

    def _print_long(self, entries: list[tuple[str, FileEntry]]) -> None:
        rows = [(name, entry, self._size(entry)) for name, entry in entries]
        sizes = max((len(size) for _, _, size in rows), default=0)
        links = max((len(str(self._links(entry))) for _, entry in entries), default=1)
        owners = max((len(entry.owner) for _, entry in entries), default=0)
        groups = max((len(entry.group) for _, entry in entries), default=0)
        for name, entry, size in rows:
            arrow = f" -> {entry.target}" if entry.kind is FileType.LINK else self._mark(entry)
            owner = f"{entry.owner:<{owners}} {entry.group:<{groups}}"
            head = f"{format_mode(entry)} {self._links(entry):>{links}} {owner} {size:>{sizes}}"
            self.context.out(f"{head} {_format_mtime(self.context, entry.mtime)} {name}{arrow}\n")

    def _links(self, entry: FileEntry) -> int:
        return 2 if entry.kind is FileType.DIRECTORY else 1

    def _size(self, entry: FileEntry) -> str:
        if "h" not in self.parsed or entry.size < 1024:
            return str(entry.size)
        size, unit = float(entry.size), 0
        while size >= 1024:
            size, unit = size / 1024, unit + 1
        return f"{size:.1f}{' KMGT'[unit]}" if size < 10 else f"{size:.0f}{' KMGT'[unit]}"

    def _mark(self, entry: FileEntry) -> str:
        if "p" in self.parsed and entry.kind is FileType.DIRECTORY:
            return "/"
        if "F" not in self.parsed:
            return ""
        if entry.kind is FileType.FILE:
            return "*" if entry.mode & 0o111 else ""
        return {FileType.DIRECTORY: "/", FileType.LINK: "@"}.get(entry.kind, "")


@command("stat")
def stat(context: MachineContext, arguments: list[str]) -> int:
    """Print file metadata (``stat [-c FORMAT] FILE...``). The supported formats are %n %s %a %A %U %G %F %Y."""
    parsed = getopt("stat", arguments, "Lc:", ("format=",))
    status = 0
    for operand in parsed.operands:
        entry = context.tree.find(resolve_operand(context, operand), follow="L" in parsed)
        if entry is None:
            context.err(f"stat: cannot stat '{operand}': No such file or directory\n")
            status = 1
            continue
        kind = {FileType.FILE: "regular file", FileType.DIRECTORY: "directory", FileType.LINK: "symbolic link"}.get(
            entry.kind, "device"
        )
        values = {
            "n": operand, "s": str(entry.size), "a": f"{entry.mode:o}", "A": format_mode(entry), "U": entry.owner,
            "G": entry.group, "F": kind, "Y": str(int(entry.mtime)),
        }  # fmt: skip
        form = parsed.get_either("c", "format")
        form = form or "  File: %n\n  Size: %s\t%F\nAccess: (%a/%A)  Uid: %U  Gid: %G"
        context.out(_expand_format(form, values) + "\n")
    return status


def _expand_format(form: str, values: dict[str, str]) -> str:
    pieces = form.split("%")
    return pieces[0] + "".join(values.get(piece[:1], f"%{piece[:1]}") + piece[1:] for piece in pieces[1:])


@command("readlink")
def readlink(context: MachineContext, arguments: list[str]) -> int:
    """Print the targets of symbolic links (``readlink [-f] FILE...``)."""
    parsed = getopt("readlink", arguments, "fe", ("canonicalize",))
    status = 0
    for operand in parsed.operands:
        path = normalize_path(operand, context.cwd)
        entry = context.tree.find(path, follow=False)
        if parsed.has("f", "e", "canonicalize"):
            context.out(context.tree.resolve(path) + "\n")
        elif entry is not None and entry.kind is FileType.LINK:
            context.out(entry.target + "\n")
        else:
            status = 1
    return status


@command("realpath")
def realpath(context: MachineContext, arguments: list[str]) -> int:
    """Print resolved absolute paths (``realpath FILE...``)."""
    for operand in getopt("realpath", arguments, "").operands:
        context.out(context.tree.resolve(normalize_path(operand, context.cwd)) + "\n")
    return 0


@command("basename")
def basename(context: MachineContext, arguments: list[str]) -> int:
    """Print the last component of a path (``basename NAME [SUFFIX]``)."""
    arguments = getopt("basename", arguments, "", permute=False).operands
    if not arguments:
        raise CommandUsageError("basename: missing operand\nTry 'basename --help' for more information.")
    name = arguments[0].rstrip("/").rpartition("/")[2] or "/"
    suffix = arguments[1] if len(arguments) > 1 else ""
    context.out((name.removesuffix(suffix) if name != suffix else name) + "\n")
    return 0


@command("dirname")
def dirname(context: MachineContext, arguments: list[str]) -> int:
    """Print the directory part of each path (``dirname NAME...``)."""
    for name in getopt("dirname", arguments, "").operands:
        head, slash, _ = name.rstrip("/").rpartition("/")
        context.out((head or slash or ("/" if name.startswith("/") else ".")) + "\n")
    return 0


_Test = Callable[[str, FileEntry], bool]


@command("find")
def find(context: MachineContext, arguments: list[str]) -> int:
    """Search directory trees for files.

    Supports -mindepth, -maxdepth, -name, -iname, -path, -type f|d|l, !, -o, -print, -print0, -delete and -exec.
    """
    words = list(arguments)
    start_paths = []
    while words and not words[0].startswith(("-", "(", "!")):
        start_paths.append(words.pop(0))
    search = _Search(context, words)
    for start_path in start_paths or ["."]:
        if context.tree.find(resolve_operand(context, start_path), follow=start_path.endswith("/")):
            search.run(start_path)
        else:
            context.err(f"find: '{start_path}': No such file or directory\n")
            search.status = 1
    for line, paths in search.batches:
        if paths and context.execute([*line, *paths], ""):
            search.status = 1
    return search.status


class _Search:
    """A single run of ``find``. ``branches`` holds the ``-o`` alternatives, each a list of tests and actions."""

    def __init__(self, context: MachineContext, words: list[str]) -> None:
        self.context = context
        self.depths = {"-mindepth": 0, "-maxdepth": 10**6}
        self.status = 0
        self.inside_first = "-delete" in words
        self.branches: list[list[_Test]] = [[]]
        self.batches: list[tuple[list[str], list[str]]] = []
        """The command and the collected paths of each ``-exec ... {} +``."""
        actions: dict[str, _Test] = {
            "-print": self._print,
            "-print0": partial(self._print, end="\0"),
            "-delete": self._delete,
        }
        self.has_action = bool({*actions, "-exec"} & set(words))
        negate = False
        while words:
            word = words.pop(0)
            if word in ("!", "-not"):
                negate = not negate
            elif word in self.depths:
                wrong = f"Expected a positive decimal integer argument to {word}"
                self.depths[word] = parse_integer("find", _pop_value(word, words), wrong)
            elif word in ("-o", "-or"):
                self.branches.append([])
            elif word != "-a":
                step = self._parse_exec(words) if word == "-exec" else actions.get(word) or _parse_test(word, words)
                self.branches[-1].append(_negate(step) if negate else step)
                negate = False

    def _parse_exec(self, words: list[str]) -> _Test:
        """Parse the command after ``-exec``."""
        line: list[str] = []
        while (word := _pop_value("-exec", words)) != ";":
            if word == "+" and line[1:][-1:] == ["{}"]:
                paths: list[str] = []
                self.batches.append((line[:-1], paths))
                return partial(_collect_path, paths)
            line.append(word)
        if not line:
            raise CommandUsageError("find: invalid argument `;' to `-exec'")
        return lambda path, entry: not self.context.execute([part.replace("{}", path) for part in line], "")

    def run(self, place: str) -> None:
        """Traverse a file or directory. With -delete, contents are visited before their directory."""
        tree = self.context.tree
        base = tree.resolve(normalize_path(resolve_operand(self.context, place)), follow=place.endswith("/"))
        paths = tree.list_tree(base)
        if self.inside_first:
            paths.sort(key=lambda path: (*path.rstrip("/").split("/"), chr(sys.maxunicode)))
        for child in paths:
            inside = child[len(base.rstrip("/")) :] if child != base else ""
            shown = (place.rstrip("/") or "/") + inside if place != "/" else child
            if self.depths["-mindepth"] <= inside.count("/") <= self.depths["-maxdepth"]:
                entry = tree.entries[child]
                if any(all(step(shown, entry) for step in steps) for steps in self.branches) and not self.has_action:
                    self._print(shown, entry)

    def _print(self, path: str, entry: FileEntry, end: str = "\n") -> bool:
        self.context.out(path + end)
        return True

    def _delete(self, path: str, entry: FileEntry) -> bool:
        try:
            if path != ".":
                self.context.disk.remove(normalize_path(path, self.context.cwd))
        except OSError as error:
            self.context.err(f"find: cannot delete '{path}': {error.strerror}\n")
            self.status = 1
            return False
        return True


def _collect_path(paths: list[str], path: str, entry: FileEntry) -> bool:
    paths.append(path)
    return True


def _pop_value(word: str, words: list[str]) -> str:
    if not words:
        raise CommandUsageError(f"find: missing argument to `{word}'")
    return words.pop(0)


def _parse_test(word: str, words: list[str]) -> _Test:
    """Parse a test and its argument."""
    if word not in ("-name", "-iname", "-path", "-type"):
        raise Unsupported(f"find '{word}'")
    value = _pop_value(word, words)
    if word == "-type":
        kinds = {"f": FileType.FILE, "d": FileType.DIRECTORY, "l": FileType.LINK, "c": FileType.DEVICE}
        return lambda path, entry: entry.kind is kinds.get(value)
    if word == "-path":
        return lambda path, entry: globbing.is_match(value, path)
    if word == "-name":
        return lambda path, entry: globbing.is_match(value, path.rpartition("/")[2])
    return lambda path, entry: globbing.is_match(value.lower(), path.rpartition("/")[2].lower())


def _negate(test: _Test) -> _Test:
    return lambda path, entry: not test(path, entry)
