"""Parser for the Apache configuration, with Apache's error messages, and its access rules.

Using a directive of an unloaded module is a configuration error.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from fnmatch import fnmatchcase

from hasim.core.cib import is_number
from hasim.data import load_toml
from hasim.simulator.linux.filesystem import FileSystem, normalize_path
from hasim.util.caching import cache_by_value

_LOCAL_ONLY = frozenset({"order", "allow", "deny", "require", "satisfy"})
_ORDERS = frozenset({"deny,allow", "allow,deny", "mutual-failure"})
_TRANSPARENT = frozenset({"ifmodule", "ifdefine", "ifversion"})


class ApacheConfigError(Exception):
    """An invalid configuration. The message is Apache's error text without the final newline."""


@dataclass(slots=True)
class ApacheSection:
    """A section such as <Directory> or <Location>: its path, its handler, and its access rules in order."""

    kind: str
    path: str
    handler: str = ""
    order: str = ""
    rules: list[tuple[str, str]] = field(default_factory=list)


@dataclass(slots=True)
class ApacheConfig:
    """The settings that the simulated server uses. Paths are absolute; ``listen`` holds pairs of address and port."""

    server_root: str
    document_root: str
    pid_file: str
    site_root: str = ""
    """The document root of the first virtual host, which answers all requests."""
    error_log: str = "/etc/httpd/logs/error_log"
    server_name: str = ""
    user: str = "apache"
    start_servers: int = 0
    index: tuple[str, ...] = ("index.html",)
    listen: list[tuple[str, int]] = field(default_factory=list)
    modules: set[str] = field(default_factory=set)
    sections: list[ApacheSection] = field(default_factory=list)
    unsimulated: tuple[str, ...] = ()
    """The directives in use that would change the answers of a real server."""

    @property
    def workers(self) -> int:
        """The number of worker processes."""
        return self.start_servers or (5 if "mpm_prefork" in self.modules else 3)

    def resolve_path(self, path: str) -> str:
        """Resolve a path relative to the server root."""
        return normalize_path(path, self.server_root)


@dataclass(slots=True)
class _SourcePosition:
    """A file and line for error messages."""

    path: str
    line: int = 0

    def error(self, text: str) -> ApacheConfigError:
        return ApacheConfigError(f"AH00526: Syntax error on line {self.line} of {self.path}:\n{text}")


def parse(
    files: FileSystem, path: str, extra: Sequence[str], defines: Sequence[str], defaults: ApacheConfig
) -> ApacheConfig:
    """Parse a configuration on top of `defaults`, with extra directives (``-c``) and defines (``-D``).

    Raises ApacheConfigError.
    """
    reader = _ConfigParser(files, frozenset(defines), defaults)
    if not files.is_file(path):
        raise ApacheConfigError(f"httpd: Could not open configuration file {path}: No such file or directory")
    reader.read(path)
    for line in extra:
        reader.directive(line, _SourcePosition("command line", 1), [])
    if not reader.configuration.listen:
        raise ApacheConfigError("no listening sockets available, shutting down\nAH00015: Unable to open logs")
    return reader.configuration


