"""The commands that give a newly installed server the packages, files, units, and firewall of a simulated one."""

import posixpath
import stat
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Final

from hasim.core.cib.secrets import find_secrets
from hasim.export.script.writer import ScriptWriter, indent, refer_to, replace_word
from hasim.simulator.linux.filesystem import FileEntry, FileType
from hasim.simulator.linux.machine import Machine
from hasim.simulator.linux.network.firewall import get_default_zone, read_permanent_settings
from hasim.simulator.linux.packages.catalog import get_catalog
from hasim.simulator.linux.packages.fence_programs import COMMON_PACKAGE, get_fence_package, lacks_fence_agent
from hasim.simulator.linux.packages.manager import Package, add_package

INSTALL_COMMANDS: Final = {
    "apt": "apt-get install -y",
    "dnf": "dnf install -y --enablerepo=highavailability",
}
CLUSTER_UNITS: Final = ("corosync", "pacemaker")
_WANTS: Final = "/etc/systemd/system/multi-user.target.wants/"
_COPIED_PREFIXES: Final = ("/etc/", "/opt/", "/srv/", "/usr/lib/ocf/", "/usr/local/", "/var/www/")
_GENERATED_PREFIXES: Final = (
    *("/dev/", "/proc/", "/run/", "/sys/", "/tmp/", "/var/cache/", "/var/log/", "/var/run/", "/var/tmp/"),
    *(
        "/etc/corosync/",
        "/etc/firewalld/hasim-",
        "/etc/firewalld/zones/",
        "/etc/pacemaker/authkey",
        "/etc/shadow",
        "/root/.ssh/",
        _WANTS,
    ),
    *("/var/lib/apt/", "/var/lib/corosync/", "/var/lib/pacemaker/", "/var/lib/pcsd/"),
)
"""The paths of temporary files, and of those that other commands of the script create."""
_SYSTEM_PREFIXES: Final = (
    *("/etc/NetworkManager/", "/etc/apt/", "/etc/fstab", "/etc/group", "/etc/network/", "/etc/passwd", "/etc/ssh/"),
    *("/etc/ufw/", "/etc/yum.repos.d/"),
)
"""The paths of files that describe one particular machine, and that could make another one unusable."""
_FIREWALL_KINDS: Final = ("port", "protocol", "service", "source")

Commands = list[str]


