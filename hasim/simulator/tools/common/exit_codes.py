"""Pacemaker's exit statuses and return codes, and system errors."""

from hasim.data import load_toml


class ToolError(Exception):
    """Raised when a tool fails. It holds the error message and the exit status."""

    def __init__(self, text: str, status: int = 1) -> None:
        super().__init__(text)
        self.text = text
        self.status = status


def load_codes(*tables: str) -> dict[int, list[str]]:
    """Return the name and description of each number in the given tables of ``exit_codes.toml``."""
    return {int(number): entry for table in tables for number, entry in load_toml("exit_codes")[table].items()}


def describe_exit_status(status: int) -> str:
    """Return the description of an exit status."""
    return load_codes("exit").get(status, ("", "Unknown exit status"))[1]
