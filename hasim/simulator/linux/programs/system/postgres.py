"""PostgreSQL programs: initdb, pg_basebackup, pg_ctl, pg_controldata and a minimal psql."""

import re
from collections.abc import Sequence
from dataclasses import replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.filesystem import normalize_path
from hasim.simulator.linux.network.reachability import ConnectFailure, connect, find_machine, resolve
from hasim.simulator.linux.packages.executables import POSTGRES_SETUP_PROGRAMS, POSTGRES_VERSIONS
from hasim.simulator.linux.process import TERM, kill, spawn
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt
from hasim.simulator.linux.services import postgres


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
    _hand_to_postgres(context, data)
    return True


def _hand_to_postgres(context: MachineContext, data: str) -> None:
    files = context.machine.files
    paths = files.list_tree(files.resolve(data))
    context.sim.machines[context.node] = replace(context.machine, files=files.chown(paths, "postgres"))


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
    data = _find_data_directory(context, parsed.get_either("D", "pgdata") or "".join(parsed.operands[:1]))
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
        "h:D:Rp:U:",
        ("pgdata=", "host="),
        ignored="X= x P c= w v W C S= progress xlog xlog-method= wal-method= username= checkpoint= verbose",
    )
    host, data = (
        parsed.get_either("h", "host"),
        _find_data_directory(context, parsed.get_either("D", "pgdata")),
    )
    address = resolve(context.sim, context.node, host) if host else None
    source = find_machine(context.sim, context.node, address) if address else ""
    origin = postgres.find_listener(context.sim.machines[source], parsed.get("p")) if source else ""
    if not origin:
        return context.fail(
            f'pg_basebackup: error: connection to server at "{host}", port 5432 failed: Connection refused'
        )
    if context.tree.is_dir(data) and context.tree.listdir(data):
        return context.fail(f'pg_basebackup: error: directory "{data}" exists but is not empty')
    files = context.sim.machines[source].files
    origin = files.resolve(origin)
    for path in filter(files.is_file, files.list_tree(origin)):
        copy = data + path.removeprefix(origin)
        context.disk.change(context.machine.with_file(copy, files.read(path), now=context.now).files)
    extra_files = {postgres.LABEL: "START WAL LOCATION\n"}
    conninfo = f"primary_conninfo = 'user={parsed.get('U') or 'postgres'} host={host}'\n"
    if "R" in parsed and postgres.uses_recovery_conf(context.machine, data):
        extra_files[postgres.RECOVERY_CONF] = f"standby_mode = 'on'\n{conninfo}"
    elif "R" in parsed:
        extra_files |= {postgres.SIGNAL: "", "postgresql.auto.conf": conninfo}
    for name, text in extra_files.items():
        context.sim.machines[context.node] = context.machine.with_file(f"{data}/{name}", text, now=context.now)
    # The copy belongs to whoever makes it. A shell that su has opened keeps USER, so it is known by its home.
    if context.environment.get("USER", "root") != "root" or context.environment.get("HOME", "/root") != "/root":
        _hand_to_postgres(context, data)
    return 0


@command("pg_ctl")
def pg_ctl(context: MachineContext, arguments: list[str]) -> int:
    """Control a PostgreSQL server (``pg_ctl start|stop|restart|reload|status|promote [-D DIRECTORY]``)."""
    parsed = getopt("pg_ctl", arguments, "D:", ("pgdata=",), ignored="w W l= m= t= o= s mode= timeout=")
    data, verb = _find_data_directory(context, parsed.get_either("D", "pgdata")), (parsed.operands or [""])[0]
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


def _connect(context: MachineContext, host: str, port: str) -> tuple[str, str]:
    """Return the machine and the data directory of the server at a socket or address. Raises CommandUsageError."""
    if not host or host.startswith("/"):
        if data := postgres.find_listener(context.machine, port):
            return context.node, data
        raise CommandUsageError("psql: error: connection to server on socket failed: No such file or directory", 2)
    if (address := resolve(context.sim, context.node, host)) is None:
        problem = f'could not translate host name "{host}" to address: Name or service not known'
        raise CommandUsageError(f"psql: error: {problem}", 2)
    target = connect(context.sim, context.node, address, int(port))
    if not isinstance(target, ConnectFailure):
        data = postgres.find_listener(context.sim.machines[target], port)
        if data and {"0.0.0.0", address, host} & set(postgres.list_addresses(context.sim.machines[target], data)):
            return target, data
        target = ConnectFailure.REFUSED
    raise CommandUsageError(f'psql: error: connection to server at "{host}", port {port} failed: {target}', 2)


