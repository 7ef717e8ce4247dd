"""The files in which the DC saves the input of each transition."""

from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Final

from hasim.core.cib import Cib
from hasim.core.cib.value_parsing import parse_integer
from hasim.simulator.linux.filesystem import CompressedContent, FileContent, FileEntry
from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack.world import Simulation

DIRECTORY: Final = "/var/lib/pacemaker/pengine"


def save_input(sim: Simulation, dc: str, series: str, cib: Cib) -> str:
    """Save a CIB as the next file of a series, such as ``pe-input``, and return its path.

    As in Pacemaker, the file ``SERIES.last`` holds the next number. The CIB is serialized only if the file is read.
    """
    machine, counter_path = sim.machines[dc], f"{DIRECTORY}/{series}.last"
    number = _read_counter(machine, counter_path)
    path = f"{DIRECTORY}/{series}-{number}.bz2"
    if sim.logs:
        content = CompressedContent(render=partial(_serialize, cib, int(sim.now)))
        input_file = FileEntry(content=content, mode=0o640, owner="hacluster", group="haclient", mtime=sim.now)
        counter_file = replace(input_file, content=FileContent((str(number + 1),)))
        with suppress(OSError):
            files = machine.files.put(path, input_file).put(counter_path, counter_file)
            sim.machines[dc] = replace(machine, files=files)
    return path


def skip_inputs(sim: Simulation, dc: str, series: str, count: int) -> None:
    """Advance the numbering of a series as if `count` files had been saved."""
    machine, counter = sim.machines[dc], f"{DIRECTORY}/{series}.last"
    if sim.logs:
        with suppress(OSError):
            files = machine.files.write(counter, str(_read_counter(machine, counter) + count), now=sim.now)
            sim.machines[dc] = replace(machine, files=files)


def _read_counter(machine: Machine, path: str) -> int:
    last = machine.find_file(path)
    return (parse_integer(str(last.content)) if last else None) or 0


def _serialize(cib: Cib, now: int) -> str:
    return cib.with_root_attributes({"execution-date": str(now)}).text()
