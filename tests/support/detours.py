"""Solve a step of a core lesson by a detour, and compare the rest of the lesson with its text.

hasim decides whether to keep the cluster and what to warn about. The judgment uses none of its comparisons: outputs
must match the hand-written `CLAIMS`, and a step must show no warning if the learner can solve it.

To print each detour and the totals, run `python -m tests.support.detours SEED [PREFIX ...]`.
"""

import random
import re
import sys
import tomllib
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from copy import copy
from dataclasses import dataclass, field
from functools import lru_cache

from hasim.course import ExerciseResult, Task
from hasim.course.harm.reversals import iter_reversals
from hasim.course.lessons import obstacles
from hasim.course.lessons.checkpoints import get_builtin_path, parse_cells
from hasim.course.lessons.compiled import LESSONS
from hasim.course.lessons.continuation import ClusterProgress, Keep, Reset
from hasim.course.lessons.registry import load_step
from hasim.course.solutions import is_wait
from hasim.i18n import translate
from hasim.replay.log.board_actions import resolve_input
from hasim.replay.sandbox import hide_history, simulate
from hasim.session import Session, SessionError
from hasim.simulator.stack.status.cluster_status import read_fail_counts, read_statuses
from scripts.real_nodes.course import EDITIONS, Lines, find_lessons
from scripts.slips import list_slipped_inputs
from tests.support import ROOT

CLAIMS = tomllib.loads((ROOT / "tests/data/lesson-claims.toml").read_text(encoding="utf-8"))
OWN_NAMES = {
    r"\b(mail-prefers-node2|app-with-db|db-before-mail|prefer-node2|url\.xml|score\.xml)": r"my-\1",
    r"(mail |mail prefers node2=)300": r"\g<1>250",  # pcs derives the ID from the score.
}
"""Replacements for the names that the steps leave to the learner."""
OWN_PROJECT_NAMES = {
    r"\bswitch\b": "apc",
    r"\bvip\b": "ip",
    r"\bweb\b": "shop",
    r"(primitive|create| ip) httpd": r"\1 www",
}
OPPOSITE_FAULTS = {"power-off": "power-on", "cut": "heal", "host-down": "host-up"}


@dataclass(frozen=True)
class Place:
    """A step in an edition of a lesson, and the index of its cell."""

    lesson: str
    tools: str
    name: str
    index: int

    def __str__(self) -> str:
        return f"{self.name}-{self.tools}"


@dataclass
class Outcome:
    """What followed a detour. `reset` is the cell that restored its checkpoint, with the reason given."""

    kind: str
    inputs: list[str]
    warnings: tuple[str, ...] = ()
    reset: str = ""
    problems: list[str] = field(default_factory=list)


def list_places() -> Iterator[Place]:
    """Yield the steps of the core path in both editions."""
    for tools in EDITIONS:
        for lesson in find_lessons("core"):
            for index, cell in enumerate(parse_cells(get_builtin_path(lesson.name, tools).read_text("utf-8"))):
                if cell.kind == "step":
                    yield Place(lesson.name, tools, cell.source.split('"')[1], index)


