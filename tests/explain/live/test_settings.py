"""Tests that explanations name the setting that decided, and no setting or constraint that did not."""

import pytest

from hasim.session import Session

pytestmark = pytest.mark.slow

JOB = "primitive job ocf:pacemaker:Dummy op monitor interval=10s"
EXPIRING = f"{JOB} meta migration-threshold=1 failure-timeout=120s"


def build(*lines: str, nodes: str = "ash elm") -> Session:
    configuration = "\n".join(["property stonith-enabled=false", *lines, ""])
    session = Session("two-servers", nodes=nodes.split(), configure=configuration)
    session.settle()
    return session


def run(session: Session, *lines: str, wait: int = 15) -> None:
    for line in lines:
        assert session.run("ash", line).exit == 0
        session.settle()
    session.wait(wait)
    session.settle()


def fail(session: Session, wait: int = 15) -> None:
    run(session, "crm_resource --force-stop -r job", wait=wait)


def build_fenced(ash: str = "", elm: str = "") -> Session:
    session = Session("two-servers", nodes=["ash", "elm"], power_switch=["192.168.0.61", "192.168.0.62"])
    for node, host, extra in (("ash", 61, ash), ("elm", 62, elm)):
        options = f"ip=192.168.0.{host} username=admin password=acorn pcmk_host_list={node} {extra}"
        run(session, f"pcs stonith create off-{node} fence_ipmilan {options}")
    return session


class TestFailureTimeout:
    @pytest.mark.parametrize(
        ("configuration", "subject"),
        [
            (f"{EXPIRING}\nlocation home job 100: ash", "job"),
            (f"{EXPIRING}\nlocation never job -inf: elm", "job"),
            (f"{EXPIRING}\nclone jobs job", "job"),
            (f"{EXPIRING}\nprimitive ip ocf:pacemaker:Dummy\ngroup all ip job\nlocation home all 100: ash", "ip"),
            (f"{JOB} on-fail=standby\nrsc_defaults failure-timeout=120s\nlocation home job 100: ash", "job"),
        ],
    )
    def test_return_is_blamed_on_expiry(self, configuration: str, subject: str) -> None:
        session = build(configuration)
        fail(session, 1200)
        explanation = session.why(subject)
        assert explanation.settings[0] == "failure-timeout"
        assert "because the failures of job on ash expired" in explanation.summary

    @pytest.mark.parametrize(
        ("stickiness", "wait", "commands"),
        [
            (500, 200, []),
            (500, 200, ["crm resource move job ash"]),
            (0, 15, ["crm resource cleanup job"]),
            (0, 200, ["crm node standby ash", "crm node online ash"]),
        ],
    )
    def test_other_placements_are_not(self, stickiness: int, wait: int, commands: list[str]) -> None:
        session = build(f"{EXPIRING} resource-stickiness={stickiness}", "location home job 100: ash")
        fail(session, wait)
        run(session, *commands)
        assert "failure-timeout" not in session.why("job").settings

    @pytest.mark.parametrize("timeout", [0, 600])
    def test_threshold_depends_on_the_timeout(self, timeout: int) -> None:
        session = build(f"{JOB} meta migration-threshold=1 failure-timeout={timeout}")
        fail(session)
        assert session.why("job").settings == ("migration-threshold", "failure-timeout")


class TestResponseToFailure:
    @pytest.mark.parametrize("policy", ["standby", "stop", "block", "ignore"])
    def test_on_fail(self, policy: str) -> None:
        session = build(f"{JOB} on-fail={policy}")
        fail(session)
        assert session.why("job").settings[0] == "on-fail"
        assert "on-fail" in session.why("job").cause

    def test_on_fail_fence(self) -> None:
        session = build_fenced()
        run(session, f"crm configure {JOB} on-fail=fence")
        fail(session, 120)
        assert session.why("ash").settings == ("on-fail",)

    def test_cleanup_ends_standby(self) -> None:
        session = build(f"{JOB} on-fail=standby")
        fail(session)
        assert "clean up" in str(session.remedies("job", "ash")[0])

    @pytest.mark.parametrize(("fatal", "name"), [("true", "start-failure-is-fatal"), ("false", "migration-threshold")])
    def test_failed_start(self, fatal: str, name: str) -> None:
        session = build("rsc_defaults migration-threshold=2")
        run(session, f"crm configure property start-failure-is-fatal={fatal}")
        run(session, "echo Oops >> /etc/httpd/conf/httpd.conf", "crm configure primitive job systemd:httpd")
        assert session.why("job").settings[0] == name


class TestPartition:
    @pytest.mark.parametrize(
        ("ash", "elm", "priority", "names"),
        [
            ("", "delay=15", 0, {"delay"}),
            ("pcmk_delay_base=15", "", 0, {"pcmk_delay_base"}),
            ("", "pcmk_delay_max=50", 0, {"pcmk_delay_max"}),
            ("delay=5", "delay=5", 15, {"priority-fencing-delay"}),
            ("delay=5", "delay=5", 0, set()),
        ],
    )
    def test_fence_race(self, ash: str, elm: str, priority: int, names: set[str]) -> None:
        session = build_fenced(ash, elm)
        run(session, f"crm configure {JOB} meta priority=1", f"pcs property set priority-fencing-delay={priority}")
        session.fault("cut", between=["ash", "elm"])
        session.wait(120)
        finding = session.diagnose()[0]
        assert {name for name in finding.settings if "delay" in name} == names
        assert all(f"but {name} made" in str(finding) for name in names)

    @pytest.mark.parametrize("nodes", ["ash elm fir oak", "ash elm fir"])
    def test_quorum(self, nodes: str) -> None:
        session = build(JOB, nodes=nodes)
        for node in ("elm", "fir"):
            session.fault("power-off", node=node)
        session.settle()
        assert session.why("job").settings[0] == "no-quorum-policy"

    def test_split_brain(self) -> None:
        session = build(JOB)
        session.fault("cut", between=["ash", "elm"])
        session.settle()
        assert session.why("job").settings[0] == "stonith-enabled"


class TestIdleConstraint:
    @pytest.mark.parametrize("nodes", ["ash elm fir", "ash elm"])
    @pytest.mark.parametrize("stickiness", [0, 500])
    @pytest.mark.parametrize(("rival", "first"), [(1, "home"), (900, "never")])
    def test_ban_comes_first_only_if_it_decides(self, nodes: str, stickiness: int, rival: int, first: str) -> None:
        constraints = f"location home job 200: elm\nlocation never job -inf: ash\nlocation rival job {rival}: ash"
        explanation = build(f"{JOB} meta resource-stickiness={stickiness}", constraints, nodes=nodes).why("job")
        assert explanation.causes[0].elements == (first,)
        assert explanation.settings == ()

    def test_ban_that_moved_the_resource_stays_first(self) -> None:
        session = build(f"{JOB} meta resource-stickiness=500", nodes="ash elm fir")
        run(session, "crm resource ban job ash")
        assert session.why("job").causes[0].key == "cli-ban"
        assert session.why("job").settings == ("resource-stickiness",)
