"""Tests that reinstalling a package repairs its programs and keeps the configuration."""

import pytest

from hasim import Session


@pytest.mark.parametrize(
    ("os", "package", "conf", "install", "reinstall"),
    [
        ("el9", "httpd", "/etc/httpd/conf/httpd.conf", "dnf install -y", "dnf reinstall -y"),
        ("debian12", "apache2", "/etc/apache2/apache2.conf", "apt-get install -y", "apt-get install --reinstall -y"),
    ],
)
def test_only_reinstalling_repairs_a_program(os: str, package: str, conf: str, install: str, reinstall: str) -> None:
    session = Session("bare", os=os)
    assert not session.run("node1", f"{install} {package}; echo '# mine' >> {conf}; rm /usr/sbin/{package}").exit
    assert session.run("node1", f"{install} {package}; test -x /usr/sbin/{package}").exit
    assert not session.run("node1", f"{reinstall} {package} && test -x /usr/sbin/{package} && grep mine {conf}").exit
