// File > Remove My Work, which makes a used notebook fit to hand out, and its undoing. See `hasim.lab.removed_work`.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { Dialog, showDialog } from "@jupyterlab/apputils";
import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { Widget } from "@lumino/widgets";
import { createButton, createNotice } from "../dom";
import type { RemovalReport } from "../generated/messages";
import { afterLoading } from "../private_api";
import { DELETED_CELLS_KEY, hasWork, parseNotebook, removeWork, restoreWork } from "./backup_content";
import { MESSAGES } from "./backup_messages";
import { deleteCopies, listCopies } from "./backup_store";
import type { Connection } from "./connection";
import { isOriginal } from "./lesson_flow";
import { getLanguage, isBuiltLesson, isRunning, listOutputs } from "./notebooks";
import { getLaunch, getRealPath, getUser, isLite } from "./real_file";
import { getRecordState } from "./record_state";

const REMOVE_COMMAND = "hasim:remove-work";
const RESTORE_COMMAND = "hasim:restore-work";

const removers = new WeakMap<Widget, WorkRemover>();

class WorkRemover {
  canRestore = false;
  private isBusy = false;
  private notice: Widget | undefined;
  private hadOutputs = false;

  constructor(
    private readonly panel: NotebookPanel,
    private readonly connection: Connection,
    private readonly resume: () => Promise<void>,
  ) {
    afterLoading(panel.context.model, () => {
      this.hadOutputs = false; // an update can close every task, and the learner has then cleared nothing
    });
  }

  get messages() {
    return MESSAGES[getLanguage(this.panel)];
  }

  private get fileName(): string {
    return PathExt.basename(this.panel.context.path);
  }

  /** Offer to undo a removal from before the page was loaded. */
  async checkRemoval(): Promise<void> {
    await this.panel.sessionContext.ready;
    const report = await this.connection.request("report_removal", this.fileName);
    if (!report || this.panel.isDisposed) return;
    this.canRestore = report.can_restore;
    if (report.can_restore && report.is_unread && !hasWork(this.panel.context.model)) this.offerUndo();
  }

  /** Say that the work is still there if the last output has just gone. A cell that runs again clears its own. */
  checkOutputs(): void {
    const { panel, messages } = this;
    if (panel.isDisposed || panel.content.widgets.some(isRunning)) return;
    const { model } = panel.context;
    const hasOutputs = listOutputs(model).length > 0;
    if (this.hadOutputs && !hasOutputs && hasWork(model) && !this.isBusy)
      this.showNotice(messages.workRemains, createButton("hasim-remove-work", messages.remove, this.start));
    this.hadOutputs = hasOutputs;
  }

  readonly start = () => void this.runAlone(() => this.confirm());
  readonly undo = () => void this.runAlone(() => this.restore());

  /** Ignore a second click while an action is under way. */
  private async runAlone(action: () => Promise<void>): Promise<void> {
    if (this.isBusy) return;
    this.isBusy = true;
    await action().catch((error) => this.showNotice(this.messages.failed(String(error))));
    this.isBusy = false;
  }

  private async confirm(): Promise<void> {
    const { panel, messages } = this;
    // In a lesson, such cells usually hold the commands that solved it. Any other notebook has only such cells.
    const added = isBuiltLesson(panel) ? panel.content.widgets.filter((cell) => !isOriginal(cell)) : [];
    const addedIds = added.filter(({ model }) => model.type === "code").map(({ model }) => model.id);
    const { button, isChecked } = await showDialog({
      title: messages.removeTitle,
      body: messages.removeBody,
      checkbox: addedIds.length ? { label: messages.removeCells(addedIds.length), checked: true } : null,
      buttons: [Dialog.cancelButton({ label: messages.cancel }), Dialog.warnButton({ label: messages.remove })],
      defaultButton: 0,
    });
    if (button.accept) await this.remove(isChecked ? addedIds : []);
  }

