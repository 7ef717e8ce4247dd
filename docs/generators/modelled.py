"""Writes docs/reference/coverage.md from the code and the conformance results: ``python -m docs.generators.modelled``."""

from __future__ import annotations

import ast
import re
from collections import Counter
from collections.abc import Iterator
from importlib import import_module
from inspect import getdoc
from pathlib import Path

from babel.messages.pofile import read_po

import hasim
from hasim.i18n import get_template, has_message
from hasim.i18n.catalog import PO_FILES
from hasim.pacemaker.agents import list_agents
from hasim.pacemaker.fencing.agents import FENCE_AGENTS
from hasim.tools.crm.command_tree import CommandLevel
from hasim.tools.crm.root_level import ROOT as CRM
from hasim.tools.pcs.command_registry import NOT_MODELLED, NOUNS, list_commands
from hasim.tools.tool_spec_registry import list_tools
from scripts import ROOT
from tests.pacemaker.agents.real_agents import CASES
from tests.support.conformance import load_baseline

PAGE = ROOT / "docs" / "reference/coverage.md"
PACKAGE = Path(hasim.__file__).parent
HEAD = """\
# What is and is not modelled

hasim rejects a feature that it does not simulate with exit status 3, and warns about a [setting](settings.md) that it
does not simulate. This page lists the limits. It is generated from the conformance results and from the code: `python -m
docs.generators.modelled`.

## The scheduler

Decisions are those of Pacemaker 3.0. Its own regression suite is a folder of clusters, each with what Pacemaker says of
it. Each is judged six times; `pytest --tier conformance tests/pacemaker/scheduler/test_conformance.py` repeats it
after `python -m scripts.fetch_suite`, except for one case that is newer than the downloaded release.

| what is compared | right | of |
|---|---:|---:|
"""
TIERS = {
    "transition": "the transition summary",
    "actions": "the actions, one by one",
    "status": "the status after the transition",
    "summary": "the whole text of `crm_simulate -S`, word by word",
    "scores": "every score",
    "graph": "the transition graph: every action and what it waits for",
}
AFTER_SUITE = """
So nothing that the suite uses is missing: groups, clones, promotable clones, bundles, guest and remote nodes, fencing
with its topology, tickets, utilization, live migration, notifications, rules, node health, shutdown locks. Beyond the
suite, generated clusters are decided by hasim and by the real `crm_simulate`, and every difference is a failure:
`pytest --tier differential tests/differential`. Old spellings of the configuration are read as Pacemaker 3.0 reads them; its schema is not
bundled, so what only the schema forbids is found by the tools as far as `hasim/cib/schema/integrity.py` knows it.

## The world in which time passes

A decision is taken of any configuration. To *run* it takes machines, and a running cluster refuses:

"""
WORLD = """
Such a configuration can still be [decided about](../how-to/import-a-cluster.md). Of the rest:

| modelled | not modelled |
|---|---|
| machines with power, boot, files, processes, systemd units, init scripts, packages, SELinux and firewalld as far as they stand in a cluster's way | memory, load, disks that fill up |
| one network between all machines or two (`links=2`), with cut cables, cut paths, lost hosts and closed ports | loss of single packets, latency |
| disks that all machines reach, and a lost path to them; LVM, DRBD, file systems whose files move with them | how full a disk is, how long a synchronization takes |
| Corosync's membership and votequorum (two_node, wait_for_all, last_man_standing, auto_tie_breaker) and a quorum device | packets on the wire: encryption and multicast only matter where they keep nodes apart |
| Pacemaker's daemons, elections, joins, one CIB a node and how they merge, the executor, monitors, the attribute daemon with its dampening, fencing, alerts | ACLs, booth |
| Pacemaker Remote: remote nodes, guest nodes and the containers of bundles as machines, with their connections | what is in an image: a guest or a container has its host's files |
| SBD with up to three shared disks and without one, watchdogs, nodes that reset themselves | kernel dumps, disks that answer slowly |
| a clock that moves only with the session | the wall clock |

[A table](settings.md) shows how far each cluster property and meta-attribute is simulated, and which cause a warning.
Which keys of `corosync.conf` are honoured, harmless or refused is [a table of its own](settings.md#what-becomes-of-corosyncconf). Durations are
compared with those of a [recorded real cluster](../explanation/accuracy.md).

## Resource agents

| agent | what it is here | its exit statuses beside the real agent's |
|---|---|---|
"""
FENCING = """
Fence agents, with the hardware behind them: {names}.
[What is honoured of them](../explanation/fencing.md). A new agent is [a shell script](tools.md#writing-an-agent-as-a-shell-script) or [one class](../how-to/extend.md#resource-agents). Every other listed agent runs as [a stub](../how-to/extend.md#stubs).

## A configuration from elsewhere

What becomes of what is not simulated as it is on your servers:

| what hasim does | what that means |
|---|---|
"""
COMMANDS = """
## Commands and options

The simulated tools know every option and command of the real ones. How many of them are refused by name; each is marked
in [the table of commands](commands.md):

| tool | known | of these refused |
|---|---:|---:|
"""
NAMED = """
Besides, these are refused where they are met (`…` stands for what was typed):

"""


