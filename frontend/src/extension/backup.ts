// Keeps a copy of the learner's notebook in the browser, and continues from it or from a downloaded file on a new server.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { Dialog, showDialog } from "@jupyterlab/apputils";
import { PathExt } from "@jupyterlab/coreutils";
import type { INotebookContent } from "@jupyterlab/nbformat";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { UUID } from "@lumino/coreutils";
import { Signal } from "@lumino/signaling";
import { Widget } from "@lumino/widgets";
import { createBox, createButton, createElement, createNotice } from "../dom";
import { FileError, isArchive, readSavedFile, type SavedNotebook } from "./backup_archive";
import { compareCopies, hasWork, isCopyOf, parseNotebook } from "./backup_content";
import { checkCopies, isCopyForFile } from "./backup_copies";
import { downloadWork } from "./backup_download";
import { MESSAGES } from "./backup_messages";
import { attachOfflineNotice, attachStaleNotice } from "./backup_offline";
import { keepReplaced, type Outcome, type RestoreTarget, restoreNotebooks } from "./backup_restore";
import { type CopyKey, deleteCopies, listCopies, readCopy, writeCopy } from "./backup_store";
import type { Connection } from "./connection";
import { getLanguage } from "./notebooks";
import { getLaunch, getRealPath, getUser } from "./real_file";
import { getRecordState } from "./record_state";
import type { LessonUpdater } from "./updates";

const COPY_DELAY_MS = 2000;
const DOWNLOAD_COMMAND = "hasim:download-work";
const OPEN_COMMAND = "hasim:continue-from-file";
const DELETE_COMMAND = "hasim:delete-browser-copies";

const backups = new Map<Widget, Backup>();
const workRestored = new Signal<object, void>({});
let isCopyingEnabled = true;

function createKey(path: string, kernelId: string, fileTime: string): CopyKey {
  return [getUser(), getRealPath(path), kernelId, Date.now(), fileTime, getLaunch()];
}

class Backup {
  private timer: number | undefined;
  private kernelId = "";
  private notice: Widget | undefined;

  constructor(
    private readonly app: JupyterFrontEnd,
    readonly panel: NotebookPanel,
    private readonly connection: Connection,
    private readonly updater: LessonUpdater,
    private readonly restore: () => Promise<void>,
  ) {}

  get messages() {
    return MESSAGES[getLanguage(this.panel)];
  }

  private get guard() {
    return this.connection.guard;
  }

  private get model() {
    return this.panel.context.model;
  }

  /** Write the copy now if one is due. */
  async flush(): Promise<void> {
    if (this.timer === undefined) return;
    window.clearTimeout(this.timer);
    this.timer = undefined;
    if (!isCopyingEnabled || this.panel.isDisposed || !hasWork(this.model)) return;
    const { path, contentsModel } = this.panel.context;
    const key = createKey(path, this.kernelId, contentsModel?.last_modified ?? "");
    await writeCopy(key, this.model.toString()).catch(console.warn); // without storage, the download still works
  }

  /** Copy the notebook soon after each change or save, and at once when the page is hidden. */
  copyOnChange(): void {
    const flush = () => void this.flush();
    const schedule = () => {
      this.kernelId ||= this.panel.sessionContext.session?.kernel?.id ?? "";
      this.timer ??= window.setTimeout(flush, COPY_DELAY_MS);
    };
    this.model.contentChanged.connect(schedule, this.panel);
    this.model.metadataChanged.connect(schedule, this.panel);
    this.panel.context.saveState.connect((_, state) => state === "completed" && schedule(), this.panel);
    document.addEventListener("visibilitychange", flush);
    this.panel.disposed.connect(() => document.removeEventListener("visibilitychange", flush));
  }

