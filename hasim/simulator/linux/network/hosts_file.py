"""Lookups in a machine's /etc/hosts."""

import re

from hasim.simulator.linux.machine import Machine


def is_address(text: str) -> bool:
    """Return whether the text is a dotted-decimal IPv4 address."""
    return bool(re.fullmatch(r"[0-9]{1,9}(\.[0-9]{1,9}){3}", text)) and all(int(part) < 256 for part in text.split("."))


def find_host_entry(machine: Machine, key: str) -> list[str]:
    """Return the fields of the first /etc/hosts line that contains the name or address `key`, or an empty list."""
    text = machine.files.read("/etc/hosts") if machine.files.is_file("/etc/hosts") else ""
    entries = (line.partition("#")[0].split() for line in text.splitlines())
    return next((entry for entry in entries if key in entry and is_address(entry[0])), [])
