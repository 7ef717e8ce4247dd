"""The sample solution of an incident, as the settings that each of its steps changes."""

from typing import Any, NamedTuple

from hasim.course.activities.site_settings import SiteSetting, list_changed_settings, read_site_settings
from hasim.course.exercise import Inputs
from hasim.course.goals.log_answers import read_answer
from hasim.course.solutions import is_wait
from hasim.replay.sandbox import simulate
from hasim.session import Session


class RepairStep(NamedTuple):
    """An input of a solution with the waits after it, and the settings that the input itself changes."""

    inputs: list[dict[str, Any]]
    settings: list[SiteSetting]


class SampleRepair:
    """The effect of `solution` on the broken cluster `start`.

    Attributes
    ----------
    start, solved : dict
        The settings before and after the solution.
    session : Session
        The repaired cluster.
    steps : list of RepairStep
        The steps, without the answer to the incident's question.
    settings : list of SiteSetting
        The settings that its commands leave changed.
    """

    def __init__(self, start: Session, solution: Inputs) -> None:
        self.start = before = read_site_settings(start.world)
        self.session = start
        self.steps: list[RepairStep] = []
        for data in solution:
            self.session = simulate(self.session, data, settle=False)
            after = read_site_settings(self.session.world)
            if is_wait(data):
                if self.steps:
                    self.steps[-1].inputs.append(dict(data))
            elif not read_answer(self.session.history[-1:]):
                self.steps.append(RepairStep([dict(data)], list_changed_settings(before, after)))
            before = after
        self.solved = before
        changed = [setting for setting in list_changed_settings(self.start, self.solved) if setting.kind != "resumed"]
        self.settings = [setting for setting in changed if any(setting in step.settings for step in self.steps)]
