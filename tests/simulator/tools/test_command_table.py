"""Tests that each tool definition lists every option of the real tool."""

import re
import subprocess

import pytest

from hasim.simulator.tools.common.tool_spec import ParserStyle, list_tools
from tests.support import require_program


@pytest.mark.differential
@pytest.mark.parametrize("name", [spec.name for spec in list_tools() if spec.parser_style is not ParserStyle.SCRIPT])
def test_every_real_option_is_defined(name: str) -> None:
    """Every option in the real tool's help is either supported or explicitly unsupported."""
    word = "--help" if name in ("cibadmin", "crm_shadow") else "--help-all"
    done = subprocess.run([require_program(name), word], capture_output=True, text=True, check=False)
    lines = re.findall(r"(?m)^\s+(?:-., )?--([\w-]+)(?=[=\[\s])", done.stdout + done.stderr)
    listed = {word for word in lines if not word.startswith("help-")}
    definition = next(spec for spec in list_tools() if spec.name == name)
    assert len(listed) > 5
    assert listed - {long for option in definition.options for long in option.spellings} - _PROSE == set()


_PROSE = {"force-"}
"""Words in the help text that only look like options."""
