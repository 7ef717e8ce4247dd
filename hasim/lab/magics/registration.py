"""Register the cell magics with IPython, and choose the session on which they act."""

from typing import Any

from IPython.core.getipython import get_ipython
from IPython.core.magic import no_var_expand

from hasim.lab import kernel
from hasim.lab.magics import completion
from hasim.lab.magics.shell import on, post_run_cell, pre_run_cell, write
from hasim.session import Session


def use(session: Session) -> None:
    """Make the cell magics use a session that has no Board.

    Creating a `Board` does this for its own session.

    Parameters
    ----------
    session : Session
        The session on whose nodes ``%%on`` and ``%%write`` operate.

    Examples
    --------
    >>> from hasim import Session
    >>> from hasim.lab import use
    >>> use(Session("tutorial"))
    """
    kernel.CURRENT.session = session
    kernel.CURRENT.view = None
    register_magics()


def register_magics() -> None:
    """Register the magics and the cell hooks with the running IPython shell, if any."""
    shell: Any = get_ipython()
    if shell is not None:
        shell.register_magic_function(on, "cell", "on")
        shell.register_magic_function(write, "cell", "write")
        shell.register_magic_function(predict, "cell", "predict")
        if post_run_cell not in shell.events.callbacks["post_run_cell"]:
            shell.events.register("pre_run_cell", pre_run_cell)
            shell.events.register("post_run_cell", post_run_cell)
        completion.register_completer()


@no_var_expand
def predict(line: str, cell: str) -> None:
    """Ask what the cell will do, and run it once an answer is chosen; see `hasim.lab.magics.predict`."""
    from hasim.lab.magics.predict import predict as run_prediction

    run_prediction(line, cell)
