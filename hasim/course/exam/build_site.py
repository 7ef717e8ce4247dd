"""Task 1 of the exam: a site on two empty servers."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.course.exam.variants import build_setup, choose_variant
from hasim.course.exercise import Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_location, get_serving_node, list_locations, simulate_crash_and_return
from hasim.course.tutorial import NODES, get_peer, kill_httpd
from hasim.i18n import Message
from hasim.session import Session
from hasim.session.sandbox import simulate

RECOVERY_SECONDS = 16
"""Seconds after which a lost resource with a monitor every ten seconds has been missed and started again."""


@dataclass(frozen=True, slots=True)
class SiteSpecification:
    """The site to build. `crashes` is the number of crashes of the web server that must move it to the other node."""

    server: str
    address: str
    ip: str
    home: str
    crashes: int

    def get_active_node(self, session: Session) -> str:
        """The node where both resources run and that serves the page to users; "" for none."""
        node = get_serving_node(session, self.ip)
        return (
            node if node and get_location(session, self.server) == get_location(session, self.address) == node else ""
        )

    def is_ordered(self, session: Session) -> bool:
        """Whether stopping the address stops the web server, and stopping the web server leaves the address."""
        without_address = simulate(session, {"at": "node1", "run": f"crm resource stop {self.address}"})
        without_server = simulate(session, {"at": "node1", "run": f"crm resource stop {self.server}"})
        return (
            not list_locations(without_address, self.server)
            and not list_locations(without_server, self.server)
            and len(list_locations(without_server, self.address)) == 1
        )

    def is_monitored(self, session: Session) -> bool:
        """Whether the loss of either resource is noticed and repaired in time."""
        losses = {
            self.server: kill_httpd(self.home)[0],
            self.address: {"at": self.home, "run": f"ip addr del {self.ip}/24 dev ens33"},
        }
        for part, loss in losses.items():
            broken = simulate(session, loss, settle=False)
            later = simulate(broken, {"wait": RECOVERY_SECONDS}, settle=False)
            if list_locations(broken, part) or not self.get_active_node(later):
                return False
        return True

    def moves_at_threshold(self, session: Session) -> bool:
        """Whether the site moves to the other node after exactly `crashes` crashes of the web server."""
        if self.get_active_node(session) != self.home:
            return False
        ends = [
            self.get_active_node(simulate(session, *kill_httpd(self.home, times)))
            for times in (self.crashes - 1, self.crashes)
        ]
        return ends == [self.home, get_peer(self.home)]

    def avoids_failback(self, session: Session) -> bool:
        """Whether the site, after its home node has crashed and returned, stays on the other node."""
        return self.get_active_node(simulate_crash_and_return(session, self.home)) == get_peer(self.home)


def choose_site(number: int) -> SiteSpecification:
    """The site of the exam with that number."""
    return SiteSpecification(
        choose_variant(number, "server", ("httpd", "web", "www", "apache", "shop", "portal")),
        choose_variant(number, "address", ("vip", "address", "ip", "front", "entry")),
        f"192.168.0.{choose_variant(number, 'ip', range(210, 240))}",
        choose_variant(number, "home", NODES),
        choose_variant(number, "crashes", (2, 3, 4)),
    )


def build_task(number: int) -> TaskExercise:
    """The task of the exam with that number."""
    one = choose_site(number)
    there = get_peer(one.home)
    return TaskExercise(
        name="exam/build",
        title=Message("Task 1: build it"),
        text=Message(
            "Two servers, the cluster software runs, nothing is configured. Configure `{server}` "
            "(ocf:heartbeat:apache, configfile /etc/httpd/conf/httpd.conf, statusurl "
            "http://127.0.0.1/server-status) and `{address}` (ocf:heartbeat:IPaddr2, {ip}/24 on ens33), both "
            "watched every 10 seconds, without fencing, such that: they always run together; {server} is started "
            "after {address} and stopped before it; the site runs on {home}; crash number {crashes} of {server} "
            "leads to {there}, those before it are repaired in place; and after a crash and return of {home} the "
            "site stays where it is.",
            server=one.server,
            address=one.address,
            ip=one.ip,
            home=one.home,
            crashes=one.crashes,
            there=there,
        ),
        setup=build_setup(number, "two-servers", ()),
        goals=(
            TaskGoal(
                Message("the site runs on {home} and answers at {ip}", home=one.home, ip=one.ip),
                lambda s: one.get_active_node(s) == one.home,
            ),
            TaskGoal(
                Message(
                    "{server} depends on {address}, and not {address} on {server}",
                    server=one.server,
                    address=one.address,
                ),
                one.is_ordered,
            ),
            TaskGoal(
                Message("the loss of either part is noticed in time"),
                one.is_monitored,
            ),
            TaskGoal(
                Message(
                    "crash number {crashes} leads to {there}, none before it does", crashes=one.crashes, there=there
                ),
                one.moves_at_threshold,
            ),
            TaskGoal(Message("it does not run back"), one.avoids_failback),
        ),
        misconceptions=(
            Misconception(
                "apart",
                lambda s: get_location(s, one.server) != get_location(s, one.address),
                Message("They run, but not together."),
            ),
            Misconception(
                "not-watched",
                lambda s: bool(one.get_active_node(s)) and not one.is_monitored(s),
                Message("Something is lost and not missed in time. Who looks?"),
            ),
            Misconception(
                "no-threshold",
                lambda s: one.get_active_node(simulate(s, *kill_httpd(one.home, one.crashes))) == one.home,
                Message("It is repaired in place for ever."),
            ),
            Misconception(
                "runs-home",
                lambda s: one.moves_at_threshold(s) and not one.avoids_failback(s),
                Message("It runs back by itself: what would hold it?"),
            ),
        ),
    )
