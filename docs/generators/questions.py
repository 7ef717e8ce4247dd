"""Frequently asked questions about a cluster, each with a short reproduction.

`python -m docs.generators.questions` writes ``docs/how-to/troubleshoot.md`` and
``docs/how-to/troubleshoot-ja.md``. tests/test_faq.py
checks that they are current and that the answers are correct.
"""

from __future__ import annotations

import contextlib
import io
from dataclasses import dataclass

from scripts import ROOT

NO_FENCING = "property stonith-enabled=false"
BOARDS = (
    "primitive f1 stonith:fence_ipmilan params ip=192.168.0.101 username=x pcmk_host_list=node1",
    "primitive f2 stonith:fence_ipmilan params ip=192.168.0.102 username=x pcmk_host_list=node2",
)


@dataclass(frozen=True, slots=True)
class FaqEntry:
    """One question, reproduced by the crm statements in `configure` and the Python lines in `steps`.

    `about` is its subject. `true` must appear in the first line of the answer, and `source` is the evidence for it.
    `en` and `ja` hold the question and its background.
    """

    en: tuple[str, str]
    ja: tuple[str, str]
    configure: tuple[str, ...]
    about: str
    true: str
    source: str
    steps: tuple[str, ...] = ()

    def code(self, lang: str) -> str:
        """At most five lines that reproduce it."""
        statements = "\\n".join(statement.replace('"', '\\"') for statement in self.configure)
        spoken = ', lang="ja"' if lang == "ja" else ""
        return "\n".join(
            (
                "from hasim import Session",
                f'session = Session("two-servers", configure="{statements}"{spoken})',
                *self.steps,
                f'print(session.why("{self.about}"))',
            )
        )

    def answer(self, lang: str) -> str:
        """Run the reproduction and return its output."""
        printed = io.StringIO()
        with contextlib.redirect_stdout(printed):
            exec(compile(self.code(lang), self.en[0], "exec"), {})
        return printed.getvalue()


SETTLE = "session.settle()"


def typed(line: str, node: str = "node1") -> str:
    """Return the code that runs a command and lets it take effect."""
    return f"session.settle(); session.run({node!r}, {line!r}); session.settle()".replace("'", '"')


