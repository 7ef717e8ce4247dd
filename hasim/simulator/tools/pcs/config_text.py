"""Format resources, bundles, and attribute sets for `pcs ... config`."""

from collections.abc import Callable, Iterable, Sequence

from hasim.core.cib import Element
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.tools.pcs.constraint.config_text import State, format_set_rule
from hasim.simulator.tools.pcs.lookup import list_members
from hasim.simulator.tools.pcs.quoting import format_pairs
from hasim.simulator.tools.pcs.resource.primitive import CHECK_LEVEL
from hasim.simulator.tools.pcs.roles import modernize_role

_CONTAINERS = ("docker", "podman", "rkt")
_CONTAINER = ("image", "replicas", "replicas-per-host", "promoted-max", "run-command", "network", "options")
_BUNDLE_OPTIONS = {
    **dict.fromkeys(_CONTAINERS, _CONTAINER),
    "network": ("ip-range-start", "control-port", "host-interface", "host-netmask", "add-host"),
    "port-mapping": ("port", "internal-port", "range"),
    "storage-mapping": ("source-dir", "source-dir-root", "target-dir", "options"),
}
Pairs = list[tuple[str, str]]


def find_container(bundle: Element) -> Element | None:
    """Return a bundle's docker, podman, or rkt element, or None for any other container type."""
    return next(iter(bundle.all(*_CONTAINERS)), None)


def get_bundle_pairs(element: Element) -> Pairs:
    """Return the options of a bundle's container, network, or mapping as (name, value) pairs."""
    pairs: Pairs = []
    for name in _BUNDLE_OPTIONS[element.tag]:
        value = element.get(name)
        if name == "promoted-max" and value is None:
            value = element.get("masters")
        if name == "add-host" and value is not None:
            value = "1" if is_true(value) else "0"
        pairs += [(name, value)] if value else []
    return pairs


def format_bundle(element: Element) -> list[str]:
    """Return the lines for the container, network, ports and storage of a bundle."""
    lines: list[str] = []
    container = find_container(element)
    if container is not None:
        lines.append(" ".join([f"{container.tag.capitalize()}:", *format_pairs(get_bundle_pairs(container))]))
    network, storage = element.first("network"), element.first("storage")
    if network is not None:
        pairs = get_bundle_pairs(network)
        lines += [" ".join(["Network:", *format_pairs(pairs)])] if pairs else []
        lines += _format_mappings("Port Mapping:", network.all("port-mapping"))
    if storage is not None:
        lines += _format_mappings("Storage Mapping:", storage.all("storage-mapping"))
    return lines


def _format_mappings(title: str, elements: Sequence[Element]) -> list[str]:
    lines = [f"  {' '.join([*format_pairs(get_bundle_pairs(mapping)), f'({mapping.id})'])}" for mapping in elements]
    return [title, *lines] if lines else []


_OPERATION = (
    "interval",
    "id",
    "start-delay",
    "interval-origin",
    "timeout",
    "enabled",
    "record-pending",
    "role",
    "on-fail",
)


def indent_lines(lines: Iterable[str], step: int = 2) -> list[str]:
    """Indent all non-empty lines by `step` spaces."""
    return [" " * step + line if line else line for line in lines]


def get_pairs(attributes: Element, *, by_id: bool = False) -> list[tuple[str, str]]:
    """Return the (name, value) pairs of a set, in document order or sorted by their ids."""
    pairs = attributes.all("nvpair")
    pairs = sorted(pairs, key=lambda pair: pair.id) if by_id else pairs
    return [(pair.get("name") or "", pair.get("value") or "") for pair in pairs]


def _get_no_state(_rule: Element) -> str:
    return ""


def format_nvset(
    label: str, attributes: Element, *, with_ids: bool = False, pair_ids: bool = False, state: State = _get_no_state
) -> list[str]:
    """Format an attribute set with its heading. `state` maps a rule to a note such as "expired", or to ""."""
    rule = attributes.first("rule")
    note = state(rule) if rule is not None else ""
    head = f"{label} ({note}):" if note else f"{label}:"
    head = f"{head} {attributes.id}" if attributes.id else head
    options = {name: value for name, value in attributes.attributes.items() if name != "id"}
    heading = " ".join([head, *format_pairs(sorted(options.items()))])
    lines = format_pairs(sorted(get_pairs(attributes)))
    if pair_ids:
        pairs = sorted(attributes.all("nvpair"), key=lambda pair: pair.get("name") or "")
        lines = [f"{line} (id: {pair.id})" for line, pair in zip(lines, pairs, strict=True)]
    lines += format_set_rule(rule, with_ids=with_ids, state=state) if rule is not None else []
    return [heading, *indent_lines(lines)]


