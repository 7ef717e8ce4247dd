"""Tests that exports contain no secrets from the configuration or commands, and still replay identically."""

import bz2
import re
from hashlib import sha256
from pathlib import Path

import pytest

import hasim
from hasim import Cluster, Session
from hasim.cli import main
from hasim.core.cib import Cib, parse_xml
from hasim.core.cib.secrets import MASK, find_secrets
from hasim.core.errors import SessionError
from hasim.importers import parse_config
from hasim.importers.scheduler_forecast import forecast_transition, simulate_startup
from hasim.replay.files.masking import LIST_PARAMETERS, WORD_PARAMETERS, strip_cib
from hasim.replay.files.share_link import decode_link
from hasim.simulator.linux.accounts import mask_password
from tests.support import list_recordings
from tests.support.cib_xml import cib, primitive

COMMAND_LINES = [
    "mysql -u root -pCANARY -e 'select 1'",
    "mysql --password=CANARY",
    "/usr/bin/mysqldump -p'CANARY and CANARY'",
    "ipmitool -I lanplus -U admin -P CANARY chassis status",
    "ssh node2 ipmitool -PCANARY",
    "sqlplus u/CANARY@db",
    "sqlplus -s system/CANARY",
    "check-db u/CANARY@//db:1521/x",
    "isql -U sa -P CANARY",
    "curl -u me:CANARY http://localhost/",
    "curl https://me:CANARY@localhost/",
    "mount -t cifs //me:CANARY@files/share /mnt",
    "curl 'http://localhost/?token=CANARY'",
    "app me:CANARY@tcp",
    "ldapsearch -w CANARY",
    "redis-cli -a CANARY ping",
    "snmpget -c CANARY host",
    "smbclient -U me%CANARY //nas/x",
    "PGPASSWORD=CANARY psql",
    "cibsecret set fence passwd CANARY",
    "cibsecret -C set fence login 'CANARY CANARY'",
    "crm resource secret fence set login CANARY",
    "echo '192.168.0.5:5432:replication:repl:CANARY' > ~/.pgpass",
    "echo *:*:*:postgres:CANARY >> .pgpass",
    r"printf 'a:5432:*:u:CANARY\nb:5432:*:u:CANARY2\n' > .pgpass",
    "cat > .pgpass <<EOF\ndb:5432:app:app:CANARY\nEOF",
    "echo 'machine host login me password CANARY' > .netrc",
    """echo '"app" "CANARY"' > userlist.txt""",
    "echo -n CANARY > /var/lib/pacemaker/lrm/secrets/fence/login",
    "echo CANARY | tee /root/ipmi.pw",
    "ipmitool user set password 2 CANARY",
    "rabbitmqctl add_user app CANARY",
    "hdbuserstore SET KEY host:30013 SYSTEM CANARY",
    "redis-cli -h db AUTH CANARY",
    "echo CANARY | passwd --stdin hacluster",
    "echo 'hacluster:CANARY' | chpasswd",
    "pcs host auth node1 -u hacluster -p CANARY",
    "crm_resource -r db -p password -v CANARY",
    "crm resource param db set passwd CANARY",
    "crm configure primitive x anything params cmdline_options='-u me -pCANARY'",
    """cibadmin -M -X '<nvpair id="x" name="passwd" value="CANARY"/>'""",
    """echo '{"password": "CANARY"}'""",
]


def build_attributes(name: str, value: str, tag: str = "instance_attributes", *, owner: str) -> str:
    return f'<{tag} id="{owner}-{tag}"><nvpair id="{owner}-{tag}-1" name="{name}" value="{value}"/></{tag}>'


