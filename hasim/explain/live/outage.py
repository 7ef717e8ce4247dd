"""The reason why the website's client gets no page."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import Final

from hasim.core.resource import Primitive
from hasim.explain.context import Context
from hasim.explain.explanation import RUNNING_SITUATIONS, Explanation, add_statements, select_statements
from hasim.explain.live.subject import explain_in_context
from hasim.explain.runtime_facts import unpack_now
from hasim.explain.situations import Situation
from hasim.explain.statement import ACTUAL_STATE, HIDDEN_CAUSE, MISTAKE, SYMPTOM, Statement
from hasim.i18n import format_list
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import accept_connection
from hasim.simulator.linux.services.httpd import HttpRequest, find_listeners
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import find_running
from hasim.simulator.stack.status.service_availability import WEB_AGENT_PREFIXES, find_website
from hasim.simulator.stack.status.viewpoint import Viewpoint
from hasim.simulator.stack.world import Simulation, World

_APACHE_FAULTS: Final[dict[int, Situation]] = {0: "outage.silent", 403: "outage.denied", 404: "outage.no-root"}
"""The kind of outage for each HTTP status of Apache that has its own message."""


def is_website_up(world: World) -> bool:
    """Return whether there is a website, and its client gets the page."""
    response = http_client.probe_website(Simulation(world))
    return response is not None and response.seen == http_client.OK


def find_outage(world: World, viewpoint: Viewpoint) -> tuple[Primitive, Primitive, http_client.ClientResponse] | None:
    """Return the address, the web server, and the response if there is a website whose client gets no page."""
    website = find_website(viewpoint.cib)
    if website is None:
        return None
    sim = Simulation(world)
    running = find_running(world)
    cluster = unpack_now(viewpoint.cib, world)
    leaves = [leaf for leaf in cluster.leaves() if not leaf.removed]
    web_servers = [leaf for leaf in leaves if leaf.type.startswith(http_client.WEB_SERVER_PREFIXES)]
    address = _find_first(leaves, [website.address_id])
    server = _find_first(web_servers, website.servers)
    if address is None or server is None:
        return None

    # The probe may return None for a website that has never worked. If its address or server is down, that is an
    # outage too, so request the page directly.
    response = http_client.probe_website(sim)
    are_both_running = running.get(server.configured_id) and running.get(address.configured_id)
    if response is None and not are_both_running:
        response = http_client.request_page(sim, website.address)
    if response is None or response.seen == http_client.OK:
        return None
    return address, server, response


def _find_first(leaves: Sequence[Primitive], names: Iterable[str]) -> Primitive | None:
    """Return the primitive with the first of the names that any of them has."""
    return next((leaf for name in names for leaf in leaves if leaf.configured_id == name), None)


def explain_outage(context: Context) -> Explanation | None:
    """Explain why the client does not get the web page. Return None if it does, or if there is no website.

    The first suspect that is not running, or that has a fault, is blamed.
    """
    outage = find_outage(context.world, context.viewpoint)
    if outage is None:
        return None
    address, server, response = outage
    nodes = format_list(list(response.servers), context.lang)
    symptoms = _list_symptoms(context, response, nodes)
    server_fault, fields = _inspect_server(context.world, response, context.lang)

    for leaf in _list_suspects(context, address, server, response):
        explanation = explain_in_context(context, leaf.configured_id)
        if leaf is address and explanation.is_requested:  # For example, a user has stopped it.
            explanation = _prefer_broken_server(context, explanation, server)
        has_fault = select_statements(explanation, MISTAKE, HIDDEN_CAUSE, ACTUAL_STATE)
        if explanation.situation in RUNNING_SITUATIONS and not has_fault:
            continue
        if explanation.situation == "running" and explanation.hidden_cause and not explanation.actual_state:
            explanation = replace(explanation, situation="running.brief")  # Its placement is not to blame.
        if server_fault == "outage.silent":  # The server accepts connections, but does not answer.
            symptoms.append(Statement(SYMPTOM, "situation.outage.silent", {"nodes": nodes}))
        return add_statements(explanation, *symptoms)

    # No resource is to blame, so the server's answer is all that can be told.
    explanation = Explanation(server.configured_id, server_fault, {"nodes": nodes, **fields}, lang=context.lang)
    return add_statements(explanation, *symptoms)


def _prefer_broken_server(context: Context, of_address: Explanation, server: Primitive) -> Explanation:
    """Return the server's explanation if it has the address's causes and a fault, or else that of the address.

    The address is in a requested state, but undoing the request does not help a broken server.
    """
    of_server = explain_in_context(context, server.configured_id)
    is_broken = of_server.hidden_cause or of_server.agent_error
    if is_broken and of_address.cause_keys <= of_server.cause_keys:
        return of_server
    return of_address


def _list_symptoms(context: Context, response: http_client.ClientResponse, nodes: str) -> list[Statement]:
    """State what the client sees, and whether a node without quorum is among several that answer."""
    kind = response.seen.replace(" ", "-")
    symptoms = [Statement(SYMPTOM, f"symptom.{kind}", {"address": response.address, "nodes": nodes})]
    if response.seen == http_client.DOUBLE and context.cluster.options.no_quorum_policy == "ignore":
        for node in response.servers:
            corosync = context.world.stacks[node].corosync
            if corosync and not corosync.quorate:
                symptoms.append(Statement(SYMPTOM, "symptom.quorum-ignored", {"node": node}))
                break
    return symptoms


def _list_suspects(
    context: Context, address: Primitive, server: Primitive, response: http_client.ClientResponse
) -> list[Primitive]:
    """Return the resources that may be to blame for a response, most likely first."""
    if response.seen == http_client.ERROR:  # An error page shows that both the address and the server are up.
        return []
    if not response.servers:  # No machine answers.
        return [address, server]
    if len(response.servers) > 1:  # Several machines answer for the address.
        return [address]
    # Another server may be the one that clients connect to, as a proxy is.
    others = {}
    for leaf in context.cluster.leaves():
        is_web_server = leaf.type.startswith(WEB_AGENT_PREFIXES) and not leaf.removed
        if is_web_server and leaf.configured_id != server.configured_id:
            others[leaf.configured_id] = leaf
    return [server, address, *others.values()]


def _inspect_server(world: World, response: http_client.ClientResponse, lang: str) -> tuple[Situation, dict[str, str]]:
    """Return the situation and fields for what the machine with the address does with the client's request."""
    holders = [name for name, item in world.machines.items() if item.on and response.address in item.addresses]
    if holders and all(name in world.network.unplugged for name in holders):
        return "outage.unplugged", {"nodes": format_list(holders, lang)}
    if len(response.servers) != 1:
        return "outage.unknown", {}
    return _inspect_machine(world, world.machines[response.servers[0]], response.address, lang)


