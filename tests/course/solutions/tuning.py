"""Solutions to the exercises in `hasim.course.exercises.tuning`."""

from tests.support.exercise_cases import ExerciseCase, Inputs, typed


def set_interval(value: str) -> Inputs:
    return typed("node1", f"crm configure set httpd.monitor.interval {value}")


CASES = (
    ExerciseCase(
        "tuning/interval",
        wrong={
            "too-frequent": set_interval("5s"),
            "no-time-for-recovery": set_interval("20s"),
            "average-case": set_interval("30s"),
        },
        also_right={
            "without a unit": set_interval("10"),
        },
    ),
    ExerciseCase(
        "tuning/threshold",
        wrong={
            "shorter-interval": set_interval("10s"),
            "first-crash-moves": typed("node1", "crm resource meta httpd set migration-threshold 1"),
            "late-failover": (),
        },
        also_right={
            "as a default": typed("node1", "crm configure rsc_defaults migration-threshold=2"),
        },
    ),
)
