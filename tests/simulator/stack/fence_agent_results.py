"""Record how the real fence agents respond to wrong or missing parameters.

The agents connect to the addresses that they are given, so run this module in an empty network namespace::

    unshare --net sh -c 'ip link set lo up && python -m tests.simulator.stack.fence_agent_results'

It requires fence-agents, ipmitool, and Pacemaker from Debian 12.
"""

import json
import os
import re
import shlex
import socket
import subprocess
import tempfile
from pathlib import Path

RECORDING = Path(__file__).parents[2] / "data" / "fence-agent-results.json"

APC, IPMI = "ip=192.168.0.250 username=apc password=apc", "ip=192.168.0.102"
DEVICES = (
    ("fence_apc", "username=apc password=apc"),
    ("fence_apc", "ipaddr=192.168.0.250 login=apc passwd=wrong"),
    ("fence_apc", f"{APC} delay=5s"),
    ("fence_apc", f"{APC} ipport=ssh login_timeout=1m"),
    ("fence_apc", f"{APC} power_wait=1.5"),
    ("fence_apc", f"{APC} retry_on=yes"),
    ("fence_apc", f"{APC} identity_file=/etc/passwd"),
    ("fence_apc", f"{APC} identity_file=/root/missing secure=1"),
    ("fence_ipmilan", "username=admin password=secret"),
    ("fence_ipmilan", "ip=192.168.0.99"),
    ("fence_ipmilan", f"{IPMI} auth=sha1"),
    ("fence_ipmilan", f"{IPMI} privlvl=admin"),
    ("fence_ipmilan", f"{IPMI} method=reboot delay=15s"),
    ("fence_ipmilan", f"{IPMI} power_timeout=60s shell_timeout=x stonith_status_sleep=x"),
)
"""Agents and parameters with which a device cannot work."""
VALIDATED = (
    *DEVICES,
    ("fence_apc", ""),
    ("fence_apc", f"{APC} pcmk_host_list=node1 delay=-1"),
    ("fence_apc", f"{APC} pasword=apc"),
    ("fence_apc", "ip=192.168.0.250 user=apc passwd_script=/bin/true"),
    ("fence_ipmilan", f"{IPMI} privlvl=Operator auth=MD5 method=cycle lanplus=1"),
    ("fence_ipmilan", "port_as_ip=1"),
)
COMMANDS = (
    "fence_apc -o status",
    "fence_apc -o validate-all",
    "fence_apc -l apc -p apc -n 1 -o status",
    "fence_apc -a 192.168.0.250 -l apc -o monitor",
    "fence_apc -a 192.168.0.250 -l apc -p apc -o off",
    "fence_apc -a 192.168.0.250 -l apc -p wrong -n 1 -o status",
    "fence_apc -a 192.168.0.250 -l apc -p apc -n 1 -o restart",
    "fence_apc -a 192.168.0.250 -l apc -p apc -n 1 -o validate-all",
    "fence_apc -a 192.168.0.250 -l apc -k /root/missing -x -n 1",
    "fence_apc -a 192.168.0.250 -l apc -p apc -n 1 --delay=5s",
    "fence_ipmilan -o status",
    "fence_ipmilan -a 192.168.0.99 -o status",
    "fence_ipmilan -a 192.168.0.102 -o cycle",
    "fence_ipmilan -a 192.168.0.102 -P -L admin -o status",
    "fence_ipmilan -a 192.168.0.102 -A sha1 -m reset -u ipmi -o validate-all",
    *(" -o ".join([f"stonith_admin --validate -a {agent}", *parameters.split()]) for agent, parameters in VALIDATED),
    "stonith_admin --validate -a fence_apc -o ip=192.168.0.250 --output-as=xml",
    "stonith_admin --validate -a fence_ipmilan -o ip=192.168.0.102 --output-as=xml",
    "crm_resource --validate --class stonith --agent fence_apc",
)

REJECTING_SWITCH = """#!/bin/sh
read -r mode; read -r address
for attempt in 1 2 3; do printf 'User Name : '; read -r name; printf 'Password  : '; read -r password; done
"""
"""A replacement for telnet that acts as a power switch and rejects every password."""


def mask_times(text: str) -> str:
    """Replace the timestamps in an agent's log messages."""
    return re.sub(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}", "TIME", text)


def run(words: list[str], telnet: Path, stdin: str = "") -> dict[str, int | str]:
    """Run a real program, and return its exit status and output."""
    if words[0] == "fence_apc":
        words, stdin = (words, f"{stdin}\ntelnet_path={telnet}") if stdin else ([*words, f"--telnet-path={telnet}"], "")
    environment = {**os.environ, "PYTHONWARNINGS": "ignore"}
    done = subprocess.run(words, input=stdin, env=environment, capture_output=True, text=True, check=False, timeout=60)
    return {"exit": done.returncode, "stdout": mask_times(done.stdout), "stderr": mask_times(done.stderr)}


def main() -> None:
    """Run every case and write the recording."""
    if [name for _, name in socket.if_nameindex()] != ["lo"]:
        raise SystemExit("Run this module in a network namespace that has only a loopback interface.")
    with tempfile.TemporaryDirectory() as folder:
        telnet = Path(folder, "telnet")
        telnet.write_text(REJECTING_SWITCH, encoding="utf-8")
        telnet.chmod(0o755)
        commands = {command: run(shlex.split(command), telnet) for command in COMMANDS}
        monitors = {
            f"{agent} {parameters}": run([agent], telnet, "\n".join([*parameters.split(), "action=monitor"]))
            for agent, parameters in DEVICES
        }
    recording = {"source": "fence-agents 4.12.1, Pacemaker 2.1.5", "commands": commands, "monitors": monitors}
    RECORDING.write_text(json.dumps(recording, indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main()
