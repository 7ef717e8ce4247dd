"""A pytest plugin that selects tests by tier and size, and reports what did not run.

A tier groups the tests that have the same requirements. Within each tier, tests with the ``exhaustive`` marker run only
with ``--exhaustive``. ``exhaustive(sample=N)`` exempts N evenly spaced cases of each parametrized test.

A module is not imported if its source shows that it has no test in the selected tiers.
"""

import gc
import re
from collections import defaultdict
from collections.abc import Generator, Iterator
from pathlib import Path
from typing import Any

import pytest

from tests import support

DEFAULT = "default"
TIERS = {
    "browser": "drives Jupyter in Chromium",
    "packaging": "builds wheels, the documentation and deployment files",
    "differential": "compares with real programs, such as crm_simulate, crm, pcs and bash",
    "conformance": "compares with Pacemaker's regression suite and other external recordings",
    "slow": "runs the lessons, kernels, random inputs and large clusters",
}
"""The opt-in tiers, in order of precedence. A test with several tier markers belongs to the first tier listed."""
NOT_APPLICABLE = "not applicable:"
"""The prefix for skip reasons that do not indicate a missing requirement."""
EXHAUSTIVE = "exhaustive"
_MODULE_MARKERS = re.compile(r"^pytestmark = .*(?:\n +.*)*", re.MULTILINE)


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("hasim")
    choices = [DEFAULT, *TIERS, "all"]
    group.addoption("--tier", action="append", choices=choices, help="run this tier; may be repeated")
    group.addoption("--exhaustive", action="store_true", help="run every case of the selected tiers, not a sample")
    group.addoption("--strict-skips", action="store_true", help="fail if a program, package or recording is missing")


def pytest_configure(config: pytest.Config) -> None:
    for name, description in TIERS.items():
        config.addinivalue_line("markers", f"{name}: opt-in tier that {description}")
    config.addinivalue_line("markers", "unpublished: needs recordings that can be neither committed nor downloaded")
    config.addinivalue_line("markers", "exhaustive(sample=0): needs --exhaustive, except for this number of cases")
    gc.set_threshold(20_000)  # With the default, collections take up to a tenth of the time.
    support.EXHAUSTIVE = config.getoption("--exhaustive")
    if config.getoption("--strict-skips"):
        config.pluginmanager.register(StrictSkips())


def get_tier(item: pytest.Item) -> str:
    """Return the tier of a test."""
    markers = {marker.name for marker in item.iter_markers()}
    return next((name for name in TIERS if name in markers), DEFAULT)


def get_selected_tiers(config: pytest.Config) -> list[str]:
    """Return the tiers that the command line selects."""
    selected = config.getoption("--tier") or [DEFAULT]
    return [DEFAULT, *TIERS] if "all" in selected else selected


def list_possible_tiers(source: str) -> list[str]:
    """Return the tiers to which the tests of a module can belong, given its source code."""
    assignment = _MODULE_MARKERS.search(source)
    markers = re.findall(r"pytest\.mark\.(\w+)", assignment[0]) if assignment else []
    tiers = []
    for name in TIERS:
        if f"mark.{name}" in source:  # The marker of a single test may take precedence over that of its module.
            tiers.append(name)
        if name in markers:
            return tiers
    return [*tiers, DEFAULT]


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    if not collection_path.match("test_*.py"):
        return None
    possible = list_possible_tiers(collection_path.read_text(encoding="utf-8"))
    return True if set(possible).isdisjoint(get_selected_tiers(config)) else None


def find_exhaustive(items: list[pytest.Item]) -> Iterator[pytest.Item]:
    """Yield the tests that have the ``exhaustive`` marker and are not in the sample of their test function."""
    cases: dict[tuple[str, int], list[pytest.Item]] = defaultdict(list)
    for item in items:
        if marker := item.get_closest_marker(EXHAUSTIVE):
            cases[item.nodeid.partition("[")[0], marker.kwargs.get("sample", 0)].append(item)
    for (_, size), group in cases.items():
        sample = {number * len(group) // size for number in range(size)}
        yield from (item for index, item in enumerate(group) if index not in sample)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    for path, tier in {(item.path, get_tier(item)) for item in items}:
        if tier not in list_possible_tiers(path.read_text(encoding="utf-8")):
            raise pytest.UsageError(f"{path} must spell out pytest.mark.{tier}, or that tier would omit its tests")
    selected = get_selected_tiers(config)
    deselected = {item for item in items if get_tier(item) not in selected}
    if not support.EXHAUSTIVE:
        deselected.update(find_exhaustive(items))
    items[:] = [item for item in items if item not in deselected]
    # Adjacent browser tests share Chromium and Jupyter. They go first because short tests are easier to balance.
    items.sort(key=lambda item: get_tier(item) != "browser")
    config.hook.pytest_deselected(items=list(deselected))


def pytest_collection_finish() -> None:
    # Otherwise every full collection traverses thousands of test items and all imported modules.
    gc.collect()
    gc.freeze()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    support.SELF_CONTAINED = get_tier(item) in (DEFAULT, "slow")
    if get_tier(item) == "differential" and not is_network_isolated():
        pytest.skip("real cluster programs may run only in a network namespace without routes; see tests/README.md")


def is_network_isolated() -> bool:
    """Return whether this process runs on Linux and has no route other than through the loopback interface."""
    ipv4, ipv6 = Path("/proc/net/route"), Path("/proc/net/ipv6_route")
    if not ipv4.exists():
        return False
    interfaces = {line.split()[0] for line in ipv4.read_text().splitlines()[1:]}
    interfaces |= {line.split()[-1] for line in ipv6.read_text().splitlines()} if ipv6.exists() else set()
    return interfaces <= {"lo"}


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    omitted = {f"--tier {name}": text for name, text in TIERS.items() if name not in get_selected_tiers(config)}
    if not support.EXHAUSTIVE:
        omitted["--exhaustive"] = "runs every case instead of a sample"
    if omitted:
        terminalreporter.section("tests not run")
        for option, description in omitted.items():
            terminalreporter.line(f"{option:<20} {description}")
        terminalreporter.line("To run them, pass these options. CONTRIBUTING.md lists the requirements of each tier.")


class StrictSkips:
    """A plugin that turns skips into failures, including skipped modules and empty parameter sets."""

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self) -> Generator[None, Any, Any]:
        return self._fail_skip((yield))

    @pytest.hookimpl(wrapper=True, tryfirst=True)
    def pytest_make_collect_report(self) -> Generator[None, Any, Any]:
        return self._fail_skip((yield))

    def _fail_skip(self, report: Any) -> Any:
        if report.skipped and not hasattr(report, "wasxfail") and NOT_APPLICABLE not in report.longrepr[2]:
            report.outcome, report.longrepr = "failed", f"{report.longrepr[2]} (a failure with --strict-skips)"
        return report
