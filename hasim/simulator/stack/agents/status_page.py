"""HTTP requests that web server agents use to check a status page."""

from hasim.core.cib import is_number
from hasim.simulator.linux.network.reachability import accept_connection, resolve
from hasim.simulator.linux.services.httpd import HttpRequest, HttpResponse
from hasim.simulator.stack.observation import Observation
from hasim.simulator.stack.world import Simulation
from hasim.util.caching import cache_by_value
from hasim.util.posix_regex import PosixRegex, compile_pattern
from hasim.util.posix_regex_parser import EGREP, PatternError


def fetch_page(sim: Simulation, node: str, url: str) -> HttpResponse | None:
    """Return the response for a URL, or None if there is none. The simulated servers speak only plain HTTP.

    The agents' clients bind to the loopback address (see http-mon.sh), so they reach only the node's own addresses.
    """
    scheme, address, port, path = _split_url(sim, node, url)
    if scheme != "http" or not _is_local(sim, node, address):
        return None
    connection = accept_connection(sim, node, (address, port), "127.0.0.1", HttpRequest(path, ""))
    return connection.response if connection else None


def _is_local(sim: Simulation, node: str, address: str) -> bool:
    return address.startswith("127.") or address in sim.machines[node].addresses


def _split_url(sim: Simulation, node: str, url: str) -> tuple[str, str, int, str]:
    """Return the scheme, address, port, and path of a URL. The address is "" if the host or the port is invalid."""
    scheme, _, rest = url.partition("://") if "://" in url else ("http", "", url)
    authority, _, path = rest.partition("/")
    host, _, port = authority.rpartition("@")[2].partition(":")
    port = port or ("443" if scheme.lower() == "https" else "80")
    address = resolve(sim, node, host) if is_number(port) else None
    return scheme.lower(), address or "", int(port[:9]) if address else 0, f"/{path}"


def observe_failure(sim: Simulation, node: str, url: str, response: HttpResponse | None) -> Observation | None:
    """Classify the response to a request that has just failed the agent's test."""
    scheme, address, _, _ = _split_url(sim, node, url)
    if scheme != "http":
        return Observation("status.scheme", url)
    if address and not _is_local(sim, node, address):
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


@cache_by_value(16)
def _compile(pattern: str) -> PosixRegex:
    return compile_pattern(pattern, EGREP, ignore_case=True)
