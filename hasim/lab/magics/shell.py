"""Cell magics: `%%on node1 node2` runs a cell's commands on nodes, `%%write node1 /path` saves it there as a file."""

from typing import Any

from IPython.core.error import UsageError
from IPython.core.getipython import get_ipython

from hasim.i18n import say
from hasim.lab import kernel
from hasim.lab.magics import cell_output, completion
from hasim.lab.model.shell_input import commands
from hasim.lab.model.user_actions import Outcome, prompt
from hasim.linux.programs.registry import lookup
from hasim.plotting.rendering import RENDER_LOCK
from hasim.session import Session

ON = "%%on NODE ..."
WRITE = "%%write NODE ... /PATH"


def register() -> None:
    """Make the magics known to the running IPython, if there is one."""
    shell: Any = get_ipython()
    if shell is not None:
        shell.register_magic_function(on, "cell", "on")
        shell.register_magic_function(write, "cell", "write")
        shell.register_magic_function(predict, "cell", "predict")
        if follow not in shell.events.callbacks["post_run_cell"]:
            shell.events.register("pre_run_cell", begin)
            shell.events.register("post_run_cell", follow)
        completion.register()


def predict(line: str, cell: str) -> None:
    """Ask what the cell will do, and run it once an answer is chosen; see `hasim.lab.magics.predict`."""
    from hasim.lab.magics.predict import predict as asked

    asked(line, cell)


def begin(_: object = None) -> None:
    """Called before each cell, so that everything that the cell does is one film."""
    with RENDER_LOCK:  # Wait until the side panel has restored rcParams.
        kernel.CURRENT.in_cell = True


def follow(result: Any = None) -> None:
    """Called after each cell: refresh the Boards whose session it changed, and display the result."""
    try:
        kernel.catch_up()
        cell_output.display_results()
        if result is not None and result.error_before_exec is not None:
            _tell_where_to_type(result.info.raw_cell)
    finally:
        kernel.CURRENT.in_cell = False


def _tell_where_to_type(cell: str) -> None:
    """Say how a command is typed on a machine, if that is what the cell has, which Python does not understand."""
    lines = [line.split() for line in cell.splitlines() if line.strip() and not line.lstrip().startswith("#")]
    session, words = kernel.CURRENT.session, lines[0] if lines else [""]
    if session is not None and not "".join(words[1:2]).startswith("=") and lookup(words[0]) is not None:
        print(say("magic.typed", session.lang, usage=f"%%on {session.nodes[0]}"))


def on(line: str, cell: str) -> None:
    """Run the cell's commands on a node (or on several, one after the other) and print their output.

    Then the cluster settles, as after a click, and the Board is refreshed.
    """
    session = kernel.session()
    nodes, outcome = _nodes(session, line.split(), ON), Outcome()
    with session.together():
        for node in nodes:
            for command in commands(cell):
                typed = prompt(session.world, node) + command
                result = session.run(node, command)
                kernel.begin()
                outcome.lines.append(typed)
                answer = result.stdout + result.stderr
                print(typed, answer, sep="\n", end="" if answer.endswith("\n") or not answer else "\n")
        _finish(outcome)


def write(line: str, cell: str) -> None:
    """Save the cell as a file on a node (or on several), as an editor does."""
    session = kernel.session()
    *names, path = line.split() or [""]
    nodes = _nodes(session, names, WRITE)
    if not path.startswith("/"):
        raise UsageError(say("magic.usage", session.lang, usage=WRITE))
    outcome = Outcome()
    with session.together():
        for node in nodes:
            result = session.write(node, path, cell)
            saved = say("magic.saved", session.lang, node=node, path=path, lines=len(cell.splitlines()))
            outcome.lines.append((result.stderr or saved).rstrip("\n"))
            print(outcome.lines[-1])
        _finish(outcome)


def _nodes(session: Session, names: list[str], usage: str) -> list[str]:
    if not names:
        raise UsageError(say("magic.usage", session.lang, usage=usage))
    for name in names:
        if name not in session.machines:
            raise UsageError(say("magic.no_node", session.lang, node=name, nodes=", ".join(session.machines)))
    return names


def _finish(outcome: Outcome) -> None:
    """Let the cluster settle as after a click, and show it on the Board."""
    board = kernel.CURRENT.board
    if board is None or board.auto:
        kernel.session().settle()
    if board is not None:
        board.ran(outcome)
