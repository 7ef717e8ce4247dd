"""Predictions and their results. There are no prepared solutions: the session's state decides what is right."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from hasim.session import Session
from hasim.session.dataframes import build_frame
from hasim.views.formatting import format_fail_count

if TYPE_CHECKING:
    import pandas as pd

NOWHERE = "nowhere"
SEVERAL = "several"
"""The answer "on more than one node", whichever they are."""
COLUMNS = {
    "predicted_at": float,
    "revealed_at": float,
    "kind": str,
    "resource": str,
    "node": str,
    "answer": str,
    "truth": str,
    "hit": bool,
}


@dataclass(frozen=True, slots=True)
class Prediction:
    """A prediction, made at `time` (simulated seconds since the start).

    `kind` is "where" (the nodes on which `resource` runs; `node` is ""), "fail_count" (of `resource` on `node`), or
    "online" (the nodes that `node` sees online; `resource` is ""). An `answer` joins several nodes by commas; "nowhere"
    is none, "several" any of more than one.
    """

    kind: str
    resource: str
    node: str
    answer: str
    time: float

    def truth(self, session: Session) -> str:
        """The right answer at present; "" if no node has a view of the cluster."""
        if self.kind == "where":
            return ",".join(sorted(session.running().get(self.resource, ()))) or NOWHERE
        view = session.view(self.node if self.kind == "online" else None)
        if view is None:
            return ""
        if self.kind == "online":
            return ",".join(sorted(node for node, state in view.nodes.items() if state == "online")) or NOWHERE
        return format_fail_count(view.failcounts.get(self.resource, {}).get(self.node, 0))


@dataclass(frozen=True, slots=True)
class GradedPrediction:
    """A prediction and the right answer; `time` is when it was revealed."""

    prediction: Prediction
    truth: str
    time: float

    @property
    def hit(self) -> bool:
        """Whether the prediction was right."""
        answer = self.prediction.answer
        return answer == self.truth or (answer == SEVERAL and "," in self.truth)

    def to_row(self) -> tuple[Any, ...]:
        """The row for `COLUMNS`."""
        said = self.prediction
        return said.time, self.time, said.kind, said.resource, said.node, said.answer, self.truth, self.hit


@dataclass(slots=True)
class PredictionLog:
    """The open predictions, and all that were revealed, oldest first."""

    on_change: Callable[[], None] = field(default=lambda: None)
    """Called after every change, so that the predictions can be saved."""
    _pending: dict[tuple[str, str, str], Prediction] = field(default_factory=dict)
    graded: list[GradedPrediction] = field(default_factory=list)

    @property
    def pending(self) -> tuple[Prediction, ...]:
        """The predictions that are not revealed yet."""
        return tuple(self._pending.values())

    def add(self, prediction: Prediction) -> None:
        """Record a prediction; it replaces an earlier one about the same thing."""
        self._pending[prediction.kind, prediction.resource, prediction.node] = prediction
        self.on_change()

    def remove(self, kind: str, resource: str, node: str = "") -> None:
        """Remove a prediction."""
        self._pending.pop((kind, resource, node), None)
        self.on_change()

    def clear(self) -> None:
        """Remove all open predictions."""
        self._pending.clear()
        self.on_change()

    def reset(self) -> None:
        """Remove all predictions, because another session begins."""
        self._pending.clear()
        self.graded.clear()

    def get_answer(self, kind: str, resource: str, node: str = "") -> str:
        """The predicted answer; "" if there is none."""
        found = self._pending.get((kind, resource, node))
        return found.answer if found is not None else ""

    def reveal(self, session: Session) -> list[GradedPrediction]:
        """Judge all open predictions."""
        found = [GradedPrediction(each, each.truth(session), session.time) for each in self._pending.values()]
        self.graded += found
        self._pending.clear()
        self.on_change()
        return found

    def to_json(self) -> list[list[Any]]:
        """All predictions, oldest first: those that were revealed with the truth and its time, the others without."""
        known = [[*_to_fields(each.prediction), each.truth, each.time] for each in self.graded]
        return [*known, *(list(_to_fields(each)) for each in self.pending)]

    def load_json(self, rows: Any) -> None:
        """Restore saved predictions; invalid rows are ignored."""
        for row in rows if isinstance(rows, list) else []:
            match row:
                case [str(kind), str(resource), str(node), str(answer), int() | float() as time, *rest]:
                    prediction = Prediction(kind, resource, node, answer, time)
                    match rest:
                        case [str(truth), int() | float() as revealed]:
                            self.graded.append(GradedPrediction(prediction, truth, revealed))
                        case []:
                            self._pending[kind, resource, node] = prediction

    def to_frame(self) -> "pd.DataFrame":
        """All revealed predictions, one row each; times in simulated seconds since the start."""
        return build_frame([each.to_row() for each in self.graded], COLUMNS)


def _to_fields(one: Prediction) -> tuple[str, str, str, str, float]:
    return one.kind, one.resource, one.node, one.answer, one.time
