"""lvm.conf is read as by LVM 2.03.16, whose output the expected values are."""

import pytest

from hasim import Session
from hasim.simulator.linux.storage import lvm_conf

pytestmark = pytest.mark.slow

UNAME = 'system_id_source = "uname"'
FAILED = "\n  Failed to load config file /etc/lvm/lvm.conf\n"


def configure(text: str) -> Session:
    session = Session("two-servers")
    session.run("node1", "dnf install -y lvm2")
    session.write("node1", lvm_conf.PATH, text)
    return session


@pytest.mark.parametrize(
    ("text", "system_id", "errors"),
    [
        (f"global {{\n{UNAME}\n}}", "node1", ""),
        (f"global/{UNAME}", "node1", ""),
        ("global { system_id_source='UNAME' } # }", "node1", ""),
        (f"global {{\n# {UNAME}\n}}", "", ""),
        (
            f"global {{\n}}\n{UNAME}",
            "",
            """  Configuration setting "system_id_source" invalid. It's not part of any section.\n""",
        ),
        (f"activation {{\n{UNAME}\n}}", "", '  Configuration setting "activation/system_id_source" unknown.\n'),
        (
            'global {\nsystem_id_source = "none"\n}\nglobal { system_id_source = uname }',
            "node1",
            "WARNING: Ignoring duplicate config value: system_id_source\n",
        ),
    ],
)
def test_setting_counts_only_in_its_section(text, system_id, errors):
    result = configure(text).run("node1", "lvm systemid")
    assert (result.stdout, result.stderr) == (f"  system ID: {system_id}\n", errors)


@pytest.mark.parametrize(
    ("text", "place"),
    [
        (f"global {{\n{UNAME}\n", "37 (line 3)"),
        ('global {\nsystem_id_source "uname"\n}', "27 (line 2)"),
        (f"global {{\n{UNAME}\n}}\n}}", "39 (line 4)"),
    ],
)
@pytest.mark.parametrize("line", ["lvm systemid", "vgs", "pvcreate /dev/sdb", "lvmconfig global/use_lvmlockd"])
def test_syntax_error_fails_the_commands(text, place, line):
    result = configure(text).run("node1", line)
    assert (result.exit, result.stderr) == (4, f"Parse error at byte {place}: unexpected token{FAILED}")


def test_lvmconfig_needs_the_section():
    session = configure('activation {\nvolume_list = [ "a",\n # "c",\n "b" ]\n}')
    assert session.run("node1", "lvmconfig activation/volume_list").stdout == 'volume_list=["a","b"]\n'
    assert session.run("node1", "lvmconfig global/volume_list").exit == 5


def test_writing_a_misplaced_setting_puts_it_into_effect():
    machine = configure("use_lvmlockd = 1\n").world.machines["node1"]
    assert lvm_conf.read_setting(machine, lvm_conf.USE_LVMLOCKD) == ""
    machine = lvm_conf.write_setting(machine, lvm_conf.USE_LVMLOCKD, "1", 0)
    assert lvm_conf.read_setting(machine, lvm_conf.USE_LVMLOCKD) == "1"
