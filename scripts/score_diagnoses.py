"""Measure how often `Session.diagnose` names a slip: `python -m scripts.score_diagnoses 1-400 [--show]`.

The session with the slip and the session without it are compared at their end, and then after each further step of the
lesson. A slip **has a consequence** at the first of these points at which it shows a symptom that the lesson does not:

* The website is not served, a node is not online, there is no quorum, or a resource is stopped or active twice.
* A resource has a fail count, is unmanaged, or is held by a constraint that a move or ban left behind.
* The configuration has a misspelled option name, or a constraint on a misspelled node.
* A command printed an error, unless it only reads, injects a fault, or asks for a state that is already in place.

Symptoms are read from the simulation, without `hasim.explain`. The other slips are not scored. Either they leave no
trace ("harmless"), or a command was refused but the configuration is the same as in the lesson ("undone"), or
the cluster works and differs from the lesson only in what was intended ("valid").

A finding **names the slip** if it quotes the misspelled word or the slipped command, quotes a later command that was
refused because the slipped command did not create its operand, or matches the command's entry in `DIRECT_EFFECTS`.
Lessons cause faults on purpose, so the first finding that the lesson's own diagnosis lacks is scored as well.
"""

import argparse
import json
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache

from hasim import Session
from hasim.core.cib import write_xml_line
from hasim.core.cib.secrets import mask_text
from hasim.explain.explanation import Explanation
from hasim.replay.log.inputs import RunAction
from hasim.simulator.stack import Simulation
from hasim.simulator.stack.status import http_client
from hasim.simulator.stack.status.cluster_status import get_current_cib
from hasim.simulator.stack.status.service_availability import find_website
from scripts.real_nodes.course import SETTLE, Lines, find_lessons, read_sections
from scripts.slips import STATUS_COMMAND, Slip, generate_slip, parse_seeds

DIRECT_EFFECTS = {
    r"/etc/hosts": r"/etc/hosts|resolve",
    r"(dnf|apt-get) install": r"not installed|command not found",
    r"pcsd": r"pcsd is not running",
    r"passwd": r"password",
    r"firewall-cmd": r"firewall",
    r"pcs host auth": r"authenticat",
    r"cluster (setup|init|join)": r"corosync.conf does not exist|not (part of|in) the cluster|Cluster is inactive",
    r"cluster (start|enable)|systemctl (start|stop) pacemaker": r"cluster services",
    r"corosync-keygen|authkey": r"authkey|or key changed",
    r"corosync\.conf": r"corosync\.conf",
    r"systemctl restart corosync": r"has not been restarted",
    r"ssh-keygen|ssh-copy-id": r"[Ii]dentity file|login",
    r"configfile": r"[Cc]onfiguration file",
    r"httpd -k": r"httpd is (active|not running|down)",
    r"stonith-enabled": r"stonith-enabled",
    r"quorum unblock|cancel_wait_for_all": r"wait_for_all",
    r"no-quorum-policy": r"no-quorum-policy|no quorum",
    r"maintenance-mode": r"maintenance",
    r"fence_apc|fence_virsh|pcmk_delay": r"fence device|no STONITH resources|\b(switch|hypervisor)\b",
    r"qdevice|quorum device": r"quorum",
    r"node (standby|unstandby|online)": r"standby",
    r"resource (stop|start|enable|disable)": r"target-role|is running, can't delete",
    r"op monitor": r"monitor operation is configured|no recurring monitor",
    r"resource (un)?manage": r"unmanaged|is-managed",
    r"resource (move|ban|clear)": r"cli-(ban|prefer)|move or ban",
    r"cleanup|failure-timeout|migration-threshold|pkill|ip address del|rm /run": r"fail",
    r"group": r"group|colocat",
    r"location|colocation|order": r"constraint",
    r"httpd?\.conf": r"httpd?\.conf|[Cc]onfiguration file",
    r"index\.html": r"index\.html|error page",
    r"systemctl \w+ --now mailer": r"mailer",
    r"reboot": r"No route to host|closed by remote host",
    r"timeout": r"timed out|timeout",
    r"confirm|fence node|stonith fence": r"fenc",
}
"""For each kind of command, what a diagnosis says about the state that the command sets."""
CIB_REFUSAL = re.compile(r"refused: (crm (configure|resource|node)|pcs (resource|constraint|property|node))")
UNIT_REFUSAL = re.compile(r"refused: (systemctl|(crm|pcs) cluster (start|stop))")
ALREADY = re.compile(r"already (active|running)|Requested item already exists")
DEFAULTS = (("target-role", "Started"), ("standby", "off"), ("is-managed", "true"), ("maintenance", "false"))
FAULT_COMMAND = re.compile(r"\b(pkill|rm|ip address del|reboot)\b")


