"""The package catalog of each OS profile, derived from the generic catalog.

Packages are defined once, with the names and paths of Enterprise Linux. The tables here say which of them a family of
distributions lacks or names differently, and add the packages that have little or no content of their own.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase

from hasim.linux.os_profile import OsProfile
from hasim.linux.packages import config_files
from hasim.linux.packages.manager import REPOS, Package
from hasim.linux.services.unitfile import VENDOR

_RED_HAT_ONLY = "yum dnf libselinux* policycoreutils* NetworkManager pacemaker-repo pacemaker-all"
_DEBIAN_ONLY = "apt debconf dpkg netplan.io software-properties-common ufw"
_ABSENT = {
    "rhel": f"zypper netfilter-persistent {_DEBIAN_ONLY}",
    "suse": f"{_DEBIAN_ONLY} {_RED_HAT_ONLY}",
    "debian": f"rpm zypper firewalld ha-cluster-bootstrap hawk2 {_RED_HAT_ONLY}",
}
"""Globs for the generic packages that a family does not have."""

_RENAMED = {
    "rhel": {},
    "suse": {
        "centos-release": "sles-release",
        "httpd": "apache2",
        "iproute": "iproute2",
        "iscsi-initiator-utils": "open-iscsi",
        "nfs-utils": "nfs-kernel-server",
        "targetcli": "targetcli-fb",
    },
    "debian": {
        "centos-release": "base-files",
        "corosynclib": "libcorosync-common4",
        "cronie": "cron",
        "dlm": "dlm-controld",
        "httpd": "apache2",
        "iproute": "iproute2",
        "iputils": "iputils-ping",
        "iscsi-initiator-utils": "open-iscsi",
        "libqb": "libqb100",
        "libvirt": "libvirt-daemon-system",
        "libvirt-client": "libvirt-clients",
        "nfs-utils": "nfs-kernel-server",
        "openssh-clients": "openssh-client",
        "pacemaker-cli": "pacemaker-cli-utils",
        "pacemaker-cluster-libs": "libcrmcluster29",
        "pacemaker-libs": "pacemaker-common",
        "procps-ng": "procps",
        "targetcli": "targetcli-fb",
    },
}
"""The names of generic packages in each family, where they differ."""

FOREIGN_NAMES = {
    "rhel": ("apache2", "nfs-common", "nfs-kernel-server", "open-iscsi", "pacemaker-cli-utils"),
    "suse": ("pacemaker-all", "pacemaker-cli-utils"),
    "debian": ("httpd", "iscsi-initiator-utils", "nfs-utils", "pacemaker-all", "pacemaker-cli"),
}
"""Well-known package names that a family does not have. They show that a tutorial is for another profile."""

_FENCE_AGENTS = """
    aliyun amt-ws apc apc-snmp aws azure-arm bladecenter brocade cisco-mds cisco-ucs compute drac5 eaton-snmp emerson
    eps gce heuristics-ping hpblade ibmblade ifmib ilo-moonshot ilo-mp ilo-ssh ilo2 intelmodular ipdu ipmilan
    kdump mpath redfish rhevm rsa rsb sbd scsi virsh vmware-rest vmware-soap wti
"""

# Each row has package names and, after the colon, the generic names of the packages that they require.
_COMMON_ROWS = """
    fence-agents: fence-agents-common
    heartbeat: resource-agents cluster-glue
    drbd: drbd-utils
    bash-completion git ipmitool php:
    tcpdump telnet tree unzip vim watchdog:
    galera galera-4 mariadb-backup mariadb-libs:
"""
_ROWS = {
    "rhel": f"""
        {" ".join(f"fence-agents-{name}" for name in _FENCE_AGENTS.split())} fence-virt fence-virtd: fence-agents-common
        fence-agents-all: fence-agents-apc fence-agents-apc-snmp fence-agents-ipmilan fence-agents-sbd fence-agents-scsi
        drbd83-utils drbd84-utils drbd90-utils drbd9x-utils drbd-pacemaker drbd-udev drbd-bash-completion: drbd-utils
        kmod-drbd kmod-drbd83 kmod-drbd84 kmod-drbd90 kmod-drbd9x:
        lvm2-cluster: dlm
        resource-agents-cloud: resource-agents
        mod_ssl: httpd
        mariadb-server-galera mariadb-galera-server MariaDB-server: mariadb-server
        MariaDB-client: mariadb
        mysql-community-client: mysql
        mysql-community-common mysql-community-devel mysql-community-libs mysql-devel:
        percona-server-server Percona-Server-server-56 Percona-Server-server-57: mysql-server
        zabbix-server-mysql: zabbix-server
        bind-utils dnf-plugins-core yum-utils kernel kernel-devel kernel-headers vim-enhanced:
        policycoreutils-python policycoreutils-python-utils policycoreutils-python3 python3-policycoreutils:
        setroubleshoot setroubleshoot-server php-mysql php-mysqlnd pssh:
    """,
    "suse": """
        patterns-ha-ha_sles: pacemaker crmsh sbd cluster-glue fence-agents drbd ha-cluster-bootstrap hawk2 lvm2-lockd
        sleha-bootstrap: ha-cluster-bootstrap
        fence-agents-all fence-agents-azure-arm fence-agents-ipmilan fence-agents-sbd: fence-agents-common
        drbd-kmp-default drbd-pacemaker yast2-drbd: drbd-utils
        yast2-cluster: pacemaker
        libdlm: dlm
        nfs-client: nfs-utils
        apache2-prefork: httpd
        bind-utils socat:
    """,
    "debian": """
        resource-agents-base resource-agents-extra resource-agents-common: resource-agents
        pacemaker-resource-agents: resource-agents
        fence-agents-base fence-agents-extra: fence-agents-common
        drbd8-utils drbd-dkms: drbd-utils
        nfs-common: nfs-utils
        apt-transport-https ca-certificates dnsutils:
        iptables-persistent: netfilter-persistent
        nginx-core nginx-full nginx-light: nginx
        default-mysql-server: mariadb-server
        libapache2-mod-php php-mysql:
    """,
}
"""Packages without files of their own. A generic package of the same name takes precedence."""

_RECOMMENDED = {
    "pacemaker": ("fence-agents", "crmsh"),
    "ha-cluster-bootstrap": ("sbd", "cluster-glue", "hawk2"),
    "crmsh": ("pacemaker",),
}
"""The recommended packages that apt and zypper install along with a package."""

_STARTED_BY_DPKG = {
    "corosync": "corosync",
    "corosync-qnetd": "corosync-qnetd",
    "httpd": "apache2",
    "pacemaker": "pacemaker",
    "pacemaker-remote": "pacemaker_remote",
    "pcs": "pcsd",
    "haveged": "haveged",
    "ntp": "ntp",
}
"""The services that Debian's maintainer scripts enable and start, by generic package name."""

