"""Solutions to the storage exercises."""

from tests.support.exercise_cases import SETTLE, ExerciseCase, Inputs, typed


def load_config(text: str) -> Inputs:
    """Return inputs that load crmsh configuration text on node1."""
    file = "/root/store.crm"
    return (
        {"at": "node1", "write": file, "text": text},
        {"at": "node1", "run": f"crm configure load update {file}"},
        {"settle": True},
    )


AGAIN = typed("node1", "crm resource cleanup")
CASES = (
    ExerciseCase(
        "storage/order",
        wrong={
            "switched-the-safety-off": typed("node1", "crm configure property stonith-enabled=false"),
            "repaired-not-told": load_config("group store disk fs vip\n"),
            "cleaned-the-symptom": AGAIN,
            "on-its-own": (
                *typed("node1", "crm resource stop store", "crm configure delete store"),
                *typed("node1", "crm resource start disk", "crm resource cleanup"),
                SETTLE,
            ),
        },
        also_right={
            "constraints in place of the group": (
                *typed("node1", "crm configure delete store"),
                *load_config(
                    "order disk-first Mandatory: disk fs vip\n"
                    "colocation with-disk inf: fs disk\n"
                    "colocation with-fs inf: vip fs\n"
                ),
                *AGAIN,
            ),
        },
    ),
)
