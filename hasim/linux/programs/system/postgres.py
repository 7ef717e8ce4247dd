"""PostgreSQL's programs: making a database, copying it for a standby, looking at its state, a few queries."""

from __future__ import annotations

import re
from collections.abc import Callable

from hasim.cib import Unsupported
from hasim.linux import postgres
from hasim.linux.filesystem import normalize_path
from hasim.linux.process import TERM, kill, spawn
from hasim.linux.programs.command import CommandUsageError, command, getopt
from hasim.linux.programs.machine_context import MachineContext
from hasim.linux.reachability import find_machine, resolve

HOME = "/var/lib/pgsql"
_CONF = "# listen_addresses = 'localhost'\n# wal_level = replica\n"
_HBA = "local   all             all                                     peer\n"


def _data(context: MachineContext, given: str) -> str:
    """The data directory: the option, $PGDATA, or the first in the home directory that has one."""
    if given or context.environment.get("PGDATA"):
        return normalize_path(given or context.environment["PGDATA"], context.cwd)
    versions = context.tree.listdir(HOME) if context.tree.is_dir(HOME) else []
    found = (f"{HOME}/{name}/data" for name in versions if name.isdecimal())
    return next(found, f"{HOME}/data")


def _create(context: MachineContext, data: str) -> bool:
    """Make a new database; False if the directory has one already."""
    if context.tree.is_dir(data) and context.tree.listdir(data):
        return False
    for name, text in (("PG_VERSION", "13\n"), ("postgresql.conf", _CONF), ("pg_hba.conf", _HBA)):
        context.stage.machines[context.node] = context.machine.with_file(f"{data}/{name}", text, now=context.now)
    postgres.set_control(context.stage, context.node, data, postgres.SHUT_DOWN, (1,))
    return True


@command("postgresql-setup", "postgresql-12-setup")
def setup(context: MachineContext, arguments: list[str]) -> int:
    """postgresql-setup --initdb: make a database in the directory of the service."""
    if not {"initdb", "--initdb"} & set(arguments):
        raise Unsupported(f"postgresql-setup {' '.join(arguments)}".strip())
    data = _data(context, "")
    if not _create(context, data):
        return context.fail(f"ERROR: Data directory {data} is not empty!")
    context.out(f" * Initializing database in '{data}'\n * Initialized\n")
    return 0


@command("initdb")
def initdb(context: MachineContext, arguments: list[str]) -> int:
    """initdb [-D DIRECTORY]: make a database."""
    given = getopt("initdb", arguments, "D:", ("pgdata=",), idle="E= k data-checksums encoding= locale= U= A=")
    data = _data(context, given.get("D") or given.get("pgdata"))
    if not _create(context, data):
        return context.fail(f'initdb: error: directory "{data}" exists but is not empty')
    context.out(f"Success. You can now start the database server using:\n\n    pg_ctl -D {data} -l logfile start\n\n")
    return 0


@command("pg_basebackup")
def basebackup(context: MachineContext, arguments: list[str]) -> int:
    """pg_basebackup -h HOST -D DIRECTORY [-R]: copy a running primary's database, for a standby."""
    given = getopt("pg_basebackup", arguments, "h:D:R", ("pgdata=", "host="), idle="U= X= P c= p= w v W C S= progress")
    host, data = given.get("h") or given.get("host"), _data(context, given.get("D") or given.get("pgdata"))
    address = resolve(context.stage, context.node, host) if host else None
    source = find_machine(context.stage, context.node, address) if address else ""
    if not source or not postgres.get_role(context.stage.machines[source], data):
        return context.fail(
            f'pg_basebackup: error: connection to server at "{host}", port 5432 failed: Connection refused'
        )
    if context.tree.is_dir(data) and context.tree.listdir(data):
        return context.fail(f'pg_basebackup: error: directory "{data}" exists but is not empty')
    files = context.stage.machines[source].files
    for path in files.list_tree(files.resolve(data)):
        if files.is_file(path):
            context.stage.machines[context.node] = context.machine.with_file(path, files.read(path), now=context.now)
    more = {postgres.LABEL: "START WAL LOCATION\n"}
    if "R" in given:
        more |= {postgres.SIGNAL: "", "postgresql.auto.conf": f"primary_conninfo = 'host={host}'\n"}
    for name, text in more.items():
        context.stage.machines[context.node] = context.machine.with_file(f"{data}/{name}", text, now=context.now)
    return 0


