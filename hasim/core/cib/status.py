"""Typed records for the node states and operation histories in the status section."""

from collections.abc import Mapping
from dataclasses import field

from hasim.core.cib.element import Element
from hasim.util.caching import cache_by_value
from hasim.util.value_class import value_class


@value_class
class HistoryEntry:
    """An entry in a resource's operation history (``lrm_rsc_op``).

    Times are in epoch seconds unless the name ends in ``_ms``, and absent numbers are -1. `other` holds the remaining
    attributes, such as digests and migration endpoints.
    """

    id: str
    operation_key: str
    operation: str
    interval_ms: int
    call_id: int
    rc: int
    status: int
    node: str = ""
    exit_reason: str = ""
    last_rc_change: int = -1
    exec_ms: int = -1
    queue_ms: int = -1
    transition_key: str = ""
    transition_magic: str = ""
    other: Mapping[str, str] = field(default_factory=dict)

    @classmethod
    def from_element(cls, element: Element) -> HistoryEntry:
        """Parse an ``lrm_rsc_op`` element; invalid numbers become -1."""
        attributes = element.attributes
        get = attributes.get
        return cls(
            id=get("id", ""),
            operation_key=get("operation_key", ""),
            operation=get("operation", ""),
            interval_ms=_parse_number(get("interval")),
            call_id=_parse_number(get("call-id")),
            rc=_parse_number(get("rc-code")),
            status=_parse_number(get("op-status")),
            node=get("on_node", ""),
            exit_reason=get("exit-reason", ""),
            last_rc_change=_parse_number(get("last-rc-change")),
            exec_ms=_parse_number(get("exec-time")),
            queue_ms=_parse_number(get("queue-time")),
            transition_key=get("transition-key", ""),
            transition_magic=get("transition-magic", ""),
            other={name: value for name, value in attributes.items() if name not in _NAMED},
        )

    @property
    def is_probe(self) -> bool:
        """Whether this is a one-time monitor, which finds out whether the resource is active."""
        return self.operation == "monitor" and self.interval_ms == 0

    @property
    def expected_rc(self) -> int:
        """The exit status that the scheduler expected, or -1 if the entry does not record it."""
        return _read_expected_rc(self.transition_key)


@cache_by_value(4096)
def _read_expected_rc(transition_key: str) -> int:
    # A transition key has the form ACTION:TRANSITION:EXPECTED_RC:CONTROLLER.
    try:
        return int(transition_key.split(":")[2])
    except IndexError, ValueError:
        return -1


_NAMED = frozenset(
    {"id", "operation_key", "operation", "interval", "call-id", "rc-code", "op-status", "on_node", "exit-reason"}
    | {"last-rc-change", "exec-time", "queue-time", "transition-key", "transition-magic"}
)


def _parse_number(text: str | None) -> int:
    if not text:
        return -1
    try:
        return int(text)
    except ValueError:
        return -1
