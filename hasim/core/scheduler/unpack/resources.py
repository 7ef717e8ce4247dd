"""Unpack the templates, primitives, groups, and clones in the resources section.

Corresponds to `unpack_resources` and `pe__unpack_resource` in Pacemaker.
Also corresponds to `unpack_template` in Pacemaker.
"""

from dataclasses import dataclass, field

from hasim.core.cib.duration import parse_duration, to_seconds
from hasim.core.cib.element import Element
from hasim.core.cib.errors import CibError
from hasim.core.cib.nvset import unpack_nvpairs
from hasim.core.cib.schema.enumerations import has_legacy_schema
from hasim.core.cib.score import INFINITY, parse_score
from hasim.core.cib.tree_search import select_elements
from hasim.core.cib.value_parsing import is_true, parse_boolean, parse_integer
from hasim.core.properties import has_newer_features, has_older_dc
from hasim.core.resource import Clone, Group, Primitive, Resource
from hasim.core.roles import MultipleActive, Requires, Role
from hasim.core.scheduler.definitions import KnownDefinitions
from hasim.core.scheduler.remote import add_remote_nodes, is_connection, link_connection
from hasim.core.scheduler.resource_attributes import build_rule_context, get_parameters, read_meta_attributes
from hasim.core.scheduler.unpack.bundle import make_bundle
from hasim.core.scheduler.unpack.upgrade import upgrade_resource
from hasim.core.scheduler.working_set import WorkingSet
from hasim.core.scores import ResourceDiscovery
from hasim.util.caching import cache_by_identity


def expand_template(element: Element, template: Element) -> Element:
    """Return `element` merged with the `template` that it references.

    The result is a copy of the template with the resource's id. The resource's children follow the template's children
    and therefore take precedence. An operation of the resource replaces a template operation with the same name and
    role.
    """
    inherited = [child for child in template.children if child.tag != "operations"]
    template_operations, own_operations = template.first("operations"), element.first("operations")
    if template_operations is not None and own_operations is None:
        inherited = list(template.children)
    own = [
        _merge_operations(template_operations, child) if template_operations and child is own_operations else child
        for child in element.children
    ]
    return Element(element.tag, {**template.attributes, "id": element.id}, (*inherited, *own))


def _merge_operations(template_operations: Element, own_operations: Element) -> Element:
    taken = {_get_name_and_role(operation) for operation in own_operations.all("op")}
    inherited = [op for op in template_operations.all("op") if _get_name_and_role(op) not in taken]
    return own_operations.with_children((*own_operations.children, *inherited))


def _get_name_and_role(operation: Element) -> tuple[str, str]:
    """Return the name and role of an operation; Unpromoted (or Slave) counts as Started."""
    role = operation.get("role") or "Started"
    return operation.get("name") or "", "Started" if role in ("Unpromoted", "Slave") else role


RESOURCE_TAGS = ("primitive", "group", "clone", "master", "bundle")
MAX_CLONE_INSTANCES = 10_000
"""The maximum clone-max. A larger value is certainly a mistake and would exhaust memory."""
UNIQUE_CLONE_CLASSES = frozenset({"ocf", "stonith"})
"""Agent classes that support globally unique clones."""
_MULTIPLE_ACTIVE = {member.value: member for member in MultipleActive}
_REQUIRES = {member.value: member for member in Requires}


