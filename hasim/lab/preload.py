"""Import large libraries in short steps, so that a kernel with a single thread can respond to clicks in between.

An import cannot be paused, but most of a first import is spent compiling, which can be done one file at a time.
"""

import asyncio
import dis
import logging
import py_compile
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from importlib.util import resolve_name
from types import CodeType
from typing import Final

from hasim.lab.notebook import get_parent_message

SLICE_SECONDS: Final = 0.05
"""The working time after which the next step waits for the event loop."""
PAUSE_SECONDS: Final = 0.005
MESSAGE_PAUSE_SECONDS: Final = 0.3
"""The pause after a message from the page. JupyterLite sends the next one only when the kernel has answered."""


async def preload_modules(names: Sequence[str]) -> None:
    """Compile and import modules in the given order. A failure is left for the code that uses them to report."""
    header = get_parent_message().get("header")
    start = time.monotonic()
    try:
        for _ in _import_in_steps(names):
            if time.monotonic() - start < SLICE_SECONDS:
                continue
            await asyncio.sleep(PAUSE_SECONDS)
            # A new header means that the page has sent a message during the pause. More may follow.
            if get_parent_message().get("header") != header:
                await asyncio.sleep(MESSAGE_PAUSE_SECONDS)
            header = get_parent_message().get("header")
            start = time.monotonic()
    except Exception:
        logging.getLogger("hasim").debug("Preloading failed", exc_info=True)


def _import_in_steps(names: Sequence[str]) -> Iterator[None]:
    """Compile and then import modules, yielding after each file or import."""
    specs: dict[str, ModuleSpec | None] = {}
    for name in names:
        yield from _compile_in_steps(name, specs)
    for name in names:
        import_module(name)
        yield


def _compile_in_steps(name: str, specs: dict[str, ModuleSpec | None]) -> Iterator[None]:
    """Cache the bytecode of a module and of those it imports, without running them. `specs` holds the visited ones."""
    parent = name.rpartition(".")[0]
    if parent and parent not in specs:
        yield from _compile_in_steps(parent, specs)
    if name in specs:
        return
    if name in sys.modules:
        specs[name] = getattr(sys.modules[name], "__spec__", None)
        return

    # Unlike `importlib.util.find_spec`, PathFinder does not import the parent package.
    folders = getattr(specs[parent], "submodule_search_locations", None) if parent else sys.path
    specs[name] = None
    # A namespace package cannot be found before its parent is imported. Before Python 3.15, the error is a KeyError.
    with suppress(ModuleNotFoundError, KeyError):
        specs[name] = PathFinder.find_spec(name, folders or [])
    spec = specs[name]
    if spec is None or not isinstance(spec.loader, SourceFileLoader):
        return
    # An import would not write the cache, because Pyodide sets sys.dont_write_bytecode.
    if py_compile.compile(spec.loader.path, quiet=2) and (code := spec.loader.get_code(name)):
        yield
        for imported in _find_imports(code, spec.parent):
            yield from _compile_in_steps(imported, specs)


def _find_imports(code: CodeType, package: str | None) -> Iterator[str]:
    """Yield the absolute names that a module imports outside its functions. Some may be attributes, not modules."""
    instructions = [each for each in dis.get_instructions(code) if each.opname != "EXTENDED_ARG"]
    # The two instructions before IMPORT_NAME load the number of leading dots and the names after `import`.
    for level, members, instruction in zip(instructions, instructions[1:], instructions[2:], strict=False):
        if instruction.opname == "IMPORT_NAME":
            module = resolve_name("." * level.argval + instruction.argval, package)
            yield module
            yield from (f"{module}.{member}" for member in members.argval or ())
