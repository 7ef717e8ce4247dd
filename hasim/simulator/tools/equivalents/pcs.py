"""Translate changes into pcs commands."""

from hasim.core.cib import Cib, Dialect, Element
from hasim.simulator.tools.crm.language.agents import get_resource_agent
from hasim.simulator.tools.crm.language.properties import PROPERTIES
from hasim.simulator.tools.equivalents import changes
from hasim.simulator.tools.equivalents.config_equivalence import is_default_meta_value
from hasim.simulator.tools.equivalents.high_level import META_DEFAULTS, HighLevelGenerator
from hasim.simulator.tools.equivalents.language import ShellCommand, make_command
from hasim.simulator.tools.equivalents.low_level import get_node_name, match_move_or_ban
from hasim.simulator.tools.equivalents.pcs_constraints import build_constraint_arguments
from hasim.simulator.tools.equivalents.pcs_releases import adapt_pcs_command
from hasim.simulator.tools.equivalents.pcs_resources import (
    build_container_commands,
    build_resource_commands,
    format_assignments,
    get_pcs_noun,
    has_parameters,
)

_DEFAULTS = {
    changes.AttributeKind.RSC_DEFAULT: ["resource", "defaults"],
    changes.AttributeKind.OP_DEFAULT: ["resource", "op", "defaults"],
}
_NODE_VERBS = {("standby", True): "standby", ("standby", False): "unstandby"}
_NODE_VERBS |= {("maintenance", True): "maintenance", ("maintenance", False): "unmaintenance"}
_WRITTEN = {"standby": "on", "maintenance": "on"}
_META_VERBS = {
    ("target-role", "Started"): "enable",
    ("target-role", "Stopped"): "disable",
    ("is-managed", "true"): "manage",
    ("is-managed", "false"): "unmanage",
}


