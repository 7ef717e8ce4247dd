"""The sentences with which Check describes the changes to an incident, and the tests that they fail."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import product
from typing import Any, Final

from hasim.core.cib.secrets import mask_text, mask_value
from hasim.course.activities.site_settings import (
    FileVersion,
    Settings,
    SiteSetting,
    name_setting,
)
from hasim.course.goals.conditions import ConditionResult
from hasim.course.variants import Table
from hasim.i18n import format_list, join_sentences, split_sentences, translate
from hasim.i18n.display import truncate

MAX_NAMED_CHANGES: Final = 3
MAX_QUOTE_LENGTH: Final = 70
_INSPECTING_KEYS: Final = {"resource", "unit", "package", "property", "cli_constraint", "blocked"}
"""The conditions that look at a setting. What the others observe is a symptom."""
_CLIENT_COMMAND: Final = re.compile(r"curl |psql -h|mysql -h")
_GENERAL_COMMAND: Final = re.compile(r"standby|reboot|systemctl stop|--ban|target-role|> /var/www/")
"""The commands of a test that do not depend on the cause."""
_PREPARATIONS: Final = ("firewall-cmd --reload", "crm_resource --cleanup")


def name_changes(settings: Sequence[SiteSetting], now: Settings, lang: str) -> str:
    """Name the first few of some changed settings, whose values are in `now`."""
    places: dict[tuple[str, str], list[str]] = {}
    for setting in settings:
        is_implied = setting.name == "corosync" and setting._replace(name="pacemaker") in settings
        if not is_implied:
            places.setdefault(_name_change(setting, now.get(setting), lang), []).append(setting.place)
    names = []
    named = list(places.items())[:MAX_NAMED_CHANGES]
    named.sort(key=lambda item: item[0][0].startswith("removed"))  # "Removing" would seem to cover what follows it.
    for (key, name), nodes in named:
        where = format_list(sorted(set(nodes)), lang)
        names.append(translate(f"repair.change.{key}", lang, name=name, nodes=where) if key else name)
    if len(places) > MAX_NAMED_CHANGES:
        names.append(translate("repair.change.more", lang))
    return format_list(names, lang)


def _name_change(setting: SiteSetting, value: object, lang: str) -> tuple[str, str]:
    """Return the message key or "", and the name for a changed setting, with its new value if that is a text."""
    if setting.kind in ("boot", "mask"):
        return "unit", setting.name
    if setting.kind in ("package", "firewall"):
        return setting.kind, setting.name
    if setting.is_local:
        return "removed_file" if value is None else "file", setting.name
    if isinstance(value, str):
        shown = truncate(mask_value(setting.name, value), MAX_QUOTE_LENGTH)
        setting = setting._replace(name=f"{setting.name}={shown}")
    return "removed" if value is None else "", name_setting(setting, lang)


def quote_edit(settings: Iterable[SiteSetting], start: Settings, now: Settings, lang: str) -> str:
    """Say what has been done to the first edited file among some settings, or return "" if that is not one thing."""
    for setting in settings:
        old, new = start.get(setting, FileVersion("", 0)), now.get(setting)
        if not isinstance(old, FileVersion) or not isinstance(new, FileVersion):
            continue
        if setting in start and old.text == new.text:
            return translate("repair.only_mode", lang, name=setting.name)
        old_lines = {line.strip() for line in old.text.splitlines()}
        added = {line.strip() for line in new.text.splitlines()} - old_lines - {""}
        if len(added) == 1 and (line := added.pop()).isprintable() and "key" not in setting.name:
            key = "repair.comment" if line.startswith("#") else "repair.line"
            return translate(key, lang, line=truncate(_mask_line(line), MAX_QUOTE_LENGTH))
    return ""


def _mask_line(line: str) -> str:
    return line if line.startswith("token:") else mask_text(line)  # Corosync's token is a timeout.


def describe_symptom(condition: Table, finding: ConditionResult, nodes: Sequence[str], lang: str) -> str:
    """Describe an unmet condition as a client would see it, or return "" if that would point to the cause."""
    trial = tuple(data for data in finding.trial if data.get("run") not in _PREPARATIONS)
    if not all(_GENERAL_COMMAND.search(data["run"]) for data in trial if "run" in data):
        return ""
    for key, value in _iter_conditions(condition):
        command = value["run"] if isinstance(value, Mapping) and key == "probe" else value
        if key in _INSPECTING_KEYS or (key == "probe" and not _CLIENT_COMMAND.match(command)):
            return ""
    return describe_observation(condition, finding._replace(trial=trial), nodes, lang)


def describe_failover(finding: ConditionResult, lang: str) -> str:
    """Describe a failed failover test without its cause, which follows the faults and their result."""
    if not finding.trial:
        return translate("repair.no_failover", lang)
    return join_sentences(split_sentences(finding.text)[:2], lang)


def describe_observation(condition: Table, finding: ConditionResult, nodes: Sequence[str], lang: str) -> str:
    """Return what a condition has observed, followed by the steps of its test."""
    text = finding.text
    probes = (value for key, value in _iter_conditions(condition) if key == "probe" and isinstance(value, Mapping))
    for probe, node in product(probes, nodes):
        # The general sentence does not say what the command should print.
        general = translate("condition.output", lang, command=probe["run"], node=node)
        expected = re.sub(r"\(\?i\)|\^|\\s[*+]", " ", probe.get("output", "")).strip()
        if expected and not re.search(r"[\\|*]", expected):
            exact = translate("repair.output", lang, command=probe["run"], node=node, expected=expected)
            text = text.replace(general, exact)
    steps = list(filter(None, (_describe_input(data, lang) for data in finding.trial)))
    test = translate("repair.test", lang, steps=translate("list.separator", lang).join(steps)) if steps else ""
    return join_sentences([text, test], lang)


def _describe_input(data: Table, lang: str) -> str:
    if "run" in data:
        return translate("repair.test.run", lang, command=mask_text(data["run"]), node=data["at"])
    if data.get("fault") in ("cut", "heal", "power-off"):
        return translate(f"repair.test.{data['fault']}", lang, node=data.get("node", ""))
    return translate("repair.test.wait", lang, seconds=f"{data['wait']:g}") if "wait" in data else ""


def _iter_conditions(condition: Table) -> Iterator[tuple[str, Any]]:
    """Yield the keys and arguments of a condition, and of those inside it."""
    for key, value in condition.items():
        yield key, value
        if key in ("after", "not"):
            yield from _iter_conditions(value)
        elif key in ("all", "any"):
            for inner in value:
                yield from _iter_conditions(inner)