  /** Show "Continue from file" in the toolbar until the learner starts working. The File menu always has it. */
  addToolbarButton(): void {
    if (hasWork(this.model)) return;
    // Jupyter's ToolbarButton has `aria-pressed` without a role that allows it.
    const node = createButton("hasim-backup-open", this.messages.openFile, () => this.chooseFile());
    node.title = this.messages.openFileTip;
    const button = new Widget({ node: createBox("", node) });
    const { toolbar } = this.panel;
    if (!toolbar.insertAfter("cellType", OPEN_COMMAND, button)) toolbar.addItem(OPEN_COMMAND, button);
    this.model.metadataChanged.connect(() => button.setHidden(hasWork(this.model)), button);
  }

  /** Ask whether to continue from a copy, if the server has none of the learner's work. */
  async offerCopies(): Promise<void> {
    const { panel, messages } = this;
    if (getRecordState(panel.context).unsavedJson) return; // the kernel is about to restore it
    const { path, contentsModel } = panel.context;
    const stored = await listCopies(getUser(), getRealPath(path)).catch((): CopyKey[] => []);
    const copies = stored.filter((key) => isCopyForFile(key, contentsModel));
    if (!copies.length || panel.isDisposed || hasWork(this.model)) return;
    await panel.sessionContext.ready;
    if (!(await this.guard.verify())) return;
    // After a reload, the kernel still has the work, even if the notebook was not saved.
    if (panel.isDisposed || copies.some(([, , id]) => id === panel.sessionContext.session?.kernel?.id)) return;

    const format = new Intl.DateTimeFormat(getLanguage(panel), { dateStyle: "full", timeStyle: "short" });
    const select = createElement("select", "");
    select.append(...copies.map(([, , , savedAt]) => new Option(format.format(savedAt))));
    const label = createElement("label", "", `${messages.savedAt} `);
    label.append(copies.length > 1 ? select : select.value);
    const name = createElement("strong", "", PathExt.basename(panel.context.path));
    const { button } = await showDialog({
      title: messages.offerTitle,
      body: new Widget({ node: createBox("hasim-backup-offer", createElement("p", "", messages.offer), name, label) }),
      buttons: [
        Dialog.cancelButton({ label: messages.deleteCopy, actions: ["delete"], className: "hasim-backup-delete" }),
        Dialog.cancelButton({ label: messages.decline, className: "hasim-backup-decline" }),
        Dialog.okButton({ label: messages.continue, className: "hasim-backup-continue" }),
      ],
      hasClose: false,
    });
    const copy = copies[select.selectedIndex];
    if (button.actions.includes("delete")) {
      await deleteCopies([copy]);
      await this.offerCopies();
    } else if (button.accept) {
      const notebook = parseNotebook(await readCopy(copy));
      if (!notebook) return this.showError(messages.damagedCopy);
      await this.continueFrom(notebook, panel.context.path);
    }
  }

  readonly download = () => void this.downloadAndList().catch(this.reportFailure);

  /** Download the work, and list the notebooks above this one. A dialog would hide the notice of a lost server. */
  private async downloadAndList(): Promise<void> {
    const { app, connection, messages, panel } = this;
    this.notice?.dispose();
    const openPanels = [...backups.values()].map((backup) => backup.panel);
    const { name, paths, hasServer } = await downloadWork(panel, openPanels, connection, app.serviceManager.contents);
    const folder = PathExt.dirname(panel.context.path);
    const notebooks = paths.map((path) => PathExt.relative(folder, path).replace(/\.ipynb$/, ""));
    this.showNotice(messages.downloaded(name, notebooks) + (hasServer ? "" : messages.withoutServer));
  }

  private showNotice(text: string): void {
    const close = createButton("", this.messages.close, () => this.notice?.dispose());
    this.notice?.dispose();
    this.notice = new Widget({ node: createNotice(text, close) });
    this.notice.addClass("hasim-backup-result");
    this.panel.contentHeader.addWidget(this.notice);
  }

  /** Safari extracts an archive after downloading it, so the learner can choose several files. */
  chooseFile(): void {
    const options = { type: "file", accept: ".zip,.ipynb", multiple: true };
    const input = Object.assign(document.createElement("input"), options);
    input.onchange = () => this.openFiles([...(input.files ?? [])]).catch(this.reportFailure);
    input.click();
  }

