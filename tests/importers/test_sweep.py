"""Import and run every CIB in Pacemaker's scheduler regression suite, and explain it with ``hasim why``."""

import re
from pathlib import Path

import pytest

from hasim.core.cib import Cib
from hasim.core.scheduler.unpack.cib import unpack_cluster
from hasim.core.scheduler.working_set import WorkingSet
from hasim.i18n import translate
from hasim.importers import DifferenceReason, ImportMode, parse_config
from hasim.importers.forecast_comparison import ForecastComparison, format_differences
from hasim.importers.scheduler_forecast import has_status, read_roles, simulate_until_idle
from hasim.replay.scenarios.recorded_status import unpack_recorded_status
from hasim.session import Session
from hasim.simulator.stack import World
from scripts.fetch_suite import list_known_cases
from tests.support.conformance import SUITE, list_cases
from tests.support.scheduler_oracle import run_simulated

pytestmark = pytest.mark.conformance
CASES = sorted(list_known_cases() & set(list_cases()))
BATCHES = 24
PROBLEM = re.compile(r"\* (Recover|Fence) |FAILED|UNCLEAN")

NOT_SIMULATED = {"bundle-nested-colocation"}
"""Cases that cannot be simulated, because a container uses the same port as the remote node that hosts it."""
BOUND_TO_FAIL = {"op-defaults"}
"""Cases that would also fail on real nodes, because a Dummy resource sleeps for longer than its timeouts."""


@pytest.fixture(params=range(BATCHES))
def batch(request: pytest.FixtureRequest) -> list[str]:
    if not CASES:
        pytest.skip("the regression suite is missing: run python -m scripts.fetch_suite")
    return CASES[request.param :: BATCHES]


def get_path(name: str) -> Path:
    return SUITE / "xml" / f"{name}.xml"


def read_summary(name: str) -> str:
    return (SUITE / "summary" / f"{name}.summary").read_text(encoding="utf-8")


def find_failed_resources(cib: Cib) -> set[str]:
    """Return the resources whose history contains an unexpected result, ignoring probes."""
    failed = set()
    for history in (element for element in cib.status.walk() if element.tag == "lrm_resource"):
        for entry in history.children:
            key, code = (entry.get("transition-key") or "").split(":"), entry.get("rc-code")
            is_probe = (entry.get("operation"), entry.get("interval")) == ("monitor", "0") and code in ("0", "7", "8")
            if code != (key[2] if len(key) > 3 else "0") and not is_probe and entry.get("op-status") != "-1":
                failed.add(history.id.partition(":")[0])
    return failed


def find_final_cib(world: World) -> Cib | None:
    stacks = world.stacks.items()
    return next((stack.cib for name, stack in stacks if stack.controller and stack.controller.dc == name), None)


def list_instances(cluster: WorkingSet, ignored_nodes: set[str]) -> set[tuple[str, str, bool]]:
    """Return a (resource, node, is_promoted) tuple for each active instance."""
    return {
        (resource, node, role == "Promoted")
        for resource, roles in read_roles(cluster).items()
        for node, role in roles.items()
        if node not in ignored_nodes
    }


def check_import(name: str) -> None:
    config = parse_config(get_path(name).read_bytes())
    assert (config.mode is ImportMode.STATIC) == (name in NOT_SIMULATED)
    if config.mode is ImportMode.STATIC:
        return
    initial = Session._from_header(config.build_header()).world
    comparison = ForecastComparison(config.cib, initial)
    reasons = {difference.reason for difference in comparison.differences}
    if name in BOUND_TO_FAIL:
        assert DifferenceReason.NEW_FAILURE in reasons
        return
    assert comparison.settled
    assert [item for item in comparison.differences if not item.explained] == []

    final = find_final_cib(comparison.world)
    assert final is not None
    assert find_failed_resources(final) <= find_failed_resources(config.cib)
    recorded = unpack_recorded_status(config.cib, initial.start)
    if recorded is None:
        assert DifferenceReason.NODES_STARTED in reasons or not has_status(config.cib)
        assert {"status.none", "status.down"} & {note.key for note in config.notes}
        return
    assert final.status.all("tickets") == config.cib.status.all("tickets")

    end = unpack_cluster(final, initial.start + comparison.world.time // 1000)
    # A node that has shut down no longer reports the unmanaged resources that it left running.
    left = {node.name for node in end.nodes if not node.online} & {n.name for n in recorded.nodes if n.shutting_down}
    actual = list_instances(end, left)
    if "*" not in read_summary(name).partition("Transition Summary:")[2].partition("Executing Cluster")[0]:
        assert actual == list_instances(recorded, left), "an idle cluster was disturbed"
    forecast = list_instances(simulate_until_idle(recorded.cib, initial.start), left)
    words = set(re.findall(r"[\w.-]+", "\n".join(format_differences(comparison.differences, "en"))))
    assert {resource for resource, _, _ in actual ^ forecast} <= words


@pytest.mark.exhaustive(sample=1)
def test_imported_clusters_match_forecast_or_report_reason(batch: list[str]) -> None:
    problems = {}
    for name in batch:
        try:
            check_import(name)
        except Exception as error:  # Report all cases of the batch.
            problems[name] = repr(error)
    assert not problems


@pytest.mark.exhaustive(sample=2)
def test_why_never_reports_unhealthy_cluster_as_healthy(batch: list[str]) -> None:
    for name in batch:
        if PROBLEM.search(read_summary(name)):
            result = run_simulated(["why", str(get_path(name))])
            assert result.exit in (0, 1), name
            assert result.stdout, name
            assert translate("explanation.healthy", "en") not in result.stdout, name
