"""The ``man`` command, which describes the cluster tools, Corosync's configuration, and the installed agents."""

from collections.abc import Iterable, Mapping
from textwrap import fill, indent

from hasim.core.cib import Unsupported
from hasim.data import load_toml
from hasim.i18n.notices import format_notice
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import command, getopt
from hasim.simulator.linux.programs.registry import lookup
from hasim.simulator.stack.agents import is_stub
from hasim.simulator.stack.support.agent_notices import describe_stub
from hasim.simulator.stack.support.unsupported import get_agent_path
from hasim.simulator.tools.crm.language.agents import (
    FENCING_PARAMETERS,
    AgentMetadata,
    AgentParameter,
    get_packaged_agent,
)

_NOT_FOUND = 16
_TOOL_PREFIXES = ("crm", "cib", "attrd", "stonith_", "corosync-", "pcs")
_FENCER = "pacemaker-fenced"


@command("man")
def man(context: MachineContext, arguments: list[str]) -> int:
    """Show the help of a cluster tool, or the parameters of an agent (``man ocf_heartbeat_apache``)."""
    operands = getopt("man", arguments, "").operands
    if not operands:
        return context.fail("What manual page do you want?\nFor example, try 'man man'.")
    page = operands[-1]
    if page.startswith(_TOOL_PREFIXES) and lookup(page) is not None:
        return context.execute([page, "--help"], "")
    if page == _FENCER:
        fencer = AgentMetadata("stonith:", {name: AgentParameter(name) for name in FENCING_PARAMETERS}, ())
        summary = "parameters that Pacemaker accepts for every fence device"
        context.out(_format_page({"NAME": _indent(f"{page} - {summary}"), "PARAMETERS": _format_parameters(fencer)}))
    elif sections := load_toml("manuals").get(page):
        if not context.machine.files.is_file("/usr/sbin/corosync"):
            return context.fail(f"No manual entry for {page}", _NOT_FOUND)
        context.out(_format_page({title: _format_section(content) for title, content in sections.items()}))
    elif page.startswith(("ocf_", "ocf:", "fence_")):
        if (name := _find_agent(context.machine, page)) is None:
            return context.fail(f"No manual entry for {page}", _NOT_FOUND)
        if (metadata := get_packaged_agent(name)) is None:
            raise Unsupported(f"the manual page {page}")
        context.out(_format_agent(page, metadata))
    else:
        raise Unsupported(f"the manual page {page}")
    context.err(format_notice("short-manual") + "\n")
    return 0


def _find_agent(machine: Machine, page: str) -> str | None:
    """Return the full name of the installed agent that a page describes, or None."""
    if page.startswith("fence_"):
        return f"stonith:{page}" if machine.files.is_file(f"/usr/sbin/{page}") else None
    provider, _, type_ = page.removeprefix("ocf_").partition("_")
    return f"ocf:{provider}:{type_}" if machine.files.is_file(get_agent_path("ocf", provider, type_) or "") else None


def _indent(text: str, width: int = 7) -> str:
    return fill(text, 78, initial_indent=" " * width, subsequent_indent=" " * width, break_on_hyphens=False)


def _format_entries(entries: Iterable[tuple[str, str]]) -> str:
    return "\n".join(_indent(name) + (f"\n{_indent(text, 11)}" if text else "") for name, text in entries)


def _format_section(content: str | Mapping[str, str]) -> str:
    return indent(content, " " * 7) if isinstance(content, str) else _format_entries(content.items())


def _format_parameters(metadata: AgentMetadata) -> str:
    entries = []
    for name, parameter in metadata.parameters.items():
        marks = ", ".join(["required"] * parameter.required + ["unique"] * parameter.unique)
        entries.append((f"{name} ({marks})" if marks else name, metadata.describe_parameter(name)))
    return _format_entries(entries)


def _format_page(sections: Mapping[str, str]) -> str:
    return "\n\n".join(f"{title}\n{text}" for title, text in sections.items() if text) + "\n"


def _format_agent(page: str, metadata: AgentMetadata) -> str:
    is_fencing = metadata.class_ == "stonith"
    if is_fencing:  # The fencer reads its own parameters, and adds the start and stop actions.
        parameters = {name: each for name, each in metadata.parameters.items() if name not in FENCING_PARAMETERS}
        own = tuple(action for action in metadata.actions if action.name not in ("start", "stop"))
        metadata = AgentMetadata(metadata.name, parameters, own)
    actions = []
    for action in metadata.actions:
        advice = ", ".join(f"{key} {action.advised[key]}" for key in ("timeout", "interval") if key in action.advised)
        role = f" ({action.advised['role']} role)" if "role" in action.advised else ""
        actions.append((action.name + role, advice and f"Recommended: {advice}."))
    return _format_page(
        {
            "NAME": _indent(f"{page} - the {'fence' if is_fencing else 'resource'} agent {metadata.name}"),
            "DESCRIPTION": _indent(describe_stub(metadata.name)) if is_stub(metadata.name) else "",
            "STDIN PARAMETERS" if is_fencing else "SUPPORTED PARAMETERS": _format_parameters(metadata),
            "ACTIONS" if is_fencing else "SUPPORTED ACTIONS": _format_entries(actions),
            "SEE ALSO": _indent(f"{_FENCER}(7)") if is_fencing else "",
        }
    )
