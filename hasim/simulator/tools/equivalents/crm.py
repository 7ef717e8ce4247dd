"""Translate changes into `crm resource`, `crm node`, and `crm configure` commands."""

from collections.abc import Set

from hasim.core.cib import Cib, Dialect, Element
from hasim.simulator.tools.crm.language.formatter.configuration import ConfigFormatter
from hasim.simulator.tools.crm.language.parser.tokenizer import tokenize
from hasim.simulator.tools.crm.language.schema import CibSchema
from hasim.simulator.tools.equivalents import changes
from hasim.simulator.tools.equivalents.config_equivalence import is_default_meta_value
from hasim.simulator.tools.equivalents.high_level import META_DEFAULTS, HighLevelGenerator
from hasim.simulator.tools.equivalents.language import ShellCommand, make_command
from hasim.simulator.tools.equivalents.low_level import LowLevelGenerator, get_node_name, match_move_or_ban
from hasim.simulator.tools.pacemaker.crm_resource.program import find_active_nodes

_SET_VERBS = {
    changes.AttributeKind.PARAMETER: "param",
    changes.AttributeKind.META: "meta",
    changes.AttributeKind.UTILIZATION: "utilization",
}
_DEFAULT_SETS = {
    changes.AttributeKind.PROPERTY: "cib-bootstrap-options",
    changes.AttributeKind.RSC_DEFAULT: "rsc-options",
    changes.AttributeKind.OP_DEFAULT: "op-options",
}
_KEYWORDS = {
    changes.AttributeKind.PROPERTY: "property",
    changes.AttributeKind.RSC_DEFAULT: "rsc_defaults",
    changes.AttributeKind.OP_DEFAULT: "op_defaults",
}
_META_VERBS = {
    ("target-role", "Started"): "start",
    ("target-role", "Stopped"): "stop",
    ("is-managed", "true"): "manage",
    ("is-managed", "false"): "unmanage",
}
_NODE_VERBS = {("standby", True): "standby", ("standby", False): "online"}
_NODE_VERBS |= {("maintenance", True): "maintenance", ("maintenance", False): "ready"}
_WRITTEN = {"standby": "on", "maintenance": "true"}


