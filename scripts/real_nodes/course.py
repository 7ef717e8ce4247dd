"""Convert lessons, the solutions of tasks, and incidents to sessions that real nodes can play.

A lesson has one session per section, which is a run of cells that use the same cluster. Each input has the id of its
cell under the key `cell`, and the header has the name of the section under the key `course`.
"""

import hashlib
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from hasim.course import Task, load_exercises
from hasim.course.activities.factory import build_task
from hasim.course.activities.incidents import INCIDENT_PREFIX
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import GUIDED_NOTEBOOKS, Lesson
from hasim.course.lessons.project import build_sample_project
from hasim.course.lessons.registry import get_table, require_id
from hasim.course.variants import select_variant
from hasim.export.script import FILE_NAME, export_script
from hasim.replay.log.inputs import FORMAT_VERSION, JOINED_KEY
from hasim.replay.log.steps import SETUP_KEY
from hasim.simulator.linux.os_profile import DEFAULT_PROFILE, PROFILES
from scripts import ROOT
from scripts.real_nodes.compare import RESULT_KEYS
from scripts.real_nodes.validation import UnplayableSessionError

Lines = list[dict[str, Any]]
"""The header and the inputs of a session."""
FOLDER = ROOT / "tests" / "data" / "course-sessions"
SLIP_FOLDER = FOLDER.with_name("slip-sessions")
EDITIONS = ("crm", "pcs")
SETTLE = {"settle": True}
DRILL: tuple[Mapping[str, Any], ...] = (
    *({"at": node, "run": "pkill -9 {}"} for node in ("node1", "node2")),
    *({"fault": fault, "node": node} for node in ("node1", "node2") for fault in ("power-off", "power-on")),
    *({"fault": fault, "between": ["node1", "node2"]} for fault in ("cut", "heal")),
)
"""A killed web server and a power loss on each node, followed by a partition."""
PAGE_REQUEST = {"at": "node1", "run": "curl -fs -m 5 http://192.168.0.203/ | grep -c node", "match": "."}
"""A request that prints 1 if either node serves the page of the sample project."""
FENCING_METHODS = ("virsh", "project")
INTERRUPTED = 130
"""The exit status of a script that Ctrl+C has stopped."""
UNINTERRUPTED = r"else$|fi$|done$|#|until |export |unset |exit_if|cibadmin --query|crm configure|pcs -f"
"""The lines before which a stop is impossible or adds nothing, such as edits of the copy of the CIB."""


def find_lessons(name: str) -> list[Lesson]:
    """Return the lessons for a number, a name with or without its number, "core", or "all"."""
    found = [
        lesson
        for lesson in GUIDED_NOTEBOOKS
        if name in ("all", lesson.name, lesson.name.partition("-")[2], str(lesson.number), f"{lesson.number:02}")
        or (name == "core" and lesson.is_core)
    ]
    if not found:
        raise UnplayableSessionError(f"there is no lesson {name!r}")
    return found


def read_sections(lesson: Lesson, tools: str) -> list[Lines]:
    """Return the sessions of an edition of a lesson, including the solutions of its "Your turn" steps."""
    path = get_builtin_path(lesson.name, tools)
    sections: list[Lines] = []
    for cell in parse_cells(path.read_text(encoding="utf-8")) if path.exists() else ():
        if cell.header:
            sections.append(_start_session(cell.header, f"{lesson.name}-{tools}-{len(sections) + 1}", cell.id))
        sections[-1] += _label(cell.inputs, cell.id)
    return [_end_session(lines) for lines in sections]


def list_solutions(tools: str) -> dict[str, str]:
    """Return the name of the solution in an edition for each task of the core lessons.

    The editions share a solution that does not use crmsh.
    """
    tasks = {name: task.list_solution() for name, task in load_exercises().items() if isinstance(task, Task)}
    return {
        name: f"{name}:pcs" if tools == "pcs" and re.search(r"\bcrm ", json.dumps(solution)) else name
        for lesson in find_lessons("core")
        for name, solution in tasks.items()
        if name.partition("/")[0] in lesson.topics
    }


