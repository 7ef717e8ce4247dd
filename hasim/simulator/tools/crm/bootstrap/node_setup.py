"""The steps that ``crm cluster init`` and ``crm cluster join`` both perform on the local node."""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.accounts import check_password, with_password
from hasim.simulator.stack.corosync import conf
from hasim.simulator.stack.sbd import state as sbd
from hasim.simulator.tools import csync2
from hasim.simulator.tools.crm.bootstrap.corosync_setup import list_default_addresses, load_conf
from hasim.simulator.tools.crm.bootstrap.dialog import Dialog
from hasim.simulator.tools.crm.bootstrap.sbd_setup import UNIT_OVERRIDES, WATCHDOG_CONF
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import Host

REMOTE_KEY = "/etc/pacemaker/authkey"
CIB_FILES = "/var/lib/pacemaker/cib/*"
SHARED_FILES = (
    *(conf.PATH, conf.AUTHKEY, csync2.CONFIG, csync2.KEY, REMOTE_KEY, sbd.PATH, WATCHDOG_CONF, UNIT_OVERRIDES),
    *("/etc/drbd.conf", "/etc/drbd.d", "/etc/lvm/lvm.conf", "/etc/multipath.conf", "/etc/samba/smb.conf"),
    *("/etc/sysconfig/nfs", "/etc/sysconfig/pacemaker", "/etc/crm/crm.conf"),
)
"""The files and directories that are the same on all nodes."""
_HAWK_PORT, _DLM_PORT = 7630, 21064
_PASSWORD = "linux"


def require_bootstrap(host: Host) -> None:
    """Raise Unsupported on a distribution whose crmsh package cannot build a cluster."""
    if not host.machine.os.has_crm_bootstrap:
        raise Unsupported(
            "crm cluster init and join on this distribution, where the real commands need manual fixes;"
            f" write {conf.PATH} yourself, as in lesson 3"
        )


def create_ssh_key(dialog: Dialog) -> None:
    """Create root's SSH key if it is missing. Simulated nodes trust each other without it."""
    if not dialog.local.files.exists("/root/.ssh/id_rsa"):
        dialog.inform("Generating SSH key for root")
        dialog.local.run("ssh-keygen -q -t rsa -N '' -f /root/.ssh/id_rsa")


def write_csync2_config(host: Host, nodes: list[str]) -> None:
    """Write the csync2 group of a cluster, or replace the hosts of an existing group."""
    members = [f"\thost {node};" for node in nodes]
    if host.files.exists(csync2.CONFIG) and csync2.KEY in (old := host.files.read(csync2.CONFIG)):
        lines = [line for line in old.splitlines() if line.split()[:1] != ["host"]]
    else:
        lines = ["group ha_group", "{", f"\tkey {csync2.KEY};", *(f"\tinclude {path};" for path in SHARED_FILES), "}"]
    position = next(index for index, line in enumerate(lines) if csync2.KEY in line) + 1
    host.write(csync2.CONFIG, "\n".join([*lines[:position], *members, *lines[position:], ""]))


def start_node(dialog: Dialog) -> None:
    """Open the firewall, set the password of hacluster, and start the cluster services with an empty CIB."""
    local = dialog.local
    if local.is_active("corosync"):
        raise CommandError("corosync service is running!")
    _open_firewall(local)
    has_password = check_password(local.machine, "hacluster", None)
    if not has_password:
        local.context.sim.machines[local.name] = with_password(local.machine, "hacluster", _PASSWORD)
    local.run(f"rm -f {CIB_FILES}; systemctl enable --now csync2.socket")
    if local.run("systemctl enable --now hawk.service")[0]:
        dialog.warn("Hawk not installed - not configuring web management interface.")
    else:
        url = f"https://{list_default_addresses(dialog)[0]}:{_HAWK_PORT}/"
        local.context.report_no_effect(url, kind="hawk")
    if not has_password:
        dialog.warn(f"The password of hacluster is now '{_PASSWORD}'. Change it with 'passwd hacluster'.")
    dialog.inform("Starting pacemaker")
    local.check("systemctl", "enable", "--now", "pacemaker")
    dialog.wait_for_cluster()


def _open_firewall(host: Host) -> None:
    rings = [int(port) for port in load_conf(host).get_all("totem.interface.mcastport") if port.isdecimal()] or [5405]
    ports = [f"{port}/tcp" for port in (csync2.PORT, _HAWK_PORT, _DLM_PORT)]
    ports += [f"{port}/udp" for ring in rings for port in (ring - 1, ring)]
    if host.is_active("firewalld"):
        output = host.check("firewall-cmd", "--permanent", *(f"--add-port={port}" for port in ports))
        host.context.err(output.removesuffix("success\n"))
        host.check("firewall-cmd", "--reload")
    elif host.files.exists("/usr/sbin/ufw"):
        host.run("; ".join(f"ufw allow {port}" for port in ports))
