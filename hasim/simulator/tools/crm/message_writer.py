"""Console output and column layout for crm. Errors go to standard error, as do all messages in dialect 1.1."""

from collections.abc import Iterable, Sequence

from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.crm.language.diagnostics import Diagnostic, Severity

_COLORS = {Severity.ERROR: 31, Severity.WARNING: 33, Severity.INFO: 32}


class CrmMessageWriter:
    """Writes messages in the format of the installed crmsh version.

    crmsh 4 colors the severity prefix even if the output is not a terminal. This is reproduced only for a CIB file. On
    a simulated node, the text is uncolored so that lessons can search it.
    """

    def __init__(self, context: ProgramContext) -> None:
        self.context = context
        self.colored = not context.dialect.has_crmsh_2 and not context.cluster.live
        self.recent: list[str] = []
        """The messages written since this list was last cleared."""

    def out(self, text: str) -> None:
        """Write a line to standard output."""
        self.context.out(text + "\n")

    def page(self, text: str) -> None:
        """Write a string, unless it is empty. The real crm may show it in a pager."""
        if text:
            self.out(text)

    def error(self, text: str, hint: str = "") -> None:
        """Write an error, and on a simulated node a line of advice from hasim."""
        self.write_message(Diagnostic(Severity.ERROR, text, hint=hint))

    def warning(self, text: str) -> None:
        """Write a warning."""
        self.write_message(Diagnostic(Severity.WARNING, text))

    def info(self, text: str) -> None:
        """Write an informational message."""
        self.write_message(Diagnostic(Severity.INFO, text))

    def write_messages(self, messages: Iterable[Diagnostic]) -> None:
        """Write several messages."""
        for message in messages:
            self.write_message(message)

    def write_message(self, message: Diagnostic) -> None:
        """Write a message with its severity and, if known, its input line number."""
        if message.level is Severity.ERROR:
            self.context.notes.refuse(message.reason, *message.names)
        color = self.colored and not message.line
        level = f"\x1b[{_COLORS[message.level]}m{message.level}\x1b[0m" if color else message.level
        place = f"{message.line}: " if message.line else ""
        aside = self.context.dialect.has_crmsh_2 or message.level is Severity.ERROR
        write = self.context.err if aside else self.context.out
        write(f"{level}: {place}{message.text}\n")
        if message.hint and self.context.node:
            self.context.err(f"{message.hint}\n")
        self.recent.append(f"{message.level}: {place}{message.text}")


_WIDTH = 80


def format_columns(names: Sequence[str]) -> list[str]:
    """Format names row by row in as many equal-width columns as fit."""
    columns = max(1, _WIDTH // (max([8, *map(len, names)]) + 2))
    width = _WIDTH // columns
    lines: list[str] = []
    for start in range(0, len(names), columns):
        row = names[start : start + columns]
        last = len(row) == columns and columns > 1
        cells = [f"{name:<{width}}" for name in row[:-1]] + [row[-1] if last else f"{row[-1]:<{width}}"]
        lines.append("".join(cells))
    return lines
