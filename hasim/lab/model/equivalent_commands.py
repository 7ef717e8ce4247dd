"""Finds the equivalents of a command in crm, in pcs and with the low-level tools."""

import json
from collections.abc import Iterable

from hasim.cib import Cib
from hasim.pacemaker import World
from hasim.pacemaker.cluster_status import cib
from hasim.session import Session, Step
from hasim.session.inputs import Fault, Run, Write
from hasim.tools.equivalents import Command, Language, equivalents, same_as
from hasim.tools.equivalents.verbs import CRM, LOW, PCS

SHELL, PYTHON = "shell", "python"
TOOLS = {Language.CRM: CRM, Language.PCS: PCS, Language.LOW_LEVEL: LOW}

Said = tuple[tuple[str, str], ...]
"""Pairs of a family of tools and a command line."""


def last_command(session: Session, name: str = "session") -> Said:
    """The equivalents of the last command in the session; a fault is given as a call in Python.

    `name` is that of the notebook's variable that holds the session.
    """
    worlds = [session.origin, *(step.world for step in session.history)]
    for before, step in reversed(list(zip(worlds, session.history, strict=False))):
        match step.input.action:
            case Run(at, line):
                return in_words(before, at, line, step)
            case Fault(kind, where):
                words = ", ".join([f'"{kind}"', *(f"{name}={json.dumps(value)}" for name, value in where.items())])
                return ((PYTHON, f"{name}.fault({words})"),)
            case Write():
                return ()
    return ()


def in_words(before: World, node: str, line: str, step: Step) -> Said:
    """The equivalents of a line that was run in the world `before`, or the line itself. `step` is its result."""
    said = _said(same_as(line).items()) or _changed(cib(before, node), cib(step.world, node))
    return said or ((SHELL, line),)


def _changed(before: Cib | None, after: Cib | None) -> Said:
    if before is None or after is None or before.configuration is after.configuration:
        return ()
    return _said(equivalents(before, after).items())


def _said(found: Iterable[tuple[Language, list[Command]]]) -> Said:
    return tuple((TOOLS[language], each.line) for language, commands in found for each in commands)
