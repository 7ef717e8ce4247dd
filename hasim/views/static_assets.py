"""The script, style sheet, and labels of the cluster view."""

from pathlib import Path
from typing import Final

from hasim.i18n import translate

_STATIC: Final = Path(__file__).with_name("static")


def _concatenate(*names: str) -> str:
    return "".join((_STATIC / name).read_text(encoding="utf-8") for name in names)


CLUSTER_VIEW_SCRIPT: Final = _concatenate("diagram.js", "caption.js", "cluster_view.js")
CLUSTER_VIEW_CSS: Final = _concatenate("cluster_view.css", "caption.css", "diagram.css")


def get_labels(lang: str) -> dict[str, str]:
    """Return the static labels of the cluster view."""
    names = ("region", "network", "hint", "events", "client", "inactive", "replay", "group", "clone", "cut", "up", "dc")
    labels = {name: translate(f"diagram.{name}", lang) for name in names}
    return labels | {
        "link": translate("diagram.link", lang, number="#"),
        "score_rule": translate("diagram.scores.rule", lang),
        "hide_scores": translate("diagram.scores.hide", lang),
    }
