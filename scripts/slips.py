"""Generate slips: small mistakes in the commands of the core lessons.

To print the slips of a range of seeds, run `python -m scripts.slips 1-40`.
"""

import random
import re
import sys
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any

from scripts.real_nodes.course import EDITIONS, SETTLE, Lines, find_lessons, read_sections

KIND_WEIGHTS = {"omitted": 2, "one-node": 1, "wrong-node": 1, "twice": 1, "swapped": 2, "misspelled": 5}
FOLLOWING_COMMANDS = 2
"""The number of commands and faults that follow a slip, not counting those that change nothing."""
REPEAT_DISTANCE = 3
"""The maximum distance between a command and its repetition on another node, in commands."""
STATUS_COMMAND = re.compile(
    r"(crm_mon|crm_verify|crm_simulate|crm_resource --wait|crm (status|configure show|ra)|stonith_admin --history"
    r"|pcs (status|\w+ (config|list|describe|history|--full))|corosync-(cfgtool|quorumtool) -s|httpd -t|rpm -q|dpkg -l"
    r"|fence_virsh .* -o (list|status)"
    r"|systemctl (status|cat|is-\w+)|firewall-cmd --list|cat|curl|grep|journalctl|ls|md5sum|pgrep|ping|sleep)\b"
)
CLUSTER_WIDE_COMMAND = re.compile(r"crm (?!cluster)|pcs (resource|constraint|property|stonith|node)")
"""The commands that have the same effect on every node."""
WORDS = re.compile(
    r"(?:^|[;|&]+\s*|\b(?:if|then) )(?:\w+=\S+ )?"
    r"(?:(?:crm|pcs)(?: -F| -f \S+)? \S+ [a-z-]+|(?:systemctl|dnf|apt-get) \S+|tail.*|\S+)"
    r"|(?<!\S)-[a-z-]+|/dev/null|(?P<word>[A-Za-z]{2,}|\d+)"
)
"""A pattern whose group matches the parts of names and values. It skips programs, subcommands, and options."""


@dataclass(frozen=True)
class Slip:
    """A section of a lesson with one mistake.

    Both sessions start with a header, are equal before `index`, and end with a settle input soon after the slip.
    """

    seed: int
    kind: str
    """A key of `KIND_WEIGHTS`."""
    section: str
    index: int
    """The position of the original input in `unslipped`, and of whatever replaces it in `lines`."""
    original: str
    """The original input, as "NODE: COMMAND"."""
    changed: str
    """The inputs that replace it, one per line. Empty if it was omitted."""
    lines: Lines
    unslipped: Lines

    def __str__(self) -> str:
        return f"{self.kind} in {self.section}: {self.original!r} -> {self.changed!r}"


def generate_slip(seed: int) -> Slip:
    """Return the slip for a seed, which depends only on the seed and on the commands of the core lessons."""
    rng = random.Random(seed)
    (kind,) = rng.choices(list(KIND_WEIGHTS), list(KIND_WEIGHTS.values()))
    section, index = rng.choice(_list_candidates(kind))
    line, last = section[index], index
    if kind in ("omitted", "one-node"):
        changed = []
    elif kind == "wrong-node":
        changed = [line | {"at": "node2" if line["at"] == "node1" else "node1"}]
    elif kind == "twice":
        changed = [line, SETTLE, line]
    elif kind == "swapped":
        last = _list_changes(section, index + 1)[0]
        changed = [section[last], *section[index + 1 : last], line]
    else:
        changed = [line | {"run": _misspell(line["run"], rng)}]
    end = [*_list_changes(section, last + 1)[FOLLOWING_COMMANDS:], len(section)][0]
    # Status commands are kept only after the slip, where their results can differ from those of the lesson.
    before = _tidy([item for item in section[:index] if not _is_status(item) or "sleep" in item["run"]])
    after = section[last + 1 : end]
    return Slip(
        seed=seed,
        kind=kind,
        section=section[0]["course"],
        index=len(before),
        original=_format(line),
        changed="\n".join(_format(item) for item in changed if "run" in item and not _is_status(item)),
        lines=before + _tidy([*changed, *after, SETTLE]),
        unslipped=before + _tidy([*section[index : last + 1], *after, SETTLE]),
    )


