"""Finds the differences between the simulated cluster and the one that a configuration comes from."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from hasim.cib import Cib, Element
from hasim.cib.timestamp import read_timestamp
from hasim.i18n import format_list, has_message, translate
from hasim.linux.shell_quoting import quote_command
from hasim.pacemaker.primitives import list_primitives
from hasim.pacemaker.unsupported import find_unsupported_features
from hasim.session.scenarios.host_requirements import (
    ADDRESS_AGENTS,
    PING,
    HostRequirements,
    get_agent_name,
    list_parameter_values,
)
from hasim.session.scenarios.restore_status import unpack_recorded_status
from hasim.session.scenarios.sbd import infer_sbd_setup

STORAGE_FENCING: Final = re.compile(r"stonith:(fence_scsi|fence_mpath)$")
MAX_LISTED_IDS: Final = 6
"""How many ids a finding lists; for the others it gives only their number."""


@dataclass(frozen=True, slots=True)
class ImportNote:
    """One difference: the elements that it is about, by tag and ids, and the values for its messages."""

    key: str
    tag: str = ""
    ids: tuple[str, ...] = ()
    fields: Mapping[str, object] = field(default_factory=dict)

    def describe_elements(self, lang: str) -> str:
        """The elements as text, such as ``primitive: a, b and 3 more``."""
        names = list(self.ids[:MAX_LISTED_IDS])
        more = len(self.ids) - len(names)
        listed = (
            format_list(names, lang) if not more else ", ".join(names) + " " + translate("own.more", lang, count=more)
        )
        return f"{self.tag}: {listed}" if names else self.tag

    def describe_handling(self, lang: str) -> str:
        """What hasim does about the difference."""
        counted = [name for name in self.fields if has_message(f"own.count.{name}")]
        counts = {name: translate(f"own.count.{name}", lang, count=self.fields[name]) for name in counted}
        return translate(f"own.{self.key}.done", lang, **{**self.fields, **counts})

    def describe_consequence(self, lang: str) -> str:
        """What the difference means for the user."""
        return translate(f"own.{self.key}.means", lang, **self.fields)


def iter_static_notes(cib: Cib) -> Iterator[ImportNote]:
    """Why a configuration cannot run on simulated machines: it asks for too many instances."""
    found = list(find_unsupported_features(cib))
    if found:
        yield ImportNote("static.crowd", found[0].element, tuple(dict.fromkeys(one.id for one in found if one.id)))


def iter_live_notes(cib: Cib) -> Iterator[ImportNote]:
    """The differences on machines that are made to fit a configuration."""
    needs = HostRequirements(cib)
    yield from _iter_agent_notes(needs)
    yield from _iter_fencing_notes(needs)
    yield from _iter_remote_notes(cib, needs)
    yield from _iter_sbd_notes(cib)
    yield from _iter_network_notes(needs)
    yield from iter_status_notes(cib, live=True)
    yield from _iter_attribute_notes(cib)
    yield ImportNote("corosync", "corosync.conf")


def iter_common_notes(cib: Cib) -> Iterator[ImportNote]:
    """The differences that exist whether the configuration runs or is only examined."""
    tickets = tuple(one.id for one in cib.constraints.all("rsc_ticket"))
    if tickets:
        yield ImportNote("tickets", "rsc_ticket", tickets)
    alerts = tuple(one.id for one in cib.section("alerts").all("alert"))
    if alerts:
        yield ImportNote("alerts", "alert", alerts)
    acls = tuple(one.id for one in cib.section("acls").children if one.id)
    if acls:
        yield ImportNote("acls", "acls", acls)
    dated = tuple(one.id for one in cib.configuration.walk() if one.tag == "date_expression")
    if dated:
        yield ImportNote("dates", "date_expression", dated)
    dropped = tuple(one.id for one in list_primitives(cib) if one.get("class") in ("upstart", "nagios", "heartbeat"))
    if dropped:
        yield ImportNote("classes", "primitive", dropped)


def iter_status_notes(cib: Cib, *, live: bool) -> Iterator[ImportNote]:
    """What hasim does with the status section."""
    entries = sum(1 for one in cib.status.walk() if one.tag == "lrm_rsc_op")
    pairs = [one for one in cib.status.walk() if one.tag == "nvpair"]
    counts = sum(1 for one in pairs if (one.get("name") or "").startswith("fail-count-"))
    if not live and not cib.status.all("node_state"):
        yield ImportNote("status.none", "status")
    elif cib.status.children:
        fields = {"entries": entries, "failcounts": counts, "attributes": len(pairs)}
        begins = "live" if unpack_recorded_status(cib, read_timestamp(cib)) is not None else "down"
        yield ImportNote(f"status.{begins if live else 'static'}", "status", (), fields)


def _iter_agent_notes(needs: HostRequirements) -> Iterator[ImportNote]:
    for agent in sorted(needs.stub_agents):
        if not agent.startswith("stonith:"):
            ids = tuple(one.id for one in needs.primitives if get_agent_name(one) == agent)
            yield ImportNote("stand-in", "primitive", ids, {"agent": agent})
    units = [*needs.list_service_names("systemd", "service"), *needs.list_service_names("lsb")]
    if units:
        ids = tuple(one.id for one in needs.primitives if one.get("type") in units)
        yield ImportNote("units", "primitive", ids)


def _iter_sbd_notes(cib: Cib) -> Iterator[ImportNote]:
    """The SBD that the servers get, and what the configuration does not tell of it."""
    found = infer_sbd_setup(cib)
    if found is None:
        return
    if found.disks:
        yield ImportNote("sbd.disks", "sbd", (), {"disks": ", ".join(found.disks)})
    else:
        yield ImportNote("sbd.diskless", "sbd", (), {"seconds": found.timeout})


def _iter_fencing_notes(needs: HostRequirements) -> Iterator[ImportNote]:
    devices = [
        one for one in needs.primitives if get_agent_name(one) in needs.stub_agents and one.get("class") == "stonith"
    ]
    if not devices:
        return
    agents = ", ".join(sorted({one.get("type") or "" for one in devices}))
    yield ImportNote("fencing", "primitive", tuple(one.id for one in devices), {"agents": agents})
    storage = tuple(one.id for one in devices if STORAGE_FENCING.match(get_agent_name(one)))
    if storage:
        yield ImportNote("fencing.storage", "primitive", storage)
    names = ("pcmk_host_list", "pcmk_host_map")
    loose = tuple(one.id for one in devices if not any(list_parameter_values(one, *names)) and one.id not in storage)
    if loose:
        yield ImportNote("fencing.loose", "primitive", loose)


def _iter_remote_notes(cib: Cib, needs: HostRequirements) -> Iterator[ImportNote]:
    """Machines that are no members of the cluster."""
    guests = [one.id for one in needs.primitives if any(pair.get("name") == "remote-node" for pair in one.walk())]
    bundles = [one.id for one in cib.resources.all("bundle")]
    found = {"remotes": ("primitive", [*needs.connections]), "guests": ("primitive", guests)}
    for key, (tag, ids) in (found | {"containers": ("bundle", bundles)}).items():
        if ids:
            yield ImportNote(key, tag, tuple(ids))


def _iter_network_notes(needs: HostRequirements) -> Iterator[ImportNote]:
    if needs.virtual_ips:
        ids = tuple(one.id for one in needs.primitives if get_agent_name(one) in ADDRESS_AGENTS)
        networks = ", ".join(dict.fromkeys(str(one.network) for one in needs.virtual_ips))
        yield ImportNote("addresses", "primitive", ids, {"networks": networks})
    pings = tuple(one.id for one in needs.primitives if get_agent_name(one) == PING)
    if pings:
        yield ImportNote("pings", "primitive", pings)


def _iter_attribute_notes(cib: Cib) -> Iterator[ImportNote]:
    """Rules that test a node attribute which nothing in the simulated cluster sets."""
    known = {"#uname", "#id", "#kind", "#is_dc", "#cluster-name", "#site-name", "#role", "#ra-version", "#health"}
    for node in (*cib.nodes.all("node"), cib.status):
        known |= {pair.get("name") or "" for pair in node.walk() if pair.tag == "nvpair"}
    for primitive in list_primitives(cib):
        if get_agent_name(primitive) == PING:
            known |= set(list_parameter_values(primitive, "name")) or {"pingd"}
    unset: dict[str, list[str]] = {}
    for element in cib.configuration.walk():
        name = element.get("attribute") or ""
        if element.tag == "expression" and name not in known and not name.startswith("master-"):
            unset.setdefault(name, []).append(_find_constraint_id(cib, element))
    for name, ids in unset.items():
        yield ImportNote(
            "attribute", "expression", tuple(dict.fromkeys(ids)), {"name": name, "typed": quote_command(name)}
        )


def _find_constraint_id(cib: Cib, expression: Element) -> str:
    """The id of the constraint that contains a rule's expression, else of the expression itself."""
    for element in cib.constraints.children:
        if any(inner is expression for inner in element.walk()):
            return element.id
    return expression.id


