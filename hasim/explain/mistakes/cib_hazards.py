"""Unsafe cluster properties, resource options, and fence devices."""

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import product
from typing import Final

from hasim.core.cib import INFINITY
from hasim.core.cib.duration import parse_duration, read_duration
from hasim.core.cib.score import parse_score
from hasim.core.cib.value_parsing import parse_boolean
from hasim.core.properties import find_effective_name, get_flag
from hasim.core.resource import Primitive
from hasim.core.roles import MultipleActive, OnFail, Requires
from hasim.core.scheduler.configured_operations import get_on_fail, read_op_options
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.data import load_toml
from hasim.explain.mistakes.checks import Mistake
from hasim.explain.runtime_facts import unpack_now
from hasim.simulator.stack.fencing.devices import read_devices
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.world import World

TEST_FENCE_AGENTS: Final = ("fence_dummy", "null", "ssh", "external/ssh", "suicide", "meatware")
"""The agents that cannot power off a node that has stopped responding."""
USUAL_ON_FAIL: Final = {"demote": "fence"}
"""What the guides for replicated databases set."""
ON_FAIL_KINDS: Final = {
    OnFail.IGNORE: "ignored_failure",
    **dict.fromkeys((OnFail.BLOCK, OnFail.STOP), "no_recovery"),
    **dict.fromkeys((OnFail.STANDBY, OnFail.FENCE), "escalation"),
}
STOP_ON_FAIL_KINDS: Final = {OnFail.IGNORE: "ignored_stop", OnFail.BLOCK: "no_recovery"}
MAX_INTERVAL_SECONDS: Final = 300
MAX_START_DELAY_SECONDS: Final = 60
MIN_TIMEOUT_SECONDS: Final = 5
MAX_TIMEOUT_SECONDS: Final = 1200
MAX_MONITOR_TIMEOUT_SECONDS: Final = 600
"""The longest timeout that is common in op_defaults."""
MAX_FENCE_DELAY_SECONDS: Final = 90
LONG_FENCE_DELAY_SECONDS: Final = 50
"""With the time to detect the failure, such a delay takes about a minute."""
MIN_FAILURE_TIMEOUT_SECONDS: Final = 60


def build_hazard(kind: str, name: str = "", node: str = "", other: str = "") -> Mistake:
    """Return a hazard whose message is ``hazard.<kind>``. It may be intended, so it is not a certain error."""
    key = f"hazard:{kind} {name} {node} {other}"
    fields = {"name": name, "nodes": node, "other": other}
    return Mistake(key, name or kind, frozenset(), f"hazard.{kind}", fields, is_certain=False)


def list_configured(cluster: WorkingSet) -> list[Primitive]:
    """List the configured primitives by name, with one instance for each cloned primitive."""
    leaves = {leaf.configured_id: leaf for leaf in cluster.leaves() if not leaf.removed}
    return [leaves[name] for name in sorted(leaves)]


def list_monitors(leaf: Primitive) -> list[int]:
    """List the intervals in ms of a primitive's enabled monitors."""
    intervals = (interval for task, interval in leaf.operation_by_key if task == "monitor" and interval)
    return [ms for ms in intervals if parse_boolean(read_op_options(leaf, "monitor", ms).get("enabled")) is not False]


def read_fence_delays(cluster: WorkingSet) -> dict[str, tuple[int, int]]:
    """Return the shortest and the longest delay in ms before each member that has a device is fenced.

    Of the devices that can fence a member, the one with the highest priority counts.
    """
    devices = sorted(read_devices(cluster.cib, cluster.now), key=lambda each: -each.priority)
    delays = {}
    for device, node in product(devices, _list_members(cluster)):
        targets = device.hosts or device.aliases  # pcmk_host_list, or else pcmk_host_map.
        can_fence = not targets or node in targets
        if can_fence and node not in delays:
            # The agent's own delay adds to Pacemaker's pcmk_delay_base and pcmk_delay_max.
            agent_delay = parse_duration(device.parameters.get("delay"))
            shortest, longest = device.get_delay_range(node)
            delays[node] = shortest + agent_delay, longest + agent_delay
    return delays


