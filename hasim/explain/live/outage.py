"""The reason why the website's client gets no page."""

from __future__ import annotations

from dataclasses import replace

from hasim.core.resource import Primitive
from hasim.explain.context import Context
from hasim.explain.explanation import Explanation, add_statements, select_statements
from hasim.explain.live.subject import explain_in_context
from hasim.explain.statement import ACTUAL_STATE, HIDDEN_CAUSE, MISTAKE, SYMPTOM, Statement
from hasim.i18n import format_list
from hasim.simulator.linux.network.reachability import accept_connection
from hasim.simulator.linux.services.httpd import HttpRequest, find_listeners
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import find_running, unpack_cached
from hasim.simulator.stack.status.service_availability import WEB_AGENT_PREFIXES, find_website
from hasim.simulator.stack.status.viewpoint import Viewpoint
from hasim.simulator.stack.world import Simulation, World


def find_outage(world: World, viewpoint: Viewpoint) -> tuple[Primitive, Primitive, http_client.ClientResponse] | None:
    """Return the address, the web server, and the response if there is a website whose client gets no page."""
    if (website := find_website(viewpoint.cib)) is None:
        return None
    sim, running = Simulation(world), find_running(world)
    cluster = unpack_cached(viewpoint.cib, int(world.now), world.timezone)
    leaves = [leaf for leaf in cluster.leaves() if not leaf.removed]
    address = next((leaf for leaf in leaves if leaf.configured_id == website.address_id), None)
    servers = (leaf for name in website.servers for leaf in leaves if leaf.configured_id == name)
    server = next((leaf for leaf in servers if leaf.type.startswith(http_client.WEB_SERVER_PREFIXES)), None)
    if address is None or server is None:
        return None
    response = http_client.probe_website(sim)
    if response is None and not (running.get(server.configured_id) and running.get(address.configured_id)):
        response = http_client.request_page(sim, website.address)
    if response is None or response.seen == http_client.OK:
        return None
    return address, server, response


def explain_outage(context: Context) -> Explanation | None:
    """Explain why the client does not get the web page. Return None if it does, or if there is no website."""
    if (outage := find_outage(context.world, context.viewpoint)) is None:
        return None
    address, server, response = outage
    world, cluster, lang = context.world, context.cluster, context.lang
    nodes, kind = format_list(list(response.servers), lang), response.seen.replace(" ", "-")
    symptoms = [Statement(SYMPTOM, f"symptom.{kind}", {"address": response.address, "nodes": nodes})]
    rings = {node: ring for node in response.servers if (ring := world.stacks[node].corosync)}
    inquorate = [node for node, ring in rings.items() if not ring.quorate]
    if response.seen == http_client.DOUBLE and inquorate and cluster.options.no_quorum_policy == "ignore":
        symptoms.append(Statement(SYMPTOM, "symptom.quorum-ignored", {"node": inquorate[0]}))
    kind, fields = _inspect_server(world, response, lang)
    suspects: list[Primitive] = {0: [address, server], 1: [server, address]}.get(len(response.servers), [address])
    if len(response.servers) == 1:  # Another server may be the one that clients connect to, as a proxy is.
        others = (leaf for leaf in cluster.leaves() if leaf.type.startswith(WEB_AGENT_PREFIXES) and not leaf.removed)
        suspects += {leaf.configured_id: leaf for leaf in others if leaf.configured_id != server.configured_id}.values()
    for leaf in suspects if response.seen != http_client.ERROR else ():
        explanation = explain_in_context(context, leaf.configured_id)
        if leaf is address and explanation.is_requested:  # Undoing the request does not help a broken server.
            behind = explain_in_context(context, server.configured_id)
            if (behind.hidden_cause or behind.agent_error) and explanation.cause_keys <= behind.cause_keys:
                explanation = behind
        has_fault = select_statements(explanation, MISTAKE, HIDDEN_CAUSE, ACTUAL_STATE)
        if has_fault or not explanation.situation.startswith("running"):
            if explanation.situation == "running" and explanation.hidden_cause and not explanation.actual_state:
                explanation = replace(explanation, situation="running.brief")  # Its placement is not to blame.
            if kind == "silent":
                symptoms.append(Statement(SYMPTOM, "situation.outage.silent", {"nodes": nodes}))
            return add_statements(explanation, *symptoms)
    explanation = Explanation(server.configured_id, f"outage.{kind}", {"nodes": nodes, **fields}, lang=lang)
    return add_statements(explanation, *symptoms)


def _inspect_server(world: World, response: http_client.ClientResponse, lang: str) -> tuple[str, dict[str, str]]:
    """Return the message key and fields for what the machine with the address does with the client's request."""
    holders = [name for name, item in world.machines.items() if item.on and response.address in item.addresses]
    if holders and all(name in world.network.unplugged for name in holders):
        return "unplugged", {"nodes": format_list(holders, lang)}
    if len(response.servers) != 1:
        return "unknown", {}
    machine, target = world.machines[response.servers[0]], (response.address, http_client.PORT)
    if machine.is_blocking(f"{http_client.PORT}/tcp", source=http_client.ADDRESS):
        return "firewall", {}
    if not (listeners := find_listeners(machine, *target)):
        servers = (process.data["server"] for process in machine.processes.by_pid.values() if "server" in process.data)
        sockets = sorted({f"{address or '*'}:{port}" for server in servers for address, port in server.listen})
        return "port" if sockets else "no-server", {"sockets": format_list(sockets, lang)}
    request = HttpRequest(http_client.PATH, is_logged=False)
    connection = accept_connection(Simulation(world), machine.name, target, http_client.ADDRESS, request)
    if connection is None or (page := connection.response) is None:
        return "unknown", {}
    config = listeners[0].data["server"]
    fields = {"root": config.site_root or config.document_root, "status": f"{page.status} {page.reason}".strip()}
    if page.lacks_index:
        return "no-index", fields | {"index": format_list(list(config.index), lang)}
    return {0: "silent", 403: "denied", 404: "no-root"}.get(
        page.status, "page"
    ) if page.server == "Apache" else "page", fields
