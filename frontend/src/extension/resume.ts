// Brings a lesson back to where the learner left it: when it opens, and at the first action after its kernel has ended.
// Starting a kernel any sooner would keep the server from freeing the idle ones.
// No cell is executed. The kernel rebuilds the Boards and the open card from the record and from what the cells name.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { Cell } from "@jupyterlab/cells";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { Signal } from "@lumino/signaling";
import type { KernelReport } from "../generated/messages";
import { isCardKind, rememberKind } from "./cell_kinds";
import type { Connection } from "./connection";
import { isOriginal, type LessonFlow, readProgress } from "./lesson_flow";
import { showCell } from "./notebook_state";
import { getSource, isBuiltLesson, isCodeCell, listOutputs, waitUntilInFront } from "./notebooks";
import { RECORD_KEY } from "./record";
import { readBoardCells } from "./screen";
import { INTERRUPTED_KEY, type Interruption } from "./unsaved_work";

const ACTION_EVENTS = ["pointerdown", "keydown", "wheel"];

export class Resumer {
  /** What happens without a simulation. It is `manual` if only the user's own code can restore one. */
  status: "loading" | "paused" | "manual";
  readonly statusChanged = new Signal<this, void>(this);
  private isDue = false;
  private pending: Promise<void> = Promise.resolve();

  constructor(
    private readonly app: JupyterFrontEnd,
    private readonly panel: NotebookPanel,
    private readonly connection: Connection,
    private readonly flow: LessonFlow,
  ) {
    this.status = this.isCoursePage ? "loading" : "manual";
    connection.kernelEnded.connect(() => {
      this.isDue = true;
    });
    flow.wake = () => this.wake();
    for (const type of ACTION_EVENTS)
      panel.node.addEventListener(type, () => void this.wake(), { capture: true, passive: true });
  }

  private get isCoursePage(): boolean {
    return this.flow.isLesson || isBuiltLesson(this.panel);
  }

  private get cells(): Cell[] {
    return this.panel.content.widgets.filter(({ model }) => isCodeCell(model));
  }

  /** Resume a notebook that has just been opened, after `ready` and after `update`, which tells whether it changed. */
  async open(ready: Promise<void>, update: Promise<boolean>): Promise<void> {
    const { app, panel } = this;
    const [isUpdated] = await Promise.all([update, ready, panel.sessionContext.ready, panel.revealed]);
    if (!panel.isVisible) await waitUntilInFront(app, panel);
    await this.enqueue(() => this.resume(isUpdated));
  }

  /** Replace the simulation with the one in the notebook's record, and show the place where it was left. */
  restore(): Promise<void> {
    return this.enqueue(async () => {
      await this.connection.ensureKernel();
      this.connection.sendHandshake();
      const hasResumed = this.isCoursePage && (await this.rebuild(true));
      if (this.panel.isDisposed) return hasResumed;
      const lastOutput = listOutputs(this.panel.context.model).at(-1);
      showCell(this.panel, this.flow.findCurrent()?.model.id ?? lastOutput?.cell.id);
      return hasResumed;
    });
  }

  /** Select the cell that opened the front Board, which the user has to run. */
  showBoardCell(): void {
    showCell(this.panel, (this.findFrontCell() ?? this.cells[0])?.model.id);
    this.panel.content.activate();
    this.connection.ensureKernel().catch(console.warn); // otherwise Jupyter would ask which kernel to start
  }

  /** Ask the kernel for its state and for the kinds of the cells. From then on, no Python code is hidden. */
  async requestReport(): Promise<KernelReport | undefined> {
    const sources = this.cells.map(getSource);
    const report = await this.connection.request("report_state", sources);
    if (!report || this.panel.isDisposed) return;
    for (const [index, source] of sources.entries()) rememberKind(source, report.kinds[index] ?? "python");
    this.flow.update();
    return report;
  }

  /** Resume if the kernel has ended. Resolves when the notebook is ready to run a cell. */
  private wake(): Promise<void> {
    const canResume = this.isDue && this.status === "paused" && !this.connection.isCutOff;
    return canResume ? this.enqueue(() => this.resume()) : this.pending;
  }

  /** Run an attempt after the previous one. An attempt returns false if the user must run a cell. */
  private enqueue(attempt: () => Promise<boolean>): Promise<void> {
    this.isDue = false;
    this.setStatus("loading");
    this.pending = this.pending
      .then(attempt)
      .catch(console.warn)
      .then((hasResumed) => this.setStatus(hasResumed && this.isCoursePage ? "paused" : "manual"));
    return this.pending;
  }

  private setStatus(status: Resumer["status"]): void {
    this.status = status;
    this.flow.isResuming = status === "loading";
    this.statusChanged.emit();
  }

  private async resume(isUpdated = false): Promise<boolean> {
    if (this.panel.isDisposed || !this.isCoursePage) return true;
    if (!this.hasBegun()) {
      await this.requestReport();
      return true;
    }
    await this.connection.ensureKernel();
    return this.rebuild(isUpdated);
  }

