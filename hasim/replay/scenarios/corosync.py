"""Adaptation of an imported corosync.conf to the simulated servers.

Addresses and the transport change. Timeouts, links, node ids, votes and the quorum device are preserved.
"""

from __future__ import annotations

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
        if parts := tree.all(name):
            keys = {key: value for part in parts for key, value in part.keys.items()}
            merged.append(ConfSection(name, keys, tuple(inner for part in parts for inner in part.sections)))
    return replace(tree, sections=tuple(merged))


def read_imported_conf(text: str, dialect: Dialect) -> CorosyncConf:
    """Interpret a file by the rules of the Corosync release that it was written for. Raises ConfError.

    That release may not match the dialect, because some distributions combine Pacemaker 2.1 with Corosync 2.
    """
    tree = parse_sections(text)
    totem = tree.first("totem").keys
    transport = totem.get("transport", "")
    is_encrypted = totem.get("secauth") == "on" or totem.get("crypto_hash", "none") != "none"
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
    pinned = set_section_options(conf.tree, "totem", {"token": str(get_default_token(dialect))})
    return replace(conf, tree=pinned)


def match_entries(conf: CorosyncConf, nodes: Sequence[str], cib: Cib | None) -> dict[str, ConfSection]:
    """Return the nodelist entry of each node, matched by name, node id or position. Raises ConfError."""
    entries = list_node_sections(conf.tree) or [ConfSection("node") for _ in nodes]
    ids = {node.get("uname"): node.id for node in cib.nodes.all("node")} if cib is not None else {}
    rules: tuple[Callable[[str, Mapping[str, str]], bool], ...] = (
        lambda node, keys: _get_entry_name(keys) == node.lower(),
        lambda node, keys: _get_entry_name(keys).partition(".")[0] == node.lower().partition(".")[0],
        lambda node, keys: "name" not in keys and keys.get("nodeid", "") == ids.get(node),
        lambda node, keys: "name" not in keys,
    )
    listed = ", ".join(_get_entry_name(entry.keys) for entry in entries)
    matched: dict[str, ConfSection] = {}
    for is_match in rules:
        for node in (name for name in nodes if name not in matched):
            index = next((index for index, entry in enumerate(entries) if is_match(node, entry.keys)), None)
            if index is not None:
                matched[node] = entries.pop(index)
    if entries or len(matched) != len(nodes):
        raise ConfError(f"its nodelist ({listed}) does not match the cluster nodes ({', '.join(nodes)})")
    has_ids = all("nodeid" in entry.keys for entry in matched.values())
    usable = all(ids.get(node, "").isdecimal() and int(ids[node]) for node in nodes)
    fallback = {node: ids[node] if usable else str(number) for number, node in enumerate(nodes, 1)}
    return {node: set_options(matched[node], {} if has_ids else {"nodeid": fallback[node]}) for node in nodes}


def _get_entry_name(keys: Mapping[str, str]) -> str:
    return (keys.get("name") or keys.get("ring0_addr", "")).lower()


def adapt_conf(conf: CorosyncConf, dialect: Dialect, links: Sequence[Mapping[str, str]], cib: Cib | None) -> str:
    """Return a corosync.conf for the simulated servers. `links` holds the server addresses on each network."""
    entries = []
    for node, entry in match_entries(conf, list(links[0]), cib).items():
        addresses = {f"ring{number}_addr": link[node] for number, link in enumerate(links[: conf.links])}
        entries.append(set_options(entry, {"name": node, **addresses}))
    totem = {"transport": "udpu" if dialect.has_corosync_2 else "knet"}
    if conf.transport != "knet" and (dialect.has_corosync_2 or not (conf.links > 1 or conf.encrypted)):
        totem["transport"] = conf.transport
    if dialect.has_corosync_2 and conf.links > 1 and "rrp_mode" not in conf.tree.first("totem").keys:
        totem["rrp_mode"] = "passive"
    if not conf.nodes:
        totem["token_coefficient"] = "0"  # Corosync adds to the token timeout only if the file has a nodelist.
    tree = set_section_options(conf.tree, "totem", totem)
    others = [section for section in tree.sections if section.name not in ("nodelist", "quorum")]
    return format_conf(
        replace(tree, sections=(*others, ConfSection("nodelist", {}, tuple(entries)), tree.first("quorum")))
    )
