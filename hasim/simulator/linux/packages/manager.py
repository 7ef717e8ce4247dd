"""Package lookup, dependency resolution, installation and removal.

Repositories are read from the machine's /etc/yum.repos.d, so editing ``exclude=`` or ``enabled=`` takes effect.
With an OS profile, every package of the catalog is available.
"""

import re
from collections.abc import Mapping, Sequence
from configparser import ConfigParser, Error
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase

from hasim.core.cib import is_number
from hasim.simulator.linux.filesystem import FileContent, FileEntry, FileSystem
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.packages.agent_files import render_program
from hasim.simulator.linux.services.unitfile import list_enablement_links, read_unit
from hasim.util.caching import cache_by_value

REPOS = "/etc/yum.repos.d"
RPM_MARK = "\u00ed\u00ab\u00ee\u00db"
"""The magic bytes of an RPM file. In a simulated file, they are followed by the package's full name."""


@dataclass(frozen=True, slots=True)
class Package:
    """A package and everything that its installation adds to a machine.

    ``programs`` lists the paths of executables. ``files`` maps paths to contents, and ``links`` maps paths to link
    targets. ``tmpfiles`` lists the directories below /run that are needed at each boot. ``enabled`` lists the units to
    enable, and ``started`` lists the units that a package manager both enables and starts. ``users`` holds lines for
    /etc/passwd. ``size`` is in bytes.
    """

    name: str
    version: str
    repository: str = "base"
    arch: str = "x86_64"
    size: int = 100_000
    summary: str = ""
    requires: tuple[str, ...] = ()
    programs: tuple[str, ...] = ()
    files: Mapping[str, str] = field(default_factory=dict)
    directories: tuple[str, ...] = ()
    links: Mapping[str, str] = field(default_factory=dict)
    tmpfiles: tuple[str, ...] = ()
    enabled: tuple[str, ...] = ()
    users: tuple[str, ...] = ()
    started: tuple[str, ...] = ()
    owners: Mapping[str, str] = field(default_factory=dict)
    """The user to whom a directory and its contents belong, if that is not root."""

    @property
    def full_name(self) -> str:
        """The full name, in the form ``name-version-release.arch``."""
        return f"{self.name}-{self.version}.{self.arch}"

    @property
    def paths(self) -> list[str]:
        """All paths that the package owns, sorted."""
        return sorted([*self.files, *self.links, *self.programs, *self.directories])

    def matches(self, pattern: str) -> bool:
        """Return whether a name or glob selects the package, with or without its version and architecture."""
        release = self.version.partition("-")[0]
        forms = self.name, f"{self.name}.{self.arch}", f"{self.name}-{release}", f"{self.name}-{self.version}"
        if any(char in pattern for char in "*?["):
            return fnmatchcase(self.name, pattern)
        return pattern in forms or pattern == self.full_name


class PackageNotFoundError(LookupError):
    """Raised when no repository offers a package. The message is the package name."""


class MissingDependencyError(LookupError):
    """Raised when the package ``wanting`` requires the package ``needed``, which no repository offers."""

    def __init__(self, wanting: Package, needed: str) -> None:
        super().__init__(needed)
        self.wanting = wanting
        self.needed = needed


@dataclass(frozen=True, slots=True)
class InstallTransaction:
    """An installation plan: the requested packages and their dependencies, sorted by name."""

    wanted: tuple[Package, ...]
    needed: tuple[Package, ...]

    @property
    def all(self) -> tuple[Package, ...]:
        """All packages, dependencies first."""
        return (*self.needed, *self.wanted)


@cache_by_value(256)
def version_key(version: str) -> tuple[tuple[int, int | str], ...]:
    """Return a sort key in RPM's version order: digit runs compare as numbers and are newer than letters."""
    parts = re.findall(r"\d+|[A-Za-z]+", version)
    return tuple((1, int(part)) if is_number(part) else (0, part) for part in parts)