  private async remove(cellIds: string[]): Promise<void> {
    const { panel, connection, messages } = this;
    const { context } = panel;
    if (!(await connection.guard.confirmServer())) return this.showNotice(messages.notRemoved);
    await connection.ensureKernel();
    // A second removal from a blank notebook must not get in the way of undoing the first.
    const isBlank = !hasWork(context.model) && !cellIds.length && !listOutputs(context.model).length;
    if (!(isBlank && this.canRestore) && !(await this.setAside(cellIds, false)))
      return this.showNotice(messages.notRemoved);
    this.canRestore = true;

    getRecordState(context).load(removeWork(context.model.sharedModel.toJSON(), cellIds));
    await context.sessionContext.restartKernel(); // its Boards and variables still have the work
    // Download My Work would include these. The copies from other launches of Binder may be other people's.
    const copies = await listCopies(getUser(), getRealPath(context.path)).catch(() => []);
    await deleteCopies(copies.filter(([, , , , , launch = ""]) => launch === getLaunch()));
    await context.save();
    for (const { id } of await context.listCheckpoints()) await context.deleteCheckpoint(id);
    this.offerUndo();
  }

  /** Have the kernel back up the notebook and forget its work. The result is undefined if it could not. */
  private setAside(cellIds: string[], isDisplaced: boolean): Promise<RemovalReport | undefined> {
    const content = this.panel.context.model.sharedModel.toJSON();
    this.connection.sendNotebook({ ...content, metadata: { ...content.metadata, [DELETED_CELLS_KEY]: cellIds } });
    return this.connection.request("remove_work", this.fileName, isDisplaced);
  }

  /** Bring back the work that was removed last. Any work since then takes its place among the backups. */
  private async restore(): Promise<void> {
    const { panel, connection, messages, fileName } = this;
    const { context } = panel;
    const fail = () => this.showNotice(messages.notRestored);
    if (!(await connection.guard.confirmServer())) return fail();
    await connection.ensureKernel();
    const removal = await connection.request("read_removal", fileName);
    const checked = removal && parseNotebook(removal.text);
    if (!removal || !checked) return fail();
    // The outputs keep their trust, except in JupyterLite, whose backups are in the notebook's untrusted folder.
    const saved = isLite() ? checked : JSON.parse(removal.text);
    const hasNewWork = hasWork(context.model);
    if (hasNewWork && !(await this.setAside([], true))) return fail();
    const hasAutosaves = !!(await connection.request("restore_autosaves", fileName, removal.number));

    getRecordState(context).load(restoreWork(context.model.sharedModel.toJSON(), saved));
    await this.resume();
    await context.save();
    // A stale page does not save, and then the backup is still the only copy.
    if (hasAutosaves && (await connection.guard.confirmServer()))
      this.canRestore = (await connection.request("discard_removal", fileName, removal.number))?.can_restore ?? true;
    this.showNotice(hasNewWork ? messages.exchanged : messages.restored);
  }

  private offerUndo(): void {
    const undo = createButton("hasim-undo-removal", this.messages.undo, this.undo);
    this.showNotice(this.messages.removed, undo, () => this.connection.call("dismiss_removal", this.fileName));
  }

  private showNotice(text: string, action?: HTMLElement, onClose?: () => void): void {
    const close = createButton("", this.messages.close, () => {
      this.notice?.dispose();
      onClose?.();
    });
    this.notice?.dispose();
    this.notice = new Widget({ node: createNotice(text, ...(action ? [action] : []), close) });
    this.notice.addClass("hasim-backup-result");
    this.panel.contentHeader.addWidget(this.notice);
  }
}

/** Add the commands. `resume` rebuilds the Boards from the notebook's record. */
export function attachWorkRemoval(
  { commands, shell }: JupyterFrontEnd,
  panel: NotebookPanel,
  connection: Connection,
  resume: () => Promise<void>,
) {
  const remover = new WorkRemover(panel, connection, resume);
  removers.set(panel, remover);
  remover.checkOutputs();
  remover.checkRemoval().catch(console.warn);
  panel.context.model.contentChanged.connect(() => setTimeout(() => remover.checkOutputs()), panel);
  if (commands.hasCommand(REMOVE_COMMAND)) return;
  const getCurrent = () => (shell.currentWidget ? removers.get(shell.currentWidget) : undefined);
  commands.addCommand(REMOVE_COMMAND, {
    label: () => getCurrent()?.messages.removeMenu ?? "",
    execute: () => getCurrent()?.start(),
    isVisible: () => getCurrent() !== undefined,
  });
  commands.addCommand(RESTORE_COMMAND, {
    label: () => getCurrent()?.messages.restoreMenu ?? "",
    execute: () => getCurrent()?.undo(),
    isVisible: () => !!getCurrent()?.canRestore,
  });
}
