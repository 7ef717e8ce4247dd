"""A parser for drbd.conf(5) in the syntax of DRBD 8.4 and 9."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from hasim.core.cib import is_number
from hasim.simulator.linux.filesystem import FileSystem, get_parent, normalize_path
from hasim.simulator.linux.machine import Machine
from hasim.util.caching import cache_by_value

MAIN_FILE = "/etc/drbd.conf"
DEFAULT_INCLUDES = 'include "drbd.d/global_common.conf";\ninclude "drbd.d/*.res";\n'
_TOKEN = re.compile(r'#.*|"(?:[^"\\]|\\.)*"|[{};]|[^\s{};#"]+|"')
_MAX_DEPTH = 8
_DEFAULT_PORT = 7788


class DrbdConfigError(ValueError):
    """A syntax error in a configuration file."""


@dataclass(frozen=True, slots=True)
class Statement:
    """A configuration statement: a setting, or a section if `body` is not None."""

    words: tuple[str, ...]
    body: tuple[Statement, ...] | None = None

    def format(self, indent: str = "") -> str:
        """Return the statement in configuration syntax."""
        head = indent + " ".join(word if re.fullmatch(r"[\w/.:-]+", word) else f'"{word}"' for word in self.words)
        if self.body is None:
            return f"{head};\n"
        return f"{head} {{\n{''.join(child.format(indent + '    ') for child in self.body)}{indent}}}\n"


@dataclass(frozen=True, slots=True)
class DrbdVolume:
    """A replicated device and the local disk that backs it."""

    number: str
    device: str
    disk: str


@dataclass(frozen=True, slots=True)
class DrbdResource:
    """A resource as one host sees it.

    `options` has the settings of all option sections, including those of ``global`` and ``common``. A flag
    without a value is stored as "yes".
    """

    name: str
    volumes: tuple[DrbdVolume, ...]
    peers: tuple[str, ...]
    port: int
    options: Mapping[str, str]
    section: Statement

    def get_link(self, volume: DrbdVolume) -> str:
        """Return the link that udev creates for a volume. The link of an implicit volume may omit the volume number."""
        body = self.section.body or ()
        is_numbered = "udev-always-use-vnr" in self.options or _select([*body, *_merge_bodies(body)], "volume")
        return f"/dev/drbd/by-res/{self.name}" + (f"/{volume.number}" if is_numbered else "")

    @property
    def allows_two_primaries(self) -> bool:
        """Whether ``allow-two-primaries`` is set."""
        return self.options.get("allow-two-primaries") == "yes"


@cache_by_value(64)
def parse_config(text: str, path: str) -> tuple[Statement, ...]:
    r"""Parse the text of one configuration file.

    Raises
    ------
    DrbdConfigError
        If a semicolon, brace or quotation mark is missing.

    Examples
    --------
    >>> parse_config('resource "r0" { protocol C; }', "r0.res")[0].format()
    'resource r0 {\n    protocol C;\n}\n'
    """
    sections: list[tuple[tuple[str, ...], list[Statement]]] = [((), [])]
    words: list[str] = []
    for match in _TOKEN.finditer(text):
        token = match[0]
        if token == "{" and words and len(sections) < _MAX_DEPTH:
            sections.append((tuple(words), []))
            words = []
        elif token == "}" and not words and len(sections) > 1:
            head, body = sections.pop()
            sections[-1][1].append(Statement(head, tuple(body)))
        elif token == ";":
            sections[-1][1].extend([Statement(tuple(words))] if words else [])
            words = []
        elif token in '{}"':
            line = text.count("\n", 0, match.start()) + 1
            expected = ";" if words else "a keyword"
            raise DrbdConfigError(f"{path}:{line}: Parse error: '{expected}' expected,\n\tbut got '{token}'")
        elif not token.startswith("#"):
            words.append(token.strip('"'))
    if words or len(sections) > 1:
        line = text.count("\n") + 1
        raise DrbdConfigError(f"{path}:{line}: Parse error: '{';' if words else '}'}' expected,\n\tbut got ''")
    return tuple(sections[0][1])


def _expand_includes(files: FileSystem, path: str, text: str, seen: set[str]) -> Iterator[Statement]:
    """Yield the statements of a file and of its included files. Each file is read once."""
    seen.add(path)
    for statement in parse_config(text, path):
        if statement.words[0] != "include":
            yield statement
            continue
        folder, _, pattern = normalize_path(statement.words[-1], get_parent(path)).rpartition("/")
        names = [pattern] if "*" not in pattern or not files.is_dir(folder or "/") else files.listdir(folder or "/")
        for included in (f"{folder}/{name}" for name in names if fnmatchcase(name, pattern)):
            if files.is_file(included) and included not in seen:
                yield from _expand_includes(files, included, files.read(included), seen)


def _select(statements: Sequence[Statement], keyword: str) -> list[Statement]:
    return [item for item in statements if item.words[0] == keyword and item.body is not None]


def _merge_bodies(sections: Sequence[Statement]) -> list[Statement]:
    return [child for section in sections for child in section.body or ()]


def _iter_settings(statements: Sequence[Statement]) -> Iterator[tuple[str, ...]]:
    for statement in statements:
        yield from [statement.words] if statement.body is None else _iter_settings(statement.body)


def _build_volume(number: str, statements: Sequence[Statement]) -> DrbdVolume:
    settings = {item.words[0]: item.words[1:] for item in statements if item.body is None and item.words[1:]}
    device = settings.get("device", ("/dev/drbd0",))
    path = device[0] if device[0].startswith("/") else f"/dev/drbd{device[-1]}"
    return DrbdVolume(number, path, settings.get("disk", ("",))[0])


def _build_resource(section: Statement, common: Sequence[Statement], machine: Machine) -> DrbdResource | None:
    """Return a resource section as the machine sees it, or None if it has ``on`` sections only for other hosts."""

    static = machine.files.read("/etc/hostname").strip() if machine.files.is_file("/etc/hostname") else ""
    names = {name.partition(".")[0] for name in (machine.name, static)}

    def is_local(*hosts: str) -> bool:
        return any(host.partition(".")[0] in names for host in hosts)

    body = section.body or ()
    hosts = _select(body, "on")
    own = _merge_bodies([host for host in hosts if is_local(*host.words[1:])])
    if hosts and not own:
        return None
    statements = [*(item for item in body if item not in hosts), *own]
    volumes = tuple(_iter_volumes(statements))
    settings = list(_iter_settings([*common, *statements]))
    addresses = [words for words in settings if words[0] == "address" or (words[0] == "host" and is_local(*words[1:2]))]
    return DrbdResource(
        section.words[-1],
        volumes,
        tuple(name for host in hosts for name in host.words[1:] if not is_local(name)),
        _find_port(addresses),
        {words[0]: " ".join(words[1:]) or "yes" for words in settings},
        section,
    )


def _iter_volumes(statements: Sequence[Statement]) -> Iterator[DrbdVolume]:
    """Yield the declared volumes of a resource, or else its implicit volume 0."""
    declared = _select(statements, "volume")
    for number in sorted({item.words[-1] for item in declared}) or ["0"]:
        own = _merge_bodies([item for item in declared if item.words[-1] == number])
        yield _build_volume(number, [*statements, *own])


def _find_port(addresses: Sequence[Sequence[str]]) -> int:
    ports = [port for words in addresses if is_number(port := words[-1].rpartition(":")[2])]
    return int(ports[-1]) if ports else _DEFAULT_PORT


def read_resources(machine: Machine) -> dict[str, DrbdResource]:
    """Read the resources that are configured for a machine, by name. Raises DrbdConfigError."""
    files = machine.files
    text = files.read(MAIN_FILE) if files.is_file(MAIN_FILE) else DEFAULT_INCLUDES
    statements = list(_expand_includes(files, MAIN_FILE, text, set()))
    common = _merge_bodies([*_select(statements, "global"), *_select(statements, "common")])
    resources = (_build_resource(section, common, machine) for section in _select(statements, "resource"))
    return {resource.name: resource for resource in resources if resource}
