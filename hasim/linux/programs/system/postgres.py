"""PostgreSQL programs: initdb, pg_basebackup, pg_ctl, pg_controldata and a minimal psql."""

from __future__ import annotations

import re
from collections.abc import Callable

from hasim.cib import Unsupported
from hasim.linux.filesystem import normalize_path
from hasim.linux.network.reachability import find_machine, resolve
from hasim.linux.packages.executables import POSTGRES_SETUP_PROGRAMS, POSTGRES_VERSIONS
from hasim.linux.process import TERM, kill, spawn
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.programs.program_base import CommandUsageError, command, getopt
from hasim.linux.services import postgres


def _find_data_directory(context: MachineContext, parsed: str) -> str:
    """Return the data directory from the option or $PGDATA, falling back to a search of the home directory."""
    if parsed or context.environment.get("PGDATA"):
        return normalize_path(parsed or context.environment["PGDATA"], context.cwd)
    is_debian = context.machine.os.family == "debian"
    home, leaf = ("/var/lib/postgresql", "main") if is_debian else ("/var/lib/pgsql", "data")
    versions = context.tree.listdir(home) if context.tree.is_dir(home) else []
    return next((f"{home}/{name}/{leaf}" for name in versions if name in POSTGRES_VERSIONS), f"{home}/{leaf}")


def _find_version(context: MachineContext, data: str) -> str:
    """Return the installed major version, preferring a version that appears in the data directory's path."""
    programs = ("/usr/pgsql-{}/bin/initdb", "/usr/lib/postgresql/{}/bin/initdb")
    installed = [
        major for major in POSTGRES_VERSIONS if any(context.tree.exists(path.format(major)) for path in programs)
    ]
    named = [major for major in installed if major in data.split("/")]
    return (named or installed or [context.machine.os.postgres_version])[-1]


def _create(context: MachineContext, data: str) -> bool:
    """Initialize a data directory. Returns False if it is already initialized."""
    if context.tree.is_dir(data) and context.tree.listdir(data):
        return False
    for name, text in (("PG_VERSION", f"{_find_version(context, data)}\n"), *postgres.CONFIG_FILES.items()):
        context.sim.machines[context.node] = context.machine.with_file(f"{data}/{name}", text, now=context.now)
    postgres.set_control(context.sim, context.node, data, postgres.SHUT_DOWN, (1,))
    return True


@command("postgresql-setup", *POSTGRES_SETUP_PROGRAMS.values())
def setup(context: MachineContext, arguments: list[str]) -> int:
    """Initialize the service's data directory (``postgresql-setup --initdb``)."""
    if not {"initdb", "--initdb"} & set(arguments):
        raise Unsupported(f"postgresql-setup {' '.join(arguments)}".strip())
    data = _find_data_directory(context, "")
    if not _create(context, data):
        return context.fail(f"ERROR: Data directory {data} is not empty!")
    context.out(f" * Initializing database in '{data}'\n * Initialized\n")
    return 0


@command("initdb")
def initdb(context: MachineContext, arguments: list[str]) -> int:
    """Initialize a data directory (``initdb [-D DIRECTORY]``)."""
    parsed = getopt(
        "initdb", arguments, "D:", ("pgdata=",), ignored="E= k data-checksums encoding= locale= U= A= X= no-locale"
    )
    data = _find_data_directory(context, parsed.get("D") or parsed.get("pgdata") or "".join(parsed.operands[:1]))
    if not _create(context, data):
        return context.fail(f'initdb: error: directory "{data}" exists but is not empty')
    context.out(f"Success. You can now start the database server using:\n\n    pg_ctl -D {data} -l logfile start\n\n")
    return 0


@command("pg_basebackup")
def basebackup(context: MachineContext, arguments: list[str]) -> int:
    """Copy a running primary's database, for a standby (``pg_basebackup -h HOST -D DIRECTORY [-R]``)."""
    parsed = getopt(
        "pg_basebackup",
        arguments,
        "h:D:R",
        ("pgdata=", "host="),
        ignored="U= X= x P c= p= w v W C S= progress xlog xlog-method= wal-method= username= checkpoint= verbose",
    )
    host, data = (
        parsed.get("h") or parsed.get("host"),
        _find_data_directory(context, parsed.get("D") or parsed.get("pgdata")),
    )
    address = resolve(context.sim, context.node, host) if host else None
    source = find_machine(context.sim, context.node, address) if address else ""
    if not source or not postgres.get_role(context.sim.machines[source], data):
        return context.fail(
            f'pg_basebackup: error: connection to server at "{host}", port 5432 failed: Connection refused'
        )
    if context.tree.is_dir(data) and context.tree.listdir(data):
        return context.fail(f'pg_basebackup: error: directory "{data}" exists but is not empty')
    files = context.sim.machines[source].files
    for path in files.list_tree(files.resolve(data)):
        if files.is_file(path):
            context.sim.machines[context.node] = context.machine.with_file(path, files.read(path), now=context.now)
    extra_files = {postgres.LABEL: "START WAL LOCATION\n"}
    if "R" in parsed and postgres.uses_recovery_conf(context.machine, data):
        extra_files[postgres.RECOVERY_CONF] = f"standby_mode = 'on'\nprimary_conninfo = 'host={host}'\n"
    elif "R" in parsed:
        extra_files |= {postgres.SIGNAL: "", "postgresql.auto.conf": f"primary_conninfo = 'host={host}'\n"}
    for name, text in extra_files.items():
        context.sim.machines[context.node] = context.machine.with_file(f"{data}/{name}", text, now=context.now)
    return 0


