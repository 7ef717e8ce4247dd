"""Compare the real and the simulated pcs: ``python -m tests.simulator.tools.pcs.pcs_sweep FOLDER [SEQUENCES [SEED]]``.

Each random command sequence starts from one of the CIBs in the folder and stops at the first difference, which is
printed. A sequence is skipped if the real program cannot run it (because of an invalid file or a missing agent) or if
hasim reports it as unsupported.
"""

import sys
import tempfile
from difflib import unified_diff
from pathlib import Path

from hasim.core.cib import Unsupported, write_xml
from hasim.simulator.tools.common.cib_file import MemoryFiles
from tests.support.pcs_fuzzer import generate_sequence
from tests.support.pcs_oracle import PcsOutput, RealPcs, run_simulated

_SKIP_MESSAGES = ("Traceback", "Application of update diff", "validation of configuration is disabled", "not installed")
_LENGTH = 7


def format_difference(theirs: PcsOutput, simulated: PcsOutput) -> str:
    """Return a short description of the difference between two results, or "" if they are equal."""
    expected, other = (
        "\n".join([str(output.status), output.out, output.err, write_xml(output.configuration)])
        for output in (theirs, simulated)
    )
    if (theirs.status, theirs.out, theirs.err, theirs.configuration) == (
        simulated.status,
        simulated.out,
        simulated.err,
        simulated.configuration,
    ):
        return ""
    return "\n".join(
        list(unified_diff(expected.split("\n"), other.split("\n"), "real", "hasim", lineterm="", n=0))[:12]
    )


def play(real: RealPcs, path: Path, seed: int) -> str:
    """Run a sequence on a file and return its first difference, if any."""
    cib = path.read_text(encoding="utf-8")
    real.path.write_text(cib, encoding="utf-8")
    files = MemoryFiles({"/cib.xml": cib})
    for line in generate_sequence(seed, cib, _LENGTH):
        theirs = real.run(line)
        if theirs.status > 2 or any(phrase in theirs.err for phrase in _SKIP_MESSAGES):
            return ""
        try:
            mismatch = format_difference(theirs, run_simulated(files, line))
        except Unsupported:
            return ""
        if mismatch:
            return f"{path.name} (seed {seed}): pcs {line}\n{mismatch}"
    return ""


def main(folder: str, sequences: int = 100, seed: int = 0) -> int:
    """Run random sequences and return the number of sequences whose results differ."""
    real = RealPcs(Path(tempfile.mkdtemp()))
    paths, different = sorted(Path(folder).glob("*.xml")), 0
    for number in range(seed, seed + sequences):
        mismatch = play(real, paths[number % len(paths)], number)
        if mismatch:
            different += 1
            print(mismatch, end="\n\n", flush=True)
    real.close()
    print(f"{sequences} sequences, {different} differ")
    return different


if __name__ == "__main__":
    sys.exit(bool(main(sys.argv[1], *(int(argument) for argument in sys.argv[2:4]))))
