"""Adaptation of an imported corosync.conf to the simulated servers.

Addresses and the transport change. Timeouts, links, node ids, votes and the quorum device are preserved.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from hasim.core.cib import Cib, Dialect
from hasim.simulator.stack.corosync.conf import (
    ConfError,
    ConfSection,
    CorosyncConf,
    get_default_token,
    parse,
    read_conf,
)
from hasim.simulator.tools.pcs.cluster.corosync_conf import (
    format_conf,
    list_node_sections,
    set_options,
    set_section_options,
)

_MERGED_SECTIONS = ("totem", "nodelist", "logging", "quorum")


def parse_sections(text: str) -> ConfSection:
    """Parse a corosync.conf and merge repeated top-level sections, as Corosync does. Raises ConfError."""
    tree = parse(text)
    merged = [section for section in tree.sections if section.name not in _MERGED_SECTIONS]
    for name in _MERGED_SECTIONS:
        parts = tree.all(name)
        if not parts:
            continue
        keys: dict[str, str] = {}
        subsections: list[ConfSection] = []
        for part in parts:
            keys.update(part.keys)
            subsections += part.sections
        merged.append(ConfSection(name, keys, tuple(subsections)))
    return replace(tree, sections=tuple(merged))


def read_imported_conf(text: str, dialect: Dialect) -> CorosyncConf:
    """Interpret a file by the rules of the Corosync release that it was written for. Raises ConfError.

    That release may not match the dialect, because some distributions combine Pacemaker 2.1 with Corosync 2.
    """
    tree = parse_sections(text)
    totem = tree.first("totem").keys
    transport = totem.get("transport", "")
    is_encrypted = totem.get("secauth") == "on" or totem.get("crypto_hash", "none") != "none"
    # Only Corosync 3 (dialect 2.1) has knet. Only Corosync 2 (dialect 1.1) has rrp_mode, works without a nodelist,
    # or encrypts other transports.
    if transport == "knet":
        dialect = Dialect.V2_1
    elif "rrp_mode" in totem or not list_node_sections(tree) or (transport and is_encrypted):
        dialect = Dialect.V1_1
    conf = read_conf(format_conf(tree), dialect)
    if not conf.provider:
        raise ConfError("the quorum section needs 'provider: corosync_votequorum'")
    if conf.device is not None and not conf.device.host:
        raise ConfError("the quorum device needs a host")
    if "token" in totem:
        return conf
    # Write down the default token timeout, because the simulated release may have another.
    pinned = set_section_options(conf.tree, "totem", {"token": str(get_default_token(dialect))})
    return replace(conf, tree=pinned)


def match_entries(conf: CorosyncConf, nodes: Sequence[str], cib: Cib | None) -> dict[str, ConfSection]:
    """Return the nodelist entry of each node, matched by name, node id or position. Raises ConfError."""
    # A multicast configuration may have no nodelist, so each node gets an empty entry.
    entries = list_node_sections(conf.tree) or [ConfSection("node") for _ in nodes]
    cib_ids: dict[str | None, str] = {}
    if cib is not None:
        cib_ids = {node.get("uname"): node.id for node in cib.nodes.all("node")}
    matched = _assign_entries(entries, nodes, cib_ids)
    if not len(matched) == len(entries) == len(nodes):
        listed = ", ".join(_get_entry_name(entry.keys) for entry in entries)
        raise ConfError(f"its nodelist ({listed}) does not match the cluster nodes ({', '.join(nodes)})")
    has_ids = all("nodeid" in entry.keys for entry in matched.values())
    new_ids = _choose_node_ids(nodes, cib_ids)
    # If any entry lacks an ID, all entries get new ones.
    return {node: set_options(matched[node], {} if has_ids else {"nodeid": new_ids[node]}) for node in nodes}


def _assign_entries(
    entries: Sequence[ConfSection], nodes: Sequence[str], ids: Mapping[str | None, str]
) -> dict[str, ConfSection]:
    """Give each node the first free entry that matches it, trying the stricter rules for all nodes first."""
    # The same name, the same name without its domain, the same node ID, or else any unnamed entry.
    rules: tuple[Callable[[str, Mapping[str, str]], bool], ...] = (
        lambda node, keys: _get_entry_name(keys) == node.lower(),
        lambda node, keys: _get_entry_name(keys).partition(".")[0] == node.lower().partition(".")[0],
        lambda node, keys: "name" not in keys and keys.get("nodeid", "") == ids.get(node),
        lambda node, keys: "name" not in keys,
    )
    free = list(entries)
    matched: dict[str, ConfSection] = {}
    for is_match in rules:
        for node in nodes:
            if node in matched:
                continue
            for index, entry in enumerate(free):
                if is_match(node, entry.keys):
                    matched[node] = free.pop(index)
                    break
    return matched


def _choose_node_ids(nodes: Sequence[str], ids: Mapping[str | None, str]) -> dict[str, str]:
    """Return the IDs that the nodes have in the CIB if all are positive integers, or else number the nodes."""
    if all(ids.get(node, "").isdecimal() and int(ids[node]) for node in nodes):
        return {node: ids[node] for node in nodes}
    return {node: str(number) for number, node in enumerate(nodes, 1)}


def _get_entry_name(keys: Mapping[str, str]) -> str:
    return (keys.get("name") or keys.get("ring0_addr", "")).lower()


def adapt_conf(conf: CorosyncConf, dialect: Dialect, links: Sequence[Mapping[str, str]], cib: Cib | None) -> str:
    """Return a corosync.conf for the simulated servers. `links` holds the server addresses on each network."""
    entries = []
    for node, entry in match_entries(conf, list(links[0]), cib).items():
        addresses = {f"ring{number}_addr": link[node] for number, link in enumerate(links[: conf.links])}
        entries.append(set_options(entry, {"name": node, **addresses}))
    tree = set_section_options(conf.tree, "totem", _choose_totem_options(conf, dialect))
    others = [section for section in tree.sections if section.name not in ("nodelist", "quorum")]
    nodelist = ConfSection("nodelist", {}, tuple(entries))
    return format_conf(replace(tree, sections=(*others, nodelist, tree.first("quorum"))))


def _choose_totem_options(conf: CorosyncConf, dialect: Dialect) -> dict[str, str]:
    """Return the totem options with which an imported file works on the simulated release of Corosync."""
    totem = {"transport": conf.transport}
    has_second_link = conf.links > 1
    if dialect.has_corosync_2:
        if conf.transport == "knet":  # Only Corosync 3 has knet.
            totem["transport"] = "udpu"
        if has_second_link and "rrp_mode" not in conf.tree.first("totem").keys:
            totem["rrp_mode"] = "passive"  # Corosync 2 needs a redundant ring mode for a second link.
    elif has_second_link or conf.encrypted:  # In Corosync 3, both require knet.
        totem["transport"] = "knet"
    if not conf.nodes:
        # The adapted file gains a nodelist, with which Corosync would lengthen the token timeout for larger clusters.
        totem["token_coefficient"] = "0"
    return totem
