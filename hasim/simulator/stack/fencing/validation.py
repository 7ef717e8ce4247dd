"""The parameter checks and error output that the agents of fence-agents 4.12 share."""

from collections.abc import Iterable, Mapping
from datetime import datetime

from hasim.data import load_table
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.agents.validation import iter_failed_rules, merge_values

USAGE_HINT = "Please use '-h' for usage"


def list_parameter_errors(name: str, action: str, parameters: Mapping[str, str], machine: Machine | None) -> list[str]:
    """Return the errors with which an agent rejects its parameters, followed by a hint, or [] if they are valid.

    `name` is the agent's table in ``data/agent_checks.toml``. Only ``validate-all`` continues after the first error.
    """
    shared = load_table("agent_checks", "fencing")
    renamed = {shared["aliases"].get(key, key): value for key, value in parameters.items()}
    values = merge_values(name, renamed, {"action": action})
    rules = (rule for table in (name, "fencing") for rule in iter_failed_rules(table, action, values, machine))
    errors = [rule.reason.format_map(values) for rule in rules]
    if not errors:
        return []
    return [*errors, "validate-all failed", USAGE_HINT] if action == "validate-all" else [errors[0], USAGE_HINT]


def format_errors(errors: Iterable[str], time: datetime) -> str:
    """Format error messages as an agent writes them to standard error."""
    return "".join(f"{time:%Y-%m-%d %H:%M:%S},{time.microsecond // 1000:03d} ERROR: {error}\n\n" for error in errors)