def read_task(name: str) -> Lines:
    """Return the session that solves a task. `ID:NAME` selects "pcs" or one of its alternative solutions."""
    exercise, _, variant = name.partition(":")
    task = load_exercises().get(exercise)
    alternatives = task.variant.get("alternatives", {}) if task else {}
    if not isinstance(task, Task) or variant not in ("", "pcs", *alternatives):
        raise UnplayableSessionError(f"there is no solution {name!r}")
    solution = (
        task.parse_inputs(alternatives[variant]) if variant in alternatives else task.list_solution(variant or "crm")
    )
    setup = task.setup
    header = {"hasim": FORMAT_VERSION, "scenario": setup.scenario, **setup.settings, SETUP_KEY: setup.inputs}
    lines = _start_session(header, "task-" + name.replace("/", "-").replace(":", "-"), "setup")
    return _end_session(lines + _label(solution, "solution"))


def read_incident(name: str, tools: str) -> Lines:
    """Return the session that causes, examines, and repairs an incident with seed 0, and then moves the service.

    The output of an input with the key `match` is compared on the lines that match this regular expression.
    """
    try:
        name = require_id(name, "incident")
    except KeyError as error:
        raise UnplayableSessionError(error.args[0]) from None
    table = get_table(name)
    fixed = {"prefix": "node", "start_second": 0, "elapsed_seconds": 60}  # A recording answers no question.
    exercise = build_task(name, {**table, "values": table["values"] | fixed}, 0)
    setup, values = exercise.setup, exercise.values
    evidence = [
        {"at": item.get("at", values["home"]), "run": select_variant(item["run"], tools=tools), "match": item["match"]}
        for item in exercise.variant["evidence"]
    ]
    node = evidence[0]["at"]  # The other nodes may be off.
    request = {"at": node, "run": f"curl -fs -m 5 http://{values['ip']}/", "match": "."}
    assert exercise.incident is not None
    repair = exercise.incident.parse_inputs(exercise.variant["solution"], tools)  # The times in an answer would differ.
    move = {"at": node, "run": f"crm_resource --move --resource {values['vip']}"}
    header = {"hasim": FORMAT_VERSION, "scenario": setup.scenario, **setup.settings, SETUP_KEY: setup.inputs}
    return [
        *_start_session(header, f"incident-{name.removeprefix(INCIDENT_PREFIX)}-{tools}", "setup"),
        *_label([SETTLE, request], "symptom"),
        *_label(evidence, "evidence"),
        *_label([*repair, request], "solution"),
        *_label([move, SETTLE, request], "switchover"),
    ]


def read_script(tools: str, fencing: str) -> Lines:
    """Return the session that runs the exported script of the sample project on new servers.

    As a learner would, it first edits the variables. `fencing` is the value of the variable FENCING. With the
    default, each stage is interrupted at each of its stops in turn before it runs to the end. Otherwise, `create` is
    interrupted at its password prompt, and then given a wrong password.
    """
    sample = build_sample_project(tools)
    text = export_script(sample.world, tools, "en").text
    # Without its comments, the script keeps its digest when they are reworded.
    text = re.sub(r"(?m)^ *# .*\n", "", text)
    domains = {"NODE1_DOMAIN": "vm-b", "NODE2_DOMAIN": "vm-a"}
    for name, value in {"FENCING": fencing, **domains}.items():
        text = re.sub(rf"(?m)^{name}=.*", f"{name}={value}", text)
    header = {
        "hasim": FORMAT_VERSION,
        "scenario": "bare",
        "os": sample.replay.header["os"],
        "domains": [*domains.values()],
    }
    run = f"HACLUSTER_PASSWORD=practice SWITCH_PASSWORD=apc bash {FILE_NAME}"
    text, stops = add_stops(text)

    def repeat(node: str, stage: str) -> Lines:
        command = f"{run} {stage} >> {stage}.log 2>&1"
        interrupted = [f"STOP={number} {command}" for number in stops[stage]] if fencing == "virsh" else []
        if fencing != "virsh" and stage == "create":
            interrupted = [
                f"{command.replace(' SWITCH_PASSWORD=apc', '')} < /dev/null",
                command.replace("=apc", "=typo"),
            ]
        return [{"at": node, "run": line} for line in (*interrupted, command)]

    inputs = [
        *({"at": node, "write": f"/root/{FILE_NAME}", "text": text} for node in sample.nodes),
        *(line for node in sample.nodes for line in repeat(node, "prepare")),
        *repeat("node1", "create"),
        SETTLE,
        *({"at": node, "run": f"{run} prepare"} for node in sample.nodes),
        PAGE_REQUEST,
    ]
    lines = [*_start_session(header, f"script-{tools}-{fencing}", "setup"), *_label(inputs, "script")]
    return add_drill(lines, PAGE_REQUEST)