def render_page() -> str:
    """Return the whole page."""
    return "".join(
        [
            *(HEAD, *_suite(), AFTER_SUITE, *_listed(_collect_unsupported("pacemaker"))),
            *(WORLD, *_agents(), FENCING.format(names=", ".join(f"`{name}`" for name in FENCE_AGENTS)), *_intake()),
            *(COMMANDS, *_commands(), NAMED, *_listed(_collect_unsupported("tools", "linux", elements=True))),
        ]
    )


def _suite() -> Iterator[str]:
    right = load_baseline()
    for tier, description in TIERS.items():
        yield f"| {description} | {len(right[tier])} | {len(cases())} |\n"


def cases() -> set[str]:
    """Return the suite cases that pass at least one check."""
    return {name for names in load_baseline().values() for name in names}


def _listed(lines: Iterator[str]) -> Iterator[str]:
    yield from (f"* {line}\n" for line in sorted(set(lines)) if re.search(r"\w{3}", line))


def _collect_unsupported(*packages: str, elements: bool = False) -> Iterator[str]:
    """Collect the arguments of `Unsupported` in the given packages, with the element concerned if there is one."""
    for path in (path for package in packages for path in sorted((PACKAGE / package).rglob("*.py"))):
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == "Unsupported":
                yield _feature(node.args[0]) + "".join(map(_element, node.args[1:2] if elements else []))


def _feature(argument: ast.expr) -> str:
    """Return the text of a string expression, with … for interpolated and non-literal parts."""
    parts = argument.values if isinstance(argument, ast.JoinedStr) else [argument]
    return "".join(str(part.value) if isinstance(part, ast.Constant) else "…" for part in parts)


def _element(argument: ast.expr) -> str:
    """Return the element to which a refusal is limited, if any."""
    return " of a bundle" if isinstance(argument, ast.Constant) and argument.value == "bundle" else ""


def _agents() -> Iterator[str]:
    import_module("hasim.pacemaker.agents.import_all")
    descriptions: dict[str, list[str]] = {}
    compared = Counter(f"ocf:heartbeat:{case.agent}" for case in CASES)
    agents = {name: agent for name, agent in list_agents().items() if type(agent).__module__.startswith("hasim.")}
    for name, agent in sorted(agents.items()):
        if ":" in name and not name.startswith("stonith:"):
            descriptions.setdefault(_get_summary(type(agent)), []).append(name)
    for text, names in descriptions.items():
        count = sum(compared[name] for name in names)
        yield f"| {', '.join(f'`{name}`' for name in names)} | {text} | {f'{count} actions' if count else ''} |\n"


def _get_summary(kind: type) -> str:
    """Return the first line of the class's docstring, without a leading agent name."""
    summary = (getdoc(kind) or "").partition("\n")[0]
    text = summary.partition(": ")[2] if summary.startswith("ocf:") else summary
    if not text:
        raise ValueError(f"The docstring of {kind.__name__} does not describe the agent")
    return f"{text[:1].upper()}{text[1:]}"


def _intake() -> Iterator[str]:
    with PO_FILES["en"].open("rb") as file:
        keys = [message.id[0] if message.pluralizable else message.id for message in read_po(file)]
    for key in keys:
        if re.fullmatch(r"own\..*\.done", key) and key != "own.column.done":
            done, means = (get_template(key.removesuffix("done") + part, "en", count=2) for part in ("done", "means"))
            for name in re.findall(r"\{(\w+)\}", done):
                if has_message(f"own.count.{name}"):
                    done = done.replace(f"{{{name}}}", get_template(f"own.count.{name}", "en", count=2))
            yield re.sub(r"\{\w+\}", "…", f"| {done} | {means} |\n")


def _commands() -> Iterator[str]:
    for spec in list_tools():
        yield _counted(spec.name, [option.modelled for option in spec.options], "options")
    yield _counted("crm", list(_modelled(CRM)), "commands")
    pcs = [command.modelled for noun in NOUNS for command in list_commands(noun)]
    yield _counted("pcs", [*pcs, *(False for _ in NOT_MODELLED)], "commands")


def _modelled(level: CommandLevel) -> Iterator[bool]:
    yield from (command.modelled for command in level.commands.values())
    for below in level.levels.values():
        yield from _modelled(below)


def _counted(name: str, modelled: list[bool], description: str) -> str:
    return f"| [`{name}`](commands.md#{name}) | {len(modelled)} {description} | {modelled.count(False)} |\n"


if __name__ == "__main__":
    PAGE.write_text(render_page(), encoding="utf-8")
