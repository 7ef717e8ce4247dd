"""Read, modify, and write corosync.conf in the layout that pcs uses."""

from collections.abc import Callable, Mapping
from dataclasses import replace

from hasim.simulator.stack.corosync.conf import ConfError, ConfSection, parse
from hasim.simulator.tools.pcs.cib_edits import get_value
from hasim.simulator.tools.pcs.errors import PcsError
from hasim.simulator.tools.pcs.invocation import Invocation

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
"""Maps each pcs name of a knet link option to its key in corosync.conf."""
_MAX_LINKS = 8


def format_conf(tree: ConfSection) -> str:
    """Return the text of the file."""
    return "\n".join(_format_section(tree)) + "\n"


def _format_section(section: ConfSection) -> list[str]:
    lines = [f"{name}: {value}" for name, value in section.keys.items()]
    for index, subsection in enumerate(section.sections):
        lines += [""] if lines or index else []
        lines += [
            f"{subsection.name} {{",
            *(f"    {line}" if line else "" for line in _format_section(subsection)),
            "}",
        ]
    return lines


def set_options(section: ConfSection, options: Mapping[str, str]) -> ConfSection:
    """Return the section with the given options set. An empty value deletes the option."""
    keys = dict(section.keys)
    for name, value in sorted(options.items()):
        if value:
            keys[name] = value
        else:
            keys.pop(name, None)
    return replace(section, keys=keys)


def set_section_options(tree: ConfSection, name: str, options: Mapping[str, str]) -> ConfSection:
    """Set options in the last section with this name (created if missing), and remove them from earlier sections."""
    sections = tree.all(name)
    if not sections:
        return replace(tree, sections=(*tree.sections, set_options(ConfSection(name), options)))
    removals = dict.fromkeys(options, "")
    return map_sections(tree, name, lambda part: set_options(part, options if part is sections[-1] else removals))


def map_sections(parent: ConfSection, name: str, change: Callable[[ConfSection], ConfSection]) -> ConfSection:
    """Return the section with `change` applied to its subsections of this name."""
    return replace(parent, sections=tuple(change(part) if part.name == name else part for part in parent.sections))


def remove_sections(parent: ConfSection, is_removed: Callable[[ConfSection], bool]) -> ConfSection:
    """Return the section without the subsections that match the predicate."""
    return replace(parent, sections=tuple(part for part in parent.sections if not is_removed(part)))


def remove_empty_sections(tree: ConfSection) -> ConfSection:
    """Return the configuration with empty sections removed."""
    inner = tuple(remove_empty_sections(subsection) for subsection in tree.sections)
    return replace(tree, sections=tuple(subsection for subsection in inner if not _is_empty(subsection)))


def _is_empty(section: ConfSection) -> bool:
    return not section.sections and (
        not section.keys or (section.name == "interface" and set(section.keys) == {"linknumber"})
    )


def get_options(tree: ConfSection, name: str, known: Mapping[str, str]) -> dict[str, str]:
    """Return the options in all sections of this name. `known` maps keys of the file to the names that pcs uses."""
    return {
        known[key]: value for subsection in tree.all(name) for key, value in subsection.keys.items() if key in known
    }


def get_transport(tree: ConfSection) -> str:
    """Return the cluster's transport, which defaults to knet."""
    return next((totem.keys["transport"] for totem in reversed(tree.all("totem")) if "transport" in totem.keys), "knet")


def list_node_sections(tree: ConfSection) -> list[ConfSection]:
    """Return the `node` sections of the file."""
    return [node for nodelist in tree.all("nodelist") for node in nodelist.all("node")]


def get_node_name(node: ConfSection) -> str:
    """Return the name in a `node` section, falling back to its first address, which pcs 0.9 uses as the name."""
    return node.keys.get("name") or node.keys.get("ring0_addr", "")


def list_node_names(tree: ConfSection) -> list[str]:
    """Return the names in the `node` sections of the file."""
    return [get_node_name(node) for node in list_node_sections(tree)]


def list_used_links(tree: ConfSection) -> list[str]:
    """Return the link numbers, as strings, for which any node has an address."""
    return [
        str(number)
        for number in range(_MAX_LINKS)
        if any(f"ring{number}_addr" in node_section.keys for node_section in list_node_sections(tree))
    ]


def update_two_node(tree: ConfSection) -> ConfSection:
    """Set `two_node` if there are two nodes, no tie breaker and no quorum device; otherwise remove it."""
    quorum = tree.all("quorum")
    tie_breaker = any(section.keys.get("auto_tie_breaker") == "1" for section in quorum)
    device = any(section.all("device") for section in quorum)
    if len(list_node_sections(tree)) == 2 and not tie_breaker and not device:
        return set_section_options(tree, "quorum", {"two_node": "1"})
    return map_sections(tree, "quorum", lambda section: set_options(section, {"two_node": ""}))


PATH = "/etc/corosync/corosync.conf"


def load_corosync_conf(run: Invocation) -> ConfSection | None:
    """Parse this node's corosync.conf or the `--corosync_conf` file; return None if this node has none.

    Raises PcsError if the named file does not exist, or if the file cannot be parsed.
    """
    path = run.context.resolve_path(run.options.get("--corosync_conf", PATH))
    if run.on_file and "--corosync_conf" not in run.options:
        return None
    try:
        return parse(run.context.files.read(path))
    except OSError as error:
        if "--corosync_conf" in run.options:
            name = run.options["--corosync_conf"]
            raise PcsError(f"Unable to read {name}: No such file or directory") from error
        return None
    except ConfError as error:
        raise PcsError(f"Unable to parse corosync config: {error}") from error


def list_corosync_nodes(run: Invocation) -> list[str]:
    """Return the node names in corosync.conf in file order, or an empty list if it cannot be read."""
    try:
        conf = load_corosync_conf(run)
    except PcsError:
        return []
    if conf is None:
        return []
    return [get_node_name(node_section) for node_section in conf.first("nodelist").all("node")]


def require_corosync_nodes(run: Invocation) -> list[str]:
    """Return the node names in corosync.conf. Raises PcsError if there are none or if `-f` was given."""
    run.require_node()
    nodes = list_corosync_nodes(run)
    if not nodes:
        raise PcsError("No nodes found in corosync.conf")
    return nodes


def get_cluster_name(run: Invocation) -> str:
    """Return the cluster name from corosync.conf, falling back to the cluster property."""
    conf = load_corosync_conf(run)
    name = conf.first("totem").keys.get("cluster_name", "") if conf is not None else ""
    return name or get_value(run.cib.crm_config, "cluster_property_set", "cluster-name")
