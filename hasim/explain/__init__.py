"""Explanations of scores, and of the state of resources and nodes.

`resource` and `node` explain a CIB, and `live_cluster` adds facts that require a running simulation. `causes` finds
candidate causes, `counterfactual` verifies them with the scheduler, and `remedies` finds changes that help.
`checks` finds mistakes, and `hazards` finds unsafe settings. The package exports only the score breakdown, which keeps
its import cheap.
"""

from hasim.core.breakdown import ScoreBreakdown, describe_fact, describe_score_cause
from hasim.explain.causes.scores import break_down_score, list_scores

__all__ = ["ScoreBreakdown", "break_down_score", "describe_fact", "describe_score_cause", "list_scores"]
