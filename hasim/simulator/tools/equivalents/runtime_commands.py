"""Equivalents of commands that do not change the configuration, such as status, cleanup, restart, and fence.

``data/runtime_commands.toml`` lists the forms of each command in the three languages. A command line matches regardless
of how its options are spelled.
"""

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from typing import Any

from hasim.core.cib import CibError, Dialect
from hasim.data import load_toml
from hasim.simulator.tools.common.options import UsageError, parse_args
from hasim.simulator.tools.common.tool_spec import get_tool
from hasim.simulator.tools.equivalents.language import CommandLanguage, ShellCommand, make_command
from hasim.simulator.tools.equivalents.pcs_releases import adapt_pcs_command
from hasim.simulator.tools.equivalents.verbs import get_verb, select_optional_parts

Row = tuple[Sequence[str], Sequence[str], Sequence[str]]
_IGNORED_OPTIONS = frozenset({"quiet", "quieter", "verbose", "force", "sync", "as-html"})
"""The options that are ignored when matching commands."""
_TOOLS = ("crm_mon", "crm_resource", "crm_failcount", "crm_node", "crm_verify", "cibadmin", "stonith_admin")

Form = tuple[tuple[str, str | None], ...]
"""A parsed command line, as (option, value) and (position, word) pairs."""


def _build_row(entry: Mapping[str, Any]) -> Row:
    """Build a row from an entry of the data file, which lists the forms or refers to a verb."""
    if "verb" not in entry:
        return entry.get("crm", []), entry.get("pcs", []), entry.get("low", [])
    templates, optional = get_verb(entry["verb"]).get_templates().values(), entry.get("optional", ())
    crm, pcs, low = (select_optional_parts(form, optional).replace("{target}", "{resource}") for form in templates)
    return [crm], [pcs], [low]


def load_rows() -> list[Row]:
    """Return the crm, pcs, and low-level forms of each command."""
    return [_build_row(entry) for entry in load_toml("runtime_commands")["command"]]


def translate_runtime_command(
    line: str, dialect: Dialect = Dialect.V2_1
) -> Mapping[CommandLanguage, list[ShellCommand]]:
    """Return the equivalent in each language of a command that does not change the configuration.

    The result is empty if the line is unknown or changes the configuration (see `translate_change`). A
    language without an equivalent has an empty list. The dialect selects the release of pcs.
    """
    form = _parse_form(line)
    if form is None:
        return {}
    for row in _adapt_rows(dialect):
        for template in (template for variants in row for template in variants):
            names = _match(_parse_template(template), form)
            if names is not None:
                commands = zip(CommandLanguage, _fill_templates(row, names), strict=True)
                return dict(commands)
    return {}


@cache
def _adapt_rows(dialect: Dialect) -> list[Row]:
    """Return the table with the pcs commands of a dialect."""
    return [
        (crm, [adapted for form in pcs if (adapted := adapt_pcs_command(form, dialect))], low)
        for crm, pcs, low in load_rows()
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
    except UsageError, CibError:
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
