"""Solutions to the clones exercises."""

from tests.support.exercise_cases import ExerciseCase, typed

LOCK = "/var/lib/pgsql/tmp/PGSQL.lock"
WITH = "crm configure colocation with inf: vip pgs:Master"
AFTER = "crm configure order after Mandatory: pgs:promote vip:start"
CASES = (
    ExerciseCase(
        "clones/follow",
        wrong={
            "tail-wags-the-dog": typed("node1", "crm configure colocation with inf: pgs:Master vip", AFTER),
            "any-instance-will-do": typed("node1", "crm configure colocation with inf: vip pgs", AFTER),
            "answers-too-early": typed("node1", WITH),
            "pinned": typed("node1", "crm configure location here vip 100: node1"),
            "then-means-promote-too": typed("node1", WITH, "crm configure order after inf: pgs:promote vip"),
            "when-without-where": typed("node1", AFTER),
        },
        also_right={
            "new words": typed("node1", WITH.replace("Master", "Promoted"), AFTER, "crm configure delete elsewhere"),
        },
    ),
    ExerciseCase(
        "clones/rejoin",
        wrong={
            "forgotten-not-repaired": typed("node1", "crm resource cleanup pg"),
            "nobody-told-the-cluster": typed("node1", f"rm -f {LOCK}"),
            "lost-the-primary": typed("node2", "pkill -9 postgres"),
        },
        also_right={
            "look again": typed("node2", f"ssh node1 rm {LOCK}", "crm resource refresh pg"),
            "the count alone": typed("node1", f"rm {LOCK}", "crm_failcount -D -r pg -N node1"),
        },
    ),
)
