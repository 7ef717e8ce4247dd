"""Account commands, such as passwd, useradd, id, getent, sudo and su.

File permissions are not enforced, so a command that is run as another user only sees a different name and home.
"""

from hasim.core.cib import Unsupported
from hasim.simulator.linux.accounts import GROUP, PASSWD, SHADOW, read_table, with_entry, with_password
from hasim.simulator.linux.network.hosts_file import find_host_entry
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import CommandUsageError, ParsedOptions, command, getopt, split_lines
from hasim.simulator.linux.shell.tty import LoginRequest, TerminalWait

_FAILED = "passwd: Authentication token manipulation error"


@command("passwd")
def passwd(context: MachineContext, arguments: list[str]) -> int:
    """Set a user's password (``passwd [--stdin] [USER]``)."""
    parsed = getopt("passwd", arguments, "", ("stdin",), refused="l u d S e lock unlock delete status expire")
    user = parsed.operands[0] if parsed.operands else context.user
    if user not in read_table(context.machine, PASSWD):
        return context.fail(f"passwd: Unknown user name '{user}'.")
    context.out(f"Changing password for user {user}.\n")
    password = _read_new_password(context, once="stdin" in parsed)
    if password is None:
        context.report_notice("any-password", user=user)
    context.sim.machines[context.node] = with_password(context.machine, user, password, context.now)
    context.out("passwd: all authentication tokens updated successfully.\n")
    return 0


def _read_new_password(context: MachineContext, *, once: bool) -> str | None:
    """Return the password from standard input or the terminal, or None if there is neither."""
    if not context.stdin and context.terminal is None:
        return None
    lines = iter(split_lines(context.stdin))

    def read(prompt: str) -> str | None:
        return next(lines, None) if context.stdin else context.ask("" if once else prompt, echo=once)

    password = read("New password: ")
    if not password:
        raise CommandUsageError(_FAILED)
    if not once and password != read("Retype new password: "):
        raise CommandUsageError(f"Sorry, passwords do not match.\n{_FAILED}")
    return password


@command("chpasswd")
def chpasswd(context: MachineContext, arguments: list[str]) -> int:
    """Read USER:PASSWORD lines from standard input. Nothing is changed if any line is invalid."""
    getopt("chpasswd", arguments, "", ignored="c= crypt-method= m md5", refused="e encrypted")
    machine = context.machine
    for number, line in enumerate(split_lines(context.read_stdin()), 1):
        user, colon, password = line.partition(":")
        if not colon or user not in read_table(machine, PASSWD):
            reason = f"user '{user}' does not exist" if colon else "missing new password"
            return context.fail(f"chpasswd: line {number}: {reason}\nchpasswd: error detected, changes ignored")
        machine = with_password(machine, user, password, context.now)
    context.sim.machines[context.node] = machine
    return 0


def _set_entry(context: MachineContext, path: str, name: str, fields: list[str] | None) -> None:
    context.sim.machines[context.node] = with_entry(context.machine, path, name, fields, context.now)


def _get_user(context: MachineContext, name: str, error: str, status: int = 1) -> list[str]:
    """Return a user's line of /etc/passwd, or raise CommandUsageError with the given text."""
    fields = read_table(context.machine, PASSWD).get(name, [])
    if len(fields) < 7:
        raise CommandUsageError(error, status)
    return fields


def _read_groups(context: MachineContext) -> dict[str, list[str]]:
    """Return the lines of /etc/group, and the primary groups of the users that packages have added."""
    groups = {name: row for name, row in read_table(context.machine, GROUP).items() if len(row) > 3}
    for name, row in read_table(context.machine, PASSWD).items():
        if len(row) > 3 and all(group[2] != row[3] for group in groups.values()):
            group = "haclient" if name == "hacluster" else name
            groups.setdefault(group, [group, "x", row[3], ""])
    return groups


def _find_free_id(context: MachineContext, *, is_system: bool) -> str:
    rows = (*read_table(context.machine, PASSWD).values(), *_read_groups(context).values())
    used = {row[2] for row in rows if len(row) > 2}
    candidates = range(999, 0, -1) if is_system else range(1000, 60000)
    return next(str(number) for number in candidates if str(number) not in used)