@command("pg_ctl")
def pg_ctl(context: MachineContext, arguments: list[str]) -> int:
    """pg_ctl start|stop|status|promote [-D DIRECTORY]"""
    given = getopt("pg_ctl", arguments, "D:", ("pgdata=",), idle="w W l= m= t= o= s mode= timeout=")
    data, verb = _data(context, given.get("D") or given.get("pgdata")), (given.operands or [""])[0]
    running = postgres.find_server(context.machine, data)
    if verb == "start" and running is None:
        spawn(context.stage, context.node, "postgres", f"/usr/bin/postgres -D {data}", user="postgres")
        if postgres.find_server(context.machine, data) is None:
            return context.fail("pg_ctl: could not start server")
        context.out("waiting for server to start.... done\nserver started\n")
    elif verb == "stop" and running is not None:
        kill(context.stage, context.node, running.pid, TERM)
        context.out("waiting for server to shut down.... done\nserver stopped\n")
    elif verb == "promote" and postgres.get_role(context.machine, data) == postgres.STANDBY:
        postgres.promote(context.stage, context.node, data)
        context.out("waiting for server to promote.... done\nserver promoted\n")
    elif verb == "status":
        context.out(f"pg_ctl: server is running (PID: {running.pid})\n" if running else "pg_ctl: no server running\n")
        return 0 if running else 3
    else:
        raise CommandUsageError(f"pg_ctl: cannot {verb or 'do nothing'}: server is {'' if running else 'not '}running")
    return 0


@command("pg_controldata")
def controldata(context: MachineContext, arguments: list[str]) -> int:
    """pg_controldata [-D] DIRECTORY: the state in which a data directory was left."""
    given = getopt("pg_controldata", arguments, "D:", ("pgdata=",))
    state, history = postgres.read_control(
        context.machine, _data(context, given.get("D") or "".join(given.operands[:1]))
    )
    if not state:
        return context.fail('pg_controldata: fatal: could not open file "global/pg_control": No such file or directory')
    context.out(
        f"Database cluster state:               {state}\nLatest checkpoint's TimeLineID:       {len(history)}\n"
    )
    return 0


def _recovery(context: MachineContext, data: str) -> list[str]:
    return ["t" if postgres.get_role(context.machine, data) == postgres.STANDBY else "f"]


def _standbys(context: MachineContext, data: str) -> list[str]:
    nodes = (node for node, machine in context.stage.machines.items() if machine.on and node != context.node)
    return [node for node in nodes if postgres.follow(context.stage, node, data) == context.node]


_QUERIES: dict[str, tuple[str, Callable[[MachineContext, str], list[str]]]] = {
    r"select\s+pg_is_in_recovery\s*\(\s*\)": ("pg_is_in_recovery", _recovery),
    r"select\s+application_name\s+from\s+pg_stat_replication": ("application_name", _standbys),
}


@command("psql")
def psql(context: MachineContext, arguments: list[str]) -> int:
    """psql -c QUERY: whether the server is a standby (pg_is_in_recovery()), and who streams from it; no other query."""
    given = getopt("psql", arguments, "c:At", ("command=",), idle="U= d= h= p= X q w")
    text = (given.get("c") or given.get("command")).strip().rstrip(";")
    found = next((query for pattern, query in _QUERIES.items() if re.fullmatch(pattern, text, re.IGNORECASE)), None)
    if found is None:
        raise Unsupported(f"the SQL of psql: {text or 'an interactive session'}")
    data = _data(context, "")
    if postgres.find_server(context.machine, data) is None:
        return context.fail("psql: error: connection to server on socket failed: No such file or directory")
    rows = found[1](context, data)
    if "t" in given:
        context.out("".join(f"{row}\n" for row in rows))
        return 0
    width = max(len(found[0]), *map(len, rows), 0)
    context.out(f" {found[0]:^{width}} \n{'-' * (width + 2)}\n" + "".join(f" {row}\n" for row in rows))
    context.out(f"({len(rows)} row{'' if len(rows) == 1 else 's'})\n\n")
    return 0
