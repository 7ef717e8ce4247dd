"""Find the simulated agents that cannot reproduce a recorded status and must be replaced by stubs."""

from hasim.core.cib.duration import parse_duration
from hasim.core.cib.value_parsing import is_true
from hasim.core.resource import Primitive
from hasim.core.scheduler.configured_operations import read_op_options
from hasim.core.scheduler.graph import format_meta_attributes
from hasim.core.scheduler.history.digest import compute_parameter_digest
from hasim.core.scheduler.history.parameter_changes import DEFAULT_TIMEOUT_MS, merge_operation_parameters
from hasim.core.scheduler.resource_attributes import get_parameters
from hasim.core.scheduler.working_set import WorkingSet
from hasim.replay.scenarios.recorded_status import (
    RecordedInstance,
    get_executor_name,
    is_promotable_instance,
    list_recorded_instances,
)
from hasim.simulator.stack.agents import ResourceAgent, find_agent, format_agent_name
from hasim.simulator.stack.agents.simple import DelayAgent
from hasim.simulator.stack.agents.validation import iter_failed_rules, merge_values


def find_unsuitable_agents(cluster: WorkingSet) -> set[str]:
    """Return the names of agents whose model would fail where the recorded cluster shows no such failure.

    This happens if the real agent was a different version with different parameters or actions, or if a resource is
    still active although its configuration was deleted.
    """
    resources = [leaf for leaf in cluster.leaves() if leaf.active_on or not leaf.removed]
    instances = list_recorded_instances(cluster)
    reloaded = {instance.resource for instance in instances if _awaits_reload(instance)}
    names = set()
    for resource in resources:
        agent = find_agent(resource.agent_class, resource.provider, resource.type)
        if agent is None or resource.agent_class == "stonith" or resource.is_remote_connection:
            continue
        if (
            _rejects_parameters(resource, agent, cluster)
            or _lacks_action(resource, agent, reloads=resource in reloaded)
            or _has_other_defaults(resource, agent)
        ):
            names.add(format_agent_name(resource.agent_class, resource.provider, resource.type))
    if _count_web_servers(resources) > 1:  # Each simulated server has a single web server, which they would share.
        names.add("ocf:heartbeat:apache")
    return names


def _count_web_servers(resources: list[Primitive]) -> int:
    """Count the Apache resources. The instances of an anonymous clone count as one."""
    return len({get_executor_name(leaf) for leaf in resources if leaf.type == "apache"})


def _rejects_parameters(resource: Primitive, agent: ResourceAgent, cluster: WorkingSet) -> bool:
    """Return whether the agent's checks would reject the resource on every node."""
    if not agent.checks:
        return False
    meta = format_meta_attributes(resource.meta)
    for node in cluster.nodes:
        parameters = merge_operation_parameters(resource, node, "start", interval=0)
        values = merge_values(agent.checks, parameters, meta)
        failed_rules = iter_failed_rules(agent.checks, "validate-all", values)
        # The node passes if no rule fails for certain. One with a `method` is decided only when the agent runs.
        if all(rule.method for rule in failed_rules):
            return False
    return True


def _lacks_action(resource: Primitive, agent: ResourceAgent, *, reloads: bool) -> bool:
    """Return whether the resource needs an action that the simulated agent does not have."""
    needed = {
        "promote": is_promotable_instance(resource),
        "migrate_to": is_true(resource.meta.get("allow-migrate")),
        "reload": reloads,
    }
    return any(is_needed and action not in agent.actions() for action, is_needed in needed.items())


def _has_other_defaults(resource: Primitive, agent: ResourceAgent) -> bool:
    """Return whether the Delay agent would time out with its default delays, which differ between releases."""
    if not isinstance(agent, DelayAgent):
        return False
    for action, parameter in (("start", "startdelay"), ("stop", "stopdelay"), ("monitor", "mondelay")):
        options = read_op_options(resource, action, interval=0)
        timeout_ms = parse_duration(options.get("timeout")) or DEFAULT_TIMEOUT_MS
        uses_default = parameter not in get_parameters(resource)
        if uses_default and int(agent.defaults[parameter]) * 1000 >= timeout_ms:
            return True
    return False


def _awaits_reload(instance: RecordedInstance) -> bool:
    """Return whether the recorded agent supports reloading and the running resource's parameters have changed."""
    # Pacemaker records "op-force-restart" only for an agent that can reload.
    starts = [entry for entry in instance.operations if "op-force-restart" in entry.other and not entry.interval_ms]
    if not starts or not instance.is_active:
        return False
    digest = compute_parameter_digest(merge_operation_parameters(instance.resource, instance.node, "start", 0))
    return starts[-1].other.get("op-digest") != digest
