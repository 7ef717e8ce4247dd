"""The `pcs` program, which configures Pacemaker clusters on Red Hat distributions."""

from hasim.simulator.tools.pcs.program import pcs

__all__ = ["pcs"]
