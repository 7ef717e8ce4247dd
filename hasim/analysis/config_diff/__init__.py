"""Compare how two configurations respond to the same faults."""

from hasim.analysis.config_diff.compare import (
    ChangeKind,
    ConfigComparison,
    OutcomeChange,
    compare_configs,
    create_evaluators,
)

__all__ = ["ChangeKind", "ConfigComparison", "OutcomeChange", "compare_configs", "create_evaluators"]
