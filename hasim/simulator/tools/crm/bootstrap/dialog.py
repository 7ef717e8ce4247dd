"""The options, questions and progress messages of one bootstrap command."""

from collections.abc import Callable, Sequence

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.duration import parse_duration
from hasim.i18n.notices import format_notice
from hasim.simulator.tools.common.options import Option, ParsedArgs, UsageError, format_usage, parse_args
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import get_local_host
from hasim.simulator.tools.crm.shell import CrmShell

_LOG = "/var/log/crmsh/crmsh.log"
_WAIT_TIMEOUT_SECONDS = 300
"""The time in seconds to wait for the cluster. The real crmsh waits indefinitely."""


def parse_options(shell: CrmShell, summary: str, options: Sequence[Option], arguments: list[str]) -> ParsedArgs | None:
    """Parse a command's arguments, or print its help and return None. Raises CommandError for an invalid option."""
    try:
        parsed = parse_args(options, arguments, abbreviate=True)
    except UsageError as error:
        raise CommandError(str(error)) from None
    if "help" in parsed:
        shell.context.out(format_usage(f"crm cluster {shell.command_name}", summary, options))
        return None
    return parsed


class Dialog:
    """One run of a bootstrap command.

    Questions are asked on the terminal. With ``-y``, or without a terminal, they get their default answers.
    """

    def __init__(self, shell: CrmShell, options: ParsedArgs) -> None:
        self.shell = shell
        self.options = options
        self.local = get_local_host(shell)
        self.is_interactive = "yes" not in options and shell.context.terminal is not None
        shell.console.recent.clear()

    def get_list(self, option: str) -> list[str]:
        """Return the values of a repeatable option, splitting each occurrence at spaces and semicolons."""
        return [word for value in self.options.get_all(option) for word in value.replace(";", " ").split()]

    def inform(self, text: str) -> None:
        """Report progress, unless ``-q`` was given."""
        if "quiet" not in self.options:
            self.shell.console.info(text)

    def warn(self, text: str) -> None:
        """Print a warning."""
        self.shell.console.warning(text)

    def confirm(self, question: str, *, default: bool = True) -> bool:
        """Ask a yes-or-no question."""
        while self.is_interactive:
            if answer := self._read(f"{question} (y/n)? "):
                return answer.lower() in ("y", "yes")
        return default

    def ask(self, question: str, default: str = "", validate: Callable[[str], object] = str) -> str:
        """Prompt for a value until `validate` accepts it without raising CommandError."""
        while self.is_interactive:
            answer = self._read(f"{question} [{default}]") or default
            try:
                validate(answer)
            except CommandError as error:
                self.shell.console.error(str(error))
            else:
                return answer
        return default

    def require(self, option: str, question: str, error: str) -> str:
        """Return the value of an option that has no default, asking for it if possible."""
        value = self.options.get(option) or self.ask(question)
        if value:
            return value
        if "yes" not in self.options and not self.is_interactive:
            error += "\n" + format_notice("no-answers")
        raise CommandError(error)

    def _read(self, prompt: str) -> str:
        answer = self.shell.context.ask(prompt)
        if answer is None:
            raise CommandError("EOF when reading a line")
        return answer.strip()

    def wait_for(self, message: str, condition: Callable[[], bool]) -> None:
        """Advance simulated time until a condition holds. Raises CommandError after five minutes."""
        self.inform(message)
        for _ in range(_WAIT_TIMEOUT_SECONDS // 2):
            if condition():
                return
            self.shell.context.wait(2)
        raise CommandError(f"Timed out after {_WAIT_TIMEOUT_SECONDS}s: {message}")

    def wait_for_cluster(self) -> None:
        """Wait until the cluster lists this node as online."""

        def is_online() -> bool:
            try:
                states = self.shell.live.query().status.all("node_state")
                has_dc = bool(self.shell.live.designated_controller())
            except NotConnectedError:
                return False
            return has_dc and any((s.get("uname"), s.get("join")) == (self.local.name, "member") for s in states)

        self.wait_for("Waiting for cluster", is_online)

    def has_running_resources(self) -> bool:
        """Return whether any resource is active."""
        return "No active resources" not in self.local.run("crm_mon -1")[1]

    def get_property(self, name: str) -> str:
        """Return a cluster property, or an empty string if it is not set."""
        status, text = self.local.run(f"crm_attribute --query --quiet --name {name}")
        return "" if status else text.strip()

    def raise_stonith_timeout(self, seconds: int) -> None:
        """Set stonith-timeout unless it is already at least that long."""
        if parse_duration(self.get_property("stonith-timeout")) < 1000 * seconds:
            self.local.check("crm", "configure", "property", f"stonith-timeout={seconds}")

    def finish(self) -> None:
        """Append the messages of this run to the log file."""
        self.inform(f"Done (log saved to {_LOG})")
        self.local.check("mkdir", "-p", _LOG.rpartition("/")[0])
        self.local.files.append(_LOG, "".join(f"{line}\n" for line in self.shell.console.recent))
