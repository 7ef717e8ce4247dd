"""Solutions to the quorum exercises."""

from tests.support.exercise_cases import ExerciseCase, typed

CASES = (
    ExerciseCase(
        "quorum/promise",
        wrong={
            "still-ignoring": (),
            "frozen-copy": typed("node1", "crm configure property no-quorum-policy=freeze"),
            "nobody-may": typed(
                "node1",
                "crm configure property no-quorum-policy=stop",
                "crm configure location only db -inf: node1",
                "crm configure location only-2 db -inf: node2",
            ),
        },
        also_right={
            "the default": typed("node1", "crm_attribute -t crm_config -n no-quorum-policy -D"),
            "demote": typed("node1", "crm configure property no-quorum-policy=demote"),
        },
    ),
)
