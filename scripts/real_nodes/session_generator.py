"""Generate seeded random sessions in which a learner injects, inspects and sometimes repairs faults."""

import random
from typing import Any

from hasim.replay.scenarios.config_files import TUTORIAL_CONFIG
from hasim.simulator.linux.network.state import GATEWAY
from scripts.real_nodes.hosts import ADDRESSES

Line = dict[str, Any]
DAEMONS = ["controld", "execd", "attrd", "based", "fenced", "schedulerd"]

COMMANDS = {
    4: """\
crm resource move web {node} | crm resource clear web
crm resource move web {node} force | crm resource clear web
crm node standby {node} | crm node online {node}
crm resource stop {name} | crm resource start {name}
crm resource cleanup
crm resource cleanup {name}""",
    2: """\
crm resource move httpd {node} force | crm resource clear httpd
crm resource ban web {node} | crm resource clear web
crm resource refresh {name}
crm resource restart {name}
crm resource unmanage {name} | crm resource manage {name}
crm node maintenance {node} | crm node ready {node}
crm configure property maintenance-mode=true | crm configure property maintenance-mode=false
crm configure rsc_defaults resource-stickiness={score}
crm configure rsc_defaults migration-threshold={few}
crm resource meta {name} set migration-threshold {few} | crm resource meta {name} delete migration-threshold
crm resource meta {name} set failure-timeout {seconds}s
crm configure location l-web web {score}: {node} | crm configure delete l-web
crm configure location l-ban web -inf: {node} | crm configure delete l-ban
pcs resource move web {node} | pcs resource clear web
pcs node standby {node} | pcs node unstandby {node}
pcs resource disable {name} | pcs resource enable {name}
pcs resource cleanup""",
    1: """\
crm resource meta {name} set resource-stickiness {score}
crm resource meta web set target-role Stopped | crm resource meta web delete target-role
crm configure delete web_location
crm configure delete {name}
crm configure property no-quorum-policy={policy}
crm configure property symmetric-cluster=false | crm configure property symmetric-cluster=true
crm configure property stop-all-resources=true | crm configure property stop-all-resources=false
crm configure property start-failure-is-fatal=false
crm resource failcount {name} set {node} {few} | crm resource failcount {name} delete {node}
crm_resource --move -r web | crm_resource --clear -r web
crm_resource --ban -r httpd | crm_resource --clear -r httpd
crm_attribute -N {node} -n standby -v on -l reboot | crm_attribute -N {node} -n standby -D -l reboot
pcs resource delete {name}
pcs resource ban web {node} | pcs resource clear web
pcs resource restart {name}
pcs resource meta {name} migration-threshold={few}
pcs resource defaults update resource-stickiness={score}
pcs property set maintenance-mode=true | pcs property set maintenance-mode=false
systemctl stop pacemaker | systemctl start pacemaker
systemctl restart pacemaker
systemctl stop pacemaker corosync | systemctl start corosync pacemaker""",
}
"""The commands to choose from, each with a weight and the command that reverts it."""
CUSTOM_RESOURCE_COMMANDS = """\
crm configure location l-own d1 {score}: {node} | crm configure delete l-own
crm configure colocation c-own inf: d1 web | crm configure delete c-own
crm configure colocation c-own -inf: d1 web | crm configure delete c-own
crm configure colocation c-own inf: web d1 | crm configure delete c-own
crm configure order o-own Mandatory: web d1 | crm configure delete o-own
crm configure order o-own Mandatory: d1 web | crm configure delete o-own
crm configure clone d1-clone d1
crm configure delete d1
crm resource stop d1 | crm resource start d1
crm resource move d1 {node} | crm resource clear d1
rm -f /run/Dummy-d1.state
rm -f /run/Dummy-d1.state
pcs resource delete d1
pcs resource move d1 {node} | pcs resource clear d1
pcs constraint location d1 prefers {node}={score}
pcs constraint colocation add d1 with web INFINITY"""
"""Commands that act on a resource created by the learner, each with the command that reverts it."""
CREATE_COMMANDS = (
    "crm configure primitive d1 ocf:pacemaker:Dummy op monitor interval=10s",
    "pcs resource create d1 ocf:pacemaker:Dummy",
)
PLACEHOLDERS: dict[str, tuple[str, ...]] = {
    "name": ("web", "httpd", "httpd", "vip", "clone_ping"),
    "score": ("0", "100", "500", "INFINITY"),
    "other": ("one", "two", "three", "state", "each", "states", "eaches"),
    "few": ("1", "2", "5"),
    "seconds": ("20", "40"),
    "policy": ("stop", "freeze", "ignore"),
}
EXTRA_CONFIG = """\
primitive state ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone states state meta promotable=true
primitive one ocf:pacemaker:Dummy op monitor interval=10s on-fail=standby
primitive two ocf:pacemaker:Dummy op monitor interval=10s meta allow-migrate=true
primitive three ocf:pacemaker:Dummy op monitor interval=10s meta migration-threshold=1
primitive each ocf:pacemaker:Dummy op monitor interval=10s
clone eaches each meta interleave=true
colocation two-with-state inf: two states:Promoted
order state-then-two Mandatory: states:promote two:start
colocation three-not-with-web -100: three web
order each-then-three Optional: eaches three
location two-here two 50: node2
"""
"""The statements that some sessions add to the tutorial's configuration, which also uses `RELAXED_SETTINGS`."""
RELAXED_SETTINGS = {
    "no-quorum-policy=ignore": "no-quorum-policy=stop",
    "INFINITY migration-threshold=3": "100 migration-threshold=2",
}
EXTRA_CONFIG_COMMANDS = """\
rm -f /run/Dummy-{other}.state
rm -f /run/Dummy-{other}.state
rm -f /run/Dummy-{other}.state
rm -f /run/Stateful-state.state
rm -f /run/Stateful-state.state
crm resource move {other} {node} | crm resource clear {other}
crm resource move {other} {node} force | crm resource clear {other}
crm resource ban {other} {node} | crm resource clear {other}
crm resource stop {other} | crm resource start {other}
crm resource cleanup {other}
crm resource restart {other}
crm resource demote states | crm resource promote states
crm_resource --move -r states -N {node} --promoted | crm_resource --clear -r states
crm resource meta {other} set migration-threshold {few}
crm resource meta states set promoted-max 2 | crm resource meta states delete promoted-max
crm resource meta eaches set clone-max 1 | crm resource meta eaches delete clone-max
crm configure delete three-not-with-web
crm configure delete state-then-two
crm configure rsc_defaults resource-stickiness={score}
crm configure property no-quorum-policy={policy}"""
KILLS = (
    "kill -9 $(cat /run/httpd/httpd.pid)",
    "kill -9 $(cat /run/httpd/httpd.pid)",
    "pkill -9 httpd",
    "ip addr del 192.168.0.203/24 dev ens33",
)
CONF = "/etc/httpd/conf/httpd.conf"
CONFIG_FAULTS = (
    (f"mv {CONF} /root/httpd.conf", f"mv /root/httpd.conf {CONF}"),
    (f"echo Nonsense >> {CONF}", f"sed -i /Nonsense/d {CONF}"),
)
"""Commands that break the web server's configuration, and their repairs."""


