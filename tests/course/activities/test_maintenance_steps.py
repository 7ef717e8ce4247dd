"""Tests that the steps of the maintenance lesson accept equivalent solutions and reject plausible mistakes."""

import pytest

from hasim import Session
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.registry import load_step

pytestmark = pytest.mark.slow

SAVE = "cibadmin -Q > a.xml"
CHANGE = "crm resource param httpd set statusurl http://192.168.0.203/server-status"
PREFER = "crm configure location near web 150: node2"
SIMULATE = "crm_simulate -Sx a.xml"
EDIT_COPY = f"export CIB_file=a.xml; {CHANGE}; {PREFER}; unset CIB_file"
ONLINE = "crm node online node1"
RESUME = "crm configure property maintenance-mode=false"
UNMANAGE = "crm resource unmanage httpd"
CASES = {
    "stop-first": ("rolling-reboot", [ONLINE, "systemctl stop pacemaker", "reboot"], True),
    "peer-in-standby": ("rolling-reboot", ["crm node standby node2", "reboot", ONLINE, "crm node online node2"], False),
    "no-reboot": ("rolling-reboot", [ONLINE, "crm node standby node2", "crm node online node2"], False),
    "left-in-standby": ("rolling-reboot", [ONLINE, "crm node standby node2", "reboot"], False),
    "only-cleared": ("move-back", ["crm resource clear web"], False),
    "not-cleared": ("move-back", ["crm resource move web node1"], False),
    "own-constraint": ("move-back", ["crm resource clear web", "crm configure location home web 500: node1"], False),
    "ban-remains": ("restore", [ONLINE], False),
    "unmanaged-first": ("unmanage", [UNMANAGE, "httpd -k start", RESUME], True),
    "recovered-first": ("unmanage", [RESUME, "crm resource cleanup httpd", UNMANAGE], True),
    "started-late": ("unmanage", [UNMANAGE, RESUME, "httpd -k start", "crm resource cleanup httpd"], True),
    "never-started": ("unmanage", [UNMANAGE, RESUME], False),
    "whole-group": ("unmanage", ["httpd -k start", RESUME, "crm resource unmanage web"], False),
    "started-by-hand": ("manage", ["httpd -k start", "crm resource cleanup httpd"], False),
    "short-options": ("dry-run", [SAVE, EDIT_COPY, SIMULATE, PREFER], True),
    "one-simulated": ("dry-run", [SAVE, f"CIB_file=a.xml {CHANGE}", SIMULATE, PREFER], False),
    "only-named-simulate": (
        "dry-run",
        [SAVE, f"CIB_file=a.xml {CHANGE}", SIMULATE, PREFER, "cibadmin --query > simulate.xml"],
        False,
    ),
    "simulated-late": ("dry-run", [PREFER, SAVE, f"CIB_file=a.xml {CHANGE}", SIMULATE], False),
    "shadow": (
        "dry-run",
        ["crm cib new a", f"CIB_shadow=a {CHANGE}", f"CIB_shadow=a {PREFER}", "CIB_shadow=a crm_simulate -LS", PREFER],
        True,
    ),
    "both-applied": ("dry-run", [SAVE, EDIT_COPY, SIMULATE, PREFER, CHANGE], False),
    "unchanged-copy": ("dry-run", [SAVE, SIMULATE, PREFER], False),
    "nothing-applied": ("dry-run", [SAVE, EDIT_COPY, SIMULATE], False),
}
"""The step, the commands, and whether they solve the step."""


def replay_until(cell_id: str) -> Session:
    cells = parse_cells(get_builtin_path("09-maintenance", "crm").read_text(encoding="utf-8"))
    assert cells[0].header
    session = Session._from_header(cells[0].header)
    for cell in cells[: [cell.id for cell in cells].index(cell_id)]:
        for data in cell.inputs:
            session.apply(data)
    return session


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("step", "commands", "is_solved"), CASES.values(), ids=CASES)
def test_step_checks_the_result(step: str, commands: list[str], is_solved: bool) -> None:
    session = replay_until(step)
    since = len(session.history)
    for command in commands:
        session.apply({"at": "node1" if command.startswith("httpd") else "node2", "run": command})
        session.apply({"settle": True})
    result = load_step(f"maintenance/{step}").evaluate_since(session, since)
    assert result.done == is_solved, result.hint
