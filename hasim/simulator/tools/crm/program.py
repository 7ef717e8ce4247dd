"""Parse the `crm` command line and run the commands that it specifies."""

from hasim.core.cib import Dialect, Unsupported
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.shell.tty import TerminalWait
from hasim.simulator.tools.common.options import (
    OptionArity,
    UsageError,
    load_options,
    parse_args,
)
from hasim.simulator.tools.common.shadow_cib import list_shadow_names
from hasim.simulator.tools.crm.command_tree import CommandLevel
from hasim.simulator.tools.crm.interactive import run_interactively
from hasim.simulator.tools.crm.language.parser.tokenizer import split_logical_lines
from hasim.simulator.tools.crm.levels import cib
from hasim.simulator.tools.crm.shell import CrmShell, QuitShell

OPTIONS = load_options("crm")
_VERSIONS = {Dialect.V1_1: "crm 2.1.9-1 (Build unknown)", Dialect.V2_1: "crm 4.4.0", Dialect.V3_0: "crm 4.6.0"}
USAGE = """\
usage: crm [-h|--help] [OPTIONS] [SUBCOMMAND ARGS...]
or crm help SUBCOMMAND

Without a subcommand crm reads lines: from standard input, or from the file that -f names.
`crm help` lists the subcommands.
"""


def run(context: ProgramContext, arguments: list[str], root: CommandLevel) -> int:
    """Run crm with the given arguments and return its exit status."""
    options, words = split_arguments(arguments)
    try:
        parsed = parse_args(OPTIONS, options)
    except UsageError as error:
        return context.fail(f"crm: error: {error}", 2)
    if "version" in parsed:
        context.out(_VERSIONS[context.dialect] + "\n")
        return 0
    shell = CrmShell(context, root)
    shell.preferences.force = "force" in parsed
    shell.preferences.wait = "wait" in parsed
    shell.answers_no = "no" in parsed
    inherited = context.environment.get("CIB_shadow", "")
    if inherited in list_shadow_names(context):
        shell.use_shadow(inherited)
    if "help" in parsed:
        words = ["help", *words]
    problem = _set_preferences(shell, parsed.get("display"), parsed.get_all("opt"))
    if problem:
        shell.console.error(problem)
        return 1
    try:
        if parsed.get("cib") and not shell.run(f"cib use {parsed.get('cib')}"):
            return 1
        return _run(shell, words, parsed.get("file"))
    except QuitShell as quit_:
        return 0 if quit_.succeeded else 1
    except TerminalWait:
        shell.shadow_is_temporary = False  # The next run continues with this shadow.
        raise
    finally:
        if shell.shadow_is_temporary:
            cib.leave(shell)


def _set_preferences(shell: CrmShell, style: str, options: list[str]) -> str:
    """Set preferences from the -D and -o options. Return an error message, or an empty string on success."""
    if style:
        problem = shell.preferences.set("color.style", style)
        if problem:
            return problem
        if {setting.strip() for setting in style.split(",")} & {"uppercase", "color-always"}:
            raise Unsupported(f"crm -D {style}")
    for setting in options:
        name, *value = setting.split("=")
        problem = _format_unpack_error(1 + len(value)) or _format_unpack_error(name.count(".") + 1)
        problem = problem or shell.preferences.set(name, value[0])
        if problem:
            return f"Expected -o <section>.<name>=<value>: {problem}"
    return ""


def _format_unpack_error(count: int) -> str:
    """Return Python's error message for unpacking `count` values into two, as crm shows it, or "" if `count` is 2."""
    few = f"not enough values to unpack (expected 2, got {count})"
    if count == 2:
        return ""
    return few if count < 2 else "too many values to unpack (expected 2)"


def split_arguments(arguments: list[str]) -> tuple[list[str], list[str]]:
    """Split the arguments into crm's own options and the command, which starts at the first non-option."""
    index = 0
    valued = [
        spelling
        for option in OPTIONS
        if option.takes is OptionArity.VALUE
        for spelling in (f"-{option.short}", f"--{option.long}")
    ]
    while index < len(arguments) and arguments[index].startswith("-") and arguments[index] != "-":
        index += 2 if arguments[index] in valued else 1
    return arguments[:index], arguments[index:]


def _run(shell: CrmShell, words: list[str], file: str) -> int:
    if words:
        line = words[0] if len(words) == 1 and words[0].startswith("conf") else " ".join(map(_quote_word, words))
        line = "configure" if len(words) == 1 and words[0].startswith("conf") else line
        if not shell.run(line):
            return 1
        if len(shell.stack) == 1:
            return 0
    text, terminal = shell.context.stdin, shell.context.terminal
    if not file and not text and shell.live.live:
        if terminal is not None:
            return run_interactively(shell, terminal)
        shell.context.report_notice("crm-no-input")
    if file and file != "-":
        try:
            text = shell.context.files.read(shell.context.resolve_path(file))
        except OSError:
            shell.console.error(f"[Errno 2] No such file or directory: '{file}'")
            shell.context.err(USAGE + "\n")
            return 2
    return _run_lines(shell, text)


def _quote_word(word: str) -> str:
    """Quote a word that contains spaces, preferring a quote character that does not occur in the word."""
    if " " not in word:
        return word
    quote = "'" if '"' in word else '"'
    return word if quote in word else quote + word + quote


def _run_lines(shell: CrmShell, text: str) -> int:
    results = [shell.run(line) for line in split_logical_lines(text)]
    return 0 if shell.leave() and all(results) else 1
