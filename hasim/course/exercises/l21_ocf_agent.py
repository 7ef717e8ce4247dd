"""Lesson 21: writing an OCF resource agent."""

from typing import Final

from hasim.course.exercise import ExerciseSetup, Inputs, Misconception, TaskExercise, TaskGoal
from hasim.course.tutorial_inputs import NODES, get_peer
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

AGENT: Final = "/usr/lib/ocf/resource.d/local/Worker"
PID_FILE: Final = "/run/worker.pid"
CHECK_PROCESS: Final = 'kill -0 "$(cat "$pidfile")" 2>/dev/null || exit $OCF_ERR_GENERIC'
STOP_PROCESS: Final = '[ -f "$pidfile" ] && kill "$(cat "$pidfile")"\n        rm -f "$pidfile"'


def format_agent(monitor: str = CHECK_PROCESS, stop: str = STOP_PROCESS) -> str:
    """Return the agent's script with the given commands in its monitor and stop actions."""
    return f"""\
#!/bin/sh
. "$OCF_ROOT/lib/heartbeat/ocf-shellfuncs"
pidfile={PID_FILE}

case "$1" in
    start)
        "$0" monitor && exit $OCF_SUCCESS
        sleep infinity >/dev/null 2>&1 &
        echo $! > "$pidfile"
        ;;
    stop)
        {stop}
        ;;
    monitor)
        [ -f "$pidfile" ] || exit $OCF_NOT_RUNNING
        {monitor}
        ;;
    meta-data)
        echo '<resource-agent name="Worker"><version>1.1</version><parameters/><actions/></resource-agent>'
        ;;
    *)
        exit $OCF_ERR_UNIMPLEMENTED
        ;;
esac
"""


def _build_setup(script: str) -> ExerciseSetup:
    inputs: Inputs = (
        {"settle": True},
        *({"at": node, "write": AGENT, "text": script} for node in NODES),
        *({"at": node, "run": f"chmod +x {AGENT}"} for node in NODES),
        {"at": "node1", "run": "crm configure primitive worker ocf:local:Worker op monitor interval=10s"},
        {"settle": True},
    )
    return ExerciseSetup("two-servers", inputs, {"configure": "property stonith-enabled=false no-quorum-policy=ignore"})


def list_process_nodes(session: Session) -> list[str]:
    """List the nodes that have the worker's process. The agent's own report cannot be trusted here."""
    probe = session.fork()
    return [node for node in NODES if probe.run(node, "pgrep -x sleep").exit == 0]


def move_to(session: Session, node: str) -> Session:
    """Return a fork in which the other node is in standby."""
    return simulate(session, {"at": node, "run": f"crm_standby -N {get_peer(node)} -v on"})


def recovers_on(session: Session, node: str) -> bool:
    """Return whether the process can run on the node alone, and is started again after it crashes there."""
    moved = move_to(session, node)
    crashed = simulate(moved, {"at": node, "run": "pkill -9 -x sleep"}, {"wait": 15})
    return list_process_nodes(moved) == list_process_nodes(crashed) == [node]


def _is_fixed_on_one_node(session: Session) -> bool:
    return sum(recovers_on(session, node) for node in NODES) == 1


GOALS: Final = (
    TaskGoal(Message("the process is running on exactly one node"), lambda s: len(list_process_nodes(s)) == 1),
    TaskGoal(Message("the process is restarted after a crash on node1"), lambda s: recovers_on(s, "node1")),
    TaskGoal(Message("the process is restarted after a crash on node2"), lambda s: recovers_on(s, "node2")),
)
ONE_NODE: Final = Misconception(
    "one-node-only",
    _is_fixed_on_one_node,
    Message(
        "The agent works on only one node. The cluster does not copy agents between nodes, so copy the file yourself."
    ),
)

MONITOR: Final = TaskExercise(
    name="agents/monitor",
    title=Message("Exercise 1: An undetected crash"),
    text=Message(
        "When the `worker` process crashes, `crm_mon` continues to show the resource as `Started`. Fix "
        "the agent `{agent}` so that the cluster detects a crash on either node and restarts the process.",
        agent=AGENT,
    ),
    setup=_build_setup(format_agent(monitor="exit $OCF_SUCCESS")),
    goals=GOALS,
    misconceptions=(
        ONE_NODE,
        Misconception(
            "pid-file-only",
            lambda s: len(list_process_nodes(s)) == 1 and not recovers_on(s, "node1"),
            Message("A PID file remains after a crash. Use `kill -0` in `monitor` to check that the process exists."),
        ),
    ),
)

STOP: Final = TaskExercise(
    name="agents/stop",
    title=Message("Exercise 2: A blocked recovery"),
    text=Message(
        "When the `worker` process crashes, the cluster detects the failure but does not restart the "
        "process. Find the bug in the agent `{agent}`, and fix it on both nodes.",
        agent=AGENT,
    ),
    setup=_build_setup(
        format_agent(stop='kill "$(cat "$pidfile")" || exit $OCF_ERR_GENERIC\n        rm -f "$pidfile"')
    ),
    goals=GOALS,
    misconceptions=(
        Misconception(
            "stop-does-nothing",
            lambda s: any(len(list_process_nodes(move_to(s, node))) > 1 for node in NODES),
            Message(
                "`stop` reports success but leaves the process running. After the resource moves, the process "
                "runs on both nodes."
            ),
        ),
        ONE_NODE,
        Misconception(
            "stop-fails",
            lambda s: len(list_process_nodes(s)) == 1 and not recovers_on(s, "node1"),
            Message("Recovery begins with `stop`. Check what `stop` returns when the process no longer exists."),
        ),
    ),
)

EXERCISES: Final = (MONITOR, STOP)
