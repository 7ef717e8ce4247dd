"""The error behind a failed operation, whose exit reason is often missing or too vague to act on."""

import re

from hasim.core.resource import Primitive
from hasim.core.scheduler.working_set import FailedOperation
from hasim.explain.context import Context
from hasim.explain.evidence import find_agent_error
from hasim.explain.statement import AGENT_ERROR, Statement
from hasim.simulator.linux.time_formats import format_journal_time
from hasim.simulator.stack.agents.systemd import resolve_unit
from hasim.simulator.stack.observation import summarize_errors
from hasim.simulator.stack.world import World


def state_agent_error(context: Context, failure: FailedOperation) -> Statement | None:
    """Describe what the agent observed or logged when an operation failed, or return None."""
    name = failure.resource.configured_id
    node = failure.node.name
    entry = failure.operation
    logged = read_logged_error(context.world, failure.resource, node, entry.operation, entry.exit_reason)
    if logged and not _was_logged(context.world, failure):
        logged = ""
    observation = context.facts.find_observation(failure)
    # An observation is a (kind, text) pair. The journal is the fallback.
    kind, text = observation or ("error", logged)
    if not text:
        return None
    return Statement(AGENT_ERROR, f"hidden_cause.{kind}", {"resource": name, "node": node, "text": text})


def _was_logged(world: World, failure: FailedOperation) -> bool:
    """Return whether the journal covers a failure. A trial writes no logs, so its journal has only earlier errors."""
    journal = str(world.machines[failure.node.name].journal)
    start = failure.operation.last_rc_change
    end = start + failure.operation.exec_ms // 1000 + 1
    return any(format_journal_time(second, world.timezone) in journal for second in range(start, end + 1))


def read_logged_error(world: World, leaf: Primitive, node: str, operation: str, exit_reason: str) -> str:
    """Return the error that a node's journal has for the last failure of an operation, or ""."""
    if node not in world.machines or not world.machines[node].on:
        return ""
    journal = str(world.machines[node].journal)
    if leaf.agent_class in ("systemd", "service") and operation == "start":
        lines = _read_unit_output(journal, resolve_unit(world.machines[node], leaf.type))
    else:
        logged = find_agent_error(journal, leaf.configured_id, exit_reason)
        lines = [line.partition("ERROR: ")[2] for line in logged]
    return summarize_errors(lines)


def _read_unit_output(journal: str, unit: str) -> list[str]:
    """Return the messages that programs other than Pacemaker logged during the last failed start of a unit.

    For this journal, the result is ``["AH00526: Syntax error"]``::

        Jan 01 09:00:00 node1 systemd[1]: Starting The Apache HTTP Server...
        Jan 01 09:00:00 node1 httpd: AH00526: Syntax error
        Jan 01 09:00:00 node1 systemd[1]: httpd.service: Main process exited, ...
        Jan 01 09:00:00 node1 systemd[1]: httpd.service: Failed with result 'exit-code'.
    """
    before_failure, _, _ = journal.rpartition(f"systemd[1]: {unit}: Failed with result")
    # Drop status lines such as "Main process exited".
    without_status = re.sub(rf"(?m)^.*systemd\[1\]: {re.escape(unit)}: .*$", "", before_failure)
    # The last line that remains from systemd is "Starting ...".
    _, _, since_start = without_status.rpartition("systemd[1]: ")
    # A line has a timestamp of three words, the host, the program, and the message.
    return re.findall(r"(?m)^(?:\S+ ){4}(?!pacemaker)[\w.-]+: (.*)", since_start)
