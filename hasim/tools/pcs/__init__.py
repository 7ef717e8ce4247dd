"""The `pcs` program, which configures Pacemaker clusters on Red Hat distributions."""

from hasim.tools.pcs.program import pcs

__all__ = ["pcs"]
