"""Import of a corosync.conf, with notes on every setting that the simulation does not apply."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Final

from hasim.core.cib import Cib, Dialect
from hasim.core.cib.secrets import mask_text
from hasim.importers.errors import ConfigImportError
from hasim.importers.import_notes import ImportNote
from hasim.replay.scenarios.config_files import format_default_conf
from hasim.replay.scenarios.corosync import match_entries, parse_sections, read_imported_conf
from hasim.replay.scenarios.header_validation import DEFAULT_NODES, list_members
from hasim.replay.scenarios.sbd import infer_sbd_setup
from hasim.replay.scenarios.site_network import is_host_name
from hasim.simulator.linux.network.hosts_file import is_address
from hasim.simulator.stack.corosync.conf import ConfError, ConfSection, CorosyncConf, read_conf
from hasim.simulator.stack.corosync.conf_keys import KEYS, KeySupport, iter_settings
from hasim.simulator.tools.pcs.cluster.corosync_conf import format_conf, list_node_sections

ADDRESSING_KEYS: Final = (
    *("totem.key", "totem.keyfile", "totem.nodeid", "totem.clear_node_high_bit", "totem.ip_version"),
    *("totem.block_unlisted_ips", "totem.interface.broadcast", "totem.interface.member.memberaddr"),
)
"""Settings for addressing and encryption, which the simulated network replaces."""
QUORUM_FLAGS: Final = ("two_node", "wait_for_all", "auto_tie_breaker", "last_man_standing", "allow_downscale")


def list_named_nodes(text: str) -> tuple[str, ...]:
    """Return the node names in a corosync.conf; nodes that have only an address are called node1, node2 and so on."""
    try:
        entries = list_node_sections(parse_sections(text))
    except ConfError as error:
        raise ConfigImportError("corosync-conf", error=error) from None
    names = [entry.keys.get("name") or entry.keys.get("ring0_addr", "") for entry in entries]
    return tuple(
        name if is_host_name(name) and not is_address(name) else f"node{number}" for number, name in enumerate(names, 1)
    )


def import_corosync_conf(text: str, cib: Cib, dialect: Dialect) -> tuple[str, list[ImportNote]]:
    """Return a cleaned corosync.conf, and notes on the settings that have no effect.

    Comments, secrets and unsupported settings are removed. Raise ConfigImportError if Corosync would reject the file,
    or if the file and the CIB list different nodes.
    """
    try:
        tree = parse_sections(text)
        supported = format_conf(_remove_unsupported(tree, dialect))
        conf = read_imported_conf(supported, dialect)
        entries = match_entries(conf, list_members(cib) or (), cib)
    except ConfError as error:
        raise ConfigImportError("corosync-conf", error=mask_text(str(error))) from None
    settings = list(iter_settings(tree))
    unsupported = [f"{path}: {value}" for path, value in settings if _is_unsupported(path, value, dialect)]
    own = {*entries, *(value for entry in entries.values() for key, value in entry.keys.items() if key != "nodeid")}
    if conf.device is not None and conf.device.host in own:  # The simulated qnetd would outlive its node.
        unsupported.append(f"quorum.device.net.host: {conf.device.host} (a cluster node)")
    ignored = [path for path, _ in settings if _has_no_effect(path)]
    return supported, [
        *iter_setting_notes("corosync.unsupported", unsupported),
        *iter_setting_notes("corosync.ignored", ignored),
    ]


def iter_setting_notes(key: str, settings: list[str]) -> Iterator[ImportNote]:
    """Yield a note that names the settings, if there are any."""
    if names := tuple(dict.fromkeys(map(mask_text, settings))):
        yield ImportNote(key, "setting", names, {"settings": ", ".join(names)})


def _is_unsupported(path: str, value: str, dialect: Dialect) -> bool:
    return path in KEYS and path not in ADDRESSING_KEYS and KEYS[path].is_unsupported(value, dialect)


def _has_no_effect(path: str) -> bool:
    """Return whether a setting is unknown or not simulated. Logging settings are exempt because they are harmless."""
    is_modeled = path in KEYS and KEYS[path].part is not KeySupport.HARMLESS and path not in ADDRESSING_KEYS
    return not is_modeled and not path.startswith("logging.")


def _remove_unsupported(section: ConfSection, dialect: Dialect, prefix: str = "") -> ConfSection:
    keys = {
        key: value
        for key, value in section.keys.items()
        if prefix + key in KEYS
        and prefix + key not in ADDRESSING_KEYS
        and not _is_unsupported(prefix + key, value, dialect)
    }
    inner = (_remove_unsupported(child, dialect, f"{prefix}{child.name}.") for child in section.sections)
    return replace(section, keys=keys, sections=tuple(child for child in inner if child.keys or child.sections))


def iter_stack_notes(
    cib: Cib, dialect: Dialect, text: str, variables: Mapping[str, str] | None, key: str
) -> Iterator[ImportNote]:
    """Yield notes on the effective Corosync and SBD settings. `key` identifies where the settings came from."""
    conf = read_imported_conf(text, dialect) if text else None
    sbd = infer_sbd_setup(cib, variables, None if conf is None else conf.device)
    if conf is None:
        members = {name: f"192.168.0.{number}" for number, name in enumerate(list_members(cib) or DEFAULT_NODES, 1)}
        conf = read_conf(format_default_conf(dialect, (members, {}), "", sbd), dialect)
    yield ImportNote(key, "corosync.conf", (), {"settings": _summarize_conf(conf)})
    if conf.links > 1:
        yield ImportNote("corosync.links", "corosync.conf")
    if sbd is not None and sbd.disks:
        yield ImportNote("sbd.disks", "sbd", (), {"disks": ", ".join(sbd.disks)})
    elif sbd is not None:
        yield ImportNote("sbd.diskless", "sbd", (), {"seconds": sbd.timeout})


def _summarize_conf(conf: CorosyncConf) -> str:
    words = [f"token {conf.token} ms", f"links {conf.links}"]
    words += [flag for flag in QUORUM_FLAGS if getattr(conf, flag) and not (flag == "wait_for_all" and conf.two_node)]
    words += [f"qdevice {conf.device.host} ({conf.device.algorithm})"] if conf.device is not None else []
    return ", ".join(words)
