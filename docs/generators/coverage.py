"""Generate the tables that describe what is simulated, from the code and the conformance results."""

import re
from collections import Counter
from collections.abc import Iterator
from importlib import import_module
from inspect import getdoc

from babel.messages.pofile import read_po

from hasim.i18n import get_template, has_message
from hasim.i18n.catalog import PO_FILES
from hasim.simulator.stack.agents import list_agents
from hasim.simulator.stack.fencing.agents import FENCE_AGENTS
from hasim.simulator.tools.common.tool_spec import list_tools
from hasim.simulator.tools.crm.command_tree import CommandLevel
from hasim.simulator.tools.crm.root_level import ROOT as CRM
from hasim.simulator.tools.pcs.command_registry import NOUNS, UNSUPPORTED_NOUNS, list_commands
from tests.simulator.stack.agents.real_agents import CASES
from tests.support.conformance import load_baseline


def cases() -> set[str]:
    """Return the suite cases that pass at least one check."""
    return {name for names in load_baseline().values() for name in names}


def render_agents() -> Iterator[str]:
    """Yield the table of resource agents, and the names of the fence agents."""
    yield from ("| Agent | Model | Compared with the real agent |", "|---|---|---|")
    import_module("hasim.simulator.stack.agents.import_all")
    descriptions: dict[str, list[str]] = {}
    compared = Counter(f"ocf:heartbeat:{case.agent}" for case in CASES)
    agents = {name: agent for name, agent in list_agents().items() if type(agent).__module__.startswith("hasim.")}
    for name, agent in sorted(agents.items()):
        if ":" in name and not name.startswith("stonith:"):
            descriptions.setdefault(_get_summary(type(agent)), []).append(name)
    for text, names in descriptions.items():
        count = sum(compared[name] for name in names)
        yield f"| {', '.join(f'`{name}`' for name in names)} | {text} | {f'{count} actions' if count else ''} |"
    yield from (
        "",
        f"These fence agents control simulated hardware: {', '.join(f'`{name}`' for name in FENCE_AGENTS)}.",
    )


def _get_summary(kind: type) -> str:
    """Return the first line of the class's docstring, without a leading agent name."""
    summary = (getdoc(kind) or "").partition("\n")[0]
    text = summary.partition(": ")[2] if summary.startswith("ocf:") else summary
    if not text:
        raise ValueError(f"The docstring of {kind.__name__} does not describe the agent")
    return f"{text[:1].upper()}{text[1:]}"


def render_import_notes() -> Iterator[str]:
    """Yield the table of the notes that an import can report."""
    yield from ("| Note | Consequence |", "|---|---|")
    with PO_FILES["en"].open("rb") as file:
        keys = [message.id[0] if message.pluralizable else message.id for message in read_po(file)]
    for key in keys:
        if re.fullmatch(r"import\..*\.handling", key) and key != "import.column.handling":
            handling, consequence = (
                get_template(key.removesuffix("handling") + part, "en", count=2) for part in ("handling", "consequence")
            )
            for name in re.findall(r"\{(\w+)\}", handling):
                if has_message(f"import.count.{name}"):
                    handling = handling.replace(f"{{{name}}}", get_template(f"import.count.{name}", "en", count=2))
            yield re.sub(r"\{\w+\}", "…", f"| {handling} | {consequence} |")


def render_tool_counts() -> Iterator[str]:
    """Yield the number of options or commands that each tool has, and the number that are not simulated."""
    yield from ("| Tool | Recognized | Not simulated |", "|---|---:|---:|")
    for spec in list_tools():
        yield _format_count_row(spec.name, [option.simulated for option in spec.options], "options")
    yield _format_count_row("crm", list(_iter_support(CRM)), "commands")
    pcs = [command.simulated for noun in NOUNS for command in list_commands(noun)]
    yield _format_count_row("pcs", [*pcs, *(False for _ in UNSUPPORTED_NOUNS)], "commands")


def _iter_support(level: CommandLevel) -> Iterator[bool]:
    yield from (command.simulated for command in level.commands.values())
    for sublevel in level.levels.values():
        yield from _iter_support(sublevel)


def _format_count_row(name: str, simulated: list[bool], description: str) -> str:
    return f"| [`{name}`](commands.md#{name}) | {len(simulated)} {description} | {simulated.count(False)} |"