class _ConfigParser:
    def __init__(self, files: FileSystem, defines: frozenset[str], defaults: ApacheConfig) -> None:
        self.files = files
        self.defines = defines
        self.configuration = defaults
        self.directives = set(load_toml("apache")["core"])
        """The known directives in lowercase, extended by each loaded module."""
        self.listeners: set[str] = set()
        self.depth = 0

    def read(self, path: str) -> None:
        """Parse one file, which must close all sections that it opens."""
        self.depth += 1
        if self.depth > 20:
            raise ApacheConfigError(f"AH00526: Syntax error: Include nests too deeply at {path}")
        stack: list[tuple[str, ApacheSection | None, bool]] = []
        position = _SourcePosition(path)
        for position.line, line in _iter_lines(self.files.read(path)):
            if line.startswith("</"):
                self._close(line, stack, position)
            elif line.startswith("<"):
                self._open(line, stack, position)
            elif all(active for _, _, active in stack):
                self.directive(line, position, [section for _, section, _ in stack if section])
        if stack:
            raise position.error(f"<{stack[-1][0]}> was not closed.")
        self.depth -= 1

    def _close(self, line: str, stack: list[tuple[str, ApacheSection | None, bool]], position: _SourcePosition) -> None:
        name = line[2:].rstrip("> \t")
        if not stack:
            raise position.error(f"</{name}> without matching <{name}> section")
        if stack[-1][0].lower() != name.lower():
            raise position.error(f"Expected </{stack[-1][0]}> but saw </{name}>")
        stack.pop()

    def _open(self, line: str, stack: list[tuple[str, ApacheSection | None, bool]], position: _SourcePosition) -> None:
        name, *arguments = _split_words(line[1:].removesuffix(">"))
        kind = name.lower()
        if kind not in load_toml("apache")["sections"]:
            raise position.error(
                f"Invalid command '<{name}', perhaps misspelled or defined by a module not included in the server"
                " configuration"
            )
        if not line.endswith(">"):
            raise position.error(f"<{name}> directive missing closing '>'")
        if kind in _TRANSPARENT:
            stack.append((name, None, self._condition(kind, arguments)))
            return
        section = ApacheSection(kind, arguments[0] if arguments else "")
        if all(active for _, _, active in stack):
            self.configuration.sections.append(section)
        stack.append((name, section, True))

    def _condition(self, kind: str, arguments: list[str]) -> bool:
        if kind == "ifversion" or not arguments:
            return True
        negated, name = arguments[0].startswith("!"), arguments[0].lstrip("!")
        module = name.removesuffix("_module").removeprefix("mod_").removesuffix(".c")
        is_true = module in self.configuration.modules if kind == "ifmodule" else name in self.defines
        return is_true != negated

    def directive(self, line: str, position: _SourcePosition, sections: list[ApacheSection]) -> None:
        """Parse a directive. `sections` lists the enclosing sections, outermost first."""
        name, *arguments = _split_words(line)
        key = name.lower()
        self._check(name, key, arguments, position, sections)
        if key in load_toml("apache")["unsimulated"] and name not in self.configuration.unsimulated:
            self.configuration.unsimulated += (name,)
        if key in ("include", "includeoptional"):
            for path in self._included(arguments[0], position, key == "includeoptional"):
                self.read(path)
        elif key == "documentroot" and sections and sections[-1].kind == "virtualhost":
            self.configuration.site_root = self.configuration.site_root or self.configuration.resolve_path(arguments[0])
        elif sections:
            _apply_to_section(sections[-1], key, arguments)
        else:
            self._apply(key, arguments, position)

    def _check(
        self, name: str, key: str, arguments: list[str], position: _SourcePosition, sections: list[ApacheSection]
    ) -> None:
        if key not in self.directives:
            raise position.error(
                f"Invalid command '{name}', perhaps misspelled or defined by a module not included in the server"
                " configuration"
            )
        if not arguments:
            raise position.error(f"{name} requires at least one argument")
        if key in _LOCAL_ONLY and not sections:
            raise position.error(f"{key} not allowed here")
        if key == "order" and (len(arguments) != 1 or arguments[0].lower() not in _ORDERS):
            choices = "'allow,deny', 'deny,allow', or 'mutual-failure'"
            raise position.error(f"order takes one argument, {choices}")
        if key in ("allow", "deny") and arguments[0].lower() != "from":
            raise position.error("allow and deny must be followed by 'from'")

    def _included(self, pattern: str, position: _SourcePosition, optional: bool) -> list[str]:
        path = self.configuration.resolve_path(pattern)
        folder, _, last = path.rpartition("/")
        if "*" in last or "?" in last:
            names = self.files.listdir(folder) if self.files.is_dir(folder) else []
            return [
                f"{folder}/{name}"
                for name in names
                if fnmatchcase(name, last) and self.files.is_file(f"{folder}/{name}")
            ]
        if self.files.is_file(path):
            return [path]
        if optional:
            return []
        raise position.error(f"Could not open configuration file {path}: No such file or directory")

    def _apply(self, key: str, arguments: list[str], position: _SourcePosition) -> None:
        configuration, first = self.configuration, arguments[0]
        if key == "serverroot":
            configuration.server_root = first
        elif key == "documentroot":
            configuration.document_root = root = configuration.resolve_path(first)
            if not self.files.is_dir(root):  # In a virtual host, this is only a warning.
                raise position.error(f"DocumentRoot '{root}' is not a directory, or is not readable")
        elif key == "pidfile":
            configuration.pid_file = configuration.resolve_path(first)
        elif key == "errorlog":
            configuration.error_log = configuration.resolve_path(first)
        elif key == "loadmodule":
            module = first.removesuffix("_module")
            configuration.modules.add(module)
            self.directives.update(load_toml("apache")["modules"].get(module, ()))
        elif key == "listen":
            if first in self.listeners:
                raise position.error("Cannot define multiple Listeners on the same IP:port")
            self.listeners.add(first)
            configuration.listen.append(_parse_listen(first, position))
        elif key == "servername":
            configuration.server_name = first
        elif key == "user":
            configuration.user = first
        elif key == "startservers" and is_number(first):
            configuration.start_servers = int(first)
        elif key == "directoryindex":
            configuration.index = tuple(arguments)


