"""Definitions of Pacemaker's low-level tools, and their shared command-line handling.

A `ToolSpec` is used for parsing, the usage text, completion, and the command reference. `ParserStyle` records whether
the real tool uses GLib's option parser or getopt, or is a shell script, because each reports usage errors differently.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import Enum
from functools import cache
from typing import Any

from hasim.core.cib import Dialect, Unsupported
from hasim.data import load_table, split_toml
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.options import OptionError
from hasim.simulator.linux.programs.registry import Program, program
from hasim.simulator.tools.common.exit_codes import describe_exit_status
from hasim.simulator.tools.common.options import (
    Option,
    ParsedArgs,
    UsageError,
    build_options,
    format_usage,
    parse_args,
)
from hasim.simulator.tools.common.shadow_cib import run_in_shadow
from hasim.simulator.tools.common.version import build_version_element, format_version
from hasim.simulator.tools.common.xml_output import render_xml_result

NEEDS_FORCE = "The supplied command is considered dangerous.  It can destroy a cluster, so it runs only with --force."
_USAGE = 64


class ParserStyle(Enum):
    """The option parser of the real tool, which determines how usage errors are reported."""

    GLIB = "glib"
    C = "c"
    SCRIPT = "script"


@dataclass(frozen=True, slots=True)
class ToolSpec:
    """The definition of one program: its name, its summary, all its options, and how it reports errors."""

    name: str
    summary: str
    options: tuple[Option, ...]
    parser_style: ParserStyle = ParserStyle.GLIB
    usage_status: int = _USAGE
    unknown_form: tuple[str, int] = ("{name}: Error creating output format {form}: Unknown output format", 1)
    """The message for an unknown output format, and the exit status."""
    refused_forms: tuple[str, ...] = ()
    """Output formats of the real tool that are not simulated."""
    errors_to_stderr: bool = False
    """Whether errors are written to standard error instead of being included in the formatted output."""
    earlier_options: tuple[str, ...] = ()
    """The spellings of options that Pacemaker 1.1 has but 2.1.5 lacks. They are not simulated."""
    later_options: tuple[str, ...] = ()
    """The spellings of options that were added after Pacemaker 2.1.5. They are not simulated."""

    @property
    def usage(self) -> str:
        """The text that --help prints."""
        return format_usage(self.name, self.summary, self.options)

    def get_options(self, dialect: Dialect) -> tuple[Option, ...]:
        """Return the tool's options with the spellings of one dialect."""
        if not dialect.accepts_legacy_options:
            return self.options
        return tuple(replace(option, aliases=option.aliases + option.legacy_aliases) for option in self.options)


@cache
def load_tool(name: str) -> ToolSpec:
    """Return the definition of a tool in ``data/tools.toml``. Raises KeyError for any other program."""
    table = load_table("tools", name)
    fields: dict[str, Any] = {**table, "options": build_options(table["options"])}
    fields["parser_style"] = ParserStyle(table.get("parser_style", ParserStyle.GLIB))
    return ToolSpec(name, **fields)


def list_tools() -> list[ToolSpec]:
    """Return all tool definitions, sorted by name."""
    return [load_tool(name) for name in sorted(split_toml("tools"))]


def get_tool(name: str) -> ToolSpec | None:
    """Return the definition of a tool, or None for a program that has none."""
    return load_tool(name) if name in split_toml("tools") else None


def parse_command_line(tool: ToolSpec, context: ProgramContext, arguments: list[str]) -> ParsedArgs | int:
    """Parse the command line and handle `--help` and `--version`.

    Returns the parsed line, or an exit status if the program has nothing more to do.
    """
    try:
        parsed = parse_args(
            tool.get_options(context.dialect), arguments, abbreviate=_allows_abbreviations(tool, context)
        )
    except UsageError as error:
        return report_usage_error(tool, context, error)
    if "help" in parsed:
        context.out(tool.usage)
        return 0
    formatted = parsed.get("output-as") == "xml"
    if "version" in parsed:
        dialect = context.dialect
        content = [build_version_element(dialect)] if formatted else []
        context.out(render_xml_result(tool.name, arguments, content, dialect) if formatted else format_version(dialect))
        return 0
    return parsed


