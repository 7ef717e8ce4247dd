"""`crm_error`: explains error numbers of Pacemaker's functions and tools."""

from __future__ import annotations

import re
from collections.abc import Iterator

from hasim.cib import Element
from hasim.linux.programs.context import ProgramContext
from hasim.tools.common.exit_codes import EXITS, LEGACY, RESULTS, SYSTEM
from hasim.tools.common.options import Option, ParsedArgs
from hasim.tools.common.tool_spec import HELP, PLAIN_FORMAT, VERBOSE, VERSION, ToolSpec, tool_program

TOOL = ToolSpec(
    "crm_error",
    "Look up the meaning of an error code.",
    (
        *(*PLAIN_FORMAT, VERSION, VERBOSE, HELP),
        Option("name", "n", "name", help="also show the name of the constant"),
        Option("list", "l", "list", help="list all codes"),
        Option("exit", "X", "exit", help="interpret the codes as exit statuses"),
        Option("rc", "r", "rc", help="interpret the codes as function return codes"),
    ),
)
_NO_NUMBER = -(2**31)
"""The value of an argument that is not a number."""
Meaning = tuple[int, str, str]
"""An error number, its name, and its description."""


@tool_program(TOOL)
def crm_error(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Describe the given error numbers, or list all of them if none is given."""
    listing = "list" in parsed or not parsed.words
    codes = (
        _list_codes(parsed) if listing else (_describe_code(_parse_leading_int(word), parsed) for word in parsed.words)
    )
    for number, name, text in codes:
        named = {"name": name} if "name" in parsed else {}
        parsed.content.append(Element("result-code", {"code": str(number), **named, "description": text}))
        if listing:
            context.out(f"{number:5d}: {name:<26}  {text}\n" if named else f"{number:5d}: {text}\n")
        else:
            context.out(f"{name} - {text}\n" if named else f"{text}\n")
    return 0


def _parse_leading_int(word: str) -> int:
    digits = re.match(r"\s*[+-]?\d+", word)
    return int(digits[0]) if digits else 0 if not word else _NO_NUMBER


def _list_codes(parsed: ParsedArgs) -> Iterator[Meaning]:
    if "exit" in parsed:
        table = EXITS
    elif "rc" in parsed:
        table = RESULTS | SYSTEM
    else:
        table = {0: RESULTS[0]} | SYSTEM | LEGACY
    return ((number, *table[number]) for number in sorted(table))


def _describe_code(number: int, parsed: ParsedArgs) -> Meaning:
    if "exit" in parsed:
        return (number, *EXITS.get(number, ("CRM_EX_UNKNOWN", "Unknown exit status")))
    if "rc" in parsed:
        table, key = RESULTS | SYSTEM, number
    else:
        table, key = {0: RESULTS[0]} | SYSTEM | LEGACY, abs(number)
    unknown = f"Unknown error {key}" if 0 < key < -_NO_NUMBER else "Error"
    return (number, *table.get(key, ("Unknown", unknown)))