def _parse_listen(text: str, position: _SourcePosition) -> tuple[str, int]:
    address, _, port = text.rpartition(":")
    if not is_number(port) or not 1 <= int(port) <= 65535:
        raise position.error("Port must be specified")
    return ("" if address in ("*", "0.0.0.0") else address), int(port)


def _apply_to_section(section: ApacheSection, key: str, arguments: list[str]) -> None:
    if key == "sethandler":
        section.handler = arguments[0]
    elif key == "order":
        section.order = arguments[0].lower()
    elif key in ("allow", "deny"):
        section.rules += [(key, source) for source in arguments[1:]]
    elif key == "require":
        section.rules.append((key, " ".join(arguments).lower()))


def _iter_lines(text: str) -> Iterator[tuple[int, str]]:
    """Yield numbered logical lines, skipping comments and joining continuations."""
    pending = ""
    for number, line in enumerate(text.splitlines(), 1):
        pending += line.strip()
        if pending.endswith("\\"):
            pending = pending[:-1]
            continue
        if pending and not pending.startswith("#"):
            yield number, pending
        pending = ""


@cache_by_value(1000)
def _split_words(line: str) -> tuple[str, ...]:
    """Split a directive into words, honoring quotes."""
    matches = re.findall(r"\"((?:[^\"\\]|\\.)*)\"|'((?:[^'\\]|\\.)*)'|(\S+)", line)
    return tuple((double or single).replace('\\"', '"') or bare for double, single, bare in matches)


def find_denying_module(sections: Sequence[ApacheSection], source: str) -> str:
    """Return the name of the first module that denies access to a client address, or "" if access is granted."""
    if not all(_passes_access_compat(section, source) for section in sections if section.order):
        return "access_compat"
    is_granted = True
    for section in sections:
        requires = [value for kind, value in section.rules if kind == "require"]
        if requires:
            is_granted = any(_meets_requirement(value, source) for value in requires)
    return "" if is_granted else "authz_core"


def _meets_requirement(value: str, source: str) -> bool:
    kind, _, rest = value.partition(" ")
    if kind == "not":
        return not _meets_requirement(rest, source)
    if kind == "all":
        return rest == "granted"
    if kind == "local":
        return source.startswith("127.")
    return kind in ("ip", "host") and any(_matches_source(pattern, source) for pattern in rest.split())


def _passes_access_compat(section: ApacheSection, source: str) -> bool:
    """Evaluate the Order, Allow and Deny directives of mod_access_compat."""
    permits = any(kind == "allow" and _matches_source(value, source) for kind, value in section.rules)
    forbids = any(kind == "deny" and _matches_source(value, source) for kind, value in section.rules)
    return permits or not forbids if section.order == "deny,allow" else permits and not forbids


def _matches_source(value: str, source: str) -> bool:
    if value.lower() == "all" or value == source:
        return True
    network, _, mask = value.partition("/")
    if is_number(mask) and int(mask) <= 32:
        return _address_to_int(network) >> (32 - int(mask)) == _address_to_int(source) >> (32 - int(mask))
    return source.startswith(value.rstrip(".") + ".") or (value == "localhost" and source.startswith("127."))


def _address_to_int(address: str) -> int:
    parts = [int(part) for part in address.split(".") if is_number(part)]
    return sum(part << shift for part, shift in zip(parts, (24, 16, 8, 0), strict=False))