def unpack_resources(cluster: WorkingSet) -> ResourceBuilder:
    """Create all configured resources, sorted by descending priority and then in document order.

    Return the builder, which is later used to create the orphans found in the status section.
    """
    templates = {template.id: template for template in cluster.cib.resources.all("template")}
    cluster.templates = {name: [] for name in templates}
    # A cluster that never fences a node never unfences one either.
    wants_unfencing = _uses_unfencing(cluster.cib.resources) or _uses_unfencing(cluster.cib.rsc_defaults)
    cluster.unfencing_used = wants_unfencing and cluster.options.fencing_enabled
    builder = ResourceBuilder(cluster, KnownDefinitions(cluster), templates)
    implied = add_remote_nodes(cluster)
    for element in (*cluster.cib.resources.all(*RESOURCE_TAGS), *implied):
        resource = builder.make(element)
        if resource is not None:
            cluster.resources.append(resource)
    cluster.resources.sort(key=lambda resource: -resource.priority)
    leaves = list(cluster.leaves())
    for leaf in leaves:  # For bundle connections, this only adds them to `launched`.
        link_launcher(cluster, leaf)
    for leaf in leaves:
        if leaf.parent is None or cluster.policy.finds_connections_in_groups:
            link_connection(cluster, leaf)
    return builder


_select_meta_attributes = select_elements(lambda element: element.tag == "meta_attributes")


@cache_by_identity(16)
def _uses_unfencing(section: Element) -> bool:
    """Return whether any meta-attribute in a section requires or provides unfencing."""
    return any(
        pair.get("name") in ("requires", "provides") and pair.get("value") == "unfencing"
        for block in _select_meta_attributes(section)
        for pair in block.all("nvpair")
    )


def link_launcher(cluster: WorkingSet, resource: Resource) -> None:
    """Link a resource with its launcher, which the ``container`` meta-attribute names."""
    launcher = cluster.by_id.get(resource.meta.get("container", ""))
    if isinstance(launcher, Primitive) and launcher is not resource:
        resource.launcher = launcher
        launcher.launched.append(resource)


