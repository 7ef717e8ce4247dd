"""Take the final project with a beginner's mistakes. Each must be named where it matters, and be curable there."""

from functools import cache
from typing import Any, NamedTuple

import pytest

from hasim import Session
from hasim.course import Task, get_exercise, load_task
from hasim.course.activities.task import list_observations
from hasim.course.lessons.project import PROJECT
from hasim.course.lessons.registry import load_step
from hasim.replay.sandbox import hide_history, simulate
from tests.support.exercise_cases import parse_answer

pytestmark = pytest.mark.slow

STEPS = ("cluster", "fencing", "website", "kill", "power", "partition")
CONF = "/etc/corosync/corosync.conf"
RESTART = "@all systemctl restart corosync pacemaker"
ADD_TWO_NODE = f"@all sed -i '/provider:/a two_node: 1' {CONF}"
CLEAN_UP = "crm_resource --cleanup"
KILL = "@all pkill -9 'httpd|apache2'"
KILL_ADDRESS = "@all crm_resource -r vip --force-stop"
SAVE_HTTP = "@all firewall-cmd --permanent --add-service=http; firewall-cmd --reload"


class Mistake(NamedTuple):
    """The solution of `step` with a text replaced, or with `extra` commands after it.

    The first task that then fails must be `noticed_in`. Its feedback must contain `said`, and `cure` must pass it.
    """

    tools: str
    step: str
    replace: tuple[str, str] = ("", "")
    extra: tuple[Any, ...] = ()
    noticed_in: str = ""
    said: str = ""
    cure: tuple[Any, ...] = ()


MISTAKES = {
    "no two_node": Mistake(
        "crm", "cluster", ("    two_node: 1\n", ""), (), "cluster", "`two_node: 1`", (ADD_TWO_NODE, RESTART)
    ),
    "two_node without a restart": Mistake(
        "crm", "cluster", ("    two_node: 1\n", ""), (ADD_TWO_NODE,), "cluster", "restart", (RESTART,)
    ),
    "quorum ignored instead": Mistake(
        "crm",
        "cluster",
        ("    two_node: 1\n", ""),
        ("crm configure property no-quorum-policy=ignore",),
        "cluster",
        "`two_node: 1`",
        (ADD_TWO_NODE, RESTART, "crm configure property no-quorum-policy=stop"),
    ),
    "no wait_for_all": Mistake(
        "crm",
        "cluster",
        ("two_node: 1", "two_node: 1\n    wait_for_all: 0"),
        (),
        "cluster",
        "wait_for_all",
        (f"@all sed -i /wait_for_all/d {CONF}", RESTART),
    ),
    "the same delay for both nodes": Mistake(
        "crm",
        "fencing",
        ("node1:10s;node2:0s", "10s"),
        (),
        "fencing",
        "The same fixed delay",
        ("crm resource param switch set pcmk_delay_base 'node1:10s;node2:0s'",),
    ),
    "no cleanup after a repair": Mistake(
        "crm",
        "website",
        extra=(
            "sed -i '1i Broken' /etc/apache2/apache2.conf",
            "crm node standby node2",
            "crm node online node2",
            "sed -i 1d /etc/apache2/apache2.conf",
        ),
        noticed_in="website",
        said="clean up",
        cure=(CLEAN_UP,),
    ),
    "no crmsh": Mistake(
        "crm", "cluster", (" crmsh", ""), (), "cluster", "need pacemaker, crmsh", ("@all apt-get install -y crmsh",)
    ),
    "no fence agents": Mistake(
        "pcs",
        "cluster",
        (" fence-agents-all", ""),
        (),
        "cluster",
        "and fence-agents-all",
        ("@all dnf install -y --enablerepo=highavailability fence-agents-all",),
    ),
    "not enabled": Mistake(
        "pcs",
        "cluster",
        (" --start --enable", " --start"),
        (),
        "cluster",
        "only the enabled services",
        ("pcs cluster enable --all",),
    ),
    "fencing off as in lesson 3": Mistake(
        "crm",
        "cluster",
        extra=("crm configure property stonith-enabled=false",),
        noticed_in="fencing",
        said="stonith-enabled is false",
        cure=("crm configure property stonith-enabled=true",),
    ),
    "fencing off with pcs": Mistake(
        "pcs",
        "cluster",
        extra=("pcs property set stonith-enabled=false",),
        noticed_in="fencing",
        said="stonith-enabled is false",
        cure=("pcs property set stonith-enabled=true",),
    ),
    "wrong password": Mistake(
        "pcs",
        "fencing",
        ("password=apc", "password=acp"),
        (),
        "fencing",
        "password must match",
        ("pcs stonith update switch password=apc", CLEAN_UP),
    ),
    "random delay": Mistake("crm", "fencing", ('pcmk_delay_base="node1:10s;node2:0s"', "pcmk_delay_max=15")),
    "other name": Mistake("crm", "fencing", ("primitive switch", "primitive apc")),
    "delay for node2": Mistake("pcs", "fencing", ("node1:10s;node2:0s", "node2:10s")),
    "old name of the login": Mistake("crm", "fencing", ("username=", "login=")),
    "port not saved": Mistake(
        "pcs",
        "website",
        ("--permanent --add-service=http && firewall-cmd --reload", "--add-service=http"),
        (),
        "website",
        "firewall",
        (SAVE_HTTP,),
    ),
    "unit with its suffix": Mistake("crm", "website", ("systemd:apache2", "systemd:apache2.service")),
    "sticky": Mistake("crm", "website", extra=("crm configure rsc_defaults resource-stickiness=100",)),
    "preferred node": Mistake("pcs", "website", extra=("pcs constraint location web prefers node2",)),
    "move not cleared": Mistake(
        "crm",
        "website",
        extra=("crm resource move web node1",),
        noticed_in="acceptance",
        said="cli-prefer-web",
        cure=("crm resource clear web",),
    ),
    "threshold of lesson 1": Mistake(
        "pcs",
        "website",
        extra=("pcs resource meta httpd migration-threshold=3",),
        noticed_in="kill",
        said="migration-threshold of httpd is 3",
        cure=("pcs resource meta httpd migration-threshold=2", CLEAN_UP, KILL, KILL),
    ),
    "address killed": Mistake(
        "crm",
        "kill",
        ("if pgrep apache2 > /dev/null; then pkill -9 apache2; fi", KILL_ADDRESS.removeprefix("@all ")),
        (),
        "kill",
        "Only crashes of the web server",
        (CLEAN_UP, KILL, KILL),
    ),
    "killed on both nodes": Mistake(
        "pcs", "kill", extra=(KILL, KILL), noticed_in="kill", said="clean up", cure=(CLEAN_UP,)
    ),
}


