"""Format an outage report as JSON or JUnit XML, and parse a baseline."""

import json
from collections.abc import Mapping, Sequence
from typing import Any

from hasim.analysis.failover_table import FailoverRow
from hasim.analysis.fault_injection import ServiceOutcome, ServiceVerdict
from hasim.analysis.formatters.outages_text import describe_events, describe_outcome
from hasim.analysis.outage_report import OutageReport
from hasim.analysis.outage_search import format_inactive_key
from hasim.analysis.verdict import CheckResult
from hasim.core.cib import Element
from hasim.core.cib.xml import write_xml
from hasim.i18n import translate


def format_json(report: OutageReport, lang: str) -> str:
    """Format the complete report as JSON. Its ``accepted`` list lets the output serve as a baseline."""
    blank = {"events": [], "outcome": [], "prevention": "", "alike": "", "like": []}
    errors = [
        {"key": error.key, "services": sorted(error.related), "why": error.describe(lang), **blank}
        for error in report.config_errors
    ]
    findings = [
        {
            "key": entry.finding.key,
            "services": [item.service for item in entry.finding.trace.outcomes],
            "events": [item.describe(lang) for item in entry.finding.trace.events],
            "outcome": [describe_outcome(item, lang) for item in entry.finding.trace.outcomes],
            "why": entry.cause,
            "prevention": entry.prevention,
            "alike": entry.grouped_under,
            "like": [[item.describe(lang) for item in trace.events] for trace in entry.finding.similar],
        }
        for entry in report.findings
    ]
    data = {
        **serialize_result(report.result, report.assumptions),
        "max_downtime": report.result.max_downtime,
        "nodes": report.nodes,
        "services": report.services,
        "silent": report.inactive,
        "silent_why": report.inactive_diagnosis.cause,
        "silent_helps": report.inactive_diagnosis.prevention,
        "remarks": report.warnings,
        "table": [_serialize_row(row, lang) for row in report.table],
        "findings": [*errors, *findings],
        "costs": [
            {"key": entry.key, "text": entry.describe(lang), "instead": entry.command} for entry in report.advisories
        ],
        "accepted": report.keys,
        "tried": report.injection_count,
        "left_out": report.describe_limits(lang),
    }
    return dump_json(data)


def serialize_result(result: CheckResult, assumptions: Sequence[str]) -> dict[str, Any]:
    """Return the JSON fields that state a verdict."""
    return {"verdict": result.verdict, "gaps": result.gaps, "assumptions": assumptions, "failures": result.failures}


def dump_json(data: Mapping[str, Any]) -> str:
    """Serialize as ASCII, so that redirected output is valid UTF-8 in every locale."""
    return json.dumps(data, indent=1) + "\n"


def _serialize_row(row: FailoverRow, lang: str) -> dict[str, Any]:
    services = {
        outcome.service: {
            "outcome": outcome.verdict,
            "nodes": outcome.nodes,
            "seconds": outcome.downtime,
            "twice": outcome.conflict,
        }
        for outcome in row.outcomes
    }
    return {"key": row.event.key, "event": row.event.describe(lang), "services": services}


def parse_baseline(text: str) -> frozenset[str]:
    """Return the accepted keys in the JSON output of an earlier check. Raise ValueError for other text."""
    data = json.loads(text)
    keys = data.get("accepted") if isinstance(data, dict) else None
    if not isinstance(keys, list) or not all(isinstance(key, str) for key in keys):
        raise ValueError('not the output of hasim check --format json: the "accepted" list is missing')
    return frozenset(keys)


def format_junit(report: OutageReport, lang: str) -> str:
    """Format the report as JUnit XML, with a test case for each (single fault, service) pair and each sequence."""
    failures = report.result.failures
    cases = []
    for error in report.config_errors:
        failure = error.describe(lang) if error.key in failures else ""
        cases.append(build_testcase("configuration", error.subject, failure, ""))
    for name in report.inactive:
        failure = (
            describe_outcome(ServiceOutcome(name, ServiceVerdict.DOWN), lang)
            if format_inactive_key(name) in failures
            else ""
        )
        cases.append(build_testcase("to begin with", name, failure, report.inactive_diagnosis.cause))
    for row in report.table:
        for outcome in row.outcomes:
            failed = outcome.verdict.is_outage and any(key.startswith(f"{row.event.key} ") for key in failures)
            failure = describe_outcome(outcome, lang) if failed else ""
            cases.append(
                build_testcase(
                    f"single fault.{outcome.service}",
                    row.event.describe(lang),
                    failure,
                    _describe_cause(report, row.event.key, lang),
                )
            )
    for explained in report.findings:
        if not explained.finding.is_single_fault or explained.finding.trace.events[0] not in {
            row.event for row in report.table
        }:
            summary = "; ".join(
                f"{lost.service}: {describe_outcome(lost, lang)}" for lost in explained.finding.trace.outcomes
            )
            failure = summary if explained.finding.key in failures else ""
            cases.append(build_testcase("series", describe_events(explained.finding, lang), failure, explained.cause))
    return format_testsuite(cases, "hasim check", report.result, report.assumptions, report.warnings)


def _describe_cause(report: OutageReport, key: str, lang: str) -> str:
    """Return the cause of a single fault, or of the finding that it is grouped under."""
    explained = next((candidate for candidate in report.findings if candidate.finding.key.startswith(f"{key} ")), None)
    if explained is None or not explained.grouped_under:
        return explained.cause if explained is not None else ""
    leader = next(candidate for candidate in report.findings if candidate.finding.key == explained.grouped_under)
    return (
        translate("check.same_as", lang, events=describe_events(leader.finding, lang), why=leader.cause)
        if leader.cause
        else ""
    )


def build_testcase(group: str, name: str, failure: str, cause: str) -> Element:
    """Build a JUnit test case, which has failed if `failure` is not empty."""
    children = (Element("failure", {"message": failure}, (), cause),) if failure else ()
    return Element("testcase", {"classname": group, "name": name}, children)


def format_testsuite(
    cases: Sequence[Element], name: str, result: CheckResult, assumptions: Sequence[str], warnings: Sequence[str]
) -> str:
    """Serialize test cases as ASCII-only JUnit XML. Each reason for an inconclusive verdict becomes a test error."""
    values = [("verdict", str(result.verdict)), *(("assumption", text) for text in assumptions)]
    properties = Element(
        "properties", {}, tuple(Element("property", {"name": key, "value": value}) for key, value in values)
    )
    errors = [
        Element("testcase", {"classname": "inconclusive", "name": gap}, (Element("error", {"message": gap}),))
        for gap in result.gaps
    ]
    stderr = (Element("system-err", {}, (), "\n".join(warnings)),) if warnings else ()
    counts = {
        "tests": len(errors) + len(cases),
        "failures": sum(bool(case.children) for case in cases),
        "errors": len(errors),
    }
    attributes = {"name": name, **{key: str(value) for key, value in counts.items()}}
    suite = Element("testsuite", attributes, (properties, *errors, *cases, *stderr))
    return write_xml(Element("testsuites", {}, (suite,))).encode("ascii", "xmlcharrefreplace").decode()
