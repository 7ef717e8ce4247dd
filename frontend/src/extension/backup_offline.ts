// Tells the learner that the server is gone or that the page is stale, and offers their work as a download.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { Dialog } from "@jupyterlab/apputils";
import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { createBox, createButton, createElement, createNotice } from "../dom";
import { isConnectionError } from "../private_api";
import { TEXTS } from "../texts";
import { MESSAGES } from "./backup_messages";
import type { Connection } from "./connection";
import type { FileGuard } from "./file_guard";
import { getLanguage } from "./notebooks";

const PROBE_INTERVAL_MS = 5000;

function createAlert(panel: NotebookPanel, title: string, text: string, ...parts: HTMLElement[]): HTMLElement {
  const notice = createNotice(text, ...parts);
  notice.prepend(createElement("strong", "", title));
  notice.classList.add("hasim-alert");
  notice.setAttribute("role", "alert");
  notice.lang = getLanguage(panel);
  return notice;
}

const createDownloadButton = (panel: NotebookPanel, download: () => void) =>
  createButton("hasim-backup-download", MESSAGES[getLanguage(panel)].download, download);

/** Offer a reload. Work on the cluster is in the kernel's journal, but edits to cells are only in the page. */
export function attachStaleNotice(panel: NotebookPanel, guard: FileGuard, download: () => void): void {
  const { context } = panel;
  const messages = MESSAGES[getLanguage(panel)];
  const readSources = () => JSON.stringify([...context.model.cells].map((cell) => cell.sharedModel.getSource()));
  let savedSources = readSources();
  let savingSources: string | null = null; // an edit during a save is not part of it
  context.saveState.connect((_, state) => {
    savingSources = state === "started" ? readSources() : null;
  }, panel);
  context.fileChanged.connect(() => {
    savedSources = savingSources ?? readSources();
  }, panel);

  const reload = createButton("hasim-reload", TEXTS[getLanguage(panel)].reload, () => {
    context.model.dirty = false; // otherwise the browser would ask about changes that cannot be saved
    location.reload();
  });
  const edits = createBox("hasim-unsaved-edits", `${messages.staleEdits} `, createDownloadButton(panel, download));
  const notice = createAlert(panel, messages.stale, messages.staleAdvice, edits, reload);
  notice.classList.add("hasim-stale");
  const update = () => {
    if (!guard.isStale) return;
    edits.hidden = readSources() === savedSources;
    if (!notice.isConnected) panel.node.append(notice);
  };
  guard.becameStale.connect(update, panel);
  context.model.contentChanged.connect(update, panel);
  update();
}

export function attachOfflineNotice(
  app: JupyterFrontEnd,
  panel: NotebookPanel,
  connection: Connection,
  download: () => void,
): void {
  const messages = MESSAGES[getLanguage(panel)];
  const notice = createAlert(panel, messages.offline, messages.advice, createDownloadButton(panel, download));
  notice.classList.add("hasim-backup-offline");
  let timer: number | undefined;

  const translate = (title: string) =>
    Dialog.translator.load("jupyterlab").__(title, PathExt.basename(panel.context.path));
  const dismiss = (dialog: Dialog<unknown>) => {
    const isExplained = notice.isConnected || connection.guard.isStale;
    if (isExplained && panel.isVisible && isConnectionError(dialog, translate)) dialog.reject();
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
    if (status === "stopped" && !isGone) await connection.guard.verify(); // another server may have answered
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
