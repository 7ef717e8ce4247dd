// Texts that the page must be able to show without a kernel.

const en = {
  paused: "The simulation is paused. Click or scroll to continue.",
  stopped: "The simulation is not running. To continue, run the cells up to the one that opened the Board.",
  course: "Course index",
  showCell: "Show that cell",
  loading: "Loading the cluster…",
  slow: "The cluster is taking a long time to load. Reloading the page keeps your work.",
  failed: "Part of the Board could not be displayed. Reloading the page keeps your work.",
  viewFailed: "This part of the Board could not be displayed. The cluster is not affected.",
  incompatible: (names: string) =>
    `Parts of the Board may not work in this version of Jupyter. Try updating hasim. (Not found: ${names})`,
  retry: "Try again",
  reload: "Reload the page",
  run: {
    setup: "Start",
    step: "Show the task",
    question: "Show the question",
    exercise: "Open the exercise",
    shell: "Run",
    python: "Run",
  },
  continues: {
    step: "The lesson continues after this step.",
    question: "The lesson continues after your answer.",
    code: "The lesson continues after you run this cell.",
  },
  refresh: "Refresh",
  tryQuestion: "Try this question",
  tryStep: "Try this step",
  runAbove: "Run the cell above to continue.",
  resume: "Resume",
  reset: "Reset the cluster and continue",
  skip: "Skip",
  terminal: "Terminal",
  link: {
    introduction:
      "# Shared cluster\n\nThis is your own copy. Changes are saved in this notebook and affect no one else.",
    errorTitle: "The link could not be opened",
    malformed:
      "The link is incomplete, altered, or too long. Copy the whole link and try again, or ask the sender for the session file. Your work has not changed.",
    cannotSave: (error: string) =>
      `A notebook for the cluster could not be created. Check that you can save files here, and open the link again. (${error})`,
  },
  record: {
    differs: {
      newer: (file: string) => `You see the work in this notebook. A newer copy is kept in ${file}.`,
      older: (file: string) => `You see the work in this notebook. An older copy is kept in ${file}.`,
      unknown: (file: string) => `You see the work in this notebook. A copy of unknown age is kept in ${file}.`,
    },
    switched: (file: string) => `The Board now shows the other copy. The previous one is kept in ${file}.`,
    damaged: (file: string) => `A copy of this work could not be read. It is backed up in ${file}.`,
    failed: (reason: string) => `A different copy of this work was found, but no backup could be made (${reason}).`,
    switch: "Switch to that copy",
    switchBack: "Switch back",
  },
  update: {
    done: "This lesson has been updated. Your work has been kept.",
    backedUp: (file: string) => `Lesson updated. Your progress is kept, and the replaced cells are in ${file}.`,
    showChanged: "Show the changed task",
    close: "Close",
    changed: "This task has changed, so try it again. An earlier pass still counts.",
    edited: "Your version of a cell that the update has changed or removed:",
  },
  magics: {
    on: "Shell on ",
    write: "File on ",
    cut: "This cell cuts the link between $1 and $2",
    unplug: "This cell unplugs the network cable of $1",
    "power-off": "This cell powers off $1",
    unreachable: "This cell disconnects $1 from $2",
    "host-down": "This cell powers off $2",
    switch: "This cell opens the cluster “$1”",
  },
};

const ja: typeof en = {
  paused: "シミュレーションは一時停止中です。クリックまたはスクロールすると再開します。",
  stopped: "シミュレーションは停止しています。続けるには、ボードを開いたセルまでを実行してください。",
  course: "コースの目次",
  showCell: "そのセルを表示",
  loading: "クラスタを読み込んでいます…",
  slow: "クラスタの読み込みに時間がかかっています。ページを再読み込みしても、作業内容は失われません。",
  failed: "ボードの一部を表示できませんでした。ページを再読み込みしても、作業内容は失われません。",
  viewFailed: "この部分を表示できませんでした。クラスタには影響ありません。",
  incompatible: (names) =>
    `このバージョンの Jupyter では、ボードの一部が動作しない可能性があります。hasim を更新してみてください（見つからない API: ${names}）。`,
  retry: "再試行",
  reload: "ページを再読み込み",
  run: {
    setup: "開始",
    step: "課題を表示",
    question: "質問を表示",
    exercise: "演習を開く",
    shell: "実行",
    python: "実行",
  },
  continues: {
    step: "この課題を終えると、続きが表示されます。",
    question: "質問に答えると、続きが表示されます。",
    code: "このセルを実行すると、続きが表示されます。",
  },
  refresh: "更新",
  tryQuestion: "この質問に答えてみる",
  tryStep: "このステップに挑戦する",
  runAbove: "上のセルを実行すると、続きが表示されます。",
  resume: "再開",
  reset: "クラスタを戻して続ける",
  skip: "スキップ",
  terminal: "ターミナル",
  link: {
    introduction:
      "# 共有されたクラスタ\n\nこれは自分専用のコピーです。変更はこのノートブックに保存され、ほかの人には影響しません。",
    errorTitle: "リンクを開けませんでした",
    malformed:
      "リンクが途中で切れているか、書き換えられているか、長すぎます。リンク全体をコピーして開き直すか、送信者にセッションファイルを依頼してください。作業内容は変更されていません。",
    cannotSave: (error) =>
      `クラスタ用のノートブックを作成できませんでした。ファイルを保存できることを確認して、リンクを開き直してください（${error}）。`,
  },
  record: {
    differs: {
      newer: (file) => `このノートブックの作業を表示しています。これより新しいコピーの保存先: ${file}`,
      older: (file) => `このノートブックの作業を表示しています。これより古いコピーの保存先: ${file}`,
      unknown: (file) => `このノートブックの作業を表示しています。日時が不明な別のコピーの保存先: ${file}`,
    },
    switched: (file) => `ボードを別のコピーに切り替えました。切り替え前の作業の保存先: ${file}`,
    damaged: (file) => `読み込めない作業のコピーが見つかりました。保存先: ${file}`,
    failed: (reason) => `内容の異なる作業のコピーが見つかりましたが、バックアップできませんでした（${reason}）。`,
    switch: "そのコピーに切り替える",
    switchBack: "元に戻す",
  },
  update: {
    done: "このレッスンは更新されました。作業内容は残っています。",
    backedUp: (file) => `レッスンを更新しました。進捗は残っています。更新前のセルの保存先: ${file}`,
    showChanged: "変更された課題を表示",
    close: "閉じる",
    changed: "この課題は変更されました。もう一度取り組んでください。以前の合格は有効です。",
    edited: "更新で変更または削除されたセルの、あなたが編集した内容です。",
  },
  magics: {
    on: "シェル: ",
    write: "ファイル: ",
    cut: "このセルは $1 と $2 の間のリンクを切断します",
    unplug: "このセルは $1 の LAN ケーブルを抜きます",
    "power-off": "このセルは $1 の電源を切ります",
    unreachable: "このセルは $1 と $2 の間の通信を切断します",
    "host-down": "このセルは $2 の電源を切ります",
    switch: "このセルはクラスタ「$1」を開きます",
  },
};

export const TEXTS = { en, ja };
export type Language = keyof typeof TEXTS;

/** Return the first supported language among names such as `ja`, `ja-JP` and `ja-pcs`, or else English. */
export function chooseLanguage(...names: (string | null | undefined)[]): Language {
  const codes = names.map((name) => name?.split("-")[0] ?? "");
  return codes.find((code): code is Language => Object.hasOwn(TEXTS, code)) ?? "en";
}
