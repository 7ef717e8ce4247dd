"""How available is a cluster? Years of its life, with failures drawn from their rates and people who mend them.

======== ===================================================================================================
rates    how often things fail, how long until they are mended; the defaults with their reasons
states   the few states in which the cluster rests, and what each failure does there: played once, looked up
playing  one year after the other
estimate the hours down a year with their intervals, and what they come from: `estimate_availability`
settings the same years with another `migration-threshold`, monitor interval or number of machines: `vary_setting`
answer   the command ``hasim availability``, without files
======== ===================================================================================================
"""

from hasim.analysis.availability.estimate import AvailabilityEstimate, estimate_availability
from hasim.analysis.availability.failure_rates import FailureModel, FailureRates
from hasim.analysis.availability.sensitivity import vary_setting

__all__ = ["AvailabilityEstimate", "FailureModel", "FailureRates", "estimate_availability", "vary_setting"]