@dataclass(frozen=True)
class Verdict:
    """The result for a slip. With a consequence, `outcome` is "named", "named-after-lesson", "missed" or "healthy"."""

    slip: Slip
    outcome: str
    session: Session
    symptoms: frozenset[str] = frozenset()
    findings: Sequence[Explanation] = ()

    def __str__(self) -> str:
        lines = [f"=== seed {self.slip.seed}, {self.outcome}: {self.slip}"]
        for step in self.session.history[self.slip.index - 1 :]:
            if isinstance(action := step.input.action, RunAction) and not STATUS_COMMAND.match(action.line):
                lines.append(
                    f"  {action.node}# {action.line}" + (f"  [exit {step.result.exit}]" * bool(step.result.exit))
                )
            elif "fault" in step.input.to_json():
                lines.append(f"  {step.input.to_json()}")
        lines.append(f"Symptoms: {'; '.join(sorted(self.symptoms))}")
        return "\n".join([*lines, *(f"[{number}] {item}" for number, item in enumerate(self.findings, 1)), ""])


def score_slip(slip: Slip) -> Verdict:
    """Play a slip until it has a consequence, and judge the diagnosis at that point."""
    session, lesson = _play(_freeze(slip.lines[: slip.index])).fork(), _freeze(slip.unslipped)
    for line in slip.lines[slip.index :]:
        session.apply(line)
    differs = False
    for step in ([], *_list_later_steps(slip)):
        for line in step:
            session.apply(line)
        lesson += _freeze(step)
        expected = _play(lesson)
        symptoms = _list_symptoms(session, slip) - _list_symptoms(expected, slip)
        is_same = _read_settings(session) == _read_settings(expected)
        has_same_units = _list_units(session) == _list_units(expected)
        is_undone = (CIB_REFUSAL.match(item) or (UNIT_REFUSAL.match(item) and has_same_units) for item in symptoms)
        if symptoms and is_same and all(is_undone):
            return Verdict(slip, "undone", session)
        if symptoms:
            findings, own = session.diagnose(), {_identify(item) for item in expected.diagnose()}
            new = [item for item in findings if _identify(item) not in own]
            if findings and _names_slip(findings[0], slip):
                outcome = "named"
            elif new and _names_slip(new[0], slip):
                outcome = "named-after-lesson"
            else:
                outcome = "missed" if findings else "healthy"
            return Verdict(slip, outcome, session, frozenset(symptoms), findings)
        differs |= not is_same or _read_state(session) != _read_state(expected)
    return Verdict(slip, "valid" if differs else "harmless", session)


def _freeze(lines: Lines) -> tuple[str, ...]:
    return tuple(json.dumps(line) for line in lines)


@cache
def _play(lines: tuple[str, ...]) -> Session:
    """Return the session for a header and its inputs. Sessions share their prefixes, so do not change the result."""
    if len(lines) == 1:
        return Session._from_header({key: value for key, value in json.loads(lines[0]).items() if key != "course"})
    session = _play(lines[:-1]).fork()
    session.apply(json.loads(lines[-1]))
    return session


@cache
def _list_changes(name: str) -> Lines:
    """Return the inputs of a section without its status commands and pauses."""
    lesson, tools, number = name.rsplit("-", 2)
    section = read_sections(find_lessons(lesson)[0], tools)[int(number) - 1]
    lines = [{key: value for key, value in line.items() if key != "cell"} for line in section[1:]]
    return [line for line in lines if not line.get("pause") and not _is_status(line.get("run", ""))]


def _is_status(command: str) -> bool:
    return bool(STATUS_COMMAND.match(command)) and not command.startswith("sleep")


def _list_later_steps(slip: Slip) -> Iterator[Lines]:
    """Yield the rest of the section, in steps that end with a settle input."""
    played = [line for line in slip.unslipped[1:] if "settle" not in line and not _is_status(line.get("run", ""))]
    remaining, step = len(played), []
    for line in _list_changes(slip.section):
        if remaining:
            remaining -= "settle" not in line
        elif "settle" not in line:
            step.append(line)
        elif step:
            yield [*step, SETTLE]
            step = []


