"""Conversion between a replay log and the text of a session file."""

from collections.abc import Callable
from math import inf
from typing import Any

from hasim.core.cib import CibError, Unsupported
from hasim.core.errors import SessionError
from hasim.replay.files.masking import mask_header, mask_inputs
from hasim.replay.log.inputs import AUTOSAVE_KEY, format_session_file, parse_session_file
from hasim.replay.log.size import FREE_STEPS, MAX_INPUTS, SessionSize, SessionSizeError
from hasim.replay.log.steps import Step
from hasim.replay.replay import Replay
from hasim.simulator.stack.status import cluster_status
from hasim.util.execution_budget import WorkLimitExceeded, limit_work

_MASKING_REPLAYS = 3
"""The work that masking may take beyond `FREE_STEPS`, as a multiple of the session's own."""
_RECENT_INPUTS = 50


class ReplayError(SessionError):
    """A line of a session file cannot be replayed.

    Attributes
    ----------
    partial_session : Session
        The session up to that line.

    Examples
    --------
    >>> try:
    ...     Session.loads(Session("bare").dumps() + '{"wait": -1}')
    ... except ReplayError as error:
    ...     print(error.partial_session.history)
    ()
    """

    def __init__(self, text: str, partial_session: Any) -> None:
        super().__init__(text)
        self.partial_session = partial_session


def dumps(session: Replay) -> str:
    """Return the text of the session file, without undone inputs."""
    return format_session_file(session.replay.header, (step.input for step in session.history))


class SessionLoader[ReplayT: Replay]:
    """The replay of a session file in a new instance of `cls`, which can stop between two inputs and go on later."""

    def __init__(self, cls: type[ReplayT], text: str) -> None:
        header, self._rows = parse_session_file(text)
        self.total = len(self._rows)
        self.done = 0
        if not SessionSize().allows(self.total):
            raise SessionSizeError(f"the session is too large to simulate: it has more than {MAX_INPUTS:,} inputs")
        try:
            self.session = cls._from_header({name: value for name, value in header.items() if name != AUTOSAVE_KEY})
        except SessionError, Unsupported:
            raise
        except (ValueError, CibError) as error:
            raise SessionError(str(error)) from error

    @property
    def spent_steps(self) -> float:
        """The work so far."""
        return self.session._size.steps

    def advance(self, steps: float = inf, progress: Callable[[int, int], None] | None = None) -> None:
        """Replay inputs until none is left or they have cost `steps` of work. Raises ReplayError."""
        session = self.session
        limit = self.spent_steps + steps
        too_large = "the session is too large to simulate beyond this line"
        while self.done < self.total and self.spent_steps < limit:
            line_number, data = self._rows[self.done]
            try:
                session.apply(data)
            except SessionError as error:
                reason = too_large if isinstance(error, SessionSizeError) else error
                raise ReplayError(f"line {line_number}: {reason}", session) from None
            self.done += 1
            if not session._size.allows(self.total):  # Some later input would be refused.
                raise ReplayError(f"line {line_number}: {too_large}", session)
            if progress is not None:
                progress(self.done, self.total)

    def estimate_remaining_steps(self) -> float:
        """Return the work that is left if the remaining inputs cost as much as the latest ones."""
        recent = self.session.history[-_RECENT_INPUTS - 1 :]
        if len(recent) < 2:
            return self.spent_steps * (self.total - self.done)
        steps_per_input = (self.spent_steps - recent[0]._size.steps) / (len(recent) - 1)
        return steps_per_input * (self.total - self.done)


def loads[ReplayT: Replay](
    cls: type[ReplayT], text: str, progress: Callable[[int, int], None] | None = None
) -> ReplayT:
    """Replay the text of a session file in a new instance of `cls`; see `hasim.Session.loads`."""
    loader = SessionLoader(cls, text)
    loader.advance(progress=progress)
    return loader.session


def mask_secrets[ReplayT: Replay](session: ReplayT) -> ReplayT:
    """Return an equivalent session without the passwords that were typed; see `hasim.Session.mask_secrets`."""
    header = mask_header(session.replay.header, for_export=True)
    inputs = [step.input.to_json() for step in session.history]
    replays: list[ReplayT] = []

    def count_equivalent(rows: list[Any]) -> int:
        """Count the first inputs that reproduce the session. If all do, add their replay to `replays`."""
        replay = session._derive(header)
        for count, (row, step) in enumerate(zip(rows, session.history, strict=True)):
            replay.apply(row)
            if _summarize_outcome(replay.history[-1]) != _summarize_outcome(step):
                return count
        replays.append(replay)
        return len(rows)

    public = session.replay.initial_world.network.power_switch_login or ()
    try:
        with limit_work(FREE_STEPS + _MASKING_REPLAYS * session._size.steps):
            masked = mask_inputs(inputs, count_equivalent, public)
    except WorkLimitExceeded:
        raise SessionError("the session is too large to mask its passwords; share the session file instead") from None
    if (header, masked) == (session.replay.header, inputs):
        return session  # There was nothing to mask.
    # If only the header was masked, no replay has been made yet.
    if not replays and count_equivalent(masked) < len(masked):
        raise SessionError("the configuration depends on a value that looks like a password")
    return replays[-1]


def _summarize_outcome(step: Step) -> object:
    """Return what a masked replay must reproduce: the exit status, the time, the events and the placement."""
    events = [(record.time, record.node, record.kind) for record in step.records]
    return step.result.exit, step.world.time, events, cluster_status.find_running(step.world)
