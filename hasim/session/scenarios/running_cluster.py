"""``two-servers`` and ``tutorial``: running cluster software, without and with a configuration."""

from __future__ import annotations

from dataclasses import replace
from functools import lru_cache

from hasim.cib import Cib, CibError, Dialect
from hasim.cib.ids import wrong_ids
from hasim.linux.machine import Machine
from hasim.linux.packages.base_image import install
from hasim.linux.packages.catalog import PCS, REPOSITORY_PACKAGE
from hasim.linux.services.systemd import finish_jobs, reloaded, start
from hasim.pacemaker.agents import all as every_agent
from hasim.pacemaker.daemons.cibstore import cib_of, update_configuration
from hasim.pacemaker.daemons.controller import dc_of
from hasim.pacemaker.daemons.election import put_property
from hasim.pacemaker.settle import settle
from hasim.pacemaker.unsupported import refuse_unsimulated
from hasim.pacemaker.world import Stage, World
from hasim.session.scenarios.bare_servers import machines, world_of
from hasim.session.scenarios.config_files import SERVER_STATUS, TUTORIAL, corosync_conf
from hasim.session.scenarios.options import Plan, scenario
from hasim.session.scenarios.sbd import Protection, protected
from hasim.tools.crmsh.draft_cib import Draft
from hasim.tools.crmsh.load import load

assert every_agent

ENABLED = ("corosync", "pacemaker")
REMOTE_PACKAGES = (REPOSITORY_PACKAGE, "pacemaker-remote", "crmsh", PCS)
KEY = "the cluster and its Pacemaker Remote nodes have this key in common\n"
OWN_PROPERTIES = ("have-watchdog", "dc-version", "cluster-infrastructure")
BEFORE = 600_000
"""Ms between the start of the daemons and the start of the session."""


def _prepared(machine: Machine, plan: Plan) -> Machine:
    """Install and enable the cluster software, and configure Corosync and Apache."""
    remote = machine.name in plan.remotes
    machine = install(machine, REMOTE_PACKAGES, plan.start) if remote else install(machine, now=plan.start)
    machine = machine.with_file("/etc/pacemaker/authkey", KEY, now=plan.start, mode=0o640)
    if not remote:
        conf = corosync_conf(plan.dialect, plan.members, plan.cluster_name, plan.second)
        machine = machine.with_file("/etc/corosync/corosync.conf", conf, now=plan.start)
    machine = machine.with_file("/etc/httpd/conf.d/server-status.conf", SERVER_STATUS, now=plan.start)
    machine = machine.appended("/etc/httpd/conf/httpd.conf", "PidFile /var/run/httpd/httpd.pid\n", now=plan.start)
    page = f"<html><body>{machine.name}</body></html>\n"
    machine = machine.with_file("/var/www/html/index.html", page, now=plan.start)
    files = machine.files
    for unit in ("pacemaker_remote",) if remote else ENABLED:
        link = f"/etc/systemd/system/multi-user.target.wants/{unit}.service"
        if files.find(link, follow=False) is None:
            files = files.link(link, f"/usr/lib/systemd/system/{unit}.service")
    return reloaded(replace(machine, files=files))


@scenario("two-servers")
def two_servers(plan: Plan) -> World:
    """A running cluster of which the first node is DC, with no configuration but the head's."""
    return configured(running_servers(plan), plan, "")


@scenario("tutorial")
def tutorial(plan: Plan) -> World:
    """A running cluster with the tutorial's configuration."""
    return configured(running_servers(plan), plan, TUTORIAL)


Bare = tuple[Dialect, int, str, tuple[tuple[str, str], ...], tuple[str, ...], int, str, str, Protection | None]


def running_servers(plan: Plan, dc: str = "", protection: Protection | None = None) -> World:
    """Servers with running daemons, those of SBD included if there is a `protection`.

    Those of `dc` (default: the first node) are started first, so that it becomes DC.

    The result is cached: worlds are immutable, so sessions can share it.
    """
    addresses = tuple(plan.addresses.items())
    network = addresses, plan.remotes, plan.links
    return _running_servers((plan.dialect, plan.start, plan.timezone, *network, plan.cluster_name, dc, protection))


