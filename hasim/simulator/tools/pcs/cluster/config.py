"""`pcs cluster config`: shows and changes Corosync's configuration file."""

from collections.abc import Mapping, Sequence

from hasim.simulator.stack.corosync.conf import ConfSection
from hasim.simulator.tools.pcs.arguments import group_by_keyword, parse_assignments
from hasim.simulator.tools.pcs.cluster.corosync_conf import (
    LINK_NAMES,
    PATH,
    format_conf,
    get_node_name,
    get_options,
    get_transport,
    list_node_names,
    list_node_sections,
    load_corosync_conf,
    remove_empty_sections,
    set_section_options,
)
from hasim.simulator.tools.pcs.cluster.corosync_validation import KINDS, check_crypto, check_options
from hasim.simulator.tools.pcs.cluster.lifecycle import require_stopped
from hasim.simulator.tools.pcs.cluster.pcsd_client import run_on_node, select_reachable, write_on_node
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation

OPTION_PREFIXES = {"compression": "knet_compression_", "crypto": "crypto_"}
_OFFLINE_ONLY_OPTIONS = ("ip_version", "netmtu")
"""Transport options that can only be changed while Corosync is stopped."""
Options = dict[str, str]


def read_conf(run: Invocation) -> ConfSection:
    """Read this node's corosync.conf or the `--corosync_conf` file. Raises PcsError if it cannot be read."""
    if run.on_file and "--corosync_conf" not in run.options:
        raise PcsError("Specified option '-f' is not supported in this command")
    name = run.options.get("--corosync_conf", PATH)
    exists = run.context.files.exists(run.context.resolve_path(name))
    conf = load_corosync_conf(run) if exists else None
    if conf is None:
        reason = "Is a directory" if exists else "No such file or directory"
        raise PcsError(f"Unable to read Corosync configuration '{name}': {reason}: '{name}'")
    return conf


def _map_unchanged(kind: str) -> dict[str, str]:
    return {name: name for name in KINDS[kind]}


def _map_prefixed(kind: str) -> dict[str, str]:
    return {OPTION_PREFIXES[kind] + name: name for name in KINDS[kind]}


def _group_options(tree: ConfSection) -> dict[str, Options]:
    """Return the options with the grouping and names that pcs uses."""
    knet = get_transport(tree) == "knet"
    return {
        "transport": get_options(tree, "totem", _map_unchanged("knet transport" if knet else "udp/udpu transport")),
        "compression": get_options(tree, "totem", _map_prefixed("compression")) if knet else {},
        "crypto": get_options(tree, "totem", _map_prefixed("crypto")) if knet else {},
        "totem": get_options(tree, "totem", _map_unchanged("totem")),
        "quorum": get_options(tree, "quorum", _map_unchanged("quorum")),
    }


def get_links(tree: ConfSection) -> dict[str, Options]:
    """Map link numbers to their options."""
    knet = get_transport(tree) == "knet"
    names = {theirs: ours for ours, theirs in LINK_NAMES.items()} if knet else _map_unchanged("udp link")
    links: dict[str, Options] = {}
    for totem in tree.all("totem"):
        for interface in totem.all("interface"):
            number = interface.keys.get("linknumber", "0")
            options = links.setdefault(number, {})
            options |= {names[key]: value for key, value in interface.keys.items() if key in names}
            options |= {"linknumber": number} if knet else {}
            if "broadcast" in options:
                options["broadcast"] = "1"
    return links


def _get_totem_options(tree: ConfSection, name: str) -> str:
    return next((totem.keys[name] for totem in reversed(tree.all("totem")) if name in totem.keys), "")


def _get_addresses(node: ConfSection) -> dict[str, str]:
    return {str(number): node.keys[key] for number in range(8) if (key := f"ring{number}_addr") in node.keys}


@command("cluster config show", "", options="--corosync_conf --output-format", default_of="cluster config", nargs=0)
def show(run: Invocation, words: list[str]) -> None:
    """Show the Corosync options."""
    tree = read_conf(run)
    device = next((device for quorum in tree.all("quorum") for device in quorum.all("device")), None)
    run.out("\n".join(_format_text(tree, device)))


def _format_labeled(label: str, options: Mapping[str, str]) -> list[str]:
    return (
        [f"{label}:", *indent_lines(f"{name}: {value}" for name, value in sorted(options.items()))] if options else []
    )


def _format_text(tree: ConfSection, device: ConfSection | None) -> list[str]:
    lines = [f"Cluster Name: {_get_totem_options(tree, 'cluster_name')}"]
    uuid = _get_totem_options(tree, "cluster_uuid")
    lines += [f"Cluster UUID: {uuid}"] if uuid else []
    lines += [f"Transport: {get_transport(tree)}", "Nodes:"]
    for node in sorted(list_node_sections(tree), key=get_node_name):
        lines += [f"  {get_node_name(node)}:"]
        lines += [f"    Link {number} address: {address}" for number, address in _get_addresses(node).items()]
        lines += [f"    nodeid: {node.keys.get('nodeid')}"]
    links = get_links(tree)
    lines += ["Links:"] if links else []
    for number, options in sorted(links.items()):
        lines += indent_lines(_format_labeled(f"Link {number}", options))
    parts = _group_options(tree)
    for name in ("transport", "compression", "crypto", "totem", "quorum"):
        lines += _format_labeled(f"{name.capitalize()} Options", parts[name])
    if device is None:
        return lines
    model, generic, heuristics = _get_device_options(device)
    lines += [f"Quorum Device: {device.keys.get('model', '')}", *indent_lines(_format_labeled("Options", generic))]
    return [
        *lines,
        *indent_lines(_format_labeled("Model Options", model)),
        *indent_lines(_format_labeled("Heuristics", heuristics)),
    ]


