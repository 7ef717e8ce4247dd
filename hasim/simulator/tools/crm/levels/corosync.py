"""The ``crm corosync`` level, which shows Corosync's state and edits its configuration file.

The file is written in crm's layout, with tab indentation and an empty line after each section and before comments.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from hasim.core.cib import Unsupported
from hasim.simulator.linux.programs.editing import edit_file
from hasim.simulator.linux.shell.tty import TERMINAL_HINT
from hasim.simulator.tools.crm.command_tree import CommandError, CommandLevel
from hasim.simulator.tools.crm.hosts import compare_file, connect, copy_file, get_local_host
from hasim.simulator.tools.crm.shell import CrmShell

_SECTION = re.compile(r"(\w+)\s*{")
_VALUE = re.compile(r"(\w+):\s*([\S ]+)")


@dataclass(frozen=True, slots=True)
class ConfToken:
    """A comment, section start, section end, or value. `path` is the dotted key of a section start or value."""

    kind: str
    path: str = ""
    key: str = ""
    value: str = ""

    def __str__(self) -> str:
        return {"comment": self.key, "begin": f"{self.key} {{", "end": "}", "value": f"{self.key}: {self.value}"}[
            self.kind
        ]


class CorosyncConfError(Exception):
    """Raised when a corosync.conf is invalid or cannot be modified as requested."""


def _tokenize(text: str) -> Iterator[ConfToken]:
    path: list[str] = []
    text = text.lstrip()
    while text:
        if text[0] == "#":
            line, _, text = text.partition("\n")
            yield ConfToken("comment", key=line)
        elif text[0] == "}":
            text = text[1:]
            yield ConfToken("end")
            path = path[:-1]
        elif match := _SECTION.match(text):
            path = [*path, match[1]]
            text = text[match.end() :]
            yield ConfToken("begin", ".".join(path), match[1])
        elif match := _VALUE.match(text):
            text = text[match.end() :]
            yield ConfToken("value", ".".join([*path, match[1]]), match[1], match[2])
        else:
            raise CorosyncConfError(f"Parse error at [..{text[:16]}..]")
        text = text.lstrip()


class CorosyncConf:
    """A corosync.conf as a list of tokens. Raises CorosyncConfError if the text cannot be parsed."""

    def __init__(self, text: str) -> None:
        self.pieces = list(_tokenize(text))

    def get_all(self, path: str) -> list[str]:
        """Return all values at a dotted path such as ``totem.token``."""
        return [token.value for token in self.pieces if token.kind == "value" and token.path == path]

    def count(self, path: str) -> int:
        """Return the number of sections and values with this path."""
        return sum(token.path == path for token in self.pieces)

    def _find_section_end(self, start: int) -> int:
        depth = 0
        for index in range(start + 1, len(self.pieces)):
            depth += {"begin": 1, "end": -1}.get(self.pieces[index].kind, 0)
            if depth < 0:
                return index
        raise CorosyncConfError(f"Unterminated section at {start}")

    def _find(self, path: str, start: int = 0) -> int:
        return next((index for index in range(start, len(self.pieces)) if self.pieces[index].path == path), -1)

    def add(self, path: str, pieces: list[ConfToken]) -> None:
        """Insert tokens at the end of the first section with this path, if there is one."""
        start = self._find(path)
        if start >= 0:
            end = self._find_section_end(start)
            self.pieces[end:end] = pieces

    def set(self, path: str, value: str) -> None:
        """Change a value, or add it to its section. Raises CorosyncConfError if the path is a section."""
        index = self._find(path)
        if index < 0:
            section, _, key = path.rpartition(".")
            pieces = [ConfToken("value", path, key, value)]
            if section:
                self.add(section, pieces)
            else:
                self.pieces += pieces
            return
        if self.pieces[index].kind != "value":
            raise CorosyncConfError(f"{path} is not a value")
        self.pieces[index] = replace(self.pieces[index], value=value)

    def add_section(self, path: str, values: dict[str, str]) -> None:
        """Append a section with the given values to its first matching parent section, or to the top level."""
        parent, _, name = path.rpartition(".")
        pieces = [ConfToken("value", f"{path}.{key}", key, value) for key, value in values.items()]
        pieces = [ConfToken("begin", path, name), *pieces, ConfToken("end")]
        if parent:
            self.add(parent, pieces)
        else:
            self.pieces += pieces

    def find_unused_node_id(self) -> int:
        """Return the lowest node ID that is not in the node list."""
        used = {int(node_id) for node_id in self.get_all("nodelist.node.nodeid") if node_id.isdecimal()}
        return next(number for number in range(1, len(used) + 2) if number not in used)

    def remove_section(self, path: str, key: str = "", value: str = "") -> bool:
        """Remove the first section that matches `path` and, if given, `key` and `value`. Return False if missing."""
        start = self._find(path)
        while start >= 0:
            end = self._find_section_end(start)
            if not key or ConfToken("value", f"{path}.{key}", key, value) in self.pieces[start:end]:
                del self.pieces[start : end + 1]
                return True
            start = self._find(path, end + 1)
        return False

    def to_text(self) -> str:
        """Return the text of the file."""
        parts: list[str] = []
        depth = 0
        last = ""
        for piece in self.pieces:
            depth -= depth > 0 and piece.kind == "end"
            if piece.kind == "comment" and last not in ("", "comment"):
                parts.append("\n")
            parts.append("\t" * depth + f"{piece}\n" + ("\n" if piece.kind == "end" else ""))
            depth += piece.kind == "begin"
            last = piece.kind
        return "".join(parts)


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
    """Show Corosync's configuration."""
    if not shell.context.files.exists(_get_conf_path(shell)):
        raise CommandError("No corosync configuration found on this node.")
    shell.console.page(_read_text(shell))


