"""How long each program takes to start before its first effect, and to exit after its last one, in simulated seconds.

The times were measured on a small real cluster. crm and pcs are written in Python and spend most of half a second on
their imports, so commands typed one after the other do not reach the cluster in the same instant; while they exit, the
cluster already reacts to what they changed. Time that a program spends waiting comes on top.
"""

from __future__ import annotations

_SECONDS = {"crm": 0.48, "pcs": 0.43, "scp": 0.2, "ssh": 0.2}
_ENDING = {"crm": 0.12, "pcs": 0.07}
_PREFIXES = ("attrd_", "cibadmin", "corosync-", "crm_", "crmadmin")
_TOOL = 0.03


def get_startup_latency(program: str) -> float:
    """Return seconds from typing a program's name to its first effect."""
    if program in _SECONDS:
        return _SECONDS[program]
    return _TOOL if program.startswith(_PREFIXES) else 0.0


def get_exit_latency(program: str) -> float:
    """Return seconds from a program's last effect until its command has returned."""
    return _ENDING.get(program, 0.0)
