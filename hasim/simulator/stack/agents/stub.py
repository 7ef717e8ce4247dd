"""The stub agent, which replaces any agent that hasim does not simulate.

It starts, stops, monitors, promotes and migrates a process named after the agent. The requirements of the real
program (files, data, a license) are assumed to be met, except for storage that other resources provide (see
:mod:`~hasim.simulator.stack.agents.storage_prerequisites`). It therefore fails only without that storage or if its
process is killed. Promotion scores come from the imported status if there is one, and are fixed otherwise. The stub of
a monitoring agent publishes its node attribute (see :mod:`~hasim.simulator.stack.agents.node_attributes`).
"""

from collections.abc import Mapping
from dataclasses import replace

from hasim.core.cib import Element
from hasim.core.cib.score import parse_score
from hasim.core.cib.value_parsing import is_true
from hasim.core.scheduler.unpack.bundle_config import read_bundle
from hasim.core.scheduler.unpack.upgrade import upgrade_resource
from hasim.data import load_table, split_toml
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.reachability import can_reach_peer
from hasim.simulator.linux.process import Process, kill, spawn
from hasim.simulator.linux.services.libvirt import MOVED
from hasim.simulator.stack.agents import (
    ActionOutcome,
    ActionPending,
    ActionResult,
    AgentCall,
    ResourceAgent,
    register_agent,
)
from hasim.simulator.stack.agents.node_attributes import find_published_attribute
from hasim.simulator.stack.agents.ocf import ERROR, NOT_RUNNING, OK, PROMOTED
from hasim.simulator.stack.agents.promotion_score import has_imported_score, set_promotion_score
from hasim.simulator.stack.agents.storage_prerequisites import check_prerequisites, find_dependent_processes
from hasim.simulator.stack.agents.validation import iter_failed_rules, merge_values
from hasim.simulator.stack.daemons import attributes
from hasim.simulator.stack.remote.guest import GUEST_SPEC_KEY, read_container_spec, read_guest_spec
from hasim.simulator.stack.remote.router_node import find_router_node
from hasim.util.caching import cache_by_identity, cache_by_value

CHECK_MS, START_MS, STOP_MS, ROLE_CHANGE_MS = 50, 500, 300, 200
RETRY_INTERVAL_MS = 1000
BUSY_TIMEOUTS_MS = {"LVM-activate": 300, "LVM": 10_000}
"""Time in ms after which each listed agent gives up stopping a busy device. Other agents retry until they time out."""
UNPROMOTED_SCORE, PROMOTED_SCORE = "5", "10"
PID_DIRECTORY = "/run/resource-agents"


def get_pid_file(resource: str) -> str:
    """Return the path of the file with the process ID of a resource."""
    return f"{PID_DIRECTORY}/{resource}.pid"


@cache_by_value(256)
def can_promote(provider: str | None, type_: str) -> bool:
    """Return False if an OCF agent is known to have no promote action."""
    name = f"ocf:{provider}:{type_}"
    actions = load_table("agents", name).get("actions") if name in split_toml("agents") else None
    return not actions or any(action["name"] == "promote" for action in actions)


def _check_drbd_settings(call: AgentCall) -> ActionResult | None:
    """Return the error of DRBD's agent for invalid parameters or meta-attributes, unless the status was recorded."""
    if call.request.type != "drbd" or call.sim.imported_status.is_recorded:
        return None
    values = merge_values("drbd", call.parameters, call.request.meta)
    # Rules with a method need the full DRBD model.
    rule = next((rule for rule in iter_failed_rules("drbd", "start", values) if not rule.method), None)
    return ActionResult(rule.rc, rule.reason, CHECK_MS) if rule else None


