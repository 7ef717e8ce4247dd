"""The PostgreSQL packages of each family of distributions."""

from dataclasses import replace

from hasim.simulator.linux.os_profile import OsProfile
from hasim.simulator.linux.packages.config_files import render_service
from hasim.simulator.linux.packages.executables import POSTGRES_SETUP_PROGRAMS, POSTGRES_VERSIONS
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.services import postgres
from hasim.simulator.linux.services.unitfile import VENDOR

_CLIENTS = ("createdb", "createuser", "pg_basebackup", "psql")
_PROGRAMS = (*_CLIENTS, "initdb", "pg_controldata", "pg_ctl", "pg_isready", "postgres")


def list_postgres_packages(os: OsProfile) -> list[Package]:
    """Return the distribution's default server package and the packages of each major version."""
    if os.family == "debian":
        default = Package("postgresql", f"{os.postgres_version}-1", "extras", summary="PostgreSQL server")
        packages = [package for major in POSTGRES_VERSIONS for package in _list_debian_packages(major)]
        return [replace(default, requires=(f"postgresql-{os.postgres_version}",)), *packages]
    own = _build_server(
        "postgresql-server", f"{os.postgres_version}.11-1", "/usr/bin", "/var/lib/pgsql/data", "postgresql"
    )
    packages = [package for major in POSTGRES_VERSIONS for package in _list_rpm_packages(major)]
    return [replace(own, programs=(*own.programs, "/usr/bin/postgresql-setup")), *packages]


def _build_server(name: str, version: str, bindir: str, data: str, unit: str) -> Package:
    text = render_service("PostgreSQL database server", f"{bindir}/postgres -D {data}")
    return Package(
        name,
        version,
        "extras",
        size=6_000_000,
        summary="The programs needed to create and run a PostgreSQL server",
        programs=tuple(f"{bindir}/{program}" for program in _PROGRAMS),
        files={f"{VENDOR}/{unit}.service": text},
        directories=(data,),
        owners={data: "postgres"},
        users=(f"postgres:x:26:26:PostgreSQL Server:{'/'.join(data.split('/')[:4])}:/bin/bash",),
    )


def _build_client(name: str, version: str) -> Package:
    programs = tuple(f"/usr/bin/{program}" for program in _CLIENTS)
    return Package(name, version, "extras", summary="PostgreSQL client programs and libraries", programs=programs)


def _list_rpm_packages(major: str) -> list[Package]:
    name, version, bindir = f"postgresql{major.replace('.', '')}", f"{major}.15-1", f"/usr/pgsql-{major}/bin"
    server = _build_server(f"{name}-server", version, bindir, f"/var/lib/pgsql/{major}/data", f"postgresql-{major}")
    return [
        replace(server, requires=(name,), programs=(*server.programs, f"{bindir}/{POSTGRES_SETUP_PROGRAMS[major]}")),
        _build_client(name, version),
        Package(f"{name}-contrib", version, "extras", summary="Contributed source and binaries of PostgreSQL"),
    ]


def _list_debian_packages(major: str) -> list[Package]:
    """Return the Debian server package, which is initialized and started on installation, and the client package."""
    version, data, config = f"{major}.15-1", f"/var/lib/postgresql/{major}/main", f"/etc/postgresql/{major}/main"
    server = _build_server(f"postgresql-{major}", version, f"/usr/lib/postgresql/{major}/bin", data, "postgresql")
    client = _build_client(f"postgresql-client-{major}", version)
    files = {
        **server.files,
        **{f"{config}/{name}": text for name, text in postgres.CONFIG_FILES.items()},
        f"{data}/PG_VERSION": f"{major}\n",
        f"{data}/{postgres.CONTROL}": f"{postgres.SHUT_DOWN}\n1\n",
    }
    links = {f"{data}/{name}": f"{config}/{name}" for name in postgres.CONFIG_FILES}
    return [replace(server, requires=(client.name,), files=files, links=links, started=("postgresql.service",)), client]
