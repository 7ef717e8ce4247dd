"""Express the last command in crm, pcs and low-level syntax."""

import json
from collections.abc import Iterable

from hasim.cib import Cib
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import get_node_cib
from hasim.session import Session, Step
from hasim.session.inputs import FaultAction, RunAction, WriteAction
from hasim.tools.equivalents import CommandLanguage, ShellCommand, translate_change, translate_runtime_command
from hasim.tools.equivalents.verbs import CRM, LOW, PCS

SHELL, PYTHON = "shell", "python"
TOOLS = {CommandLanguage.CRM: CRM, CommandLanguage.PCS: PCS, CommandLanguage.LOW_LEVEL: LOW}

ToolCommands = tuple[tuple[str, str], ...]
"""Pairs of a command syntax and a command line."""


def find_last_equivalents(session: Session, name: str = "session") -> ToolCommands:
    """Return the equivalents of the last command, or a fault as a Python call on the variable `name`."""
    worlds = [session.initial_world, *(step.world for step in session.history)]
    for before, step in reversed(list(zip(worlds, session.history, strict=False))):
        match step.input.action:
            case RunAction(at, line):
                return find_equivalents(before, at, line, step)
            case FaultAction(kind, where):
                arguments = ", ".join([f'"{kind}"', *(f"{name}={json.dumps(value)}" for name, value in where.items())])
                return ((PYTHON, f"{name}.fault({arguments})"),)
            case WriteAction():
                return ()
    return ()


def find_equivalents(before: World, node: str, line: str, step: Step) -> ToolCommands:
    """Return the equivalents of a line that led from `before` to `step`, or else the line itself."""
    commands = _flatten(translate_runtime_command(line).items()) or _derive_from_cib_change(
        get_node_cib(before, node), get_node_cib(step.world, node)
    )
    return commands or ((SHELL, line),)


def _derive_from_cib_change(before: Cib | None, after: Cib | None) -> ToolCommands:
    if before is None or after is None or before.configuration is after.configuration:
        return ()
    return _flatten(translate_change(before, after).items())


def _flatten(by_language: Iterable[tuple[CommandLanguage, list[ShellCommand]]]) -> ToolCommands:
    return tuple((TOOLS[language], command.line) for language, commands in by_language for command in commands)
