"""Describe how a session and its alternative ended, and why they differ or do not."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from typing import Any, Final

from hasim.cib.score import format_score
from hasim.cluster.status.cluster_status import unpack_cached
from hasim.explain.cause import format_names
from hasim.i18n import format_list, translate
from hasim.i18n.display import format_duration, truncate
from hasim.replay.action_markers import ActionMarker
from hasim.replay.alternative import COMMAND, AlternativeBuilder, SettingChange, get_alternative_settings
from hasim.replay.replay import Replay
from hasim.replay.timeline import Timeline
from hasim.views import difference_reasons as reasons
from hasim.views.differences import ResourceSummary, SummaryPair, is_duplicated, list_differences
from hasim.views.timeline_series import format_action

_MAX_COMMAND_CHARACTERS: Final = 60


def format_value(name: str, value: Any, lang: str) -> str:
    """Return the value of a setting as a control shows it.

    >>> [format_value(*pair, "en") for pair in [("failure_timeout", 0), ("stickiness", 1_000_000), ("fencing", True)]]
    ['never', 'INFINITY', 'on']
    """
    unit = get_alternative_settings()[name].unit
    if value is None or isinstance(value, bool):
        return translate(f"setting.value.{str(value).lower()}", lang)
    if unit == "seconds":
        return translate("setting.value.seconds" if value else "setting.value.never", lang, seconds=value)
    return format_score(value) if unit else str(value)


def format_setting(change: SettingChange, lang: str) -> str:
    """Return a label such as "Migration threshold (httpd)"."""
    label = translate(f"setting.name.{change.name}", lang)
    if change.resource and get_alternative_settings()[change.name].scope != "property":
        label = f"{label} ({change.resource})"
    return label


def format_change(change: SettingChange, lang: str) -> str:
    """Return a label such as "Migration threshold: 1", or the line of a command."""
    if change.name == COMMAND:
        return truncate(change.value, _MAX_COMMAND_CHARACTERS)
    return f"{format_setting(change, lang)}: {format_value(change.name, change.value, lang)}"


def describe_outcome(session: Replay, summary: ResourceSummary, lang: str) -> str:
    """Return one line, such as "httpd runs on node2, down for 19.1 s (3 outages)"."""
    if not summary.resource:
        return translate("what_if.outcome.empty", lang)
    state, nodes = _classify_state(session, summary, lang)
    parts = [translate(f"what_if.outcome.{state}", lang, resource=summary.resource, nodes=nodes)]
    if summary.duplicated:
        parts.append(translate("what_if.outcome.overlap", lang, time=format_duration(summary.duplicated, lang)))
    if summary.outages:
        key = "what_if.outcome.down" if summary.available else "what_if.outcome.still_down"
        parts.append(translate(key, lang, time=format_duration(summary.downtime, lang), count=summary.outages))
    elif summary.available and state == "running" and not summary.duplicated:  # Otherwise it would read as a success.
        parts.append(translate("what_if.outcome.no_downtime", lang))
    if summary.fenced:
        parts.append(translate("what_if.outcome.fenced", lang, nodes=format_list(summary.fenced, lang)))
    return translate("list.separator", lang).join(parts)


def _classify_state(session: Replay, summary: ResourceSummary, lang: str) -> tuple[str, str]:
    """Return the message key of a resource's final state, and the nodes to name in it."""
    timeline, nodes = session.timeline(), summary.promoted or summary.nodes
    if not nodes:
        state = "stopped"
    elif is_duplicated(timeline, summary.resource, summary.nodes, summary.promoted):
        is_split = any(row.state in ("split", "inquorate") and row.end is None for row in timeline.node_states)
        state = "split" if is_split else "duplicated"
    elif summary.fail_count and _is_blocked(session, summary.resource):
        state = "blocked"
    elif summary.promoted:
        state = "promoted"
    elif summary.resource in timeline.configuration.promotable:
        state = "unpromoted"
    else:
        state = "running" if summary.available else "unavailable"
    return state, format_list(nodes, lang)


def _is_blocked(session: Replay, name: str) -> bool:
    cib = session.cib()
    resource = unpack_cached(cib, int(session.timestamp()), session.world.timezone).resource(name) if cib else None
    return resource is not None and resource.failed and resource.blocked


def list_notes(builder: AlternativeBuilder[Any], lang: str) -> list[str]:
    """Return a sentence for each command that would have undone a change, and each action that was not possible."""
    notes = []
    for change, command in builder.overrides.items():
        notes.append(translate("what_if.enforced", lang, command=command, change=format_change(change, lang)))
    for action, reason in builder.skipped:
        notes.append(translate("what_if.skipped", lang, action=_name_action(builder, action, lang), reason=reason))
    return notes


def _name_action(builder: AlternativeBuilder[Any], action: ActionMarker, lang: str) -> str:
    marker = next((each for each in builder.original.timeline().actions if each.time == action.time), action)
    marker = marker if action.name in ("cut", "heal") else action
    label = " ".join([format_action(marker._replace(is_skipped=False), lang), *marker.targets])
    same = [each.action for each in builder.actions if each.action[1:3] == action[1:3]]
    if len(same) > 1 and action in same:
        return translate("what_if.action.numbered", lang, action=label, number=same.index(action) + 1)
    return translate("what_if.action.single", lang, action=label)


