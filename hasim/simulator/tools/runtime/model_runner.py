"""The program that runs hasim's model of a packaged resource agent when the agent's file is executed."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import TYPE_CHECKING

from hasim.core.cib import Element, Unsupported
from hasim.core.cib.xml import write_xml
from hasim.simulator.linux.shell.state import CommandStreams
from hasim.simulator.stack.agents import ActionPending, AgentCall, ResourceAgent, find_agent, ocf
from hasim.simulator.stack.agents.base import ACTIONS, DEFAULT_TIMEOUT
from hasim.simulator.stack.agents.script import ScratchCluster, ScriptAgent
from hasim.simulator.stack.daemons.daemon_state import OperationRequest
from hasim.simulator.tools.crm.language.agents import get_packaged_agent, use_node_agents
from hasim.simulator.tools.runtime.fence_program import run_fence_agent
from hasim.util.execution_budget import BudgetPause, spend

if TYPE_CHECKING:
    from hasim.simulator.tools.runtime.shell_runner import MachineHost

_STEP_COST = 200
_PARAMETER_PREFIX = "OCF_RESKEY_"


def run_model(host: MachineHost, arguments: list[str], streams: CommandStreams, environment: Mapping[str, str]) -> int:
    """Run a fence agent, or run ``hasim-agent ocf:PROVIDER:TYPE ACTION`` with the OCF variables in `environment`."""
    name, action = (*arguments, "", "")[:2]
    if name == "--unsupported":
        raise Unsupported(f"{action} of the OCF shell library")
    if name.startswith("stonith:"):
        return run_fence_agent(host, name.removeprefix("stonith:"), arguments[1:], streams)
    standard, provider, type_ = (*name.split(":", 2), "", "")[:3]
    agent = find_agent(standard, provider, type_, host.sim.stub_agents) if standard == "ocf" else None
    if action == "meta-data":
        with use_node_agents(host.sim, host.node):
            streams.out(_render_metadata(name, agent))
        return ocf.OK
    if agent is None or isinstance(agent, ScriptAgent):
        raise Unsupported(f"the resource agent {name}")
    if action == "validate-all" and not agent.can_validate:
        raise Unsupported(f"the action {action} of {name}")
    if action not in (*ACTIONS, "reload-agent", "validate-all"):
        streams.out(f"usage: {type_} {{{'|'.join((*agent.actions(), 'meta-data'))}}}\n")
        return ocf.OK if action in ("usage", "help") else ocf.UNIMPLEMENTED
    request = _build_request(provider, type_, action, environment)
    if isinstance(host.sim, ScratchCluster):
        return _query_status(host, agent, request)
    if agent.wide:
        host.mark_nonlocal()
    call = AgentCall(host.sim, host.node, request, started_at=round(host.now * 1000))
    while True:
        spend(_STEP_COST)
        with BudgetPause():
            outcome = host.run_once(name, partial(agent.execute, call))
        host.pause(outcome.after / 1000)
        if not isinstance(outcome, ActionPending):
            break
        call = call.resume(outcome)
    streams.err(outcome.format_stderr())
    return outcome.rc


def _build_request(provider: str, type_: str, action: str, environment: Mapping[str, str]) -> OperationRequest:
    values = {
        name.removeprefix(_PARAMETER_PREFIX): value
        for name, value in environment.items()
        if name.startswith(_PARAMETER_PREFIX) or name == "OCF_CHECK_LEVEL"
    }
    meta = {name: value for name, value in values.items() if name.startswith("CRM_meta_")}
    parameters = {name: value for name, value in values.items() if name not in meta and name != "crm_feature_set"}
    interval, timeout = (
        int(text[:12]) if (text := meta.get(f"CRM_meta_{name}", "")).isdecimal() else default
        for name, default in (("interval", 0), ("timeout", DEFAULT_TIMEOUT * 1000))
    )
    resource = environment.get("OCF_RESOURCE_INSTANCE") or "default"
    return OperationRequest(resource, "ocf", provider, type_, action, interval, timeout, "", ocf.OK, parameters, meta)


def _query_status(host: MachineHost, agent: ResourceAgent, request: OperationRequest) -> int:
    """Return the monitor status from the machine state alone, because the agent's own monitor may need the cluster."""
    machine = host.sim.machines[host.node]
    parameters = {**request.parameters, "#id": request.resource, "#type": request.type}
    if agent.in_executor or not agent.is_running(machine, parameters):
        return ocf.NOT_RUNNING
    return ocf.PROMOTED if agent.is_promoted(machine, parameters) else ocf.OK


def _render_metadata(name: str, agent: ResourceAgent | None) -> str:
    """Return an agent's OCF metadata with names, flags, and recommended values, but without descriptions."""
    known = get_packaged_agent(name)
    if known is None:
        raise Unsupported(f"the metadata of the agent {name}")
    reloadable = agent.reloadable if agent is not None else None
    parameters = []
    for parameter in known.parameters.values():
        flags = {
            "required": parameter.required,
            "unique": parameter.unique,
            "reloadable": parameter.name in (reloadable or ()),
        }
        attributes = {"name": parameter.name, **{flag: "1" for flag, is_set in flags.items() if is_set}}
        parameters.append(Element("parameter", attributes, (Element("content", {"type": "string"}),)))
    actions = tuple(Element("action", {"name": action.name, **action.advised}) for action in known.actions)
    version = "1.1" if any(action.name == "reload-agent" for action in known.actions) else "1.0"
    children = (
        Element("version", {}, (), version),
        Element("parameters", {}, tuple(parameters)),
        Element("actions", {}, actions),
    )
    root = Element("resource-agent", {"name": name.rpartition(":")[2]}, children)
    return f'<?xml version="1.0"?>\n{write_xml(root).rstrip()}\n'
