"""Packages for common cluster workloads: NFS, iSCSI, databases, virtual machines and cluster locking.

The NFS server is part of the base system. The others must be installed from the ``extras`` repository.
"""

from __future__ import annotations

from typing import Any

from hasim.linux.packages import unit_files
from hasim.linux.packages.executables import BOOTSTRAP_SCRIPTS
from hasim.linux.packages.manager import Package
from hasim.linux.packages.storage_packages import ISCSI_INITIATOR
from hasim.linux.storage import nfs

_UNITS = "/usr/lib/systemd/system"
_AGENTS = "/usr/lib/ocf/resource.d"


def _units(**commands: tuple[str, str]) -> dict[str, str]:
    """Build unit files by path from unit names (with ``_`` for ``-``), descriptions, and commands."""
    named = {name.replace("_", "-"): pair for name, pair in commands.items()}
    return {
        f"{_UNITS}/{name}.service": unit_files.render_daemon(text, command) for name, (text, command) in named.items()
    }


def _programs(names: str, folder: str = "/usr/sbin") -> tuple[str, ...]:
    return tuple(f"{folder}/{name}" for name in names.split())


NFS = Package(
    "nfs-utils",
    "2.5.4-20",
    size=1_200_000,
    summary="NFS utilities and supporting clients and daemons for the kernel NFS server",
    programs=_programs("exportfs showmount sm-notify rpc.statd rpc.mountd rpc.idmapd rpc.nfsd rpcbind"),
    files={
        **_units(
            nfs_mountd=("NFS Mount Daemon", "/usr/sbin/rpc.mountd"),
            nfs_idmapd=("NFSv4 ID-name mapping service", "/usr/sbin/rpc.idmapd"),
            rpc_statd=("NFS status monitor for NFSv2/3 locking.", "/usr/sbin/rpc.statd"),
            rpcbind=("RPC Bind", "/usr/sbin/rpcbind -w -f"),
        ),
        f"{_UNITS}/{nfs.SERVER}": unit_files.render_daemon("NFS server and services", "/usr/sbin/rpc.nfsd").replace(
            "ExecStart=", "ExecStartPre=-/usr/sbin/exportfs -a\nExecStart="
        ),
        "/etc/exports": "",
    },
    directories=("/var/lib/nfs",),
    links={
        **{f"{_UNITS}/{alias}": f"{_UNITS}/{nfs.SERVER}" for alias in nfs.SERVER_ALIASES},
        f"{_UNITS}/nfs-lock.service": f"{_UNITS}/rpc-statd.service",
    },
)

_CSYNC2_SOCKET = """\
[Unit]
Description=csync2 connection socket

[Socket]
ListenStream=30865

[Install]
WantedBy=multi-user.target
"""
_CRMSH_COMPANIONS = [
    Package(
        "csync2",
        "2.0-3",
        "extras",
        size=210_000,
        summary="Cluster synchronization tool",
        programs=_programs("csync2"),
        files={f"{_UNITS}/csync2.socket": _CSYNC2_SOCKET},
        directories=("/etc/csync2", "/var/lib/csync2"),
    ),
    Package(
        "hawk2",
        "2.6.4-1",
        "extras",
        size=9_000_000,
        summary="Web interface for a Pacemaker cluster",
        programs=_programs("hawk"),
        files=_units(hawk=("HA Web Konsole", "/usr/sbin/hawk")),
    ),
    Package(
        "ha-cluster-bootstrap",
        "0.5-3",
        "extras",
        size=20_000,
        summary="Scripts that set up a cluster",
        requires=("crmsh", "csync2"),
        programs=_programs(" ".join(BOOTSTRAP_SCRIPTS)),
    ),
]

_LIBVIRT = [
    Package(
        "libvirt",
        "9.5.0-7",
        "extras",
        size=25_000,
        summary="Library providing a simple virtualization API",
        requires=("libvirt-client", "qemu-kvm"),
        files=_units(libvirtd=("Virtualization daemon", "/usr/sbin/libvirtd")),
        programs=_programs("libvirtd"),
        directories=("/etc/libvirt/qemu", "/var/lib/libvirt/images"),
    ),
    Package(
        "libvirt-client",
        "9.5.0-7",
        "extras",
        size=430_000,
        summary="Client side utilities of the libvirt library",
        programs=_programs("virsh", "/usr/bin"),
    ),
    Package(
        "qemu-kvm",
        "8.0.0-16",
        "extras",
        size=70_000,
        summary="QEMU is a machine emulator and virtualizer",
        programs=_programs("qemu-kvm", "/usr/libexec") + _programs("qemu-img", "/usr/bin"),
    ),
]

