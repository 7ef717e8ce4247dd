"""The recorded inputs of a lesson's cells, and the states of the cluster between them.

A checkpoint file is JSON Lines with one `RecordedCell` per code cell, starting with the set-up cell.
"""

import json
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from hashlib import sha256
from pathlib import Path
from typing import Any, Final

from hasim.core.cib import Element
from hasim.course.lessons.cell_kinds import CellKind, classify_cell
from hasim.course.lessons.differences import (
    describe_exit_difference,
    describe_output_difference,
    describe_status_differences,
)
from hasim.course.solutions import adapt_constraint_ids
from hasim.i18n import translate
from hasim.replay.log.inputs import InputAction, RunAction, SettleAction, WaitAction, parse_input
from hasim.replay.log.steps import Step
from hasim.replay.sandbox import simulate
from hasim.session import Session, SessionError
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import find_running, get_node_cib, read_fail_counts, read_statuses

FOLDER: Final = Path(__file__).parents[1] / "recordings"
"""The checkpoint files of the built-in lessons, which ``hasim build`` writes."""
SUFFIX: Final = ".checkpoints.jsonl"
_VOLATILE_FOLDERS: Final = ("/var/log/", "/var/lib/pacemaker/", "/var/lib/corosync/", "/run/", "/proc/")


@dataclass(frozen=True, slots=True)
class RecordedCell:
    """A code cell of a lesson, with the session inputs that it applies when the lesson runs undisturbed.

    `header` and `title` are set if the cell starts a new cluster for the lesson. `has_own_board` is set if it opens a
    Board that is not the lesson's, such as that of an exercise.
    """

    id: str
    source: str
    inputs: list[Mapping[str, Any]] = field(default_factory=list)
    header: Mapping[str, Any] = field(default_factory=dict)
    title: str = ""
    has_own_board: bool = False

    @property
    def kind(self) -> CellKind:
        """The role of the cell in the lesson."""
        return classify_cell(self.source)

    @property
    def uses_lesson_cluster(self) -> bool:
        """Whether the cell starts from the state that the previous cell left."""
        # One reads another lesson's notebook, and the other shows a form for the learner's own configuration.
        is_unrelated = self.source.strip() in ("export_project()", "import_cluster()")
        return not (self.header or self.has_own_board or is_unrelated)


def get_builtin_path(lesson: str, tools: str) -> Path:
    """Return the checkpoint file of a built-in lesson, such as "01-failover", for "crm" or "pcs"."""
    return FOLDER / f"{lesson}.{tools}{SUFFIX}"


def format_cells(cells: Iterable[RecordedCell]) -> str:
    """Return the text of a checkpoint file."""
    text = ""
    for cell in cells:
        row = {key: value for key, value in asdict(cell).items() if value or key in ("id", "source")}
        text += json.dumps(row, ensure_ascii=False) + "\n"
    return text


def parse_cells(text: str) -> list[RecordedCell]:
    """Parse a checkpoint file, or raise SessionError."""
    try:
        cells = [RecordedCell(**json.loads(line)) for line in text.split("\n") if line]
    except TypeError, ValueError:
        cells = []
    if not cells or not cells[0].header:  # The first cell must have the session header that starts the cluster.
        raise SessionError("not a checkpoint file")
    return cells


def replay_cells(header: Mapping[str, Any], cells: Iterable[RecordedCell]) -> Session:
    """Create a session from a header, and apply the recorded inputs of some cells to it."""
    session = Session._from_header(header)
    for cell in cells:
        for data in cell.inputs:
            session.apply(data)
    return session


