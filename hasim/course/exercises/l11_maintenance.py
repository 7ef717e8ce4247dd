"""Lesson 11: maintenance."""

from typing import Final

from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.pacemaker.records import ClientRecord, FailCountRecord
from hasim.session import Session

MAX_DOWNTIME: Final = 2.5
"""In seconds: enough for a planned move, but not for detecting a failed node."""


def had_duplicate_address(session: Session) -> bool:
    """Return whether two machines ever answered at the virtual IP address."""
    return predicates.has_event(session, ClientRecord, seen="double address")


def is_unmanaged(session: Session) -> bool:
    """Return whether the site's group or one of its members is unmanaged or in maintenance."""
    settings = {"is-managed": "false", "maintenance": "true"}
    return any(
        predicates.get_meta_attribute(session, name, attribute) == value
        for name in ("web", "vip", "httpd")
        for attribute, value in settings.items()
    )


REBOOT: Final = TaskExercise(
    name="maintenance/reboot",
    title=Message("Exercise 1: a new kernel"),
    text=Message(
        "node1, where the site runs, needs a reboot. Do it so that visitors of the site miss at most two seconds, and "
        "leave both nodes ready for the next failure."
    ),
    goals=(
        TaskGoal(
            Message("node1 was rebooted and is up"),
            lambda s: predicates.has_rebooted(s, "node1"),
        ),
        TaskGoal(
            Message("visitors missed two seconds at most"),
            lambda s: predicates.measure_downtime(s) <= MAX_DOWNTIME,
        ),
        TaskGoal(
            Message("the site runs on one node"),
            lambda s: bool(predicates.get_site_node(s)),
        ),
        TaskGoal(Message("both nodes may run things"), predicates.are_all_online),
        TaskGoal(
            Message("the site survives the death of either node"),
            predicates.survives_node_loss,
        ),
    ),
    misconceptions=(
        Misconception(
            "two-at-once",
            had_duplicate_address,
            Message(
                "For a while two machines answered for the same address: the cluster software ended on a node whose "
                "services went on."
            ),
        ),
        Misconception(
            "pulled-the-rug",
            lambda s: predicates.measure_downtime(s) > MAX_DOWNTIME,
            Message(
                "The site was still on node1 when it went down, and the other node had to find that out first. Time is "
                "gone that no later step brings back: start over, and move the site before."
            ),
        ),
        Misconception(
            "left-in-standby",
            lambda s: predicates.has_rebooted(s, "node1") and not predicates.are_all_online(s),
            Message("node1 is up, but the cluster may not use it. If node2 dies tonight, what happens?"),
        ),
        Misconception(
            "order-left-behind",
            lambda s: predicates.has_rebooted(s, "node1") and bool(predicates.list_cli_constraints(s)),
            Message(
                "The site was moved by an order, and the order is still in force. If node2 dies tonight, may node1 take over?"
            ),
        ),
        Misconception(
            "not-yet-rebooted",
            lambda s: predicates.get_location(s, "httpd") == "node2" and not predicates.has_rebooted(s, "node1"),
            Message("The site is out of the way. Now the machine itself."),
        ),
    ),
)

STOP_IN_MAINTENANCE: Final = (
    {"at": "node1", "run": "crm node maintenance node1"},
    {"settle": True},
    {"at": "node1", "run": "systemctl stop pacemaker corosync"},
    {"settle": True},
)

SOFTWARE: Final = QuizExercise(
    name="maintenance/software",
    title=Message("Exercise 2: just a quick update"),
    text=Message(
        "The site runs on node1. An administrator puts node1 (only node1) into maintenance and stops Pacemaker and "
        "Corosync there, for an update. Where does httpd **truly** run then?"
    ),
    inputs=STOP_IN_MAINTENANCE,
    choices=("node1", "node2", "node1,node2", NOWHERE),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "maintenance-protects",
            lambda before, after: predicates.get_location(before, "httpd"),
            Message("It does go on there. But what does the other node know, once node1 has taken its leave?"),
        ),
        Distractor(
            "stopping-stops-all",
            lambda before, after: next(
                node for node in before.nodes if node != predicates.get_location(before, "httpd")
            ),
            Message("Stopping Pacemaker normally stops the resources first. What did maintenance say about that?"),
        ),
    ),
)

UNSEEN: Final = TaskExercise(
    name="maintenance/unseen",
    title=Message("Exercise 3: the end of maintenance"),
    text=Message(
        "The cluster is in maintenance mode; a colleague has worked on the web server, and has gone home. crm_mon says "
        "that everything is started. End the maintenance **without a single failure being counted**, with the site running "
        "on node1."
    ),
    setup=ExerciseSetup(
        inputs=(
            {"at": "node1", "run": "crm configure property maintenance-mode=true"},
            {"settle": True},
            {"at": "node1", "run": "httpd -k stop"},
            {"settle": True},
        )
    ),
    goals=(
        TaskGoal(
            Message("the cluster is in charge again"),
            lambda s: (
                predicates.get_cluster_option(s, "maintenance-mode") in ("", "false")
                and predicates.are_all_online(s)
                and not is_unmanaged(s)
            ),
        ),
        TaskGoal(
            Message("the site runs on node1"),
            lambda s: predicates.get_site_node(s) == "node1",
        ),
        TaskGoal(
            Message("no failure was ever counted"),
            lambda s: not predicates.has_event(s, FailCountRecord),
        ),
    ),
    misconceptions=(
        Misconception(
            "trusted-the-screen",
            lambda s: predicates.has_event(s, FailCountRecord),
            Message(
                "The monitor found it dead at once. The screen had shown what was last known: what was true on the "
                "machine? Start over and look there first."
            ),
        ),
        Misconception(
            "still-hands-off",
            lambda s: predicates.get_cluster_option(s, "maintenance-mode") in ("", "false") and is_unmanaged(s),
            Message(
                "The cluster is in charge again, but not of everything: somebody has told it to keep its hands off a part of "
                "the site."
            ),
        ),
        Misconception(
            "not-on-node1",
            lambda s: predicates.get_location(s, "httpd") == "node2" or not predicates.are_all_online(s),
            Message(
                "The site has left node1, or may not run there. A service that is well needs no move to be handed back."
            ),
        ),
        Misconception(
            "still-in-maintenance",
            lambda s: (
                predicates.get_location(s, "httpd") == "node1"
                and predicates.get_cluster_option(s, "maintenance-mode") == "true"
            ),
            Message("The service is up again. Now the cluster may know."),
        ),
    ),
)

EXERCISES: Final = (REBOOT, SOFTWARE, UNSEEN)