def _get_name(program: str, parsed: ParsedOptions) -> str:
    if len(parsed.operands) != 1 or not parsed.operands[0].replace("_", "").replace("-", "").replace(".", "").isalnum():
        raise CommandUsageError(f"Usage: {program} [options] NAME", 2)
    return parsed.operands[0]


@command("groupadd")
def groupadd(context: MachineContext, arguments: list[str]) -> int:
    """Create a group (``groupadd [-r] [-g GID] GROUP``)."""
    parsed = getopt("groupadd", arguments, "rg:", ("system", "gid="), status=2)
    name = _get_name("groupadd", parsed)
    if name in _read_groups(context):
        return context.fail(f"groupadd: group '{name}' already exists", 9)
    gid = parsed.get_either("g", "gid") or _find_free_id(context, is_system=parsed.has("r", "system"))
    _set_entry(context, GROUP, name, [name, "x", gid, ""])
    return 0


@command("useradd", "adduser")
def useradd(context: MachineContext, arguments: list[str]) -> int:
    """Create a user (``useradd [-rM] [-u UID] [-g GROUP] [-G GROUPS] [-c COMMENT] [-d HOME] [-s SHELL] USER``)."""
    parsed = getopt(
        "useradd",
        arguments,
        "rMu:g:G:c:d:s:",
        ("system",),
        ignored="m create-home U disabled-password gecos=",
        status=2,
    )
    name, is_system = _get_name("useradd", parsed), parsed.has("r", "system")
    if name in read_table(context.machine, PASSWD):
        return context.fail(f"useradd: user '{name}' already exists", 9)
    uid = _find_free_id(context, is_system=is_system)
    _update_user(context, "useradd", parsed, [name, "x", uid, uid, "", f"/home/{name}", "/bin/bash"])
    if "m" in parsed or not (is_system or "M" in parsed):
        context.disk.change(context.tree.mkdir(parsed.get("d", f"/home/{name}"), now=context.now, parents=True))
    return 0


@command("usermod")
def usermod(context: MachineContext, arguments: list[str]) -> int:
    """Modify a user (``usermod [-u UID] [-g GROUP] [-a] [-G GROUPS] [-c COMMENT] [-d HOME] [-s SHELL] USER``)."""
    parsed = getopt("usermod", arguments, "au:g:G:c:d:s:", status=2)
    name = _get_name("usermod", parsed)
    _update_user(context, "usermod", parsed, _get_user(context, name, f"usermod: user '{name}' does not exist", 6))
    return 0


def _update_user(context: MachineContext, program: str, parsed: ParsedOptions, row: list[str]) -> None:
    """Apply the options of useradd or usermod to a user, and save the account."""
    groups = _read_groups(context)
    gids = {key: group[2] for group in groups.values() for key in (group[0], group[2])}
    wanted = [name for name in parsed.get("G").split(",") if name]
    for name in (*parsed.get_all("g"), *wanted):
        if name not in gids:
            raise CommandUsageError(f"{program}: group '{name}' does not exist", 6)
    row[2:] = [parsed.get(option, old) for option, old in zip("ugcds", row[2:], strict=False)]
    row[3] = gids.get(row[3], row[3])
    _set_entry(context, PASSWD, row[0], row)
    if "G" not in parsed:
        return
    for name, group in groups.items():
        members = [member for member in group[3].split(",") if member and (member != row[0] or "a" in parsed)]
        if {name, group[2]} & set(wanted) and row[0] not in members:
            members.append(row[0])
        _set_entry(context, GROUP, name, [*group[:3], ",".join(members)])


@command("userdel")
def userdel(context: MachineContext, arguments: list[str]) -> int:
    """Delete a user (``userdel [-r] USER``)."""
    parsed = getopt("userdel", arguments, "r", status=2)
    name = _get_name("userdel", parsed)
    home = _get_user(context, name, f"userdel: user '{name}' does not exist", 6)[5]
    for path in (PASSWD, SHADOW):
        _set_entry(context, path, name, None)
    if "r" in parsed and home.startswith("/home/") and context.tree.is_dir(home):
        context.disk.change(context.tree.remove_tree(home))
    return 0


def _get_current_user(context: MachineContext) -> str:
    return context.environment.get("USER", context.user)


@command("whoami")
def whoami(context: MachineContext, arguments: list[str]) -> int:
    """Print the current user's name."""
    context.out(_get_current_user(context) + "\n")
    return 0


