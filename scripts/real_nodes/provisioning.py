"""Install the files and enable the services that make a real host match a simulated machine."""

import os
import shlex
from pathlib import Path

from hasim.simulator.linux.machine import Machine
from hasim.simulator.stack import World

HERE = Path(__file__).parent
PCSD_PASSWORD = "hacluster"
COROSYNC_CONF = "/etc/corosync/corosync.conf"
COPIED_FILES = ("/etc/hosts", "/etc/httpd/conf.d/server-status.conf", "/etc/pacemaker/authkey")
COPIED_UNITS = ("corosync", "pacemaker", "pacemaker_remote", "firewalld")
"""The units that are enabled on a real host if they are enabled on the simulated machine."""
APACHE_MODULES = ("mpm_event", "authz_core", "authz_host", "access_compat", "status", "mime", "dir")
HTTPD_CONF = """\
ServerRoot "{apache.root}"
{modules}
ServerName {name}
Listen 80
User apache
Group apache
StartServers 1
MinSpareThreads 5
MaxSpareThreads 20
ThreadsPerChild 5
MaxRequestWorkers 20
TypesConfig /etc/mime.types
DocumentRoot "{apache.document_root}"
<Directory "{apache.document_root}">
    Require all granted
</Directory>
ErrorLog "/var/log/httpd_error_log"
IncludeOptional conf.d/*.conf
PidFile {apache.pid_file}
"""
HTTPD_UNIT = """\
[Service]
Type=forking
PIDFile={apache.pid_file}
ExecStart=/usr/sbin/httpd -f {apache.config}
ExecReload=/usr/sbin/httpd -f {apache.config} -k graceful
KillMode=mixed
[Install]
WantedBy=multi-user.target
"""
INSTALL_REMOTED = """\
dpkg-deb --fsys-tarfile /var/cache/real-nodes/pacemaker-remote_*.deb | tar -x --keep-directory-symlink -C / ./lib ./usr
rm /usr/sbin/pacemakerd"""
INITIAL_CIB = """\
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config>{properties}</crm_config><nodes/><resources/><constraints/>{defaults}</configuration><status/></cib>
"""
SHORT_DEADTIME = """\
<cluster_property_set id="cib-bootstrap-options">
<nvpair id="cib-bootstrap-options-dc-deadtime" name="dc-deadtime" value="4s"/></cluster_property_set>"""
"""The property that skips the 20-second wait before the DC election."""
BUILD_DEFAULTS = """\
<rsc_defaults><meta_attributes id="build-resource-defaults">
<nvpair id="build-resource-stickiness" name="resource-stickiness" value="{}"/></meta_attributes></rsc_defaults>"""
"""The defaults that the Enterprise Linux build of Pacemaker adds to a new CIB."""
INSTALL_CIB = """\
[Service]
ExecStartPre=sh -c 'cd /var/lib/pacemaker/cib; [ -e cib.xml ] || install -o hacluster -m 600 /etc/initial.xml cib.xml'
"""
ARBITER_SCRIPT = f"""\
corosync-qnetd-certutil -i
chown -R coroqnetd: /etc/corosync/qnetd
echo hacluster:{PCSD_PASSWORD} | chpasswd
systemctl enable corosync-qnetd
"""


def format_node_script(world: World, name: str) -> str:
    """Return the shell script that sets up a real host like the simulated machine `name`."""
    machine = world.machines[name]
    apache = machine.os.apache
    modules = "\n".join(f"LoadModule {one}_module /usr/lib/apache2/modules/mod_{one}.so" for one in APACHE_MODULES)
    has_cluster = _has_file(machine, COROSYNC_CONF)
    stickiness = machine.os.default_stickiness
    copied = (*COPIED_FILES, f"{apache.document_root}/index.html")
    files = {path: machine.files.read(path) for path in copied if _has_file(machine, path)} | {
        "/etc/hostname": f"{name}\n",
        "/etc/initial.xml": INITIAL_CIB.format(
            properties=SHORT_DEADTIME if has_cluster else "",
            defaults=BUILD_DEFAULTS.format(stickiness) if stickiness else "",
        ),
        "/etc/systemd/system/pacemaker.service.d/initial-cib.conf": INSTALL_CIB,
        "/usr/sbin/fence_ipmilan": (HERE / "fence_agent.py").read_text(),
    }
    commands = ["chmod 755 /usr/sbin/fence_ipmilan"]
    if machine.os.family != "debian":  # There, Apache's own package provides the files.
        files[apache.config] = HTTPD_CONF.format(apache=apache, modules=modules, name=name)
        files[f"/lib/systemd/system/{apache.unit}"] = HTTPD_UNIT.format(apache=apache)
        commands.append(f"mkdir -p {apache.document_root} {apache.root}/conf.d")
        # Without `-f`, as in `httpd -t`, Debian's build reads the file at its own default path.
        commands.append(f"mkdir -p /etc/apache2; ln -sf {apache.config} /etc/apache2/apache2.conf")
    if has_cluster:  # Use unicast, because the `cut` fault does not block multicast.
        files[COROSYNC_CONF] = machine.files.read(COROSYNC_CONF).replace("transport: udp\n", "transport: udpu\n")
        commands.append(f"echo hacluster:{PCSD_PASSWORD} | chpasswd")
        # crmsh distributes corosync.conf with csync2, which `crm cluster init` would have set up.
        hosts = " ".join(world.nodes)
        files["/etc/csync2.cfg"] = f"group ha {{ host {hosts}; key /etc/csync2.key; include {COROSYNC_CONF}; }}\n"
        files["/etc/csync2.key"] = "k" * 64 + "\n"
        commands.append("! command -v csync2 || systemctl enable csync2.socket")
    wants = "/etc/systemd/system/multi-user.target.wants"
    units = [unit for unit in COPIED_UNITS if machine.files.find(f"{wants}/{unit}.service", follow=False)]
    if "pacemaker_remote" in units:
        commands += [INSTALL_REMOTED, f"echo hacluster:{PCSD_PASSWORD} | chpasswd"]
    commands += [f"systemctl enable {unit}" for unit in units]
    return "".join(format_write(path, text) for path, text in files.items()) + "\n".join(commands) + "\n"


def format_hypervisor_script(world: World) -> str:
    """Return the shell script that makes a host answer the real fence_virsh."""
    domains = "".join(f"{domain} {node}\n" for domain, node in world.network.domains.items())
    return (
        format_write("/etc/domains", domains)
        + format_write("/usr/bin/virsh", (HERE / "virsh.sh").read_text())
        + "chmod 755 /usr/bin/virsh\n"
    )


def format_common_script(key: Path, profile: str) -> str:
    """Return the shell script that every host runs first. All hosts use and trust the SSH key in the file `key`."""
    private, public = key.read_text(), key.with_suffix(".pub").read_text()
    files = {
        "/root/.ssh/id_rsa": private,
        "/root/.ssh/id_rsa.pub": public,
        "/root/.ssh/authorized_keys": public,
        "/etc/ssh/ssh_host_rsa_key": private,
    }
    return (
        f"provision() {{\n{(HERE / 'provision.sh').read_text()}}}\nOS_PROFILE={profile} provision\n"
        + "".join(format_write(path, text) for path, text in files.items())
        + f"chmod 600 {' '.join(files)}\nsystemctl enable ssh rsyslog\n"
    )


def format_write(path: str, text: str) -> str:
    """Return a shell command that writes a file and creates its folder."""
    return f"mkdir -p {os.path.dirname(path)}; printf %s {shlex.quote(text)} >{path}\n"


def _has_file(machine: Machine, path: str) -> bool:
    return machine.files.find(path) is not None