def _allows_abbreviations(tool: ToolSpec, context: ProgramContext) -> bool:
    """Return whether long options may be abbreviated. getopt allows this, but GLib's parser does not."""
    return context.dialect.accepts_legacy_options or tool.parser_style is ParserStyle.C


def report_usage_error(tool: ToolSpec, context: ProgramContext, error: UsageError) -> int:
    """Print a usage error in the tool's parser style, and return the exit status.

    Raises Unsupported if the option exists only in another Pacemaker release.
    """
    unknown = error.unknown if isinstance(error, OptionError) else ""
    is_earlier = context.dialect.accepts_legacy_options and unknown in tool.earlier_options
    is_later = context.dialect.accepts_newer_options and unknown in tool.later_options
    if is_earlier or is_later:
        raise Unsupported(f"{tool.name} {unknown}")
    if tool.parser_style is ParserStyle.GLIB:
        # GLib adds --help-GROUP for each group of options, and -h unless the tool uses that letter.
        if unknown == "-h" or unknown.startswith("--help-"):
            context.out(tool.usage)
            return 0
        return context.fail(f"{tool.name}: {error}", tool.usage_status)
    text = error.getopt if isinstance(error, OptionError) else str(error)
    if tool.parser_style is ParserStyle.SCRIPT:
        context.out(tool.usage)
        return context.fail(f"{tool.name}: {text}", tool.usage_status)
    return context.fail(f"{tool.name}: {text}\n{tool.usage}", tool.usage_status)


Body = Callable[[ProgramContext, ParsedArgs], int]


def tool_program(tool: ToolSpec, *, shadowed: bool = True) -> Callable[[Body], Program]:
    """Return a decorator that registers a function as the implementation of `tool`.

    The function receives the parsed command line. If `shadowed` is true and `CIB_shadow` is set, the program works on
    that shadow CIB.
    """

    def register(body: Body) -> Program:
        def run(context: ProgramContext, arguments: list[str]) -> int:
            parsed = parse_command_line(tool, context, arguments)
            if isinstance(parsed, int):
                return parsed
            if not shadowed:
                return _run_formatted(tool, body, context, parsed, arguments)
            return run_in_shadow(context, lambda inner: _run_formatted(tool, body, inner, parsed, arguments))

        program(tool.name)(run)
        return run

    return register


def redirect_output(context: ProgramContext, target: str) -> ProgramContext:
    """Return the context with its standard output redirected to the file `target`, unless that is ``-``."""
    if target == "-":
        return context
    path = context.resolve_path(target)
    context.files.write(path, "")
    return replace(context, out=lambda text: context.files.append(path, text))


def _run_formatted(
    tool: ToolSpec, body: Body, context: ProgramContext, parsed: ParsedArgs, arguments: list[str]
) -> int:
    """Run the tool and write its output in the requested format to the requested destination."""
    form = parsed.get("output-as", "text")
    context = redirect_output(context, parsed.get("output-to", "-"))
    if form == "text":
        return body(context, parsed)
    if form in tool.refused_forms:
        raise Unsupported(f"{tool.name} --output-as={form}")
    if form != "xml":
        text, status = tool.unknown_form
        return context.fail(text.format(name=tool.name, form=form), status)
    inner, _, err = context.capture_output()
    status = body(inner, parsed)
    errors = [message.removesuffix("\n") for message in err if message.strip()]
    if tool.errors_to_stderr:
        context.err("".join(err))
        errors = []
    context.out(
        render_xml_result(
            *(tool.name, arguments, parsed.content, context.dialect),
            code=status,
            message=describe_exit_status(status),
            errors=errors,
        )
    )
    return status
