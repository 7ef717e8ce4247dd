"""The pcs commands that list and describe the available resource and fence agents."""

import re
from collections.abc import Sequence

from hasim.i18n.notices import format_notice
from hasim.simulator.stack.agents import is_stub
from hasim.simulator.stack.daemons.cibstore import create_empty_cib
from hasim.simulator.stack.support.agent_notices import describe_stub
from hasim.simulator.tools.crm.language.agents import (
    AgentMetadata,
    AgentParameter,
    format_agent_hint,
    list_agent_names,
    list_ocf_providers,
)
from hasim.simulator.tools.pcs.command_registry import command
from hasim.simulator.tools.pcs.config_text import indent_lines
from hasim.simulator.tools.pcs.errors import PcsError, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.resource.agent_metadata import (
    AgentName,
    format_missing_agent,
    resolve_agent,
    resolve_agent_name,
)
from hasim.simulator.tools.pcs.resource.primitive import list_advised_operations

_STANDARDS = ("lsb", "ocf", "service", "systemd")
_ADVANCED = re.compile(r"pcmk_host_argument|pcmk_\w+_(action|timeout|retries)")
"""The parameters of the fencer that are shown only with `--full`."""


def _list_resource_agents() -> list[str]:
    """Return the full names of all agents except fence agents."""
    return [name for name in list_agent_names() if not name.startswith("stonith:")]


@command("resource list", "[<text in the name>]", options="--nodesc", max_args=1)
def list_agents(run: Invocation, words: list[str]) -> None:
    """List the available agents. Only their names are shown, because descriptions are not simulated."""
    names = _list_resource_agents()
    chosen = [name for name in names if not words or words[0].lower() in name.lower()]
    if not chosen:
        raise PcsError("No resource agents matching the filter.")
    run.out("\n".join(chosen))


@command("resource standards")
def list_standards(run: Invocation, words: list[str]) -> None:
    """List the agent standards."""
    _list(run, words, _STANDARDS)


@command("resource providers")
def list_providers(run: Invocation, words: list[str]) -> None:
    """List the providers of OCF agents."""
    _list(run, words, list_ocf_providers())


def _list(run: Invocation, words: Sequence[str], names: Sequence[str]) -> None:
    if words:
        raise PcsUsageError
    run.out("\n".join(names))


@command("resource agents", "[<standard>[:<provider>]]", max_args=1)
def list_provider_agents(run: Invocation, words: list[str]) -> None:
    """List the agents of a standard and provider."""
    prefix = f"{words[0]}:" if words else ""
    names = _list_resource_agents()
    agent_types = sorted({name.split(":")[-1] for name in names if name.startswith(prefix)})
    if not agent_types:
        raise PcsError(f"No agents found for {words[0]}" if words else "No agents found")
    run.out("\n".join(agent_types))


@command("resource describe", "[<standard>:[<provider>:]]<type> [--full]", options="--full", nargs=1)
def describe_resource_agent(run: Invocation, words: list[str]) -> None:
    """Show the parameters and default operations of a resource agent."""
    _describe(run, resolve_agent_name(run, words[0]))


@command("stonith describe", "<fence agent> [--full]", options="--full", nargs=1)
def describe_fence_agent(run: Invocation, words: list[str]) -> None:
    """Show the parameters and default operations of a fence agent."""
    _describe(run, AgentName("stonith", "", words[0]))


def _describe(run: Invocation, name: AgentName) -> None:
    resolved = resolve_agent(name)
    is_fence = name.standard == "stonith"
    if resolved.agent is None:
        raise PcsError(format_missing_agent(name), format_agent_hint(str(name), omit="stonith:" if is_fence else ""))
    lines = [name.type if is_fence else str(name)]
    options = [
        _format_parameter(resolved.agent, parameter)
        for parameter in resolved.agent.parameters.values()
        if "--full" in run.options or not (is_fence and _ADVANCED.fullmatch(parameter.name))
    ]
    if options:
        lines += ["", f"{'Stonith' if is_fence else 'Resource'} options:", *indent_lines(options)]
    lines += ["", "Default operations:"]
    for operation in list_advised_operations(create_empty_cib(run.dialect), resolved, defaults=True):
        lines += [f"  {operation.pop('name')}:", *(f"    {key}={value}" for key, value in operation.items())]
    run.out("\n".join(lines))
    run.err(format_notice("no-descriptions"))
    if is_stub(resolved.agent.name):
        run.err(f"hasim: {describe_stub(resolved.agent.name)}")


def _format_parameter(agent: AgentMetadata, parameter: AgentParameter) -> str:
    title = parameter.name + " (required)" * parameter.required + " (unique)" * parameter.unique
    summary = agent.describe_parameter(parameter.name)
    return f"{title}: {summary}" if summary else title
