"""The packages of each dialect: the base system and the cluster software."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from functools import cache, partial

from hasim.cib import Dialect
from hasim.linux.os_profile import DEFAULT_PROFILE, OsProfile
from hasim.linux.packages import config_files, unit_files
from hasim.linux.packages.apache_packages import build_apache2
from hasim.linux.packages.daemon_packages import list_daemon_packages
from hasim.linux.packages.distributions import adapt_catalog
from hasim.linux.packages.executables import AGENTS, BASE_PROGRAMS, CLUSTER_PROGRAMS, DAEMONS
from hasim.linux.packages.manager import REPOS, Package, format_rpm
from hasim.linux.packages.ocf_shellfuncs import LIBRARY_FILES, LIBRARY_LINKS, MODEL_RUNNER
from hasim.linux.packages.postgres_packages import list_postgres_packages
from hasim.linux.packages.quorum_packages import QUORUM_PACKAGES
from hasim.linux.packages.server_packages import SERVERS
from hasim.linux.packages.storage_packages import DRBD_FILES, DRBD_PROGRAMS

_UNITS = "/usr/lib/systemd/system"

# Package name -> (version in the distribution, version in the cluster repository or "")
_VERSIONS: dict[Dialect, dict[str, tuple[str, str]]] = {
    Dialect.V1_1: {
        "pacemaker": ("1.1.21-4.el7", "1.1.21-1.el7"),
        "corosync": ("2.4.5-4.el7", "2.4.5-1.el7"),
        "resource-agents": ("4.1.1-46.el7", "4.4.0-1.el7"),
        "libqb": ("1.0.1-9.el7", "1.0.5-1.el7"),
        "crmsh": ("", "2.1.9-1.el7"),
        "cluster-glue": ("", "1.0.12-2.el7"),
        "pcs": ("0.9.168-4.el7", ""),
        "sbd": ("1.4.0-15.el7", ""),
        "drbd-utils": ("", "9.13.1-1.el7"),
    },
    Dialect.V2_1: {
        "pacemaker": ("2.1.4-5.el9", "2.1.5-1.el9"),
        "corosync": ("3.1.5-4.el9", "3.1.7-1.el9"),
        "resource-agents": ("4.10.0-34.el9", "4.12.0-1.el9"),
        "libqb": ("2.0.6-1.el9", "2.0.6-2.el9"),
        "crmsh": ("", "4.4.0-1.el9"),
        "cluster-glue": ("", "1.0.12-3.el9"),
        "pcs": ("0.11.5-2.el9", ""),
        "sbd": ("1.5.1-2.el9", ""),
        "drbd-utils": ("", "9.25.0-1.el9"),
    },
    Dialect.V3_0: {
        "pacemaker": ("3.0.0-5.el10", "3.0.2-1.el10"),
        "corosync": ("3.1.9-1.el10", "3.1.9-2.el10"),
        "resource-agents": ("4.16.0-9.el10", "4.16.0-10.el10"),
        "libqb": ("2.0.8-2.el10", "2.0.8-3.el10"),
        "crmsh": ("", "4.6.0-1.el10"),
        "cluster-glue": ("", "1.0.12-4.el10"),
        "pcs": ("0.12.0-3.el10", ""),
        "sbd": ("1.5.2-5.el10", ""),
        "drbd-utils": ("", "9.31.0-1.el10"),
    },
}
_HTTPD = {Dialect.V1_1: "2.4.6-93.el7.centos", Dialect.V2_1: "2.4.53-7.el9", Dialect.V3_0: "2.4.62-4.el10"}
_BASE = {Dialect.V1_1: "7-8.2003.0.el7.centos", Dialect.V2_1: "9-1.el9", Dialect.V3_0: "10-1.el10"}
_HA_REPOSITORY_FILES = (
    "almalinux-highavailability centos-addons rocky-addons CentOS-Stream-HighAvailability Rocky-HighAvailability"
)
REPOSITORY_PACKAGE = "pacemaker-repo"
PCS, SBD = "pcs", "sbd"
CLUSTER_PACKAGES = ("pacemaker-all",)
"""The packages to install from the cluster's repository once its repository package is installed."""


