"""What does a change of the configuration make better and worse? Two failover tables, compared.

========= ==============================================================================================
side      one of the two configurations: what each fault does to it, at whatever moment it happens
comparing the faults matched, and each difference judged
answer    the differences with their causes, as text for a terminal, as JSON, and for a CI's list of tests
========= ==============================================================================================
"""

from hasim.analysis.config_diff.compare import (
    ChangeKind,
    ConfigComparison,
    OutcomeChange,
    compare_configs,
    create_evaluators,
)

__all__ = ["ChangeKind", "ConfigComparison", "OutcomeChange", "compare_configs", "create_evaluators"]
