"""The answers to "why?": the true cause of a resource's or a node's state, and the other lines of the answer."""

from hasim.i18n.message import Message

MESSAGES: dict[str, Message] = {
    # the first line
    "situation.nowhere": Message(
        en="{subject} runs nowhere: {causes}.", ja="{subject} はどこでも動いていません。{causes}。"
    ),
    "situation.nowhere.unknown": Message(
        en="{subject} runs nowhere, and hasim finds nothing that keeps it from running.",
        ja="{subject} はどこでも動いていませんが、妨げているものは見つかりません。",
    ),
    "situation.removed": Message(
        en="{subject} is not configured any more; the cluster stops what is left of it.",
        ja="{subject} はもう設定にありません。残っているものはクラスタが止めます。",
    ),
    "situation.stopping": Message(
        en="{subject} is to be stopped on {nodes}: {causes}.", ja="{subject} は {nodes} で止められます。{causes}。"
    ),
    "situation.stopping.unknown": Message(
        en="{subject} is to be stopped on {nodes}; hasim cannot tell why.",
        ja="{subject} は {nodes} で止められますが、理由は分かりません。",
    ),
    "situation.stopping.impossible": Message(
        en="{subject} is to be stopped on {nodes} and cannot be: {causes}.",
        ja="{subject} は {nodes} で止められるはずですが、止められません。{causes}。",
    ),
    "situation.blocked": Message(
        en="{subject} is blocked, the cluster does nothing with it any more: {causes}.",
        ja="{subject} はブロックされ、クラスタは何もしません。{causes}。",
    ),
    "situation.blocked.unknown": Message(
        en="{subject} is blocked, the cluster does nothing with it any more.",
        ja="{subject} はブロックされ、クラスタは何もしません。",
    ),
    "situation.unmanaged": Message(
        en="{subject} is on {nodes}, and the cluster leaves it alone: {causes}.",
        ja="{subject} は {nodes} にあり、クラスタは手を出しません。{causes}。",
    ),
    "situation.unmanaged.unknown": Message(
        en="{subject} is on {nodes}, and the cluster leaves it alone.",
        ja="{subject} は {nodes} にあり、クラスタは手を出しません。",
    ),
    "situation.stuck": Message(
        en="{subject} is to be stopped on {nodes} and cannot be: {causes}.",
        ja="{subject} は {nodes} で止められるはずですが、止められません。{causes}。",
    ),
    "situation.stuck.unknown": Message(
        en="{subject} is to be stopped on {nodes} and cannot be.",
        ja="{subject} は {nodes} で止められるはずですが、止められません。",
    ),
    "situation.unpromoted": Message(
        en="{subject} is promoted nowhere: {causes}.", ja="{subject} はどこでも昇格していません。{causes}。"
    ),
    "situation.unpromoted.unknown": Message(
        en="{subject} is promoted nowhere, and hasim finds nothing that keeps it from that.",
        ja="{subject} はどこでも昇格していませんが、妨げているものは見つかりません。",
    ),
    "situation.waiting": Message(
        en="{subject} cannot start on {nodes} yet: {causes}.",
        ja="{subject} はまだ {nodes} で起動できません。{causes}。",
    ),
    "situation.waiting.unknown": Message(
        en="{subject} waits for a fencing before it starts on {nodes}.",
        ja="{subject} は {nodes} での起動の前にフェンシングを待っています。",
    ),
    "situation.instance": Message(
        en="This instance of {subject} runs nowhere: {causes}.",
        ja="{subject} のこのインスタンスは動いていません。{causes}。",
    ),
    "situation.instance.unknown": Message(
        en="This instance of {subject} runs nowhere: there is no further node for it.",
        ja="{subject} のこのインスタンスは動いていません。置けるノードがもうありません。",
    ),
    "situation.instance.stops": Message(
        en="{subject} is to be stopped on {nodes}: {causes}.", ja="{subject} は {nodes} で止められます。{causes}。"
    ),
    "situation.promotes": Message(
        en="{subject} is to be promoted on {nodes}: {reason}.", ja="{subject} は {nodes} で昇格します。{reason}。"
    ),
    "situation.here": Message(
        en="{subject} runs on {nodes}: {reason}.", ja="{subject} は {nodes} で動いています。{reason}。"
    ),
    "situation.starts": Message(
        en="{subject} is to start on {nodes}: {reason}.", ja="{subject} は {nodes} で起動します。{reason}。"
    ),
    "situation.moves": Message(
        en="{subject} is to leave {before} for {nodes}: {reason}.",
        ja="{subject} は {before} から {nodes} へ移ります。{reason}。",
    ),
    "situation.node": Message(en="{causes}.", ja="{causes}。"),
    "situation.node-busy": Message(
        en="{subject} is online and well; it runs {resources}.", ja="{subject} は正常で、{resources} を動かしています。"
    ),
    "situation.node-idle": Message(
        en="{subject} is online and well; nothing runs there now.",
        ja="{subject} は正常で、いまは何も動かしていません。",
    ),
    "node.to_fence": Message(en="{node} is to be fenced: {reason}.", ja="{node} はフェンスされます。理由: {reason}。"),
    "answer.all_well": Message(
        en="Everything is as the configuration asks for.", ja="すべて設定のとおりになっています。"
    ),
    "situation.restarts": Message(
        en="{subject} is to be restarted on {nodes}: {reason}.", ja="{subject} は {nodes} で再起動されます。{reason}。"
    ),
    "situation.restarts.twice": Message(
        en="{subject} is to be stopped on {before}, then started on {nodes} only: {reason}.",
        ja="{subject} は {before} で止められ、そのあと {nodes} だけで起動します。{reason}。",
    ),
    "situation.restarts.twice-kept": Message(
        en="{subject} is to be stopped on {before} and stays on {nodes}: {reason}.",
        ja="{subject} は {before} で止められ、{nodes} では動き続けます。{reason}。",
    ),
    "restarts.start": Message(en="{resource} is to start on {node}", ja="{resource} が {node} で起動します"),
    "restarts.move": Message(
        en="{resource} is to move from {before} to {node}", ja="{resource} が {before} から {node} へ移ります"
    ),
    "restarts.root": Message(en="{resource}: {reason}", ja="{resource}：{reason}"),
    "here.since": Message(
        en="{reason}; there since {when} (reason then: {causes})", ja="{reason}。{when} から（当時の理由: {causes}）"
    ),
    "here.because": Message(en="{reason} ({score})", ja="{reason}（{score}）"),
    "here.although": Message(
        en=", which outweighs what speaks for {node}: {reason} ({score})",
        ja="。{node} を推す {reason}（{score}）より強い",
    ),
    "here.as_much": Message(
        en=", and {node} scores no more: {reason} ({score})", ja="。{node} も同点どまりです: {reason}（{score}）"
    ),
    "here.equal": Message(
        en="all nodes that could have it score the same; the one with fewer resources is taken, then the first by name",
        ja="候補のノードは同点で、リソースの少ないノード、名前順の先頭の順に選ばれます",
    ),
    "here.only": Message(en="there is no other node", ja="ほかにノードがありません"),
    "here.everywhere": Message(en="every node is to have an instance of it", ja="全ノードで動くクローンです"),
    "answer.more": Message(en="{count} more", ja="ほか {count} 件"),
    "answer.unproven": Message(
        en="Taking this away in a copy does not change the outcome by itself: there may be more to it.",
        ja="コピーでこれを取り除くだけでは結果が変わりません。ほかにも原因があるかもしれません。",
    ),
    "truth.elsewhere": Message(en="In truth it runs on {nodes}.", ja="実際には {nodes} で動いています。"),
    "truth.fenced": Message(
        en="It was fenced at {when}: {reason}.", ja="{when} にフェンスされました。理由: {reason}。"
    ),
    "truth.fenced.unsaid": Message(en="It was fenced at {when}.", ja="{when} にフェンスされました。"),
    "truth.nowhere": Message(
        en="In truth it does not run: the cluster has not noticed yet.",
        ja="実際には動いていません。クラスタはまだ気づいていません。",
    ),
    "answer.evidence": Message(en="What shows it:", ja="根拠:"),
    "answer.remedies": Message(en="What helps:", ja="対処:"),
    "remedy.besides": Message(en="besides: {effects}", ja="ほかへの影響: {effects}"),
    "remedy.risk": Message(en=" – this gives up {risk}", ja="（失うもの: {risk}）"),
    "risk.protection": Message(en="a protection that somebody configured", ja="意図して設定された保護"),
    "evidence.operation": Message(
        en="{operation} of {resource} on {node} at {when}: {result}",
        ja="{when} に {node} で行った {resource} の {operation}: {result}",
    ),
    # the causes, each as part of a sentence
    "because.stop-all": Message(
        en="stop-all-resources=true asks for everything to be stopped",
        ja="stop-all-resources=true により全リソースの停止が指定されています",
    ),
    "because.no-fence-device": Message(
        en="no fence device is configured, and the cluster starts nothing without one (stonith-enabled)",
        ja="フェンスデバイスがありません。クラスタはフェンスデバイスなしでは何も起動しません（fence device, "
        "stonith-enabled）",
    ),
    "because.no-quorum": Message(
        en="this partition has no quorum (no-quorum-policy={policy})",
        ja="このパーティションにはクォーラムがありません（no-quorum-policy={policy}）",
    ),
    "because.no-quorum-votes": Message(
        en="no quorum: {present} of {expected} votes are here (no-quorum-policy={policy})",
        ja="クォーラムがありません。{expected} 票のうち {present} 票しかありません（no-quorum-policy={policy}）",
    ),
    "because.no-quorum-waiting": Message(
        en="no quorum yet: wait_for_all waits until all nodes have been seen once ({present} of {expected} "
        "votes are here, "
        "no-quorum-policy={policy})",
        ja="まだクォーラムがありません。wait_for_all により全ノードが一度そろうまで待ちます"
        "（{expected} 票のうち {present} 票、no-quorum-policy={policy}）",
    ),
    "because.no-quorum-two-node": Message(
        en="no quorum yet: two_node waits until both nodes have been up together once (wait_for_all; {present} of "
        "{expected} votes are here, no-quorum-policy={policy})",
        ja="まだクォーラムがありません。two_node では両ノードが一度そろうまで待ちます（wait_for_all、"
        "{expected} 票のうち {present} 票、no-quorum-policy={policy}）",
    ),
    "because.target-role": Message(
        en="{resource} is disabled: somebody asked for it to be stopped (target-role=Stopped)",
        ja="{resource} は停止が指定されています（target-role=Stopped）",
    ),
    "because.unpromoted": Message(
        en="{resource} is not to be promoted (target-role=Unpromoted)",
        ja="{resource} は昇格しないよう指定されています（target-role=Unpromoted）",
    ),
    "because.unmanaged": Message(
        en="{resource} is not managed by the cluster (is-managed=false)",
        ja="{resource} はクラスタの管理対象外です（is-managed=false）",
    ),
    "because.maintenance-mode": Message(
        en="the whole cluster is in maintenance (maintenance-mode=true)",
        ja="クラスタ全体がメンテナンス中です（maintenance-mode=true）",
    ),
    "because.resource-maintenance": Message(
        en="{resource} is in maintenance (maintenance=true)", ja="{resource} はメンテナンス中です（maintenance=true）"
    ),
    "because.blocked": Message(
        en="its {operation} failed on {nodes} ({result}); repair that, then clean up",
        ja="{nodes} で {operation} が失敗しました（{result}）。修復してからクリーンアップします",
    ),
    "because.blocked-other": Message(
        en="the {operation} of {resource} failed on {nodes} ({result}); repair that, then clean up",
        ja="{nodes} で {resource} の {operation} が失敗しました（{result}）。修復してからクリーンアップします",
    ),
    "because.recovers-again": Message(
        en="its {operation} failed on {nodes} again ({result}, fail count {count})",
        ja="{nodes} で {operation} がまた失敗しました（{result}、フェイルカウント{count}）",
    ),
    "because.recovers": Message(
        en="its {operation} failed on {nodes} ({result})", ja="{nodes} で {operation} が失敗しました（{result}）"
    ),
    "because.restarted": Message(
        en="its {operation} failed there ({result}), so it was restarted (fail count {count})",
        ja="そこで {operation} が失敗し（{result}）、再起動されました（フェイルカウント{count}）",
    ),
    "because.runs-twice": Message(
        en="{resource} was found active on {nodes} at the same time (multiple-active={value})",
        ja="{resource} が {nodes} で同時に動いていました（multiple-active={value}）",
    ),
    "because.failed": Message(
        en="the {operation} of {resource} failed on {nodes} ({result})",
        ja="{nodes} で {resource} の {operation} が失敗しました（{result}）",
    ),
    "because.not-installed": Message(
        en="what {resource} needs is not installed on {nodes} ({operation}: {result})",
        ja="{resource} に必要なものが {nodes} にインストールされていません（{operation}: {result}）",
    ),
    "because.alone": Message(
        en="{resource} was started on {nodes} without {other}, which it needs ({result}); no {missing} constraint",
        ja="{resource} は、必要な {other} なしに {nodes} で起動されました（{result}）。足りない制約: {missing}",
    ),
    "because.failures": Message(
        en="{resource} failed too often on {nodes} (fail count {count}, migration-threshold {threshold})",
        ja="{resource} が {nodes} で上限まで故障しました（フェイルカウント{count}、migration-threshold {threshold}）",
    ),
    "because.start-failed": Message(
        en="{resource} failed to start on {nodes} (fail count {count}, migration-threshold {threshold})",
        ja="{resource} が {nodes} で起動に失敗しました（フェイルカウント{count}、migration-threshold {threshold}）",
    ),
    "because.remote-down": Message(
        en="there is no connection to the remote node {nodes}", ja="リモートノード {nodes} に接続していません"
    ),
    "because.unclean": Message(
        en="{nodes} is UNCLEAN: its state is not certain, and it has not been fenced",
        ja="{nodes} は UNCLEAN（状態不明）で、まだフェンスされていません",
    ),
    "because.unfenced": Message(
        en="{nodes} is lost and may still run {resource}, so it has to be fenced first",
        ja="{nodes} は失われ、{resource} がまだ動いている恐れがあるので、先にフェンスする必要があります",
    ),
    "because.unfenced.many": Message(
        en="{nodes} are lost and may still run {resource}, so they have to be fenced first",
        ja="{nodes} は失われ、{resource} がまだ動いている恐れがあるので、先にフェンスする必要があります",
    ),
    "because.unfenced-unknown": Message(
        en="{nodes} is lost and may still run {resource}; it has to be fenced first, and no fence device "
        "knows that name "
        "({devices})",
        ja="{nodes} は失われ、{resource} がまだ動いている恐れがあります。先にフェンスが必要ですが、"
        "その名前を知るフェンスデバイスがありません（{devices}）",
    ),
    "because.unfenced-failed": Message(
        en="{nodes} is lost and may still run {resource}; it has to be fenced first, and that fails ("
        "{devices}: {reason})",
        ja="{nodes} は失われ、{resource} がまだ動いている恐れがあります。先にフェンスが必要ですが、"
        "失敗しています"
        "（{devices}: {reason}）",
    ),
    "because.unclean.many": Message(
        en="{nodes} are UNCLEAN: their state is not certain, and they have not been fenced",
        ja="{nodes} は UNCLEAN（状態不明）で、まだフェンスされていません",
    ),
    "because.unclean-no-quorum": Message(
        en="{nodes} is UNCLEAN and must be fenced, and that takes quorum, which is missing (no-quorum-policy={policy})",
        ja="{nodes} は UNCLEAN（状態不明）です。フェンスにはクォーラムが必要ですが、ありません"
        "（no-quorum-policy={policy}）",
    ),
    "because.unclean-no-quorum-votes": Message(
        en="{nodes} is UNCLEAN and must be fenced, and that takes quorum: only {present} of {expected} votes are here "
        "(no-quorum-policy={policy})",
        ja="{nodes} は UNCLEAN（状態不明）です。フェンスにはクォーラムが必要ですが、{expected} 票のうち "
        "{present} 票しかありません（no-quorum-policy={policy}）",
    ),
    "because.unclean-no-fencing": Message(
        en="{nodes} is UNCLEAN: it was lost, and fencing is switched off (stonith-enabled=false)",
        ja="{nodes} は失われて UNCLEAN（状態不明）です。フェンシングは無効です（stonith-enabled=false）",
    ),
    "because.unclean-no-device": Message(
        en="{nodes} is UNCLEAN: it was lost, and there is no fence device that could make sure of it",
        ja="{nodes} は失われて UNCLEAN（状態不明）です。確実に止めるフェンスデバイスがありません",
    ),
    "because.unclean-unknown": Message(
        en="{nodes} is UNCLEAN and must be fenced, and no fence device knows that name ({devices})",
        ja="{nodes} は UNCLEAN（状態不明）です。フェンスが必要ですが、その名前を知るフェンスデバイス"
        "(fence device) "
        "がありません（{devices}）",
    ),
    "because.unclean-failed": Message(
        en="{nodes} is UNCLEAN and must be fenced, and that fails ({devices}: {reason})",
        ja="{nodes} は UNCLEAN（状態不明）です。フェンスに失敗しています（{devices}: {reason}）",
    ),
    "because.unfenced-banned": Message(
        en="{nodes} is lost and may still run {resource}; it has to be fenced first, and the fence "
        "device that could ({devices}) is allowed on none of the nodes that are left",
        ja="{nodes} は失われ、{resource} がまだ動いている恐れがあります。先にフェンスが必要ですが、可能なフェ"
        "ンスデバイス（{devices}）は残りのどのノードでも許可されていません",
    ),
    "because.unclean-banned": Message(
        en="{nodes} is UNCLEAN and must be fenced, and the fence device that could ({devices}) is "
        "allowed on none of the nodes that are left",
        ja="{nodes} は UNCLEAN（状態不明）です。フェンスが必要ですが、可能なフェンスデバイス（"
        "{devices}）は残りのどのノードでも許可されていません",
    ),
    "because.unfenced-no-agent": Message(
        en="{nodes} is lost and may still run {resource}; it has to be fenced first, and the agent of the "
        "fence device is not installed ({devices})",
        ja="{nodes} は失われ、{resource} がまだ動いている恐れがあります。先にフェンスが必要ですが、フェンスデ"
        "バイスのエージェントがインストールされていません（{devices}）",
    ),
    "because.unclean-no-agent": Message(
        en="{nodes} is UNCLEAN and must be fenced, and the agent of the fence device is not installed ({devices})",
        ja="{nodes} は UNCLEAN（状態不明）です。フェンスが必要ですが、フェンスデバイスのエージェント"
        "がインストールされていません（{devices}）",
    ),
    "because.offline-power": Message(
        en="{nodes} is offline: it has no power", ja="{nodes} は電源が切れてオフラインです"
    ),
    "because.offline-power.many": Message(
        en="{nodes} are offline: they have no power", ja="{nodes} は電源が切れてオフラインです"
    ),
    "because.offline-software": Message(
        en="{nodes} is offline: its cluster software does not run",
        ja="{nodes} はクラスタソフトウェアが止まっていてオフラインです",
    ),
    "because.offline-software.many": Message(
        en="{nodes} are offline: their cluster software does not run",
        ja="{nodes} はクラスタソフトウェアが止まっていてオフラインです",
    ),
    "because.offline-network": Message(
        en="{nodes} is offline for this side: it runs, but the network between them is cut",
        ja="{nodes} は動いていますが、ネットワークが切れているため、こちらからはオフラインに見えます",
    ),
    "because.offline-network.many": Message(
        en="{nodes} are offline for this side: they run, but the network between them is cut",
        ja="{nodes} は動いていますが、ネットワークが切れているため、こちらからはオフラインに見えます",
    ),
    "because.offline": Message(en="{nodes} is offline", ja="{nodes} はオフラインです"),
    "because.offline.many": Message(en="{nodes} are offline", ja="{nodes} はオフラインです"),
    "because.pending": Message(
        en="{nodes} has not joined the cluster yet", ja="{nodes} はまだクラスタに参加していません"
    ),
    "because.unprobed": Message(
        en="{nodes} has not joined the cluster fully, and it has to be asked first whether {resource} runs there",
        ja="{nodes} はまだ参加の途中です。{resource} がそこで動いていないことを先に確かめる必要があります",
    ),
    "because.shutting-down": Message(en="{nodes} is shutting down", ja="{nodes} は停止処理中です"),
    "because.standby": Message(en="{nodes} is in standby", ja="{nodes} はスタンバイです"),
    "because.standby.many": Message(en="{nodes} are in standby", ja="{nodes} はスタンバイです"),
    "because.standby-on-fail": Message(
        en="{nodes} went to standby because the {operation} of {resource} failed there ({result})",
        ja="{nodes} は {resource} の {operation} が失敗したためスタンバイになりました（{result}）",
    ),
    "because.node-maintenance": Message(en="{nodes} is in maintenance", ja="{nodes} はメンテナンス中です"),
    "because.node-maintenance.many": Message(en="{nodes} are in maintenance", ja="{nodes} はメンテナンス中です"),
    "because.opt-in": Message(
        en="no constraint allows {resource} on {nodes}, and symmetric-cluster=false lets nothing run where none does",
        ja="{resource} を {nodes} で許す制約がありません。symmetric-cluster=false では制約で許した場所でしか動きません",
    ),
    "because.location": Message(
        en="the constraint {id} keeps {resource} off {nodes}", ja="制約 {id} が {nodes} での {resource} を禁じています"
    ),
    "because.promotion-ban": Message(
        en="the constraint {id} lets {resource} not be promoted on {nodes}",
        ja="制約 {id} が {nodes} での {resource} の昇格を禁じています",
    ),
    "because.cli-ban": Message(
        en="{id}, which a move or ban left behind, keeps {resource} off {nodes}",
        ja="move や ban が残した制約 {id} が {nodes} での {resource} を禁じています",
    ),
    "because.attribute": Message(
        en="{name} is {value} on {nodes} (constraint {id})", ja="{nodes} の {name} が {value} です（制約 {id}）"
    ),
    "because.unreachable": Message(
        en="{hosts} does not answer on {nodes}: {writer} has set {name} to {value} there (constraint {id})",
        ja="{nodes} で {hosts} が応答せず、{writer} が {name} を {value} にしました（制約 {id}）",
    ),
    "because.attribute-unset": Message(
        en="{name} is not set on {nodes} (constraint {id})", ja="{nodes} に {name} が設定されていません（制約 {id}）"
    ),
    "because.health": Message(
        en="{nodes} is not healthy ({name} is {value})", ja="{nodes} は健全ではありません（{name} が {value}）"
    ),
    "because.health.many": Message(
        en="{nodes} are not healthy ({name} is {value})", ja="{nodes} は健全ではありません（{name} が {value}）"
    ),
    "because.pending.many": Message(
        en="{nodes} have not joined the cluster yet", ja="{nodes} はまだクラスタに参加していません"
    ),
    "because.shutting-down.many": Message(en="{nodes} are shutting down", ja="{nodes} は停止処理中です"),
    "because.ticket": Message(
        en="this site does not hold the ticket {ticket} (constraint {id})",
        ja="このサイトにチケット {ticket} がありません（制約 {id}）",
    ),
    "because.capacity": Message(
        en="{nodes} has too little {name} left for {resource}",
        ja="{nodes} には {resource} に必要な {name} が足りません",
    ),
    "because.capacity.many": Message(
        en="{nodes} have too little {name} left for {resource}",
        ja="{nodes} には {resource} に必要な {name} が足りません",
    ),
    "because.limit": Message(
        en="{resource} has as many instances as it may have (clone-max={most}, clone-node-max={here})",
        ja="{resource} のインスタンス数が上限です（clone-max={most}、clone-node-max={here}）",
    ),
    "because.exclusive": Message(
        en="a constraint with resource-discovery=exclusive keeps {resource} to other nodes than {nodes}",
        ja="resource-discovery=exclusive の制約により {resource} は {nodes} 以外に限られています",
    ),
    "because.shutdown-lock": Message(
        en="{resource} waits for {other}, which was shut down (shutdown-lock)",
        ja="{resource} は停止した {other} を待っています（shutdown-lock）",
    ),
    "because.no-promotion-score": Message(
        en="the agent of {resource} has set no promotion score on {nodes} ({name})",
        ja="{resource} のエージェントが {nodes} に昇格スコアを付けていません（{name}）",
    ),
    "because.promotion-score": Message(
        en="the agent of {resource} forbids to promote it on {nodes} ({name} is {value})",
        ja="{resource} のエージェントが {nodes} での昇格を認めていません（{name} が {value}）",
    ),
    "because.apart": Message(
        en="{resource} must keep apart from {other}, which is on {nodes} ({id})",
        ja="{resource} は {nodes} にある {other} と別のノードが条件です（{id}）",
    ),
    "because.circle": Message(
        en="because of {ids}, each of these planned operations waits for the next, in a circle: {chain}",
        ja="{ids} のため、計画された操作はどれも次のものを待ち、輪になっています: {chain}",
    ),
    "because.bond": Message(
        en="{resource} must be with {other} ({id})", ja="{resource} は {other} と同じノードが条件です（{id}）"
    ),
    "because.together": Message(
        en="{resource} belongs with {other}, which is not on {nodes}",
        ja="{resource} は {other} と一組で、{other} は {nodes} にありません",
    ),
    "because.order": Message(
        en="{resource} may start only after others ({id})",
        ja="{resource} はほかのリソースのあとでしか起動しません（{id}）",
    ),
    # how a problem of one resource affects another
    "link.with": Message(en="{resource} must be with {other}", ja="{resource} は {other} と同じノードが条件です"),
    "link.with-promoted": Message(
        en="{resource} must be where {other} is promoted", ja="{resource} は {other} が昇格したノードが条件です"
    ),
    "link.along": Message(en="{other} must be with {resource}", ja="{other} は {resource} と同じノードが条件です"),
    "link.after": Message(en="{resource} starts only after {other}", ja="{resource} は {other} のあとで起動します"),
    "link.stops-after": Message(
        en="{resource} stops only after {other}", ja="{resource} は {other} の停止を待って止まります"
    ),
    "link.remote": Message(en="{other} connects {resource}", ja="{other} が {resource} への接続です"),
}
