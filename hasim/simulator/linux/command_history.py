"""The lines that a login shell has run."""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain
from typing import Final

_BLOCK_LINES: Final = 128


@dataclass(frozen=True, slots=True)
class CommandHistory:
    """An immutable list of lines in blocks, so that the steps of a long session do not each keep all of them.

    >>> history = CommandHistory().append("ls").append("pwd")
    >>> list(history), history.last
    (['ls', 'pwd'], 'pwd')
    """

    blocks: tuple[tuple[str, ...], ...] = ()
    recent: tuple[str, ...] = ()

    def append(self, line: str) -> CommandHistory:
        """Return a copy with one more line."""
        if len(self.recent) < _BLOCK_LINES:
            return CommandHistory(self.blocks, (*self.recent, line))
        return CommandHistory((*self.blocks, self.recent), (line,))

    @property
    def last(self) -> str:
        """The newest line, or "" if there is none."""
        return self.recent[-1] if self.recent else ""

    def __iter__(self) -> Iterator[str]:
        return chain(*self.blocks, self.recent)

    def __len__(self) -> int:
        return _BLOCK_LINES * len(self.blocks) + len(self.recent)
