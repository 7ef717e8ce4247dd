#!/bin/bash
# Turn the overlay of a Debian machine into a server like the simulated ones. This runs once, before systemd starts.
# It is the body of a function, and OS_PROFILE names the simulated distribution.
set -e
[ -p /run/boot ] || { echo "This script runs only on a test host." >&2; exit 1; }

# Start only the journal, the boot records, and D-Bus. The other boot units would try to configure hardware.
units=/lib/systemd/system
rm -rf /etc/systemd/system/* /etc/rc?.d /etc/init.d/* /lib/systemd/system-generators $units/*.target.wants
mkdir $units/sockets.target.wants
ln -s ../{dbus,systemd-journald,systemd-journald-dev-log}.socket $units/sockets.target.wants
mkdir -p $units/{sysinit,multi-user}.target.wants /var/log/journal
ln -s ../systemd-{journal-flush,update-utmp}.service $units/sysinit.target.wants
ln -s ../systemd-update-utmp-runlevel.service $units/multi-user.target.wants
: >/var/log/wtmp
ln -sf /dev/null $units/systemd-journald-audit.socket
systemd-id128 new >/etc/machine-id
: >/etc/fstab
: >/etc/resolv.conf
# There is no name server. Without this, an unknown name is reported as a temporary failure.
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
printf 'module(load="imuxsock")\n*.info /var/log/messages\n' >/etc/rsyslog.conf

rm -rf /var/lib/{pacemaker/{cib,pengine},corosync,pcsd}/* /var/log/pacemaker/*
mkdir -p /var/log/{cluster,pacemaker} /etc/httpd/{conf,conf.d,logs} /var/www/html /var/lib/pgsql
mkdir -p /etc/corosync/qdevice/net
for user in sshd coroqnetd apache; do id $user &>/dev/null || useradd --system --user-group $user; done
echo 'UsePAM no' >/etc/ssh/sshd_config
echo 'Subsystem sftp internal-sftp' >>/etc/ssh/sshd_config
printf 'StrictHostKeyChecking no\nLogLevel ERROR\n' >/etc/ssh/ssh_config
usermod -p '*' root
[ -e /usr/bin/telnet ] || ln -s inetutils-telnet /usr/bin/telnet
for name in iptables iptables-restore ip6tables ip6tables-restore; do ln -sf xtables-nft-multi /usr/sbin/$name; done
[ -e /etc/systemd/system/sshd.service ] || ln -s $units/ssh.service /etc/systemd/system/sshd.service
policy=/usr/share/polkit-1/actions/org.fedoraproject.FirewallD1
[ -e $policy.policy ] || [ ! -e $policy.server.policy.choice ] || cp $policy.server.policy.choice $policy.policy
# crmsh asks dpkg about these packages, which it does not list if they are merely unpacked.
for name in firewalld corosync-qdevice corosync-qnetd; do
    if [ -e $units/$name.service ] && ! dpkg-query --status $name &>/dev/null; then
        printf '%s\n' "Package: $name" 'Status: install ok installed' 'Architecture: all' 'Version: 1' \
            'Maintainer: none' 'Description: unpacked' '' >>/var/lib/dpkg/status
    fi
done

install_script() { { echo '#!/bin/sh'; cat; } >"$1"; chmod 755 "$1"; }

# With the Debian profile, nothing is patched or renamed. The packages are already unpacked, so `apt-get install` only
# starts their services, as their installation scripts do. Apache is installed from its real packages.
if [ "$OS_PROFILE" = debian12 ]; then
    rm -f /usr/sbin/policy-rc.d /var/lib/man-db/auto-update
    mkdir -p /var/log/corosync
    install_script /usr/local/bin/apt-get <<'END'
conf=/etc/corosync/corosync.conf
for name; do
    [ ! -e "/var/lib/real-nodes/$name" ] || continue
    case $name in
    firewalld) systemctl -q enable --now firewalld ;;
    pacemaker | crmsh | pcs)
        # The packaged file calls every host node1, whereas the simulation uses the host name.
        grep -q 127.0.0.1 $conf && sed -i "s/name: node1/name: $(hostname)/" $conf
        systemctl -q enable --now corosync pacemaker $([ "$name" != pcs ] || echo pcsd) ;;
    apache2) dpkg --force-depends -i /var/cache/real-nodes/apache2*.deb >/var/log/apache2-install.log 2>&1 ;;
    esac || exit
    mkdir -p "/var/lib/real-nodes/$name"
done
END
    ln -s apt-get /usr/local/bin/apt
    return
fi

# The remaining files provide the names that Enterprise Linux and SUSE use. All packages are already installed.
rm -f /etc/corosync/corosync.conf
for name in dnf yum zypper rpm; do install_script /usr/local/bin/$name </dev/null; done
install_script /usr/local/bin/passwd <<'END'
[ "$1" = --stdin ] || exec /usr/bin/passwd "$@"
read -r password && echo "$2:$password" | chpasswd
END

# `crm cluster init` and `join` assume SUSE's permissions, csync2 paths and certificate, and the older scp protocol.
chown hacluster:haclient /var/lib/pacemaker
mkdir -p /etc/csync2
ln -sf ../csync2.cfg /etc/csync2/csync2.cfg
ln -sf ../csync2.key_hagroup /etc/csync2/key_hagroup
echo 'exec /usr/bin/scp -O "$@"' | install_script /usr/local/bin/scp
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=csync2 \
    -keyout /etc/csync2_ssl_key.pem -out /etc/csync2_ssl_cert.pem 2>/dev/null

# Work around two bugs in Debian 12. `crm cluster join` does not add the node to a knet nodelist, and an agent cannot
# set a promotion score of -INFINITY, because crm_attribute takes -v as the argument of -p.
sed -i 's/"totem.transport") == "udpu"/"totem.transport") in ("udpu", "knet")/' /usr/lib/python3/dist-packages/crmsh/corosync.py
sed -i 's/crm_attribute -p \$@/crm_attribute -p $OCF_RESOURCE_INSTANCE $@/' /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs

ln -sfn /run/httpd /etc/httpd/run
mv /usr/sbin/apache2 /usr/sbin/httpd
rm -rf /etc/apache2 $units/apache2*
# The link that `httpd -t` needs at Debian's path must not become the apache agent's default configuration.
sed -i 's|^DEFAULT_DEBIANCONFIG=.*|DEFAULT_DEBIANCONFIG=/nonexistent|' /usr/lib/ocf/resource.d/heartbeat/apache

if [ -d /usr/lib/postgresql ]; then
    ln -sf /usr/lib/postgresql/*/bin/* /usr/bin
    sed -i '/^postgres:/s|/var/lib/postgresql|/var/lib/pgsql|' /etc/passwd
    install -d -o postgres -g postgres -m 700 /var/lib/pgsql /var/lib/pgsql/data
    # Like the real script, keep the warnings of initdb in a log file.
    echo 'exec su - postgres -c "initdb --no-sync -D /var/lib/pgsql/data 2>initdb_postgresql.log"' |
        install_script /usr/bin/postgresql-setup
    cat >$units/postgresql.service <<'END'
[Service]
Type=notify
User=postgres
ExecStart=/usr/bin/postgres -D /var/lib/pgsql/data
KillMode=mixed
KillSignal=SIGINT
[Install]
WantedBy=multi-user.target
END
fi
