"""Tests that no input, query, or plot leaves a session unusable.

Each run follows a lesson, a guide, or one of the state machine's clusters. It is disturbed with faults, repeated and
mistyped commands, and damage to the machines, and every query and plot is called in between. HASIM_INPUTS sets the
number of inputs of the long test, and `pytest --hypothesis-seed=N` sets the seed.
"""

import os
import re
import traceback
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, partial
from itertools import cycle
from operator import attrgetter
from pathlib import Path
from random import Random
from typing import Any

import matplotlib.pyplot as plt
import pytest

from hasim import Session
from hasim.course.lessons import checkpoints
from hasim.plotting.accessor import PlotAccessor
from hasim.replay.log.admin_node import read_resources
from hasim.session import SessionError
from hasim.simulator.linux.services.unitfile import list_units
from tests import support
from tests.support.guides import GUIDES, list_inputs, read_guide
from tests.support.input_strategies import COMMANDS, CONFIGURED, DAEMONS, GATEWAY

Data = Mapping[str, Any]

INPUTS = int(os.environ.get("HASIM_INPUTS", 1_000))
MAX_RUN_INPUTS = 150
QUERY_INTERVAL, PLOT_INTERVAL = 4, 100
"""The number of inputs between two queries, and between two plots."""
ODD_NUMBERS = ("①", "²", "１０", "٣", "-1", "--1", "0", "1.5", "nan", "inf", "1e999", "9" * 20, "9" * 400, "9" * 5000)
ODD_WORDS = ("''", "/", ".", "-", "a/b", "あ", "'a b'", "=", *ODD_NUMBERS[:5])
DAMAGE = """\
systemctl mask {unit}
systemctl mask --now {unit}
systemctl mask {unit}; systemctl kill -s KILL {unit}
systemctl unmask {unit}
systemctl restart {unit}
systemctl stop {unit}
systemctl enable --now {unit}
rm -f /usr/lib/systemd/system/{unit}; systemctl daemon-reload
systemctl stop --no-block {unit}; rm -f /usr/lib/systemd/system/{unit}; systemctl daemon-reload
yum remove -y {package}
yum install -y {package}
ifup {interface}
ifdown {interface}
nmcli connection up {interface}
kill -{number} 1
kill -9 {pid}
kill -STOP {pid}
pkill -9 {daemon}
rm -rf {path}
rm -rf {path}; mkdir -p {path}
rm -rf {path}; echo {number} > {path}
rm -rf {path}; ln -s {path} {path}
chmod 0 {path}
sed -i 's/[0-9][0-9]*$/{number}/' {path}
crm_resource -r {resource} -p {parameter} -v {value}
crm_resource -r {resource} -d {parameter}
crm_resource -r {resource} --meta -p {meta} -v {value}
crm_resource -r {resource} --force-start
crm_attribute -n {property} -v {value}
attrd_updater -n fail-count-{resource}#monitor_10000 -U {number}
crm_resource --cleanup""".splitlines()
META_ATTRIBUTES = ("migration-threshold", "failure-timeout", "resource-stickiness", "priority", "clone-max")
PROPERTIES = ("stonith-timeout", "batch-limit", "cluster-recheck-interval", "stonith-max-attempts", "dc-deadtime")
PLOTS = [name for name in vars(PlotAccessor) if name == "__call__" or not name.startswith("_")]
QUERIES: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("running", "events", "placement", "failcounts", "records", "replay.timeline", "diagnose"), ()),
    **dict.fromkeys(("placement_graph", "constraint_graph", "transition_graph", "dumps"), ()),
    **dict.fromkeys(("view", "cib", "scores"), ("node?",)),
    **dict.fromkeys(("why", "remedies"), ("resource", "node?")),
    "downtime": ("resource?",),
}
"""The queries of a session with their arguments. A question mark marks an optional argument."""
VERBS = {
    **dict.fromkeys(("kill", "cleanup"), ("resource", "node?")),
    **dict.fromkeys(("standby", "online"), ("node",)),
    "move": ("resource", "node"),
    "unmove": ("resource",),
}


