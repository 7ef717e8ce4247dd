"""Tests of the installation commands in the READMEs and the tutorials."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

import hasim
from tests.support import ROOT

TUTORIALS = ["docs/tutorials/getting-started.md", "docs/tutorials/getting-started-ja.md"]
PAGES = ["README.md", "README.ja.md", *TUTORIALS]
PLATFORMS = [
    (f"{processor}-{system}", version)
    for system in ("apple-darwin", "pc-windows-msvc", "manylinux_2_28")
    for processor in ("x86_64", "aarch64")
    for version in ("3.14", "3.15")
]


def list_commands(page: str, language: str) -> list[str]:
    """Return the commands in a page's code blocks that create a virtual environment."""
    text = (ROOT / page).read_text(encoding="utf-8")
    blocks = re.findall(rf"(?ms)^```{language}\n(\w+ -m venv .*?)\n```", text)
    return [command for block in blocks for command in re.split(" && |\n", block)]


@pytest.mark.parametrize("page", PAGES)
def test_installation_uses_wheels_and_is_not_editable(page: str) -> None:
    commands = [command for command in list_commands(page, "bash") if "pip install" in command]
    assert commands
    for command in commands:
        assert "--only-binary :all:" in command
        assert not {"-e", "--editable"} & set(command.split())


@pytest.mark.parametrize("page", TUTORIALS)
def test_windows_commands_match_posix_commands(page: str) -> None:
    posix = list_commands(page, "bash")
    expected = [command.replace("python3", "py").replace(".venv/bin/", ".venv\\Scripts\\") for command in posix]
    assert list_commands(page, "bat") == expected


def test_source_tree_takes_precedence_over_installed_copy(tmp_path: Path) -> None:
    code = "from importlib.util import find_spec; print(ascii(find_spec('hasim').origin))"
    origin = subprocess.check_output([sys.executable, "-c", code], cwd=tmp_path, text=True)
    expected = ROOT / "hasim" / "__init__.py"
    assert origin.strip() == ascii(str(expected))
    assert expected.samefile(hasim.__file__)


@pytest.mark.packaging
@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(("platform", "version"), PLATFORMS)
def test_pinned_test_dependencies_have_wheels(platform: str, version: str) -> None:
    command = [pytest.importorskip("uv").find_uv_bin(), "pip", "compile", "pyproject.toml", "--extra", "test"]
    command += ["--only-binary", ":all:", "-c", "tests/constraints.txt"]
    command += ["--python-platform", platform, "--python-version", version]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, encoding="utf-8")
    assert result.returncode == 0, result.stderr
