// Tells the learner that the server is gone, and offers the notebook as a download.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { Dialog } from "@jupyterlab/apputils";
import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { createButton, createElement, createNotice } from "../dom";
import { isConnectionError } from "../private_api";
import { MESSAGES } from "./backup_messages";
import type { Connection } from "./connection";
import { getLanguage } from "./notebooks";

const PROBE_INTERVAL_MS = 5000;
const DOWNLOAD_TIMEOUT_MS = 60_000;

function downloadNotebook({ context }: NotebookPanel): void {
  const href = URL.createObjectURL(new Blob([context.model.toString()], { type: "application/x-ipynb+json" }));
  Object.assign(document.createElement("a"), { href, download: PathExt.basename(context.path) }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_TIMEOUT_MS);
}

export function attachOfflineNotice(app: JupyterFrontEnd, panel: NotebookPanel, connection: Connection): void {
  const messages = MESSAGES[getLanguage(panel)];
  const button = createButton("hasim-backup-download", messages.download, () => downloadNotebook(panel));
  const notice = createNotice(messages.advice, button);
  notice.prepend(createElement("strong", "", messages.offline));
  notice.classList.add("hasim-backup-offline");
  notice.setAttribute("role", "alert");
  notice.lang = getLanguage(panel);
  let timer: number | undefined;

  const translate = (title: string) =>
    Dialog.translator.load("jupyterlab").__(title, PathExt.basename(panel.context.path));
  const dismiss = (dialog: Dialog<unknown>) => {
    if (notice.isConnected && panel.isVisible && isConnectionError(dialog, translate)) dialog.reject();
  };
  const onDialogAdded = (_: unknown, dialog: Dialog<unknown>) => {
    // A plain text dialog has a label, so it never has to appear. Others are recognized when their title is rendered.
    queueMicrotask(() => dismiss(dialog));
    new MutationObserver(() => dismiss(dialog)).observe(dialog.node, { childList: true, subtree: true });
  };

  const probeServer = () =>
    app.serviceManager.contents.get("", { content: false }).then(
      () => true,
      () => false,
    );

  const update = async () => {
    const { status } = connection;
    // Binder may stop an idle kernel before it stops the server.
    const isGone = status === "offline" || (status === "stopped" && !(await probeServer()));
    if (panel.isDisposed || status !== connection.status) return;
    window.clearTimeout(timer);
    if (isGone) timer = window.setTimeout(update, PROBE_INTERVAL_MS);
    panel.toggleClass("hasim-server-gone", isGone);
    if (!isGone) return notice.remove();
    if (!notice.isConnected) panel.node.append(notice);
    Dialog.tracker.forEach(dismiss);
  };

  // Disposing of the panel disconnects these.
  Dialog.tracker.widgetAdded.connect(onDialogAdded, panel);
  connection.statusChanged.connect(update, panel);
  app.serviceManager.connectionFailure.connect(update, panel);
  void update();
}
