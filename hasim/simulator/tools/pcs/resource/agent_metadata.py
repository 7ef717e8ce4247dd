"""Look up resource agents by name and validate their parameters as pcs does."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from hasim.core.cib import Element
from hasim.simulator.tools.crm.language.agents import (
    AgentAction,
    AgentMetadata,
    format_agent_hint,
    get_agent,
    list_agent_names,
)
from hasim.simulator.tools.pcs.cib_edits import get_value
from hasim.simulator.tools.pcs.error_messages import format_invalid_options, format_missing_options
from hasim.simulator.tools.pcs.errors import PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation, format_quoted_list
from hasim.simulator.tools.pcs.releases import PcsRelease

_TRACING = ("trace_file", "trace_ra")
"""Parameters that the OCF shell functions read for every agent."""


@dataclass(frozen=True, slots=True)
class AgentName:
    """An agent name, split into standard, provider, and type. The provider is empty for non-OCF standards."""

    standard: str
    provider: str
    type: str

    def __str__(self) -> str:
        return ":".join(part for part in (self.standard, self.provider, self.type) if part)


@dataclass(frozen=True, slots=True)
class ResolvedAgent:
    """An agent's name and its metadata; `agent` is None if it is not installed."""

    name: AgentName
    agent: AgentMetadata | None

    @property
    def allowed(self) -> list[str]:
        """The names of the parameters that the agent accepts."""
        if self.agent is None:
            return []
        more = _TRACING if self.name.standard == "ocf" else ()
        return sorted({*self.agent.parameters, *more})

    @property
    def required(self) -> list[str]:
        """The names of the parameters that the agent requires."""
        return (
            [parameter.name for parameter in self.agent.parameters.values() if parameter.required] if self.agent else []
        )

    @property
    def unique(self) -> list[str]:
        """The names of the parameters whose values must be unique among the resources that use this agent."""
        return (
            [parameter.name for parameter in self.agent.parameters.values() if parameter.unique] if self.agent else []
        )

    @property
    def actions(self) -> tuple[AgentAction, ...]:
        """The agent's actions."""
        return self.agent.actions if self.agent is not None else ()


def split_name(text: str) -> AgentName:
    """Parse a full agent name. Raises PcsUsageError if it is invalid."""
    parts = text.split(":")
    if parts[0] == "ocf" and len(parts) == 3 and all(parts):
        return AgentName(*parts)
    if parts[0] in ("lsb", "service", "stonith", "systemd", "upstart") and len(parts) == 2 and parts[1]:
        return AgentName(parts[0], "", parts[1])
    raise PcsUsageError(text)


def resolve_agent(name: AgentName) -> ResolvedAgent:
    """Return the agent with this name, with its metadata."""
    return ResolvedAgent(name, get_agent(str(name)))


def resolve_resource_agent(resource: Element) -> ResolvedAgent:
    """Return the agent of a resource, with its metadata."""
    return resolve_agent(
        AgentName(resource.get("class") or "", resource.get("provider") or "", resource.get("type") or "")
    )


def format_missing_agent(name: AgentName) -> str:
    """Return the message for an agent that is not installed."""
    query = f"crm_resource: Metadata query for {name} failed: No such device or address"
    return (
        f"Agent '{name}' is not installed or does not provide valid metadata: {query}, "
        "Error performing operation: No such object"
    )


