"""Serialize the quorum, link, fencing, storage, and timer state of a `ClusterView` as JSON for the diagram."""

from collections.abc import Iterator, Sequence
from math import ceil
from typing import Final

from hasim.i18n import format_list, translate
from hasim.views.cluster import ADDRESS, MEMBER_STATES, ClusterView, HostView, NodeView, Selection
from hasim.views.connectivity import find_broken_links, group_nodes
from hasim.views.diagram.data import (
    BrokenLinkData,
    CountdownData,
    DeviceData,
    FactData,
    FencingData,
    MechanismsData,
    PartitionData,
    SettingData,
    VotesData,
)
from hasim.views.mechanisms import Countdown, DiskView, FencingView, VoteCount

_MAX_LISTED_LINKS: Final = 4


def serialize_mechanisms(view: ClusterView, lang: str) -> MechanismsData:
    """Serialize the parts of a frame that explain the placement. Mechanisms that the cluster does not use are empty."""
    mechanisms = view.mechanisms
    groups = group_nodes(view)
    devices = [_serialize_disk(view, disk, lang) for disk in mechanisms.disks]
    devices += [_serialize_host(view, host, lang) for host in view.hosts if host.is_used]
    devices.sort(key=lambda device: device["icon"] in ("gateway", "other"))  # These come last.
    facts = {node.name: list(_list_facts(view, node, lang)) for node in view.nodes}
    # An arrow would suggest that a manual confirmation powers the node off.
    arrows = [_serialize_fencing(item, lang) for item in mechanisms.fencing if item.method != "manual"]
    return {
        "links": [sorted(map(sorted, cuts)) for cuts in mechanisms.links],
        "partitions": _serialize_partitions(view, lang, with_votes=_is_membership_disturbed(view)),
        "broken_links": _serialize_broken_links(view, groups, lang),
        "facts": {name: lines for name, lines in facts.items() if lines},
        "devices": devices,
        "fencing": arrows,
        "settings": serialize_settings(view, lang) if _uses_settings(view) else [],
        "monitors": _serialize_monitors(view, lang),
    }


def _is_membership_disturbed(view: ClusterView) -> bool:
    """Return whether a node or a link is lost, which brings quorum and fencing into play."""
    is_any_node_out = any(node.display_state not in MEMBER_STATES or node.quorate is False for node in view.nodes)
    is_split = any(node.partition for node in view.nodes)
    return is_any_node_out or is_split or any(view.mechanisms.links) or bool(view.mechanisms.frozen)


def _uses_settings(view: ClusterView) -> bool:
    """Return whether fencing and quorum matter. They do not in an intact cluster that has turned both off."""
    mechanisms = view.mechanisms
    are_both_off = not mechanisms.fencing_enabled and mechanisms.quorum_policy == "ignore"
    return mechanisms.maintenance_mode or not are_both_off or len(view.nodes) > 2 or _is_membership_disturbed(view)


def add_deciding_facts(scene: MechanismsData, shown: ClusterView, hidden: ClusterView, lang: str) -> None:
    """Add to the `scene` of a question the settings and the votes that decide its `hidden` result."""
    if _uses_settings(hidden):  # The hidden steps may have changed them.
        scene["settings"] = serialize_settings(hidden, lang)
    if _is_membership_disturbed(hidden):
        scene["partitions"] = _serialize_partitions(shown, lang, with_votes=True)


def _serialize_fencing(fencing: FencingView, lang: str) -> FencingData:
    """Serialize the arrow of a fencing operation, which has a label while the request is pending."""
    is_pending = fencing.phase == "pending"
    return {
        "origin": fencing.origin,
        "target": fencing.target,
        "phase": fencing.phase,
        "request": translate("diagram.message.fence", lang, node=fencing.target) if is_pending else "",
    }


def _serialize_monitors(view: ClusterView, lang: str) -> dict[str, CountdownData | None]:
    """Return the countdown to the next monitor of each instance that has died undetected, by its selection."""
    countdowns = {}
    for instance in view.instances:
        key = (instance.resource.id, instance.node.name)
        if instance.state == "dead" and not instance.resource.failure_ignored and key in view.mechanisms.monitors:
            countdowns[str(Selection("resource", key))] = serialize_countdown(view.mechanisms.monitors[key], lang)
    return countdowns


def serialize_settings(view: ClusterView, lang: str) -> list[SettingData]:
    """Return the state of fencing and the quorum policy, or nothing unless a running cluster has several nodes."""
    mechanisms = view.mechanisms
    if mechanisms.maintenance_mode:  # It suspends both settings, so it takes their place.
        label = translate("diagram.maintenance", lang)
        value = translate("setting.value.true", lang)
        return [{"label": label, "value": value, "option": "maintenance-mode=true", "tone": "maintenance"}]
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
    fraction = min(1, countdown.left / max(1, countdown.total))
    return {"text": text, "fraction": round(fraction, 2)}