def build_cib() -> str:
    """Return a running cluster's CIB with a marker secret in every field that can hold text."""
    parameters = {
        "login": "CANARY",
        "binfile": "/usr/bin/mysql -pCANARY",
        "config": "/etc/db.conf CANARY",
        "cmdline_options": "-x CANARY",
        "user": "u/CANARY@db",
        "url": "https://example.org/CANARY",
        "passwd": "CANARY",
    }
    operation = f'<op id="op" name="monitor" interval="10s">{build_attributes("x", "CANARY", owner="op")}</op>'
    resources = (
        primitive("db", "ocf:acme:db", **parameters)
        + primitive("vip", "ocf:heartbeat:IPaddr2", ip="10.0.0.5", cidr_netmask="24", arp_sender="CANARY")
        + primitive("fence", "stonith:fence_ipmilan", ip="10.0.0.9", username="CANARY", pcmk_host_list="n1 n2")
        + '<template id="t" class="ocf" provider="acme" type="t">'
        + f"{build_attributes('x', 'CANARY', owner='t')}</template>"
        + f'<group id="g" description="CANARY"><!-- CANARY -->{build_attributes("x", "CANARY", owner="g")}'
        + f'<primitive id="p" template="t" description="ask CANARY"><operations>{operation}</operations>'
        + build_attributes("note", "ipmitool -P CANARY", "meta_attributes", owner="p")
        + build_attributes("description", "CANARY", "meta_attributes", owner="p2")
        + "CANARY</primitive></group>"
    )
    alert = (
        f'<alerts><alert id="a" path="/bin/true -t CANARY">{build_attributes("x", "CANARY", owner="a")}'
        '<recipient id="r" value="https://example.org/CANARY"/></alert></alerts>'
    )
    node = f'<node id="1" uname="n1" description="CANARY">{build_attributes("bmc", "admin CANARY", owner="n")}</node>'
    text = re.sub(r"<nodes>.*</nodes>", f'<nodes>{node}<node id="2" uname="n2"/></nodes>', cib(resources), flags=re.S)
    text = simulate_startup(Cib.parse(text.replace("</configuration>", f"{alert}</configuration>"))).text()
    assert 'exit-reason=""' in text
    return text.replace('exit-reason=""', 'exit-reason="CANARY was refused by mysql -pCANARY"')


def export(session: Session, folder: Path) -> dict[str, str]:
    session.save(folder / "s.jsonl")
    assert 0 == main(["report", str(folder / "s.jsonl")])
    return {"link": decode_link(session.to_link()), "report": (folder / "s.html").read_text(encoding="utf-8")}


def list_leaks(texts: dict[str, str]) -> list[tuple[str, str]]:
    return [(name, leak) for name, text in texts.items() for leak in re.findall(".{0,40}CANARY", text)]


