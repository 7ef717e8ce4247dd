"""Tests for the shell script that rebuilds the final project on real machines."""

import json
import re
import shutil
import subprocess
import sys
from functools import cache
from pathlib import Path

import pytest

from hasim.core.cib import Cib
from hasim.course.learner.record import METADATA_KEY, NotebookRecord
from hasim.course.lessons.project import PROJECT, build_sample_project
from hasim.export.script import ClusterScript, NothingToExportError, export_script
from hasim.export.script.configuration import find_idle_primitives
from hasim.i18n import translate
from hasim.importers import parse_config
from hasim.lab import export_project
from hasim.session import Session
from scripts.real_nodes import course
from scripts.real_nodes.compare import read_evidence, read_recording

pytestmark = pytest.mark.slow

EACH_EDITION = pytest.mark.parametrize("tools", course.EDITIONS)
SECRETS = "HACLUSTER_PASSWORD=practice SWITCH_PASSWORD=apc"
get_sample = cache(build_sample_project)


def export_changed(tools: str, *commands: str) -> tuple[Session, ClusterScript]:
    """Run commands on node1 of the sample project, and export the result."""
    session = get_sample(tools).fork()
    for command in commands:
        assert session.run("node1", command).exit == 0, command
    return session, export_script(session.world, tools, "en")


def run_script(session: Session, text: str, secrets: str = SECRETS, **variables: str) -> None:
    """Set the variables of a script, and run both of its stages."""
    for name, value in variables.items():
        text, count = re.subn(rf"(?m)^{name}=.*", f"{name}={value}", text)
        assert count == 1, name
    for node, stage in (*((node, "prepare") for node in session.nodes), (session.nodes[0], "create")):
        session.write(node, "/root/cluster.sh", text)
        result = session.run(node, f"{secrets} bash cluster.sh {stage}")
        assert result.exit == 0, result.stderr


def read_settings(session: Session) -> set[tuple[str | None, ...]]:
    """Return the resources, constraints, and defaults without their generated IDs."""
    cib = Cib.parse(session.run("node1", "cibadmin --query").stdout)
    names = ("name", "value", "type", "interval", "timeout", "rsc", "node", "score")
    sections = (cib.resources, cib.constraints, cib.rsc_defaults, cib.section("fencing-topology"))
    return {(each.tag, *map(each.get, names)) for section in sections for each in section.walk()}


@pytest.mark.exhaustive(sample=1)
@EACH_EDITION
def test_script_builds_the_cluster_with_other_names_and_addresses(tools: str) -> None:
    sample, script = export_changed(tools)
    assert script.omissions == ()
    assert len(script.text.splitlines()) < 220
    session = Session(
        "bare",
        os=sample.replay.header["os"],
        nodes=["ash", "elm"],
        addresses=["10.0.0.5", "10.0.0.6"],
        domains=["b", "a"],
    )
    nodes = {"NODE1": "ash", "NODE2": "elm", "NODE1_ADDRESS": "10.0.0.5", "NODE2_ADDRESS": "10.0.0.6"}
    run_script(session, script.text, **nodes, NODE1_DOMAIN="b", NODE2_DOMAIN="a", VIP_IP="10.0.0.9")
    for node in session.nodes:
        session.power(node, on=False)
        assert session.world.machines[node].on  # Fencing has restarted it.
        (active,) = session.running()["httpd"]
        assert session.run(node, "curl -s http://10.0.0.9/").stdout == f"{active}\n"
    assert "already belongs to a cluster" in session.run("ash", "bash cluster.sh prepare").stdout


@pytest.mark.exhaustive(sample=1)
@EACH_EDITION
def test_script_reproduces_the_learners_changes(tools: str) -> None:
    page = 'costs $5 `id` "a" \\n \\\nEOF\n'
    original = get_sample(tools).fork()
    original.write("node1", "/var/www/html/shop/a b.html", page)
    original.run("node2", "firewall-cmd --permanent --add-port=8080/tcp; firewall-cmd --reload")
    original.run("node1", "crm_resource -r vip --meta -p note -v 'it'\\''s $HOME on node2'")
    constraint = '<rsc_location id="away" rsc="switch" node="node2" score="-5"/>'
    original.run("node1", f"cibadmin --create --scope constraints --xml-text '{constraint}'")
    script = export_script(original.world, tools, "en")
    copy = Session("bare", os=original.replay.header["os"])
    run_script(copy, script.text, FENCING="project")
    assert read_settings(copy) == read_settings(original)
    assert [copy.run(node, "cat '/var/www/html/shop/a b.html'").stdout for node in copy.nodes] == [page, ""]
    assert [copy.run(node, "firewall-cmd --list-ports").stdout.strip() for node in copy.nodes] == ["", "8080/tcp"]


