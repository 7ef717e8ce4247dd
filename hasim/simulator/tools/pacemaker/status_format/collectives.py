"""The entries of collective resources: groups, clones and bundles."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from hasim.core.scheduler.model import Bundle, Clone, Group, Node, Primitive, Replica, Resource, Role
from hasim.simulator.tools.pacemaker.status_format.display_options import DisplayOptions
from hasim.simulator.tools.pacemaker.status_format.labels import describe_probe_result, format_role
from hasim.simulator.tools.pacemaker.status_format.list_entry import ListEntry
from hasim.simulator.tools.pacemaker.status_format.primitive import (
    build_brief_entries,
    build_primitive_entry,
    find_failed_probe,
    format_primitive,
    is_disabled,
)


def build_bundle_entry(bundle: Bundle, style: DisplayOptions, *, chosen: bool = True) -> ListEntry | None:
    """Return the entry of a bundle with its replicas, or None if no replica is shown.

    Each replica takes one line, or one line per part if details are shown. If `chosen` is false, only the parts that
    are selected by name are shown.
    """
    if not list_visible_replicas(bundle, style):
        return None
    if (style.detail or not chosen) and not style.dialect.uses_legacy_status_format:
        return ListEntry(
            _format_heading(bundle, style), tuple(_build_detailed_entries(bundle, style, chosen)), heading=True
        )
    below = tuple(_build_replica_entry(replica, style) for replica in list_visible_replicas(bundle, style))
    return ListEntry(_format_heading(bundle, style), below, heading=True)


def _build_detailed_entries(bundle: Bundle, style: DisplayOptions, chosen: bool) -> Iterator[ListEntry]:
    """Yield the parts of each replica, under a numbered heading if there are several replicas."""
    for replica in list_visible_replicas(bundle, style):
        shown = (
            part
            for part in list_replica_parts(replica)
            if chosen or style.is_resource_visible(part.id, part.configured_id)
        )
        parts = tuple(build_primitive_entry(part, style) for part in shown)
        if parts:
            yield ListEntry(f"Replica[{replica.number}]" if len(bundle.replicas) > 1 else "", parts)


def list_visible_replicas(bundle: Bundle, style: DisplayOptions) -> list[Replica]:
    """Return the replicas whose container is inactive or runs on a visible node."""
    if style.nodes is None:
        return bundle.replicas
    return [
        replica
        for replica in bundle.replicas
        if not replica.container.is_active() or _is_on_visible_node(replica, style)
    ]


def _is_on_visible_node(replica: Replica, style: DisplayOptions) -> bool:
    return any(style.is_node_visible(node.name) for node in replica.container.active_on)


def list_replica_parts(replica: Replica) -> Iterator[Primitive]:
    """Yield the resources of a replica in the order in which the tools list them."""
    yield from (part for part in (replica.ip, replica.child, replica.container, replica.connection) if part is not None)


def _format_heading(bundle: Bundle, style: DisplayOptions) -> str:
    kind = f"{bundle.agent.capitalize()} container" if style.dialect.uses_legacy_status_format else "Container bundle"
    several = " set" if len(bundle.replicas) > 1 else ""
    flags = " (unique)" if bundle.unique else ""
    if bundle.maintenance and style.dialect.uses_extended_status_format:
        flags += " (maintenance)"
    elif not bundle.managed:
        flags += " (unmanaged)"
    return f"{kind}{several}: {bundle.id} [{bundle.image}]{flags}"


def _build_replica_entry(replica: Replica, style: DisplayOptions) -> ListEntry:
    """Return the line for the resource in the container (or the container itself), with the container's node."""
    shown = replica.child or replica.container
    name = (replica.connection or replica.container).name
    if replica.address:
        name += f" ({replica.address})"
    text = format_primitive(shown, style, name, replica.container.current_node, full=False)
    return ListEntry(text)


def build_resource_entry(resource: Resource, style: DisplayOptions, *, chosen: bool = False) -> ListEntry | None:
    """Return the entry for a resource and its descendants, or None if they are all hidden.

    `chosen` means that an ancestor was selected by name, so that all descendants are shown.
    """
    if isinstance(resource, Primitive):
        return build_primitive_entry(resource, style) if chosen or is_selected(resource, style) else None
    if isinstance(resource, Group):
        return _build_group_entry(resource, style, chosen or _is_named(resource, style))
    if isinstance(resource, Clone):
        return _CloneSummary(resource, style, chosen or _is_named(resource, style)).build_entry()
    if isinstance(resource, Bundle):
        return (
            build_bundle_entry(resource, style, chosen=chosen or _is_named(resource, style))
            if chosen or is_selected(resource, style)
            else None
        )
    return None


