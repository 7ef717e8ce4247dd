"""Test that a service survives faults, on a copy of the learner's cluster."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from hasim.session import Session

if TYPE_CHECKING:
    from hasim.analysis.failover_trial import TrialError

_MAX_CACHED_TRIALS: Final = 16
_trials: dict[tuple[int, str], tuple[object, TrialError | None]] = {}
"""Recent results by world id and options. Each entry keeps its world, so that the id is not reused."""


def run_trial(session: Session, **options: Any) -> TrialError | None:
    """Return the first problem of a trial with the options of `FailoverTrial`, or None. It is cached."""
    from hasim.analysis.failover_trial import FailoverTrial  # Not needed for the first cluster view.

    key = id(session.world), repr(sorted(options.items()))
    if key not in _trials:
        if len(_trials) >= _MAX_CACHED_TRIALS:
            del _trials[next(iter(_trials))]
        _trials[key] = session.world, FailoverTrial(**options).run(session.world)
    return _trials[key][1]
