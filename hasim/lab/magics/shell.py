"""Cell magics: `%%on node1 node2` runs a cell's commands on nodes, `%%write node1 /path` saves it there as a file."""

import re
from typing import Any
from unicodedata import normalize

from IPython.core.error import UsageError
from IPython.core.magic import no_var_expand

from hasim.course.lessons.cell_parser import Magic
from hasim.i18n import translate
from hasim.i18n.notices import translate_notices
from hasim.lab import kernel
from hasim.lab.magics import cell_output
from hasim.lab.model.user_actions import StepOutcome
from hasim.lab.notebook import CELL, display_output, get_cell_text
from hasim.lab.widgets.card import render_credit
from hasim.plotting.rendering import RENDER_LOCK
from hasim.replay.terminal.shell_input import format_prompt, split_commands
from hasim.session import Session
from hasim.simulator.linux.programs.registry import lookup

ON_USAGE = "%%on NODE ..."
WRITE_USAGE = "%%write NODE ... /PATH"


def pre_run_cell(_: object = None) -> None:
    """Mark the start of a cell, whose steps are shown as one animation."""
    with RENDER_LOCK:  # Wait until the Plots tab has restored rcParams.
        CELL.is_running = True


def post_run_cell(result: Any = None) -> None:
    """Refresh the Boards whose session the cell changed, and display the result."""
    try:
        kernel.refresh_pending_boards()
        cell_output.display_results(get_cell_text(result.info.raw_cell) if result and result.info else "")
        if result is not None:
            _suggest_on_magic(result)
    finally:
        CELL.is_running = CELL.has_board = False


def _suggest_on_magic(result: Any) -> None:
    """Suggest ``%%on`` if a cell has failed because it starts with a shell command."""
    cell = normalize("NFKC", result.info.raw_cell if result.info else "")  # It may be typed in full-width characters.
    lines = [line.split() for line in cell.splitlines() if line.strip() and not line.lstrip().startswith("#")]
    command, *arguments = lines[0] if lines else [""]
    is_assignment = arguments and arguments[0].startswith("=")
    # Commands such as `crm_mon -1` and `corosync-cfgtool -s` are valid Python with an undefined name.
    error = result.error_in_exec
    first_name = re.split(r"\W", command)[0]
    is_undefined = isinstance(error, NameError) and error.name == first_name
    has_failed = result.error_before_exec is not None or is_undefined
    session = kernel.CURRENT.session
    if session is not None and has_failed and not is_assignment and lookup(command) is not None:
        print(translate("magic.shell_command", session.lang, usage=f"%%on {session.nodes[0]}"))


@no_var_expand  # IPython would evaluate any "{...}" in the first line.
def on(line: str, cell: str) -> None:
    """Run shell commands on simulated nodes and print their output (``%%on``).

    Afterward, the cluster settles, unless the Board's `auto` is off or its clock is running. One undo reverts the
    whole cell.

    Parameters
    ----------
    line : str
        Node names separated by spaces, or ``all``. The cell runs on each in turn.
    cell : str
        The commands, one per line. A failed command does not raise an exception.

    Raises
    ------
    IPython.core.error.UsageError
        If no node is given, or a node is unknown.

    Examples
    --------
    In a notebook, write ``%%on node1`` on the first line of a cell.

    >>> from hasim.lab import use
    >>> _ = use(Session("tutorial"))
    >>> on("node1", "hostname")
    [root@node1 ~]# hostname
    node1
    """
    session = kernel.get_session()
    nodes = _validate_nodes(session, line.split(), ON_USAGE)
    if credit := kernel.get_credit():
        html = render_credit(credit.steps, session.lang)
        display_output({"text/plain": translate("lesson.credited", session.lang), "text/html": html})
        return
    with session.replay.undo_group():
        _wait_before_input()
        for node in nodes:
            for command in split_commands(cell):
                _run_and_print(session, node, command)
        _settle_and_refresh()


def run_shell_magic(magic: Magic) -> None:
    """Run ``%%on`` or ``%%write`` without IPython."""
    function = on if magic.name == "on" else write
    function(magic.line, magic.body)


def _run_and_print(session: Session, node: str, command: str) -> None:
    """Run a command on a node, and print it with its prompt and its output."""
    prompt = format_prompt(session.world, node)
    result = session.run(node, command)
    if kernel.CURRENT.view is not None:
        kernel.CURRENT.view.controller.show_progress()
    output = translate_notices(result.stdout + result.stderr, session.lang)
    if output and not output.endswith("\n"):
        output += "\n"
    print(f"{prompt}{command}\n{output}", end="")


@no_var_expand
def write(line: str, cell: str) -> None:
    """Save the cell as a file on simulated nodes (``%%write``).

    Afterward, the cluster settles, as with ``%%on``.

    Parameters
    ----------
    line : str
        Node names or ``all``, followed by an absolute path, separated by spaces.
    cell : str
        The file's content. An existing file is overwritten.

    Raises
    ------
    IPython.core.error.UsageError
        If no node is given, a node is unknown, or the path is not absolute.

    Examples
    --------
    In a notebook, write ``%%write node1 /etc/motd`` on the first line of a cell.

    >>> from hasim.lab import use
    >>> session = Session("tutorial")
    >>> _ = use(session)
    >>> write("node1 /etc/motd", "Hello")
    node1: saved /etc/motd (1 line)
    >>> session.run("node1", "cat /etc/motd").stdout
    'Hello'
    """
    session = kernel.get_session()
    *names, path = line.split() or [""]
    nodes = _validate_nodes(session, names, WRITE_USAGE)
    if not path.startswith("/"):
        raise UsageError(translate("magic.usage", session.lang, usage=WRITE_USAGE))
    with session.replay.undo_group():
        _wait_before_input()
        for node in nodes:
            result = session.write(node, path, cell)
            saved = translate("magic.saved", session.lang, node=node, path=path, count=len(cell.splitlines()))
            print((result.stderr or saved).rstrip("\n"))
        _settle_and_refresh()


def _validate_nodes(session: Session, names: list[str], usage: str) -> list[str]:
    """Return the nodes that a magic names, expanding ``all``. Raises UsageError if one is unknown or none is given."""
    if not names:
        raise UsageError(translate("magic.usage", session.lang, usage=usage))
    if names == ["all"] and "all" not in session.world.machines:
        return list(session.nodes)
    for name in names:
        if name not in session.world.machines:
            raise UsageError(
                translate("magic.no_node", session.lang, node=name, nodes=", ".join(session.world.machines))
            )
    return names


def _wait_before_input() -> None:
    if kernel.CURRENT.view is not None:
        kernel.CURRENT.view.controller.pause(keep_undone=False)


def _settle_and_refresh() -> None:
    """Let the cluster settle and update the Board. Its status bar is cleared, because the cell shows the output."""
    view = kernel.CURRENT.view
    if view is None or view.controller.should_settle:
        kernel.get_session().settle()
    if view is not None:
        view.controller.show_outcome(StepOutcome())
