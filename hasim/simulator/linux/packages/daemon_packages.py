"""Packages for fence agents and for servers that run as cluster resources, such as nginx, HAProxy and MariaDB."""

from dataclasses import replace
from operator import itemgetter
from textwrap import indent

from hasim.core.cib import Dialect
from hasim.data import read_rootfs
from hasim.simulator.linux.os_profile import OsProfile
from hasim.simulator.linux.packages.agent_files import MODEL_RUNNER
from hasim.simulator.linux.packages.config_files import PLACEHOLDER, render_service
from hasim.simulator.linux.packages.distributions import list_entries
from hasim.simulator.linux.packages.fence_programs import COMMON_PACKAGE, list_fence_programs
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.services.servers import mysql
from hasim.simulator.linux.services.unitfile import VENDOR

_VERSIONS = {
    "nginx": {
        "el7": "1.20.1",
        "el10": "1.26.3",
        "sles15": "1.21.5",
        "debian12": "1.22.1",
        "ubuntu": "1.18.0",
        "": "1.20.1",
    },
    "haproxy": {"el7": "1.5.18", "el10": "3.0.5", "sles15": "2.8.6", "debian12": "2.6.12", "": "2.4.22"},
    "mariadb": {
        "el7": "5.5.68",
        "el10": "10.11.11",
        "sles15": "10.11.9",
        "debian12": "10.11.19",
        "ubuntu": "10.6.18",
        "": "10.5.22",
    },
}
"""Typical package versions by OS profile. The key "" holds the defaults."""

_NGINX_ROOTS = {"rhel": "/usr/share/nginx/html", "suse": "/srv/www/htdocs", "debian": "/var/www/html"}
_DEBIAN_SETTINGS = "pid-file = /run/mysqld/mysqld.pid\nbind-address = 127.0.0.1\n"
_MYSQL_CLIENTS = {"mysql": "mariadb", "mysqladmin": "mariadb-admin", "mysqldump": "mariadb-dump"}
_MYSQL_SCRIPTS = {
    "mysql_install_db": "mariadb-install-db",
    "mysql_secure_installation": "mariadb-secure-installation",
    "mysqld_safe": "mariadbd-safe",
}
"""MySQL's programs and their aliases in MariaDB 10.5 and later."""


def list_daemon_packages(dialect: Dialect, os: OsProfile) -> list[Package]:
    """Return the server packages of a dialect and OS profile."""
    release = os.name or ("el7" if dialect.has_centos_7_programs else "")
    versions = {name: f"{table.get(release, table[''])}-1" for name, table in _VERSIONS.items()}
    daemons = list_entries(os, "daemons")
    fence_agents = (*list_fence_programs(os, COMMON_PACKAGE), MODEL_RUNNER)
    return [
        Package(COMMON_PACKAGE, "4.12.1-1", "extras", summary="Fence agents", programs=fence_agents),
        _build_nginx(os, versions["nginx"]),
        _build_haproxy(os, versions["haproxy"]),
        *_build_databases(os, "mariadb", versions["mariadb"]),
        *_build_databases(os, "mysql", "8.0.36-1"),
        Package(
            "mysql-community-server",
            "8.0.36-1",
            "extras",
            summary="MySQL database server from its vendor",
            requires=("mysql" if os.family == "suse" else "mysql-server",),
            files={"/var/log/mysqld.log": "[Note] A temporary password is generated for root@localhost: unchecked\n"},
        ),
        *(
            _build_server(os, name, "1-1", unit, f"The {name} server", program, {config: PLACEHOLDER})
            for name, unit, program, config in map(itemgetter("name", "unit", "program", "config"), daemons)
        ),
    ]


def _build_server(
    os: OsProfile, name: str, version: str, unit: str, summary: str, command: str, files: dict[str, str]
) -> Package:
    """Return a package with a program and its unit. On Debian, the service starts on installation."""
    is_debian = os.family == "debian"
    text = render_service(summary, command, "ExecReload=/usr/bin/kill -HUP $MAINPID")
    return Package(
        name,
        version,
        "extras",
        size=1_500_000,
        summary=summary,
        programs=(command.split()[0],),
        files={f"{VENDOR}/{unit}.service": text, **files},
        started=(f"{unit}.service",) if is_debian else (),
    )


