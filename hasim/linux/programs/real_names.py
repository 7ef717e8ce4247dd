"""Names of real commands, options and files, which distinguish a gap in hasim from a typing error."""

from __future__ import annotations

from hasim.cib import Unsupported
from hasim.linux.filesystem import FileSystem
from hasim.linux.shell.conditions import reject_process_path

_COMMANDS = """
    HDB SAPHanaSR-monitor SAPHanaSR-showAttr SUSEConnect SuSEfirewall2 VBoxManage aa-complain aa-disable aa-status
    ab accessdb add-apt-repository add-shell addgroup addpart adduser agetty aliyun alternatives amazon-linux-extras
    ansible ansible-galaxy ansible-playbook apparmor_status appstreamcli apropos apt apt-add-repository apt-cache
    apt-cdrom apt-config apt-get apt-key apt-mark aptitude arch arp arpd asterisk at atop attrd_updater audit2allow
    audit2why auditctl ausearch authconfig authselect autoconf automake automount aws az b2sum badblocks base32
    base64 basename basenc bash bashbug bc blkdeactivate blkdiscard blkid blkzone blockdev booth booth-keygen boothd
    brctl bridge btrfs buildah bunzip2 busctl bzcat bzcmp bzdiff bzegrep bzexe bzfgrep bzgrep bzip2 bzip2recover
    bzless bzmore cal capsh captoinfo cargo cat catman cc ccs ccs_tool ceph ceph-deploy cephadm certbot certutil
    cfdisk chage chattr chcon chcpu chef-client chfn chgpasswd chgrp chkconfig chktest chmem chmod choom chown
    chpasswd chronyc chronyd chroot chrt chsh cibadmin cibsecret cksum cl_status clear clear_console cloud-init
    clufter clush clustat clustercheck clusvcadm clvmd cmake cman_tool cmp cmsutil column comm conntrack corelist
    corosync corosync-blackbox corosync-cfgtool corosync-cmapctl corosync-cpgtool corosync-fplay corosync-keygen
    corosync-notifyd corosync-objctl corosync-qdevice-net-certutil corosync-qdevice-tool corosync-qnetd-certutil
    corosync-qnetd-tool corosync-quorumtool corosync-xmlproc cp cpan cpgr cpio cppw createdb createrepo createuser
    crlutil crm crm_gui crm_uuid crmadmin crontab cryptsetup csh csplit cssh csync2 ctdb ctrlaltdel ctstat cut dash
    date db2 db2start dbus-cleanup-sockets dbus-daemon dbus-monitor dbus-run-session dbus-send
    dbus-update-activation-environment dbus-uuidgen dcb dd debugfs delgroup delpart deluser depmod derdump devlink
    df dhclient diff diff3 dig dir dircolors dirname dkms dlm_controld dlm_tool dmesg dmidecode dmsetup dmstats
    dnsdomainname dnsmasq do-release-upgrade docker docker-compose doctl domainname dos2unix dot dpkg dracut
    drbd-overview drbd-reactorctl drbdmeta drbdmon drbdtop dropdb dropuser dstat du dumpe2fs e2freefrag e2fsck
    e2image e2label e2mmpstatus e2scrub e2scrub_all e2undo e4crypt e4defrag ebtables echo ed egrep elinks emacs
    enc2xs encguess env envsubst eqn esxcli etcdctl ex expand expect expiry expr factor faillock faillog fallocate
    false fence_ack_manual fence_legacy fence_node fence_tool fence_virtd fence_watchdog fgrep file filefrag fincore
    find findfs findmnt fio firefox fish fixfiles flatpak flock fmt fold fping free fsck fsck.cramfs fsck.ext2
    fsck.ext3 fsck.ext4 fsck.gfs2 fsck.minix fsck.ocfs2 fsfreeze fstab-decode fstrim ftp fuser g++
    galera_new_cluster gcc gcloud gdb gdisk gedit gem genl geostore geqn getcap getconf getent getfacl getfattr
    getopt getpcaps getsebool gettext gettext.sh getty gfs2_edit gfs2_grow gfs2_jadd gfs2_tool git gluster go govc
    gpasswd gpg gpg2 gpgv gpic grep groff grog grops grotty groupadd groupdel groupmems groupmod groups growpart
    grpck grpconv grpunconv grub2-install grub2-mkconfig grubby gsutil gtbl gunzip gzexe gzip h2ph h2xs
    ha-cluster-geo-init ha-cluster-init ha-cluster-join ha-cluster-remove ha_logger halt hardlink hb_gui hb_report
    hb_standby hb_takeover hcloud hdbnsutil hdbsql hdbuserstore hdparm head helm helpztags hexdump host hostid
    hostname hostnamectl hponcfg htop htpasswd httpserv hwclock ibmcloud iconv iconvconfig id ifcheck_trap ifconfig
    ifenslave iftop info infocmp infotocap init insights-client insmod install installkernel instmodsh invoke-rc.d
    ionice iostat iotop ip ip6tables ip6tables-save ipa ipcmk ipcrm ipcs iperf iperf3 ipmaddr ipmi-sensors ipmitool
    ipset iptables-nft iptunnel ipvsadm ipvsadm-save ischroot iscsi-iname iscsiadm iscsid iso8601 isosize java javac
    joe join journalctl jq json_pp kdumpctl keepalived kernel-install keytool kill killall killall5 kinit klist
    kpartx ksh kubectl last lastb lastlog lcf ld.so ldapsearch ldattach ldconfig ldd ldirectord less lessecho
    lessfile lesskey lesspipe lexgrog lftp libnetcfg link links linstor ln lnstat locale locale-gen localectl
    localedef locate logger login loginctl logname logrotate logsave losetup lrmadmin ls lsattr lsb_release lsblk
    lscpu lsfd lshw lsinitrd lsipc lsirq lslocks lslogins lsmem lsnrctl lsns lsof lspci lsscsi lsusb ltrace luci
    lvconvert lvmconf lvmdiskscan lvmlockctl lvmlockd lvreduce lvrename lvresize lvscan lxc lynx lzmainfo make man
    man-recode mandb manpath mariabackup mariadb mariadb-admin mariadb-dump mariadb-install-db
    mariadb-secure-installation mawk mcedit mcookie md5sum mdadm meatclient memcached mesg mii-tool mkdir mke2fs
    mkfifo mkfs mkfs.bfs mkfs.btrfs mkfs.cramfs mkfs.ext2 mkfs.ext3 mkfs.ext4 mkfs.minix mkfs.ocfs2 mkfs.vfat
    mkinitrd mklost+found mknod mkpasswd mkswap mktemp modinfo modutil mokutil mongo mongosh more mount mount.cifs
    mount.nfs mounted.ocfs2 mountpoint mpathconf mpathpersist mpstat mssql-conf mtr multipass multipath multipathd
    multitail mutt mv mysql mysql_install_db mysql_secure_installation mysqladmin mysqld mysqld_safe mysqldump
    mysqlshow named named-checkconf named-checkzone namei nameif nc ncat ncdu needs-restarting neqn net netcat
    netfilter-persistent netplan netstat networkctl newgrp newusers nfsconf nfsstat nft ngettext nice nisdomainname
    nl nmap nmtui node nohup nologin npm nproc nroff nsenter nslookup nss-addbuiltin nss-dbtest nss-pp nstat
    nsupdate ntpd ntpdate ntpq ntpstat ntsysv numactl numfmt nvme o2cb o2cluster oc ocf-tester ocft oci ocspclnt od
    omping onnode openstack ovs-vsctl p7content p7env p7sign p7verify parted partprobe partx passwd paste patch
    pathchk patronictl pcmk_simtimes pcs pcsd pdbedit pdsh peekfd perf perl perlbug perldoc perlivp perlthanks
    pg_createcluster pg_ctlcluster pg_dropcluster pg_dump pg_dumpall pg_isready pg_lsclusters pg_restore pg_rewind
    pgbench pgrep php php-fpm pic pico piconv pidof pidstat pidwait ping ping4 ping6 pinky pip pip3 pivot_root
    pk12util pk1sign pkaction pkcheck pkcon pkill pkmon pkttyagent pl2pm pldd plipconfig pmap pod2html pod2man
    pod2text pod2usage podchecker podman postconf postfix postgres poweroff pr preconv printenv printf prlimit pro
    prove prtstat ps pslog pssh pstree pstree.x11 ptar ptardiff ptargrep ptest ptx puppet pv pvchange pvck pvdisplay
    pvecm pvmove pvresize pwck pwconv pwd pwdecrypt pwdx pwgen pwunconv python2 qb-blackbox qemu-img
    qemu-system-x86_64 qm quota rabbitmqctl racadm rados rarp rbash rbd rdma readlink readprofile realm realpath
    reboot redis-cli redis-server remove-shell rename.ul renice repmgr repoquery reposync rescan-scsi-bus.sh reset
    resize2fs resizepart resolvectl restorecon rev rg_test rgrep ricci rm rmdir rmt-tar rndc route routel rpcbind
    rpcinfo rpm2cpio rpmbuild rsaperf rsync rsyslogd rtacct rtcwake rtmon rtstat ruby run-parts runc runcon runlevel
    runuser salt salt-call sapcontrol saphostctrl saptune sar savelog scp screen script scriptlive scriptreplay
    scsi_id sdiff sealert sed select-editor selfserv semanage semodule sendmail sensible-browser sensible-editor
    sensible-pager sensors seq service setarch setcap setfacl setfattr setpriv setsebool setsid setterm sfdisk
    sfex_init sfex_stat sftp sg sgdisk sh sha1sum sha224sum sha256sum sha384sum sha512sum shadowconfig shasum
    shlibsign shred shuf shutdown siege signtool signver skill skopeo slabtop slattach sleep sleha-init sleha-join
    slogin smartctl smbclient smbpasswd smbstatus snap snice snmpget snmptrap snmpwalk sntp socat soelim sort sos
    sosreport splain split sqlcmd sqlite3 sqlplus squid srvctl ss ssh ssh-add ssh-agent ssh-argv0 ssh-copy-id
    ssh-keygen ssh-keyscan sshd sshpass ssltap sssctl start-stop-daemon stat stdbuf stonith stonith_admin strace
    stratis streamzip stress stress-ng strings strsclnt stty su subscription-manager sulogin sum supportconfig svn
    swaplabel swapoff swapon switch_root symkeyutil sync sysctl systemctl systemd systool tabs tac tail tailf tar
    tarcat targetcli targetctl taskset tbl tc tcpdump tcsh teamdctl tee telinit telnet tempfile terraform test
    testparm tgt-admin tgtadm tic time timedatectl timeout tipc tload tmux toe tomcat top touch tput tr traceroute
    transactional-update tree troff true truncate tset tshark tsort tstclnt tty tune2fs tuned-adm tunefs.ocfs2
    tunegfs2 tzselect ucf ucfq ucfr uclampset udevadm ufw umount uname uncompress unexpand uniq unlink unshare unxz
    unzip update-alternatives update-ca-certificates update-ca-trust update-grub update-initramfs update-locale
    update-passwd update-rc.d update-shells updatedb uptime useradd userdel usermod users utmpdump uuidgen vagrant
    validlocale vdir vdo vdpa vfychain vfyserv vgcfgbackup vgcfgrestore vgck vgexport vgimport vgimportclone
    vgimportdevices vgmknodes vgreduce vgrename vigr vimdiff vipw virt-clone virt-customize virt-install
    virt-manager virt-viewer visudo vmstat w3m waagent wall watch watchdog wbinfo wc wd_identify wdctl wget whatis
    whereis which.debianutils who whoami whois wicked wipefs wireshark xargs xdg-open xfs_admin xfs_growfs xfsdump
    xfsrestore xl xmllint xmlstarlet xsltproc xsubpp xxd xz xzcat xzcmp xzdiff xzegrep xzfgrep xzgrep xzless xzmore
    yast yast2 yes ypdomainname yq yum-config-manager yumdownloader zabbix_get zabbix_server zcat zcmp zdiff zdump
    zegrep zfgrep zforce zfs zgrep zic zip zipdetails zless zmore znew zpool zramctl zsh zstd
"""
REAL_COMMANDS = frozenset(_COMMANDS.split())
"""Debian 12's base and administration programs, and those that cluster tutorials use on other systems.

A name may stay here after it is simulated, because the package catalog takes precedence.
"""

