"""The layout of an exported script: its variables, the stages ``prepare`` and ``create``, and the final checks.

Both stages can be interrupted and repeated. They ask for input first, never replace the key of a running Corosync, and
load the whole configuration in one step. ``create`` has finished only once the resources run. Until then, repeating it
replaces the configuration.
"""

import shlex
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from hasim.export.script.configuration import ConfigurationChanges, ConfigurationPart, find_idle_primitives
from hasim.export.script.hosts import INSTALL_COMMANDS, HostChanges
from hasim.export.script.writer import APPEND_FUNCTION, BREAK, ScriptWriter, indent, join_commands, refer_to
from hasim.i18n import translate
from hasim.replay.scenarios import build_initial_world
from hasim.simulator.stack.corosync.conf import ConfError, ConfSection, parse
from hasim.simulator.stack.status.viewpoint import find_viewpoint
from hasim.simulator.stack.world import World
from hasim.simulator.tools.equivalents.verbs import CRM
from hasim.simulator.tools.pcs.cluster.config import list_setup_options
from hasim.simulator.tools.pcs.cluster.corosync_conf import PATH as COROSYNC_CONF
from hasim.simulator.tools.pcs.cluster.corosync_conf import format_conf

FILE_NAME: Final = "cluster.sh"
_PACKAGES: Final = {"crm": ("pacemaker", "corosync", "crmsh"), "pcs": ("pacemaker", "pcs")}
_VIRSH_PACKAGES: Final = {"apt": "fence-agents", "dnf": "fence-agents-virsh"}
_CIB_FOLDER: Final = "/var/lib/pacemaker/cib"
_INITIAL_CIB: Final = "/var/lib/pacemaker/cib-before-create.xml"
"""The copy of the new cluster's configuration, which exists only while ``create`` is unfinished."""
_FINISH_INSTALLATION: Final = "dpkg --configure -a || apt-get install -y --fix-broken"
"""The command without which apt refuses to continue after an interrupted installation."""
_KEY: Final = "/etc/corosync/authkey"
_DESTROY_COMMANDS: Final = {
    "crm": f"systemctl stop pacemaker corosync; rm {_CIB_FOLDER}/*",
    "pcs": "pcs cluster destroy",
}
_TIMEOUT_SECONDS: Final = 300
_IS_CONFIGURED: Final = f'grep -qsw "ring0_addr:.$NODE1_ADDRESS" {COROSYNC_CONF}'
"""The command that tests whether a node has this cluster's corosync.conf, rather than none or the packaged one."""
_IF_VIRSH: Final = 'if [ "$FENCING" = virsh ]; then'


class NothingToExportError(ValueError):
    """Raised if Pacemaker is not running, or has no resources."""


@dataclass(frozen=True, slots=True)
class ClusterScript:
    """The text of a script, and a sentence for each thing that it leaves out. The text lists them too."""

    text: str
    omissions: tuple[str, ...]


def export_script(world: World, tools: str, lang: str) -> ClusterScript:
    """Return a Bash script that builds a simulated cluster on newly installed machines.

    Parameters
    ----------
    world : World
        A cluster that was built from bare servers, whose distribution uses apt or dnf.
    tools : {"crm", "pcs"}
        The cluster shell that the script uses.
    lang : str
        The language of the comments and prompts.

    Raises
    ------
    NothingToExportError
        If there is nothing to export.
    """
    return _ScriptLayout(world, tools, lang).build()


