"""Tests that huge numbers, forged archives, and recursive includes cause neither a hang nor a traceback."""

import pytest

from hasim import Session

pytestmark = pytest.mark.slow

HUGE = "9" * 5000
ARCHIVE = """printf 'hasim tar archive\\n["a","file","",%s,"root","root",%s,""]\\n' {} {} | tar tv"""
CASES = {
    "appended array": ('a=(x); while :; do a+=("${a[@]}"); done', 130),
    "array lookups": ("a=({1..20000}); while :; do : ${a[0]}; done", 130),
    "tar mode": (ARCHIVE.format("1e999", 0), 2),
    "tar time": (ARCHIVE.format(420, "1e300"), 2),
    "tar NaN": (ARCHIVE.format(420, "NaN"), 2),
    "tar valid": (ARCHIVE.format(420, 0), 0),
    "curl port": (f"curl http://localhost:{HUGE}/", 3),
    "iptables index": (f"iptables -I INPUT {HUGE} -j DROP", 1),
    "journalctl count": (f"journalctl -n {HUGE}", 0),
    "parted position": (f"parted -s /dev/sdb mklabel gpt mkpart p 1 {HUGE}", 1),
    "drbd includes": (
        (
            """dnf -y install drbd-utils; for i in {1..20}; do echo 'include "*.res";' > /etc/drbd.d/$i.res; done; """
            "drbdadm dump all"
        ),
        20,
    ),
    "nginx includes": (
        (
            "dnf -y install nginx; cd /etc/nginx; echo 'events {} include 1;' > nginx.conf; touch 4; "
            'for i in 1 2 3; do printf "include $((i + 1));%.0s" {1..500} > $i; done; '
            "nginx -t 2>&1 | grep 'over 256 files'"
        ),
        0,
    ),
    "mysql includes": (
        (
            "dnf -y install mariadb-server; printf '!include /etc/my.cnf\\n%.0s' {1..100} > /etc/my.cnf; "
            "systemctl start mariadb"
        ),
        0,
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_extreme_input_does_not_hang_or_crash(case: str) -> None:
    line, status = CASES[case]
    assert Session(scenario="two-servers", os="el9").run("node1", line).exit == status
