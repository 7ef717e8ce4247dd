"""The ``crm ra`` level, which lists resource agents and shows their parameters."""

from hasim.core.cib import Unsupported
from hasim.simulator.stack.agents import is_stub
from hasim.simulator.stack.support.agent_notices import describe_stub
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel
from hasim.simulator.tools.crm.language.agents import (
    AgentMetadata,
    find_providers,
    format_agent_hint,
    get_agent,
    list_agent_names,
    list_ocf_providers,
)
from hasim.simulator.tools.crm.message_writer import format_columns
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("ra", "resource agents: which there are, what they take")

_NOT_SHOWN = ("meta-data", "validate-all", "status", "notify")


def _get_classes() -> list[str]:
    return ["lsb", "ocf", "service", "stonith", "systemd"]


@LEVEL.command("classes")
def list_classes(shell: CrmShell, arguments: list[str]) -> None:
    """List the agent classes."""
    for name in _get_classes():
        shell.console.out(f"ocf / {' '.join(list_ocf_providers())}" if name == "ocf" else name)


@LEVEL.command("list", "class_ [provider_]")
def list_agents(shell: CrmShell, arguments: list[str]) -> None:
    """List the agents of a class or provider."""
    class_, *provider = arguments
    if class_ not in _get_classes():
        raise CommandError(f"class {class_} does not exist")
    if provider and (class_ != "ocf" or provider[0] not in list_ocf_providers()):
        raise CommandError(f"there is no provider {provider[0]} for class {class_}")
    prefix = ":".join(arguments) + ":"
    agent_types = sorted({name.split(":")[-1] for name in list_agent_names() if name.startswith(prefix)})
    for line in format_columns(agent_types):
        shell.console.out(line)


@LEVEL.command("providers", "ra_type [ra_class]")
def list_providers(shell: CrmShell, arguments: list[str]) -> None:
    """List the providers of an agent."""
    type_, class_ = arguments[0], arguments[1] if len(arguments) > 1 else "ocf"
    if class_ != "ocf":
        shell.console.error(f"no providers for class {class_}")
    shell.console.out(" ".join(find_providers(type_)) if class_ == "ocf" else "")


def _resolve_agent_name(words: list[str]) -> str:
    """Resolve ``[CLASS:[PROVIDER:]]TYPE`` or the legacy ``TYPE CLASS [PROVIDER]`` to a full agent name."""
    if len(words) > 1:
        provider = words[2] if len(words) > 2 else "heartbeat"
        return f"{words[1]}:{provider}:{words[0]}" if words[1] == "ocf" else f"{words[1]}:{words[0]}"
    parts = words[0].split(":")
    if len(parts) == 1:
        parts = ["ocf", parts[0]]
    if len(parts) == 2 and parts[0] == "ocf":
        known = find_providers(parts[1])
        provider = next(
            (candidate for candidate in ("heartbeat", "pacemaker") if candidate in known), (known or ["heartbeat"])[0]
        )
        parts.insert(1, provider)
    return ":".join(parts)


@LEVEL.command("info", "[args ...]", aliases=("meta",))
def show_info(shell: CrmShell, arguments: list[str]) -> bool:
    """Show an agent's parameters and recommended timeouts: ``info [CLASS:[PROVIDER:]]TYPE``."""
    if not arguments:
        raise CommandError("Expected [<class>:[<provider>:]]<type>")
    if arguments in (["cluster"], ["pengine"], ["pacemaker-schedulerd"]):
        raise Unsupported(f"crm ra info {arguments[0]}, the description of the cluster properties")
    name = _resolve_agent_name(arguments)
    metadata = get_agent(name)
    if metadata is None:
        shell.console.error(f"{name}: got no meta-data, does this RA exist?", format_agent_hint(name))
        return False
    shell.console.page(_describe_agent(metadata))
    return True


def _describe_agent(metadata: AgentMetadata) -> str:
    lines = [f"{metadata.name.split(':')[-1]} ({metadata.name})", "", "Parameters (*: required):", ""]
    if is_stub(metadata.name):
        lines[1:1] = ["", describe_stub(metadata.name)]
    for parameter in metadata.parameters.values():
        title = parameter.name + "*" * parameter.required + " (unique)" * parameter.unique
        lines.append(": ".join(filter(None, (title, metadata.describe_parameter(parameter.name)))))
    lines += ["", "Operations' defaults (advisory minimum):", ""]
    for action in metadata.actions:
        if action.name not in _NOT_SHOWN:
            advice = " ".join(f"{name}={value}" for name, value in action.advised.items())
            lines.append(f"    {action.name:<13} {advice}")
    return "\n".join(lines)


@LEVEL.command("validate", "agentname [params ...]")
def validate(shell: CrmShell, arguments: list[str]) -> bool:
    """Validate parameters with an agent: ``validate [CLASS:[PROVIDER:]]TYPE [NAME=VALUE...]``."""
    name = _resolve_agent_name(arguments[:1])
    if get_agent(name) is None:
        shell.console.error(f"{name}: got no meta-data, does this RA exist?", format_agent_hint(name))
        return False
    short = next((number for number, pair in enumerate(arguments[1:]) if "=" not in pair), None)
    if short is not None:
        raise CommandError(f"dictionary update sequence element #{short} has length 1; 2 is required")
    standard, *rest = name.split(":")
    if standard != "ocf":
        return False
    options = [f"--option={pair}" for pair in arguments[1:]]
    words = ["--class=ocf", f"--provider={rest[0]}", f"--agent={rest[1]}", *options]
    status, text, error = shell.capture("crm_resource", "--validate", *words)
    for line in (text + error).splitlines():
        if line.startswith("ocf-exit-reason:"):
            shell.console.info(line)
    return status == 0
