"""How long the state that is unpacked from a CIB cannot change by the passing of time alone."""

from math import inf

from hasim.core.cib.document import Cib
from hasim.core.cib.duration import parse_duration, to_seconds
from hasim.core.cib.element import Element
from hasim.core.cib.tree_search import select_elements
from hasim.core.scheduler.history.result_codes import is_unsurprising
from hasim.core.scheduler.history.status import read_entry
from hasim.util.caching import cache_by_identity, map_cached

_TIMERS = ("shutdown-lock", "node-pending-timeout")
_EXPIRIES = ("failure-timeout", "reconnect_interval")

_select_timers = select_elements(lambda element: element.tag == "date_expression" or element.get("name") in _TIMERS)
_select_expiries = select_elements(
    lambda element: element.get("name") in _EXPIRIES or "failure-timeout" in element.attributes
)


def find_stable_end(cib: Cib) -> float:
    """Return an epoch time before which nodes and resources are always unpacked in the same state, or -inf."""
    has_timers, shortest_timeout = _read_settings(cib.configuration)
    if has_timers:
        return -inf
    if shortest_timeout == inf:
        return inf
    sections = filter(None, (state.find("lrm", "lrm_resources") for state in cib.status.children))
    return min(map(_find_first_on_node, sections), default=inf) + shortest_timeout


@cache_by_identity(16)
def _read_settings(configuration: Element) -> tuple[bool, float]:
    """Return whether there are rules or options with times, and the seconds after which any failure can expire."""
    values = (element.get("failure-timeout", element.get("value")) for element in _select_expiries(configuration))
    shortest_timeout = min((to_seconds(parse_duration(value)) for value in values), default=inf)
    return bool(_select_timers(configuration)), shortest_timeout


@cache_by_identity(64)
def _find_first_on_node(lrm_resources: Element) -> float:
    return min(map_cached(_find_first_failure, lrm_resources.children), default=inf)


@cache_by_identity(8000)
def _find_first_failure(history: Element) -> float:
    """Return the epoch time of the first entry that the scheduler could ignore once it has expired, or inf."""
    entries = map(read_entry, history.all("lrm_rsc_op"))
    return min((entry.last_rc_change for entry in entries if not is_unsurprising(entry)), default=inf)