QUESTIONS = (
    FaqEntry(
        (
            "Why does nothing start?",
            (
                "A fresh cluster waits for a fence device: without one it cannot make sure that a lost node is "
                "off, so it "
                "starts nothing."
            ),
        ),
        (
            "なぜ何も起動しないのですか",
            (
                "新しいクラスタはフェンスデバイスを待っています。それがないと、失われたノードを確実に止められない"
                "からです。"
            ),
        ),
        ("primitive app Dummy",),
        "app",
        "no fence device",
        'Pacemaker Explained, cluster option "stonith-enabled"',
        (SETTLE,),
    ),
    FaqEntry(
        (
            "A node is lost. Why does nobody take over?",
            (
                "What ran there may still run. Until the node is known to be off, starting it elsewhere could "
                "destroy data."
            ),
        ),
        (
            "ノードが失われたのに、なぜ引き継がれないのですか",
            (
                "そこで動いていたものは、まだ動いているかもしれません。確実に止まるまで、ほかで起動するとデータを"
                "壊す恐れがあります。"
            ),
        ),
        ("primitive app Dummy", "primitive f stonith:fence_ipmilan params ip=192.168.0.101 pcmk_host_list=nod1"),
        "app",
        "no fence device lists it as a target",
        "Pacemaker Explained, fencing; the fencer looks a target up in pcmk_host_list and pcmk_host_map",
        (SETTLE, 'session.fault("power-off", node=session.running()["app"][0]); session.settle()'),
    ),
    FaqEntry(
        (
            "One of two nodes came back alone. Why does it start nothing?",
            "With two_node each node has quorum alone, but only after both have been up together once since the start.",
        ),
        (
            "2 ノードの片方だけ起動すると、なぜ何も動かないのですか",
            "two_node では 1 ノードでもクォーラムを持てますが、起動後に両ノードが一度そろってからです。",
        ),
        ("primitive app Dummy", NO_FENCING),
        "app",
        "wait_for_all",
        "votequorum(5), two_node and wait_for_all",
        (
            'session.settle(); [session.fault("power-off", node=node) for node in session.nodes]',
            'session.fault("power-on", node="node1"); session.wait(120); session.settle()',
        ),
    ),
    FaqEntry(
        (
            "Why is a healthy service restarted again and again?",
            (
                "Its monitor takes longer than the timeout of the operation. For the cluster that is a failure "
                "like any other."
            ),
        ),
        (
            "正常なサービスが、なぜ何度も再起動されるのですか",
            "モニターがタイムアウトまでに終わりません。クラスタにとっては、ほかの故障と同じです。",
        ),
        ("primitive app ocf:pacemaker:Dummy params op_sleep=6 op monitor interval=10 timeout=5", NO_FENCING),
        "app",
        "timed out",
        "Pacemaker Explained, operation property timeout",
        ("session.wait(60)",),
    ),
    FaqEntry(
        (
            "A stop failed. Why does the cluster do nothing any more?",
            (
                "Without fencing nobody can make sure that the resource has stopped, so it is left alone until "
                "it is repaired."
            ),
        ),
        (
            "停止に失敗したあと、なぜクラスタは何もしないのですか",
            "フェンシングがないと停止を確かめられません。修復するまで、そのリソースには手を出しません。",
        ),
        ("primitive app ocf:pacemaker:Dummy params op_sleep=3 op stop interval=0 timeout=2", NO_FENCING),
        "app",
        "stop operation failed",
        'Pacemaker Explained, operation property on-fail: "block" for a stop without fencing',
        (typed("crm resource stop app"),),
    ),
    FaqEntry(
        (
            "Why was my node fenced?",
            "With fencing, a resource that cannot be stopped costs its node: only so it can be started elsewhere.",
        ),
        (
            "なぜノードがフェンスされたのですか",
            (
                "フェンシングがあると、停止できないリソースのためにノードごと止めます。そうしないと、ほかで起動で"
                "きません。"
            ),
        ),
        (
            "primitive app ocf:pacemaker:Dummy params op_sleep=3 op stop interval=0 timeout=2",
            *BOARDS,
            "location here app inf: node2",
        ),
        "node2",
        "stop operation of app failed",
        'Pacemaker Explained, operation property on-fail: "fence" for a stop with fencing',
        (typed("crm resource stop app"),),
    ),
    FaqEntry(
        (
            "The nodes do not see each other. What happened?",
            "Both run and each holds the other for lost. Without fencing, both run the resource: a split brain.",
        ),
        (
            "ノードが互いに見えません。何が起きたのですか",
            (
                "両方とも動いていて、互いに相手を失ったと考えています。フェンシングがないと両方で動きます（スプリ"
                "ットブレイン）。"
            ),
        ),
        ("primitive app Dummy", NO_FENCING),
        "node2",
        "network partition",
        "corosync_overview(8); Pacemaker Explained, fencing",
        ('session.settle(); session.fault("cut", between=["node1", "node2"]); session.settle()',),
    ),
    FaqEntry(
        (
            "Both nodes want to fence each other. Who wins?",
            "After a split each side asks for the other to be fenced. A delay on one device decides who is faster.",
        ),
        (
            "両ノードが互いをフェンスしようとすると、どちらが残りますか",
            "分断されると、どちらも相手のフェンスを求めます。片方のデバイスに遅延を付けると、残る側が決まります。",
        ),
        (
            "primitive app Dummy",
            BOARDS[0] + " pcmk_delay_base=15s",
            BOARDS[1],
        ),
        "node2",
        "It was fenced",
        "pacemaker-fenced(7), pcmk_delay_base",
        ('session.settle(); session.fault("cut", between=["node1", "node2"]); session.wait(10)',),
    ),
    FaqEntry(
        (
            "I moved it once. Why does it not come back, or run nowhere?",
            "A move is a constraint that stays until it is cleared.",
        ),
        (
            "一度移動しただけなのに、なぜ戻らない、または動かないのですか",
            "move は制約を作り、それはクリアするまで残ります。",
        ),
        ("primitive app Dummy", NO_FENCING),
        "app",
        "cli-ban-app-on-node1",
        "crm_resource(8), --ban and --clear",
        (typed("crm resource ban app node1"), typed("crm node standby node2")),
    ),
    FaqEntry(
        (
            "Why does it move back by itself?",
            "A preference that is stronger than the stickiness takes it back as soon as the node is there again.",
        ),
        (
            "なぜ勝手に元のノードへ戻るのですか",
            "配置の優先度が stickiness より強いと、ノードが戻りしだい移ります。",
        ),
        ("primitive app Dummy meta resource-stickiness=100", "location prefer app 200: node1", NO_FENCING),
        "app",
        "prefer",
        "Pacemaker Explained, resource-stickiness and location constraints",
        (typed("crm node standby node1"), typed("crm node online node1")),
    ),
    FaqEntry(
        (
            "Why did the preferred node not get it back?",
            "It stays where it runs as long as its stickiness is worth more than the preference.",
        ),
        (
            "優先ノードが復帰したのに、なぜ戻らないのですか",
            "stickiness が優先度より強いあいだは、いまの場所に留まります。",
        ),
        ("primitive app Dummy meta resource-stickiness=100", "location prefer app 50: node1", NO_FENCING),
        "app",
        "(50) on node1",
        "Pacemaker Explained, resource-stickiness",
        (typed("crm node standby node1"), typed("crm node online node1")),
    ),
    FaqEntry(
        (
            "It is repaired. Why does it still not start?",
            "Failures are remembered until somebody cleans them up, or failure-timeout is over.",
        ),
        (
            "直したのに、なぜまだ起動しないのですか",
            "故障は、クリーンアップするか failure-timeout が過ぎるまで記憶されます。",
        ),
        ("primitive app Dummy meta migration-threshold=1", NO_FENCING),
        "app",
        "fail count",
        "Pacemaker Explained, migration-threshold and failure-timeout",
        (typed("crm_resource -F -r app -N node1"), typed("crm_resource -F -r app -N node2")),
    ),
    FaqEntry(
        (
            "Nothing is promoted. Why?",
            "An instance is promoted only where nothing forbids it; target-role may ask for none at all.",
        ),
        (
            "なぜどこでも昇格しないのですか",
            (
                "昇格は、それを妨げるものがないノードだけで行われます。target-role で昇格しないよう指定されている"
                "こともあります。"
            ),
        ),
        ("primitive db ocf:pacemaker:Stateful", "clone c db meta promotable=true target-role=Unpromoted", NO_FENCING),
        "db",
        "target-role=Unpromoted",
        "Pacemaker Explained, target-role",
        (SETTLE,),
    ),
    FaqEntry(
        (
            "After a split, DRBD promotes nobody. Why?",
            (
                "Its fence handler left a constraint: only the node with the good data may be promoted, until "
                "the other has "
                "caught up."
            ),
        ),
        (
            "分断のあと、DRBD がどこでも昇格しません。なぜですか",
            "DRBD のフェンスハンドラが制約を残しました。同期が済むまで、正しいデータを持つノードだけが昇格できます。",
        ),
        (
            "primitive r0 ocf:pacemaker:Stateful",
            "clone ms r0 meta promotable=true",
            "location drbd-fence-by-handler-r0-ms ms rule $role=Promoted -inf: #uname ne node1",
            NO_FENCING,
        ),
        "r0",
        "drbd-fence-by-handler",
        "DRBD User's Guide, resource-level fencing; crm_simulate on such a configuration",
        ('session.settle(); session.fault("power-off", node="node1"); session.settle()',),
    ),
    FaqEntry(
        (
            "The gateway does not answer. Why does everything stop?",
            "A rule forbids nodes that cannot reach it. Where none can, the resource has no place left.",
        ),
        (
            "ゲートウェイが応答しないと、なぜ全部止まるのですか",
            "ゲートウェイに届かないノードを禁じるルールがあります。どのノードからも届かないと、置き場がなくなります。",
        ),
        (
            "primitive p ocf:pacemaker:ping params host_list=192.168.0.1 dampen=1 op monitor interval=5",
            "clone cp p",
            "primitive app Dummy",
            "location net app rule -inf: not_defined pingd or pingd lte 0",
            NO_FENCING,
        ),
        "app",
        "cannot reach 192.168.0.1",
        "Pacemaker Explained, moving resources due to connectivity changes",
        (
            'session.settle(); session.fault("host-down", host="192.168.0.1")',
            "session.wait(30); session.settle()",
        ),
    ),
    FaqEntry(
        (
            "The network of the clients is gone. Why does nothing fail over?",
            "Nothing in the configuration looks at that network: for the cluster, both nodes are as good.",
        ),
        (
            "クライアント側のネットワークが切れたのに、なぜ切り替わらないのですか",
            "その経路を見ている設定がありません。クラスタから見れば、どちらのノードも同じです。",
        ),
        ("primitive vip IPaddr2 params ip=192.168.0.100", NO_FENCING),
        "vip",
        "have the same score",
        "Pacemaker Explained, moving resources due to connectivity changes",
        ('session.settle(); session.fault("unreachable", node="node1", host="192.168.0.1"); session.settle()',),
    ),
    FaqEntry(
        (
            "An agent is missing on one node. What does the cluster make of it?",
            "What cannot even be looked for there counts as failed on that node, and is told with the missing file.",
        ),
        (
            "片方のノードにエージェントがないと、どうなりますか",
            "そのノードでは調べることもできないため、故障として扱われます。足りないファイルが示されます。",
        ),
        ("primitive app apache", NO_FENCING),
        "app",
        "not installed",
        "Pacemaker Explained, OCF return codes: 5 is a hard error",
        (
            'session.settle(); session.run("node2", "rm /usr/lib/ocf/resource.d/heartbeat/apache")',
            'session.run("node1", "crm node standby node1"); session.settle()',
        ),
    ),
    FaqEntry(
        (
            "I ordered them. Why do they run on different nodes?",
            "An order says what starts first. That they run together is said by a colocation.",
        ),
        (
            "順序を決めたのに、なぜ別々のノードで動くのですか",
            "order は起動の順番だけを決めます。同じノードで動かすには colocation が要ります。",
        ),
        ("primitive db Dummy", "primitive app Dummy", "order o db app", NO_FENCING),
        "app",
        "have the same score",
        "Pacemaker Explained, ordering and colocation constraints",
        (SETTLE,),
    ),
    FaqEntry(
        (
            "One node comes back. Why do all clones restart?",
            (
                "Without interleave, an instance waits for every instance of what it is ordered after, not only "
                "for its neighbour."
            ),
        ),
        (
            "1 ノードが戻っただけで、なぜ全部のクローンが再起動するのですか",
            "interleave がないと、隣のインスタンスだけでなく、順序が前のクローンの全インスタンスを待ちます。",
        ),
        ("primitive a Dummy", "primitive b Dummy", "clone ca a", "clone cb b", "order o ca cb", NO_FENCING),
        "b",
        "starts only after a",
        "Pacemaker Explained, clone option interleave",
        (typed("crm node standby node2"), typed("crm node online node2")),
    ),
    FaqEntry(
        (
            "I changed one resource. Why did another restart?",
            "What is ordered after a resource is stopped before it and started after it.",
        ),
        (
            "あるリソースを変えただけで、なぜ別のリソースが再起動したのですか",
            "順序が後のリソースは、前のリソースより先に止まり、あとで起動します。",
        ),
        ("primitive db Dummy params state=/tmp/a", "primitive app Dummy", "order o db app", NO_FENCING),
        "app",
        "starts only after db",
        "Pacemaker Explained, ordering constraints",
        (typed("crm resource param db set state /tmp/b"),),
    ),
    FaqEntry(
        (
            "Why does it not start? Nothing is wrong with it.",
            "What it waits for is disabled. Followed through the orders, there is one cause.",
        ),
        (
            "問題がないのに、なぜ起動しないのですか",
            "順序が前のリソースが停止に指定されています。順序をたどると、原因は 1 つです。",
        ),
        (
            "primitive db Dummy meta target-role=Stopped",
            "primitive app Dummy",
            "primitive web Dummy",
            "order o1 db app",
            "order o2 app web",
            NO_FENCING,
        ),
        "web",
        "target-role=Stopped",
        "Pacemaker Explained, target-role; crm_simulate tells of an unrunnable start",
        (SETTLE,),
    ),
    FaqEntry(
        (
            "Only one node is left. Why does one of them not run?",
            "They were told to keep apart, and there is no second node to keep apart on.",
        ),
        (
            "残り 1 ノードで、なぜ片方だけ動かないのですか",
            "別々のノードに置くよう指定されていて、2 つ目のノードがありません。",
        ),
        ("primitive app1 Dummy", "primitive app2 Dummy", "colocation apart -inf: app2 app1", NO_FENCING),
        "app2",
        "must not run on the same node as app1",
        "Pacemaker Explained, colocation constraints with a score of -INFINITY",
        (typed("crm node standby node2"),),
    ),
    FaqEntry(
        (
            "Why does the cluster not react at all?",
            "It is in maintenance: resources stay as they are, whatever happens.",
        ),
        (
            "なぜクラスタがまったく反応しないのですか",
            "メンテナンス中です。何が起きても、リソースはそのままにされます。",
        ),
        ("primitive app Dummy op monitor interval=10", "property stonith-enabled=false maintenance-mode=false"),
        "app",
        "maintenance-mode=true",
        "Pacemaker Explained, cluster option maintenance-mode",
        (typed("crm configure property maintenance-mode=true"),),
    ),
    FaqEntry(
        (
            "The cluster is empty and healthy. Why does it start nothing?",
            "With symmetric-cluster=false a resource runs only where a constraint allows it.",
        ),
        (
            "クラスタは正常なのに、なぜ起動しないのですか",
            "symmetric-cluster=false では、制約で許したノードでしか動きません。",
        ),
        ("primitive app Dummy", "property stonith-enabled=false symmetric-cluster=false"),
        "app",
        "symmetric-cluster=false",
        "Pacemaker Explained, asymmetrical opt-in clusters",
        (SETTLE,),
    ),
    FaqEntry(
        (
            "There is a free node. Why does it not start there?",
            "Nodes have only so much of what resources are said to use.",
        ),
        (
            "空いているノードがあるのに、なぜ起動しないのですか",
            "リソースが使うと指定された量が、ノードの残り容量を超えています。",
        ),
        (
            "primitive app Dummy utilization cpu=4",
            "property stonith-enabled=false placement-strategy=utilization",
        ),
        "app",
        "enough cpu capacity",
        "Pacemaker Explained, utilization and placement strategy",
        (SETTLE,),
    ),
)

