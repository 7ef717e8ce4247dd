"""Tests for CIB files, their version numbers, and in-memory files."""

import pytest

from hasim.core.cib import Cib, Element
from hasim.core.cib.cluster_connection import NotConnectedError
from hasim.simulator.linux.programs.context import format_ctime
from hasim.simulator.tools.common.cib_file import CibFile, MemoryFiles, bump_version

TEXT = (
    '<cib admin_epoch="1" epoch="5" num_updates="7"><configuration><crm_config/><nodes/><resources/><constraints/>'
    "</configuration><status/></cib>"
)


def test_configuration_change_bumps_epoch_and_resets_num_updates() -> None:
    old = Cib.parse(TEXT)
    new = old.with_section(Element("resources", {}, (Element("primitive", {"id": "a"}),)))
    assert bump_version(old, new).version == (1, 6, 0)


def test_status_change_bumps_only_num_updates() -> None:
    old = Cib.parse(TEXT)
    new = old.with_section(Element("status", {}, (Element("node_state", {"id": "1"}),)))
    assert bump_version(old, new).version == (1, 5, 8)


def test_explicit_version_change_is_preserved() -> None:
    old = Cib.parse(TEXT)
    assert bump_version(old, old.with_root_attributes({"admin_epoch": "2"})).version == (2, 5, 7)


def test_replacing_with_equal_content_leaves_file_unchanged() -> None:
    file = CibFile(TEXT)
    file.replace(Cib.parse(TEXT))
    assert (file.changed, file.text) == (False, TEXT)


def test_daemon_query_on_file_raises() -> None:
    with pytest.raises(NotConnectedError):
        CibFile(TEXT).members()


def test_memory_files_support_basic_operations() -> None:
    files = MemoryFiles({"/etc/hosts": "a"})
    files.append("/etc/hosts", "b")
    files.write("/root/x", "")
    assert (files.read("/etc/hosts"), files.listdir("/"), files.is_dir("/etc")) == ("ab", ["etc", "root"], True)
    files.remove("/root/x")
    with pytest.raises(FileNotFoundError):
        files.read("/root/x")


def test_format_ctime_pads_day_with_space() -> None:
    from datetime import UTC

    assert format_ctime(1_588_498_631.9, UTC) == "Sun May  3 09:37:11 2020"
