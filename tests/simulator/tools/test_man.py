"""The manual pages of agents and of Corosync."""

import pytest

from hasim import Session


@pytest.mark.slow
@pytest.mark.parametrize(
    ("page", "present", "absent"),
    [
        ("ocf_heartbeat_IPaddr2", "       ip (required, unique)\n           The floating address.\n", "configfile"),
        ("7 ocf_heartbeat_apache", "       stop\n           Recommended: timeout 60s.\n", "cidr_netmask"),
        ("ocf_pacemaker_ping", "host_list (required)", "STDIN"),
        ("fence_apc", "STDIN PARAMETERS\n", "pcmk_delay_base"),
        ("5 votequorum", "       wait_for_all\n", "totem"),
        ("pacemaker-fenced", "pcmk_delay_base", "username"),
    ],
)
def test_page_is_built_from_the_metadata(page: str, present: str, absent: str) -> None:
    result = Session().run("node1", f"man {page}")
    assert (result.exit, present in result.stdout, absent in result.stdout) == (0, True, False)


@pytest.mark.parametrize(
    "page", ["ocf_heartbeat_apache", "fence_apc", "ocf_heartbeat", "ocf:heartbeat:apache", "corosync.conf"]
)
def test_software_that_is_not_installed_has_no_page(page: str) -> None:
    result = Session("bare").run("node1", f"man {page}")
    assert (result.exit, result.stderr) == (16, f"No manual entry for {page}\n")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("os", "install"), [("debian12", "apt-get install"), ("el9", "dnf install --enablerepo=highavailability")]
)
def test_corosync_example_forms_a_cluster(os: str, install: str) -> None:
    session = Session("bare", os=os)
    for node in session.nodes:
        session.run(node, f"{install} -y pacemaker")
    page = session.run("node1", "man corosync.conf").stdout
    example = page[page.index("totem {") : page.rindex("}") + 1]
    session.run("node1", f"echo '{example}' > /etc/corosync/corosync.conf; corosync-keygen")
    session.run("node1", "scp /etc/corosync/corosync.conf /etc/corosync/authkey node2:/etc/corosync/")
    for node in session.nodes:
        session.run(node, "systemctl restart corosync pacemaker")
    session.settle()
    assert "Online: [ node1 node2 ]" in session.run("node1", "crm_mon -1").stdout
