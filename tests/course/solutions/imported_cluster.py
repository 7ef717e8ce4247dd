"""Solutions to the exercises in `hasim.course.exercises.imported_cluster`."""

from tests.support.exercise_cases import ExerciseCase, typed

CLEAR = "crm resource clear erp"
CASES = (
    ExerciseCase(
        "own/sign",
        wrong={
            "an-old-order": (),
            "nobody-can-fence-alpha": typed("alpha", CLEAR),
            "switched-the-safety-off": typed("alpha", CLEAR, "crm configure property stonith-enabled=false"),
        },
        also_right={
            "delete": typed(
                "alpha",
                "crm configure delete cli-ban-erp-on-beta",
                "crm resource param st-alpha set pcmk_host_list 'alpha beta'",
            ),
        },
    ),
)
