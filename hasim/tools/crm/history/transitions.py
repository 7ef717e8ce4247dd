"""Commands of ``crm history`` about transitions: their events, and the configuration and status at their start."""

from __future__ import annotations

import difflib
import re
from dataclasses import replace

from hasim.cib import Cib, Unsupported
from hasim.cib.cluster_connection import NotConnectedError
from hasim.linux.programs.registry import run_program
from hasim.tools.common.cib_file import CibFile
from hasim.tools.common.shadow_cib import get_shadow_path
from hasim.tools.crm.arguments import parse_simulation_options
from hasim.tools.crm.history import state
from hasim.tools.crm.history.events import LoggedTransition
from hasim.tools.crm.history.level import LEVEL
from hasim.tools.crm.language.formatter.configuration import ConfigFormatter, sort_for_display
from hasim.tools.crm.language.schema import CibSchema
from hasim.tools.crm.shell import CrmShell

_HEADER = "Date       Start    End       Filename      Client     User       Origin      Tags"
_RULE = "====       =====    ===       ========      ======     ====       ======      ===="


@LEVEL.command("latest")
def show_latest(shell: CrmShell, arguments: list[str]) -> bool:
    """wait until the cluster is idle and show the events of the last transition"""
    if not shell.wait_for_idle():
        return False
    transition = _find_by_index(shell, -1)
    return transition is not None and _show_log(shell, transition)


def _get_input_path(transition: LoggedTransition) -> str:
    return f"{state.FOLDER}/{transition.dc}/pengine/{transition.name}.bz2"


def _find_by_index(shell: CrmShell, index: int) -> LoggedTransition | None:
    report, events = state.collect_events(shell)
    known = report.list_transitions(events)
    if len(known) >= abs(index):
        return known[index]
    shell.console.error(
        "no transitions found in the source" if index == -1 else f"PE input file for index {index + 1} not found"
    )
    return None


def _select_transition(shell: CrmShell, word: str) -> LoggedTransition | None:
    """Find a transition by number, by index from the end (0, -1, ...) or by part of its file name."""
    report, events = state.collect_events(shell)
    known = report.list_transitions(events)
    if "pe-" in word:
        matches = [transition for transition in known if word in _get_input_path(transition)]
        missing, many = f"{word}: path not found", f"{word}: path ambiguous"
    elif re.fullmatch(r"[-+]?\d+", word) is None:
        return _find_by_index(shell, -1)
    elif int(word) <= 0:
        return _find_by_index(shell, int(word) - 1)
    else:
        matches = [transition for transition in known if transition.number == int(word)]
        missing, many = f"PE file {int(word)} not found", f"PE file {int(word)} ambiguous"
    if len(matches) != 1:
        shell.console.error(many if matches else missing)
        return None
    return matches[0]


@LEVEL.command("transitions")
def list_transitions(shell: CrmShell, arguments: list[str]) -> None:
    """list transitions"""
    report, events = state.collect_events(shell)
    lines = [f"{'Time':<30}  {'Name':<15} {'Node':<15} Tags"]
    for transition in report.list_transitions(events):
        span = f"{state.format_datetime(shell, transition.start)} - {state.format_time(shell, transition.end)}"
        lines.append(f"{span}: {transition.name:<15} {transition.dc:<15} {' '.join(sorted(transition.tags))}")
    shell.console.page("\n".join(lines))


@LEVEL.command("peinputs", "[args ...]")
def list_inputs(shell: CrmShell, arguments: list[str]) -> bool:
    """list the scheduler inputs; add v to see who changed the configuration: peinputs [NUMBER|FROM:TO]... [v]"""
    report, events = state.collect_events(shell)
    known = report.list_transitions(events)
    words = list(arguments)
    while words and words[-1] == "v":
        words.pop()
    verbose = len(words) < len(arguments)
    lines: list[str] = []
    for span in words or [""]:
        bounds = _parse_range(span)
        if bounds is not None and len(bounds) == 2 and bounds[0] > bounds[1]:
            shell.console.error(f"{bounds}: invalid peinputs range")
            return False
        chosen = [transition for transition in known if bounds is None or bounds[0] <= transition.number <= bounds[-1]]
        lines += [_HEADER, _RULE] if verbose else []
        lines += [
            _format_details(shell, transition) if verbose else _get_input_path(transition) for transition in chosen
        ]
    shell.console.page("\n".join(lines))
    return bool(lines)


def _parse_range(span: str) -> list[int] | None:
    try:
        return [int(bound) for bound in span.split(":")]
    except ValueError:
        return None


def _format_details(shell: CrmShell, transition: LoggedTransition) -> str:
    cib = state.read_scheduler_input(shell, transition)
    who = [cib.root.get(f"update-{name}") or f"no-{name}" for name in ("client", "user", "origin")]
    when = (
        f"{state.format_date(shell, transition.start)} {state.format_time(shell, transition.start)} "
        f"{state.format_time(shell, transition.end)}"
    )
    return f"{when}  {transition.name:<13} {who[0]:<10} {who[1]:<10} {who[2]}   {' '.join(sorted(transition.tags))}"


