"""Bundles as the text that `pcs resource config` prints."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from hasim.cib import Element
from hasim.cib.values import is_true

_CONTAINERS = ("docker", "podman", "rkt")
_CONTAINER = ("image", "replicas", "replicas-per-host", "promoted-max", "run-command", "network", "options")
_NETWORK = ("ip-range-start", "control-port", "host-interface", "host-netmask", "add-host")
_PORT = ("port", "internal-port", "range")
_STORAGE = ("source-dir", "source-dir-root", "target-dir", "options")

Pairs = list[tuple[str, str]]
Texts = Callable[[Iterable[tuple[str, str]]], list[str]]


def find_container(bundle: Element) -> Element | None:
    """Return the element with the container options (docker, podman or rkt); None for another container type."""
    return next(iter(bundle.all(*_CONTAINERS)), None)


def _get_pairs(element: Element, names: Sequence[str]) -> Pairs:
    """Return the options of these names that the element has, as (name, value) pairs."""
    pairs: Pairs = []
    for name in names:
        value = element.get(name)
        if name == "promoted-max" and value is None:
            value = element.get("masters")
        if name == "add-host" and value is not None:
            value = "1" if is_true(value) else "0"
        pairs += [(name, value)] if value else []
    return pairs


def get_container_pairs(element: Element) -> Pairs:
    """Return the container options as (name, value) pairs."""
    return _get_pairs(element, _CONTAINER)


def get_network_pairs(element: Element) -> Pairs:
    """Return the network options as (name, value) pairs."""
    return _get_pairs(element, _NETWORK)


def get_port_pairs(element: Element) -> Pairs:
    """Return the options of a port mapping as (name, value) pairs."""
    return _get_pairs(element, _PORT)


def get_storage_pairs(element: Element) -> Pairs:
    """Return the options of a storage mapping as (name, value) pairs."""
    return _get_pairs(element, _STORAGE)


def format_bundle(element: Element, texts: Texts) -> list[str]:
    """Return the lines for the container, network, ports and storage of a bundle; `texts` formats the pairs."""
    lines: list[str] = []
    container = find_container(element)
    if container is not None:
        lines.append(" ".join([f"{container.tag.capitalize()}:", *texts(get_container_pairs(container))]))
    network, storage = element.first("network"), element.first("storage")
    if network is not None:
        pairs = get_network_pairs(network)
        lines += [" ".join(["Network:", *texts(pairs)])] if pairs else []
        lines += _format_mappings("Port Mapping:", network.all("port-mapping"), get_port_pairs, texts)
    if storage is not None:
        lines += _format_mappings("Storage Mapping:", storage.all("storage-mapping"), get_storage_pairs, texts)
    return lines


def _format_mappings(
    title: str, elements: Sequence[Element], pairs: Callable[[Element], Pairs], texts: Texts
) -> list[str]:
    lines = [f"  {' '.join([*texts(pairs(mapping)), f'({mapping.id})'])}" for mapping in elements]
    return [title, *lines] if lines else []