  /** Continue from the files, or change nothing if any of them cannot be used. */
  private async openFiles(files: File[]): Promise<void> {
    const notebooks: SavedNotebook[] = [];
    for (const file of files) {
      try {
        notebooks.push(...(await readSavedFile(file)));
      } catch (error) {
        if (!(error instanceof FileError)) throw error;
        return this.showError(this.messages[error.reason](file.name));
      }
    }
    if (files.length > 1 || files.some(isArchive)) await this.continueFromAll(notebooks);
    else if (notebooks.length) await this.continueFrom(notebooks[0].content, notebooks[0].path);
  }

  /** Put each notebook in its place, and list what became of it. */
  private async continueFromAll(notebooks: SavedNotebook[]): Promise<void> {
    if (await this.confirmServer()) await this.showOutcomes(await this.putInPlace(notebooks));
  }

  private get target(): RestoreTarget {
    return {
      contents: this.app.serviceManager.contents,
      folder: PathExt.dirname(this.panel.context.path),
      findOpen: (path) => [...backups.values()].find((each) => each.panel.context.path === path)?.describe(),
      keepCopy: (path, content) => this.keepCopy(path, content).catch(console.warn),
      backUp: (path, content) => this.backUp(path, content),
    };
  }

  private async putInPlace(notebooks: SavedNotebook[]): Promise<Outcome[]> {
    const outcomes = await restoreNotebooks(this.target, notebooks);
    this.app.shell.activateById(this.panel.id);
    workRestored.emit();
    return outcomes;
  }

  private formatOutcome({ path, kind, replacedPath }: Outcome): string {
    const { messages, panel } = this;
    const text = replacedPath ? messages.cellsKept(PathExt.basename(replacedPath)) : messages.outcomes[kind];
    return `${PathExt.relative(PathExt.dirname(panel.context.path), path)}: ${text}`;
  }

  private async showOutcomes(outcomes: Outcome[]): Promise<void> {
    const { messages } = this;
    const list = createElement("ul", "hasim-backup-outcomes");
    list.append(...outcomes.map((outcome) => createElement("li", "", this.formatOutcome(outcome))));
    const body = new Widget({ node: createBox("", list) });
    await showDialog({ title: messages.restoredTitle, body, buttons: [Dialog.okButton({ label: messages.close })] });
  }

  /** Return the content of this notebook, and a function that replaces it. */
  private describe() {
    const load = async ({ content, path }: SavedNotebook) => {
      this.app.shell.activateById(this.panel.id);
      await this.panel.sessionContext.ready;
      return this.load(await this.updater.updateContent(content, path));
    };
    return { content: this.model.sharedModel.toJSON(), load };
  }

  /** Copy a notebook that is not open to the browser, so that the index counts it and the next download has it. */
  private async keepCopy(path: string, content: INotebookContent): Promise<void> {
    if (!isCopyingEnabled || !hasWork(content)) return;
    const file = await this.app.serviceManager.contents.get(path, { content: false });
    await writeCopy(createKey(path, UUID.uuid4(), file.last_modified), JSON.stringify(content));
  }

  /** Have the kernel write the backup, because the server refuses hidden files. */
  private async backUp(path: string, content: INotebookContent): Promise<boolean> {
    const relativePath = PathExt.relative(this.target.folder, path);
    await this.panel.sessionContext.ready;
    this.connection.sendNotebook(content);
    return !!(await this.connection.request("keep_replaced_notebook", relativePath));
  }

  /** Return whether the page may write to its server. A stale page already says why it may not. */
  private async confirmServer(): Promise<boolean> {
    if (await this.guard.confirmServer()) return true;
    if (!this.guard.isStale) await this.showError(this.messages.offline);
    return false;
  }

