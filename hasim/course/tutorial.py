"""The two nodes of the tutorial, and the inputs that break its web server."""

from __future__ import annotations

from typing import Final

from hasim.course.exercise import Inputs

NODES: Final = ("node1", "node2")


def get_peer(node: str) -> str:
    """The node that is not this one."""
    return next(name for name in NODES if name != node)


def kill_httpd(node: str, times: int = 1) -> Inputs:
    """The inputs that kill httpd on the node that many times, and let the cluster settle after each time."""
    kill = {"at": node, "run": "kill -9 $(cat /etc/httpd/run/httpd.pid)"}
    return (kill, {"settle": True}) * times