  /** Bring back the Boards, unless the kernel has them and they are up to date, and then the open card. */
  private async rebuild(isKernelOutdated: boolean): Promise<boolean> {
    const { cells, connection, flow } = this;
    const report = await this.requestReport();
    if (!report) return true; // the kernel has ended again
    this.updateCopies(report.copies);
    const isData = (cell: Cell) => !!report.kinds[cells.indexOf(cell)];
    const needsBoards = isKernelOutdated || !report.has_boards;
    const front = this.findFrontCell();
    if (needsBoards) {
      const [first, ...others] = this.listReopenedCells(front);
      if (!first || !isData(first)) return false;
      await flow.open(first, { hasim_resuming: true });
      if (hasFailed(first)) return false; // a later cell would only replace its saved card with an error
      for (const cell of others) {
        if (isData(cell)) await flow.open(cell, { hasim_resuming: true });
        else connection.call("reopen_board", cell.model.id);
      }
    }
    const repeated = await this.repeatInterrupted(isData);
    await this.reopenCard((cell) => cell !== repeated && isData(cell), isKernelOutdated ? {} : report.copies);
    if (needsBoards && front && !repeated) connection.call("finish_resuming", front.model.id);
    return true;
  }

  private hasBegun(): boolean {
    const { model } = this.panel.context;
    if (readBoardCells(model).all.length || this.cells.some(isOpenPage)) return true;
    if (this.cells.some((cell) => cell.model.getMetadata(INTERRUPTED_KEY))) return true;
    // The output of a set-up cell is missing while that cell is being run again.
    return !!model.getMetadata(RECORD_KEY) && this.flow.isLesson && readProgress(this.cells[0]).state === "new";
  }

  /** Return the cell of the front Board. If the record names none, it is that of the card which the page shows. */
  private findFrontCell(): Cell | undefined {
    const { all, front } = readBoardCells(this.panel.context.model);
    const origins = this.cells.filter(({ model }) => all.includes(model.id));
    const current = this.flow.findCurrent();
    const before = current
      ? origins.filter((cell) => this.cells.indexOf(cell) <= this.cells.indexOf(current))
      : origins;
    const shown = before.findLast((cell) => cell === current || readProgress(cell).kind !== "exercise");
    return origins.find(({ model }) => model.id === front) ?? shown ?? origins.at(-1);
  }

  /** List the set-up cell, or else the cell of the first Board, then that of the front Board, and then the others. */
  private listReopenedCells(front: Cell | undefined): Cell[] {
    const { cells, flow } = this;
    const { all } = readBoardCells(this.panel.context.model);
    const shown = cells.filter((cell) => {
      const { kind, state } = readProgress(cell);
      // The card of a project has no Board of its own, and a task whose output was cleared has its button again.
      return kind === "exercise" ? state !== "new" : all.includes(cell.model.id) || isOpenPage(cell);
    });
    const first = flow.isLesson ? cells[0] : shown[0];
    return [...new Set([first, ...shown.filter((cell) => cell === front), ...shown])];
  }

  /** Catch up with the cards that changed while no page was listening. The lesson reads its progress from the copies. */
  private updateCopies(copies: KernelReport["copies"]): void {
    for (const { cell, index, output } of listOutputs(this.panel.context.model)) {
      const html = copies[String(output.metadata.hasim_display_id)];
      if (!html || html === output.data["text/html"]) continue;
      cell.outputs.set(index, { ...output.toJSON(), data: { "text/plain": "", "text/html": html } });
    }
  }

  /** Repeat the learner's last click on a cell if its result never reached the notebook, and return that cell. */
  private async repeatInterrupted(canOpen: (cell: Cell) => boolean): Promise<Cell | undefined> {
    if (this.panel.isDisposed) return;
    const marked = this.cells.filter(({ model }) => model.getMetadata(INTERRUPTED_KEY));
    const cell = marked.at(-1);
    if (!cell || !isCodeCell(cell.model)) return;
    const { answer }: Interruption = cell.model.getMetadata(INTERRUPTED_KEY);
    for (const { model } of marked) model.deleteMetadata(INTERRUPTED_KEY);
    const { kind, state } = readProgress(cell);
    const isUnfinished = answer ? state === "open" : !cell.model.executionCount;
    if (!isUnfinished || !canOpen(cell)) return;
    if (answer) await this.flow.open(cell, { hasim_answer: answer });
    else await this.flow.open(cell, { hasim_unrequested: isCardKind(kind), hasim_resuming: kind === "setup" });
    return cell;
  }

  /** Open the card at which the lesson waits, unless the kernel still has it. */
  private async reopenCard(canOpen: (cell: Cell) => boolean, copies: KernelReport["copies"]): Promise<void> {
    const { flow, panel } = this;
    if (panel.isDisposed) return;
    flow.allowOpening();
    const { stop } = flow;
    if (!flow.isLesson || !stop || readProgress(stop).state !== "open" || !canOpen(stop)) return;
    const isInKernel = listOutputs(panel.context.model).some(
      ({ cell, output }) => cell === stop.model && String(output.metadata.hasim_display_id) in copies,
    );
    if (isInKernel) return;
    if (flow.isOnScreen(stop)) flow.keepInView(stop); // the live card is taller than its saved copy
    await flow.open(stop, { hasim_unrequested: true });
  }
}

/** Whether a cell is a page of its own with an open card, as each half of the short test is. */
function isOpenPage(cell: Cell): boolean {
  const { kind, state } = readProgress(cell);
  return isOriginal(cell) && kind === "setup" && state === "open";
}

function hasFailed({ model }: Cell): boolean {
  if (!model || !isCodeCell(model)) return false;
  // IPython prints a UsageError, such as that for a missing lesson file, as plain text.
  const outputs = model.outputs.toJSON();
  return outputs.some(({ output_type, text }) => output_type === "error" || String(text).startsWith("UsageError:"));
}
