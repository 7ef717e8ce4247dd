"""Solutions to the building exercises."""

from typing import Final

from tests.support.exercise_cases import ExerciseCase, typed

PAGE: Final = typed("node1", "scp /etc/httpd/conf.d/server-status.conf node2:/etc/httpd/conf.d/")
GROUP: Final = typed("node1", "crm configure group web vip httpd")

CASES: Final = (
    ExerciseCase(
        "building/finish",
        wrong={
            "one-server-unprepared": GROUP,
            "repaired-not-told": (*GROUP, *PAGE),
            "together-by-hand": (*PAGE, *typed("node1", "crm resource move vip node1 force")),
            "too-weak": (*PAGE, *typed("node1", "crm configure colocation together 100: vip httpd")),
        },
        also_right={
            "the group first, then the page": (*GROUP, *PAGE, *typed("node1", "crm resource cleanup httpd")),
            "a colocation": (*PAGE, *typed("node2", "crm configure colocation together inf: httpd vip")),
        },
    ),
)
