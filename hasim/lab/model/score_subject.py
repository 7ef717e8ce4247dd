"""Selection of the resource whose scores the diagram shows."""

from typing import Any

from hasim.cib import Element
from hasim.lab.model.kill_and_move_targets import choose_resource
from hasim.lab.model.state import ObservableBoardState


class ScoreSubject:
    """A tracker of the resource whose scores are shown: the one most recently selected or constrained, if any."""

    def __init__(self, state: ObservableBoardState) -> None:
        self._state = state
        self.resource = ""
        """The resource id, or ""."""
        self._constraint = ""  # The ID of the constraint that selected the resource, if any.
        self._constraints = self._read_constraints()

    def choose(self, resource: str) -> None:
        """Show the scores of a resource, or hide the scores if `resource` is empty."""
        self.resource, self._constraint = resource, ""

    def follow_selection(self, change: dict[str, Any]) -> None:
        """Track the newly selected resource, unless the toolbar selected it automatically as a fallback."""
        if change["new"] != choose_resource(self._state.session, change["old"]):
            self.choose(change["new"])

    def follow_constraints(self) -> None:
        """Track the resource of the most recently added or changed constraint, while that constraint exists."""
        old, new = self._constraints, self._read_constraints()
        if new is None:
            return
        self._constraints = new
        if self._constraint and self._constraint not in new:
            self.choose("")
        if old is None:
            return
        for name, constraint in new.items():
            resource = constraint.get("rsc") or constraint.get("then")
            if resource and constraint != old.get(name):
                self.resource, self._constraint = resource, name

    def _read_constraints(self) -> dict[str, Element] | None:
        cib = self._state.session.cib()
        return {constraint.id: constraint for constraint in cib.constraints.children} if cib else None
