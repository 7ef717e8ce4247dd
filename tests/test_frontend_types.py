"""Tests for the files that the front end derives from Python definitions."""

from typing import Literal, NotRequired, TypedDict

from scripts.frontend_types import format_interfaces, generate_files


def test_generated_files_are_current() -> None:
    for path, text in generate_files().items():
        assert path.read_text(encoding="utf-8") == text, "run python -m scripts.frontend_types"


def test_missing_and_null_values_are_part_of_the_type() -> None:
    class Example(TypedDict):
        mode: NotRequired[Literal["a", "b"]]
        sizes: list[int | None]

    assert '  mode?: "a" | "b";\n  sizes: (number | null)[];\n' in format_interfaces([Example])
