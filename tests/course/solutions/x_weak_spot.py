"""The clusters that are made from a number: for each flaw a fault that shows it, and what repairs it."""

from collections.abc import Callable, Mapping

from hasim.course.exam import PRACTICE_EXAM
from hasim.course.generated.base_cluster import BaseCluster, choose_cluster
from hasim.course.generated.defects import choose_defect
from tests.support.exercise_cases import SETTLE, ExerciseCase, Inputs, typed

REPAIRS: Mapping[str, Callable[[BaseCluster], tuple[str, str]]] = {
    "forgotten_ban": lambda c: (f"unplug:{c.home}", f"crm resource clear {c.service}"),
    "no_fencing": lambda c: (f"cut:{c.home}:{c.peer}", "crm configure property stonith-enabled=true"),
    "nobody_looks": lambda c: (
        f"fails:{c.home}:{c.program}",
        f"pcs resource op add {c.program} monitor interval=30s",
    ),
    "standby_left_on": lambda c: (f"unplug:{c.home}", f"crm node online {c.peer}"),
    "fences_the_wrong_one": lambda c: (
        f"power-off:{c.home}",
        f"crm_resource -r fence-{c.home} -p pcmk_host_list -v {c.home}",
    ),
    "gateway_or_nothing": lambda c: ("host-down:10.1.0.1", "crm configure delete connected"),
    "blocked_after_a_failure": lambda c: (
        f"fails:{c.home}:{c.program}",
        f"pcs resource update {c.program} op monitor interval=30s on-fail=restart",
    ),
    "not_cleaned_up": lambda c: (f"unplug:{c.home}", f"crm resource cleanup {c.program}"),
    "never_together": lambda c: (f"unplug:{c.home}", "crm configure delete apart"),
    "maintenance_left_on": lambda c: (f"power-off:{c.home}", "crm configure property maintenance-mode=false"),
    "quorum_ignored": lambda c: (f"cut:{c.home}:{c.peer}", "crm configure property no-quorum-policy=stop"),
}
"""For each flaw a fault that is fatal, and the command that takes the flaw away."""


def get_solution(number: int) -> tuple[str, str]:
    """The fault and the command for the cluster of that number."""
    return REPAIRS[choose_defect(number).__name__.strip("_")](choose_cluster(number))


def unplug_and_replug(node: str) -> Inputs:
    """The node's cable is pulled, and later plugged in again."""
    return ({"fault": "unplug", "node": node}, SETTLE, {"fault": "plug", "node": node}, SETTLE)


_one = choose_cluster(PRACTICE_EXAM)
_ban = f"cli-ban-{_one.service}-on-{_one.peer}"
CASES = (
    ExerciseCase(
        "own/weak-spot",
        right=(*unplug_and_replug(_one.home), *typed(_one.peer, get_solution(PRACTICE_EXAM)[1])),
        wrong={
            "nothing-has-happened": (),
            "a-failover-is-no-outage": unplug_and_replug(_one.peer),
            "fencing-switched-off": (
                *unplug_and_replug(_one.home),
                *typed(_one.peer, "crm configure property stonith-enabled=false"),
            ),
            "one-is-left-out": (*unplug_and_replug(_one.home), *typed(_one.peer, f"crm node standby {_one.home}")),
            "seen-and-not-repaired": unplug_and_replug(_one.home),
        },
        also_right={
            "pcs": (*unplug_and_replug(_one.home), *typed(_one.home, f"pcs resource clear {_one.service}")),
            "by hand": (*typed(_one.home, f"crm configure delete {_ban}"), *unplug_and_replug(_one.home)),
        },
    ),
)
