"""Find the requirements in the text of a task that its goals do not check, and the hints that can mislead."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, Final

from hasim.core.cib import Unsupported
from hasim.course.activities.goal import read_step_hints
from hasim.course.activities.task import Task
from hasim.course.errors import TableError, describe_unknown
from hasim.course.solutions import Solution
from hasim.course.variants import Text
from hasim.replay.sandbox import simulate
from hasim.session import Session, SessionError

_PROHIBITION: Final = re.compile(
    r"""\bwithout\ (?:\w+ing|an?|another|any\w*)\b
    | \bmust\ (?:\*\*)?(?:not|never|stay|remain|keep)\b
    | (?:^|(?<=[.,:]\ )|(?<=\band\ )|(?<=\bbut\ ))(?:do\ not|don't|never|leave|keep)\b  # An imperative""",
    re.VERBOSE | re.IGNORECASE | re.MULTILINE | re.ASCII,
)
_VALUE: Final = re.compile(
    r"""`(?P<code>[^`\s=]+)`
    | (?<![\w./-])(?P<literal>
        https?://[\w./:-]*\w | /[\w./-]*\w  # A URL or a path
        | \d+(?:\.\d+){3} | \d+(?!\w|\.\d)  # An address or a number
    )""",
    re.VERBOSE | re.ASCII,
)
_UNIT: Final = "(?:ms|s|min|h)?"


def list_wrong_answers(task: Task) -> dict[str, Solution]:
    """Return the ``wrong`` answers of a task and the examples of its misconceptions, by name."""
    examples = {mistake.name: mistake.table["example"] for mistake in task.misconceptions if "example" in mistake.table}
    return examples | dict(task.variant.get("wrong", {}))


def _read_text(task: Task, tools: str) -> str:
    return Text(task.variant["text"], tools).render("en")


def find_untested_prohibitions(task: Task) -> Iterator[TableError]:
    """Yield an error for each English prohibition in a task's text that no wrong answer breaks, by ``forbids``."""
    text = _read_text(task, "crm")
    answers = list_wrong_answers(task)
    covered: set[int] = set()
    for name, quote in task.variant.get("forbids", {}).items():
        if name not in answers:
            raise TableError(("forbids", name), describe_unknown("wrong answer", name, answers))
        if quote in text:
            covered.update(range(text.index(quote), text.index(quote) + len(quote)))
        else:
            yield TableError(("forbids", name), f"the text does not contain {quote!r}")
    for match in _PROHIBITION.finditer(text):
        if match.start() not in covered:
            clause = re.split(r"[,:\n]|\.(?!\S)", text[match.start() :])[0]
            advice = f'add an answer that does as wrong.NAME, with forbids.NAME = "{clause}"'
            yield TableError(("text",), f"nothing shows that Check notices if an answer ignores {clause!r}; {advice}")


def find_unfounded_hints(task: Task, start: Session) -> Iterator[TableError]:
    """Yield an error for each hint that belongs to no goal, and each misconception that holds at the `start`."""
    hints = read_step_hints(task.variant, "en", "crm") if task.is_step else []
    for hint in hints:
        if hint.goal_number is None:
            advice = "move it to the 'hints' of the goal that it helps with"
            yield TableError(("hints",), f"the hint {hint.text!r} belongs to no goal; {advice}")
    for mistake in task.misconceptions:
        if mistake.is_present(start, task.goals, "en"):
            advice = "add a condition that shows the mistake, or make the text the 'hint' of a goal"
            yield TableError(("misconceptions", mistake.name), f"this holds before the learner does anything; {advice}")


def find_unchecked_values(task: Task, start: Session, tools: str) -> Iterator[TableError]:
    """Yield an error for each value in both the text and the solution of a task that can be changed unnoticed."""
    solution = task.list_solution(tools, start.nodes)
    values = (match["code"] or match["literal"] for match in _VALUE.finditer(_read_text(task, tools)))
    for value in dict.fromkeys(values):
        other = _choose_other_value(value)
        changed = [_replace_value(data, value, other) for data in solution]
        if changed != list(solution) and _is_accepted(task, start, changed):
            reason = f"the text asks for {value!r}, but the solution also passes with {other!r}"
            yield TableError(("goals",), f"{reason}; check that value in a goal, or take it out of the text")


def _choose_other_value(value: str) -> str:
    """Return a different value of the same kind.

    >>> [_choose_other_value(value) for value in ("15", "192.168.0.252", "/etc/motd")]
    ['22', '192.168.0.251', '/etc/motdx']
    """
    if value.isdecimal():
        return str(int(value) + max(1, int(value) // 2))
    if address := re.fullmatch(r"((?:\d+\.){3})(\d+)", value):
        return f"{address[1]}{abs(int(address[2]) - 1)}"
    return f"{value}x"


def _replace_value(data: Mapping[str, Any], value: str, other: str) -> dict[str, Any]:
    """Return an input with a value replaced wherever it is a whole word. A number may have a unit of time."""
    unit = _UNIT if value.isdecimal() else ""
    pattern = re.compile(rf"(?<![\w.-]){re.escape(value)}(?={unit}(?![\w.-]))")
    texts = {key: data[key] for key in ("run", "write", "text", "host") if key in data}
    return {**data, **{key: pattern.sub(lambda _: other, text) for key, text in texts.items()}}


def _is_accepted(task: Task, start: Session, inputs: list[dict[str, Any]]) -> bool:
    """Return whether inputs solve a task without a caution."""
    with suppress(SessionError, Unsupported):  # An input no longer fits the cluster.
        session = simulate(start, *inputs, settle=False)
        # Unlike `evaluate`, this stops at the first unmet goal, which saves the trials of the others.
        meets_all = all(goal.is_met(session) for goal in (*task.goals, *task.cautions))
        return meets_all and bool(task.evaluate(session))
    return False