@dataclass(slots=True)
class ResourceBuilder:
    """A builder that creates resources from their XML elements."""

    cluster: WorkingSet
    definitions: KnownDefinitions
    templates: dict[str, Element] = field(default_factory=dict)

    def make(
        self, element: Element, parent: Resource | None = None, instance: int | None = None, *, removed: bool = False
    ) -> Resource | None:
        """Create a resource and its children from `element`. Return None if the configuration is invalid."""
        upgraded = self._upgrade(element)
        if upgraded is None or not upgraded.id:
            return None
        match upgraded.tag:
            case "primitive":
                return self._make_primitive(upgraded, parent, instance, removed)
            case "group":
                return self._make_group(upgraded, parent, instance, removed)
            case "clone":
                return self.make_clone(upgraded) if parent is None else None
            case "bundle":
                return make_bundle(self, upgraded) if parent is None else None
        return None

    def _upgrade(self, element: Element) -> Element | None:
        return upgrade_resource(element, keep_removed=self.cluster.policy.keeps_removed_kinds)

    def _make_primitive(
        self, element: Element, parent: Resource | None, instance: int | None, removed: bool
    ) -> Primitive | None:
        """Create a primitive. Return None if its template is unknown, or if it must be promotable but is not OCF."""
        name = _format_id(element, instance)
        primitive: Primitive | None
        if (fields := self.definitions.find_fields(element, parent, instance)) is not None:
            primitive = Primitive(self.cluster, name, element, parent, instance=instance, removed=removed, **fields)
            primitive.meta = dict(primitive.meta)
        elif (primitive := self._read_primitive(name, element, parent, instance, removed)) is None:
            return None
        self._register(primitive)
        if primitive.is_remote_connection:
            self._read_connection_options(primitive)
        if primitive.is_fence_device:
            self.cluster.has_fence_device = True
        return primitive

    def _read_primitive(
        self, name: str, element: Element, parent: Resource | None, instance: int | None, removed: bool
    ) -> Primitive | None:
        """Read the fields that the definition decides, which later runs reuse."""
        expanded = self.expand(element)
        if expanded is None or _cannot_be_promoted(expanded, parent):
            return None
        primitive = Primitive(self.cluster, name, expanded, parent, instance=instance)
        primitive.agent_class = expanded.get("class") or ""
        primitive.provider = expanded.get("provider") or ""
        primitive.type = expanded.get("type") or ""
        primitive.removed = removed
        primitive.is_remote_connection = is_connection(expanded)
        self._read_operations(primitive)
        _read_settings(primitive)
        if expanded.first("utilization") is not None:
            utilization = unpack_nvpairs(expanded, "utilization", build_rule_context(primitive))
            primitive.utilization = {name: parse_integer(value) or 0 for name, value in utilization.items()}
        if expanded is element:
            self.definitions.add(primitive)
        return primitive

    def _read_connection_options(self, connection: Primitive) -> None:
        """Unpack a connection's migration options and its reconnect_interval, which is also its failure-timeout."""
        interval = get_parameters(connection).get("reconnect_interval")
        if interval is not None:
            connection.reconnect_interval = parse_duration(interval)
            connection.failure_timeout = to_seconds(connection.reconnect_interval)
        if "container" in connection.meta:
            # A guest node's connection follows its launcher, so it is allowed everywhere, even in an opt-in cluster.
            for node in self.cluster.nodes:
                if node.default_entry.discovery is not ResourceDiscovery.NEVER:
                    connection.scores.entry(node)
        elif "allow-migrate" not in connection.meta:
            connection.allow_migrate = True

    def expand(self, element: Element) -> Element | None:
        """Return `element` with its template expanded, or None if it references an unknown template."""
        name = element.get("template")
        if name is None:
            return element
        template = self.templates.get(name)
        if template is None:
            return None
        users = self.cluster.templates[name]
        if element.id not in users:
            users.append(element.id)
        return expand_template(element, template)

    def _read_operations(self, primitive: Primitive) -> None:
        """Index the operations by name and interval, which is all that identifies them in the history."""
        resolve = self.cluster.rules.references.resolve
        for block in primitive.element.all("operations"):
            target = resolve(block)
            if target is None:
                continue
            for operation in target.all("op"):
                resolved = resolve(operation)
                if resolved is not None:
                    key = (resolved.get("name") or "", parse_duration(resolved.get("interval")))
                    primitive.operations.append(resolved)
                    if key in primitive.operation_by_key:
                        primitive.ambiguous.add(key)
                    else:
                        primitive.operation_by_key[key] = resolved

    def _make_group(self, element: Element, parent: Resource | None, instance: int | None, removed: bool) -> Group:
        group = Group(self.cluster, _format_id(element, instance), element, parent, instance=instance, removed=removed)
        self.set_up(group)
        group.ordered = parse_boolean(group.meta.get("ordered")) is not False
        group.colocated = parse_boolean(group.meta.get("collocated")) is not False
        members = (self.make(child, group, instance, removed=removed) for child in element.all("primitive"))
        group.children = [member for member in members if member is not None]
        return group

    def make_clone(self, element: Element, parent: Resource | None = None) -> Clone | None:
        """Create a clone from `element`. Return None if the configuration is invalid."""
        child = next(iter(element.all("group", "primitive")), None)
        if child is None or not child.id or self._upgrade(child) is None:
            return None
        clone = Clone(self.cluster, element.id, element, parent)
        self.set_up(clone)
        classes = [expanded.get("class") or "" for expanded in self._list_primitives(child)]
        if not classes:
            self.cluster.by_id.pop(clone.id, None)
            return None
        self._read_clone_options(clone, classes)
        if child.tag == "primitive" and clone.is_promotable and classes != ["ocf"]:  # Only OCF agents can promote.
            self.cluster.by_id.pop(clone.id, None)
            return None
        # With clone-max=0, one orphan instance remains, to which a history can be matched.
        for number in range(max(clone.clone_max, 1)):
            self.add_instance(clone, number, removed=clone.clone_max == 0)
        return clone

    def _list_primitives(self, child: Element) -> list[Element]:
        members = [child] if child.tag == "primitive" else child.all("primitive")
        return [expanded for member in members if (expanded := self.expand(member)) is not None]

    def _read_clone_options(self, clone: Clone, classes: list[str]) -> None:
        """Unpack a clone's options. `classes` lists the agent classes of its primitives."""
        meta = clone.meta
        # A little stickiness keeps the instances from trading places.
        meta.setdefault("resource-stickiness", "1")
        clone.is_promotable = is_true(meta.get("promotable"))
        if clone.is_promotable:
            clone.promoted_max = _read_count(meta, "promoted-max", "master-max")
            clone.promoted_node_max = _read_count(meta, "promoted-node-max", "master-node-max")
        node_count = max(len(self.cluster.nodes), 1)
        clone.clone_max = _parse_nonnegative_int(meta.get("clone-max"), node_count)
        if clone.clone_max > MAX_CLONE_INSTANCES:
            raise CibError(f"clone {clone.id}: clone-max is {clone.clone_max}, more than {MAX_CLONE_INSTANCES}")
        clone.clone_node_max = _parse_nonnegative_int(meta.get("clone-node-max"), 1)
        unique_text = meta.get("globally-unique")
        unique_by_default = clone.clone_node_max > 1 and self._are_several_on_a_node_unique()
        clone.unique = unique_by_default if unique_text is None else is_true(unique_text)
        if clone.unique and not all(agent_class in UNIQUE_CLONE_CLASSES for agent_class in classes):
            clone.unique = False
            clone.clone_max = min(clone.clone_max, node_count)
        if not clone.unique:
            # Two anonymous instances on one node could not be told apart.
            clone.clone_node_max = min(clone.clone_node_max, 1)
        meta["globally-unique"] = "true" if clone.unique else "false"
        clone.interleave = is_true(meta.get("interleave"))
        clone.ordered = is_true(meta.get("ordered"))
        clone.notify = is_true(meta.get("notify"))

    def _are_several_on_a_node_unique(self) -> bool:
        cluster = self.cluster
        is_older = has_older_dc(cluster.options.values) and not has_newer_features(cluster.cib)
        return cluster.policy.several_on_a_node_are_unique and not is_older

    def add_instance(self, clone: Clone, number: int, *, removed: bool = False) -> Resource:
        """Create the instance `number` of a clone."""
        child = clone.element.all("group", "primitive")[0]
        instance = self.make(child, clone, number, removed=removed)
        assert instance is not None  # Checked when the clone was created.
        clone.children.append(instance)
        return instance

    def set_up(self, resource: Resource) -> None:
        """Read the options common to all kinds of resources, fill the score table, and register the resource's id."""
        _read_settings(resource)
        self._register(resource)

    def _register(self, resource: Resource) -> None:
        cluster, scores = self.cluster, resource.scores
        # In an opt-in cluster, the table stays empty until a location constraint adds a node.
        if cluster.options.symmetric:
            for node in cluster.nodes:
                if node.default_entry.discovery is not ResourceDiscovery.NEVER:
                    scores[node] = node.default_entry.copy()
        cluster.by_id.setdefault(resource.id, resource)


