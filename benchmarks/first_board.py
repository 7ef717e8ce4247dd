"""Measure the CPU time until a notebook's first Board, in turns with another installation of hasim.

python benchmarks/first_board.py OTHER_PYTHON [PAIRS]

A new process gets the page's handshake, and then opens the cells that the page opens before it shows a Board. The
notebooks are those that release 0.1.0 saved, once with their work and once without it.
"""

import os
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

STORED = Path(__file__).resolve().parents[1] / "tests" / "data" / "releases" / "0.1.0-dd54e6227"
CASES = {
    "New lesson": ("en/01-failover.ipynb", "new", "start"),
    "Reopened lesson": ("en/01-failover.ipynb", "reopened", "start"),
    "Reopened exam": ("en/23-exam.ipynb", "reopened", "start", "task-1"),
}
SCRIPT = """\
import json, os, sys, time
from IPython.core.interactiveshell import InteractiveShell
shell = InteractiveShell.instance()
state, *cell_ids = sys.argv[1:]
with open(os.environ["JPY_SESSION_NAME"], encoding="utf-8") as file:
    saved = json.load(file)
sources = {cell["id"]: "".join(cell["source"]) for cell in saved["cells"]}
start = time.process_time()
from hasim.lab import kernel, notebook, page
page.connect(json.dumps(saved["metadata"]["hasim_record"] if state == "reopened" else None), pages=["page"])
for cell_id in cell_ids:
    message = {"metadata": {"cellId": cell_id, "hasim_resuming": state == "reopened"}}
    notebook.get_parent_message = lambda: message
    shell.run_cell(sources[cell_id], store_history=True).raise_error()
assert kernel.CURRENT.view
print(time.process_time() - start)
"""


def measure_seconds(python: str, name: str, *arguments: str) -> float:
    """Return the CPU time of one start, in a new folder."""
    with tempfile.TemporaryDirectory() as folder:
        path = shutil.copy(STORED / name, folder)
        environment = os.environ | {"JPY_SESSION_NAME": path, "HASIM_AUTOSAVE": "on", "PYTHONPATH": ""}
        environment.pop("VIRTUAL_ENV", None)  # IPython would add its packages to the other installation.
        output = subprocess.check_output([python, "-c", SCRIPT, *arguments], cwd=folder, env=environment, text=True)
    return float(output.splitlines()[-1])


def main() -> None:
    """Print the median of each installation, and the median ratio of the pairs."""
    other, count = sys.argv[1], int(sys.argv[2]) if sys.argv[2:] else 5
    print("CPU time in s      This   Other   Ratio")
    for label, case in CASES.items():
        pairs = [(measure_seconds(sys.executable, *case), measure_seconds(other, *case)) for _ in range(count)]
        own_median, other_median = map(statistics.median, zip(*pairs, strict=True))
        ratio = statistics.median(own / theirs for own, theirs in pairs)
        print(f"{label:16}{own_median:7.2f}{other_median:8.2f}{ratio:8.2f}")


if __name__ == "__main__":
    main()