class HostChanges:
    """The differences between simulated machines and the newly installed servers that they started as."""

    def __init__(self, machines: Sequence[Machine], new: Mapping[str, Machine], writer: ScriptWriter) -> None:
        self._machines, self._new, self._writer = machines, new, writer
        first = machines[0]
        added = {name for machine in machines for name in machine.packages.keys() - new[machine.name].packages.keys()}
        catalog = {package.name: package for package in get_catalog(first.dialect, first.os)}
        self._packages: list[Package] = [catalog[name] for name in sorted(added & catalog.keys())]
        self._installed = {machine.name: self._install(machine) for machine in machines}

    def _install(self, machine: Machine) -> Machine:
        """Return a new server with the packages of a machine. Those of other nodes would look like deleted files."""
        server = self._new[machine.name]
        for package in self._packages:
            if package.name in machine.packages:
                server = add_package(server, package)
        return server

    def list_packages(self, required: Sequence[str]) -> list[str]:
        """Return the required packages, followed by the added ones that are not dependencies."""
        for name in sorted({name for machine in self._machines for name in machine.skipped_packages}):
            self._writer.omit("package", name)
        if any("firewalld" in _list_enabled_units(machine) for machine in self._machines):
            required = [*required, "firewalld"]  # Cloud images lack it, even where the installer adds it.
        dependencies = {name for package in self._packages for name in package.requires}
        return [*required, *(each.name for each in self._packages if each.name not in {*dependencies, *required})]

    def list_fence_packages(self, agents: Iterable[str]) -> list[str]:
        """Return the separately packaged fence agents that the added packages do not provide."""
        machine = self._installed[self._machines[0].name]
        missing = {get_fence_package(machine.os, agent) for agent in agents if lacks_fence_agent(machine, agent)}
        return sorted(missing - {COMMON_PACKAGE})

    def format_files(self) -> Commands:
        """Return the commands that write, link, and remove files."""
        paths = {
            path
            for machine in self._machines
            for path in machine.files.entries.keys() | self._installed[machine.name].files.entries.keys()
            if not _is_generated(path)
            and _describe(machine.files.entries.get(path))
            != _describe(self._installed[machine.name].files.entries.get(path))
        }
        commands = []
        for path in sorted(paths):
            variants = {machine.name: self._format_file(machine, path) for machine in self._machines}
            personal = [self._format_file(machine, path, is_personal=True) for machine in self._machines]
            is_same_but_for_name = all(each == personal[0] for each in personal) and not _is_uniform(variants)
            commands += personal[0] if is_same_but_for_name else self._select_by_node(variants)
        return commands

    def _format_file(self, machine: Machine, path: str, is_personal: bool = False) -> Commands:
        """Return the commands for one path. If `is_personal`, the machine's own name becomes a variable."""
        old, new = self._installed[machine.name].files.entries.get(path), machine.files.entries.get(path)
        writer, quoted = self._writer, self._writer.quote(path)
        if _describe(old) == _describe(new):
            return []
        if not path.startswith(_COPIED_PREFIXES) or path.startswith(_SYSTEM_PREFIXES):
            if not machine.files.is_dir(path) and _list_names(path, old) != _list_names(path, new):
                writer.omit("file", path)
            return []
        if new is None:
            is_removed_file = old is not None and old.kind is not FileType.DIRECTORY
            return [f"rm -f {quoted}"] if is_removed_file else []
        if new.kind is FileType.LINK:
            return [f"ln -sfn {writer.quote(new.target)} {quoted}"]
        return self._format_update(machine, path, old, new, is_personal)

    def _format_update(
        self, machine: Machine, path: str, old: FileEntry | None, new: FileEntry, is_personal: bool
    ) -> Commands:
        """Return the commands that create or change a file or directory, including its mode and owner."""
        writer, quoted = self._writer, self._writer.quote(path)
        commands = []
        if new.kind is FileType.DIRECTORY and old is None:
            commands.append(f"mkdir -p {quoted}")
        old_text = str(old.content) if old else None
        if new.kind is FileType.FILE and str(new.content) != old_text:
            command = self._format_content(machine, path, old_text, new, is_personal)
            if command is None:
                return []
            commands.append(command)
        default = old or FileEntry(mode=0o755 if new.kind is FileType.DIRECTORY else 0o644)
        if new.mode != default.mode:
            commands.append(f"chmod {new.mode:o} {quoted}")
        if (new.owner, new.group) != (default.owner, default.group):
            commands.append(f"chown {writer.quote(f'{new.owner}:{new.group}')} {quoted}")
        return commands

    def _format_content(
        self, machine: Machine, path: str, old_text: str | None, new: FileEntry, is_personal: bool
    ) -> str | None:
        """Return the command that writes or appends to a file, or None if the script leaves the file alone."""
        text, known = str(new.content), old_text or ""
        # The simulated configuration files are abridged, so they must not replace the real ones.
        is_own = old_text is None or path.startswith(machine.os.apache.document_root + "/")
        if not is_own:
            if not text.startswith(known):
                self._writer.omit("edit", path)
                return None
            text = text.removeprefix(known)
        if path == "/etc/hosts":
            text = _drop_known_lines(text, known)
            if not text:
                return None
        is_private = not new.mode & (stat.S_IRGRP | stat.S_IROTH)
        if find_secrets(text) or posixpath.splitext(path)[1] in (".key", ".pem") or is_private:
            self._writer.omit("secret", path)
            return None
        if is_personal:
            text = replace_word(text, machine.name, refer_to("THIS_NODE"))
        return self._writer.format_write(path, text, append=not is_own)

    def format_units(self) -> Commands:
        """Return the commands that enable and disable units. Enabling the cluster's own is left to the caller."""
        return self._select_by_node(
            {machine.name: list(self._iter_unit_commands(machine)) for machine in self._machines}
        )

    def _iter_unit_commands(self, machine: Machine) -> Iterator[str]:
        before, after = _list_enabled_units(self._new[machine.name]), _list_enabled_units(machine)
        automatic = {
            unit.removesuffix(".service") for each in self._packages for unit in (*each.started, *each.enabled)
        }
        for verb, units in (
            ("disable --now", (before | automatic) - after),
            ("enable --now", (after - (before - {"firewalld"})) - {*CLUSTER_UNITS}),
        ):
            if units:
                yield f"systemctl {verb} {' '.join(map(self._writer.quote, sorted(units)))}"

    def list_cluster_units(self) -> list[str]:
        """Return the cluster's own units that are enabled on any machine."""
        return [unit for unit in CLUSTER_UNITS if any(unit in _list_enabled_units(each) for each in self._machines)]

    def format_firewall(self) -> Commands:
        """Return the commands that make the permanent changes to firewalld."""
        return self._select_by_node({machine.name: self._format_rules(machine) for machine in self._machines})

    def _format_rules(self, machine: Machine) -> Commands:
        before, after = (read_permanent_settings(each.files) for each in (self._installed[machine.name], machine))
        is_enabled = "firewalld" in _list_enabled_units(machine)
        for _, kind, value in sorted(machine.zones - after if machine.is_active("firewalld.service") else ()):
            self._writer.omit("runtime_rule", f"{kind} {value}")
        if any(machine.chains.get(chain) for chain in ("INPUT", "OUTPUT")):
            self._writer.omit("rule", "iptables")
        commands = []
        for setting in sorted(before ^ after):
            zone, kind, value = setting
            if kind not in _FIREWALL_KINDS or not is_enabled:
                self._writer.omit("rule", f"{kind} {value}")
                continue
            selector = "" if zone == get_default_zone(machine.files) else f" --zone={zone}"
            option = f"--{'add' if setting in after else 'remove'}-{kind}={value}"
            commands.append(f"firewall-cmd --permanent{selector} {self._writer.quote(option)}")
        return [*commands, "firewall-cmd --reload"] if commands else []

    def _select_by_node(self, variants: Mapping[str, Commands]) -> Commands:
        """Return commands that run each node's variant on that node."""
        if _is_uniform(variants):
            return next(iter(variants.values()))
        return [
            line
            for node, commands in variants.items()
            if commands
            for line in (f'if [ "$THIS_NODE" = {self._writer.quote(node)} ]; then', *indent(commands), "fi")
        ]


