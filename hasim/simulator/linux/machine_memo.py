"""Answers about a machine that stay valid until something that they were read from changes.

Starting one of a hundred resources often changes a single file. Only the answers that have read it are then outdated.
"""

from collections.abc import Callable, Mapping
from dataclasses import fields
from operator import attrgetter, is_

from hasim.simulator.linux.filesystem import FileSystem
from hasim.simulator.linux.layered_mapping import WatchedMapping
from hasim.simulator.linux.machine import Machine
from hasim.util.fast_replace import replace
from hasim.util.value_class import value_class

_read_settings = attrgetter(*(each.name for each in fields(Machine) if each.name not in ("files", "journal", "shell")))


def has_same_settings(old: Machine, new: Machine) -> bool:
    """Return whether two states of a machine differ at most in their files, journal, and login shell."""
    return all(map(is_, _read_settings(old), _read_settings(new), strict=True))


@value_class
class _Answer[Question, Value]:
    """`paths` are those that were looked up, or None if the answer can depend on any file."""

    question: Question
    value: Value
    paths: list[str] | None


class MachineMemo[Question, Value]:
    """The answers of a pure function for successive states of one machine. It must not read the journal or shell."""

    def __init__(self, ask: Callable[[Machine, Question], Value]) -> None:
        self._ask = ask
        self._machine: Machine | None = None
        self._questions: Mapping[str, Question] = {}
        self._answers: dict[str, _Answer[Question, Value]] = {}
        self._values: dict[str, Value] = {}

    def answer(self, machine: Machine, questions: Mapping[str, Question]) -> dict[str, Value]:
        """Return the answer to each of the named questions. Neither mapping may be changed afterward."""
        if machine is self._machine and questions is self._questions:
            return self._values
        earlier, changed = self._answers, set[str]()
        if self._machine is None or not has_same_settings(self._machine, machine):
            earlier = {}
        elif self._machine.files is not machine.files:
            changed.update(machine.files.entries.list_changed_keys(self._machine.files.entries))
        entries = WatchedMapping(machine.files.entries)
        watched = replace(machine, files=FileSystem(entries))
        answers = {}
        for name, question in questions.items():
            known = earlier.get(name)
            is_same = known is not None and (known.question is question or known.question == question)
            if known is None or not is_same or known.paths is None or not changed.isdisjoint(known.paths):
                entries.keys_read = []
                known = _Answer(question, self._ask(watched, question), entries.keys_read)
            answers[name] = known
        self._machine, self._questions, self._answers = machine, questions, answers
        self._values = {name: known.value for name, known in answers.items()}
        return self._values