  /** Load earlier work into this panel. If the panel has other work or another lesson, open the work in its place. */
  private async continueFrom(saved: INotebookContent, name: string): Promise<void> {
    await this.panel.sessionContext.ready;
    if (!(await this.confirmServer())) return;
    const notebook = await this.updater.updateContent(saved, name);
    const current = this.model.sharedModel.toJSON();
    if (isCopyOf(notebook, current) && compareCopies(notebook, current) === "replace") {
      const { path } = this.panel.context;
      const replacedPath = await this.load(notebook);
      if (replacedPath) this.showNotice(this.formatOutcome({ path, kind: "restored", replacedPath }));
      return;
    }
    const [outcome] = await this.putInPlace([{ path: name, content: notebook }]);
    await this.app.commands.execute("docmanager:open", { path: outcome.path });
    if (outcome.kind === "present" || outcome.replacedPath) await this.showOutcomes([outcome]);
  }

  /** Replace this notebook with one that has all its work. If that would lose a cell, return the file that keeps it. */
  private async load(notebook: INotebookContent): Promise<string | undefined> {
    const { context } = this.panel;
    const current = { path: context.path, content: this.model.sharedModel.toJSON() };
    const replacedPath = await keepReplaced(this.target, current, notebook);
    getRecordState(context).load(notebook);
    await this.restore();
    this.panel.activate();
    return replacedPath;
  }

  async deleteAllCopies(): Promise<void> {
    const { messages } = this;
    const buttons = [Dialog.cancelButton({ label: messages.cancel }), Dialog.warnButton({ label: messages.delete })];
    const { button } = await showDialog({ title: messages.deleteTitle, body: messages.deleteBody, buttons });
    if (!button.accept) return;
    isCopyingEnabled = false;
    await listCopies(getUser()).then(deleteCopies).catch(this.reportFailure);
  }

  readonly reportFailure = (error: unknown) => this.showError(this.messages.failed(String(error)));

  private async showError(body: string): Promise<void> {
    const { errorTitle: title, close: label } = this.messages;
    await showDialog({ title, body, buttons: [Dialog.okButton({ label })] });
  }
}

/** Bring the browser's copy of a notebook up to date. */
export async function flushBackup(panel: NotebookPanel): Promise<void> {
  await backups.get(panel)?.flush();
}

/** Call a function whenever notebooks have been restored from an archive, until a panel is closed. */
export function onWorkRestored(panel: NotebookPanel, callback: () => unknown): void {
  workRestored.connect(callback, panel);
}

/** Add the commands that the extension's schema places in the File menu. */
function addCommands({ commands, shell }: JupyterFrontEnd): void {
  const getCurrent = () => (shell.currentWidget ? backups.get(shell.currentWidget) : undefined);
  const isVisible = () => getCurrent() !== undefined;
  commands.addCommand(DOWNLOAD_COMMAND, {
    label: () => getCurrent()?.messages.downloadMenu ?? "",
    execute: () => getCurrent()?.download(),
    isVisible,
  });
  commands.addCommand(OPEN_COMMAND, {
    label: () => getCurrent()?.messages.openFileMenu ?? "",
    execute: () => getCurrent()?.chooseFile(),
    isVisible,
  });
  commands.addCommand(DELETE_COMMAND, {
    label: () => getCurrent()?.messages.deleteMenu ?? "",
    execute: () => getCurrent()?.deleteAllCopies(),
    isVisible,
  });
}

/** Protect the work in a loaded notebook. Resolves when there is no copy to offer, or the learner has answered. */
export async function attachBackup(
  app: JupyterFrontEnd,
  panel: NotebookPanel,
  connection: Connection,
  updater: LessonUpdater,
  restore: () => Promise<void>,
): Promise<void> {
  const backup = new Backup(app, panel, connection, updater, restore);
  backups.set(panel, backup);
  panel.disposed.connect(() => backups.delete(panel));
  if (!app.commands.hasCommand(OPEN_COMMAND)) addCommands(app);
  attachOfflineNotice(app, panel, connection, backup.download);
  attachStaleNotice(panel, connection.guard, backup.download);
  void checkCopies(app.serviceManager.contents);
  backup.copyOnChange();
  backup.addToolbarButton();
  await backup.offerCopies().catch(backup.reportFailure);
}