@register_agent("stand-in")
class StubAgent(ResourceAgent):
    """A stand-in for any agent. In a promotable clone, the promoted instance has the highest promotion score."""

    def is_running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether a process of the resource, or of one of its instances, is alive."""
        name = parameters.get("#id", "")
        owners = (str(process.data.get("resource", "")) for process in machine.processes.by_pid.values())
        return any(name in (owner, owner.partition(":")[0]) for owner in owners)

    def is_promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Return whether a promoted process of the resource is alive."""
        name, processes = parameters.get("#id", ""), machine.processes.by_pid.values()
        own = (process for process in processes if str(process.data.get("resource", "")).partition(":")[0] == name)
        return any(process.data.get("promoted") for process in own)

    def _find_process(self, call: AgentCall) -> Process | None:
        processes = call.machine.processes.by_pid.values()
        return next((process for process in processes if process.data.get("resource") == call.request.resource), None)

    def _update_score(self, call: AgentCall, promoted: bool | None) -> None:
        """Set this node's promotion score, or delete it if `promoted` is None (the resource is stopped)."""
        request, imported = call.request, call.sim.imported_status
        has_score = imported.is_recorded or can_promote(request.provider, request.type)
        if not has_score or request.primitive_id not in find_promotable(call):
            return
        recorded = imported.promotion.get(request.resource)
        score = None if promoted is None else _read_promotion_score(recorded, call.node, promoted)
        set_promotion_score(call, score)

    def _publish_attribute(self, call: AgentCall, *, running: bool) -> None:
        """Update the node attribute of a monitoring agent. A value from an imported status takes precedence."""
        attribute = find_published_attribute(call.request.type, call.request.resource, call.parameters)
        if attribute is None or (attribute.survives_stop and not running):
            return
        value: str | None = attribute.healthy
        if not running:
            value = attribute.stopped
        elif attribute.disconnected is not None and call.node in call.sim.network.unplugged:
            value = attribute.disconnected
        elif attribute.stopped is None:  # Otherwise, the imported value could be that of the stopped resource.
            value = call.sim.imported_status.attributes.get((call.node, attribute.name), value)
        attributes.update(call.sim, call.node, call.node, attribute.name, value)

    def _build_guest_data(self, call: AgentCall) -> Mapping[str, object]:
        """Return the process data for a guest node's virtual machine or a bundle's container; otherwise empty."""
        guest = read_guest_spec(call.request.meta) or read_container_spec(call.parameters)
        return {GUEST_SPEC_KEY: guest, MOVED: call.request.operation == "migrate_from"} if guest is not None else {}

    def monitor(self, call: AgentCall) -> ActionOutcome:
        """Return PROMOTED or OK if the process is alive, else NOT_RUNNING."""
        process = self._find_process(call)
        if process is None:
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        promoted = bool(process.data.get("promoted"))
        if not has_imported_score(call):
            self._update_score(call, promoted)
        self._publish_attribute(call, running=True)
        return ActionResult(PROMOTED if promoted else OK, after=CHECK_MS)

    def start(self, call: AgentCall) -> ActionOutcome:
        """Start the process unpromoted unless it is running. Fails if required storage is unavailable."""
        if self._find_process(call) is None:
            if failure := _check_drbd_settings(call) or check_prerequisites(call):
                return failure
            request = call.request
            command = f"{request.type} {request.resource}"
            data = {"resource": request.resource, **self._build_guest_data(call)}
            pid = spawn(call.sim, call.node, request.type, command, data=data)
            call.set_machine(call.machine.with_file(get_pid_file(request.resource), f"{pid}\n", now=call.sim.now))
        self._update_score(call, promoted=False)
        self._publish_attribute(call, running=True)
        return ActionResult(OK, after=START_MS)

    def stop(self, call: AgentCall) -> ActionOutcome:
        """Stop the process. Succeeds if it is already stopped."""
        process = self._find_process(call)
        if process is not None and (busy := self._check_in_use(call)):
            return busy
        if process is not None:
            kill(call.sim, call.node, process.pid)
        call.set_machine(call.machine.without_file(get_pid_file(call.request.resource)))
        self._update_score(call, promoted=None)  # Delete the score.
        if process is not None:
            self._publish_attribute(call, running=False)
        return ActionResult(ERROR if self._find_process(call) else OK, after=STOP_MS)

    def _check_in_use(self, call: AgentCall) -> ActionOutcome | None:
        """Return the outcome of stopping storage that is still in use, or None if the storage is not in use.

        Filesystem kills the processes that use it and retries, DRBD only retries, and LVM eventually gives up.
        """
        dependents = find_dependent_processes(call)
        if not dependents:
            return None
        if call.request.type == "Filesystem":
            for process in dependents:
                kill(call.sim, call.node, process.pid)
        limit_ms = BUSY_TIMEOUTS_MS.get(call.request.type)
        if limit_ms is not None and call.elapsed >= limit_ms:
            return ActionResult(ERROR, f"{call.request.resource} is in use", after=CHECK_MS)
        return ActionPending("in use", min(RETRY_INTERVAL_MS, limit_ms or RETRY_INTERVAL_MS))

    def _change_role(self, call: AgentCall, promoted: bool) -> ActionOutcome:
        process = self._find_process(call)
        if process is None:
            return ActionResult(NOT_RUNNING, after=CHECK_MS)
        changed = replace(process, data={**process.data, "promoted": promoted})
        call.set_machine(replace(call.machine, processes=call.machine.processes.add(changed)))
        self._update_score(call, promoted)
        return ActionResult(OK, after=ROLE_CHANGE_MS)

    def promote(self, call: AgentCall) -> ActionOutcome:
        """Promote the process, or return NOT_RUNNING if it is stopped. DRBD waits until another Primary is demoted."""
        if self._is_promotion_blocked(call):
            return ActionPending("held", RETRY_INTERVAL_MS)
        return self._change_role(call, promoted=True)

    def _is_promotion_blocked(self, call: AgentCall) -> bool:
        """Return whether DRBD refuses promotion because a connected peer is Primary and the clone allows only one."""
        name = call.request.primitive_id
        if call.request.type != "drbd" or find_promotable(call).get(name, 1) > 1:
            return False
        others = (peer for peer in call.sim.machines if peer != call.node and can_reach_peer(call.sim, call.node, peer))
        return any(self.is_promoted(call.sim.machines[peer], {"#id": name}) for peer in others)

    def demote(self, call: AgentCall) -> ActionOutcome:
        """Demote the process, or return NOT_RUNNING if it is stopped."""
        return self._check_in_use(call) or self._change_role(call, promoted=False)

    def notify(self, call: AgentCall) -> ActionOutcome:
        """Ignore notifications."""
        return ActionResult(OK, after=CHECK_MS)

    def migrate_to(self, call: AgentCall) -> ActionOutcome:
        """Stop the resource on the source node. Its guest keeps running until the target node has taken over."""
        return ActionResult(OK, after=STOP_MS) if self._build_guest_data(call) else self.stop(call)

    def migrate_from(self, call: AgentCall) -> ActionOutcome:
        """Start the resource on the target node."""
        return self.start(call)

    def reload(self, call: AgentCall) -> ActionOutcome:
        """Accept new values of parameters that need no restart."""
        return ActionResult(OK, after=CHECK_MS)

    reload_agent = reload
    validate_all = reload