@dataclass(frozen=True, slots=True)
class YumRepository:
    """A yum repository, defined by a section of a file in /etc/yum.repos.d."""

    name: str
    enabled: bool = True
    exclude: tuple[str, ...] = ()

    def has_package(self, package: Package) -> bool:
        """Return whether the repository has the package and does not exclude it."""
        return package.repository == self.name and not _matches_any(package.name, self.exclude)


@cache_by_value(1024)
def _matches_any(name: str, patterns: tuple[str, ...]) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in patterns)


def list_repositories(files: FileSystem) -> list[YumRepository]:
    """Read the machine's repositories; raise ValueError with yum's message for an invalid file."""
    if not files.is_dir(REPOS):
        return []
    repositories: list[YumRepository] = []
    for name in files.listdir(REPOS):
        if name.endswith(".repo"):
            repositories += _sections(name, files.read(f"{REPOS}/{name}"))
    return repositories


@cache_by_value(64)
def _sections(name: str, text: str) -> tuple[YumRepository, ...]:
    parser = ConfigParser(interpolation=None, strict=False, allow_no_value=True)
    try:
        parser.read_string(text, name)
    except Error as error:
        first = str(error).splitlines()[0]
        raise ValueError(f"Config error: Error parsing repository file {REPOS}/{name}: {first}") from None
    return tuple(_section(parser, section) for section in parser.sections())


def _section(parser: ConfigParser, name: str) -> YumRepository:
    enabled = (parser.get(name, "enabled", fallback="1") or "1").strip().lower() in ("1", "yes", "true", "on")
    exclude = (parser.get(name, "exclude", fallback="") or "").replace(",", " ").split()
    return YumRepository(name, enabled, tuple(exclude))


def list_offered(
    machine: Machine, catalog: Sequence[Package], overrides: Sequence[tuple[str, bool]] = ()
) -> list[Package]:
    """Return the packages that the enabled repositories offer, newest first.

    `overrides` are pairs of a glob for repository names and whether to enable them; the last match wins.
    """
    offered = list(catalog)
    if not machine.os.is_stock:
        enabled = [
            repository
            for repository in list_repositories(machine.files)
            if [repository.enabled, *(on for glob, on in overrides if fnmatchcase(repository.name, glob))][-1]
        ]
        offered = [package for package in catalog if any(repository.has_package(package) for repository in enabled)]
    return sorted(offered, key=lambda package: version_key(package.version), reverse=True)


def find_newest(offered: Sequence[Package], pattern: str) -> list[Package]:
    """Return the newest of the `offered` packages for each name that a pattern matches, sorted by name."""
    newest = {package.name: package for package in reversed(offered) if package.matches(pattern)}
    return [newest[name] for name in sorted(newest)]


def resolve(machine: Machine, offered: Sequence[Package], wanted: Sequence[Package]) -> InstallTransaction:
    """Resolve the dependencies of packages to their newest versions, or raise MissingDependencyError."""
    chosen = {package.name: package for package in wanted}
    queue = list(wanted)
    needed: dict[str, Package] = {}
    while queue:
        package = queue.pop(0)
        for name in package.requires:
            if name in machine.packages or name in chosen:
                continue
            candidate = next((other for other in offered if other.name == name), None)
            if candidate is None:
                raise MissingDependencyError(package, name)
            chosen[name] = needed[name] = candidate
            queue.append(candidate)
    return InstallTransaction(tuple(wanted), tuple(needed[name] for name in sorted(needed)))


