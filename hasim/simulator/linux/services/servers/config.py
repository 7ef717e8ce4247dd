"""The base class of server configurations, and the possible outcomes of a connection."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise
from typing import TYPE_CHECKING

from hasim.core.cib import is_number
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.shell.globbing import expand_pathnames, is_pattern

if TYPE_CHECKING:
    from hasim.simulator.linux.machine import Machine
    from hasim.simulator.linux.services.httpd import HttpRequest, HttpResponse

Endpoint = tuple[str, int]
"""A host and a TCP port. A listening socket with an empty host accepts all addresses."""
MAX_INCLUDE_DEPTH = 4
MAX_CONFIG_FILES = 256
"""The maximum number of files read for one configuration, including repeats, because nested includes multiply."""


class ServerError(Exception):
    """Raised when a server cannot start. The message is the error that the server prints."""


@dataclass(frozen=True, slots=True)
class Forward:
    """A proxy's decision to forward a connection to the first backend that accepts it.

    With `rotate`, each connection starts at the next backend. The `backups` are tried last. If no backend accepts,
    `failure` is the response, or None to close the connection. `path` replaces the requested path.
    """

    backends: tuple[Endpoint, ...]
    backups: tuple[Endpoint, ...] = ()
    rotate: bool = True
    failure: HttpResponse | None = None
    path: str = ""


@dataclass(frozen=True)
class ServerConfig:
    """A server's configuration: its listening sockets, its PID file, and the `directory` that it keeps busy."""

    listen: tuple[Endpoint, ...] = ()
    pid_file: str = ""
    directory: str = ""

    @property
    def notice(self) -> str:
        """A notice about unsimulated settings that affect clients, or "" if there are none."""
        return ""

    def route(self, machine: Machine, socket: Endpoint, request: HttpRequest | None) -> HttpResponse | Forward | None:
        """Handle a connection. `request` is None for a non-HTTP connection. Return None for a non-HTTP reply."""
        return None


def format_routing_notice(directives: Iterable[str]) -> str:
    """Return the notice about routing directives that are ignored, or "" if there are none."""
    names = ", ".join(dict.fromkeys(directives))
    return format_notice("ignored-directives", names=names) + "\n" if names else ""


def parse_endpoint(text: str, default_port: int = 0) -> Endpoint | None:
    """Parse ``HOST:PORT``, ``HOST`` or ``PORT``; return None if the port is missing or invalid.

    >>> parse_endpoint("*:80"), parse_endpoint("web1", 80), parse_endpoint("8080"), parse_endpoint("web1")
    (('', 80), ('web1', 80), ('', 8080), None)
    """
    host, colon, port = text.rpartition(":")
    if not colon and not is_number(text):
        host, port = text, str(default_port)
    if not port.isdecimal() or not 0 < int(port[:9]) < 2**16:
        return None
    return "" if host in ("*", "0.0.0.0", "::", "[::]") else host, int(port)


def is_bound_to(bound: Endpoint, socket: Endpoint) -> bool:
    """Return whether a listening socket accepts connections to an address and port."""
    return bound[1] == socket[1] and bound[0] in ("", socket[0])


def list_included_files(files: FileSystem, directory: str, pattern: str) -> list[str]:
    """Return the absolute paths that an include directive names; a plain path need not exist."""
    path = pattern if pattern.startswith("/") else f"{directory}/{pattern}"
    return [name for name in expand_pathnames(files, "/", path) if not is_pattern(name)] if is_pattern(path) else [path]


def find_option(arguments: list[str], option: str, default: str = "") -> str:
    """Return the word that follows the last use of a command-line option."""
    values = (value for name, value in pairwise(arguments) if name == option)
    return [default, *values][-1]
