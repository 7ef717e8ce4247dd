"""Tab completion and help for commands, options, node and resource names, and paths.

The functions are pure: the result depends only on the line and on the state of the node where it is typed.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from hasim.core.cib import Cib
from hasim.core.scheduler.unpack.resources import RESOURCE_TAGS
from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.packages.executables import NO_EFFECT_PROGRAMS
from hasim.simulator.linux.programs import registry
from hasim.simulator.linux.shell.builtins import UNSUPPORTED_BUILTINS
from hasim.simulator.linux.shell.interpreter import BUILTINS
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_node_cib
from hasim.simulator.tools.common.options import Option, OptionArity
from hasim.simulator.tools.common.tool_spec import ToolSpec, get_tool
from hasim.simulator.tools.crm.command_tree import CommandLevel, CrmCommand
from hasim.simulator.tools.crm.language.object_kinds import CONSTRAINT_TAGS
from hasim.simulator.tools.crm.root_level import ROOT
from hasim.simulator.tools.pacemaker.crm_mon.options import SECTIONS
from hasim.simulator.tools.pcs.command_registry import (
    find_command,
    format_main_usage,
    format_usage,
    is_simulated,
    list_next_words,
    list_nouns,
)
from hasim.simulator.tools.pcs.options import list_options, strip_options
from hasim.simulator.tools.pcs.releases import PcsRelease
from hasim.simulator.tools.runtime.shell_runner import PATH

_SEPARATORS = re.compile(r"\|\||&&|[;|&(`\n]|\$\(")
_NODE_OPTIONS = ("node", "host", "node-up", "node-down", "node-fail", "status", "fence", "reboot", "unfence", "confirm")
_TICKET_OPTIONS = ("ticket", "ticket-grant", "ticket-revoke", "ticket-standby", "ticket-activate")
_WORDS = {
    "output-as": ("text", "xml"),
    "scope": ("nodes", "resources", "constraints", "crm_config", "rsc_defaults", "op_defaults", "tags", "status"),
    "type": ("crm_config", "nodes", "status", "rsc_defaults", "op_defaults"),
    "lifetime": ("forever", "reboot"),
    "include": ("all", "default", "none", *SECTIONS),
    "exclude": ("all", "none", *SECTIONS),
}


@dataclass(frozen=True, slots=True)
class Completion:
    """One possible completion: the whole word and its help text.

    `kind` is command, option, node, name (of a resource, constraint or ticket), path or value.
    """

    text: str
    kind: str
    help: str = ""


@dataclass(frozen=True, slots=True)
class NodeCompletionSource:
    """The source of completions: the node where the line is typed, and the world that contains it."""

    world: World
    node: str
    draft: Cib | None = None

    @property
    def configuration(self) -> Cib | None:
        """The uncommitted CIB if available, otherwise the node's CIB. None if neither exists."""
        return self.draft or get_node_cib(self.world, self.node)

    def iter_programs(self, prefix: str) -> Iterator[str]:
        """Yield the simulated builtins, and the scripts and simulated programs in the search path, with a prefix."""
        yield from (name for name in BUILTINS if name.startswith(prefix) and name not in UNSUPPORTED_BUILTINS)
        files = self.world.machines[self.node].files
        for folder in filter(files.is_dir, PATH.split(":")):
            for name in files.listdir(folder):
                # Filter first, because looking up a program imports it.
                if not name.startswith(prefix) or not files.is_file(f"{folder}/{name}"):
                    continue
                path = files.resolve(f"{folder}/{name}")
                program = path.rpartition("/")[2]
                is_script = bool(files.read(path))
                if is_script or (program not in NO_EFFECT_PROGRAMS and registry.lookup(program)):
                    yield name

    def iter_paths(self, word: str) -> Iterator[str]:
        """Yield the paths that begin with `word`; directories end with a slash."""
        machine = self.world.machines[self.node]
        folder, _, name = word.rpartition("/")
        place = normalize_path(folder or ("/" if word.startswith("/") else "."), machine.shell.cwd)
        if not machine.files.is_dir(place):
            return
        shown = f"{folder}/" if "/" in word else ""
        for entry in machine.files.listdir(place):
            if entry.startswith(name) and (not entry.startswith(".") or name.startswith(".")):
                slash = "/" if machine.files.is_dir(f"{place.rstrip('/')}/{entry}") else ""
                yield f"{shown}{entry}{slash}"

    def list_resources(self) -> list[str]:
        """Return the ids of all resources."""
        cib = self.configuration
        return (
            [element.id for element in cib.resources.walk() if element.tag in RESOURCE_TAGS] if cib is not None else []
        )

    def list_constraints(self) -> list[str]:
        """Return the ids of all constraints."""
        cib = self.configuration
        return (
            [constraint.id for constraint in cib.constraints.children if constraint.tag in CONSTRAINT_TAGS]
            if cib is not None
            else []
        )

    def list_tickets(self) -> list[str]:
        """Return the names of all tickets that occur in constraints."""
        cib = self.configuration
        named = cib.constraints.all("rsc_ticket") if cib is not None else []
        return sorted({ticket.get("ticket") or "" for ticket in named} - {""})


