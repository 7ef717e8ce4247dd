"""Settings of Python's garbage collector for work that builds many short-lived cycles, as a scheduler run does."""

import gc
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

YOUNG_OBJECTS: Final = 50_000
"""The new objects that start a collection. With the default, a large working set survives into the old generation."""


@contextmanager
def collect_rarely() -> Iterator[None]:
    """Collect less often in a ``with`` block. Unlike disabling the collector, this keeps the memory bounded."""
    young, *older = gc.get_threshold()
    if not 0 < young < YOUNG_OBJECTS:
        yield
        return
    gc.set_threshold(YOUNG_OBJECTS, *older)
    try:
        yield
    finally:
        gc.set_threshold(young, *older)
