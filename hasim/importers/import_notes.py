"""Notes on how the simulated cluster differs from the original cluster."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final

from hasim.core.cib import Cib, Element
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.failcount import is_fail_count
from hasim.core.resource import Primitive
from hasim.core.scheduler.history.parameter_changes import is_addressed_by_host
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.i18n import format_list, has_message, translate
from hasim.importers.config_remarks import abbreviate_names, iter_misspelled_agents
from hasim.replay.scenarios.host_requirements import (
    ADDRESS_AGENTS,
    PING,
    HostRequirements,
    get_agent_name,
    list_parameter_values,
)
from hasim.replay.scenarios.recorded_status import unpack_recorded_status
from hasim.simulator.linux.shell.quoting import quote_command
from hasim.simulator.stack.agents.node_attributes import (
    find_external_attributes,
    iter_tested_attributes,
    list_resource_stubs,
)
from hasim.simulator.stack.fencing.catalog import AGENT_CLASSES, FenceAgentClass, FenceDependency, FenceEffect
from hasim.simulator.stack.fencing.stubs import HOST_PARAMETERS
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.remote.daemon import PORT
from hasim.simulator.stack.support.settings import find_unsimulated_settings, group_setting_uses
from hasim.simulator.stack.support.unsupported import find_unsupported_features

MAX_LISTED_IDS: Final = 6
"""The maximum number of IDs listed per note. The rest are only counted."""

INCOMPLETE_KEYS: Final = (
    "failed",
    "skipped",
    "fencing.omitted",
    "attribute.unknown",
    "agent.unknown",
    "fencing.unknown",
    "corosync.unsupported",
    "settings.ignored",
)
"""Notes that make the verdict of ``hasim check`` inconclusive, because part of the configuration has no effect."""
ASSUMPTION_KEYS: Final = (
    "partial",
    "nodes.guessed",
    "nodes.status",
    "pcs-config",
    "status.down",
    "status.text",
    "stub",
    "units",
    "attribute",
    "settings.minor",
    "settings.unverified",
    "tickets",
    "dates",
    "classes",
    "fencing",
    "fencing.storage",
    "fencing.confirm",
    "fencing.none",
    "fencing.local",
    "fencing.no-host-list",
    "sbd.disks",
    "sbd.diskless",
    "corosync",
    "corosync.pcs",
    "corosync.file",
    "corosync.links",
    "corosync.ignored",
)
"""Notes that ``hasim check`` lists as assumptions, in this order."""


@dataclass(frozen=True, slots=True)
class ImportNote:
    """One difference between the imported cluster and the original.

    Attributes
    ----------
    key : str
        The kind of difference, such as "nodes.guessed", "secrets", or "stub" (a stub replaces an agent).
    tag : str
        The XML tag of the affected elements.
    ids : tuple of str
        Their ids.
    fields : mapping
        Values for the message templates.

    Examples
    --------
    >>> from hasim.importers import parse_config
    >>> notes = {note.key: note for note in parse_config("primitive app Dummy").notes}
    >>> notes["nodes.guessed"].describe_elements("en")
    'node: node1 and node2'
    """

    key: str
    tag: str = ""
    ids: tuple[str, ...] = ()
    fields: Mapping[str, object] = field(default_factory=dict)

    def describe_elements(self, lang: str) -> str:
        """List the affected elements in the language `lang`, such as ``primitive: a, b and 3 more``."""
        names = list(self.ids[:MAX_LISTED_IDS])
        more = len(self.ids) - len(names)
        listed = (
            format_list(names, lang)
            if not more
            else ", ".join(names) + " " + translate("import.more", lang, count=more)
        )
        return f"{self.tag}: {listed}" if names else self.tag

    def describe_handling(self, lang: str) -> str:
        """Describe in the language `lang` what hasim does about the difference."""
        counted = [name for name in self.fields if has_message(f"import.count.{name}")]
        counts = {name: translate(f"import.count.{name}", lang, count=self.fields[name]) for name in counted}
        return translate(f"import.{self.key}.handling", lang, **{**self.fields, **counts})

    def describe_consequence(self, lang: str) -> str:
        """Describe in the language `lang` what the difference means for the user."""
        return translate(f"import.{self.key}.consequence", lang, **self.fields)


def iter_static_notes(cib: Cib) -> Iterator[ImportNote]:
    """Yield a note if too many instances or conflicting ports prevent a configuration from being simulated."""
    unsupported = list(find_unsupported_features(cib))
    if unsupported:
        yield ImportNote(
            "static.node-limit",
            unsupported[0].element,
            tuple(dict.fromkeys(feature.id for feature in unsupported if feature.id)),
        )
    if bundles := tuple(dict.fromkeys(_iter_port_conflicts(cib))):
        yield ImportNote("static.port", "bundle", bundles)


def _iter_port_conflicts(cib: Cib) -> Iterator[str]:
    """Yield the bundles that run on a remote node and share its address and Pacemaker Remote port."""
    if not cib.resources.all("bundle"):
        return
    status = unpack_recorded_status(cib, read_timestamp(cib))
    if status is None:
        return
    for leaf in status.leaves():
        if not is_addressed_by_host(leaf) or leaf.launcher is None:
            continue
        for host in leaf.launcher.active_on:
            if host.connection is not None and _read_remote_port(host.connection) == _read_remote_port(leaf):
                yield leaf.top.id


def _read_remote_port(connection: Primitive) -> str:
    return get_parameters(connection).get("port") or str(PORT)


def iter_live_notes(cib: Cib) -> Iterator[ImportNote]:
    """Yield the notes that apply when a configuration is simulated."""
    needs = HostRequirements(cib)
    yield from _iter_agent_notes(needs)
    yield from _iter_fencing_notes(needs)
    yield from _iter_remote_notes(cib, needs)
    yield from _iter_network_notes(needs)
    yield from iter_status_notes(cib, live=True)
    yield from _iter_attribute_notes(cib, needs)


def iter_common_notes(cib: Cib) -> Iterator[ImportNote]:
    """Yield the notes that apply in both import modes."""
    for key, settings in group_setting_uses(find_unsimulated_settings(cib)).items():
        yield ImportNote(key, "nvpair", (), {"settings": settings})
    for agent, similar in iter_misspelled_agents(cib):
        ids = tuple(primitive.id for primitive in list_primitives(cib) if get_agent_name(primitive) == agent)
        yield ImportNote("agent.unknown", "primitive", ids, {"agent": agent, "similar": similar})
    tickets = tuple(element.id for element in cib.constraints.all("rsc_ticket"))
    if tickets:
        yield ImportNote("tickets", "rsc_ticket", tickets)
    alerts = tuple(element.id for element in cib.section("alerts").all("alert"))
    if alerts:
        yield ImportNote("alerts", "alert", alerts)
    acls = tuple(element.id for element in cib.section("acls").children if element.id)
    if acls:
        yield ImportNote("acls", "acls", acls)
    dated = tuple(element.id for element in cib.configuration.walk() if element.tag == "date_expression")
    if dated:
        yield ImportNote("dates", "date_expression", dated)
    dropped = tuple(
        element.id for element in list_primitives(cib) if element.get("class") in ("upstart", "nagios", "heartbeat")
    )
    if dropped:
        yield ImportNote("classes", "primitive", dropped)


def iter_status_notes(cib: Cib, *, live: bool) -> Iterator[ImportNote]:
    """Yield a note on how the status section is used."""
    entries = sum(1 for element in cib.status.walk() if element.tag == "lrm_rsc_op")
    pairs = [element for element in cib.status.walk() if element.tag == "nvpair"]
    counts = sum(1 for element in pairs if is_fail_count(element.get("name") or ""))
    if not cib.status.all("node_state"):
        yield ImportNote("status.none", "status")
    elif cib.status.children:
        fields = {"entries": entries, "failcounts": counts, "attributes": len(pairs)}
        start_state = "live" if unpack_recorded_status(cib, read_timestamp(cib)) is not None else "down"
        yield ImportNote(f"status.{start_state if live else 'static'}", "status", (), fields)


def _iter_agent_notes(needs: HostRequirements) -> Iterator[ImportNote]:
    for agent in sorted(needs.stub_agents):
        if not agent.startswith("stonith:"):
            ids = tuple(primitive.id for primitive in needs.primitives if get_agent_name(primitive) == agent)
            yield ImportNote("stub", "primitive", ids, {"agent": agent})
    units = [*needs.list_service_names("systemd", "service"), *needs.list_service_names("lsb")]
    if units:
        ids = tuple(primitive.id for primitive in needs.primitives if primitive.get("type") in units)
        yield ImportNote("units", "primitive", ids, {"names": units})


def _iter_fencing_notes(needs: HostRequirements) -> Iterator[ImportNote]:
    """Yield a note on each class of fence agents that stubs replace, and on each unknown agent."""
    groups: dict[str, list[Element]] = {}
    for device in needs.primitives:
        if device.get("class") == "stonith" and get_agent_name(device) in needs.stub_agents:
            agent_class = AGENT_CLASSES.get(device.get("type") or "")
            groups.setdefault(_select_fencing_key(agent_class), []).append(device)
    for key, devices in groups.items():
        agents = ", ".join(sorted({device.get("type") or "" for device in devices}))
        yield ImportNote(key, "primitive", tuple(device.id for device in devices), {"agents": agents})
    names = ("pcmk_host_list", "pcmk_host_map", *HOST_PARAMETERS)
    loose = tuple(device.id for device in groups.get("fencing", ()) if not any(list_parameter_values(device, *names)))
    if loose:
        yield ImportNote("fencing.no-host-list", "primitive", loose)


def _select_fencing_key(agent_class: FenceAgentClass | None) -> str:
    if agent_class is None:
        return "fencing.unknown"
    if agent_class.dependency is FenceDependency.TARGET_OS:
        return "fencing.local"
    return "fencing" if agent_class.effect is FenceEffect.POWER else f"fencing.{agent_class.effect}"


def _iter_remote_notes(cib: Cib, needs: HostRequirements) -> Iterator[ImportNote]:
    """Yield notes on remote nodes, guest nodes and bundles."""
    guests = [
        resource.id
        for resource in needs.primitives
        if any(pair.get("name") == "remote-node" for pair in resource.walk())
    ]
    bundles = [resource.id for resource in cib.resources.all("bundle")]
    machines = {"remotes": ("primitive", [*needs.connections]), "guests": ("primitive", guests)}
    for key, (tag, ids) in (machines | {"containers": ("bundle", bundles)}).items():
        if ids:
            yield ImportNote(key, tag, tuple(ids))


def _iter_network_notes(needs: HostRequirements) -> Iterator[ImportNote]:
    if needs.virtual_ips:
        ids = tuple(item.id for item in needs.primitives if get_agent_name(item) in ADDRESS_AGENTS)
        networks = ", ".join(dict.fromkeys(str(item.network) for item in needs.virtual_ips))
        yield ImportNote("addresses", "primitive", ids, {"networks": networks})
    pings = tuple(item.id for item in needs.primitives if get_agent_name(item) == PING)
    if pings:
        yield ImportNote("pings", "primitive", pings)


def _iter_attribute_notes(cib: Cib, needs: HostRequirements) -> Iterator[ImportNote]:
    """Yield notes on rules that test a node attribute which the simulation never sets."""
    recorded = {pair.get("name") for pair in cib.status.walk() if pair.tag == "nvpair"}
    key = "attribute.unknown" if list_resource_stubs(needs.stub_agents) else "attribute"
    for name in sorted(find_external_attributes(cib)):
        if name in recorded and key == "attribute":
            continue
        holders = [element for section in cib.configuration.children for element in section.children]
        ids = tuple(element.id for element in holders if name in iter_tested_attributes(element))
        yield ImportNote(key, "expression", ids, {"name": name, "typed": quote_command(name)})


_WARNING_KEYS: Final = (
    "encoding",
    "failed",
    "skipped",
    "fencing.omitted",
    "status.text",
    "partial",
    "pcs-config",
    "nodes.status",
    "nodes.guessed",
    "agent.unknown",
    "fencing.unknown",
    "corosync.unsupported",
    "settings.ignored",
)
"""The notes about parts of the configuration that were skipped or guessed."""


def format_warnings(notes: Iterable[ImportNote], lang: str, *, runs: bool) -> list[str]:
    """Format the notes about skipped or guessed parts. If `runs` is True, include the notes about stub agents."""
    all_notes = list(notes)
    lines: list[str] = []
    keys = (*_WARNING_KEYS, "attribute.unknown") if runs else _WARNING_KEYS
    for note in (candidate for key in keys for candidate in all_notes if candidate.key == key):
        lines.append(
            translate("import.note", lang, done=note.describe_handling(lang), means=note.describe_consequence(lang))
        )
        lines += [f"  {id}" for id in note.ids[:MAX_LISTED_IDS]]
        if len(note.ids) > MAX_LISTED_IDS:
            lines.append(f"  {translate('import.more', lang, count=len(note.ids) - MAX_LISTED_IDS)}")
    agents = [
        str(note.fields.get("agent") or note.fields["agents"])
        for note in all_notes
        if note.key in ("stub", "fencing", "fencing.storage")
    ]
    if agents and runs:
        more = (
            translate("import.more", lang, count=len(agents) - MAX_LISTED_IDS) if len(agents) > MAX_LISTED_IDS else ""
        )
        lines.append(
            translate("import.stubs", lang, agents=" ".join(filter(None, [", ".join(agents[:MAX_LISTED_IDS]), more])))
        )
    return lines


def format_gaps(notes: Iterable[ImportNote], lang: str) -> list[str]:
    """Describe the notes that make a check inconclusive."""
    return [note.describe_handling(lang) for note in notes if note.key in INCOMPLETE_KEYS]


def format_assumptions(notes: Iterable[ImportNote], lang: str, *, verbose: bool) -> list[str]:
    """Describe the notes that are assumptions. Unless `verbose` is set, omit consequences and merge the stub notes."""
    selected = sorted(
        (note for note in notes if note.key in ASSUMPTION_KEYS), key=lambda note: ASSUMPTION_KEYS.index(note.key)
    )
    if verbose:
        return [
            translate("import.note", lang, done=_describe_assumption(note, lang), means=note.describe_consequence(lang))
            for note in selected
        ]
    agents = [str(note.fields["agent"]) for note in selected if note.key == "stub"]
    if len(agents) > MAX_LISTED_IDS:
        agents[MAX_LISTED_IDS:] = [translate("explanation.more", lang, count=len(agents) - MAX_LISTED_IDS)]
    stubs = translate("check.assumption.stubs", lang, agents=format_list(agents, lang))
    return list(dict.fromkeys(stubs if note.key == "stub" else _describe_assumption(note, lang) for note in selected))


def _describe_assumption(note: ImportNote, lang: str) -> str:
    """Describe a note without the table of elements that accompanies it elsewhere."""
    if note.key not in ("units", "fencing.no-host-list"):
        return note.describe_handling(lang)
    names = note.fields.get("names")
    listed = abbreviate_names(names if isinstance(names, list) else list(note.ids), lang)
    return translate(f"check.assumption.{note.key}", lang, names=listed)
