"""The classification of fence agents by what they need and what they do.

The table covers fence-agents 4.12 and the stonith plugins of cluster-glue 1.0.12, according to their metadata, manual
pages and source code, and a few agents that are packaged separately.
"""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from typing import Final, NamedTuple


class FenceDependency(StrEnum):
    """The component that must be available for a fence agent to succeed."""

    BMC = "bmc"
    NETWORK_DEVICE = "device"
    API = "api"
    CABLE = "cable"
    TARGET_OS = "os"
    SHARED_STORAGE = "storage"
    WATCHDOG = "watchdog"
    CRASH_KERNEL = "crash-kernel"
    OPERATOR = "operator"
    NOTHING = "nothing"


class FenceEffect(StrEnum):
    """The effect of a successful fence agent on its target."""

    POWER = "power"
    STORAGE = "storage"
    CONFIRM = "confirm"
    NONE = "none"


class FenceAgentClass(NamedTuple):
    """The dependency and the effect that a group of fence agents has in common."""

    dependency: FenceDependency
    effect: FenceEffect


_AGENTS_BY_CLASS: Final = {
    (FenceDependency.BMC, FenceEffect.POWER): """
        fence_alom fence_amt fence_amt_ws fence_drac fence_drac5 fence_idrac fence_ilo fence_ilo2 fence_ilo3
        fence_ilo3_ssh fence_ilo4 fence_ilo4_ssh fence_ilo5 fence_ilo5_ssh fence_ilo_mp fence_ilo_ssh fence_imm
        fence_ipmilan fence_ipmilanplus fence_redfish fence_rsa fence_rsb
        drac3 ipmilan external/drac5 external/ibmrsa external/ibmrsa-telnet external/ipmi external/riloe
    """,
    (FenceDependency.NETWORK_DEVICE, FenceEffect.POWER): """
        fence_apc fence_apc_snmp fence_bladecenter fence_cdu fence_cisco_ucs fence_cyberpower_ssh fence_eaton_snmp
        fence_emerson fence_eps fence_hds_cb fence_hpblade fence_ibmblade fence_ilo_moonshot fence_intelmodular
        fence_ipdu fence_lindypdu fence_netio fence_powerman fence_raritan fence_raritan_px3 fence_tripplite_snmp
        fence_wti apcmaster apcmastersnmp baytech bladehpi cyclades wti_mpc wti_nps
        external/dracmc-telnet external/ippower9258 external/nut external/rackpdu
    """,
    (FenceDependency.API, FenceEffect.POWER): """
        fence_aliyun fence_aws fence_azure_arm fence_docker fence_ecloud fence_gce fence_ibm_powervs fence_ibm_vpc
        fence_ibmz fence_ironic fence_kubevirt fence_ldom fence_lpar fence_openstack fence_ovh fence_pve fence_rhevm
        fence_skalar fence_vbox fence_virsh fence_vmware fence_vmware_rest fence_vmware_soap fence_vmware_vcloud
        fence_xenapi fence_xvm fence_zvmip ibmhmc external/ec2 external/hetzner external/hmchttp external/libvirt
        external/vcenter external/vmware external/xen0 external/xen0-ha
    """,
    (FenceDependency.CABLE, FenceEffect.POWER): "fence_rcd_serial fence_virt apcsmart nw_rpc100s rcd_serial rps10",
    (FenceDependency.TARGET_OS, FenceEffect.POWER): "ssh suicide external/ssh",
    (FenceDependency.SHARED_STORAGE, FenceEffect.POWER): "fence_sbd external/sbd",
    (FenceDependency.WATCHDOG, FenceEffect.POWER): "fence_watchdog",
    (FenceDependency.SHARED_STORAGE, FenceEffect.STORAGE): "fence_mpath fence_scsi",
    (FenceDependency.NETWORK_DEVICE, FenceEffect.STORAGE): "fence_brocade fence_cisco_mds fence_ifmib fence_sanbox2",
    (FenceDependency.CRASH_KERNEL, FenceEffect.CONFIRM): "fence_kdump external/kdumpcheck",
    (FenceDependency.OPERATOR, FenceEffect.CONFIRM): "meatware",
    (FenceDependency.CABLE, FenceEffect.CONFIRM): "fence_crosslink",
    (FenceDependency.NETWORK_DEVICE, FenceEffect.NONE): "fence_heuristics_ping",
    (FenceDependency.API, FenceEffect.NONE): "fence_compute fence_evacuate",
    (FenceDependency.NOTHING, FenceEffect.NONE): "fence_dummy null",
}
AGENT_CLASSES: Final[Mapping[str, FenceAgentClass]] = {
    name: FenceAgentClass(*key) for key, names in _AGENTS_BY_CLASS.items() for name in names.split()
}
"""The class of each known agent, by its name in the configuration (``stonith:NAME``)."""
ASSUMED_CLASS: Final = FenceAgentClass(FenceDependency.NETWORK_DEVICE, FenceEffect.POWER)
"""The class that is assumed for any other agent. The import reports this assumption."""


def classify_agent(name: str) -> FenceAgentClass:
    """Return the class of a fence agent, or `ASSUMED_CLASS` if the agent is unknown.

    >>> tuple(map(str, classify_agent("fence_gce")))
    ('api', 'power')
    """
    return AGENT_CLASSES.get(name, ASSUMED_CLASS)
