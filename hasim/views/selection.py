"""Identifiers for the items that can be clicked or highlighted in a cluster view."""

import re
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Selection:
    """A node, resource, host or link.

    The string forms are ``node:node1``, ``resource:httpd@node1`` (``resource:httpd`` if it is stopped),
    ``host:192.168.0.1`` and ``link:node1|node2``.

    Examples
    --------
    >>> Selection.parse("resource:httpd@node1")
    Selection(kind='resource', names=('httpd', 'node1'))
    """

    kind: str
    names: tuple[str, ...]

    @classmethod
    def parse(cls, text: str) -> "Selection":
        """Parse the string form, or raise ValueError if it is malformed."""
        kind, _, names = text.partition(":")
        if kind not in ("node", "resource", "host", "link") or not names:
            raise ValueError(f"invalid selection {text!r}: expected node:, resource:, host: or link: and a name")
        return cls(kind, tuple(re.split(r"[@|]", names)))

    def __str__(self) -> str:
        return f"{self.kind}:{('|' if self.kind == 'link' else '@').join(self.names)}"
