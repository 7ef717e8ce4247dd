"""A pytest plugin that divides the tests into tiers by marker and reports the tiers that did not run."""

from __future__ import annotations

import gc
from collections import Counter
from collections.abc import Generator
from typing import Any

import pytest

from tests import support

DEFAULT = "default"
TIERS = {
    "browser": "drives Jupyter in Chromium",
    "packaging": "builds wheels, the documentation and deployment files",
    "differential": "compares with real programs, such as crm_simulate, crm, pcs and bash",
    "conformance": "compares with Pacemaker's regression suite and other external recordings",
    "slow": "runs every edition of every lesson, and long randomized tests",
}
"""The opt-in tiers. A test with several of these markers belongs to the first one."""
NOT_APPLICABLE = "not applicable:"
"""The prefix of a skip reason that does not mean that something is missing."""
_LEFT_OUT = pytest.StashKey[dict[str, int]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("hasim")
    choices = [DEFAULT, *TIERS, "all"]
    group.addoption("--tier", action="append", choices=choices, help="run this tier; may be repeated")
    group.addoption("--strict-skips", action="store_true", help="fail if a program, package or recording is missing")


def pytest_configure(config: pytest.Config) -> None:
    for name, description in TIERS.items():
        config.addinivalue_line("markers", f"{name}: opt-in tier that {description}")
    config.addinivalue_line("markers", "unpublished: needs recordings that can be neither committed nor downloaded")
    if config.getoption("--strict-skips"):
        config.pluginmanager.register(StrictSkips())


def get_tier(item: pytest.Item) -> str:
    """Return the tier of a test."""
    markers = {marker.name for marker in item.iter_markers()}
    return next((name for name in TIERS if name in markers), DEFAULT)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    selected = config.getoption("--tier") or [DEFAULT]
    if "all" in selected:
        return
    left_out = [item for item in items if get_tier(item) not in selected]
    items[:] = [item for item in items if get_tier(item) in selected]
    config.hook.pytest_deselected(items=left_out)
    config.stash[_LEFT_OUT] = dict(Counter(map(get_tier, left_out)))
    getattr(config, "workeroutput", {})["left_out"] = config.stash[_LEFT_OUT]


def pytest_collection_finish() -> None:
    # Otherwise every full collection traverses thousands of test items and all imported modules.
    gc.collect()
    gc.freeze()


@pytest.hookimpl(optionalhook=True)
def pytest_testnodedown(node: Any) -> None:
    node.config.stash[_LEFT_OUT] = getattr(node, "workeroutput", {}).get("left_out", {})


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    support.SELF_CONTAINED = get_tier(item) in (DEFAULT, "slow")


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    if left_out := config.stash.get(_LEFT_OUT, {}):
        terminalreporter.section("tiers not run")
        for name in sorted(left_out):
            terminalreporter.line(f"{name:<13} {TIERS.get(name, 'runs without --tier')}")
        terminalreporter.line(
            "Select one with --tier NAME, or all with --tier all. CONTRIBUTING.md lists what they need."
        )


class StrictSkips:
    """Turn skips into failures, including those of whole modules and of empty parameter sets."""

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
