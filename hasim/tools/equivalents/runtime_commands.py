"""Equivalents of commands that do not change the configuration, such as status, cleanup, restart, and fence.

A table lists the forms of each command in the three languages. A command line matches regardless of how its options
are spelled. Words in braces are placeholders for names.
"""

from __future__ import annotations

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache

from hasim.cib import CibError, Dialect
from hasim.tools.common.options import UsageError, parse_args
from hasim.tools.common.tool_spec import get_tool
from hasim.tools.equivalents.language import CommandLanguage, ShellCommand, make_command
from hasim.tools.equivalents.pcs_releases import adapt_pcs_command
from hasim.tools.equivalents.verbs import get_verb, select_optional_parts

Row = tuple[Sequence[str], Sequence[str], Sequence[str]]


def _from_verb(name: str, *optional: str) -> Row:
    """Build a row from the verb table, including the given optional arguments."""
    templates = get_verb(name).get_templates().values()
    crm, pcs, low = (select_optional_parts(form, optional).replace("{target}", "{resource}") for form in templates)
    return [crm], [pcs], [low]


ROWS: Sequence[Row] = (
    (["crm status", "crm st"], ["pcs status", "pcs cluster status"], ["crm_mon --one-shot", "crm_mon -1 --inactive"]),
    (["crm status full"], ["pcs status --full"], ["crm_mon --one-shot --inactive --show-node-attributes --failcounts"]),
    (["crm configure show"], ["pcs config", "pcs config show"], ["cibadmin --query --scope configuration"]),
    (["crm configure show xml"], ["pcs cluster cib"], ["cibadmin --query"]),
    (["crm configure verify"], ["pcs cluster verify"], ["crm_verify --live-check"]),
    (["crm configure ptest scores", "crm resource scores"], [], ["crm_simulate --live-check --show-scores"]),
    (["crm resource status", "crm resource list"], ["pcs resource status", "pcs resource"], ["crm_resource --list"]),
    (
        ["crm resource locate {resource}", "crm resource status {resource}"],
        ["pcs resource status {resource}"],
        ["crm_resource --resource {resource} --locate"],
    ),
    (
        ["crm configure show {resource}"],
        ["pcs resource config {resource}"],
        ["crm_resource --resource {resource} --query-xml"],
    ),
    (
        ["crm resource constraints {resource}"],
        ["pcs constraint ref {resource}"],
        ["crm_resource --resource {resource} --constraints"],
    ),
    ([], [], ["crm_resource --resource {resource} --why"]),
    _from_verb("cluster.cleanup"),
    _from_verb("resource.cleanup"),
    _from_verb("resource.cleanup", "node"),
    _from_verb("cluster.refresh"),
    _from_verb("resource.refresh"),
    _from_verb("resource.refresh", "node"),
    _from_verb("resource.restart"),
    ([], ["pcs status wait"], ["crm_resource --wait"]),
    (
        ["crm resource failcount {resource} show {node}"],
        ["pcs resource failcount show {resource} node={node}"],
        ["crm_failcount --query --resource {resource} --node {node}"],
    ),
    _from_verb("resource.failcount-delete"),
    (["crm resource operations"], [], ["crm_resource --list-operations"]),
    (["crm ra info {agent}"], ["pcs resource describe {agent}"], ["crm_resource --show-metadata {agent}"]),
    (["crm node server"], ["pcs status nodes"], ["crm_node --list"]),
    (["crm node fence {node}"], ["pcs stonith fence {node}"], ["stonith_admin --reboot {node}"]),
    (["crm node clearstate {node}"], ["pcs stonith confirm {node}"], ["stonith_admin --confirm {node}"]),
    ([], ["pcs stonith history show {node}"], ["stonith_admin --history {node}"]),
    _from_verb("node.cluster-start"),
    (["crm cluster stop"], ["pcs cluster stop"], ["systemctl stop pacemaker corosync", "systemctl stop pacemaker"]),
    (["crm cluster start --all"], ["pcs cluster start --all"], []),
    (["crm cluster stop --all"], ["pcs cluster stop --all"], []),
    (["crm cluster start {node}"], ["pcs cluster start {node}"], []),
    (["crm cluster stop {node}"], ["pcs cluster stop {node}"], []),
    (["crm cluster enable"], ["pcs cluster enable"], ["systemctl enable corosync pacemaker"]),
    (["crm cluster disable"], ["pcs cluster disable"], ["systemctl disable corosync pacemaker"]),
    (["crm corosync status quorum"], ["pcs quorum status"], ["corosync-quorumtool -s", "corosync-quorumtool"]),
    (["crm corosync status ring", "crm corosync status"], ["pcs status corosync"], ["corosync-cfgtool -s"]),
    (["crm corosync show"], ["pcs cluster corosync"], ["cat /etc/corosync/corosync.conf"]),
    (["crm corosync reload"], ["pcs cluster reload corosync"], ["corosync-cfgtool -R"]),
)
"""The crm, pcs, and low-level forms of each command. All forms are recognized, but only the first is displayed."""
_IGNORED_OPTIONS = frozenset({"quiet", "quieter", "verbose", "force", "sync", "as-html"})
"""The options that are ignored when matching commands."""
_TOOLS = ("crm_mon", "crm_resource", "crm_failcount", "crm_node", "crm_verify", "cibadmin", "stonith_admin")

