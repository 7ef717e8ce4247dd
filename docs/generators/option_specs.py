"""Classify the options of every program as effective, ignored or unsupported."""

import ast
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import hasim.simulator.linux.programs
import hasim.simulator.tools.pcs
from hasim.simulator.tools.common.options import Option, OptionArity
from hasim.simulator.tools.common.tool_spec import list_tools
from hasim.simulator.tools.crm.program import OPTIONS as CRM_OPTIONS
from hasim.simulator.tools.pcs.command_registry import NOUNS, list_commands

__all__ = [
    "IGNORED_PCS_OPTIONS",
    "OptionSummary",
    "find_unread_pcs_options",
    "list_option_summaries",
    "render_ignored_options",
]


@dataclass(frozen=True)
class OptionSummary:
    """A program's options, classified as effective, ignored, or unsupported.

    Options that take a value are marked with ``=``.
    """

    program: str
    options: tuple[str, ...]
    ignored: tuple[str, ...]
    refused: tuple[str, ...]


@cache
def list_option_summaries() -> tuple[OptionSummary, ...]:
    """Return the summaries of all programs, by name."""
    summaries = [*_summarize_tools(), _summarize("crm", CRM_OPTIONS), *_summarize_base_system()]
    return tuple(sorted(summaries, key=lambda summary: summary.program))


def _summarize_tools() -> Iterator[OptionSummary]:
    """Yield the summaries of the cluster tools."""
    for spec in list_tools():
        yield _summarize(spec.name, spec.options)


def _summarize(program: str, options: Iterable[Option]) -> OptionSummary:
    typed = [(option, _format_option(option)) for option in options]
    return OptionSummary(
        program,
        tuple(text for option, text in typed if option.simulated and not option.ignored),
        tuple(text for option, text in typed if option.ignored),
        tuple(text for option, text in typed if not option.simulated),
    )


def _format_option(option: Option) -> str:
    return (option.short or option.long) + ("=" if option.takes is OptionArity.VALUE else "")


def _summarize_base_system() -> Iterator[OptionSummary]:
    """Summarize the base system programs by reading their ``getopt`` calls."""
    folder = Path(hasim.simulator.linux.programs.__file__).parent
    for path in sorted(folder.rglob("*.py")):
        yield from _summarize_module(ast.parse(path.read_text(encoding="utf-8")))


def _summarize_module(tree: ast.Module) -> Iterator[OptionSummary]:
    constants = {
        node.targets[0].id: node.value
        for node in tree.body
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name)
    }
    constants |= {
        node.targets[0].id: node.value
        for node in ast.walk(tree)
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name)
    }
    for call in ast.walk(tree):
        if isinstance(call, ast.Call) and isinstance(call.func, ast.Name) and call.func.id == "getopt":
            given = call.args[0], *call.args[2:], *call.keywords
            read = [part for option in given for part in ast.walk(option)]
            names = {part.id for part in read if isinstance(part, ast.Name)}
            if names - constants.keys() or any(isinstance(part, ast.JoinedStr) for part in read):
                continue  # This call is shared by several programs, such as the LVM tools.

            def value(node: ast.expr) -> object:
                return ast.literal_eval(constants[node.id] if isinstance(node, ast.Name) else node)

            named = {
                keyword.arg: value(keyword.value) for keyword in call.keywords if keyword.arg in ("ignored", "refused")
            }
            long = value(call.args[3]) if len(call.args) > 3 else ()
            assert isinstance(long, tuple | list)
            letters = str(value(call.args[2]))
            short = [
                letter + ("=" if letters[at + 1 : at + 2] == ":" else "")
                for at, letter in enumerate(letters)
                if letter != ":"
            ]
            yield OptionSummary(
                str(value(call.args[0])),
                (*short, *(option.rstrip("?") for option in long)),
                *(tuple(str(named.get(kind, "")).split()) for kind in ("ignored", "refused")),
            )


IGNORED_PCS_OPTIONS = {
    "--agent-validation": "the agents here check nothing by themselves",
    "--debug": "there are no other programs whose calls could be shown",
    "--nodesc": "lists of agents have no descriptions",
    "--no-expire-check": "defaults are shown whether their rules have expired or not",
    "--from": "no report is written",
    "--to": "no report is written",
    "--no-keys-sync": "keys are those of the machines",
    "--no-cluster-uuid": "no id of the cluster is made",
}
"""Maps each pcs option that is accepted but ignored to the reason for ignoring it."""


def find_unread_pcs_options() -> set[str]:
    """Return the options that a pcs command accepts but never reads."""
    read: set[str] = set()
    for path in Path(hasim.simulator.tools.pcs.__file__).parent.rglob("*.py"):
        tree = ast.parse(path.read_text(encoding="utf-8"))
        defined: set[int] = set()
        for node in ast.walk(tree):
            if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in ("command", "Option"):
                defined |= {id(child) for child in ast.walk(node)}
        constants = (child for child in ast.walk(tree) if isinstance(child, ast.Constant) and id(child) not in defined)
        read |= {constant.value for constant in constants if isinstance(constant.value, str)}
    taken = {
        option for noun in NOUNS for command in list_commands(noun) if command.simulated for option in command.options
    }
    return taken - read


def render_ignored_options() -> Iterator[str]:
    """Yield the table of options that are accepted but have no effect."""
    yield from ("| Program | Options |", "|---|---|")
    yield from dict.fromkeys(
        f"| `{summary.program}` | {', '.join(f'`{_add_dashes(name)}`' for name in summary.ignored)} |"
        for summary in _list_with_ignored_options()
    )
    yield f"| `pcs` | {', '.join(f'`{name}`' for name in sorted(IGNORED_PCS_OPTIONS))} |"


def _list_with_ignored_options() -> list[OptionSummary]:
    return [summary for summary in list_option_summaries() if summary.ignored]


def _add_dashes(name: str) -> str:
    bare = name.rstrip("=?")
    return f"-{bare}" if len(bare) == 1 else f"--{bare}"