_LOCKS = [
    Package(
        "dlm", "4.2.0-1", "extras", summary="Distributed Lock Manager", programs=_programs("dlm_controld dlm_tool")
    ),
    Package(
        "lvm2-lockd",
        "2.03.16-1",
        "extras",
        summary="LVM locking daemon",
        requires=("dlm",),
        programs=_programs("lvmlockd lvmlockctl"),
    ),
    Package(
        "gfs2-utils",
        "3.5.0-1",
        "extras",
        summary="Utilities for managing the global file system (GFS2)",
        programs=_programs("mkfs.gfs2 gfs2_jadd fsck.gfs2 tunegfs2"),
    ),
]
_ISCSI = Package(
    "targetcli",
    "2.1.53-8",
    "extras",
    summary="An administration shell for storage targets",
    programs=_programs("targetcli targetctl", "/usr/bin"),
    files=_units(target=("Restore LIO kernel target configuration", "/usr/bin/targetctl restore")),
)

_DATABASES = [
    Package(
        "resource-agents-paf",
        "2.3.0-1",
        "extras",
        "noarch",
        summary="PostgreSQL resource agent for Pacemaker",
        programs=(f"{_AGENTS}/heartbeat/pgsqlms",),
    ),
]

_SAP = [
    Package(
        name,
        version,
        "extras",
        "noarch",
        summary=summary,
        programs=tuple(f"{_AGENTS}/{agent}" for agent in agents.split()),
    )
    for name, version, summary, agents in (
        ("sapstartsrv-resource-agents", "0.9.1-1", "Resource agents for the SAP start service", "suse/SAPStartSrv"),
        ("SAPHanaSR", "0.162.1-1", "Resource agents for SAP HANA", "suse/SAPHana suse/SAPHanaTopology"),
        (
            *("resource-agents-sap-hana", "0.162.1-2", "Resource agents for SAP HANA"),
            "heartbeat/SAPHana heartbeat/SAPHanaTopology",
        ),
    )
]


def _build_rule_loader(name: str, unit: str, path: str, **more: Any) -> Package:
    """Return a package whose service restores the iptables rules that are saved at ``path``."""
    files = {path: "*filter\nCOMMIT\n", f"{_UNITS}/{unit}.service": unit_files.RULE_LOADER.format(path=path)}
    return Package(name, "1-1", "extras", summary="Restores iptables rules at boot", files=files, **more)


_RULE_LOADERS = (
    _build_rule_loader("iptables-services", "iptables", "/etc/sysconfig/iptables"),
    _build_rule_loader(
        "netfilter-persistent",
        "netfilter-persistent",
        "/etc/iptables/rules.v4",
        programs=_programs("netfilter-persistent"),
        enabled=("netfilter-persistent.service",),
    ),
)

_HAVEGED = Package(
    "haveged",
    "1.9.14-1",
    "extras",
    summary="Entropy daemon, which tutorials install for corosync-keygen",
    programs=_programs("haveged"),
    files=_units(haveged=("Entropy Daemon based on the HAVEGE algorithm", "/usr/sbin/haveged")),
)

_NTP = Package(
    "ntp",
    "4.2.6-1",
    "extras",
    summary="The NTP daemon",
    programs=_programs("ntpd"),
    files={
        "/etc/ntp.conf": "# hasim does not read this file.\n",
        **_units(**dict.fromkeys(("ntp", "ntpd"), ("Network Time Service", "/usr/sbin/ntpd"))),
    },
)

SERVERS = (
    _NTP,
    *_RULE_LOADERS,
    _HAVEGED,
    NFS,
    *_CRMSH_COMPANIONS,
    *_LIBVIRT,
    *_LOCKS,
    _ISCSI,
    ISCSI_INITIATOR,
    *_DATABASES,
    *_SAP,
)
"""All packages defined in this module."""