@LEVEL.command("status", "[status_type]")
def show_status(shell: CrmShell, arguments: list[str]) -> bool:
    """Show the state of the links (ring), quorum (quorum), or the quorum device (qdevice, qnetd)."""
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
    conf = _read_conf(shell)
    if kind == "qdevice":
        _print_nodes(shell)
        shell.console.out(get_local_host(shell).check("corosync-qdevice-tool", "-sv"))
        return True
    server = connect(shell, "".join(conf.get_all("quorum.device.net.host")))
    _print_nodes(shell)
    shell.console.out(server.check("corosync-qnetd-tool", "-lv", "-c", *conf.get_all("totem.cluster_name")))
    return True


def _print_nodes(shell: CrmShell) -> None:
    _, text, _ = shell.capture("crm_node", "-l")
    if text:
        shell.console.out(text)


@LEVEL.command("reload")
def reload(shell: CrmShell, arguments: list[str]) -> bool:
    """Reload the Corosync configuration on all nodes."""
    return shell.run_program("corosync-cfgtool", "-R") == 0


@LEVEL.command("get", "path")
def get(shell: CrmShell, arguments: list[str]) -> None:
    """Show the values of a setting: ``get totem.token``."""
    for value in _read_conf(shell).get_all(arguments[0]):
        shell.console.out(value)


@LEVEL.command("set", "path value")
def set_value(shell: CrmShell, arguments: list[str]) -> None:
    """Change a setting in the local corosync.conf: ``set totem.token 3000``."""
    conf = _read_conf(shell)
    try:
        conf.set(*arguments)
    except CorosyncConfError as error:
        raise CommandError(str(error)) from None
    _write(shell, conf)


@LEVEL.command("log")
def show_log(shell: CrmShell, arguments: list[str]) -> None:
    """Show Corosync's log file."""
    files = _read_conf(shell).get_all("logging.logfile")
    if not files:
        raise CommandError("No corosync log file configured")
    try:
        shell.console.page(shell.context.files.read(files[0]))
    except OSError:
        raise CommandError(f"[Errno 2] No such file or directory: '{files[0]}'") from None


@LEVEL.command("diff", "[nodes ...]")
def diff(shell: CrmShell, arguments: list[str]) -> None:
    """Compare corosync.conf across nodes."""
    compare_file(shell, [_get_conf_path(shell), *arguments])


@LEVEL.command("push", "[nodes ...]")
def push(shell: CrmShell, arguments: list[str]) -> None:
    """Copy corosync.conf to other nodes."""
    copy_file(shell, [_get_conf_path(shell), *arguments])


@LEVEL.command("pull", "node")
def pull(shell: CrmShell, arguments: list[str]) -> None:
    """Copy corosync.conf from another node."""
    path = _get_conf_path(shell)
    shell.context.files.write(path, connect(shell, arguments[0]).check("cat", path))


@LEVEL.command("edit")
def edit(shell: CrmShell, arguments: list[str]) -> None:
    """Edit corosync.conf in the terminal's editor."""
    if shell.context.terminal is None:
        raise Unsupported(f"crm corosync edit without a terminal. {TERMINAL_HINT}")
    edit_file(shell.context, shell.context.terminal, _get_conf_path(shell))
