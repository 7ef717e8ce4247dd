"""Measure the CPU time and the peak memory of loading a session that reaches the size limit.

python benchmarks/session_limit.py [INPUTS]

It has 8 nodes and 50 resources, and one node goes into standby and back. The default takes about two minutes.
"""

import resource
import sys
import time

from hasim import Session
from hasim.replay.log.inputs import SessionInput, parse_input
from hasim.replay.log.size import MAX_SESSION_STEPS

NODES = [f"node{number}" for number in range(1, 9)]
PRIMITIVES = [f"primitive app{number} Dummy op monitor interval=10s" for number in range(50)]
COMMANDS = ("crm node standby node2", "crm node online node2")
TRIAL_INPUTS = 20


def make_input(number: int) -> SessionInput:
    """Return the input at a position in the session."""
    return parse_input({"at": "node1", "run": COMMANDS[number % 2]}, NODES)


def main() -> None:
    """Print the number of inputs, the CPU time, and the peak memory."""
    session = Session("two-servers", nodes=NODES, configure="\n".join(["property stonith-enabled=false", *PRIMITIVES]))
    header = session.dumps()
    for number in range(TRIAL_INPUTS):
        session.apply(make_input(number).action)
    steps_per_input = (session._size.steps - session.history[-11]._size.steps) / 10
    count = int(sys.argv[1]) if len(sys.argv) > 1 else int(0.99 * MAX_SESSION_STEPS / steps_per_input)
    text = header + "".join(make_input(number).to_line() for number in range(count))

    start = time.process_time()
    loaded = Session.loads(text)
    seconds = time.process_time() - start
    peak_mib = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    share = loaded._size.steps / MAX_SESSION_STEPS
    print(f"{count} inputs, {share:.0%} of the limit: {seconds:.0f} s, peak memory {peak_mib:.0f} MiB")


if __name__ == "__main__":
    main()
