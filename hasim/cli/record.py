"""``hasim record``: write the checkpoint file of an instructor's own lesson."""

from __future__ import annotations

import json
from argparse import Namespace
from contextlib import chdir
from pathlib import Path
from shlex import quote

from hasim.cli.arguments import CommandParser
from hasim.cli.console import CommandError, ExitStatus, print_error
from hasim.course.checkpoints import SUFFIX, format_cells
from hasim.course.record import NotebookRecord
from hasim.host_files import read_text, write_text

EXAMPLES = ("hasim record week3.ipynb",)
CLEAR_COMMAND = (
    "jupyter nbconvert --clear-output --ClearMetadataPreprocessor.enabled=True"
    " --ClearMetadataPreprocessor.preserve_nb_metadata_mask=kernelspec"
)


def add_arguments(parser: CommandParser) -> None:
    """Define the arguments of the command."""
    parser.add_argument("notebook", help="your own notebook; its code runs with your permissions")


def run(args: Namespace) -> ExitStatus:
    """Run the notebook, and write the inputs of its cells to a file beside it."""
    from hasim.lab.lesson.recorder import RecordingError, record_cells  # Loads IPython and the widgets.

    notebook = Path(args.notebook)
    try:
        data = json.loads(read_text(args.notebook))
        has_work = NotebookRecord.from_notebook(data) != NotebookRecord()
        code = [cell for cell in data["cells"] if cell["cell_type"] == "code"]
        cells = [(cell.get("id", ""), "".join(cell["source"])) for cell in code]
    except (ValueError, LookupError, TypeError):
        raise CommandError(f"{notebook}: not a Jupyter notebook", ExitStatus.INVALID_DATA) from None
    try:
        with chdir(notebook.parent):
            recorded = record_cells(cells)
    except RecordingError as error:
        raise CommandError(f"{notebook}: {error}", ExitStatus.INVALID_DATA) from None
    path = notebook.with_suffix(SUFFIX)
    write_text(str(path), format_cells(recorded), sources=[args.notebook])
    print(path)
    if has_work:
        print_error(
            f"{notebook} contains your own answers, which would count for every learner. To remove them, close the"
            f" notebook and run:\n{CLEAR_COMMAND} {quote(args.notebook)}"
        )
    return ExitStatus.OK
