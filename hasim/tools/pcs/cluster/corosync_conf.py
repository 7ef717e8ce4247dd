"""Reads and changes the parsed form of Corosync's configuration file, and writes it in pcs's layout."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from hasim.pacemaker.corosync.conf import ConfSection

__all__ = [
    "LINK_NAMES",
    "format_conf",
    "get_node_name",
    "get_options",
    "get_transport",
    "list_node_sections",
    "list_used_links",
    "remove_empty_sections",
    "set_section_options",
    "update_two_node",
]

LINK_NAMES = {
    "linknumber": "linknumber",
    "link_priority": "knet_link_priority",
    "mcastport": "mcastport",
    "ping_interval": "knet_ping_interval",
    "ping_precision": "knet_ping_precision",
    "ping_timeout": "knet_ping_timeout",
    "pong_count": "knet_pong_count",
    "transport": "knet_transport",
}
"""The name that pcs uses for an option of a knet link -> its key in the file."""
_LINKS = 8


def format_conf(tree: ConfSection) -> str:
    """The text of the file."""
    return "\n".join(_format_section(tree)) + "\n"


def _format_section(section: ConfSection) -> list[str]:
    lines = [f"{name}: {value}" for name, value in section.keys.items()]
    for index, each in enumerate(section.sections):
        lines += [""] if lines or index else []
        lines += [f"{each.name} {{", *(f"    {line}" if line else "" for line in _format_section(each)), "}"]
    return lines


def set_options(section: ConfSection, options: Mapping[str, str]) -> ConfSection:
    """The section with these options; an empty value deletes one."""
    keys = dict(section.keys)
    for name, value in sorted(options.items()):
        if value:
            keys[name] = value
        else:
            keys.pop(name, None)
    return replace(section, keys=keys)


def set_section_options(tree: ConfSection, name: str, options: Mapping[str, str]) -> ConfSection:
    """The file with these options only in the last section of this name; a missing section is added at the end."""
    found = tree.all(name)
    if not found:
        return replace(tree, sections=(*tree.sections, set_options(ConfSection(name), options)))
    gone = dict.fromkeys(options, "")
    changed = tuple(
        set_options(each, options if each is found[-1] else gone) if each.name == name else each
        for each in tree.sections
    )
    return replace(tree, sections=changed)


def remove_empty_sections(tree: ConfSection) -> ConfSection:
    """The file without empty sections."""
    inner = tuple(remove_empty_sections(each) for each in tree.sections)
    return replace(tree, sections=tuple(each for each in inner if not _is_empty(each)))


def _is_empty(section: ConfSection) -> bool:
    return not section.sections and (
        not section.keys or (section.name == "interface" and set(section.keys) == {"linknumber"})
    )


def get_options(tree: ConfSection, name: str, known: Mapping[str, str]) -> dict[str, str]:
    """The options in all sections of this name. `known` maps keys of the file to the names that pcs uses."""
    return {known[key]: value for each in tree.all(name) for key, value in each.keys.items() if key in known}


def get_transport(tree: ConfSection) -> str:
    """The transport of the cluster; knet if the file names none."""
    return next((each.keys["transport"] for each in reversed(tree.all("totem")) if "transport" in each.keys), "knet")


def list_node_sections(tree: ConfSection) -> list[ConfSection]:
    """The `node` sections of the file."""
    return [node for each in tree.all("nodelist") for node in each.all("node")]


def get_node_name(node: ConfSection) -> str:
    """The name in a `node` section; empty if it has none."""
    return node.keys.get("name", "")


def list_used_links(tree: ConfSection) -> list[str]:
    """The numbers of the links for which nodes have an address, as text."""
    return [
        str(number)
        for number in range(_LINKS)
        if any(f"ring{number}_addr" in each.keys for each in list_node_sections(tree))
    ]


def update_two_node(tree: ConfSection) -> ConfSection:
    """The file with `two_node` set if there are two nodes, no tie breaker and no quorum device, else without it."""
    quorum = tree.all("quorum")
    tie_breaker = any(each.keys.get("auto_tie_breaker") == "1" for each in quorum)
    device = any(each.all("device") for each in quorum)
    if len(list_node_sections(tree)) == 2 and not tie_breaker and not device:
        return set_section_options(tree, "quorum", {"two_node": "1"})
    return replace(
        tree,
        sections=tuple(
            set_options(each, {"two_node": ""}) if each.name == "quorum" else each for each in tree.sections
        ),
    )
