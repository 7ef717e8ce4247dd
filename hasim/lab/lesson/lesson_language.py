"""Determines the language of a lesson, and whether its class types crm or pcs."""

import locale
import os
from pathlib import Path

from hasim.i18n import LANGUAGES
from hasim.tools.equivalents.verbs import CRM, PCS


def language() -> str:
    """The language of the notebook: that of the folder it lies in (`en`, `ja-pcs`), else HASIM_LANG, else the system's.

    This way, the code cells of a lesson are the same in every language.
    """
    for name in (*_folders(), os.environ.get("HASIM_LANG", "")):
        if name.partition("-")[0] in LANGUAGES:
            return name.partition("-")[0]
    return system_language()


def tools() -> str:
    """What the class types, "crm" or "pcs": as the notebook's folder says (`en-pcs`), else HASIM_TOOLS, else crm."""
    for name in _folders():
        if name.partition("-")[0] in LANGUAGES:
            return PCS if name.endswith(f"-{PCS}") else CRM
    return PCS if os.environ.get("HASIM_TOOLS", "") == PCS else CRM


def _folders() -> tuple[str, str]:
    """The names of the folder in which the notebook lies, and of the one in which its kernel works."""
    return Path(os.environ.get("JPY_SESSION_NAME", "") or ".").parent.name, Path.cwd().name


def system_language() -> str:
    """The language of the user's system, or "en" if hasim does not support it."""
    named = next((os.environ[name] for name in ("LC_ALL", "LC_MESSAGES", "LANG") if os.environ.get(name)), "")
    found = (named or locale.getlocale()[0] or "")[:2].lower()
    return {"ja": "ja", "jp": "ja"}.get(found, "en")
