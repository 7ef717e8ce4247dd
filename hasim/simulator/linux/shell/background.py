"""Commands that a script starts in the background. Only ``sleep`` is simulated, as a stand-in for a daemon."""

from hasim.core.cib import Unsupported
from hasim.simulator.engine import ScheduledEvent, on
from hasim.simulator.linux.events import SleepEndDue
from hasim.simulator.linux.mutable_world import MutableWorld
from hasim.simulator.linux.process import finish, spawn
from hasim.simulator.linux.programs.basic import parse_sleep_arguments
from hasim.simulator.linux.programs.program_base import CommandUsageError


def start_background(sim: MutableWorld, node: str, arguments: list[str], resource: str = "") -> int:
    """Start ``[nohup] sleep DURATION`` and return its process ID; raise Unsupported for any other command.

    `resource` is the resource whose agent starts the process, if any.
    """
    words = arguments[1:] if arguments[:1] == ["nohup"] else arguments
    refusal = Unsupported(f"'{' '.join(words)}' in the background (&); only 'sleep DURATION &' runs")
    if not words or words[0] not in ("sleep", "/bin/sleep", "/usr/bin/sleep"):
        raise refusal
    try:
        delay = round(parse_sleep_arguments(words[1:]) * 1000)
    except CommandUsageError:
        raise refusal from None
    pid = spawn(sim, node, "sleep", " ".join(words), data={"end": sim.time + delay, "started_for": resource})
    sim.schedule(delay, SleepEndDue(pid), node)
    return pid


@on(SleepEndDue)
def _end_sleep(sim: MutableWorld, event: ScheduledEvent[SleepEndDue]) -> None:
    process = sim.machines[event.node].find_process(event.data.pid)
    # After a reboot, another process can have the same ID.
    if process is not None and process.data.get("end") == event.time:
        finish(sim, event.node, process.pid)
