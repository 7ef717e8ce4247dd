"""Lesson 11: maintenance."""

from typing import Final

from hasim.cluster.status.records import ClientRecord, FailCountRecord
from hasim.course import predicates
from hasim.course.exercise import ExerciseSetup, Misconception, TaskExercise, TaskGoal
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.i18n import Message
from hasim.session import Session

MAX_DOWNTIME: Final = 2.5
"""The allowed downtime in seconds: enough for a planned move, but not for detecting a failed node."""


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
    title=Message("Exercise 1: Reboot a node"),
    text=Message(
        "The website runs on node1, which needs a reboot after a kernel update. Reboot node1 with no more "
        "than two seconds of website downtime. When you finish, either node must be able to take over "
        "from the other."
    ),
    goals=(
        TaskGoal(
            Message("node1 has been rebooted and is up"),
            lambda s: predicates.has_rebooted(s, "node1"),
        ),
        TaskGoal(
            Message("the website was down for no more than two seconds"),
            lambda s: predicates.measure_downtime(s) <= MAX_DOWNTIME,
        ),
        TaskGoal(
            Message("the website runs on exactly one node"),
            lambda s: bool(predicates.get_site_node(s)),
        ),
        TaskGoal(Message("both nodes are online and can run resources"), predicates.are_all_online),
        TaskGoal(
            Message("the website recovers if either node fails"),
            predicates.survives_node_loss,
        ),
    ),
    misconceptions=(
        Misconception(
            "two-at-once",
            had_duplicate_address,
            Message(
                "Both nodes held the virtual IP address for a while, because the cluster software stopped on one "
                "node while its resources kept running. Start over, and move the website before the reboot."
            ),
        ),
        Misconception(
            "pulled-the-rug",
            lambda s: predicates.measure_downtime(s) > MAX_DOWNTIME,
            Message(
                "The website was down for too long. If node1 goes down while the website is running on it, node2 "
                "has to detect the failure before it can take over. Start over, and move the website before the "
                "reboot."
            ),
        ),
        Misconception(
            "left-in-standby",
            lambda s: predicates.has_rebooted(s, "node1") and not predicates.are_all_online(s),
            Message(
                "node1 has rebooted, but it cannot run resources yet. Bring it back online so that it can take "
                "over if node2 fails."
            ),
        ),
        Misconception(
            "order-left-behind",
            lambda s: predicates.has_rebooted(s, "node1") and bool(predicates.list_cli_constraints(s)),
            Message(
                "The constraint that moved the website is still in the configuration and can affect the next "
                "failover. Remove it."
            ),
        ),
        Misconception(
            "not-yet-rebooted",
            lambda s: predicates.get_location(s, "httpd") == "node2" and not predicates.has_rebooted(s, "node1"),
            Message("The website has moved to node2. You can now reboot node1."),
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
    title=Message("Exercise 2: Stop the cluster software on one node"),
    text=Message(
        "The website runs on node1. To install an update, an administrator puts only node1 in maintenance "
        "mode and then stops Pacemaker and Corosync on it. Where is httpd **actually** running "
        "afterward?"
    ),
    inputs=STOP_IN_MAINTENANCE,
    choices=("node1", "node2", "node1,node2", NOWHERE),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "maintenance-protects",
            lambda before, after: predicates.get_location(before, "httpd"),
            Message(
                "It is true that httpd keeps running on node1, but what does node2 do after node1 leaves the cluster?"
            ),
        ),
        Distractor(
            "stopping-stops-all",
            lambda before, after: next(
                node for node in before.nodes if node != predicates.get_location(before, "httpd")
            ),
            Message(
                "Pacemaker normally stops a node's resources before it shuts down. Does it do so on a node in "
                "maintenance mode?"
            ),
        ),
    ),
)

UNSEEN: Final = TaskExercise(
    name="maintenance/unseen",
    title=Message("Exercise 3: Leave maintenance mode safely"),
    text=Message(
        "A colleague worked on the web server and left the cluster in maintenance mode. `crm_mon` shows "
        "every resource as started. Turn off maintenance mode **without causing a failure to be "
        "recorded**. The website must end up running on node1."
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
            Message("the cluster manages all resources again"),
            lambda s: (
                predicates.get_cluster_option(s, "maintenance-mode") in ("", "false")
                and predicates.are_all_online(s)
                and not is_unmanaged(s)
            ),
        ),
        TaskGoal(
            Message("the website runs on node1"),
            lambda s: predicates.get_site_node(s) == "node1",
        ),
        TaskGoal(
            Message("no failure was recorded at any time"),
            lambda s: not predicates.has_event(s, FailCountRecord),
        ),
    ),
    misconceptions=(
        Misconception(
            "trusted-the-screen",
            lambda s: predicates.has_event(s, FailCountRecord),
            Message(
                "When monitoring resumed, the cluster found that httpd was stopped. In maintenance mode, crm_mon "
                "shows only the last known state. Start over, and check the actual state of httpd on node1 first."
            ),
        ),
        Misconception(
            "still-hands-off",
            lambda s: predicates.get_cluster_option(s, "maintenance-mode") in ("", "false") and is_unmanaged(s),
            Message("Maintenance mode is off for the cluster, but the group or one of its members is still unmanaged."),
        ),
        Misconception(
            "not-on-node1",
            lambda s: predicates.get_location(s, "httpd") == "node2" or not predicates.are_all_online(s),
            Message(
                "The website has left node1, or a node is not online. You do not need to move anything to solve "
                "this exercise."
            ),
        ),
        Misconception(
            "still-in-maintenance",
            lambda s: (
                predicates.get_location(s, "httpd") == "node1"
                and predicates.get_cluster_option(s, "maintenance-mode") == "true"
            ),
            Message("httpd is running again. You can now turn off maintenance mode."),
        ),
    ),
)

EXERCISES: Final = (REBOOT, SOFTWARE, UNSEEN)