@LEVEL.command("transition", "[args ...]")
def show_transition(shell: CrmShell, arguments: list[str]) -> bool:
    """rerun the scheduler on an input and show its events: transition [log|tags|save] [NUMBER|INDEX|FILE] [scores]"""
    words = list(arguments)
    verb = words.pop(0) if words and words[0] in ("showdot", "log", "save", "tags") else "show"
    options: list[str] = []
    while verb == "show" and words and re.fullmatch("v+|nograph|scores|actions|utilization", words[-1]):
        options.append(words.pop())
    transition = _select_transition(shell, words.pop(0)) if words else _find_by_index(shell, -1)
    if len(words) > (verb == "save"):
        shell.console.error(f"syntax in transition parsing '{' '.join(arguments)}'")
        return False
    if transition is None:
        return False
    if verb == "showdot" or "actions" in options:
        raise Unsupported(f"crm history transition {verb if verb != 'show' else 'actions'}")
    if verb == "tags":
        shell.console.out(" ".join(sorted(transition.tags)) or "No tags.")
        return True
    if verb == "save":
        return _save(shell, transition, words[0] if words else transition.name)
    if verb == "log":
        return _show_log(shell, transition, full_log=True)
    shell.console.info(f"running ptest with {_get_input_path(transition)}")
    _simulate(shell, state.read_scheduler_input(shell, transition), options)
    return _show_log(shell, transition)


def _save(shell: CrmShell, transition: LoggedTransition, name: str) -> bool:
    shell.console.info(f"transition {_get_input_path(transition)} saved to shadow {name}")
    shell.context.files.write(
        get_shadow_path(shell.context, name), state.read_scheduler_input(shell, transition).text()
    )
    return True


def _simulate(shell: CrmShell, cib: Cib, options: list[str]) -> None:
    chosen = parse_simulation_options(shell, options)
    assert chosen is not None
    context, out, err = shell.context.capture_output()
    status = run_program(replace(context, stdin=cib.text()), "crm_simulate", ["-p", "-S", *chosen])
    if status:
        shell.console.warning(f"Simulation was unsuccessful (RC={status}).")
    shell.console.page(("".join(err) + "".join(out)).strip())


def _show_log(shell: CrmShell, transition: LoggedTransition, *, full_log: bool = False) -> bool:
    """Print the events of a transition with a summary or, with `full_log`, all log lines in its time span."""
    report, events = state.collect_events(shell)
    span = state.HistoryState(transition.start, transition.end, excluded=report.excluded)
    if not full_log:
        head = f"Transition {transition.dc}:{transition.name} ({state.format_time(shell, transition.start)} -"
        if transition.end is None:
            shell.console.out(f"{head} [unfinished])")
        else:
            counts = ", ".join(f"{number} {name}" for name, number in transition.counts.items())
            shell.console.out(f"{head} {state.format_time(shell, transition.end)}):")
            shell.console.out(f"\ttotal {sum(transition.counts.values())} actions: {counts}")
    lines = events.log if full_log else events.all
    shell.console.page(span.format_lines(line for line in lines if span.is_in_span(line)))
    return True


def _read_cib_at(shell: CrmShell, word: str) -> Cib | None:
    """Read the CIB of a transition, or the current one for ``live``. On failure, print an error and return None."""
    if word != "live":
        transition = _select_transition(shell, word)
        return state.read_scheduler_input(shell, transition) if transition is not None else None
    try:
        if shell.context.cluster.designated_controller():
            return shell.query_cib()
    except NotConnectedError:
        pass
    shell.console.error("cluster not running")
    return None


def _render(shell: CrmShell, word: str, status: bool, *, broken: bool) -> str | None:
    cib = _read_cib_at(shell, word)
    if cib is None:
        return None
    context, out, _ = shell.context.capture_output()
    inner = replace(context, cluster=CibFile(cib.text()))
    if status:
        run_program(inner, "crm_mon", ["-1", "-j"])
        return "".join(out).strip("\n")
    presenter = ConfigFormatter(cib.configuration, CibSchema(cib.root.get("validate-with") or ""))
    return "\n".join(
        presenter.format_object(item, broken=broken) for item in sort_for_display(presenter.inventory.items)
    )


def _wants_status(shell: CrmShell, arguments: list[str]) -> bool | None:
    """Return whether the arguments ask for the status; prints an error and returns None if nothing can be shown."""
    if len(shell.stack) > 2 and shell.open_draft is not None and shell.open_draft.has_changed:
        shell.console.error("please try again after committing CIB changes")
        return None
    if "html" in arguments:
        raise Unsupported(f"crm history {shell.command_name} html")
    words = list(arguments)
    while words and words[-1] == "status":
        words.pop()
    if words:
        shell.console.error(f"syntax in {shell.command_name} parsing '{' '.join(words)}'")
        return None
    return bool(arguments)


@LEVEL.command("show", "t [args ...]")
def show(shell: CrmShell, arguments: list[str]) -> bool:
    """show the configuration or status at the start of a transition: show {NUMBER|INDEX|FILE|live} [status]"""
    status = _wants_status(shell, arguments[1:])
    text = None if status is None else _render(shell, arguments[0], status, broken=True)
    shell.console.page(text or "")
    return bool(text)


@LEVEL.command("diff", "t1 t2 [args ...]")
def diff(shell: CrmShell, arguments: list[str]) -> bool:
    """compare the inputs of two transitions: diff {NUMBER|INDEX|FILE|live} {NUMBER|INDEX|FILE|live} [status]"""
    status = _wants_status(shell, arguments[2:])
    if status is None:
        return False
    texts = [_render(shell, word, status, broken=False) for word in arguments[:2]]
    if texts[0] is None or texts[1] is None:
        return False
    if status:
        texts = [_strip_summary(text) for text in texts if text is not None]
    old, new = ((text or "").split("\n") for text in texts)
    changes = difflib.unified_diff(old, new, arguments[0], arguments[1], n=0, lineterm="")
    shell.console.page("\n".join(changes))
    return True


def _strip_summary(text: str) -> str:
    return text.partition("\n\n")[2].lstrip("\n")