def complete(line: str, cursor: int, source: NodeCompletionSource) -> tuple[int, list[Completion]]:
    """Return the start of the word at the cursor and its completions, sorted and without duplicates.

    A node that is powered off has no completions.
    """
    words, word = _split_command(line, cursor)
    completions: dict[str, Completion] = {}
    if source.world.machines[source.node].on:
        for candidate in _find_completions(words, word, source):
            if candidate.text.startswith(word):
                completions.setdefault(candidate.text, candidate)
    return cursor - len(word), sorted(completions.values(), key=lambda completion: completion.text)


def _split_command(line: str, cursor: int) -> tuple[list[str], str]:
    """Return the words of the current command before the cursor, and the partial word at the cursor."""
    command = _SEPARATORS.split(line[:cursor])[-1]
    words = command.split()
    word = words.pop() if words and command[-1:].strip() else ""
    return words, word


def _find_completions(words: list[str], word: str, source: NodeCompletionSource) -> Iterator[Completion]:
    if not words and "/" not in word:
        yield from (Completion(name, "command", _get_summary(name)) for name in source.iter_programs(word))
        return
    if words[:1] == ["crm"]:
        yield from _complete_crm(words[1:], word, source)
        return
    if words[:1] == ["pcs"]:
        yield from _complete_pcs(words[1:], word, source)
        return
    known = get_tool(words[0]) if words else None
    if known is not None:
        yield from _complete_tool(known, words, word, source)
    else:
        yield from _complete_any(word, source)


def _get_summary(name: str) -> str:
    known = get_tool(name)
    return known.summary if known is not None else ""


def _complete_any(word: str, source: NodeCompletionSource) -> Iterator[Completion]:
    yield from (Completion(path, "path") for path in source.iter_paths(word))
    if word:
        yield from _complete_names(source)


def _complete_names(source: NodeCompletionSource) -> Iterator[Completion]:
    yield from (Completion(name, "node") for name in source.world.nodes)
    yield from (Completion(name, "name") for name in (*source.list_resources(), *source.list_constraints()))


def _complete_crm(words: list[str], word: str, source: NodeCompletionSource) -> Iterator[Completion]:
    """Complete the level, command, or argument of a crm command line."""
    level: CommandLevel = ROOT
    for place, name in enumerate(words):
        if name.startswith("-"):
            continue
        entry = level.find(name, old=source.world.dialect.has_crmsh_2)
        if isinstance(entry, CommandLevel):
            level = entry
        elif entry is not None:
            yield from _complete_crm_argument(entry, len(words) - place - 1, word, source)
            return
        else:
            yield from _complete_any(word, source)
            return
    for name, item in level.get_entries(old=source.world.dialect.has_crmsh_2).items():
        if isinstance(item, CommandLevel) or item.simulated:
            yield Completion(name, "command", item.help)


def _complete_crm_argument(
    command: CrmCommand, place: int, word: str, source: NodeCompletionSource
) -> Iterator[Completion]:
    """Complete the crm argument at index `place` with node or resource names, depending on the command's usage."""
    usage = re.findall(r"\[[^]]*\]|\S+", command.usage)
    meant = usage[min(place, len(usage) - 1)] if usage else ""
    if "node" in meant:
        yield from (Completion(name, "node") for name in source.world.nodes)
    elif "rsc" in meant or "resource" in meant:
        yield from (Completion(name, "name") for name in source.list_resources())
    else:
        yield from _complete_names(source)
        yield from (Completion(path, "path") for path in source.iter_paths(word) if word)


