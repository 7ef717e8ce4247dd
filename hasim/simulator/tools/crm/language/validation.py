"""Validate objects before a commit, to find errors and bad practice that the syntax allows.

Every check returns 0 (no problem), 1 (warning), or 2 (error, which prevents the commit). The rules and messages match
crmsh 4.4.1, and flags select the behavior of older releases.
"""

import re
from collections.abc import Callable, Collection, Mapping

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language import constraint_references
from hasim.simulator.tools.crm.language.agents import (
    AgentMetadata,
    format_agent_hint,
    get_agent,
    get_agent_name,
    is_imported_stub,
)
from hasim.simulator.tools.crm.language.create import merge_elements
from hasim.simulator.tools.crm.language.diagnostics import DiagnosticList
from hasim.simulator.tools.crm.language.draft_cib import DraftCib, Key
from hasim.simulator.tools.crm.language.duration import parse_milliseconds
from hasim.simulator.tools.crm.language.object_index import CibObject
from hasim.simulator.tools.crm.language.object_kinds import CONTAINER_TAGS
from hasim.simulator.tools.crm.language.properties import META_ATTRIBUTES, PROPERTIES, WRITTEN_PROPERTIES

NO_INTERVAL = ("start", "stop", "promote", "demote")
_AUTOMATIC = ("action", "port")


def check_objects(
    draft: DraftCib,
    messages: DiagnosticList,
    chosen: Collection[Key],
    default_timeout: str | None = None,
    properties: Collection[str] = PROPERTIES,
) -> int:
    """Validate the `chosen` objects and return the worst result. See `ObjectValidator` for the other arguments."""
    checker = ObjectValidator(draft, messages, default_timeout, properties)
    items = [item for item in draft.inventory.items if (item.is_node, item.id) in chosen]
    worst = checker.check_unique_parameters([item for item in items if item.kind.keyword == "primitive"])
    for item in sorted(items, key=lambda item: item.id):
        worst = max(worst, checker.check(item))
    return worst


def expand_template(draft: DraftCib, primitive: Element) -> Element | None:
    """Return a primitive merged with its template, or None if that template does not exist."""
    name = primitive.get("template")
    if not name:
        return primitive
    template = draft.find_element(name)
    if template is None:
        return None
    expanded = merge_elements(merge_elements(Element(primitive.tag), template), primitive)
    agent_attributes = {
        attribute: template.get(attribute) for attribute in ("class", "provider", "type") if template.get(attribute)
    }
    return expanded.with_attributes({**primitive.attributes, **agent_attributes})


