"""The decisions of a real cluster, read from the inputs of the scheduler that a DC keeps (``pe-input-12.bz2``)."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from hasim.cib import Cib, Unsupported
from hasim.cib.timestamp import read_timestamp
from hasim.importers.config import parse_config
from hasim.importers.errors import ConfigImportError
from hasim.importers.scheduler_forecast import SchedulerForecast

_INPUT: Final = re.compile(r"(^|[/\\-])pe-(input|warn|error)-(\d+)(\.xml)?(\.bz2|\.gz)?$")


@dataclass(frozen=True, slots=True)
class RecordedTransition:
    """One decision: its input, and what the scheduler makes of it.

    `file` is the input's name, `node` the DC that decided ("" unknown), `now` when (epoch seconds). The CIB has no
    passwords any more.
    """

    file: str
    node: str
    now: int
    cib: Cib
    forecast: SchedulerForecast


@dataclass(frozen=True, slots=True)
class RecordedIncident:
    """All decisions in their order, and the files that could not be used, each with the reason."""

    transitions: tuple[RecordedTransition, ...]
    skipped: tuple[tuple[str, str], ...] = ()


def is_pe_input(name: str) -> bool:
    """Whether a file is called as the scheduler calls its inputs; the name of its node may stand before that."""
    return _INPUT.search(name) is not None


def read_incident(
    files: Iterable[tuple[str, Callable[[], bytes]]],
    lang: str = "en",
    progress: Callable[[int, int], None] | None = None,
) -> RecordedIncident:
    """Read scheduler inputs, each given by its name and a function that reads it.

    The same input found in several places counts once. `progress` is called with (files read, all files).
    """
    given = list(files)
    found: dict[bytes, RecordedTransition] = {}
    left_out: list[tuple[str, str]] = []
    for number, (name, read) in enumerate(given, 1):
        try:
            data = read()
            if data not in found:
                found[data] = _read_transition(name, data)
        except ConfigImportError as error:
            left_out.append((name, error.describe(lang)))
        except (OSError, Unsupported) as error:
            left_out.append((name, getattr(error, "strerror", None) or str(error)))
        if progress is not None:
            progress(number, len(given))
    return RecordedIncident(_sort_transitions(list(found.values())), tuple(left_out))


def _read_transition(name: str, data: bytes) -> RecordedTransition:
    taken = parse_config(data)
    leader = taken.cib.root.get("dc-uuid")
    node = next((each.get("uname") or "" for each in taken.cib.nodes.all("node") if each.id == leader), "")
    return RecordedTransition(name, node, read_timestamp(taken.cib), taken.cib, taken.forecast())


def _sort_transitions(found: Sequence[RecordedTransition]) -> tuple[RecordedTransition, ...]:
    """By time; within a second by the DC and the number of the file."""
    return tuple(sorted(found, key=lambda each: (each.now, each.node, _parse_sequence_number(each.file))))


def _parse_sequence_number(name: str) -> int:
    match = _INPUT.search(name)
    return int(match[3]) if match is not None else 0
