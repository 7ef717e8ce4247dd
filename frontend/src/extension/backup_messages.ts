// The text of the backup feature.

const en = {
  offline: "The connection to the server was lost.",
  advice:
    "Download your work before you close this page. If the connection does not return, open the lesson again as you did at first, and click “Continue from file”.",
  download: "Download my work",
  downloadMenu: "Download My Work",
  downloaded: (file: string, notebooks: string[]) => `The download, ${file}, contains: ${notebooks.join(", ")}.`,
  withoutServer: " Lessons that are only on the server could not be included.",
  stale: "This page is out of date.",
  staleAdvice:
    "The server was restarted, or the notebook was changed elsewhere, so this page no longer saves anything. Reload it, or close it.",
  staleEdits: "Reloading discards your unsaved edits to cells.",
  openFile: "Continue from file",
  openFileMenu: "Continue from File…",
  openFileTip: "Continue from a file that you downloaded earlier",
  offerTitle: "Continue where you left off?",
  offer: "This browser has a copy of earlier work on this notebook. On a shared computer, it may be someone else's.",
  savedAt: "Saved on",
  continue: "Continue",
  decline: "Start from the beginning",
  deleteCopy: "Delete this copy",
  claimTitle: "Which of this work is yours?",
  claim:
    "This browser has work from earlier visits. On a shared computer, it may be someone else's. Select yours to include it in your progress and your download.",
  confirm: "OK",
  deleteMenu: "Delete Work Saved in This Browser…",
  deleteTitle: "Delete the work saved in this browser?",
  deleteBody:
    "The copies of all lessons will be deleted, and this page will make no more until you reload it. Downloaded files and files on the server are not affected.",
  delete: "Delete",
  workRemains:
    "Your work is still in this notebook, and counts if you submit it. To give others a blank copy, remove it.",
  remove: "Remove my work",
  removeMenu: "Remove My Work…",
  removeTitle: "Remove your work from this notebook?",
  removeBody:
    "Your attempts, answers, progress, and all outputs will be removed, and the kernel will restart. Edits to cells stay. You can undo this.",
  removeCells: (count: number) => `Also delete the code cells that you added (${count})`,
  removed: "Your work was removed from this notebook, its checkpoint, and its autosaves.",
  undo: "Undo",
  restoreMenu: "Restore Removed Work",
  restored: "Your work is back.",
  exchanged:
    "Your earlier work is back. What you did since is kept, and File > Restore Removed Work brings back each in turn.",
  notRestored: "Your work was not restored, and nothing was lost. Reload the page, and try again.",
  notRemoved: "Your work was not removed, because no backup could be made.",
  cancel: "Cancel",
  close: "Close",
  errorTitle: "The operation could not be completed",
  wrongFile: (name: string) =>
    `${name} is damaged or has no notebook, so nothing was changed. Choose the .zip or .ipynb file that you downloaded from a lesson.`,
  largeFile: (name: string) =>
    `${name} is too large, so nothing was changed. The limits are 16 MB for a notebook, and 64 MB (128 MB when extracted) and 1,000 files for a .zip file.`,
  longName: (name: string) =>
    `${name} has a name that is too long for a notebook, so nothing was changed. Rename that notebook, and try again.`,
  escapingFile: (name: string) => `${name} has a path that leads outside its folder, so nothing was changed.`,
  restoredTitle: "Your work was loaded",
  outcomes: {
    restored: "restored",
    separate: "restored under this new name, because the notebook here is different",
    present: "already up to date",
    newer: "this browser has newer work, which is offered when you open the lesson",
  },
  cellsKept: (file: string) => `restored; the cells that it replaced are in ${file}`,
  damagedCopy: "The copy in this browser cannot be read. If you downloaded your work, click “Continue from file”.",
  failed: (reason: string) => `Reason: ${reason}`,
};