def _format_first_set(element: Element, tag: str, label: str) -> list[str]:
    """Format the element's first attribute set with the given tag. Return no lines if it is empty."""
    nvset = element.first(tag)
    return format_nvset(label, nvset) if nvset is not None and nvset.all("nvpair") else []


def _convert_master(master: Element) -> Element:
    """Convert a legacy `master` element to a clone with `promotable=true`."""
    pair = Element("nvpair", {"name": "promotable", "value": "true"})
    present = master.first("meta_attributes")
    if present is None:
        return master.with_child(Element("meta_attributes", {}, (pair,)))
    return master.with_children(nvset.with_child(pair) if nvset is present else nvset for nvset in master.children)


def format_resource(element: Element, *, dense: bool = False) -> list[str]:
    """Format a resource and its members as lines. With `dense`, each operation's options share one line."""
    element = _convert_master(element) if element.tag == "master" else element
    description = element.get("description")
    output = [f"Description: {description}"] if description else []
    output += _format_first_set(element, "instance_attributes", "Attributes")
    output += _format_first_set(element, "meta_attributes", "Meta Attributes")
    return _KINDS[element.tag](element, output, dense)


def _format_primitive(element: Element, output: list[str], dense: bool) -> list[str]:
    output += _format_first_set(element, "utilization", "Utilization")
    operations = [operation for holder in element.all("operations") for operation in holder.all("op")]
    if operations:
        output += [
            "Operations:",
            *indent_lines(line for operation in operations for line in _format_operation(operation, dense)),
        ]
    provider = f" provider={element.get('provider')}" if element.get("provider") else ""
    agent = f"class={element.get('class')}{provider} type={element.get('type')}"
    return [f"Resource: {element.id} ({agent})", *indent_lines(output)]


def get_operation_pairs(element: Element, *, with_id: bool = False) -> list[tuple[str, str]]:
    """Return the options of an operation as (name, value) pairs, in the order in which pcs prints them."""
    pairs: list[tuple[str, str]] = []
    for name in _OPERATION:
        value = element.get(name)
        if name == "id" and not with_id:
            continue
        if not value or (name == "interval-origin" and element.get("start-delay")):
            continue
        if name in ("enabled", "record-pending"):
            value = "1" if is_true(value) else "0"
        pairs.append((name, modernize_role(value) if name == "role" else value))
    levels = [pair for nvset in element.all("instance_attributes") for pair in nvset.all("nvpair")]
    return pairs + [(CHECK_LEVEL, pair.get("value") or "") for pair in levels if pair.get("name") == CHECK_LEVEL][:1]


def _format_operation(element: Element, dense: bool) -> list[str]:
    pairs = format_pairs(get_operation_pairs(element))
    return [f"{element.get('name')}: {element.id}", *indent_lines([" ".join(pairs)] if dense else pairs)]


def _format_container(label: str) -> Callable[[Element, list[str], bool], list[str]]:
    def lines(element: Element, output: list[str], dense: bool) -> list[str]:
        inner = [line for member in list_members(element) for line in format_resource(member, dense=dense)]
        return [f"{label}: {element.id}", *indent_lines([*output, *inner])]

    return lines


def _format_bundle(element: Element, output: list[str], dense: bool) -> list[str]:
    description = element.get("description")
    lines = [f"Description: {description}"] if description else []
    lines += [*format_bundle(element), *_format_first_set(element, "meta_attributes", "Meta Attributes")]
    inner = [line for member in list_members(element) for line in format_resource(member, dense=dense)]
    return [f"Bundle: {element.id}", *indent_lines([*lines, *inner])]


_KINDS: dict[str, Callable[[Element, list[str], bool], list[str]]] = {
    "primitive": _format_primitive,
    "group": _format_container("Group"),
    "clone": _format_container("Clone"),
    "bundle": _format_bundle,
}
