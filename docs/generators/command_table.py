"""Generate the tables of docs/reference/commands.md from the command definitions."""

from collections.abc import Iterator
from importlib import import_module

from hasim.simulator.linux.programs.registry import list_programs
from hasim.simulator.tools.common.options import Option, OptionArity
from hasim.simulator.tools.common.tool_spec import ToolSpec, list_tools
from hasim.simulator.tools.crm.command_tree import CommandLevel, CrmCommand
from hasim.simulator.tools.crm.root_level import ROOT
from hasim.simulator.tools.pcs.command_registry import NOUNS, UNSUPPORTED_NOUNS, list_commands


def render_tools() -> Iterator[str]:
    """Yield an overview of the low-level tools, and the options of each."""
    import_module("hasim.simulator.tools.runtime.shell_runner")  # registers the programs
    yield from ("| Tool | Purpose |", "|---|---|")
    yield from (f"| [`{spec.name}`](#{spec.name}) | {spec.summary} |" for spec in list_tools())
    for spec in list_tools():
        yield from _render_tool(spec)


def _render_tool(spec: ToolSpec) -> Iterator[str]:
    yield from ("", f"### {spec.name}", "", spec.summary, "", "| Option | Simulated | Description |", "|---|---|---|")
    yield from (_format_option_row(option) for option in spec.options)


def _format_option_row(option: Option) -> str:
    value = {OptionArity.NOTHING: "", OptionArity.VALUE: "=VALUE", OptionArity.MAYBE: "[=VALUE]"}[option.takes]
    short = [f"-{option.short}"] if option.short else []
    spellings = ", ".join(f"`{spelling}`" for spelling in (*short, *(f"--{long}{value}" for long in option.spellings)))
    return f"| {spellings} | {_format_support(option)} | {_format_sentence(option.help) if option.simulated else ''} |"


def _format_sentence(text: str) -> str:
    """Capitalize a help text and end it with a period."""
    return f"{text[:1].upper()}{text[1:].removesuffix('.')}." if text else ""


def _format_support(option: Option) -> str:
    return "**no**" if not option.simulated else "no effect" if option.ignored else "yes"


def render_crm() -> Iterator[str]:
    """Yield the table of crm commands."""
    yield from ("| Command | Simulated | Description |", "|---|---|---|")
    yield from _render_level(ROOT, "crm")


def _render_level(level: CommandLevel, path: str) -> Iterator[str]:
    for name, command in sorted(level.commands.items()):
        yield _format_crm_row(command, f"{path} {name}")
    for name, sublevel in sorted(level.levels.items()):
        yield from _render_level(sublevel, f"{path} {name}")


def _format_crm_row(command: CrmCommand, path: str) -> str:
    others = f" (also {', '.join(f'`{alias}`' for alias in command.aliases)})" if command.aliases else ""
    text = command.help.partition("\n")[0]
    summary, _, usage = text.partition(": ")
    has_usage = usage.partition(" ")[0] in (command.name, *command.aliases)
    text = f"{_format_sentence(summary)} Usage: `{usage}`" if has_usage else _format_sentence(text)
    text = text.replace("|", "\\|")
    typed = f"{path} {command.usage}".rstrip().replace("|", "\\|")
    return f"| `{typed}`{others} | {'yes' if command.simulated else '**no**'} | {text} |"


def render_pcs() -> Iterator[str]:
    """Yield the table of pcs commands."""
    yield from ("| Command | Simulated | Description |", "|---|---|---|")
    for noun in NOUNS:
        for command in sorted(list_commands(noun), key=lambda command: command.path):
            words = " ".join(word for word in command.path if word != "*")
            options = [
                name for name in command.options if name not in ("-f", "--wait") and name not in command.arguments
            ]
            typed = " ".join(["pcs", words, command.arguments, *(f"[{name}]" for name in options)]).replace("|", "\\|")
            text = _format_sentence(" ".join(command.help.split())).replace("|", "\\|")
            yield f"| `{' '.join(typed.split())}` | {'yes' if command.simulated else '**no**'} | {text} |"
    for noun in UNSUPPORTED_NOUNS:
        yield f"| `pcs {noun} ...` | **no** | |"


def render_programs() -> Iterator[str]:
    """Yield the names of all other simulated programs."""
    import_module("hasim.simulator.tools.runtime.shell_runner")  # registers the programs
    known = {spec.name for spec in list_tools()} | {"crm", "pcs"}
    yield ", ".join(f"`{name}`" for name in list_programs() if name not in known)