Form = tuple[tuple[str, str | None], ...]
"""A parsed command line, as (option, value) and (position, word) pairs."""


def translate_runtime_command(
    line: str, dialect: Dialect = Dialect.V2_1
) -> Mapping[CommandLanguage, list[ShellCommand]]:
    """Return the equivalent in each language of a command that does not change the configuration.

    The result is empty if the line is unknown or changes the configuration (see `translate_change`). A
    language without an equivalent has an empty list. The dialect selects the release of pcs.
    """
    form = _parse_form(line)
    for row in _adapt_rows(dialect) if form is not None else ():
        for template in (template for variants in row for template in variants):
            names = _match(_parse_template(template), form or ())
            if names is not None:
                commands = zip(CommandLanguage, _fill_templates(row, names), strict=True)
                return dict(commands)
    return {}


@cache
def _adapt_rows(dialect: Dialect) -> list[Row]:
    """Return the table with the pcs commands of a dialect."""
    return [
        (crm, [adapted for form in pcs if (adapted := adapt_pcs_command(form, dialect))], low) for crm, pcs, low in ROWS
    ]


def _fill_templates(row: Row, names: Mapping[str, str]) -> Iterator[list[ShellCommand]]:
    """Yield the first form of each language, with the names filled in."""
    for variants in row:
        lines = [[word.format(**names) for word in template.split()] for template in variants[:1]]
        yield [make_command(*words) for words in lines]


@cache
def _parse_template(line: str) -> Form:
    form = _parse_form(line)
    assert form is not None
    return form


def _parse_form(line: str) -> Form | None:
    """Parse a command line. Return None if it is empty or has invalid quotes or options."""
    try:
        words = shlex.split(line)
    except ValueError:
        return None
    if not words:
        return None
    if words[0] in _TOOLS:
        return _parse_tool_form(words[0], words[1:])
    return tuple((str(index), word) for index, word in enumerate(words))


def _parse_tool_form(name: str, arguments: Sequence[str]) -> Form | None:
    known = get_tool(name)
    if known is None:
        return None
    # Also accept options that are not simulated.
    options = [replace(option, simulated=True) for option in known.options]
    try:
        parsed = parse_args(options, arguments)
    except (UsageError, CibError):
        return None
    given = {
        ("node" if option == "host" else option): value
        for option, value in parsed.given
        if option not in _IGNORED_OPTIONS
    }
    return ("program", name), *sorted(given.items()), *((str(index), word) for index, word in enumerate(parsed.words))


def _match(template: Form, form: Form) -> Mapping[str, str] | None:
    """Return the placeholder values if a command line matches the template, or else None."""
    if len(template) != len(form):
        return None
    names: dict[str, str] = {}
    for (key, wanted), (other, actual) in zip(template, form, strict=True):
        if key != other or (wanted is None) != (actual is None):
            return None
        if wanted is None or actual is None or wanted == actual:
            continue
        head, brace, rest = wanted.partition("{")
        if not brace or not actual.startswith(head) or actual.startswith("-") or len(actual) == len(head):
            return None
        names[rest.rstrip("}")] = actual[len(head) :]
    return names
