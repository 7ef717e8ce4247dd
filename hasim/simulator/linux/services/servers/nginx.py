"""The nginx configuration: its block structure, virtual servers, static files and reverse proxies.

Directives that are not read here are accepted without a check. Regular expression locations are ignored.
"""

import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from hasim.i18n.notices import format_notice
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services.httpd import HttpRequest, HttpResponse
from hasim.simulator.linux.services.servers.config import (
    MAX_CONFIG_FILES,
    MAX_INCLUDE_DEPTH,
    Endpoint,
    Forward,
    ServerConfig,
    ServerError,
    find_option,
    format_routing_notice,
    is_bound_to,
    list_included_files,
    parse_endpoint,
)

CONFIG = "/etc/nginx/nginx.conf"
PID_FILE = "/run/nginx.pid"
_TOKEN = re.compile(r"""#.*|"[^"]*"|'[^']*'|[{};]|(?:\$\{\w+\}|[^\s{};])+""")
_SINGLE_VALUED = ("root", "pid", "proxy_pass", "include")
_MAX_NESTING = 20
_IGNORED_ROUTING = ("alias", "auth_basic", "deny", "fastcgi_pass", "grpc_pass", "if", "rewrite", "uwsgi_pass")
_REASONS = {
    200: "OK",
    301: "Moved Permanently",
    302: "Moved Temporarily",
    403: "Forbidden",
    404: "Not Found",
    502: "Bad Gateway",
}


@dataclass(frozen=True, slots=True)
class NginxDirective:
    """A directive with its arguments, its file and line, and the directives in its block."""

    name: str
    values: tuple[str, ...] = ()
    place: str = ""
    block: tuple[NginxDirective, ...] = ()

    def find_all(self, name: str) -> list[NginxDirective]:
        """Return the directives of this name in the block."""
        return [directive for directive in self.block if directive.name == name]


@dataclass(frozen=True)
class NginxConfig(ServerConfig):
    """A parsed nginx.conf."""

    main: NginxDirective = NginxDirective("")

    @property
    def notice(self) -> str:
        """A line that names the routing directives that are ignored, if any."""
        return format_routing_notice(_iter_ignored(self.main))

    def route(self, machine: Machine, socket: Endpoint, request: HttpRequest | None) -> HttpResponse | Forward | None:
        """Answer from the virtual server for the socket and the Host header."""
        candidates = [
            (section, server, listen)
            for section, server, listen, bound in _iter_sockets(self.main)
            if is_bound_to(bound, socket)
        ]
        host = request.host if request is not None else ""
        section, server, _ = max(
            candidates,
            key=lambda item: (host in _inherit([item[1]], "server_name"), "default_server" in item[2].values),
        )
        if section.name == "stream":
            return _build_forward(section, "".join(_inherit([server], "proxy_pass")))
        if request is None:
            return None
        path = request.path.partition("?")[0]
        location = _find_location(server, path)
        scopes = [location, server, section]
        if values := _inherit([server, location], "return"):
            status = int(values[0][:3]) if values[0].isdecimal() else 302
            return _respond(status, " ".join(values[1:]).replace("\\n", "\n") if status == 200 else None)
        if location.find_all("stub_status"):
            counts = "server accepts handled requests\n 1 1 1 \nReading: 0 Writing: 1 Waiting: 0 \n"
            return _respond(200, f"Active connections: 1 \n{counts}")
        if values := _inherit([location], "proxy_pass"):
            target, slash, prefix = values[0].rpartition("://")[2].partition("/")
            rewritten = f"/{prefix}{path.removeprefix(location.values[-1])}" if slash else ""
            return replace(_build_forward(section, target), failure=_respond(502), path=rewritten)
        return _serve_file(machine.files, scopes, path)


def _iter_ignored(parent: NginxDirective) -> Iterator[str]:
    for directive in parent.block:
        name, first = directive.name, "".join(directive.values[:1])
        if name == "location" and (first.startswith("~") or parent.name == "location"):
            yield " ".join([name, *directive.values])
        elif name in _IGNORED_ROUTING or (name == "try_files" and not "".join(directive.values).endswith("=404")):
            yield name
        else:
            yield from _iter_ignored(directive)


def _inherit(scopes: list[NginxDirective], name: str) -> tuple[str, ...]:
    """Return the arguments of a directive in the first scope that has it."""
    return next((directive.values for scope in scopes for directive in scope.find_all(name)), ())


def _find_location(server: NginxDirective, path: str) -> NginxDirective:
    """Return the exact matching location, or else the longest prefix match. Fall back to an empty location."""
    matches = [
        location
        for location in server.find_all("location")
        if location.values == ("=", path)
        or (location.values and location.values[:-1] in ((), ("^~",)) and path.startswith(location.values[-1]))
    ]
    return max(matches, key=lambda item: (item.values[0] == "=", len(item.values[-1])), default=NginxDirective(""))


def _build_forward(section: NginxDirective, target: str) -> Forward:
    upstream = next((group for group in section.find_all("upstream") if group.values == (target,)), None)
    servers = [server.values for server in upstream.find_all("server")] if upstream else [(target,)]
    backends = [(parse_endpoint(values[0], 80), values) for values in servers if values and "down" not in values]
    return Forward(
        tuple(backend for backend, values in backends if backend and "backup" not in values),
        tuple(backend for backend, values in backends if backend and "backup" in values),
        rotate=upstream is not None and not upstream.find_all("ip_hash"),
    )


