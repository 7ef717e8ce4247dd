"""Tests for the import warnings that commands print."""

import json
from pathlib import Path
from xml.etree import ElementTree

import pytest

from hasim import Session
from hasim.cli import main
from hasim.importers import parse_config

pytestmark = pytest.mark.slow

SCRIPT = "pcs property set stonith-enabled=false\npcs resource create db ocf:acme:database\n"
MISSING = "pcs resource enable"


@pytest.mark.parametrize(("lang", "word"), [("en", "failed"), ("ja", "失敗")])
@pytest.mark.parametrize("command", [["why"], ["check", "--seconds", "0", "--workers", "1"]])
def test_failed_commands_are_listed_on_stderr(
    command: list[str], lang: str, word: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "cluster.sh"
    path.write_text(f"{SCRIPT}{MISSING} absent\n", encoding="utf-8")
    main([*command, str(path), "--lang", lang])
    output = capsys.readouterr()
    first, second, *_ = output.err.splitlines()
    assert first.startswith(f"{path}: ")
    assert word in first
    assert second.startswith(f"  {MISSING} absent: ")
    assert command == ["why"] or "ocf:acme:database" in output.out.partition("\n\n")[0]


def test_long_warning_list_is_truncated() -> None:
    config = parse_config(SCRIPT + "".join(f"{MISSING} absent{number}\n" for number in range(30)))
    remarks = config.list_warnings()
    assert len(remarks) < 10
    assert remarks[0].startswith("30 ")
    assert any("24 more" in line for line in remarks)


def test_complete_config_has_no_warnings() -> None:
    assert (
        parse_config(
            "node a\nnode b\nprimitive d ocf:pacemaker:Dummy\nproperty stonith-enabled=false\n"
        ).list_warnings()
        == []
    )


def test_json_and_junit_include_warnings(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    old, new = tmp_path / "old.sh", tmp_path / "new.sh"
    old.write_text(SCRIPT, encoding="utf-8")
    new.write_text(f"{SCRIPT}{MISSING} absent\n", encoding="utf-8")
    for path, count in (new, 1), (old, 0):
        words = ["check", str(path), "--seconds", "0", "--workers", "1", "--format"]
        main([*words, "json"])
        output = json.loads(capsys.readouterr().out)["remarks"]
        assert sum(f"{MISSING} absent" in line for line in output) == count
        main([*words, "junit"])
        stderr = ElementTree.fromstring(capsys.readouterr().out).findtext("testsuite/system-err") or ""
        assert stderr.split("\n") == output


@pytest.mark.parametrize("ip", ["10.1.0.9", "10.2.0.9", "172.20.9.9"])
@pytest.mark.parametrize("options", ["", "cidr_netmask=16", "nic=eth0 cidr_netmask=24"])
def test_import_warns_if_it_adds_to_the_given_addresses(
    ip: str, options: str, recwarn: pytest.WarningsRecorder
) -> None:
    text = f"property stonith-enabled=false\nprimitive vip IPaddr2 params ip={ip} {options}"
    session = Session.from_config(text, addresses=["10.1.0.5/24", "10.1.0.6/24", "10.2.0.5/24", "10.2.0.6/24"])
    added = set(session.world.machines["node1"].addresses) - {"127.0.0.1", "10.1.0.5", "10.2.0.5", ip}
    assert any(ip in str(warning.message) for warning in recwarn) == bool(added)
