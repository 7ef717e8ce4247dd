"""Summarises a film in one sentence: what was done, who noticed, what resulted, and how clients were affected."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from hasim.i18n import join_sentences, translate
from hasim.pacemaker.http_client import ClientOutage
from hasim.views.animation.caption_context import CaptionContext, format_distinct_nodes, format_nodes
from hasim.views.animation.captions import CAUSE, Caption
from hasim.views.animation.sentences import has_chained_clauses, join_clauses
from hasim.views.cluster import MEMBER_STATES, ClusterView

Locations = Mapping[str, frozenset[str]]
"""The nodes where each resource runs."""

MAX_CAUSES: Final = 3
"""The greatest number of causes that are described; of the others, only the number is given."""
MAX_RESULT_GROUPS: Final = 3
"""The greatest number of groups of resources whose changes are described separately."""
SILENT_FAULT_KEYS: Final = ("fault.power-off", "fault.broken", "fault.cut", "fault.unplug")
"""Keys of faults that the nodes notice because another node is silent."""
NETWORK_FAULT_KEYS: Final = ("fault.cut", "fault.unplug")
"""Keys of faults that part the nodes of a cluster."""
SPLIT_KEYS: Final = ("split", "split.sides", "split.parts")
FAILURE_KEYS: Final = ("failed.start", "failed.stop", "failed.other", "fencing.failed")
RESET_KEYS: Final = ("reset", "reset.quorum", "reset.disks", "reset.software", "reset.message", "fatal")
"""Keys of lines after which a machine has reset itself, or Pacemaker has ended for good."""
REACTION_KEYS: Final = frozenset((*FAILURE_KEYS, *RESET_KEYS, "fenced", "fenced.said", "fenced.alive", *SPLIT_KEYS))
"""Keys of lines that are mentioned between the causes and the results."""
SIDE_EFFECT_KEYS: Final = frozenset(("joined", "met", "up", "mounted", "torn", "promoted"))
"""Keys of lines that are mentioned before or after the results for the resources, depending on their time."""
START_KEYS: Final = ("started", "again", "over", "too", "live")


@dataclass(frozen=True, slots=True)
class EndpointViews:
    """The first and the last view of a film."""

    first: ClusterView
    last: ClusterView


def locate_resources(view: ClusterView, *, seen: bool = False) -> dict[str, frozenset[str]]:
    """The nodes where each resource runs; with `seen`, also those where it has died or failed."""
    found: dict[str, set[str]] = {}
    for instance in view.instances:
        if seen or instance.state not in ("dead", "failed", "blocked"):
            found.setdefault(instance.resource.id, set()).add(instance.node.name)
    return {name: frozenset(where) for name, where in found.items()}


def reconcile_start(line: Caption, where: Locations) -> Iterator[Caption]:
    """A line about a start, as it agrees with `where` everything runs in the picture beside it."""
    if line.key not in START_KEYS:
        yield line
        return
    found: dict[tuple[str, tuple[str, ...]], list[str]] = {}
    for name in line.what:
        here = where.get(name, frozenset())
        there, gone = (tuple(node for node in line.nodes if (node in here) is runs) for runs in (True, False))
        alone = line.key == "too" and here <= {*there}
        for key, at in (("over" if alone else line.key, there), ("briefly", gone)):
            if at:
                found.setdefault((key, at), []).append(name)
    yield from (replace(line, key=key, what=tuple(names), nodes=at) for (key, at), names in found.items())


def summarize(
    lines: Sequence[Caption], ends: EndpointViews, missed: Sequence[ClientOutage], known: CaptionContext, lang: str
) -> str:
    """The summary; "" if nothing worth mentioning happened."""
    merged = _merge_captions(lines)
    names = {name for line in lines for name in line.names} | known.kinds.keys()
    started = max(
        (line.time for line in merged if line.key in START_KEYS and not known.is_background(line.what[0])), default=0
    )
    told = [*_describe_causes(merged, lines, known, lang), *_describe_reaction(merged, lines, known, lang)]
    about = list(_select_side_effects(merged, ends.last))
    told += [each.format(known, lang) for each in about if each.time <= started]
    told += _describe_results(merged, lines, ends, known, lang)
    told += [each.format(known, lang) for each in about if each.time > started]
    if alone := _find_inquorate_nodes(ends):
        told.append(translate("film.result.quorum", lang, node=format_nodes(alone, lang)))
    if not any(told):
        return ""
    felt = _describe_client_impact(ends, missed, lang)
    if has_chained_clauses(lang):  # A single sentence would be too long.
        return join_sentences([join_clauses(told, lang, names), join_clauses([felt], lang)], lang)
    return join_clauses([*told, felt], lang, names)


def _select_side_effects(merged: Sequence[Caption], last: ClusterView) -> Iterator[Caption]:
    """The lines about what came about, without machines that came back and are gone again at the end."""
    off = {node.name for node in last.nodes if node.display_state == "off"}
    out = off | {node.name for node in last.nodes if node.display_state in ("booting", "stopped", "offline")}
    for line in merged:
        gone = out if line.key in ("joined", "met") else off
        there = tuple(node for node in line.nodes if node not in gone)
        if line.key in SIDE_EFFECT_KEYS and (not line.nodes or len(there) > (line.key == "met")):
            yield replace(line, nodes=there) if line.key in ("joined", "met", "up") else line


def _merge_captions(lines: Sequence[Caption]) -> list[Caption]:
    """Join lines that say the same of different things, wherever they are."""
    found: list[Caption] = []
    for line in lines:
        for index, other in enumerate(found):
            both = other.merge(line)
            if both is not None:
                found[index] = both
                break
        else:
            found.append(line)
    return found


def _describe_causes(
    merged: Sequence[Caption], lines: Sequence[Caption], known: CaptionContext, lang: str
) -> Iterator[str]:
    """What was done, and how often."""
    causes = [each for each in merged if each.weight == CAUSE]
    told = causes
    if len(causes) > MAX_CAUSES + 1:  # what broke matters more than what was configured
        first = sorted(causes, key=lambda each: not each.key.startswith(("killed", "fault")))[:MAX_CAUSES]
        told = [each for each in causes if each in first]
    for each in told:
        times = sum(1 for line in lines if line.key == each.key and line.key.startswith("killed"))
        words = each.format(known, lang)
        yield translate("film.times", lang, text=words, count=times) if times > len(each.nodes) else words
    if len(told) < len(causes):
        yield translate("film.more", lang, count=len(causes) - len(told))


def _describe_reaction(
    merged: Sequence[Caption], lines: Sequence[Caption], known: CaptionContext, lang: str
) -> Iterator[str]:
    """How the cluster noticed a failure, and what it did about it."""
    killed = [each for each in lines if each.key == "killed"]
    noticed = [each for each in lines if each.key.startswith("noticed")]
    if noticed and len(killed) == 1:
        yield translate("film.monitor.after", lang, seconds=max(1, round((noticed[0].time - killed[0].time) / 1000)))
    elif noticed and killed:
        yield translate("film.monitor", lang)
    silent = [each for each in lines if each.key in SILENT_FAULT_KEYS]
    lost = next((each for each in lines if each.key == "left"), None)
    if len(silent) == 1 and lost is not None and lost.time > silent[0].time:
        seconds = max(1, round((lost.time - silent[0].time) / 1000))
        yield translate("film.silence", lang, node=format_nodes(lost.nodes, lang), seconds=seconds)
    cut = any(
        each.key in NETWORK_FAULT_KEYS for each in lines
    )  # which says already that the nodes have lost each other
    for each in merged:
        if (each.key in REACTION_KEYS and not (cut and each.key in SPLIT_KEYS)) or (
            each.key.startswith("noticed") and not killed
        ):
            yield each.format(known, lang)


def _describe_results(
    merged: Sequence[Caption], lines: Sequence[Caption], ends: EndpointViews, known: CaptionContext, lang: str
) -> Iterator[str]:
    """Which resources run elsewhere, run again or have stopped; if there are none, other results."""
    moves = list(_find_moves(merged, ends, known))
    groups: dict[tuple[str, Collection[str]], dict[str, Collection[str]]] = {}
    for name, key, old, new in moves:
        groups.setdefault((key, frozenset(new)), {})[name] = old
    if mixed := len(groups) > MAX_RESULT_GROUPS:
        groups = {}
        for key in dict.fromkeys(key for _, key, _, _ in moves):
            same = [move for move in moves if move[1] == key]
            where = frozenset(node for *_, new in same for node in new)
            groups[key, where] = {name: old for name, _, old, _ in same}
    killed = any(line.key == "killed" for line in merged)  # else the failure itself has a clause
    limits = {
        (name, node): line.values
        for line in merged
        if line.key == "noticed"
        for name in line.what
        for node in line.nodes
    }
    for (key, new), names in groups.items():
        several = mixed and key in ("started", "again", "over")
        values = {
            "what": known.format_resources(names, lang),
            "node": (format_distinct_nodes if several else format_nodes)(sorted(new), lang),
        }
        failure = next(
            (limits[name, node] for name in names for node in sorted(names[name]) if (name, node) in limits), None
        )
        full = failure is not None and key in ("over", "gone") and failure["count"] >= failure["limit"]
        if failure is not None and (full or (key == "again" and killed)):
            count = failure["limit" if full else "count"]
            key, values = f"{key}.failure", values | {"count": str(count), "limit": str(failure["limit"])}
        yield translate(f"film.result.{key}", lang, **values)
    if not groups and not _find_inquorate_nodes(ends):
        if not any(line.key in REACTION_KEYS | SIDE_EFFECT_KEYS for line in merged):
            runs = locate_resources(ends.last)
            seen = [each for line in lines if line.key in START_KEYS for each in reconcile_start(line, runs)]
            yield from (line.format(known, lang) for line in _merge_captions(seen))
        if any(line.key == "prefer" for line in merged):
            yield translate("film.result.stays", lang)


def _find_inquorate_nodes(ends: EndpointViews) -> list[str]:
    """The nodes without quorum at the end, if there are others than at the beginning."""
    first, last = ([n.name for n in each.nodes if n.quorate is False] for each in (ends.first, ends.last))
    return last if set(last) - set(first) else []


def _find_moves(
    merged: Sequence[Caption], ends: EndpointViews, known: CaptionContext
) -> Iterator[tuple[str, str, Collection[str], Collection[str]]]:
    """The resources whose place or state changed: name, kind of change, and the nodes where they ran and run."""
    before, after = locate_resources(ends.first), locate_resources(ends.last)
    known_at = locate_resources(ends.first, seen=True)
    started = {name for line in merged if line.key in START_KEYS for name in line.what}
    instances = {instance.resource.id: instance for instance in ends.last.instances}
    sides = {node.name: node.partition for node in ends.last.nodes}
    configured = {resource.id for resource in ends.last.resources}
    for name in known.kinds:
        old, new = before.get(name, frozenset()), after.get(name, frozenset())
        if known.is_background(name) or name not in configured or (old == new and name not in started):
            continue
        old = old or (known_at.get(name, frozenset()) if new else old)
        instance = instances.get(name)
        if old == new:
            key = "again" if new else "gone"
        elif len(new) > 1 or len(old) > 1:
            apart = len({sides[node] for node in new}) > 1
            key = ("brain" if apart else "double") if len(new) > 1 else "single" if new else "gone"
        elif new:
            key = "over" if old else "started"
        elif instance and instance.state == "dead":
            node = instance.node
            key, new = ("unnoticed", new) if node.display_state in MEMBER_STATES else ("waits", frozenset((node.name,)))
        else:
            key = "blocked" if instance and instance.state in ("failed", "blocked") else "gone"
        yield name, key, old, new


def _describe_client_impact(ends: EndpointViews, missed: Sequence[ClientOutage], lang: str) -> str:
    """How clients were affected: how long they were not served, or that they are not served at the end."""
    old, new = ends.first.client, ends.last.client
    if new is None:
        return ""
    served = old is None or old.served
    if not new.served:
        return translate(f"film.now.{new.result}" if served else "film.felt.still", lang)
    if not served:
        return translate("film.felt.again", lang)
    end = ends.last.time / 1000
    seconds = round(sum((each.end or end) - each.start for each in missed))
    seen = {word for each in missed for word in each.seen.split(", ")}
    if not seconds:
        return ""
    only = next(iter(seen)) if len(seen) == 1 else "mixed"
    return translate(f"film.felt.{only}", lang, seconds=seconds)
