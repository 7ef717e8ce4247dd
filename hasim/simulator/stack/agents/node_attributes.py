"""The node attributes that monitoring agents publish, and the rules that depend on externally set attributes.

Names and defaults are those of the agents in Pacemaker 2.1, resource-agents 4.12 and Lustre. Agents are identified by
type alone, because vendors ship copies under their own providers.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from hasim.core.cib import Cib, Element, is_number
from hasim.core.cib.value_parsing import is_true
from hasim.core.failcount import FAIL_COUNT_PREFIX
from hasim.simulator.stack.primitive_lookup import list_primitives, read_parameters

PING_AGENTS: Final = ("ping", "pingd", "healthLNET")
"""Agents that publish the number of reachable hosts, multiplied by ``multiplier``."""
BUILT_IN_ATTRIBUTES: Final = frozenset(
    {"#uname", "#id", "#kind", "#is_dc", "#cluster-name", "#site-name", "#ra-version"}
)
"""Node attributes that Pacemaker itself defines."""
_LINK_PARAMETERS: Final = {"ethmonitor": "interface", "ovsmonitor": "bond"}
_HEALTH_ATTRIBUTES: Final = {"HealthCPU": "#health-cpu", "HealthIOWait": "#health-iowait", "SysInfo": "#health_disk"}


@dataclass(frozen=True, slots=True)
class PublishedAttribute:
    """A node attribute that a monitoring agent publishes.

    `healthy` is its normal value, and `disconnected` is its value without a network. `stopped` is its value after the
    agent stops, or None if the agent deletes it. If `survives_stop` is true, a stop leaves the last value in place.
    """

    name: str
    healthy: str
    disconnected: str | None = None
    """The value without a network, or None if the attribute does not depend on the network."""
    stopped: str | None = None
    survives_stop: bool = False


def find_published_attribute(type_: str, resource: str, parameters: Mapping[str, str]) -> PublishedAttribute | None:
    """Return the attribute that an agent publishes; None if there is none or its value depends on the hardware."""
    name, multiplier_text = parameters.get("name"), parameters.get("multiplier", "")
    multiplier = int(multiplier_text) if is_number(multiplier_text) else 1
    if type_ in PING_AGENTS:
        hosts = parameters.get("host_list", "").split()
        return PublishedAttribute(name or "pingd", str(multiplier * len(hosts)), disconnected="0")
    if type_ in _LINK_PARAMETERS:
        link = parameters.get(_LINK_PARAMETERS[type_], "")
        return PublishedAttribute(name or f"{type_}-{link}", str(multiplier), disconnected="0")
    if type_ in _HEALTH_ATTRIBUTES:
        return PublishedAttribute(_HEALTH_ATTRIBUTES[type_], "green", survives_stop=True)
    match type_:
        case "HealthSMART":
            return PublishedAttribute("#health-smart", "green")
        case "storage-mon":
            return PublishedAttribute(f"#health-{resource}", "green", survives_stop=True)
        case "healthLUSTRE":
            return PublishedAttribute(name or "lustred", "1")
        case "SAPInstance" if is_true(parameters.get("IS_ERS")):
            system_id = parameters.get("InstanceName", "")[:3]
            return PublishedAttribute(f"runs_ers_{system_id}", "1", stopped="0")
        case "attribute":
            active, inactive = parameters.get("active_value", "1"), parameters.get("inactive_value", "0")
            return PublishedAttribute(name or f"opa-{resource}", active, stopped=inactive)
    return None


def iter_published_attributes(cib: Cib) -> Iterator[PublishedAttribute]:
    """Yield the attributes that the configured resources publish."""
    for primitive in list_primitives(cib):
        parameters = read_parameters(primitive, cib.configuration)
        attribute = find_published_attribute(primitive.get("type") or "", primitive.id, parameters)
        if attribute is not None:
            yield attribute


def iter_tested_attributes(element: Element) -> Iterator[str]:
    """Yield the names of the node attributes that the rules inside an element read."""
    for inner in element.walk():
        name = inner.get("attribute") if inner.tag == "expression" else inner.get("score-attribute")
        if name:
            yield name


def find_external_attributes(cib: Cib) -> frozenset[str]:
    """Return the attributes that rules read but that are not set by Pacemaker, the nodes section or a known agent."""
    known = {
        *BUILT_IN_ATTRIBUTES,
        "#role",
        "#health",
        *(attribute.name for attribute in iter_published_attributes(cib)),
    }
    known |= {pair.get("name") or "" for pair in cib.nodes.walk() if pair.tag == "nvpair"}
    status_prefixes = "master-", FAIL_COUNT_PREFIX  # Promotion scores and fail counts.
    tested = iter_tested_attributes(cib.configuration)
    return frozenset(name for name in tested if name not in known and not name.startswith(status_prefixes))


def list_resource_stubs(stub_agents: Iterable[str]) -> list[str]:
    """Return the stubbed resource agents. Fence agents are omitted because they cannot set node attributes."""
    return sorted(agent for agent in stub_agents if not agent.startswith("stonith:"))
