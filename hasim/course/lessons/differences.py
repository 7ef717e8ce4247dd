"""The differences between a learner's cluster and the recorded one, which the text of a lesson describes."""

import re
from collections.abc import Iterator
from typing import Final

from hasim.core.cib.score import format_score
from hasim.i18n import format_list, translate
from hasim.i18n.display import truncate
from hasim.replay.log.steps import Step
from hasim.simulator.stack import World
from hasim.simulator.stack.status.cluster_status import find_running, get_current_cib, read_fail_counts, read_statuses

_MAX_QUOTE_LENGTH: Final = 90
"""The number of characters of a command that a notice quotes."""
_LOG_ENTRY: Final = re.compile(r"[A-Z][a-z]{2} \d+ \d\d:\d\d:\d\d")
_SENDER: Final = re.compile(r"\b(client|origin)=\S+")
"""The program and the node that sent a request. They depend on how and where the learner typed it."""
_DC: Final = re.compile(r"Current DC: \S+")
"""The name of the DC, which is compared with the status if it matters."""
_DATE: Final = re.compile(r"Last change:.*|([A-Z][a-z]{2} +){1,2}\d+ \d\d:\S+|\w+ \d{4}-\d\d-\d\d")
_RULE: Final = re.compile(r"^\s+(rule |Rule:)", re.MULTILINE)
"""The start of a rule, as crm and pcs list it."""
_WORD: Final = re.compile(r"[A-Za-z0-9-]+")
_FINAL_VALUE: Final = re.compile(r":\s+(-?\d+)\s*$")


def describe_output_difference(step: Step, recorded: Step, lang: str) -> str:
    """Return a sentence about a command that does not print what the text may rely on, or ""."""
    if _has_recorded_output(step, recorded):
        return ""
    return translate("lesson.differs.output", lang, command=_quote_command(step))


def _has_recorded_output(step: Step, recorded: Step) -> bool:
    """Return whether a command prints the lines of its recorded output.

    Further lines are harmless, unless the text can refer to the output as empty or as a single line. Even a single
    line may be joined by lines that name an id that only the learner's configuration has.
    """
    lines = _list_output_lines(step)
    expected = _list_output_lines(recorded)
    if lines == expected:
        return True
    # A constraint that the learner wrote as a rule is listed in another layout, which cannot be compared by line.
    if _RULE.search(step.result.stdout) and not _RULE.search(recorded.result.stdout):
        return True
    # A log also shows how the earlier steps were solved, which is up to the learner. Only its last entry is required.
    is_log = all(_LOG_ENTRY.match(line) for line in expected)
    required = expected[-1:] if is_log else expected
    # The learner may have chosen other ids, so ignore the words that only the recorded ids have.
    id_words = _list_id_words(step.world)
    recorded_id_words = _list_id_words(recorded.world)
    renamed = recorded_id_words - id_words
    words_by_line = {line: _list_words(line, step.world) for line in lines}
    # Pair each recorded line with the shortest unused line that has all its words in order.
    unmatched = sorted(lines, key=lambda line: len(words_by_line[line]))
    for expected_line in required:
        words = [word for word in _list_words(expected_line, recorded.world) if word not in renamed]
        matches = (line for line in unmatched if _is_subsequence(words, words_by_line[line]))
        match = next(matches, None)
        if match is None:
            return False
        unmatched.remove(match)
    if expected:
        # A listing may also show what the learner's own solution has added, such as a second constraint.
        added = id_words - recorded_id_words
        unmatched = [line for line in unmatched if added.isdisjoint(_WORD.findall(line))]
    return not unmatched or len(expected) > 1


def describe_exit_difference(step: Step, recorded: Step, lang: str) -> str:
    """Return a sentence about an input that does not have its recorded exit status, or ""."""
    if step.result.exit == recorded.result.exit:
        return ""
    key = "lesson.differs.fails" if step.result.exit else "lesson.differs.succeeds"
    return translate(key, lang, command=_quote_command(step))


def _quote_command(step: Step) -> str:
    data = step.input.to_json()
    return truncate(data.get("run") or data.get("write", ""), _MAX_QUOTE_LENGTH)


def _is_subsequence(words: list[str], others: list[str]) -> bool:
    """Return whether all words occur among `others` in the same order."""
    remaining = iter(others)
    return all(word in remaining for word in words)


def _list_output_lines(step: Step) -> list[str]:
    """Return the lines that an input has printed, with single spaces and without blank lines."""
    lines = f"{step.result.stdout}\n{step.result.stderr}".splitlines()
    return [" ".join(line.split()) for line in lines if line.strip()]