def prepare_servers(tools: str, text: str) -> Session:
    """Return new servers on which the first stage of a script has run."""
    session = Session("bare", os=get_sample(tools).replay.header["os"])
    for node in session.nodes:
        session.write(node, "/root/cluster.sh", text.replace("FENCING=virsh", "FENCING=project"))
        assert session.run(node, f"{SECRETS} bash cluster.sh prepare").exit == 0
    return session


@pytest.mark.exhaustive(sample=2)
@EACH_EDITION
@pytest.mark.parametrize("stop", range(1, 13))
def test_interrupted_creation_can_be_repeated(tools: str, stop: int) -> None:
    text, stops = course.add_stops(export_changed(tools)[1].text)
    if stop not in stops["create"]:
        pytest.skip("not applicable: this edition has fewer commands")
    session = prepare_servers(tools, text)
    stopped = session.run("node1", f"STOP={stop} {SECRETS} bash cluster.sh create")
    assert (stopped.exit, "did not finish" in stopped.stderr) == (course.INTERRUPTED, True)
    key = session.run("node1", "md5sum /etc/corosync/authkey").stdout
    assert session.run("node1", f"{SECRETS} bash cluster.sh create").exit == 0
    assert session.run("node2", "md5sum /etc/corosync/authkey").stdout.startswith(key)
    assert read_settings(session) == read_settings(get_sample(tools).fork())
    for node in session.nodes:
        session.run(node, "reboot")
        session.settle()
        assert "Online: [ node1 node2 ]" in session.run(node, "crm_mon -1").stdout


@EACH_EDITION
def test_creation_changes_nothing_before_it_has_the_passwords(tools: str) -> None:
    session = prepare_servers(tools, export_changed(tools)[1].text)
    assert session.run("node1", "HACLUSTER_PASSWORD=practice bash cluster.sh create < /dev/null").exit == 1
    assert session.run("node1", "ls /etc/corosync/authkey /var/lib/pcsd/known-hosts").stdout == ""


@pytest.mark.exhaustive(sample=1)
@EACH_EDITION
def test_mistyped_password_fails_until_it_is_corrected(tools: str) -> None:
    session = prepare_servers(tools, export_changed(tools)[1].text)
    mistyped = f"{SECRETS}x bash cluster.sh create"
    for _ in range(2):
        result = session.run("node1", mistyped)
        assert (result.exit, "switch: not running" in result.stderr) == (1, True), result.stderr
    assert "already belongs" in session.run("node1", "bash cluster.sh prepare").stdout
    assert session.run("node1", f"{SECRETS} bash cluster.sh create").exit == 0
    assert "already belongs" in session.run("node1", mistyped).stdout
    assert read_settings(session) == read_settings(get_sample(tools).fork())
    assert all(session.running().values())


def test_creation_fails_until_a_service_is_repaired() -> None:
    session = prepare_servers("pcs", export_changed("pcs")[1].text)
    for command, status in (("echo Nonsense >", 1), ("rm", 0)):
        for node in session.nodes:
            session.run(node, f"{command} /etc/httpd/conf.d/broken.conf")
        result = session.run("node1", f"{SECRETS} bash cluster.sh create")
        assert (result.exit, "not running" in result.stderr) == (status, bool(status))


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ("pcs resource disable vip", ""),
        ("pcs resource disable httpd", " vip"),
        ("pcs node standby --all", " vip httpd"),
        ("pcs resource create copy ocf:pacemaker:Dummy clone clone-max=3", " vip httpd copy"),
    ],
)
def test_creation_requires_only_what_should_run(command: str, expected: str) -> None:
    assert f"for id in $FENCE_DEVICES{expected}; do" in export_changed("pcs", command)[1].text


