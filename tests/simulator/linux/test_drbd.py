"""Tests for drbdadm metadata, roles, and split-brain recovery."""

from functools import cache

from hasim import Session

RESOURCE = """\
resource r0 {
  device /dev/drbd0;
  disk /dev/sdd;
  meta-disk internal;
  on node1 { address 192.168.0.201:7789; node-id 0; }
  on node2 { address 192.168.0.202:7789; node-id 1; }
}
"""


def run_output(session: Session, node: str, line: str) -> str:
    result = session.run(node, line)
    return f"{result.stdout}{result.stderr}{result.exit or ''}"


@cache
def formatted() -> Session:
    """Return two servers with a formatted DRBD device that is Secondary on both."""
    session = Session("two-servers", configure="property stonith-enabled=false")
    for node in session.nodes:
        assert session.run(node, "yum install -y drbd-utils; mkdir /data").exit == 0
        session.write(node, "/etc/drbd.d/r0.res", RESOURCE)
        assert session.run(node, "drbdadm create-md r0 && drbdadm up r0").exit == 0
    assert session.run("node1", "drbdadm primary --force r0 && mkfs.ext4 /dev/drbd0 && drbdadm secondary r0").exit == 0
    return session


def test_initial_promotion_requires_force() -> None:
    session = formatted().fork("x")
    for line in ("drbdadm down r0", "drbdadm create-md r0", "drbdadm up r0"):
        assert [session.run(node, line).exit for node in session.nodes] == [0, 0]
    assert "disk:Inconsistent" in run_output(session, "node1", "drbdadm status")
    refusal = "r0: State change failed: (-2) Need access to UpToDate data\n17"
    assert run_output(session, "node1", "drbdadm primary r0") == refusal
    assert run_output(session, "node1", "drbdadm primary --force r0; drbdadm dstate r0") == "UpToDate/UpToDate\n"


def test_single_primary_is_enforced_and_writes_are_replicated() -> None:
    session = formatted().fork("x")
    assert run_output(session, "node1", "drbdadm primary r0 && mount /dev/drbd0 /data && echo one > /data/file") == ""
    assert "Multiple primaries not allowed" in run_output(session, "node2", "drbdadm primary r0")
    assert "held open" in run_output(session, "node1", "drbdadm secondary r0")
    session.fault("power-off", node="node1")
    assert run_output(session, "node2", "drbdadm primary r0 && mount /dev/drbd0 /data && cat /data/file") == "one\n"


def test_split_brain_persists_until_data_is_discarded() -> None:
    session = formatted().fork("x")
    session.fault("cut", between=["node1", "node2"])
    for node in session.nodes:
        session.run(node, f"drbdadm primary r0 && mount /dev/drbd0 /data && touch /data/{node}")
        assert run_output(session, node, "umount /data && drbdadm secondary r0") == ""
    session.fault("heal", between=["node1", "node2"])
    run_output(session, "node1", "drbdadm status")
    assert [run_output(session, node, "drbdadm cstate r0") for node in session.nodes] == ["StandAlone\n"] * 2
    assert "Split-Brain detected" in run_output(session, "node2", "journalctl")
    assert run_output(session, "node2", "drbdadm connect --discard-my-data r0") == ""
    assert run_output(session, "node1", "drbdadm connect r0; drbdadm cstate r0") == "Connected\n"
    assert run_output(session, "node2", "drbdadm primary r0 && mount /dev/drbd0 /data && ls /data") == "node1\n"
    # Without its peer, the Primary starts a new generation, which must not be the discarded one.
    session.run("node2", "umount /data; drbdadm secondary r0")
    session.run("node1", "drbdadm down r0")
    assert run_output(session, "node2", "drbdadm primary r0 && mount /dev/drbd0 /data && ls /data") == "node1\n"


def test_after_sb_policy_resolves_split_brain() -> None:
    session = formatted().fork("x")
    for node in session.nodes:
        session.write(
            node, "/etc/drbd.d/r0.res", RESOURCE.replace("disk", "after-sb-1pri discard-secondary;\n  disk", 1)
        )
    session.fault("cut", between=["node1", "node2"])
    for node in session.nodes:
        session.run(node, "drbdadm primary r0")
    session.run("node2", "drbdadm secondary r0")
    session.fault("heal", between=["node1", "node2"])
    assert "peer-disk:UpToDate" in run_output(session, "node1", "drbdadm status")
