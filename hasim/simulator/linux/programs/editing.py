"""Editing a file in the terminal's editor."""

from dataclasses import replace

from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.linux.shell.tty import EditRequest, Tty


def edit_file(context: ProgramContext, terminal: Tty, path: str, is_modal: bool = True) -> None:
    """Edit a new or existing file until the editor is saved or closed. Saving fails if the path is empty."""
    text = context.files.read(path) if path and context.files.exists(path) else ""
    request = EditRequest(path or "[No Name]", text, text, path=path, is_modal=is_modal)
    while (edit := terminal.edit(request)) is not None:
        error = "E32: No file name"
        if path:
            try:
                context.files.write(path, edit[1])
                return
            except OSError as failure:
                error = f"E212: Can't open file for writing: {failure.strerror}"
        request = replace(request, text=edit[1], error=error)
