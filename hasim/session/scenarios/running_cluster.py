"""``two-servers`` and ``build_tutorial``: running cluster software, without and with a configuration."""

from __future__ import annotations

from dataclasses import replace
from functools import lru_cache

from hasim.cib import Cib, CibError, Dialect
from hasim.cib.ids import find_invalid_ids
from hasim.linux.machine import Machine
from hasim.linux.packages.base_image import install
from hasim.linux.packages.catalog import PCS, REPOSITORY_PACKAGE
from hasim.linux.services.systemd import finish_jobs, reload_unit_files, start
from hasim.pacemaker.agents import all as every_agent
from hasim.pacemaker.daemons.cibstore import get_cib, update_configuration
from hasim.pacemaker.daemons.controller import find_dc
from hasim.pacemaker.daemons.election import put_property
from hasim.pacemaker.records import TransitionEndRecord, TransitionRecord
from hasim.pacemaker.settle import settle
from hasim.pacemaker.unsupported import reject_unsupported
from hasim.pacemaker.world import MutableCluster, World
from hasim.session.scenarios.bare_servers import build_machines, build_world
from hasim.session.scenarios.config_files import SERVER_STATUS, TUTORIAL_CONFIG, format_corosync_conf
from hasim.session.scenarios.options import ScenarioOptions, register_scenario
from hasim.session.scenarios.sbd import SbdSetup, enable_sbd
from hasim.tools.crmsh.draft_cib import DraftCib
from hasim.tools.crmsh.load import load

assert every_agent

ENABLED_UNITS = ("corosync", "pacemaker")
REMOTE_PACKAGES = (REPOSITORY_PACKAGE, "pacemaker-remote", "crmsh", PCS)
AUTH_KEY = "the cluster and its Pacemaker Remote nodes have this key in common\n"
DC_PROPERTIES = ("have-watchdog", "dc-version", "cluster-infrastructure")
WARM_UP_MS = 600_000
"""Ms between the start of the daemons and the start of the session."""


def _provision(machine: Machine, plan: ScenarioOptions) -> Machine:
    """Install and enable the cluster software, and configure Corosync and Apache."""
    remote = machine.name in plan.remotes
    machine = install(machine, REMOTE_PACKAGES, plan.start) if remote else install(machine, now=plan.start)
    machine = machine.with_file("/etc/pacemaker/authkey", AUTH_KEY, now=plan.start, mode=0o640)
    if not remote:
        conf = format_corosync_conf(plan.dialect, plan.members, plan.cluster_name, plan.second_addresses)
        machine = machine.with_file("/etc/corosync/corosync.conf", conf, now=plan.start)
    machine = machine.with_file("/etc/httpd/conf.d/server-status.conf", SERVER_STATUS, now=plan.start)
    machine = machine.append_to_file("/etc/httpd/conf/httpd.conf", "PidFile /var/run/httpd/httpd.pid\n", now=plan.start)
    page = f"<html><body>{machine.name}</body></html>\n"
    machine = machine.with_file("/var/www/html/index.html", page, now=plan.start)
    files = machine.files
    for unit in ("pacemaker_remote",) if remote else ENABLED_UNITS:
        link = f"/etc/systemd/system/multi-user.target.wants/{unit}.service"
        if files.find(link, follow=False) is None:
            files = files.link(link, f"/usr/lib/systemd/system/{unit}.service")
    return reload_unit_files(replace(machine, files=files))


@register_scenario("two-servers")
def build_two_servers(plan: ScenarioOptions) -> World:
    """A running cluster of which the first node is DC, with no configuration but the head's."""
    return apply_initial_config(start_cluster(plan), plan, "")


@register_scenario("tutorial")
def build_tutorial(plan: ScenarioOptions) -> World:
    """A running cluster with the tutorial's configuration."""
    return apply_initial_config(start_cluster(plan), plan, TUTORIAL_CONFIG)


_ClusterKey = tuple[Dialect, int, str, tuple[tuple[str, str], ...], tuple[str, ...], int, str, str, SbdSetup | None]


def start_cluster(plan: ScenarioOptions, dc: str = "", protection: SbdSetup | None = None) -> World:
    """Servers with running daemons, those of SBD included if there is a `protection`.

    Those of `dc` (default: the first node) are started first, so that it becomes DC.

    The result is cached: worlds are immutable, so sessions can share it.
    """
    addresses = tuple(plan.addresses.items())
    network = addresses, plan.remotes, plan.links
    return _start_cluster_cached((plan.dialect, plan.start, plan.timezone, *network, plan.cluster_name, dc, protection))


