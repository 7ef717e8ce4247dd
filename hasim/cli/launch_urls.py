"""The addresses that open a lesson for somebody who has nothing installed: Binder, a hub, JupyterLite."""

from __future__ import annotations

import re
from typing import Final, NamedTuple
from urllib.parse import quote, urlencode

BINDER: Final = "https://mybinder.org"
GITHUB: Final = "https://github.com"
PAGES_DOMAIN: Final = "github.io"
PLACEHOLDER: Final = ("OWNER", "NAME")
"""Owner and name of a project that has not been published."""

_NAME: Final = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")


class LaunchLinkError(ValueError):
    """Raised for a name or an address that cannot be part of a link."""


class LaunchLinks(NamedTuple):
    """One link for each way; `hub` is "" if no hub was given."""

    binder: str
    hub: str
    lite: str


def build_launch_links(
    owner: str, name: str, branch: str, notebook: str, *, hub: str = "", site: str = ""
) -> LaunchLinks:
    """The links to a notebook of a published project, such as "en/01-failover.ipynb".

    `hub` is the address of a JupyterHub that has nbgitpuller, `site` that of the JupyterLite site (default: the folder
    `live` of the project's own pages). Raises WaysError for a name or an address that cannot be part of a link.
    """
    for each in (owner, name):
        if not _NAME.fullmatch(each):
            raise LaunchLinkError(f"not the name of an owner or a project: {each!r}")
    if not branch or re.search(r"[\s~^:?*\[\\]|\.\.|^/|/$", branch):
        raise LaunchLinkError(f"not the name of a branch: {branch!r}")
    lesson = f"lab/tree/notebooks/{notebook}"
    binder = f"{BINDER}/v2/gh/{owner}/{name}/{quote(branch, safe='')}?{urlencode({'urlpath': lesson}, safe='/')}"
    live = _validate_url(site) if site else f"{build_pages_url(owner, name)}live"
    lite = f"{live}/lab/index.html?{urlencode({'path': notebook}, safe='/')}"
    return LaunchLinks(binder, _build_nbgitpuller_url(owner, name, branch, lesson, hub) if hub else "", lite)


def build_pages_url(owner: str, name: str) -> str:
    """The address of a published project's own pages."""
    return f"https://{owner.lower()}.{PAGES_DOMAIN}/{name}/"


def _build_nbgitpuller_url(owner: str, name: str, branch: str, lesson: str, hub: str) -> str:
    """The link for a hub; nbgitpuller clones into a folder with the project's name, which the path must include."""
    inside = lesson.replace("lab/tree/", f"lab/tree/{name}/", 1)
    asked = {"repo": f"{GITHUB}/{owner}/{name}", "branch": branch, "urlpath": inside}
    return f"{_validate_url(hub)}/hub/user-redirect/git-pull?{urlencode(asked)}"


def _validate_url(given: str) -> str:
    if not re.fullmatch(r"https?://[^\s/?#]+(/[^\s?#]*)?", given):
        raise LaunchLinkError(f"not the address of a server: {given!r} (such as https://hub.example.org)")
    return given.rstrip("/")


def find_repository(text: str) -> tuple[str, str]:
    """The owner and name of the repository that a project's description names; `PLACEHOLDER` if there is none."""
    found = re.search(rf"{re.escape(GITHUB)}/([\w.-]+)/([\w.-]+)", text)
    return (found[1], found[2]) if found else PLACEHOLDER
