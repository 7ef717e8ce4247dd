"""Packaged data: TOML tables and, in ``rootfs``, the files of the simulated machines.

Each file is read on first use. File names are always package constants, never user input, so the simulation cannot
reach other files on the host.
"""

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
    """Split a TOML file into the unparsed bodies of its ``["key"]`` tables, to avoid parsing it at startup."""
    _, *parts = re.split(r'\n\["(.+)"\]\n', _read_text(f"{name}.toml"))
    return dict(zip(parts[::2], parts[1::2], strict=True))


@cache
def load_table(name: str, key: str) -> dict[str, Any]:
    """Parse only the ``["key"]`` table of ``NAME.toml``. Its arrays become tuples, for use in frozen dataclasses."""
    return {field: _freeze(value) for field, value in tomllib.loads(split_toml(name)[key]).items()}


def _freeze(value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _freeze(item) for key, item in value.items()}
    return tuple(map(_freeze, value)) if isinstance(value, list) else value


def read_rootfs(path: str, **values: str) -> str:
    """Return the text of a file in ``rootfs``, replacing each ``@NAME@`` with the keyword argument ``name``."""
    text = _read_text(f"rootfs{path}")
    for name, value in values.items():
        text = text.replace(f"@{name.upper()}@", value)
    return text


@cache
def _read_text(name: str) -> str:
    return (get_data(__name__, name) or b"").decode()
