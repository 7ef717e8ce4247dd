"""Solutions to the watchdog exercises."""

from tests.support.exercise_cases import ExerciseCase, Inputs, typed

NODES = ("node1", "node2", "node3")
WATCHDOG = "echo softdog > /etc/modules-load.d/watchdog.conf; modprobe softdog; systemctl enable sbd"


def run_on_all(*lines: str) -> Inputs:
    """Return inputs that run each command on all nodes in turn and then let the cluster settle."""
    return (*({"at": node, "run": line} for line in lines for node in NODES), {"settle": True})


ENABLE_SBD = run_on_all(WATCHDOG, "systemctl stop pacemaker corosync", "systemctl start pacemaker")
"""Inputs that enable diskless SBD on every node."""
CASES = (
    ExerciseCase(
        "watchdog/enable",
        wrong={
            "promise-without-a-guard": typed("node1", "crm_attribute -n stonith-watchdog-timeout -v 10"),
            "switched-the-safety-off": typed("node1", "crm configure property stonith-enabled=false"),
            "never-told-how-long": ENABLE_SBD,
        },
        also_right={
            "a switch after all": typed(
                "node1",
                "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
                "pcmk_host_map='node1:1;node2:2;node3:3'",
            ),
        },
    ),
)
