"""The default configuration files, reduced to the settings and short comments."""

from __future__ import annotations

from hasim.cib import Dialect

_MIRROR = "http://mirrorlist.centos.org/?release=$releasever&arch=$basearch&repo="


def _repository(section: str, title: str, folder: str, enabled: str = "") -> str:
    return f"""\
[{section}]
name=CentOS-$releasever - {title}
mirrorlist={_MIRROR}{folder}&infra=$infra
gpgcheck=1
{enabled}gpgkey=file:///etc/pki/rpm-gpg/RPM-GPG-KEY-CentOS-7
"""


CENTOS_BASE_REPO = "\n".join(
    [
        "# The distribution's own repositories\n",
        _repository("base", "Base", "os"),
        _repository("updates", "Updates", "updates"),
        _repository("extras", "Extras", "extras"),
        _repository("centosplus", "Plus", "centosplus", "enabled=0\n"),
    ]
)

RELEASES = {
    Dialect.V1_1: "CentOS Linux release 7.8.2003 (Core)",
    Dialect.V2_1: "CentOS Stream release 9",
    Dialect.V3_0: "CentOS Stream release 10 (Coughlan)",
}
"""The release names of the distribution, by dialect."""


def render_os_release(release: str, family: str) -> str:
    """Return the text of /etc/os-release for a release name."""
    name, _, rest = release.partition(" release ")
    number, _, nick = rest.partition(" ")
    version = number.partition(".")[0] if name.startswith("CentOS") else number
    values = {
        "NAME": name,
        "VERSION": f"{version} {nick}".strip(),
        "ID": name.split()[0].lower(),
        "ID_LIKE": "rhel fedora" if family == "rhel" else family,
        "VERSION_ID": version,
        "PRETTY_NAME": f"{name} {version} {nick}".strip(),
    }
    if family == "debian":
        values["VERSION_CODENAME"] = nick.strip("()")
    return "".join(f'{key}="{value}"\n' for key, value in values.items())


def render_repository(name: str, *, enabled: bool = True) -> str:
    """Return a section of a file in /etc/yum.repos.d."""
    return f"[{name}]\nname={name}\nbaseurl=https://mirror.example/{name}/\ngpgcheck=1\nenabled={int(enabled)}\n"


PACEMAKER_REPO = """\
[pacemaker]
name=Pacemaker and the software that belongs to it
baseurl=file:///opt/linux-ha/pacemaker/rpm
gpgcheck=0
enabled=1
"""

HTTPD_CONF = """\
# Main configuration of the web server
ServerRoot "/etc/httpd"
Listen 80
Include conf.modules.d/*.conf

User apache
Group apache

ServerAdmin root@localhost
#ServerName www.example.com:80

<Directory />
    AllowOverride none
    Require all denied
</Directory>

DocumentRoot "/var/www/html"

<Directory "/var/www">
    AllowOverride None
    Require all granted
</Directory>

<Directory "/var/www/html">
    Options Indexes FollowSymLinks
    AllowOverride None
    Require all granted
</Directory>

<IfModule dir_module>
    DirectoryIndex index.html
</IfModule>

<Files ".ht*">
    Require all denied
</Files>

ErrorLog "logs/error_log"
LogLevel warn

<IfModule log_config_module>
    LogFormat "%h %l %u %t \\"%r\\" %>s %b" common
    CustomLog "logs/access_log" common
</IfModule>

AddDefaultCharset UTF-8
EnableSendfile on

IncludeOptional conf.d/*.conf
"""

HTTPD_MODULES = {
    "00-base.conf": (
        "access_compat actions alias allowmethods auth_basic authn_core authn_file authz_core authz_host authz_user"
        " autoindex dir env log_config mime rewrite setenvif socache_shmcb status unixd version vhost_alias"
    ),
    "00-proxy.conf": "proxy proxy_http",
    "00-systemd.conf": "systemd",
}
"""The files in conf.modules.d and the modules that each loads."""


def render_load_modules(names: str) -> str:
    """Return the LoadModule lines for a list of module names."""
    return "".join(f"LoadModule {name}_module modules/mod_{name}.so\n" for name in names.split())


HTTPD_STOCK_FILES = {
    "/etc/httpd/conf.d/welcome.conf": "# hasim does not serve the test page.\n",
    "/etc/logrotate.d/httpd": """\
/var/log/httpd/*log {
    missingok
    sharedscripts
    postrotate
        /bin/systemctl reload httpd.service > /dev/null 2>/dev/null || true
    endscript
}
""",
}
"""Files without an effect in the simulation that tutorials move or edit."""

HTTPD_SYSCONFIG = "# Options for httpd, for example OPTIONS=-DMY_SETTING\nLANG=C\n"


def render_pacemaker_sysconfig(dialect: Dialect) -> str:
    """Return the text of /etc/sysconfig/pacemaker, with every setting commented out."""
    log = "/var/log/pacemaker.log" if dialect.logs_with_corosync else "/var/log/pacemaker/pacemaker.log"
    return f"""\
# Environment of the Pacemaker daemons

# Logging
# PCMK_debug=no
# PCMK_logfile={log}
# PCMK_logfacility=daemon

# What to do when one of the daemons fails, and how to panic
# PCMK_fail_fast=no
# PCMK_panic_action=reboot

# How a node starts
# PCMK_node_start_state=default

# Ports and keys of Pacemaker Remote
# PCMK_authkey_location=/etc/pacemaker/authkey
# PCMK_remote_port=3121
"""


