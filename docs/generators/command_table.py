"""Generate the tables of docs/reference/commands.md from the command definitions."""

from __future__ import annotations

from collections.abc import Iterator
from importlib import import_module

from hasim.linux.programs.registry import list_programs
from hasim.tools.crm.command_tree import CommandLevel, CrmCommand
from hasim.tools.crm.root_level import ROOT
from hasim.tools.options import Option, OptionArity
from hasim.tools.pcs.command_registry import NOT_MODELLED, NOUNS, list_commands
from hasim.tools.tool_spec import ToolSpec
from hasim.tools.tool_spec_registry import list_tools
from scripts import ROOT as PROJECT

PAGE = PROJECT / "docs" / "reference/commands.md"
HEAD = """\
# Commands

What can be typed on a simulated node, or with `CIB_file=cib.xml hasim COMMAND` on a file. This page is generated from
the definitions that also serve parsing, help and completion: `python -m docs.generators.command_table`. What is marked
**no** exists in the real tool and is refused by name; what is marked *without effect* is taken and changes nothing
([why](#options-of-the-programs)).
"""


def render_page() -> str:
    """Return the whole page."""
    import_module("hasim.tools.shell_runner")  # which knows of the programs of the system
    return "\n".join(
        [HEAD, *_overview(), *(line for spec in list_tools() for line in _tool(spec)), *_crm(), *_pcs(), *_others()]
    )


def _overview() -> Iterator[str]:
    yield from ("## Tools", "", "| tool | options | of these refused | |", "|---|---:|---:|---|")
    for spec in list_tools():
        refused = sum(not option.modelled for option in spec.options)
        yield f"| [`{spec.name}`](#{spec.name}) | {len(spec.options)} | {refused} | {spec.summary} |"
    yield ""


def _tool(spec: ToolSpec) -> Iterator[str]:
    yield from (f"### {spec.name}", "", spec.summary, "", "| option | supported | |", "|---|---|---|")
    yield from (_row(option) for option in spec.options)
    yield ""


def _row(option: Option) -> str:
    value = {OptionArity.NOTHING: "", OptionArity.VALUE: "=VALUE", OptionArity.MAYBE: "[=VALUE]"}[option.takes]
    short = [f"-{option.short}"] if option.short else []
    spellings = ", ".join(f"`{spelling}`" for spelling in (*short, *(f"--{long}{value}" for long in option.spellings)))
    return f"| {spellings} | {_how(option)} | {option.help if option.modelled else ''} |"


def _how(option: Option) -> str:
    return "**no**" if not option.modelled else "without effect" if option.idle else "yes"


def _crm() -> Iterator[str]:
    yield from ("## crm", "", "| command | supported | |", "|---|---|---|")
    yield from _level(ROOT, "crm")
    yield ""


def _level(level: CommandLevel, path: str) -> Iterator[str]:
    for name, command in sorted(level.commands.items()):
        yield _crm_row(command, f"{path} {name}")
    for name, below in sorted(level.levels.items()):
        yield from _level(below, f"{path} {name}")


def _crm_row(command: CrmCommand, path: str) -> str:
    others = f" (also {', '.join(f'`{alias}`' for alias in command.aliases)})" if command.aliases else ""
    text = command.help.partition("\n")[0].replace("|", "\\|")
    typed = f"{path} {command.usage}".rstrip().replace("|", "\\|")
    return f"| `{typed}`{others} | {'yes' if command.modelled else '**no**'} | {text} |"


def _pcs() -> Iterator[str]:
    note = "The commands of pcs 0.11. Dialects 1.1 and 3.0 have [other releases](tools.md#releases)."
    yield from ("## pcs", "", note, "", "| command | supported | |", "|---|---|---|")
    for noun in NOUNS:
        for command in sorted(list_commands(noun), key=lambda command: command.path):
            words = " ".join(word for word in command.path if word != "*")
            options = [
                name for name in command.options if name not in ("-f", "--wait") and name not in command.arguments
            ]
            typed = " ".join(["pcs", words, command.arguments, *(f"[{name}]" for name in options)]).replace("|", "\\|")
            text = " ".join(command.help.split()).replace("|", "\\|")
            yield f"| `{' '.join(typed.split())}` | {'yes' if command.modelled else '**no**'} | {text} |"
    for noun in NOT_MODELLED:
        yield f"| `pcs {noun} ...` | **no** | |"
    yield ""


def _others() -> Iterator[str]:
    known = {spec.name for spec in list_tools()} | {"crm", "pcs"}
    others = ", ".join(f"`{name}`" for name in list_programs() if name not in known)
    yield from ("## Other programs", "", others, "")


if __name__ == "__main__":
    PAGE.write_text(render_page(), encoding="utf-8")
