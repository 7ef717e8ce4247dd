#!/usr/bin/python3
"""The fence agent for `switch.py`, installed under the names of agents with the same parameters.

Pacemaker passes the action and the parameters as NAME=VALUE lines on standard input.
"""

import os
import socket
import sys
import time

METADATA = """\
<?xml version="1.0" ?>
<resource-agent name="%s" shortdesc="Fence agent for real nodes">
<longdesc>Switches a node off and on.</longdesc>
<parameters>
%s</parameters>
<actions>
<action name="on" automatic="0"/>
<action name="off"/><action name="reboot"/><action name="status"/><action name="list"/><action name="list-status"/>
<action name="monitor"/><action name="metadata"/><action name="validate-all"/>
</actions>
</resource-agent>
"""
PARAMETER = """\
<parameter name="%s" unique="0" required="%d"><content type="%s"/><shortdesc lang="en">%s</shortdesc></parameter>
"""
PARAMETERS = (
    ("action", 0, "string", "What to do"),
    ("ip", 1, "string", "Address of the switch"),
    ("ipport", 0, "integer", "Its port"),
    ("username", 1, "string", "Name to log in with"),
    ("password", 0, "string", "Password to log in with"),
    ("plug", 0, "string", "Outlet"),
    ("delay", 0, "second", "Wait before fencing"),
    ("login_timeout", 0, "second", "Wait for the switch to answer"),
    ("power_wait", 0, "second", "Wait after a command"),
)


def ask(given: dict[str, str], command: str) -> str:
    """Send a request after the switch's greeting and return the reply, which is empty if it is unreachable."""
    address = (given.get("ip", ""), int(given.get("ipport", 23)))
    try:
        with socket.create_connection(address, float(given.get("login_timeout", 5))) as line:
            line.settimeout(10)
            answers = line.makefile()
            answers.readline()
            line.sendall(f"{given.get('plug') or '-'} {command}\n".encode())
            return answers.readline().strip()
    except OSError:
        return ""


def turn(given: dict[str, str], wanted: str) -> bool:
    """Switch an outlet and wait for confirmation."""
    if ask(given, wanted) != "ok":
        return False
    time.sleep(float(given.get("power_wait", 0)))
    for _ in range(20):
        if ask(given, "status") == wanted:
            return True
        time.sleep(1)
    return False


def main() -> int:
    """Run the action. Return 0 on success, 1 on failure, or 2 if `status` finds the outlet off."""
    given = dict(line.strip().split("=", 1) for line in sys.stdin if "=" in line) if not sys.argv[1:] else {}
    action = given.get("action", sys.argv[-1].removeprefix("--action=").removeprefix("-o"))
    if action == "metadata":
        print(METADATA % (os.path.basename(sys.argv[0]), "".join(PARAMETER % parameter for parameter in PARAMETERS)))
        return 0
    if action in ("off", "on", "reboot"):
        time.sleep(float(given.get("delay", 0)))
        done = turn(given, "off" if action == "reboot" else action)
        if done and action == "reboot":
            turn(given, "on")  # Fencing has succeeded even if the node does not power on again.
        return 0 if done else 1
    reply = ask(given, "status" if action == "status" else "list")
    if action == "list":
        print(reply.replace(" ", "\n"))
    return 1 if not reply or reply == "unknown" else 2 if reply == "off" else 0


if __name__ == "__main__":
    code = main()
    if code == 1:
        print(f"{os.path.basename(sys.argv[0])}: the switch does not do it", file=sys.stderr)
    sys.exit(code)