def list_slipped_inputs(kind: str, solution: Lines, index: int, rng: random.Random) -> Lines:
    """Return what a learner enters instead of the input at `index` of a solution, or [] if it cannot slip that way.

    `kind` is "omitted", "misspelled", or "wrong-node".
    """
    line = solution[index]
    if _is_status(line):
        return []
    if kind == "omitted":
        return solution[index + 1 :]
    command = line.get("run", "")
    if kind == "misspelled":
        has_word = any(match["word"] for match in WORDS.finditer(command))
        return [line | {"run": _misspell(command, rng)}] if has_word else []
    key = "run" if CLUSTER_WIDE_COMMAND.match(command) else "at" if "at" in line else "node"
    swapped, count = re.subn("node[12]", lambda match: "node2" if match[0] == "node1" else "node1", line.get(key, ""))
    return [line | {key: swapped}] if count else []


def parse_seeds(text: str) -> range:
    """Return the seeds of "FIRST-LAST" or of a single number."""
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


@cache
def _list_candidates(kind: str) -> list[tuple[Lines, int]]:
    """Return the inputs that can slip in this way, counting a command that a section repeats only once."""
    candidates: dict[tuple[str, str], tuple[Lines, int]] = {}
    for lesson in find_lessons("core"):
        for section in (section for tools in EDITIONS for section in read_sections(lesson, tools)):
            for index in _list_changes(section, 1):
                is_setup = section[index]["cell"] == section[1]["cell"]
                if "run" in section[index] and not is_setup and _can_slip(kind, section, index):
                    candidates.setdefault((section[0]["course"], section[index]["run"]), (section, index))
    return list(candidates.values())


def _can_slip(kind: str, section: Lines, index: int) -> bool:
    line = section[index]
    is_local = not CLUSTER_WIDE_COMMAND.match(line["run"])
    recent = [section[position] for position in _list_changes(section[:index], 1)[-REPEAT_DISTANCE:]]
    is_repeat = is_local and any(item.get("run") == line["run"] and item["at"] != line["at"] for item in recent)
    following = [section[position] for position in _list_changes(section, index + 1)[:1]]
    return {
        "omitted": not is_repeat,
        "one-node": is_repeat,
        "wrong-node": is_local,
        "twice": True,
        "swapped": any(item.get("run", line["run"]) != line["run"] for item in following),
        "misspelled": any(match["word"] for match in WORDS.finditer(line["run"])),
    }[kind]


def _misspell(command: str, rng: random.Random) -> str:
    """Drop, double, or transpose a character of one name or value, or mistype a digit."""
    match = rng.choice([match for match in WORDS.finditer(command) if match["word"]])
    word = match["word"]
    typos = {word[:at] + word[at] + word[at:] for at in range(len(word))}
    typos |= {word[:at] + word[at + 1] + word[at] + word[at + 2 :] for at in range(len(word) - 1)}
    typos |= {word[:at] + word[at + 1 :] for at in range(len(word))}
    if word.isdigit():
        typos.add(str(int(word) + 1))
    return command[: match.start()] + rng.choice(sorted(typos - {word, ""})) + command[match.end() :]


def _is_status(line: Mapping[str, Any]) -> bool:
    return bool(STATUS_COMMAND.match(line.get("run", "")))


def _list_changes(section: Lines, start: int) -> list[int]:
    """Return the positions of the inputs that change something."""
    return [
        index
        for index, line in enumerate(section[start:], start)
        if line.keys() & {"run", "fault", "write"} and not _is_status(line)
    ]


def _tidy(lines: Lines) -> Lines:
    """Return copies of the lines without the pauses between cells and without consecutive settle inputs."""
    kept: Lines = []
    for line in lines:
        if not line.get("pause") and not ("settle" in line and kept and "settle" in kept[-1]):
            kept.append({key: value for key, value in line.items() if key != "cell"})
    return kept


def _format(line: Mapping[str, Any]) -> str:
    return f"{line['at']}: {line['run']}"


if __name__ == "__main__":
    for number in parse_seeds(sys.argv[1]):
        print(number, generate_slip(number))