REAL_COMMAND_PREFIXES = ("dpkg-", "fence_", "grub2-", "sg_", "systemd-", "virt-", "xfs_")
"""Prefixes of large families of programs."""

REAL_OPTIONS = {
    "base64": "-diw decode ignore-garbage wrap",
    "basename": "-asz multiple suffix zero",
    "cat": "-AETbenstuv number number-nonblank show-all show-ends show-nonprinting show-tabs squeeze-blank",
    "chgrp": "-HLPRcfhv changes dereference no-dereference no-preserve-root preserve-root quiet recursive reference"
    " silent verbose",
    "chmod": "-Rcfv changes no-preserve-root preserve-root quiet recursive reference silent verbose",
    "chown": "-HLPRcfhv changes dereference from no-dereference no-preserve-root preserve-root quiet recursive"
    " reference silent verbose",
    "cmp": "-bilnsv bytes ignore-initial print-bytes quiet silent verbose",
    "cp": "-HLPRSTZabdfilnprstuvx archive attributes-only backup context copy-contents dereference force interactive"
    " link no-clobber no-dereference no-preserve no-target-directory one-file-system parents preserve recursive"
    " reflink remove-destination sparse strip-trailing-slashes suffix symbolic-link target-directory update"
    " verbose",
    "cut": "-Mbcdfnsz bytes characters complement delimiter fields only-delimited output-delimiter zero-terminated",
    "diff": "-BCDEFINSTUWXZabcdeilnpqrstuvwxyh brief color context ed exclude exclude-from expand-tabs from-file"
    " horizon-lines ifdef ignore-all-space ignore-blank-lines ignore-case ignore-file-name-case"
    " ignore-matching-lines ignore-space-change ignore-tab-expansion ignore-trailing-space initial-tab label"
    " left-column line-format minimal new-file no-dereference no-ignore-file-name-case normal paginate"
    " palette rcs recursive report-identical-files show-c-function show-function-line side-by-side"
    " speed-large-files starting-file strip-trailing-cr suppress-blank-empty suppress-common-lines tabsize"
    " text to-file unidirectional-new-file unified width",
    "dirname": "-z zero",
    "env": "-CSiuv block-signal chdir debug default-signal ignore-environment ignore-signal list-signal-handling"
    " null split-string unset",
    "grep": "-ABCDEFGHILPRTUVZabcdefhilmnoqrsvwxzyu after-context basic-regexp before-context binary binary-files"
    " byte-offset color colour context count dereference-recursive devices directories exclude exclude-dir"
    " exclude-from extended-regexp file files-with-matches files-without-match fixed-strings group-separator"
    " ignore-case include initial-tab invert-match label line-buffered line-number line-regexp max-count"
    " no-filename no-group-separator no-ignore-case no-messages null null-data only-matching perl-regexp"
    " quiet recursive regexp silent text with-filename word-regexp",
    "head": "-cnqvz bytes lines quiet silent verbose zero-terminated",
    "install": "-CDSTZbcdgmopstv backup compare context directory group mode no-target-directory owner"
    " preserve-context preserve-timestamps strip strip-program suffix target-directory verbose",
    "ln": "-FLPSTbdfinrstv backup directory force interactive logical no-dereference no-target-directory physical"
    " relative suffix symbolic target-directory verbose",
    "ls": "-ABCDFGHILNQRSTUXZabcdfghiklmnopqrstuvwx all almost-all author block-size classify color context"
    " dereference dereference-command-line dereference-command-line-symlink-to-dir directory dired escape"
    " file-type format full-time group-directories-first hide hide-control-chars human-readable hyperlink"
    " ignore ignore-backups indicator-style inode kibibytes literal no-group numeric-uid-gid quote-name"
    " quoting-style recursive reverse show-control-chars si size sort tabsize time time-style width zero",
    "md5sum": "-bctwz binary check ignore-missing quiet status strict tag text warn zero",
    "mkdir": "-Zmpv context mode parents verbose",
    "mktemp": "-dpqtu directory dry-run quiet suffix tmpdir",
    "mv": "-STZbfintuv backup context force interactive no-clobber no-target-directory strip-trailing-slashes suffix"
    " target-directory update verbose",
    "nl": "-bdfhilnpsvw body-numbering footer-numbering header-numbering join-blank-lines line-increment no-renumber"
    " number-format number-separator number-width section-delimiter starting-line-number",
    "readlink": "-efmnqsvz canonicalize canonicalize-existing canonicalize-missing no-newline quiet silent verbose"
    " zero",
    "realpath": "-LPemqsz canonicalize-existing canonicalize-missing logical no-symlinks physical quiet"
    " relative-base relative-to strip zero",
    "rm": "-IRdfirv dir force interactive no-preserve-root one-file-system preserve-root recursive verbose",
    "rmdir": "-pv ignore-fail-on-non-empty parents verbose",
    "sed": "-Eefilnrsuz debug expression file follow-symlinks in-place line-length null-data posix quiet"
    " regexp-extended sandbox separate silent unbuffered",
    "seq": "-fsw equal-width format separator",
    "sort": "-CMRSTVbcdfghikmnorstuz batch-size buffer-size check compress-program debug dictionary-order"
    " field-separator files0-from general-numeric-sort human-numeric-sort ignore-case ignore-leading-blanks"
    " ignore-nonprinting key merge month-sort numeric-sort output parallel random-sort random-source reverse"
    " sort stable temporary-directory unique version-sort zero-terminated",
    "stat": "-Lcft cached dereference file-system format printf terse",
    "tac": "-brs before regex separator",
    "tail": "-Fcfnqsvz bytes follow lines max-unchanged-stats pid quiet retry silent sleep-interval verbose"
    " zero-terminated",
    "tee": "-aip append ignore-interrupts output-error",
    "timeout": "-klsv foreground kill-after preserve-status signal verbose",
    "touch": "-acdfhmrt date no-create no-dereference reference time",
    "tr": "-Ccdst complement delete squeeze-repeats truncate-set1",
    "truncate": "-cors io-blocks no-create reference size",
    "uniq": "-Dcdfisuwz all-repeated check-chars count group ignore-case repeated skip-chars skip-fields unique"
    " zero-terminated",
    "wc": "-Lclmw bytes chars files0-from lines max-line-length words",
    "xargs": "-EILPadeilnoprstx arg-file delimiter eof exit interactive max-args max-chars max-lines max-procs"
    " no-run-if-empty null open-tty process-slot-var replace show-limits verbose",
}
"""All options of some GNU programs in Debian 12: a dash and the short options, then the long ones."""

