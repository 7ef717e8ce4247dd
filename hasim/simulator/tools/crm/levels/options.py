"""The ``crm options`` level, which manages crm's own preferences."""

from hasim.data import load_table
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel, Function
from hasim.simulator.tools.crm.preferences import PACKAGE_DEFAULTS, PREFERENCES
from hasim.simulator.tools.crm.shell import CrmShell

LEVEL = CommandLevel("options", "preferences of crm itself")


def _set(shell: CrmShell, name: str, value: str) -> None:
    problem = shell.preferences.set(name, value)
    if problem:
        raise CommandError(problem)


@LEVEL.command("set", "option value")
def set_option(shell: CrmShell, arguments: list[str]) -> None:
    """Set a preference: ``set SECTION.NAME VALUE``."""
    name, value = arguments
    if name.count(".") != 1:
        raise CommandError(f"Unknown option: {name}")
    _set(shell, name, value)


def _register_setter(name: str) -> Function:
    def run(shell: CrmShell, arguments: list[str]) -> None:
        _set(shell, name, arguments[0] if arguments else "")

    return run


for _name, _entry in load_table("texts", "crm options").items():
    _aliases = (_name.replace("-", "_"),) if "-" in _name else ()
    LEVEL.command(_name, _entry["usage"], aliases=_aliases, help=_entry["help"])(_register_setter(_entry["preference"]))


@LEVEL.command("colorscheme", "colors")
def set_color_scheme(shell: CrmShell, arguments: list[str]) -> None:
    """Set the output colors (no effect in hasim)."""


@LEVEL.command("show", "[option]", aliases=("list",))
def show(shell: CrmShell, arguments: list[str]) -> None:
    """Show the preferences that are set, or those whose names start or end with NAME: ``show [all|NAME]``."""
    preferences = shell.preferences
    if not arguments:
        names = list(preferences.values)
    elif arguments[0] == "all":
        names = list(PREFERENCES)
    else:
        names = [name for name in PREFERENCES if name.startswith(arguments[0]) or name.endswith(arguments[0])]
    text = "".join(f"{name} = {preferences.get(name)}\n" for name in names)
    shell.console.page(text)


@LEVEL.command("save")
def save(shell: CrmShell, arguments: list[str]) -> None:
    """Save the preferences (no effect in hasim)."""


@LEVEL.command("reset")
def reset(shell: CrmShell, arguments: list[str]) -> None:
    """Reset all preferences."""
    shell.preferences.values = dict(PACKAGE_DEFAULTS)
