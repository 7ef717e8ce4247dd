"""The steps of a two-node Apache tutorial, from bare servers to ``unmove``, shared by the unit and browser tests.

Pane 0 is logged in to node1 and pane 1 to node2. The cluster settles after every step that adds an input.
"""

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass

SCENARIO, DIALECT = "bare", "1.1"
NODES = ("node1", "node2")


@dataclass(frozen=True)
class Type:
    """A step that enters one or more lines. `expect` must appear in the output."""

    pane: int
    line: str
    expect: str = ""


@dataclass(frozen=True)
class Edit:
    """A step that changes and saves the editor's text. If `error` is set, the editor must stay open and show it."""

    pane: int
    change: Callable[[str], str]
    error: str = ""


@dataclass(frozen=True)
class Interrupt:
    """A step that presses Ctrl-C."""

    pane: int


@dataclass(frozen=True)
class Expect:
    """A step that checks that the pane shows `text`. Consecutive whitespace counts as one space."""

    pane: int
    text: str


ArticleStep = Type | Edit | Interrupt | Expect

_EXCLUDE = "exclude=pacemaker* corosync* resource-agents* crmsh* cluster-glue* libqb* fence-agents* pcs*"
_COROSYNC_CONF = """\
totem {
    version: 2
    token: 1000
    crypto_cipher: none
    crypto_hash: none
    interface {
        ringnumber: 0
        bindnetaddr: 192.168.0.0
        mcastaddr: 239.255.1.1
        mcastport: 5405
        ttl: 1
    }
}
logging {
    fileline: off
    to_stderr: no
    to_logfile: yes
    logfile: /var/log/cluster/corosync.log
    to_syslog: yes
    debug: off
    timestamp: on
    logger_subsys {
        subsys: QUORUM
        debug: off
    }
}
quorum {
    provider: corosync_votequorum
    expected_votes: 2
    two_node: 1
}
"""
_SERVER_STATUS = """\
ExtendedStatus On
<Location /server-status>
SetHandler server-status
Order Deny,Allow
Deny from all
Allow from 127.0.0.1
</Location>
"""
_CONFIGURE = (
    'property no-quorum-policy="ignore" stonith-enabled="false"',
    'rsc_defaults resource-stickiness="INFINITY" migration-threshold="3"',
    (
        'primitive httpd ocf:heartbeat:apache params configfile="/etc/httpd/conf/httpd.conf"'
        ' statusurl="http://127.0.0.1/server-status" op monitor interval="10s"'
    ),
    (
        'primitive vip ocf:heartbeat:IPaddr2 params ip="192.168.0.203" nic="ens33" cidr_netmask="24"'
        ' op monitor interval="10s"'
    ),
    "group web vip httpd",
    (
        'primitive ping ocf:pacemaker:ping params name="default_ping_set" host_list="192.168.0.1" multiplier="1000"'
        ' dampen="5s" op monitor interval="10s"'
    ),
    "clone clone_ping ping",
    "location web_location web rule -inf: not_defined default_ping_set or default_ping_set lt 1000",
)
_KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"


def _vi(pane: int, path: str, change: Callable[[str], str]) -> tuple[Type, Edit]:
    return Type(pane, f"vi {path}"), Edit(pane, change)


def _expect_httpd(state: str) -> Expect:
    return Expect(1, f"httpd (ocf::heartbeat:apache): {state}")


def _list_steps() -> Iterator[ArticleStep]:
    for pane in (0, 1):
        yield from _vi(
            pane,
            "/etc/yum.repos.d/CentOS-Base.repo",
            lambda text: re.sub(r"(?m)^\[(base|updates)\]$", rf"\g<0>\n{_EXCLUDE}", text),
        )
        yield Type(pane, "yum -y install pacemaker-repo-1.1.21-1.1.el7.x86_64.rpm", "Complete!")
        yield Type(pane, "yum -y install pacemaker-all", "Complete!")
        yield from _vi(pane, "/etc/corosync/corosync.conf", lambda _: _COROSYNC_CONF)
    yield Type(0, "corosync-keygen -l")
    yield Type(0, "scp /etc/corosync/authkey node2:/etc/corosync/authkey")
    for pane in (0, 1):
        yield from _vi(pane, "/etc/sysconfig/pacemaker", lambda text: text + "PCMK_fail_fast=yes\n")
        yield Type(pane, "cp -p /usr/lib/systemd/system/corosync.service /etc/systemd/system/")
        yield from _vi(
            pane,
            "/etc/systemd/system/corosync.service",
            lambda text: re.sub(r"(?m)^#(Restart=|RestartSec=|ExecStartPre=/sbin/modprobe)", r"\1", text),
        )
        yield Type(pane, "systemctl start pacemaker")
    yield Type(0, "crm_mon -1", "Online: [ node1 node2 ]")
    for pane in (0, 1):
        yield from _vi(pane, "/etc/httpd/conf.d/server-status.conf", lambda _: _SERVER_STATUS)
        yield from _vi(pane, "/etc/httpd/conf/httpd.conf", lambda text: text + "PidFile /var/run/httpd/httpd.pid\n")
        yield Type(pane, "systemctl restart httpd\nsystemctl start pacemaker\nsystemctl enable pacemaker")

    yield Type(1, "crm_mon -Af")
    yield Expect(1, "No active resources")
    yield Type(0, "\n".join(f"crm configure {statement}" for statement in _CONFIGURE))
    yield _expect_httpd("Started node1")
    for count in (1, 2, 3):
        yield Type(0, _KILL)
        yield Expect(1, f"Node node1: httpd: migration-threshold=3 fail-count={count}")
    yield _expect_httpd("Started node2")
    yield Type(0, "ssh node2")
    for count in (1, 2, 3):
        yield Type(0, _KILL)
        yield Expect(1, f"Node node2: httpd: migration-threshold=3 fail-count={count}")
    yield _expect_httpd("Stopped")
    yield Type(0, "exit", "Connection to node2 closed.")
    yield Type(0, "crm resource cleanup httpd node2", "Cleaned up httpd on node2")
    yield _expect_httpd("Started node2")
    yield Type(0, "crm resource cleanup httpd node1", "Cleaned up httpd on node1")
    yield Type(0, "crm resource move web node1 force", "cli-ban-web-on-node2")
    yield _expect_httpd("Started node1")
    for count in (1, 2, 3):
        yield Type(0, _KILL)
        yield Expect(1, f"Node node1: httpd: migration-threshold=3 fail-count={count}")
    yield _expect_httpd("Stopped")
    yield Type(0, "crm configure show", "location cli-ban-web-on-node2 web role=Started -inf: node2")

    yield Type(0, "crm configure edit")
    yield Edit(0, lambda text: text.replace("group web", "grup web").replace("=1000 ", "=2000 "), error="ERROR")
    yield Edit(0, lambda text: text.replace("grup web", "group web"))
    yield Expect(1, "default_ping_set : 2000")
    yield Type(0, "crm resource unmove web")
    yield _expect_httpd("Started node2")
    yield Interrupt(1)
    yield Type(1, "crm_mon -Af1", "Online: [ node1 node2 ]")


STEPS = tuple(_list_steps())
