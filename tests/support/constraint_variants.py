"""Vary the constraints and groups in the sample solution of a task, one line at a time."""

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any

CONSTRAINT = re.compile(r"(?:^|configure )(?:colocation|order|location|group|modgroup) ", re.MULTILINE)
"""Matches a crmsh command that creates a constraint, or changes a group."""

_PAIR = re.compile(r"((?:colocation|order) \S+ \S+:) (\S+) (\S+)")
_SCORE = re.compile(r"(?<= )(-?)(inf|\d+|Mandatory|Optional):")
_OTHER_SCORES = {"inf": "100", "Mandatory": "Optional", "Optional": "Mandatory"}
_GROUP = re.compile(r"(crm configure |)group \S+ (.+)")
_NEW_MEMBER = re.compile(r"(crm configure |)modgroup (\S+) add (\S+)(?: before (\S+))?")


def iter_variants(solution: Sequence[Mapping[str, Any]]) -> Iterator[tuple[str, list[Mapping[str, Any]]]]:
    """Yield a description and the inputs of each variant of a solution."""
    for index, data in enumerate(solution):
        key = "run" if "run" in data else "text"
        text = data.get(key, "")
        # A script is varied line by line. Any other file is left out as a whole.
        lines = text.splitlines() if CONSTRAINT.search(text) else [text]
        for number, line in enumerate(lines):
            if "EOF" in line:  # The delimiter of a here-document.
                continue
            for description, replacement in _vary_line(line):
                varied = "\n".join([*lines[:number], *replacement, *lines[number + 1 :]])
                changed = [{**data, key: varied}] if varied else []
                yield description, [*solution[:index], *changed, *solution[index + 1 :]]


def _vary_line(line: str) -> Iterator[tuple[str, list[str]]]:
    """Yield a description of each variant of a line, and the lines that replace it."""
    yield from _vary_command(line)
    # A group stands for a colocation and an order, each of which a learner can get wrong.
    constraints = _expand_group(line)
    for index, constraint in enumerate(constraints):
        for description, replacement in _vary_command(constraint):
            yield description, [*constraints[:index], *replacement, *constraints[index + 1 :]]


def _vary_command(line: str) -> Iterator[tuple[str, list[str]]]:
    yield f"without {line}", []
    if not CONSTRAINT.search(line):
        return
    rescored = _SCORE.sub(_change_score, line)
    for changed in dict.fromkeys([_swap_resources(line), rescored, _swap_resources(rescored)]):
        if changed != line:
            yield changed, [changed]


def _swap_resources(line: str) -> str:
    if match := _GROUP.fullmatch(line):
        return line.removesuffix(match[2]) + " ".join(reversed(match[2].split()))
    if _NEW_MEMBER.fullmatch(line):
        return line.replace(" before ", " after ")
    return _PAIR.sub(r"\1 \3 \2", line)


def _change_score(match: re.Match[str]) -> str:
    sign, score = match.groups()
    return f"{sign}{_OTHER_SCORES.get(score, 'inf')}:"


def _expand_group(line: str) -> list[str]:
    """Return the constraints that are equivalent to a new group or to a new last member. Other lines have none."""
    if match := _GROUP.fullmatch(line):
        members = match[2].split()
    elif (match := _NEW_MEMBER.fullmatch(line)) and not match[4]:
        members = [match[2], match[3]]
    else:
        return []
    constraints = []
    for first, then in pairwise(members):
        constraints.append(f"{match[1]}colocation {then}-with inf: {then} {first}")
        constraints.append(f"{match[1]}order {then}-after Mandatory: {first} {then}")
    return constraints
