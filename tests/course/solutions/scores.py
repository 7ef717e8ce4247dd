"""Solutions to the scores exercises."""

from tests.support.exercise_cases import ExerciseCase, typed

CASES = (
    ExerciseCase(
        "scores/home",
        wrong={
            "pinned": typed(
                "node1", "crm configure location a db -inf: node2", "crm configure location b db -inf: node3"
            ),
            "everybody-wanders": typed(
                "node1",
                "crm configure rsc_defaults resource-stickiness=0",
                "crm configure location home db 100: node1",
            ),
            "outbid": typed("node1", "crm configure location home db 100: node1"),
            "no-inertia": typed("node1", "crm resource meta db set resource-stickiness 0"),
            "no-wish": (),
        },
        also_right={
            "one more than inertia": typed("node1", "crm configure location home db 201: node1"),
            "less inertia for db": typed(
                "node1", "crm resource meta db set resource-stickiness 0", "crm configure location home db 100: node1"
            ),
        },
    ),
)