def _read_settings(resource: Resource) -> None:
    """Read the meta-attributes of a resource, and the options among them."""
    if isinstance(resource.parent, Clone):
        instances = resource.parent.children  # All instances have the same meta-attributes.
        resource.meta = dict(instances[0].meta) if instances else read_meta_attributes(resource)
        resource.meta["clone-max"] = str(resource.parent.clone_max)
    else:
        resource.meta = read_meta_attributes(resource)
    _read_options(resource)
    top = resource.top
    if top is not resource:
        resource.unique = top.unique


def _cannot_be_promoted(primitive: Element, parent: Resource | None) -> bool:
    """Return whether the primitive is in a promotable clone although its agent class does not support promotion."""
    return parent is not None and parent.top.promotable and primitive.get("class") != "ocf"


def _format_id(element: Element, instance: int | None) -> str:
    return element.id if instance is None else f"{element.id}:{instance}"


def _parse_nonnegative_int(text: str | None, default: int) -> int:
    """Parse a nonnegative integer, treating invalid text as 0."""
    return default if text is None else max(parse_integer(text) or 0, 0)


def _read_count(meta: dict[str, str], name: str, legacy: str) -> int:
    return _parse_nonnegative_int(meta.get(name, meta.get(legacy)), 1)


def _get_default_stickiness(cluster: WorkingSet) -> str | None:
    """Return the default stickiness property of Pacemaker 1.1, which later releases convert on upgrade."""
    value = cluster.options.values.get("default-resource-stickiness")
    return value if value is not None and has_legacy_schema(cluster.cib) else None