@cache
def get_catalog(dialect: Dialect, os: OsProfile = DEFAULT_PROFILE) -> tuple[Package, ...]:
    """Return all packages of a dialect and OS profile. Those of the repository "base" are part of the base system."""
    cluster = [
        p
        for column, repository in enumerate(("base", "pacemaker"))
        for p in _build_cluster_packages(dialect, os, column, repository)
    ]
    # Keep only the latest version of each package, which is the version that the simulated tools report.
    if os.is_stock:
        cluster = list({package.name: replace(package, repository="highavailability") for package in cluster}.values())
    else:  # DRBD does not depend on the repository that the lessons set up.
        cluster += [replace(package, repository="extras") for package in cluster if package.name == "drbd-utils"]
    generic = (
        *_build_base_system(dialect, os),
        _build_httpd(dialect, os),
        *cluster,
        *_build_repository_packages(dialect),
        *SERVERS,
        *list_daemon_packages(dialect, os),
        *list_postgres_packages(os),
        *QUORUM_PACKAGES,
    )
    return adapt_catalog(generic, os)


# -- the base system -----------------------------------------------------------------------------------------------


def _build_daemon(
    name: str,
    unit: str,
    description: str,
    path: str,
    arguments: str = "",
    enabled: bool = True,
    clients: tuple[str, ...] = (),
) -> Package:
    service = f"{unit}.service"
    text = unit_files.render_daemon(description, f"{path}{arguments}")
    return Package(
        name,
        "1-1",
        summary=description,
        programs=(path, *clients),
        files={f"{_UNITS}/{service}": text},
        enabled=(service,) if enabled else (),
    )


def _build_base_system(dialect: Dialect, os: OsProfile) -> list[Package]:
    targets = {
        "network.target": "Network",
        "network-online.target": "Network is Online",
        "multi-user.target": "Multi-User System",
        "time-sync.target": "System Time Synchronized",
    }
    files = {f"{_UNITS}/{name}": unit_files.render_target(text) for name, text in targets.items()}
    base = Package(
        "centos-release",
        _BASE[dialect],
        files={
            **files,
            f"{_UNITS}/systemd-modules-load.service": unit_files.MODULES_LOAD,
            **_list_release_files(dialect, os),
        },
        summary="Release files",
    )
    programs = [
        Package(
            name,
            "2.03.16-1" if name == "lvm2" else "1-1",
            programs=tuple(paths),
            summary=f"The {name} programs",
            files=config_files.BASE_FILES.get(name, {}),
        )
        for name, paths in BASE_PROGRAMS.items()
    ]
    daemons = [
        _build_daemon("openssh-server", "sshd", "OpenSSH server daemon", "/usr/sbin/sshd", " -D"),
        _build_daemon("cronie", "crond", "Command Scheduler", "/usr/sbin/crond", " -n", clients=("/usr/bin/crontab",)),
        _build_daemon(
            "NetworkManager",
            "NetworkManager",
            "Network Manager",
            "/usr/sbin/NetworkManager",
            " --no-daemon",
            clients=("/usr/bin/nmcli",),
        ),
        _build_daemon("chrony", "chronyd", "NTP client/server", "/usr/sbin/chronyd"),
        _build_firewalld(enabled=os.is_stock and os.family == "rhel"),
    ]
    if dialect.has_rsyslog or os.is_stock:
        daemons.append(_build_daemon("rsyslog", "rsyslog", "System Logging Service", "/usr/sbin/rsyslogd", " -n"))
    return [base, *programs, *daemons]