def _is_named(resource: Resource, style: DisplayOptions) -> bool:
    return style.is_resource_visible(resource.id, resource.configured_id)


def is_selected(resource: Resource, style: DisplayOptions) -> bool:
    """Return whether a resource or a descendant (including replica parts of a bundle) is selected by name."""
    parts = list(resource.walk())
    if isinstance(resource, Bundle):
        parts += [part for replica in resource.replicas for part in list_replica_parts(replica)]
    return any(_is_named(part, style) for part in parts)


def _list_state_flags(resource: Resource, style: DisplayOptions) -> list[str]:
    disabled = ["disabled"] if is_disabled(resource) else []
    if style.dialect.uses_extended_status_format:
        if resource.maintenance:
            unmanaged = ["maintenance"]
        elif resource.managed:
            unmanaged = []
        else:
            unmanaged = ["unmanaged"]
        return disabled + unmanaged
    unmanaged = [] if resource.managed else ["unmanaged"]
    return unmanaged if style.dialect.uses_legacy_status_format else unmanaged + disabled


def _parenthesize(flags: list[str], style: DisplayOptions) -> str:
    if style.dialect.uses_legacy_status_format:
        return "".join(f" ({flag})" for flag in flags)
    return f" ({', '.join(flags)})" if flags else ""


def _build_group_entry(group: Group, style: DisplayOptions, chosen: bool) -> ListEntry | None:
    if style.brief:
        shown = [child for child in group.children if chosen or _is_named(child, style)]
    else:
        shown = [child for child in group.children if _is_member_visible(child, style, chosen)]
    if not shown:
        return None
    flags = (
        []
        if style.dialect.uses_legacy_status_format
        else _format_inactive_flag(group, style) + _list_state_flags(group, style)
    )
    if style.brief:
        below = build_brief_entries((leaf for child in shown for leaf in child.leaves()), style, totals=True)
    else:
        below = [entry for child in shown if (entry := build_resource_entry(child, style, chosen=chosen)) is not None]
    return ListEntry(f"Resource Group: {group.id}{_parenthesize(flags, style)}", tuple(below), heading=True)


def _is_member_visible(child: Resource, style: DisplayOptions, chosen: bool) -> bool:
    if style.resources is not None and _is_named(child, style):
        return True
    if not chosen and not _is_named(child, style):
        return False
    return style.dialect.uses_legacy_status_format or style.inactive or child.is_active()


def _format_inactive_flag(group: Group, style: DisplayOptions) -> list[str]:
    if style.inactive or group.is_active(fully=True) or not group.is_active():
        return []
    count = sum(not child.is_active(fully=True) for child in group.children)
    return [f"{count} member{'' if count == 1 else 's'} inactive"]