def _serialize_partitions(view: ClusterView, lang: str, *, with_votes: bool) -> list[PartitionData] | None:
    """Serialize the groups of nodes, or return None if the view does not describe the network."""
    if not view.has_network:
        return None
    return [_serialize_partition(view, group, with_votes, lang) for group in group_nodes(view)]


def _serialize_partition(view: ClusterView, names: list[str], with_votes: bool, lang: str) -> PartitionData:
    """Serialize a group of nodes, with the votes and the timer of the first one that has them."""
    mechanisms = view.mechanisms
    # A frozen Corosync counts neither votes nor time.
    members = [name for name in names if name in mechanisms.votes and name not in mechanisms.frozen]
    shown_votes = None
    if members:
        votes = mechanisms.votes[members[0]]
        # Votes are irrelevant in a healthy two-node cluster without a quorum device.
        if with_votes or votes.expected > 2 or not votes.quorate:
            shown_votes = _serialize_votes(votes, mechanisms.quorum_policy, lang)
    timer = next((mechanisms.membership[name] for name in names if name in mechanisms.membership), None)
    return {"nodes": names, "members": members, "votes": shown_votes, "countdown": serialize_countdown(timer, lang)}


def _serialize_votes(votes: VoteCount, shown_policy: str, lang: str) -> VotesData:
    """Serialize the votes of a partition. Its no-quorum-policy is named only if it is not `shown_policy`."""
    verdict = translate("diagram.quorum" if votes.quorate else "node.inquorate", lang)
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
    broken: list[BrokenLinkData] = []
    for number, cuts in enumerate(links):
        for one, other in find_broken_links(groups, cuts):
            text = f"{one} ✂ {other}" + _format_link_suffix(number, len(links), lang)
            broken.append({"text": text, "selection": str(Selection("link", (one, other)))})
    listed = broken[:_MAX_LISTED_LINKS]
    omitted_count = len(broken) - len(listed)
    if omitted_count:
        listed[-1]["text"] += f" +{omitted_count}"
    return listed


def _format_link_suffix(number: int, link_count: int, lang: str) -> str:
    """Return the name of a link in parentheses, or "" if it is the only link."""
    if link_count <= 1:
        return ""
    return f" ({translate('diagram.link', lang, number=number)})"


def _create_fact(icon: str, tone: str, text: str, countdown: CountdownData | None = None) -> FactData:
    return {"icon": icon, "tone": tone, "text": text, "countdown": countdown}


