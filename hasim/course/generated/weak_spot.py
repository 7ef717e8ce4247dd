"""The generated exercise: find a cluster's single point of failure and fix it."""

from __future__ import annotations

from typing import Final

from hasim.course.exam.variants import build_setup as numbered
from hasim.course.exercise import Inputs, Misconception, TaskExercise, TaskGoal
from hasim.course.generated.base_cluster import choose_cluster
from hasim.course.generated.defects import choose_defect
from hasim.course.generated.injected_faults import (
    has_all_services,
    has_fatal_fault,
    list_faults,
    survives_single_faults,
)
from hasim.course.predicates import are_all_online, get_cluster_option
from hasim.i18n import Message
from hasim.importers import parse_config

NAME: Final = "own/weak-spot"
WAIT_AND_SETTLE: Final = ({"wait": 60}, {"settle": True})


def build_task(number: int) -> TaskExercise:
    """Build the exercise for a number."""
    generated = choose_defect(number)(choose_cluster(number))
    imported = parse_config(generated.text)
    inputs: Inputs = (*WAIT_AND_SETTLE, *generated.inputs, *WAIT_AND_SETTLE)
    setup = numbered(number, "own", inputs, cib=imported.cib.text(), dialect=str(imported.dialect))
    return TaskExercise(
        name=NAME,
        title=Message("The weak spot"),
        text=Message(
            "This cluster was made for you. It runs well, and yet **a single fault** takes its service down until somebody "
            "comes, or runs it twice.\n\n"
            "1. **Find that fault.** Let something happen on the Board: a machine without power, a pulled cable, a cut line, a "
            "gateway that is silent, a process that dies (perhaps more than once). If the cluster copes with it, *Undo*, and go "
            "on looking.\n"
            "2. **Repair the cluster** such that no single fault does that any more. *Undo* first: what you have found is "
            "remembered.\n\n"
            "*Check* lets every fault happen on a copy. *Another one* makes another cluster."
        ),
        setup=setup,
        goals=(
            TaskGoal(Message("what takes it down is found"), has_fatal_fault),
            TaskGoal(Message("every service runs"), has_all_services),
            TaskGoal(
                Message("no single fault takes a service down for good, or runs it twice"),
                survives_single_faults,
            ),
        ),
        misconceptions=(
            Misconception(
                "nothing-has-happened",
                lambda s: not list_faults(s),
                Message(
                    "All is well, and nothing has happened yet. Click a machine, a line or a resource, and break it."
                ),
            ),
            Misconception(
                "a-failover-is-no-outage",
                lambda s: not has_fatal_fault(s),
                Message(
                    "The cluster has coped with that: a short wait is what it is there for. What would it not cope with? Read "
                    "the configuration, and break what nobody seems to have thought of."
                ),
            ),
            Misconception(
                "fencing-switched-off",
                lambda s: get_cluster_option(s, "stonith-enabled") == "false",
                Message(
                    "Two machines that no longer hear each other: each believes that the other is dead. Who makes sure of it?"
                ),
            ),
            Misconception(
                "one-is-left-out",
                lambda s: not are_all_online(s),
                Message("A machine that may not run anything takes nothing over."),
            ),
            Misconception(
                "seen-and-not-repaired",
                has_all_services,
                Message(
                    "One fault is still enough. Let it happen once more, click the service that is down, and ask *Why?*"
                ),
            ),
        ),
    )
