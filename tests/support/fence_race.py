"""The configuration of a fence race that node1 wins."""

FENCE_RACE_SETUP = (
    "crm configure primitive switch stonith:fence_apc params ip=192.168.0.250 username=apc password=apc "
    "pcmk_host_map='node1:1;node2:2' op monitor interval=60s; crm_resource --wait; "
    "crm configure property stonith-enabled=true no-quorum-policy=stop priority-fencing-delay=15s; "
    "crm resource meta web set priority 10"
)
"""A command line for the tutorial cluster."""