def _format_rows(parsed: ParsedOptions, columns: Sequence[str], rows: Sequence[Sequence[object]]) -> str:
    """Format the result of a query as a table or, with ``-x``, as one record per row."""
    footer = f"({len(rows)} row{'' if len(rows) == 1 else 's'})\n"
    if "x" in parsed and rows:
        left, right = max(map(len, columns)), max(len(str(cell)) for row in rows for cell in row)
        lines = []
        for number, row in enumerate(rows, 1):
            title = f"-[ RECORD {number} ]"
            lines.append(title + f"{'-' * left}-+-{'-' * right}"[len(title) :])
            lines += (f"{name:<{left}} | {cell}" for name, cell in zip(columns, row, strict=True))
        return "\n".join(lines) + "\n\n"
    if "A" in parsed:
        text = "".join("|".join(map(str, row)) + "\n" for row in rows)
        return text if "t" in parsed else f"{'|'.join(columns)}\n{text}{footer}"
    widths = [max(len(str(cell)) for cell in column) for column in zip(columns, *rows, strict=True)]
    cells = (" | ".join(f"{cell:{width}}" for cell, width in zip(row, widths, strict=True)) for row in rows)
    text = "".join(f" {line.rstrip()}\n" for line in cells)
    header = "|".join(f" {name:^{width}} " for name, width in zip(columns, widths, strict=True))
    rule = "+".join("-" * (width + 2) for width in widths)
    return f"{text}\n" if "t" in parsed else f"{header}\n{rule}\n{text}{footer}\n"


@command("psql")
def psql(context: MachineContext, arguments: list[str]) -> int:
    """Run a query (``psql -c QUERY``). Only recovery and standby status are simulated; CREATE has no effect."""
    parsed = getopt("psql", arguments, "c:Atxh:p:", ("command=",), ignored="U= d= X q w")
    text = parsed.get_either("c", "command").strip().rstrip(";")
    port = parsed.get("p") or context.environment.get("PGPORT") or postgres.DEFAULT_PORT
    if not re.fullmatch("[0-9]{1,5}", port):
        return context.fail(f'psql: error: invalid integer value "{port}" for connection option "port"', 2)
    node, data = _connect(context, parsed.get("h") or context.environment.get("PGHOST", ""), port)
    query, simulated = " ".join(text.lower().split()), postgres.StandbyStatus._fields
    selected = re.fullmatch(r"select (.+) from pg_stat_replication", query)
    columns = selected[1].replace("*", ",".join(simulated)).replace(" ", "").split(",") if selected else []
    if re.match(r"(create|alter|drop|grant) (?!system\b)", query):
        return context.report_no_effect(" ".join(query.upper().split()[:2]), kind="sql")
    if re.fullmatch(r"select (\* from )?pg_is_in_recovery ?\( ?\)", query):
        is_standby = postgres.get_role(context.sim.machines[node], data) == postgres.STANDBY
        context.out(_format_rows(parsed, ["pg_is_in_recovery"], [["t" if is_standby else "f"]]))
    elif columns and set(columns) <= set(simulated):
        rows = [[getattr(row, name) for name in columns] for row in postgres.list_standbys(context.sim, node, data)]
        context.out(_format_rows(parsed, columns, rows))
        if "*" in query:
            context.report_notice("replication-columns")
    else:
        raise Unsupported(f"SQL in psql: {text or 'an interactive session'}")
    return 0


@command("createdb")
def createdb(context: MachineContext, arguments: list[str]) -> int:
    """Run CREATE DATABASE (``createdb NAME``)."""
    return psql(context, ["-c", "CREATE DATABASE name"])


@command("createuser")
def createuser(context: MachineContext, arguments: list[str]) -> int:
    """Run CREATE ROLE (``createuser NAME``)."""
    return psql(context, ["-c", "CREATE ROLE name"])
