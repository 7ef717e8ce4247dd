"""The HAProxy configuration: frontends, backends and the statistics page.

Keywords that are not read here are accepted without a check. Of the ACLs, only ``path_beg``, ``path_end`` and
``hdr(host)`` can match.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.services.httpd import HttpRequest, HttpResponse
from hasim.simulator.linux.services.servers.config import (
    Endpoint,
    Forward,
    ServerConfig,
    ServerError,
    find_option,
    format_routing_notice,
    is_bound_to,
    parse_endpoint,
)

CONFIG = "/etc/haproxy/haproxy.cfg"
_SECTIONS = ("global", "defaults", "frontend", "backend", "listen", "peers", "resolvers", "userlist", "cache")
_CRITERIA = ("path_beg", "path_end", "hdr(host)")
_IGNORED_ROUTING = re.compile(
    r"(?:http|tcp)-request (?:\w+ )?(?:deny|redirect|reject|return|set-path|set-uri|replace-path|auth)"
    r"|redirect|reqrep|use-server|stick (?:on|match)|use_backend .*(?:[{!%]|\|\|| or ).*"
)
_UNAVAILABLE = HttpResponse(
    503, "<html><body><h1>503 Service Unavailable</h1>\n</body></html>\n", "Service Unavailable", "text/html", server=""
)


@dataclass(frozen=True, slots=True)
class HaproxySection:
    """A configuration section. Its tokenized lines start with the lines of the preceding ``defaults`` section."""

    kind: str
    name: str
    lines: tuple[tuple[str, ...], ...]

    def find_all(self, *keywords: str) -> list[tuple[str, ...]]:
        """Return the remaining words of each line that starts with the keywords."""
        return [line[len(keywords) :] for line in self.lines if line[: len(keywords)] == keywords]

    def get(self, *keywords: str) -> str:
        """Return the first argument on the last line that starts with the keywords, or ""."""
        return ["", *(words[0] for words in self.find_all(*keywords) if words)][-1]

    def iter_sockets(self) -> Iterator[Endpoint]:
        """Yield the TCP sockets of a frontend. Raises ServerError."""
        for words in self.find_all("bind"):
            if not words or words[0].startswith(("/", "unix@")):
                continue
            for address in words[0].split(","):
                if (socket := parse_endpoint(address)) is None:
                    raise ServerError(f"[ALERT] : {self.kind} '{self.name}': 'bind' : missing port number: '{address}'")
                yield socket


@dataclass(frozen=True)
class HaproxyConfig(ServerConfig):
    """A parsed haproxy.cfg."""

    sections: tuple[HaproxySection, ...] = ()

    @property
    def notice(self) -> str:
        """A line that names the ACLs and routing rules that are ignored, if any."""
        lines = [line for section in self.sections for line in section.lines]
        acls = [" ".join(line[:3]) for line in lines if line[0] == "acl" and "".join(line[2:3]) not in _CRITERIA]
        rules = [match[0] for line in lines if (match := _IGNORED_ROUTING.match(" ".join(line)))]
        return format_routing_notice([*acls, *rules])

    def find_backend(self, name: str) -> HaproxySection | None:
        """Return the backend or listen section with this name."""
        return next((item for item in self.sections if item.name == name and item.kind != "frontend"), None)

    def route(self, machine: Machine, socket: Endpoint, request: HttpRequest | None) -> HttpResponse | Forward | None:
        """Forward the connection to the backend of the socket's frontend, or serve the statistics page."""
        frontend = next(
            section for section in self.sections if any(is_bound_to(bound, socket) for bound in section.iter_sockets())
        )
        is_http = frontend.get("mode") == "http"
        if is_http and request is None:
            return None
        rules = (words for words in frontend.find_all("use_backend") if _is_match(frontend, words[1:], request))
        backend = self.find_backend(next(rules, [frontend.get("default_backend")])[0]) or frontend
        for section in (frontend, backend):
            uri = section.get("stats", "uri") or ("/haproxy?stats" if section.find_all("stats", "enable") else "")
            if is_http and request is not None and uri and request.path.startswith(uri):
                body = f"<html><body>HAProxy on {machine.name}: statistics are not simulated by hasim</body></html>\n"
                return HttpResponse(200, body, "OK", "text/html", server="")
        return _build_forward(backend, socket[1], is_http=is_http)


def _build_forward(backend: HaproxySection, default_port: int, *, is_http: bool) -> Forward:
    lines = (words for words in backend.find_all("server") if len(words) > 1 and "disabled" not in words)
    servers = [(parse_endpoint(words[1], default_port), "backup" in words[2:]) for words in lines]
    return Forward(
        tuple(server for server, is_backup in servers if server and not is_backup),
        tuple(server for server, is_backup in servers if server and is_backup),
        rotate=backend.get("balance") in ("", "roundrobin", "static-rr", "leastconn"),
        failure=_UNAVAILABLE if is_http else None,
    )


def _is_match(frontend: HaproxySection, condition: tuple[str, ...], request: HttpRequest | None) -> bool:
    """Evaluate ``if ACL...`` or ``unless ACL...``."""
    path, host, _ = request or HttpRequest()
    tests: dict[str, Callable[[str], bool]] = dict(
        zip(_CRITERIA, (path.startswith, path.endswith, host.__eq__), strict=True)
    )

    def is_true(name: str) -> bool:
        rules = (words for words in frontend.find_all("acl", name) if words and words[0] in tests)
        return any(tests[words[0]](value) for words in rules for value in words[1:] if value != "-i")

    return not condition or all(map(is_true, condition[1:])) == (condition[0] == "if")


def read_config(machine: Machine, arguments: list[str]) -> HaproxyConfig:
    """Parse the file that ``haproxy ARGUMENTS`` uses. Raises ServerError."""
    path = find_option(arguments, "-f", CONFIG)
    if not machine.files.is_file(path):
        raise ServerError(f"[ALERT] : Cannot open configuration file/directory {path} : No such file or directory")
    sections = _parse_sections(path, machine.files.read(path))
    proxies = tuple(section for section in sections if section.kind in ("frontend", "backend", "listen"))
    pid_file = next((section.get("pidfile") for section in sections if section.kind == "global"), "")
    sockets = tuple(dict.fromkeys(socket for section in proxies for socket in section.iter_sockets()))
    config = HaproxyConfig(sockets, find_option(arguments, "-p", pid_file), sections=proxies)
    for section in proxies:
        for keyword in ("default_backend", "use_backend"):
            for name, *_ in (words or ("",) for words in section.find_all(keyword)):
                if "%" not in name and config.find_backend(name) is None:
                    raise ServerError(f"[ALERT] : Proxy '{section.name}': unable to find required {keyword}: '{name}'.")
    return config


def _parse_sections(path: str, text: str) -> list[HaproxySection]:
    parsed: list[tuple[list[str], list[tuple[str, ...]]]] = []
    for number, line in enumerate(text.splitlines(), 1):
        words = line.partition("#")[0].split()
        if words and words[0] in _SECTIONS:
            defaults = [[], *(lines for header, lines in parsed if header[0] == "defaults")][-1]
            # Before HAProxy 1.6, the address could follow the name of the section.
            binds = [("bind", word) for word in words[2:3] if ":" in word]
            parsed.append(([*words, ""], [*(defaults if words[0] != "defaults" else ()), *binds]))
        elif words and not parsed:
            raise ServerError(f"[ALERT] : parsing [{path}:{number}]: unknown keyword '{words[0]}' out of section.")
        elif words:
            parsed[-1][1].append(tuple(words))
    return [HaproxySection(header[0], header[1], tuple(lines)) for header, lines in parsed]