def test_creation_gives_up_without_quorum() -> None:
    text = export_changed("crm")[1].text.replace("TIMEOUT_SECONDS=300", "TIMEOUT_SECONDS=30")
    session = prepare_servers("crm", text)
    session.run("node2", "firewall-cmd --remove-service=high-availability")
    result = session.run("node1", f"{SECRETS} bash cluster.sh create")
    assert (result.exit, "No quorum" in result.stderr) == (1, True)


@pytest.mark.parametrize("addition", ["Timeout 30", "Timeout 30\nKeepAlive On"])
def test_repeated_preparation_appends_once(addition: str) -> None:
    path = "/etc/httpd/conf/httpd.conf"
    original, script = export_changed("pcs", f"echo '{addition}' >> {path}")
    session = prepare_servers("pcs", script.text)
    assert session.run("node1", f"{SECRETS} bash cluster.sh prepare").exit == 0
    assert session.run("node1", f"cat {path}").stdout == original.run("node1", f"cat {path}").stdout


def test_script_installs_a_fence_agent_that_the_project_lacks() -> None:
    _, script = export_changed("pcs", "pcs stonith create cloud fence_aws --force")
    assert "fence-agents-aws" in script.text


@EACH_EDITION
@pytest.mark.parametrize("lang", ["en", "ja"])
def test_script_is_valid_bash(tools: str, lang: str) -> None:
    text = export_script(get_sample(tools).world, tools, lang).text
    assert text.isascii() == (lang == "en")
    # On Windows, "bash" may be the launcher of a Linux subsystem that is not installed.
    if sys.platform == "win32" or not shutil.which("bash"):
        pytest.skip("not applicable: there is no native bash")
    checks = [["bash", "-n"], *([["shellcheck", "-"]] if shutil.which("shellcheck") else [])]
    for check in checks:
        result = subprocess.run(check, input=text, capture_output=True, encoding="utf-8", check=False)
        assert result.returncode == 0, result.stdout + result.stderr


def test_script_has_no_secrets() -> None:
    _, script = export_changed(
        "pcs",
        "pcs stonith update switch password=hunter2",
        "pcs resource create share ocf:heartbeat:Dummy fake=user=a,password=hunter3",
        "echo password=hunter4 > /etc/shop.conf",
    )
    assert not re.search("hunter|practice", script.text)
    assert re.findall(r'read -rsp "(\w+)', script.text)[-2:] == ["SHARE_FAKE", "SWITCH_PASSWORD"]
    assert script.omissions == (translate("script.omitted.secret", "en", item="/etc/shop.conf"),)


@pytest.mark.parametrize(
    ("command", "omitted"),
    [
        ("sed -i 's/Listen 80/Listen 81/' /etc/httpd/conf/httpd.conf", "/etc/httpd/conf/httpd.conf"),
        ("echo notes > /root/notes.txt", "/root/notes.txt"),
        ("useradd shop", "/etc/passwd"),
        ("firewall-cmd --add-port=81/tcp", "81/tcp"),
        ("iptables -A INPUT -p tcp --dport 81 -j DROP", "iptables"),
        ("pcs resource ban web node1", "cli-ban-web-on-node1"),
        ("pcs node standby node1", "standby=on"),
        ("pcs constraint colocation add switch with web 5 id=near", "near"),
    ],
)
def test_what_is_left_out_is_listed(command: str, omitted: str) -> None:
    _, script = export_changed("pcs", command)
    header, _, commands = script.text.partition("set -eu")
    assert omitted in header
    assert omitted not in commands


def test_repeated_host_entries_are_left_out() -> None:
    _, script = export_changed("pcs", "echo 192.168.0.202 node2 >> /etc/hosts", "echo 10.1.1.1 backup >> /etc/hosts")
    assert script.text.count("$NODE2_ADDRESS $NODE2") == 1
    assert "10.1.1.1 backup" in script.text


def test_script_runs_only_on_the_named_nodes() -> None:
    session = Session("bare", os="el9", nodes=["laptop"])
    session.write("laptop", "/root/cluster.sh", export_changed("pcs")[1].text)
    assert "must match uname -n" in session.run("laptop", "bash cluster.sh prepare").stderr
    assert "pcs" not in session.world.machines["laptop"].packages


def test_servers_without_a_cluster_are_rejected() -> None:
    with pytest.raises(NothingToExportError):
        export_script(Session("bare", os="el9").world, "pcs", "en")