@command("id")
def print_identity(context: MachineContext, arguments: list[str]) -> int:
    """Print user and group IDs (``id [-u|-g|-un|-gn] [USER]``)."""
    parsed = getopt("id", arguments, "ugn")
    name = parsed.operands[0] if parsed.operands else _get_current_user(context)
    row, groups = _get_user(context, name, f"id: {name}: no such user"), _read_groups(context).values()
    primary = next((group[0] for group in groups if group[2] == row[3]), name)
    if parsed.has("u", "g"):
        label, number = (name, row[2]) if "u" in parsed else (primary, row[3])
        context.out((label if "n" in parsed else number) + "\n")
    else:
        others = "".join(f",{group[2]}({group[0]})" for group in groups if name in group[3].split(","))
        context.out(f"uid={row[2]}({name}) gid={row[3]}({primary}) groups={row[3]}({primary}){others}\n")
    return 0


@command("getent")
def getent(context: MachineContext, arguments: list[str]) -> int:
    """Print entries of a system database (``getent hosts|passwd|group|shadow [KEY...]``)."""
    database, *keys = arguments or [""]
    if database == "hosts" and keys:
        entries = (find_host_entry(context.machine, key) for key in keys)
        lines = [f"{entry[0]:<15} {' '.join(entry[1:])}" for entry in entries if entry]
    elif database in ("passwd", "group", "shadow"):
        table = _read_groups(context) if database == "group" else read_table(context.machine, f"/etc/{database}")
        lines = [":".join(row) for row in table.values() if not keys or set(keys) & set(row[:3:2])]
    else:
        raise Unsupported(f"getent {' '.join(arguments)}")
    context.out("".join(line + "\n" for line in lines))
    return 2 if len(lines) < len(keys) else 0


def _run_as(context: MachineContext, row: list[str], words: list[str], *, is_login: bool) -> int:
    """Run a command as a user. Without a command, run standard input or open a nested shell in the terminal."""
    context.environment.update(USER=row[0], LOGNAME=row[0], HOME=row[5])
    if words not in ([], ["bash"], ["/bin/bash"], ["sh"]) or context.stdin:
        return context.execute(["env", *words] if words and "=" in words[0] else words or ["bash"], context.stdin)
    if row[0] != "root":
        context.report_no_effect(row[0], kind="user")
    shell = context.shell
    if not shell.is_script and (row[0] != "root" or shell.outer_logins):
        shell.outer_logins += ((shell.cwd, shell.variables.get("HOME", "/root")),)
        shell.variables["HOME"] = row[5]
        if is_login and context.tree.is_dir(row[5]):
            shell.cwd = row[5]
    if context.terminal:
        raise TerminalWait(LoginRequest(context.node, "", ""))
    return 0


@command("sudo")
def sudo(context: MachineContext, arguments: list[str]) -> int:
    """Run a command as another user (``sudo [-u USER] [-i|-s] [NAME=VALUE...] [COMMAND...]``)."""
    parsed = getopt("sudo", arguments, "u:is", ("user=", "login"), ignored="E H n S preserve-env?", permute=False)
    if not parsed.operands and not parsed.has("i", "s", "login"):
        raise CommandUsageError("usage: sudo [-EHn] [-u user] [-i | -s] [command]")
    name = parsed.get_either("u", "user", default="root")
    row = _get_user(context, name, f"sudo: unknown user {name}")
    if name == "root" and parsed.operands[:1] == ["su"]:  # In a subshell, su could not change the directory.
        return su(context, parsed.operands[1:])
    return _run_as(context, row, parsed.operands, is_login=parsed.has("i", "login"))


@command("su", "runuser")
def su(context: MachineContext, arguments: list[str]) -> int:
    """Switch to another user (``su [-] [USER] [-c COMMAND]`` or ``runuser -u USER COMMAND...``)."""
    if arguments[:1] == ["-u"]:
        return sudo(context, arguments)
    parsed = getopt("su", [word for word in arguments if word != "-"], "c:l", ("command=", "login"), ignored="s= m p")
    name, text = next(iter(parsed.operands), "root"), parsed.get_either("c", "command")
    row = _get_user(context, name, f"su: user {name} does not exist")
    is_login = "-" in arguments or parsed.has("l", "login")
    return _run_as(context, row, ["sh", "-c", text] * bool(text), is_login=is_login)
