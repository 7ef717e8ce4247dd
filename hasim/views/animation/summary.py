"""Summarises a film in one sentence: what was done, who noticed, what resulted, and how clients were affected."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from hasim.i18n import say
from hasim.pacemaker.http_client import Outage
from hasim.views.animation.caption_context import Cast, apart, nodes
from hasim.views.animation.captions import CAUSE, Line
from hasim.views.animation.sentences import sentences, text
from hasim.views.cluster import MEMBER_STATES, ClusterView

Places = Mapping[str, frozenset[str]]
"""The nodes where each resource runs."""

CAUSES: Final = 3
"""The greatest number of causes that are described; of the others, only the number is given."""
GROUPS: Final = 3
"""The greatest number of groups of resources whose changes are described separately."""
SILENT: Final = ("fault.power-off", "fault.broken", "fault.cut", "fault.unplug")
"""Keys of faults that the nodes notice because another node is silent."""
CUT: Final = ("fault.cut", "fault.unplug")
"""Keys of faults that part the nodes of a cluster."""
SPLITS: Final = ("split", "split.sides", "split.parts")
FAILED: Final = ("failed.start", "failed.stop", "failed.other", "fencing.failed")
RESETS: Final = ("reset", "reset.quorum", "reset.disks", "reset.software", "reset.message", "fatal")
"""Keys of lines after which a machine has reset itself, or Pacemaker has ended for good."""
WAY: Final = frozenset((*FAILED, *RESETS, "fenced", "fenced.said", "fenced.alive", *SPLITS))
"""Keys of lines that are mentioned between the causes and the results."""
ABOUT: Final = frozenset(("joined", "met", "up", "mounted", "torn", "promoted"))
"""Keys of lines that are mentioned before or after the results for the resources, depending on their time."""
STARTS: Final = ("started", "again", "over", "too", "live")


@dataclass(frozen=True, slots=True)
class Ends:
    """The first and the last view of a film."""

    first: ClusterView
    last: ClusterView


def places(view: ClusterView, *, seen: bool = False) -> dict[str, frozenset[str]]:
    """The nodes where each resource runs; with `seen`, also those where it has died or failed."""
    found: dict[str, set[str]] = {}
    for instance in view.instances:
        if seen or instance.state not in ("dead", "failed", "blocked"):
            found.setdefault(instance.resource.id, set()).add(instance.node.name)
    return {name: frozenset(where) for name, where in found.items()}


def seen_in(line: Line, where: Places) -> Iterator[Line]:
    """A line about a start, as it agrees with `where` everything runs in the picture beside it."""
    if line.key not in STARTS:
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


def tale(lines: Sequence[Line], ends: Ends, missed: Sequence[Outage], known: Cast, lang: str) -> str:
    """The summary; "" if nothing worth mentioning happened."""
    merged = _merged(lines)
    names = {name for line in lines for name in line.names} | known.kinds.keys()
    started = max((line.time for line in merged if line.key in STARTS and not known.quiet(line.what[0])), default=0)
    told = [*_done(merged, lines, known, lang), *_way(merged, lines, known, lang)]
    about = list(_about(merged, ends.last))
    told += [each.words(known, lang) for each in about if each.time <= started]
    told += _results(merged, lines, ends, known, lang)
    told += [each.words(known, lang) for each in about if each.time > started]
    if alone := _without_quorum(ends):
        told.append(say("film.result.quorum", lang, node=nodes(alone, lang)))
    if not any(told):
        return ""
    felt = _felt(ends, missed, lang)
    if lang == "ja":  # a separate sentence for clients: one would be too long
        return text([sentences(told, lang, names), sentences([felt], lang)], lang)
    return sentences([*told, felt], lang, names)


def _about(merged: Sequence[Line], last: ClusterView) -> Iterator[Line]:
    """The lines about what came about, without machines that came back and are gone again at the end."""
    off = {node.name for node in last.nodes if node.display_state == "off"}
    out = off | {node.name for node in last.nodes if node.display_state in ("booting", "stopped", "offline")}
    for line in merged:
        gone = out if line.key in ("joined", "met") else off
        there = tuple(node for node in line.nodes if node not in gone)
        if line.key in ABOUT and (not line.nodes or len(there) > (line.key == "met")):
            yield replace(line, nodes=there) if line.key in ("joined", "met", "up") else line


def _merged(lines: Sequence[Line]) -> list[Line]:
    """Join lines that say the same of different things, wherever they are."""
    found: list[Line] = []
    for line in lines:
        for index, other in enumerate(found):
            both = other.joined(line)
            if both is not None:
                found[index] = both
                break
        else:
            found.append(line)
    return found


def _done(merged: Sequence[Line], lines: Sequence[Line], known: Cast, lang: str) -> Iterator[str]:
    """What was done, and how often."""
    causes = [each for each in merged if each.weight == CAUSE]
    told = causes
    if len(causes) > CAUSES + 1:  # what broke matters more than what was configured
        first = sorted(causes, key=lambda each: not each.key.startswith(("killed", "fault")))[:CAUSES]
        told = [each for each in causes if each in first]
    for each in told:
        times = sum(1 for line in lines if line.key == each.key and line.key.startswith("killed"))
        words = each.words(known, lang)
        yield say("film.times", lang, text=words, count=times) if times > len(each.nodes) else words
    if len(told) < len(causes):
        yield say("film.more", lang, count=len(causes) - len(told))


def _way(merged: Sequence[Line], lines: Sequence[Line], known: Cast, lang: str) -> Iterator[str]:
    """How the cluster noticed a failure, and what it did about it."""
    killed = [each for each in lines if each.key == "killed"]
    noticed = [each for each in lines if each.key.startswith("noticed")]
    if noticed and len(killed) == 1:
        yield say("film.monitor.after", lang, seconds=max(1, round((noticed[0].time - killed[0].time) / 1000)))
    elif noticed and killed:
        yield say("film.monitor", lang)
    silent = [each for each in lines if each.key in SILENT]
    lost = next((each for each in lines if each.key == "left"), None)
    if len(silent) == 1 and lost is not None and lost.time > silent[0].time:
        seconds = max(1, round((lost.time - silent[0].time) / 1000))
        yield say("film.silence", lang, node=nodes(lost.nodes, lang), seconds=seconds)
    cut = any(each.key in CUT for each in lines)  # which says already that the nodes have lost each other
    for each in merged:
        if (each.key in WAY and not (cut and each.key in SPLITS)) or (each.key.startswith("noticed") and not killed):
            yield each.words(known, lang)


def _results(merged: Sequence[Line], lines: Sequence[Line], ends: Ends, known: Cast, lang: str) -> Iterator[str]:
    """Which resources run elsewhere, run again or have stopped; if there are none, other results."""
    moves = list(_moves(merged, ends, known))
    groups: dict[tuple[str, Collection[str]], dict[str, Collection[str]]] = {}
    for name, key, old, new in moves:
        groups.setdefault((key, frozenset(new)), {})[name] = old
    if mixed := len(groups) > GROUPS:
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
        values = {"what": known.names(names, lang), "node": (apart if several else nodes)(sorted(new), lang)}
        failure = next(
            (limits[name, node] for name in names for node in sorted(names[name]) if (name, node) in limits), None
        )
        full = failure is not None and key in ("over", "gone") and failure["count"] >= failure["limit"]
        if failure is not None and (full or (key == "again" and killed)):
            key, values = f"{key}.failure", values | {each: str(failure[each]) for each in ("count", "limit")}
        yield say(f"film.result.{key}", lang, **values)
    if not groups and not _without_quorum(ends):
        if not any(line.key in WAY | ABOUT for line in merged):
            runs = places(ends.last)
            seen = [each for line in lines if line.key in STARTS for each in seen_in(line, runs)]
            yield from (line.words(known, lang) for line in _merged(seen))
        if any(line.key == "prefer" for line in merged):
            yield say("film.result.stays", lang)


def _without_quorum(ends: Ends) -> list[str]:
    """The nodes without quorum at the end, if there are others than at the beginning."""
    first, last = ([n.name for n in each.nodes if n.quorate is False] for each in (ends.first, ends.last))
    return last if set(last) - set(first) else []


def _moves(
    merged: Sequence[Line], ends: Ends, known: Cast
) -> Iterator[tuple[str, str, Collection[str], Collection[str]]]:
    """The resources whose place or state changed: name, kind of change, and the nodes where they ran and run."""
    before, after = places(ends.first), places(ends.last)
    known_at = places(ends.first, seen=True)
    started = {name for line in merged if line.key in STARTS for name in line.what}
    instances = {instance.resource.id: instance for instance in ends.last.instances}
    sides = {node.name: node.partition for node in ends.last.nodes}
    configured = {resource.id for resource in ends.last.resources}
    for name in known.kinds:
        old, new = before.get(name, frozenset()), after.get(name, frozenset())
        if known.quiet(name) or name not in configured or (old == new and name not in started):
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


def _felt(ends: Ends, missed: Sequence[Outage], lang: str) -> str:
    """How clients were affected: how long they were not served, or that they are not served at the end."""
    old, new = ends.first.client, ends.last.client
    if new is None:
        return ""
    served = old is None or old.served
    if not new.served:
        return say(f"film.now.{new.result}" if served else "film.felt.still", lang)
    if not served:
        return say("film.felt.again", lang)
    end = ends.last.time / 1000
    seconds = round(sum((each.end or end) - each.start for each in missed))
    seen = {word for each in missed for word in each.seen.split(", ")}
    if not seconds:
        return ""
    only = next(iter(seen)) if len(seen) == 1 else "mixed"
    return say(f"film.felt.{only}", lang, seconds=seconds)
