"""Update the table of misconceptions in the teacher's guide: ``python -m docs.generators.misconceptions``."""

import re
from pathlib import Path

from hasim.course import TaskExercise, load_exercises

DOCS = Path(__file__).resolve().parents[2] / "docs"
GUIDES = {"en": DOCS / "how-to/teach.md", "ja": DOCS / "how-to/teach-ja.md"}
HEADS = {"en": "| exercise | misconception | the hint |", "ja": "| 演習 | 誤解 | ヒント |"}
PLACE = re.compile(r"(<!-- misconceptions -->\n).*?(<!-- /misconceptions -->)", re.DOTALL)


def render_table(lang: str) -> str:
    """Return the table of misconceptions, with the exercise, name and hint of each."""
    rows = [
        f"| `{exercise.name}` | `{mistake.name}` | {mistake.hint.render(lang)} |"
        for exercise in load_exercises().values()
        for mistake in (exercise.misconceptions if isinstance(exercise, TaskExercise) else exercise.distractors)
    ]
    return "\n".join([HEADS[lang], "|---|---|---|", *rows, ""])


def render_guide(text: str, lang: str) -> str:
    """Return the guide with an updated table."""
    return PLACE.sub(lambda match: f"{match[1]}\n{render_table(lang)}\n{match[2]}", text)


if __name__ == "__main__":
    for lang, path in GUIDES.items():
        path.write_text(render_guide(path.read_text(encoding="utf-8"), lang), encoding="utf-8")
