"""Say what a command does in words that are the same for crmsh and pcs."""

from typing import Final

from hasim.replay.log.inputs import RunAction
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_node_cib
from hasim.simulator.tools.equivalents import CommandLanguage, generate_commands, translate_runtime_command

_CONSTRAINTS: Final = ("location", "colocation", "order")


def describe_purpose(before: World, step: Step) -> str:
    """Return the start of the crm command that does what a step did, or "" if there is none.

    The rest is left out, because pcs adds operations and chooses the IDs of constraints.
    """
    action = step.input.action
    if not isinstance(action, RunAction):
        return ""
    commands = translate_runtime_command(action.line, before.dialect).get(CommandLanguage.CRM)
    if not commands:
        old, new = get_node_cib(before, action.node), get_node_cib(step.world, action.node)
        if old is not None and new is not None:
            commands = generate_commands(old, new, CommandLanguage.CRM, before.dialect)
    words = commands[0].line.split()[:4] if commands else []
    is_constraint = any(word in _CONSTRAINTS for word in words[2:3])
    return " ".join(words[:3] if is_constraint else words)
