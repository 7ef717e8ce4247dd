"""Tests for masking secrets in a configuration."""

import pytest

from hasim.core.cib import Cib
from hasim.core.cib.secrets import MASK, mask_cib, mask_text
from tests.support.cib_xml import primitive
from tests.support.malformed_cibs import document

PARAMETERS = {
    "token": "S3CRET",
    "passwd": "S3CRET",
    "snmp_priv_passwd": "S3CRET",
    "community": "S3CRET",
    "hexadecimal_kg": "S3CRET",
    "api_key": "53C2E7",
    "apikey": "S3CRET",
    "secretKey": "S3CRET",
    "access_key": "S3CRET",
    "application_secret": "S3CRET",
    "erlang_cookie": "S3CRET",
    "test_pass": "S3CRET",
    "bindpw": "S3CRET",
    "key": "S3CRET",
    "passwd_script": "echo S3CRET",
    "options": "username=b,password=S3CRET",
    "primary_conninfo_opt": "user=x password='S3CRET S3CRET' sslmode=off",
    "connection_string": "host=a;Password=S3C;RET;db=z",
    "cmdline_options": "--user me --password S3CRET",
    "run_opts": "-e MYSQL_ROOT_PASSWORD=S3CRET --net=host",
    "statusurl": "http://me:S3CRET@localhost/status",
    "testurl": "https://localhost/?access_token=S3CRET&amp;x=1",
    "monitor_cmd": "curl -H 'Authorization: Bearer S3CRET' http://localhost",
    "check": "sshpass -p S3CRET ssh host",
    "identity": "-----BEGIN OPENSSH PRIVATE KEY-----&#10;S3CRET&#10;",
    "extra": "q83Zk2LmP0aS3CRETcXy19TT",
}
PLAIN = {
    "region": "eu-de",
    "username": "admin",
    "passwd_script": "/usr/local/bin/get-password",
    "identity_file": "/root/.ssh/id_rsa",
    "password_prompt": "Password:",
    "login_timeout": "5",
    "check_passwd_use_empty": "0",
    "key": "0x1",
    "device": "/dev/disk/by-id/scsi-36001405Ab9Cd8Ef7Gh6",
    "plug": "MyApplicationServerCluster01",
    "uuid": "0f8a2b3c-1a2b-3c4d-5e6f-778899aabbcc",
    "options": "rw,vers=3.0,uid=1000",
    "pcmk_host_map": "secretary:1;token:2",
    "testurl": "http://localhost:8080/status?auto=1",
}


@pytest.mark.parametrize("name", PARAMETERS)
def test_secret_parameter_is_masked(name: str) -> None:
    cib, found = mask_cib(Cib.parse(document(primitive("f", "ocf:acme:thing", **{name: PARAMETERS[name]}))))
    assert found == (f"f-{name}",)
    assert not any(part in cib.text() for part in ("S3C", "RET", "53C2E7"))
    assert MASK in cib.text()
    assert mask_cib(cib) == (cib, ())


@pytest.mark.parametrize("name", PLAIN)
def test_non_secret_parameter_is_unchanged(name: str) -> None:
    given = Cib.parse(document(primitive("f", "ocf:acme:thing", **{name: PLAIN[name]})))
    assert mask_cib(given) == (given, ())


ELSEWHERE = {
    "comment": "<!-- the console's is S3CRET -->",
    "description": '<primitive id="x" class="lsb" type="x" description="iLO: admin, password is S3CRET"/>',
    "container": '<bundle id="x"><docker image="i" options="-e DB_PASSWORD=S3CRET" run-command="/x --token S3CRET"/>'
    "</bundle>",
    "operation": '<primitive id="x" class="lsb" type="x"><operations><op id="o" name="monitor" interval="1">'
    '<instance_attributes id="i"><nvpair id="n" name="password" value="S3CRET"/></instance_attributes>'
    "</op></operations></primitive>",
}
ALERT = (
    '<alerts><alert id="a" path="/x"><instance_attributes id="i"><nvpair id="n" name="smtp_password" value="S3CRET"/>'
    '</instance_attributes><recipient id="r" value="https://hooks.slack.com/services/S3CRET"/></alert></alerts>'
)
NODES = (
    '<node id="1" uname="n1"><instance_attributes id="i"><nvpair id="n" name="ipmi-password" value="S3CRET"/>'
    "</instance_attributes></node>"
)
STATES = (
    '<node_state id="1" uname="n1"><transient_attributes id="1"><instance_attributes id="s">'
    '<nvpair id="n" name="db-token" value="S3CRET"/></instance_attributes></transient_attributes><lrm id="1">'
    '<lrm_resources><lrm_resource id="f"><lrm_rsc_op id="o" exit-reason="refused: password=S3CRET"/></lrm_resource>'
    "</lrm_resources></lrm></node_state>"
)


@pytest.mark.parametrize(
    "text",
    [*map(document, ELSEWHERE.values()), document(more=ALERT), document(nodes=NODES), document(states=STATES)],
    ids=[*ELSEWHERE, "alert", "node", "status"],
)
def test_secrets_outside_resource_parameters_are_masked(text: str) -> None:
    assert "S3CRET" in text
    assert "S3CRET" not in mask_cib(Cib.parse(text))[0].text()


def test_values_that_affect_placement_are_not_masked() -> None:
    rule = '<rule id="r" score="5"><expression id="e" attribute="community" operation="eq" value="west"/></rule>'
    nodes = (
        '<node id="1" uname="n1"><instance_attributes id="i"><nvpair id="n" name="community" value="west"/>'
        '</instance_attributes><utilization id="u"><nvpair id="t" name="token" value="5"/></utilization></node>'
    )
    counts = '<nvpair id="c" name="fail-count-token#monitor_10000" value="3"/>'
    states = f'<node_state id="1"><transient_attributes id="1">{counts}</transient_attributes></node_state>'
    text = document("", f'<rsc_location id="l" rsc="a">{rule}</rsc_location>', nodes=nodes, states=states)
    assert mask_cib(Cib.parse(text)) == (Cib.parse(text), ())


def test_text_without_secrets_is_unchanged() -> None:
    text = "primitive a Dummy op monitor interval=10s # key: see the safe"
    assert mask_text("host=a,ro") == "host=a,ro"
    assert mask_text(text).startswith("primitive a Dummy op monitor interval=10s")
