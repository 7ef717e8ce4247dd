"""Find the part of a setup that causes an error, and the reasons why a cluster is not as its author expects."""

import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from difflib import get_close_matches
from typing import Any, Final

from hasim.core.cib import CibError
from hasim.core.errors import VerbError
from hasim.course.errors import KeyPath, TableError, describe_unknown
from hasim.course.exercise import ExerciseSetup
from hasim.course.variants import omit_keys
from hasim.session import Session
from hasim.simulator.stack.status.records import OperationResultRecord

MAX_CAUSES: Final = 3


def list_causes(session: Session) -> list[str]:
    """Return what `Session.diagnose` and `Session.why` know about the problems of a cluster."""
    findings = session.diagnose(lang="en")
    if not findings and session.view() is not None:
        findings = [session.why(name, lang="en") for name, nodes in session.running().items() if not nodes]
    causes = list(dict.fromkeys(f"Diagnosis: {finding.cause}" for finding in findings))
    return causes[:MAX_CAUSES]


def find_broken_line(setup: ExerciseSetup, *later: Session) -> str | None:
    """Return the line of a setup's ``configure`` text that makes a resource fail, or keeps all from running.

    Return None if there is no such problem, and "" if there is one but its line is unknown. A resource that runs in
    one of the `later` sessions does not count.
    """
    if "configure" not in setup.settings:
        return None
    start = replace(setup, inputs=({"settle": True},)).create_session()
    initial = start.running()
    stopped = [name for name, nodes in initial.items() if not nodes]
    for session in later:
        running = session.running()
        stopped = [name for name in stopped if not running.get(name)]
    lines = [line.strip() for line in setup.settings["configure"].split("\n")]
    if resource := _find_failed_resource(start, stopped):
        return next((line for line in lines if line.startswith(f"primitive {resource} ")), "")
    if not stopped or len(stopped) < len(initial):  # Something runs, or there are no resources.
        return None
    # Nothing runs, so look for a setting that the diagnosis names, such as "symmetric-cluster=false".
    settings = set(re.findall(r"[\w-]+=[\w-]+", " ".join(list_causes(start))))
    return next((line for line in lines if settings.intersection(line.split())), "")


def _find_failed_resource(start: Session, names: list[str]) -> str:
    """Return the first of the resources on which an operation failed during the setup, or ""."""
    for record in start.replay.initial_world.setup_transitions:
        if isinstance(record, OperationResultRecord) and record.failed and record.resource in names:
            return record.resource
    return ""


def quote_input(entry: Mapping[str, Any]) -> str:
    """Return an input approximately as its author wrote it."""
    return entry.get("run") or ", ".join(f'{key} = "{value}"' for key, value in entry.items() if key != "tools")


def apply_inputs(session: Session, inputs: Iterable[Mapping[str, Any]], locate: Callable[[int], KeyPath]) -> Session:
    """Apply inputs to a fork. An impossible one raises TableError at the path that `locate` gives for its index."""
    session = session.fork()
    for index, entry in enumerate(inputs):
        try:
            session.apply(entry)
        except (ValueError, CibError) as error:
            causes = _explain_impossible_input(session, entry) if isinstance(error, VerbError) else []
            raise TableError(locate(index), "\n".join([str(error), *causes]), quote_input(entry)) from error
    return session


def _explain_impossible_input(session: Session, entry: Mapping[str, Any]) -> list[str]:
    """Advise settling if that makes an input possible. Otherwise, list the problems of the cluster."""
    settled = session.fork()
    settled.settle()
    try:
        settled.apply(entry)
    except ValueError, CibError:
        return list_causes(session)
    return ["The cluster is still reacting to an earlier input. Add { settle = true } before this one."]


def create_session(setup: ExerciseSetup, path: KeyPath, locate: Callable[[int], KeyPath] | None = None) -> Session:
    """Create the session of the setup at `path`, or raise TableError at the setting or the input that prevents it."""
    _check_operation_names(setup.settings.get("configure", ""), (*path, "configure"))
    try:
        return setup.create_session()
    except (ValueError, CibError) as error:
        reason = str(error)
    # Creation has failed, so find the cause. If it also fails without the inputs, a setting is to blame.
    if _find_settings_error(setup, setup.settings):
        raise _locate_setting(setup, path, reason)
    try:
        # Otherwise, apply the inputs one by one to find the one that fails.
        start = replace(setup, inputs=()).create_session()
        apply_inputs(start, setup.inputs, locate or (lambda _: (*path, "inputs")))
    except TableError as error:
        if isinstance(error.__cause__, VerbError):  # The input may need a resource that has never started.
            line = find_broken_line(setup)
            if line is not None:
                raise TableError((*path, "configure"), f"{error.quote} fails: {error.reason}", line) from None
        raise
    raise TableError(path, reason)


def _check_operation_names(configuration: str, path: KeyPath) -> None:
    """Reject a misspelled monitor, which Pacemaker accepts and then answers with endless restarts."""
    for match in re.finditer(r"(?m)^[^#\n]*?\bop (?!monitor\b)([\w-]+).*", configuration):
        if get_close_matches(match[1].lower(), ["monitor"]):
            raise TableError(path, describe_unknown("operation", match[1], ["monitor"]), match[0])


def _find_settings_error(setup: ExerciseSetup, settings: Mapping[str, Any]) -> str:
    """Return the error that the settings cause, or ""."""
    try:
        replace(setup, inputs=(), settings=settings).create_session()
    except (ValueError, CibError) as error:
        return str(error)
    return ""


def _locate_setting(setup: ExerciseSetup, path: KeyPath, reason: str) -> TableError:
    """Return the error `reason`, located at the setting without which it disappears."""
    settings = dict(setup.settings)
    errors_without = {key: _find_settings_error(setup, omit_keys(settings, key)) for key in settings}
    suspects = [key for key in settings if errors_without[key] != reason]
    if not suspects:
        return TableError(path, reason)
    # Prefer a setting without which there is no error at all.
    culprit = next((key for key in suspects if not errors_without[key]), suspects[0])
    line = _find_rejected_line(setup, reason) if culprit == "configure" else ""
    return TableError((*path, culprit), reason, line)


def _find_rejected_line(setup: ExerciseSetup, reason: str) -> str:
    """Add the lines of ``configure`` one by one, and return the one with which an error appears, or ""."""
    # `reason` can list several errors, of which the first lines may cause only the first.
    first_reason, _, _ = reason.partition("; ")
    lines: list[str] = setup.settings["configure"].split("\n")
    for count, line in enumerate(lines, 1):
        # Drop a final backslash, because the line that it continues on is not included yet.
        beginning = "\n".join(lines[:count]).rstrip("\\ ")
        settings = {**setup.settings, "configure": beginning}
        if line.strip() and first_reason in _find_settings_error(setup, settings):
            return line
    return ""
