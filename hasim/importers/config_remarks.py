"""Detection of misspelled agents, and remarks on settings that limit what a check can show."""

import re
from collections.abc import Iterator
from difflib import get_close_matches
from typing import Final

from hasim.core.cib import Cib
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.roles import Role
from hasim.core.scheduler import schedule
from hasim.core.scheduler.working_set import WorkingSet
from hasim.data import split_toml
from hasim.explain.mistakes.checks import find_config_errors
from hasim.explain.mistakes.hazards import find_hazards, merge_hazards
from hasim.i18n import translate
from hasim.replay.scenarios.host_requirements import get_agent_name
from hasim.simulator.stack.agents import list_agents
from hasim.simulator.stack.primitive_lookup import list_primitives

MAX_NAMES: Final = 6
"""The maximum number of names listed per remark. The rest are only counted."""
MIN_SIMILARITY: Final = 0.8
"""The minimum `difflib` ratio at which an unknown name counts as a misspelling of a known one."""
STANDARD_PROVIDERS: Final = ("heartbeat", "pacemaker")
RETIRED_AGENTS: Final = ("ocf:pacemaker:pingd", "ocf:pacemaker:SystemHealth")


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
    """Describe unsafe settings, offline nodes, disabled resources, and possible mistakes."""
    decision = schedule(cib, read_timestamp(cib))
    cluster = decision.cluster
    leaves = (leaf for leaf in cluster.leaves() if not leaf.removed)
    groups = {
        "offline": _list_offline_members(cluster),
        "unknown-device": _list_unknown_devices(cib),
        "disabled": [leaf.configured_id for leaf in leaves if leaf.target_role is Role.STOPPED],
    }
    remarks = list(_describe_unsafe_settings(cluster, lang))
    remarks += [error.describe(lang) for error in find_config_errors(decision) if not error.is_certain][:MAX_NAMES]
    for key, names in groups.items():
        if names:
            remarks.append(translate(f"check.assumption.{key}", lang, names=abbreviate_names(names, lang)))
    return remarks


def _list_offline_members(cluster: WorkingSet) -> list[str]:
    """Return the members that are not fully online, unless that is true of all of them."""
    members = [node for node in cluster.nodes if not node.is_remote]
    offline = [node.name for node in members if not node.online or node.pending or node.unclean]
    return offline if len(offline) < len(members) else []


def _list_unknown_devices(cib: Cib) -> list[str]:
    """Return the devices that the fencing levels name but that are not configured."""
    devices = {item.id for item in list_primitives(cib)} | {"watchdog"}
    levels = (item.get("devices") or "" for item in cib.configuration.walk() if item.tag == "fencing-level")
    return [name for text in levels for name in re.findall(r"[^,\s]+", text) if name not in devices]


def _describe_unsafe_settings(cluster: WorkingSet, lang: str) -> Iterator[str]:
    """Describe the settings that remove a safeguard. Those that are certain errors are reported as findings instead."""
    if not cluster.options.fencing_enabled:
        yield translate("check.assumption.unfenced", lang)
    for hazard in merge_hazards((each for each in find_hazards(cluster) if not each.is_certain), lang):
        yield translate("check.assumption.hazard", lang, hazard=hazard.describe(lang))


def abbreviate_names(names: list[str], lang: str) -> str:
    """Join the first few distinct names, followed by the number of omitted names."""
    distinct = list(dict.fromkeys(names))
    listed, more = ", ".join(distinct[:MAX_NAMES]), len(distinct) - MAX_NAMES
    return f"{listed} {translate('import.more', lang, count=more)}" if more > 0 else listed