def _list_release_files(dialect: Dialect, os: OsProfile) -> dict[str, str]:
    """Return the files that identify the distribution and configure its repositories."""
    release = os.release or config_files.RELEASES[dialect]
    files = {"/etc/os-release": config_files.render_os_release(release, os.family)}
    if os.family == "debian":
        name, _, version, codename = release.split()
        files["/etc/lsb-release"] = f"DISTRIB_ID={name}\nDISTRIB_RELEASE={version}\nDISTRIB_CODENAME={codename[1:-1]}\n"
        return files | {"/etc/apt/sources.list": "", "/etc/apt/sources.list.d/ubuntu.sources": ""}
    if os.family == "suse":
        return files | {"/etc/zypp/zypp.conf": "[main]\n"}
    files |= dict.fromkeys(("/etc/redhat-release", "/etc/system-release"), f"{release}\n")
    files["/etc/dnf/dnf.conf" if os.installer == "dnf" else "/etc/yum.conf"] = "[main]\ngpgcheck=1\n"
    if os.installer == "yum":
        return files | {
            "/etc/centos-release": f"{release}\n",
            f"{REPOS}/CentOS-Base.repo": config_files.CENTOS_BASE_REPO,
        }
    files[f"{REPOS}/almalinux.repo"] = "\n".join(map(config_files.render_repository, ("baseos", "appstream", "extras")))
    # The profile represents all RHEL rebuilds, each of which names this file differently.
    for name in _HA_REPOSITORY_FILES.split():
        files[f"{REPOS}/{name}.repo"] = config_files.render_repository("highavailability", enabled=False)
    return files


def _build_firewalld(*, enabled: bool) -> Package:
    return _build_daemon(
        "firewalld",
        "firewalld",
        "firewalld - dynamic firewall daemon",
        "/usr/sbin/firewalld",
        " --nofork --nopid",
        enabled=enabled,
        clients=("/usr/bin/firewall-cmd",),
    )


def _build_httpd(dialect: Dialect, os: OsProfile) -> Package:
    if os.family != "rhel":
        return build_apache2(os)
    modules = {
        f"/etc/httpd/conf.modules.d/{name}": config_files.render_load_modules(names)
        for name, names in config_files.HTTPD_MODULES.items()
    }
    processing = "mpm_prefork" if dialect.has_centos_7_programs else "mpm_event"
    modules["/etc/httpd/conf.modules.d/00-mpm.conf"] = config_files.render_load_modules(processing)
    return Package(
        "httpd",
        _HTTPD[dialect],
        "extras" if os.is_stock else "base",
        summary="Apache HTTP Server",
        size=2_700_000,
        programs=("/usr/sbin/httpd", "/usr/sbin/apachectl"),
        directories=("/etc/httpd/conf", "/etc/httpd/conf.d", "/var/www/html", "/var/www/cgi-bin", "/var/log/httpd"),
        files={
            "/etc/httpd/conf/httpd.conf": config_files.HTTPD_CONF,
            "/etc/sysconfig/httpd": config_files.HTTPD_SYSCONFIG,
            f"{_UNITS}/httpd.service": unit_files.HTTPD,
            **modules,
            **(config_files.HTTPD_STOCK_FILES if os.is_stock else {}),
        },
        links={
            "/etc/httpd/run": "/run/httpd",
            "/etc/httpd/logs": "../../var/log/httpd",
            "/etc/httpd/modules": "../../usr/lib64/httpd/modules",
        },
        tmpfiles=("/run/httpd",),
        users=("apache:x:48:48:Apache:/usr/share/httpd:/sbin/nologin",),
    )


# -- the cluster software ------------------------------------------------------------------------------------------


def _build_cluster_packages(dialect: Dialect, os: OsProfile, column: int, repository: str) -> list[Package]:
    """Return the cluster packages of the distribution (``column`` 0) or of the cluster's repository (``column`` 1)."""
    builders: dict[str, Callable[[Dialect, str, str], list[Package]]] = {
        "pacemaker": partial(_build_pacemaker, os=os),
        "corosync": _build_corosync,
        "resource-agents": _build_resource_agents,
        "libqb": _build_libqb,
        "crmsh": _build_crmsh,
        "cluster-glue": _build_cluster_glue,
        "pcs": _build_pcs,
        "sbd": _build_sbd,
        "drbd-utils": _build_drbd_utils,
    }
    return [
        package
        for name, versions in _VERSIONS[dialect].items()
        if versions[column]
        for package in builders[name](dialect, versions[column], repository)
    ]