def apply(session: Session, task: Task, inputs: tuple[Any, ...]) -> Session:
    return simulate(session, *task.parse_inputs(parse_answer(list(inputs)), nodes=session.nodes), settle=False)


@cache
def build_until(tools: str, index: int) -> Session:
    """Return the cluster that the sample solutions have built before a step."""
    if not index:
        return PROJECT.setups[tools].create_session("en")
    start = build_until(tools, index - 1)
    return simulate(start, *load_step(f"project/{STEPS[index - 1]}").list_inputs(start, tools))


def read_feedback(task: Task, session: Session, since: int) -> str:
    """Return what the card says about the unmet goals, or "" if the task is solved."""
    attempt = hide_history(session, since)
    if result := task.evaluate(attempt):
        return ""
    return " ".join([result.hint, *list_observations(task, attempt, result, "en")])


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize("mistake", MISTAKES.values(), ids=list(MISTAKES))
def test_mistake_is_no_dead_end(mistake: Mistake) -> None:
    first = STEPS.index(mistake.step)
    session, noticed_in = build_until(mistake.tools, first), ""
    for name in (*STEPS[first:], "acceptance"):
        if name == "acceptance":
            task, since, inputs = get_exercise("project/acceptance"), 0, []
            assert isinstance(task, Task)
        else:
            task, since = load_step(f"project/{name}", mistake.tools), len(session.history)
            inputs = task.list_inputs(session, mistake.tools)
        if name == mistake.step:
            for data in inputs:
                data.update({key: data[key].replace(*mistake.replace) for key in data.keys() & {"run", "text"}})
            inputs += mistake.extra
        session = apply(session, task, tuple(inputs))
        if feedback := read_feedback(task, session, since):
            assert (name, mistake.said in feedback) == (mistake.noticed_in, True), feedback
            session, noticed_in = apply(session, task, mistake.cure), name
            assert not read_feedback(task, session, since)
    assert noticed_in == mistake.noticed_in


def test_missing_quorum_is_not_blamed_on_the_fence_device() -> None:
    attempt = load_task("project/fencing")
    task = attempt.exercise
    session = apply(attempt.session, task, (f"@all sed -i /two_node/d {CONF}", RESTART))
    feedback = read_feedback(task, simulate(session, *task.list_inputs(session)), 0)
    assert "`two_node: 1`" in feedback
    assert "device's settings" not in feedback
    assert "Delay the fencing" not in feedback


def test_one_crash_does_not_count_as_repeated_crashes() -> None:
    task, start = load_step("project/kill", "pcs"), build_until("pcs", STEPS.index("kill"))
    set_threshold = "pcs resource meta httpd migration-threshold="
    session = apply(start, task, (set_threshold + "1", KILL, set_threshold + "2"))
    assert not task.evaluate(hide_history(session, len(start.history)))
    session = apply(session, task, ("@node1 pkill -9 httpd",) * 2)
    assert task.evaluate(hide_history(session, len(start.history)))
