// File > Remove My Work, which makes a used notebook fit to hand out, and the notice that offers it.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import { Dialog, showDialog } from "@jupyterlab/apputils";
import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { Widget } from "@lumino/widgets";
import { createButton, createNotice } from "../dom";
import { hasWork, removeOutputs, removeWork } from "./backup_content";
import { MESSAGES } from "./backup_messages";
import { deleteCopies, listCopies } from "./backup_store";
import type { Connection } from "./connection";
import { isOriginal } from "./lesson_flow";
import { getLanguage, isBuiltLesson, isRunning, listOutputs } from "./notebooks";
import { getLaunch, getRealPath, getUser } from "./real_file";
import { getRecordState } from "./record_state";

const REMOVE_COMMAND = "hasim:remove-work";

const removers = new WeakMap<Widget, WorkRemover>();

class WorkRemover {
  private notice: Widget | undefined;
  private hadOutputs = false;

  constructor(
    private readonly panel: NotebookPanel,
    private readonly connection: Connection,
  ) {}

  get messages() {
    return MESSAGES[getLanguage(this.panel)];
  }

  /** Say that the work is still there if the last output has just gone. A cell that runs again clears its own. */
  checkOutputs(): void {
    const { panel, messages } = this;
    if (panel.isDisposed || panel.content.widgets.some(isRunning)) return;
    const { model } = panel.context;
    const hasOutputs = listOutputs(model).length > 0;
    if (this.hadOutputs && !hasOutputs && hasWork(model))
      this.showNotice(messages.workRemains, createButton("hasim-remove-work", messages.remove, this.start));
    this.hadOutputs = hasOutputs;
  }

  readonly start = () => void this.confirm().catch((error) => this.showNotice(this.messages.failed(String(error))));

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
    const content = context.model.sharedModel.toJSON();
    const reply = await connection.request("remove_work", PathExt.basename(context.path), removeOutputs(content));
    if (!reply) return this.showNotice(messages.notRemoved);

    getRecordState(context).load(removeWork(content, cellIds));
    await context.sessionContext.restartKernel(); // its Boards and variables still have the work
    // Download My Work would include these. The copies from other launches of Binder may be other people's.
    const copies = await listCopies(getUser(), getRealPath(context.path)).catch(() => []);
    await deleteCopies(copies.filter(([, , , , , launch = ""]) => launch === getLaunch()));
    await context.save();
    this.showNotice(messages.removed(reply.backup));
  }

  private showNotice(text: string, ...buttons: HTMLElement[]): void {
    const close = createButton("", this.messages.close, () => this.notice?.dispose());
    this.notice?.dispose();
    this.notice = new Widget({ node: createNotice(text, ...buttons, close) });
    this.notice.addClass("hasim-backup-result");
    this.panel.contentHeader.addWidget(this.notice);
  }
}

export function attachWorkRemoval({ commands, shell }: JupyterFrontEnd, panel: NotebookPanel, connection: Connection) {
  const remover = new WorkRemover(panel, connection);
  removers.set(panel, remover);
  remover.checkOutputs();
  panel.context.model.contentChanged.connect(() => setTimeout(() => remover.checkOutputs()), panel);
  if (commands.hasCommand(REMOVE_COMMAND)) return;
  const getCurrent = () => (shell.currentWidget ? removers.get(shell.currentWidget) : undefined);
  commands.addCommand(REMOVE_COMMAND, {
    label: () => getCurrent()?.messages.removeMenu ?? "",
    execute: () => getCurrent()?.start(),
    isVisible: () => getCurrent() !== undefined,
  });
}