SBD_SYSCONFIG = """\
# Settings of sbd, the daemon that resets this machine; see sbd(8)

# Up to three shared disks for messages, separated by ";". Without a disk the node resets itself when it loses quorum.
#SBD_DEVICE=""

# Whether the state of Pacemaker and Corosync counts
SBD_PACEMAKER=yes

# "clean": do not start after this node was fenced, until somebody clears the message on the disk
SBD_STARTMODE=always

# Wait after a boot until the others have finished fencing: no, yes (as long as "msgwait") or seconds
SBD_DELAY_START=no

# The watchdog, and after how many seconds without a sign of life it resets the machine
SBD_WATCHDOG_DEV=/dev/watchdog
SBD_WATCHDOG_TIMEOUT=5

SBD_TIMEOUT_ACTION=flush,reboot
SBD_OPTS=
"""

COROSYNC_SYSCONFIG = '# Options for corosync\nCOROSYNC_OPTIONS=""\n'

COROSYNC_EXAMPLE = """\
# A starting point: copy it to corosync.conf and change it to fit the network
totem {
        version: 2
        crypto_cipher: none
        crypto_hash: none
        interface {
                ringnumber: 0
                bindnetaddr: 192.168.1.0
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
        #provider: corosync_votequorum
}
"""

COROSYNC_UDPU_EXAMPLE = (
    COROSYNC_EXAMPLE.replace("version: 2\n", "version: 2\n        transport: udpu\n").replace(
        "                mcastaddr: 239.255.1.1\n", ""
    )
    + "\nnodelist {\n"
    + "".join(f"\tnode {{\n\t\tring0_addr: 192.168.1.{n}\n\t\tnodeid: {n}\n\t}}\n" for n in (1, 2))
    + "}\n"
)

HOSTNAME = "@HOSTNAME@"
"""The placeholder for the machine's name in a packaged file."""

DEBIAN_COROSYNC_CONF = """\
# A cluster of this machine alone. Replace it to form a real one.
totem {
\tversion: 2
\tcluster_name: debian
\tcrypto_cipher: none
\tcrypto_hash: none
}

logging {
\tto_logfile: yes
\tlogfile: /var/log/corosync/corosync.log
\tto_syslog: yes
}

quorum {
\tprovider: corosync_votequorum
}

nodelist {
\tnode {
\t\tname: @HOSTNAME@
\t\tnodeid: 1
\t\tring0_addr: 127.0.0.1
\t}
}
"""
"""Debian calls the node ``node1``, but a simulated node always has the name of its machine."""

SELINUX_CONFIG = "# enforcing, permissive or disabled\nSELINUX={mode}\nSELINUXTYPE=targeted\n"

PASSWD = """\
root:x:0:0:root:/root:/bin/bash
bin:x:1:1:bin:/bin:/sbin/nologin
daemon:x:2:2:daemon:/sbin:/sbin/nologin
nobody:x:99:99:Nobody:/:/sbin/nologin
sshd:x:74:74:Privilege-separated SSH:/var/empty/sshd:/sbin/nologin
"""

GROUP = "root:x:0:\nbin:x:1:\ndaemon:x:2:\nwheel:x:10:\nsudo:x:27:\nnobody:x:99:\nsshd:x:74:\n"

LVM_CONF = """\
config {
\tchecks = 1
}
devices {
\tdir = "/dev"
}
global {
\t# use_lvmlockd = 0
\t# system_id_source = "none"
}
activation {
\t# volume_list = [ "vg1", "vg2/lvol1", "@tag1", "@*" ]
\t# auto_activation_volume_list = [ "vg1", "vg2/lvol1", "@tag1", "@*" ]
}
"""

BASE_FILES = {
    "ntpdate": dict.fromkeys(("/etc/chrony.conf", "/etc/ntp.conf"), "pool pool.ntp.org iburst\n"),
    "openssh": {"/etc/ssh/sshd_config": "#PermitRootLogin yes\n#PasswordAuthentication yes\n"},
    "sudo": {"/etc/sudoers": "root ALL=(ALL) ALL\n"},
    "lvm2": {"/etc/lvm/lvm.conf": LVM_CONF},
}
"""The configuration files of base system packages that otherwise contain only programs."""

ALERTS = "/usr/share/pacemaker/alerts"
_ALERT_TEXT = """\
#!/bin/sh
# %s
case "$CRM_alert_kind" in
    node) text="Node '$CRM_alert_node' is now '$CRM_alert_desc'" ;;
    fencing) text="Fencing $CRM_alert_desc" ;;
    resource) text="Resource operation '$CRM_alert_task' for '$CRM_alert_rsc' on '$CRM_alert_node': $CRM_alert_desc" ;;
    attribute)
        text="Attribute '$CRM_alert_attribute_name' on node '$CRM_alert_node'"
        text="$text was updated to '$CRM_alert_attribute_value'" ;;
    *) text="Unhandled $CRM_alert_kind alert" ;;
esac
[ -n "$CRM_alert_recipient" ] || exit 0
"""
ALERT_FILE = (
    _ALERT_TEXT % "Appends a line for each event to the file that is the recipient"
) + 'echo "$CRM_alert_timestamp: $text" >> "$CRM_alert_recipient"\n'
ALERT_SMTP = (
    _ALERT_TEXT % "Sends a mail for each event to the address that is the recipient"
) + 'echo "$text" | mail -s "cluster: $CRM_alert_kind event for $CRM_alert_node" "$CRM_alert_recipient"\n'
"""Sample alert agents for the simulated shell, whose output resembles that of Pacemaker's samples."""
