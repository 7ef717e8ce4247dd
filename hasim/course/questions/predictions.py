"""The learner's predictions and their results."""

from __future__ import annotations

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

    def grade(self, session: Session) -> GradedPrediction:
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
    """A log of graded predictions, oldest first. `on_change` is called when it needs to be saved."""

    on_change: Callable[[], None] = field(default=lambda: None)
    graded: list[GradedPrediction] = field(default_factory=list)

    def add(self, result: GradedPrediction) -> None:
        """Add a prediction whose result has been revealed."""
        self.graded.append(result)
        self.on_change()

    def to_json(self) -> list[list[Any]]:
        """Serialize all predictions. Each row ends with the correct answer and the time it was revealed."""
        return [[*result.prediction.to_json(), result.truth, result.time] for result in self.graded]

    def load_json(self, rows: Any) -> None:
        """Restore the output of `to_json`, skipping invalid rows."""
        if not isinstance(rows, list):
            return
        for row in rows:
            match row:
                case [kind, resource, node, answer, int() | float() as time, truth, int() | float() as revealed]:
                    if all(isinstance(text, str) for text in (kind, resource, node, answer, truth)) and kind in KINDS:
                        prediction = Prediction(ClusterQuestion(kind, resource, node), answer, time)
                        self.graded.append(GradedPrediction(prediction, truth, revealed))

    def to_frame(self) -> pd.DataFrame:
        """Return one row per graded prediction."""
        return build_frame([result.to_row() for result in self.graded], COLUMNS)
