"""The ``two-servers`` and ``tutorial`` scenarios: a running cluster without and with resources."""

from dataclasses import replace
from math import inf

from hasim.core.cib import Cib, CibError, Element
from hasim.core.cib.edits.nvpairs import find_pairs
from hasim.core.cib.ids import find_invalid_ids
from hasim.core.cib.schema.enumerations import has_legacy_schema
from hasim.core.cib.schema.integrity import find_schema_violations
from hasim.core.cib.schema.structure import has_removed_options
from hasim.replay.scenarios.bare_servers import apply_edition, build_machines, build_world
from hasim.replay.scenarios.config_files import SERVER_STATUS, TUTORIAL_CONFIG, format_corosync_conf
from hasim.replay.scenarios.header_validation import ScenarioOptions
from hasim.replay.scenarios.sbd import SbdSetup, enable_sbd, set_start_delay
from hasim.replay.scenarios.site_network import VIRTUAL_ADDRESS
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.state import GATEWAY
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE
from hasim.simulator.linux.packages.base_image import boot_machine, install
from hasim.simulator.linux.packages.catalog import PCS, REPOSITORY_PACKAGE
from hasim.simulator.linux.packages.fence_programs import COMMON_PACKAGE
from hasim.simulator.linux.power import without_power
from hasim.simulator.linux.services.systemd import finish_jobs, reload_unit_files, start
from hasim.simulator.stack.agents import import_all as every_agent
from hasim.simulator.stack.corosync.conf import AUTHKEY, read_conf
from hasim.simulator.stack.corosync.qdevice import QDEVICE
from hasim.simulator.stack.daemons.cibstore import get_cib, update_configuration
from hasim.simulator.stack.daemons.controller import announce_action_limit, find_dc, list_controllers
from hasim.simulator.stack.daemons.election import put_property
from hasim.simulator.stack.settle import settle
from hasim.simulator.stack.status.records import OperationResultRecord, TransitionEndRecord, TransitionRecord
from hasim.simulator.stack.support.unsupported import reject_unsupported
from hasim.simulator.stack.world import Simulation, World
from hasim.simulator.tools.crm.language.draft_cib import DraftCib
from hasim.simulator.tools.crm.language.load import load
from hasim.util.caching import cache_by_value
from hasim.util.execution_budget import limit_work

assert every_agent

ENABLED_UNITS = ("corosync", "pacemaker")
REMOTE_PACKAGES = (REPOSITORY_PACKAGE, "pacemaker-remote", "crmsh", PCS)
FIREWALL_LINK = "/etc/systemd/system/multi-user.target.wants/firewalld.service"
AUTH_KEY = "the cluster and its Pacemaker Remote nodes have this key in common\n"
DC_PROPERTIES = ("have-watchdog", "dc-version", "cluster-infrastructure")
WARM_UP_MS = 600_000
"""How long the daemons have been running when the session starts."""


def _provision(machine: Machine, options: ScenarioOptions) -> Machine:
    """Install and enable the cluster software, and configure Corosync and Apache."""
    # Disable the firewall, and reboot without it.
    if machine.is_active("firewalld.service"):
        machine = boot_machine(without_power(machine.without_file(FIREWALL_LINK)))
    is_remote = machine.name in options.remotes
    if is_remote:
        machine = install(machine, REMOTE_PACKAGES, options.start)
    else:
        machine = install(machine, now=options.start)
    fence_package = "fence-agents" if machine.os.is_stock else COMMON_PACKAGE
    machine = install(machine, (fence_package,), options.start)
    machine = machine.with_file("/etc/pacemaker/authkey", AUTH_KEY, now=options.start, mode=0o640)

    if is_remote:
        units = ["pacemaker_remote"]
    else:
        machine, units = _configure_corosync(machine, options)
    machine = _configure_apache(machine, options)
    return _enable_units(machine, units)


def _configure_corosync(machine: Machine, options: ScenarioOptions) -> tuple[Machine, list[str]]:
    """Return a cluster node with Corosync configured, and the units that it must start at boot."""
    conf = options.corosync_conf or format_corosync_conf(
        options.dialect,
        options.members,
        options.cluster_name,
        options.second_addresses,
        options.network.prefix,
        for_pcs=bool(machine.os.name),  # Only the default OS of the lessons has no name.
    )
    settings = read_conf(conf, options.dialect)
    machine = install(machine, (QDEVICE,), options.start)
    units = [*ENABLED_UNITS]
    if settings.device is not None:
        units.append(QDEVICE)
    if settings.encrypted:
        machine = machine.with_file(AUTHKEY, AUTH_KEY, now=options.start, mode=0o400)
    machine = machine.with_file("/etc/corosync/corosync.conf", conf, now=options.start)
    return machine, units


