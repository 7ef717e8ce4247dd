"""The list of steps of a session, and how an input becomes the next one."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from copy import deepcopy
from dataclasses import replace
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, Self

from hasim.core.durations import read_seconds
from hasim.core.errors import SessionError
from hasim.i18n import translate
from hasim.replay.editions import format_checksum, parse_checksum
from hasim.replay.log.board_actions import resolve_input
from hasim.replay.log.fault_arguments import check_crash_loop
from hasim.replay.log.inputs import MAX_WAIT_SECONDS, InputAction, SessionInput, parse_input
from hasim.replay.log.size import SessionSize, SessionSizeError, measure_work
from hasim.replay.log.steps import Step, run_step
from hasim.replay.state import ReplayMismatch, ReplayState
from hasim.simulator.stack import World
from hasim.simulator.stack.status import cluster_status
from hasim.simulator.tools.equivalents.verbs import CRM
from hasim.util.garbage_collection import collect_rarely

if TYPE_CHECKING:
    from hasim.replay.history.state_sampling import StateSampler


class StepLog:
    """The applied inputs with their results. `hasim.replay.replay.Replay` is the class to use."""

    def __init__(self, header: Mapping[str, Any]) -> None:
        self._attach(ReplayState.from_header(header))

    def _attach(self, state: ReplayState, name: str = "") -> None:
        """Set all attributes of a new session."""
        self._state = state
        self.name = name
        self._listeners: list[Callable[[], None]] = []
        self._group_start: int | None = None
        self._sampler: StateSampler | None = None
        """The sampler that runs new inputs if their timeline is likely to be needed."""

    @classmethod
    def _from_header(cls, header: Mapping[str, Any]) -> Self:
        """Create a session with an empty history from the first line of a session file. Raises ValueError."""
        session = object.__new__(cls)
        StepLog.__init__(session, header)
        return session

    def _derive(self, header: Mapping[str, Any]) -> Self:
        """Create a session as `_from_header` does, from data of this one. Its files are just as private."""
        session = self._from_header(header)
        session._state.options = self._state.options
        return session

    @property
    def _allowed_mode(self) -> int:
        return self._state.options.allowed_mode

    @property
    def _size(self) -> SessionSize:
        return self._state.steps[-1]._size if self._state.steps else self._state.initial_size

    def _restrict_mode(self, allowed_mode: int) -> None:
        """Limit the permissions of the files that are saved from this session."""
        self._state.options = replace(self._state.options, allowed_mode=self._allowed_mode & allowed_mode)

    def __copy__(self) -> Self:
        duplicate = object.__new__(type(self))
        duplicate._attach(self._state.copy(), self.name)
        duplicate._state.discard_adoption()
        return duplicate

    def __deepcopy__(self, memo: dict[int, object]) -> Self:
        duplicate = self.__copy__()  # Steps are immutable, so no replay is needed.
        duplicate._state.header = deepcopy(self._state.header)
        return duplicate

    @property
    def world(self) -> World:
        """The current immutable state of all machines, the network, and the cluster software."""
        return self._state.steps[-1].world if self._state.steps else self._state.initial_world

    @property
    def history(self) -> tuple[Step, ...]:
        """The applied inputs with their results, oldest first.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.wait(5)
        >>> session.history
        (<Step wait=5, time=5.0s>,)
        """
        return tuple(self._state.steps)

    @property
    def lang(self) -> str:
        """The language of explanations and errors, such as "en" or "ja"."""
        return str(self._state.header.get("lang", "en"))

    def apply(self, action: InputAction | Mapping[str, Any]) -> Step:
        r"""Apply one input and add it to the history, discarding any undone inputs.

        Parameters
        ----------
        action : mapping or action
            A line of a session file, such as ``{"wait": 30}``, or the ``input.action`` of a `Step`. Unknown keys are
            stored and otherwise ignored. An action of the Board, such as ``{"kill": "httpd"}``, is recorded as the
            command that performs it.

        Returns
        -------
        Step
            The new history entry.

        Raises
        ------
        SessionError
            If the input is invalid, or would make the session too large to load. The session is then unchanged.

        Examples
        --------
        >>> step = Session("bare").apply({"at": "node2", "run": "hostname"})
        >>> Session("tutorial").apply(step.input.action).result.stdout
        'node2\n'
        """
        data: Any = action  # `parse_input` rejects any type other than these two.
        if isinstance(action, InputAction):
            data = SessionInput(action).to_json()
        elif isinstance(action, Mapping):
            data = dict(action)
        resolved = resolve_input(data, self.world, self._state.options.tools or CRM)
        session_input = parse_input(resolved, self.world.machines)
        check_crash_loop(self.world, session_input.action, self.lang)
        if self._group_start is not None:
            # Within an undo group, each input but the first is joined to the previous one.
            session_input = session_input.with_joined(len(self._state.steps) > self._group_start)
        return self._append(self._run_input(session_input))

    @cached_property
    def _action_sampler(self) -> StateSampler:
        from hasim.replay.history.state_sampling import StateSampler

        return StateSampler()

    def _apply_action(self, action: InputAction | Mapping[str, Any]) -> Step:
        """Apply an input of the user. Unlike `apply`, which also serves loading and grading, sample it as it runs."""
        with self._sample_inputs():
            return self.apply(action)

    @contextmanager
    def _sample_inputs(self) -> Iterator[None]:
        """Sample the inputs of a ``with`` block while they run, so that the timeline need not replay them."""
        outer = self._sampler
        self._sampler = outer or self._action_sampler
        try:
            yield
        finally:
            self._sampler = outer

    def _run_input(self, session_input: SessionInput) -> Step:
        """Run an input and return its step with a new checksum. Note the first saved checksum that differs."""
        # The timeline begins after the inputs that build a cluster.
        run = self._sampler.run_step if self._sampler and not session_input.is_initial else run_step
        refusal = partial(translate, "session.too_large", self.lang)
        with collect_rarely(), measure_work(refusal, self._size.cluster_size) as meter:
            step = run(self.world, session_input)
        fingerprint = cluster_status.compute_fingerprint(step.world)
        checksum = format_checksum(fingerprint, is_first_edition=step.world.is_first_edition)
        checked_input = replace(session_input, checksum=checksum)
        count = len(self._state.steps) + 1
        size = self._size.add(meter, count, checked_input.to_line())
        if not size.allows(count):
            raise SessionSizeError(refusal())
        saved_version, saved_fingerprint = parse_checksum(session_input.checksum)
        has_diverged = saved_fingerprint and saved_fingerprint != fingerprint
        if has_diverged and self._state.mismatch is None:
            self._state.mismatch = ReplayMismatch(len(self._state.steps) + 1, saved_version)

        checked = replace(step, input=checked_input, _size=size)
        checked._derived.update(step._derived)  # `replace` does not copy the cached samples.
        return checked

    def _append(self, step: Step) -> Step:
        """Add a step to the history, discard the undone steps, and return the step."""
        self._state.steps.append(step)
        self._state.undone.clear()
        self._state.undone_adoption = None
        self._notify_listeners()
        return step

    def _notify_listeners(self) -> None:
        for listener in tuple(self._listeners):
            listener()

    def _convert_wait(self, name: str, value: object) -> float:
        seconds = read_seconds(value)
        if seconds is None or not 0 <= seconds <= MAX_WAIT_SECONDS:
            fields = {"name": name, "value": repr(value), "maximum": MAX_WAIT_SECONDS}
            raise SessionError(translate("session.duration", self.lang, **fields))
        return seconds
