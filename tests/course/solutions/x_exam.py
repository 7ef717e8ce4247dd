"""The exam: solutions, computed from the number that the teacher has chosen."""

from hasim.course.exam import PRACTICE_EXAM, build_site, fencing, rolling_reboot, troubleshooting
from hasim.course.exam.variants import get_peer
from tests.support.exercise_cases import ExerciseCase, Inputs, typed

OFF = "crm configure property stonith-enabled=false no-quorum-policy=ignore"
WATCHED = " op monitor interval=10s"
STOP = "crm configure property no-quorum-policy=stop"


def build_case(number: int) -> ExerciseCase:
    one = build_site.choose_site(number)
    away = get_peer(one.home)
    sticky, threshold = "resource-stickiness=100", f"migration-threshold={one.crashes}"
    apache = (
        f"crm configure primitive {one.server} ocf:heartbeat:apache params configfile=/etc/httpd/conf/httpd.conf "
        "statusurl=http://127.0.0.1/server-status"
    )
    address = (
        f"crm configure primitive {one.address} ocf:heartbeat:IPaddr2 params ip={one.ip} nic=ens33 cidr_netmask=24"
    )
    group = f"crm configure group all {one.address} {one.server}"
    home = (f"crm node standby {away}", f"crm node online {away}")
    both = (apache + WATCHED, address + WATCHED)

    def defaults(*words: str) -> str:
        return f"crm configure rsc_defaults {' '.join(words)}"

    return ExerciseCase(
        "exam/build",
        right=typed("node1", OFF, defaults(sticky, threshold), *both, group, *home),
        wrong={
            "apart": typed("node1", OFF, defaults(sticky, threshold), *both),
            "not-watched": typed("node1", OFF, defaults(sticky, threshold), apache, address, group, *home),
            "no-threshold": typed("node1", OFF, defaults(sticky), *both, group, *home),
            "runs-home": typed(
                "node1", OFF, defaults(threshold), *both, group, f"crm configure location home all 50: {one.home}"
            ),
        },
        also_right={
            "pcs": typed(
                "node1",
                "pcs property set stonith-enabled=false no-quorum-policy=ignore",
                f"pcs resource defaults update {sticky} {threshold}",
                f"pcs resource create {one.address} ocf:heartbeat:IPaddr2 ip={one.ip} nic=ens33 cidr_netmask=24 "
                "op monitor interval=10s",
                f"pcs resource create {one.server} ocf:heartbeat:apache configfile=/etc/httpd/conf/httpd.conf "
                "statusurl=http://127.0.0.1/server-status op monitor interval=10s",
                f"pcs constraint colocation add {one.server} with {one.address} INFINITY",
                f"pcs constraint order {one.address} then {one.server}",
                f"pcs node standby {away}",
                f"pcs node unstandby {away}",
            ),
        },
    )


def find_case(number: int) -> ExerciseCase:
    one = troubleshooting.choose_causes(number)
    repaired = typed(one.node, f"sed -i '/{one.typo.line.split()[0]}/d' {one.typo.file}")
    started = typed(one.node, f"crm resource start {one.stopped}")
    allowed = typed(one.node, one.ban.undo_command)
    clean = typed(one.node, "crm resource cleanup web")
    return ExerciseCase(
        "exam/find",
        right=(*allowed, *repaired, *started, *clean),
        wrong={
            "still-told-to-stop": (),
            "still-broken": (*started, *allowed),
            "still-banned": (*repaired, *started, *clean),
        },
    )


def protect_case(number: int) -> ExerciseCase:
    one = fencing.choose_service(number)
    outlets = ";".join(f"{node}:{place}" for place, node in enumerate(one.nodes, 1))
    switch = (
        "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
        f'pcmk_host_map="{outlets}" op monitor interval=60s'
    )
    return ExerciseCase(
        "exam/protect",
        right=typed(one.nodes[0], switch, f"{STOP} stonith-enabled=true"),
        wrong={
            "nothing-yet": (),
            "quorum-alone": typed(one.nodes[0], STOP),
            "device-not-used": typed(one.nodes[0], switch),
        },
    )


def reboot(node: str) -> Inputs:
    away = get_peer(node)
    return (*typed(away, f"crm node standby {node}"), *typed(node, "reboot"), *typed(away, f"crm node online {node}"))


def maintain_case(number: int) -> ExerciseCase:
    one = rolling_reboot.choose_scenario(number)
    repaired = typed(one.passive_node, f"sed -i '/{one.typo.line.split()[0]}/d' {one.typo.file}", one.ban.undo_command)
    both = (*reboot(one.passive_node), *reboot(one.active_node))

    back = (
        typed(one.active_node, f"crm node standby {one.passive_node}", f"crm node online {one.passive_node}")
        if one.home == one.active_node
        else ()
    )
    return ExerciseCase(
        "exam/maintain",
        right=(*repaired, *both, *back),
        wrong={
            "half-done": (*repaired, *reboot(one.passive_node)),
            "under-running-services": (*typed(one.passive_node, "reboot"), *typed(one.active_node, "reboot")),
            "orders-left": (),
        },
    )


def build_cases(number: int) -> tuple[ExerciseCase, ...]:
    """The cases of the exam with that number."""
    return tuple(each(number) for each in (build_case, find_case, protect_case, maintain_case))


CASES = build_cases(PRACTICE_EXAM)
