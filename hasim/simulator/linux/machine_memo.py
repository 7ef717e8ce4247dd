"""Answers about a machine that stay valid until something that they were read from changes.

Starting one of a hundred resources often changes a single file. Only the answers that have read it are then outdated.
"""

from collections.abc import Callable, Mapping
from dataclasses import fields, replace
from operator import attrgetter, is_

from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.layered_mapping import WatchedMapping
from hasim.simulator.linux.machine import Machine
from hasim.util.caching import CACHES_ARE_ON

_read_settings = attrgetter(*(each.name for each in fields(Machine) if each.name not in ("files", "journal", "shell")))


def has_same_settings(old: Machine, new: Machine) -> bool:
    """Return whether two states of a machine differ at most in their files, journal, and login shell."""
    return all(map(is_, _read_settings(old), _read_settings(new), strict=True))


class MachineMemo[Question, Answer]:
    """The answers of a pure function for successive states of one machine. It must not read the journal or shell."""

    def __init__(self, ask: Callable[[Machine, Question], Answer | None]) -> None:
        self._ask = ask
        self._machine: Machine | None = None
        self._questions: Mapping[str, Question] = {}
        self._answers: dict[str, Answer] = {}
        self._readers: dict[str, set[str]] = {}
        """The names of the questions that have read each path. Those that can depend on any file are under ""."""

    def answer(self, machine: Machine, questions: Mapping[str, Question]) -> Mapping[str, Answer]:
        """Return the true answers to the named questions, in no particular order. `questions` must not change."""
        outdated = self._list_outdated(machine, questions)
        self._machine = None  # If asking is interrupted, nothing is known.
        if outdated:
            entries = WatchedMapping(machine.files.entries)
            watched = replace(machine, files=FileSystem(entries))
            self._answers = {name: answer for name, answer in self._answers.items() if name not in outdated}
            for name in outdated.intersection(questions):
                entries.keys_read = []
                if answer := self._ask(watched, questions[name]):
                    self._answers[name] = answer
                paths = ("",) if entries.keys_read is None else entries.keys_read
                for path in paths:
                    self._readers.setdefault(path, set()).add(name)
        self._machine, self._questions = machine, questions
        return self._answers

    def _list_outdated(self, machine: Machine, questions: Mapping[str, Question]) -> set[str]:
        """Return the names of the questions that are new, are gone, or may have another answer."""
        old, earlier = self._machine, self._questions
        if not CACHES_ARE_ON or old is None or not has_same_settings(old, machine):
            self._answers, self._readers = {}, {}
            return set(questions)
        outdated: set[str] = set()
        if questions is not earlier:
            outdated |= earlier.keys() - questions.keys()
            outdated.update([name for name, question in questions.items() if earlier.get(name) != question])
        if old.files is not machine.files:
            for path in ("", *machine.files.entries.list_changed_keys(old.files.entries)):
                outdated.update(self._readers.pop(path, ()))
        return outdated
