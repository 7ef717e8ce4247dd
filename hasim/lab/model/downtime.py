"""The state of the playground's availability panel: the rates, and the expected downtime that they lead to."""

from __future__ import annotations

import time
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any, Final
from uuid import uuid4

from hasim.analysis.state_key import normalize_configuration
from hasim.i18n import translate
from hasim.i18n.display import UNIT_SECONDS
from hasim.lab.model.autosave import EXAMPLE_KEY
from hasim.lab.model.controller import BoardController
from hasim.session import Session
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import get_current_cib

if TYPE_CHECKING:
    from hasim.expected_downtime import ExpectedDowntime

COMPARISONS: Final[Mapping[str, Mapping[str, Any]]] = {
    "none": {},
    "nodes": {"node_count": (2, 3)},
    "fencing": {"fencing": (False, True)},
}
"""The settings of `Session.expected_downtime` for each comparison."""
RESPONSE_SECONDS: Final = UNIT_SECONDS["hours"]
_CONFIG_DIRECTORIES: Final = ("/etc/", "/usr/lib/ocf/")


class DowntimeModel:
    """The expected downtime of the user's cluster. Changes only discard work; `advance` does all of it.

    Attributes
    ----------
    is_pending : bool
        Whether `advance` has work to do.
    state_count : int
        The number of states that have been found.
    error : str
        The reason why there is no result, or "".
    """

    def __init__(self, controller: BoardController) -> None:
        self._controller = controller
        self._lang = controller.lang
        self._rates: Mapping[str, float | None] = {}
        self._comparison = "none"
        self._results: dict[str, ExpectedDowntime[Session]] = {}
        self._configuration: object = None
        self._exploration: Iterator[int] | None = None
        # The Board shows `trial_note` above a branch of this name.
        self._example_branch = translate("exercise.trial_branch", self._lang)
        self._home_branch = ""
        self.is_pending = True
        self.state_count = 0
        self.error = ""

    @property
    def result(self) -> ExpectedDowntime[Session] | None:
        """The result so far, or None if there is none for the current configuration."""
        return self._results.get(self._comparison)

    def select(self, rates: Mapping[str, float | None], comparison: str) -> None:
        """Change the mean times and the key of `COMPARISONS`. The states that were explored are kept."""
        self._rates = rates
        self._comparison = comparison
        self._restart()

    def follow_session(self) -> bool:
        """Start again if the configuration has changed or the last run has failed, and return whether it did so."""
        is_outdated = bool(self._results) and _read_configuration(self._own_session.world) != self._configuration
        if is_outdated:
            self._results.clear()
        elif not self.error:
            return False
        self._restart()
        return True

    def _restart(self) -> None:
        self._exploration = None
        self.is_pending = True
        self.error = ""

    def advance(self, seconds: float) -> None:
        """Explore states for about `seconds`, or set `error`.

        The first call after a change returns at once if the states that are known already give a result or its bounds.
        """
        try:
            self.is_pending = self._explore(time.monotonic() + seconds)
        except Exception as error:  # Otherwise the page would wait forever.
            self.error = str(error) if isinstance(error, ValueError) else self._controller.handle_error(error)
            self.is_pending = False
            self._results.pop(self._comparison, None)

    def _explore(self, deadline: float) -> bool:
        """Explore states until `time.monotonic` reaches the deadline, and return whether work remains."""
        if self._exploration is None:
            result = self._prepare_result()
            self._exploration = result._explore()
            if result._rows:  # States from earlier rates already give a result, so show it first.
                self.state_count = sum(len(row.chain.states) for row in result._rows)
                return not result.is_complete
        for count in self._exploration:
            self.state_count = count
            if time.monotonic() >= deadline:
                return True
        return False

    def _prepare_result(self) -> ExpectedDowntime[Session]:
        """Return the result for the selected comparison with the current rates, creating it if necessary."""
        from hasim.expected_downtime import ExpectedDowntime  # It imports NumPy.

        rates = {**self._rates, "response_time": RESPONSE_SECONDS}
        if result := self.result:
            result._set_rates(**rates)
            return result
        session = self._own_session
        result = ExpectedDowntime(session, rates, settings=COMPARISONS[self._comparison], lang=self._lang)
        self._configuration = _read_configuration(session.world)
        self._results[self._comparison] = result
        return result

    # Examples of outages

    @property
    def is_example_shown(self) -> bool:
        """Whether the Board shows an outage in place of the user's cluster, which is on another branch."""
        branches = self._controller.branches
        return branches.name == self._example_branch and self._home_branch in branches.names

    @property
    def _own_session(self) -> Session:
        controller = self._controller
        return controller.branches.sessions[self._home_branch] if self.is_example_shown else controller.session

    def open_example(self, example: Session, note: str) -> None:
        """Show a session on a temporary branch below `note`, and play its last event."""
        controller = self._controller
        if not self.is_example_shown:
            self._home_branch = controller.branches.name
        if self._example_branch in controller.branches.names:
            controller.switch_branch(self._example_branch)  # The user may have left it through the History panel.
            self.close_example()
        # This key keeps the example out of the autosave file.
        example.replay.set_metadata(EXAMPLE_KEY, uuid4().hex)
        # Undo the last event in order to replay it as an animation, unless it is part of the initial configuration.
        if example.history and not example.history[-1].input.is_initial:
            example.undo()
        controller.trial_note = note
        inputs = [step.input for step in example.replay.redo_stack]
        controller.replay_on_branch(self._example_branch, example, inputs, note="")

    def close_example(self) -> None:
        """Return to the user's cluster if an example is shown."""
        if self.is_example_shown:
            self._controller.discard_branch(self._example_branch, self._home_branch)


def _read_configuration(world: World) -> object:
    """Return a value that changes with the nodes, the CIB's configuration, and the files, but not with a fault."""
    cib = get_current_cib(world)
    files = {
        (node, path): (entry.content, entry.mode, entry.target)
        for node in world.nodes
        for path, entry in world.machines[node].files.entries.items()
        if path.startswith(_CONFIG_DIRECTORIES)
    }
    return cib and normalize_configuration(cib), files
