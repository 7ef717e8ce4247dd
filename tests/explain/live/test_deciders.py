"""Tests that an explanation names the fault, setting or constraint that decides."""

import pytest

from hasim import Cluster, Session

pytestmark = pytest.mark.slow

NODES = ["ash", "elm"]
JOB = "property stonith-enabled=false\nprimitive job ocf:pacemaker:Dummy op monitor interval=10s\n"
CLONE = f"{JOB}primitive addr Dummy\nclone jobs job\n"


@pytest.mark.parametrize("level", ["", "OCF_CHECK_LEVEL=10"])
def test_lost_disk_comes_first_and_blames_only_a_blind_monitor(level: str) -> None:
    session = Session("two-servers", configure="property stonith-enabled=false")
    session.run("node1", "mkfs.xfs /dev/sdb1; mkdir -p /srv/web")
    parameters = "device=/dev/sdb1 directory=/srv/web fstype=xfs"
    session.run("node1", f"crm configure primitive fs Filesystem params {parameters} op monitor interval=20s {level}")
    session.settle()
    session.fault("disk-lost", node="node1", disk="/dev/sdb")
    cause = session.why("fs").cause
    assert cause.startswith("The disk behind /dev/sdb1 is unreachable from node1")
    assert ("OCF_CHECK_LEVEL" in cause) == (not level)
    session.settle()
    assert bool(session.fail_count("fs", "node1")) == bool(level)


def test_node_that_is_cut_off_names_disabled_fencing() -> None:
    cluster = Cluster(NODES)
    cluster.add_resource("job")
    cluster.partition(["ash"])
    assert "stonith-enabled=false" in cluster.why("elm", seen_from="ash").cause


@pytest.mark.parametrize(("fatal", "words"), [("true", "start-failure-is-fatal"), ("false", "migration-threshold=2")])
def test_failed_start_names_the_setting_that_bans(fatal: str, words: str) -> None:
    broken = "primitive app ocf:pacemaker:Dummy params state=/missing/app meta migration-threshold=2\n"
    session = Session(
        "two-servers", configure=f"property stonith-enabled=false start-failure-is-fatal={fatal}\n{broken}"
    )
    assert words in session.why("app").cause


def test_clone_that_follows_a_single_resource_is_explained_and_repaired() -> None:
    session = Session.from_config(f"{CLONE}colocation together inf: jobs addr", nodes=NODES)
    assert "tie" not in session.why("jobs").cause
    assert "constraint together" in session.diagnose()[0].cause
    for command in session.remedies("jobs", "elm")[0].commands:
        session.run("ash", command)
    session.settle()
    assert session.running()["job"] == NODES
    assert not any("only one node" in item.cause for item in session.diagnose())


def test_default_is_reported_once() -> None:
    session = Session.from_config(f"{CLONE}rsc_defaults failure-timeout=10", nodes=NODES)
    (finding,) = (item.cause for item in session.diagnose() if "failure-timeout" in item.cause)
    assert "rsc_defaults" in finding


def test_imported_fence_device_is_called_powered_off() -> None:
    device = "primitive off-{0} stonith:fence_ipmilan params ip=10.1.0.{1} username=u password=p pcmk_host_list={0}\n"
    text = device.format("ash", 11) + device.format("elm", 12) + "primitive job Dummy\nlocation home job 100: ash"
    session = Session.from_config(text, nodes=NODES)
    session.fault("host-down", host="10.1.0.11")
    session.settle()
    session.power("ash", on=False)
    for name in ("job", "off-ash"):
        assert "10.1.0.11 is powered off" in session.why(name).cause
        assert "does not simulate" not in str(session.why(name))


@pytest.mark.parametrize("preferred", ["node1", "node2"])
def test_restart_of_a_new_resource_names_its_running_copies(preferred: str) -> None:
    session = Session("two-servers")
    for node in session.nodes:
        session.run(node, "systemctl start httpd")
    lines = "property stonith-enabled=false", "primitive web systemd:httpd", f"location home web 100: {preferred}"
    session.write("node1", "/root/web.crm", "\n".join(lines))
    session.run("node1", "crm configure load update /root/web.crm")
    session.settle()
    assert session.running() == {"web": [preferred]}
    assert "was found active on" in str(session.why("web")).partition("\n\n")[0]
