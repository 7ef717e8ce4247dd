"""Redirection of file descriptors to files, here-documents and other descriptors."""

from dataclasses import dataclass

from hasim.core.cib import is_number
from hasim.simulator.linux.filesystem import ENDLESS_DEVICES, get_parent, normalize_path
from hasim.simulator.linux.programs.real_names import reject_real_file
from hasim.simulator.linux.shell.arithmetic import ShellArithmeticError
from hasim.simulator.linux.shell.expansion import WordExpander
from hasim.simulator.linux.shell.state import CommandStreams, ExpansionError, InputStream, ShellHost, ShellState, Sink
from hasim.simulator.linux.shell.syntax_tree import Redirect, Word
from hasim.simulator.linux.shell.word_parser import UnsupportedSyntaxError

_OUTPUT_DEVICES = {"/dev/stdout": "1", "/dev/stderr": "2"}
_HACLUSTER_DIRECTORIES = ("/dev/", "/tmp/", "/var/tmp/", "/var/lib/pacemaker/", "/var/log/pacemaker/")


class RedirectionError(Exception):
    """Raised when a redirection fails. The message is bash's error text without the program name."""

    redirection: tuple[str, ...] = ()
    """The operator and the file, if the standard output was to be written to one."""


@dataclass
class Redirector:
    """The handler for the redirections of one shell command."""

    host: ShellHost
    state: ShellState
    expander: WordExpander

    def apply(self, redirects: tuple[Redirect, ...], streams: CommandStreams) -> CommandStreams:
        """Apply redirections in order and return the resulting streams."""
        result = CommandStreams(streams.stdin, dict(streams.sinks))
        for redirect in redirects:
            try:
                self._redirect(redirect, result)
            except RedirectionError as error:
                error.redirection = result.redirection
                raise
        return result

    def _redirect(self, redirect: Redirect, streams: CommandStreams) -> None:
        operator = redirect.operator
        if operator == "<>" or (operator.startswith("<") and operator != "<&" and redirect.fd):
            raise UnsupportedSyntaxError(f"the redirection {redirect.fd}{operator}")
        if operator in ("<<", "<<<"):
            text = self._document(redirect.target)
            streams.stdin = InputStream(text + "\n" if operator == "<<<" else text)
            return
        fields = self.expander.expand_fields([redirect.target])
        if len(fields) != 1:
            raise RedirectionError(f"{self.expander.expand_text(redirect.target)}: ambiguous redirect")
        target = fields[0]
        if operator in (">&", "<&") and (target == "-" or is_number(target)):
            self._duplicate(redirect.fd, target, streams)
        elif target in _OUTPUT_DEVICES and operator in (">", ">>"):
            self._duplicate(redirect.fd, _OUTPUT_DEVICES[target], streams)
        elif target.startswith(("/dev/tcp/", "/dev/udp/")):
            raise UnsupportedSyntaxError(f"redirections to {target[:8]}")
        elif operator == "<":
            streams.stdin = InputStream(self._read(target))
        elif operator in ("&>", "&>>", ">&"):
            streams.sinks[1] = streams.sinks[2] = self._open(target, append=operator == "&>>")
        else:
            if redirect.fd == 1 and target != "/dev/null":
                streams.redirection = operator, target
            streams.sinks[redirect.fd] = self._open(target, append=operator == ">>")

    def _document(self, word: Word) -> str:
        try:
            return self.expander.expand_text(word)
        except (ExpansionError, ShellArithmeticError) as fault:
            raise RedirectionError(str(fault)) from None

    def _duplicate(self, fd: int, target: str, streams: CommandStreams) -> None:
        if target == "-":
            streams.sinks.pop(fd, None)
        elif int(target) in streams.sinks:
            streams.sinks[fd] = streams.sinks[int(target)]
        elif int(target) != 0:
            raise RedirectionError(f"{target}: Bad file descriptor")

    def _read(self, target: str) -> str:
        if target in ENDLESS_DEVICES:
            raise UnsupportedSyntaxError(f"reading all of {target}; use dd with count= or head -c")
        try:
            return self.host.tree.read(normalize_path(target, self.state.cwd))
        except OSError as error:
            reject_real_file(self.host.tree, normalize_path(target, self.state.cwd))
            raise RedirectionError(f"{target}: {error.strerror}") from None

    def _open(self, target: str, *, append: bool) -> Sink:
        path = normalize_path(target, self.state.cwd)
        if self.state.variables.get("USER") == "hacluster" and not self._is_writable_by_hacluster(path):
            raise RedirectionError(f"{target}: Permission denied")
        slash = "/" if target.endswith("/") and path != "/" else ""
        try:
            if not append or self.host.tree.find(path) is None or self.host.tree.is_dir(path):
                self.host.write(path + slash, "", append=append)
        except OSError as error:
            reject_real_file(self.host.tree, path)
            raise RedirectionError(f"{target}: {error.strerror}") from None
        return lambda text: self.host.write(path, text, append=True)

    def _is_writable_by_hacluster(self, path: str) -> bool:
        """Return whether an alert agent may write a file. New files belong to root, so their directory counts too."""
        entries = filter(None, map(self.host.tree.find, (path, get_parent(path))))
        is_permitted = any(entry.permits(0o2, "hacluster", "haclient") for entry in entries)
        return is_permitted or path.startswith(_HACLUSTER_DIRECTORIES)