TITLES = {
    "en": (
        "Questions",
        (
            "What people ask most about a cluster. Each can be reproduced in at most five lines, in a notebook "
            "or in Python; "
            "the answer stands below, its first line is the cause."
        ),
        "How it is known",
        "how-to/troubleshoot",
    ),
    "ja": (
        "よくある質問",
        (
            "クラスタについてよく聞かれることです。どれも 5 行以内で、ノートブックでも Python でも再現できます。"
            "下に答えを示します。最初の行が原因です。"
        ),
        "出典",
        "how-to/troubleshoot-ja",
    ),
}


def render_page(lang: str) -> str:
    """Return the whole page in a language."""
    title, intro, known, _ = TITLES[lang]
    parts = [f"<!-- made by python -m docs.generators.questions -->\n# {title}\n\n{intro}\n"]
    for entry in QUESTIONS:
        question, behind = getattr(entry, lang)
        code, answer = entry.code(lang), entry.answer(lang).rstrip()
        parts.append(
            f"## {question}\n\n{behind}\n\n```python\n{code}\n```\n\n```\n{answer}\n```\n\n{known}: {entry.source}.\n"
        )
    return "\n".join(parts)


if __name__ == "__main__":
    for language in TITLES:
        (ROOT / "docs" / f"{TITLES[language][3]}.md").write_text(render_page(language), encoding="utf-8")
