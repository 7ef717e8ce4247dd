"""Lesson 18: solutions."""

from hasim.course.exercises.l18_links import SCRIPT, TELL
from tests.support.exercise_cases import Case, typed

CASES = (
    Case(
        "links/told",
        right=typed("node1", f"chmod +x {TELL}", f"scp -p {TELL} node2:{TELL}"),
        wrong={
            "configured-is-not-enough": (),
            "there-is-not-enough": typed("node1", f"scp {TELL} node2:{TELL}"),
            "only-where-i-was": typed("node1", f"chmod +x {TELL}"),
        },
        also_right={
            "written on both": (
                {"at": "node2", "write": TELL, "text": SCRIPT},
                *typed("node2", f"chmod 755 {TELL}"),
                *typed("node1", f"chmod 755 {TELL}"),
            ),
            "another program": (
                *({"at": node, "write": "/root/call", "text": SCRIPT} for node in ("node1", "node2")),
                *typed("node1", "chmod 700 /root/call", "ssh node2 chmod 700 /root/call"),
                *typed("node1", "pcs alert update tell path=/root/call"),
            ),
        },
    ),
)