class PcsGenerator(HighLevelGenerator):
    """Translates changes into pcs commands."""

    NODE_VERBS = _NODE_VERBS
    WRITTEN = _WRITTEN

    def __init__(self, before: Cib, dialect: Dialect) -> None:
        super().__init__(before)
        self._dialect = dialect

    def generate(self, change: changes.Change) -> list[ShellCommand]:
        """Return the commands for one change, falling back to the low-level tools if this pcs release lacks support."""
        commands = [
            ShellCommand(adapt_pcs_command(command.line, self._dialect), command.native)
            for command in super().generate(change)
        ]
        return commands if all(command.line for command in commands) else self._fall_back(change)

    def _change_value(self, change: changes.AttributeChange) -> list[ShellCommand]:
        value = f"{change.name}={change.new or ''}"
        if change.new == "":  # pcs would delete the attribute instead of setting an empty value.
            return self._fall_back(change)
        if change.kind is changes.AttributeKind.PROPERTY:
            return [_set_property(change)]
        if change.kind in _DEFAULTS:
            return [make_command("pcs", *_DEFAULTS[change.kind], "update", value)]
        if change.kind.section == "nodes":
            return [self._set_node_value(change, value)]
        return self._set_resource_value(change, value)

    def _set_node_value(self, change: changes.AttributeChange, value: str) -> ShellCommand:
        node = get_node_name(self.cib, change.owner)
        if change.kind is changes.AttributeKind.NODE_UTILIZATION:
            return make_command("pcs", "node", "utilization", node, value)
        verb = self._find_node_verb(change)
        if verb is not None:
            return make_command("pcs", "node", verb, node)
        return make_command("pcs", "node", "attribute", node, value)

    def _set_resource_value(self, change: changes.AttributeChange, value: str) -> list[ShellCommand]:
        resource = self.get_resource(change.owner)
        noun = get_pcs_noun(resource)
        if change.kind is changes.AttributeKind.UTILIZATION:
            return [make_command("pcs", "resource", "utilization", change.owner, value)]
        if change.kind is changes.AttributeKind.META:
            verb = self._find_meta_verb(change)
            if verb and (noun == "resource" or verb in ("enable", "disable")):
                return [make_command("pcs", noun, verb, change.owner)]
            return [make_command("pcs", noun, "meta", change.owner, value)]
        if resource.tag != "primitive":
            return self._fall_back(change)
        force = (
            ["--force"]
            if change.new is not None and not has_parameters(get_resource_agent(resource), [change.name])
            else []
        )
        return [make_command("pcs", noun, "update", change.owner, value, *force)]

    def _find_meta_verb(self, change: changes.AttributeChange) -> str:
        """Return the pcs subcommand that sets this meta-attribute without affecting other resources, or ""."""
        resource = self.get_resource(change.owner)
        if not self._affects_only_itself(change):
            return ""
        if change.name == "is-managed" and resource.tag != "primitive":
            return ""  # pcs would set the attribute on the members.
        value = change.new
        default = META_DEFAULTS.get(change.name)
        if default is not None and value in (None, default):
            if not is_default_meta_value(self.cib, change.owner, change.name, default):
                return ""
            value = default
        return _META_VERBS.get((change.name, value or ""), "")

    def _change_operation(self, change: changes.OperationChange) -> list[ShellCommand]:
        noun = get_pcs_noun(self.get_resource(change.resource))
        head = ["pcs", noun, "op"]
        if change.new is None:
            assert change.old is not None
            return [make_command(*head, "delete", change.old.id)]
        words = format_assignments(change.new, without=("id", "name"))
        name = change.new.get("name") or ""
        if change.old is None:
            return [make_command(*head, "add", change.resource, name, *words, f"id={change.new.id}", "--force")]
        lost = [f"{attribute}=" for attribute in change.old.attributes if attribute not in change.new.attributes]
        return [make_command("pcs", noun, "update", change.resource, "op", name, *words, *lost)]

    def _create(self, change: changes.ObjectCreation) -> list[ShellCommand]:
        element = change.element
        if change.section == "constraints":
            move_or_ban = match_move_or_ban(self.cib, change)
            if move_or_ban is not None:
                verb = "move-with-constraint" if move_or_ban[0] == "move" else "ban"
                if verb != "ban" and self.get_resource(move_or_ban[1]).tag in ("clone", "master", "bundle"):
                    return self._fall_back(change)  # pcs cannot move these resources.
                return [make_command("pcs", "resource", verb, move_or_ban[1], move_or_ban[2])]
            words = build_constraint_arguments(self.cib, element)
            return [make_command("pcs", "constraint", *words)] if words else self._fall_back(change)
        if change.section == "resources":
            return build_resource_commands(element) or self._fall_back(change)
        if change.section == "tags":
            return [make_command("pcs", "tag", "create", element.id, *(child.id for child in element.children))]
        if change.section == "fencing-topology":
            return [_format_level("add", element) or self._fall_back(change)[0]]
        return self._fall_back(change)

    def _delete(self, change: changes.ObjectDeletion) -> list[ShellCommand]:
        if change.section == "constraints":
            return [make_command("pcs", "constraint", "delete", change.element.id)]
        if change.section == "tags":
            return [make_command("pcs", "tag", "delete", change.element.id)]
        if change.section == "fencing-topology":
            return [_format_level("delete", change.element) or self._fall_back(change)[0]]
        if change.section == "resources" and change.element.tag != "template":
            return [make_command("pcs", get_pcs_noun(change.element), "delete", change.element.id)]
        return self._fall_back(change)

    def _replace(self, change: changes.ObjectReplacement) -> list[ShellCommand]:
        created = changes.ObjectCreation(change.section, change.new)
        if change.section == "constraints":
            commands = self._create(created)
            if all(command.native for command in commands):
                moved = match_move_or_ban(self.cib, created) is not None
                return (
                    commands
                    if moved
                    else [*self._delete(changes.ObjectDeletion(change.section, change.old)), *commands]
                )
        return self._fall_back(change)

    def _clear(self, change: changes.ConstraintClearing) -> list[ShellCommand]:
        return [make_command("pcs", "resource", "clear", change.resource)]

    def _wrap(self, change: changes.ContainerCreation) -> list[ShellCommand]:
        return build_container_commands(change.element) or self._fall_back(change)

    def _unwrap(self, change: changes.ContainerRemoval) -> list[ShellCommand]:
        """Use `ungroup` or `unclone` only if the members should move to the end of the resources section."""
        if not change.at_end and self.cib.resources.children[-1].id != change.element.id:
            return self._fall_back(change)
        verb = "ungroup" if change.element.tag == "group" else "unclone"
        return [make_command("pcs", "resource", verb, change.element.id)]

    def _replace_section(self, change: changes.SectionReplacement) -> list[ShellCommand]:
        known = self.cib.section(change.name).children
        if change.name == "fencing-topology" and change.new is not None and not known:
            commands = [_format_level("add", level) for level in change.new.all("fencing-level")]
            if all(commands):
                return [command for command in commands if command is not None]
        return self._fall_back(change)


def _set_property(change: changes.AttributeChange) -> ShellCommand:
    if change.new is None:
        return make_command("pcs", "property", "unset", change.name)
    force = [] if change.name in PROPERTIES else ["--force"]
    return make_command("pcs", "property", "set", f"{change.name}={change.new}", *force)


def _format_level(verb: str, level: Element) -> ShellCommand | None:
    target = level.get("target")
    if level.get("target-pattern") is not None:
        target = f"regexp%{level.get('target-pattern')}"
    elif level.get("target-attribute") is not None:
        target = f"attrib%{level.get('target-attribute')}={level.get('target-value')}"
    if target is None:
        return None
    devices = (level.get("devices") or "").split(",")
    if verb == "delete":
        return make_command(
            "pcs", "stonith", "level", "delete", level.get("index") or "", "target", target, "stonith", *devices
        )
    return make_command("pcs", "stonith", "level", "add", level.get("index") or "", target, *devices)