@command("pg_ctl")
def pg_ctl(context: MachineContext, arguments: list[str]) -> int:
    """Control a PostgreSQL server (``pg_ctl start|stop|restart|reload|status|promote [-D DIRECTORY]``)."""
    parsed = getopt("pg_ctl", arguments, "D:", ("pgdata=",), ignored="w W l= m= t= o= s mode= timeout=")
    data, verb = _find_data_directory(context, parsed.get("D") or parsed.get("pgdata")), (parsed.operands or [""])[0]
    running = postgres.find_server(context.machine, data)
    if verb == "restart":
        others = ["-D", data]
        return (pg_ctl(context, ["stop", *others]) if running else 0) or pg_ctl(context, ["start", *others])
    if verb == "reload" and running is not None:
        context.out("server signaled\n")
    elif verb == "start" and running is None:
        spawn(context.sim, context.node, "postgres", f"/usr/bin/postgres -D {data}", user="postgres")
        if postgres.find_server(context.machine, data) is None:
            return context.fail("pg_ctl: could not start server")
        context.out("waiting for server to start.... done\nserver started\n")
    elif verb == "stop" and running is not None:
        kill(context.sim, context.node, running.pid, TERM)
        context.out("waiting for server to shut down.... done\nserver stopped\n")
    elif verb == "promote" and postgres.get_role(context.machine, data) == postgres.STANDBY:
        postgres.promote(context.sim, context.node, data)
        context.out("waiting for server to promote.... done\nserver promoted\n")
    elif verb == "status":
        context.out(f"pg_ctl: server is running (PID: {running.pid})\n" if running else "pg_ctl: no server running\n")
        return 0 if running else 3
    else:
        raise CommandUsageError(f"pg_ctl: cannot {verb or 'do nothing'}: server is {'' if running else 'not '}running")
    return 0


@command("pg_controldata")
def controldata(context: MachineContext, arguments: list[str]) -> int:
    """Print the state of a data directory (``pg_controldata [-D] DIRECTORY``)."""
    parsed = getopt("pg_controldata", arguments, "D:", ("pgdata=",))
    state, history = postgres.read_control(
        context.machine, _find_data_directory(context, parsed.get("D") or "".join(parsed.operands[:1]))
    )
    if not state:
        return context.fail('pg_controldata: fatal: could not open file "global/pg_control": No such file or directory')
    context.out(
        f"Database cluster state:               {state}\nLatest checkpoint's TimeLineID:       {len(history)}\n"
    )
    return 0


def _query_recovery(context: MachineContext, data: str) -> list[str]:
    return ["t" if postgres.get_role(context.machine, data) == postgres.STANDBY else "f"]


def _query_standbys(context: MachineContext, data: str) -> list[str]:
    nodes = (node for node, machine in context.sim.machines.items() if machine.on and node != context.node)
    return [node for node in nodes if postgres.follow(context.sim, node, data) == context.node]


_QUERIES: dict[str, tuple[str, Callable[[MachineContext, str], list[str]]]] = {
    r"select\s+pg_is_in_recovery\s*\(\s*\)": ("pg_is_in_recovery", _query_recovery),
    r"select\s+application_name\s+from\s+pg_stat_replication": ("application_name", _query_standbys),
}


@command("psql")
def psql(context: MachineContext, arguments: list[str]) -> int:
    """Run a query (``psql -c QUERY``). Only recovery and standby status are simulated; CREATE has no effect."""
    parsed = getopt("psql", arguments, "c:At", ("command=",), ignored="U= d= h= p= X q w")
    text = (parsed.get("c") or parsed.get("command")).strip().rstrip(";")
    handler = next((query for pattern, query in _QUERIES.items() if re.fullmatch(pattern, text, re.IGNORECASE)), None)
    is_change = re.match(r"(?i)(create|alter|drop|grant)\s+(?!system\b)", text)
    if handler is None and not is_change:
        raise Unsupported(f"SQL in psql: {text or 'an interactive session'}")
    data = _find_data_directory(context, "")
    if postgres.find_server(context.machine, data) is None:
        return context.fail("psql: error: connection to server on socket failed: No such file or directory")
    if handler is None:
        return context.report_no_effect(f"the SQL statement {' '.join(text.upper().split()[:2])}")
    rows = handler[1](context, data)
    if "t" in parsed:
        context.out("".join(f"{row}\n" for row in rows))
        return 0
    width = max(len(handler[0]), *map(len, rows), 0)
    context.out(f" {handler[0]:^{width}} \n{'-' * (width + 2)}\n" + "".join(f" {row}\n" for row in rows))
    context.out(f"({len(rows)} row{'' if len(rows) == 1 else 's'})\n\n")
    return 0


@command("createdb")
def createdb(context: MachineContext, arguments: list[str]) -> int:
    """Run CREATE DATABASE (``createdb NAME``)."""
    return psql(context, ["-c", "CREATE DATABASE name"])


@command("createuser")
def createuser(context: MachineContext, arguments: list[str]) -> int:
    """Run CREATE ROLE (``createuser NAME``)."""
    return psql(context, ["-c", "CREATE ROLE name"])
