"""The crm_verify checks for settings that contradict a resource's kind.

The messages are those of each release, but 3.0 has the function names of 2.1.5.
The real program repeats a message whenever it reads the setting again. Here, each appears once for each instance.
"""

from collections import deque
from collections.abc import Iterator

from hasim.core.cib import Cib, Dialect, Element
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.value_parsing import is_true, parse_integer
from hasim.core.resource import Clone, Primitive, Resource
from hasim.core.roles import Role
from hasim.core.scheduler import Decision
from hasim.core.scheduler.actions.recurring import NEVER_RECURRING
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.unpack.resources import UNIQUE_CLONE_CLASSES
from hasim.core.scheduler.working_set import WorkingSet
from hasim.simulator.tools.pacemaker.verify_meta_attributes import Issue, get_defaults, get_pairs
from hasim.util.caching import make_recent_results

_ONE_PER_NODE = "for {id} because anonymous clones support only one instance per node"
_IGNORED_NODE_MAX = {
    Dialect.V1_1: "Anonymous clones ({id}) may only support one copy per node",
    Dialect.V2_1: "Ignoring promoted-max " + _ONE_PER_NODE,  # This release names the wrong option.
    Dialect.V3_0: "Ignoring clone-node-max of {count} " + _ONE_PER_NODE,
}
_TO_STOP = "to 'stop' because 'fence' is not valid when fencing is disabled"
_CANNOT_FENCE = {
    Dialect.V1_1: "Specifying on_fail=fence and stonith-enabled=false makes no sense",
    Dialect.V2_1: "Resetting 'on-fail' for operation '{id}_{task}_{interval}' " + _TO_STOP,
    Dialect.V3_0: "Resetting 'on-fail' for {task} of {id} " + _TO_STOP,
}
_LAST_CHECK: deque[tuple[Element, Dialect, tuple[Issue, ...]]] = make_recent_results(1)
"""A method of a session checks its change before the command does."""


def check_resources(cib: Cib, dialect: Dialect) -> tuple[Issue, ...]:
    """Check the resources of a schema-valid configuration."""
    cib = cib.with_section(Element("status"))
    for root, checked_dialect, issues in tuple(_LAST_CHECK):
        if checked_dialect is dialect and root == cib.root:
            return issues
    issues = tuple(_iter_resource_issues(cib, dialect))
    _LAST_CHECK.append((cib.root, dialect, issues))
    return issues


def _iter_resource_issues(cib: Cib, dialect: Dialect) -> Iterator[Issue]:
    cluster = unpack_cluster(cib, now=0)
    for element in cib.resources.all("clone", "master"):
        yield from _check_clone(cluster, element, dialect)
    for top in cluster.resources:
        for resource in top.walk():
            if not resource.implied:
                yield from _check_meta(resource, dialect)


def _check_clone(cluster: WorkingSet, element: Element, dialect: Dialect) -> Iterator[Issue]:
    meta = get_defaults(cluster.cib) | get_pairs(element)
    per_node = parse_integer(meta.get("clone-node-max")) or 1
    is_unique = per_node > 1 and dialect.infers_unique_clones
    if "globally-unique" in meta:
        is_unique = is_true(meta["globally-unique"])
    if per_node > 1 and not is_unique:
        yield "clone_unpack", "error", _IGNORED_NODE_MAX[dialect].format(id=element.id, count=per_node)
    if dialect.uses_legacy_messages:  # Pacemaker 1.1 does not check the class of an agent.
        return
    clone = cluster.by_id.get(element.id)
    primitive = element.first("primitive")
    if isinstance(clone, Clone) and is_unique:
        for leaf in clone.leaves():
            if leaf.agent_class not in UNIQUE_CLONE_CLASSES:
                reason = f"{leaf.agent_class} resources such as {leaf.id} can be used only as anonymous clones"
                yield "pe__force_anon", "warning", f"Ignoring globally-unique for {clone.id} because {reason}"
    elif clone is None and primitive is not None and primitive.get("class") not in (None, "ocf"):
        if is_true(meta.get("promotable")) or element.tag == "master":
            text = f"Resource {primitive.id}:0 is of type {primitive.get('class')}"
            yield "native_unpack", "error", f"{text} and therefore cannot be used as a promotable clone resource"
            text = f"Ignoring <clone> resource '{element.id}' because configuration is invalid"
            yield "unpack_resources", "error", text


def _check_meta(resource: Resource, dialect: Dialect) -> Iterator[Issue]:
    meta = resource.meta
    role = meta.get("target-role")
    if Role.parse(role) in (Role.PROMOTED, Role.UNPROMOTED) and not resource.top.promotable and not resource.bundle:
        text = f"Ignoring 'target-role' for {resource.id} because '{role}' only makes sense for promotable clones"
        if dialect.uses_legacy_messages:
            text = f"{resource.id} is not part of a master/slave resource, a target-role of '{role}' makes no sense"
        yield "get_target_role", "error", text
    if meta.get("requires") == "unfencing" and not resource.cluster.options.fencing_enabled:
        text = f'Resetting "requires" for {resource.id} to "quorum" because fencing is disabled'
        if dialect.uses_legacy_messages:
            text = f"{resource.id} requires (un)fencing but fencing is disabled"
        yield "unpack_requires", "warning", text
    if (parse_integer(meta.get("migration-threshold")) or 0) < 0 and not dialect.uses_legacy_messages:
        yield "pe__unpack_resource", "warning", "migration-threshold must be non-negative, using 1 instead"


def check_operations(decision: Decision, dialect: Dialect) -> Iterator[Issue]:
    """Check the operations that a scheduler run has considered. The real program reads no others."""
    considered = {
        (action.resource, action.task, action.interval): action.resource
        for action in decision.actions
        if isinstance(action.resource, Primitive)
    }
    for (_, task, interval), resource in considered.items():
        yield from _check_on_fail(resource, task, interval, dialect)
    for resource in dict.fromkeys(considered.values()):
        for operation in resource.operations:
            name = operation.get("name")
            if name not in NEVER_RECURRING or parse_duration(operation.get("interval")) <= 0:
                continue
            if dialect.uses_legacy_messages:  # The typo is in the real message.
                yield "RecurringOp", "error", f"Invalid recurring action {operation.id} wth name: '{name}'"
            else:
                text = f"Ignoring {operation.id} because {name} action cannot be recurring"
                yield "is_recurring_history", "error", text


def _check_on_fail(resource: Primitive, task: str, interval: int, dialect: Dialect) -> Iterator[Issue]:
    options = read_op_options(resource, task, interval)
    value = options.get("on-fail", "").lower()
    is_promoted_monitor = task == "monitor" and interval > 0 and Role.parse(options.get("role")) is Role.PROMOTED
    reset = f"Resetting 'on-fail' for {resource.id} {task} action to default value because '{value}' is not allowed for"
    if task == "stop" and value == "standby" and dialect.uses_legacy_messages:
        yield "unpack_operation_on_fail", "error", f"on-fail=standby is not allowed for stop actions: {resource.id}"
    elif task == "stop" and value in ("standby", "demote", "stop") and not dialect.uses_legacy_messages:
        yield "unpack_operation_on_fail", "error", f"{reset} stop"
    elif value == "demote" and task != "promote" and not is_promoted_monitor:
        yield "unpack_operation_on_fail", "error", f"{reset} it"
    elif value == "fence" and not resource.cluster.options.fencing_enabled:
        yield "unpack_operation", "error", _CANNOT_FENCE[dialect].format(id=resource.id, task=task, interval=interval)