def _build_nginx(os: OsProfile, version: str) -> Package:
    is_debian, root = os.family == "debian", _NGINX_ROOTS[os.family]
    site = read_rootfs("/etc/nginx/sites-available/default", root=root, default=" default_server" if is_debian else "")
    page = read_rootfs("/usr/share/nginx/html/index.html")
    files = {"/usr/share/nginx/html/index.html": page}
    files |= dict.fromkeys((f"/etc/nginx/{name}" for name in ("mime.types", "fastcgi_params", "proxy_params")), "")
    if is_debian:
        files |= {"/etc/nginx/sites-available/default": site, f"{root}/index.nginx-debian.html": page}
        site = "include /etc/nginx/sites-enabled/*;\n"
    user = "www-data" if is_debian else "nginx"
    files["/etc/nginx/nginx.conf"] = read_rootfs("/etc/nginx/nginx.conf", user=user, sites=indent(site, "    ")[:-1])
    return replace(
        _build_server(
            os, "nginx", version, "nginx", "The nginx HTTP and reverse proxy server", "/usr/sbin/nginx", files
        ),
        directories=("/etc/nginx/conf.d", "/etc/nginx/default.d", "/var/log/nginx", root),
        links={"/etc/nginx/sites-enabled/default": "/etc/nginx/sites-available/default"} if is_debian else {},
        users=("www-data:x:33:33::/var/www:/usr/sbin/nologin" if is_debian else "nginx:x:991:991::/:/sbin/nologin",),
    )


def _build_haproxy(os: OsProfile, version: str) -> Package:
    config = read_rootfs("/etc/haproxy/haproxy.cfg")
    files = {
        "/etc/haproxy/haproxy.cfg": config if os.family == "rhel" else config.partition("\nfrontend")[0],
        "/etc/sysconfig/haproxy": 'OPTIONS=""\n',
    }
    command = "/usr/sbin/haproxy -f /etc/haproxy/haproxy.cfg -p /run/haproxy.pid"
    package = _build_server(os, "haproxy", version, "haproxy", "HAProxy Load Balancer", command, files)
    return replace(package, directories=("/var/lib/haproxy",), users=("haproxy:x:188:188::/:/sbin/nologin",))


def _build_databases(os: OsProfile, product: str, version: str) -> list[Package]:
    """Return the client and server packages of MariaDB or MySQL."""
    is_debian, is_mariadb = os.family == "debian", product == "mariadb"
    is_renamed = is_mariadb and not version.startswith("5.")

    def list_programs(names: dict[str, str]) -> tuple[str, ...]:
        return tuple(f"/usr/bin/{name}" for name in (*names, *(names.values() if is_renamed else ())))

    client_name = product if os.family == "rhel" else f"{product}-client"
    client = Package(client_name, version, "extras", summary="SQL client", programs=list_programs(_MYSQL_CLIENTS))
    settings = f"[mysqld]\ndatadir={mysql.DATADIR}\nsocket={mysql.SOCKETS[os.family]}\n"
    if is_debian:
        directory = f"/etc/mysql/{product}.conf.d"
        files = {
            "/etc/mysql/my.cnf": f"!includedir /etc/mysql/conf.d/\n!includedir {directory}/\n",
            f"{directory}/{'50-server' if is_mariadb else 'mysqld'}.cnf": f"{settings}{_DEBIAN_SETTINGS}",
            **mysql.render_data_files(mysql.DATADIR),
        }
    elif version.startswith("5.") or os.family == "suse":
        files = {"/etc/my.cnf": f"{settings}\n!includedir /etc/my.cnf.d\n", "/etc/my.cnf.d/server.cnf": "[mysqld]\n"}
    else:
        files = {"/etc/my.cnf": "!includedir /etc/my.cnf.d\n", f"/etc/my.cnf.d/{product}-server.cnf": settings}
    if is_mariadb:
        unit = "mariadb"
    elif is_debian:
        unit = "mysql"
    else:
        unit = "mysqld"
    program = "/usr/sbin/mariadbd" if is_renamed else "/usr/sbin/mysqld"
    name = product if os.family == "suse" else f"{product}-server"
    summary = f"{'MariaDB' if is_mariadb else 'MySQL'} database server"
    server = _build_server(os, name, version, unit, summary, program, files)
    unit_file = f"{VENDOR}/{unit}.service"
    # As with the real units, the first start initializes an empty data directory.
    prepare = "" if is_debian else "ExecStartPre=/usr/bin/mysql_install_db\n"
    aliases = {f"{VENDOR}/{alias}.service": unit_file for alias in ("mysql", "mysqld") if is_renamed}
    links = dict.fromkeys({"/usr/libexec/mysqld", "/usr/sbin/mysqld"} - {program}, program)
    server = replace(
        server,
        requires=(client_name,),
        programs=(*server.programs, *list_programs(_MYSQL_SCRIPTS), *["/usr/bin/galera_new_cluster"] * is_mariadb),
        files={**server.files, unit_file: server.files[unit_file].replace("ExecStart=", f"{prepare}ExecStart=")},
        directories=(
            mysql.DATADIR,
            f"/var/log/{'mysql' if is_debian else product}",
            *["/etc/mysql/conf.d"] * is_debian,
        ),
        links={**dict(sorted(links.items())), **aliases},
        users=(f"mysql:x:27:27::{mysql.DATADIR}:/sbin/nologin",),
    )
    return [client, server]
