"""Measure the memory and CPU time of each learner's processes and of the hub (Linux only)."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

import psutil

MIB = 2**20


@dataclass(frozen=True, slots=True)
class ProcessUsage:
    """The memory usage in MiB and the CPU time in seconds of a set of processes.

    `pss` is the proportional set size, and `private` is the memory that would be freed if the processes exited. `peak`
    is the maximum resident set size, which a dedicated container would have to provide.
    """

    pss: float = 0.0
    private: float = 0.0
    peak: float = 0.0
    seconds: float = 0.0

    def __add__(self, other: ProcessUsage) -> ProcessUsage:
        return ProcessUsage(
            self.pss + other.pss,
            self.private + other.private,
            self.peak + other.peak,
            self.seconds + other.seconds,
        )


@dataclass(frozen=True, slots=True)
class HubUsage:
    """The resource usage of the hub, its proxy, and each learner's server and kernels."""

    servers: dict[str, ProcessUsage]
    kernels: dict[str, ProcessUsage]
    hub: ProcessUsage

    def learner(self, name: str) -> ProcessUsage:
        """Return the total usage of a learner's processes."""
        return self.servers.get(name, ProcessUsage()) + self.kernels.get(name, ProcessUsage())


def get_hub_usage(hub: int) -> HubUsage:
    """Return the current usage of the hub with the given process ID and of its descendants."""
    servers: dict[str, ProcessUsage] = {}
    kernels: dict[str, ProcessUsage] = {}
    hub_usage = get_process_usage(psutil.Process(hub))
    for process in psutil.Process(hub).children(recursive=True):
        try:
            name = process.environ().get("JUPYTERHUB_USER", "")
            is_kernel = any("ipykernel" in word for word in process.cmdline())
            usage = get_process_usage(process)
        except psutil.NoSuchProcess:
            continue
        if not name:
            hub_usage += usage
        else:
            usages = kernels if is_kernel else servers
            usages[name] = usages.get(name, ProcessUsage()) + usage
    return HubUsage(servers, kernels, hub_usage)


def get_process_usage(process: psutil.Process) -> ProcessUsage:
    """Return the current usage of one process. Raise psutil.NoSuchProcess if it has exited."""
    memory, times = process.memory_full_info(), process.cpu_times()
    return ProcessUsage(memory.pss / MIB, memory.uss / MIB, _read_peak_mib(process.pid), times.user + times.system)


def _read_peak_mib(pid: int) -> float:
    try:
        status = Path(f"/proc/{pid}/status").read_text()
    except FileNotFoundError as error:
        raise psutil.NoSuchProcess(pid) from error
    match = re.search(r"^VmHWM:\s+(\d+) kB", status, re.MULTILINE)
    return int(match[1]) / 1024 if match else 0.0


def get_system_cpu_seconds() -> float:
    """Return the CPU time used by all processes since boot, in seconds."""
    times = psutil.cpu_times()
    return sum(times) - times.idle - getattr(times, "iowait", 0.0) - times.guest - times.guest_nice


def terminate(processes: Iterable[psutil.Process]) -> None:
    """Terminate the processes, and kill those that are still running after a timeout."""
    remaining = list(processes)
    for process in remaining:
        try:
            process.terminate()
        except psutil.NoSuchProcess:
            continue
    _, alive = psutil.wait_procs(remaining, timeout=10)
    for process in alive:
        process.kill()