def _inspect_machine(world: World, machine: Machine, address: str, lang: str) -> tuple[Situation, dict[str, str]]:
    """Follow the client's request through a machine, and return the situation and fields for where it fails."""
    target = (address, http_client.PORT)
    if machine.is_blocking(f"{http_client.PORT}/tcp", source=http_client.ADDRESS):
        return "outage.firewall", {}
    listeners = find_listeners(machine, *target)
    if not listeners:
        # Nothing listens there, so a web server either uses another socket or does not run.
        sockets = _list_sockets(machine)
        kind: Situation = "outage.port" if sockets else "outage.no-server"
        return kind, {"sockets": format_list(sockets, lang)}
    request = HttpRequest(http_client.PATH, is_logged=False)
    connection = accept_connection(Simulation(world), machine.name, target, http_client.ADDRESS, request)
    if connection is None or connection.response is None:
        return "outage.unknown", {}
    # The server has answered, but not with the expected page.
    page = connection.response
    config = listeners[0].data["server"]
    fields = {"root": config.site_root or config.document_root, "status": f"{page.status} {page.reason}".strip()}
    if page.lacks_index:
        return "outage.no-index", fields | {"index": format_list(list(config.index), lang)}
    if page.server == "Apache" and page.status in _APACHE_FAULTS:
        return _APACHE_FAULTS[page.status], fields
    return "outage.page", fields


def _list_sockets(machine: Machine) -> list[str]:
    """Return the addresses and ports on which a machine's web servers listen, such as ``*:8080``."""
    sockets = set()
    for process in machine.processes.by_pid.values():
        if "server" in process.data:  # This entry holds a server's configuration.
            for address, port in process.data["server"].listen:
                sockets.add(f"{address or '*'}:{port}")
    return sorted(sockets)
