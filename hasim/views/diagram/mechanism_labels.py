"""Serialize the quorum, link, fencing, storage, and timer state of a `ClusterView` as JSON for the diagram."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import ceil
from textwrap import shorten
from typing import Final

from hasim.i18n import format_list, translate
from hasim.views.cluster import MEMBER_STATES, ClusterView, HostView, NodeView, Selection
from hasim.views.connectivity import find_broken_links, group_nodes
from hasim.views.diagram.data import (
    BrokenLinkData,
    CountdownData,
    DeviceData,
    FactData,
    MechanismsData,
    PartitionData,
    SettingData,
    VotesData,
)
from hasim.views.mechanisms import Countdown, DiskView, FencingView, VoteCount

_MAX_LISTED_LINKS: Final = 4
_MAX_REASON_LENGTH: Final = 110


def serialize_mechanisms(view: ClusterView, lang: str) -> MechanismsData:
    """Serialize the parts of a frame that explain the placement. Mechanisms that the cluster does not use are empty."""
    mechanisms = view.mechanisms
    groups = group_nodes(view)
    is_split = sum(any(name in mechanisms.votes for name in group) for group in groups) > 1
    devices = [_serialize_disk(view, disk, lang) for disk in mechanisms.disks]
    devices += [_serialize_host(view, host, lang) for host in view.hosts]
    # If the row wraps, the devices whose wires matter most must stay next to the nodes.
    devices.sort(key=lambda device: device["icon"] in ("gateway", "other"))
    dead = ((item.resource.id, item.node.name) for item in view.instances if item.state == "dead")
    return {
        "links": [sorted(sorted(pair) for pair in cuts) for cuts in mechanisms.links],
        "partitions": [_serialize_partition(view, group, is_split, lang) for group in groups]
        if view.has_network
        else None,
        "broken_links": _serialize_broken_links(view, groups, lang),
        "facts": {node.name: facts for node in view.nodes if (facts := list(_list_facts(view, node, lang)))},
        "devices": devices,
        "fencing": [
            {
                "origin": item.origin,
                "target": item.target,
                "phase": item.phase,
                "via": _find_address(view, item),
                "request": translate("diagram.message.fence", lang, node=item.target)
                if item.phase == "pending"
                else "",
            }
            for item in mechanisms.fencing
            if item.method != "manual"  # An arrow would suggest that a confirmation powers the node off.
        ],
        "settings": serialize_settings(view, lang),
        "monitors": {
            str(Selection("resource", key)): serialize_countdown(mechanisms.monitors[key], lang)
            for key in dead
            if key in mechanisms.monitors
        },
    }


def serialize_settings(view: ClusterView, lang: str) -> list[SettingData]:
    """Return the state of fencing and the quorum policy, or nothing unless a running cluster has several nodes."""
    mechanisms = view.mechanisms
    policy = mechanisms.quorum_policy
    if not policy or len(view.nodes) < 2:
        return []
    if not mechanisms.fencing_enabled:
        state, tone = translate("setting.value.false", lang), "warning"
    elif not mechanisms.has_fence_device:
        state, tone = translate("diagram.fencing.no_device", lang), "warning"
    else:
        state, tone = translate("setting.value.true", lang), ""
    fencing: SettingData = {
        "label": translate("setting.name.fencing", lang),
        "value": state,
        "option": f"stonith-enabled={str(mechanisms.fencing_enabled).lower()}",
        "tone": tone,
    }
    quorum: SettingData = {
        "label": translate("setting.name.no_quorum_policy", lang),
        "value": policy,
        "option": f"no-quorum-policy={policy}",
        "tone": "warning" if policy == "ignore" else "",
    }
    return [fencing, quorum]


def serialize_countdown(countdown: Countdown | None, lang: str) -> CountdownData | None:
    """Return the label of a timer and the fraction of it that remains."""
    if countdown is None:
        return None
    text = translate(f"diagram.countdown.{countdown.kind}", lang, seconds=ceil(countdown.left / 1000))
    return {"text": text, "fraction": round(min(1, countdown.left / max(1, countdown.total)), 2)}


def _serialize_partition(view: ClusterView, names: list[str], is_split: bool, lang: str) -> PartitionData:
    mechanisms = view.mechanisms
    votes = next((mechanisms.votes[name] for name in names if name in mechanisms.votes), None)
    timer = next((mechanisms.membership[name] for name in names if name in mechanisms.membership), None)
    # Votes are irrelevant in a healthy two-node cluster without a quorum device.
    matters = votes is not None and (is_split or any(mechanisms.links) or votes.expected > 2 or not votes.quorate)
    return {
        "nodes": names,
        "members": [name for name in names if name in mechanisms.votes],
        "votes": _serialize_votes(votes, mechanisms.quorum_policy, lang) if votes and matters else None,
        "countdown": serialize_countdown(timer, lang),
    }


def _serialize_votes(votes: VoteCount, shown_policy: str, lang: str) -> VotesData:
    verdict = translate("diagram.quorum" if votes.quorate else "caption.node.no_quorum", lang)
    notes = [votes.rule]
    if votes.policy not in ("", shown_policy):  # The configurations of two partitions can diverge.
        notes.append(f"no-quorum-policy={votes.policy}")
    return {
        "own": votes.total - votes.device,
        "device": votes.device,
        "missing": max(0, votes.expected - votes.total),
        "quorate": votes.quorate,
        "verdict": verdict,
        "text": translate("diagram.votes", lang, total=votes.total, expected=votes.expected, needed=votes.needed),
        "note": ", ".join(filter(None, notes)),
        "help": translate(f"diagram.rule.{votes.rule}", lang) if votes.rule else "",
    }


def _serialize_broken_links(view: ClusterView, groups: Sequence[Sequence[str]], lang: str) -> list[BrokenLinkData]:
    """Return the cut links that the partitions do not imply."""
    links = view.mechanisms.links
    broken: list[BrokenLinkData] = [
        {
            "text": f"{a} ✂ {b}" + (f" ({translate('diagram.link', lang, number=number)})" if len(links) > 1 else ""),
            "selection": str(Selection("link", (a, b))),
        }
        for number, cuts in enumerate(links)
        for a, b in find_broken_links(groups, cuts)
    ]
    if len(broken) > _MAX_LISTED_LINKS:
        broken[_MAX_LISTED_LINKS - 1]["text"] += f" +{len(broken) - _MAX_LISTED_LINKS}"
    return broken[:_MAX_LISTED_LINKS]


def _create_fact(icon: str, tone: str, text: str, countdown: CountdownData | None = None) -> FactData:
    return {"icon": icon, "tone": tone, "text": text, "countdown": countdown}


def _list_facts(view: ClusterView, node: NodeView, lang: str) -> Iterator[FactData]:
    """Yield the lines at the bottom of a node's card."""
    mechanisms, name = view.mechanisms, node.name
    for failure in mechanisms.failures:
        if failure.node == name:
            text = translate("diagram.failure", lang, resource=failure.resource, operation=failure.operation)
            reason = shorten(failure.reason, _MAX_REASON_LENGTH, placeholder=" …")
            yield _create_fact("failure", "error", f"{text}: {reason}" if reason else text)
    yield from _list_storage_facts(view, name, lang)
    for number, unplugged in enumerate(mechanisms.unplugged):
        if name in unplugged:
            link = f" ({translate('diagram.link', lang, number=number)})" if len(mechanisms.unplugged) > 1 else ""
            yield _create_fact("cut", "error", translate("diagram.unplugged", lang) + link)
    if watchdog := mechanisms.watchdogs.get(name):
        if watchdog.countdown:
            text = translate(f"diagram.watchdog.{watchdog.reason}", lang)
            yield _create_fact("watchdog", "error", text, serialize_countdown(watchdog.countdown, lang))
        else:
            yield _create_fact("watchdog", "", translate("diagram.watchdog", lang, seconds=watchdog.timeout // 1000))
    # Narrow cards have space only for short, important notes on how other partitions see the node.
    has_wide_cards = len(view.nodes) <= 3
    fencing = [item for item in mechanisms.fencing if item.target == name]
    for observer, state in mechanisms.beliefs.get(name, {}).items():
        if state == "unclean" and node.state != "unclean":
            message = "diagram.peer_view.unclean" if has_wide_cards else "diagram.peer_view.unclean.short"
            yield _create_fact("belief", "error", translate(message, lang, node=observer, target=name))
        elif state in MEMBER_STATES and node.state in ("off", "booting"):
            yield _create_fact(
                "belief", "warning", translate("diagram.peer_view.online", lang, node=observer, target=name)
            )
        elif state == "offline" and node.state in MEMBER_STATES and not fencing and has_wide_cards:
            yield _create_fact(
                "belief", "warning", translate("diagram.peer_view.offline", lang, node=observer, target=name)
            )
    for item in fencing:
        yield _create_fact(
            "fence", "error", _label_fencing(item, node, lang), serialize_countdown(item.countdown, lang)
        )


def _label_fencing(fencing: FencingView, target: NodeView, lang: str) -> str:
    key = f"diagram.fencing.{fencing.phase}.{fencing.method}".rstrip(".")
    if (fencing.phase, fencing.method, target.state) == ("done", "device", "off"):
        key += ".off"  # The requested action may be "reboot" although the node stays off.
    return translate(key, lang, node=fencing.origin, device=fencing.device, action=fencing.action)


def _list_storage_facts(view: ClusterView, node: str, lang: str) -> Iterator[FactData]:
    mechanisms = view.mechanisms
    for replica in mechanisms.replicas:
        if replica.node == node:
            tone = {"Connected": "", "Connecting": "warning", "StandAlone": "error"}[replica.connection]
            text = f"DRBD {replica.resource}: {replica.role}, {replica.disk}, {replica.connection}"
            yield _create_fact("disk", tone, text)
    for mount in mechanisms.mounts:
        if mount.node == node:
            text = translate("diagram.mount", lang, directory=mount.directory, fstype=mount.fstype)
            yield _create_fact("disk", "error" if mount.unsafe else "ok", text)
    for disk in mechanisms.disks:
        if node in disk.lost:
            yield _create_fact("cut", "error", translate("diagram.disk.lost", lang, disk=disk.path))


def _find_address(view: ClusterView, fencing: FencingView) -> str:
    """Return the host through which a node is fenced, or "" if there is none."""
    hosts = [host for host in view.hosts if host.kind == "fence"]
    if fencing.phase == "failed":  # A failed operation does not record its devices.
        return hosts[0].name if len(hosts) == 1 else ""
    return next((host.name for host in hosts if fencing.device in host.devices), "")


def _list_running(view: ClusterView) -> list[str]:
    return [node.name for node in view.nodes if not node.host and node.state not in ("off", "booting")]


def _serialize_host(view: ClusterView, host: HostView, lang: str) -> DeviceData:
    running = _list_running(view)
    lost = [name for name in running if host.down or name in host.unreachable_from]
    wires = dict.fromkeys(running, "") | dict.fromkeys(lost, "lost")
    if host.down:
        note = translate("diagram.host.down", lang)
    elif lost:
        note = f"✂ {', '.join(lost)}"
    else:
        note = ""
    if host.kind == "quorum":
        voted = [name for name, votes in view.mechanisms.votes.items() if votes.device and name not in lost]
        wires |= dict.fromkeys(voted, "vote")
        if voted and len(voted) < len(view.mechanisms.votes):
            note = translate("diagram.host.votes", lang, nodes=format_list(voted, lang))
    title = translate(f"diagram.host.{host.kind}", lang)
    return {
        "name": host.name,
        "icon": host.kind,
        "title": f"{title} {', '.join(host.devices)}".strip(),
        "note": note,
        "tone": "error" if host.down else "accent" if note and not lost else "lost" if lost else "",
        "wires": wires,
        "selection": str(Selection("host", (host.name,))),
        "is_needed": host.is_needed,
    }


def _serialize_disk(view: ClusterView, disk: DiskView, lang: str) -> DeviceData:
    running = _list_running(view)
    mounts = [mount for mount in view.mechanisms.mounts if disk.path in mount.disks]
    wires = dict.fromkeys(running, "") | {mount.node: "conflict" if mount.unsafe else "mounted" for mount in mounts}
    notes = [
        translate("diagram.disk.owner", lang, group=group, node=node) for group, node in disk.owners.items() if node
    ]
    is_unsafe = any(mount.unsafe for mount in mounts)
    return {
        "name": disk.path,
        "icon": "disk",
        "title": translate("diagram.disk", lang),
        "note": translate("diagram.disk.unsafe", lang) if is_unsafe else "; ".join(notes),
        "tone": "error" if is_unsafe else "",
        "wires": wires | {name: "lost" for name in disk.lost if name in running},
        "selection": "",
        "is_needed": True,
    }
