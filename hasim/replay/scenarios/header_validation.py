"""Validation of session headers."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from typing import Any

from hasim.core.cib import Cib, CibError, Dialect
from hasim.core.cib.timestamp import read_timestamp
from hasim.core.errors import check_name
from hasim.core.scheduler.remote import is_connection
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.i18n import LANGUAGES, translate
from hasim.replay.editions import FIRST_SIMULATOR_KEY
from hasim.replay.scenarios.config_files import CLUSTER_NAME, format_default_conf
from hasim.replay.scenarios.corosync import adapt_conf, read_imported_conf
from hasim.replay.scenarios.host_requirements import find_addresses, read_cluster_name
from hasim.replay.scenarios.sbd import SbdSetup, infer_sbd_setup, validate_sbd_variables
from hasim.replay.scenarios.site_network import SiteNetwork, is_host_name, parse_site_network
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE, PROFILES, OsProfile
from hasim.simulator.linux.time_formats import get_timezone
from hasim.simulator.stack.corosync.conf import ConfError, CorosyncConf, DeviceConf
from hasim.simulator.stack.primitive_lookup import list_primitives
from hasim.simulator.stack.remote.router_node import is_remote

DEFAULT_START = "2026-05-03T09:00:00"
DEFAULT_ZONE = "UTC"
DEFAULT_NODES = ("node1", "node2")
MAX_NODES = 16
FIRST_YEAR = 1971
LAST_YEAR = 2200
NON_MEMBER_TYPES = ("remote", "ping")
"""Types of nodes that are not members of the cluster."""


@dataclass(frozen=True, slots=True)
class ScenarioOptions:
    """A validated session header. `start` is in epoch seconds; `remotes` are machines for Pacemaker Remote."""

    scenario: str
    dialect: Dialect
    start: int
    timezone: str
    network: SiteNetwork
    cib: Cib | None = None
    configure: str = ""
    cluster_name: str = CLUSTER_NAME
    remotes: tuple[str, ...] = ()
    links: int = 1
    """The number of networks between the machines, 1 or 2."""
    corosync_conf: str = ""
    """The corosync.conf of the cluster nodes, or an empty string to use the tutorial's file."""
    sbd: SbdSetup | None = None
    """The SBD setup of an imported cluster that uses SBD."""
    os: OsProfile = DEFAULT_PROFILE
    system_vg: str = ""
    """The name of the volume group on each machine's system disk; empty if it was not given."""
    is_first_edition: bool = False

    @property
    def addresses(self) -> dict[str, str]:
        """The addresses of all machines, without prefix lengths."""
        return dict(self.network.addresses)

    @property
    def second_addresses(self) -> dict[str, str]:
        """The members' addresses on the second network, if there is one."""
        if self.links == 1:
            return {}
        return {name: self.network.get_second_address(address) for name, address in self.members.items()}

    @property
    def nodes(self) -> tuple[str, ...]:
        """The names of all machines."""
        return tuple(self.addresses)

    @property
    def members(self) -> dict[str, str]:
        """The addresses of the machines that run Corosync."""
        return {name: address for name, address in self.addresses.items() if name not in self.remotes}


def parse_header(header: Mapping[str, Any], scenarios: Iterable[str]) -> ScenarioOptions:
    """Validate a header, which must name one of `scenarios`, and apply the defaults."""
    scenario = _parse_text(header, "scenario", "tutorial")
    lang = _parse_text(header, "lang", "en")
    check_name("language", lang, LANGUAGES, "en")
    check_name("scenario", scenario, sorted(scenarios), lang)
    profile = _parse_profile(header, lang)
    dialect = Dialect.parse(str(header.get("dialect") or profile.dialect))
    timezone = _parse_text(header, "timezone", DEFAULT_ZONE)
    cib = Cib.parse(_parse_text(header, "cib", "")) if header.get("cib") else None
    imported = cib if scenario == "own" else None  # Only this scenario fits its machines to the CIB.
    default_start = DEFAULT_START if imported is None else _read_recorded_time(imported)
    start = _parse_start(_parse_text(header, "start", default_start), timezone)

    conf = _read_corosync_conf(header, scenario, dialect)
    remotes = _parse_remotes(header, imported)
    machine_names = _validate_names(_parse_members(header, cib), remotes, lang)
    network = parse_site_network(header, machine_names, profile.interface, _list_reserved_addresses(imported, conf))
    links = _parse_links(header, network, conf)
    configure = _parse_text(header, "configure", "")

    options = ScenarioOptions(
        scenario=scenario,
        dialect=dialect,
        start=start,
        timezone=timezone,
        network=network,
        cib=cib,
        configure=configure,
        remotes=remotes,
        links=links,
        os=profile,
        system_vg=_parse_system_vg(header, lang),
        is_first_edition=header.get(FIRST_SIMULATOR_KEY) is True,
    )
    if imported is None:
        return options
    return _add_imported_options(options, header, imported, conf)


