"""Tests that a goal accepts the information in any form that the course has shown, or says what the form lacks."""

from typing import Any

import pytest

from hasim.i18n import translate
from tests.support.tutor import Answer, Trial, try_answer

pytestmark = pytest.mark.slow

LOG = "/var/log/pacemaker/pacemaker.log"
FAILURE = f"grep 'but got' {LOG} | grep vip"
REPLAY = "crm_simulate -Ssx /var/lib/pacemaker/pengine/pe-warn-0.bz2"
URL = "crm resource param httpd set statusurl http://192.168.0.203/server-status"
PREFER = "crm configure location mine web 150: node2"
REJOIN = [{"fault": "heal", "between": ["node1", "node2"]}, {"fault": "power-on", "node": "node2"}]


def answer(name: str, *steps: Any) -> Trial:
    return try_answer(Answer(name, "", list(steps), "pass"))


def simulate(change: str, file: str, options: str = "--run") -> str:
    return f"test -e {file} || cibadmin -Q > {file}; CIB_file={file} {change}; crm_simulate -x {file} {options}"


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize("ending", ["", "| cut -f2", "| cut -d'|' -f1", "| tail -1 | cut -f2 | cut -d'|' -f1"])
@pytest.mark.parametrize(
    "search",
    [
        FAILURE,
        f"grep Unexpected {LOG} | grep vip",
        f"grep 'Result of' {LOG} | grep -v info: | grep vip | grep 'not running' | tail -1",
        "journalctl -u pacemaker | grep 'but got' | grep vip",
    ],
)
def test_log_line_counts_however_it_is_cut(search: str, ending: str) -> None:
    assert answer("screens/save-failure", f"{search} {ending} > /root/failure.txt").verdict == "pass"


@pytest.mark.exhaustive(sample=2)
@pytest.mark.parametrize(
    ("name", "steps"),
    [
        ("quorum/wait-for-all", [*REJOIN, "corosync-quorumtool -s | grep -A 4 Expected"]),
        ("quorum/wait-for-all", [*REJOIN, "corosync-quorumtool -s | tail -3"]),
        ("remote/votes", ["corosync-quorumtool -s | tail -3"]),
        ("incidents/replay", [f"{REPLAY} | grep Fence"]),
        ("storage/read", ["echo $(cat /srv/web/news)", {"online": "node2"}]),
        ("maintenance/dry-run", [simulate(URL, "a", "-R | tail -1"), simulate(PREFER, "b", "-R > out"), PREFER]),
        ("maintenance/dry-run", ["cibadmin -Q > a", simulate(PREFER, "b"), PREFER, simulate(URL, "a")]),
    ],
)
def test_filtered_output_counts(name: str, steps: list[Any]) -> None:
    assert answer(name, *steps).verdict == "pass"


@pytest.mark.exhaustive(sample=4)
@pytest.mark.parametrize(
    ("name", "steps", "said"),
    [
        ("screens/save-failure", [f"{FAILURE} > /tmp/vip.log"], "You saved /tmp/vip.log on node1"),
        ("screens/save-failure", [f"{FAILURE} | ssh node2 'cat > failure.txt'"], "/root/failure.txt on node2"),
        ("screens/save-failure", [f"grep vip {LOG} > /root/failure.txt"], "has the right line, but it is too long"),
        ("screens/save-failure", [f"grep nothing {LOG} > /root/failure.txt"], "is empty"),
        ("screens/save-failure", [f"grep vip {LOG} | grep probe | tail -1 > failure.txt"], "does not have the line"),
        ("links/check", ["@node2 echo true > /root/check-links"], "/root/check-links on node2"),
        ("own/export", ["cibadmin --query > cib.xml"], "“cibadmin --query” prints what is needed"),
        ("own/export", ["cibadmin -Q | tail -5"], "“cibadmin -Q” prints what is needed"),
        ("own/export", ["echo '<crm_config <node_state '"], "None of your commands"),
        ("quorum/wait-for-all", [*REJOIN, "corosync-quorumtool -s | grep Expected"], "prints what is needed"),
        ("incidents/unplanned-boot", ["echo 02:03 node1 # answer"], "lacks only the seconds"),
        ("incidents/unplanned-boot", ["echo 'Apr 14 2:03' node1 # answer"], "lacks only the seconds"),
        ("incidents/unplanned-boot", ["echo 02:03 node2 # answer"], "does not match"),
        ("incidents/unplanned-boot", ["echo 02:05 node1 # answer"], "does not match"),
        ("incidents/failed-operation", ["echo 02:02:54 stop '' # answer"], "a field is still empty"),
        ("incidents/failed-operation", ["echo 02:02:54 monitor '' # answer"], "does not match"),
        ("maintenance/dry-run", [simulate(PREFER, "b", ""), simulate(URL, "a")], "needs --run"),
        ("maintenance/dry-run", [simulate(PREFER, "b"), simulate(URL, "a", "")], "needs --run"),
        ("maintenance/dry-run", [simulate(PREFER, "test.xml")], "an earlier change"),
        ("maintenance/dry-run", [simulate(PREFER, "b"), simulate(URL, "test.xml")], "an earlier change"),
        ("maintenance/dry-run", [simulate(URL, "a"), simulate(PREFER, "a")], "an earlier change"),
        ("maintenance/dry-run", ["cibadmin -Q > a; crm_simulate -Rx a"], "no change from the live one"),
        ("maintenance/rolling-reboot", ["reboot"], "node1 could not take it over, because it was in standby"),
        ("maintenance/rolling-reboot", [{"standby": "node2"}, "reboot"], "node1 could not take it over"),
    ],
)
def test_rejection_names_its_reason(name: str, steps: list[Any], said: str) -> None:
    result = answer(name, *steps).result
    assert not result
    assert said in result.hint


def test_missing_seconds_get_no_hint_about_the_content() -> None:
    hint = answer("incidents/unplanned-boot", "echo 02:03 node1 # answer").result.hint
    assert hint == translate("condition.no_seconds", "en")


def test_pasted_rolling_reboot_is_told_to_wait() -> None:
    hint = answer("maintenance/rolling-reboot", "crm node online node1; crm node standby node2; reboot").result.hint
    assert "crm_resource --wait" in hint
    assert "standby" not in hint


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("steps", "said"),
    [
        ([simulate(URL, "a"), simulate(PREFER, "a")], "also had an earlier change"),
        ([PREFER, "crm configure delete mine", simulate(URL, "a"), simulate(PREFER, "b")], "before you simulated it"),
        ([simulate(URL.replace("203", "201"), "a"), simulate(PREFER, "b")], "another URL"),
    ],
)
def test_flawed_dry_run_passes_with_one_warning(steps: list[str], said: str) -> None:
    (warning,) = answer("maintenance/dry-run", *steps, PREFER).result.warnings
    assert said in warning
