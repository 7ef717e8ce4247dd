"""URLs that open a lesson or a session on Binder, a JupyterHub or the JupyterLite site."""

import re
from pathlib import PurePosixPath
from typing import Final, NamedTuple
from urllib.parse import quote, urlencode

BINDER: Final = "https://mybinder.org"
LOCAL_SERVER: Final = "http://localhost:8888"
GITHUB: Final = "https://github.com"
PAGES_DOMAIN: Final = "github.io"
PLACEHOLDER: Final = ("OWNER", "NAME")
"""The owner and repository name to use if the project has not been published."""

_NAME: Final = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")


class LaunchLinkError(ValueError):
    """Raised for a name or an address that cannot be part of a link."""


class LaunchLinks(NamedTuple):
    """One URL per service; it is empty if the service is not available."""

    binder: str
    hub: str
    lite: str


def build_launch_links(
    owner: str, name: str, branch: str, notebook: str, *, hub: str = "", site: str = ""
) -> LaunchLinks:
    """Return the URLs of a notebook such as "en/01-failover.ipynb" in a published repository.

    `hub` is a JupyterHub with nbgitpuller, and `site` is the JupyterLite site (default: ``live`` on GitHub Pages).
    Raises `LaunchLinkError` for an invalid name or URL.
    """
    lesson = f"lab/tree/notebooks/{notebook}"
    binder = _build_binder_url(owner, name, branch, lesson)
    live = list_service_urls(owner, name, branch, site=site)["lite"]
    lite = f"{live}/lab/index.html?{urlencode({'path': notebook}, safe='/')}"
    return LaunchLinks(binder, _build_nbgitpuller_url(owner, name, branch, lesson, hub) if hub else "", lite)


def list_service_urls(owner: str, name: str, branch: str, *, hub: str = "", site: str = "") -> dict[str, str]:
    """Return the base URL of each available service. Raises `LaunchLinkError`."""
    urls = {"binder": _build_binder_base_url(owner, name, branch)}
    if hub:
        urls["hub"] = _validate_url(hub)
    urls["lite"] = _validate_url(site) if site else f"{build_pages_url(owner, name)}live"
    urls["local"] = LOCAL_SERVER
    return urls


def build_content_links(
    owner: str, name: str, branch: str, repository: str, notebook: str, *, content_branch: str = "", hub: str = ""
) -> LaunchLinks:
    """Return the URLs at which nbgitpuller clones `repository` and opens the path `notebook` in it.

    Binder runs the image of `owner`/`name`. JupyterLite cannot clone, so it has no link. Raises `LaunchLinkError`.
    """
    if not re.fullmatch(r"https?://[^\s/?#@]+(/[\w.~-]+)+/?", repository):
        raise LaunchLinkError(f"invalid repository URL: {repository!r} (expected a URL such as {GITHUB}/you/lessons)")
    path = PurePosixPath(notebook)
    if path.suffix != ".ipynb" or path.is_absolute() or ".." in path.parts:
        raise LaunchLinkError(f"--lesson must be a path in the repository, such as week3.ipynb, not {notebook!r}")
    repository = repository.rstrip("/")
    content_branch = content_branch and _validate_branch(content_branch)
    pull = _build_pull_path(repository, str(path), content_branch)
    hub_url = f"{_validate_url(hub)}/hub/user-redirect/{pull}" if hub else ""
    # BinderHub's loading page decodes its query once more than a server does.
    binder_pull = _build_pull_path(repository, _escape_delimiters(str(path)), _escape_delimiters(content_branch))
    return LaunchLinks(_build_binder_url(owner, name, branch, binder_pull), hub_url, "")


def _build_pull_path(repository: str, notebook: str, branch: str) -> str:
    # nbgitpuller's default is the name alone, which can be that of a folder in the image, such as "notebooks".
    folder = "-".join(repository.removesuffix(".git").split("/")[-2:])
    query = {"repo": repository, "targetPath": folder, "urlpath": quote(f"lab/tree/{folder}/{notebook}")}
    return f"git-pull?{urlencode(query | ({'branch': branch} if branch else {}))}"


def _escape_delimiters(text: str) -> str:
    """Encode only the characters that would change the meaning of a URL if they were decoded too early."""
    return re.sub(r"[#%?&+]", lambda match: quote(match[0]), text)


def _build_binder_url(owner: str, name: str, branch: str, path: str) -> str:
    return f"{_build_binder_base_url(owner, name, branch)}?{urlencode({'urlpath': path}, safe='/')}"


def _build_binder_base_url(owner: str, name: str, branch: str) -> str:
    for part in (owner, name):
        if not _NAME.fullmatch(part):
            raise LaunchLinkError(f"invalid owner or repository name: {part!r}")
    reference = quote(_validate_branch(branch), safe="")
    return f"{BINDER}/v2/gh/{owner}/{name}/{reference}"


def _validate_branch(branch: str) -> str:
    if not branch or re.search(r"[\s~^:?*\[\\]|\.\.|^/|/$", branch):
        raise LaunchLinkError(f"invalid branch name: {branch!r}")
    return branch


def build_pages_url(owner: str, name: str) -> str:
    """Return the GitHub Pages URL of a repository."""
    return f"https://{owner.lower()}.{PAGES_DOMAIN}/{name}/"


def _build_nbgitpuller_url(owner: str, name: str, branch: str, lesson: str, hub: str) -> str:
    """Build the link for a hub. nbgitpuller clones into a folder with the project's name, so the path includes it."""
    cloned_path = lesson.replace("lab/tree/", f"lab/tree/{name}/", 1)
    query = {"repo": f"{GITHUB}/{owner}/{name}", "branch": branch, "urlpath": cloned_path}
    return f"{_validate_url(hub)}/hub/user-redirect/git-pull?{urlencode(query)}"


def _validate_url(url: str) -> str:
    if not re.fullmatch(r"https?://[^\s/?#]+(/[^\s?#]*)?", url):
        raise LaunchLinkError(f"invalid server URL: {url!r} (expected a URL such as https://hub.example.org)")
    return url.rstrip("/")


def find_repository(text: str) -> tuple[str, str]:
    """Return the owner and name of the first GitHub repository in `text`, or `PLACEHOLDER`."""
    match = re.search(rf"{re.escape(GITHUB)}/([\w.-]+)/([\w.-]+)", text)
    return (match[1], match[2]) if match else PLACEHOLDER
