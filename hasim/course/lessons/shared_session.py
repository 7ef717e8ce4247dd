"""The URL of a shared session, and the cell that opens it. See also ``frontend/src/extension/share_link.ts``."""

from typing import Final
from urllib.parse import urlencode

from hasim.course.lessons.compiled import Edition
from hasim.replay.files.share_link import MAX_CHARACTERS, LinkError

SHARED_FOLDER: Final = "hasim-shared"
MAX_REDIRECTED_CHARACTERS: Final = 2_000
"""The limit for Binder and hubs, where a URL may have to fit in a proxy's header buffer or in a login cookie."""


def build_session_url(service: str, base_url: str, encoded: str, edition: Edition) -> str:
    """Return the URL that opens the result of `Session.to_link`. Raise LinkError if it is too long for the service.

    `service` is "binder", "hub", "lite", or "local". For Binder, `base_url` includes the repository.
    """
    # A login form would drop a fragment. The session comes last, so that any truncation damages it.
    query = urlencode({"edition": str(edition), "hasim": encoded})
    suffix, limit = {
        "binder": ("?" + urlencode({"urlpath": f"lab?{query}"}), MAX_REDIRECTED_CHARACTERS),
        "hub": (f"/hub/user-redirect/lab?{query}", MAX_REDIRECTED_CHARACTERS),
        "lite": (f"/lab/index.html?{query}", MAX_CHARACTERS),
        "local": (f"/lab?{query}", MAX_CHARACTERS),
    }[service]
    url = base_url.rstrip("/") + suffix
    if len(url) > limit:
        raise LinkError(f"the URL has {len(url)} characters; the limit is {limit}")
    return url


def format_session_cell(file_name: str) -> str:
    """Return the cell that opens a session file in the notebook's folder. The name must not need escaping."""
    return f'from hasim.lab import open_playground; open_playground(session="{file_name}")'
