"""Load a configuration from text or a path for `Session.from_config`."""

import warnings
from collections.abc import Sequence
from ipaddress import IPv4Interface
from os import PathLike, fspath

from hasim.core.errors import check_name
from hasim.host_files import read_bytes
from hasim.i18n import LANGUAGES, translate
from hasim.importers.config import ImportedConfig, ImportMode, parse_config
from hasim.importers.errors import ConfigImportError
from hasim.importers.forecast_comparison import ForecastComparison, format_differences
from hasim.importers.import_notes import format_warnings
from hasim.replay.scenarios.header_validation import validate_nodes
from hasim.replay.scenarios.host_requirements import HostRequirements
from hasim.simulator.stack import World


def import_config(
    source: str | bytes | PathLike[str],
    nodes: Sequence[str] | None,
    lang: str,
    corosync_conf: str | bytes | PathLike[str] | None = None,
) -> ImportedConfig:
    """Import a configuration that can be simulated, and warn about skipped lines and a guessed encoding."""
    check_name("language", lang, LANGUAGES, "en")
    data, conf = _read_source(source), None if corosync_conf is None else _read_source(corosync_conf)
    try:
        config = parse_config(data, () if nodes is None else validate_nodes(nodes), conf)
        if config.mode is not ImportMode.LIVE:
            raise ConfigImportError("static")
    except ConfigImportError as error:
        error.args = (error.describe(lang),)
        raise
    keys = ("encoding", "failed", "skipped", "fencing.omitted", "fencing.unknown", "corosync.unsupported")
    if notes := [note for note in config.notes if note.key in keys]:
        warnings.warn("\n".join(format_warnings(notes, lang, runs=False)), stacklevel=3)
    return config


def warn_about_differences(config: ImportedConfig, world: World, lang: str) -> None:
    """Warn if the newly imported `world` does not end up as the scheduler predicts."""
    if differences := ForecastComparison(config.cib, world).differences:
        warnings.warn("\n".join(format_differences(differences, lang)), stacklevel=3)


def warn_about_added_networks(config: ImportedConfig, world: World, lang: str) -> None:
    """Warn about each virtual IP address that works only because the import has added a network to the nodes."""
    networks = []
    for link in world.network.links:
        networks += [IPv4Interface(f"{address}/{link.prefix}").network for address in link.addresses.values()]
    for address in HostRequirements(config.cib).virtual_ips:
        needs_network = not (address.nic and address.has_netmask)
        if needs_network and not any(map(address.required_network.subnet_of, networks)):
            name = f"{address.ip}/{address.network.prefixlen}" if address.has_netmask else str(address.ip)
            warnings.warn(translate("import.added_network", lang, address=name), stacklevel=3)


def _read_source(source: str | bytes | PathLike[str]) -> str | bytes:
    return source if isinstance(source, str | bytes) else read_bytes(fspath(source))
