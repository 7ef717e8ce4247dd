"""The configuration files and the tutorial cluster configuration that the scenarios install."""

from collections.abc import Mapping, Sequence
from ipaddress import IPv4Network

from hasim.core.cib import Dialect
from hasim.data import load_table
from hasim.replay.scenarios.sbd import SbdSetup
from hasim.simulator.stack.corosync.conf import derive_node_id

SERVER_STATUS = """\
ExtendedStatus On

<Location /server-status>
SetHandler server-status

Order Deny,Allow
Deny from all
Allow from 127.0.0.1
</Location>
"""


CLUSTER_NAME = "debian"
"""The cluster name in a newly created corosync.conf in dialects 2.1 and 3.0."""


def format_corosync_conf(
    dialect: Dialect,
    addresses: Mapping[str, str],
    cluster_name: str = CLUSTER_NAME,
    second: Mapping[str, str] | None = None,
    prefix: int = 24,
    *,
    for_pcs: bool = False,
) -> str:
    """Return a corosync.conf. With Corosync 2, it uses multicast and includes names only if `for_pcs` is true.

    An empty `cluster_name` is omitted. `second` holds the addresses for a second ring or link. Only a file without
    a nodelist has `expected_votes`, because pcs does not update that value when it adds a node or a quorum device.
    """
    templates = load_table("texts", "corosync.conf")
    # Corosync 3 needs the knet transport for a second link.
    is_knet = bool(second) and not dialect.has_corosync_2
    nodelist = _format_nodelist(addresses, second or {}, is_knet=is_knet)
    name_line = f"        cluster_name: {cluster_name}\n" if cluster_name else ""
    quorum = _format_quorum(len(addresses), has_expected_votes=dialect.has_corosync_2 and not for_pcs)

    if dialect.has_corosync_2:
        totem = templates["totem_multicast"] % _get_network_address(addresses, prefix)
        if second:
            # The token line serves as the place at which options are inserted.
            totem = totem.replace("        token:", "        rrp_mode: passive\n        token:", 1)
            totem = totem.removesuffix("}\n") + templates["second_ring"] % _get_network_address(second, prefix)
        if for_pcs:
            totem = totem.replace("        token:", f"{name_line}        token:", 1) + f"\n{nodelist}"
        return "\n".join((totem, templates["logging"], quorum))

    system = "system {\n        move_to_root_cgroup: no\n}\n"
    totem = templates["totem_nodelist"] % name_line
    if is_knet:
        totem = totem.replace("transport: udp", "transport: knet")
    return "\n".join((totem, nodelist, templates["logging"], quorum, system))


def format_default_conf(
    dialect: Dialect, links: Sequence[Mapping[str, str]], cluster_name: str, sbd: SbdSetup | None, prefix: int = 24
) -> str:
    """Return a corosync.conf with the release's default timeouts, for a cluster imported without one.

    `links` holds the node addresses on the first and on the second network.
    """
    first, second = links
    text = format_corosync_conf(dialect, first, cluster_name, second, prefix)
    text = text.replace("        token: 1000\n", "")
    if sbd is not None and sbd.needs_tie_breaker(len(first)):
        # Diskless SBD needs exactly one side of an even split to keep quorum, so replace two_node with a tie-breaker.
        text = text.replace("        two_node: 1\n", "")
        text = text.replace("corosync_votequorum\n", "corosync_votequorum\n        auto_tie_breaker: 1\n")
    return text


def _get_network_address(addresses: Mapping[str, str], prefix: int) -> str:
    first_address = next(iter(addresses.values()))
    return str(IPv4Network((first_address, prefix), strict=False).network_address)


def _format_nodelist(addresses: Mapping[str, str], second_addresses: Mapping[str, str], *, is_knet: bool) -> str:
    """Return the nodelist section for the nodes with these addresses."""
    nodes = ""
    for number, (name, address) in enumerate(addresses.items(), 1):
        node_id = number if is_knet else derive_node_id(address)  # knet rejects the large IDs that addresses yield.
        nodes += _format_node(name, node_id, address, second_addresses.get(name, ""))
    return f"nodelist {{\n{nodes}}}\n"


def _format_node(name: str, node_id: int, address: str, second: str) -> str:
    lines = [f"name: {name}", f"nodeid: {node_id}", f"ring0_addr: {address}"]
    if second:
        lines.append(f"ring1_addr: {second}")
    return "        node {\n" + "".join(f"                {line}\n" for line in lines) + "        }\n"


def _format_quorum(count: int, *, has_expected_votes: bool) -> str:
    """Return the quorum section for this number of nodes."""
    two_node = "        two_node: 1\n" if count == 2 else ""
    expected = f"        expected_votes: {count}\n" if has_expected_votes else ""
    return f"quorum {{\n        provider: corosync_votequorum\n{expected}{two_node}}}\n"


TUTORIAL_RESOURCES = """\
rsc_defaults resource-stickiness=INFINITY migration-threshold=3
primitive vip ocf:heartbeat:IPaddr2 params ip=192.168.0.203 nic=ens33 cidr_netmask=24 op monitor interval=10s
primitive httpd ocf:heartbeat:apache \\
    params configfile="/etc/httpd/conf/httpd.conf" statusurl="http://127.0.0.1/server-status" op monitor interval=10s
group web vip httpd
primitive ping ocf:pacemaker:ping \\
    params name=default_ping_set host_list=192.168.0.1 multiplier=1000 dampen=5s op monitor interval=10s
clone clone_ping ping
location web_location web rule -inf: not_defined default_ping_set or default_ping_set lt 1000
"""
TUTORIAL_CONFIG = "property no-quorum-policy=ignore stonith-enabled=false\n" + TUTORIAL_RESOURCES
"""The tutorial's configuration, which is committed in one step."""