def explain_comparison(
    builder: AlternativeBuilder[Any],
    summaries: Mapping[str, SummaryPair],
    resource: str,
    primitive: str,
    lang: str,
    *,
    is_on_board: bool,
) -> list[str]:
    """Return sentences that say how `resource` differs, why its member `primitive` does, and what else changes."""
    original, alternative = builder.original, builder.alternative
    if not builder.commands and original.nodes == alternative.nodes:
        return [translate("what_if.unchanged", lang)]
    first, second = original.timeline(), alternative.timeline()
    before, after = summaries[resource]
    kinds = [difference.kind for difference in list_differences(before, after)]
    phase = reasons.find_differing_phase(first, second, resource) if "downtime" in kinds else ""
    sentences = [_describe_difference(builder, before, after, kind, phase, lang) for kind in kinds]
    fencing = _describe_fencing(first, second, lang)
    first_difference = reasons.explain_first_difference(builder, primitive, lang)
    others = _list_others(summaries, resource, second)

    is_same = not fencing and (not kinds or (kinds, phase) == (["downtime"], "chance"))
    if not kinds:
        key = "what_if.same.resource" if others or fencing else "what_if.same"
        sentences.append(translate(key, lang, resource=resource))
    sentences.append(fencing)
    state, _ = _classify_state(alternative, after, lang)
    if "placement" in kinds and state not in ("running", "promoted"):
        sentences.append(reasons.explain_final_state(alternative, primitive, lang))
    else:
        sentences.append(first_difference)
    for change in builder.changes:
        # These settings act through detection and quorum, which an outcome does not always mention.
        if (is_same and not first_difference) or change.name == "monitor_interval" or "duplicated" in kinds:
            sentences.append(reasons.describe_setting(builder, change, primitive, lang, is_on_board=is_on_board))
    if not builder.actions and not kinds:
        return [sentences[0], translate("what_if.no_actions", lang)]

    has_same_counts = all(old.fail_count == new.fail_count for old, new in summaries.values())
    if others:
        key = "what_if.others" if kinds or fencing else "what_if.others.only"
        sentences.append(translate(key, lang, names=format_names(others, lang)))
    elif kinds and has_same_counts and not (first_difference or fencing or builder.skipped):
        sentences.append(translate("what_if.nothing_else", lang))
    return list(dict.fromkeys(sentences))


def _describe_difference(
    builder: AlternativeBuilder[Any], before: ResourceSummary, after: ResourceSummary, kind: str, phase: str, lang: str
) -> str:
    """Return a sentence with the two figures of a difference. `phase` is the reason for one in downtime."""
    key, values = kind, []
    if kind == "placement":
        for session, summary in ((builder.original, before), (builder.alternative, after)):
            state, nodes = _classify_state(session, summary, lang)
            values.append(translate(f"what_if.state.{state}", lang, nodes=nodes))
    elif kind == "outages":
        values = [str(before.outages), str(after.outages)]
    elif kind == "duplicated":
        values = [format_duration(before.duplicated, lang), format_duration(after.duplicated, lang)]
    elif before.available != after.available:
        return ""  # An outage that has not ended can look shorter than one that has.
    else:
        values = [format_duration(before.downtime, lang), format_duration(after.downtime, lang)]
        if not after.available:
            key = "downtime.ongoing"
        elif phase == "chance":
            key = "downtime.chance"
        elif phase:
            key = f"downtime.{phase}.{'longer' if after.downtime > before.downtime else 'shorter'}"
    fields = {"resource": after.resource, "before": values[0], "after": values[1], "count": after.outages}
    return translate(f"what_if.differs.{key}", lang, **fields)


def _describe_fencing(first: Timeline, second: Timeline, lang: str) -> str:
    """Say which nodes are fenced, if that differs."""
    counts = [Counter(event.node for event in timeline.fencings) for timeline in (first, second)]
    if counts[0] == counts[1]:
        return ""
    before, after = (
        format_list([node if number == 1 else f"{node} (×{number})" for node, number in each.items()], lang)
        for each in counts
    )
    if not before:
        return translate("what_if.differs.fenced.added", lang, after=after)
    if not after:
        return translate("what_if.differs.fenced.removed", lang, before=before)
    return translate("what_if.differs.fenced", lang, before=before, after=after)


def _list_others(summaries: Mapping[str, SummaryPair], resource: str, timeline: Timeline) -> list[str]:
    """Return the other resources that differ. A group or clone is left out if one of its members stands for it."""
    differing = [name for name, pair in summaries.items() if list_differences(*pair)]
    others = []
    for name in differing:
        members = set(timeline.configuration.members.get(name, ())) - {name}
        if name != resource and members.isdisjoint(differing):
            others.append(name)
    return others

