"""The packages of each dialect: the base system and the cluster software."""

from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from typing import Any

from hasim.core.cib import Dialect
from hasim.data import load_toml, read_rootfs
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE, OsProfile
from hasim.simulator.linux.packages import config_files
from hasim.simulator.linux.packages.agent_files import AGENT_DIRECTORY
from hasim.simulator.linux.packages.apache_packages import build_apache2
from hasim.simulator.linux.packages.daemon_packages import list_daemon_packages
from hasim.simulator.linux.packages.distributions import adapt_catalog
from hasim.simulator.linux.packages.executables import AGENTS, BASE_PROGRAMS
from hasim.simulator.linux.packages.manager import REPOS, Package, format_rpm
from hasim.simulator.linux.packages.postgres_packages import list_postgres_packages
from hasim.simulator.linux.services.unitfile import VENDOR

_SUBPACKAGES = {
    "pacemaker": ("pacemaker-remote", "pacemaker-cli", "pacemaker-libs", "pacemaker-cluster-libs"),
    "corosync": ("corosynclib",),
}
_BASE_FILES = {
    "ntpdate": ("/etc/chrony.conf", "/etc/ntp.conf"),
    "openssh": ("/etc/ssh/sshd_config",),
    "sudo": ("/etc/sudoers",),
    "lvm2": ("/etc/lvm/lvm.conf",),
}
_DAEMONS = tuple(f"pacemaker-{name}" for name in ("attrd", "based", "controld", "execd", "fenced", "schedulerd"))
_LEGACY_DAEMONS = ("attrd", "cib", "crmd", "lrmd", "pengine", "stonithd")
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
def get_catalog(dialect: Dialect, os: OsProfile) -> tuple[Package, ...]:
    """Return all packages of a dialect and OS profile. Packages in the "base" repository form the base system."""
    cluster = list(_iter_cluster_packages(dialect, os))
    if os.is_stock:  # Keep only the latest version of each package, which the simulated tools report.
        cluster = list({package.name: replace(package, repository="highavailability") for package in cluster}.values())
    else:  # DRBD does not depend on the repository that the lessons set up.
        cluster += [replace(package, repository="extras") for package in cluster if package.name == "drbd-utils"]
    generic = (
        *_list_base_packages(dialect, os),
        _build_httpd(dialect, os),
        *cluster,
        *_list_repository_packages(dialect),
        *(_load_package("workload", name) for name in load_toml("packages")["workload"]),
        *list_daemon_packages(dialect, os),
        *list_postgres_packages(os),
        *(_load_package("quorum", name) for name in load_toml("packages")["quorum"]),
    )
    return adapt_catalog(generic, os)


def _load_package(section: str, name: str, values: dict[str, str] | None = None, **fields: Any) -> Package:
    """Load a package from ``packages.toml``, adding `fields` and substituting `values` into its files."""
    table = load_toml("packages")[section][name]
    fields = {key: tuple(value) if isinstance(value, list) else value for key, value in table.items()} | fields
    files = dict.fromkeys(fields.pop("placeholders", ()), config_files.PLACEHOLDER)
    files |= {path: read_rootfs(path, **(values or {})) for path in fields.pop("files", ())}
    return Package(name, files=files, **fields)


def _read_files(*paths: str) -> dict[str, str]:
    return {path: read_rootfs(path) for path in paths}


def _list_base_packages(dialect: Dialect, os: OsProfile) -> list[Package]:
    release = _load_package("base", "centos-release", version=_BASE[dialect])
    packages = [replace(release, files={**release.files, **_list_release_files(dialect, os)})]
    for name, paths in BASE_PROGRAMS.items():
        version, files = "2.03.16-1" if name == "lvm2" else "1-1", _read_files(*_BASE_FILES.get(name, ()))
        packages.append(Package(name, version, summary=f"The {name} programs", programs=tuple(paths), files=files))
    packages += (_load_package("base", name) for name in ("openssh-server", "cronie", "NetworkManager", "chrony"))
    enabled = ("firewalld.service",) if os.is_stock and os.family == "rhel" else ()
    packages.append(_load_package("base", "firewalld", enabled=enabled))
    if dialect.has_rsyslog or os.is_stock:
        packages.append(_load_package("base", "rsyslog"))
    return packages