@pytest.mark.slow
def test_exports_contain_no_cib_secrets(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    text = build_cib()
    session = Session.from_config(text)
    assert "10.0.0.5" in session.run("n1", "cibadmin -Q").stdout
    session.standby("n1")
    assert ["n2"] == session.running()["db"]
    texts = export(session, tmp_path) | {"file": session.dumps(), "direct": Session("own", cib=text).dumps()}
    (tmp_path / "pe-input-1.bz2").write_bytes(bz2.compress(text.encode()))
    assert 0 == main(["why", str(tmp_path / "pe-input-1.bz2"), "db"])
    texts["why"] = "".join(capsys.readouterr())
    assert [] == list_leaks(texts)


@pytest.mark.slow
def test_check_output_contains_no_secrets(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    source, saved = tmp_path / "one.crm", tmp_path / "findings"
    statement = 'primitive db ocf:acme:db description=CANARY params login=CANARY options="-pCANARY"'
    source.write_text(f"node a\n{statement}\nproperty stonith-enabled=false", encoding="utf-8")
    assert 1 == main(["check", str(source), "--seconds=0", "--workers=1", "--format=json", f"--save={saved}"])
    files = {path.name: path.read_text(encoding="utf-8") for path in saved.iterdir()}
    assert files
    assert [] == list_leaks(files | {"output": "".join(capsys.readouterr())})


@pytest.mark.slow
def test_exports_contain_no_typed_secrets(tmp_path: Path) -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure primitive db ocf:pacemaker:Dummy params passwd=CANARY1")
    session.settle()
    session.run("node1", "crm resource param db set passwd CANARY2; mkdir -p /srv/data; echo CANARY2")
    session.write("node1", "/root/check", "mysql -pCANARY3\n")
    session.run("node1", "cat /root/check; crm configure show")
    session.settle()
    before = session.dumps()
    texts = export(session, tmp_path)
    assert [] == list_leaks(texts)
    assert "mkdir -p /srv/data" in texts["link"]
    replay = Session.from_link(session.to_link())
    assert replay.replay.mismatch is None
    assert [(record.time, record.kind) for record in session.records()] == [
        (record.time, record.kind) for record in replay.records()
    ]
    assert before == session.dumps()


@pytest.mark.parametrize("line", COMMAND_LINES)
def test_command_line_password_is_masked(line: str) -> None:
    session = Session("bare")
    session.run("node1", line)
    assert "CANARY" not in decode_link(session.to_link())
    value = line.replace("<", "&lt;").replace('"', "&quot;")
    assert "CANARY" not in parse_config(cib(primitive("x", "ocf:acme:x", check=value))).cib.text()


@pytest.mark.parametrize(
    "line",
    [
        "mkdir -p /x && ss -p -l",
        "crm_resource -r vip -p ip -v 10.0.0.1",
        "pcs cluster config update totem token=5000",
        "scp /etc/hosts root@node2:/etc/",
        "grep password /etc/x",
        "mysql -p -u root",
    ],
)
def test_harmless_command_line_has_no_secrets(line: str) -> None:
    assert [] == find_secrets(line, ["mkdir", "ss", "crm_resource"])


def run_lines(*lines: str) -> Session:
    session = Session("bare")
    for line in lines:
        session.run("node1", line)
    return session


@pytest.mark.parametrize("line", ["echo password=CANARY > /tmp/a", "mysql -pCANARY; echo CANARY > /tmp/a"])
def test_no_export_if_outcome_depends_on_password(
    line: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    session = run_lines(line, "grep CAN /tmp/a")
    with pytest.raises(SessionError, match=r"input 2 depends on .* share the session file"):
        session.to_link()
    session.save(tmp_path / "s.jsonl")
    assert 0 != main(["report", str(tmp_path / "s.jsonl")])
    assert "input 2 depends on" in capsys.readouterr().err
    assert not (tmp_path / "s.html").exists()


@pytest.mark.parametrize(
    ("secret", "repeat"), [("CANARY", "admin:CANARY"), ("CANARY", r"'a\nCANARY'"), ("'my CANARY;'", "'my CANARY;'")]
)
def test_repeated_password_is_masked(secret: str, repeat: str) -> None:
    assert "CANARY" not in run_lines(f"mysql -p{secret}", f"echo {repeat}").mask_secrets().dumps()


def test_ordinary_word_is_masked_elsewhere_only_if_outcome_requires_it() -> None:
    session = run_lines("echo pw=root pw=fish pw=bird > /tmp/a", "grep bird /tmp/a", "grep fish /tmp/a", "id root")
    assert [step.input.to_json()["run"] for step in session.mask_secrets().history] == [
        "echo pw=REDACTED1 pw=REDACTED2 pw=REDACTED3 > /tmp/a",
        "grep REDACTED3 /tmp/a",
        "grep REDACTED2 /tmp/a",
        "id root",
    ]


@pytest.mark.parametrize("reference", ["$PW", '"${PW}"', "$(cat /tmp/b)", '"$(cat /tmp/b)"'])
def test_reference_to_password_is_kept(reference: str) -> None:
    session = run_lines("PW=CANARY; echo $PW > /tmp/b; " + f"echo password={reference} | grep CANARY")
    assert 0 == session.history[0].result.exit
    line = session.mask_secrets().history[0].input.to_json()["run"]
    assert line.endswith(f"password={reference} | grep REDACTED1")


def test_script_that_asks_for_password_can_be_shared() -> None:
    script = """KEY=/etc/hosts
[ -n "${PASSWORD:-}" ] || read -rsp "Password: " PASSWORD
test -f "$KEY" && echo "password=$PASSWORD" "${DB_PASSWORD:-CANARY2}" | grep "CANARY1 CANARY2"
"""
    session = Session("bare")
    session.write("node1", "/root/s", script)
    assert 0 == session.run("node1", "echo CANARY1 > /root/a.pw; bash /root/s < /root/a.pw").exit
    masked = session.mask_secrets().history[0].input.to_json()["text"]
    assert masked == script.replace("CANARY2", "REDACTED1").replace("CANARY1", "REDACTED2")


def test_password_that_resembles_variable_is_masked() -> None:
    assert "CANARY" not in run_lines("mysql -p'$CANARY'").mask_secrets().dumps()


def test_password_of_simulated_power_switch_is_no_secret() -> None:
    session = run_lines("fence_apc -a 192.168.0.250 -l apc -p apc -n 2 -o status")
    assert session.mask_secrets() is session


@pytest.mark.parametrize(
    "line",
    [
        "sed -i 's/token: 1000/token: 10000/' /etc/corosync/corosync.conf",
        "sed -i 's|token:.*|token: 5000|' /etc/corosync/corosync.conf",
        "sed -i /token:/d /etc/corosync/corosync.conf",
        "crm corosync set totem.token 5000",
        "corosync-cmapctl -s runtime.config.totem.token u32 5000",
    ],
)
def test_edit_of_corosyncs_token_timeout_is_no_secret(line: str) -> None:
    session = run_lines(line)
    assert session.mask_secrets() is session


def test_mask_secrets_returns_same_session_without_secrets() -> None:
    session = Session("tutorial")
    session.run("node1", "crm configure show")
    assert session.mask_secrets() is session


def test_changed_parameter_still_restarts_only_its_resource() -> None:
    resources = "".join(primitive(name, "ocf:acme:x", login="old") for name in "ab")
    text = simulate_startup(Cib.parse(cib(resources))).text()
    changed = Cib.parse(re.sub(r'(id="b-login"[^>]*)"old"', r'\1"new"', text))
    stripped, _ = strip_cib(changed)
    assert 2 == stripped.text().count(MASK)
    assert ["b"] == [row.resource for row in forecast_transition(stripped).summary.resources]
    assert (stripped, ()) == strip_cib(stripped)


@pytest.mark.parametrize("name", ["stonith-action", "fencing-action", "no_quorum_policy"])
def test_cluster_property_is_not_masked(name: str) -> None:
    options = build_attributes(name, "suicide", "cluster_property_set", owner="options")
    given = Cib.empty().with_section(parse_xml(f"<crm_config>{options}</crm_config>"))
    assert (given, ()) == strip_cib(given)


@pytest.mark.slow
def test_allow_list_covers_all_simulated_parameters() -> None:
    # These parameters often hold command lines, and are only displayed or checked for being empty.
    withheld = {"cmdline_options", "args", "options", "run_opts", "subject", "testregex", "user"}
    withheld |= {"envfiles", "testurl", "use_ipv6"}
    # In an imported cluster, stubs replace the agents that read these parameters.
    withheld |= {"additional_parameters", "status10regex", "status10url"}
    # Credentials are always masked, and the simulated power switch accepts masked values.
    withheld |= {"identity_file", "login", "passwd", "password", "username"}
    reads = re.compile(
        r"(?:parameters(?:\(\w+\))?(?:\.get\(|\[)|get_(?:parameter|milliseconds)\(|"
        r"(?:list_parameter_values|_get_first_value)\(\s*\w+, )"
        r"""((?:["']\w+["'](?:, (?=["']))?)+)"""
    )
    names = set()
    for path in Path(hasim.__file__).parent.rglob("*.py"):
        if "tools" not in path.relative_to(Path(hasim.__file__).parent).parts:
            for match in reads.finditer(path.read_text(encoding="utf-8")):
                found = re.findall(r"\w+", match[1])
                names |= set(found[:1] if ".get(" in match[0] else found)
    assert {"ip", "ipaddr", "host_list"} < names
    assert set() == {name for name in names - WORD_PARAMETERS - LIST_PARAMETERS - withheld if "pcmk_" not in name}


RECORDED = list_recordings("pacemaker-cts/xml", "*.xml")


@pytest.mark.conformance
@pytest.mark.exhaustive(sample=12)
@pytest.mark.skipif(not RECORDED, reason="Pacemaker's suite is absent")
@pytest.mark.parametrize("path", RECORDED[::8], ids=lambda path: path.stem)
def test_stripping_does_not_change_scheduling(path: Path) -> None:
    given = Cib.parse(path.read_bytes())
    before, after = forecast_transition(given), forecast_transition(strip_cib(given)[0])
    assert (before.before, before.summary, before.after) == (after.before, after.summary, after.after)


@pytest.mark.parametrize(
    "line",
    [
        r'echo -e "CANARY\nCANARY" | passwd root',
        r"printf '%s\n' CANARY CANARY | sudo /usr/bin/passwd root",
        "(echo CANARY; echo CANARY) | passwd root",
        "{ echo CANARY; echo CANARY; } | passwd root",
        "echo 'a|b; CANARY' | ssh node2 passwd --stdin root",
        r'ssh node2 "echo \"CANARY\" | passwd --stdin root"',
        "printf 'root:CANARY' | chpasswd",
        r"printf '%s:%s\n' root CANARY | chpasswd",
        "echo root:'CANARY' | chpasswd",
        "passwd --stdin root <<< CANARY",
        "chpasswd <<< 'root:CANARY'",
        "chpasswd <<EOF\nroot:CANARY\nEOF",
        "cat <<'EOF' | passwd root\nCANARY\nCANARY\nEOF",
        "mysqladmin -u root password CANARY",
        """mysql -e "SET PASSWORD FOR root = PASSWORD('CANARY')" """,
        """psql -c "ALTER USER a WITH PASSWORD 'CANARY'" """,
        "ssh-keygen -N CANARY -f /root/k",
        "SUSEConnect -r CANARY",
        "SUSEConnect --regcode CANARY",
        "subscription-manager register --activationkey=CANARY --org=1",
        "pro attach CANARY",
        "htpasswd -bc /root/users admin CANARY",
        "openssl passwd -6 CANARY",
        """echo 'net { shared-secret "CANARY"; }' > /root/r0.res""",
        "echo 'stats auth admin:CANARY' > /root/haproxy.cfg",
        "echo 'root:$6$salt$CANARY0123456789abcdefghij:' > /root/shadow",
    ],
)
def test_password_in_admin_command_is_masked(line: str) -> None:
    session = Session("bare", os="el9")
    session.run("node1", line)
    replay = Session.from_link(session.to_link())
    assert "CANARY" not in replay.dumps()
    assert session.history[0].result.exit == replay.history[0].result.exit
    assert replay.mask_secrets() is replay


@pytest.mark.parametrize(
    "line",
    [
        "echo done; cat /root/users | chpasswd",
        "echo a:x:1:1::/:/bin/sh | tee -a /etc/passwd",
        "cat >> /etc/passwd <<EOF\na:x:1:1::/:/bin/sh\nEOF",
        "ssh-keygen -N '' -f /root/k",
    ],
)
def test_account_command_without_password_has_no_secrets(line: str) -> None:
    assert [] == find_secrets(line)


@pytest.mark.slow
@pytest.mark.parametrize("source", ["prompt", "shadow"])
def test_masked_password_still_matches_stored_hash(source: str, tmp_path: Path) -> None:
    session = Session("bare", os="el9")
    session.run("node1", "dnf --enablerepo=highavailability install -y pcs; systemctl start pcsd")
    digest = sha256(b"CANARY").hexdigest()
    if source == "prompt":
        session.apply({"at": "node1", "run": "passwd hacluster", "typed": [mask_password("CANARY")] * 2})
    else:
        session.write("node1", "/etc/shadow", f"hacluster:$hasim${digest}:::::::\n")
    session.run("node1", "echo CANARY | passwd --stdin root; cat /etc/shadow")
    for password in ("CANARY-wrong", "CANARY"):
        session.run("node1", f"pcs host auth node1 -u hacluster -p {password}")
    texts = export(session, tmp_path)
    assert [] == list_leaks(texts)
    assert not any(digest[:8] in text for text in texts.values())
    assert [1, 0] == [step.result.exit for step in Session.from_link(session.to_link()).history[-2:]]


@pytest.mark.parametrize(
    ("path", "text"), [("/root/.pgpass", "# db\ndb:5432:*:app:CANARY\n"), ("/root/fence.secret", "CANARY\n")]
)
def test_password_file_is_masked(path: str, text: str) -> None:
    session = Session("bare")
    session.write("node1", path, text)
    assert "CANARY" not in decode_link(session.to_link())
    masked = session.mask_secrets()
    assert masked.mask_secrets() is masked


@pytest.mark.parametrize(
    "text", ["52:54:00:12:34:56", "2001:0:10:20:30:40:50:60", "app:x:500:500:App:/home/app:/bin/sh"]
)
def test_colon_separated_text_is_not_a_pgpass_line(text: str) -> None:
    assert find_secrets(text) == []


@pytest.mark.slow
@pytest.mark.filterwarnings("error")
def test_password_of_builtin_power_switch_is_kept_without_a_warning() -> None:
    cluster = Cluster(["a", "b"])
    cluster.configure(fencing=True)
    cluster.run("a", "mysql -pCANARY")
    replay = Session.from_link(cluster.to_link())
    assert replay.running() == cluster.running()
    assert "CANARY" not in replay.dumps()