_INIT_SCRIPT_NAMES = {"chronyd": "chrony", "crond": "cron", "sshd": "ssh"}
"""Debian's init scripts that are not named after the simulated unit."""

GROUPS = {
    "ha": ("pacemaker", "pcs", "corosync", "resource-agents", "fence-agents-all"),
    "resilient-storage": ("dlm", "gfs2-utils", "lvm2-lockd"),
    "web-server": ("httpd",),
}
"""The package groups of yum and dnf."""


def get_package_name(os: OsProfile, generic_name: str) -> str:
    """Return the name that a generic package has in a profile.

    Examples
    --------
    >>> from hasim.linux.os_profile import PROFILES
    >>> get_package_name(PROFILES["ubuntu"], "httpd")
    'apache2'
    """
    return _RENAMED[os.family].get(generic_name, generic_name)


def adapt_catalog(generic: Sequence[Package], os: OsProfile) -> tuple[Package, ...]:
    """Return the catalog of a profile, with its package names, paths and installation behavior."""
    defined = {package.name for package in generic}
    light = [*_parse_rows(_COMMON_ROWS + _ROWS[os.family]), *_list_release_packages(os)]
    absent = _ABSENT[os.family].split() + (["dnf"] if os.is_stock and os.installer == "yum" else [])
    packages = (*generic, *(package for package in light if package.name not in defined))
    kept = [package for package in packages if not any(fnmatchcase(package.name, glob) for glob in absent)]
    return tuple(kept) if os.family == "rhel" else tuple(_adapt_package(package, os) for package in kept)


def _parse_rows(rows: str) -> Iterator[Package]:
    for row in rows.splitlines():
        names, _, requires = row.partition(":")
        for name in names.split():
            summary = f"Fence agent for {name[13:]}" if name.startswith("fence-agents-") else f"The {name} package"
            yield Package(name, "1-1", "extras", summary=summary, requires=tuple(requires.split()))


def _list_release_packages(os: OsProfile) -> Iterable[Package]:
    """Return the packages of third-party repositories whose files tutorials edit."""
    return [
        Package(
            f"{name}-release",
            "1-1",
            "extras",
            "noarch",
            summary=f"Repository configuration for {name}",
            files={f"{REPOS}/{name}.repo": config_files.render_repository(name)},
        )
        for name in (("epel", "elrepo") if os.family == "rhel" else ())
    ]


def _adapt_package(package: Package, os: OsProfile) -> Package:
    requires = (*package.requires, *_RECOMMENDED.get(package.name, ()))
    adapted = replace(
        package,
        name=get_package_name(os, package.name),
        version=re.sub(r"\.el\d+.*", "ubuntu1" if os.family == "debian" else ".1", package.version),
        requires=tuple(get_package_name(os, name) for name in requires),
    )
    if os.family != "debian":
        return adapted
    files = {
        path.replace("/etc/sysconfig/", "/etc/default/"): text.replace("/etc/sysconfig/", "/etc/default/")
        for path, text in package.files.items()
    }
    directories = package.directories
    if package.name == "corosync":
        files["/etc/corosync/corosync.conf"] = config_files.DEBIAN_COROSYNC_CONF
        directories += ("/var/log/corosync",)
    units = (path.removeprefix(f"{VENDOR}/") for path in (*files, *package.links) if path.startswith(VENDOR))
    services = [name.removesuffix(".service") for name in units if name.endswith(".service")]
    scripts = [f"/etc/init.d/{_INIT_SCRIPT_NAMES.get(name, name)}" for name in services]
    unit = f"{_STARTED_BY_DPKG.get(package.name)}.service"
    return replace(
        adapted,
        arch="all" if package.arch == "noarch" else "amd64",
        programs=(*package.programs, *scripts),
        files=files,
        directories=directories,
        started=(unit,) if f"{VENDOR}/{unit}" in files else package.started,
    )
