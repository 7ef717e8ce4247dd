"""Lesson 21: solutions."""

from hasim.course.exercises.l21_ocf_agent import AGENT, format_agent
from tests.support.exercise_cases import ExerciseCase, Inputs, typed

COPY = f"scp {AGENT} node2:{AGENT}"


def install(script: str, nodes: tuple[str, ...] = ("node1", "node2")) -> Inputs:
    return tuple({"at": node, "write": AGENT, "text": script} for node in nodes)


CASES = (
    ExerciseCase(
        "agents/monitor",
        right=install(format_agent()),
        wrong={"one-node-only": install(format_agent(), ("node1",)), "pid-file-only": ()},
        also_right={
            "reported as stopped": install(format_agent(monitor="kill -0 $(cat $pidfile) || exit $OCF_NOT_RUNNING")),
            "with the library": install(format_agent(monitor='ocf_pidfile_status "$pidfile" || exit 7')),
        },
    ),
    ExerciseCase(
        "agents/stop",
        right=install(format_agent()),
        wrong={
            "stop-does-nothing": install(format_agent(stop='rm -f "$pidfile"')),
            "one-node-only": install(format_agent(), ("node1",)),
            "stop-fails": (),
        },
        also_right={
            "with sed": typed("node1", f"sed -i '/^ *kill \"/s/ || exit.*//' {AGENT}", COPY),
            "after a check": install(format_agent(stop='"$0" monitor && kill $(cat $pidfile); rm -f $pidfile')),
        },
    ),
)
