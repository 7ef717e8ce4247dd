"""The text of hasim's ``ocf-shellfuncs``, the shell library that OCF resource agents source.

It implements the interface described in the OCF Resource Agent Developer's Guide.
"""

from __future__ import annotations

MODEL_RUNNER = "/usr/libexec/hasim-agent"
"""The program that runs hasim's Python model of an agent."""

_UNSUPPORTED_FUNCTIONS = (
    "ha_parameter list_index_for_word list_word_at_index maketempfile ocf_deprecated ocf_is_ver ocf_maybe_random"
    " ocf_move_to_root_cgroup_if_rt_enabled ocf_rarun ocf_release_lock_on_exit ocf_start_trace ocf_stop_trace"
    " ocf_take_lock ocf_unique_rundir ocf_version_cmp rmtempdir rmtempfile systemd_drop_in crm_mon_no_validation"
    " get_release_id get_os_ver is_debian_based is_redhat_based is_suse_based"
)

_LIBRARY = r"""# Shell functions for OCF resource agents, as simulated by hasim.

OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_ARGS=2 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_PERM=4
OCF_ERR_INSTALLED=5 OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7 OCF_RUNNING_MASTER=8 OCF_FAILED_MASTER=9

__OCF_ACTION=${1-} __SCRIPT_NAME=${0##*/}
if [[ $__OCF_ACTION == meta-data ]]; then : "${OCF_RESOURCE_INSTANCE:=RESOURCE_ID}"; fi
: "${OCF_ROOT:=/usr/lib/ocf}" "${OCF_FUNCTIONS_DIR:=$OCF_ROOT/lib/heartbeat}" \
  "${OCF_RESOURCE_INSTANCE:=default}" "${OCF_RESOURCE_TYPE:=$__SCRIPT_NAME}" \
  "${OCF_RESKEY_CRM_meta_interval=0}" "${OCF_CHECK_LEVEL:=${OCF_RESKEY_OCF_CHECK_LEVEL:-0}}" \
  "${HA_RSCTMP:=/run/resource-agents}" "${HA_VARRUN:=/var/run}" "${HA_VARLIB:=/var/lib/heartbeat}" \
  "${HA_VARLOCK:=/var/lock/subsys}" "${HA_SBIN_DIR:=/usr/sbin}" "${HA_BIN:=/usr/libexec/heartbeat}" \
  "${HA_DIR:=/etc/ha.d}" "${INITDIR:=/etc/init.d}" "${AWK:=gawk}" "${BASENAME:=basename}" "${CAT:=cat}" \
  "${EGREP:=/bin/grep -E}" "${FUSER:=fuser}" "${GREP:=grep}" "${IP2UTIL:=ip}" "${IPTABLES:=iptables}" \
  "${MAILCMD:=mail}" "${MODPROBE:=modprobe}" "${MOUNT:=mount}" "${PING:=/bin/ping}" "${SH:=/bin/bash}" \
  "${SSH:=/usr/bin/ssh}" "${TEST:=/usr/bin/test}" "${UMOUNT:=umount}" "${WGET:=wget}"

# Logging: to syslog if the cluster runs the agent, otherwise to standard error.
ha_log() {
    if [[ ${HA_LOGFACILITY:-none} == none ]]; then
        printf '%s\n' "$*" >&2
    else
        logger -t "${HA_LOGTAG:-$__SCRIPT_NAME($OCF_RESOURCE_INSTANCE)[$$]}" -- "$*"
    fi
}
ha_debug() { if [[ ${HA_debug:-0} != 0 ]]; then ha_log "$@"; fi; }

ocf_log() {  # SEVERITY MESSAGE...
    local label=${1^^}
    shift
    case $label in ERR) label=ERROR ;; WARN) label=WARNING ;; esac
    if [[ $label == DEBUG ]]; then ha_debug "$label: $*"; else ha_log "$label: $*"; fi
}

ocf_exit_reason() {  # MESSAGE | FORMAT ARGUMENT...
    local text=${1-}
    if (( $# > 1 )); then text=$(printf "$@"); fi
    printf '%s\n' "${OCF_EXIT_REASON_PREFIX:-ocf-exit-reason:}$text" >&2
    if [[ ${HA_LOGFACILITY:-none} != none ]]; then ocf_log err "$text"; fi
}

ocf_run() {  # [-q] [-info|-warn|-err] COMMAND...
    local quiet= severity=err text status=0
    while [[ $1 =~ ^-(q|info|warn|err)$ ]]; do
        if [[ $1 == -q ]]; then quiet=1; else severity=${1#-}; fi
        shift
    done
    text=$("$@" 2>&1) || status=$?
    if (( status )); then
        ocf_log $severity "${text:-command failed: $*}"
    elif [[ $text && ! $quiet ]]; then
        ocf_log info "$text"
    fi
    return $status
}

# Tests
ocf_is_true() { [[ ${1-} =~ ^(1|ja|on|ON|true|True|TRUE|yes|YES)$ ]]; }
ocf_is_decimal() { [[ ${1-} =~ ^[0-9]+$ ]]; }
ocf_is_hex() { [[ ${1-} =~ ^[0-9A-Fa-f]+$ ]]; }
ocf_is_octal() { [[ ${1-} =~ ^[0-7]+$ ]]; }
ocf_is_root() { [[ $EUID == 0 ]]; }
ocf_is_probe() { [[ $__OCF_ACTION/$OCF_RESKEY_CRM_meta_interval == monitor/0 ]]; }
ocf_is_clone() { [[ ${OCF_RESKEY_CRM_meta_clone_max-} ]]; }
ocf_is_ms() { [[ ${OCF_RESKEY_CRM_meta_promotable-} == true ]] || (( ${OCF_RESKEY_CRM_meta_master_max:-0} > 0 )); }
systemd_is_running() { :; }

ocf_check_level() {  # LEVEL...: print the highest level that does not exceed OCF_CHECK_LEVEL
    local best=0 level
    if ocf_is_decimal "$OCF_CHECK_LEVEL"; then
        for level in "$@"; do (( level > OCF_CHECK_LEVEL )) || best=$level; done
    fi
    echo $best
}

# Programs and processes
have_binary() { [[ ${1-} ]] && which "${1%% -*}" >/dev/null 2>&1; }
check_binary() {
    have_binary "$1" && return
    ocf_exit_reason "Setup problem: couldn't find command: $1"
    exit $OCF_ERR_INSTALLED
}

ocf_pidfile_status() {  # FILE: 0 if the process runs, 1 if it is gone, 2 without the file
    [[ -e $1 ]] || return 2
    kill -0 "$(cat "$1")" >/dev/null 2>&1 || return 1
}

ocf_stop_processes() {  # SIGNALS SECONDS PID...
    local signals=$1 seconds=$2 count=0 signal left
    shift 2
    (( $# )) || return 0
    for signal in $signals; do count=$((count + 1)); done
    for signal in $signals KILL; do
        kill -s $signal "$@" 2>/dev/null
        sleep 0.2
        for ((left = seconds / count; left > 0; left--)); do
            kill -0 "$@" 2>/dev/null || return 0
            sleep 1
        done
    done
    return 1
}

# State
ha_pseudo_resource() {  # NAME ACTION [FILE]
    local file=${3:-$HA_RSCTMP/$1}
    case $2 in
        print) echo "$file" ;;
        monitor) [[ -f $file ]] || return $OCF_NOT_RUNNING ;;
        status) [[ -f $file ]] || return 3 ;;
        reload | restart | start) touch "$file" ;;
        stop) rm -f "$file" ;;
        *) return $OCF_ERR_UNIMPLEMENTED ;;
    esac
}

ocf_mkstatedir() {  # OWNER MODE DIRECTORY
    [[ -d $3 ]] || { [[ $3 == "${HA_VARRUN%/}"/* ]] && mkdir -p "$3" && chown "$1" "$3" && chmod "$2" "$3"; }
}

# The cluster
ocf_local_nodename() { echo "${OCF_RESKEY_CRM_meta_on_node:-$(uname -n)}"; }
ocf_attribute_target() { echo "${1:-$(ocf_local_nodename)}"; }
ocf_promotion_score() { "$HA_SBIN_DIR/crm_master" -l reboot "$@"; }

# Not simulated: calling one of these ends the agent with a message.
"""

