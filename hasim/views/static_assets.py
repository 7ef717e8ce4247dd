"""The script, style sheet and labels of the cluster view, which the widget and the incident page share."""

from pathlib import Path
from typing import Final

from hasim.i18n import translate

_STATIC: Final = Path(__file__).with_name("static")
CLUSTER_VIEW_SCRIPT: Final = "".join(
    (_STATIC / name).read_text(encoding="utf-8") for name in ("caption.js", "cluster_view.js")
)
CLUSTER_VIEW_CSS: Final = "".join(
    (_STATIC / name).read_text(encoding="utf-8") for name in ("caption.css", "cluster_view.css")
)


def get_labels(lang: str) -> dict[str, str]:
    """Return the fixed texts of the cluster view."""
    keys = {name: name for name in ("region", "gateway", "network", "hint", "events")}
    keys |= {"client": "visitor", "inactive": "nowhere", "replay": "again", "download": "keep"}
    return {name: translate(f"live.{key}", lang) for name, key in keys.items()}
