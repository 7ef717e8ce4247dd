"""Tests for the registration of event handlers."""

import re
import subprocess
import sys

import pytest

from hasim.replay.scenarios.handlers import HANDLER_MODULES
from tests.support import ROOT

pytestmark = pytest.mark.slow

PRINT_HANDLERS = """
from hasim.simulator.engine.event_loop import _handlers
from hasim.replay.scenarios.handlers import register_subsystems
register_subsystems()
print(sorted((kind.__name__, [(f.__module__, f.__name__) for f in handlers]) for kind, handlers in _handlers.items()))
"""


def test_every_module_with_handlers_is_registered() -> None:
    modules = {
        ".".join(path.relative_to(ROOT).with_suffix("").parts)
        for path in (ROOT / "hasim").rglob("*.py")
        if re.search(r"^\s*@?on\([\w.]+\)", path.read_text(encoding="utf-8"), re.M)
    }
    assert len(modules) > 30
    assert modules - set(HANDLER_MODULES) == set()


def test_dispatch_order_is_independent_of_import_order() -> None:
    forward, backward = (
        subprocess.check_output([sys.executable, "-c", f"import {', '.join(modules)}{PRINT_HANDLERS}"], cwd=ROOT)
        for modules in (HANDLER_MODULES, reversed(HANDLER_MODULES))
    )
    assert forward == backward
