"""The unit files that the packages install."""

from __future__ import annotations

from hasim.cib import Dialect

_COROSYNC_START = {
    Dialect.V1_1: """\
ExecStart=/usr/share/corosync/corosync start
ExecStop=/usr/share/corosync/corosync stop
Type=forking
""",
    Dialect.V2_1: """\
EnvironmentFile=-/etc/sysconfig/corosync
ExecStart=/usr/sbin/corosync -f $COROSYNC_OPTIONS
Type=notify
StandardError=null
""",
}


def render_corosync(dialect: Dialect) -> str:
    """Return corosync.service, with the watchdog lines commented out."""
    start = _COROSYNC_START.get(dialect, _COROSYNC_START[Dialect.V2_1])
    return f"""\
[Unit]
Description=Corosync Cluster Engine
Documentation=man:corosync man:corosync.conf man:corosync_overview
ConditionKernelCommandLine=!nocluster
Requires=network-online.target
After=network-online.target

[Service]
{start}
# For use with a watchdog:
#Restart=on-failure
#RestartSec=70
#ExecStartPre=/sbin/modprobe softdog

[Install]
WantedBy=multi-user.target
"""


def render_pacemaker(dialect: Dialect) -> str:
    """Return pacemaker.service, which requires Corosync and has a stop timeout of 30 minutes."""
    controller = "crmd" if dialect.uses_legacy_daemon_names else "pacemaker-controld"
    foreground = " -f" if dialect.uses_legacy_daemon_names else ""
    return f"""\
[Unit]
Description=Pacemaker High Availability Cluster Manager
Documentation=man:pacemakerd
After=network.target
After=time-sync.target
After=resource-agents-deps.target
After=syslog.service
After=rsyslog.service
After=corosync.service
Requires=corosync.service
Wants=resource-agents-deps.target

[Install]
WantedBy=multi-user.target

[Service]
Type=simple
KillMode=process
NotifyAccess=main
EnvironmentFile=-/etc/sysconfig/pacemaker
EnvironmentFile=-/etc/sysconfig/sbd
SuccessExitStatus=100
ExecStart=/usr/sbin/pacemakerd{foreground}
TimeoutStopSec=30min
TimeoutStartSec=60s
SendSIGKILL=no
Restart=on-failure
# Stops Corosync together with Pacemaker:
#ExecStopPost=/bin/sh -c 'pidof {controller} || killall -TERM corosync'
"""


MODULES_LOAD = """\
[Unit]
Description=Load Kernel Modules

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/lib/systemd/systemd-modules-load
"""


RULE_LOADER = """\
[Unit]
Description=IPv4 firewall with iptables

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/iptables-restore {path}
ExecReload=/usr/sbin/iptables-restore {path}
ExecStop=/usr/sbin/iptables-restore /dev/null

[Install]
WantedBy=multi-user.target
"""


SBD = """\
[Unit]
Description=Shared-storage based fencing daemon
Documentation=man:sbd(8)
Before=pacemaker.service
Before=dlm.service
After=systemd-modules-load.service iscsi.service
PartOf=corosync.service
RefuseManualStop=true
RefuseManualStart=true

[Service]
Type=forking
PIDFile=/run/sbd.pid
EnvironmentFile=-/etc/sysconfig/sbd
ExecStart=/usr/sbin/sbd $SBD_OPTS -p /run/sbd.pid watch
ExecStop=/usr/bin/kill -TERM $MAINPID
Restart=on-abort

[Install]
RequiredBy=corosync.service
RequiredBy=pacemaker.service
RequiredBy=dlm.service
"""


def render_pacemaker_remote(program: str) -> str:
    """Return pacemaker_remote.service, which needs no Corosync and waits for the cluster on stop."""
    return f"""\
[Unit]
Description=Pacemaker Remote executor daemon
Documentation=man:{program}
After=network.target
After=time-sync.target
After=resource-agents-deps.target
After=syslog.service
After=rsyslog.service
Wants=resource-agents-deps.target

[Install]
WantedBy=multi-user.target

[Service]
Type=simple
KillMode=process
NotifyAccess=none
EnvironmentFile=-/etc/sysconfig/pacemaker
EnvironmentFile=-/etc/sysconfig/sbd
SuccessExitStatus=100
ExecStart=/usr/sbin/{program}
TimeoutStopSec=30min
TimeoutStartSec=30s
Restart=on-failure
"""


HTTPD = """\
[Unit]
Description=The Apache HTTP Server
Documentation=man:httpd(8)
Documentation=man:apachectl(8)
After=network.target remote-fs.target nss-lookup.target

[Service]
Type=notify
EnvironmentFile=/etc/sysconfig/httpd
ExecStart=/usr/sbin/httpd $OPTIONS -DFOREGROUND
ExecReload=/usr/sbin/httpd $OPTIONS -k graceful
ExecStop=/bin/kill -WINCH ${MAINPID}
KillSignal=SIGCONT
KillMode=mixed
PrivateTmp=true

[Install]
WantedBy=multi-user.target
"""


def render_daemon(description: str, command: str, *, before: str = "", after: str = "network.target") -> str:
    """Return a unit file for a daemon of the base system that does nothing in the simulation."""
    order = f"Before={before}\n" if before else ""
    return f"""\
[Unit]
Description={description}
After={after}
{order}
[Service]
Type=simple
ExecStart={command}
Restart=on-failure

[Install]
WantedBy=multi-user.target
"""


def render_target(description: str) -> str:
    """Return a unit file for a target, which has only a description."""
    return f"[Unit]\nDescription={description}\n"
