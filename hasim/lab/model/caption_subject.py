"""Selection of the resource or node that the caption's "Why?" link explains."""

from hasim.cluster.status.records import MonitorFailureRecord
from hasim.replay.steps import find_last_group
from hasim.session import Session
from hasim.views.cluster import CLONE, FENCE
from hasim.views.cluster_builder import build_cluster_view


def choose_caption_subject(session: Session, selected: str) -> str:
    """Return a resource that the last step stopped, moved or recovered, or else a node that it changed.

    Among equally affected resources, and if nothing was affected, the `selected` resource is preferred.
    """
    start = find_last_group(session.history)
    while start and not any(step.records for step in session.history[start:]):  # The caption outlasts such commands.
        start = find_last_group(session.history[:start])
    before = build_cluster_view(session.history[start - 1].world if start else session.initial_world)
    after = build_cluster_view(session.world)
    roles = {resource.id: resource.roles for resource in before.resources}
    states = {node.name: node.display_state for node in before.nodes}
    changed = [resource for resource in after.resources if resource.roles != roles.get(resource.id)]
    records = (record for step in session.history[start:] for record in step.records)
    candidates = (
        [resource.id for resource in changed if not resource.roles]
        or [str(record.details["resource"]) for record in records if isinstance(record, MonitorFailureRecord)]
        or [resource.id for resource in changed if resource.kind not in (CLONE, FENCE)]
        or [node.name for node in after.nodes if node.display_state != states.get(node.name)]
        or [resource.id for resource in (*changed, *after.inactive)]
        or [selected or session.nodes[0]]
    )
    return selected if selected in candidates else candidates[0]
