"""Operating system profiles: the names, paths and defaults that differ between Linux distributions."""

from dataclasses import dataclass
from typing import Final, Literal

from hasim.core.cib import Dialect
from hasim.data import load_toml


@dataclass(frozen=True, slots=True)
class ApacheLayout:
    """The installation paths of the Apache HTTP Server in a distribution family."""

    program: str
    unit: str
    config: str
    pid_file: str
    document_root: str = "/var/www/html"

    @property
    def root(self) -> str:
        """The server root, to which paths in the configuration are relative."""
        return "/".join(self.config.split("/")[:3])

    @property
    def process(self) -> str:
        """The name of the server's processes."""
        return self.program.rpartition("/")[2]


_APACHE: Final = {
    "rhel": ApacheLayout("/usr/sbin/httpd", "httpd.service", "/etc/httpd/conf/httpd.conf", "/etc/httpd/run/httpd.pid"),
    "suse": ApacheLayout(
        "/usr/sbin/httpd", "apache2.service", "/etc/apache2/httpd.conf", "/run/httpd.pid", "/srv/www/htdocs"
    ),
    "debian": ApacheLayout(
        "/usr/sbin/apache2", "apache2.service", "/etc/apache2/apache2.conf", "/var/run/apache2/apache2.pid"
    ),
}


@dataclass(frozen=True, slots=True)
class OsProfile:
    """The properties of a Linux distribution that a Pacemaker tutorial depends on.

    Examples
    --------
    >>> PROFILES["el7"].dialect
    <Dialect.V1_1: '1.1'>
    """

    name: str
    """The value of the `os` argument of `Session`."""
    family: Literal["rhel", "suse", "debian"]
    dialect: Dialect
    """The release of the cluster software, unless the session selects another."""
    interface: str = "eth0"
    """The name of the first network interface, unless the session selects another."""
    system_vg: str = ""
    """The volume group that the installer creates on the system disk, unless the session selects another."""
    has_drbd_8: bool = False
    """Whether the usual DRBD kernel module is version 8.4."""
    default_stickiness: int = 0
    """The `resource-stickiness` that this distribution's build of Pacemaker writes into a new CIB, or 0 for none."""
    release: str = ""
    """The release name, as ``NAME release VERSION (CODENAME)``. If empty, it is derived from the dialect."""
    kernel: str = ""
    """The kernel release. If empty, it is derived from the dialect."""
    installer: Literal["yum", "dnf", "zypper", "apt"] = "yum"
    syslog: str = "/var/log/messages"
    postgres_version: str = "13"
    """The major version of the distribution's default PostgreSQL server."""
    has_crm_bootstrap: bool = True
    """Whether ``crm cluster init`` and ``crm cluster join`` can build a cluster with this distribution's packages."""

    @property
    def apache(self) -> ApacheLayout:
        """The paths of the Apache HTTP Server."""
        return _APACHE[self.family]

    @property
    def is_stock(self) -> bool:
        """Whether servers start as a fresh installation with all repositories enabled. False for lesson servers."""
        return bool(self.name)

    def get_daemon_directory(self, dialect: Dialect) -> str:
        """Return the directory of Pacemaker's daemons."""
        return "/usr/libexec/pacemaker" if self.is_stock and self.family == "rhel" else dialect.daemon_directory


DEFAULT_PROFILE: Final = OsProfile("", "rhel", Dialect.V2_1, interface="ens33")
"""The profile of the lesson servers, which is used when no profile is selected."""

PROFILES: Final = {
    name: OsProfile(name, **table | {"dialect": Dialect(table["dialect"])})
    for name, table in load_toml("os_profiles").items()
}
"""The selectable profiles by name."""