def _list_symptoms(session: Session, slip: Slip) -> set[str]:
    symptoms, succeeded = set(), set()
    for step in session.history:
        if isinstance(action := step.input.action, RunAction):
            is_error = step.result.stderr and (step.result.exit or "| tail" in action.line)
            # A node that fences itself closes the connection, although the command has worked.
            is_error = is_error and not ("fence" in action.line and "closed by remote host" in step.result.stderr)
            if not is_error:
                succeeded.add(action.line)
            is_in_place = (slip.kind == "twice" and action.line in succeeded) or ALREADY.search(step.result.stderr)
            if slip.kind != "misspelled" and (deletion := re.search(r" delete (.*)", action.line)):
                cib = step.world.stacks[action.node].cib
                is_in_place = is_in_place or (
                    cib and not any(cib.by_id(name) is not None for name in deletion[1].split())
                )
            if is_error and not (is_in_place or STATUS_COMMAND.match(action.line) or FAULT_COMMAND.search(action.line)):
                symptoms.add(f"refused: {action.line}")
    view, cib = session.view(), session.cib()
    if view is None or cib is None:
        return symptoms | {"no cluster", *(f"{node} is not online" for node in session.nodes)}
    symptoms |= {f"{node} is not online" for node in session.nodes if view.nodes.get(node) != "online"}
    symptoms |= {f"{name} has failed" for name, counts in view.failcounts.items() if counts}
    cloned = {item.id for clone in cib.resources.all("clone") for item in clone.walk()}
    counts = {name: len(nodes) for name, nodes in session.running().items()}
    symptoms |= {f"{name} is stopped" for name, count in counts.items() if not count}
    symptoms |= {f"{name} is active twice" for name, count in counts.items() if count > 1 and name not in cloned}
    symptoms |= set() if view.quorate else {"no quorum"}
    sim, typo = Simulation(session.world), _find_typo(slip)
    if "httpd" in session.running() and (cib := get_current_cib(sim)) and (website := find_website(cib)):
        symptoms |= set() if http_client.request_page(sim, website.address).seen == http_client.OK else {"no website"}
    for element in cib.configuration.walk():
        pair = element.get("name"), element.get("value")
        if pair in (("is-managed", "false"), ("maintenance", "true"), ("maintenance-mode", "true")):
            symptoms.add("unmanaged")
        if element.tag == "rsc_location" and element.id.startswith("cli-"):
            symptoms.add("leftover constraint")
        unknown_node = element.get("node") if element.get("node") not in session.nodes else None
        if typo and typo in re.findall(r"[A-Za-z]+|\d+", f"{pair[0] or ''} {unknown_node or ''}"):
            symptoms.add(f"misspelled name: {pair[0] or unknown_node}")
    return symptoms


def _read_settings(session: Session) -> list[str]:
    """Return the elements of the configuration, except for those that only restore a default."""
    elements = cib.configuration.walk() if (cib := session.cib()) else ()
    return [
        write_xml_line(element).partition(">")[0].rstrip("/")
        for element in elements
        if not element.tag.endswith("_attributes")
        and (element.get("name"), element.get("value")) not in DEFAULTS
        and element.get("name") != "last-lrm-refresh"
    ]


def _list_units(session: Session) -> list[set[str]]:
    return [set(filter(machine.is_active, machine.units)) for machine in session.world.machines.values()]


def _read_state(session: Session) -> object:
    view, packages = session.view(), [set(machine.packages) for machine in session.world.machines.values()]
    return view and (view.nodes, view.failcounts), session.running(), packages


def _find_typo(slip: Slip, pattern: str = r"[A-Za-z]+|\d+") -> str:
    """Return the misspelled word, or "" for another kind of slip."""
    pairs = zip(re.findall(pattern, slip.original), re.findall(pattern, slip.changed), strict=False)
    return next((typed for meant, typed in pairs if typed != meant), "") if slip.kind == "misspelled" else ""


def _identify(finding: Explanation) -> str:
    return re.sub(r"\d\d:\d\d:\d\d", "", finding.cause)


def _names_slip(finding: Explanation, slip: Slip) -> bool:
    text, original = finding.cause, slip.original.partition(": ")[2]
    typo = _find_typo(slip, r"[\w.-]+")
    if typo not in ("", "node1", "node2") and re.search(rf"(?<![\w-]){re.escape(typo)}(?![\w-])", text):
        return True
    if finding.situation.startswith("refused"):
        commands = [original, *(line.partition(": ")[2] for line in slip.changed.splitlines())]
        if any(re.fullmatch(re.sub(r"(\\\*)+", ".*", re.escape(finding.subject)), line) for line in commands):
            return True
        created = re.search(r"(?:create|primitive|group add|group|location|cib|--query >) (\S+)", original)
        text = f"{finding.fields['error']} {finding.actual_state}"  # The refused command is not an effect.
        if (created and created[1] in text) or f"`{mask_text(original)}`" in text:
            return True
    return any(re.search(command, original) and re.search(effect, text) for command, effect in DIRECT_EFFECTS.items())


def main() -> None:
    """Print the number of slips with each outcome."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", type=parse_seeds, nargs="+", help="a seed, or FIRST-LAST")
    parser.add_argument("--show", action="store_true", help="print the diagnosis of each slip that has a consequence")
    arguments = parser.parse_args()
    counts: Counter[str] = Counter()
    for seed in (seed for seeds in arguments.seeds for seed in seeds):
        verdict = score_slip(generate_slip(seed))
        counts[verdict.outcome] += 1
        if arguments.show:
            print(verdict if verdict.symptoms else f"=== seed {seed}, {verdict.outcome}: {verdict.slip}\n")
    print(dict(counts.most_common()))


if __name__ == "__main__":
    main()
