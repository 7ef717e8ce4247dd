"""MariaDB and MySQL commands. Connections are simulated, but tables and accounts are not."""

import re
from collections.abc import Iterator, Sequence

from hasim.core.cib import Unsupported
from hasim.simulator.linux.network.reachability import ConnectFailure, ServerConnection, connect_server, resolve
from hasim.simulator.linux.process import TERM, Process, kill
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import (
    CommandUsageError,
    ParsedOptions,
    command,
    getopt,
    resolve_operand,
)
from hasim.simulator.linux.services.servers import mysql
from hasim.simulator.linux.services.servers.config import ServerError
from hasim.simulator.linux.services.servers.lifecycle import find_mysqld, start_server

_CONNECTION_OPTIONS = ("host=", "port=", "socket=", "version")
_ACCOUNT_OPTIONS = "u= user= password? connect-timeout= connect_timeout= protocol="
_ACCOUNT_STATEMENT = re.compile(
    r"grant|revoke|flush|set password|(create|alter|drop) user|(update|delete from) mysql\.(user|db)", re.IGNORECASE
)
_DATABASE_STATEMENT = re.compile(
    r"(create|drop) (?:database|schema) (if (?:not )?exists )?`?([\w-]+)`?( .*)?", re.IGNORECASE
)
_SHOW_VARIABLE = re.compile(r"show (?:global )?variables (?:like|where variable_name ?=) ?['\"]%?(\w+)%?['\"]")
_STATEMENT = re.compile(r"""((?:'[^']*'|"[^"]*"|[^;'"\\]|\\[^Gg])*)(;|\\[Gg]|$)""")


def _get_version(context: MachineContext, node: str) -> str:
    packages = context.sim.machines[node].packages
    name = next((name for name in sorted(packages) if name.startswith(("mariadb", "mysql"))), "")
    return packages.get(name, "").partition("-")[0] + ("-MariaDB" if name.startswith("mariadb") else "")


def _parse_client_options(name: str, arguments: list[str], short: str, long: Sequence[str]) -> ParsedOptions:
    # The password is either attached to the option or prompted for.
    words = [word for word in arguments if not word.startswith("-p")]
    return getopt(name, words, f"h:P:S:V{short}", (*_CONNECTION_OPTIONS, *long), ignored=_ACCOUNT_OPTIONS)


def _connect(context: MachineContext, parsed: ParsedOptions) -> ServerConnection:
    """Connect by the local socket or by TCP; raise CommandUsageError with the client's message on failure."""
    options = mysql.read_options(context.machine, [], ("client", "mysql", "client-server"))
    host = parsed.get_either("h", "host") or "localhost"
    if host == "localhost":
        path = parsed.get_either("S", "socket") or options["socket"]
        for process in context.machine.processes.by_pid.values():
            if _is_database(process) and process.data["server"].socket == mysql.normalize_socket(path):
                return ServerConnection(context.node, process)
        raise CommandUsageError(f"ERROR 2002 (HY000): Can't connect to local MySQL server through socket '{path}' (2)")
    address = resolve(context.sim, context.node, host)
    if address is None:
        raise CommandUsageError(f"ERROR 2005 (HY000): Unknown MySQL server host '{host}' (-2)")
    port = parsed.get_either("P", "port") or options["port"]
    connection = connect_server(context.sim, context.node, (address, int(port[:9]) if port.isdecimal() else 0))
    if isinstance(connection, ConnectFailure):
        number = 111 if connection is ConnectFailure.REFUSED else 113
        raise CommandUsageError(f"ERROR 2003 (HY000): Can't connect to MySQL server on '{host}' ({number})")
    if not _is_database(connection.process):
        raise CommandUsageError("ERROR 2013 (HY000): Lost connection to MySQL server at 'handshake'")
    return connection


def _is_database(process: Process) -> bool:
    return isinstance(process.data.get("server"), mysql.MysqlConfig) and not process.stopped


