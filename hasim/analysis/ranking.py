"""Findings in the order in which somebody who has little time should read them."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from hasim.analysis.fault_injection import Verdict
from hasim.analysis.outage_search import Finding
from hasim.pacemaker.services import Kind

MILD: Final = (Kind.PROGRAM,)
"""What may run twice without harm to users."""


def worst(findings: Iterable[Finding]) -> list[Finding]:
    """The most frightening first; single faults of one kind that end in the same way are told as one."""
    found: dict[object, Finding] = {}
    for each in findings:
        alike = _alike(each)
        first = found.get(alike)
        found[alike] = each if first is None else replace(first, like=(*first.like, each.way, *each.like))
    return sorted(found.values(), key=harm)


def harm(finding: Finding) -> tuple[bool, bool, int]:
    """Less is worse: first what destroys data, then what users notice, each with the fewest events first."""
    ends = finding.way.outcomes
    torn = any(each.kind is Kind.DATA for each in ends)
    mild = all(each.verdict is Verdict.TWICE and each.kind in MILD for each in ends)
    return not torn, mild, len(finding.way.events)


def _alike(finding: Finding) -> object:
    """What single faults have in common that are told as one; nothing else is like a series."""
    ends = tuple((each.service, each.verdict, each.kind) for each in finding.way.outcomes)
    return (finding.way.events[0].kind, ends) if finding.single else finding.way.events
