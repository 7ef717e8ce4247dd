"""Explanations of scores, and of the state of resources and nodes.

`causes` explains a CIB, `live` adds facts that require a running simulation, and `mistakes` checks a configuration.
`advice` proposes, tries, and ranks the changes that `remedies` defines. `answer` and `diagnose` put an explanation and
its advice together. The package exports only the score breakdown, which keeps its import cheap.
"""

from hasim.core.breakdown import ScoreBreakdown, describe_fact, describe_score_cause
from hasim.explain.causes.scores import break_down_score, list_scores

__all__ = ["ScoreBreakdown", "break_down_score", "describe_fact", "describe_score_cause", "list_scores"]