class _ScriptLayout:
    def __init__(self, world: World, tools: str, lang: str) -> None:
        viewpoint = find_viewpoint(world)
        if viewpoint is None or not viewpoint.cib.resources.children:
            raise NothingToExportError("Pacemaker is not running, or has no resources")
        machine = world.machines[viewpoint.node]
        try:
            self._conf = parse(machine.files.read(COROSYNC_CONF))
        except (OSError, ConfError) as error:
            raise NothingToExportError(f"{COROSYNC_CONF} is missing or invalid") from error
        self._world, self._tools, self._os = world, tools, machine.os
        self._nodes = {f"NODE{number}": node for number, node in enumerate(world.nodes, 1)}
        addresses = {f"{variable}_ADDRESS": world.network.addresses[node] for variable, node in self._nodes.items()}
        self._writer = writer = ScriptWriter(lang, self._nodes | addresses)
        header = {"scenario": "bare", "os": self._os.name, "dialect": world.dialect.value, "nodes": list(world.nodes)}
        new = build_initial_world(header).machines
        self._hosts = HostChanges([world.machines[node] for node in world.nodes], new, writer)
        elements = viewpoint.cib.resources.walk()
        self._fence_agents = {each.get("type") or "" for each in elements if each.get("class") == "stonith"}
        self._cib = ConfigurationChanges(viewpoint.cib, world.nodes, tools, world.dialect, writer)
        self._idle = find_idle_primitives(self._cib.exported, int(world.now))

    def build(self) -> ClusterScript:
        writer = self._writer
        stages = [*self._format_prepare(), "", *self._format_create()]
        omissions = [f"#   * {text}" for text in writer.omissions]
        lines = [
            "#!/bin/bash",
            *writer.comment("header", os=self._os.release.replace(" release", "").partition(" (")[0].partition(".")[0]),
            *(writer.comment("header.ssh") if self._tools == CRM else ()),
            "#",
            *writer.comment("recovery", command=_DESTROY_COMMANDS[self._tools]),
            *(("#", *writer.comment("omitted"), *omissions) if omissions else ()),
            "set -eu",
            "",
            *self._format_settings(),
            "",
            *stages,
            "",
            *self._format_helpers(),
            "",
            *self._format_main(),
        ]
        return ClusterScript(join_commands(lines), tuple(writer.omissions))

    def _format_settings(self) -> list[str]:
        comment, devices = self._writer.comment, self._cib.devices
        domains = {f"{variable}_DOMAIN": node for variable, node in self._nodes.items()}
        virsh = {"HYPERVISOR": self._world.network.hypervisor, **domains, "FENCE_KEY": "/root/.ssh/fence_key"}
        return [
            *comment("nodes"),
            *_format_assignments({**self._writer.values, **self._cib.services.variables}),
            "",
            *comment("fencing" if devices.commands else "fencing.none"),
            "FENCING=virsh",
            *comment("virsh"),
            *_format_assignments(virsh),
            *(comment("devices") if devices.variables else ()),
            *_format_assignments(devices.variables),
            "",
            *comment("timeout"),
            f"TIMEOUT_SECONDS={_TIMEOUT_SECONDS}",
        ]

    def _format_prepare(self) -> list[str]:
        comment, hosts, installer = self._writer.comment, self._hosts, self._os.installer
        required = [*_PACKAGES[self._tools], _VIRSH_PACKAGES[installer], *hosts.list_fence_packages(self._fence_agents)]
        packages = dict.fromkeys(hosts.list_packages(required))
        install = self._writer.format_command(f"{INSTALL_COMMANDS[installer]} {shlex.join(packages)}")
        names = [
            f'grep -qwF "${node}_ADDRESS" /etc/hosts || echo "${node}_ADDRESS ${node}" >> /etc/hosts'
            for node in self._nodes
        ]
        key = [
            '[ -f "$FENCE_KEY" ] || ssh-keygen -q -t ed25519 -N "" -f "$FENCE_KEY"',
            'ssh-copy-id -i "$FENCE_KEY" "root@$HYPERVISOR"',
        ]
        tests = [
            f'fence_virsh -a "$HYPERVISOR" -l root -k "$FENCE_KEY" -o status -n "${n}_DOMAIN"' for n in self._nodes
        ]
        update = ["apt-get update", _FINISH_INSTALLATION] if installer == "apt" else []
        return _format_function(
            "prepare",
            [*comment("input"), *_format_prompts(self._list_login_secrets())],
            [*comment("key"), _IF_VIRSH, *indent(key), "fi"],
            [*comment("packages"), *update, install, *names],
            [*comment("files"), *hosts.format_files(), *hosts.format_units(), *hosts.format_firewall()],
            [*comment("test"), _IF_VIRSH, *indent(tests), "fi"],
            self._format_corosync_conf() if self._tools == CRM else self._format_pcsd(),
        )

    def _format_corosync_conf(self) -> list[str]:
        text = format_conf(self._adapt_conf(self._conf)).replace("\n\n", "\n")
        return [
            *self._writer.comment("corosync"),
            "systemctl stop pacemaker corosync",
            *([f"systemctl enable {' '.join(units)}"] if (units := self._hosts.list_cluster_units()) else ()),
            f"rm -f {_CIB_FOLDER}/*",
            self._writer.format_write(COROSYNC_CONF, text),
        ]

    def _adapt_conf(self, section: ConfSection) -> ConfSection:
        """Use addresses instead of names, which may resolve to a loopback address, and leave out a quorum device."""
        if section.all("device"):
            self._writer.omit("qdevice", "corosync-qdevice")
        addresses = self._world.network.addresses
        keys = {
            key: addresses.get(value, value) if key == "ring0_addr" else value for key, value in section.keys.items()
        }
        sections = tuple(self._adapt_conf(child) for child in section.sections if child.name != "device")
        return replace(section, keys=keys, sections=sections)

    def _format_pcsd(self) -> list[str]:
        # An indented command runs on only one node.
        has_unit = any(line.startswith("systemctl enable") and "pcsd" in line for line in self._hosts.format_units())
        return [
            *self._writer.comment("pcsd"),
            *([] if has_unit else ["systemctl enable --now pcsd"]),
            'echo "hacluster:$HACLUSTER_PASSWORD" | chpasswd',
        ]

    def _format_create(self) -> list[str]:
        comment, cib = self._writer.comment, self._cib
        prompts = _format_prompts([*self._list_login_secrets(), *cib.services.secrets])
        prompts += _format_prompts(cib.devices.secrets, unless='[ "$FENCING" = virsh ] || ')
        fencing = self._format_devices(cib.virsh)
        if cib.devices.commands:
            fencing = [_IF_VIRSH, *indent(fencing), "else", *indent(self._format_devices(cib.devices)), "fi"]
        wait = [
            "deadline=$((SECONDS + TIMEOUT_SECONDS))",
            "until crm_mon -1 2>&1 | grep 'with quorum'; do",
            *indent([f'[ "$SECONDS" -lt "$deadline" ] ||{BREAK}{self._format_failure("quorum")}', "sleep 2"]),
            "done",
        ]
        draft = ['cibadmin --query > "$DRAFT"', 'exit_if_configured "$DRAFT"', 'export CIB_file="$DRAFT"']
        retry = [
            """if grep -q '<primitive' "$DRAFT"; then""",
            *indent(['cibadmin --replace --scope configuration --xml-file "$INITIAL_CIB"', "IS_RETRY=yes"]),
            "else",
            *indent(['cibadmin --query --scope configuration > "$INITIAL_CIB"', "IS_RETRY=no"]),
            "fi",
        ]
        load = ["unset CIB_file", 'cibadmin --replace --scope configuration --xml-file "$DRAFT"']
        return _format_function(
            "create",
            [*comment("input"), *prompts],
            *(self._format_manual_start() if self._tools == CRM else [self._format_pcs_start()]),
            [*comment("quorum"), *wait],
            [*comment("draft"), *draft, *comment("retry"), *retry],
            [*comment("fence"), *fencing, *cib.properties.commands],
            [*comment("services"), *cib.services.commands],
            [*comment("load"), *load, "wait_for_resources", 'rm "$INITIAL_CIB"'],
        )

    def _list_expected(self, part: ConfigurationPart) -> list[str]:
        """Return the IDs of the primitives that must run in the new cluster."""
        return [name for name in part.primitives if name not in self._idle]

    def _format_devices(self, part: ConfigurationPart) -> list[str]:
        return [*part.commands, *_format_assignments({"FENCE_DEVICES": " ".join(self._list_expected(part))})]

    def _format_wait(self) -> list[str]:
        comment = self._writer.comment
        wait = 'crm_resource --wait --timeout="${TIMEOUT_SECONDS}s"'
        # The fail counts reach the CIB only after the cleanup has returned.
        cleanup = ['if [ "$IS_RETRY" = yes ]; then', *indent(["crm_resource --cleanup", "sleep 5", wait]), "fi"]
        names = " ".join(["$FENCE_DEVICES", *map(shlex.quote, self._list_expected(self._cib.services))])
        pattern = r'"<resource id=\"${id}[:\"].* active=.true.* failed=.false"'
        check = f'crm_mon --output-as=xml | grep -q {pattern} ||{BREAK}fail "$id: "{self._quote_message("inactive")}'
        return _format_function(
            "wait_for_resources",
            [wait, *comment("cleanup"), *cleanup],
            [f"{self._tools} status", f"for id in {names}; do", *indent([check]), "done"],
        )

    def _format_manual_start(self) -> list[list[str]]:
        comment = self._writer.comment
        others = [f'"root@${node}_ADDRESS"' for node in list(self._nodes)[1:]]
        remotes = [f"ssh {other} " for other in others]
        checks = [
            f"{prefix}{_IS_CONFIGURED} ||{BREAK}{self._format_failure('unprepared')}" for prefix in ("", *remotes)
        ]
        copies = [
            line
            for other in others
            for line in (
                f"if ! ssh {other} systemctl is-active --quiet corosync; then",
                *indent([f"scp -p {_KEY} {other}:{_KEY}"]),
                "fi",
            )
        ]
        return [
            [*comment("prepared"), *checks],
            [*comment("authkey"), f"[ -s {_KEY} ] || corosync-keygen", *copies],
            [*comment("start"), *(f"{prefix}systemctl start corosync pacemaker" for prefix in ("", *remotes))],
        ]

    def _format_pcs_start(self) -> list[str]:
        writer, conf = self._writer, self._adapt_conf(self._conf)
        nodes = [word for node in self._nodes for word in (refer_to(node), f"addr={refer_to(f'{node}_ADDRESS')}")]
        name = conf.first("totem").keys.get("cluster_name", "cluster")
        auth = ["pcs", "host", "auth", *nodes, "-u", "hacluster", "-p", refer_to("HACLUSTER_PASSWORD")]
        setup = ["pcs", "cluster", "setup", name, *nodes, *list_setup_options(conf)]
        return [
            *writer.comment("setup"),
            writer.format_command(shlex.join(auth)),
            f"if ! {_IS_CONFIGURED}; then",
            *indent([writer.format_command(shlex.join(setup))]),
            "fi",
            *(["pcs cluster enable --all"] if self._hosts.list_cluster_units() else ()),
            "pcs cluster start --all",
        ]

    def _list_login_secrets(self) -> list[str]:
        return [] if self._tools == CRM else ["HACLUSTER_PASSWORD"]

    def _quote_message(self, key: str) -> str:
        return shlex.quote(translate(f"script.error.{key}", self._writer.lang))

    def _format_failure(self, key: str) -> str:
        return f"fail {self._quote_message(key)}"

    def _format_helpers(self) -> list[str]:
        notice = f"echo {self._quote_message('configured')}"
        return [
            *self._writer.comment("helpers"),
            'fail() { echo "$1" >&2; exit 1; }',
            *(APPEND_FUNCTION if self._writer.has_appended else ()),
            *self._format_wait(),
            *_format_function(
                "exit_if_configured",
                ['if [ "$STAGE" = create ] && [ -f "$INITIAL_CIB" ]; then return; fi'],
                ["if grep -qs '<primitive' \"$1\"; then", *indent([notice, "ADVICE=", "exit"]), "fi"],
            ),
        ]

    def _format_main(self) -> list[str]:
        first = next(iter(self._nodes))
        stages = " | ".join([*(f'"prepare ${node}"' for node in self._nodes), f'"create ${first}"'])
        return [
            *self._writer.comment("main"),
            "THIS_NODE=$(uname -n)",
            "STAGE=${1:-}",
            f"INITIAL_CIB={_INITIAL_CIB}",
            'case "$STAGE $THIS_NODE" in',
            *indent([f"{stages}) ;;", f"*) {self._format_failure('usage')} ;;"]),
            "esac",
            f"exit_if_configured {_CIB_FOLDER}/cib.xml",
            "DRAFT=$(mktemp)",
            f"ADVICE={self._quote_message('stopped')}",
            """trap 'rm -f "$DRAFT"; [ -z "$ADVICE" ] || echo "$ADVICE" >&2' EXIT""",
            '"$STAGE"',
            "ADVICE=",
        ]


def _format_prompts(secrets: Iterable[str], unless: str = "") -> list[str]:
    return [f'until {unless}[ -n "${{{name}:-}}" ]; do read -rsp "{name}: " {name}; echo; done' for name in secrets]


def _format_assignments(variables: Mapping[str, str]) -> list[str]:
    return [f"{name}={shlex.quote(value)}" for name, value in variables.items()]


def _format_function(name: str, *paragraphs: list[str]) -> list[str]:
    """Return a shell function. A paragraph that has only comments is left out."""
    kept = [paragraph for paragraph in paragraphs if not all(line.startswith("#") for line in paragraph)]
    return [f"{name}() {{", *indent([line for paragraph in kept for line in ("", *paragraph)][1:]), "}"]
