"""Solutions to the fencing exercises."""

from tests.support.exercise_cases import ExerciseCase, typed

ADD_FENCE_DEVICE = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
    'pcmk_host_map="node1:1;node2:2" op monitor interval=60s'
)
ON = "crm configure property stonith-enabled=true"
STOP = "crm configure property no-quorum-policy=stop"
CASES = (
    ExerciseCase(
        "fencing/build",
        wrong={
            "only-a-claim": typed("node1", "crm configure primitive f stonith:fence_dummy", STOP, ON),
            "shooting-for-ever": typed("node1", ADD_FENCE_DEVICE, ON),
            "never-switched-on": typed("node1", ADD_FENCE_DEVICE),
            "cannot-fence": typed("node1", ADD_FENCE_DEVICE.replace("node1:1;node2:2", "node2:2"), STOP, ON),
            "stop-without-fencing": typed("node1", STOP),
            "nothing-to-fence-with": (),
        },
        also_right={
            "a device for each": typed(
                "node1",
                *(
                    ADD_FENCE_DEVICE.replace("primitive switch", f"primitive f{n}").replace(
                        "node1:1;node2:2", f"node{n}:{n}"
                    )
                    for n in (1, 2)
                ),
                f"{ON} no-quorum-policy=freeze",
            ),
            "the defaults": typed(
                "node1",
                ADD_FENCE_DEVICE,
                *(f"crm_attribute -t crm_config -n {name} -D" for name in ("no-quorum-policy", "stonith-enabled")),
            ),
        },
    ),
)