def find_long_fence_delay(world: World, node: str) -> int:
    """Return the longest delay in seconds before a node is fenced, or 0 if it is too short to be worth reporting."""
    cib = get_current_cib(world)
    if cib is None:
        return 0
    delays = read_fence_delays(unpack_now(cib, world))
    _, longest_ms = delays.get(node, (0, 0))
    seconds = longest_ms // 1000
    return seconds if seconds >= LONG_FENCE_DELAY_SECONDS else 0


def _list_members(cluster: WorkingSet) -> list[str]:
    return [node.name for node in cluster.nodes if not node.is_remote]


def find_cib_hazards(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield the hazards that the CIB alone reveals."""
    # Implied resources, such as the connection to a guest node, are created by Pacemaker rather than by the user.
    leaves = [leaf for leaf in list_configured(cluster) if not leaf.implied]
    yield from _check_properties(cluster, [leaf for leaf in leaves if not leaf.is_fence_device])
    yield from _check_property_limits(cluster)
    for node, (_, longest) in read_fence_delays(cluster).items():
        if longest > MAX_FENCE_DELAY_SECONDS * 1000:
            yield build_hazard("slow_fencing", node=node)

    # A setting from rsc_defaults is marked, so that it can be reported once for all resources that inherit it.
    defaults = {f"{pair.get('name')}={pair.get('value')}" for pair in cluster.cib.rsc_defaults.walk()}
    for leaf in leaves:
        found = [*_check_on_fail(leaf), *_check_agent(leaf)]
        if not leaf.is_fence_device:  # Fencing does not depend on the state of its resource.
            found += [*_check_times(leaf), *_check_meta(leaf)]
        for kind, setting in found:
            hazard = build_hazard(kind, leaf.configured_id, other=setting)
            yield replace(hazard, is_default=setting in defaults)


def _check_properties(cluster: WorkingSet, services: list[Primitive]) -> Iterator[Mistake]:
    """Yield the cluster properties that turn off a protection."""
    options = cluster.options
    # Two nodes without fencing both keep their quorum anyway.
    needs_quorum = options.fencing_enabled or len(_list_members(cluster)) > 2
    # A migration-threshold of 0 or INFINITY sets no limit on the attempts on one node.
    retries_forever = any(leaf.migration_threshold % INFINITY == 0 for leaf in services)
    unsafe = {
        "no-quorum-policy": options.no_quorum_policy == "ignore" and needs_quorum,
        "startup-fencing": options.fencing_enabled and not options.startup_fencing,
        "enable-startup-probes": not options.enable_startup_probes,
        "start-failure-is-fatal": not options.start_failure_is_fatal and retries_forever,
        "shutdown-lock": options.shutdown_lock,
        "stop-orphan-actions": not get_flag(options.values, "stop-orphan-actions"),
        "stop-orphan-resources": not options.stop_removed_resources,
    }
    yield from (build_hazard(name) for name, is_unsafe in unsafe.items() if is_unsafe)


def _check_property_limits(cluster: WorkingSet) -> Iterator[Mistake]:
    """Yield the cluster properties whose values are unreasonably low or high."""
    options = cluster.options
    for option, (lowest, highest) in load_toml("hazards")["limits"].items():
        name = find_effective_name(options.values, option)
        text = options.values.get(name)
        if not text:
            continue
        # The limits are in seconds for a duration, and plain numbers otherwise.
        milliseconds = read_duration(text)
        value = parse_score(text) if milliseconds is None else milliseconds / 1000
        if not lowest <= value <= highest:
            yield build_hazard("low" if value < lowest else "high", f"{name}={text}")


def _list_operations(leaf: Primitive) -> list[tuple[str, int]]:
    """List the name and the interval in ms of each operation that the cluster runs for a primitive."""
    tasks = ("start", "stop", "promote", "demote") if leaf.top.promotable else ("start", "stop")
    return [(task, 0) for task in tasks] + [("monitor", interval) for interval in list_monitors(leaf)]


def _check_on_fail(leaf: Primitive) -> Iterator[tuple[str, str]]:
    """Yield the kind and the text of each ``on-fail`` that prevents or escalates recovery.

    An example is ("no_recovery", "op monitor on-fail=block"). The kind "option" selects the generic message.
    """
    for task, interval in _list_operations(leaf):
        text = read_op_options(leaf, task, interval).get("on-fail")
        is_device_stop = task == "stop" and leaf.is_fence_device
        if text is None or text == USUAL_ON_FAIL.get(task) or is_device_stop:
            continue
        # The reaction is what the scheduler makes of the text, which may differ from it.
        reaction = get_on_fail(leaf, task, interval)
        if _is_usual_reaction(leaf, task, reaction):
            continue
        if text == "fence" and reaction is not OnFail.FENCE:  # Without fencing, another reaction replaces it.
            kind = "option"
        elif task != "stop":
            kind = ON_FAIL_KINDS.get(reaction, "option")
        elif leaf.in_clone and reaction is OnFail.IGNORE:  # A clone may run on several nodes anyway.
            kind = ON_FAIL_KINDS[reaction]
        else:
            kind = STOP_ON_FAIL_KINDS.get(reaction, "option")
        yield kind, f"op {task} on-fail={text}"


def _is_usual_reaction(leaf: Primitive, task: str, reaction: OnFail) -> bool:
    if task != "stop":
        return reaction in (OnFail.RESTART, OnFail.DEMOTE)
    default = OnFail.FENCE if leaf.cluster.options.fencing_enabled else OnFail.BLOCK
    return reaction is default


def _check_times(leaf: Primitive) -> Iterator[tuple[str, str]]:
    """Yield the kind and the text of each interval, start delay, and timeout that is too long or too short."""
    interval_s = min(list_monitors(leaf), default=0) // 1000
    if interval_s > MAX_INTERVAL_SECONDS:
        yield "delay", f"op monitor interval={interval_s}s"
    for task, interval in _list_operations(leaf):
        options = read_op_options(leaf, task, interval)
        if parse_duration(options.get("start-delay")) > MAX_START_DELAY_SECONDS * 1000:
            yield "delay", f"op {task} start-delay={options['start-delay']}"
        timeout_s = parse_duration(options.get("timeout")) / 1000
        limit_s = MAX_MONITOR_TIMEOUT_SECONDS if task == "monitor" else MAX_TIMEOUT_SECONDS
        if timeout_s > limit_s:
            yield "delay", f"op {task} timeout={options['timeout']}"
        elif timeout_s and timeout_s < MIN_TIMEOUT_SECONDS:
            yield "short_timeout", f"op {task} timeout={options['timeout']}"


def _check_meta(leaf: Primitive) -> Iterator[tuple[str, str]]:
    """Yield the kind and the text of each unsafe meta attribute."""
    is_connection = leaf.type == "remote"  # Its failures expire so that the cluster tries to reconnect.
    unsafe = {
        "requires": leaf.cluster.options.fencing_enabled and not leaf.needs_fencing,
        "multiple-active": leaf.multiple_active in (MultipleActive.BLOCK, MultipleActive.STOP_ONLY),
        "promoted-max": parse_score(leaf.meta.get("promoted-max", "1")) > 1,
        "failure-timeout": 0 < leaf.failure_timeout < MIN_FAILURE_TIMEOUT_SECONDS and not is_connection,
        "resource-stickiness": leaf.stickiness < 0,
    }
    for name, is_unsafe in unsafe.items():
        if is_unsafe and name in leaf.meta:
            yield name, f"{name}={leaf.meta[name]}"
    if leaf.requires is Requires.NOTHING and leaf.cluster.options.no_quorum_policy != "ignore":
        yield "no_quorum", "requires=nothing"


def _check_agent(leaf: Primitive) -> Iterator[tuple[str, str]]:
    """Yield the kind and the text of a fence agent for tests, a read-only mount, or an export to every client."""
    parameters = get_parameters(leaf)
    if leaf.is_fence_device and leaf.type in TEST_FENCE_AGENTS:
        yield "test_device", leaf.type
    if leaf.type == "Filesystem" and "ro" in parameters.get("options", "").split(","):
        yield "read_only", ""
    # The pattern matches a client of "*" or a network such as 0.0.0.0/0.
    if leaf.type == "exportfs" and re.search(r"(^|\s)(\*|\S+/0)(\s|$)", parameters.get("clientspec", "")):
        yield "exported", ""
