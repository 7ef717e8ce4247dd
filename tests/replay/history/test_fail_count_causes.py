"""Tests for the cause that is reported when the scheduler clears a fail count."""

import pytest

from hasim import Session

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("is_cloned", [False, True])
@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("sleep 700", "expired"),
        ("pcs resource meta job failure-timeout=1s", "expired"),
        ("pcs resource update job fake=new", "reconfigured"),
        ("pcs resource update job state=/run/new.state", "reconfigured"),
        ("pcs resource delete job", "deleted"),
        ("cibadmin --replace --scope resources --xml-text '<resources/>'", "deleted"),
    ],
)
def test_only_failure_timeout_expires_a_fail_count(line: str, cause: str, is_cloned: bool) -> None:
    lines = ["node node1", "node node2", "property stonith-enabled=false"]
    lines.append("primitive job ocf:pacemaker:Dummy op monitor interval=10s meta failure-timeout=600s")
    if is_cloned:
        lines.append("clone jobs job")
    session = Session.from_config("\n".join(lines))
    session.kill("job", "node1")
    session.wait(5)
    assert session.run("node1", line).exit == 0
    session.settle()
    timeline = session.replay.timeline()
    assert [row.cause for row in timeline.fail_counts] == ["failure", cause]
    triggers = {trigger.kind for episode in timeline.episodes for trigger in episode.triggers}
    assert ("expired" in triggers) == (cause == "expired")
