"""Recognize command lines that are meant to change something, using the patterns in ``changing_commands.toml``."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cache, lru_cache

from hasim.data import load_toml
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.linux.shell.inspection import list_pipelines

_FILTERS = ("tail", "head", "tee", "cat")
_OPTIONS_WITH_VALUE = ("-f", "-u", "-p", "-t", "--name")


@dataclass(frozen=True, slots=True)
class CommandChange:
    """What a simple command sets. `topic` is a table of ``changing_commands.toml``."""

    topic: str
    verbs: tuple[str, ...]
    operands: tuple[str, ...]
    edits_file: bool = False
    """Whether it edits a copy of the CIB."""

    def has_flag(self, name: str) -> bool:
        """Return whether the topic's table sets a flag."""
        return bool(load_toml("changing_commands")[self.topic].get(name))

    @property
    def defines_resource(self) -> bool:
        """Whether it gives the whole definition of a primitive."""
        return "create" in self.verbs or "primitive" in self.verbs

    @property
    def is_local(self) -> bool:
        """Whether it affects only the node on which it is made."""
        return self.has_flag("is_local") or self.edits_file


def is_changing_command(line: str) -> bool:
    """Return whether a command line consists of commands that are meant to change something.

    Examples
    --------
    >>> is_changing_command("crm node online node2"), is_changing_command("crm status")
    (True, False)
    """
    return bool(parse_line(line))


def mentions_any(line: str, names: Iterable[str]) -> bool:
    """Return whether one of the names, perhaps misspelled, is an operand of a command."""
    operands = [word for change in parse_line(line) for word in change.operands]
    return any(word == name or is_typo(word, name) for name in names for word in operands)


def is_typo(typed: str, word: str) -> bool:
    """Return whether a word of three or more characters has one character added, dropped, changed, or transposed."""
    return typed != word and len(word) > 2 and is_within_one_edit(typed, word)


@cache
def _list_patterns() -> list[tuple[str, list[list[str]]]]:
    """Return the topic and the alternatives for each word of every pattern, longest pattern first.

    For example, "pcs host|cluster auth" gives ``("authentication", [["pcs"], ["host", "cluster"], ["auth"]])``.
    """
    patterns = []
    for topic, table in load_toml("changing_commands").items():
        for text in table["commands"]:
            patterns.append((topic, [word.split("|") for word in text.split()]))
    return sorted(patterns, key=lambda item: -len(item[1]))


@cache
def list_pattern_words() -> frozenset[str]:
    """Return every word that occurs in a pattern."""
    words: set[str] = set()
    for _, pattern in _list_patterns():
        words.update(*pattern)
    return frozenset(words)


@lru_cache(maxsize=1024)
def parse_line(line: str) -> tuple[CommandChange, ...]:
    """Return the change of each pipeline, or nothing if a failure could come from a command that only reads."""
    found = []
    for pipeline in list_pipelines(line):
        # The last command other than an output filter counts, such as passwd in "echo x | passwd --stdin u | tail".
        commands = [words for words in pipeline if words[0] not in _FILTERS]
        change = _parse_command(commands[-1]) if commands else None
        if change is None:
            return ()
        found.append(change)
    return tuple(found)


def _parse_command(words: Sequence[str]) -> CommandChange | None:
    """Return the change that a simple command is meant to make, or None if it matches no pattern."""
    # "CIB_file=copy.xml crm ..." and "pcs -f copy.xml ..." edit a file instead of the live CIB.
    edits_file = words[0].startswith("CIB_file=") or list(words[:2]) == ["pcs", "-f"]
    # Skip sudo and the assignments of environment variables.
    while words and (words[0] == "sudo" or "=" in words[0]):
        words = words[1:]
    if "--help" in words:
        return None
    redirect = next((index for index, word in enumerate(words) if word in (">", ">>")), None)
    if redirect is not None:
        # A command that changes something by itself does so wherever its output goes.
        before_redirect = words[:redirect]
        change = _parse_command(before_redirect) if before_redirect else None
        if change:
            return change
        words = [words[0], *words[redirect:]]  # Only the redirection can change something, as in "echo > FILE".
    return _match_patterns(_drop_options(words), edits_file=edits_file)


def _drop_options(words: Sequence[str]) -> list[str]:
    """Return the words without options, except for those in patterns. Of ``name=value``, only the name is kept.

    For example, ``pcs -f copy.xml property set a=1`` becomes ``pcs property set a``, and
    ``firewall-cmd --permanent --add-port=80/tcp`` becomes ``firewall-cmd --add-port 80/tcp``.
    """
    kept = []
    previous = ""
    for word in words:
        name, _, value = word.partition("=")
        if not word.startswith("-"):
            if previous not in _OPTIONS_WITH_VALUE:  # Otherwise, it is the value of that option.
                kept.append(name)
        elif name in list_pattern_words():  # It acts as a verb, and its value as an operand.
            kept.append(name)
            if value:
                kept.append(value)
        previous = word
    return kept


def _match_patterns(words: Sequence[str], *, edits_file: bool) -> CommandChange | None:
    """Return the change of the longest pattern that the words start with, exactly or else with one typo."""
    for allowed_typos in (0, 1):
        for topic, pattern in _list_patterns():
            verbs = _match_verbs(words, pattern, allowed_typos)
            if verbs is not None:
                # A wildcard stands for an operand between the verbs, as in "pcs constraint location * prefers".
                operands = [word for word, verb in zip(words, verbs, strict=False) if verb == "*"]
                operands += words[len(verbs) :]
                return CommandChange(topic, tuple(verbs), tuple(operands), edits_file)
    return None


def _match_verbs(words: Sequence[str], pattern: list[list[str]], typo_count: int) -> list[str] | None:
    """Return the verbs of a pattern if the words start with them, with exactly `typo_count` typos, or else None.

    A pattern lists the choices for each word, and "*" matches any word. With one typo, ``systemctl strat httpd``
    matches ``[["systemctl"], ["start", "stop"]]`` and gives ``["systemctl", "start"]``.
    """
    if len(words) < len(pattern):
        return None
    verbs = []
    typos = 0
    for word, choices in zip(words, pattern, strict=False):
        if choices == ["*"]:
            verbs.append("*")
        elif word in choices:
            verbs.append(word)
        else:
            intended = [choice for choice in choices if is_typo(word, choice)]
            if not intended:
                return None
            verbs.append(intended[0])
            typos += 1
    return verbs if typos == typo_count else None
