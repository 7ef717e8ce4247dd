"""The level ``crm corosync``: the state of Corosync, and its configuration file."""

from __future__ import annotations

from hasim.cib import Unsupported
from hasim.cib.connection import NotConnectedError
from hasim.tools.crm.command_tree import CommandError, CommandLevel
from hasim.tools.crm.levels.corosync_conf import ConfToken, CorosyncConf, CorosyncConfError
from hasim.tools.crm.shell import CrmShell

LEVEL = CommandLevel("corosync", "the messaging layer and its configuration")

PATH = "/etc/corosync/corosync.conf"


def _get_conf_path(shell: CrmShell) -> str:
    return shell.context.environment.get("COROSYNC_MAIN_CONFIG_FILE") or PATH


def _read_text(shell: CrmShell) -> str:
    try:
        return shell.context.files.read(_get_conf_path(shell))
    except OSError:
        raise CommandError(f"[Errno 2] No such file or directory: '{_get_conf_path(shell)}'") from None


def _read_conf(shell: CrmShell) -> CorosyncConf:
    try:
        return CorosyncConf(_read_text(shell))
    except CorosyncConfError as error:
        raise CommandError(str(error)) from None


def _write(shell: CrmShell, conf: CorosyncConf) -> None:
    shell.context.files.write(_get_conf_path(shell), conf.to_text())


@LEVEL.command("show")
def show(shell: CrmShell, arguments: list[str]) -> None:
    """show Corosync's configuration"""
    if not shell.context.files.exists(_get_conf_path(shell)):
        raise CommandError("No corosync configuration found on this node.")
    shell.console.page(_read_text(shell))


@LEVEL.command("status", "[status_type]")
def show_status(shell: CrmShell, arguments: list[str]) -> bool:
    """show the state of the links (ring), of the quorum (quorum), or of the quorum device (qdevice, qnetd)"""
    if shell.capture("systemctl", "is-active", "corosync.service")[0] != 0:
        shell.console.error("corosync.service is not running!")
        return False
    kind = arguments[0] if arguments else "ring"
    if kind not in ("ring", "quorum", "qdevice", "qnetd"):
        shell.console.error(f'Wrong type "{kind}" to query status')
        return False
    if kind in ("qdevice", "qnetd"):
        return _show_device_status(shell, kind)
    if kind == "quorum":
        _print_nodes(shell)
    program = ("corosync-cfgtool", "-s") if kind == "ring" else ("corosync-quorumtool", "-s")
    code, text, error = shell.capture(*program)
    if code != 0 and error:
        shell.console.error(error)
        return False
    if text and code in ((0, 2) if kind == "quorum" else (0,)):
        shell.console.out(text)
    return True


def _show_device_status(shell: CrmShell, kind: str) -> bool:
    if "device" not in {token.path.split(".")[-1] for token in _read_conf(shell).pieces}:
        shell.console.error("QDevice/QNetd not configured!")
        return False
    raise Unsupported(f"crm corosync status {kind}")


def _print_nodes(shell: CrmShell) -> None:
    _, text, _ = shell.capture("crm_node", "-l")
    if text:
        shell.console.out(text)


@LEVEL.command("reload")
def reload(shell: CrmShell, arguments: list[str]) -> bool:
    """have Corosync read its configuration again, on all nodes"""
    return shell.run_program("corosync-cfgtool", "-R") == 0


@LEVEL.command("get", "path")
def get(shell: CrmShell, arguments: list[str]) -> None:
    """tell the values of a setting: get totem.token"""
    for value in _read_conf(shell).get_all(arguments[0]):
        shell.console.out(value)


@LEVEL.command("set", "path value")
def set_value(shell: CrmShell, arguments: list[str]) -> None:
    """change a setting in this node's file: set totem.token 3000"""
    conf = _read_conf(shell)
    try:
        conf.set(*arguments)
    except CorosyncConfError as error:
        raise CommandError(str(error)) from None
    _write(shell, conf)


@LEVEL.command("add-node", "addr [name]", aliases=("add_node",))
def add_node(shell: CrmShell, arguments: list[str]) -> None:
    """add a node to this node's file: add-node ADDRESS [NAME]"""
    conf = _read_conf(shell)
    address, name = arguments[0], arguments[1] if len(arguments) > 1 else ""
    written = conf.get_all("nodelist.node.ring0_addr") + conf.get_all("nodelist.node.name")
    for candidate in filter(None, (address, name)):
        if candidate in written:
            shell.console.warning(f"{candidate} already in corosync.conf")
            return
    for candidate in filter(None, (address, name)):
        if candidate in _list_members(shell):
            shell.console.warning(f"{candidate} already in configuration")
            return
    path = "nodelist.node"
    values = {"ring0_addr": address, "nodeid": str(_find_unused_id(conf))} | ({"name": name} if name else {})
    pieces = [ConfToken("value", f"{path}.{key}", key, value) for key, value in values.items()]
    conf.add("nodelist", [ConfToken("begin", path, "node"), *pieces, ConfToken("end")])
    _update_two_node(conf)
    _write(shell, conf)


def _list_members(shell: CrmShell) -> list[str]:
    try:
        return [node.get("uname") or "" for node in shell.context.cluster.query().nodes.all("node")]
    except NotConnectedError:
        return []


def _find_unused_id(conf: CorosyncConf) -> int:
    used = {int(node_id) for node_id in conf.get_all("nodelist.node.nodeid") if node_id.isdecimal()}
    return next(number for number in range(1, len(used) + 2) if number not in used)


def _update_two_node(conf: CorosyncConf) -> None:
    """Set quorum.two_node: 1 for exactly two nodes without a quorum device, else 0."""
    both = conf.count("nodelist.node") == 2 and conf.get_all("quorum.device.model") != ["net"]
    conf.set("quorum.two_node", "1" if both else "0")


@LEVEL.command("del-node", "name", aliases=("del_node",))
def delete_node(shell: CrmShell, arguments: list[str]) -> None:
    """take a node out of this node's file: del-node ADDRESS (with the transport udpu only)"""
    conf = _read_conf(shell)
    if conf.get_all("totem.transport")[:1] != ["udpu"]:
        raise CommandError("Only support udpu transport now")
    if conf.remove_section("nodelist.node", "ring0_addr", arguments[0]):
        _update_two_node(conf)
        _write(shell, conf)


@LEVEL.command("log")
def show_log(shell: CrmShell, arguments: list[str]) -> None:
    """show Corosync's log file"""
    files = _read_conf(shell).get_all("logging.logfile")
    if not files:
        raise CommandError("No corosync log file configured")
    try:
        shell.console.page(shell.context.files.read(files[0]))
    except OSError:
        raise CommandError(f"[Errno 2] No such file or directory: '{files[0]}'") from None


@LEVEL.command("diff", "[nodes ...]", modelled=False)
def diff(shell: CrmShell, arguments: list[str]) -> None:
    """compare the nodes' files"""


@LEVEL.command("push", "[nodes ...]", modelled=False)
def push(shell: CrmShell, arguments: list[str]) -> None:
    """copy this node's file to other nodes"""


@LEVEL.command("pull", "node", modelled=False)
def pull(shell: CrmShell, arguments: list[str]) -> None:
    """copy another node's file to this node"""


@LEVEL.command("edit", modelled=False)
def edit(shell: CrmShell, arguments: list[str]) -> None:
    """edit the file in an editor, which needs a terminal"""
