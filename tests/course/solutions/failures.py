"""Solutions to the failures exercises."""

from tests.support.exercise_cases import ExerciseCase, typed

LONGER = (
    "crm_resource -r batch --set-parameter op_sleep -v 5",
    "crm resource cleanup batch",
)
CASES = (
    ExerciseCase(
        "failures/forgive",
        wrong={
            "never-forgets": (),
            "threshold-instead": typed("node1", "crm resource meta httpd set migration-threshold 10"),
            "forgets-too-fast": typed("node1", "crm resource meta httpd set failure-timeout 60"),
            "remembers-too-long": typed("node1", "crm resource meta httpd set failure-timeout 1d"),
        },
        also_right={
            "for all": typed("node1", "crm configure rsc_defaults failure-timeout=60min"),
            "of the group": typed("node1", "crm_resource -r web --meta -p failure-timeout -v 1h"),
        },
    ),
    ExerciseCase(
        "failures/unblock",
        wrong={
            "repaired-not-told": (),
            "cleanup-alone": typed("node1", "crm node online node1", "crm resource cleanup batch"),
            "node-left-out": typed("node1", *LONGER),
        },
        also_right={
            "more time": typed(
                "node1",
                "pcs resource update batch op stop timeout=30s interval=0s",
                "crm resource cleanup batch",
                "crm node online node1",
            ),
        },
    ),
)