class Walk:
    """A learner who goes from a step to the end of its cluster, and always uses their own names."""

    def __init__(self, place: Place) -> None:
        self.place = place
        self.cells = parse_cells(get_builtin_path(place.lesson, place.tools).read_text("utf-8"))
        self.is_project = "exercise" in self.cells[0].header
        opening = max(index for index in range(place.index) if self.cells[index].header)
        self.progress = copy(_replay_cluster(place.lesson, place.tools, opening))
        self.session = self.progress.get_checkpoint(place.index)
        self.progress.enter(place.index, self.session, Keep(self.session.fork()))

    def list_own_solution(self, step: Task) -> Lines:
        """Return the solution of a step with the learner's names, except for the names that the lesson has created."""
        solution = step.list_inputs(self.session, self.place.tools)
        names = OWN_PROJECT_NAMES if self.is_project else OWN_NAMES
        for data in solution:
            if re.search(" delete .*mail-", data.get("run", "")):  # The learner looks the IDs up.
                ids = [each.id for each in self.session.cib().constraints.children if each.get("rsc") == "mail"]
                data["run"] = re.sub(r"\S*mail-\S+", " ".join(ids), data["run"])
            elif "run" in data:
                for pattern, name in names.items():
                    data["run"] = re.sub(pattern, name, data["run"])
        return solution

    def answer(self, index: int, step: Task, inputs: Lines) -> ExerciseResult:
        """Enter inputs until the card closes, which it does when the step is done without a warning."""
        since = len(self.session.history)
        checkpoint = None if self.is_project else self.progress.get_checkpoint(index).world
        is_detour = index == self.place.index
        result = ExerciseResult(False)
        for count, data in enumerate(inputs, 1):
            with suppress(SessionError):  # For example, a stopped resource cannot be killed.
                self.session = simulate(self.session, resolve_input(data, self.session.world))
            if not is_detour and count < len(inputs):  # Checking the goals takes most of the time.
                continue
            attempt = hide_history(self.session, since)
            result = ExerciseResult(False)
            if all(goal.is_met(attempt) for goal in step.goals):
                result = step.evaluate_since(self.session, since, checkpoint)
                if not result.warnings:
                    break
        if result.done:
            self.progress.accept(index, self.session, self.session)
            self.progress.mark_reached(self.session)
        if result.warnings:
            obstacles.record_warning(self.session, step, since, len(self.session.history))
        return result

    def finish(self, outcome: Outcome) -> None:
        """Run the later cells until the lesson returns to its own cluster."""
        for index, cell in list(enumerate(self.cells))[self.place.index + 1 :]:
            if cell.header or outcome.reset:
                return
            if not cell.uses_lesson_cluster or cell.kind == "exercise":
                continue
            if not self.is_project:
                self._enter(index, outcome)
            if cell.kind != "step":
                outcome.problems += [f"text: {cell.id}: {claim}" for claim in self._run_example(index)]
            elif not outcome.reset:
                self._run_step(index, outcome)

    def _enter(self, index: int, outcome: Outcome) -> None:
        entry = self.progress.decide_entry(index, self.session, is_attended=self.cells[index].kind == "step")
        if isinstance(entry, Reset):
            reason = self.progress.describe_difference(index, self.session)
            outcome.reset = f"{self.cells[index].id}: {reason}"
            if not entry.follows_solution or reason == translate("lesson.differs.other", "en"):
                outcome.problems.append(f"unexplained: {outcome.reset}")
            self.session = entry.checkpoint
        self.progress.enter(index, self.session, entry)

    def _run_example(self, index: int) -> list[str]:
        """Run a worked example, and return the claims of the text that are false."""
        cell, since = self.cells[index], len(self.session.history)
        self.session = simulate(self.session, *cell.inputs, settle=False)
        self.progress.mark_reached(self.session)
        output = ""
        for data, step in zip(cell.inputs, self.session.history[since:], strict=True):
            if "run" in data:
                output += f"@{data['at']}\n{step.result.stdout}{step.result.stderr}"
        claims = CLAIMS.get(self.place.lesson, {}).get(cell.id, [])
        false = [f"{claim} is not in {output!r}" for claim in claims if not re.search(claim, output)]
        described = self.progress.get_checkpoint(index + 1)
        if not described.running().items() <= self.session.running().items():
            false.append("placement")
        if not read_fail_counts(described.world).items() <= read_fail_counts(self.session.world).items():
            false.append("fail counts")
        return false

    def _run_step(self, index: int, outcome: Outcome) -> None:
        tools, start = self.place.tools, self.session.fork()
        step = load_step(self.cells[index].source.split('"')[1], tools)
        checkpoint = None if self.is_project else self.progress.get_checkpoint(index).world
        own, sample = self.list_own_solution(step), step.list_inputs(start, tools, checkpoint)
        result = self.answer(index, step, own)
        if not result.done:
            blamed = obstacles.list_blocking_warnings(step, sample, start, len(start.history), tools)
            outcome.reset = f"{self.cells[index].id}: blocked by {blamed}"
            if not obstacles.has_warned(start):
                outcome.problems.append(f"unexplained: {outcome.reset}")
        elif sample != own and not obstacles.can_solve(step, sample, start, len(start.history)):
            # "blame" means that the card reports this as an obstacle.
            kind = "blame" if checkpoint or obstacles.has_warned(start) else "sample"
            outcome.problems.append(f"{kind}: the sample solution of {step.name} fails")
        outcome.problems += [f"blame: {step.name}: {warning}" for warning in result.warnings]


@lru_cache(maxsize=1)
def _replay_cluster(lesson: str, tools: str, opening: int) -> ClusterProgress:
    """Return the progress on a cluster. Its copies share the checkpoints."""
    cells = parse_cells(get_builtin_path(lesson, tools).read_text("utf-8"))
    mentions_dc = any(each.mentions_dc for each in LESSONS if each.name == lesson)
    progress = ClusterProgress(cells, opening, Session._from_header(cells[opening].header), mentions_dc=mentions_dc)
    progress.compute_checkpoint()
    return progress


