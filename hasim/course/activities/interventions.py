"""Tell the commands that try to change a cluster from those that only look at it."""

from hasim.course.goals.log_answers import read_answer
from hasim.course.solutions import is_wait
from hasim.explain.live.changing_commands import find_change
from hasim.replay.log.inputs import RunAction
from hasim.session import Session
from hasim.simulator.tools.runtime.program_runs import ProgramRun


def has_intervened(session: Session) -> bool:
    """Return whether a learner has tried to change anything, as opposed to looking, waiting, and answering."""
    for step in session.history:
        if not isinstance(step.input.action, RunAction):
            if not is_wait(step.input.to_json()):
                return True
        elif any(each.has_intervened or find_change(each) or is_local_edit(each) for each in step.programs):
            if not read_answer([step]):
                return True
    return False


def is_file_edit(program: ProgramRun) -> bool:
    """Return whether a program was meant to edit or remove a file whose content is among the settings."""
    is_in_place = program.name == "sed" and any(word.startswith(("-i", "--in-place")) for word in program.arguments)
    is_setting = any(word.startswith("/etc/") for word in program.arguments)
    return is_setting and (is_in_place or program.name in ("rm", "mv"))


def is_local_edit(program: ProgramRun) -> bool:
    """Return whether a program was meant to change its own machine."""
    change = find_change(program)
    is_unmasking = program.name == "systemctl" and "unmask" in program.arguments
    return bool(change and change.is_local) or is_unmasking or is_file_edit(program)