def _get_device_options(device: ConfSection) -> tuple[Options, Options, Options]:
    """Return the quorum device's model options, general options, and heuristics options."""
    generic = {name: value for name, value in device.keys.items() if name != "model"}
    model = device.first(device.keys.get("model", ""))
    return dict(model.keys), generic, dict(device.first("heuristics").keys)


def list_setup_options(tree: ConfSection) -> list[str]:
    """Return the words that follow the nodes in `pcs cluster setup`, or none if the file has pcs's defaults."""
    parts = _group_options(tree)
    if parts["crypto"] == {"cipher": "aes256", "hash": "sha256"}:
        parts["crypto"] = {}
    transport = _format_words(parts["transport"])
    transport += [word for _, link in sorted(get_links(tree).items()) for word in _format_words(link, "link")]
    transport += [word for name in ("compression", "crypto") for word in _format_words(parts[name], name)]
    if transport or get_transport(tree) != "knet":
        transport = ["transport", get_transport(tree), *transport]
    words = [*transport, *_format_words(parts["totem"], "totem"), *_format_words(parts["quorum"], "quorum")]
    return [word.strip() for word in words]


def _format_words(options: Mapping[str, str], keyword: str = "") -> list[str]:
    pairs = indent_lines(f"{name}={value}" for name, value in sorted(options.items()))
    return indent_lines([*([keyword] if keyword else []), *pairs]) if pairs else []


@command(
    "cluster config update",
    "[transport <option>=<value>...] [compression <option>=<value>...] [crypto <option>=<value>...] "
    "[totem <option>=<value>...]",
    options="--corosync_conf",
)
def update(run: Invocation, words: list[str]) -> None:
    """Change Corosync options on all nodes. An empty value removes an option."""
    groups = group_by_keyword(words, ("transport", "compression", "crypto", "totem"))
    if "" in groups:
        raise PcsUsageError
    given = {
        name: parse_assignments([word for word_list in groups.get(name, []) for word in word_list]) for name in _NAMES
    }
    tree = read_conf(run)
    _check(run, tree, given)
    run.raise_if_failed()
    if given["crypto"]:
        require_stopped(run, "cluster config update crypto", list_node_names(tree))
    changed = set_section_options(tree, "totem", given["totem"])
    for name in ("transport", "compression", "crypto"):
        prefix = OPTION_PREFIXES.get(name, "")
        changed = set_section_options(changed, "totem", {prefix + key: text for key, text in given[name].items()})
    before = dict.fromkeys(_OFFLINE_ONLY_OPTIONS, "") | _group_options(tree)["transport"]
    stopped = any(given["transport"].get(name, before[name]) != before[name] for name in _OFFLINE_ONLY_OPTIONS)
    push(run, remove_empty_sections(changed), stopped=stopped)


_NAMES = ("transport", "compression", "crypto", "totem")


def _check(run: Invocation, tree: ConfSection, given: Mapping[str, Options]) -> None:
    check_options(run, "totem", given["totem"], empty=True)
    if get_transport(tree) == "knet":
        check_options(run, "knet transport", given["transport"], empty=True)
        check_options(run, "compression", given["compression"], empty=True)
        check_options(run, "crypto", given["crypto"], empty=True)
        crypto = {"cipher": "none", "hash": "none", **_group_options(tree)["crypto"], **given["crypto"]}
        check_crypto(run, crypto["cipher"], crypto["hash"])
        return
    check_options(run, "udp/udpu transport", given["transport"], empty=True)
    for name in ("compression", "crypto"):
        if given[name]:
            run.error(f"The udp/udpu transport does not support '{name}' options, use 'knet' transport")


def push(run: Invocation, tree: ConfSection, *, stopped: bool = False, nodes: Sequence[str] | None = None) -> None:
    """Write the changed configuration to the file that `--corosync_conf` names, or to all nodes.

    With `stopped`, abort if Corosync is running on any of the nodes.
    """
    named = run.options.get("--corosync_conf")
    if named is not None:
        run.context.files.write(run.context.resolve_path(named), format_conf(tree))
        return
    chosen = select_reachable(run, nodes if nodes is not None else list_node_names(tree))
    if stopped:
        _check_stopped(run, chosen)
    run.err("Sending updated corosync.conf to nodes...")
    for name in chosen:
        write_on_node(run, name, PATH, format_conf(tree))
        run.err(f"{name}: Succeeded")
    if not stopped:
        _reload(run, chosen)


def _check_stopped(run: Invocation, nodes: Sequence[str]) -> None:
    run.err("Checking corosync is not running on nodes...")
    for name in nodes:
        if run_on_node(run, name, "systemctl", "is-active", "corosync")[0] == 0:
            run.error(f"{name}: corosync is running")
        else:
            run.err(f"{name}: corosync is not running")
    run.raise_if_failed()


def _reload(run: Invocation, nodes: Sequence[str]) -> None:
    """Ask the first node that runs Corosync to reload the file on all nodes."""
    for name in nodes:
        if run_on_node(run, name, "systemctl", "is-active", "corosync")[0]:
            run.warn(f"{name}: Corosync is not running, therefore reload of the corosync configuration is not possible")
            continue
        code, text = run_on_node(run, name, "corosync-cfgtool", "-R")
        if code:
            raise PcsError(f"{name}: Unable to reload corosync configuration: {text.strip()}")
        run.err(f"{name}: Corosync configuration reloaded")
        return
