"""Localized labels shared by the live view and the summaries."""

from collections.abc import Iterable, Sequence

from hasim.core.cib import INFINITY
from hasim.i18n import format_list, has_message, translate
from hasim.views.cluster import (
    ABSENT_STATES,
    CONNECTION,
    FENCE,
    ClientView,
    ClusterView,
    InstanceView,
    NodeView,
    ResourceView,
)
from hasim.views.states import NODE_STATES, RESOURCE_STATES

_STATE_MESSAGES = {
    "untracked": "caption.untracked",
    "duplicate": RESOURCE_STATES["duplicate"].message,
    "blocked": "caption.blocked",
    "failed": RESOURCE_STATES["failed"].message,
}


def list_node_labels(node: NodeView, lang: str, *, has_resources: bool = False) -> list[str]:
    """Return the status labels of a node, the most important one last."""
    explained = f"caption.node.{node.state}"  # Some words are followed by their meaning.
    is_contradicted = node.state == "standby" and has_resources  # They are still stopping, or have failed to.
    state = translate(
        explained if has_message(explained) and not is_contradicted else NODE_STATES[node.state].message, lang
    )
    if node.is_broken:
        state = translate("caption.node.broken", lang)
    if node.kind:
        state = translate("caption.node.with_kind", lang, kind=translate(f"placement.{node.kind}", lang), state=state)
    labels = [state]
    if node.fencing:
        labels.append(NODE_STATES["fencing"].format_word(lang))
    if node.quorate is False:
        labels.append(NODE_STATES["inquorate"].format_word(lang))
    return labels


def label_node(node: NodeView, lang: str, *, has_resources: bool = False) -> str:
    """Return the status of a node as one line."""
    return join_with_commas(list_node_labels(node, lang, has_resources=has_resources), lang)


def label_client(client: ClientView, lang: str) -> str:
    """Return the result of the client's request."""
    return translate(f"caption.client.{client.result}", lang, servers=format_list(client.servers, lang))


def label_role(instance: InstanceView) -> str:
    """Return the role of an instance of a promotable clone, or "" for other instances."""
    return "" if instance.role == "Started" else instance.role


def label_instance(instance: InstanceView, lang: str) -> str:
    """Return the most important fact about an instance and whether it is unmanaged, or "" if it is simply running."""
    labels = _label_state(instance, lang), label_unmanaged(instance.resource, lang)
    return join_with_commas(filter(None, labels), lang)


def label_unmanaged(resource: ResourceView, lang: str) -> str:
    """Return the label of an unmanaged resource, or "" for any other."""
    return translate("caption.unmanaged", lang) if resource.is_unmanaged else ""


def _label_state(instance: InstanceView, lang: str) -> str:
    """Return the most important fact about an instance, or "" if it is simply running."""
    resource = instance.resource
    node = instance.node
    if instance.state in _STATE_MESSAGES:
        return translate(_STATE_MESSAGES[instance.state], lang)
    if instance.state == "pending":
        return translate(f"caption.pending.{resource.pending[node.name]}", lang)
    if instance.state == "dead":  # The cluster believes that it runs, but it does not.
        if node.state in ABSENT_STATES or node.state == "unclean":
            return translate("caption.dead", lang)
        return translate("caption.dead.ignored" if resource.failure_ignored else "caption.dead.undetected", lang)

    # The instance is running, so what remains to be said is whether it has failed here before.
    count = resource.fail_counts.get(node.name, 0)
    if count >= INFINITY:
        return translate("caption.fail_count.past", lang)
    if count:
        return _label_failures(resource, count, lang)
    if resource.kind == CONNECTION and resource.managed:
        return translate("caption.connection", lang)
    return ""


def list_restrictions(view: ClusterView, node: str, lang: str) -> list[tuple[str, str]]:
    """Return (ID, label) pairs for the resources that are inactive on `node` and have failed there."""
    labels: dict[str, str] = {}
    for resource in view.resources:
        if node in resource.roles:  # The cluster reports it as active there.
            continue
        count = resource.fail_counts.get(node, 0)
        if count >= INFINITY:
            labels[resource.id] = translate("caption.threshold.infinity", lang)
        elif resource.has_reached_threshold(node):
            labels[resource.id] = translate("caption.threshold", lang)
        elif count:
            labels[resource.id] = _label_failures(resource, count, lang)
    return list(labels.items())


def list_bans(view: ClusterView, node: str) -> list[tuple[str, str]]:
    """Return a (resource ID, constraint ID) pair for each constraint that bans a resource from `node`.

    Fence devices are left out, because they are routinely banned from the node that they fence.
    """
    # For each constraint, the path to each primitive that it bans, such as (clone, group, primitive).
    paths: dict[str, list[tuple[str, ...]]] = {}
    for resource in view.resources:
        if node in resource.banned and resource.kind != FENCE:
            constraint = resource.banned[node]
            paths.setdefault(constraint, []).append((*resource.parents, resource.id))
    bans = []
    for constraint, (first_path, *other_paths) in paths.items():
        # The row names the innermost resource that contains all the banned primitives.
        shared = [name for name in first_path if all(name in path for path in other_paths)]
        bans.append((shared[-1], constraint))
    return bans


def _label_failures(resource: ResourceView, count: int, lang: str) -> str:
    return translate("caption.fail_count", lang, count=f"{count}/{resource.threshold}" if resource.threshold else count)


def join_with_commas(items: Iterable[str], lang: str) -> str:
    """Join items with the comma of a language, without a conjunction."""
    comma = translate("list.separator", lang)
    return comma.join(items)


def abbreviate_list(items: Sequence[str], limit: int, lang: str) -> str:
    """Join the first `limit` items and state how many are omitted."""
    if len(items) <= limit:
        return format_list(items, lang)
    return translate("plot.truncated_list", lang, items=join_with_commas(items[:limit], lang), count=len(items) - limit)


def format_sides(sides: Sequence[Sequence[str]], lang: str) -> str:
    """Format the sides of a partition, as in "a, b | c"."""
    texts = [join_with_commas(side, lang) if len(side) <= 4 else abbreviate_list(side, 3, lang) for side in sides]
    return " | ".join(texts)
