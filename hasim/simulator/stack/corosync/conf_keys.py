"""All known keys of corosync.conf, and what each does in a simulated cluster.

A key is *honored* if hasim implements it, and *harmless* if it has no visible effect on membership, quorum or logs. A
key is *refused* if some of its values change behavior that hasim does not simulate; such values prevent startup.
Keys and sections that are not listed are ignored, as Corosync itself does. See corosync.conf(5) and votequorum(5).
"""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum

from hasim.core.cib import Dialect
from hasim.data import load_toml
from hasim.simulator.stack.corosync.conf import ConfSection


class KeySupport(Enum):
    """How hasim treats a key."""

    HONORED = "honored"
    HARMLESS = "harmless"
    REFUSED = "refused"


@dataclass(frozen=True, slots=True)
class ConfKey:
    """A key's support level. A refused key also lists its allowed values and the dialects that refuse it."""

    part: KeySupport
    allowed: frozenset[str] = frozenset()
    dialects: frozenset[Dialect] = frozenset(Dialect)

    def is_unsupported(self, value: str, dialect: Dialect) -> bool:
        """Return whether hasim does not model this value of the key."""
        return self.part is KeySupport.REFUSED and dialect in self.dialects and value not in self.allowed


def _load_keys() -> Iterator[tuple[str, ConfKey]]:
    for section, table in load_toml("corosync_keys").items():
        for support in (KeySupport.HONORED, KeySupport.HARMLESS):
            yield from ((f"{section}.{name}", ConfKey(support)) for name in table.get(support.value, ()))
        for name, limits in table.get("refused", {}).items():
            dialects = frozenset(map(Dialect, limits.get("dialects", Dialect)))
            yield f"{section}.{name}", ConfKey(KeySupport.REFUSED, frozenset(limits["allowed"]), dialects)


KEYS = dict(_load_keys())
"""All known keys, by path. The paths omit node and interface numbers."""


def find_unsupported_settings(tree: ConfSection, dialect: Dialect) -> Iterator[str]:
    """Yield the settings that hasim does not simulate, such as ``totem.rrp_mode: active``, in file order."""
    for path, value in iter_settings(tree):
        key = KEYS.get(path)
        if key is not None and key.is_unsupported(value, dialect):
            yield f"{path}: {value}"


def iter_settings(section: ConfSection, prefix: str = "") -> Iterator[tuple[str, str]]:
    """Yield the path and the value of every setting."""
    for key, value in section.keys.items():
        yield f"{prefix}{key}", value
    for inner in section.sections:
        yield from iter_settings(inner, f"{prefix}{inner.name}.")
