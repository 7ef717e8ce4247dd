"""Lesson 4: reading status output and logs."""

from typing import Final

from hasim.course.predicates import get_roles
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import kill_httpd
from hasim.i18n import Message
from hasim.pacemaker.records import MonitorFailureRecord
from hasim.session import Session


def get_reported_location(session: Session) -> str:
    """Return httpd's location according to node2."""
    view = session.view("node2")
    return ",".join(sorted(view.resources["httpd"])) if view is not None else NOWHERE


TRUTH: Final = QuizExercise(
    name="screens/truth",
    title=Message("Exercise 1: the screen and the truth"),
    text=Message(
        "The cluster of lesson 1, the site on node1, no fencing. On node1 the process `corosync` is killed (`kill -9`); "
        "the other processes are left alone. A minute later, node2's screen shows node1 as OFFLINE. Where does httpd "
        "**truly** run then?"
    ),
    inputs=({"at": "node1", "run": "kill -9 $(pidof corosync)"}, {"wait": 60}),
    choices=("node1", "node2", "node1,node2", NOWHERE),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "the-screen-is-the-truth",
            lambda before, after: get_reported_location(after),
            Message(
                "That is what node2's screen says. What does node2 really know about the processes on a node from which it "
                "hears nothing?"
            ),
        ),
        Distractor(
            "nothing-happened",
            lambda before, after: ",".join(sorted(get_roles(before, "httpd"))),
            Message(
                "On node1 httpd does go on: nobody has stopped it. But node2 has noticed something, and drawn a conclusion."
            ),
        ),
    ),
)

AT_ONCE, NEXT_MONITOR, THRESHOLD = "at once", "next monitor", "third time"
LABELS: Final = {
    AT_ONCE: Message("within a second"),
    NEXT_MONITOR: Message("within ten seconds"),
    THRESHOLD: Message("later"),
}


class DetectionDelayQuestion(ClusterQuestion):
    """Asks how soon a monitor detects a failure."""

    def solve(self, session: Session, before: Session | None = None) -> str:
        """Classify the time from `before` to the first failed monitor."""
        since = before.time if before else 0.0
        delays = (
            record.time / 1000 - since for record in session.records() if isinstance(record, MonitorFailureRecord)
        )
        delay = next((delay for delay in delays if delay >= 0), float("inf"))
        return AT_ONCE if delay <= 1 else NEXT_MONITOR if delay <= 10 else THRESHOLD


SOON: Final = QuizExercise(
    name="screens/soon",
    title=Message("Exercise 2: how soon?"),
    text=Message(
        "httpd on node1 is killed (its monitor has `interval=10s`). How soon does the cluster know? Let it happen on the "
        "Board, and look for the first sign in the log of node1."
    ),
    inputs=kill_httpd("node1"),
    choices=tuple(LABELS),
    question=DetectionDelayQuestion("detection_delay", "httpd"),
    labels=LABELS,
    distractors=(
        Distractor(
            "the-cluster-sees-processes",
            lambda before, after: AT_ONCE,
            Message("That would be so if the cluster were told when a process ends. Who looks, and how often?"),
        ),
        Distractor(
            "threshold-delays-detection",
            lambda before, after: THRESHOLD,
            Message("migration-threshold decides when a node is given up, not when a failure is noticed."),
        ),
    ),
)

EXERCISES: Final = (TRUTH, SOON)
