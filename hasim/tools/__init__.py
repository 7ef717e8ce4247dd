"""The cluster's command-line tools: crm, pcs, crm_mon and the other programs that an administrator types on a node.

Importing this package registers the name of every tool, so that a simulated shell can find its module.
"""

from hasim.linux.packages.executables import BOOTSTRAP_SCRIPTS
from hasim.linux.programs.registry import register_module

PROGRAMS = {
    "attrd_updater": "hasim.tools.pacemaker.attrd_updater",
    "cibadmin": "hasim.tools.pacemaker.cibadmin",
    "corosync": "hasim.tools.pacemaker.daemon_versions",
    "corosync-cfgtool": "hasim.tools.corosync.cfgtool",
    "corosync-cmapctl": "hasim.tools.corosync.cmapctl",
    "corosync-keygen": "hasim.tools.corosync.keygen",
    "corosync-qdevice-net-certutil": "hasim.tools.corosync.qdevice_tools",
    "corosync-qdevice-tool": "hasim.tools.corosync.qdevice_tools",
    "corosync-qnetd-certutil": "hasim.tools.corosync.qdevice_tools",
    "corosync-qnetd-tool": "hasim.tools.corosync.qdevice_tools",
    "corosync-quorumtool": "hasim.tools.corosync.quorumtool",
    "crm": "hasim.tools.crm.main",
    "crm_attribute": "hasim.tools.pacemaker.crm_attribute",
    "crm_diff": "hasim.tools.pacemaker.crm_diff",
    "crm_error": "hasim.tools.pacemaker.crm_error",
    "crm_failcount": "hasim.tools.pacemaker.crm_failcount",
    "crm_master": "hasim.tools.pacemaker.crm_master",
    "crm_mon": "hasim.tools.pacemaker.crm_mon.program",
    "crm_node": "hasim.tools.pacemaker.crm_node",
    "crm_resource": "hasim.tools.pacemaker.crm_resource.program",
    "crm_rule": "hasim.tools.pacemaker.crm_rule",
    "crm_shadow": "hasim.tools.pacemaker.crm_shadow",
    "crm_simulate": "hasim.tools.pacemaker.crm_simulate.program",
    "crm_standby": "hasim.tools.pacemaker.crm_standby",
    "crm_ticket": "hasim.tools.pacemaker.crm_ticket",
    "crm_verify": "hasim.tools.pacemaker.crm_verify",
    "crmadmin": "hasim.tools.pacemaker.crmadmin",
    "csync2": "hasim.tools.csync2",
    "pacemakerd": "hasim.tools.pacemaker.daemon_versions",
    "pcs": "hasim.tools.pcs",
    "sbd": "hasim.tools.sbd",
    "stonith": "hasim.tools.stonith",
    "stonith_admin": "hasim.tools.pacemaker.stonith_admin",
}
"""Maps each tool name to the module that implements it."""

for _name, _module in PROGRAMS.items():
    register_module(_module, [_name])
register_module("hasim.tools.crm.main", BOOTSTRAP_SCRIPTS)
