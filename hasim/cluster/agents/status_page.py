"""HTTP requests that web server agents use to check a status page."""

from __future__ import annotations

from functools import lru_cache

from hasim.cib import is_number
from hasim.cluster.observation import Observation
from hasim.cluster.world import Simulation
from hasim.linux.network.reachability import ConnectFailure, http_get, resolve
from hasim.linux.services.httpd import HttpResponse
from hasim.util.posix_regex import PosixRegex, compile_pattern
from hasim.util.posix_regex_parser import EGREP, PatternError


def fetch_page(sim: Simulation, node: str, url: str) -> HttpResponse | None:
    """Return the response for a URL, or None if the connection fails. An unknown host name means the local host."""
    answer = http_get(sim, node, *_split_url(sim, node, url))
    return None if isinstance(answer, ConnectFailure) else answer


def _split_url(sim: Simulation, node: str, url: str) -> tuple[str, int, str]:
    authority, _, path = (url.partition("://")[2] or url).partition("/")
    host, _, port = authority.partition(":")
    return resolve(sim, node, host) or "127.0.0.1", int(port[:9]) if is_number(port) else 80, f"/{path}"


def observe_failure(sim: Simulation, node: str, url: str, response: HttpResponse | None) -> Observation | None:
    """Classify the response to a request that has just failed the agent's test."""
    address = _split_url(sim, node, url)[0]
    if not address.startswith("127.") and address not in sim.machines[node].addresses:
        return Observation("status.foreign", url)
    if response is None:
        return Observation("status.refused", url)
    if response.lacks_index:
        return Observation("status.no-index", url)
    return Observation(f"status.{response.status}", url) if response.status in (200, 403, 404) else None


def has_match(response: HttpResponse | None, pattern: str) -> bool:
    """Return whether a page was served and matches an extended regular expression, as with ``grep -Ei``."""
    if response is None or response.status != 200:
        return False
    try:
        regex = _compile(pattern)
    except PatternError:
        return False
    return any(map(regex.is_found_in, reversed(response.body.splitlines())))


@lru_cache(maxsize=16)
def _compile(pattern: str) -> PosixRegex:
    return compile_pattern(pattern, EGREP, ignore_case=True)
