"""The ``crm script`` and ``crm configure template`` levels, whose commands are recognized but not simulated."""

from hasim.simulator.tools.crm.command_tree import CommandLevel
from hasim.simulator.tools.crm.shell import CrmShell

SCRIPT = CommandLevel("script", "cluster scripts")
TEMPLATE = CommandLevel("template", "configurations made from templates")

_SCRIPT = {
    "list": ("[args ...]", "list the scripts"),
    "show": ("name [show_all]", "describe a script"),
    "verify": ("name [args ...]", "check a script"),
    "run": ("name [args ...]", "run a script"),
    "json": ("command", "run a command given as JSON"),
}
_TEMPLATE = {
    "new": ("name [args ...]", "create a configuration from templates"),
    "load": ("[name]", "load a configuration"),
    "edit": ("[name]", "edit a configuration"),
    "show": ("[name]", "show a configuration"),
    "apply": ("[args ...]", "apply a configuration to the cluster"),
    "list": ("[templates]", "list configurations and templates"),
    "delete": ("name [force]", "delete a configuration"),
}
_ALIASES = {("script", "show"): ("info", "describe")}


def _do_nothing(shell: CrmShell, arguments: list[str]) -> None:
    """Serve as a placeholder for unsupported commands; never called."""


for _level, _commands in ((SCRIPT, _SCRIPT), (TEMPLATE, _TEMPLATE)):
    for _name, (_usage, _help) in _commands.items():
        _aliases = _ALIASES.get((_level.name, _name), ())
        _level.command(_name, _usage, aliases=_aliases, help=_help, simulated=False)(_do_nothing)
