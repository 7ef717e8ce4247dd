"""Definitions of Pacemaker's low-level tools, and the handling of their command lines that they all share.

A `Tool` serves parsing, the usage text, completion and the table of all commands. The real tools use GLib's option
parser, getopt, or are shell scripts; `Manner` says which, because each reports a wrong command line differently.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import Enum

from hasim.cib import Dialect, Unsupported
from hasim.linux.programs.context import Context
from hasim.linux.programs.options import OptionError
from hasim.linux.programs.registry import Program, program
from hasim.tools.exit_codes import exit_text
from hasim.tools.options import Option, Parsed, Takes, UsageError, parse, usage
from hasim.tools.shadow_cib import in_shadow
from hasim.tools.version import version_element, version_text
from hasim.tools.xml_output import report

__all__ = [
    "FORMAT",
    "HELP",
    "PLAIN_FORMAT",
    "QUIET",
    "VERBOSE",
    "VERSION",
    "Manner",
    "Tool",
    "begin",
    "output_to",
    "tool_program",
]

_USAGE = 64
VERSION = Option("version", "$", "version", help="say which version this is")
VERBOSE = Option("verbose", "V", "verbose", help="more words of the real tool's log, which is not here", idle=True)
QUIET = Option("quiet", "q", "quiet", help="fewer words")
HELP = Option("help", "?", "help", help="show this text", more=("help-all",))
FORMAT = (
    Option("output-as", "", "output-as", Takes.VALUE, help="text or xml"),
    Option("output-to", "", "output-to", Takes.VALUE, help="name of a file for the output, - for the screen"),
    Option("text-fancy", "", "text-fancy", help="text in more colours", modelled=False),
)
"""The options for formatted output that many tools have in common."""
PLAIN_FORMAT = (*FORMAT[:2], replace(FORMAT[2], help="has no effect without lists", modelled=True, idle=True))
"""The same for tools that print no lists, where `--text-fancy` changes nothing."""


class Manner(Enum):
    """How a tool parses its options, which decides how it reports a wrong command line."""

    GLIB = "glib"
    C = "c"
    SCRIPT = "script"


@dataclass(frozen=True, slots=True)
class Tool:
    """The definition of one program: its name, its summary, all its options, and how it reports errors."""

    name: str
    summary: str
    options: tuple[Option, ...]
    manner: Manner = Manner.GLIB
    usage_status: int = _USAGE
    unknown_form: tuple[str, int] = ("{name}: Error creating output format {form}: Unknown output format", 1)
    """The message for an unknown output format, and the exit status."""
    refused_forms: tuple[str, ...] = ()
    """Output formats that the real tool has and that are refused here."""
    errors_apart: bool = False
    """Whether errors go to standard error even in formatted output, instead of into the document."""

    @property
    def usage(self) -> str:
        """What --help shows."""
        return usage(self.name, self.summary, self.options)

    def spelled(self, dialect: Dialect) -> tuple[Option, ...]:
        """The tool's options with the spellings of one generation."""
        if not dialect.has_early_options:
            return self.options
        return tuple(replace(option, more=option.more + option.old) for option in self.options)


def begin(tool: Tool, context: Context, arguments: list[str]) -> Parsed | int:
    """Parse the command line and handle `--help` and `--version`.

    Returns the parsed line, or an exit status if the program has nothing more to do.
    """
    try:
        parsed = parse(tool.spelled(context.dialect), arguments, abbreviate=_abbreviates(tool, context))
    except UsageError as error:
        return _complain(tool, context, error)
    if "help" in parsed:
        context.out(tool.usage)
        return 0
    formatted = parsed.value("output-as") == "xml"
    if "version" in parsed:
        dialect = context.dialect
        content = [version_element(dialect)] if formatted else []
        context.out(report(tool.name, arguments, content, dialect) if formatted else version_text(dialect))
        return 0
    return parsed


def _abbreviates(tool: Tool, context: Context) -> bool:
    """Whether an unambiguous prefix of a long option is accepted: getopt accepts it, GLib's parser does not."""
    return context.dialect.has_early_options or tool.manner is Manner.C


def _complain(tool: Tool, context: Context, error: UsageError) -> int:
    """Print what is wrong with the command line, in the tool's manner; return the exit status."""
    if tool.manner is Manner.GLIB:
        return context.fail(f"{tool.name}: {error}", tool.usage_status)
    text = error.getopt if isinstance(error, OptionError) else str(error)
    if tool.manner is Manner.SCRIPT:
        context.out(tool.usage)
        return context.fail(f"{tool.name}: {text}", tool.usage_status)
    return context.fail(f"{tool.name}: {text}\n{tool.usage}", tool.usage_status)


Body = Callable[[Context, Parsed], int]


def tool_program(tool: Tool, *, shadowed: bool = True) -> Callable[[Body], Program]:
    """Decorator: register the function as the program `tool`. It is called with the parsed command line.

    Unless `shadowed` is False, the program works on the shadow configuration that `CIB_shadow` names, if there is one.
    """

    def register(body: Body) -> Program:
        def run(context: Context, arguments: list[str]) -> int:
            parsed = begin(tool, context, arguments)
            if isinstance(parsed, int):
                return parsed
            if not shadowed:
                return _formatted(tool, body, context, parsed, arguments)
            return in_shadow(context, lambda inner: _formatted(tool, body, inner, parsed, arguments))

        run.__doc__ = f"Run {tool.name}: {body.__doc__}"
        program(tool.name)(run)
        return run

    return register


def output_to(context: Context, parsed: Parsed) -> Context:
    """The context with its standard output redirected to the file that `--output-to` names."""
    target = parsed.value("output-to", "-")
    if target == "-":
        return context
    path = context.path(target)
    context.files.write(path, "")
    return replace(context, out=lambda text: context.files.append(path, text))


def _formatted(tool: Tool, body: Body, context: Context, parsed: Parsed, arguments: list[str]) -> int:
    """Run the tool and print its output in the format and to the file that its options ask for."""
    form = parsed.value("output-as", "text")
    context = output_to(context, parsed)
    if form == "text":
        return body(context, parsed)
    if form in tool.refused_forms:
        raise Unsupported(f"{tool.name} --output-as={form}")
    if form != "xml":
        text, status = tool.unknown_form
        return context.fail(text.format(name=tool.name, form=form), status)
    inner, _, err = context.quiet()
    status = body(inner, parsed)
    errors = [said.removesuffix("\n") for said in err if said.strip()]
    if tool.errors_apart:
        context.err("".join(err))
        errors = []
    context.out(
        report(
            *(tool.name, arguments, parsed.content, context.dialect),
            code=status,
            message=exit_text(status),
            errors=errors,
        )
    )
    return status
