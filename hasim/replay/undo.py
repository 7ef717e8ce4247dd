"""Undo and redo, of inputs and of the adoption of another session."""

from collections.abc import Iterable
from dataclasses import replace

from hasim.replay.editions import copy_simulator
from hasim.replay.files.autosave_journal import ReplacedSession, has_same_start
from hasim.replay.log.inputs import parse_session_file
from hasim.replay.log.steps import Step, count_joined, find_last_group
from hasim.replay.state import Adoption, ReplayState
from hasim.replay.step_log import StepLog


class UndoableLog(StepLog):
    """A list of steps that can be moved through in both directions."""

    def undo(self) -> bool:
        """Revert the last action (such as `kill`), click, ``replay.undo_group`` block, or single input.

        Use ``replay.seek`` to move by individual inputs.

        Returns
        -------
        bool
            False if there is nothing to undo.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.kill("httpd")
        >>> session.undo(), session.view().failcounts
        (True, {})
        """
        if adoption := self._find_last_adoption():
            earlier = adoption.replaced or self._replay_replaced(adoption.saved)
            adopted = self._take_over(earlier)  # This restores `earlier`, and returns the state that it replaces.
            # Redo can return to that state for as long as the world stays the same.
            self._state.undone_adoption = adopted, self.world
            self._notify_listeners()
            return True
        before = len(self._state.steps)
        self._seek(find_last_group(self._state.steps))
        return len(self._state.steps) < before

    def redo(self) -> bool:
        """Restore what the last `undo` reverted.

        Returns
        -------
        bool
            False if there is nothing to redo. A new input discards everything that was undone.

        Examples
        --------
        >>> session = Session("bare")
        >>> _ = session.wait(5)
        >>> session.undo(), session.redo(), session.time
        (True, True, 5.0)
        """
        adopted = self._find_redo_target()
        if adopted is not None:  # The last `undo` reverted an `adopt`.
            self._take_over(adopted)
            self._notify_listeners()
            return True
        before = len(self._state.steps)
        group_length = 1 + count_joined(self._redo_stack[1:])
        self._seek(before + group_length)
        return len(self._state.steps) > before

    def reset(self) -> None:
        """Undo all inputs; `redo` can restore them.

        Examples
        --------
        >>> session = Session("tutorial")
        >>> session.standby("node1")
        >>> session.reset()
        >>> session.running()["httpd"]
        ['node1']
        """
        self._seek(0)

    @property
    def _redo_stack(self) -> tuple[Step, ...]:
        return tuple(reversed(self._state.undone))

    def _seek(self, position: int) -> None:
        """Undo or redo single inputs until `position` of them are applied."""
        steps = self._state.steps
        undone = self._state.undone
        before = len(steps)
        while len(steps) > max(position, 0):
            undone.append(steps.pop())
        while len(steps) < position and undone:
            steps.append(undone.pop())
        if len(steps) != before:
            self._notify_listeners()

    def _take_over(self, other: ReplayState) -> ReplayState:
        """Continue from a copy of another state, keeping this session's options, and return the previous state."""
        previous = self._state
        self._state = replace(other.copy(), options=previous.options, hides_setup=False)
        self._restrict_mode(other.options.allowed_mode)
        # If both have the same initial world, keep this header, whose metadata (such as answers) is newer.
        if has_same_start(previous.header, other.header):
            self._state.header = copy_simulator(previous.header, other.header)
        return previous

    def _find_last_adoption(self) -> Adoption | None:
        """Return the adoption if that was the last action, or else None."""
        adoption = self._state.adoption
        # It was the last action if the history still has the same steps, apart from the waits of a running clock.
        return adoption if adoption and _identify_steps(adoption.steps) == _identify_steps(self._state.steps) else None

    def _list_replaced(self) -> tuple[ReplacedSession, ...]:
        """Return the sessions that adoptions have replaced, newest first, if `undo` can still reach them."""
        adoption = self._state.adoption
        if adoption is None:
            return ()
        adopted = _identify_steps(adoption.steps)
        current = _identify_steps((*self._state.steps, *self._redo_stack))
        return adoption.saved if current[: len(adopted)] == adopted else ()

    def _restore_replaced(self, saved: tuple[ReplacedSession, ...]) -> None:
        """Let `undo` reach the sessions of `_list_replaced` again."""
        if saved:
            steps = (*self._state.steps, *self._redo_stack)
            self._state.adoption = Adoption(steps[: saved[0].adopted_count], saved)

    def _replay_replaced(self, saved: tuple[ReplacedSession, ...]) -> ReplayState:
        header, rows = parse_session_file(saved[0].text)
        earlier = self._derive({**header, "lang": self.lang})
        for _, data in rows:
            earlier.apply(data)
        earlier._restore_replaced(saved[1:])
        return earlier._state

    def _find_redo_target(self) -> ReplayState | None:
        """Return the adopted state that `undo` reverted, unless the world has changed since."""
        if self._state.undone_adoption is None:
            return None
        adopted, world = self._state.undone_adoption
        return adopted if world is self.world else None


def _identify_steps(steps: Iterable[Step]) -> list[int]:
    return [id(step) for step in steps if not step.input.is_tick]