class ObjectValidator:
    """A validator that checks the objects of a draft and reports problems as messages.

    `default_timeout` applies to operations without a timeout if no op_defaults are configured.
    `properties` are the names of the cluster properties that exist.
    """

    def __init__(
        self,
        draft: DraftCib,
        messages: DiagnosticList,
        default_timeout: str | None = None,
        properties: Collection[str] = PROPERTIES,
    ) -> None:
        self.properties = properties
        self.draft = draft
        self.messages = messages
        self.default_timeout = default_timeout
        self._agents: dict[str, AgentMetadata | None] = {}
        self.checks: Mapping[str, Callable[[CibObject], int]] = {
            "primitive": self._check_primitive,
            "rsc_template": self._check_primitive,
            "group": self._check_container,
            "clone": self._check_container,
            "ms": self._check_container,
            "location": self._check_location,
            "colocation": self._check_child_references,
            "order": self._check_child_references,
            "rsc_ticket": self._check_child_references,
            "property": self._check_properties,
            "rsc_defaults": self._check_properties,
            "op_defaults": self._check_properties,
            "fencing_topology": self._check_topology,
        }

    def check(self, item: CibObject) -> int:
        """Check one object and return the result."""
        validator = self.checks.get(item.kind.keyword)
        return validator(item) if validator is not None else 0

    def warn(self, text: str) -> int:
        """Add a warning, and return 1."""
        self.messages.warning(text)
        return 1

    def find_agent(self, element: Element) -> AgentMetadata | None:
        """Return the agent of a primitive. If it is not installed, report an error and return None."""
        name = get_agent_name(element)
        if name not in self._agents:
            self._agents[name] = get_agent(name)
        metadata = self._agents[name]
        if metadata is None and not is_imported_stub(name):
            old = self.draft.dialect.has_crmsh_2
            problem = "could not parse meta-data: " if old else "got no meta-data, does this RA exist?"
            self.messages.error(f"{name}: {problem}")
        return metadata

    def check_unique_parameters(self, primitives: list[CibObject]) -> int:
        """Check that no resource in `primitives` shares the value of a unique parameter with another resource."""
        if not primitives:
            return 0
        users: dict[tuple[str, str, str], list[str]] = {}
        for item in self.draft.inventory.select("primitive"):
            self._record_unique(item, users)
        chosen = {item.id for item in primitives}
        worst = 0
        for (_, name, value), ids in users.items():
            if len(ids) > 1 and chosen & set(ids):
                self.warn(f'Resources {",".join(sorted(ids))} violate uniqueness for parameter "{name}": "{value}"')
                worst = 2
        return worst

    def _record_unique(self, item: CibObject, users: dict[tuple[str, str, str], list[str]]) -> None:
        expanded = expand_template(self.draft, item.element)
        known = self.find_agent(expanded) if expanded is not None else None
        if expanded is None or known is None:
            return
        agent_name = get_agent_name(item.element)
        for pair in (pair for nvset in expanded.all("instance_attributes") for pair in nvset.all("nvpair")):
            name, value = pair.get("name") or "", pair.get("value")
            if value is not None and name in known.parameters and known.parameters[name].unique:
                users.setdefault((agent_name, name, value), []).append(item.id)

    def _check_primitive(self, item: CibObject) -> int:
        worst = self._check_meta(item, META_ATTRIBUTES["resource"])
        expanded = expand_template(self.draft, item.element)
        if expanded is None:
            self.messages.error(f"{item.element.get('template')}: no such resource template")
            return 2
        known = self.find_agent(expanded)
        if known is None:
            name = get_agent_name(expanded)
            if is_imported_stub(name) or (self.draft.inventory.get_property("symmetric-cluster") or "true") != "true":
                return worst
            self.messages.error(f"{name}: no such resource agent", format_agent_hint(name))
            return 2
        worst = max(worst, self._check_operations(item.id, expanded, known))
        worst = max(worst, self._check_operation_values(item))
        return max(worst, self._check_parameters(item, expanded, known))

    def _check_meta(self, item: CibObject, known: Collection[str]) -> int:
        return max(
            (self._check_names(item.id, nvset, known) for nvset in item.element.all("meta_attributes")), default=0
        )

    def _check_names(self, id_: str, attributes: Element, known: Collection[str]) -> int:
        worst = 0
        for pair in attributes.all("nvpair"):
            name = pair.get("name")
            if name and name not in known:
                worst = self.warn(f"{id_}: unknown attribute '{name}'")
        return worst

    def _check_operations(self, id_: str, expanded: Element, known: AgentMetadata) -> int:
        monitors: list[Mapping[str, str]] = []
        others: dict[str, Mapping[str, str]] = {}
        for operation in (op for op in expanded.walk() if op.tag == "op"):
            name = operation.get("name") or ""
            given = {key: value for key, value in operation.attributes.items() if key not in ("id", "name")}
            if name == "monitor":
                monitors.append(given)
            elif name:
                others[name] = given
        if known.class_ != "stonith":
            others = {**others, **{name: {} for name in ("start", "stop") if name not in others}}
        worst = max(self._check_monitor_intervals(id_, monitors, known), 0)
        for values in monitors:
            advised = known.get_advised("monitor", "timeout", values.get("role"), values.get("depth"))
            worst = max(worst, self._check_timeout(id_, "monitor", values, advised))
        for name, values in others.items():
            worst = max(worst, self._check_operation(id_, name, values, known))
        return worst

    def _check_monitor_intervals(self, id_: str, monitors: list[Mapping[str, str]], known: AgentMetadata) -> int:
        seen: set[int] = set()
        worst = 0
        for values in monitors:
            advised = known.get_advised("monitor", "interval", values.get("role"), values.get("depth"))
            interval = parse_milliseconds(values.get("interval"))
            if interval == 0:
                worst = self.warn(f"{id_}: interval in monitor should be larger than 0, advised is {advised}")
            elif interval in seen:
                worst = self.warn(f"{id_}: interval in monitor must be unique, advised is {advised}")
            seen.add(interval)
        return worst

    def _check_operation(self, id_: str, name: str, values: Mapping[str, str], known: AgentMetadata) -> int:
        if known.class_ == "stonith" and name in ("start", "stop"):
            return 0
        if not any(action.name == name for action in known.actions):
            return self.warn(f"{id_}: action '{name}' not found in Resource Agent meta-data")
        worst = 0
        if name in NO_INTERVAL and "interval" in values and parse_milliseconds(values["interval"]) != 0:
            worst = self.warn(f"{id_}: Specified interval for {name} is {values['interval']}, it must be 0")
        return max(worst, self._check_timeout(id_, name, values, known.get_advised(name, "timeout")))

    def _check_timeout(self, id_: str, name: str, values: Mapping[str, str], advised: str | None) -> int:
        specified = values.get("timeout")
        timeout = specified if specified is not None else self._get_default_timeout()
        if not timeout or parse_milliseconds(advised) <= parse_milliseconds(timeout):
            return 0
        which = "specified" if specified is not None else "default"
        return self.warn(f"{id_}: {which} timeout {timeout} for {name} is smaller than the advised {advised}")

    def _get_default_timeout(self) -> str | None:
        for item in self.draft.inventory.select("op_defaults"):
            for pair in item.element.all("nvpair"):
                if pair.get("name") == "timeout":
                    return pair.get("value")
        return self.default_timeout

    def _check_operation_values(self, item: CibObject) -> int:
        worst = 0
        for operation in (op for block in item.element.all("operations") for op in block.all("op")):
            for name, value in operation.attributes.items():
                known = self.draft.schema.get_allowed_values(name)
                if known and value not in known:
                    operation_name = operation.get("name")
                    worst = self.warn(
                        f"{item.id}: op '{operation_name}' attribute '{name}' value '{value}' not recognized"
                    )
        return worst

    def _check_parameters(self, item: CibObject, expanded: Element, known: AgentMetadata) -> int:
        pairs = [pair for nvset in expanded.all("instance_attributes") for pair in nvset.all("nvpair")]
        given = list(dict.fromkeys(pair.get("name") or "" for pair in pairs if pair.get("name") is not None))
        worst = 0
        fence_agent = known.class_ == "stonith" and known.name.split(":", 1)[1].startswith(("fence_", "rhcs/"))
        if item.kind.keyword == "primitive":
            required = [parameter.name for parameter in known.parameters.values() if parameter.required]
            for name in required:
                if name not in given and not (fence_agent and name in _AUTOMATIC):
                    self.messages.error(f'{item.id}: required parameter "{name}" not defined')
                    worst = 2
        for name in given:
            if not name.startswith("$") and name not in known.parameters:
                self.messages.error(f'{item.id}: parameter "{name}" is not known')
                worst = 2
        return worst

    def _check_container(self, item: CibObject) -> int:
        allowed = {
            "group": META_ATTRIBUTES["group"],
            "clone": META_ATTRIBUTES["clone"],
            "ms": (*META_ATTRIBUTES["clone"], *META_ATTRIBUTES["ms"]),
        }[item.kind.keyword]
        return self._check_meta(item, (*META_ATTRIBUTES["resource"], *allowed))

    def _is_node(self, name: str) -> bool:
        return name.lower() in (node_name.lower() for node_name in self.draft.inventory.node_names)

    def _check_location(self, item: CibObject) -> int:
        element = item.element
        worst = 0
        expressions = [expression for rule in element.all("rule") for expression in rule.all("expression")]
        pattern = element.get("rsc-pattern")
        if element.get("node") and not self._is_node(element.get("node") or ""):
            worst = self.warn(f"{item.id}: referenced node {element.get('node')} does not exist")
        if pattern:
            try:
                re.compile(pattern)
            except re.error as error:
                worst = self.warn(f"{item.id}: '{pattern}' may not be a valid regular expression ({error})")
        named = [expression.get("value") for expression in expressions if expression.get("attribute") == "#uname"]
        for name in named:
            if name and not self._is_node(name):
                worst = self.warn(f"{item.id}: referenced node {name} does not exist")
        return max(worst, self._check_child_references(item))

    def _check_child_references(self, item: CibObject) -> int:
        worst = 0
        names: list[str] = list(constraint_references.list_referenced_resources(item.element))
        if not names:  # For a pattern-based location, crm looks up a resource named "None".
            names = ["None"]
        for id_ in names:
            target = self.draft.inventory.find(id_)
            if target is None:
                worst = self.warn(f"{item.id}: resource {id_} does not exist")
            elif target.parent is not None and target.parent.kind.keyword == "group":
                if item.kind.keyword == "colocation":
                    worst = self.warn(f"{item.id}: resource {id_} is grouped, constraints should apply to the group")
            elif target.parent is not None and target.parent.element.tag in CONTAINER_TAGS:
                worst = self.warn(f"{item.id}: resource {id_} ambiguous, apply constraints to container")
        return worst

    def _check_properties(self, item: CibObject) -> int:
        if item.kind.keyword == "property":
            if item.id != item.kind.default_id:
                return 0
            return self._check_names(item.id, item.element, (*self.properties, *WRITTEN_PROPERTIES))
        known = self.draft.schema.op_attributes if item.kind.keyword == "op_defaults" else META_ATTRIBUTES["resource"]
        return self._check_names(item.id, item.element, known)

    def _check_topology(self, item: CibObject) -> int:
        worst = 0
        levels = item.element.all("fencing-level")
        for target in (level.get("target") for level in levels):
            if target is not None and not self._is_node(target):
                worst = self.warn(f"{item.id}: target {target} not a node")
        for device in (name for level in levels for name in (level.get("devices") or "").split(",")):
            device_item = self.draft.inventory.find(device)
            if device_item is None:
                worst = self.warn(f"{item.id}: resource {device} does not exist")
            elif not self._is_fence_device(device_item):
                worst = self.warn(f"{item.id}: {device} not a stonith resource")
        return worst

    def _is_fence_device(self, item: CibObject) -> bool:
        expanded = expand_template(self.draft, item.element) if item.kind.keyword == "primitive" else None
        return expanded is not None and expanded.get("class") == "stonith"
