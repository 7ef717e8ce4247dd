"""Load the cases in ``tests/core/rules`` and build their CIBs. The README in that folder describes the format."""

import re
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path

import yaml

from hasim.core.cib import Cib, Element, parse_xml
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.simulator.tools.crm.language.ids import assign_ids
from hasim.simulator.tools.crm.language.object_kinds import REFERENCE_TAG
from hasim.simulator.tools.crm.language.parser.cursor import ParseContext
from hasim.simulator.tools.crm.language.parser.statement import parse_line
from tests.support.scheduler_inputs import NOW, history, nvset, operation

FOLDER = Path(__file__).parents[1] / "core" / "rules"
_DEFAULT_PROPERTIES = {"stonith-enabled": "false", "enable-startup-probes": "false"}
_SECTIONS = {
    "nodes": ("node",),
    "resources": ("template", "primitive", "group", "clone", "bundle"),
    "constraints": ("rsc_location", "rsc_colocation", "rsc_order"),
    "tags": ("tag",),
}
_MEMBERSHIPS = {
    "online": 'in_ccm="true" crmd="online" join="member" expected="member"',
    "offline": 'in_ccm="false" crmd="offline" join="down" expected="down"',
    "lost": 'in_ccm="false" crmd="offline" join="down" expected="member"',
    "pending": 'in_ccm="true" crmd="online" join="pending" expected="down"',
    "remote": 'remote_node="true" in_ccm="true"',
}
_BUNDLE_AGENTS = {r".+-docker-\d": "ocf:heartbeat:docker", r".+-ip-.+": "ocf:heartbeat:IPaddr2"}


@dataclass(frozen=True)
class RuleCase:
    """A small cluster, and what the scheduler must decide for it."""

    name: str
    config: str
    expect: dict[str, object]
    status: dict[str, str] = field(default_factory=dict)
    quorum: bool = True
    changed_since_2_1_5: list[str] = field(default_factory=list)