def _configure_apache(machine: Machine, options: ScenarioOptions) -> Machine:
    """Return the machine with an Apache that serves a status page, and a page that names the machine."""
    if machine.os.is_stock:  # A fresh installation lacks Apache, unlike the servers of the lessons.
        machine = install(machine, ("httpd",), options.start)
    apache = machine.os.apache
    if machine.os.family == "rhel":  # The packages of the other OS families already include both settings.
        machine = machine.with_file("/etc/httpd/conf.d/server-status.conf", SERVER_STATUS, now=options.start)
        text = machine.files.read(apache.config).replace("#ServerName www.example.com:80", "ServerName localhost")
        machine = machine.with_file(apache.config, text, now=options.start)
        machine = machine.append_to_file(apache.config, "PidFile /var/run/httpd/httpd.pid\n", now=options.start)
    page = f"<html><body>{machine.name}</body></html>\n"
    return machine.with_file(f"{apache.document_root}/index.html", page, now=options.start)


def _enable_units(machine: Machine, units: list[str]) -> Machine:
    """Return the machine with these services enabled, as after ``systemctl enable``."""
    files = machine.files
    for unit in units:
        link = f"/etc/systemd/system/multi-user.target.wants/{unit}.service"
        if files.find(link, follow=False) is None:
            files = files.link(link, f"/usr/lib/systemd/system/{unit}.service")
    return reload_unit_files(replace(machine, files=files))


def build_two_servers(options: ScenarioOptions) -> World:
    """Build a running cluster whose first node is the DC."""
    return apply_initial_config(start_cluster(options), options, "")


def build_tutorial(options: ScenarioOptions) -> World:
    """Build a running cluster with the tutorial's configuration, adapted to the OS and the network."""
    network = options.network
    # The trailing spaces keep an address from matching the beginning of a longer one.
    replacements = {
        DEFAULT_PROFILE.apache.config: options.os.apache.config,
        f"={VIRTUAL_ADDRESS} ": f"={network.find_virtual_address()} ",
        f"nic={DEFAULT_PROFILE.interface} cidr_netmask=24": f"nic={network.interface} cidr_netmask={network.prefix}",
        f"host_list={GATEWAY} ": f"host_list={network.gateway} ",
    }
    config = TUTORIAL_CONFIG
    for default, value in replacements.items():
        config = config.replace(default, value)
    return apply_initial_config(start_cluster(options), options, config)


def start_cluster(options: ScenarioOptions, dc: str = "", sbd: SbdSetup | None = None) -> World:
    """Return a cached world with running daemons. `dc` is started first so that it wins the election."""
    # An empty cluster starts alike in both editions, so an earlier release's notebook shares the cached one.
    empty = replace(options, scenario="", cib=None, configure="", sbd=None, is_first_edition=False)
    with limit_work(inf):  # Counting this work would make the result of a load depend on the cache.
        return apply_edition(_start_cluster_cached(empty, dc, sbd), options)


@cache_by_value(8)
def _start_cluster_cached(options: ScenarioOptions, dc: str, sbd: SbdSetup | None) -> World:
    """Provision the machines, start their daemons before the session begins, and let the cluster form."""
    dialect = options.dialect
    start_time = options.start
    conf = options.corosync_conf
    machines = {name: _provision(machine, options) for name, machine in build_machines(options).items()}
    world = replace(build_world(options, machines, time=-WARM_UP_MS), has_implicit_pcsd=True)
    device = read_conf(conf, dialect).device if conf else None
    if device is not None:
        # The quorum device needs a reachable host.
        world = replace(world, network=replace(world.network, hosts=world.network.hosts | {device.host}))
    if sbd is not None:
        with_sbd = {name: reload_unit_files(enable_sbd(machines[name], sbd, start_time)) for name in options.members}
        world = replace(world, machines={**machines, **with_sbd}, disks={**world.disks, **sbd.build_disks()})

    sim = Simulation(world)
    _start_daemons(sim, options, dc, has_quorum_device=device is not None)
    settle(sim)
    if conf and sim.stacks[find_first_online(sim)].cib is None:
        raise CibError("Pacemaker does not start with these Corosync and SBD settings; check them on a real node")
    if sbd is not None:
        # SBD_DELAY_START is set only now, so that it delays only later boots.
        for name in options.members:
            sim.machines[name] = set_start_delay(sim.machines[name], sbd, start_time)
    return sim.freeze()


def _start_daemons(sim: Simulation, options: ScenarioOptions, dc: str, *, has_quorum_device: bool) -> None:
    """Start the cluster software on all machines, so that `dc` wins the election."""
    for name in options.remotes:
        start(sim, name, "pacemaker_remote.service")
        finish_jobs(sim, name, ("pacemaker_remote.service",))
    dc_first = sorted(options.members, key=lambda node: node != dc)
    for name in dc_first:
        if has_quorum_device:
            start(sim, name, f"{QDEVICE}.service")
        start(sim, name, "pacemaker.service")
        finish_jobs(sim, name, ("pacemaker.service", "corosync.service"))
        if name == dc:
            sim.wait(1000)  # The controller with the longest uptime, in whole seconds, wins the election.


