"""Helpers that run a command line on a simulated node and check its exit status."""

from hasim import Session
from hasim.simulator.stack import Simulation, World
from hasim.simulator.tools.runtime.shell_runner import CommandResult, run_line


def _run_checked(session: Session, line: str, node: str | None, status: int = 0) -> CommandResult:
    result = session.run(node or session.nodes[0], line)
    assert result.exit == status, f"{line}: exit status {result.exit}\n{result.stdout}{result.stderr}"
    return result


def run_command(session: Session, line: str, node: str | None = None, *, status: int = 0) -> str:
    """Run a command (on the first node by default), assert its exit status, and return its combined output."""
    result = _run_checked(session, line, node, status)
    return result.stdout + result.stderr


def run_for_stdout(session: Session, line: str, node: str | None = None) -> str:
    """Run a command that must succeed and return its standard output."""
    return _run_checked(session, line, node).stdout


def run_for_stderr(session: Session, line: str, node: str | None = None) -> str:
    """Run a command that must succeed and return its standard error."""
    return _run_checked(session, line, node).stderr


def run_until_settled(session: Session, line: str, node: str | None = None) -> str:
    """Run a command that must succeed, let the cluster settle, and return the standard output."""
    stdout = run_for_stdout(session, line, node)
    session.settle()
    return stdout


def run_in_world(world: World, line: str, node: str = "node1") -> CommandResult:
    """Run a command on a temporary copy of a world and return its result."""
    return run_line(Simulation(world), node, line)