@command("mysql", "mariadb")
def run_mysql(context: MachineContext, arguments: list[str]) -> int:
    """Run SQL statements."""
    long = ("execute=", "database=", "batch", "silent", "table", "skip-column-names")
    parsed = _parse_client_options("mysql", arguments, "e:D:BNst", long)
    if parsed.has("V", "version"):
        context.out(f"mysql  Ver 15.1 Distrib {_get_version(context, context.node)}, for Linux (x86_64)\n")
        return 0
    connection = _connect(context, parsed)
    for database in filter(None, (parsed.get("D"), parsed.get("database"), *parsed.operands[:1])):
        _execute(context, connection, f"use {database}", parsed)
    script = parsed.get_either("e", "execute") or context.stdin
    statements = _split_statements(script) if script else _prompt_statements(context)
    for statement in statements:
        if statement.lower() in ("exit", "quit", r"\q"):
            break
        try:
            _execute(context, connection, statement, parsed)
        except (CommandUsageError, Unsupported) as error:
            if script:
                raise
            context.err(f"{error}\n")
    return 0


def _split_statements(text: str) -> list[str]:
    lines = (line for line in text.splitlines() if not line.lstrip().startswith(("--", "#")))
    statements = (" ".join(match[1].split()) for match in _STATEMENT.finditer(" ".join(lines)))
    return list(filter(None, statements))


def _prompt_statements(context: MachineContext) -> Iterator[str]:
    prompt = "MariaDB [(none)]> " if "MariaDB" in _get_version(context, context.node) else "mysql> "
    text = ""
    while (line := context.ask("    -> " if text else prompt)) is not None:
        text = f"{text}\n{line}".strip()
        if re.fullmatch(r"(?is).*(;|\\g)|exit|quit|\\q|use \S+", text):
            yield from _split_statements(text)
            text = ""


def _execute(context: MachineContext, connection: ServerConnection, statement: str, parsed: ParsedOptions) -> None:
    """Run one statement. Raise CommandUsageError for an SQL error, or Unsupported if it is not simulated."""
    node, config = connection.node, connection.process.data["server"]
    databases = mysql.list_databases(context.sim.machines[node].files, config.directory)
    variables = {
        "datadir": f"{config.directory}/",
        "hostname": node,
        "port": str(config.listen[0][1] if config.listen else 0),
        "version": _get_version(context, node),
    }
    values = {f"@@{name}": value for name, value in variables.items()} | {"version()": variables["version"], "1": "1"}
    text = statement.lower()
    columns = re.split(r" ?, ?", statement[len("select ") :])
    if match := _ACCOUNT_STATEMENT.match(statement):
        context.report_no_effect(match[0].upper())
    elif (match := _DATABASE_STATEMENT.fullmatch(statement)) and not config.is_replicated:
        _change_database(context, connection, match[3], drop=match[1].lower() == "drop", lenient=bool(match[2]))
    elif config.is_replicated and re.match(r"show (global )?status .*wsrep", text):
        context.report_notice("no-wsrep")
    elif text.startswith("use "):
        if (name := statement[4:].strip("`")) not in databases:
            raise CommandUsageError(f"ERROR 1049 (42000): Unknown database '{name}'")
    elif text in ("show databases", "show schemas"):
        _print_table(context, parsed, [["Database"], *([name] for name in databases)])
    elif text.startswith("select ") and all(column.lower() in values for column in columns):
        _print_table(context, parsed, [columns, [values[column.lower()] for column in columns]])
    elif (match := _SHOW_VARIABLE.fullmatch(text)) and match[1] in variables:
        _print_table(context, parsed, [["Variable_name", "Value"], [match[1], variables[match[1]]]])
    else:
        raise Unsupported(
            f"the SQL statement {' '.join(statement.split()[:2])}{' with replication' * config.is_replicated}"
        )


def _change_database(
    context: MachineContext, connection: ServerConnection, name: str, *, drop: bool, lenient: bool
) -> None:
    datadir, files = connection.process.data["server"].directory, context.sim.machines[connection.node].files
    exists = files.is_dir(f"{datadir}/{name}")
    if drop and exists:
        mysql.update_data(context.sim, connection.node, files.remove_tree(f"{datadir}/{name}"))
    elif not drop and not exists:
        mysql.create_databases(context.sim, connection.node, datadir, [name])
    elif not lenient and drop:
        raise CommandUsageError(f"ERROR 1008 (HY000): Can't drop database '{name}'; database doesn't exist")
    elif not lenient:
        raise CommandUsageError(f"ERROR 1007 (HY000): Can't create database '{name}'; database exists")


