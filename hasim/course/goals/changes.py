"""Compare two configurations, apart from what the tools and the cluster write by themselves."""

from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.value_parsing import parse_boolean

_RECORDED_PROPERTIES: Final = {
    "cluster-infrastructure",
    "cluster-name",
    "dc-version",
    "have-watchdog",
    "last-lrm-refresh",
}
# To end these modes, crmsh writes the default value, whereas pcs removes the option.
_MODE_DEFAULTS: Final = {"is-managed": True, "maintenance": False, "maintenance-mode": False}

NormalizedElement = tuple[str, frozenset[tuple[str, str]], frozenset["NormalizedElement"]]


def normalize_element(element: Element) -> NormalizedElement:
    """Return an element's content without ids, target-role, default modes and empty children, which tools may add."""
    attributes = frozenset((name, value) for name, value in element.attributes.items() if name != "id")
    children = set()
    for child in element.children:
        if child.get("name") == "target-role" or _is_default_mode(child):
            continue
        tag, child_attributes, grandchildren = normalize_element(child)
        if child_attributes or grandchildren:
            children.add((tag, child_attributes, grandchildren))
    return element.tag, attributes, frozenset(children)


def _is_default_mode(pair: Element) -> bool:
    name = pair.get("name")
    return name in _MODE_DEFAULTS and parse_boolean(pair.get("value")) is _MODE_DEFAULTS[name]


def list_changed_ids(before: Cib, after: Cib) -> list[str]:
    """List the resources, constraints, properties, and defaults that were added, removed, or changed."""
    old, new = _index_parts(before), _index_parts(after)
    return [name for name in old | new if old.get(name) != new.get(name)]


def list_changed_extras(before: Cib, after: Cib) -> list[str]:
    """List the nodes with changed attributes, apart from standby mode, and the changed alerts and fencing levels."""
    old, new = _index_extras(before), _index_extras(after)
    return [name for name in old | new if old.get(name) != new.get(name)]


def _index_extras(cib: Cib) -> dict[str, object]:
    parts: dict[str, object] = {}
    for node in cib.nodes.children:
        pairs = (pair for pair in node.walk() if pair.tag == "nvpair" and not _is_default_mode(pair))
        if settings := {(pair.get("name"), pair.get("value")) for pair in pairs if pair.get("name") != "standby"}:
            parts[node.get("uname") or node.id] = settings
    for section in cib.configuration.children:
        if section.tag in ("alerts", "fencing-topology"):
            parts |= {element.id: normalize_element(element) for element in section.children}
    return parts


def _index_parts(cib: Cib) -> dict[str, object]:
    """Return the content of each part of a configuration by its ID, or by its name if it is an option."""
    parts: dict[str, object] = {}
    for element in cib.resources.walk():
        if element.tag in ("group", "clone", "master"):  # A change to a member is not listed twice.
            settings = {normalize_element(child) for child in element.children if child.tag.endswith("_attributes")}
            members = [child.id for child in element.children if child.tag in ("primitive", "group")]
            parts[element.id] = members, {pair for _, _, pairs in settings for pair in pairs}
        elif element.tag == "primitive":
            parts[element.id] = normalize_element(element)
    parts |= {constraint.id: normalize_element(constraint) for constraint in cib.constraints.children}
    for section in (cib.crm_config, cib.rsc_defaults, cib.op_defaults):
        for pair in section.walk():
            name = pair.get("name")
            if name and name not in _RECORDED_PROPERTIES and not _is_default_mode(pair):
                parts[name] = pair.get("value")
    return parts