@dataclass
class _CloneSummary:
    """A clone's instances, split into those listed individually and the rest, whose nodes are grouped by state."""

    clone: Clone
    style: DisplayOptions
    chosen: bool
    lines: list[ListEntry] = field(default_factory=list)
    promoted: list[Node] = field(default_factory=list)
    started: list[Node] = field(default_factory=list)
    stopped: dict[str, list[str]] = field(default_factory=dict)

    def build_entry(self) -> ListEntry | None:
        if self.chosen or is_selected(self.clone, self.style):
            for instance in self.clone.children:
                if self.chosen or is_selected(instance, self.style):
                    self._add(instance)
        else:
            return None
        below = list(self.lines)
        if not self.style.detail:
            below += self._build_state_entries()
        if not below and not self.style.inactive:
            return None
        return ListEntry(self._format_heading(), tuple(below), heading=True)

    def _format_heading(self) -> str:
        clone, old = self.clone, self.style.dialect.uses_legacy_status_format
        child = next((element.id for element in clone.element.all("primitive", "group")), "")
        kind = "Master/Slave Set" if old and clone.promotable else "Clone Set"
        flags = ["promotable"] if clone.promotable and not old else []
        flags += ["unique"] if _is_unique(clone) else []
        return f"{kind}: {clone.id} [{child}]{_parenthesize(flags + _list_state_flags(clone, self.style), self.style)}"

    def _add(self, instance: Resource) -> None:
        if instance.is_active() and not any(self.style.is_node_visible(node.name) for node in instance.active_on):
            return
        if self._needs_own_line(instance):
            entry = build_resource_entry(instance, replace(self.style, resources=None), chosen=True)
            if entry is not None:
                self.lines.append(entry)
        elif instance.is_active():
            location = instance.active_on[0]
            promoted = instance.current_role is Role.PROMOTED
            (self.promoted if promoted else self.started).append(location)

    def _needs_own_line(self, instance: Resource) -> bool:
        active = instance.is_active()
        if self.style.detail:
            return True
        if _is_unique(self.clone):
            return active or not self.clone.removed
        if self.style.pending and instance.pending_task:
            return True
        return active and (_is_irregular(instance) or not _is_on_one_clean_node(instance))

    def _build_state_entries(self) -> list[ListEntry]:
        dialect = self.style.dialect
        entries = []
        plural = "s" if dialect.has_master_role_names else ""
        promoted_word = format_role(Role.PROMOTED, dialect) + plural
        started_word = format_role(Role.STARTED, dialect)
        if self.clone.promotable:
            started_word = format_role(Role.UNPROMOTED, dialect) + plural
            if Role.parse(get_target_role(self.clone)) is Role.UNPROMOTED:
                started_word += " (target-role)"
        for word, nodes in ((promoted_word, self.promoted), (started_word, self.started)):
            names = _format_names(nodes, self.style)
            if names:
                entries.append(ListEntry(f"{word}: [ {' '.join(names)} ]"))
        if self.style.inactive:
            self._find_stopped(sum(len(_format_names(nodes, self.style)) for nodes in (self.promoted, self.started)))
            entries += [ListEntry(f"{state}: [ {' '.join(self.stopped[state])} ]") for state in sorted(self.stopped)]
        return entries

    def _find_stopped(self, active: int) -> None:
        clone = self.clone
        if _is_unique(clone) or clone.clone_max <= active:
            return
        candidates = [entry.node for entry in clone.scores.values()] or list(clone.known_on)
        for node in sorted(candidates, key=lambda node: node.position):
            if node in list_active_nodes(clone, self.style) or not self.style.is_node_visible(node.name):
                continue
            self.stopped.setdefault(self._get_stopped_label(node), []).append(node.name)

    def _get_stopped_label(self, node: Node) -> str:
        rc = (
            None
            if self.style.dialect.uses_legacy_status_format
            else find_failed_probe(self.clone, self.clone.cluster, node)
        )
        if rc is not None:
            return f"Stopped ({describe_probe_result(rc, self.style.dialect)})"
        return "Stopped (disabled)" if Role.parse(get_target_role(self.clone)) is Role.STOPPED else "Stopped"


def get_target_role(clone: Resource) -> str:
    """Return the target-role of a clone, falling back to the target-role of its first instance."""
    owners = [clone, *clone.children[:1]]
    return next((owner.meta["target-role"] for owner in owners if "target-role" in owner.meta), "")


def list_active_nodes(resource: Resource, style: DisplayOptions) -> list[Node]:
    """Return the nodes where a resource counts as active.

    Up to 2.1 a group, clone or bundle ignores parts that are unmanaged or blocked on an offline node.
    """
    if isinstance(resource, Primitive) or style.dialect.uses_extended_status_format:
        return resource.active_on
    places = ((leaf, node) for leaf in resource.leaves() for node in leaf.active_on)
    return [node for leaf, node in places if node.online or (leaf.managed and not leaf.blocked)]


def _is_unique(clone: Clone) -> bool:
    return any(child.unique for child in clone.children) if clone.children else clone.unique


def _is_irregular(instance: Resource) -> bool:
    parts = list(instance.walk())
    removed = any(part.removed for part in parts)
    return removed or instance.is_failed or not all(part.managed for part in parts)


def _is_on_one_clean_node(instance: Resource) -> bool:
    nodes = instance.current_nodes
    return instance.is_active(fully=True) and len(nodes) == 1 and (nodes[0].online or not nodes[0].unclean)


def _format_names(nodes: list[Node], style: DisplayOptions) -> list[str]:
    ordered = sorted(nodes, key=lambda node: node.position)
    return [node.name for node in ordered if style.is_node_visible(node.name)]