_REAL_PATHS = (
    *("/boot/", "/dev/disk/", "/etc/fstab/", "/etc/machine-id/", "/etc/nsswitch.conf/", "/etc/resolv.conf/"),
    *("/proc/cmdline/", "/proc/cpuinfo/", "/proc/loadavg/", "/proc/mdstat/", "/proc/meminfo/", "/proc/modules/"),
    *("/proc/net/", "/proc/swaps/", "/proc/sys/", "/proc/uptime/"),
    *("/proc/version/", "/sys/block/", "/sys/class/", "/usr/share/doc/"),
)
"""Files and directory trees that every real server has, each with a trailing slash."""


def reject_real_file(tree: FileSystem, path: str) -> None:
    """Raise Unsupported if a path is missing here although a real server is likely to have it."""
    reject_process_path(path)
    if path == "/var/log/messages" and not tree.exists(path) and not tree.exists("/usr/sbin/rsyslogd"):
        raise Unsupported(f"the file {path} on this server (use journalctl, which has the same messages)")
    if f"{path}/".startswith(_REAL_PATHS) and not tree.exists(path):
        raise Unsupported(f"the file {path}")


def is_within_one_edit(typed: str, name: str) -> bool:
    """Return whether two names are equal or differ by one added, missing, wrong or swapped character.

    Examples
    --------
    >>> [is_within_one_edit(typed, "pcsd") for typed in ("pcsd", "pcssd", "csd", "pcsx", "pscd", "dcsp", "pc")]
    [True, True, True, True, True, False, False]
    """
    differences = (index for index, (a, b) in enumerate(zip(typed, name, strict=False)) if a != b)
    start = next(differences, min(len(typed), len(name)))
    typed, name = typed[start:], name[start:]
    return typed[1:] in (name, name[1:]) or name[1:] == typed or name == typed[1::-1] + typed[2:]
