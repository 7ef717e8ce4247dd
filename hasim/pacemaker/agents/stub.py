"""The stand-in: replaces an agent that hasim does not model, and behaves like it as far as the cluster can see.

It starts, stops, monitors, promotes and migrates a process with the agent's name. It assumes that everything the real
program needs on its servers (files, data, a license) is there, except what other resources of the cluster have to bring
there first (:mod:`~hasim.pacemaker.agents.prerequisites`). So it fails only without these, or if its process is killed. A
node's promotion score comes from the recorded status if there is one, else it has a fixed value.
"""

from __future__ import annotations

from collections.abc import Mapping

from hasim.cib import Element
from hasim.cib.cache import by_identity
from hasim.cib.score import parse_score
from hasim.cib.values import is_true
from hasim.linux.fast_replace import replace
from hasim.linux.libvirt import MOVED
from hasim.linux.machine import Machine
from hasim.linux.process import Process, kill, spawn
from hasim.pacemaker.agents.base import ERROR, NOT_RUNNING, OK, PROMOTED, Again, Agent, Call, Done, Outcome, agent
from hasim.pacemaker.agents.prerequisites import lacking, users
from hasim.pacemaker.daemons import attributes
from hasim.pacemaker.remote.guest import INSIDE, container_in, guest_in
from hasim.pacemaker.scheduler.unpack.upgrade import newest_resource

QUICK, START, STOP, TURN = 50, 500, 300, 200
AGAIN = 1000
PATIENCE = {"LVM-activate": 300, "LVM": 10_000}
"""Ms after which an agent no longer tries to stop what is in use; others try until their timeout."""
UNPROMOTED_SCORE, PROMOTED_SCORE = "5", "10"
FOLDER = "/run/resource-agents"


def pid_file(resource: str) -> str:
    """The path of the file with the process ID of a resource."""
    return f"{FOLDER}/{resource}.pid"


