"""Helpers that create a cluster with SBD."""

from __future__ import annotations

from hasim import Session


def run(session: Session, node: str, line: str, status: int = 0) -> str:
    result = session.run(node, line)
    assert result.exit == status, (line, result.stdout, result.stderr)
    return result.stdout + result.stderr


def cluster(nodes: int = 3, devices: str = "", settings: str = "", properties: str = "") -> Session:
    """Return a running cluster with sbd on every node."""
    session = Session("two-servers", nodes=[f"node{number}" for number in range(1, nodes + 1)])
    run(session, "node1", "pcs cluster stop --all")
    for path in devices.split(";") if devices else ():
        run(session, "node1", f"sbd -d {path} create")
    for node in session.world.nodes:
        run(session, node, "echo softdog > /etc/modules-load.d/watchdog.conf; modprobe softdog; systemctl enable sbd")
        for line in (f"SBD_DEVICE='{devices}'", *settings.split()):
            run(session, node, f'echo "{line}" >> /etc/sysconfig/sbd')
    run(session, "node1", "pcs cluster start --all")
    session.settle()
    if properties:
        run(session, "node1", f"crm configure property {properties}")
    session.settle()
    return session
