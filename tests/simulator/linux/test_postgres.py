"""Tests for psql and for the replication status of PostgreSQL servers."""

import pytest

from hasim import Session

DATA = "/var/lib/pgsql/data"
STANDBYS = "psql -At -c 'select application_name, sync_state from pg_stat_replication'"


def start_cluster(os: str) -> Session:
    """Return a cluster in which the pgsql agent replicates synchronously from a to b and c."""
    session = Session("two-servers", os=os, nodes=["a", "b", "c"])
    for node in session.nodes:
        session.run(node, "yum install -y postgresql-server; postgresql-setup --initdb")
        session.run(node, f"echo \"listen_addresses = '*'\" >> {DATA}/postgresql.conf")
    session.run(
        "a",
        """crm configure property stonith-enabled=false
        crm configure <<END
primitive db pgsql params rep_mode=sync node_list="a b c" master_ip=192.168.0.201 restore_command=false \\
  op monitor interval=4s op monitor interval=3s role=Master
ms db-clone db meta notify=true
commit
END
        sleep 60""",
    )
    return session


def query(session: Session, node: str, command: str = STANDBYS) -> list[str]:
    return session.run(node, command).stdout.split()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("os", "other"), [("el7", "potential"), pytest.param("el9", "async", marks=pytest.mark.exhaustive)]
)
def test_only_synchronous_standby_is_promoted(os: str, other: str) -> None:
    session = start_cluster(os)
    assert query(session, "a") == ["b|sync", f"c|{other}"]
    assert f"HS:{other}" in query(session, "a", "crm_mon -A1")

    session.run("a", "crm node standby b; sleep 30; crm node online b; sleep 30")
    assert query(session, "a") == [f"b|{other}", "c|sync"]

    session.fault("power-off", node="a")
    session.wait(60)
    assert query(session, "c") == ["b|sync"]
    assert query(session, "b", "psql -At -c 'select pg_is_in_recovery()'") == ["t"]


@pytest.mark.exhaustive
def test_disconnected_standbys_are_not_promoted() -> None:
    session = start_cluster("el9")
    session.run("a", "iptables -A INPUT -p tcp --dport 5432 -j REJECT; sleep 30")
    assert query(session, "a", "crm_mon -A1").count("DISCONNECT") == 2

    session.fault("power-off", node="a")
    session.wait(60)
    assert "Promoted:" not in query(session, "b", "crm_mon -1")


@pytest.fixture(scope="module")
def replicating() -> Session:
    session = Session("bare", os="el9", nodes=["a", "b", "c"])
    session.run("a", "dnf install -y postgresql-server; postgresql-setup --initdb; systemctl start postgresql")
    for node in "bc":
        session.run(
            node,
            f"""dnf install -y postgresql-server; sudo -u postgres pg_basebackup -h a -D {DATA} -R
            echo "primary_conninfo = 'host=a application_name={node}'" >> {DATA}/postgresql.auto.conf
            systemctl start postgresql""",
        )
    return session


@pytest.mark.parametrize(
    ("names", "states"),
    [
        ("", "b|async c|async"),
        ("c", "b|async c|sync"),
        ("x, c, b", "b|potential c|sync"),
        ("*", "b|sync c|potential"),
        ("FIRST 2 (b, c)", "b|sync c|sync"),
        ("ANY 1 (b, c)", "b|quorum c|quorum"),
    ],
)
def test_sync_state_follows_synchronous_standby_names(replicating: Session, names: str, states: str) -> None:
    session = replicating.fork()
    session.run("a", f"""echo "synchronous_standby_names = '{names}'" >> {DATA}/postgresql.conf""")
    assert query(session, "a") == states.split()


def test_expanded_output_has_one_record_per_standby(replicating: Session) -> None:
    result = replicating.fork().run("a", "psql -x -c 'SELECT client_addr, state FROM pg_stat_replication;'")
    assert result.stdout.startswith(
        "-[ RECORD 1 ]--------------\nclient_addr | 192.168.0.202\nstate       | streaming\n"
    )


@pytest.mark.parametrize(
    ("settings", "options", "status", "socket"),
    [
        ("", "", 0, "127.0.0.1:5432"),
        ("", "-h localhost", 0, "127.0.0.1:5432"),
        ("", "-h a", 2, "127.0.0.1:5432"),
        ("listen_addresses = '*'", "-h a", 0, "0.0.0.0:5432"),
        ("port = 5433", "", 2, "127.0.0.1:5433"),
        ("port = 5433", "-p 5433", 0, "127.0.0.1:5433"),
    ],
)
def test_psql_finds_server_by_address_and_port(settings: str, options: str, status: int, socket: str) -> None:
    session = Session("bare", os="el9", nodes=["a", "b"])
    session.run("a", "dnf install -y postgresql-server; initdb -D /srv/db")
    session.run("a", f"""echo "{settings}" >> /srv/db/postgresql.conf; pg_ctl -D /srv/db start""")
    assert session.run("a", f"psql {options} -c 'select pg_is_in_recovery()'").exit == status
    assert socket in query(session, "a", "ss -ltn")


@pytest.mark.parametrize(
    ("commands", "starts"),
    [
        ([f"pg_basebackup -h a -D {DATA}"], False),
        ([f"rmdir {DATA}; pg_basebackup -h a -D {DATA}"], False),
        ([f"sudo -u postgres pg_basebackup -h a -D {DATA}; chown root {DATA}"], False),
        ([f"pg_basebackup -h a -D {DATA}; chown -R postgres: {DATA}"], True),
        (["su - postgres", f"pg_basebackup -h a -D {DATA}", "exit"], True),
        ([f"rmdir {DATA}; rsync -a a:{DATA}/ {DATA}/"], True),
    ],
)
def test_server_cannot_use_a_database_that_belongs_to_root(commands: list[str], starts: bool) -> None:
    session = Session("bare", os="el9", nodes=["a", "b"])
    session.run("a", "dnf install -y postgresql-server; postgresql-setup --initdb; systemctl start postgresql")
    for line in ("dnf install -y postgresql-server", *commands):
        assert session.run("b", line).exit == 0
    assert (session.run("b", "systemctl start postgresql; systemctl is-active postgresql").exit == 0) == starts
