"""Lesson 4: reading status output and logs."""

from typing import Final

from hasim.cluster.status.records import MonitorFailureRecord
from hasim.course.predicates import get_roles
from hasim.course.question import NOWHERE, ClusterQuestion
from hasim.course.quiz import Distractor, QuizExercise
from hasim.course.tutorial_inputs import kill_httpd
from hasim.i18n import Message
from hasim.session import Session


def get_reported_location(session: Session) -> str:
    """Return httpd's location according to node2."""
    view = session.view("node2")
    return ",".join(sorted(view.resources["httpd"])) if view is not None else NOWHERE


TRUTH: Final = QuizExercise(
    name="screens/truth",
    title=Message("Exercise 1: Compare reported and actual status"),
    text=Message(
        "In the cluster from lesson 1, the website is running on node1, and fencing is disabled, so "
        "nothing powers off an unresponsive node. Someone uses `kill -9` on node1 to kill only "
        "`corosync`, the process that handles communication between the nodes. A minute later, `crm_mon` "
        "on node2 shows node1 as `OFFLINE`. Where is `httpd` actually running at that point?"
    ),
    inputs=({"at": "node1", "run": "kill -9 $(pidof corosync)"}, {"wait": 60}),
    choices=("node1", "node2", "node1,node2", NOWHERE),
    question=ClusterQuestion("where", "httpd"),
    distractors=(
        Distractor(
            "the-screen-is-the-truth",
            lambda before, after: get_reported_location(after),
            Message(
                "That is what crm_mon reports on node2. However, node2 cannot communicate with node1, so it has "
                "no information about the processes there. Did anything stop httpd on node1?"
            ),
        ),
        Distractor(
            "nothing-happened",
            lambda before, after: ",".join(sorted(get_roles(before, "httpd"))),
            Message(
                "httpd does keep running on node1, because nothing stopped it. But what does node2 do when it "
                "considers node1 offline?"
            ),
        ),
    ),
)

AT_ONCE, NEXT_MONITOR, THRESHOLD = "at once", "next monitor", "third time"
LABELS: Final = {
    AT_ONCE: Message("within 1 second"),
    NEXT_MONITOR: Message("after 1 to 10 seconds"),
    THRESHOLD: Message("after more than 10 seconds"),
}


class DetectionDelayQuestion(ClusterQuestion):
    """A question about how soon a monitor detects a failure."""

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
    title=Message("Exercise 2: Estimate the detection time"),
    text=Message(
        "`httpd` is killed on node1. Its monitor operation has `interval=10s`. How soon does the cluster "
        "detect the failure? After you answer, simulate the failure and find the first sign of it in "
        "node1's log."
    ),
    inputs=kill_httpd("node1"),
    choices=tuple(LABELS),
    question=DetectionDelayQuestion("detection_delay", "httpd"),
    labels=LABELS,
    distractors=(
        Distractor(
            "the-cluster-sees-processes",
            lambda before, after: AT_ONCE,
            Message(
                "Pacemaker is not notified when the process exits. It detects the failure only when the next "
                "monitor operation runs."
            ),
        ),
        Distractor(
            "threshold-delays-detection",
            lambda before, after: THRESHOLD,
            Message(
                "migration-threshold determines when a resource fails over, not when a failure is detected. Look "
                "at the monitor interval."
            ),
        ),
    ),
)

EXERCISES: Final = (TRUTH, SOON)
