"""Identifies what can be selected in a picture of the cluster, as a short text.

A pick has a kind and names: `node:node1`, `resource:httpd@node1` (`resource:httpd` if it runs nowhere),
`host:192.168.0.1`, `link:node1|node2`. Names do not contain these separators, so a pick can be parsed.
"""

import re
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Pick:
    """A selection: `kind` is "node", "resource", "host" or "link"; `names` are one or two names."""

    kind: str
    names: tuple[str, ...]

    @classmethod
    def read(cls, text: str) -> "Pick":
        """Parse a pick. Raises ValueError for an invalid one."""
        kind, _, rest = text.partition(":")
        if kind not in ("node", "resource", "host", "link") or not rest:
            raise ValueError(f"not a place of a figure: {text!r}")
        return cls(kind, tuple(re.split(r"[@|]", rest)))

    def __str__(self) -> str:
        return f"{self.kind}:{('|' if self.kind == 'link' else '@').join(self.names)}"
