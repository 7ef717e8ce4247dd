"""A simulated HTTP client that requests the web page from the website's floating address once a second.

Requests are dormant events, so idle time is free to simulate. A `ClientRecord` is written whenever the response
changes. If the website gets another address, the client switches to it only once it serves the page.

`probe_website` defines whether the website is available. Downtime is measured by calling it whenever the state changes,
because the records are accurate only to a second.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.network.reachability import accept_connection
from hasim.simulator.linux.services.httpd import HttpRequest, find_listeners
from hasim.simulator.stack.agents.ipaddr2 import list_shares
from hasim.simulator.stack.daemons import events
from hasim.simulator.stack.primitive_lookup import has_parameter_rules, list_primitives
from hasim.simulator.stack.status.cluster_status import get_current_cib, read_node_parameters
from hasim.simulator.stack.status.records import ClientRecord
from hasim.simulator.stack.status.service_availability import CLIENT_ADDRESS, Website, find_website
from hasim.simulator.stack.world import Simulation

if TYPE_CHECKING:
    from hasim.simulator.stack.world import World

REQUEST_INTERVAL_MS = 1000
"""The interval between requests, in milliseconds."""
ADDRESS = CLIENT_ADDRESS
"""The client's IP address."""
PORT, PATH = 80, "/"
OK, REFUSED, TIMEOUT, ERROR, DOUBLE = "ok", "connection refused", "timeout", "error page", "double address"
WEB_SERVER_PREFIXES = ("apache", "httpd", "nginx")
"""The name prefixes of agent types that serve pages."""


@dataclass(frozen=True, slots=True)
class ClientResponse:
    """The response to a request. ``seen`` is the outcome, and ``servers`` lists the nodes that hold the address."""

    address: str
    seen: str
    servers: tuple[str, ...] = ()


def start_client(world: World) -> World:
    """Return the world with a client that sends requests."""
    sim = Simulation(world)
    first = _get_response(sim, _find_current_website(sim), None)
    served = first if first is not None and first.seen == OK else None
    sim.schedule_dormant(
        REQUEST_INTERVAL_MS, events.ClientRequestDue(last=served), "", first=REQUEST_INTERVAL_MS, wide=True
    )
    return sim.freeze()


def stop_client(world: World) -> World:
    """Return the world without the client, which is faster for callers that inspect the services directly."""
    dormant = {
        key: event for key, event in world.dormant.items() if not isinstance(event.data, events.ClientRequestDue)
    }
    agenda = tuple(event for event in world.agenda if not isinstance(event.data, events.ClientRequestDue))
    return replace(world, agenda=agenda, dormant=dormant)


@on(events.ClientRequestDue)
def poll(sim: Simulation, event: ScheduledEvent[events.ClientRequestDue]) -> None:
    """Send one request, and write a record if the response differs from the previous one."""
    last = event.data.last
    answer = _get_response(sim, _find_current_website(sim), last)
    # An address that has never responded is not in service yet, so this is not an outage.
    is_in_service = answer is not None and (last is not None or answer.seen == OK)
    new = answer if is_in_service else last
    if new is not None and new != last:
        _record_response(sim, new)
    sim.schedule_dormant(
        REQUEST_INTERVAL_MS, events.ClientRequestDue(last=new), "", first=REQUEST_INTERVAL_MS, wide=True
    )


def _find_current_website(sim: Simulation) -> Website | None:
    """Return the website. If rules give it an address per node, it has the one that is in use."""
    cib = get_current_cib(sim)
    if cib is None:
        return None
    website = find_website(cib)
    if website is None or not has_parameter_rules(cib.configuration):
        return website
    primitive = next(each for each in list_primitives(cib) if each.id == website.address_id)
    for node in sim.nodes:
        address = read_node_parameters(sim, node, primitive, cib).get("ip", "")
        if _has_address(sim, node, address):
            return replace(website, address=address)
    return website


def _get_response(sim: Simulation, website: Website | None, last: ClientResponse | None) -> ClientResponse | None:
    """Request the page. The client keeps its last address until the website's new address serves the page."""
    at_last_address = request_page(sim, last.address) if last is not None else None
    if website is None or (at_last_address and at_last_address.address == website.address):
        return at_last_address
    if at_last_address and at_last_address.seen == OK and at_last_address.address in website.aliases:
        return at_last_address
    at_new_address = request_page(sim, website.address)
    return at_new_address if at_last_address is None or at_new_address.seen == OK else at_last_address


def find_last_response(sim: Simulation) -> ClientResponse | None:
    """Return the response that the client last received, if it has found a website."""
    for event in sim.list_events():
        if type(event.data) is events.ClientRequestDue:
            return event.data.last
    return None


def probe_website(sim: Simulation) -> ClientResponse | None:
    """Return the response that the client would get now, or None if the cluster has no website.

    The result of `find_website` counts once its address has served the page, or if it is certain and a server listens.
    """
    if (website := _find_current_website(sim)) is None:
        return None
    if (last := find_last_response(sim)) is not None:
        return _get_response(sim, website, last)
    response = request_page(sim, website.address)
    if response.seen == OK:
        return response
    # A stub or a server on another port could never answer, so its silence is not an outage.
    is_listening = any(find_listeners(machine, website.address, PORT) for machine in sim.machines.values())
    return response if website.is_certain and is_listening else None


def _record_response(sim: Simulation, answer: ClientResponse) -> None:
    who = " and ".join(answer.servers) or "none"
    outcome = answer.seen.replace("double", "duplicate")
    text = f"client request to {answer.address}: {outcome} (server: {who})"
    sim.record(ClientRecord(sim.time, "", text, answer.address, answer.seen, list(answer.servers)))


def request_page(sim: Simulation, address: str, client: str = ADDRESS) -> ClientResponse:
    """Request the page at an address from the `client` address, and return the response.

    If two machines hold the address, requests alternate between them. This counts as an error (`DOUBLE`) unless the
    address is a globally unique clone.
    """
    servers = tuple(name for name in sim.nodes if _has_address(sim, name, address))
    if len(servers) > 1 and not all(list_shares(sim.machines[name], address) for name in servers):
        return ClientResponse(address, DOUBLE, servers)
    if not servers:
        return ClientResponse(address, TIMEOUT)
    if sim.machines[servers[0]].is_blocking(f"{PORT}/tcp", source=client):
        return ClientResponse(address, TIMEOUT, servers)
    connection = accept_connection(sim, servers[0], (address, PORT), client, HttpRequest(PATH, is_logged=False))
    response = connection.response if connection is not None else None
    if response is None:
        return ClientResponse(address, REFUSED, servers)
    if response.status == 0:  # The server accepted the connection, but does not answer.
        return ClientResponse(address, TIMEOUT, servers)
    return ClientResponse(address, OK if response.status == 200 else ERROR, servers)


def _has_address(sim: Simulation, name: str, address: str) -> bool:
    machine = sim.machines[name]
    return machine.on and name not in sim.network.unplugged and address in machine.addresses