def _add_imported_options(
    options: ScenarioOptions, header: Mapping[str, Any], imported: Cib, conf: CorosyncConf | None
) -> ScenarioOptions:
    """Add the SBD setup, the name, and the corosync.conf that an imported cluster brings."""
    variables = None
    if header.get("sbd") is not None:
        variables = validate_sbd_variables(header["sbd"])
    quorum_device = conf.device if conf else None
    sbd = infer_sbd_setup(imported, variables, quorum_device)
    options = replace(options, cluster_name=read_cluster_name(imported), sbd=sbd)
    return replace(options, corosync_conf=_build_corosync_conf(options, imported, conf))


def _parse_members(header: Mapping[str, Any], cib: Cib | None) -> tuple[str, ...]:
    """Return the cluster nodes that the header names, or else those of the CIB, or else the default ones."""
    names = header.get("nodes")
    if names is None and cib is not None:
        names = list_members(cib)
    return DEFAULT_NODES if names is None else _parse_names(names, "nodes")


def _parse_remotes(header: Mapping[str, Any], imported: Cib | None) -> tuple[str, ...]:
    """Return the remote nodes that the header names, followed by those of an imported CIB."""
    configured = () if imported is None else list_remote_nodes(imported)
    named = _parse_names(header.get("remotes") or (), "remotes")
    return tuple(dict.fromkeys((*named, *configured)))


def _list_reserved_addresses(imported: Cib | None, conf: CorosyncConf | None) -> set[str]:
    """Return the addresses that an imported configuration uses, which no machine may get by default."""
    reserved: set[str] = set()
    if imported is not None:
        reserved.update(find_addresses(imported))
    if conf is not None and conf.device is not None:
        reserved.add(conf.device.host)
    return reserved


def _parse_links(header: Mapping[str, Any], network: SiteNetwork, conf: CorosyncConf | None) -> int:
    """Return the number of networks. By default, it follows the addresses, or else the imported corosync.conf."""
    if network.second_interface or network.second_addresses:
        default = 2
    elif conf is not None:
        default = conf.links
    else:
        default = 1
    links: int = header.get("links", default)
    if links not in (1, 2):
        raise ValueError(f"links must be 1 or 2, the number of networks between the machines, not {links!r}")
    return links


def _parse_profile(header: Mapping[str, Any], lang: str) -> OsProfile:
    if header.get("os") is None:
        return DEFAULT_PROFILE
    check_name("os", header["os"], PROFILES, lang)
    return PROFILES[header["os"]]


def _parse_system_vg(header: Mapping[str, Any], lang: str) -> str:
    name = _parse_text(header, "system_vg", "")
    if name and not re.fullmatch(r"\w[\w.+-]*", name.replace("{node}", "node"), re.ASCII):
        raise ValueError(translate("environment.system_vg", lang, value=name))
    return name


def _read_corosync_conf(header: Mapping[str, Any], scenario: str, dialect: Dialect) -> CorosyncConf | None:
    """Return the header's parsed corosync.conf, or None if it has none. Raises ValueError.

    Only the scenario "own", which runs an imported cluster, accepts this file or SBD settings.
    """
    text = _parse_text(header, "corosync_conf", "")
    if scenario != "own" and (text or header.get("sbd") is not None):
        raise ValueError('corosync_conf and sbd apply only to the scenario "own"')
    try:
        return read_imported_conf(text, dialect) if text else None
    except ConfError as error:
        raise ValueError(f"corosync_conf is invalid: {error}") from None


def _build_corosync_conf(options: ScenarioOptions, cib: Cib, conf: CorosyncConf | None) -> str:
    """Return the corosync.conf for an imported cluster, using the defaults if no file was imported."""
    links = options.members, options.second_addresses
    if conf is None:
        return format_default_conf(options.dialect, links, options.cluster_name, options.sbd, options.network.prefix)
    # The timeout check does not apply to Pacemaker 1.1, the dialect with the legacy names.
    if options.sbd and conf.device and not options.dialect.uses_legacy_daemon_names:
        _check_watchdog_timeout(options.sbd, conf.device)
    if conf.links > options.links:
        raise ValueError(f"corosync_conf has {conf.links} links, but links is {options.links}")
    try:
        return adapt_conf(conf, options.dialect, links, cib)
    except ConfError as error:
        raise ValueError(f"corosync_conf is invalid: {error}") from None