@pytest.mark.exhaustive(sample=1)
@pytest.mark.parametrize(
    ("state", "notice"),
    [("running", "last saved"), ("stopped", "no running cluster"), ("damaged", "10-final-project.ipynb` is missing")],
)
def test_cell_exports_the_saved_project_or_else_the_sample(
    state: str, notice: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    session, _ = export_changed("pcs", "pcs resource create mine ocf:pacemaker:Dummy")
    if state == "stopped":
        session.run("node1", "pcs cluster stop --all")
    record = NotebookRecord({"incident": Session("two-servers").dumps(), "lesson": session.dumps()})
    notebook = json.dumps({"cells": [], "metadata": {METADATA_KEY: record.to_json()}})
    (tmp_path / f"{PROJECT.name}.ipynb").write_text(notebook[1:] if state == "damaged" else notebook, encoding="utf-8")
    monkeypatch.setattr("hasim.lab.lesson.project.get_notebook_folder", lambda: tmp_path)
    export_project(lang="en", tools="pcs")
    output = capsys.readouterr().out
    assert ("resource create mine" in output) == ("the sample solution" not in output) == (state == "running")
    assert notice in output
    assert 'download="cluster.sh"' in output


@EACH_EDITION
@pytest.mark.parametrize("fencing", course.FENCING_METHODS)
def test_current_script_has_survived_the_drill_on_real_nodes(tools: str, fencing: str) -> None:
    """After a change to the script or the sample project, record it again with ``play --script``."""
    session = course.read_script(tools, fencing)
    lines = read_recording(course.FOLDER / f"{session[0]['course']}-{course.compute_digest(session)}.session.jsonl")
    runs = [(line["run"], line["answer"]["exit"]) for line in lines if "cluster.sh" in line.get("run", "")]
    expected = [course.INTERRUPTED if run.startswith("STOP=") else int("=apc" not in run) for run, _ in runs]
    assert [status for _, status in runs] == expected
    assert any(expected)
    pages = [read_evidence(line) for line in lines if line.get("run") == course.PAGE_REQUEST["run"]]
    assert pages == [["1"]] * (1 + len(course.DRILL))
    states = [line["state"] for line in lines if "state" in line]
    assert {tuple(state["resources"]["httpd"]) for state in states} == {("node1",), ("node2",)}
    assert states[-1]["nodes"] == {"node1": "online", "node2": "online"}


@pytest.mark.parametrize("name", ["stonith-enabled", "fencing-enabled"])
def test_missing_fence_device_does_not_make_a_resource_idle(name: str) -> None:
    text = f"""node 1: a
property {name}=true
primitive web ocf:pacemaker:Dummy
primitive spare ocf:pacemaker:Dummy meta target-role=Stopped"""
    assert find_idle_primitives(parse_config(text).cib, 0) == {"spare"}


@pytest.mark.parametrize(("delay", "priority", "has_fixed_delay"), [("10s", 1, False), ("10s", 0, True), (0, 1, True)])
def test_fixed_delay_never_cancels_the_priority_delay(delay: object, priority: int, has_fixed_delay: bool) -> None:
    commands = f"pcs property set priority-fencing-delay={delay}", f"pcs resource defaults update priority={priority}"
    _, script = export_changed("pcs", *commands)
    device = re.search(r"(?s)create hypervisor fence_virsh .*?op monitor", script.text)
    assert device
    assert ("pcmk_delay_base" in device[0]) == has_fixed_delay


def test_package_on_one_node_is_not_listed_as_changed_files() -> None:
    session, script = export_changed("pcs", "dnf install -y lvm2 nfs-utils sbd")
    first, second = (machine.packages.keys() for machine in session.world.machines.values())
    assert first != second
    assert script.omissions == export_changed("pcs")[1].omissions


@pytest.mark.parametrize("disabled_on", [(), (0,), (1,), (0, 1)])
def test_pcsd_starts_on_every_node_whichever_had_it_enabled(disabled_on: tuple[int, ...]) -> None:
    session = build_sample_project("pcs").fork()
    for index in disabled_on:
        assert session.run(session.nodes[index], "systemctl disable pcsd").exit == 0
    text = export_script(session.world, "pcs", "en").text
    assert len(re.findall(r"(?m)^ {4}systemctl enable --now .*pcsd", text)) == 1
