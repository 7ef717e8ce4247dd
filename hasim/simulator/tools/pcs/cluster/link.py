"""`pcs cluster link`: add, change and remove the links between nodes."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace

from hasim.simulator.stack.corosync.conf import ConfSection
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cluster.config import get_links, push, read_conf
from hasim.simulator.tools.pcs.cluster.corosync_conf import (
    LINK_NAMES,
    get_node_name,
    get_transport,
    list_node_names,
    list_node_sections,
    list_used_links,
    map_sections,
    remove_empty_sections,
    remove_sections,
    set_options,
)
from hasim.simulator.tools.pcs.cluster.corosync_validation import check_options, check_pings, check_unused_addresses
from hasim.simulator.tools.pcs.cluster.lifecycle import require_stopped
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list

_MAX_LINKS = 8


def _parse_arguments(words: list[str]) -> tuple[dict[str, str], dict[str, str]]:
    """Return the addresses (node -> address) and the options of the link."""
    groups = group_by_keyword(words, ("options",), repeat=False)
    return parse_assignments(groups.get("", [[]])[0]), parse_assignments(groups.get("options", [[]])[0])


@command(
    "cluster link add",
    "<node>=<address>... [options <option>=<value>...]",
    options="--force --request-timeout --skip-offline",
    min_args=1,
)
def add(run: Invocation, words: list[str]) -> None:
    """Add a link, specifying each node's address on it."""
    run.require_node()
    addresses, options = _parse_arguments(words)
    tree = read_conf(run)
    used = list_used_links(tree)
    if get_transport(tree) != "knet":
        run.error(f"Cluster is using {get_transport(tree)} transport which does not support adding links")
    elif len(used) >= _MAX_LINKS:
        run.error(
            f"Cannot add 1 link, there would be {_MAX_LINKS + 1} links defined which is more than allowed number of "
            f"{_MAX_LINKS} links"
        )
    else:
        _check_new(run, tree, addresses, options, used)
    run.raise_if_failed()
    require_stopped(run, "cluster link add", list_node_names(tree))
    number = options.get("linknumber") or next(
        str(candidate) for candidate in range(_MAX_LINKS) if str(candidate) not in used
    )
    changed = _set_addresses(tree, number, addresses)
    if set(options) - {"linknumber"}:
        changed = _set_link_options(changed, number, {**options, "linknumber": number})
    push(run, remove_empty_sections(changed))


def _check_new(
    run: Invocation, tree: ConfSection, addresses: Mapping[str, str], options: Mapping[str, str], used: list[str]
) -> None:
    names = set(list_node_names(tree))
    for name in sorted(names - set(addresses)):
        run.error(f"1 address must be specified for a node, 0 addresses specified for node '{name}'")
    _check_addresses(run, addresses, names, list_node_sections(tree))
    check_options(run, "link", options)
    check_pings(run, options)
    if options.get("linknumber") in used:
        run.error(f"Cannot add link '{options['linknumber']}', it already exists")


def _check_addresses(run: Invocation, new: Mapping[str, str], names: set[str], kept: list[ConfSection]) -> None:
    """Report new addresses that are empty, duplicated, used by the `kept` nodes, or assigned to unknown nodes."""
    for name in sorted(set(new) - names):
        run.error(f"Node '{name}' does not appear to exist in configuration")
    empty = sorted(name for name, address in new.items() if not address)
    if empty:
        run.error(
            f"Empty address set for node{'s' * (len(empty) > 1)} "
            f"{format_quoted_list(empty)}, an address cannot be empty"
        )
    check_unused_addresses(run, new.values(), kept)
    duplicated = [address for address, count in Counter(new.values()).items() if count > 1 and address]
    if duplicated:
        run.error(f"Node addresses must be unique, duplicate addresses: {format_quoted_list(duplicated)}")


def _update_nodes(tree: ConfSection, change: Mapping[str, Mapping[str, str]]) -> ConfSection:
    """Return the configuration with node options updated. `change` maps each node name to its new options."""

    def changed(node: ConfSection) -> ConfSection:
        return set_options(node, change.get(get_node_name(node), {}))

    return map_sections(tree, "nodelist", lambda nodelist: map_sections(nodelist, "node", changed))


