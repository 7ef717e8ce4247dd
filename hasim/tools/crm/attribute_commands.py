"""Commands that set, delete or show an attribute: ``TARGET ACTION NAME [VALUE]``."""

from __future__ import annotations

from collections.abc import Collection

from hasim.tools.crm.shell import CrmShell


def find_usage_error(words: list[str], known: Collection[str]) -> str:
    """Validate ``TARGET ACTION NAME [VALUE]`` against the `known` actions; return the error or an empty string."""
    _, action, _, *values = words
    if action not in known:
        return f"'{action}'"
    if action == "set" and not values:
        return "Missing value argument to set"
    return f"Too many arguments to {action}" if action != "set" and values else ""


def report_usage_error(shell: CrmShell, name: str, words: list[str], problem: str) -> bool:
    """Print an error about the arguments of a command, and return False."""
    shell.console.error(f"Bad usage: {problem}, command: '{name} {' '.join(words)}'")
    return False


def manage_attribute(
    shell: CrmShell, name: str, words: list[str], options: dict[str, list[str]], *, program: str = "crm_resource"
) -> bool:
    """Set, delete or show an attribute by running `program`.

    `words` is ``TARGET ACTION NAME [VALUE]``, where the target is a resource or node. `options` maps each action to
    the program's options, with ``{0}``, ``{1}`` and ``{2}`` for target, name and value.
    """
    target, action, attribute, *values = words
    problem = find_usage_error(words, options)
    bad = next((word for word in (target, attribute, *values) if "'" in word), None)
    if not problem and bad is not None:
        shell.console.error(f"{bad}: bad name")
        problem = f"Expected valid name, got '{bad}'"
    if problem:
        return report_usage_error(shell, name, words, problem)
    filled = [option.format(target, attribute, *values) for option in options[action]]
    return shell.run_program(program, *filled) == 0
