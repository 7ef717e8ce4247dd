"""Import the public names of a package on first use.

``lazy_loader`` does the same, but the core must run with the standard library alone.
"""

import sys
from collections.abc import Callable, Mapping
from importlib import import_module
from typing import Any


def defer_imports(package: str, modules: Mapping[str, str]) -> tuple[Callable[[str], Any], Callable[[], list[str]]]:
    """Return the ``__getattr__`` and ``__dir__`` of a package. `modules` maps each deferred name to its module."""

    def get_attribute(name: str) -> Any:
        if name not in modules:
            raise AttributeError(f"module {package!r} has no attribute {name!r}")
        return getattr(import_module(modules[name]), name)

    def list_names() -> list[str]:
        return sorted({*vars(sys.modules[package]), *modules})

    return get_attribute, list_names
