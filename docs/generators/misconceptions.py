"""Update the table of misconceptions in the teacher's guide: ``python -m docs.generators.misconceptions``."""

import re
from pathlib import Path

from hasim.course import TaskExercise, load_exercises

DOCS = Path(__file__).resolve().parents[2] / "docs"
GUIDES = {"en": DOCS / "teachers-guide.md", "ja": DOCS / "teachers-guide-ja.md"}
HEADS = {"en": "| exercise | misconception | the hint |", "ja": "| 演習 | 誤解 | ヒント |"}
PLACE = re.compile(r"(<!-- misconceptions -->\n).*?(<!-- /misconceptions -->)", re.DOTALL)


def table(lang: str) -> str:
    """A row for each misconception: the exercise, its name, the hint."""
    rows = [
        f"| `{exercise.name}` | `{mistake.name}` | {mistake.hint.render(lang)} |"
        for exercise in load_exercises().values()
        for mistake in (exercise.misconceptions if isinstance(exercise, TaskExercise) else exercise.distractors)
    ]
    return "\n".join([HEADS[lang], "|---|---|---|", *rows, ""])


def guide(text: str, lang: str) -> str:
    """The guide with the table as it should be."""
    return PLACE.sub(lambda found: f"{found[1]}\n{table(lang)}\n{found[2]}", text)


if __name__ == "__main__":
    for lang, path in GUIDES.items():
        path.write_text(guide(path.read_text(encoding="utf-8"), lang), encoding="utf-8")
