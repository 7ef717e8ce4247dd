"""The script, style sheet, and labels of the cluster view."""

from pathlib import Path
from typing import Final

from hasim.i18n import translate

_STATIC: Final = Path(__file__).with_name("static")

CLUSTER_VIEW_SCRIPT: Final = (_STATIC / "cluster_view.bundle.js").read_text(encoding="utf-8")
"""``cluster_view.js`` and its imports as one ES module, built by ``npm run build``."""
CLUSTER_VIEW_CSS: Final = "".join(
    (_STATIC / f"{name}.css").read_text(encoding="utf-8") for name in ("cluster_view", "caption", "diagram")
)


def get_labels(lang: str) -> dict[str, str]:
    """Return the static labels of the cluster view."""
    names = ("region", "network", "hint", "client", "inactive", "replay", "group", "clone", "cut", "up", "dc")
    labels = {name: translate(f"diagram.{name}", lang) for name in names}
    labels |= {name: translate(f"diagram.step.{name}", lang) for name in ("back", "next", "start", "events", "now")}
    return labels | {
        "link": translate("diagram.link", lang, number="#"),
        "clear": translate("diagram.clear", lang),
        "unmove": translate("board.unmove", lang),
        "score_rule": translate("diagram.scores.rule", lang),
        "hide_scores": translate("diagram.scores.hide", lang),
    }