class CrmGenerator(HighLevelGenerator):
    """Translates changes into crm commands."""

    NODE_VERBS = _NODE_VERBS
    WRITTEN = _WRITTEN

    def __init__(self, before: Cib, dialect: Dialect) -> None:
        super().__init__(before)
        self._dialect = dialect

    def _is_referenced(self, ids: Set[str]) -> bool:
        """Return whether a constraint or tag refers to one of these resources.

        crm would rewrite such a reference, for example to point to a member's container.
        """
        names = ("rsc", "with-rsc", "first", "then")
        parts = [descendant for section in ("constraints", "tags") for descendant in self.cib.section(section).walk()]
        return any({descendant.get(name) for name in names} & ids for descendant in parts) or any(
            descendant.tag in ("resource_ref", "obj_ref") and descendant.id in ids for descendant in parts
        )

    def _unwrap(self, change: changes.ContainerRemoval) -> list[ShellCommand]:
        """Use `crm configure delete` only where it has the same effect.

        That command moves the members to the end of the resources section, and changes constraints and tags
        that refer to the container.
        """
        last = self.cib.resources.children[-1].id == change.element.id
        if self._is_referenced({change.element.id}) or not (change.at_end or last):
            return self._fall_back(change)
        return [make_command("crm", "configure", "delete", change.element.id)]

    def _clear(self, change: changes.ConstraintClearing) -> list[ShellCommand]:
        verb = "unmove" if self._dialect.has_crmsh_2 else "clear"
        return [make_command("crm", "resource", verb, change.resource)]

    def _wrap(self, change: changes.ContainerCreation) -> list[ShellCommand]:
        members = {child.id for child in change.element.children}
        return self._fall_back(change) if self._is_referenced(members) else [self._format_statement(change.element)]

    def _change_value(self, change: changes.AttributeChange) -> list[ShellCommand]:
        if change.kind in _KEYWORDS:
            if change.new is None:
                return self._fall_back(change)
            named = change.set_id not in ("", _DEFAULT_SETS[change.kind])
            words = [f"{change.set_id}:"] if named else []
            return [make_command("crm", "configure", _KEYWORDS[change.kind], *words, f"{change.name}={change.new}")]
        if change.kind.section == "nodes":
            return [self._set_node_value(change)]
        return self._set_resource_value(change)

    def _set_node_value(self, change: changes.AttributeChange) -> ShellCommand:
        node = get_node_name(self.cib, change.owner)
        words = ["delete", change.name] if change.new is None else ["set", change.name, change.new]
        if change.kind is changes.AttributeKind.NODE_UTILIZATION:
            return make_command("crm", "node", "utilization", node, *words)
        verb = self._find_node_verb(change)
        if verb is not None:
            return make_command("crm", "node", verb, node)
        return make_command("crm", "node", "attribute", node, *words)

    def _set_resource_value(self, change: changes.AttributeChange) -> list[ShellCommand]:
        verb = self._find_meta_verb(change)
        if verb:
            return [make_command("crm", "resource", verb, change.owner)]
        low = LowLevelGenerator(self.cib)
        if low.targets_other_resource(change) or low.get_set_name_option(change):
            return self._fall_back(change)
        words = ["delete", change.name] if change.new is None else ["set", change.name, change.new]
        return [make_command("crm", "resource", _SET_VERBS[change.kind], change.owner, *words)]

    def _find_meta_verb(self, change: changes.AttributeChange) -> str:
        """Return the crm subcommand that sets this meta-attribute without affecting other resources, or ""."""
        if change.kind is not changes.AttributeKind.META:
            return ""
        value = change.new
        if value is None:
            value = META_DEFAULTS.get(change.name)
            if value is None or not is_default_meta_value(self.cib, change.owner, change.name, value):
                return ""
        verb = _META_VERBS.get((change.name, value), "")
        return verb if self._affects_only_itself(change) else ""

    def _change_operation(self, change: changes.OperationChange) -> list[ShellCommand]:
        old, new = change.old, change.new
        if old is None and new is not None and set(new.attributes) <= {"id", "name", "interval", "timeout"}:
            if new.get("name") == "monitor" and new.get("interval"):
                times = [text for text in (new.get("interval"), new.get("timeout")) if text]
                return [make_command("crm", "configure", "monitor", change.resource, ":".join(times))]
        if old is None or new is None or not set(old.attributes) <= set(new.attributes):
            return self._fall_back(change)
        changed = {name: text for name, text in new.attributes.items() if old.get(name) != text and name != "id"}
        path = self._find_operation_path(change.resource, old)
        if not path:
            return self._fall_back(change)
        return [make_command("crm", "configure", "set", f"{path}.{name}", text) for name, text in changed.items()]

    def _find_operation_path(self, resource: str, operation: Element) -> str:
        """Return the path of an operation for ``crm configure set``, or "" if it would be ambiguous."""
        task, interval = operation.get("name") or "", operation.get("interval") or ""
        if operation.id == f"{resource}-{task}-{interval}":
            return f"{resource}.{task}.{interval}"
        count = sum(item.tag == "op" and item.get("name") == task for item in self.get_resource(resource).walk())
        return f"{resource}.{task}" if count == 1 else ""

    def _create(self, change: changes.ObjectCreation) -> list[ShellCommand]:
        move_or_ban = match_move_or_ban(self.cib, change)
        if move_or_ban is not None:
            verb, resource, node = move_or_ban
            already_there = verb == "move" and node in find_active_nodes(self.cib, resource, 0)
            return [make_command("crm", "resource", verb, resource, node, *(["force"] if already_there else []))]
        if change.section == "fencing-topology":
            return self._fall_back(change)
        inner = [
            descendant
            for descendant in reversed(list(change.element.walk()))
            if descendant.tag in ("primitive", "group")
        ]
        parts = sorted(inner, key=lambda descendant: descendant.tag != "primitive")
        outer = [] if change.element in parts else [change.element]
        order = [
            descendant for descendant in change.element.walk() if descendant in parts and descendant.tag == "primitive"
        ]
        order += [descendant for descendant in parts if descendant.tag == "group"]
        return [self._format_statement(descendant) for descendant in (*order, *outer)]

    def _format_statement(self, element: Element) -> ShellCommand:
        """Generate the `crm configure` statement for an element, or non-native XML if there is no syntax for it."""
        section = _SECTIONS.get(element.tag, "resources")
        holder = Element(section, {}, (element,)) if section != element.tag else element
        configuration = Element("configuration", {}, tuple({"nodes": self.cib.nodes, section: holder}.values()))
        presenter = ConfigFormatter(configuration, CibSchema(self.cib.root.get("validate-with") or ""))
        item = next(
            item for item in presenter.inventory.items if item.element.tag == element.tag and _is(item.id, element)
        )
        text = presenter.format_object(item, broken=False)
        if text.startswith("xml "):
            return make_command("crm", "configure", "xml", text.removeprefix("xml "), native=False)
        return make_command("crm", "configure", *(word.text for word in tokenize(text.split("\n")[-1])))

    def _delete(self, change: changes.ObjectDeletion) -> list[ShellCommand]:
        if change.section in ("fencing-topology", "nodes"):
            return self._fall_back(change)
        members = [descendant.id for descendant in change.element.walk() if descendant.tag in ("primitive", "group")]
        return [make_command("crm", "configure", "delete", *dict.fromkeys((*reversed(members), change.element.id)))]

    def _replace(self, change: changes.ObjectReplacement) -> list[ShellCommand]:
        created = changes.ObjectCreation(change.section, change.new)
        if change.section == "constraints":
            if match_move_or_ban(self.cib, created) is not None:
                return self._create(created)
            return [*self._delete(changes.ObjectDeletion(change.section, change.old)), *self._create(created)]
        return self._fall_back(change)

    def _replace_section(self, change: changes.SectionReplacement) -> list[ShellCommand]:
        known = self.cib.section(change.name).children
        if change.name == "fencing-topology" and change.new is not None and not known:
            return [self._format_statement(change.new)]
        return self._fall_back(change)


def _is(id: str, element: Element) -> bool:
    return id == (element.id or "fencing_topology")


_SECTIONS = {
    **dict.fromkeys(("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"), "constraints"),
    "tag": "tags",
    "alert": "alerts",
    "node": "nodes",
    "fencing-topology": "fencing-topology",
    **dict.fromkeys(("acl_role", "acl_target", "acl_group", "acl_user"), "acls"),
}