class Checkpoints:
    """The states that one cluster of a lesson passes through, computed on demand.

    A position is the number of recorded inputs that have been applied. `session` supplies the initial state.
    With `is_example`, the text discusses what the inputs print, so that is part of their effect.
    Without `mentions_dc`, a trial may have another DC than the recording.
    """

    def __init__(self, session: Session, inputs: Iterable[Mapping[str, Any]], *, mentions_dc: bool) -> None:
        self._mentions_dc = mentions_dc
        self._inputs = list(inputs)
        self._actions = [parse_input(dict(data), _list_machines(data, session)).action for data in self._inputs]
        self._reference = session.fork()
        self._reference.reset()

    def advance(self) -> bool:
        """Compute one more state, and return False if all of them are known."""
        position = len(self._reference.history)
        if position >= len(self._inputs):
            return False
        self._reference.apply(self._inputs[position])
        return True

    def get(self, position: int) -> Session:
        """Return a new session in the state at a position."""
        while len(self._reference.history) < position and self.advance():
            pass
        session = self._reference.fork()
        session.replay.seek(position)
        return session.fork()

    def can_continue(self, session: Session, start: int, end: int, is_example: bool) -> bool:
        """Return whether the inputs between two positions have their recorded effect on a learner's session.

        `start` and `end` are indexes into the recorded inputs. With `is_example`, their output must match too.
        """
        shared = 0  # The number of inputs at the start of the session that are the recorded ones.
        for step, action in zip(session.history, self._actions, strict=False):
            if step.input.action != action:
                break
            shared += 1
        if shared > len(self._reference.history):  # Reuse the states that the learner has already computed.
            self._reference = session.fork()
            self._reference.replay.seek(shared)
        if shared == start == len(session.history):  # The session is exactly the lesson's own.
            return True
        # Otherwise, it must have the recorded state before the inputs and after them, and the same results.
        if summarize_state(session.world) != summarize_state(self.get(start).world):
            return False
        trial = self.try_inputs(session, start, end, is_example)
        return trial is not None and summarize_state(trial.world) == summarize_state(self.get(end).world)

    def try_inputs(self, session: Session, start: int, end: int, is_example: bool) -> Session | None:
        """Apply the inputs between two positions to a fork, and return it if it behaves as recorded, or else None.

        Only the status and the results of the commands are compared, so the configuration may differ.
        """
        if not self._matches_status(session.world, self.get(start).world):
            return None
        trial = self._apply_inputs(session, start, end, is_example)
        if self._describe_result_difference(trial, start, end, is_example):
            return None
        return trial if self._matches_status(trial.world, self.get(end).world) else None

    def describe_difference(self, session: Session, start: int, end: int, is_example: bool) -> str:
        """Return a sentence that says why `try_inputs` fails, or "" if there is none for the difference.

        It compares the status before the inputs, then their results, and then the status after them.
        """
        lang = session.lang
        recorded_before = self.get(start).world
        difference = next(
            describe_status_differences(session.world, recorded_before, lang, with_dc=self._mentions_dc), ""
        )
        if difference:
            return translate("lesson.differs.before", lang, difference=difference)
        if not self._matches_status(session.world, recorded_before):  # The inputs may not even apply.
            return ""
        trial = self._apply_inputs(session, start, end, is_example)
        if sentence := self._describe_result_difference(trial, start, end, is_example):
            return sentence
        difference = next(
            describe_status_differences(trial.world, self.get(end).world, lang, with_dc=self._mentions_dc), ""
        )
        if difference:
            return translate("lesson.differs.after", lang, difference=difference)
        return ""

    def _apply_inputs(self, session: Session, start: int, end: int, is_example: bool) -> Session:
        """Apply the inputs between two positions to a fork, and return it."""
        inputs: Sequence[Mapping[str, Any]] = self._inputs[start:end]
        if not is_example:  # An example runs as written, but the solution of a step uses the learner's IDs.
            inputs = adapt_constraint_ids(inputs, self.get(start).world, session.world)
        return simulate(session, *inputs, settle=False)

    def _matches_status(self, world: World, recorded: World) -> bool:
        """Compare two statuses, but only the fail counts of resources that have failed in the recording."""
        failed = {resource for resource, _ in read_fail_counts(recorded)}
        with_dc = self._mentions_dc
        return summarize_status(world, failed, with_dc) == summarize_status(recorded, failed, with_dc)

    def _describe_result_difference(self, trial: Session, start: int, end: int, is_example: bool) -> str:
        """Describe the first of the tried commands that does not have its recorded result, or return "".

        The history of `trial` ends with the recorded inputs from `start` to `end`. The exit status is always compared.
        With `is_example`, the lesson's text discusses the output, so that is compared too.
        """
        input_count = end - start
        tried_steps = trial.history[len(trial.history) - input_count :]
        recorded_steps = self.get(end).history[start:]
        pairs = zip(tried_steps, recorded_steps, strict=True)
        for position, (step, recorded) in enumerate(pairs, start):
            if is_example:
                sentence = describe_output_difference(step, recorded, trial.lang)
                # The output matters only if the command is run for it, and not to change something.
                if sentence and is_read_only(self.get(position).world, recorded):
                    return sentence
            if sentence := describe_exit_difference(step, recorded, trial.lang):
                return sentence
        return ""

    def find_position(self, session: Session, *, with_undone: bool = False) -> int | None:
        """Return how many of the recorded commands and faults a session has applied, or None if it has own changes.

        Waits and read-only commands are not changes.
        """
        commands = [action for action in self._actions if not _is_wait(action)]
        steps = list(session.history)
        if with_undone:
            steps += session.replay.redo_stack
        count = 0
        world = session.replay.initial_world
        for step in steps:
            if count < len(commands) and step.input.action == commands[count]:
                count += 1
            elif not (_is_wait(step.input.action) or is_read_only(world, step)):
                return None
            world = step.world
        return count

    def count_commands(self, position: int) -> int:
        """Return the number of recorded commands and faults before a position."""
        return sum(not _is_wait(action) for action in self._actions[:position])


