"""Tests for package selection and installation with yum and rpm."""

from hasim.simulator.linux.packages.manager import version_key
from tests.support.machines import create_simulation, run_shell

RPM = "pacemaker-repo-1.1.21-1.1.el7.x86_64.rpm"
EXCLUDE = "exclude=pacemaker* corosync* resource-agents* crmsh* cluster-glue* libqb* fence-agents* pcs*"
EDIT = f"sed -i -e '/^\\[base\\]/a {EXCLUDE}' -e '/^\\[updates\\]/a {EXCLUDE}' /etc/yum.repos.d/CentOS-Base.repo"


def test_cluster_commands_are_not_found_before_installation() -> None:
    for name in ("crm_mon", "crm", "corosync-keygen", "pcs"):
        result = run_shell(create_simulation(), f"{name} -1")
        assert (f"-bash: {name}: command not found\n", 127) == (result.stderr, result.exit)


def test_repository_package_installs_cluster_stack() -> None:
    """The exclude lines make yum prefer the repository package, as in the tutorial."""
    sim = create_simulation()
    run_shell(sim, EDIT)
    assert "Complete!" in run_shell(sim, f"yum -y install {RPM}").stdout
    assert "Complete!" in run_shell(sim, "yum -y install pacemaker-all").stdout
    assert "pacemaker-1.1.21-1.el7.x86_64\n" == run_shell(sim, "rpm -q pacemaker").stdout
    paths = "/usr/lib/systemd/system/pacemaker.service /etc/sysconfig/pacemaker /etc/corosync /var/lib/pacemaker/cib"
    assert 0 == run_shell(sim, f"ls -d {paths} && which crm_mon crm corosync-keygen").exit
    assert (
        "#Restart=on-failure\n#RestartSec=70\n#ExecStartPre=/sbin/modprobe softdog\n"
        == run_shell(sim, "grep '^#[RE]' /usr/lib/systemd/system/corosync.service").stdout
    )


def test_distribution_packages_are_preferred_without_exclude_lines() -> None:
    """The distribution's release is newer, but only the repository package provides pacemaker-all."""
    sim = create_simulation()
    run_shell(sim, f"yum -y install {RPM}; yum -y install pacemaker-all")
    assert "pacemaker-1.1.21-4.el7.x86_64\n" == run_shell(sim, "rpm -q pacemaker").stdout
    assert 0 == run_shell(sim, "rpm -q crmsh").exit


def test_excluded_package_is_unavailable_without_repository() -> None:
    sim = create_simulation()
    run_shell(sim, EDIT)
    result = run_shell(sim, "yum -y install pacemaker")
    assert ("No package pacemaker available.", 1) == (result.stdout.splitlines()[-1], result.exit)
    assert "Error: Nothing to do\n" == result.stderr


def test_pacemaker_all_needs_the_repository_package() -> None:
    """The distribution does not provide this package."""
    assert (
        "No package pacemaker-all available." in run_shell(create_simulation(), "yum -y install pacemaker-all").stdout
    )


def test_missing_rpm_file_installs_nothing() -> None:
    """yum treats an argument that is not a file as a package name."""
    result = run_shell(create_simulation(), "yum -y install nothing-1.0.rpm")
    assert ("Error: Nothing to do\n", 1) == (result.stderr, result.exit)


def test_invalid_rpm_file_is_rejected() -> None:
    sim = create_simulation()
    result = run_shell(sim, "touch fake.rpm; yum -y install fake.rpm")
    assert 1 == result.exit
    assert "Cannot open: fake.rpm" in result.stderr


def test_yum_prompts_without_assume_yes() -> None:
    """Without a terminal, the answer comes from standard input and defaults to yes."""
    assert (
        "Is this ok [y/d/N]: y\n"
        in run_shell(create_simulation(), f"yum install {RPM} && rpm -q pacemaker-repo").stdout
    )
    sim = create_simulation()
    result = run_shell(sim, f"echo n | yum install {RPM}")
    assert (1, 1) == (result.exit, run_shell(sim, "rpm -q pacemaker-repo").exit)
    assert 0 == run_shell(sim, f"echo y | yum install {RPM}").exit


def test_remove_also_removes_dependent_packages() -> None:
    """A modified configuration file is saved with the .rpmsave suffix."""
    sim = create_simulation()
    run_shell(sim, f"{EDIT}; yum -y install {RPM}; yum -y install pacemaker-all; echo X=1 >> /etc/sysconfig/pacemaker")
    run_shell(sim, "yum -y remove pacemaker")
    assert "package pacemaker-all is not installed\n" == run_shell(sim, "rpm -q pacemaker-all").stdout
    assert 0 == run_shell(sim, "test -f /etc/sysconfig/pacemaker.rpmsave && ! test -e /usr/sbin/pacemakerd").exit


def test_apache_is_preinstalled_and_stopped() -> None:
    result = run_shell(
        create_simulation(),
        "readlink /etc/httpd/run; systemctl is-active httpd; rpm -q httpd; getenforce; systemctl is-active firewalld",
    )
    assert "/run/httpd\ninactive\nhttpd-2.4.6-93.el7.centos.x86_64\nDisabled\ninactive\n" == result.stdout


def test_version_key_matches_rpm_ordering() -> None:
    """Sequences of digits are compared numerically."""
    ordered = ["1.1.9-1.el7", "1.1.21-1.1.el7", "1.1.21-4.el7", "1.1.21-10.el7", "2.0-1"]
    assert ordered == sorted(ordered, key=version_key)


def test_repository_package_version_matches_dialect() -> None:
    for dialect, release in (("1.1", "1.1.21-1.1.el7"), ("2.1", "2.1.5-1.1.el9"), ("3.0", "3.0.2-1.1.el10")):
        assert (
            f"/root/pacemaker-repo-{release}.x86_64.rpm\n"
            == run_shell(create_simulation(dialect), "ls /root/*.rpm").stdout
        )
