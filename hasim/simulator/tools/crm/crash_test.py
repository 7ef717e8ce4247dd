"""``crm cluster crash_test``: injects a fault and reports how the cluster reacts."""

from dataclasses import replace

from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.core.cib.duration import parse_duration
from hasim.core.cib.value_parsing import is_true
from hasim.simulator.linux.events import NetworkChanged
from hasim.simulator.linux.process import find_pids
from hasim.simulator.stack.fencing.state import FencePhase
from hasim.simulator.tools.common.options import load_options
from hasim.simulator.tools.crm.bootstrap.dialog import Dialog, parse_options
from hasim.simulator.tools.crm.command_tree import CommandError
from hasim.simulator.tools.crm.shell import CrmShell
from hasim.simulator.tools.runtime.live_access import LiveClusterConnection

_OPTIONS = load_options("crm cluster crash_test")
_TESTS = [option for option in _OPTIONS if option.simulated and option.name not in ("force", "help")]
_REPORTS = "/var/lib/crmsh/crash_test"
_RESTART_SECONDS = 10


def run_crash_test(shell: CrmShell, arguments: list[str]) -> None:
    """Test the cluster by killing a daemon, fencing a node, or partitioning the network."""
    options = parse_options(shell, "Inject a fault and report the reaction.", _OPTIONS, arguments or ["--help"])
    if options is None:
        return
    tests = [test.name for test in _TESTS if test.name in options]
    if len(tests) != 1 or options.words:
        raise CommandError(f"Expected exactly one of {', '.join(f'--{test.long}' for test in _TESTS)}")
    dialog = Dialog(shell, options)
    if not dialog.local.is_active("pacemaker"):
        raise CommandError("Cluster not running!")
    if not is_true(dialog.get_property("stonith-enabled") or "true"):
        raise CommandError("Require stonith enabled")
    test = _CrashTest(dialog)
    if tests == ["fence-node"]:
        test.fence_node(options.get("fence-node"))
    elif tests == ["split-brain"]:
        test.split_network()
    else:
        test.kill_daemon(tests[0].removeprefix("kill-"))


class _CrashTest:
    def __init__(self, dialog: Dialog) -> None:
        self.dialog = dialog
        self.local = dialog.local
        self.sim = dialog.local.context.sim
        self.action = dialog.get_property("stonith-action") or "reboot"
        self.timeout = parse_duration(dialog.get_property("stonith-timeout") or "60") // 1000
        self.members = [member.name for member in dialog.shell.live.members() if member.state == "member"]

    def fence_node(self, node: str) -> None:
        if node not in self.members:
            raise CommandError(f'Node "{node}" not in cluster!')
        self._begin(f"Fence node {node}")
        self.dialog.inform(f'Trying to fence node "{node}"')
        self.dialog.inform(f'Waiting {self.timeout}s for node "{node}" {self.action}...')
        began = self.sim.time
        self.local.check("crm_attribute", "-t", "status", "-N", node, "-n", "terminate", "-v", "true")
        if not self._wait_for_fencing(began):
            raise CommandError(f'Target fence node "{node}" still alive')

    def split_network(self) -> None:
        others = [name for name in self.members if name != self.local.name]
        if not others:
            raise CommandError("At least two nodes online!")
        self._begin("Simulate split brain by blocking corosync ports")
        try:
            for name in others:
                self.dialog.inform(f"Trying to temporarily block {name} communication ip")
                self._set_blocked(name, blocked=True)
            self._wait_for_fencing(self.sim.time)
        finally:  # A reboot of this node also drops the firewall rules.
            for name in others:
                self._set_blocked(name, blocked=False)
        self.dialog.inform(f"Trying to recover {', '.join(others)} communication ip")

    def kill_daemon(self, name: str) -> None:
        old = find_pids(self.sim, self.local.name, name)
        if not old:
            raise CommandError(f"Process {name} is not running!")
        header = self._begin(f"Force kill {name}")
        self.dialog.inform(f"Process {name}({old[0]}) is running...")
        self.dialog.inform(f'Trying to run "killall -9 {name}"')
        report = f"{_REPORTS}/crash_test-{int(self.sim.now)}.report"
        self.local.write(report, "\n".join([header, *self.dialog.shell.console.recent, ""]))
        self.local.run(f"killall -9 {name}")
        for _ in range(_RESTART_SECONDS):
            self.local.context.wait(1)
            if new := find_pids(self.sim, self.local.name, name):
                self.dialog.inform(f"Process {name}({new[0]}) is restarted!")
                return

    def _begin(self, title: str) -> str:
        """Print and return the header of a test. Raises CommandError if the user cancels it."""
        fields = {"Testcase:": title, "Fence action:": self.action, "Fence timeout:": self.timeout}
        header = "\n".join(["=" * 46, *(f"{label:<19}{value}" for label, value in fields.items()), ""])
        self.dialog.shell.console.out(header)
        question = "This test may fence a node. Type Yes to continue [Yes/No](No): "
        must_ask = self.dialog.is_interactive and "force" not in self.dialog.options
        if must_ask and (self.local.context.ask(question) or "").strip() != "Yes":
            raise CommandError("Testcase cancelled")
        return header

    def _set_blocked(self, other: str, *, blocked: bool) -> None:
        network = self.sim.network
        links = [(link.cut if blocked else link.heal)(self.local.name, other) for link in network.links]
        self.sim.network = replace(links[0], second=links[1] if network.second else None)
        self.sim.emit(NetworkChanged(), self.local.name)

    def _wait_for_fencing(self, began: int) -> bool:
        """Wait for a fencing operation requested since `began` (ms) to succeed; return False on a timeout."""
        for _ in range(self.timeout):
            self.local.context.wait(1)
            try:
                history = LiveClusterConnection(self.sim, self.local.name).fence_history()
            except NotConnectedError:
                continue
            for item in history:
                if item.started_at >= began and item.phase is FencePhase.DONE:
                    self.dialog.inform(
                        f'Node "{item.target}" was successfully fenced by "{item.delegate or item.origin}"'
                    )
                    return True
        return False
