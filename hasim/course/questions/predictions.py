"""The learner's predictions and their results."""

from collections.abc import Callable
from dataclasses import astuple, dataclass, field
from typing import TYPE_CHECKING, Any

from hasim.course.questions.question import KINDS, ClusterQuestion, is_correct
from hasim.replay.dataframes import build_frame
from hasim.session import Session

if TYPE_CHECKING:
    import pandas as pd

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
    """An answer to a question, given at `time` (simulated seconds). `before` is a session fork taken at that time."""

    question: ClusterQuestion
    answer: str
    time: float
    before: Session | None = field(default=None, compare=False, repr=False)

    def grade(self, session: Session) -> "GradedPrediction":
        """Compare the answer with the session's current state."""
        return GradedPrediction(self, self.question.solve(session, self.before), session.time)

    def is_tied(self, session: Session) -> bool:
        """Return whether the predicted node tied with the chosen node and lost only the tie-break."""
        return self.question.is_tied(self.answer, session, self.time)

    def to_json(self) -> list[Any]:
        """Serialize as ``[kind, resource, node, answer, time]``."""
        return [*astuple(self.question), self.answer, self.time]


@dataclass(frozen=True, slots=True)
class GradedPrediction:
    """A prediction and the correct answer, revealed at `time` (simulated seconds)."""

    prediction: Prediction
    truth: str
    time: float

    @property
    def hit(self) -> bool:
        """Whether the prediction was correct."""
        return is_correct(self.prediction.answer, self.truth)

    def to_row(self) -> tuple[Any, ...]:
        """Return the values of `COLUMNS`."""
        prediction = self.prediction
        return prediction.time, self.time, *astuple(prediction.question), prediction.answer, self.truth, self.hit


@dataclass(slots=True)
class PredictionLog:
    """A log of pending and graded predictions, oldest first. `on_change` is called when it needs to be saved."""

    on_change: Callable[[], None] = field(default=lambda: None)
    _pending: dict[ClusterQuestion, Prediction] = field(default_factory=dict)
    graded: list[GradedPrediction] = field(default_factory=list)

    @property
    def pending(self) -> tuple[Prediction, ...]:
        """The predictions that have not been revealed."""
        return tuple(self._pending.values())

    def add(self, prediction: Prediction) -> None:
        """Add a prediction, replacing any pending answer to the same question."""
        self._pending[prediction.question] = prediction
        self.on_change()

    def reset(self) -> None:
        """Remove pending and graded predictions without calling `on_change`."""
        self._pending.clear()
        self.graded.clear()

    def reveal(self, session: Session) -> list[GradedPrediction]:
        """Grade and return all pending predictions."""
        results = [prediction.grade(session) for prediction in self.pending]
        self.graded += results
        self._pending.clear()
        self.on_change()
        return results

    def to_json(self) -> list[list[Any]]:
        """Serialize all predictions. Graded rows end with the correct answer and the time it was revealed."""
        graded = [[*result.prediction.to_json(), result.truth, result.time] for result in self.graded]
        return [*graded, *(prediction.to_json() for prediction in self.pending)]

    def load_json(self, rows: Any) -> None:
        """Restore the output of `to_json`, skipping invalid rows."""
        for row in rows if isinstance(rows, list) else []:
            match row:
                case [str(kind), str(resource), str(node), str(answer), int() | float() as time, *rest] if (
                    kind in KINDS
                ):
                    prediction = Prediction(ClusterQuestion(kind, resource, node), answer, time)
                    match rest:
                        case [str(truth), int() | float() as revealed]:
                            self.graded.append(GradedPrediction(prediction, truth, revealed))
                        case []:
                            self._pending[prediction.question] = prediction

    def to_frame(self) -> "pd.DataFrame":
        """Return one row per graded prediction."""
        return build_frame([result.to_row() for result in self.graded], COLUMNS)
