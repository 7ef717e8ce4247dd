"""Localized descriptions of the records in a cluster's history."""

from hasim.core.cib.score import format_score
from hasim.i18n import translate
from hasim.simulator.engine import EventRecord
from hasim.simulator.linux.storage.drbd import SplitBrainRecord
from hasim.simulator.stack.status import records


def describe_record(record: EventRecord, lang: str = "en") -> str:
    """Describe a record in one sentence."""
    return record.text if lang == "en" else translate_record(record, lang)


def translate_record(record: EventRecord, lang: str) -> str:
    """Build a record's description from the message catalog, which is used even for English."""
    key, values = _select_message(record, lang)
    return translate(f"event.{key}", lang, **{"node": record.node, **record.details, **values})


def describe_kind(kind: str, lang: str = "en") -> str:
    """Return the localized name of a record kind, or `kind` itself if it is unknown."""
    return translate(f"kind.{kind}", lang) if kind in list_kinds() else kind


def list_kinds(base: type[EventRecord] = EventRecord) -> set[str]:
    """Return the kinds of all record types that derive from `base`."""
    own = {base.kind} if hasattr(base, "kind") else set()
    return own.union(*map(list_kinds, base.__subclasses__()))


def _select_message(record: EventRecord, lang: str) -> tuple[str, dict[str, str]]:
    """Return the message key, and the values that it needs in addition to the fields of the record."""
    key, values = record.kind, {}
    match record:
        case records.FaultRecord():
            key = f"fault.{record.fault}"
        case records.KillRecord(died=True):
            key = "died"
        case records.KillRecord() if record.pid is not None:
            key = "killed.pid"
        case records.PanicRecord(message=None):
            key = "panic.fenced" if record.process is None else "panic.fail-fast"
        case records.PanicRecord():
            key = "panic.message"
        case records.WatchdogRecord() if record.why:
            key = f"watchdog.{record.why}"
        case records.MembershipRecord():
            key = "membership.left" if record.left else "membership.joined"
            values = {"members": ", ".join(record.members), "names": ", ".join(record.left or record.joined)}
        case records.QuorumRecord():
            key = "quorum.gained" if record.quorate else "quorum.lost"
        case records.NodeLossRecord():
            key = "node-lost.orderly" if record.orderly else "node-lost.gone"
        case records.OperationResultRecord(operation="monitor", interval=0):
            key, values = "operation", {"task": "probe"}
        case records.OperationResultRecord():
            key, values = "operation", {"task": record.operation}
        case records.OperationStartRecord():
            values = {"task": record.operation}
        case records.FailCountRecord():
            key = "fail-count.lost" if record.forgotten else key
            values = {"count": format_score(record.value)}
        case records.AttributeRecord():
            key = "attribute.deleted" if record.value is None else "attribute.set"
        case records.FenceSuccessRecord():
            key = key if record.delegate else "fenced.unknown"
            values = {"by": record.delegate}
        case records.TransitionRecord():
            actions = records.format_actions(record.actions)
            key = key if actions else "transition.monitors_only"
            values = {"actions": actions}
        case records.TransitionEndRecord():
            key = f"transition-end.{record.end}"
        case records.ClientRecord():
            seen = ", ".join(translate(f"event.client.{word}", lang) for word in record.seen.split(", "))
            servers = translate("list.last_separator", lang).join(record.servers)
            values = {"seen": seen, "servers": servers or translate("event.client.no_server", lang)}
        case records.DoubleMountRecord() | SplitBrainRecord():
            values = {"other": next(name for name in record.nodes if name != record.node)}
    return key, values