def _build_pacemaker(dialect: Dialect, version: str, repository: str, os: OsProfile) -> list[Package]:
    daemons = tuple(f"{os.get_daemon_directory(dialect)}/{name}" for name in DAEMONS[dialect])
    agents = tuple(f"/usr/lib/ocf/resource.d/pacemaker/{name}" for name in AGENTS["pacemaker"])
    state = ("cib", "pengine", "cores", "blackbox")
    logs = () if dialect.logs_with_corosync else ("/var/log/pacemaker",)
    main = Package(
        "pacemaker",
        version,
        repository,
        size=470_000,
        summary="Scalable High-Availability cluster resource manager",
        requires=("corosync", "pacemaker-cli", "pacemaker-cluster-libs", "pacemaker-libs", "resource-agents"),
        programs=("/usr/sbin/pacemakerd", *CLUSTER_PROGRAMS["pacemaker"], *daemons, *agents),
        files={
            "/etc/sysconfig/pacemaker": config_files.render_pacemaker_sysconfig(dialect),
            f"{_UNITS}/pacemaker.service": unit_files.render_pacemaker(dialect),
            f"{config_files.ALERTS}/alert_file.sh.sample": config_files.ALERT_FILE,
            f"{config_files.ALERTS}/alert_smtp.sh.sample": config_files.ALERT_SMTP,
        },
        directories=("/etc/pacemaker", *(f"/var/lib/pacemaker/{name}" for name in state), *logs),
        users=("hacluster:x:189:189:cluster user:/home/hacluster:/sbin/nologin",),
    )
    program = "pacemaker_remoted" if dialect.uses_legacy_daemon_names else "pacemaker-remoted"
    remote = Package(
        "pacemaker-remote",
        version,
        repository,
        size=110_000,
        summary="Pacemaker remote executor daemon for non-cluster nodes",
        requires=("pacemaker-cli", "pacemaker-libs", "resource-agents"),
        programs=(f"/usr/sbin/{program}", *CLUSTER_PROGRAMS["pacemaker"], *agents),
        files={
            "/etc/sysconfig/pacemaker": config_files.render_pacemaker_sysconfig(dialect),
            f"{_UNITS}/pacemaker_remote.service": unit_files.render_pacemaker_remote(program),
        },
        directories=("/etc/pacemaker", *logs),
        users=("hacluster:x:189:189:cluster user:/home/hacluster:/sbin/nologin",),
    )
    tools = Package(
        "pacemaker-cli",
        version,
        repository,
        size=360_000,
        summary="Command line tools for controlling Pacemaker clusters",
        requires=("pacemaker-libs",),
        programs=CLUSTER_PROGRAMS["pacemaker-cli"],
    )
    libs = Package(
        "pacemaker-libs", version, repository, size=630_000, summary="Core Pacemaker libraries", requires=("libqb",)
    )
    cluster_libs = Package(
        "pacemaker-cluster-libs", version, repository, size=160_000, summary="Cluster Libraries used by Pacemaker",
        requires=("corosynclib",),
    )  # fmt: skip
    return [main, remote, tools, libs, cluster_libs]


def _build_corosync(dialect: Dialect, version: str, repository: str) -> list[Package]:
    is_old = dialect.has_corosync_2
    script = ("/usr/share/corosync/corosync",) if is_old else ()
    main = Package(
        "corosync",
        version,
        repository,
        size=220_000,
        summary="The Corosync Cluster Engine and Application Programming Interfaces",
        requires=("corosynclib", "libqb"),
        programs=(*CLUSTER_PROGRAMS["corosync"], *script),
        files={
            "/etc/corosync/corosync.conf.example": config_files.COROSYNC_EXAMPLE,
            **({"/etc/corosync/corosync.conf.example.udpu": config_files.COROSYNC_UDPU_EXAMPLE} if is_old else {}),
            "/etc/sysconfig/corosync": config_files.COROSYNC_SYSCONFIG,
            f"{_UNITS}/corosync.service": unit_files.render_corosync(dialect),
        },
        directories=("/etc/corosync", "/var/lib/corosync", "/var/log/cluster"),
    )
    libs = Package(
        "corosynclib",
        version,
        repository,
        size=130_000,
        summary="The Corosync Cluster Engine Libraries",
        requires=("libqb",),
    )
    return [main, libs]


