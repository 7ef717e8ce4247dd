"""The simulated releases of the cluster software and their differences."""

from __future__ import annotations

from enum import StrEnum
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.core.cib import Cib


class Dialect(StrEnum):
    """A release of the cluster software.

    The dialect determines the output, process names, paths, and defaults of the tools, but rarely resource placement.
    Each property represents one change in the real software and may be checked in many places. Wording that varies
    by release in only one place is kept in a table at that place.
    """

    V1_1 = "1.1"
    """Pacemaker 1.1.21, Corosync 2.4 and the crmsh of CentOS 7."""
    V2_1 = "2.1"
    """Pacemaker 2.1.5, Corosync 3.1.7, crmsh 4.4.1."""
    V3_0 = "3.0"
    """Pacemaker 3.0."""

    @classmethod
    def parse(cls, text: str) -> Dialect:
        """Return the dialect with the given name, or raise a ValueError that lists the known names."""
        try:
            return cls(text)
        except ValueError:
            raise ValueError(f"unknown dialect {text!r}; choose from: {', '.join(cls)}") from None

    # Operating system

    @property
    def has_systemd_219(self) -> bool:
        """Whether systemd is version 219 (CentOS 7), which prints different messages than later versions."""
        return self is Dialect.V1_1

    @property
    def has_centos_7_programs(self) -> bool:
        """Whether coreutils, procps, curl, OpenSSH, and httpd are the CentOS 7 versions."""
        return self is Dialect.V1_1

    @property
    def has_rsyslog(self) -> bool:
        """Whether rsyslog writes the system log to a file. Later releases have only the journal."""
        return self is Dialect.V1_1

    @property
    def state_directory(self) -> str:
        """The directory in which resource agents keep their state."""
        return "/var/run" if self is Dialect.V1_1 else "/run"

    @property
    def daemon_directory(self) -> str:
        """The directory of Pacemaker's daemons."""
        return "/usr/libexec/pacemaker" if self is Dialect.V1_1 else "/usr/lib/pacemaker"

    # Corosync

    @property
    def has_corosync_2(self) -> bool:
        """Whether Corosync is version 2, which lacks knet and has different defaults and tool output."""
        return self is Dialect.V1_1

    # Pacemaker's daemons

    @property
    def uses_legacy_daemon_names(self) -> bool:
        """Whether the daemons and the functions in their logs use pre-2.0 names, such as crmd."""
        return self is Dialect.V1_1

    @property
    def logs_with_corosync(self) -> bool:
        """Whether the daemons write to Corosync's log file. Since 2.0, they use a separate directory."""
        return self is Dialect.V1_1

    @property
    def has_master_role_names(self) -> bool:
        """Whether promotable clone roles are named Master and Slave instead of Promoted and Unpromoted."""
        return self is Dialect.V1_1

    @property
    def has_legacy_agents(self) -> bool:
        """Whether the resource agents are the CentOS 7 versions, which retry less often."""
        return self is Dialect.V1_1

    @property
    def records_pending(self) -> bool:
        """Whether pending operations are recorded in the CIB and listed by default."""
        return self is not Dialect.V1_1

    @property
    def records_last_run(self) -> bool:
        """Whether the history entries of one-time operations have the attribute ``last-run``."""
        return self is Dialect.V1_1

    @property
    def has_reload_agent(self) -> bool:
        """Whether agents follow OCF 1.1, with ``reload-agent``. Earlier, ``reload`` applied non-unique parameters."""
        return self is not Dialect.V1_1

    @property
    def checks_daemon_liveness(self) -> bool:
        """Whether pacemakerd kills and restarts unresponsive daemons."""
        return self is not Dialect.V1_1

    @property
    def publishes_feature_sets(self) -> bool:
        """Whether each node publishes its feature set as a node attribute."""
        return self is not Dialect.V1_1

    @property
    def uses_dynamic_recheck(self) -> bool:
        """Whether the scheduler reruns as soon as a time-based condition changes, not only at the recheck interval."""
        return self is not Dialect.V1_1

    @property
    def explains_missing_agents(self) -> bool:
        """Whether the executor sets an exit reason when it cannot run an agent."""
        return self is not Dialect.V1_1

    @property
    def disables_fence_agent_timeouts(self) -> bool:
        """Whether ``disable_timeout`` defaults to true for the agents that the fencer runs."""
        return self is not Dialect.V1_1

    @property
    def counts_reported_failures_twice(self) -> bool:
        """Whether a manually reported failure is counted twice."""
        return self is Dialect.V2_1

    @property
    def reports_no_cluster_as_missing_input(self) -> bool:
        """Whether ``crm_verify -L`` reports a missing input file if Pacemaker is not running."""
        return self is Dialect.V2_1

    @property
    def accepts_fence_policy(self) -> bool:
        """Whether ``no-quorum-policy=fence`` is accepted as the new name for ``suicide``."""
        return self is Dialect.V3_0

    @property
    def accepts_fencing_enabled(self) -> bool:
        """Whether ``fencing-enabled`` is accepted as the new name for ``stonith-enabled``."""
        return self is Dialect.V3_0

    @property
    def has_priority_fencing(self) -> bool:
        """Whether ``priority-fencing-delay`` and the other properties of 2.0.4 exist."""
        return self is not Dialect.V1_1

    @property
    def infers_unique_clones(self) -> bool:
        """Whether ``clone-node-max`` above 1 makes a clone globally unique by default."""
        return self is Dialect.V3_0

    @property
    def has_revised_log_messages(self) -> bool:
        """Whether log messages about unresponsive daemons and fencing requests use the Pacemaker 3 wording."""
        return self is Dialect.V3_0

    @property
    def keeps_last_migration(self) -> bool:
        """Whether live migration operations have separate history entries."""
        return self is Dialect.V3_0

    @property
    def records_membership_time(self) -> bool:
        """Whether a node's state records its membership as a timestamp in epoch seconds instead of a Boolean."""
        return self is Dialect.V3_0

    # Pacemaker's tools

    @property
    def accepts_legacy_options(self) -> bool:
        """Whether tools accept pre-2.0 options, including abbreviations, older spellings, and older defaults."""
        return self is Dialect.V1_1

    @property
    def accepts_newer_options(self) -> bool:
        """Whether tools accept the options added after 2.1.5, such as ``--list-options``."""
        return self is Dialect.V3_0

    @property
    def uses_legacy_messages(self) -> bool:
        """Whether tools use pre-2.0 messages and exit statuses. Later messages start with the tool's name."""
        return self is Dialect.V1_1

    @property
    def uses_legacy_status_format(self) -> bool:
        """Whether status output is indented text without bullets and with less detail about nodes and resources."""
        return self is Dialect.V1_1

    @property
    def uses_extended_status_format(self) -> bool:
        """Whether status output also reports maintenance mode, the pacemakerd state, and the responding node."""
        return self is Dialect.V3_0

    @property
    def shows_pacemakerd_status(self) -> bool:
        """Whether crm_mon output starts with the pacemakerd state and its timestamp."""
        return self is Dialect.V2_1

    @property
    def omits_empty_fencing_history(self) -> bool:
        """Whether crm_mon's XML omits the fencing history element when it is empty."""
        return self is Dialect.V2_1

    @property
    def misreads_large_node_ids(self) -> bool:
        """Whether crm_node rejects node IDs wider than 31 bits as invalid."""
        return self is Dialect.V2_1

    @property
    def shows_refused_requests(self) -> bool:
        """Whether cibadmin names a rejected request and prints the CIB that it would have produced."""
        return self is Dialect.V2_1

    @property
    def uses_builtin_xml_writer(self) -> bool:
        """Whether Pacemaker uses its built-in XML writer. Later releases use libxml2."""
        return self is not Dialect.V3_0

    @property
    def applies_removed_defaults(self) -> bool:
        """Whether properties such as ``default-resource-stickiness``, which 2.0 removed, have an effect."""
        return self is Dialect.V1_1

    @property
    def reads_legacy_histories(self) -> bool:
        """Whether history entries and fail counts in pre-3.0 formats are supported."""
        return self is not Dialect.V3_0

    @property
    def reads_legacy_failcounts(self) -> bool:
        """Whether fail counts without an operation in their name are read from CIBs before feature set 3.0.13."""
        return self is Dialect.V2_1

    # crmsh

    @property
    def has_crmsh_2(self) -> bool:
        """Whether crmsh is version 2, which has fewer commands, fewer checks, and different output."""
        return self is Dialect.V1_1


def infer_dialect(cib: Cib) -> Dialect:
    """Infer the Pacemaker version from dc-version or the feature set, defaulting to 2.1."""
    pairs = (pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair"))
    version = next((pair.get("value") or "" for pair in pairs if pair.get("name") == "dc-version"), "")
    from_dc_version = {"1": Dialect.V1_1, "2": Dialect.V2_1, "3": Dialect.V3_0}.get(version[:1])
    if from_dc_version is not None or not cib.feature_set:
        return from_dc_version or Dialect.V2_1
    if cib.feature_set < (3, 1):
        return Dialect.V1_1
    return Dialect.V2_1 if cib.feature_set < (3, 20) else Dialect.V3_0