def add_package(machine: Machine, package: Package, now: float = 0.0) -> Machine:
    """Return a copy with a package installed. Existing configuration files are kept."""
    files = machine.files
    for directory in package.directories:
        files = files.mkdir(directory, now=now, parents=True)
    for path, text in package.files.items():
        if not files.exists(path):
            files = _folder(files, path, now).write(path, text.replace("@HOSTNAME@", machine.name), now=now)
    for path in package.programs:
        content = FileContent((text,)) if (text := render_program(path)) else FileContent()
        files = _folder(files, path, now).put(path, FileEntry(content=content, mode=0o755, mtime=now))
    for path, goal in package.links.items():
        if files.find(path, follow=False) is None:
            files = _folder(files, path, now).link(path, goal, now=now)
    for directory in package.tmpfiles:
        files = files.mkdir(directory, now=now, parents=True)
    for unit in filter(None, [read_unit(files, name) for name in package.enabled]):
        for link in list_enablement_links(unit):
            files = _folder(files, link, now).link(link, unit.path, now=now)
    for directory, user in package.owners.items():
        files = files.chown(files.list_tree(files.resolve(directory)), user)
    for user in package.users:
        if f"\n{user.partition(':')[0]}:" not in files.read("/etc/passwd"):
            files = files.append("/etc/passwd", user + "\n", now=now)
    packages = {**machine.packages, package.name: package.version}
    return replace(machine, files=files, packages=packages, tmpfiles=(*machine.tmpfiles, *package.tmpfiles))


def restore_package(machine: Machine, package: Package, now: float = 0.0) -> Machine:
    """Return a copy with the files of an installed package renewed, except for its configuration.

    RPM also restores the configuration files that were deleted, but dpkg does not.
    """
    files = machine.files
    for path in package.files:
        if not path.startswith(("/etc/", "/var/")) and files.is_file(path):
            files = files.remove(path)
    keeps_deleted = machine.os.family == "debian"
    texts = {path: text for path, text in package.files.items() if not (keeps_deleted and path.startswith("/etc/"))}
    return add_package(replace(machine, files=files), replace(package, files=texts, enabled=(), tmpfiles=()), now)


def _folder(files: FileSystem, path: str, now: float) -> FileSystem:
    folder = path.rpartition("/")[0]
    return files if files.is_dir(folder) else files.mkdir(folder, now=now, parents=True)


def remove_package(machine: Machine, package: Package, *, purge: bool = False) -> Machine:
    """Return a copy without a package.

    Unless `purge` is set, Debian keeps the configuration files, and RPM renames the modified ones to ``.rpmsave``.
    """
    files = machine.files
    for path in (*package.programs, *package.links):
        if files.find(path, follow=False) is not None:
            files = files.remove(path)
    for path, text in package.files.items():
        is_kept = path.startswith("/etc/") and not purge
        if files.is_file(path) and not (is_kept and machine.os.family == "debian"):
            edited = is_kept and files.read(path) != text
            files = files.rename(path, path + ".rpmsave") if edited else files.remove(path)
    for unit in (path.rpartition("/")[2] for path in package.files if path.startswith("/usr/lib/systemd/system/")):
        link = f"/etc/systemd/system/multi-user.target.wants/{unit}"
        if files.find(link, follow=False) is not None:
            files = files.remove(link)
    packages = {name: version for name, version in machine.packages.items() if name != package.name}
    tmpfiles = tuple(directory for directory in machine.tmpfiles if directory not in package.tmpfiles)
    return replace(machine, files=files, packages=packages, tmpfiles=tmpfiles)


def read_rpm(text: str, catalog: Sequence[Package]) -> Package | None:
    """Return the package in an RPM file, or None if the text is not an RPM file or the package is unknown."""
    if not text.startswith(RPM_MARK):
        return None
    name = text[len(RPM_MARK) :].strip()
    return next((package for package in catalog if package.full_name == name), None)


def format_rpm(package: Package) -> str:
    """Return the text of a package's simulated RPM file."""
    return f"{RPM_MARK}{package.full_name}\n"


def install(machine: Machine, catalog: Sequence[Package], names: Sequence[str], now: float = 0.0) -> Machine:
    """Install the named packages and their dependencies, as ``yum -y install`` does.

    Raises PackageNotFoundError or MissingDependencyError.
    """
    offered, wanted = list_offered(machine, catalog), []
    for name in names:
        candidate = next((package for package in offered if package.name == name), None)
        if candidate is None:
            raise PackageNotFoundError(name)
        wanted.append(candidate)
    for package in resolve(machine, offered, wanted).all:
        machine = add_package(machine, package, now)
    return machine
