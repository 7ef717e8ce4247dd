"""crm_verify finds the settings that contradict a resource's kind or operation."""

import subprocess

import pytest

from hasim import Session
from tests.support import require_program

DUMMY = "primitive a ocf:pacemaker:Dummy"
STATEFUL = "clone c a meta promotable=true\nprimitive a ocf:pacemaker:Stateful"
CASES = {
    f"{DUMMY} op stop interval=0 on-fail=stop": "'stop' is not allowed for stop",
    f"{DUMMY} op stop interval=0 on-fail=standby": "'standby' is not allowed for stop",
    f"{DUMMY} op monitor interval=10\nop_defaults on-fail=stop": "'stop' is not allowed for stop",
    f"{DUMMY} op stop interval=0 on-fail=block": "",
    f"{DUMMY} op monitor interval=10 on-fail=demote": "'demote' is not allowed for it",
    f"{STATEFUL} op monitor interval=10 role=Promoted on-fail=demote": "",
    f"{DUMMY} op monitor interval=10 on-fail=fence": "'fence' is not valid when fencing is disabled",
    f"{DUMMY} op start interval=10": "start action cannot be recurring",
    f"{DUMMY} meta target-role=Promoted": "only makes sense for promotable clones",
    f"{STATEFUL} meta target-role=Unpromoted": "",
    f"{DUMMY} meta migration-threshold=-1": "must be non-negative",
    f"{DUMMY} meta requires=unfencing": "because fencing is disabled",
    f"{DUMMY}\nclone c a meta clone-node-max=2": "anonymous clones support only one instance per node",
    f"{DUMMY}\nclone c a meta clone-node-max=2 globally-unique=true": "",
    "primitive a systemd:httpd\nclone c a meta globally-unique=true": "can be used only as anonymous clones",
    "primitive a systemd:httpd\nclone c a meta promotable=true": "cannot be used as a promotable clone",
}


def create(text: str, dialect: str = "2.1") -> Session:
    return Session("two-servers", dialect=dialect, configure=f"property stonith-enabled=false\n{text}")


@pytest.mark.slow
@pytest.mark.parametrize(("text", "message"), CASES.items())
def test_contradiction_is_reported(text, message):
    result = create(text).run("node1", "crm_verify -LVV")
    assert result.exit == (78 if message else 0)
    assert message in result.stderr


@pytest.mark.slow
@pytest.mark.parametrize(
    ("dialect", "text", "message"),
    [
        ("1.1", "op stop interval=0 on-fail=standby", "on-fail=standby is not allowed for stop actions: a"),
        ("1.1", "op stop interval=0 on-fail=stop", ""),
        ("1.1", "op monitor interval=10 on-fail=fence", "Specifying on_fail=fence and stonith-enabled=false"),
        ("1.1", "op start interval=10", "RecurringOp:\tInvalid recurring action a-start-10 wth name: 'start'"),
        ("1.1", "meta target-role=Master", "a is not part of a master/slave resource, a target-role of 'Master'"),
        ("1.1", "meta requires=unfencing", "a requires (un)fencing but fencing is disabled"),
        ("3.0", "op monitor interval=10 on-fail=fence", "Resetting 'on-fail' for monitor of a to 'stop' because"),
    ],
)
def test_other_releases_have_their_own_wording(dialect, text, message):
    result = create(f"{DUMMY} {text}", dialect).run("node1", "crm_verify -LVV")
    assert result.exit == (78 if message else 0)
    assert message in result.stderr


@pytest.mark.differential
@pytest.mark.parametrize("text", CASES)
def test_messages_match_the_real_program(text):
    program = require_program("crm_verify")
    session = create(text)
    cib = session.run("node1", "cibadmin -Q").stdout
    real = subprocess.run([program, "-pVV"], input=cib, capture_output=True, text=True, check=False)
    result = session.run("node1", "crm_verify -LVV")
    assert (result.exit, set(result.stderr.splitlines())) == (real.returncode, set(real.stderr.splitlines()))


@pytest.mark.slow
@pytest.mark.parametrize(("dialect", "count"), [("1.1", 2), ("2.1", 2), ("3.0", 4)])
def test_only_3_0_makes_a_clone_unique_by_itself(dialect, count):
    session = create(f"{DUMMY} op monitor interval=10\nclone c a meta clone-max=4 clone-node-max=2", dialect)
    assert session.run("node1", "crm_resource --locate -r c").stdout.count("is running") == count
    assert ("clone-node-max=2 is ignored" in str(session.why("a"))) == (count == 2)
    assert (session.run("node1", "crm_verify -L").exit == 78) == (count == 2)


@pytest.mark.slow
@pytest.mark.parametrize("mistake", ["meta target-role=Promoted", "\nclone c a meta clone-node-max=2"])
def test_methods_change_a_cluster_that_crm_refuses_to_commit(mistake):
    session = create(f"{DUMMY} op monitor interval=10 {mistake}")
    assert session.run("node1", "crm configure primitive b ocf:pacemaker:Dummy").exit == 1
    session.add_resource("b")
    session.kill("b")
    assert session.what_if(migration_threshold=1).alternative.running()["b"] != session.running()["b"]