def _serve_file(files: FileSystem, scopes: list[NginxDirective], path: str) -> HttpResponse:
    file = (_inherit(scopes, "root") or ("/usr/share/nginx/html",))[0] + posixpath.normpath(path)
    is_directory = files.is_dir(file)
    names = [f"{file}/{name}" for name in _inherit(scopes, "index") or ("index.html",)] if is_directory else [file]
    found = next(filter(files.is_file, names), None)
    return _respond(200, files.read(found)) if found else _respond(403 if is_directory else 404)


def _respond(status: int, body: str | None = None) -> HttpResponse:
    reason = _REASONS.get(status, "")
    page = f"<html>\n<head><title>{status} {reason}</title></head>\n<body><h1>{status} {reason}</h1></body>\n</html>\n"
    return HttpResponse(status, page if body is None else body, reason, "text/html", server="nginx")


def read_config(machine: Machine, arguments: list[str]) -> NginxConfig:
    """Parse the file that ``nginx ARGUMENTS`` uses. Raises ServerError."""
    main = NginxDirective("", block=_parse_file(machine.files, find_option(arguments, "-c", CONFIG), 0, []))
    if not main.find_all("events"):
        raise ServerError('nginx: [emerg] no "events" section in configuration')
    for directive in (*main.find_all("server"), *main.find_all("upstream"), *main.find_all("location")):
        raise _make_error(f'"{directive.name}" directive is not allowed here', directive.place)
    sockets, defaults = [], set()
    for _, _, listen, bound in _iter_sockets(main):
        sockets.append(bound)
        if "default_server" in listen.values:
            if bound in defaults:
                raise _make_error(f"a duplicate default server for {bound[0] or '0.0.0.0'}:{bound[1]}", listen.place)
            defaults.add(bound)
    listen_on = tuple(dict.fromkeys(bound for bound in sockets if not bound[0] or ("", bound[1]) not in sockets))
    return NginxConfig(listen_on, (_inherit([main], "pid") or (PID_FILE,))[0], main=main)


def _iter_sockets(main: NginxDirective) -> Iterator[tuple[NginxDirective, NginxDirective, NginxDirective, Endpoint]]:
    """Yield the section, virtual server, listen directive and socket of each IPv4 listener."""
    for section in (*main.find_all("http"), *main.find_all("stream")):
        for server in section.find_all("server"):
            for listen in server.find_all("listen") or [NginxDirective("listen", ("80",))]:
                address, *flags = listen.values or ("",)
                bound = parse_endpoint(address, 80)
                if address.startswith("unix:") or (address.startswith("[") and "ipv6only=off" not in flags):
                    continue
                if bound is None:
                    raise _make_error(f'invalid port in "{address}" of the "listen" directive', listen.place)
                if "server_name" in flags:
                    raise _make_error('invalid parameter "server_name"', listen.place)
                yield section, server, listen, bound


def _make_error(text: str, place: str) -> ServerError:
    return ServerError(f"nginx: [emerg] {text} in {place}")


def _parse_file(files: FileSystem, path: str, depth: int, opened: list[str]) -> tuple[NginxDirective, ...]:
    if len(opened) >= MAX_CONFIG_FILES:
        raise ServerError(format_notice("nginx-includes", limit=MAX_CONFIG_FILES))
    opened.append(path)
    if not files.is_file(path) or depth > MAX_INCLUDE_DEPTH:
        raise ServerError(f'nginx: [emerg] open() "{path}" failed (2: No such file or directory)')
    lines = files.read(path).splitlines()
    blocks: list[tuple[NginxDirective, list[NginxDirective]]] = [(NginxDirective(""), [])]
    words: list[str] = []
    for token, place in _iter_tokens(path, lines):
        if token not in ("{", "}", ";"):
            words.append(token.strip("\"'"))
        elif token == "}" and not words and len(blocks) > 1:
            opening, block = blocks.pop()
            blocks[-1][1].append(replace(opening, block=tuple(block)))
        elif token == "}" or not words or len(blocks) > _MAX_NESTING:
            raise _make_error(f'unexpected "{token}"', place)
        else:
            directive, words = NginxDirective(words[0], tuple(words[1:]), place), []
            if directive.name in _SINGLE_VALUED and len(directive.values) != 1:
                raise _make_error(f'invalid number of arguments in "{directive.name}" directive', place)
            if token == "{":
                blocks.append((directive, []))
            elif directive.name == "include":
                for included in list_included_files(files, posixpath.dirname(CONFIG), directive.values[0]):
                    blocks[-1][1].extend(_parse_file(files, included, depth + 1, opened))
            else:
                blocks[-1][1].append(directive)
    if words or len(blocks) > 1:
        expected = '";" or "}"' if words else '"}"'
        raise _make_error(f"unexpected end of file, expecting {expected}", f"{path}:{len(lines) + 1}")
    return tuple(blocks[0][1])


def _iter_tokens(path: str, lines: list[str]) -> Iterator[tuple[str, str]]:
    """Yield each token other than a comment, with its place as ``PATH:LINE``."""
    for number, line in enumerate(lines, 1):
        for token in _TOKEN.findall(line):
            if not token.startswith("#"):
                yield token, f"{path}:{number}"