def _list_release_files(dialect: Dialect, os: OsProfile) -> dict[str, str]:
    """Return the files that identify the distribution and configure its repositories."""
    release = os.release or config_files.RELEASES[dialect]
    files = {"/etc/os-release": config_files.render_os_release(release, os.family)}
    if os.name == "ubuntu":
        name, _, version, codename = release.split()
        files["/etc/lsb-release"] = f"DISTRIB_ID={name}\nDISTRIB_RELEASE={version}\nDISTRIB_CODENAME={codename[1:-1]}\n"
        return files | {"/etc/apt/sources.list": "", "/etc/apt/sources.list.d/ubuntu.sources": ""}
    if os.family == "debian":
        return files | {"/etc/apt/sources.list": "", "/etc/debian_version": "12.11\n"}
    if os.family == "suse":
        return files | {"/etc/zypp/zypp.conf": "[main]\n"}
    files |= dict.fromkeys(("/etc/redhat-release", "/etc/system-release"), f"{release}\n")
    files["/etc/dnf/dnf.conf" if os.installer == "dnf" else "/etc/yum.conf"] = "[main]\ngpgcheck=1\n"
    if os.installer == "yum":
        files |= {"/etc/centos-release": f"{release}\n"} if release.startswith("CentOS") else {}
        return files | _read_files(f"{REPOS}/CentOS-Base.repo")
    files[f"{REPOS}/almalinux.repo"] = "\n".join(map(config_files.render_repository, ("baseos", "appstream", "extras")))
    # The profile represents all RHEL rebuilds, each of which names this file differently.
    for name in _HA_REPOSITORY_FILES.split():
        files[f"{REPOS}/{name}.repo"] = config_files.render_repository("highavailability", enabled=False)
    return files


def _build_httpd(dialect: Dialect, os: OsProfile) -> Package:
    if os.family != "rhel":
        return build_apache2(os)
    package = _load_package("base", "httpd", version=_HTTPD[dialect], repository="extras" if os.is_stock else "base")
    processing = "mpm_prefork" if dialect.has_centos_7_programs else "mpm_event"
    files = {**package.files, "/etc/httpd/conf.modules.d/00-mpm.conf": config_files.render_load_modules(processing)}
    if os.is_stock:  # These files have no effect, but tutorials move or edit them.
        files |= _read_files("/etc/httpd/conf.d/welcome.conf", "/etc/logrotate.d/httpd")
    return replace(package, files=files)


def _iter_cluster_packages(dialect: Dialect, os: OsProfile) -> Iterator[Package]:
    """Yield the distribution's cluster packages, then the packages in the cluster's repository."""
    for repository, versions in load_toml("distributions")["versions"][dialect].items():
        for source, version in versions.items():
            for name in (source, *_SUBPACKAGES.get(source, ())):
                yield _build_cluster_package(dialect, os, name, version=version, repository=repository)


def _build_cluster_package(dialect: Dialect, os: OsProfile, name: str, **fields: Any) -> Package:
    is_legacy = dialect.uses_legacy_daemon_names
    values = {
        "controller": "crmd" if is_legacy else "pacemaker-controld",
        "log_file": "/var/log/pacemaker.log" if dialect.logs_with_corosync else "/var/log/pacemaker/pacemaker.log",
        "options": " -f" if is_legacy else "",
        "remote_daemon": "pacemaker_remoted" if is_legacy else "pacemaker-remoted",
    }
    package = _load_package("cluster", name, values, **fields)
    programs, files = package.programs, package.files
    if name == "pacemaker":
        directory = os.get_daemon_directory(dialect)
        daemon_names = _LEGACY_DAEMONS if is_legacy else _DAEMONS
        daemons = (f"{directory}/{daemon}" for daemon in daemon_names)
        programs = (*programs, *daemons, *_list_agent_paths("pacemaker"))
    elif name == "pacemaker-remote":
        programs = (f"/usr/sbin/{values['remote_daemon']}", *programs, *_list_agent_paths("pacemaker"))
    elif name in ("resource-agents", "drbd-utils"):
        programs = (*_list_agent_paths("linbit" if name == "drbd-utils" else "heartbeat"), *programs)
    elif name == "corosync" and dialect.has_corosync_2:
        programs += ("/usr/share/corosync/corosync",)
        unit = {f"{VENDOR}/corosync.service": read_rootfs(f"{VENDOR}/corosync.service.el7")}
        files = {**files, **unit, **_read_files("/etc/corosync/corosync.conf.example.udpu")}
    if name in ("pacemaker", "pacemaker-remote") and not dialect.logs_with_corosync:
        package = replace(package, directories=(*package.directories, "/var/log/pacemaker"))
    return replace(package, programs=programs, files=files)


def _list_agent_paths(provider: str) -> list[str]:
    return [f"{AGENT_DIRECTORY}/{provider}/{name}" for name in AGENTS[provider]]


def _list_repository_packages(dialect: Dialect) -> list[Package]:
    """Return the package that sets up the cluster's repository, and the metapackage for all of its contents."""
    release, _, system = load_toml("distributions")["versions"][dialect]["pacemaker"]["pacemaker"].rpartition(".")
    version = f"{release}.1.{system}"
    return [_load_package("cluster", name, version=version) for name in (REPOSITORY_PACKAGE, *CLUSTER_PACKAGES)]


def get_repository_rpm(dialect: Dialect) -> tuple[str, str]:
    """Return the file name and the text of the repository package's RPM file."""
    catalog = get_catalog(dialect, DEFAULT_PROFILE)
    package = next(candidate for candidate in catalog if candidate.name == REPOSITORY_PACKAGE)
    return f"{package.full_name}.rpm", format_rpm(package)
