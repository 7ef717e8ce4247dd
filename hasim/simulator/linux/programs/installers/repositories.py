"""Commands and downloads that set up package repositories. They have no effect, because there is only one catalog."""

import re

from hasim.simulator.linux.packages.manager import RPM_MARK
from hasim.simulator.linux.programs.machine_context import MachineContext
from hasim.simulator.linux.programs.program_base import command

_PROGRAMS = (
    "add-apt-repository amazon-linux-extras apt-add-repository apt-key apt-mark crb gpg subscription-manager"
    " SUSEConnect yum-config-manager"
)
_REPOSITORY_FILE = re.compile(r".*\.(rpm|deb|repo|list|asc|gpg|key)|RPM-GPG-KEY.*")


def _register(name: str) -> None:
    @command(name)
    def run(context: MachineContext, arguments: list[str]) -> int:
        return context.report_no_effect(name)


for _name in _PROGRAMS.split():
    _register(_name)


def render_download(url: str) -> str | None:
    """Return placeholder content for the URL of a package, repository file or signing key, or None for other URLs."""
    name = url.rpartition("/")[2]
    match = _REPOSITORY_FILE.fullmatch(name)
    if match is None:
        return None
    return f"{RPM_MARK}{name}\n" if match[1] in ("rpm", "deb") else f"# A stand-in for {url}\n"
