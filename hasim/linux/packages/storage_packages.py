"""Packages for DRBD and the iSCSI initiator."""

from __future__ import annotations

from hasim.linux.packages import unit_files
from hasim.linux.packages.manager import Package
from hasim.linux.storage.drbd_config import DEFAULT_INCLUDES, MAIN_FILE

_UNITS = "/usr/lib/systemd/system"
_SECTIONS = "".join(f"\t{name} {{\n\t}}\n" for name in ("handlers", "startup", "options", "disk", "net"))

DRBD_PROGRAMS = tuple(f"/usr/sbin/{name}" for name in ("drbdadm", "drbdsetup", "drbdmeta", "drbdmon", "drbd-overview"))
DRBD_FILES = {
    MAIN_FILE: DEFAULT_INCLUDES,
    "/etc/drbd.d/global_common.conf": "global {\n\tusage-count yes;\n\tudev-always-use-vnr;\n}\n"
    f"\ncommon {{\n{_SECTIONS}}}\n",
    f"{_UNITS}/drbd.service": """\
[Unit]
Description=DRBD resources (for use without a cluster manager)
After=network-online.target
Before=pacemaker.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/drbdadm adjust all
ExecReload=/usr/sbin/drbdadm adjust all
ExecStop=/usr/sbin/drbdadm down all

[Install]
WantedBy=multi-user.target
""",
}

ISCSI_INITIATOR = Package(
    "iscsi-initiator-utils",
    "6.2.1.4-3",
    "extras",
    summary="iSCSI daemon and utility programs",
    programs=("/usr/sbin/iscsiadm", "/usr/sbin/iscsid"),
    files={
        "/etc/iscsi/initiatorname.iscsi": "InitiatorName=iqn.2003-01.example.node:initiator\n",
        "/etc/iscsi/iscsid.conf": "node.startup = automatic\n#node.session.auth.authmethod = CHAP\n"
        "#node.session.auth.username = username\n#node.session.auth.password = password\n",
        **{
            f"{_UNITS}/{name}.service": unit_files.render_daemon("iSCSI initiator", "/usr/sbin/iscsid -f")
            for name in ("iscsid", "iscsi", "open-iscsi")
        },
    },
)
