"""The differences between two configurations, as effects."""

from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.secrets import mask_value
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.moves import BAN_PREFIX, is_clearable
from hasim.data import load_table, split_toml
from hasim.replay.history.effects import Effect, EffectFactory
from hasim.replay.history.kinds import EffectKind
from hasim.simulator.stack.support.settings import SettingScope, SettingUse
from hasim.simulator.tools.equivalents import changes
from hasim.simulator.tools.equivalents.diff import diff_configurations

MAX_DESCRIBED_CHANGES: Final = 2
"""The maximum number of configuration changes to describe. Beyond this, none is described."""
AUTOMATIC_PROPERTIES: Final = frozenset(
    {"have-watchdog", "dc-version", "cluster-infrastructure", "cluster-name", "last-lrm-refresh"}
)
"""Properties that the cluster sets itself."""
SWITCHES: Final[dict[tuple[changes.AttributeKind, str], tuple[bool, tuple[EffectKind, EffectKind]]]] = {
    (changes.AttributeKind.NODE_ATTRIBUTE, "standby"): (False, ("node.standby.off", "node.standby.on")),
    (changes.AttributeKind.NODE_ATTRIBUTE, "maintenance"): (False, ("node.maintenance.off", "node.maintenance.on")),
    (changes.AttributeKind.PROPERTY, "maintenance-mode"): (False, ("maintenance.off", "maintenance.on")),
    (changes.AttributeKind.META, "is-managed"): (True, ("unmanaged.enabled", "managed")),
}
"""The Boolean options that have their own effects, with the default value and the keys for false and true."""
SCOPES: Final = {
    changes.AttributeKind.PROPERTY: SettingScope.CLUSTER,
    changes.AttributeKind.RSC_DEFAULT: SettingScope.RESOURCE,
    changes.AttributeKind.META: SettingScope.RESOURCE,
    changes.AttributeKind.OP_DEFAULT: SettingScope.OPERATION,
}
"""The kinds of attribute whose names Pacemaker defines."""


def find_config_changes(before: Cib, after: Cib, make_effect: EffectFactory) -> list[Effect]:
    """Return the differences between two configurations as effects."""
    resource_effects = _find_resource_changes(before, after, make_effect)
    described = (_describe_change(change, after, make_effect) for change in diff_configurations(before, after))
    others = [effect for effect in described if effect]
    # Many changes are summed up as one, unless all of them add, or all of them remove, a constraint.
    kinds = {effect.kind for effect in others}
    can_be_counted = kinds in ({"constraint.added"}, {"constraint.removed"})
    if len(others) > MAX_DESCRIBED_CHANGES and not can_be_counted:
        others = [make_effect("changed")]
    if resource_effects or any(effect.kind == "operation.set" for effect in others):
        # These effects already tell what the vague "changed" stands for.
        others = [effect for effect in others if effect.kind != "changed"]
    return resource_effects + others


def _find_resource_changes(before: Cib, after: Cib, make_effect: EffectFactory) -> list[Effect]:
    """Return the effects for the primitives that were removed, added, or put into a group, clone, or bundle."""
    old, new = _find_parents(before), _find_parents(after)
    effects = []
    removed = tuple(name for name in old if name not in new)
    if removed:
        effects.append(make_effect("removed", resources=removed))
    added = tuple(name for name in new if name not in old)
    if added:
        effects.append(make_effect("added", resources=added))
    nested: dict[str, list[str]] = {}
    for name, parents in new.items():
        # An existing primitive is nested if its innermost container is new to it.
        if name in old and parents and parents[-1] not in old[name]:
            nested.setdefault(parents[-1], []).append(name)
    for id, members in nested.items():
        effects.append(make_effect("nested", resources=tuple(members), values={"id": id}))
    return effects


def _find_parents(cib: Cib) -> dict[str, list[str]]:
    """Return the groups, clones, and bundles around each primitive, outermost first."""
    parents: dict[str, list[str]] = {element.id: [] for element in cib.resources.walk() if element.tag == "primitive"}
    for container in cib.resources.walk():
        if container.tag in ("group", "clone", "master", "bundle"):
            for member in container.walk():
                if member.tag == "primitive":
                    parents[member.id].append(container.id)
    return parents


def _describe_change(change: changes.Change, after: Cib, make_effect: EffectFactory) -> Effect | None:
    """Return the effect of one configuration change, or None if it is not worth mentioning."""
    match change:
        case changes.AttributeChange():
            return _describe_option(change, after, make_effect)
        case changes.ObjectCreation("constraints", element):
            return _describe_constraint(element, make_effect, is_added=True)
        case changes.ObjectDeletion("constraints", element):
            return _describe_constraint(element, make_effect, is_added=False)
        case changes.ObjectReplacement("constraints", _, element) if is_clearable(element):
            # A repeated move or ban replaces the constraint of the earlier one.
            return _describe_constraint(element, make_effect, is_added=True)
        case changes.OperationChange(resource, old, new) if new is not None:
            # An operation was added or edited. A removed one gets the generic effect below.
            return _describe_operation(resource, old, new, after, make_effect)
        case changes.ConstraintClearing(resource):
            return make_effect("cleared", resources=(resource,))
        case changes.ObjectCreation("nodes") | changes.ObjectDeletion("nodes"):
            return None
    return make_effect("changed")


