"""Selection of the resource whose scores the diagram shows."""

from hasim.core.cib import Element
from hasim.lab.model.state import ObservableBoardState


def follow_constraints(state: ObservableBoardState) -> None:
    """From now on, show the scores of the resource whose constraint was most recently added or changed."""
    known = _read_constraints(state)

    def update(_: object) -> None:
        nonlocal known
        previous = known
        known = _read_constraints(state)
        for constraint in known:
            if constraint not in previous:
                state.scored = constraint.get("rsc") or ""

    state.observe(update, "revision")


def _read_constraints(state: ObservableBoardState) -> tuple[Element, ...]:
    cib = state.session.cib()
    return tuple(cib.constraints.children) if cib else ()
