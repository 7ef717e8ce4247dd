"""`pcs resource list`, `standards`, `providers` and `agents`: list the available resource agents."""

from __future__ import annotations

from collections.abc import Sequence

from hasim.tools.crmsh.agents import list_agent_names
from hasim.tools.pcs.command_registry import command, register_unsupported
from hasim.tools.pcs.errors import PcsError, PcsUsageError
from hasim.tools.pcs.invocation import Invocation

_STANDARDS = ("lsb", "ocf", "service", "systemd")


@command("resource list", "[<text in the name>]", options="--nodesc")
def list_agents(run: Invocation, words: list[str]) -> None:
    """List the agents that are there. Descriptions of agents are not modelled, only their names are shown."""
    if len(words) > 1:
        raise PcsUsageError
    names = [name for name in list_agent_names() if not name.startswith("stonith:")]
    chosen = [name for name in names if not words or words[0].lower() in name.lower()]
    if not chosen:
        raise PcsError("No resource agents matching the filter.")
    run.out("\n".join(chosen))


@command("resource standards")
def list_standards(run: Invocation, words: list[str]) -> None:
    """List the standards that agents follow."""
    _list(run, words, _STANDARDS)


@command("resource providers")
def list_providers(run: Invocation, words: list[str]) -> None:
    """List the providers of OCF agents."""
    _list(run, words, sorted({name.split(":")[1] for name in list_agent_names() if name.startswith("ocf:")}))


def _list(run: Invocation, words: Sequence[str], names: Sequence[str]) -> None:
    if words:
        raise PcsUsageError
    run.out("\n".join(names))


@command("resource agents", "[<standard>[:<provider>]]")
def list_provider_agents(run: Invocation, words: list[str]) -> None:
    """List the agents of a standard and provider."""
    if len(words) > 1:
        raise PcsUsageError
    prefix = f"{words[0]}:" if words else ""
    names = [name for name in list_agent_names() if not name.startswith("stonith:")]
    agent_types = sorted({name.split(":")[-1] for name in names if name.startswith(prefix)})
    if not agent_types:
        raise PcsError(f"No agents found for {words[0]}" if words else "No agents found")
    run.out("\n".join(agent_types))


register_unsupported("resource describe", "show what an agent says of itself", "--full")
