"""End-to-end test of the article's scenario: install, configure, fail over, clean up, move, and unmove."""

from hasim import Session
from hasim.core.cib import Dialect
from hasim.replay.scenarios.config_files import SERVER_STATUS, TUTORIAL_CONFIG, format_corosync_conf
from tests.support.commands import run_until_settled

ADDRESSES = {"node1": "192.168.0.201", "node2": "192.168.0.202"}
EXCLUDE = "exclude=pacemaker* corosync* resource-agents* crmsh* cluster-glue* libqb* fence-agents* pcs*"
KILL = "kill -9 $(cat /etc/httpd/run/httpd.pid)"
STEPS = [
    # (node, command, node of vip, node of httpd, fail counts of httpd on node1 and node2)
    ("node1", "crm node standby node2", "node1", "node1", (0, 0)),
    ("node1", "crm node online node2", "node1", "node1", (0, 0)),
    ("node1", KILL, "node1", "node1", (1, 0)),
    ("node1", KILL, "node1", "node1", (2, 0)),
    ("node1", KILL, "node2", "node2", (3, 0)),
    ("node2", KILL, "node2", "node2", (3, 1)),
    ("node2", KILL, "node2", "node2", (3, 2)),
    ("node2", KILL, "node2", None, (3, 3)),
    ("node1", "crm resource cleanup httpd node2", "node2", "node2", (3, 0)),
    ("node1", "crm resource cleanup httpd node1", "node2", "node2", (0, 0)),
    ("node1", "crm resource move web node1 force", "node1", "node1", (0, 0)),
    ("node1", KILL, "node1", "node1", (1, 0)),
    ("node1", KILL, "node1", "node1", (2, 0)),
    ("node1", KILL, "node1", None, (3, 0)),  # The forced move banned node2.
    ("node1", "crm resource unmove web", "node2", "node2", (3, 0)),
]


def test_tutorial_runs_from_bare_servers_to_unmove() -> None:
    session = Session("bare", dialect="1.1")
    assert session.run("node1", "crm_mon -1").exit == 127
    for node in ADDRESSES:
        run_until_settled(
            session, rf"sed -i -E '/^\[(base|updates)\]/a {EXCLUDE}' /etc/yum.repos.d/CentOS-Base.repo", node
        )
        run_until_settled(
            session, "yum -y install pacemaker-repo-1.1.21-1.1.el7.x86_64.rpm && yum -y install pacemaker-all", node
        )
        session.write(node, "/etc/corosync/corosync.conf", format_corosync_conf(Dialect.V1_1, ADDRESSES))
        session.write(node, "/etc/httpd/conf.d/server-status.conf", SERVER_STATUS)
        run_until_settled(session, "echo PidFile /var/run/httpd/httpd.pid >> /etc/httpd/conf/httpd.conf", node)
        run_until_settled(session, "systemctl restart httpd", node)
    run_until_settled(session, "corosync-keygen -l && scp /etc/corosync/authkey node2:/etc/corosync/authkey")
    for node in ADDRESSES:
        run_until_settled(session, "systemctl start pacemaker", node)
    assert "Online: [ node1 node2 ]" in run_until_settled(session, "crm_mon -1")

    for statement in TUTORIAL_CONFIG.replace("\\\n", "").splitlines():
        run_until_settled(session, f"crm configure {statement}")
    assert session.running()["ping"] == ["node1", "node2"]

    for node, command, vip, httpd, counts in STEPS:
        run_until_settled(session, command, node)
        running, failures = session.running(), session.view().failcounts.get("httpd", {})
        assert (running["vip"], running["httpd"]) == ([vip], [httpd] if httpd else []), command
        assert tuple(failures.get(name, 0) for name in ADDRESSES) == counts, command
        assert (session.run("node1", "curl -s http://192.168.0.203/").exit == 0) == bool(httpd), command
    assert "cli-" not in run_until_settled(session, "crm configure show")
