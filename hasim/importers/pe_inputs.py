"""Reconstruct an incident from the scheduler inputs that a DC saves, such as ``pe-input-12.bz2``."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final

from hasim.cib import Cib, Unsupported
from hasim.cib.timestamp import read_timestamp
from hasim.importers.config import parse_config
from hasim.importers.errors import ConfigImportError
from hasim.importers.scheduler_forecast import SchedulerForecast
from hasim.replay.masking import strip_cib

_INPUT: Final = re.compile(r"(^|[/\\-])pe-(input|warn|error)-(\d+)(\.xml)?(\.bz2|\.gz)?$")


@dataclass(frozen=True, slots=True)
class RecordedTransition:
    """One scheduler input, masked by `strip_cib`, and the transition computed from it.

    `node` is the DC ("" if unknown), and `now` the time in seconds since the epoch.
    """

    file: str
    node: str
    now: int
    cib: Cib
    forecast: SchedulerForecast


@dataclass(frozen=True, slots=True)
class RecordedIncident:
    """The transitions in chronological order, and (file, reason) for each unusable file."""

    transitions: tuple[RecordedTransition, ...]
    skipped: tuple[tuple[str, str], ...] = ()


def is_pe_input(name: str) -> bool:
    """Return whether a file name is that of a scheduler input, optionally prefixed with a node name."""
    return _INPUT.search(name) is not None


def read_incident(
    files: Iterable[tuple[str, Callable[[], bytes]]],
    lang: str = "en",
    progress: Callable[[int, int], None] | None = None,
) -> RecordedIncident:
    """Read scheduler inputs from (name, read function) pairs, ignoring duplicates.

    `progress` is called with the number of files read and their total.
    """
    sources = list(files)
    transitions: dict[bytes, RecordedTransition] = {}
    skipped: list[tuple[str, str]] = []
    mask_numbers: dict[str, int] = {}
    for number, (name, read) in enumerate(sources, 1):
        try:
            data = read()
            if data not in transitions:
                transitions[data] = _read_transition(name, data, mask_numbers)
        except ConfigImportError as error:
            skipped.append((name, error.describe(lang)))
        except (OSError, Unsupported) as error:
            skipped.append((name, getattr(error, "strerror", None) or str(error)))
        if progress is not None:
            progress(number, len(sources))
    return RecordedIncident(_sort_transitions(list(transitions.values())), tuple(skipped))


def _read_transition(name: str, data: bytes, mask_numbers: dict[str, int]) -> RecordedTransition:
    config = parse_config(data)
    config = replace(config, cib=strip_cib(config.cib, mask_numbers)[0])
    dc_id = config.cib.root.get("dc-uuid")
    node = next((element.get("uname") or "" for element in config.cib.nodes.all("node") if element.id == dc_id), "")
    return RecordedTransition(name, node, read_timestamp(config.cib), config.cib, config.forecast())


def _sort_transitions(transitions: Sequence[RecordedTransition]) -> tuple[RecordedTransition, ...]:
    """Sort by time, then by DC and sequence number."""
    return tuple(
        sorted(
            transitions,
            key=lambda transition: (transition.now, transition.node, _parse_sequence_number(transition.file)),
        )
    )


def _parse_sequence_number(name: str) -> int:
    match = _INPUT.search(name)
    return int(match[3]) if match is not None else 0
