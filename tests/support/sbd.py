"""Helpers that create a cluster with SBD."""

from hasim import Session
from tests.support.commands import run_command


def create_sbd_cluster(nodes: int = 3, devices: str = "", settings: str = "", properties: str = "") -> Session:
    """Return a running cluster with sbd on every node."""
    session = Session("two-servers", nodes=[f"node{number}" for number in range(1, nodes + 1)])
    run_command(session, "pcs cluster stop --all")
    for path in devices.split(";") if devices else ():
        run_command(session, f"sbd -d {path} create")
    for node in session.world.nodes:
        run_command(
            session, "echo softdog > /etc/modules-load.d/watchdog.conf; modprobe softdog; systemctl enable sbd", node
        )
        for line in (f"SBD_DEVICE='{devices}'", *settings.split()):
            run_command(session, f'echo "{line}" >> /etc/sysconfig/sbd', node)
    run_command(session, "pcs cluster start --all")
    session.settle()
    if properties:
        run_command(session, f"crm configure property {properties}")
    session.settle()
    return session
