"""Tests that answers are short and do not repeat themselves, and that captions name what is in the way."""

import random
from contextlib import suppress

import pytest

from hasim import INFINITY, Cluster, Session
from hasim.core.errors import VerbError
from hasim.explain.summary import count_words
from hasim.i18n import LANGUAGES
from hasim.i18n.display import measure_width
from hasim.lab import Board
from hasim.views.captions.headline import build_headline
from hasim.views.captions.sentences import MAX_WIDTH

pytestmark = pytest.mark.slow

KINDS = ("plain", "group", "clone", "fencing", "tutorial")
OBSTACLES = {
    "ban": ("crm configure location off web -inf: {other}", "bans", "配置禁止"),
    "standby": ("crm node standby {other}", "standby", "スタンバイ"),
    "maintenance": ("crm configure property maintenance-mode=true", "maintenance", "メンテナンス"),
    "unmanaged": ("crm resource unmanage web", "unmanaged", "管理対象外"),
}


def create_cluster(kind: str, node_count: int = 2, stickiness: int = 100) -> Session:
    """Return a cluster in which web is httpd's group, or a resource beside it."""
    if kind == "tutorial":
        return Session("tutorial")
    nodes = ["node1", "node2", "node3"][:node_count]
    cluster = Cluster(nodes, stickiness=stickiness, migration_threshold=2, fencing=kind == "fencing")
    cluster.add_resource("vip" if kind == "group" else "web")
    cluster.add_resource("httpd")
    if kind == "group":
        cluster.add_group("web", ["vip", "httpd"])
    elif kind == "clone":
        cluster.run("node1", "crm configure clone servers httpd")
        cluster.add_colocation("web", "servers")
    return cluster


def disturb(session: Session, rng: random.Random) -> None:
    node = rng.choice(session.nodes)
    with suppress(VerbError):
        match rng.choice(["kill", "kill", "move", "standby", "power", "partition", "cleanup"]):
            case "kill":
                for host in session.running().get("httpd", [])[:1]:
                    session.kill("httpd", host)
            case "move":
                session.move("web", node, force=rng.random() < 0.5)
            case "standby":
                session.standby(node)
            case "power":
                session.power(node, on=not session.world.machines[node].on)
            case "partition":
                session.partition([node])
            case "cleanup":
                session.cleanup("httpd")


@pytest.mark.parametrize("seed", range(10))
def test_first_paragraph_is_short_and_does_not_repeat_itself(seed: int) -> None:
    rng = random.Random(seed)
    session = create_cluster(KINDS[seed % len(KINDS)], rng.randint(2, 3), rng.choice([0, 100]))
    for _ in range(4):
        disturb(session, rng)
        for name in ("web", "httpd", "node1"):
            words = str(session.why(name)).split("\n\n")[0].split()
            runs = [tuple(words[start : start + 8]) for start in range(len(words) - 7)]
            assert len(words) <= 50, " ".join(words)
            assert len(runs) == len(set(runs)), " ".join(words)
    assert count_words(session.why("web", lang="ja").summary, "ja") <= 50


@pytest.mark.parametrize("kind", KINDS)
@pytest.mark.parametrize("obstacle", OBSTACLES)
def test_caption_names_the_obstacle(kind: str, obstacle: str) -> None:
    command, *words = OBSTACLES[obstacle]
    prepared = create_cluster(kind)
    (host,) = prepared.why("web").nodes
    (other,) = set(prepared.nodes) - {host}
    prepared.run(host, command.format(other=other))
    prepared.settle()
    moved, lost = prepared.fork(), prepared.fork()
    moved.move(prepared.why("web").primitive, other)
    lost.power(host, on=False)
    for session in (moved, lost):
        for lang, word in zip(LANGUAGES, words, strict=True):
            caption = build_headline(prepared.world, session.history[len(prepared.history) :], lang)
            assert word in caption
            assert "waiting" not in caption
            assert measure_width(caption) <= MAX_WIDTH


def test_captions_follow_a_move_until_its_ban_keeps_the_service_down() -> None:
    board = Board(create_cluster("group", stickiness=INFINITY))
    board.move("web", "node2")
    assert board.caption.endswith("web is held on node1 by stickiness.")
    board.move("web", "node2", force=True)
    assert board.caption.endswith("A ban remains on node1.")
    assert "bans web from node1" in board.session.why("node1").summary
    board.kill("httpd")
    board.kill("httpd")
    assert board.caption.endswith("A leftover ban keeps web off node1.")
    assert board.session.why("web").summary.startswith("Group web is partly down.")
    board.power("node1", False)
    board.power("node1", True)
    assert "httpd remains stopped" in board.caption


def test_unfenced_node_names_maintenance_mode() -> None:
    session = create_cluster("fencing")
    session.run("node1", OBSTACLES["maintenance"][0])
    session.power("node2", on=False)
    assert "fenced" not in set(session.events().kind)
    assert "maintenance" in session.why("node2").summary
