"""Tests for resolving paths in program arguments."""

import pytest

from hasim.host_files import HostFiles
from hasim.simulator.linux.programs.context import ProgramContext
from hasim.simulator.tools.common.cib_file import NoClusterConnection


@pytest.mark.parametrize(
    ("cwd", "name", "expected"),
    [
        ("/root", "../tmp/cib.xml", "/tmp/cib.xml"),
        ("/root", r"D:\cib.xml", r"/root/D:\cib.xml"),
        (r"C:\Users\me", r"D:\cib.xml", r"D:\cib.xml"),
        (r"C:\Users\me", "../cib.xml", r"C:\Users\cib.xml"),
        (r"\\server\share\me", "cib.xml", r"\\server\share\me\cib.xml"),
    ],
)
def test_paths_follow_the_platform_of_the_working_directory(cwd: str, name: str, expected: str) -> None:
    assert (
        ProgramContext(print, print, HostFiles(), NoClusterConnection(), lambda: 0, cwd=cwd).resolve_path(name)
        == expected
    )