def _list_machines(data: Mapping[str, Any], session: Session) -> Sequence[str]:
    """Return the valid machine names for an input, which may run on a guest that does not exist yet."""
    return [*session.world.machines, str(data.get("at", ""))]


def _is_wait(action: InputAction) -> bool:
    return isinstance(action, WaitAction | SettleAction)


def is_read_only(before: World, step: Step) -> bool:
    """Return whether a step is a command that has changed neither the cluster nor a file."""
    if not isinstance(step.input.action, RunAction) or summarize_state(before) != summarize_state(step.world):
        return False
    if any(record.kind == "killed" for record in step.records):  # A daemon that respawns leaves no other trace.
        return False
    return has_same_files(before, step.world)


def has_same_files(before: World, after: World) -> bool:
    """Return whether no file has changed, apart from logs and the state of daemons."""
    pairs = ((machine.files, after.machines[name].files) for name, machine in before.machines.items())
    return all(old.has_same_entries(new, *_VOLATILE_FOLDERS) for old, new in pairs)


def summarize_state(world: World) -> object:
    """Return a comparable summary of what a lesson's text relies on. It excludes times, logs, and process ids."""
    attributes = {node: view.attributes for node, view in read_statuses(world).items()}
    return summarize_status(world), summarize_configuration(world), attributes


def summarize_configuration(world: World) -> object:
    """Return a comparable summary of each node's copy of the cluster configuration."""
    copies = {node: get_node_cib(world, node) for node in world.nodes}
    return {node: _summarize_element(cib.configuration) for node, cib in copies.items() if cib is not None}


def hash_configuration(world: World) -> str:
    """Return a hash of the cluster configuration that is the same in every process."""
    return sha256(json.dumps(summarize_configuration(world), sort_keys=True).encode()).hexdigest()[:16]


def summarize_status(world: World, resources: Container[str] | None = None, with_dc: bool = True) -> object:
    """Return a comparable summary of the machines, the network, the membership, the placement, and the failures.

    If `resources` is given, the failures of other resources are left out. Without `with_dc`, so is the DC's name.
    """
    machines = {}
    for name, machine in world.machines.items():
        active_units = set(filter(machine.is_active, machine.units))
        machines[name] = machine.power, machine.chains, active_units
    statuses = {}
    for node, view in read_statuses(world).items():
        dc = view.dc if with_dc else bool(view.dc)
        membership = dc, view.quorate, view.nodes, view.settled
        failures = {name: counts for name, counts in view.failcounts.items() if resources is None or name in resources}
        statuses[node] = membership, failures
    network = replace(world.network, hypervisor_keys=frozenset())  # Each generated key is different.
    return machines, network, find_running(world), statuses


def _summarize_element(element: Element) -> object:
    """Return an element's content without the order of its constraints and the time of the last cleanup."""
    children = [_summarize_element(child) for child in element.children if child.get("name") != "last-lrm-refresh"]
    if element.tag == "constraints":
        children.sort(key=repr)
    return element.tag, sorted(element.attributes.items()), children
