"""Describes the records of a world in the learner's language, from their kinds and details."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from hasim.cib.score import format_score
from hasim.i18n import translate
from hasim.linux.world import EventRecord

_Told = tuple[str, Mapping[str, Any]]
"""The key of a message, and values for it in addition to the node and details of the record."""


def describe_record(record: EventRecord, lang: str = "en") -> str:
    """A record as one sentence: in English its own text, else a text made from its details.

    A kind without a translated message gets the English text.
    """
    find = _KINDS.get(record.kind)
    if lang == "en" or find is None:
        return record.text
    return translate_record(record, lang)


def translate_record(record: EventRecord, lang: str) -> str:
    """A sentence made from the details of a record, in any language. Raises KeyError for a kind without messages."""
    key, values = _KINDS[record.kind](record, lang)
    return translate(f"event.{key}", lang, **{"node": record.node, **record.details, **values})


def describe_kind(kind: str, lang: str = "en") -> str:
    """The name of a kind of record; a kind without messages is returned as it is."""
    return translate(f"kind.{kind}", lang) if kind in _KINDS else kind


def kinds() -> frozenset[str]:
    """The kinds of records that have messages."""
    return frozenset(_KINDS)


def _fault(record: EventRecord, lang: str) -> _Told:
    return f"fault.{record.details['fault']}", {}


def _killed(record: EventRecord, lang: str) -> _Told:
    return ("died" if record.details.get("died") else "killed"), {}


def _panic(record: EventRecord, lang: str) -> _Told:
    if "message" in record.details:
        return "panic.message", {}
    return ("panic.fail-fast" if "process" in record.details else "panic.fenced"), {}


def _watchdog(record: EventRecord, lang: str) -> _Told:
    why = record.details.get("why")
    return (f"watchdog.{why}" if why else "watchdog"), {}


def _membership(record: EventRecord, lang: str) -> _Told:
    joined, left = record.details["joined"], record.details["left"]
    values = {"members": ", ".join(record.details["members"]), "names": ", ".join(left or joined)}
    return ("membership.left" if left else "membership.joined"), values


def _quorum(record: EventRecord, lang: str) -> _Told:
    return ("quorum.gained" if record.details["quorate"] else "quorum.lost"), {}


def _lost(record: EventRecord, lang: str) -> _Told:
    return ("node-lost.orderly" if record.details["orderly"] else "node-lost.gone"), {}


def _operation(record: EventRecord, lang: str) -> _Told:
    task = record.details["operation"]
    return "operation", {"task": "probe" if task == "monitor" and not record.details["interval"] else task}


def _fail_count(record: EventRecord, lang: str) -> _Told:
    return ("fail-count.lost" if record.details.get("forgotten") else "fail-count"), {
        "count": format_score(record.details["value"])
    }


def _attribute(record: EventRecord, lang: str) -> _Told:
    return ("attribute.deleted" if record.details["value"] is None else "attribute.set"), {}


def _fenced(record: EventRecord, lang: str) -> _Told:
    by = record.details["delegate"]
    return ("fenced" if by else "fenced.unknown"), {"by": by}


def _transition(record: EventRecord, lang: str) -> _Told:
    actions = "; ".join(" ".join(line.split()) for line in record.details["actions"])
    return ("transition" if actions else "transition.quiet"), {"actions": actions}


def _client(record: EventRecord, lang: str) -> _Told:
    seen = ", ".join(translate(f"event.client.{word}", lang) for word in record.details["seen"].split(", "))
    servers = translate("list.last_separator", lang).join(record.details["servers"])
    return "client", {"seen": seen, "servers": servers or translate("event.client.nobody", lang)}


def _pair(record: EventRecord, lang: str) -> _Told:
    return record.kind, {"other": next(name for name in record.details["nodes"] if name != record.node)}


def _plain(record: EventRecord, lang: str) -> _Told:
    return record.kind, {}


_KINDS: Mapping[str, Callable[[EventRecord, str], _Told]] = {
    "fault": _fault,
    "killed": _killed,
    "panic": _panic,
    "watchdog": _watchdog,
    "fatal": _plain,
    "membership": _membership,
    "quorum": _quorum,
    "dc": _plain,
    "join": _plain,
    "node-lost": _lost,
    "monitor-failed": _operation,
    "operation": _operation,
    "operation-begin": lambda record, lang: ("operation-begin", {"task": record.details["operation"]}),
    "fail-count": _fail_count,
    "ban": _plain,
    "cleanup": _plain,
    "attribute": _attribute,
    "fencing": _plain,
    "fence-failed": _plain,
    "fenced": _fenced,
    "fencing-failed": _plain,
    "fenced-alive": _plain,
    "transition": _transition,
    "transition-end": lambda record, lang: (f"transition-end.{record.details['end']}", {}),
    "client": _client,
    "double-mount": _pair,
    "split-brain": _pair,
}