def _check_watchdog_timeout(sbd: SbdSetup, device: DeviceConf) -> None:
    """Raise CibError if diskless SBD would refuse to start, because the quorum device is slower than its watchdog."""
    if not sbd.disks and device.sync_timeout > 1000 * sbd.timeout:
        raise CibError(
            f"the cluster cannot run: sbd rejects a quorum device whose sync_timeout ({device.sync_timeout} ms) "
            f"exceeds SBD_WATCHDOG_TIMEOUT ({sbd.timeout} s); raise SBD_WATCHDOG_TIMEOUT and stonith-watchdog-timeout"
        )


def validate_nodes(nodes: object) -> tuple[str, ...]:
    """Return the node names as a tuple. Raises ValueError unless they are a list of distinct host names."""
    return _validate_names(_parse_names(nodes, "nodes"), ())


def list_members(cib: Cib) -> list[str] | None:
    """Return the names of the configured cluster nodes, or None if there are none."""
    names = [node.get("uname") or "" for node in cib.nodes.all("node") if node.get("type") not in NON_MEMBER_TYPES]
    return names or None


def list_remote_nodes(cib: Cib) -> tuple[str, ...]:
    """Return the names of the configured Pacemaker Remote nodes, including deleted nodes that are still connected."""
    names = [primitive.id for primitive in list_primitives(cib) if is_connection(primitive)]
    if any(is_remote(state) and state.get("uname") not in names for state in cib.status.all("node_state")):
        nodes = unpack_cluster(cib, read_timestamp(cib)).nodes
        names += [node.name for node in nodes if node.is_remote and not node.is_guest and node.online]
    return tuple(dict.fromkeys(names))


def _parse_text(header: Mapping[str, Any], name: str, default: str) -> str:
    """Return a string from the header, or `default` if it is missing. Raises ValueError for any other value."""
    value = header.get(name)
    if value is None:
        return default
    if not isinstance(value, str):
        raise ValueError(f"{name} must be a string, not {value!r}")
    if not is_encodable(value):
        raise ValueError(f"{name} contains an unpaired Unicode surrogate")
    return value


def _read_recorded_time(cib: Cib) -> str:
    """Return the time of the recorded status in ISO format, or the default start if it is out of range."""
    recorded = datetime.fromtimestamp(read_timestamp(cib), UTC)
    return recorded.isoformat() if FIRST_YEAR <= recorded.year < LAST_YEAR else DEFAULT_START


def _parse_start(text: str, timezone: str) -> int:
    """Convert an ISO 8601 time to epoch seconds. Without an offset, it is in `timezone`."""
    try:
        start = datetime.fromisoformat(text)
    except ValueError:
        raise ValueError(f"start is not an ISO 8601 time: {text!r}") from None
    zone = get_timezone(timezone)  # This validates the name even if the time has its own offset.
    if start.tzinfo is None:
        start = start.replace(tzinfo=zone)
    if not FIRST_YEAR <= start.year < LAST_YEAR:
        raise ValueError(f"start must be a time from {FIRST_YEAR} to {LAST_YEAR - 1}: {text!r}")
    return int(start.timestamp())


def _parse_names(value: object, key: str) -> tuple[str, ...]:
    if isinstance(value, str) or not isinstance(value, Sequence):
        raise ValueError(f"{key} must be a list of names")
    return tuple(str(name) for name in value)


def _validate_names(members: tuple[str, ...], remotes: tuple[str, ...], lang: str = "en") -> tuple[str, ...]:
    """Return the names of all machines. Raises ValueError if their number or a name is invalid."""
    names = (*members, *remotes)
    if not members or len(names) > MAX_NODES:
        raise ValueError(translate("environment.node_count", lang, limit=MAX_NODES))
    has_duplicates = len(set(names)) != len(names)
    if has_duplicates or not all(map(is_host_name, names)):
        raise ValueError(translate("environment.node_names", lang, names=", ".join(map(repr, names))))
    return names


def is_encodable(text: str) -> bool:
    """Return whether a text is free of lone surrogates."""
    try:
        text.encode()
    except UnicodeEncodeError:
        return False
    return True
