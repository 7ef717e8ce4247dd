"""Tell what a recorded program was meant to change, using the table in ``changing_commands.toml``."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cache

from hasim.data import load_toml
from hasim.simulator.linux.programs.real_names import is_within_one_edit
from hasim.simulator.tools.runtime.program_runs import ProgramRun


@dataclass(frozen=True, slots=True)
class CommandChange:
    """What a program sets. `topic` is a table of ``changing_commands.toml``. An operand ``a=b`` is given as ``a``."""

    topic: str
    verbs: tuple[str, ...]
    operands: tuple[str, ...]
    program: ProgramRun

    def has_flag(self, name: str) -> bool:
        """Return whether the topic's table sets a flag."""
        return bool(load_toml("changing_commands")[self.topic].get(name))

    def mentions_any(self, names: Iterable[str]) -> bool:
        """Return whether one of the names, perhaps misspelled, is an operand."""
        return any(word == name or is_typo(word, name) for name in names for word in self.operands)

    @property
    def defines_resource(self) -> bool:
        """Whether it gives the whole definition of a primitive."""
        return "create" in self.verbs or "primitive" in self.verbs

    @property
    def edits_file(self) -> bool:
        """Whether it edits a copy of the CIB."""
        return self.program.is_on_file

    @property
    def is_local(self) -> bool:
        """Whether it affects only the node on which it is made."""
        return self.has_flag("is_local") or self.edits_file

    @property
    def units(self) -> set[str]:
        """The units that it controls through systemd."""
        return {name if "." in name else f"{name}.service" for name in self.operands if self.topic == "unit"}


def find_change(program: ProgramRun) -> CommandChange | None:
    """Return the change that a program was meant to make, or None if it only reads or is not in the table.

    Examples
    --------
    >>> from hasim import Session
    >>> first, second = Session("tutorial").run("node1", "crm node stand node9; crm status").programs
    >>> find_change(first).topic, find_change(second)
    ('standby', None)
    """
    path, operands, options = program.resolved
    if "--help" in options:
        return None
    words = list(path)
    for name, _, value in (option.partition("=") for option in options):
        if name in list_pattern_words() and name not in path:  # It acts as a verb, and its value as an operand.
            words += filter(None, (name, value))
    words += (operand.partition("=")[0] for operand in operands)
    # A command that changes something by itself does so wherever its output goes.
    return _match_patterns(words, program) or _match_patterns([program.name, *program.redirection], program)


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


def _match_patterns(words: Sequence[str], program: ProgramRun) -> CommandChange | None:
    """Return the change of the longest pattern that the words start with, exactly or else with one typo."""
    max_typos = 1 if program.refusal else 0
    for allowed_typos in range(max_typos + 1):
        for topic, pattern in _list_patterns():
            verbs = _match_verbs(words, pattern, allowed_typos)
            if verbs is not None:
                # A wildcard stands for an operand between the verbs, as in "pcs constraint location * prefers".
                operands = [word for word, verb in zip(words, verbs, strict=False) if verb == "*"]
                operands += words[len(verbs) :]
                return CommandChange(topic, tuple(verbs), tuple(operands), program)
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
