"""Describe an ongoing outage from what the cluster view shows. Other causes are left for the learner to find."""

from __future__ import annotations

from hasim.i18n import format_list, join_sentences, translate
from hasim.views.animation.caption_context import CaptionContext, format_nodes
from hasim.views.cluster import ABSENT_STATES, CLONE, FENCE, MEMBER_STATES, ClusterView, ResourceView


def describe_outage(view: ClusterView, lang: str) -> str:
    """Describe what clients experience and which resources are stopped, or return "" if there is no outage."""
    if view.client is None or view.client.served:
        return ""
    down = [resource for resource in view.inactive if resource.kind not in (CLONE, FENCE)]
    symptom = translate(f"film.visitors.{view.client.result}", lang)
    if not down:
        undetected = any(item.state == "dead" and item.node.display_state in MEMBER_STATES for item in view.instances)
        return join_sentences([symptom, translate("film.unnoticed", lang) if undetected else ""], lang)
    reasons = {resource.id: explain_inactive(view, resource, lang) for resource in down}
    reason = next(filter(None, reasons.values()), "")
    resources = CaptionContext({item.id: item.kind for item in down}).format_resources(
        [name for name in reasons if reasons[name] == reason], lang
    )
    return join_sentences(
        [symptom, translate("film.nowhere.why" if reason else "film.nowhere.ask", lang, what=resources, why=reason)],
        lang,
    )


def explain_inactive(view: ClusterView, resource: ResourceView, lang: str) -> str:
    """Explain why no node can run a resource, or return "" unless the view shows a reason for every node."""
    reasons: dict[str, list[str]] = {}
    for node in view.nodes:
        if node.state in ABSENT_STATES:
            key = "absent"
        elif node.state == "standby":
            key = "standby"
        elif resource.has_reached_threshold(node.name):
            key = "failed"
        elif node.name in resource.banned:
            key = "forbidden"
        else:
            return ""
        reasons.setdefault(key, []).append(node.name)
    return format_list(
        [translate(f"film.kept.{key}", lang, node=format_nodes(names, lang)) for key, names in reasons.items()], lang
    )