@register_agent("ocf:heartbeat:docker", "ocf:heartbeat:podman", "ocf:heartbeat:rkt")
class ContainerAgent(StubAgent):
    """A bundle's container, which has its host's files and runs Pacemaker Remote."""

    checks = "container"
    fits_any_server = False


def _read_promotion_score(recorded: Mapping[str, str] | None, node: str, promoted: bool) -> str | None:
    """Return the promotion score of an instance, or None if it has none.

    If the imported status has promotion scores, the promoted instance gets the highest one. Every other instance gets
    the score recorded for its node, so an instance that could not be promoted still cannot be. If that score is the
    highest, as on the formerly promoted node, the instance gets the lowest non-negative score instead.
    """
    if not recorded:
        return PROMOTED_SCORE if promoted else UNPROMOTED_SCORE
    highest = max(recorded.values(), key=_parse_score)
    own = recorded.get(node, highest)
    if not promoted and _parse_score(own) == _parse_score(highest):
        own = min((text for text in recorded.values() if _parse_score(text) >= 0), key=_parse_score, default=own)
    return (highest if promoted else own) or None


def _parse_score(score: str) -> int:
    """Convert a score to an integer. A missing score counts as -1 because the instance cannot be promoted."""
    return parse_score(score, -1)


def find_promotable(call: AgentCall) -> Mapping[str, int]:
    """Map each promotable primitive in the node's CIB to the number of instances that may be promoted."""
    cib = call.sim.stacks[find_router_node(call.sim, call.node) or call.node].cib
    return read_promoted_max(cib.resources) if cib is not None else {}


@cache_by_identity(16)
def read_promoted_max(resources: Element) -> Mapping[str, int]:
    """Map each primitive in a promotable clone or bundle to the number of instances that may be promoted."""
    limits = {}
    for clone in filter(None, map(upgrade_resource, resources.walk())):
        meta = {
            pair.get("name"): pair.get("value") for block in clone.all("meta_attributes") for pair in block.children
        }
        if clone.tag == "clone" and is_true(meta.get("promotable")):
            promoted_max = parse_score(meta.get("promoted-max") or meta.get("master-max"), 1)
            limits.update({inner.id: promoted_max for inner in clone.walk() if inner.tag == "primitive"})
    for bundle in filter(None, map(read_bundle, resources.all("bundle"))):
        if bundle.promoted_max and bundle.primitive is not None:
            limits[bundle.primitive.id] = bundle.promoted_max
    return limits
