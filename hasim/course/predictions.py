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
class Judged:
    """A prediction and the right answer; `time` is when it was revealed."""

    prediction: Prediction
    truth: str
    time: float

    @property
    def hit(self) -> bool:
        """Whether the prediction was right."""
        answer = self.prediction.answer
        return answer == self.truth or (answer == SEVERAL and "," in self.truth)

    def row(self) -> tuple[Any, ...]:
        """The row for `COLUMNS`."""
        said = self.prediction
        return said.time, self.time, said.kind, said.resource, said.node, said.answer, self.truth, self.hit


@dataclass(slots=True)
class Ledger:
    """The open predictions, and all that were revealed, oldest first."""

    changed: Callable[[], None] = field(default=lambda: None)
    """Called after every change, so that the predictions can be saved."""
    _open: dict[tuple[str, str, str], Prediction] = field(default_factory=dict)
    judged: list[Judged] = field(default_factory=list)

    @property
    def waiting(self) -> tuple[Prediction, ...]:
        """The predictions that are not revealed yet."""
        return tuple(self._open.values())

    def note(self, prediction: Prediction) -> None:
        """Record a prediction; it replaces an earlier one about the same thing."""
        self._open[prediction.kind, prediction.resource, prediction.node] = prediction
        self.changed()

    def forget(self, kind: str, resource: str, node: str = "") -> None:
        """Remove a prediction."""
        self._open.pop((kind, resource, node), None)
        self.changed()

    def clear(self) -> None:
        """Remove all open predictions."""
        self._open.clear()
        self.changed()

    def begin_anew(self) -> None:
        """Remove all predictions, because another session begins."""
        self._open.clear()
        self.judged.clear()

    def answer(self, kind: str, resource: str, node: str = "") -> str:
        """The predicted answer; "" if there is none."""
        found = self._open.get((kind, resource, node))
        return found.answer if found is not None else ""

    def reveal(self, session: Session) -> list[Judged]:
        """Judge all open predictions."""
        found = [Judged(each, each.truth(session), session.time) for each in self._open.values()]
        self.judged += found
        self._open.clear()
        self.changed()
        return found

    def to_json(self) -> list[list[Any]]:
        """All predictions, oldest first: those that were revealed with the truth and its time, the others without."""
        known = [[*_said(each.prediction), each.truth, each.time] for each in self.judged]
        return [*known, *(list(_said(each)) for each in self.waiting)]

    def recall(self, rows: Any) -> None:
        """Restore saved predictions; invalid rows are ignored."""
        for row in rows if isinstance(rows, list) else []:
            match row:
                case [str(kind), str(resource), str(node), str(answer), int() | float() as time, *rest]:
                    prediction = Prediction(kind, resource, node, answer, time)
                    match rest:
                        case [str(truth), int() | float() as revealed]:
                            self.judged.append(Judged(prediction, truth, revealed))
                        case []:
                            self._open[kind, resource, node] = prediction

    def table(self) -> "pd.DataFrame":
        """All revealed predictions, one row each; times in simulated seconds since the start."""
        return build_frame([each.row() for each in self.judged], COLUMNS)


def _said(one: Prediction) -> tuple[str, str, str, str, float]:
    return one.kind, one.resource, one.node, one.answer, one.time
