"""Translate changes into crm_resource, crm_attribute, crm_standby, and cibadmin commands."""

from hasim.core.cib import Cib, Element, write_xml_line
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.moves import build_ban, build_preference
from hasim.simulator.tools.equivalents import changes
from hasim.simulator.tools.equivalents.command_generator import CommandGenerator
from hasim.simulator.tools.equivalents.language import ShellCommand, make_command
from hasim.simulator.tools.pacemaker.crm_resource.program import find_active_nodes

_SCOPES = {
    changes.AttributeKind.RSC_DEFAULT: ["--type", "rsc_defaults"],
    changes.AttributeKind.OP_DEFAULT: ["--type", "op_defaults"],
}
_FLAGS = {
    changes.AttributeKind.META: ["--meta"],
    changes.AttributeKind.UTILIZATION: ["--utilization"],
    changes.AttributeKind.NODE_UTILIZATION: ["--utilization"],
}


def get_node_name(cib: Cib, id: str) -> str:
    """Return the name of the node with this ID, or the ID itself if the node does not exist."""
    return next((node.get("uname") or id for node in cib.nodes.all("node") if node.id == id), id)


def match_move_or_ban(cib: Cib, change: changes.ObjectCreation) -> tuple[str, str, str] | None:
    """Return ("move" or "ban", resource, node) if `crm_resource` would write exactly this constraint, else None."""
    element = change.element
    resource, node = element.get("rsc") or "", element.get("node") or ""
    ban = build_ban(resource, node)
    if dict(element.attributes) == dict(ban.attributes):
        return "ban", resource, node
    is_move = dict(element.attributes) == dict(build_preference(resource, node).attributes)
    if is_move and cib.by_id(ban.id) is None:  # A move would also lift the ban.
        return "move", resource, node
    return None


class LowLevelGenerator(CommandGenerator):
    """Translates changes into commands of the low-level tools."""

    def _change_value(self, change: changes.AttributeChange) -> list[ShellCommand]:
        return [
            self._set_resource_value(change) if change.kind.section == "resources" else self._set_other_value(change)
        ]

    def _set_other_value(self, change: changes.AttributeChange) -> ShellCommand:
        if (
            change.kind is changes.AttributeKind.NODE_ATTRIBUTE
            and change.name == "standby"
            and not self.get_set_name_option(change)
        ):
            value = ["--delete"] if change.new is None else ["--update", change.new]
            return make_command("crm_standby", "--node", get_node_name(self.cib, change.owner), *value)
        words = ["crm_attribute", *_SCOPES.get(change.kind, [])]
        words += ["--node", get_node_name(self.cib, change.owner)] if change.owner else []
        words += [*_FLAGS.get(change.kind, []), "--name", change.name]
        words += ["--delete"] if change.new is None else ["--update", change.new]
        return make_command(*words, *self.get_set_name_option(change))

    def get_set_name_option(self, change: changes.AttributeChange) -> list[str]:
        """Return the `--set-name` option if a new value belongs in a set whose ID is not the tool's default."""
        section = change.kind.section
        usual = {
            changes.AttributeKind.PROPERTY: "cib-bootstrap-options",
            changes.AttributeKind.NODE_ATTRIBUTE: f"nodes-{change.owner}",
            changes.AttributeKind.NODE_UTILIZATION: f"nodes-{change.owner}-utilization",
        }.get(change.kind, f"{section}-options" if section != "resources" else f"{change.owner}-{change.kind.set_tag}")
        needed = change.set_id and change.old is None and change.set_id != usual
        return ["--set-name", change.set_id] if needed else []

    def _set_resource_value(self, change: changes.AttributeChange) -> ShellCommand:
        words = ["crm_resource", "--resource", change.owner, *_FLAGS.get(change.kind, [])]
        if change.new is None:
            words += ["--delete-parameter", change.name]
        else:
            words += ["--set-parameter", change.name, "--parameter-value", change.new]
        return make_command(
            *words, *self.get_set_name_option(change), *(["--force"] if self.targets_other_resource(change) else [])
        )

    def targets_other_resource(self, change: changes.AttributeChange) -> bool:
        """Return whether crm_resource, unless forced, would also look for the value in a parent or child."""
        resource = self.get_resource(change.owner)
        tag = change.kind.set_tag

        def has(candidate: Element) -> bool:
            return bool(find_pairs(candidate, tag, change.name))

        if any(has(child) for child in resource.all("primitive", "group")):
            return True
        parents = [descendant for descendant in self.cib.resources.walk() if resource in descendant.children]
        return any(parent.tag in ("clone", "master", "bundle") or has(parent) for parent in parents)

    def _change_operation(self, change: changes.OperationChange) -> list[ShellCommand]:
        if change.new is None:
            assert change.old is not None
            return [_make_cibadmin_command("--delete", "resources", _make_stub(change.old))]
        if change.old is None:
            inner = Element("operations", {}, (change.new,))
            holder = Element("primitive", {"id": change.resource}, (inner,))
            return [_make_cibadmin_command("--modify", "resources", holder)]
        return [_make_cibadmin_command("--replace", "resources", change.new.with_attributes({"id": change.old.id}))]

    def _create(self, change: changes.ObjectCreation) -> list[ShellCommand]:
        move_or_ban = match_move_or_ban(self.cib, change)
        if move_or_ban is None:
            if self.cib.configuration.first(change.section) is None:
                section = Element(change.section, {}, (change.element,))
                return [_make_cibadmin_command("--create", "configuration", section)]
            return [_make_cibadmin_command("--create", change.section, change.element)]
        verb, resource, node = move_or_ban
        already_there = verb == "move" and node in find_active_nodes(self.cib, resource, 0)
        force = ["--force"] if already_there else []
        return [make_command("crm_resource", "--resource", resource, f"--{verb}", "--node", node, *force)]

    def _delete(self, change: changes.ObjectDeletion) -> list[ShellCommand]:
        return [_make_cibadmin_command("--delete", change.section, _make_stub(change.element))]

    def _clear(self, change: changes.ConstraintClearing) -> list[ShellCommand]:
        return [make_command("crm_resource", "--resource", change.resource, "--clear")]

    def _replace(self, change: changes.ObjectReplacement) -> list[ShellCommand]:
        created = changes.ObjectCreation(change.section, change.new)
        if match_move_or_ban(self.cib, created) is not None:
            return self._create(created)
        return [_make_cibadmin_command("--replace", change.section, change.new)]

    def _wrap(self, change: changes.ContainerCreation) -> list[ShellCommand]:
        return [_make_cibadmin_command("--replace", "resources", change.apply(self.cib).resources)]

    def _unwrap(self, change: changes.ContainerRemoval) -> list[ShellCommand]:
        return [_make_cibadmin_command("--replace", "resources", change.apply(self.cib).resources)]

    def _replace_section(self, change: changes.SectionReplacement) -> list[ShellCommand]:
        if change.new is None:
            return [_make_cibadmin_command("--delete", "configuration", Element(change.name))]
        if self.cib.configuration.first(change.name) is None:
            return [_make_cibadmin_command("--create", "configuration", change.new)]
        return [_make_cibadmin_command("--replace", change.name, change.new)]


def _make_stub(element: Element) -> Element:
    """Return a copy of the element with only its ID, which is sufficient for deleting it."""
    return Element(element.tag, {"id": element.id})


def _make_cibadmin_command(action: str, scope: str, element: Element) -> ShellCommand:
    return make_command("cibadmin", action, "--scope", scope, "--xml-text", write_xml_line(element))
