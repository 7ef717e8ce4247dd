"""Estimate the availability of a cluster by Monte Carlo simulation of failures and repairs."""

from hasim.analysis.availability.estimate import (
    AvailabilityEstimate,
    ServiceAvailability,
    estimate_availability,
    vary_setting,
)
from hasim.analysis.availability.failure_rates import FailureModel, FailureRates

__all__ = [
    "AvailabilityEstimate",
    "FailureModel",
    "FailureRates",
    "ServiceAvailability",
    "estimate_availability",
    "vary_setting",
]
