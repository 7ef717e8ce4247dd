"""Helpers that build Corosync states with given quorum options and members."""

from hasim.core.cib import Dialect
from hasim.simulator.stack.corosync.conf import read_conf
from hasim.simulator.stack.corosync.votequorum import recalculate_quorum
from hasim.simulator.stack.daemons.daemon_state import CorosyncState, KnownPeer


def create_daemon(options: str, count: int = 3) -> CorosyncState:
    nodes = "".join(f"node {{\n name: n{i}\n nodeid: {i}\n ring0_addr: 10.0.0.{i}\n}}\n" for i in range(1, count + 1))
    text = (
        f"totem {{\nversion: 2\n}}\nnodelist {{\n{nodes}}}\nquorum {{\nprovider: corosync_votequorum\n{options}\n}}\n"
    )
    conf = read_conf(text, Dialect.V2_1)
    seen = {f"n{i}": KnownPeer(f"n{i}", i, True) for i in range(1, count + 1)}
    return CorosyncState(1, conf, 1, waiting=conf.wait_for_all, seen=seen)


def with_members(corosync: CorosyncState, *numbers: int) -> CorosyncState:
    return recalculate_quorum(corosync, tuple(f"n{i}" for i in numbers), list(numbers))
