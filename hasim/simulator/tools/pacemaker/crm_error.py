"""`crm_error`: explains error numbers of Pacemaker's functions and tools."""

import re

from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.exit_codes import load_codes
from hasim.simulator.tools.common.options import ParsedArgs
from hasim.simulator.tools.common.tool_spec import load_tool, tool_program

TOOL = load_tool("crm_error")
_NO_NUMBER = -(2**31)
"""The value used for a non-numeric argument."""


@tool_program(TOOL)
def crm_error(context: ProgramContext, parsed: ParsedArgs) -> int:
    """Describe the given error numbers, or list all of them if none is given."""
    listing = "list" in parsed or not parsed.words
    table = _select_table(parsed)
    numbers = sorted(table) if listing else map(_parse_leading_int, parsed.words)
    for number in numbers:
        name, text = _describe_code(number, table, parsed)
        shows_name = "name" in parsed
        if listing:
            context.out(f"{number:5d}: {name:<26}  {text}\n" if shows_name else f"{number:5d}: {text}\n")
        else:
            context.out(f"{name} - {text}\n" if shows_name else f"{text}\n")
    return 0


def _parse_leading_int(word: str) -> int:
    digits = re.match(r"\s*[+-]?\d+", word)
    if digits:
        return int(digits[0])
    return 0 if not word else _NO_NUMBER


def _select_table(parsed: ParsedArgs) -> dict[int, list[str]]:
    if "exit" in parsed:
        return load_codes("exit")
    if "rc" in parsed:
        return load_codes("result", "system")
    return {0: load_codes("result")[0]} | load_codes("system", "legacy")


def _describe_code(number: int, table: dict[int, list[str]], parsed: ParsedArgs) -> list[str]:
    if "exit" in parsed:
        return table.get(number, ["CRM_EX_UNKNOWN", "Unknown exit status"])
    key = number if "rc" in parsed else abs(number)
    return table.get(key, ["Unknown", f"Unknown error {key}" if 0 < key < -_NO_NUMBER else "Error"])
