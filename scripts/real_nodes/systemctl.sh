#!/bin/bash
# A replacement for systemctl on test hosts without systemd. It emulates the Corosync and Pacemaker units.
verb=$1
shift
units=" ${*//.service/} "

running() { pidof "$1" >/dev/null; }

start_corosync() {
    running corosync && return
    setsid corosync -f </dev/null >>/var/log/corosync.out 2>&1 &
    for _ in {1..100}; do corosync-cfgtool -s >/dev/null 2>&1 && return; sleep 0.1; done
}

start_pacemaker() {
    start_corosync
    running pacemakerd && return
    # Restart=on-failure, RestartSec=1s, SuccessExitStatus=100
    PCMK_logfile=/var/log/pacemaker/pacemaker.log PCMK_logfacility=none setsid bash -c '
        until pacemakerd -f || [ $? = 100 ]; do sleep 1; done' </dev/null >>/var/log/pacemakerd.out 2>&1 &
    for _ in {1..50}; do running pacemakerd && return; sleep 0.1; done
}

start_remote() {
    running pacemaker-remoted && return
    # Restart=on-failure, SuccessExitStatus=100
    PCMK_logfile=/var/log/pacemaker/pacemaker.log PCMK_logfacility=none setsid bash -c '
        until pacemaker-remoted || [ $? = 100 ]; do sleep 0.1; done' </dev/null >>/var/log/remoted.out 2>&1 &
    for _ in {1..50}; do running pacemaker-remoted && return; sleep 0.1; done
}

stop() {
    kill -TERM $(pidof "$1") 2>/dev/null
    while running "$1"; do sleep 0.1; done
}

stop_units() {
    stop pacemakerd # Pacemaker requires Corosync, so stopping either unit stops it
    [[ $units != *" corosync "* ]] || stop corosync
}

for unit in $units; do
    [[ $unit =~ ^(corosync|pacemaker|pacemaker_remote)$ ]] || { echo "systemctl: $unit is not supported on this host" >&2; exit 1; }
done
case "$verb $units" in
"start "*" pacemaker_remote "*) start_remote; exit ;;
"stop "*" pacemaker_remote "*) stop pacemaker-remoted; exit ;;
"restart "*" pacemaker_remote "*) stop pacemaker-remoted; start_remote; exit ;;
esac
case $verb in
start) if [[ $units == *" pacemaker "* ]]; then start_pacemaker; else start_corosync; fi ;;
stop) stop_units ;;
restart) stop_units; start_pacemaker ;;
*) echo "systemctl: $verb is not supported on this host" >&2; exit 1 ;;
esac
