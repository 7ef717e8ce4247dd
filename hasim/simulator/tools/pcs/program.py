"""The `pcs` entry point, which parses the options and dispatches the command."""

import getopt
from dataclasses import replace
from itertools import dropwhile

from hasim.core.cib import Unsupported
from hasim.simulator.linux.program_notes import Refusal
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.programs.registry import program
from hasim.simulator.tools.common.cib_file import EMPTY_CIB, CibFile
from hasim.simulator.tools.pcs import command_registry
from hasim.simulator.tools.pcs.errors import PcsError, PcsExit, PcsUsageError
from hasim.simulator.tools.pcs.invocation import Invocation
from hasim.simulator.tools.pcs.options import find_negative_numbers, split_options
from hasim.simulator.tools.pcs.releases import PcsRelease


@program("pcs")
def pcs(context: ProgramContext, arguments: list[str]) -> int:
    """Run pcs with these arguments; return the exit status."""
    release = PcsRelease.from_dialect(context.dialect)
    try:
        status = _run(context, release, arguments)
    except Unsupported as refusal:
        if not Invocation(context, {}).is_tolerant:
            raise
        context.notes.refuse(Refusal.NOT_SIMULATED)
        # An imported script must report the line and continue, instead of ending here.
        return context.fail(f"Error: {refusal}")
    if status == 1 and (spelling := release.find_spelling(_format_command(arguments))):
        context.report_notice("pcs-spelling", release=release, spelling=spelling)
    return status


def _format_command(arguments: list[str]) -> str:
    """Join the arguments, starting at the first word of the command's name."""
    return " ".join(dropwhile(lambda word: word not in command_registry.NOUNS, arguments))


def _run(context: ProgramContext, release: PcsRelease, arguments: list[str]) -> int:
    numbers = find_negative_numbers(arguments)
    if numbers and release is not PcsRelease.V0_9:
        listed = "', '".join(numbers)
        context.err(
            f"Deprecation Warning: Using '{listed}' without '--' is deprecated, those parameters will be considered "
            "position independent options in future pcs versions\n"
        )
    try:
        options, words = split_options(arguments, release)
    except getopt.GetoptError as error:
        context.err(f"Error: {error}\n{command_registry.format_main_usage(release)}\n")
        return 1
    except PcsError as failure:
        return context.fail(f"Error: {failure}")
    if "--version" in options:
        context.out(f"{release}\n")
        return 0
    if "--help" in options or "--fullhelp" in options or words[:1] == ["help"]:
        return _show_help(context, [] if "--fullhelp" in options else words)
    return _run_on_target(context, options, words)


def _show_help(context: ProgramContext, words: list[str]) -> int:
    release = PcsRelease.from_dialect(context.dialect)
    if words and words[0] in command_registry.list_nouns(release):
        context.out(command_registry.format_usage([word for word in words if word != "help"], release) + "\n")
    else:
        context.out(command_registry.format_main_usage(release) + "\n")
    return 0


def _run_on_target(context: ProgramContext, options: dict[str, str], words: list[str]) -> int:
    """Run a command on the cluster, or on the CIB file that `-f` names."""
    name = options.get("-f")
    if name is None or not words or words[0] not in command_registry.NOUNS:
        return _dispatch(context, options, words)
    path = context.resolve_path(name)
    try:
        text = context.files.read(path)
    except OSError:
        context.notes.refuse(Refusal.MISSING_CIB_FILE, name)
        try:
            context.files.write(path, text := EMPTY_CIB)
        except OSError as error:
            return context.fail(f"Error: Unable to write to file: '{name}': '{error}'")
    cluster = CibFile(text)
    status = _dispatch(replace(context, cluster=cluster), options, words)
    if cluster.changed:
        context.files.write(path, cluster.text)
    return status


def _dispatch(context: ProgramContext, options: dict[str, str], words: list[str]) -> int:
    """Find and run the command, printing the error message if it fails."""
    if words and words[0] in command_registry.UNSUPPORTED_NOUNS:
        raise Unsupported(f"pcs {words[0]}")
    release = PcsRelease.from_dialect(context.dialect)
    command, rest = command_registry.find_command(words, release)
    if command is None and words[len(rest) :] == ["help"]:
        return _show_help(context, rest)
    if command is None:
        text = command_registry.format_usage(rest, release) if rest else command_registry.format_main_usage(release)
        return context.fail(text)
    if rest[:1] == ["help"]:
        return _show_help(context, list(command.path))
    run = Invocation(context, options)
    try:
        _check_options(run, command, options)
        if "--wait" in options and run.on_file:
            raise PcsError("Cannot use '-f' together with '--wait'")
        command.function(run, rest)
    except PcsError as failure:
        context.notes.refuse(failure.reason)
        return context.fail(f"Error: {failure}" + (f"\n{failure.hint}" if failure.hint and context.node else ""))
    except PcsUsageError as fault:
        return _report_usage_error(context, command, fault)
    except PcsExit as stop:
        return stop.status
    return 0


def _check_options(run: Invocation, command: command_registry.PcsCommand, options: dict[str, str]) -> None:
    """Resolve old names in `options`, and raise PcsError if the command does not accept one of them."""
    if "--master" in options and "--promoted" in command.options:
        run.warn_deprecated("Option '--master' is deprecated and has been replaced by option '--promoted' ")
        options["--promoted"] = options.pop("--master")
    if run.release is PcsRelease.V0_9:  # pcs 0.9 ignores options that a command does not use.
        return
    is_wait_deprecated = command.path[0] == "resource" and command.path[1] not in ("move", "restart")
    if run.release is PcsRelease.V0_12 and "--wait" in options and is_wait_deprecated:
        run.warn_deprecated("Using '--wait' is deprecated. Instead, use the 'pcs status wait' command.")
    always = ("--debug", "--request-timeout", "--corosync_conf")
    unknown = sorted(name for name in options if name not in (*command.options, *always))
    if unknown:
        listed = "', '".join(unknown)
        raise PcsError(
            f"Specified option{'s' * (len(unknown) > 1)} '{listed}' "
            f"{'are' if len(unknown) > 1 else 'is'} not supported in this command"
        )
    if options.get("--output-format", "text") != "text":
        raise Unsupported(f"pcs --output-format={options['--output-format']}")


def _report_usage_error(context: ProgramContext, command: command_registry.PcsCommand, fault: PcsUsageError) -> int:
    """Print a usage error or the command's usage, and return the exit status."""
    release = PcsRelease.from_dialect(context.dialect)
    if fault.message:
        context.err(f"Error: {fault.message}\n")
    if fault.hint:
        context.err(f"Hint: {fault.hint}\n")
    if not fault.message or fault.both:
        context.err(command_registry.format_usage([word for word in command.path if word != "*"], release) + "\n")
    return 1