def _protected(machine: Machine, plan: Plan, protection: Protection) -> Machine:
    """The machine with SBD, and with a quorum that it can rely on."""
    machine = protected(machine, protection, plan.start)
    if protection.breaks_ties(len(plan.members)):
        text = machine.files.read("/etc/corosync/corosync.conf").replace("        two_node: 1\n", "")
        text = text.replace("expected_votes:", "auto_tie_breaker: 1\n        expected_votes:")
        machine = machine.with_file("/etc/corosync/corosync.conf", text, now=plan.start)
    return reloaded(machine)


@lru_cache(maxsize=8)
def _running_servers(key: Bare) -> World:
    dialect, start_time, timezone, addresses, remotes, links, name, dc, protection = key
    plan = Plan(
        "two-servers", dialect, start_time, timezone, dict(addresses), cluster_name=name, remotes=remotes, links=links
    )
    built = {name: _prepared(machine, plan) for name, machine in machines(plan).items()}
    world = world_of(plan, built, -BEFORE)
    if protection is not None:
        with_sbd = {name: _protected(built[name], plan, protection) for name in plan.members}
        world = replace(world, machines={**built, **with_sbd}, disks={**world.disks, **protection.shared()})
    stage = Stage(world)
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


def configured(world: World, plan: Plan, default: str) -> World:
    """Commit the configuration from the head, else the scenario's `default`, and let the cluster settle."""
    stage = Stage(world)
    if plan.cib is not None:
        store(stage, adopted(stage, plan.cib))
    text = plan.configure or ("" if plan.cib is not None else default)
    if text:
        store(stage, _edited(stage, text))
    settle(stage)
    stage.run_until(0)
    transitions = tuple(record for record in stage.records if record.kind in ("transition", "transition-end"))
    stage.records.clear()
    return stage.freeze(setup_transitions=transitions)


def first_up(stage: Stage) -> str:
    """The first node with a running CIB manager, else the first node."""
    return next((name for name in stage.nodes if stage.stacks[name].cib is not None), stage.nodes[0])


def store(stage: Stage, cib: Cib) -> None:
    """Store a configuration in the cluster. Raises ValueError, CibError or Unsupported if that is not possible."""
    first = first_up(stage)
    if stage.stacks[first].cib is None or not dc_of(stage, first):
        raise ValueError("the cluster of this scenario did not come up")
    for one in wrong_ids(cib.configuration):
        raise CibError(f"<{one.tag}> has the id {one.id!r}: an id has letters, digits, '.', '-' and '_' only")
    refuse_unsimulated(cib, stage.machines[first], stage.stand_ins)
    update_configuration(stage, first, cib, "cibadmin", "root")


def adopted(stage: Stage, given: Cib) -> Cib:
    """The present CIB with the configuration of a given one, whose status is ignored.

    The nodes keep the ids that they have in the present CIB.
    """
    present = cib_of(stage, first_up(stage))
    ids = {one.get("uname"): one.id for one in present.nodes.all("node")}
    known = {one.get("uname") for one in given.nodes.all("node")}
    nodes = [one.with_attributes({"id": ids.get(one.get("uname"), one.id)}) for one in given.nodes.children]
    nodes += [one for one in present.nodes.all("node") if one.get("uname") not in known]
    taken = present.with_section(given.with_section(given.nodes.with_children(nodes)).configuration)
    return _with_own_properties(taken, present)


def _with_own_properties(taken: Cib, present: Cib) -> Cib:
    """Set those cluster properties that the DC writes to the values of this cluster."""
    config = taken.crm_config
    for block in present.crm_config.all("cluster_property_set"):
        for pair in block.all("nvpair"):
            if pair.get("name") in OWN_PROPERTIES:
                config = put_property(config, pair.get("name") or "", pair.get("value") or "")
    return taken.with_section(config)


def _edited(stage: Stage, text: str) -> Cib:
    draft = Draft(cib_of(stage, stage.nodes[0]))
    if not load(draft, text):
        raise CibError("; ".join(message.text for message in draft.messages) or "the configuration cannot be read")
    return draft.cib