def _set_addresses(tree: ConfSection, number: str, addresses: Mapping[str, str]) -> ConfSection:
    return _update_nodes(tree, {name: {f"ring{number}_addr": address} for name, address in addresses.items()})


def _set_link_options(tree: ConfSection, number: str, options: Mapping[str, str]) -> ConfSection:
    """Return the configuration with a link's options set, adding a section for the link if necessary."""
    knet = get_transport(tree) == "knet"
    given = {LINK_NAMES.get(name, name) if knet else name: value for name, value in options.items()}
    if "broadcast" in given:
        given["broadcast"] = "yes" if given["broadcast"] == "1" else ""
    totem = tree.first("totem")
    present = [interface for interface in totem.all("interface") if interface.keys.get("linknumber", "0") == number]
    if present:
        inner = tuple(
            set_options(subsection, given) if subsection is present[-1] else subsection for subsection in totem.sections
        )
    else:
        inner = (*totem.sections, set_options(ConfSection("interface", {"linknumber": number}), given))
    changed = replace(totem, sections=inner)
    return replace(tree, sections=tuple(changed if subsection is totem else subsection for subsection in tree.sections))


@command("cluster link delete|remove", "<link number>...", options="--request-timeout --skip-offline", min_args=1)
def remove(run: Invocation, words: list[str]) -> None:
    """Remove links. At least one link must remain."""
    run.require_node()
    tree = read_conf(run)
    used = set(list_used_links(tree))
    removed, left, unknown = set(words) & used, used - set(words), set(words) - used
    duplicated = {word for word in words if words.count(word) > 1}
    if get_transport(tree) != "knet":
        run.fail(f"Cluster is using {get_transport(tree)} transport which does not support removing links")
    if duplicated:
        run.error(f"Link numbers must be unique, duplicate link numbers: {format_quoted_list(duplicated)}")
    if not left:
        run.error(
            f"Cannot remove {len(removed)} link{'s' * (len(removed) != 1)}, "
            "there would be 0 links defined which is less "
            "than allowed number of 1 link"
        )
    if unknown:
        plural = "s" if len(unknown) > 1 else ""
        run.error(
            f"Cannot remove non-existent link{plural} {format_quoted_list(unknown)}, "
            f"existing links: {format_quoted_list(used)}"
        )
    run.raise_if_failed()
    require_stopped(run, "cluster link remove", list_node_names(tree))
    tree = map_sections(tree, "totem", lambda totem: remove_sections(totem, lambda link: _is_link(link, removed)))
    keys = {f"ring{number}_addr": "" for number in removed}
    push(run, remove_empty_sections(_update_nodes(tree, dict.fromkeys(list_node_names(tree), keys))))


def _is_link(section: ConfSection, numbers: set[str]) -> bool:
    return section.name == "interface" and section.keys.get("linknumber", "0") in numbers


@command(
    "cluster link update",
    "<link number> [<node>=<address>...] [options <option>=<value>...]",
    options="--force --request-timeout --skip-offline",
    min_args=2,
)
def update(run: Invocation, words: list[str]) -> None:
    """Change the addresses and options of a link. The cluster must be stopped."""
    run.require_node()
    number = words[0]
    addresses, options = _parse_arguments(words[1:])
    tree = read_conf(run)
    used = list_used_links(tree)
    if number not in used:
        run.fail(f"Cannot set options for non-existent link '{number}', existing links: {format_quoted_list(used)}")
    if options:
        knet = get_transport(tree) == "knet"
        check_options(run, "present link" if knet else "udp link", options, empty=True)
        after = {**get_links(tree).get(number, {}), **options}
        check_pings(run, {name: value for name, value in after.items() if value})
    kept = [
        set_options(node_section, {f"ring{number}_addr": ""})
        if get_node_name(node_section) in addresses
        else node_section
        for node_section in list_node_sections(tree)
    ]
    _check_addresses(run, addresses, set(list_node_names(tree)), kept)
    run.raise_if_failed()
    changed = _set_addresses(tree, number, addresses)
    if options:
        changed = _set_link_options(changed, number, options)
    push(run, remove_empty_sections(changed), stopped=True)