def _build_resource_agents(dialect: Dialect, version: str, repository: str) -> list[Package]:
    agents = tuple(f"/usr/lib/ocf/resource.d/heartbeat/{name}" for name in AGENTS["heartbeat"])
    summary = "Open Source HA Reusable Cluster Resource Scripts"
    target = {f"{_UNITS}/resource-agents-deps.target": unit_files.render_target("resource-agents dependencies")}
    package = Package(
        "resource-agents",
        version,
        repository,
        size=460_000,
        summary=summary,
        programs=(*agents, MODEL_RUNNER),
        files={**target, **LIBRARY_FILES},
        links=LIBRARY_LINKS,
        tmpfiles=("/run/resource-agents",),
    )
    return [package]


def _build_libqb(dialect: Dialect, version: str, repository: str) -> list[Package]:
    return [
        Package("libqb", version, repository, size=96_000, summary="Library providing high performance logging and IPC")
    ]


def _build_crmsh(dialect: Dialect, version: str, repository: str) -> list[Package]:
    programs = ("/usr/sbin/crm",)
    summary = "High Availability cluster command-line interface"
    return [Package("crmsh", version, repository, "noarch", 740_000, summary, ("pacemaker-cli",), programs)]


def _build_cluster_glue(dialect: Dialect, version: str, repository: str) -> list[Package]:
    summary, programs = "Reusable cluster components", ("/usr/sbin/stonith",)
    return [Package("cluster-glue", version, repository, size=240_000, summary=summary, programs=programs)]


def _build_drbd_utils(dialect: Dialect, version: str, repository: str) -> list[Package]:
    agents = tuple(f"/usr/lib/ocf/resource.d/linbit/{name}" for name in AGENTS["linbit"])
    return [
        Package(
            "drbd-utils",
            version,
            repository,
            size=1_900_000,
            summary="DRBD user-land tools and resource agent",
            programs=(*agents, *DRBD_PROGRAMS),
            files=DRBD_FILES,
            directories=("/etc/drbd.d", "/var/lib/drbd"),
        )
    ]


def _build_pcs(dialect: Dialect, version: str, repository: str) -> list[Package]:
    requires = ("corosync", "pacemaker", "pacemaker-cli")
    programs = ("/usr/sbin/pcs", "/usr/sbin/pcsd")
    daemon = unit_files.render_daemon("PCS GUI and remote configuration interface", "/usr/sbin/pcsd")
    return [
        Package(
            "pcs",
            version,
            repository,
            size=5_000_000,
            summary="Pacemaker Configuration System",
            requires=requires,
            programs=programs,
            files={
                f"{_UNITS}/pcsd.service": daemon,
                "/etc/sysconfig/pcsd": "# hasim does not read this file.\n#PCSD_BIND_ADDR='::'\n#PCSD_PORT=2224\n",
                "/var/log/pcsd/pcsd.log": "",
            },
        )
    ]


def _build_sbd(dialect: Dialect, version: str, repository: str) -> list[Package]:
    return [
        Package(
            "sbd",
            version,
            repository,
            size=200_000,
            summary="Storage-based death",
            programs=("/usr/sbin/sbd",),
            files={"/etc/sysconfig/sbd": config_files.SBD_SYSCONFIG, f"{_UNITS}/sbd.service": unit_files.SBD},
        )
    ]


def _build_repository_packages(dialect: Dialect) -> list[Package]:
    """Return the package that installs the cluster's repository, and the one that requires all packages in it."""
    release, _, system = _VERSIONS[dialect]["pacemaker"][1].rpartition(".")
    version = f"{release}.1.{system}"
    repo = Package(
        REPOSITORY_PACKAGE,
        version,
        "file",
        size=36_000_000,
        summary="Repository of Pacemaker and the software that belongs to it",
        files={"/etc/yum.repos.d/pacemaker.repo": config_files.PACEMAKER_REPO},
        directories=("/opt/linux-ha/pacemaker/rpm",),
    )
    everything = Package(
        "pacemaker-all",
        version,
        "pacemaker",
        "noarch",
        2_000,
        "Pulls in all packages of the cluster",
        ("pacemaker", "corosync", "resource-agents", "cluster-glue", "crmsh"),
    )
    return [repo, everything]


def get_repository_rpm(dialect: Dialect) -> tuple[str, str]:
    """Return the file name and the text of the repository package's RPM file."""
    package = next(candidate for candidate in get_catalog(dialect) if candidate.name == REPOSITORY_PACKAGE)
    return f"{package.full_name}.rpm", format_rpm(package)
