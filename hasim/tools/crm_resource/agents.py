"""The commands of crm_resource that list resource agents (`hasim.tools.crmsh.agents` has their metadata)."""

from __future__ import annotations

from hasim.cib import Element, Unsupported
from hasim.tools.crm_resource.invocation import NO_OBJECT, Invocation, ToolError
from hasim.tools.crmsh.agents import find_providers, list_agent_names

_STANDARDS = ("ocf", "lsb", "service", "systemd", "stonith")


def _print_list(run: Invocation, names: list[str], tag: str, attributes: dict[str, str], item: str) -> int:
    for name in names:
        run.out(name)
    run.parsed.content.append(Element(tag, attributes, tuple(Element(item, {}, (), name) for name in names)))
    return 0


def list_standards(run: Invocation) -> int:
    """--list-standards: list the standards (classes) of agents."""
    return _print_list(run, list(_STANDARDS), "list", {"name": "standards", "count": str(len(_STANDARDS))}, "item")


def list_providers(run: Invocation) -> int:
    """--list-ocf-providers: list the providers of OCF agents."""
    names = sorted({name.split(":")[1] for name in list_agent_names() if name.startswith("ocf:")})
    return _print_list(run, names, "providers", {"standard": "ocf"}, "provider")


def list_agents(run: Invocation) -> int:
    """--list-agents: list the agents of a standard, or of one of its providers."""
    standard, colon, provider = run.parsed.get("list-agents").partition(":")
    prefix = f"{standard}:{provider}:" if provider else f"{standard}:"
    names = [name for name in list_agent_names() if name.startswith(prefix)]
    if not names or (colon and not provider):
        description = f"standard '{standard}'" + (f" and provider '{provider}'" if colon else "")
        raise ToolError(
            f"crm_resource: No agents found for {description}\nError performing operation: Error occurred", 1
        )
    attributes = {"standard": standard} | ({"provider": provider} if provider else {})
    return _print_list(run, sorted({name.split(":")[-1] for name in names}), "agents", attributes, "agent")


def list_alternatives(run: Invocation) -> int:
    """--list-ocf-alternatives: list the providers of an OCF agent."""
    wanted = run.parsed.get("list-ocf-alternatives")
    names = sorted(find_providers(wanted))
    if not names:
        raise ToolError(
            f"crm_resource: No OCF providers found for {wanted}\nError performing operation: No such object", NO_OBJECT
        )
    return _print_list(run, names, "providers", {"for": wanted}, "provider")


def show_metadata(run: Invocation) -> int:
    """--show-metadata: fail for an unknown agent; known agents are unsupported, as their metadata is not bundled."""
    specification = run.parsed.get("show-metadata")
    standard, _, rest = specification.partition(":")
    provider, _, type_ = rest.partition(":") if standard == "ocf" else ("", "", rest)
    ending = "\nError performing operation: No such object"
    if not type_ or (standard == "ocf" and not provider):
        raise ToolError(f"crm_resource: '{specification}' is not a valid agent specification{ending}", NO_OBJECT)
    if standard != "ocf" or specification in list_agent_names():
        raise Unsupported(f"the description of the agent {specification}", "command", "show-metadata")
    failed = f"Metadata query for {specification} failed: No such device or address"
    raise ToolError(f"crm_resource: {failed}{ending}", NO_OBJECT)
