"""Write outages predicted by ``hasim check`` as session files, to be verified on real nodes.

    python -m tests.analysis.predicted_outages FOLDER [NAME...]                  write the session files
    nice -n -10 python -m scripts.real_nodes play RECORDINGS --files FOLDER/*    record them (as root)
    python -m scripts.real_nodes copy RECORDINGS/*.jsonl tests/data/predicted-outages

The ``state`` key after each event holds the predicted placement.
"""

import json
import sys
from pathlib import Path
from typing import Any, Final

from hasim.analysis.fault_injection import inject_disturbance
from hasim.analysis.faults import Disturbance
from hasim.session import Session
from hasim.simulator.stack.status.service_availability import find_services

GATEWAY, SWITCH = "192.168.0.1", "192.168.0.250"
VIP: Final = "primitive vip IPaddr2 params ip=192.168.0.203 nic=ens33 op monitor interval=10s\n"
APP: Final = "primitive app ocf:pacemaker:Dummy op monitor interval=10s\n"
# Without a delay on one device, the winner of a fence race is random.
FENCED: Final = f"""\
primitive switch stonith:fence_apc \\
    params ip={SWITCH} username=apc pcmk_host_map="node1:1;node2:2" pcmk_delay_base="node1:5s;node2:0s"
{VIP}property stonith-enabled=true no-quorum-policy=stop
"""
IPMI_FENCED: Final = f"""\
{VIP}primitive f1 stonith:fence_ipmilan params ip=192.168.0.101 username=x pcmk_host_list=node1 pcmk_delay_base=5s
primitive f2 stonith:fence_ipmilan params ip=192.168.0.102 username=x pcmk_host_list=node2
location f1-not-1 f1 -inf: node1
location f2-not-2 f2 -inf: node2
property stonith-enabled=true
"""
OPT_IN: Final = f"""\
{VIP}{APP}location vip-on-1 vip 100: node1
location app-on-1 app 100: node1
location app-on-2 app 50: node2
property stonith-enabled=false symmetric-cluster=false
"""
PREFERRED: Final = f"""\
{VIP}{APP}group g vip app
location prefer-node1 g inf: node1
property stonith-enabled=false
rsc_defaults resource-stickiness=100
"""
PROMOTED: Final = f"""\
primitive db ocf:pacemaker:Stateful op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted
clone dbs db meta promotable=true
{VIP}colocation vip-with-db inf: vip dbs:Promoted
order db-first Mandatory: dbs:promote vip:start
property stonith-enabled=false no-quorum-policy=ignore
rsc_defaults migration-threshold=1
"""
PINGED: Final = f"""\
primitive p-ping ocf:pacemaker:ping params host_list={GATEWAY} multiplier=100 dampen=5s name=pingd \\
    op monitor interval=15s
clone c-ping p-ping
{VIP}{APP}group g vip app
location g-net g rule -inf: not_defined pingd or pingd lte 0
property stonith-enabled=false
rsc_defaults resource-stickiness=100
"""
SITES: Final = f"""\
primitive switch stonith:fence_apc \\
    params ip={SWITCH} username=apc pcmk_host_map="node1:1;node2:2;node3:3;node4:4"
{VIP}{APP}group g vip app
location prefer-node1 g 100: node1
property stonith-enabled=true no-quorum-policy=stop
"""
FAILS: Final = Disturbance("fails", "node1", "httpd", 3)
CUT: Final = Disturbance("cut", "node1", "node2")
SITE: Final = ("node1", "node2"), ("node3", "node4")
OFF: Final = {node: Disturbance("power-off", node) for node in ("node1", "node2")}
OUTAGE_SCENARIOS: Final[dict[str, tuple[str, tuple[Disturbance, ...]]]] = {
    "link-cut": ("", (CUT,)),
    "gateway-lost": ("", (Disturbance("host-down", other=GATEWAY),)),
    "corosync-dies": ("", (Disturbance("killed", "node1", "corosync"),)),
    "forgotten-move-then-power": ("", (Disturbance("move", other="web"), OFF["node2"])),
    "old-failures-then-power": ("", (FAILS, OFF["node2"])),
    "old-failures-then-standby": ("", (FAILS, Disturbance("standby", "node2"))),
    "failures-on-both": ("", (FAILS, Disturbance("fails", "node2", "httpd", 3))),
    "standby-then-link-cut": (FENCED, (Disturbance("standby", "node1"), CUT)),
    "fence-device-then-power": (
        FENCED.replace("username=apc", "username=apc password=apc"),
        (Disturbance("host-down", other=SWITCH), OFF["node2"]),
    ),
    "boards-link-cut-then-power": (IPMI_FENCED, (CUT, OFF["node1"])),
    "boards-forgotten-move-then-cable": (
        IPMI_FENCED,
        (Disturbance("move", other="vip"), Disturbance("unplug", "node2")),
    ),
    "opt-in-power": (OPT_IN, (OFF["node1"],)),
    "opt-in-link-cut": (OPT_IN, (CUT,)),
    "preferred-standby-move-power": (
        PREFERRED,
        (Disturbance("standby", "node1"), Disturbance("move", other="g"), OFF["node1"]),
    ),
    "promoted-link-cut": (PROMOTED, (CUT,)),
    "promoted-controller-dies": (PROMOTED, (Disturbance("killed", "node2", "pacemaker-controld"),)),
    "promoted-forgotten-move-then-power": (PROMOTED, (Disturbance("move", other="dbs"), OFF["node1"])),
    "site-of-the-service-off": (SITES, (Disturbance("site-off", other="site=one", site_nodes=SITE[0]),)),
    "other-site-off": (SITES, (Disturbance("site-off", other="site=two", site_nodes=SITE[1]),)),
    "sites-cut": (SITES, (Disturbance("site-cut", other="site=one", site_nodes=SITE[0]),)),
    "pinged-gateway-unseen-then-power": (PINGED, (Disturbance("unreachable", "node1", GATEWAY), OFF["node2"])),
}
"""Maps each scenario name to its configuration and events. An empty configuration selects the tutorial."""


def build_session_file(configured: str, events: tuple[Disturbance, ...]) -> str:
    """Return the text of a session file with the predicted placement after each event."""
    scenario = "two-servers" if configured else "tutorial"
    nodes = [name for site in SITE for name in site] if any(item.site_nodes for item in events) else None
    session = Session(scenario, dialect="2.1", configure=configured or None, nodes=nodes)
    session.settle()
    rows: list[dict[str, Any]] = [step.input.to_json() for step in session.history]
    world = session.world
    for event in events:
        result = inject_disturbance(world, event, find_services(session.world))
        assert result is not None, event
        world = result.world
        rows += [item.to_json() for item in result.inputs]
        rows[-1]["state"] = {"running": _list_running(world)}
    head = {**session.replay.header, "about": "; ".join(event.describe("en") for event in events)}
    return "".join(json.dumps(row, ensure_ascii=False) + "\n" for row in (head, *rows))


def _list_running(world: Any) -> dict[str, list[str]]:
    from hasim.simulator.stack.status.cluster_status import find_running

    return {name: nodes for name, nodes in find_running(world).items() if name in ("vip", "httpd")}


def main() -> None:
    """Write the session files of the scenarios named on the command line, or of all scenarios by default."""
    folder, *names = sys.argv[1:]
    Path(folder).mkdir(parents=True, exist_ok=True)
    for name in names or OUTAGE_SCENARIOS:
        (Path(folder) / f"{name}.session.jsonl").write_text(
            build_session_file(*OUTAGE_SCENARIOS[name]), encoding="utf-8"
        )


if __name__ == "__main__":
    main()