def _list_repairs(before: Session, slipped: Lines, tools: str) -> Lines:
    """Return the inputs that take a slip back, as far as there are commands for that."""
    after = simulate(before, *slipped)
    faults = [data for data in slipped if data.get("fault") in OPPOSITE_FAULTS]
    if faults:
        return [data | {"fault": OPPOSITE_FAULTS[data["fault"]]} for data in faults]
    node = next(iter(read_statuses(after.world)), "node1")
    delete = "pcs resource delete" if tools == "pcs" else "crm -F configure delete"
    repairs = [{"at": node, "run": f"{delete} {name}"} for name in sorted(after.running().keys() - before.running())]
    after = simulate(after, *repairs)
    for at, line in iter_reversals(before.world, after.world, tools):
        # Starting the unit of a resource that the cluster has moved would be another mistake.
        if not re.match("systemctl start (apache2|httpd|mailer)", line):
            repairs.append({"at": at, "run": line})
    failed = read_fail_counts(after.world).keys() - read_fail_counts(before.world).keys()
    return repairs + [{"cleanup": resource, "node": at} for resource, at in sorted(failed)]


def _iter_slips(kind: str, start: Session, solution: Lines, rng: random.Random) -> Iterator[tuple[int, Lines]]:
    """Yield the position in the solution and the inputs of each slip of a kind."""
    if kind != "wrong-action":
        for index in rng.sample(range(len(solution)), len(solution)):
            if not is_wait(solution[index]) and (slipped := list_slipped_inputs(kind, solution, index, rng)):
                yield index, slipped
        return
    node = rng.choice(start.nodes)
    actions: Lines = [{"standby": node}, {"fault": "power-off", "node": node}]
    if resources := [name for name, nodes in start.running().items() if len(nodes) == 1]:
        actions += [{"kill": rng.choice(resources)}, {"move": rng.choice(resources), "node": node, "force": True}]
    for action in rng.sample(actions, len(actions)):
        yield 0, [action]


def _iter_answers(kind: str, walk: Walk, step: Task, rng: random.Random) -> Iterator[Lines]:
    """Yield the candidates for a detour. Some of them do not solve the step."""
    start, tools, solution = walk.session, walk.place.tools, walk.list_own_solution(step)
    if kind == "own-names":
        if solution != step.list_inputs(start, tools):
            yield solution
        return
    for index, slipped in _iter_slips(kind, start, solution, rng):
        begun, rest = [*solution[:index], *slipped], solution[index:]
        with suppress(SessionError):  # The slip is impossible on this cluster.
            repairs = _list_repairs(simulate(start, *solution[:index]), slipped, tools)
            if repairs and kind in ("wrong-node", "misspelled"):
                # The learner first enters the right command. They may never remove what a typo has left.
                yield [*begun, *rest, *(repairs if kind == "wrong-node" else [])]
            yield [*begun, *repairs, *rest]


def take_detours(place: Place, seed: int = 0) -> Iterator[Outcome]:
    """Yield the outcome of one detour of each kind that can solve a step."""
    step = load_step(place.name, place.tools)
    for kind in ("own-names", "misspelled", "wrong-node", "omitted", "wrong-action"):
        rng = random.Random(f"{place} {kind} {seed}")
        for inputs in _iter_answers(kind, Walk(place), step, rng):
            if outcome := take_detour(place, kind, inputs):
                yield outcome
                break


def take_detour(place: Place, kind: str, inputs: Lines) -> Outcome | None:
    """Answer a step and finish the lesson. Return None if the inputs do not solve the step."""
    walk = Walk(place)
    since = len(walk.session.history)
    result = walk.answer(place.index, load_step(place.name, place.tools), inputs)
    if not result.done:
        return None
    entered = [step.input.to_json() for step in walk.session.history[since:]]
    lines = [f"{data['at']}: {data['run']}" if "run" in data else str(data) for data in entered if not is_wait(data)]
    outcome = Outcome(kind, lines, result.warnings)
    if kind == "own-names":
        outcome.problems += [f"blame: {warning}" for warning in result.warnings]
    walk.finish(outcome)
    return outcome


def main(seed: str, *prefixes: str) -> None:
    """Print the detours of the steps whose "TOOLS/LESSON" has one of the prefixes, and the totals."""
    totals: Counter[str] = Counter()
    for place in list_places():
        if f"{place.tools}/{place.lesson}".startswith(prefixes or ""):
            for outcome in take_detours(place, int(seed)):
                print(place, outcome, flush=True)
                totals.update(detours=1, resets=int(bool(outcome.reset)), failed=int(bool(outcome.problems)))
                totals.update({problem.partition(":")[0] for problem in outcome.problems})
    print(dict(totals))


if __name__ == "__main__":
    main(*sys.argv[1:])
