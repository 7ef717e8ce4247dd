"""The simulated pcs releases, and the command spellings that each one lacks."""

from __future__ import annotations

import re
from enum import StrEnum
from typing import Final

from hasim.cib import Dialect


class PcsRelease(StrEnum):
    """A simulated release of pcs; the value is what ``pcs --version`` prints."""

    V0_9 = "0.9.168"
    V0_11 = "0.11.5"
    """pcs 0.11.5, extended with the syntax of later 0.11 releases that guides for EL 9 use."""
    V0_12 = "0.12.0"

    @classmethod
    def from_dialect(cls, dialect: Dialect) -> PcsRelease:
        """Return the pcs release that is distributed with a dialect's Pacemaker version."""
        return {Dialect.V1_1: cls.V0_9, Dialect.V2_1: cls.V0_11, Dialect.V3_0: cls.V0_12}[dialect]

    @property
    def roles(self) -> tuple[str, ...]:
        """The role names that this release accepts, sorted."""
        old = () if self is PcsRelease.V0_12 else ("Master", "Slave")
        new = () if self is PcsRelease.V0_9 else ("Promoted", "Unpromoted")
        return tuple(sorted(("Started", "Stopped", *old, *new)))

    def lacks(self, words: str) -> bool:
        """Return whether a command, given without ``pcs``, uses a spelling that this release does not have."""
        return any(re.match(rf"(?:{pattern})(?!\S)", words) for pattern in _MISSING[self])

    def find_spelling(self, words: str) -> str:
        """Return this release's spelling of a command from another release, or "" if there is none."""
        matches = ((re.match(rf"(?:{pattern})(?!\S)", words), text) for pattern, text in _MISSING[self].items())
        return next((match.expand(text) for match, text in matches if match), "")


_SINCE_0_10: Final = {
    r"cluster (standby|unstandby)": r"pcs node \1",
    r"cluster auth [^-\s]\S*": "pcs host auth <node>...",
    r"cluster setup .*--name(=\S+)?": "pcs cluster setup <cluster name> <node>...",
    r"cluster remote-node (add|remove)": r"pcs cluster node \1-guest",
    r"resource master": "pcs resource promotable <resource id> [<clone id>]",
    r"resource create .* (--)?master": "pcs resource create ... promotable",
    r"resource create .* --clone": "pcs resource create ... clone",
    r"resource (cleanup|refresh) .*--node(=\S+)?": r"pcs resource \1 [<resource id>] node=<node>",
    r"resource failcount reset": "pcs resource cleanup",
    r"constraint colocation add (?!.* with )\S+ \S+": "pcs constraint colocation add <resource> with <resource>",
    r"property (set|unset) .*--node(=\S+)?": "pcs node attribute",
    r"property set .*default-resource-stickiness=(\w+).*": r"pcs resource defaults update resource-stickiness=\1",
    r"status groups": "pcs resource group list",
}
_MISSING: Final[dict[PcsRelease, dict[str, str]]] = {
    PcsRelease.V0_9: {
        r"host auth": "pcs cluster auth",
        r"cluster setup (?!.*--name)\S+": "pcs cluster setup --name <cluster name> <node>...",
        r"cluster config": "pcs cluster corosync",
        r"pcsd status": "pcs status pcsd",
        r"(resource|stonith) status": r"pcs \1 show",
        r"(resource|stonith) config": r"pcs \1 show --full",
        r"resource promotable": "pcs resource master <master id> <resource id>",
        r"resource create .* promotable": "pcs resource create ... master",
        r"resource clone \S+ (?!meta\b|-)[^\s=]+": "pcs resource clone <resource id> [<name>=<value>...]",
        r"resource move-with-constraint": "pcs resource move",
        r"resource (move|ban|clear) .*--promoted": r"pcs resource \1 ... --master",
        r"resource (cleanup|refresh) .*node=\S+": r"pcs resource \1 [<resource id>] --node <node>",
        r"(resource(?: op)? defaults) (config|set|update)": r"pcs \1 [<name>=<value>...]",
        r"stonith (meta|op|defaults|failcount)": r"pcs resource \1",
        r"(acl|property|constraint(?: location| colocation| order| ticket)?) config": r"pcs \1 show",
        r"constraint .*\b(?i:(un)?promoted)": "the roles Master and Slave",
        r"status wait": "crm_resource --wait",
        r"host|tag|cluster (link|authkey)|status query|property (defaults|describe)": "",
    },
    PcsRelease.V0_11: _SINCE_0_10,
    PcsRelease.V0_12: _SINCE_0_10
    | {
        r"resource (move|move-with-constraint|ban|clear) .*--master": r"pcs resource \1 ... --promoted",
        r"resource show": "pcs resource status | config",
        r"stonith show": "pcs stonith status | config",
        r"cluster pcsd-status": "pcs status pcsd",
        r"constraint rule": "",
    },
}
"""For each release, maps patterns of unavailable commands to the release's equivalent spelling, if any.

A pattern that matches a command name removes that command from the release. Other patterns only provide a hint.
"""
