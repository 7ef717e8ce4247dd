"""Compare frozen daemons, shutdown locks, and self-fencing with recordings of Pacemaker 2.1.5 and Corosync 3.1.7.

The ``menu-*`` sessions have the commands of the diagram's menu items for hangs and for confirming a fencing.

For each session, ``NAME.warnings.txt`` contains the distinct warnings and errors that the real nodes logged. Messages
from the setup, and messages that depend on a race between exiting or restarting daemons, are omitted.
"""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from hasim.session import Session
from hasim.simulator.stack.daemons.daemon_log import PACEMAKER_LOG
from scripts.real_nodes.compare import RESULT_KEYS, find_differences
from tests.support import DATA

FOLDER = DATA / "daemon-sessions"
NOT_WRITTEN = re.compile(
    r"""
    cib_notify_send_one | cib_rsc_callback | controld_get_rsc_metadata | do_election_vote | fail_incompletable_stonith
    | lrm_state_verify_stopped | pcmk__pid_active | stonith_connection_failed | try_local_executor_connect
    | I_JOIN_OFFER | I_PE_SUCCESS | do_state_transition | lrmd_rsc_cancel | IPC\ disabled | already\ in\ progress
    """,
    re.VERBOSE,
)
"""A pattern for real log messages about races and retries inside a daemon, which are not simulated."""


def get_name(path: Path) -> str:
    return path.name.partition(".")[0]


def mask_output(value: Any) -> Any:
    """Remove the dates and the timing-dependent feature set notice from crm_mon output."""
    if not isinstance(value, str):
        return value
    return re.sub(r"(?m)^.*[Ll]ast (updated|change).*\n|MIXED-VERSION ", "", value)


def read_warnings(log: str) -> set[str]:
    """Return the warnings and errors in a log, with numbers, controller states, dates, and details removed."""
    messages = re.findall(r"(?m)\(\w+\) \t(?:warning|error|crit|emerg): [^|\n]*", log)
    return {re.sub(r"(?<!node)\d+|\bS_\w+| at \w{3} \d\d .*", "", message).strip() for message in messages}


@pytest.mark.exhaustive(sample=5)
@pytest.mark.slow
@pytest.mark.parametrize("recording", sorted(FOLDER.glob("*.session.jsonl")), ids=get_name)
def test_session_matches_real_nodes(recording: Path) -> None:
    differences = find_differences(recording)
    assert [item for item in differences if mask_output(item[2]) != mask_output(item[3])] == []


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(FOLDER.glob("*.warnings.txt")), ids=get_name)
def test_real_warnings_are_logged(path: Path) -> None:
    head, *lines = map(json.loads, (FOLDER / f"{get_name(path)}.session.jsonl").read_text("utf-8").splitlines())
    session = Session._from_header(head)
    for line in lines:
        session.apply({key: value for key, value in line.items() if key not in RESULT_KEYS})
    log = "".join(machine.files.read(PACEMAKER_LOG) for machine in session.world.machines.values())
    expected = {message for message in read_warnings(path.read_text("utf-8")) if not NOT_WRITTEN.search(message)}
    assert sorted(expected - read_warnings(log)) == []