def _read_options(resource: Resource) -> None:
    """Unpack the meta-attributes common to all resource types. Unset options keep their defaults."""
    meta = resource.meta
    resource.priority = parse_score(meta.get("priority"))
    resource.stickiness = parse_score(meta.get("resource-stickiness") or _get_default_stickiness(resource.cluster))
    if "migration-threshold" in meta:
        resource.migration_threshold = _parse_threshold(
            meta["migration-threshold"], resource.cluster.policy.invalid_threshold
        )
    if "failure-timeout" in meta:
        resource.failure_timeout = to_seconds(parse_duration(meta["failure-timeout"]))
    resource.multiple_active = _MULTIPLE_ACTIVE.get(meta.get("multiple-active", "").lower(), MultipleActive.STOP_START)
    resource.critical = parse_boolean(meta.get("critical")) is not False
    resource.allow_unhealthy_nodes = is_true(meta.get("allow-unhealthy-nodes"))
    resource.allow_migrate = is_true(meta.get("allow-migrate"))
    _read_management(resource)
    if "target-role" in meta:
        resource.target_role = resource.next_role = _read_target_role(resource)
    resource.requires = _read_requires(resource)


def _parse_threshold(text: str, invalid: int) -> int:
    """Parse a migration threshold. A negative one means INFINITY, and text that is not a score gives `invalid`."""
    score = parse_score(text, invalid)
    return score if score >= 0 else INFINITY


def _read_management(resource: Resource) -> None:
    """Apply is-managed, which maintenance mode overrides."""
    text = resource.meta.get("is-managed", "default")
    managed = True if text.lower() == "default" else parse_boolean(text)
    if managed is None:
        managed = resource.cluster.policy.invalid_is_managed
    if not managed:
        resource.managed = False
    if is_true(resource.meta.get("maintenance")) or resource.cluster.options.maintenance_mode:
        resource.managed = False
        resource.maintenance = True


def _read_target_role(resource: Resource) -> Role:
    """Return the target-role if it is Stopped or, in a promotable clone, Unpromoted. Otherwise, return UNKNOWN."""
    role = Role.parse(resource.meta.get("target-role"))
    if role is Role.UNPROMOTED:
        top = resource.top
        return role if isinstance(top, Clone) and is_true(top.meta.get("promotable")) else Role.UNKNOWN
    return role if role is Role.STOPPED else Role.UNKNOWN


def _read_requires(resource: Resource) -> Requires:
    """Return the condition for starting a resource. Unfencing needs fencing, and never applies to a fence device."""
    options = resource.cluster.options
    fence_device = isinstance(resource, Primitive) and resource.is_fence_device
    wanted = _REQUIRES.get(resource.meta.get("requires", "").lower()) or _get_default_requires(resource, fence_device)
    if wanted is Requires.UNFENCING and (fence_device or not options.fencing_enabled):
        return Requires.QUORUM
    return wanted


def _get_default_requires(resource: Resource, fence_device: bool) -> Requires:
    """Return the strictest condition that the cluster uses. Fence devices and connections need only quorum."""
    if fence_device or (isinstance(resource, Primitive) and resource.is_remote_connection):
        return Requires.QUORUM
    if resource.cluster.unfencing_used:
        return Requires.UNFENCING
    if resource.cluster.options.fencing_enabled:
        return Requires.FENCING
    return Requires.NOTHING if resource.cluster.options.no_quorum_policy == "ignore" else Requires.QUORUM
