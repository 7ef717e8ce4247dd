"""Common cluster problems, each with a short reproduction.

``python -m docs.generators.questions`` writes the troubleshooting guide in both languages. tests/test_faq.py checks
that the pages are up to date and that each explanation names the right cause.
"""

from __future__ import annotations

import contextlib
import io
from dataclasses import dataclass

from hasim import Session
from scripts import ROOT

SETTLE = "session.settle()"
NO_FENCING = "property stonith-enabled=false"
IPMI_DEVICES = (
    "primitive f1 stonith:fence_ipmilan params ip=192.168.0.101 username=x pcmk_host_list=node1",
    "primitive f2 stonith:fence_ipmilan params ip=192.168.0.102 username=x pcmk_host_list=node2",
)


@dataclass(frozen=True, slots=True)
class FaqEntry:
    """A problem, reproduced by the crm statements in `configure` and the Python lines in `steps`.

    `en` and `ja` hold the symptom and the advice. `about` is the resource or node to explain. `true` must appear in
    the first line of the explanation, and `source` is the documentation that confirms it.
    """

    en: tuple[str, str]
    ja: tuple[str, str]
    configure: tuple[str, ...]
    about: str
    true: str
    source: str
    steps: tuple[str, ...] = ()

    def code(self, lang: str) -> str:
        """Return the reproduction, which needs only `Session` to be imported."""
        statements = "\\n".join(statement.replace('"', '\\"') for statement in self.configure)
        language = ', lang="ja"' if lang == "ja" else ""
        start = f'session = Session("two-servers", configure="{statements}"{language})'
        return "\n".join((start, *self.steps, f'print(session.why("{self.about}"))'))

    def answer(self, lang: str) -> str:
        """Run the reproduction and return its output."""
        printed = io.StringIO()
        with contextlib.redirect_stdout(printed):
            exec(compile(self.code(lang), self.en[0], "exec"), {"Session": Session})
        return printed.getvalue()