_DIRECTORY = "/usr/lib/ocf/lib/heartbeat"
_PARTS = ("ocf-binaries", "ocf-directories", "ocf-returncodes")
"""The component files of the real ``ocf-shellfuncs``, which are simulated as links to it."""
_UNSUPPORTED_LIBRARIES = (
    "apache-conf.sh findif.sh http-mon.sh lvm-clvm.sh lvm-plain.sh lvm-tag.sh mysql-common.sh nfsserver-redhat.sh"
    " openstack-common.sh ora-common.sh sapdb-nosha.sh sapdb.sh"
)

LIBRARY_FILES = {
    f"{_DIRECTORY}/ocf-shellfuncs": _LIBRARY
    + "".join(f"{name}() {{ {MODEL_RUNNER} --unsupported {name}; }}\n" for name in _UNSUPPORTED_FUNCTIONS.split()),
    **{f"{_DIRECTORY}/{name}": f"{MODEL_RUNNER} --unsupported {name}\n" for name in _UNSUPPORTED_LIBRARIES.split()},
}
LIBRARY_LINKS = dict.fromkeys(
    (
        *(f"{_DIRECTORY}/{name}" for name in _PARTS),
        *(f"/usr/lib/ocf/resource.d/heartbeat/.{name}" for name in (*_PARTS, "ocf-shellfuncs")),
    ),
    f"{_DIRECTORY}/ocf-shellfuncs",
)
