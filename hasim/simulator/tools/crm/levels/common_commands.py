"""The commands that every level of crm has: help, ls, cd, up, quit."""

from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel, CrmCommand
from hasim.simulator.tools.crm.shell import CrmShell, QuitShell

_WIDTH = 16
_COLUMNS = 3


def add_common_commands(level: CommandLevel, *, is_root: bool) -> None:
    """Add the common commands to a level."""
    level.command("help", "[subject] [subtopic]", aliases=("?", "-h", "--help"))(show_help)
    level.command("ls")(list_names)
    level.command("quit", aliases=("bye", "exit"))(quit_shell)
    level.command("cd", "[optarg]")(change_level)
    if not is_root:
        level.command("up", aliases=("end", "back"))(go_up)


def show_help(shell: CrmShell, arguments: list[str]) -> None:
    """Show help for a level or command: ``help [LEVEL|COMMAND] [COMMAND]``."""
    level = shell.level
    for place, word in enumerate(arguments):
        entry = level.find(word, old=True) or shell.stack[0].find(word, old=True)
        if entry is None and (place or len(arguments) > 1):
            inside = f" in '{level.name}'" if place else ""
            raise CommandError(f"Undocumented topic '{word}'{inside}")
        if entry is None:
            raise CommandError(f"No help found for '{word}'! 'overview' lists all help entries")
        if isinstance(entry, CrmCommand):
            shell.console.page(format_command_help(level, entry))
            return
        level = entry
    shell.console.page(format_level_help(level))


def format_command_help(level: CommandLevel, command: CrmCommand) -> str:
    """Return the help text of a command: its purpose, its usage and its aliases."""
    summary, _, usage = command.help.partition(": ")
    lines = [
        summary[:1].upper() + summary[1:],
        "",
        "Usage:",
        f"    {usage or f'{command.name} {command.usage}'.rstrip()}",
    ]
    names = [alias for alias in command.aliases if not alias.startswith("-")]
    if names:
        lines += ["", f"Also called: {', '.join(names)}"]
    if command.waits:
        lines += ["", "With `crm -w` it returns when the cluster is idle again."]
    if not command.simulated:
        lines += ["", "This command is not simulated by hasim."]
    return "\n".join(lines) + "\n"


def format_level_help(level: CommandLevel) -> str:
    """Return the help text for a level, listing its sublevels and commands."""
    title = level.help or level.name
    lines = [title[:1].upper() + title[1:], ""]
    if level.levels:
        lines += [
            "Levels:",
            *(f"    {sublevel.name:<{_WIDTH}} {sublevel.help}" for sublevel in level.levels.values()),
            "",
        ]
    lines.append("Commands:")
    for name in sorted(level.commands):
        command = level.commands[name]
        note = "" if command.simulated else " (not simulated)"
        lines.append(f"    {name:<{_WIDTH}} {command.help.split(': ')[0]}{note}")
    return "\n".join(lines) + "\n"


def list_names(shell: CrmShell, arguments: list[str]) -> None:
    """List the levels and commands at this level."""
    here = [".."] if len(shell.stack) > 1 else []
    names = sorted([*here, *shell.level.levels, *shell.level.commands])
    width = max([_WIDTH, *map(len, names)]) + 2
    rows = len(names) // _COLUMNS  # As in crm, leftover names lengthen the rows instead of adding a row.
    for row in range(rows):
        shell.console.out("".join(f"{name:<{width}} " for name in names[row::rows]))


def quit_shell(shell: CrmShell, arguments: list[str]) -> None:
    """Exit crm and commit any changes."""
    raise QuitShell(shell.leave())


def go_up(shell: CrmShell, arguments: list[str]) -> bool:
    """Go up one level."""
    return shell.go_up()


def change_level(shell: CrmShell, arguments: list[str]) -> bool:
    """Go to another level: ``cd .. | cd LEVEL | cd ../LEVEL``."""
    for step in (arguments[0] if arguments else "..").split("/"):
        if step == "..":
            if not shell.go_up():
                return False
        elif step not in ("", "."):
            entry = shell.level.find(step, old=shell.context.dialect.has_crmsh_2)
            if not isinstance(entry, CommandLevel):
                raise CommandError(f"{step} not found in {shell.level.name}")
            shell.enter(entry)
            shell.stay()
    return True