def _describe_operation(
    resource: str, old: Element | None, new: Element, after: Cib, make_effect: EffectFactory
) -> Effect:
    """Return the effect of a changed operation. It has details only for a single changed option or a new monitor."""
    edited: dict[str, str | None] = {}
    if old is not None:
        edited = dict(new.attributes.items() - old.attributes.items())
        edited.pop("id", None)
    elif new.get("name") == "monitor":  # A monitor with another interval also counts as a new one.
        names = [element.get("name") for element in (after.by_id(resource) or new).walk()]
        if names.count("monitor") == 1:  # Otherwise, the earlier monitor still runs at its own interval.
            edited = {"interval": new.get("interval")}
    if len(edited) != 1:
        return make_effect("changed")
    name, value = edited.popitem()
    values = {"operation": new.get("name"), "name": name, "value": value}
    return make_effect("operation.set", resources=(resource,), values=values)


def _describe_constraint(element: Element, make_effect: EffectFactory, *, is_added: bool) -> Effect:
    """Return the effect of adding or removing a constraint."""
    # The node is named either directly or in a rule such as "#uname eq node1".
    rule_nodes = (child.get("value") for child in element.walk() if child.get("attribute") == "#uname")
    node = element.get("node") or next(rule_nodes, None)
    # A constraint for the promoted role does not say where the resource runs.
    is_for_placement = element.get("role") in (None, "Started")
    # The constraints that a move or a ban leaves behind are described as that request.
    if is_clearable(element) and node and is_for_placement:
        resources = (element.get("rsc") or "",)
        if element.id.startswith(BAN_PREFIX):
            return make_effect("ban" if is_added else "ban_removed", resources=resources, nodes=(node,))
        if is_added:
            return make_effect("move_requested", resources=resources, nodes=(node,))
    kind = element.tag.removeprefix("rsc_")
    return make_effect(
        "constraint.added" if is_added else "constraint.removed", values={"kind": kind, "id": element.id}
    )


def _describe_option(change: changes.AttributeChange, after: Cib, make_effect: EffectFactory) -> Effect | None:
    """Return the effect of a changed option, or None if it is not worth mentioning.

    The first of these that applies is used: a stop, a start, or a switch such as standby; a removed option; an option
    with an unknown name; and a new value.
    """
    name = change.name
    if name in AUTOMATIC_PROPERTIES or _is_role_inherited(change):
        return None
    # Find the resource or the node that the option belongs to. A cluster-wide option has neither.
    owner = changes.find_value_owner(after, change.kind, change.owner) if change.owner else None
    resources: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()
    set_kind: EffectKind = "set"
    unset_kind: EffectKind = "unset"
    if change.kind.section == "resources":
        set_kind, unset_kind = "resource.set", "resource.unset"
        resources = (change.owner,)
    elif change.kind.section == "nodes":
        node_name = owner.get("uname") if owner else None
        set_kind, unset_kind = "node.set", "node.unset"
        nodes = (node_name or change.owner,)
    kind = _classify_role_change(change) or _classify_switch(change)
    if kind:
        return make_effect(kind, resources=resources, nodes=nodes)
    if change.new is None:
        return make_effect(unset_kind, resources=resources, nodes=nodes, values={"name": name})
    if not _is_known_option(change, owner):
        kind = "set.unknown_parameter" if change.kind is changes.AttributeKind.PARAMETER else "set.unknown"
        return make_effect(kind, resources=resources, values={"name": name})
    values = {"name": name, "value": mask_value(name, change.new)}
    return make_effect(set_kind, resources=resources, nodes=nodes, values=values)


def _is_target_role(change: changes.AttributeChange) -> bool:
    return change.kind is changes.AttributeKind.META and change.name == "target-role"


def _is_role_inherited(change: changes.AttributeChange) -> bool:
    """Return whether a target role other than Stopped was removed. The parent's value applies, with its own effect."""
    return _is_target_role(change) and not change.new and (change.old or "").lower() != "stopped"


def _classify_role_change(change: changes.AttributeChange) -> EffectKind | None:
    """Return the kind of effect if a change of the target role stops or starts a resource."""
    if not _is_target_role(change):
        return None
    old = (change.old or "").lower()
    new = (change.new or "").lower()
    if new == "stopped":
        return "role.stopped"
    if old == "stopped" and new in ("", "started"):
        return "role.started"
    return None


def _classify_switch(change: changes.AttributeChange) -> EffectKind | None:
    """Return the kind of effect if an option in `SWITCHES` was turned on or off.

    For example, setting the node attribute ``standby=on`` gives "node.standby.on".
    """
    if (change.kind, change.name) not in SWITCHES:
        return None
    default, (off_kind, on_kind) = SWITCHES[change.kind, change.name]
    was_on = default if change.old is None else parse_boolean(change.old)
    is_on = default if change.new is None else parse_boolean(change.new)
    if was_on is None:  # The old value was invalid.
        was_on = default
    if is_on is None or is_on == was_on:
        return None
    return on_kind if is_on else off_kind


def _is_known_option(change: changes.AttributeChange, owner: Element | None) -> bool:
    """Return False if neither Pacemaker nor the OCF agent has an option with this name where it was set."""
    scope = SCOPES.get(change.kind)
    if scope:  # Pacemaker defines the names of properties, defaults, and meta-attributes.
        return SettingUse(scope, change.name, change.new or "").find_setting() is not None
    # Otherwise, only the parameters of an OCF agent whose parameters are in the "agents" data file can be checked.
    if change.kind is not changes.AttributeKind.PARAMETER or not owner:
        return True
    agent = ":".join(owner.get(part) or "" for part in ("class", "provider", "type"))
    if not agent.startswith("ocf:") or agent not in split_toml("agents"):
        return True
    known = load_table("agents", agent).get("parameters", ())
    is_valid_for_any_agent = change.name.startswith(("trace_", "OCF_", "CRM_"))
    return not known or change.name in known or is_valid_for_any_agent