@cache
def list_scripts() -> list[tuple[Data, list[Data]]]:
    """Return the session header and the inputs of each cluster in the lessons and guides."""
    scripts: list[tuple[Data, list[Data]]] = []
    for path in sorted(checkpoints.FOLDER.iterdir()):
        for cell in checkpoints.parse_cells(path.read_text(encoding="utf-8")):
            scripts += [(cell.header, [])] if cell.header else []
            scripts[-1][1].extend(data for data in cell.inputs if not data.get("pause"))
    for guide in map(read_guide, sorted(GUIDES.iterdir())):
        scripts.append(({"hasim": 1, **guide.arguments}, [*list_inputs(guide)]))
    for text in CONFIGURED.values():
        header = {"hasim": 1, "scenario": "two-servers", "nodes": ["node1", "node2", "node3"], "configure": text}
        scripts.append((header, [{"at": "node1", "run": line} for line in COMMANDS]))
    return scripts


def mistype(random: Random, text: str) -> str:
    """Replace a number or a word of a command or file with an unusual value."""
    pattern, values = random.choice([(r"\b\d+", ODD_NUMBERS), (r"[^\s=]+", ODD_WORDS)])
    found = list(re.finditer(pattern, text))
    if not found:
        return f"{text} {random.choice(ODD_NUMBERS)}"
    start, end = random.choice(found).span()
    return text[:start] + random.choice(values) + text[end:]


def choose_damage(random: Random, session: Session, node: str) -> str:
    """Return a command that damages a unit, package, process, file, or setting that the node has."""
    machine, cib = session.world.machines[node], session.cib(node)
    primitives = [element for element in cib.root.walk() if element.tag == "primitive"] if cib else []
    primitive = random.choice(primitives) if primitives else None
    pairs = [element for element in primitive.walk() if element.tag == "nvpair"] if primitive else []
    text = " ".join(step.input.to_json().get("run", "") for step in session.history)
    paths = re.findall(r"(?<![\w/])(?:/[\w.-]+){2,}", text)
    paths += ["/run", "/var/log", "/var/lib/pacemaker", "/etc/hosts", "/etc/corosync/corosync.conf", "/etc/httpd/run"]
    choices: dict[str, Sequence[object]] = {
        "unit": random.choice([list(machine.units), list_units(machine.files)]),
        "package": list(machine.packages),
        "interface": [interface.name for interface in machine.interfaces],
        "pid": list(machine.processes.by_pid),
        "path": paths,
        "resource": [primitive.id] if primitive else [],
        "parameter": [pair.get("name") for pair in pairs],
        "daemon": DAEMONS,
        "meta": META_ATTRIBUTES,
        "property": PROPERTIES,
        "number": ODD_NUMBERS,
        "value": ODD_NUMBERS + ODD_WORDS,
    }
    return random.choice(DAMAGE).format(**{name: random.choice(values or ["x"]) for name, values in choices.items()})


def choose_fault(random: Random, session: Session) -> Data:
    """Return a power or network fault, or its repair."""
    node, other = random.choice(list(session.world.machines)), random.choice(list(session.world.machines))
    return random.choice(
        [
            *({"fault": kind, "node": node} for kind in ("power-off", "power-on", "power-on", "unplug", "plug")),
            *({"fault": kind, "between": [node, other]} for kind in ("cut", "heal") if node != other),
            {"fault": random.choice(["host-down", "host-up"]), "host": GATEWAY},
        ]
    )