def _list_facts(view: ClusterView, node: NodeView, lang: str) -> Iterator[FactData]:
    """Yield the lines at the bottom of a node's card."""
    mechanisms = view.mechanisms
    name = node.name
    if name in mechanisms.frozen:
        yield _create_fact("failure", "error", translate("diagram.frozen", lang))
    # Once a resource could be the web server, the card shows that resource instead.
    has_services = any(not resource.is_helper and resource.kind != ADDRESS for resource in view.resources)
    if name in mechanisms.web_servers and not has_services:
        yield _create_fact("service", "ok", translate("diagram.web_server", lang, program=mechanisms.web_servers[name]))
    yield from _list_storage_facts(view, name, lang)
    for number, unplugged in enumerate(mechanisms.unplugged):
        if name in unplugged:
            link = _format_link_suffix(number, len(mechanisms.unplugged), lang)
            yield _create_fact("cut", "error", translate("diagram.unplugged", lang) + link)
    operations = [fencing for fencing in mechanisms.fencing if fencing.target == name]
    watchdog = mechanisms.watchdogs.get(name)
    if watchdog and watchdog.countdown:
        text = translate(f"diagram.watchdog.{watchdog.reason}", lang)
        yield _create_fact("watchdog", "error", text, serialize_countdown(watchdog.countdown, lang))
    elif watchdog and not operations:
        yield _create_fact("watchdog", "", translate("diagram.watchdog", lang, seconds=watchdog.timeout // 1000))
    beliefs = mechanisms.beliefs.get(name, {})
    for fencing in operations:
        text = _label_fencing(fencing, node, lang)
        if fencing.phase != "done" and "unclean" in beliefs.values():
            text = f"UNCLEAN: {text}"
        yield _create_fact("fence", "error", text, serialize_countdown(fencing.countdown, lang))
    if not operations:  # Otherwise, their lines say how the other nodes see this one.
        yield from _list_belief_facts(view, node, lang)


def _list_belief_facts(view: ClusterView, node: NodeView, lang: str) -> Iterator[FactData]:
    """Yield a line for each other partition that sees the node in another state than its card shows."""
    # Narrow cards have space only for short, important notes.
    has_wide_cards = len(view.nodes) <= 3
    inquorate = {each.name for each in view.nodes if each.quorate is False}
    for observer, belief in view.mechanisms.beliefs.get(node.name, {}).items():
        # The observer has lost the node, has not noticed that it is down, or takes a running member for offline.
        if belief == "unclean" and node.state != "unclean":
            if not has_wide_cards and observer in inquorate:
                continue
            key, tone = "diagram.peer_view.unclean", "error"
        elif belief in MEMBER_STATES and not node.is_up:
            key, tone = "diagram.peer_view.online", "warning"
        elif belief == "offline" and node.state in MEMBER_STATES and has_wide_cards:
            key, tone = "diagram.peer_view.offline", "warning"
        else:
            continue
        yield _create_fact("belief", tone, translate(key, lang, node=observer, target=node.name))


def _label_fencing(fencing: FencingView, target: NodeView, lang: str) -> str:
    """Return the line about a fencing operation on the card of its target.

    The message key consists of the phase and the method, as in "diagram.fencing.done.device".
    """
    key = f"diagram.fencing.{fencing.phase}.{fencing.method}".rstrip(".")  # The method can be "".
    if (fencing.phase, fencing.method, target.state) == ("done", "device", "off"):
        key += ".off"  # The requested action may be "reboot" although the node stays off.
    elif fencing.is_retry:
        key += ".retry"
    return translate(key, lang, node=fencing.origin, device=fencing.device, action=fencing.action)


def _list_storage_facts(view: ClusterView, node: str, lang: str) -> Iterator[FactData]:
    """Yield the lines about a node's replicas, its mounts, and the disks that it cannot reach."""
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


def _list_running_nodes(view: ClusterView) -> list[str]:
    return [node.name for node in view.nodes if node.is_up and not node.host]


def _list_disconnected(view: ClusterView, host: HostView) -> list[str]:
    """Return the running nodes that cannot reach a host. For a gateway, unplugged nodes are left out."""
    running = _list_running_nodes(view)
    if host.down:
        return running
    ignored = frozenset().union(*view.mechanisms.unplugged) if host.gateway else frozenset()
    return [name for name in running if name in host.unreachable_from and name not in ignored]


def _serialize_host(view: ClusterView, host: HostView, lang: str) -> DeviceData:
    """Serialize a host outside the cluster, with its wires to the nodes if it votes or is unreachable.

    A wire is a line in the diagram. Its state is "lost", "vote" (from a quorum device), or "" for a plain line.
    """
    running = _list_running_nodes(view)
    lost = _list_disconnected(view, host)
    wires = dict.fromkeys(running, "") | dict.fromkeys(lost, "lost")
    if host.down:
        note, tone = translate("diagram.host.down", lang), "error"
    elif lost:
        note, tone = f"✂ {', '.join(lost)}", "lost"
    else:
        note, tone = "", ""
    if host.kind == "quorum":
        # Mark the nodes that have the device's vote, and name them unless all or none have it.
        voted = [name for name, votes in view.mechanisms.votes.items() if votes.device and name not in lost]
        wires |= dict.fromkeys(voted, "vote")
        if 0 < len(voted) < len(view.mechanisms.votes):
            note = translate("diagram.host.votes", lang, nodes=format_list(voted, lang))
            tone = tone or "accent"
    elif not lost or len(view.nodes) > 2:
        wires = {}  # Other hosts have wires only in a small cluster, and only while one is cut.

    # The address is needed only to tell hosts apart.
    is_ambiguous = host.kind == "other" or sum(other.kind == host.kind for other in view.hosts) > 1
    label = host.name if is_ambiguous else ", ".join(host.devices)
    title = translate(f"diagram.host.{host.kind}", lang)
    return {
        "name": host.name,
        "icon": host.kind,
        "title": f"{title} {label}".strip(),
        "note": note,
        "tone": tone,
        "wires": wires,
        "selection": str(Selection("host", (host.name,))),
        "is_needed": not host.gateway or bool(note),
    }


def _serialize_disk(view: ClusterView, disk: DiskView, lang: str) -> DeviceData:
    """Serialize a shared disk, with a wire to each running node."""
    running = _list_running_nodes(view)
    mounts = [mount for mount in view.mechanisms.mounts if disk.path in mount.disks]
    # The state of each line in the diagram. "" is a plain connection, and later assignments take precedence.
    wires = dict.fromkeys(running, "")
    for mount in mounts:
        wires[mount.node] = "conflict" if mount.unsafe else "mounted"
    for name in disk.lost:
        if name in running:
            wires[name] = "lost"
    if any(mount.unsafe for mount in mounts):
        note, tone = translate("diagram.disk.unsafe", lang), "error"
    else:
        # The LVM system ID of a volume group names the node that owns it.
        owners = [(group, node) for group, node in disk.owners.items() if node]
        note = "; ".join(translate("diagram.disk.owner", lang, group=group, node=node) for group, node in owners)
        tone = ""
    return {
        "name": disk.path,
        "icon": "disk",
        "title": f"{translate('diagram.disk', lang)} {disk.path}",
        "note": note,
        "tone": tone,
        "wires": wires,
        "selection": "",
        "is_needed": True,
    }
