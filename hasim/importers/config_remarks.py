"""Detection of likely typing errors, and of settings that limit what a check can show."""

from __future__ import annotations

import re
from collections.abc import Iterator
from difflib import get_close_matches
from typing import Final

from hasim.cib import Cib
from hasim.cib.timestamp import read_timestamp
from hasim.cib.value_parsing import parse_boolean
from hasim.cluster.agents import list_agents
from hasim.cluster.agents.node_attributes import find_external_attributes, iter_published_attributes
from hasim.cluster.primitive_lookup import list_primitives
from hasim.cluster.support.settings import SETTINGS, SettingUse, iter_setting_uses
from hasim.core.roles import Role
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.data import split_toml
from hasim.i18n import translate
from hasim.importers.missing_constraints import iter_unconstrained
from hasim.replay.scenarios.host_requirements import get_agent_name

MAX_NAMES: Final = 6
"""The maximum number of names listed per remark. The rest are only counted."""
MIN_SIMILARITY: Final = 0.8
"""The minimum `difflib` ratio at which an unknown name counts as a misspelling of a known one."""
STANDARD_PROVIDERS: Final = ("heartbeat", "pacemaker")
RETIRED_AGENTS: Final = ("ocf:pacemaker:pingd", "ocf:pacemaker:SystemHealth")

_BOOLEANS: Final = ("stonith-enabled", "maintenance-mode", "symmetric-cluster", "is-managed", "maintenance",
                    "promotable", "interleave", "notify", "globally-unique", "enabled")  # fmt: skip
_CHOICES: Final = {
    "no-quorum-policy": ("stop", "ignore", "freeze", "demote", "suicide", "fence"),
    "target-role": ("started", "stopped", "promoted", "unpromoted", "master", "slave"),
}


def iter_misspelled_agents(cib: Cib) -> Iterator[tuple[str, str]]:
    """Yield (agent, suggestion) for each unknown OCF agent that resembles a standard one and has never succeeded."""
    known = {*split_toml("agents"), *list_agents(), *RETIRED_AGENTS}
    standard = sorted(name for name in known if name.startswith(("ocf:heartbeat:", "ocf:pacemaker:")))
    for entry in cib.status.walk():
        if entry.tag == "lrm_resource" and any(item.get("rc-code") in ("0", "7", "8") for item in entry.children):
            known.add(get_agent_name(entry))
    for agent in sorted({get_agent_name(item) for item in list_primitives(cib)} - known):
        match = re.fullmatch(r"ocf:([^:]+):(.+)", agent)
        providers = get_close_matches(match[1].lower(), STANDARD_PROVIDERS, 1, MIN_SIMILARITY) if match else []
        if match is None or not providers:
            continue
        # If two agents have the same type, prefer the agent from the given provider.
        ordered = sorted(standard, key=lambda name: name.split(":")[1] == providers[0])
        by_type = {name.split(":")[2].lower(): name for name in ordered}
        for similar in get_close_matches(match[2].lower(), by_type, 1, MIN_SIMILARITY):
            yield agent, by_type[similar]


def list_remarks(cib: Cib, lang: str) -> list[str]:
    """Describe disabled fencing, offline nodes, disabled resources, likely typing errors and missing constraints."""
    cluster = unpack_cluster(cib, read_timestamp(cib))
    leaves = (leaf for leaf in cluster.leaves() if not leaf.removed)
    nodes = {node.name for node in cluster.nodes}
    locations = (item for item in cib.constraints.all("rsc_location") if item.get("node"))
    members = [node for node in cluster.nodes if not node.is_remote]
    offline = [node.name for node in members if not node.online or node.pending or node.unclean]
    devices = {item.id for item in list_primitives(cib)} | {"watchdog"}
    levels = (item.get("devices") or "" for item in cib.configuration.walk() if item.tag == "fencing-level")
    groups = {
        "offline": offline if len(offline) < len(members) else [],
        "unknown-device": [name for text in levels for name in re.findall(r"[^,\s]+", text) if name not in devices],
        "disabled": [leaf.configured_id for leaf in leaves if leaf.target_role is Role.STOPPED],
        "misspelled": [str(use) for use in iter_setting_uses(cib.configuration) if _is_misspelled(use)],
        "unknown-node": [f"{item.id} ({item.get('node')})" for item in locations if item.get("node") not in nodes],
        "attribute": [f"{name} ({similar}?)" for name, similar in _iter_misspelled_attributes(cib)],
        "no-order": [f"{name} ({storage})" for name, storage in iter_unconstrained(cluster, "rsc_order")],
        "no-colocation": [f"{name} ({storage})" for name, storage in iter_unconstrained(cluster, "rsc_colocation")],
    }
    remarks = [] if cluster.options.fencing_enabled else [translate("check.assumption.unfenced", lang)]
    return remarks + [
        translate(f"check.assumption.{key}", lang, names=abbreviate_names(names, lang))
        for key, names in groups.items()
        if names
    ]


def abbreviate_names(names: list[str], lang: str) -> str:
    """Join the first few distinct names, followed by the number of omitted names."""
    distinct = list(dict.fromkeys(names))
    listed, more = ", ".join(distinct[:MAX_NAMES]), len(distinct) - MAX_NAMES
    return f"{listed} {translate('import.more', lang, count=more)}" if more > 0 else listed


def _iter_misspelled_attributes(cib: Cib) -> Iterator[tuple[str, str]]:
    """Yield (name, suggestion) for each likely misspelled node attribute.

    Such an attribute is tested by a rule and never set, but resembles an attribute that is set.
    """
    defined = {attribute.name for attribute in iter_published_attributes(cib)}
    defined |= {pair.get("name") or "" for pair in cib.nodes.walk() if pair.tag == "nvpair"}
    recorded = {pair.get("name") for pair in cib.status.walk() if pair.tag == "nvpair"}
    for name in sorted(find_external_attributes(cib) - recorded):
        yield from ((name, similar) for similar in get_close_matches(name, defined, 1, MIN_SIMILARITY))


def _is_misspelled(use: SettingUse) -> bool:
    """Return whether a setting has an invalid value, or an unknown name that resembles a known name."""
    if use.find_setting() is None:
        return bool(get_close_matches(use.name, SETTINGS[use.scope], 1, MIN_SIMILARITY + 0.05))
    if use.value.lower() in ("", "#default"):
        return False
    if use.name in _BOOLEANS:
        return parse_boolean(use.value) is None
    return use.name in _CHOICES and use.value.lower() not in _CHOICES[use.name]
