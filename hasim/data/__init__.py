"""Tables in TOML files, and the files of the simulated machines in ``rootfs``. Each is read on first use.

Names are always constants of the package, never input, so the simulation still cannot reach other files of the host.
"""

from __future__ import annotations

import re
import tomllib
from functools import cache
from pkgutil import get_data  # Unlike importlib.resources, it does not import zipfile and tempfile at start-up.
from typing import Any


@cache
def load_toml(name: str) -> dict[str, Any]:
    """Return the content of ``NAME.toml``. The result is shared, so do not modify it."""
    return tomllib.loads(_read_text(f"{name}.toml"))


@cache
def split_toml(name: str) -> dict[str, str]:
    """Return the unparsed body of each table ``["key"]`` of a file that is too large to parse at start-up."""
    _, *parts = re.split(r'\n\["(.+)"\]\n', _read_text(f"{name}.toml"))
    return dict(zip(parts[::2], parts[1::2], strict=True))


def read_rootfs(path: str, **values: str) -> str:
    """Return the text of a machine's file, with each ``@NAME@`` replaced by the argument ``name``."""
    text = _read_text(f"rootfs{path}")
    for name, value in values.items():
        text = text.replace(f"@{name.upper()}@", value)
    return text


@cache
def _read_text(name: str) -> str:
    return (get_data(__name__, name) or b"").decode()