def add_stops(script: str) -> tuple[str, dict[str, list[int]]]:
    """Make a script exit with `INTERRUPTED` before the command whose number is in the variable STOP.

    Returns the new script, and the numbers of the commands of each stage. A compound command counts as one, and
    so does a run of commands that `UNINTERRUPTED` matches, together with the command before it.
    """
    stops: dict[str, list[int]] = {}

    def edit_stage(stage: re.Match[str]) -> str:
        numbers = stops[stage[1]] = []

        def add_stop(match: re.Match[str]) -> str:
            if match[0].startswith("<<"):
                return match[0]
            numbers.append(len(numbers) + 1)
            return f'    [ "${{STOP:-}}" != {numbers[-1]} ] || exit {INTERRUPTED}\n'

        return re.sub(rf"(?ms)<<EOF$.*?^EOF$|^(?= {{4}}(?!{UNINTERRUPTED})\S)", add_stop, stage[0])

    return re.sub(r"(?ms)^(prepare|create)\(\) \{$.*?^\}\n\n", edit_stage, script), stops


def add_drill(lines: Lines, *checks: Mapping[str, Any]) -> Lines:
    """Return a session that continues with the faults in `DRILL`, and runs the `checks` after each."""
    header, *inputs = lines
    process = PROFILES.get(header.get("os", ""), DEFAULT_PROFILE).apache.process
    drill = [{**fault, "run": fault["run"].format(process)} if "run" in fault else fault for fault in DRILL]
    faults = _label((line for fault in drill for line in (fault, SETTLE, *checks)), "drill")
    return [header | {"course": f"{header['course']}-drill"}, *inputs, *faults]


def compute_digest(lines: Sequence[Mapping[str, Any]]) -> str:
    """Return a hash of a session's header and inputs, which ignores names and recorded results."""
    ignored = (*RESULT_KEYS, "about", "course", "cell")
    inputs = [{key: value for key, value in line.items() if key not in ignored} for line in lines]
    return hashlib.sha256(json.dumps(inputs, sort_keys=True).encode()).hexdigest()[:8]


def _start_session(header: Mapping[str, Any], name: str, cell: str) -> Lines:
    """Return the first lines of a session, in which the hidden set-up inputs are ordinary inputs."""
    settings = {key: value for key, value in header.items() if key != SETUP_KEY}
    return [settings | {"course": name}, *_label(header.get(SETUP_KEY, ()), cell)]


def _end_session(lines: Lines) -> Lines:
    return lines if "settle" in lines[-1] else [*lines, SETTLE | {"cell": lines[-1].get("cell", "start")}]


def _label(inputs: Iterable[Mapping[str, Any]], cell: str) -> Lines:
    return [{key: value for key, value in line.items() if key != JOINED_KEY} | {"cell": cell} for line in inputs]
