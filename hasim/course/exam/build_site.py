"""Task 1 of the exam: a site on two empty servers."""

from __future__ import annotations

from dataclasses import dataclass

from hasim.course.exam.variants import build_setup, choose_variant
from hasim.course.exercise import Misconception, TaskExercise, TaskGoal
from hasim.course.predicates import get_location, get_serving_node, list_locations, simulate_crash_and_return, tried
from hasim.course.tutorial import NODES, get_peer, kill_httpd
from hasim.i18n.message import Message
from hasim.session import Session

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
        without_address = tried(session, {"at": "node1", "run": f"crm resource stop {self.address}"})
        without_server = tried(session, {"at": "node1", "run": f"crm resource stop {self.server}"})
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
            branch = session.fork("loss")
            branch.apply(loss)
            lost = not list_locations(branch, part)
            branch.apply({"wait": RECOVERY_SECONDS})
            if not (lost and self.get_active_node(branch)):
                return False
        return True

    def moves_at_threshold(self, session: Session) -> bool:
        """Whether the site moves to the other node after exactly `crashes` crashes of the web server."""
        if self.get_active_node(session) != self.home:
            return False
        ends = [
            self.get_active_node(tried(session, *kill_httpd(self.home, times)))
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
        title=Message(en="Task 1: build it", ja="課題 1: 構築"),
        text=Message(
            en=f"Two servers, the cluster software runs, nothing is configured. Configure `{one.server}` "
            "(ocf:heartbeat:apache, configfile /etc/httpd/conf/httpd.conf, statusurl http://127.0.0.1/server-status) and "
            f"`{one.address}` (ocf:heartbeat:IPaddr2, {one.ip}/24 on ens33), both watched every 10 seconds, without fencing, "
            f"such that: they always run together; {one.server} is started after {one.address} and stopped before it; the "
            f"site runs on {one.home}; crash number {one.crashes} of {one.server} leads to {there}, those before it are "
            f"repaired in place; and after a crash and return of {one.home} the site stays where it is.",
            ja=f"サーバが 2 台、クラスタソフトは動いていて、設定は空です。`{one.server}`（ocf:heartbeat:apache、configfile "
            f"/etc/httpd/conf/httpd.conf、statusurl http://127.0.0.1/server-status）と `{one.address}`（ocf:heartbeat:IPaddr2、"
            f"ens33 上の {one.ip}/24）を、どちらも 10 秒ごとの監視付き、フェンシングなしで設定してください。条件: 2 つはいつも"
            f"一緒に動く。{one.server} は {one.address} のあとに起動し、先に止まる。サイトは {one.home} で動く。{one.server} の"
            f"クラッシュは {one.crashes} 回目で {there} へ移り、それまではその場で復旧する。{one.home} が落ちて復帰しても、"
            "サイトは移った先にとどまる。",
        ),
        setup=build_setup(number, "two-servers", ()),
        goals=(
            TaskGoal(
                Message(
                    en=f"the site runs on {one.home} and answers at {one.ip}",
                    ja=f"サイトは {one.home} で動き、{one.ip} で応答する",
                ),
                lambda s: one.get_active_node(s) == one.home,
            ),
            TaskGoal(
                Message(
                    en=f"{one.server} depends on {one.address}, and not {one.address} on {one.server}",
                    ja=f"{one.server} は {one.address} に依存し、逆は依存しない",
                ),
                one.is_ordered,
            ),
            TaskGoal(
                Message(en="the loss of either part is noticed in time", ja="どちらが落ちても、すぐに気付く"),
                one.is_monitored,
            ),
            TaskGoal(
                Message(
                    en=f"crash number {one.crashes} leads to {there}, none before it does",
                    ja=f"{one.crashes} 回目のクラッシュで {there} へ、それまでは移らない",
                ),
                one.moves_at_threshold,
            ),
            TaskGoal(Message(en="it does not run back", ja="勝手に戻らない"), one.avoids_failback),
        ),
        misconceptions=(
            Misconception(
                "apart",
                lambda s: get_location(s, one.server) != get_location(s, one.address),
                Message(en="They run, but not together.", ja="動いていますが、一緒ではありません。"),
            ),
            Misconception(
                "not-watched",
                lambda s: bool(one.get_active_node(s)) and not one.is_monitored(s),
                Message(
                    en="Something is lost and not missed in time. Who looks?",
                    ja="落ちても、すぐには気付きません。見に行くのは誰ですか。",
                ),
            ),
            Misconception(
                "no-threshold",
                lambda s: one.get_active_node(tried(s, *kill_httpd(one.home, one.crashes))) == one.home,
                Message(en="It is repaired in place for ever.", ja="何回落ちても、その場で復旧し続けます。"),
            ),
            Misconception(
                "runs-home",
                lambda s: one.moves_at_threshold(s) and not one.avoids_failback(s),
                Message(
                    en="It runs back by itself: what would hold it?", ja="勝手に戻ります。引き留めるものは何でしょう。"
                ),
            ),
        ),
    )