@agent("stand-in")
class StandIn(Agent):
    """Acts under any agent's name; of a promotable clone, the promoted instance has the higher promotion score."""

    def running(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """Whether a process of the resource, or of one of its instances, is alive."""
        name = parameters.get("#id", "")
        owners = (str(process.data.get("resource", "")) for process in machine.processes.by_pid.values())
        return any(name in (owner, owner.partition(":")[0]) for owner in owners)

    def promoted(self, machine: Machine, parameters: Mapping[str, str]) -> bool:
        """While a process of the resource that was promoted lives."""
        name, processes = parameters.get("#id", ""), machine.processes.by_pid.values()
        mine = (one for one in processes if str(one.data.get("resource", "")).partition(":")[0] == name)
        return any(one.data.get("promoted") for one in mine)

    def _process(self, call: Call) -> Process | None:
        found = call.machine.processes.named(call.request.type)
        return next((one for one in found if one.data.get("resource") == call.request.resource), None)

    def _score(self, call: Call, promoted: bool | None) -> None:
        """Set this node's promotion score; with None for `promoted`, delete it because the resource is stopped."""
        resource = call.request.resource
        if resource.partition(":")[0] in _promotable(call):
            score = (
                None if promoted is None else _fitness(call.stage.brought.promotion.get(resource), call.node, promoted)
            )
            attributes.update(call.stage, call.node, call.node, f"master-{resource}", score)

    def _inside(self, call: Call) -> Mapping[str, object]:
        """The machine that the process runs: a virtual machine that is a guest node, or a bundle's container."""
        found = guest_in(call.request.meta) or container_in(call.parameters)
        return {INSIDE: found, MOVED: call.request.operation == "migrate_from"} if found is not None else {}

    def monitor(self, call: Call) -> Outcome:
        """Return PROMOTED or OK if the process is alive, else NOT_RUNNING."""
        process = self._process(call)
        if process is None:
            return Done(NOT_RUNNING, after=QUICK)
        promoted = bool(process.data.get("promoted"))
        self._score(call, promoted)
        return Done(PROMOTED if promoted else OK, after=QUICK)

    def start(self, call: Call) -> Outcome:
        """Start the process, unpromoted, unless it is running; fails without the storage that it needs."""
        if self._process(call) is None:
            if missing := lacking(call):
                return missing
            request = call.request
            command = f"{request.type} {request.resource}"
            data = {"resource": request.resource, **self._inside(call)}
            pid = spawn(call.stage, call.node, request.type, command, data=data)
            call.put(call.machine.with_file(pid_file(request.resource), f"{pid}\n", now=call.stage.now))
        self._score(call, promoted=False)
        return Done(OK, after=START)

    def stop(self, call: Call) -> Outcome:
        """Stop the process; OK also if it is not running."""
        process = self._process(call)
        if process is not None and (waits := self._in_use(call)):
            return waits
        if process is not None:
            kill(call.stage, call.node, process.pid)
        call.put(call.machine.without_file(pid_file(call.request.resource)))
        self._score(call, None)
        return Done(ERROR if self._process(call) else OK, after=STOP)

    def _in_use(self, call: Call) -> Outcome | None:
        """What storage does while something on the machine needs it; None if nothing does.

        Filesystem ends the processes and tries again, as DRBD does without ending any; LVM gives up at some time.
        """
        needed_by = users(call)
        if not needed_by:
            return None
        if call.request.type == "Filesystem":
            for process in needed_by:
                kill(call.stage, call.node, process.pid)
        patience = PATIENCE.get(call.request.type)
        if patience is not None and call.elapsed >= patience:
            return Done(ERROR, f"{call.request.resource} is in use", after=QUICK)
        return Again("in use", min(AGAIN, patience or AGAIN))

    def _turn(self, call: Call, promoted: bool) -> Outcome:
        process = self._process(call)
        if process is None:
            return Done(NOT_RUNNING, after=QUICK)
        turned = replace(process, data={**process.data, "promoted": promoted})
        call.put(replace(call.machine, processes=call.machine.processes.add(turned)))
        self._score(call, promoted)
        return Done(OK, after=TURN)

    def promote(self, call: Call) -> Outcome:
        """Promote the running process; NOT_RUNNING if there is none. DRBD waits for another Primary to step down."""
        return Again("held", AGAIN) if self._held(call) else self._turn(call, promoted=True)

    def _held(self, call: Call) -> bool:
        """Whether DRBD refuses a second Primary: it is connected to one, and the clone is to have no more."""
        name = call.request.resource.partition(":")[0]
        if call.request.type != "drbd" or _promotable(call).get(name, 1) > 1:
            return False
        others = (one for one in call.stage.machines if one != call.node and call.stage.network.joined(call.node, one))
        return any(self.promoted(call.stage.machines[one], {"#id": name}) for one in others)

    def demote(self, call: Call) -> Outcome:
        """Demote the running process; NOT_RUNNING if there is none."""
        return self._in_use(call) or self._turn(call, promoted=False)

    def notify(self, call: Call) -> Outcome:
        """Ignore notifications."""
        return Done(OK, after=QUICK)

    def migrate_to(self, call: Call) -> Outcome:
        """Stop the resource on the source node; a machine in it goes on running until the target has taken it over."""
        return Done(OK, after=STOP) if self._inside(call) else self.stop(call)

    def migrate_from(self, call: Call) -> Outcome:
        """Start the resource on the target node."""
        return self.start(call)

    def reload(self, call: Call) -> Outcome:
        """Accept new values of parameters that need no restart."""
        return Done(OK, after=QUICK)

    reload_agent = reload
    validate_all = reload


@agent("ocf:heartbeat:docker", "ocf:heartbeat:podman", "ocf:heartbeat:rkt")
class Container(StandIn):
    """A container of a bundle: a small machine with the files of its host and Pacemaker Remote."""

    fits_any_server = False
    parameters = ("image", "run_opts", "run_cmd", "mount_points", "monitor_cmd", "allow_pull", "force_kill", "reuse")
    required = ("image",)


def _fitness(recorded: Mapping[str, str] | None, node: str, promoted: bool) -> str | None:
    """The promotion score of an instance, None if it has none.

    If the recorded status has promotion scores, the promoted instance gets the highest of them, and any other instance
    the one recorded for its node: an instance that could not be promoted still cannot. Only if that is the highest
    score, as on the node that was promoted, it gets the lowest score that is not negative instead.
    """
    if not recorded:
        return PROMOTED_SCORE if promoted else UNPROMOTED_SCORE
    highest = max(recorded.values(), key=_number)
    own = recorded.get(node, highest)
    if not promoted and _number(own) == _number(highest):
        own = min((text for text in recorded.values() if _number(text) >= 0), key=_number, default=own)
    return (highest if promoted else own) or None


def _number(score: str) -> int:
    """A score as a number; an instance without a score counts as -1, as it cannot be promoted."""
    return parse_score(score, -1)


def _promotable(call: Call) -> Mapping[str, int]:
    """All primitives in promotable clones, from the node's copy of the CIB, with how many may be promoted at once."""
    cib = call.stage.stacks[call.node].cib
    return _promotable_in(cib.resources) if cib is not None else {}


@by_identity(16)
def _promotable_in(resources: Element) -> Mapping[str, int]:
    found = {}
    for clone in filter(None, map(newest_resource, resources.walk())):
        meta = {
            pair.get("name"): pair.get("value") for block in clone.all("meta_attributes") for pair in block.children
        }
        if clone.tag == "clone" and is_true(meta.get("promotable")):
            most = parse_score(meta.get("promoted-max") or meta.get("master-max"), 1)
            found.update({inner.id: most for inner in clone.walk() if inner.tag == "primitive"})
    return found