class SessionGenerator:
    """A generator of one learner's inputs. `repairs` holds the repairs that are still pending."""

    def __init__(self, seed: int, nodes: tuple[str, ...], has_extra_config: bool) -> None:
        self.has_extra_config = has_extra_config
        self.rng = random.Random(seed)
        self.nodes = nodes
        self.powered_off: set[str] = set()
        self.repairs: list[list[Line]] = []
        self.lines: list[Line] = []
        self.has_custom_resource = False

    def generate(self) -> list[Line]:
        """Generate actions separated by pauses, ending in a settled state."""
        for _ in range(self.rng.randint(4, 7)):
            should_repair = self.repairs and self.rng.random() < 0.4
            lines = self.repairs.pop(self.rng.randrange(len(self.repairs))) if should_repair else self._choose_action()
            self.powered_off -= {line["node"] for line in lines if line.get("fault") == "power-on"}
            self.lines += lines
            self._pause()
        if self.lines[-1] != {"settle": True}:
            self.lines.append({"settle": True})
        return self.lines

    def _pause(self) -> None:
        """Add a pause. After an action with nondeterministic timing, wait until the cluster has settled."""
        roll = self.rng.random()
        if roll < 0.65 or self._is_timing_sensitive(self.lines[-1]):
            self.lines.append({"settle": True})
        elif roll < 0.85:
            self.lines.append({"wait": self.rng.choice((2, 15, 30))})

    def _choose_action(self) -> list[Line]:
        roll = self.rng.random()
        node = self._choose_running_node()
        if roll < 0.2:
            at = self.nodes[0] if self.rng.random() < 0.75 and self.nodes[0] not in self.powered_off else node
            return [{"at": at, "run": self.rng.choice(KILLS)}]
        if roll < 0.27:
            daemon = self.rng.choice([*(f"pacemaker-{daemon}" for daemon in DAEMONS), "pacemakerd", "corosync"])
            return [{"at": node, "run": f"kill -9 $(pidof {daemon})"}]
        if roll < 0.33:
            breaks, repairs = self.rng.choice(CONFIG_FAULTS)
            self.repairs.append([{"at": node, "run": repairs}])
            return [{"at": node, "run": breaks}]
        if roll < 0.45:
            return self._choose_fault(node)
        return self._choose_command(roll > 0.85)

    @staticmethod
    def _is_timing_sensitive(line: Line) -> bool:
        """Return whether an input's timing differs on real hosts, which boot faster than simulated machines."""
        command = line.get("run", "")
        return command in KILLS or command.startswith("rm ") or "host" in line or line.get("fault") == "power-on"

    def _choose_running_node(self) -> str:
        """Return a node that is powered on."""
        return self.rng.choice([candidate for candidate in self.nodes if candidate not in self.powered_off])

    def _choose_command(self, custom: bool) -> list[Line]:
        at = self._choose_running_node()
        if custom and not self.has_custom_resource:
            self.has_custom_resource = True
            return [{"at": at, "run": self.rng.choice(CREATE_COMMANDS)}]
        weights = [weight * text.count("\n") for weight, text in COMMANDS.items()]
        templates = (
            CUSTOM_RESOURCE_COMMANDS
            if custom
            else EXTRA_CONFIG_COMMANDS
            if self.has_extra_config and self.rng.random() < 0.7
            else self.rng.choices(list(COMMANDS.values()), weights)[0]
        )
        words = {name: self.rng.choice(choices) for name, choices in PLACEHOLDERS.items()}
        command = self.rng.choice(templates.splitlines()).format(**words, node=self.rng.choice(self.nodes))
        line, _, undo_command = command.partition(" | ")
        if undo_command:
            self.repairs.append([{"at": at, "run": undo_command}])
        return [{"at": at, "run": line}]

    def _choose_fault(self, node: str) -> list[Line]:
        others = [candidate for candidate in self.nodes if candidate != node]
        kinds: list[tuple[str, str, list[Line]]] = [
            ("cut", "heal", [{"between": [node, other]} for other in others]),
            ("host-down", "host-up", [{"host": GATEWAY}]),
            ("unreachable", "reachable", [{"node": node, "host": GATEWAY}]),
        ]
        if not self.powered_off:
            kinds += [("power-off", "power-on", [{"node": node}])] * 3
        breaks, repairs, targets = self.rng.choice(kinds)
        self.powered_off |= {node} if breaks == "power-off" else set()
        if breaks != "host-down":  # It is nondeterministic which node first detects that the gateway has recovered.
            self.repairs.append([{"fault": repairs, **target} for target in targets])
        return [{"fault": breaks, **target} for target in targets]


def generate_session(seed: int) -> list[Line]:
    """Generate a session's header and inputs. Half of the sessions have three nodes, and half have extra resources."""
    nodes = tuple(ADDRESSES)[: 3 if seed % 2 else 2]
    has_extra_config = seed // 2 % 2 == 1
    header = {
        "hasim": 1,
        "scenario": "tutorial",
        "dialect": "2.1",
        "nodes": list(nodes),
        "about": f"random, seed {seed}",
    }
    if has_extra_config:
        config = TUTORIAL_CONFIG
        for strict, relaxed in RELAXED_SETTINGS.items():
            config = config.replace(strict, relaxed)
        header |= {"scenario": "two-servers", "configure": config + EXTRA_CONFIG}
    return [header, {"settle": True}, *SessionGenerator(seed, nodes, has_extra_config).generate()]