def _list_words(line: str, world: World) -> list[str]:
    """Return the words of an output line that stay the same from one run to the next.

    Most words with digits are times, process IDs, and counters. The exceptions are the name of a node, and a value
    after a label, such as a score. An operation such as ``httpd_monitor_10000`` counts as three words.
    """
    text = line
    for pattern in (_DATE, _SENDER, _DC):
        text = pattern.sub("", text)
    words = _WORD.findall(text)
    stable = [word for word in words if word in world.machines or not re.search(r"\d", word)]
    return stable + _FINAL_VALUE.findall(line)


def _list_id_words(world: World) -> set[str]:
    """Return the words that make up the ids in the cluster's configuration."""
    cib = get_current_cib(world)
    elements = cib.configuration.walk() if cib else ()
    return {word for element in elements for word in _WORD.findall(element.id)}


def describe_status_differences(world: World, recorded: World, lang: str, *, with_dc: bool) -> Iterator[str]:
    """Yield a clause for each difference in the status, with causes before their likely effects."""
    yield from _describe_machines(world, recorded, lang)
    statuses = read_statuses(world)
    pairs = [(statuses[node], expected) for node, expected in read_statuses(recorded).items() if node in statuses]
    for status, expected in pairs:
        for node, state in status.nodes.items():
            if expected.nodes.get(node, state) != state:
                yield translate("lesson.differs.node", lang, node=node, yours=state, theirs=expected.nodes[node])
    yield from _describe_resources(world, recorded, lang)
    yield from _describe_fail_counts(world, recorded, lang)
    for status, expected in pairs:
        if with_dc and status.dc and expected.dc and status.dc != expected.dc:
            yield translate("lesson.differs.dc", lang, yours=status.dc, theirs=expected.dc)
    yield from _describe_units(world, recorded, lang)


def _describe_machines(world: World, recorded: World, lang: str) -> Iterator[str]:
    """Yield a clause for each difference in the power state, the firewalls, and the network faults."""
    for node, machine in world.machines.items():
        expected = recorded.machines.get(node, machine)
        if machine.on != expected.on:
            yield translate("lesson.differs.on" if machine.on else "lesson.differs.off", lang, node=node)
        if machine.chains != expected.chains:
            yield translate("lesson.differs.firewall", lang, node=node)
    for fault in ("cuts", "unplugged", "unreachable", "down"):
        if getattr(world.network, fault) != getattr(recorded.network, fault):
            yield translate("lesson.differs.network", lang)


def _describe_resources(world: World, recorded: World, lang: str) -> Iterator[str]:
    """Yield a clause for each resource that is missing, is additional, or runs on other nodes than recorded."""
    running = find_running(world)
    expected = find_running(recorded)
    for resource in running | expected:
        if resource not in running:
            yield translate("lesson.differs.missing", lang, resource=resource)
        elif resource not in expected:
            yield translate("lesson.differs.extra", lang, resource=resource)
        else:
            absent = [node for node in expected[resource] if node not in running[resource]]
            surplus = [node for node in running[resource] if node not in expected[resource]]
            if absent:
                yield translate("lesson.differs.stopped", lang, name=resource, nodes=format_list(absent, lang))
            elif surplus:
                yield translate("lesson.differs.running", lang, name=resource, nodes=format_list(surplus, lang))


def _describe_fail_counts(world: World, recorded: World, lang: str) -> Iterator[str]:
    """Yield a clause for each different fail count of a resource that has failed in the recording."""
    counts = read_fail_counts(world)
    expected_counts = read_fail_counts(recorded)
    failed = {resource for resource, _ in expected_counts}  # The text says nothing about the other fail counts.
    for resource, node in sorted({*counts, *expected_counts}):
        yours = format_score(counts.get((resource, node), 0))
        theirs = format_score(expected_counts.get((resource, node), 0))
        if yours != theirs and resource in failed:
            yield translate("lesson.differs.fail_count", lang, resource=resource, node=node, yours=yours, theirs=theirs)


def _describe_units(world: World, recorded: World, lang: str) -> Iterator[str]:
    """Yield a clause for each systemd unit that is active in only one of the clusters."""
    for node, machine in world.machines.items():
        expected = recorded.machines.get(node, machine)
        for unit in sorted({*machine.units, *expected.units}):
            is_active = machine.is_active(unit)
            if is_active != expected.is_active(unit):
                key = "lesson.differs.running" if is_active else "lesson.differs.stopped"
                yield translate(key, lang, name=unit, nodes=node)