def _provision_sbd(machine: Machine, plan: ScenarioOptions, protection: SbdSetup) -> Machine:
    """The machine with SBD, and with a quorum that it can rely on."""
    machine = enable_sbd(machine, protection, plan.start)
    if protection.needs_tie_breaker(len(plan.members)):
        text = machine.files.read("/etc/corosync/corosync.conf").replace("        two_node: 1\n", "")
        text = text.replace("expected_votes:", "auto_tie_breaker: 1\n        expected_votes:")
        machine = machine.with_file("/etc/corosync/corosync.conf", text, now=plan.start)
    return reload_unit_files(machine)


@lru_cache(maxsize=8)
def _start_cluster_cached(key: _ClusterKey) -> World:
    dialect, start_time, timezone, addresses, remotes, links, name, dc, protection = key
    plan = ScenarioOptions(
        "two-servers", dialect, start_time, timezone, dict(addresses), cluster_name=name, remotes=remotes, links=links
    )
    built = {name: _provision(machine, plan) for name, machine in build_machines(plan).items()}
    world = build_world(plan, built, -WARM_UP_MS)
    if protection is not None:
        with_sbd = {name: _provision_sbd(built[name], plan, protection) for name in plan.members}
        world = replace(world, machines={**built, **with_sbd}, disks={**world.disks, **protection.build_disks()})
    stage = MutableCluster(world)
    for name in remotes:
        start(stage, name, "pacemaker_remote.service")
        finish_jobs(stage, name, ("pacemaker_remote.service",))
    for name in sorted(plan.members, key=lambda one: one != dc):
        start(stage, name, "pacemaker.service")
        finish_jobs(stage, name, ("pacemaker.service", "corosync.service"))
        if name == dc:
            stage.wait(1000)  # the longest-running controller wins the election, measured in whole seconds
    settle(stage)
    return stage.freeze()


def apply_initial_config(world: World, plan: ScenarioOptions, default: str) -> World:
    """Commit the configuration from the head, else the scenario's `default`, and let the cluster settle."""
    stage = MutableCluster(world)
    if plan.cib is not None:
        commit_config(stage, adopt_config(stage, plan.cib))
    text = plan.configure or ("" if plan.cib is not None else default)
    if text:
        commit_config(stage, _load_crm_text(stage, text))
    settle(stage)
    stage.run_until(0)
    transitions = tuple(
        record for record in stage.records if isinstance(record, TransitionRecord | TransitionEndRecord)
    )
    stage.records.clear()
    return stage.freeze(setup_transitions=transitions)


def find_first_online(stage: MutableCluster) -> str:
    """The first node with a running CIB manager, else the first node."""
    return next((name for name in stage.nodes if stage.stacks[name].cib is not None), stage.nodes[0])


def commit_config(stage: MutableCluster, cib: Cib) -> None:
    """Store a configuration in the cluster. Raises ValueError, CibError or Unsupported if that is not possible."""
    first = find_first_online(stage)
    if stage.stacks[first].cib is None or not find_dc(stage, first):
        raise ValueError("the cluster of this scenario did not come up")
    for one in find_invalid_ids(cib.configuration):
        raise CibError(f"<{one.tag}> has the id {one.id!r}: an id has letters, digits, '.', '-' and '_' only")
    reject_unsupported(cib, stage.machines[first], stage.stub_agents)
    update_configuration(stage, first, cib, "cibadmin", "root")


def adopt_config(stage: MutableCluster, given: Cib) -> Cib:
    """The present CIB with the configuration of a given one, whose status is ignored.

    The nodes keep the ids that they have in the present CIB.
    """
    present = get_cib(stage, find_first_online(stage))
    ids = {one.get("uname"): one.id for one in present.nodes.all("node")}
    known = {one.get("uname") for one in given.nodes.all("node")}
    nodes = [one.with_attributes({"id": ids.get(one.get("uname"), one.id)}) for one in given.nodes.children]
    nodes += [one for one in present.nodes.all("node") if one.get("uname") not in known]
    taken = present.with_section(given.with_section(given.nodes.with_children(nodes)).configuration)
    return _copy_dc_properties(taken, present)


def _copy_dc_properties(taken: Cib, present: Cib) -> Cib:
    """Set those cluster properties that the DC writes to the values of this cluster."""
    config = taken.crm_config
    for block in present.crm_config.all("cluster_property_set"):
        for pair in block.all("nvpair"):
            if pair.get("name") in DC_PROPERTIES:
                config = put_property(config, pair.get("name") or "", pair.get("value") or "")
    return taken.with_section(config)


def _load_crm_text(stage: MutableCluster, text: str) -> Cib:
    draft = DraftCib(get_cib(stage, stage.nodes[0]))
    if not load(draft, text):
        raise CibError("; ".join(message.text for message in draft.messages) or "the configuration cannot be read")
    return draft.cib