def apply_initial_config(world: World, options: ScenarioOptions, default: str) -> World:
    """Commit the header's configuration, or else `default`, and let the cluster settle.

    `default` and `options.configure` are in crmsh syntax. The latter is loaded on top of `options.cib`.
    """
    sim = Simulation(world)
    if options.cib is not None:
        commit_config(sim, adopt_config(sim, options.cib))
    if options.configure:
        commit_config(sim, _load_crm_text(sim, options.configure))
    elif default and options.cib is None:
        commit_config(sim, _load_crm_text(sim, default))
    settle(sim)
    sim.run_until(0)  # The setup runs at negative times, and the session starts at 0.

    # Of the setup's records, keep only the transitions and the failed operations.
    kept = []
    for record in sim.records:
        is_failure = isinstance(record, OperationResultRecord) and record.failed
        is_transition = isinstance(record, TransitionRecord | TransitionEndRecord)
        if is_failure or is_transition:
            kept.append(record)
    sim.records.clear()
    return sim.freeze(setup_transitions=tuple(kept))


def find_first_online(sim: Simulation) -> str:
    """Return the first node with a running CIB manager, falling back to the first node."""
    return next((name for name in sim.nodes if sim.stacks[name].cib is not None), sim.nodes[0])


def commit_config(sim: Simulation, cib: Cib) -> None:
    """Commit a configuration. Raises ValueError, CibError or Unsupported."""
    online_node = find_first_online(sim)
    if sim.stacks[online_node].cib is None or not find_dc(sim, online_node):
        raise ValueError("the cluster for this scenario failed to start")
    for element in find_invalid_ids(cib.configuration):
        raise CibError(
            f"<{element.tag}> has the invalid ID {element.id!r}: use only letters, digits, '.', '-', and '_'"
        )
    reject_unsupported(cib, sim.machines[online_node], sim.stub_agents)
    # A restored status is already up to date, so the nodes do not rejoin.
    update_configuration(sim, online_node, cib, client="cibadmin", user="root", rejoin=False)
    for node in list_controllers(sim, online_node):  # Behave as if the cluster had started with this configuration.
        announce_action_limit(sim, node)


def adopt_config(sim: Simulation, imported: Cib) -> Cib:
    """Return the current CIB with the configuration of `imported`, preserving the current node IDs."""
    current = get_cib(sim, find_first_online(sim))
    configuration = _merge_nodes(imported, current)
    merged = current.with_section(configuration)
    # Turn off validation if the import had none, or has options that the current schema rejects.
    is_outdated = has_removed_options(configuration) and not has_legacy_schema(current)
    if is_outdated or imported.root.get("validate-with") == "none" or _is_too_new(imported, merged):
        merged = merged.with_root_attributes({"validate-with": "none"})
    return _copy_dc_properties(merged, current)


def _is_too_new(imported: Cib, merged: Cib) -> bool:
    """Return whether only the import's own schema accepts it. The cluster would then refuse every change."""
    if imported.root.get("validate-with") in (None, merged.root.get("validate-with")):
        return False
    return bool(find_schema_violations(merged)) and not find_schema_violations(imported)


def _merge_nodes(imported: Cib, current: Cib) -> Element:
    """Return the imported configuration with the node IDs of `current`, and with the nodes that only `current` has."""
    current_nodes = current.nodes.all("node")
    current_ids = {node.get("uname"): node.id for node in current_nodes}
    nodes = []
    renumbered = {}
    for node in imported.nodes.children:
        new_id = current_ids.get(node.get("uname"), node.id)
        nodes.append(node.with_attributes({"id": new_id}))
        if new_id != node.id:
            renumbered[node.id] = new_id
    imported_names = {node.get("uname") for node in imported.nodes.all("node")}
    nodes += [node for node in current_nodes if node.get("uname") not in imported_names]

    configuration = imported.with_section(imported.nodes.with_children(nodes)).configuration
    # A rule such as "#id eq 1" must follow its node to the new ID.
    has_rules_on_ids = any(element.get("attribute") == "#id" for element in configuration.walk())
    if has_rules_on_ids:
        return _renumber_rules(configuration, renumbered)
    return configuration


def _renumber_rules(element: Element, ids: dict[str, str]) -> Element:
    """Replace the node ids that rule expressions test."""
    if element.tag == "expression" and element.get("attribute") == "#id":
        value = element.get("value")
        return element.with_attributes({"value": ids.get(value or "", value)})
    return element.with_children(_renumber_rules(child, ids) for child in element.children)


def _copy_dc_properties(merged: Cib, current: Cib) -> Cib:
    """Copy the properties that the DC maintains from the current CIB."""
    config = merged.crm_config
    for match in find_pairs(current.crm_config, "cluster_property_set"):
        name = match.pair.get("name") or ""
        if name in DC_PROPERTIES:
            config = put_property(config, name, match.value)
    return merged.with_section(config)


def _load_crm_text(sim: Simulation, text: str) -> Cib:
    draft = DraftCib(get_cib(sim, sim.nodes[0]))
    if not load(draft, text):
        raise CibError("; ".join(message.text for message in draft.messages) or "the configuration cannot be read")
    return draft.cib
