"""Estimate the availability of a cluster by Monte Carlo simulation of failures and repairs."""

from hasim.analysis.availability.estimate import AvailabilityEstimate, ServiceAvailability, estimate_availability
from hasim.analysis.availability.failure_rates import FailureModel, FailureRates
from hasim.analysis.availability.sensitivity import vary_setting

__all__ = [
    "AvailabilityEstimate",
    "FailureModel",
    "FailureRates",
    "ServiceAvailability",
    "estimate_availability",
    "vary_setting",
]