def resolve_agent_name(run: Invocation, text: str) -> AgentName:
    """Resolve a full agent name or a bare type; abort if no agent or several agents match."""
    if ":" in text:
        try:
            return split_name(text)
        except PcsUsageError:
            run.fail(
                f"Invalid resource agent name '{text}'. A name looks like ocf:heartbeat:apache or systemd:httpd. "
                "'pcs resource list' shows the installed agents.",
                format_agent_hint(text),
            )
    matching = [
        name for name in list_agent_names() if name.startswith("ocf:") and name.split(":")[2].lower() == text.lower()
    ]
    if not matching and run.is_tolerant:
        return AgentName("ocf", "heartbeat", text)
    if len(matching) > 1:
        listed = " or ".join(f"'{name}'" for name in sorted(matching))
        run.error(f"Multiple agents match '{text}', please specify full name: {listed}")
    elif not matching:
        run.fail(f"Unable to find agent '{text}', try specifying its full name", format_agent_hint(text))
    run.raise_if_failed()
    run.err(f"Assumed agent name '{matching[0]}' (deduced from '{text}')")
    return split_name(matching[0])


def find_agent(run: Invocation, text: str) -> ResolvedAgent:
    """Resolve an agent name, and abort if the agent is not installed, unless forced."""
    resolved = resolve_agent(resolve_agent_name(run, text))
    if resolved.agent is None:
        run.report_unknown(format_missing_agent(resolved.name))
        run.raise_if_failed(format_agent_hint(str(resolved.name)))
    return resolved


def check_new(run: Invocation, resolved: ResolvedAgent, given: Mapping[str, str], kind: str) -> None:
    """Validate the parameters of a new resource."""
    for name in given:
        if not given[name]:
            run.error(f"{name} cannot be empty")
    if resolved.agent is not None:
        _check_names(run, resolved, list(given), kind)
        lacking = [name for name in resolved.required if name not in given]
        if lacking:
            run.report_unknown(format_missing_options(lacking, kind))
    _check_fence_action(run, resolved, given)
    _check_unique(run, resolved, given, "")


def check_changed(
    run: Invocation, resolved: ResolvedAgent, given: Mapping[str, str], resource: Element, kind: str
) -> None:
    """Validate changed parameters. Unknown parameters are accepted if the resource already has them."""
    present = resource.first("instance_attributes")
    now = {}
    if present is not None:
        now = {pair.get("name") or "": pair.get("value") or "" for pair in present.all("nvpair")}
    if resolved.agent is not None:
        _check_names(run, resolved, [name for name in given if name not in now], kind)
        # Check only the required parameters that are being changed, or all of them if none is being changed.
        required = [name for name in resolved.required if name in given or not given]
        lacking = [name for name in required if not given.get(name, now.get(name, ""))]
        if lacking:
            run.report_unknown(format_missing_options(lacking, kind))
    _check_fence_action(run, resolved, given)
    _check_unique(run, resolved, given, resource.id)


def _check_names(run: Invocation, resolved: ResolvedAgent, names: Sequence[str], kind: str) -> None:
    unknown = [name for name in names if name not in resolved.allowed]
    if unknown:
        run.report_unknown(format_invalid_options(unknown, resolved.allowed, kind))


def _check_fence_action(run: Invocation, resolved: ResolvedAgent, given: Mapping[str, str]) -> None:
    if resolved.name.standard == "stonith" and given.get("action"):
        instead = "should not be used, use 'pcmk_off_action', 'pcmk_reboot_action' instead"
        run.report_unknown(f"stonith option 'action' is deprecated and {instead}")


def _check_unique(run: Invocation, resolved: ResolvedAgent, given: Mapping[str, str], resource_id: str) -> None:
    """Report unique parameters whose value is already used by another resource with the same agent."""
    if run.release is PcsRelease.V0_9:
        return
    for name in resolved.unique:
        value = given.get(name)
        same = [
            element.id
            for element in run.cib.resources.walk()
            if element.tag == "primitive"
            and element.id != resource_id
            and AgentName(element.get("class") or "", element.get("provider") or "", element.get("type") or "")
            == resolved.name
            and get_value(element, "instance_attributes", name) == value
        ]
        if value and same:
            run.report_unknown(
                f"Value '{value}' of option '{name}' is not unique across '{resolved.name}' resources. Following "
                f"resources are configured with the same value of the instance attribute: {format_quoted_list(same)}"
            )
