"""Solutions to the maintenance exercises."""

from tests.support.exercise_cases import SETTLE, ExerciseCase, typed

AWAY = typed("node1", "crm node standby node1")
REBOOT = typed("node1", "reboot")
CASES = (
    ExerciseCase(
        "maintenance/reboot",
        wrong={
            "pulled-the-rug": ({"fault": "power-off", "node": "node1"}, SETTLE, {"fault": "power-on", "node": "node1"}),
            "left-in-standby": (*AWAY, *REBOOT),
            "two-at-once": typed(
                "node1",
                "crm configure property stonith-enabled=false",
                "crm node maintenance node1",
                "systemctl stop pacemaker corosync",
            ),
            "not-yet-rebooted": AWAY,
            "order-left-behind": typed("node1", "crm resource move web node2 force", "reboot"),
        },
        also_right={
            "move and clear": typed("node1", "crm resource move web node2 force", "reboot", "crm resource clear web"),
            "stop in good order": typed("node1", "systemctl stop pacemaker", "reboot"),
            "until the reboot": typed("node1", "crm node standby node1 reboot", "reboot"),
        },
    ),
    ExerciseCase(
        "maintenance/unseen",
        wrong={
            "trusted-the-screen": typed("node1", "crm configure property maintenance-mode=false"),
            "still-in-maintenance": typed("node1", "httpd -k start"),
            "still-hands-off": typed(
                "node1", "httpd -k start", "crm resource unmanage web", "crm configure property maintenance-mode=false"
            ),
            "not-on-node1": typed(
                "node1", "crm node standby node1", "httpd -k start", "crm configure property maintenance-mode=false"
            ),
        },
        also_right={
            "look again": typed("node1", "crm resource refresh httpd", "crm configure property maintenance-mode=false"),
            "the default": typed("node1", "httpd -k start", "crm_attribute -t crm_config -n maintenance-mode -D"),
        },
    ),
)