def _is_generated(path: str) -> bool:
    """Return whether a path is in `_GENERATED_PREFIXES`, or is a folder above one of them."""
    return path.startswith(_GENERATED_PREFIXES) or any(each.startswith(path + "/") for each in _GENERATED_PREFIXES)


def _drop_known_lines(text: str, known: str) -> str:
    """Return the lines of `text` that `known` does not have, regardless of their spacing."""
    rows = [line.split() for line in known.splitlines()]
    return "".join(line for line in text.splitlines(keepends=True) if line.split() not in rows)


def _is_uniform(variants: Mapping[str, Commands]) -> bool:
    return len(set(map(tuple, variants.values()))) == 1


def _describe(entry: FileEntry | None) -> tuple[object, ...] | None:
    """Return everything about a file except its time stamp."""
    if entry is None:
        return None
    return (entry.kind, entry.content, entry.mode, entry.owner, entry.group, entry.target)


def _list_names(path: str, entry: FileEntry | None) -> object:
    """Return what matters in a file that is not copied. In the account files, that is only the names."""
    if entry and path in ("/etc/passwd", "/etc/group"):
        return {line.partition(":")[0] for line in str(entry.content).splitlines()}
    return _describe(entry)


def _list_enabled_units(machine: Machine) -> set[str]:
    paths = (path for path in machine.files.entries if path.startswith(_WANTS))
    return {path.removeprefix(_WANTS).removesuffix(".service") for path in paths}
