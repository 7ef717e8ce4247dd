"""The manual pages of agents."""

from __future__ import annotations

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
        ("pacemaker-fenced", "pcmk_delay_base", "username"),
    ],
)
def test_page_is_built_from_the_metadata(page: str, present: str, absent: str) -> None:
    result = Session().run("node1", f"man {page}")
    assert (result.exit, present in result.stdout, absent in result.stdout) == (0, True, False)


@pytest.mark.parametrize("page", ["ocf_heartbeat_apache", "fence_apc", "ocf_heartbeat", "ocf:heartbeat:apache"])
def test_agent_that_is_not_installed_has_no_page(page: str) -> None:
    result = Session("bare").run("node1", f"man {page}")
    assert (result.exit, result.stderr) == (16, f"No manual entry for {page}\n")
