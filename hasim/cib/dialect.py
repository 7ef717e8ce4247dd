"""The simulated releases of the cluster software and their differences."""

from __future__ import annotations

from enum import StrEnum
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from hasim.cib import Cib


class Dialect(StrEnum):
    """A release of the cluster software.

    It decides texts, names of processes, paths and defaults of the tools, never where resources are placed.

    Its properties are facts: each stands for one change in the real software, on which any number of places depend.
    What a single place says in other words in each release is a table there.
    """

    V1_1 = "1.1"
    """Pacemaker 1.1.21, Corosync 2.4 and the crmsh of CentOS 7."""
    V2_1 = "2.1"
    """Pacemaker 2.1.5, Corosync 3.1.7, crmsh 4.4.1."""
    V3_0 = "3.0"
    """Pacemaker 3.0."""

    @classmethod
    def parse(cls, text: str) -> Dialect:
        """The dialect called `text`; ValueError names the known ones."""
        try:
            return cls(text)
        except ValueError:
            raise ValueError(f"unknown dialect {text!r}; choose from: {', '.join(cls)}") from None

    # the machines

    @property
    def has_systemd_219(self) -> bool:
        """systemd is that of CentOS 7, which words its messages in another way than later ones."""
        return self is Dialect.V1_1

    @property
    def has_centos_7_programs(self) -> bool:
        """Coreutils, procps, curl, OpenSSH and httpd are those of CentOS 7."""
        return self is Dialect.V1_1

    @property
    def has_rsyslog(self) -> bool:
        """rsyslog writes the log of a machine to a file; later there is only the journal."""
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
        """Corosync is release 2: it knows no knet, has other defaults, and its tools print other texts."""
        return self is Dialect.V1_1

    # Pacemaker's daemons

    @property
    def has_early_daemons(self) -> bool:
        """The daemons, and functions named in their logs, have the names of before 2.0, such as crmd."""
        return self is Dialect.V1_1

    @property
    def logs_with_corosync(self) -> bool:
        """The daemons write to Corosync's log file; since 2.0 they have a directory of their own."""
        return self is Dialect.V1_1

    @property
    def has_master_role_names(self) -> bool:
        """The roles in a promotable clone are called Master and Slave instead of Promoted and Unpromoted."""
        return self is Dialect.V1_1

    @property
    def has_early_agents(self) -> bool:
        """The resource agents are those of CentOS 7, which try less often."""
        return self is Dialect.V1_1

    @property
    def records_pending(self) -> bool:
        """Pending operations are recorded in the CIB and listed without being asked for."""
        return self is not Dialect.V1_1

    @property
    def records_partial_digests(self) -> bool:
        """Entries of histories have digests of some of the parameters, and no ``last-run`` any more."""
        return self is not Dialect.V1_1

    @property
    def checks_daemon_liveness(self) -> bool:
        """A daemon that does not answer is killed and restarted by pacemakerd."""
        return self is not Dialect.V1_1

    @property
    def publishes_feature_sets(self) -> bool:
        """Each node publishes its feature set as a node attribute."""
        return self is not Dialect.V1_1

    @property
    def rechecks_in_time(self) -> bool:
        """The scheduler runs as soon as time alone changes its decision, not only at the recheck interval."""
        return self is not Dialect.V1_1

    @property
    def explains_missing_agents(self) -> bool:
        """The executor gives an exit reason if it cannot run an agent."""
        return self is not Dialect.V1_1

    @property
    def counts_reported_failures_twice(self) -> bool:
        """A failure that was reported by hand counts twice."""
        return self is Dialect.V2_1

    @property
    def accepts_fence_policy(self) -> bool:
        """``no-quorum-policy=fence`` is the new name of ``suicide``."""
        return self is Dialect.V3_0

    @property
    def has_revised_log_messages(self) -> bool:
        """The log messages about unresponsive daemons and requested fencing have the wording of Pacemaker 3."""
        return self is Dialect.V3_0

    @property
    def keeps_last_migration(self) -> bool:
        """The operations of a live migration have entries of their own in the history."""
        return self is Dialect.V3_0

    @property
    def dates_membership(self) -> bool:
        """The state of a node says since when it is a member, in epoch seconds, instead of whether it is one."""
        return self is Dialect.V3_0

    # Pacemaker's tools

    @property
    def has_early_options(self) -> bool:
        """Tools take the options of before 2.0: abbreviated, in older spellings, and with other defaults."""
        return self is Dialect.V1_1

    @property
    def has_later_options(self) -> bool:
        """Tools also take the options that were added after 2.1.5, such as ``--list-options``."""
        return self is Dialect.V3_0

    @property
    def has_early_messages(self) -> bool:
        """Messages and exit statuses of the tools are those of before 2.0; later messages begin with the tool."""
        return self is Dialect.V1_1

    @property
    def has_plain_lists(self) -> bool:
        """Lists are indented text without bullets, and say less about nodes and resources."""
        return self is Dialect.V1_1

    @property
    def has_fuller_lists(self) -> bool:
        """Lists also tell of maintenance, of pacemakerd and of the node that answers."""
        return self is Dialect.V3_0

    @property
    def dates_launcher(self) -> bool:
        """crm_mon begins with the state of pacemakerd and the time at which that was reported."""
        return self is Dialect.V2_1

    @property
    def omits_empty_fencing_history(self) -> bool:
        """crm_mon's XML has no element for a history without fencing."""
        return self is Dialect.V2_1

    @property
    def misreads_large_node_ids(self) -> bool:
        """crm_node takes ids of more than 31 bits for invalid ones."""
        return self is Dialect.V2_1

    @property
    def shows_refused_requests(self) -> bool:
        """cibadmin names the request that a cluster refuses, and prints the CIB that it would have led to."""
        return self is Dialect.V2_1

    @property
    def writes_own_xml(self) -> bool:
        """Pacemaker has a writer of its own for XML; later it uses that of libxml2."""
        return self is not Dialect.V3_0

    @property
    def reads_early_histories(self) -> bool:
        """Entries and fail counts are read that only clusters of before 3.0 have written."""
        return self is not Dialect.V3_0

    @property
    def reads_plain_failcounts(self) -> bool:
        """Fail counts of CIBs from before feature set 3.0.13 are looked for without an operation in their names."""
        return self is Dialect.V2_1

    # crmsh

    @property
    def has_crmsh_2(self) -> bool:
        """crmsh is release 2, which has fewer commands, checks less and prints other texts."""
        return self is Dialect.V1_1


def infer_dialect(cib: Cib) -> Dialect:
    """Infer the Pacemaker version from dc-version or the feature set, defaulting to 2.1."""
    pairs = (pair for block in cib.crm_config.all("cluster_property_set") for pair in block.all("nvpair"))
    version = next((pair.get("value") or "" for pair in pairs if pair.get("name") == "dc-version"), "")
    named = {"1": Dialect.V1_1, "2": Dialect.V2_1, "3": Dialect.V3_0}.get(version[:1])
    if named is not None or not cib.feature_set:
        return named or Dialect.V2_1
    if cib.feature_set < (3, 1):
        return Dialect.V1_1
    return Dialect.V2_1 if cib.feature_set < (3, 20) else Dialect.V3_0