QUESTIONS = (
    FaqEntry(
        (
            "No resources start in a new cluster",
            (
                "Fencing is enabled by default, and Pacemaker starts no resources until a fence device is configured. "
                "Add a fence device or, if this is only a test cluster, set `stonith-enabled=false`."
            ),
        ),
        (
            "新しいクラスタでリソースが起動しない",
            (
                "フェンシングはデフォルトで有効なため、フェンスデバイスがないとリソースは起動しません。"
                "フェンスデバイスを設定してください。テスト用のクラスタに限り、"
                "`stonith-enabled=false` を設定する方法もあります。"
            ),
        ),
        ("primitive app Dummy",),
        "app",
        "no fence device",
        "Pacemaker Explained, `stonith-enabled`",
    ),
    FaqEntry(
        (
            "Resources do not fail over after a node fails",
            (
                "Pacemaker must fence the failed node before it starts the node's resources elsewhere. In this "
                "example, fencing fails because the node name is misspelled. Correct the fence device's "
                "`pcmk_host_list` or `pcmk_host_map` parameter."
            ),
        ),
        (
            "ノードが故障してもフェイルオーバーしない",
            (
                "Pacemaker は、故障したノードをフェンシングしてから、リソースを別のノードで起動します。この例では、"
                "ノード名に誤りがあるためフェンシングに失敗しています。"
                "フェンスデバイスの `pcmk_host_list` または `pcmk_host_map` を修正してください。"
            ),
        ),
        ("primitive app Dummy", "primitive f stonith:fence_ipmilan params ip=192.168.0.101 pcmk_host_list=nod1"),
        "app",
        "no fence device lists it as a target",
        "Pacemaker Explained, `pcmk_host_list`",
        ('session.power(session.running()["app"][0], on=False)',),
    ),
    FaqEntry(
        (
            "One node of a two-node cluster starts no resources after a reboot",
            (
                "The `two_node` option also enables `wait_for_all`. After the whole cluster has been down, a node has "
                "no quorum until it has contacted the other node. Start the second node."
            ),
        ),
        (
            "2 ノードクラスタの片方だけを起動すると、リソースが起動しない",
            (
                "`two_node` を設定すると `wait_for_all` も有効になります。クラスタ全体が停止した後は、"
                "もう一方のノードと一度通信するまでクォーラムを得られません。もう一方のノードも起動してください。"
            ),
        ),
        ("primitive app Dummy", NO_FENCING),
        "app",
        "wait_for_all",
        "votequorum(5), `wait_for_all`",
        (
            'session.power("node1", on=False, settle=False)',
            'session.power("node2", on=False)',
            'session.power("node1", on=True)',
        ),
    ),
    FaqEntry(
        (
            "A healthy resource restarts repeatedly",
            (
                "The monitor operation takes longer than its timeout, and Pacemaker treats each timeout as a failure. "
                "Increase the `timeout` of the operation."
            ),
        ),
        (
            "正常なリソースが再起動を繰り返す",
            (
                "monitor 操作がタイムアウトするため、リソースが故障したと判断されています。"
                "操作の `timeout` を長くしてください。"
            ),
        ),
        ("primitive app ocf:pacemaker:Dummy params op_sleep=6 op monitor interval=10 timeout=5", NO_FENCING),
        "app",
        "timed out",
        "Pacemaker Explained, `timeout`",
        ("session.wait(60)",),
    ),
    FaqEntry(
        (
            "A resource is blocked after a failed stop",
            (
                "Without fencing, Pacemaker cannot be sure that the resource has stopped, so it takes no further "
                "action on it. Fix the cause, make sure that the resource is stopped, and clean it up."
            ),
        ),
        (
            "停止に失敗したリソースがブロックされる",
            (
                "フェンシングが無効な場合、Pacemaker はリソースが停止したことを保証できないため、"
                "そのリソースの操作を中止します。原因を取り除き、リソースが停止していることを確認してから、"
                "クリーンアップしてください。"
            ),
        ),
        ("primitive app ocf:pacemaker:Dummy params op_sleep=3 op stop interval=0 timeout=2", NO_FENCING),
        "app",
        "stop operation failed",
        "Pacemaker Explained, `on-fail`",
        ('session.run("node1", "crm resource stop app")', SETTLE),
    ),
    FaqEntry(
        (
            "A healthy node was fenced",
            (
                "If a resource fails to stop, Pacemaker fences the node so that the resource can safely start "
                "elsewhere. Look for a failed stop operation in the logs, and check that its timeout is long enough."
            ),
        ),
        (
            "正常なノードがフェンシングされた",
            (
                "リソースの停止に失敗すると、Pacemaker はそのノードをフェンシングします。"
                "これは、リソースを別のノードで安全に起動するためです。失敗した stop 操作をログで探し、"
                "タイムアウトが短すぎないか確認してください。"
            ),
        ),
        (
            "primitive app ocf:pacemaker:Dummy params op_sleep=3 op stop interval=0 timeout=2",
            IPMI_DEVICES[0],
            IPMI_DEVICES[1],
            "location here app inf: node2",
        ),
        "node2",
        "stop operation of app failed",
        "Pacemaker Explained, `on-fail`",
        ('session.run("node1", "crm resource stop app")', SETTLE),
    ),
    FaqEntry(
        (
            "Each node reports that the other is offline",
            (
                "The nodes cannot communicate. Without fencing, both run the resources, a situation called **split "
                "brain**. Repair the network and configure fencing."
            ),
        ),
        (
            "どちらのノードでも相手がオフラインと表示される",
            (
                "ノード間の通信が途絶えています。フェンシングが無効な場合は、"
                "両方のノードでリソースが稼働します（**スプリットブレイン**）。ネットワークを復旧し、"
                "フェンシングを設定してください。"
            ),
        ),
        ("primitive app Dummy", NO_FENCING),
        "node2",
        "network partition",
        "corosync_overview(8); Pacemaker Explained, *Fencing*",
        ('session.fault("cut", between=["node1", "node2"])', SETTLE),
    ),
    FaqEntry(
        (
            "Two nodes try to fence each other",
            (
                "After a network partition, each node of a two-node cluster tries to fence the other. Set "
                "`pcmk_delay_base` on the fence device that targets the node you want to survive."
            ),
        ),
        (
            "2 台のノードが互いをフェンシングしようとする",
            (
                "2 ノードクラスタでネットワーク分断が発生すると、両方のノードが相手をフェンシングしようとします。"
                "稼働を続けさせたいノードを対象とするフェンスデバイスに `pcmk_delay_base` を設定し、"
                "そのノードへのフェンシングを遅らせてください。"
            ),
        ),
        ("primitive app Dummy", IPMI_DEVICES[0] + " pcmk_delay_base=15s", IPMI_DEVICES[1]),
        "node2",
        "It was fenced",
        "pacemaker-fenced(7), `pcmk_delay_base`",
        ('session.fault("cut", between=["node1", "node2"])', "session.wait(10)"),
    ),
    FaqEntry(
        (
            "A resource does not fail over after a manual move",
            (
                "Commands such as `crm resource move` and `pcs resource ban` create a location constraint that "
                "remains until you remove it. Run `crm resource unmove` or `pcs resource clear`."
            ),
        ),
        (
            "手動で移動したリソースがフェイルオーバーしない",
            (
                "`crm resource move` や `pcs resource ban` などのコマンドで作成された配置制約は、削除するまで残ります。"
                "`crm resource unmove` または `pcs resource clear` を実行してください。"
            ),
        ),
        ("primitive app Dummy", NO_FENCING),
        "app",
        "cli-ban-app-on-node1",
        "crm_resource(8), `--clear`",
        ('session.run("node1", "crm resource ban app node1")', SETTLE, 'session.standby("node2")'),
    ),
    FaqEntry(
        (
            "A resource fails back unexpectedly",
            (
                "If a location preference is higher than the resource's stickiness, the resource returns as soon as "
                "the preferred node is available. To prevent this, increase `resource-stickiness`."
            ),
        ),
        (
            "リソースが意図せずフェイルバックする",
            (
                "配置の優先度がスティッキネスより高い場合、優先度の高いノードが復旧すると、リソースはすぐにそのノードへ戻ります。"
                "これを防ぐには、`resource-stickiness` を大きくしてください。"
            ),
        ),
        ("primitive app Dummy meta resource-stickiness=100", "location prefer app 200: node1", NO_FENCING),
        "app",
        "prefer",
        "Pacemaker Explained, `resource-stickiness`",
        ('session.standby("node1")', 'session.online("node1")'),
    ),
    FaqEntry(
        (
            "A resource does not return to its preferred node",
            (
                "A resource stays on its current node while its stickiness is higher than the location preference. "
                "Move it manually, or raise the preference above the stickiness."
            ),
        ),
        (
            "優先度の高いノードにリソースが戻らない",
            (
                "スティッキネスが配置の優先度より高い間は、リソースは現在のノードにとどまります。手動で移動するか、"
                "優先度をスティッキネスより高くしてください。"
            ),
        ),
        ("primitive app Dummy meta resource-stickiness=100", "location prefer app 50: node1", NO_FENCING),
        "app",
        "(50) on node1",
        "Pacemaker Explained, `resource-stickiness`",
        ('session.standby("node1")', 'session.online("node1")'),
    ),
    FaqEntry(
        (
            "A resource does not start after you fix it",
            (
                "The resource has reached its migration threshold on every node. Clean it up to reset the fail counts, "
                "or set `failure-timeout` so that they expire automatically."
            ),
        ),
        (
            "原因を取り除いてもリソースが起動しない",
            (
                "すべてのノードで、フェイルカウントがしきい値（`migration-threshold`）に達しています。"
                "クリーンアップしてフェイルカウントをリセットするか、"
                "自動的にリセットされるように `failure-timeout` を設定してください。"
            ),
        ),
        ("primitive app Dummy meta migration-threshold=1", NO_FENCING),
        "app",
        "fail count",
        "Pacemaker Explained, `migration-threshold`",
        (
            'session.run("node1", "crm_resource --fail -r app -N node1; crm_resource --wait")',
            'session.run("node1", "crm_resource --fail -r app -N node2")',
            SETTLE,
        ),
    ),
    FaqEntry(
        (
            "No instance of a promotable clone is promoted",
            (
                "In this example, `target-role=Unpromoted` prevents promotion. Remove this meta-attribute. If your "
                "clone does not have it, check the promotion scores and the constraints on the promoted role."
            ),
        ),
        (
            "昇格可能クローンがどのノードでも昇格しない",
            (
                "この例では、`target-role=Unpromoted` によって昇格が禁止されています。このメタ属性を削除してください。"
                "このメタ属性がないのに昇格しない場合は、昇格スコアと、昇格済みのロールに対する制約を確認してください。"
            ),
        ),
        ("primitive db ocf:pacemaker:Stateful", "clone c db meta promotable=true target-role=Unpromoted", NO_FENCING),
        "db",
        "target-role=Unpromoted",
        "Pacemaker Explained, `target-role`",
    ),
    FaqEntry(
        (
            "DRBD is not promoted after a network partition",
            (
                "DRBD's fence handler has added a constraint that allows promotion only on the node with the latest "
                "data. Start that node and let DRBD resynchronize. Removing the constraint manually can cause data "
                "loss."
            ),
        ),
        (
            "ネットワーク分断の後、DRBD が昇格しない",
            (
                "DRBD のフェンスハンドラが、最新のデータを持つノードにだけ昇格を許可する制約を追加しています。"
                "そのノードを起動し、再同期が完了するまで待ってください。制約を手動で削除すると、"
                "データを失うおそれがあります。"
            ),
        ),
        (
            "primitive r0 ocf:pacemaker:Stateful",
            "clone ms r0 meta promotable=true",
            "location drbd-fence-by-handler-r0-ms ms rule $role=Promoted -inf: #uname ne node1",
            NO_FENCING,
        ),
        "r0",
        "drbd-fence-by-handler",
        "DRBD User's Guide, *Resource-level fencing*",
        ('session.power("node1", on=False)',),
    ),
    FaqEntry(
        (
            "All resources stop when the gateway is down",
            (
                "A rule bans the resources from nodes that cannot reach the gateway, and no node can reach it. Ping "
                "several hosts, or replace the ban with a location preference."
            ),
        ),
        (
            "ゲートウェイが停止すると、すべてのリソースが停止する",
            (
                "ゲートウェイと通信できないノードへの配置をルールで禁止しているため、"
                "ゲートウェイ自体が停止すると、どのノードでもリソースが稼働できません。ping の宛先を複数にするか、"
                "配置を禁止せずに、通信できるノードを優先するルールに変更してください。"
            ),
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
        "Pacemaker Explained, `ocf:pacemaker:ping`",
        ('session.fault("host-down", host="192.168.0.1")', "session.wait(30)", SETTLE),
    ),
    FaqEntry(
        (
            "Resources do not fail over when the client network fails",
            (
                "Pacemaker does not monitor the client network by default. Add a cloned `ocf:pacemaker:ping` resource "
                "and a location rule that uses its node attribute."
            ),
        ),
        (
            "クライアント側のネットワークが故障してもフェイルオーバーしない",
            (
                "デフォルトでは、Pacemaker はクライアント側のネットワークを監視しません。"
                "`ocf:pacemaker:ping` リソースのクローンと、"
                "そのノード属性を参照する配置制約のルールを追加してください。"
            ),
        ),
        ("primitive vip IPaddr2 params ip=192.168.0.100", NO_FENCING),
        "vip",
        "have the same score",
        "Pacemaker Explained, `ocf:pacemaker:ping`",
        ('session.fault("unreachable", node="node1", host="192.168.0.1")', SETTLE),
    ),
    FaqEntry(
        (
            'A resource fails with "not installed" on one node',
            (
                "The resource agent, or software that it requires, is missing on that node. Install it, and then clean "
                "up the resource."
            ),
        ),
        (
            "特定のノードで「not installed」エラーが発生する",
            (
                "そのノードに、リソースエージェントまたは必要なソフトウェアがインストールされていません。"
                "インストールしてから、リソースをクリーンアップしてください。"
            ),
        ),
        ("primitive app apache", NO_FENCING),
        "app",
        "not installed",
        "Pacemaker Explained, `OCF_ERR_INSTALLED`",
        ('session.run("node2", "rm /usr/lib/ocf/resource.d/heartbeat/apache")', 'session.standby("node1")'),
    ),
    FaqEntry(
        (
            "Ordered resources run on different nodes",
            (
                "An ordering constraint controls only the start and stop sequence. To keep the resources on the same "
                "node, add a colocation constraint or put them in a group."
            ),
        ),
        (
            "順序制約を設定したリソースが別々のノードで稼働する",
            (
                "順序制約で決まるのは、起動と停止の順序だけです。同じノードで稼働させるには、同居制約を追加するか、"
                "リソースをグループにまとめてください。"
            ),
        ),
        ("primitive db Dummy", "primitive app Dummy", "order o db app", NO_FENCING),
        "app",
        "have the same score",
        "Pacemaker Explained, *Resource Constraints*",
    ),
    FaqEntry(
        (
            "All instances of a clone restart when one node rejoins",
            (
                "By default, if one clone is ordered after another, each of its instances depends on every instance "
                "of the other clone. To limit the dependency to the instance on the same node, set `interleave=true`."
            ),
        ),
        (
            "1 台のノードが復帰すると、クローンの全インスタンスが再起動する",
            (
                "クローン間に順序制約がある場合、デフォルトでは各インスタンスが、"
                "先に起動するクローンの全インスタンスに依存します。同じノードのインスタンスにだけ依存させるには、"
                "`interleave=true` を設定してください。"
            ),
        ),
        ("primitive a Dummy", "primitive b Dummy", "clone ca a", "clone cb b", "order o ca cb", NO_FENCING),
        "b",
        "starts only after a",
        "Pacemaker Explained, `interleave`",
        ('session.standby("node2")', 'session.online("node2")'),
    ),
    FaqEntry(
        (
            "Changing one resource restarts another",
            (
                "Changing a parameter usually restarts the resource, together with every resource that is ordered "
                "after it. Preview the change with `crm_simulate` or in the Board's **Configuration** tab before you "
                "apply it."
            ),
        ),
        (
            "あるリソースの設定を変更すると、別のリソースも再起動する",
            (
                "パラメータを変更すると、通常はそのリソースと、"
                "順序制約でその後に起動するすべてのリソースが再起動します。変更を適用する前に、"
                "`crm_simulate` またはボードの「設定」タブで影響を確認してください。"
            ),
        ),
        ("primitive db Dummy params state=/tmp/a", "primitive app Dummy", "order o db app", NO_FENCING),
        "app",
        "starts only after db",
        "Pacemaker Explained, *Resource Constraints*",
        ('session.run("node1", "crm resource param db set state /tmp/b")', SETTLE),
    ),
    FaqEntry(
        (
            "A resource does not start even though it has not failed",
            (
                "The resource is ordered after another resource that is disabled. Trace the ordering constraints back "
                "to the first stopped resource, and start it."
            ),
        ),
        (
            "故障していないリソースが起動しない",
            (
                "順序制約で先に起動するはずのリソースが、手動で停止されています。"
                "順序制約をさかのぼって原因のリソースを特定し、起動してください。"
            ),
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
        "Pacemaker Explained, `target-role`",
    ),
    FaqEntry(
        (
            "One resource stops when only one node is left",
            (
                "A colocation constraint with a score of `-INFINITY` prevents two resources from sharing a node. Use a "
                "finite negative score to let them share a node when necessary."
            ),
        ),
        (
            "ノードが 1 台になると、一方のリソースが停止する",
            (
                "スコアが `-INFINITY` の同居制約があると、2 つのリソースは同じノードで稼働できません。"
                "必要な場合に同居を許可するには、有限の負のスコアを指定してください。"
            ),
        ),
        ("primitive app1 Dummy", "primitive app2 Dummy", "colocation apart -inf: app2 app1", NO_FENCING),
        "app2",
        "must not run on the same node as app1",
        "Pacemaker Explained, *Resource Constraints*",
        ('session.standby("node2")',),
    ),
    FaqEntry(
        (
            "The cluster does not react to failures",
            (
                "In maintenance mode, Pacemaker does not monitor, start, or stop resources. Set "
                "`maintenance-mode=false` when you finish the maintenance."
            ),
        ),
        (
            "故障が発生してもクラスタが反応しない",
            (
                "メンテナンスモードの間、Pacemaker はリソースの監視、起動、停止を行いません。メンテナンスが終わったら、"
                "`maintenance-mode=false` を設定してください。"
            ),
        ),
        ("primitive app Dummy op monitor interval=10", "property stonith-enabled=false maintenance-mode=false"),
        "app",
        "maintenance-mode=true",
        "Pacemaker Explained, `maintenance-mode`",
        ('session.run("node1", "crm configure property maintenance-mode=true")', SETTLE),
    ),
    FaqEntry(
        (
            "No resources start even though all nodes are online",
            (
                "With `symmetric-cluster=false`, a resource can run only on nodes that a location constraint allows. "
                "Add a location constraint for each eligible node."
            ),
        ),
        (
            "すべてのノードがオンラインでもリソースが起動しない",
            (
                "`symmetric-cluster=false` の場合、リソースは配置制約で許可されたノードでしか稼働できません。"
                "稼働を許可するノードごとに、配置制約を追加してください。"
            ),
        ),
        ("primitive app Dummy", "property stonith-enabled=false symmetric-cluster=false"),
        "app",
        "symmetric-cluster=false",
        "Pacemaker Explained, `symmetric-cluster`",
    ),
    FaqEntry(
        (
            "A resource does not start on an idle node",
            (
                "The resource requires more capacity than the node has available. Check the `utilization` attributes "
                "of both the resource and the node."
            ),
        ),
        (
            "ほかのリソースが稼働していないノードでもリソースが起動しない",
            (
                "リソースが必要とする容量が、ノードの空き容量を超えています。"
                "リソースとノードの `utilization` 属性を確認してください。"
            ),
        ),
        ("primitive app Dummy utilization cpu=4", "property stonith-enabled=false placement-strategy=utilization"),
        "app",
        "enough cpu capacity",
        "Pacemaker Explained, `placement-strategy`",
    ),
)

PAGES = {"en": ROOT / "docs/how-to/troubleshoot.md", "ja": ROOT / "docs/how-to/troubleshoot-ja.md"}
INTRODUCTIONS = {
    "en": "# Troubleshoot a cluster\n\n"
    "This guide lists common Pacemaker problems with their causes and fixes. [日本語](troubleshoot-ja.md)\n\n"
    "To diagnose your own cluster, save its configuration and status with `cibadmin -Q > cib.xml`, and then run "
    "`hasim why cib.xml`. For details, see "
    "[Explain the state of a resource](check-a-configuration.md#explain-the-state-of-a-resource).\n\n"
    "Each problem includes an example that reproduces it in hasim. Before you run an example, import `Session`:",
    "ja": "# クラスタのトラブルシューティング\n\n"
    "このガイドでは、Pacemaker でよく発生する問題の原因と対処方法を説明します。[English](troubleshoot.md)\n\n"
    "既存のクラスタを診断するには、`cibadmin -Q > cib.xml` で設定と状態を保存し、"
    "`hasim why cib.xml --lang ja` を実行してください。検出された問題が一覧表示されます。"
    "ファイル名に続けてリソース名またはノード名を指定すると、詳しい原因と対処方法を確認できます。\n\n"
    "各項目には、hasim で問題を再現する例があります。例を実行する前に、`Session` をインポートしてください。",
}
LABELS = {"en": ("Example", "Reference: "), "ja": ("再現例", "参考資料：")}
TESTED = "<!-- tested by: tests/test_faq.py -->"


def render_page(lang: str) -> str:
    """Return the whole page in one language."""
    example, reference = LABELS[lang]
    parts = [
        "<!-- Generated by python -m docs.generators.questions -->",
        INTRODUCTIONS[lang],
        "```python\nfrom hasim import Session\n```",
    ]
    for entry in QUESTIONS:
        symptom, advice = getattr(entry, lang)
        parts += [
            f"## {symptom}",
            advice,
            f"<details>\n<summary>{example}</summary>",
            f"{TESTED}\n```python\n{entry.code(lang)}\n```",
            f"{TESTED}\n```text\n{entry.answer(lang).rstrip()}\n```",
            reference + entry.source,
            "</details>",
        ]
    return "\n\n".join(parts) + "\n"


if __name__ == "__main__":
    for language, page in PAGES.items():
        page.write_text(render_page(language), encoding="utf-8")
