"""Summarize an animation: the causes, the cluster's reaction, the results and the impact on clients."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from hasim.i18n import join_sentences, translate
from hasim.pacemaker.http_client import ClientOutage
from hasim.views.animation.caption_context import CaptionContext, format_distinct_nodes, format_nodes
from hasim.views.animation.captions import CAUSE, START_KEYS, Caption
from hasim.views.cluster import MEMBER_STATES, ClusterView

MAX_CHAINED_CLAUSES: Final = 3
"""The maximum number of chained clauses in one sentence."""
CJK_SPACE: Final = re.compile(r"(?<=[\u3000-\u9fff\uff00-\uffef]) (?=[\u3000-\u9fff\uff00-\uffef])")
"""A space between two CJK characters, left by a template that expected a Latin name."""


def has_chained_clauses(lang: str) -> bool:
    """Return whether the clauses of a language are stems that need an ending."""
    return translate("film.clause.style", lang) == "chained"


def join_clauses(clauses: Iterable[str], lang: str, names: Collection[str] = ()) -> str:
    """Join distinct clauses into sentences. A sentence that starts with one of the `names` is not capitalized."""
    distinct = [clause for clause in dict.fromkeys(clauses) if clause]
    if has_chained_clauses(lang):
        return _chain_clauses(distinct, lang)
    sentences: list[str] = []
    for clause in distinct:
        if sentences and not sentences[-1].endswith(".") and not clause.endswith("."):
            sentences[-1] += f"; {clause}"
        else:
            sentences.append(_capitalize(clause, names))
    return join_sentences((f"{sentence.removesuffix('.')}." for sentence in sentences), lang)


def _chain_clauses(clauses: list[str], lang: str) -> str:
    full_stop = translate("sentence.end", lang)
    sentences: list[str] = []
    chain: list[str] = []
    for index, clause in enumerate(clauses, 1):
        stem, _, remark = clause.partition("|")
        if stem.endswith(full_stop):
            sentences.append("".join([*chain, stem]))
            chain = []
        elif len(chain) + 1 == MAX_CHAINED_CLAUSES or index == len(clauses) or clauses[index].endswith(full_stop):
            sentences.append("".join([*chain, translate("film.clause.final", lang, stem=stem, remark=remark)]))
            chain = []
        else:
            chain.append(translate("film.clause.continued", lang, stem=stem, remark=remark))
    return CJK_SPACE.sub("", join_sentences(sentences, lang))


def _capitalize(text: str, names: Collection[str]) -> str:
    first = re.match(r"[\w.:-]*", text)
    return text if first is not None and first[0] in names else text[:1].upper() + text[1:]


Locations = Mapping[str, frozenset[str]]
"""The nodes where each resource runs."""

MAX_CAUSES: Final = 3
"""Further causes are reported only as a count."""
MAX_RESULT_GROUPS: Final = 3
"""With more groups of resources than this, results are grouped by kind instead of by node."""
SILENT_FAULT_KEYS: Final = ("fault.power-off", "fault.broken", "fault.cut", "fault.unplug")
"""Faults that are detected because a node stops responding."""
NETWORK_FAULT_KEYS: Final = ("fault.cut", "fault.unplug")
"""Faults that partition the cluster."""
SPLIT_KEYS: Final = ("split", "split.sides", "split.parts")
FAILURE_KEYS: Final = ("failed.start", "failed.stop", "failed.other", "fencing.failed")
RESET_KEYS: Final = ("reset", "reset.quorum", "reset.disks", "reset.software", "reset.message", "fatal")
"""Captions of a node that resets itself or whose Pacemaker exits permanently."""
REACTION_KEYS: Final = frozenset((*FAILURE_KEYS, *RESET_KEYS, "fenced", "fenced.said", "fenced.alive", *SPLIT_KEYS))
"""Captions that are placed between the causes and the results."""
SIDE_EFFECT_KEYS: Final = frozenset(("joined", "met", "up", "mounted", "torn", "promoted"))
"""Captions that are placed before or after the results, depending on their time."""


@dataclass(frozen=True, slots=True)
class EndpointViews:
    """The first and the last view of an animation."""

    first: ClusterView
    last: ClusterView


def locate_resources(view: ClusterView, *, include_failed: bool = False) -> dict[str, frozenset[str]]:
    """Return the nodes on which each resource runs, optionally also where it has died or failed."""
    locations: dict[str, set[str]] = {}
    for instance in view.instances:
        if include_failed or instance.state not in ("dead", "failed", "blocked"):
            locations.setdefault(instance.resource.id, set()).add(instance.node.name)
    return {name: frozenset(nodes) for name, nodes in locations.items()}


def reconcile_start(caption: Caption, locations: Locations) -> Iterator[Caption]:
    """Split and reword the caption of a start so that it agrees with the `locations` in its frame."""
    if caption.key not in START_KEYS:
        yield caption
        return
    groups: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for name in caption.resources:
        running_on = locations.get(name, frozenset())
        running, stopped = (
            tuple(node for node in caption.nodes if (node in running_on) is runs) for runs in (True, False)
        )
        is_sole = caption.key == "too" and running_on <= {*running}
        for key, nodes in (("over" if is_sole else caption.key, running), ("briefly", stopped)):
            if nodes:
                groups.setdefault((key, nodes), []).append(name)
    yield from (
        replace(caption, key=key, resources=tuple(names), nodes=nodes) for (key, nodes), names in groups.items()
    )


def summarize(
    captions: Sequence[Caption],
    ends: EndpointViews,
    outages: Sequence[ClientOutage],
    context: CaptionContext,
    lang: str,
) -> str:
    """Return the summary, or "" if nothing notable happened."""
    merged = _merge_captions(captions)
    names = {name for caption in captions for name in caption.names} | context.kinds.keys()
    starts = [caption for caption in merged if caption.key in START_KEYS]
    last_start = max((start.time for start in starts if not context.is_background(start.resources[0])), default=0)
    clauses = [*_describe_causes(merged, captions, context, lang), *_describe_reaction(merged, captions, context, lang)]
    side_effects = list(_select_side_effects(merged, ends.last))
    clauses += [effect.format(context, lang) for effect in side_effects if effect.time <= last_start]
    clauses += _describe_results(merged, captions, ends, context, lang)
    clauses += [effect.format(context, lang) for effect in side_effects if effect.time > last_start]
    if inquorate := _find_inquorate_nodes(ends):
        clauses.append(translate("film.result.quorum", lang, node=format_nodes(inquorate, lang)))
    if not any(clauses):
        return ""
    impact = _describe_client_impact(ends, outages, lang)
    if has_chained_clauses(lang):  # A single sentence would be too long.
        return join_sentences([join_clauses(clauses, lang, names), join_clauses([impact], lang)], lang)
    return join_clauses([*clauses, impact], lang, names)


def _select_side_effects(merged: Sequence[Caption], last: ClusterView) -> Iterator[Caption]:
    """Yield the side effects, without nodes that came back but are absent again at the end."""
    off = {node.name for node in last.nodes if node.display_state == "off"}
    absent = off | {node.name for node in last.nodes if node.display_state in ("booting", "stopped", "offline")}
    for caption in merged:
        excluded = absent if caption.key in ("joined", "met") else off
        remaining = tuple(node for node in caption.nodes if node not in excluded)
        if caption.key in SIDE_EFFECT_KEYS and (not caption.nodes or len(remaining) > (caption.key == "met")):
            yield replace(caption, nodes=remaining) if caption.key in ("joined", "met", "up") else caption


def _merge_captions(captions: Sequence[Caption]) -> list[Caption]:
    """Merge similar captions regardless of their time."""
    result: list[Caption] = []
    for caption in captions:
        for index, other in enumerate(result):
            merged = other.merge(caption)
            if merged is not None:
                result[index] = merged
                break
        else:
            result.append(caption)
    return result


def _describe_causes(
    merged: Sequence[Caption], captions: Sequence[Caption], context: CaptionContext, lang: str
) -> Iterator[str]:
    """Describe what was done, and how often."""
    causes = [cause for cause in merged if cause.priority == CAUSE]
    selected = causes
    if len(causes) > MAX_CAUSES + 1:  # failures take precedence over configuration changes
        first = sorted(causes, key=lambda cause: not cause.key.startswith(("killed", "fault")))[:MAX_CAUSES]
        selected = [cause for cause in causes if cause in first]
    for cause in selected:
        count = sum(1 for other in captions if other.key == cause.key and other.key.startswith("killed"))
        clause = cause.format(context, lang)
        yield translate("film.times", lang, text=clause, count=count) if count > len(cause.nodes) else clause
    if len(selected) < len(causes):
        yield translate("film.more", lang, count=len(causes) - len(selected))


def _describe_reaction(
    merged: Sequence[Caption], captions: Sequence[Caption], context: CaptionContext, lang: str
) -> Iterator[str]:
    """Describe how the cluster detected a failure and responded to it."""
    killed = [caption for caption in captions if caption.key == "killed"]
    noticed = [caption for caption in captions if caption.key.startswith("noticed")]
    if noticed and len(killed) == 1:
        yield translate("film.monitor.after", lang, seconds=max(1, round((noticed[0].time - killed[0].time) / 1000)))
    elif noticed and killed:
        yield translate("film.monitor", lang)
    silent = [caption for caption in captions if caption.key in SILENT_FAULT_KEYS]
    lost = next((caption for caption in captions if caption.key == "left"), None)
    if len(silent) == 1 and lost is not None and lost.time > silent[0].time:
        seconds = max(1, round((lost.time - silent[0].time) / 1000))
        yield translate("film.silence", lang, node=format_nodes(lost.nodes, lang), seconds=seconds)
    is_cut = any(caption.key in NETWORK_FAULT_KEYS for caption in captions)  # the fault already implies the split
    for caption in merged:
        if (caption.key in REACTION_KEYS and not (is_cut and caption.key in SPLIT_KEYS)) or (
            caption.key.startswith("noticed") and not killed
        ):
            yield caption.format(context, lang)


def _describe_results(
    merged: Sequence[Caption], captions: Sequence[Caption], ends: EndpointViews, context: CaptionContext, lang: str
) -> Iterator[str]:
    """Describe the resources that moved, restarted or stopped, or else any other results."""
    moves = list(_find_moves(merged, ends, context))
    groups: dict[tuple[str, Collection[str]], dict[str, Collection[str]]] = {}
    for name, key, old, new in moves:
        groups.setdefault((key, frozenset(new)), {})[name] = old
    if mixed := len(groups) > MAX_RESULT_GROUPS:
        groups = {}
        for key in dict.fromkeys(key for _, key, _, _ in moves):
            same_kind = [move for move in moves if move[1] == key]
            nodes = frozenset(node for *_, new in same_kind for node in new)
            groups[key, nodes] = {name: old for name, _, old, _ in same_kind}
    killed = any(caption.key == "killed" for caption in merged)  # otherwise the failure has its own clause
    limits = {
        (name, node): caption.values
        for caption in merged
        if caption.key == "noticed"
        for name in caption.resources
        for node in caption.nodes
    }
    for (key, new), names in groups.items():
        is_spread = mixed and key in ("started", "again", "over")
        values = {
            "what": context.format_resources(names, lang),
            "node": (format_distinct_nodes if is_spread else format_nodes)(sorted(new), lang),
        }
        failure = next(
            (limits[name, node] for name in names for node in sorted(names[name]) if (name, node) in limits), None
        )
        at_threshold = failure is not None and key in ("over", "gone") and failure["count"] >= failure["limit"]
        if failure is not None and (at_threshold or (key == "again" and killed)):
            count = failure["limit" if at_threshold else "count"]
            key, values = f"{key}.failure", values | {"count": str(count), "limit": str(failure["limit"])}
        yield translate(f"film.result.{key}", lang, **values)
    if not groups and not _find_inquorate_nodes(ends):
        if not any(caption.key in REACTION_KEYS | SIDE_EFFECT_KEYS for caption in merged):
            locations = locate_resources(ends.last)
            starts = [caption for caption in captions if caption.key in START_KEYS]
            reconciled = [part for start in starts for part in reconcile_start(start, locations)]
            yield from (caption.format(context, lang) for caption in _merge_captions(reconciled))
        if any(caption.key == "prefer" for caption in merged):
            yield translate("film.result.stays", lang)


def _find_inquorate_nodes(ends: EndpointViews) -> list[str]:
    """Return the nodes without quorum at the end, if any of them has newly lost it."""
    first, last = ([node.name for node in view.nodes if node.quorate is False] for view in (ends.first, ends.last))
    return last if set(last) - set(first) else []


def _find_moves(
    merged: Sequence[Caption], ends: EndpointViews, context: CaptionContext
) -> Iterator[tuple[str, str, Collection[str], Collection[str]]]:
    """Yield the name, message key, old nodes and new nodes of each resource whose location or state changed."""
    before, after = locate_resources(ends.first), locate_resources(ends.last)
    last_seen = locate_resources(ends.first, include_failed=True)
    started = {name for caption in merged if caption.key in START_KEYS for name in caption.resources}
    instances = {instance.resource.id: instance for instance in ends.last.instances}
    partitions = {node.name: node.partition for node in ends.last.nodes}
    configured = {resource.id for resource in ends.last.resources}
    for name in context.kinds:
        old, new = before.get(name, frozenset()), after.get(name, frozenset())
        if context.is_background(name) or name not in configured or (old == new and name not in started):
            continue
        old = old or (last_seen.get(name, frozenset()) if new else old)
        instance = instances.get(name)
        if old == new:
            key = "again" if new else "gone"
        elif len(new) > 1 or len(old) > 1:
            is_split = len({partitions[node] for node in new}) > 1
            key = ("brain" if is_split else "double") if len(new) > 1 else "single" if new else "gone"
        elif new:
            key = "over" if old else "started"
        elif instance and instance.state == "dead":
            node = instance.node
            key, new = ("unnoticed", new) if node.display_state in MEMBER_STATES else ("waits", frozenset((node.name,)))
        else:
            key = "blocked" if instance and instance.state in ("failed", "blocked") else "gone"
        yield name, key, old, new


def _describe_client_impact(ends: EndpointViews, outages: Sequence[ClientOutage], lang: str) -> str:
    """Describe how long clients were not served, or that they are still not served."""
    old, new = ends.first.client, ends.last.client
    if new is None:
        return ""
    was_served = old is None or old.served
    if not new.served:
        return translate(f"film.now.{new.result}" if was_served else "film.felt.still", lang)
    if not was_served:
        return translate("film.felt.again", lang)
    end = ends.last.time / 1000
    seconds = round(sum((outage.end or end) - outage.start for outage in outages))
    symptoms = {symptom for outage in outages for symptom in outage.seen.split(", ")}
    if not seconds:
        return ""
    key = next(iter(symptoms)) if len(symptoms) == 1 else "mixed"
    return translate(f"film.felt.{key}", lang, seconds=seconds)
