"""A check for other programs: JSON, and the list of tests that a CI shows (JUnit's XML)."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from typing import Any

from hasim.analysis.failover_table import Row
from hasim.analysis.fault_injection import Outcome, Verdict
from hasim.analysis.formatters.outages_text import happens, outcome
from hasim.analysis.outage_report import Result
from hasim.cib import Element
from hasim.cib.xml import write_xml
from hasim.i18n import say


def as_json(result: Result, lang: str) -> str:
    """Everything, with the keys that a baseline accepts under ``accepted``."""
    findings = [
        {
            "key": each.finding.key,
            "services": [one.service for one in each.finding.way.outcomes],
            "events": [one.text(lang) for one in each.finding.way.events],
            "outcome": [outcome(one, lang) for one in each.finding.way.outcomes],
            "why": each.why,
            "prevention": each.prevention,
            "alike": each.like,
            "like": [[one.text(lang) for one in way.events] for way in each.finding.like],
            "session": each.session,
        }
        for each in result.told
    ]
    data = {
        "nodes": result.nodes,
        "services": result.services,
        "silent": result.silent,
        "silent_why": result.silent_why.why,
        "silent_helps": result.silent_why.prevention,
        "remarks": result.remarks,
        "table": [_row(row, lang) for row in result.table],
        "findings": findings,
        "costs": [{"key": each.key, "text": each.text(lang), "instead": each.line} for each in result.bites],
        "accepted": result.keys(),
        "tried": result.tried,
        "left_out": result.left_out(lang),
    }
    return json.dumps(data, ensure_ascii=False, indent=1) + "\n"


def _row(row: Row, lang: str) -> dict[str, Any]:
    services = {
        each.service: {"outcome": each.verdict, "nodes": each.nodes, "seconds": each.waited, "twice": each.kind}
        for each in row.outcomes
    }
    return {"key": row.event.key, "event": row.event.text(lang), "services": services}


def accepted(text: str) -> frozenset[str]:
    """What a baseline accepts: the output of an earlier check as JSON. ValueError for anything else."""
    data = json.loads(text)
    keys = data.get("accepted") if isinstance(data, dict) else None
    if not isinstance(keys, list) or not all(isinstance(each, str) for each in keys):
        raise ValueError('no output of hasim check --format json: it has no list "accepted"')
    return frozenset(keys)


def as_junit(result: Result, lang: str, known: Collection[str] | None) -> str:
    """A test for each single fault and each service, and one for each longer finding."""
    refused = result.refused(known)
    cases = []
    for name in result.silent:
        failure = outcome(Outcome(name, Verdict.DOWN), lang) if f"begins {name}={Verdict.DOWN}" in refused else ""
        cases.append(case("to begin with", name, failure, result.silent_why.why))
    for row in result.table:
        for each in row.outcomes:
            bad = each.verdict.lost and any(key.startswith(f"{row.event.key} ") for key in refused)
            failure = outcome(each, lang) if bad else ""
            cases.append(
                case(f"single fault.{each.service}", row.event.text(lang), failure, _why(result, row.event.key, lang))
            )
    for told in result.told:
        if not told.finding.single or told.finding.way.events[0] not in {row.event for row in result.table}:
            ends = "; ".join(f"{one.service}: {outcome(one, lang)}" for one in told.finding.way.outcomes)
            failure = ends if told.finding.key in refused else ""
            cases.append(case("series", happens(told.finding, lang), failure, told.why))
    return suite(cases, "hasim check", result.remarks)


def _why(result: Result, key: str, lang: str) -> str:
    """The cause for a single fault, or for the one that it was told with."""
    told = next((each for each in result.told if each.finding.key.startswith(f"{key} ")), None)
    if told is None or not told.like:
        return told.why if told is not None else ""
    other = next(each for each in result.told if each.finding.key == told.like)
    return say("check.as", lang, events=happens(other.finding, lang), why=other.why) if other.why else ""


def case(group: str, name: str, failure: str, why: str) -> Element:
    """A test of a list; one with a `failure` has failed."""
    children = (Element("failure", {"message": failure}, (), why),) if failure else ()
    return Element("testcase", {"classname": group, "name": name}, children)


def suite(cases: Sequence[Element], name: str, remarks: Sequence[str] = ()) -> str:
    """A list of tests as XML, with remarks about all of them."""
    said = (Element("system-err", {}, (), "\n".join(remarks)),) if remarks else ()
    failures = str(sum(bool(each.children) for each in cases))
    found = Element("testsuite", {"name": name, "tests": str(len(cases)), "failures": failures}, (*cases, *said))
    return write_xml(Element("testsuites", {}, (found,)))