@dataclass
class Walker:
    """A driver of random sessions, which collects the undocumented errors by the place that raised them."""

    random: Random
    folder: Path
    inputs: int = 0
    calls: Counter[str] = field(default_factory=Counter)
    failures: dict[str, str] = field(default_factory=dict)
    queries: Iterator[str] = field(default_factory=partial(cycle, QUERIES))
    plots: Iterator[str] = field(default_factory=partial(cycle, PLOTS))

    def walk(self, inputs: int) -> None:
        """Apply the given number of inputs, in as many sessions as necessary."""
        while self.inputs < inputs:
            header, script = self.random.choice(list_scripts())
            session = Session._from_header({**header, "lang": self.random.choice(["en", "ja"])})
            end = min(inputs, self.inputs + MAX_RUN_INPUTS)
            for data in self.generate_inputs(session, script):
                if self.inputs == end or not self.apply(session, data):
                    break
            self.attempt(session, "wait", (30,), allowed=())

    def generate_inputs(self, session: Session, script: list[Data]) -> Iterator[Data]:
        """Yield the script's inputs, inserting disturbances after a randomly chosen position."""
        calm = self.random.randrange(len(script) + 1)
        for position, data in enumerate([*script, *[{"settle": True}] * 12]):
            yield data
            while position >= calm and self.random.random() < 0.65:
                yield self.choose_disturbance(session, script[: position + 2])

    def choose_disturbance(self, session: Session, script: list[Data]) -> Data:
        """Return a repeated or mistyped input of the script, a harmful command, a fault, or a wait."""
        random, node = self.random, self.random.choice(list(session.world.machines))
        typed = [data for data in script if "at" in data] or [{"at": node, "run": random.choice(COMMANDS)}]
        data = random.choice([typed[-1], random.choice(typed)])
        key = "run" if "run" in data else "text"
        match random.choice(["repeat", "mistype", "mistype", "damage", "damage", "command", "fault", "wait"]):
            case "repeat":
                return data
            case "mistype":
                return {**data, key: mistype(random, data[key])}
            case "damage":
                return {"at": node, "run": choose_damage(random, session, node)}
            case "command":
                return {"at": node, "run": random.choice(COMMANDS)}
            case "fault":
                return choose_fault(random, session)
        return {"wait": random.choice([0.3, 2.5, 30, 100])}

    def apply(self, session: Session, data: Data) -> bool:
        """Apply an input and make the calls that are due; return whether the input was applied."""
        self.inputs += 1
        is_applied = self.attempt(session, "apply", (data,), allowed=(SessionError,) if "fault" in data else ())
        if self.inputs % QUERY_INTERVAL == 0:
            name = next(self.queries)
            self.attempt(session, name, self.choose_arguments(session, QUERIES[name]))
        if self.inputs % PLOT_INTERVAL == 0:
            self.attempt(session, f"plot.{next(self.plots)}", ())
            plt.close("all")
        if self.random.random() < 0.01:
            name = self.random.choice(list(VERBS))
            self.attempt(session.fork(), name, self.choose_arguments(session, VERBS[name]))
        return is_applied

    def choose_arguments(self, session: Session, kinds: tuple[str, ...]) -> tuple[str, ...]:
        """Return random node and resource names, which may include a resource that does not exist."""
        names = {"node": list(session.world.machines), "resource": list(read_resources(session.world)) or ["missing"]}
        wanted = [kind for kind in kinds if not kind.endswith("?") or self.random.random() < 0.5]
        return tuple(self.random.choice(names[kind.rstrip("?")]) for kind in wanted)

    def attempt(
        self, session: Session, name: str, arguments: tuple[Any, ...], allowed: tuple[type, ...] = (SessionError,)
    ) -> bool:
        """Call a method and format its result. After an undocumented error, save the session and return False."""
        self.calls[name] += 1
        try:
            method: Callable[..., Any] = attrgetter(name)(session)
            result = method(*arguments)
            for part in result if name in ("diagnose", "remedies") else [result] * (name == "why"):
                str(part)
        except Exception as error:
            if isinstance(error, allowed):
                return True
            frame = traceback.extract_tb(error.__traceback__)[-1]
            place = f"{type(error).__name__} at {Path(frame.filename).name}:{frame.lineno}"
            if place not in self.failures:
                path = self.folder / f"failure-{len(self.failures)}.jsonl"
                session.save(path)
                stack = "".join(traceback.format_exception(error, limit=-4))
                self.failures[place] = f"{name}{arguments!r:.300} after {path}\n{stack[:2000]}"
            return False
        return True


@pytest.mark.slow
@pytest.mark.exhaustive
def test_random_inputs_and_queries_raise_only_documented_errors(tmp_path: Path) -> None:
    walker = Walker(Random(support.SEED), tmp_path)
    walker.walk(INPUTS)
    print(f"{walker.inputs} inputs; calls: {dict(walker.calls)}")
    assert not walker.failures, "\n".join(walker.failures.values())
    assert {*QUERIES, *(f"plot.{name}" for name in PLOTS)} <= set(walker.calls)