def _complete_pcs(words: list[str], word: str, source: NodeCompletionSource) -> Iterator[Completion]:
    """Complete the subcommand of a pcs command line or, after a full command, its options and object names."""
    release = PcsRelease.from_dialect(source.world.dialect)
    plain = strip_options(words, release)
    for text, help in list_next_words(plain, release).items():
        if is_simulated([*plain, text], release):
            yield Completion(text, "command", help)
    command, rest = find_command(plain, release)
    if command is None:
        return
    if word.startswith("-"):
        about = {option.name: option.help for option in list_options(release)}
        yield from (Completion(name, "option", about[name]) for name in command.options if name in about)
    elif words[-1:] == ["-f"]:
        yield from (Completion(path, "path") for path in source.iter_paths(word))
    elif rest or not list_next_words(plain, release) or word:
        yield from _complete_names(source)


def _complete_tool(known: ToolSpec, words: list[str], word: str, source: NodeCompletionSource) -> Iterator[Completion]:
    """Complete an option of a low-level tool, or the value of the option before the cursor."""
    option = _find_pending_option(known, words)
    if option is not None:
        yield from (Completion(text, kind) for text, kind in _iter_option_values(known, option, word, source))
    elif word.startswith("--") and "=" in word:
        spelling, _, begun = word.partition("=")
        given = next((option for option in known.options if spelling[2:] in option.spellings), None)
        if given is not None:
            for text, kind in _iter_option_values(known, given, begun, source):
                yield Completion(f"{spelling}={text}", kind)
    elif word.startswith("-"):
        yield from _complete_options(known)
    else:
        yield from _complete_any(word, source)


def _complete_options(known: ToolSpec) -> Iterator[Completion]:
    for option in known.options:
        if option.simulated:
            spellings = [f"-{option.short}"] if option.short else []
            for spelling in (*spellings, *(f"--{long}" for long in option.spellings)):
                yield Completion(spelling, "option", option.help)


def _find_pending_option(known: ToolSpec, words: list[str]) -> Option | None:
    """Return the option that the last word names, if it requires a value; otherwise None."""
    last = words[-1] if len(words) > 1 else ""
    if last.startswith("--"):
        match = next((option for option in known.options if last[2:] in option.spellings), None)
    elif last.startswith("-") and len(last) > 1:
        match = next((option for option in known.options if option.short == last[-1]), None)
    else:
        return None
    return match if match is not None and match.takes is OptionArity.VALUE else None


def _iter_option_values(
    known: ToolSpec, option: Option, word: str, source: NodeCompletionSource
) -> Iterator[tuple[str, str]]:
    """Yield (text, kind) for the values that an option can take."""
    if option.name == "resource":
        yield from ((name, "name") for name in source.list_resources())
    elif option.name in _NODE_OPTIONS:
        yield from ((name, "node") for name in source.world.nodes)
    elif option.name in _TICKET_OPTIONS:
        yield from ((name, "name") for name in source.list_tickets())
    elif option.name in _WORDS:
        yield from ((text, "value") for text in _WORDS[option.name] if text not in known.refused_forms)
    elif "file" in option.name or option.name.startswith("save"):
        yield from ((path, "path") for path in source.iter_paths(word))


def get_help_at(line: str, cursor: int, source: NodeCompletionSource) -> str:
    """Return the help line of the option at the cursor, or else the usage of the command."""
    end = next((place for place in range(cursor, len(line)) if line[place].isspace()), len(line))
    words, word = _split_command(line, end)
    name = words[0] if words else word
    if name == "crm":
        return _get_crm_help([*words[1:], *([word] if words and word else [])], source)
    if name == "pcs":
        release = PcsRelease.from_dialect(source.world.dialect)
        plain = strip_options([*words[1:], *([word] if words and word else [])], release)
        has_noun = plain and plain[0] in list_nouns(release)
        return (format_usage(plain, release) if has_noun else format_main_usage(release)).strip("\n")
    known = get_tool(name)
    if known is None:
        return ""
    spelling = word.partition("=")[0]
    lines = [
        f"{completion.text}  {completion.help}"
        for completion in _complete_options(known)
        if spelling and completion.text == spelling
    ]
    return "\n".join(lines) if lines else known.usage


def _get_crm_help(words: list[str], source: NodeCompletionSource) -> str:
    level: CommandLevel = ROOT
    for name in words:
        entry = level.find(name, old=source.world.dialect.has_crmsh_2)
        if isinstance(entry, CrmCommand):
            return f"{entry.name} {entry.usage}\n{entry.help}"
        if entry is None:
            break
        level = entry
    known = sorted(level.get_entries(old=source.world.dialect.has_crmsh_2).items())
    rows = (f"  {name:<20} {item.help}".rstrip() for name, item in known)
    return "\n".join((f"crm {level.name}".rstrip(), *rows))
