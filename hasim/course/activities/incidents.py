"""Incidents: clusters that are broken for a reason that the learner must find."""

import re
from datetime import datetime, timedelta
from functools import cached_property, partial
from itertools import pairwise
from typing import Any, Final, NamedTuple

from hasim.course.exercise import ExerciseSetup, Inputs
from hasim.course.goals.log_answers import LogAnswer, find_answer
from hasim.course.solutions import Solution, is_wait, list_items, parse_solution
from hasim.course.variants import Table, Text, select_variant
from hasim.i18n import translate
from hasim.replay.sandbox import Sandbox, simulate
from hasim.session import Session
from hasim.simulator.linux.time_formats import get_timezone

INCIDENT_PREFIX: Final = "incidents/"
"""The prefix that turns the name of a built-in incident into its activity id."""
LEVELS: Final = (1, 2, 3)
TOPICS: Final = ("resources", "constraints", "quorum", "fencing", "storage", "operations")
KINDS: Final = ("outage", "post-mortem", "risk")
HINT_STAGES: Final = ("look", "notice", "cause", "fix")


class Evidence(NamedTuple):
    """The lines of a command's output that reveal the cause of an incident."""

    node: str
    command: str
    lines: list[str]


class Incident:
    """The part of a task that describes how its cluster broke.

    The inputs of `setup` build the healthy cluster, plant the cause from `history_index` on, and expose it from
    `trigger_index` on.
    """

    def __init__(self, variant: Table, tools: str = "crm") -> None:
        base = variant["base"]  # The healthy cluster, which several incidents share.
        values = variant["values"]
        self._variant = variant
        self._tools = tools
        self._home = values["home"]  # The node that normally runs the service.

        own_setup = variant.get("setup", {})
        start = datetime.fromisoformat(values["start"]) + timedelta(seconds=int(values.get("start_second", 0)))
        settings = {"start": start.isoformat(), **base["setup"], **own_setup}
        settings["configure"] = base["setup"]["configure"] + own_setup.get("configure", "")
        self._nodes = settings["nodes"]

        # The setup has three phases: the inputs of the base, the history, and the trigger.
        inputs = list(self.parse_inputs(base.get("inputs", ())))
        self.history_index = len(inputs)
        inputs += [{"wait": 60}, *self.parse_inputs(variant.get("history", ())), {"wait": 300}]
        self.trigger_index = len(inputs)
        inputs += [*self.parse_inputs(variant["trigger"]), {"wait": int(values.get("elapsed_seconds", 60))}]
        self.setup = ExerciseSetup("two-servers", tuple(inputs), settings)

        # The "fix" hint shows the solution, so a default "look" hint keeps it from being the first one.
        self._hints = {"look": partial(translate, "incident.default_hint"), **variant.get("hints", {})}
        if "solution" in variant:
            self._hints.setdefault("fix", "")
        self.hint_stages = [stage for stage in HINT_STAGES if stage in self._hints]

    def parse_inputs(self, items: Solution, tools: str = "crm") -> Inputs:
        """Convert commands and faults to inputs. The cluster settles after each item, unless a wait separates two."""
        parts = [list(parse_solution(item, self._nodes, self._home, tools)) for item in list_items(items, tools=tools)]
        inputs: list[dict[str, Any]] = []
        nonempty_parts = [part for part in parts if part]
        for part, following in pairwise([*nonempty_parts, []]):
            is_next_to_wait = following and (is_wait(part[-1]) or is_wait(following[0]))
            inputs += part
            if not is_next_to_wait:
                inputs.append({"settle": True})
        return tuple(inputs)

    @cached_property
    def start(self) -> Session:
        """The broken cluster. It is shared, so do not modify it."""
        return self.setup.create_session()

    @cached_property
    def answer(self) -> LogAnswer | None:
        """The answer to the incident's question, if it has one."""
        return find_answer(self.start.world, **self._variant["answer"]) if "answer" in self._variant else None

    def format_text(self, value: Any, lang: str) -> str:
        """Render a text, in which ``{time}`` stands for the time of the trigger."""
        text = Text(value, self._tools).render(lang)
        if "{time}" not in text:
            return text
        # The trigger is applied to the world that the step before it has left.
        world = self.start.replay.setup_steps[self.trigger_index - 1].world
        trigger_time = datetime.fromtimestamp(world.now, get_timezone(world.timezone))
        return text.replace("{time}", f"{trigger_time:%H:%M}")

    def format_hint(self, stage: str, lang: str) -> str:
        """Return the hint for one of `hint_stages` as Markdown."""
        return self.format_text(self._hints[stage], lang)

    def format_ticket(self, lang: str) -> str:
        """Return the ticket, the request, the site notes, and any question as Markdown."""
        ticket = self.format_text(self._variant["text"], lang).strip().replace("\n", "\n> ")
        request = translate(f"incident.request.{self._variant['kind']}", lang)
        parts = [f"> {ticket}", request, self.format_text(self._variant["base"]["notes"], lang)]
        if self.answer:
            question = self.format_text(self._variant["question"], lang)
            parts.append(translate("incident.question", lang, question=question))
        return "\n\n".join(parts)

    def collect_evidence(self, tools: str = "crm") -> list[Evidence]:
        """Run the revealing commands on a copy of the broken cluster, and return their relevant lines."""
        evidence = []
        for item in list_items(self._variant.get("evidence", [])):
            node = item.get("at", self._home)
            command = select_variant(item["run"], tools=tools)
            result = Sandbox(self.start.world).run(node, command)
            lines = (result.stdout + result.stderr).splitlines()
            evidence.append(Evidence(node, command, [line for line in lines if re.search(item["match"], line)]))
        # If the incident asks a question, the log line that answers it must be part of the evidence.
        if self.answer and not any(self.answer.line in found.lines for found in evidence):
            evidence.insert(0, Evidence(self.answer.node, "journalctl", [self.answer.line]))
        return evidence

    def measure_added_downtime(self, attempt: Session) -> tuple[float, float]:
        """Return the seconds of the outages that began during an attempt, less those that would have begun anyway.

        The second value is the part of them in which the service ran on too many nodes.
        """
        seconds, duplicated = self._measure_new_outages(attempt)
        if not seconds:
            return 0.0, 0.0
        untouched = simulate(self.start, {"wait": attempt.time - self.start.time}, settle=False)
        seconds_anyway, duplicated_anyway = self._measure_new_outages(untouched)
        added = max(0.0, seconds - seconds_anyway)
        return added, min(max(0.0, duplicated - duplicated_anyway), added)

    def _measure_new_outages(self, session: Session) -> tuple[float, float]:
        """Return the seconds of the outages that began after the learner received the cluster.

        The second value is the part of them in which the service ran on too many nodes.
        """
        resources = self._variant["base"]["failover"]["resources"]
        timeline = session.replay.timeline()
        outages = sorted(timeline.select_outages(resources), key=lambda outage: outage.start)
        earlier_starts = {outage.start for outage in self.start.replay.timeline().select_outages(resources)}
        total = duplicated = 0.0
        counted_until = self.start.time
        for outage in outages:  # The outages of the resources overlap, and each second counts only once.
            end = max(counted_until, timeline.resolve_end(outage.end))
            if outage.start not in earlier_starts:
                start = max(counted_until, outage.start)
                total += end - start
                duplicated += timeline.measure_duplicated(resources, start, end)
            counted_until = end
        return total, duplicated