_WARNING_KEYS: Final = ("failed", "dropped", "part", "shown", "nodes.status", "nodes.guessed")
"""The findings about parts of the configuration that are not there, or were made up."""


def format_warnings(findings: Iterable[ImportNote], lang: str, *, runs: bool) -> list[str]:
    """The findings without which an answer misleads, a line for each kind and for each command that failed."""
    found = list(findings)
    told: list[str] = []
    for one in (each for key in _WARNING_KEYS for each in found if each.key == key):
        told.append(
            translate("own.remark", lang, done=one.describe_handling(lang), means=one.describe_consequence(lang))
        )
        told += [f"  {id}" for id in one.ids[:MAX_LISTED_IDS]]
        if len(one.ids) > MAX_LISTED_IDS:
            told.append(f"  {translate('own.more', lang, count=len(one.ids) - MAX_LISTED_IDS)}")
    agents = [
        str(one.fields.get("agent") or one.fields["agents"]) for one in found if one.key in ("stand-in", "fencing")
    ]
    if agents and runs:
        more = translate("own.more", lang, count=len(agents) - MAX_LISTED_IDS) if len(agents) > MAX_LISTED_IDS else ""
        told.append(
            translate("own.stand-ins", lang, agents=" ".join(filter(None, [", ".join(agents[:MAX_LISTED_IDS]), more])))
        )
    return told