def load_cases() -> list[RuleCase]:
    """Return the cases of all files."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    cases = []
    for path in sorted(FOLDER.glob("*.yaml")):
        for rule, fields in yaml.load(path.read_text(encoding="utf-8"), loader).items():
            cases.append(RuleCase(f"{path.stem}: {rule}", **fields))
    return cases


def build_cib(case: RuleCase) -> Cib:
    """Return the CIB of a case."""
    configuration = _build_configuration(case.config)
    node_names = [node.id for node in configuration.first("nodes").children]
    facts_by_node = dict.fromkeys(node_names, "online") | case.status
    states = [_build_node_state(name, facts, configuration) for name, facts in facts_by_node.items()]
    attributes = {
        "validate-with": "pacemaker-3.9",
        "crm_feature_set": "3.16.2",
        "admin_epoch": "0",
        "epoch": "1",
        "num_updates": "0",
        "dc-uuid": "n1",
        "have-quorum": str(int(case.quorum)),
        "execution-date": str(NOW),
    }
    return Cib(Element("cib", attributes, (configuration, Element("status", {}, tuple(states)))))


def _build_configuration(text: str) -> Element:
    lines = ["node n1", "node n2"]
    lines += [f"primitive {name} Dummy" for name in sorted(set(re.findall(r"\b[a-f]\b", text)))]
    properties = dict(_DEFAULT_PROPERTIES)
    objects: dict[str, Element] = {}
    for line in lines + text.replace("\n  ", "").splitlines():
        element = _parse_statement(line)
        if element.tag == "cluster_property_set":
            properties |= {pair.get("name"): pair.get("value") for pair in element.children}
            continue
        # Move the members into their group, clone, or bundle.
        children = [objects.pop(child.id) if child.tag == REFERENCE_TAG else child for child in element.children]
        objects[element.id] = element.with_children(children)
    sections = [parse_xml(f"<crm_config>{nvset('cluster_property_set', 'options', properties)}</crm_config>")]
    for section, tags in _SECTIONS.items():
        sections.append(Element(section, {}, tuple(element for element in objects.values() if element.tag in tags)))
    sections += [element for element in objects.values() if element.tag == "rsc_defaults"]
    return Element("configuration", {}, tuple(sections))


def _parse_statement(line: str) -> Element:
    element = parse_xml(line) if line.startswith("<") else parse_line(line, ParseContext())
    if element.tag == "rsc_defaults":  # A section has no ID.
        return element.with_children([assign_ids(element.children[0].with_attributes({"id": "defaults"}), None, set())])
    return assign_ids(element, None, set())


def _build_node_state(node: str, facts: str, configuration: Element) -> Element:
    membership = _MEMBERSHIPS["online"]
    attributes = {}
    capacity = {}
    histories = ""
    for fact in facts.split(", "):
        if fact in _MEMBERSHIPS:
            membership = _MEMBERSHIPS[fact]
        elif fact.startswith("capacity "):
            name, value = fact.removeprefix("capacity ").split("=")
            capacity[name] = value
        elif "=" in fact:
            name, value = fact.split("=")
            attributes[name] = NOW - int(value.removeprefix("now-")) if value.startswith("now-") else value
        else:
            resource, *events = fact.split()
            agent = _find_agent(resource, configuration)
            # Unlike a start, a status report needs no digest of the parameters that bundles and guests generate.
            first = "start" if "dummy" in agent.lower() else "asyncmon"
            if "migrate_from" not in fact:
                events.insert(0, first)
            histories += history(resource, *_format_operations(resource, events, node), agent=agent)
    transient = nvset("instance_attributes", f"status-{node}", attributes)
    if capacity:
        transient += nvset("utilization", f"status-{node}-capacity", capacity)
    return parse_xml(
        f'<node_state id="{node}" uname="{node}" {membership}><transient_attributes id="{node}">'
        f"{transient}</transient_attributes>"
        f'<lrm id="{node}"><lrm_resources>{histories}</lrm_resources></lrm></node_state>'
    )


def _format_operations(resource: str, events: list[str], node: str) -> list[str]:
    """Return the history entries for events such as ``start`` and ``failed-stop``."""
    entries = []
    for call, event in enumerate(events, 1):
        task, _, peer = event.removeprefix("failed-").partition(":")
        digest = compute_parameter_digest({"CRM_meta_timeout": "20000"}, recurring=task == "monitor")
        attributes: dict[str, object] = {"op_digest": digest}
        if event.startswith("failed"):
            attributes |= {"id": f"{resource}_last_failure_0", "rc": 1}
        if task == "failed":
            task = "asyncmon"  # As recorded by `crm_resource --fail`.
        elif task == "reloadable":
            task = "start"
            attributes |= {"id": f"{resource}_last_0", "op_digest": "old"}
            attributes |= {"op_force_restart": " state ", "op_restart_digest": digest}
        elif task == "monitor":
            attributes["interval"] = 10_000
        elif task == "migrate_to":
            attributes |= {"migrate_source": node, "migrate_target": peer}
        elif task == "migrate_from":
            attributes |= {"migrate_source": peer, "migrate_target": node, "last_rc_change": NOW - 1}
        entry = operation(resource, task, call=call, **attributes)
        entries.append(entry.replace(" migrate-", " migrate_"))  # Unlike the others, these names have underscores.
    return entries


def _find_agent(resource: str, configuration: Element) -> str:
    """Return the agent of a configured primitive, or of one that a bundle or guest node implies."""
    for element in configuration.walk():
        if element.tag == "primitive" and element.id == resource.partition(":")[0]:
            return ":".join(filter(None, map(element.get, ("class", "provider", "type"))))
    for pattern, agent in _BUNDLE_AGENTS.items():
        if re.fullmatch(pattern, resource):
            return agent
    return "ocf:pacemaker:remote"


def describe_scores(lines: list[str]) -> dict[str, str]:
    """Return the final scores of each primitive and the promotion scores, given the output of ``crm_simulate -s``."""
    tables: dict[str, dict[str, str]] = defaultdict(dict)
    for line in lines:
        assignment = re.search(r"pcmk__primitive_assign: (\S+) allocation score on (\S+): (\S+)", line)
        promotion = re.search(r"(\S+ promotion) score on (?!none)(\S+): (\S+)", line)
        if match := assignment or promotion:
            tables[match[1]][match[2]] = match[3]
    return {name: " ".join(map("=".join, table.items())) for name, table in tables.items()}


def describe_graph(graph: Element) -> list[str]:
    """Return a sorted line for each action of a transition graph, such as ``b start n2 <- a start n1``."""
    lines = []
    for synapse in graph.all("synapse"):
        action = _describe_action(synapse.first("action_set").children[0])
        inputs = sorted(_describe_action(trigger.children[0]) for trigger in synapse.first("inputs").children)
        lines.append(f"{action} <- {', '.join(inputs)}" if inputs else action)
    return sorted(lines)


def _describe_action(action: Element) -> str:
    words = action.get("operation_key").removesuffix("_0").replace("_", " ", 1)
    return f"{words} {action.get('on_node', '')}".strip()