const ja: typeof en = {
  offline: "サーバとの接続が切れました。",
  advice:
    "このページを閉じる前に、作業内容をダウンロードしてください。接続が戻らない場合は、最初と同じ方法でレッスンを開き直し、「ファイルから再開」をクリックします。",
  download: "作業内容をダウンロード",
  downloadMenu: "作業内容をダウンロード",
  downloaded: (file, notebooks) => `ダウンロードした ${file} の内容: ${notebooks.join("、")}。`,
  withoutServer: "サーバにしかないレッスンは含まれていません。",
  stale: "このページは古くなっています。",
  staleAdvice:
    "サーバが再起動されたか、ノートブックがほかの場所で変更されたため、このページでは何も保存しません。再読み込みするか、閉じてください。",
  staleEdits: "再読み込みすると、セルの未保存の編集は失われます。",
  openFile: "ファイルから再開",
  openFileMenu: "ファイルから再開…",
  openFileTip: "以前にダウンロードしたファイルから再開します",
  offerTitle: "前回の続きから再開しますか？",
  offer:
    "このノートブックの作業内容のコピーがブラウザに残っています。共用のコンピュータでは、ほかの人のものである可能性があります。",
  savedAt: "保存日時",
  continue: "再開",
  decline: "最初から始める",
  deleteCopy: "このコピーを削除",
  claimTitle: "自分の作業内容はどれですか？",
  claim:
    "以前の作業内容がブラウザに残っています。共用のコンピュータでは、ほかの人のものである可能性があります。自分のものを選ぶと、進捗とダウンロードに含まれます。",
  confirm: "OK",
  deleteMenu: "ブラウザに保存した作業内容を削除…",
  deleteTitle: "ブラウザに保存した作業内容を削除しますか？",
  deleteBody:
    "すべてのレッスンのコピーを削除します。このページでは、再読み込みするまで新しいコピーを作成しません。ダウンロードしたファイルとサーバ上のファイルには影響しません。",
  delete: "削除",
  workRemains:
    "作業内容はこのノートブックに残っており、提出すれば採点されます。未使用の状態で配布するには、削除してください。",
  remove: "作業内容を削除",
  removeMenu: "ノートブックから作業内容を削除…",
  removeTitle: "このノートブックから作業内容を削除しますか？",
  removeBody:
    "解答、進捗、すべての出力を削除し、カーネルを再起動します。セルの編集内容は残ります。この操作は元に戻せます。",
  removeCells: (count) => `自分で追加したコードセル（${count} 個）も削除する`,
  removed: "このノートブックと、そのチェックポイント、自動保存のファイルから作業内容を削除しました。",
  undo: "元に戻す",
  restoreMenu: "削除した作業内容を復元",
  restored: "作業内容を復元しました。",
  exchanged:
    "以前の作業内容を復元しました。その後の作業内容も保存してあり、File > 削除した作業内容を復元 で順に呼び出せます。",
  notRestored:
    "作業内容を復元できませんでした。失われたものはありません。ページを再読み込みして、もう一度お試しください。",
  notRemoved: "バックアップを作成できなかったため、作業内容は削除していません。",
  cancel: "キャンセル",
  close: "閉じる",
  errorTitle: "操作を完了できませんでした",
  wrongFile: (name) =>
    `${name} は破損しているか、ノートブックを含んでいないため、何も変更していません。レッスンからダウンロードした .zip または .ipynb ファイルを選んでください。`,
  largeFile: (name) =>
    `${name} は大きすぎるため、何も変更していません。上限は、ノートブックが 16 MB、.zip ファイルが 64 MB（展開後 128 MB）、1,000 ファイルです。`,
  longName: (name) =>
    `${name} のノートブックの名前が長すぎるため、何も変更していません。名前を短くして、やり直してください。`,
  escapingFile: (name) => `${name} にはフォルダの外を指すパスが含まれているため、何も変更していません。`,
  restoredTitle: "作業内容を読み込みました",
  outcomes: {
    restored: "復元しました",
    separate: "サーバ上のノートブックと内容が異なるため、この名前で復元しました",
    present: "すでに最新です",
    newer: "これより新しい作業内容がブラウザにあり、レッスンを開くとそこから再開できます",
  },
  cellsKept: (file) => `復元しました。置き換えられたセルは ${file} にあります`,
  damagedCopy:
    "ブラウザ内のコピーを読み込めません。作業内容をダウンロードしてある場合は、「ファイルから再開」をクリックしてください。",
  failed: (reason) => `理由: ${reason}`,
};

export const MESSAGES = { en, ja };
