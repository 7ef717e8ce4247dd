"""Node names and input builders for the tutorial scenario."""

from __future__ import annotations

from typing import Final

from hasim.course.exercise import Inputs

NODES: Final = ("node1", "node2")


def get_peer(node: str) -> str:
    """Return the other node of the pair."""
    return next(name for name in NODES if name != node)


def kill_httpd(node: str, times: int = 1) -> Inputs:
    """Return inputs that kill httpd on a node `times` times, settling after each."""
    kill = {"at": node, "run": "kill -9 $(cat /etc/httpd/run/httpd.pid)"}
    return (kill, {"settle": True}) * times
