"""A check for other programs: JSON, and the list of tests that a CI shows (JUnit's XML)."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from typing import Any

from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.formatters.outages_text import describe_events, describe_outcome
from hasim.analysis.outage_report import OutageReport
from hasim.cib import Element
from hasim.cib.xml import write_xml
from hasim.i18n import translate


def format_json(result: OutageReport, lang: str) -> str:
    """Everything, with the keys that a baseline accepts under ``parse_baseline``."""
    findings = [
        {
            "key": each.finding.key,
            "services": [one.service for one in each.finding.trace.outcomes],
            "events": [one.describe(lang) for one in each.finding.trace.events],
            "outcome": [describe_outcome(one, lang) for one in each.finding.trace.outcomes],
            "why": each.cause,
            "prevention": each.prevention,
            "alike": each.grouped_under,
            "like": [[one.describe(lang) for one in way.events] for way in each.finding.similar],
            "session": each.session,
        }
        for each in result.findings
    ]
    data = {
        "nodes": result.nodes,
        "services": result.services,
        "silent": result.inactive,
        "silent_why": result.inactive_diagnosis.cause,
        "silent_helps": result.inactive_diagnosis.prevention,
        "remarks": result.warnings,
        "table": [_serialize_row(row, lang) for row in result.table],
        "findings": findings,
        "costs": [
            {"key": each.key, "text": each.describe(lang), "instead": each.command} for each in result.advisories
        ],
        "accepted": result.list_keys(),
        "tried": result.injection_count,
        "left_out": result.describe_limits(lang),
    }
    return json.dumps(data, ensure_ascii=False, indent=1) + "\n"


def _serialize_row(row: FailoverRow, lang: str) -> dict[str, Any]:
    services = {
        each.service: {"outcome": each.verdict, "nodes": each.nodes, "seconds": each.downtime, "twice": each.conflict}
        for each in row.outcomes
    }
    return {"key": row.event.key, "event": row.event.describe(lang), "services": services}


def parse_baseline(text: str) -> frozenset[str]:
    """What a baseline accepts: the output of an earlier check as JSON. ValueError for anything else."""
    data = json.loads(text)
    keys = data.get("accepted") if isinstance(data, dict) else None
    if not isinstance(keys, list) or not all(isinstance(each, str) for each in keys):
        raise ValueError('no output of hasim check --format json: it has no list "accepted"')
    return frozenset(keys)


def format_junit(result: OutageReport, lang: str, known: Collection[str] | None) -> str:
    """A test for each single fault and each service, and one for each longer finding."""
    refused = result.list_failures(known)
    cases = []
    for name in result.inactive:
        failure = (
            describe_outcome(ServiceOutcome(name, ServiceVerdict.DOWN), lang)
            if f"begins {name}={ServiceVerdict.DOWN}" in refused
            else ""
        )
        cases.append(build_testcase("to begin with", name, failure, result.inactive_diagnosis.cause))
    for row in result.table:
        for each in row.outcomes:
            bad = each.verdict.is_outage and any(key.startswith(f"{row.event.key} ") for key in refused)
            failure = describe_outcome(each, lang) if bad else ""
            cases.append(
                build_testcase(
                    f"single fault.{each.service}",
                    row.event.describe(lang),
                    failure,
                    _describe_cause(result, row.event.key, lang),
                )
            )
    for told in result.findings:
        if not told.finding.is_single_fault or told.finding.trace.events[0] not in {row.event for row in result.table}:
            ends = "; ".join(f"{one.service}: {describe_outcome(one, lang)}" for one in told.finding.trace.outcomes)
            failure = ends if told.finding.key in refused else ""
            cases.append(build_testcase("series", describe_events(told.finding, lang), failure, told.cause))
    return format_testsuite(cases, "hasim check", result.warnings)


def _describe_cause(result: OutageReport, key: str, lang: str) -> str:
    """The cause for a single fault, or for the one that it was told with."""
    told = next((each for each in result.findings if each.finding.key.startswith(f"{key} ")), None)
    if told is None or not told.grouped_under:
        return told.cause if told is not None else ""
    other = next(each for each in result.findings if each.finding.key == told.grouped_under)
    return (
        translate("check.as", lang, events=describe_events(other.finding, lang), why=other.cause) if other.cause else ""
    )


def build_testcase(group: str, name: str, failure: str, why: str) -> Element:
    """A test of a list; one with a `failure` has failed."""
    children = (Element("failure", {"message": failure}, (), why),) if failure else ()
    return Element("testcase", {"classname": group, "name": name}, children)


def format_testsuite(cases: Sequence[Element], name: str, remarks: Sequence[str] = ()) -> str:
    """A list of tests as XML, with remarks about all of them."""
    said = (Element("system-err", {}, (), "\n".join(remarks)),) if remarks else ()
    failures = str(sum(bool(each.children) for each in cases))
    found = Element("testsuite", {"name": name, "tests": str(len(cases)), "failures": failures}, (*cases, *said))
    return write_xml(Element("testsuites", {}, (found,)))
