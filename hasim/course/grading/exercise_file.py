"""Find the compiled form of an instructor's lesson."""

from __future__ import annotations

from os import PathLike
from pathlib import Path

from hasim.course.lessons import COMPILED_SUFFIX, read_compiled
from hasim.course.variants import Table


def load_exercise_file(path: str | PathLike[str]) -> Table:
    """Read a compiled lesson, or the one beside a source or a notebook. Raise OSError or ExerciseError."""
    file = Path(path)
    return read_compiled(file.with_suffix(COMPILED_SUFFIX) if file.suffix in (".md", ".ipynb") else file)
