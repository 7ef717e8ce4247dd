"""Reads Corosync's configuration file for the commands of pcs."""

from __future__ import annotations

from hasim.pacemaker.corosync.conf import ConfError, ConfSection, parse
from hasim.tools.pcs.cib_edits import get_value
from hasim.tools.pcs.errors import PcsError
from hasim.tools.pcs.invocation import Invocation

PATH = "/etc/corosync/corosync.conf"


def load_corosync_conf(run: Invocation) -> ConfSection | None:
    """Parse this node's corosync.conf or the `--corosync_conf` file; return None if this node has none.

    Raises PcsError if the named file does not exist, or if the file cannot be parsed.
    """
    path = run.context.resolve_path(run.options.get("--corosync_conf", PATH))
    if run.on_file and "--corosync_conf" not in run.options:
        return None
    try:
        return parse(run.context.files.read(path))
    except OSError as error:
        if "--corosync_conf" in run.options:
            name = run.options["--corosync_conf"]
            raise PcsError(f"Unable to read {name}: No such file or directory") from error
        return None
    except ConfError as error:
        raise PcsError(f"Unable to parse corosync config: {error}") from error


def list_corosync_nodes(run: Invocation) -> list[str]:
    """Return the names of the nodes in the file, in its order; none if it cannot be read."""
    try:
        conf = load_corosync_conf(run)
    except PcsError:
        return []
    if conf is None:
        return []
    return [
        node_section.keys.get("name") or node_section.keys.get("ring0_addr", "")
        for node_section in conf.first("nodelist").all("node")
    ]


def get_cluster_name(run: Invocation) -> str:
    """Return the cluster's name in the file, or else in the cluster properties."""
    conf = load_corosync_conf(run)
    name = conf.first("totem").keys.get("cluster_name", "") if conf is not None else ""
    return name or get_value(run.cib.crm_config, "cluster_property_set", "cluster-name")
