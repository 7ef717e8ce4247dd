"""``crm cluster health``, reduced to the checks that apply to simulated machines."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from hasim.core.cib import Unsupported
from hasim.simulator.stack.corosync.conf import PATH
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.hosts import Host, connect, get_local_host, list_cluster_nodes
from hasim.simulator.tools.crm.shell import CrmShell

_SERVICES = ("corosync", "pacemaker")
_PACKAGES = (*_SERVICES, "cluster-glue", "crmsh", "csync2", "drbd-utils", "fence-agents", "resource-agents", "sbd")
_FILES = (PATH, "/etc/csync2/csync2.cfg", "/etc/sysconfig/sbd")


def check_health(shell: CrmShell, arguments: list[str]) -> bool:
    """Compare the nodes' packages, cluster files, and services."""
    if arguments:
        raise Unsupported(f"crm cluster health {' '.join(arguments)}")
    get_local_host(shell)
    names, hosts = list_cluster_nodes(shell), []
    for name in names:
        try:
            hosts.append(connect(shell, name))
        except CommandError as error:
            shell.console.error(str(error))
    shell.console.info(f"Nodes: {', '.join(host.name for host in hosts)}")
    problems = list(_find_problems(hosts))
    for problem in problems:
        shell.console.warning(problem)
    if not problems and len(hosts) == len(names):
        shell.console.out("All nodes are reachable, run the cluster services, and have the same packages and files.")
    shell.context.report_notice("crm-health")
    return len(hosts) == len(names)


def _find_problems(hosts: list[Host]) -> Iterator[str]:
    for package in _PACKAGES:
        versions = {host.name: host.machine.packages.get(package, "not installed") for host in hosts}
        yield from _report_difference(f"Package {package}", versions)
    for path in _FILES:
        sums = {h.name: h.check("md5sum", path)[:8] if h.machine.files.is_file(path) else "missing" for h in hosts}
        yield from _report_difference(f"File {path}", sums)
    for host in hosts:
        yield from (f"{host.name}: {name} is not running" for name in _SERVICES if not host.is_active(name))


def _report_difference(subject: str, values: Mapping[str, str]) -> Iterator[str]:
    if len(set(values.values())) > 1:
        yield f"{subject} differs: {', '.join(f'{value} ({name})' for name, value in values.items())}"
