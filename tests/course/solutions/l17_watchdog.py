"""Lesson 17: solutions."""

from hasim.course.exercises.l17_watchdog import GUARDED, PROMISED
from tests.support.exercise_cases import Case, typed

CASES = (
    Case(
        "watchdog/enable",
        right=(*GUARDED, *PROMISED),
        wrong={
            "promise-without-a-guard": typed("node1", "crm_attribute -n stonith-watchdog-timeout -v 10"),
            "switched-the-safety-off": typed("node1", "crm configure property stonith-enabled=false"),
            "never-told-how-long": GUARDED,
        },
        also_right={
            "pcs": (
                *GUARDED[:3],
                *typed("node1", "pcs stonith sbd enable", "pcs cluster stop --all", "pcs cluster start --all"),
                *typed("node1", "pcs property set stonith-watchdog-timeout=15"),
            ),
            "a switch after all": typed(
                "node1",
                "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
                "pcmk_host_map='node1:1;node2:2;node3:3'",
            ),
        },
    ),
)