def _print_table(context: MachineContext, parsed: ParsedOptions, rows: list[list[str]]) -> None:
    """Print a header and rows as a bordered table, or as tab-separated values in batch mode."""
    has_header = not parsed.has("N", "skip-column-names")
    shown = rows if has_header else rows[1:]
    if not parsed.has("t", "table") and (parsed.has("B", "batch", "s", "silent") or context.stdin or not has_header):
        context.out("".join("\t".join(row) + "\n" for row in shown))
        return
    widths = [max(map(len, column)) for column in zip(*shown, strict=True)]
    border = "+" + "".join("-" * (width + 2) + "+" for width in widths)
    lines = ["| " + " | ".join(map(str.ljust, row, widths, strict=False)) + " |" for row in shown]
    context.out("\n".join([border, *([lines.pop(0), border] if has_header else []), *lines, border, ""]))


@command("mysqladmin", "mariadb-admin")
def run_mysqladmin(context: MachineContext, arguments: list[str]) -> int:
    """Administer a MySQL server with the commands ping, status, shutdown, password and create."""
    parsed = _parse_client_options("mysqladmin", arguments, "s", ("silent",))
    connection = _connect(context, parsed)
    match parsed.operands:
        case ["ping"]:
            context.out("mysqld is alive\n")
        case ["status"]:
            context.out(f"Uptime: {(context.sim.time - connection.process.started) // 1000}  Threads: 1\n")
        case ["shutdown"]:
            kill(context.sim, connection.node, connection.process.pid, TERM)
        case ["create", name]:
            _execute(context, connection, f"create database {name}", parsed)
        case ["password" | "reload" | "flush-privileges" as verb, *_]:
            context.report_no_effect(f"mysqladmin {verb}")
        case _:
            raise Unsupported(" ".join(["mysqladmin", *parsed.operands[:1]]))
    return 0


@command("mysql_install_db", "mariadb-install-db")
def run_install_db(context: MachineContext, arguments: list[str]) -> int:
    """Initialize a data directory (``mysql_install_db [--datadir=DIRECTORY] [--defaults-file=FILE] [--user=USER]``)."""
    options = mysql.read_options(context.machine, arguments)
    datadir = resolve_operand(context, options.get("ldata") or options["datadir"]).rstrip("/")
    if mysql.is_initialized(context.tree, datadir):
        context.out("mysql.user table already exists!\n")
    else:
        mysql.create_databases(context.sim, context.node, datadir)
        context.out(f"Installing MariaDB/MySQL system tables in '{datadir}' ...\nOK\n")
    return 0


@command("mysql_secure_installation", "mariadb-secure-installation")
def run_secure_installation(context: MachineContext, arguments: list[str]) -> int:
    """Simulate securing a new MySQL installation (``mysql_secure_installation [-S SOCKET]``)."""
    _connect(context, _parse_client_options("mysql_secure_installation", arguments, "", ("use-default",)))
    return context.report_no_effect("mysql_secure_installation")


@command("mysqld", "mariadbd", "mysqld_safe", "mariadbd-safe")
def run_mysqld(context: MachineContext, arguments: list[str]) -> int:
    """Start the server in the background (``mysqld [--version] [--initialize] [--OPTION=VALUE...]``)."""
    if {"-V", "--version"} & set(arguments):
        context.out(f"mysqld  Ver {_get_version(context, context.node)} for Linux on x86_64\n")
        return 0
    if {"--initialize", "--initialize-insecure"} & set(arguments):
        return run_install_db(context, arguments)
    try:
        start_server(context.sim, context.node, [find_mysqld(context.machine), *arguments])
    except ServerError as error:
        raise CommandUsageError(str(error)) from None
    return 0


@command("galera_new_cluster")
def run_galera_new_cluster(context: MachineContext, arguments: list[str]) -> int:
    """Start MariaDB as a single server (``galera_new_cluster``)."""
    if arguments:
        raise Unsupported(f"galera_new_cluster {arguments[0]}")
    return context.execute(["systemctl", "start", "mariadb"], "")
