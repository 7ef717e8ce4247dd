"""The size of a session, and its limit. Every input is checked alike, whether it is new or comes from a file.

Size is the work of replaying a session, in the steps of `hasim.util.execution_budget`. A file is untrusted, so one
that is too large must be recognized long before its end. Each input therefore counts as much as the average input has
cost at its highest, from which the size of a whole file follows once a little of it has been replayed.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Final

from hasim.core.errors import SessionError
from hasim.util.execution_budget import MAX_CHARACTERS, MAX_STEPS, WorkLimitExceeded, WorkMeter, limit_work

MAX_SESSION_STEPS: Final = 600_000_000
MAX_INPUTS: Final = 100_000
FREE_STEPS: Final = 12_000_000
"""The work that is not counted, so that a few costly inputs at the start do not stand for all later ones."""
MAX_RUNAWAY_STEPS: Final = 36_000_000
"""The limit on the initial configuration, on one input, and on all inputs that use over half of their budget."""
MAX_LONG_TEXT_CHARACTERS: Final = 20 * MAX_CHARACTERS
"""The limit on the text that inputs produce beyond `FREE_CHARACTERS` each. A session may keep it in memory."""
FREE_CHARACTERS: Final = 10_000
MAX_FILE_BYTES: Final = 64 * 2**20
"""The limit on the session file, which is the most that hasim reads of any file."""


class SessionSizeError(SessionError):
    """An input would make a session too large to load."""


@contextmanager
def measure_work(refusal: Callable[[], str], cluster_size: int = 0) -> Iterator[WorkMeter]:
    """Measure one input or the initial configuration. Past the limit, raise SessionSizeError with ``refusal()``."""
    with limit_work(MAX_RUNAWAY_STEPS, cluster_size) as meter:
        try:
            yield meter
        except WorkLimitExceeded:
            if meter.steps <= meter.limit:  # The limit is that of an enclosing task.
                raise
            raise SessionSizeError(refusal()) from None


@dataclass(frozen=True, slots=True)
class SessionSize:
    """What the inputs of a session have cost so far."""

    steps: float = 0
    steps_per_input: float = 0
    """The highest average so far."""
    runaway_steps: float = 0
    long_text_characters: int = 0
    cluster_size: int = 0
    """The size of the largest cluster so far, on which the work of the next input depends."""
    file_bytes: int = 0

    def add(self, meter: WorkMeter, count: int, line: str) -> SessionSize:
        """Return the size after input number `count`, which `meter` has measured and the file stores as `line`."""
        steps = self.steps + meter.steps
        is_runaway = meter.budget_steps > MAX_STEPS / 2
        return SessionSize(
            steps,
            max(self.steps_per_input, (steps - FREE_STEPS) / count),
            self.runaway_steps + (meter.steps if is_runaway else 0),
            self.long_text_characters + max(meter.characters - FREE_CHARACTERS, 0),
            meter.size,
            self.file_bytes + len(line.encode()),
        )

    def allows(self, count: int) -> bool:
        """Return whether a session that begins like this may have `count` inputs."""
        return (
            count <= MAX_INPUTS
            and count * self.steps_per_input <= MAX_SESSION_STEPS
            and self.runaway_steps <= MAX_RUNAWAY_STEPS
            and self.long_text_characters <= MAX_LONG_TEXT_CHARACTERS
            and self.file_bytes <= MAX_FILE_BYTES
        )
