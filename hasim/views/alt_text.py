"""Alternative text for the placement plot."""

from collections.abc import Iterator

from hasim.cib import INFINITY
from hasim.i18n import format_list, has_message, join_sentences, translate
from hasim.views.cluster import ClusterView, NodeView, ResourceView
from hasim.views.connectivity import label_sides


def describe_placement(view: ClusterView, lang: str) -> str:
    """Describe the nodes, the resources, the network and the client in the language `lang`."""
    separator, end = translate("sentence.join", lang), translate("sentence.end", lang)
    if all(node.state in ("off", "booting", "stopped") for node in view.nodes):
        sentences = [
            translate(
                "placement.sentence.no_cluster", lang, nodes=format_list([node.name for node in view.nodes], lang)
            )
        ]
        sentences += [_describe_location(resource, lang) + end for resource in view.resources if resource.running]
        return join_sentences(sentences, lang)
    clauses = [_describe_node(node, lang) for node in view.nodes]
    clauses += [clause for resource in view.resources for clause in _describe_resource(resource, lang)]
    return separator.join([*clauses, *_describe_network(view, lang), *_describe_client(view, lang)]) + end


def _describe_node(node: NodeView, lang: str) -> str:
    dc = translate("placement.sentence.dc", lang) if node.dc else ""
    key = f"placement.state.{node.state}"  # Some state labels do not fit into a sentence.
    state = translate(key if has_message(key) else f"node.{node.state}", lang)
    return translate("placement.sentence.node", lang, node=node.name, state=state, dc=dc)


def _describe_resource(resource: ResourceView, lang: str) -> Iterator[str]:
    yield _describe_location(resource, lang)
    for node, instance in resource.classify_instances().items():
        if instance == "untracked":
            yield translate("placement.sentence.untracked", lang, resource=resource.id, node=node)
        elif instance == "running" and resource.roles[node] in ("Promoted", "Master"):
            yield translate("placement.sentence.promoted", lang, resource=resource.id, node=node)
    for node in sorted(resource.dead):
        yield translate("placement.sentence.dead", lang, resource=resource.id, node=node)
    for state, nodes in (("blocked", resource.blocked), ("failed_now", resource.failed)):
        for node in sorted(nodes):
            yield translate(f"placement.sentence.{state}", lang, resource=resource.id, node=node)
    for node, operation in sorted(resource.pending.items()):
        yield translate("placement.sentence.pending", lang, resource=resource.id, node=node, operation=operation)
    for state, holds in (("unmanaged", not resource.managed), ("orphan", resource.orphan)):
        if holds:
            yield translate(f"placement.sentence.{state}", lang, resource=resource.id)
    for node, count in sorted(resource.fail_counts.items()):
        yield _describe_failures(resource.id, node, count, lang)
    for node, constraint in sorted(resource.banned.items()):
        yield translate("placement.sentence.banned", lang, resource=resource.id, node=node, constraint=constraint)


def _describe_location(resource: ResourceView, lang: str) -> str:
    # Orphans cannot be observed directly, so use the state that the cluster reports.
    nodes = sorted({*resource.running, *(resource.roles.keys() - resource.dead - resource.pending.keys())})
    if not nodes:
        return translate("placement.sentence.stopped", lang, resource=resource.id)
    return translate("placement.sentence.runs", lang, resource=resource.id, nodes=format_list(nodes, lang))


def _describe_failures(resource: str, node: str, count: int, lang: str) -> str:
    if count >= INFINITY:
        return translate("placement.sentence.failed_permanently", lang, resource=resource, node=node)
    return translate("placement.sentence.failed", lang, resource=resource, node=node, count=count)


def _describe_network(view: ClusterView, lang: str) -> Iterator[str]:
    for host in view.hosts:
        for name in host.unreachable_from:
            if host.gateway:
                yield translate("placement.sentence.unreachable", lang, node=name)
            else:
                yield translate("placement.sentence.cut", lang, one=name, other=host.name)
    for first, second in view.cut_within_partitions:
        yield translate("placement.sentence.cut", lang, one=first, other=second)
    sides = label_sides(view)
    for side in dict.fromkeys(sides.values()):
        names = [name for name in sides if sides[name] == side]
        yield translate("placement.sentence.partition", lang, side=side, nodes=format_list(names, lang))
    for fenced in (node for node in view.nodes if node.fencing):
        yield translate("placement.sentence.fencing", lang, node=fenced.name)
    without = [node.name for node in view.nodes if node.quorate is False]
    if without:
        yield translate("placement.sentence.no_quorum", lang, nodes=format_list(without, lang))


def _describe_client(view: ClusterView, lang: str) -> Iterator[str]:
    client = view.client
    if client is not None:
        key = "placement.sentence.client" if client.servers else "placement.sentence.client.no_server"
        servers, seen = format_list(list(client.servers), lang), describe_client_result(client.result, lang)
        yield translate(key, lang, address=client.address, seen=seen, servers=servers)


def describe_client_result(result: str, lang: str) -> str:
    """Return the localized text for a request result, or for the comma-separated results of an outage."""
    return format_list([translate(f"client.{word}", lang) for word in result.split(", ")], lang)
