"""Time the real scheduler with its built-in profiler, for comparison with hasim."""

import re
import shutil
import subprocess
from pathlib import Path

_TIMING_LINE = re.compile(r"Testing (\S+) \.\.\. (\d+\.\d+) secs")


def time_real_scheduler(folder: Path, repeats: int) -> dict[str, float]:
    """Return the CPU time of one scheduler run for each XML file in a folder, in milliseconds.

    The result is empty if crm_simulate is not installed.
    """
    program = shutil.which("crm_simulate")
    if program is None:
        return {}
    command = [program, "-P", str(folder), "-N", str(repeats)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    return {Path(name).stem: 1000 * float(seconds) / repeats for name, seconds in _TIMING_LINE.findall(result.stdout)}
