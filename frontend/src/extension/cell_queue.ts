// Tracks the cells that the kernel has yet to finish, to tell Run All from a cell that the learner watches.

import type { NotebookPanel } from "@jupyterlab/notebook";
import type { Kernel } from "@jupyterlab/services";
import type { Connection } from "./connection";

/** The class of a cell whose result the learner sees on the Board. dock.css hides its copy of the plots. */
const WATCHED_CLASS = "hasim-watched";

export class CellQueue {
  /** The ID of each unfinished cell, by the ID of its request. */
  private readonly pending = new Map<string, string>();
  private isBatch = false;

  constructor(
    private readonly panel: NotebookPanel,
    connection: Connection,
    private readonly onBatchFinished: () => void,
  ) {
    const listen = () => connection.kernel?.anyMessage.connect(this.onMessage, this);
    listen();
    panel.sessionContext.kernelChanged.connect(listen);
    connection.kernelEnded.connect(() => this.pending.clear());
  }

  get isEmpty(): boolean {
    return !this.pending.size;
  }

  private onMessage(_: unknown, { msg }: Kernel.IAnyMessageArgs): void {
    const { header, parent_header: parent, metadata } = msg;
    if (header.msg_type === "execute_request" && typeof metadata.cellId === "string") {
      this.add(header.msg_id, metadata.cellId);
    } else if (header.msg_type === "execute_reply" && this.pending.delete(parent.msg_id)) {
      if (this.isBatch && this.isEmpty) this.onBatchFinished();
    }
  }

  private add(requestId: string, cellId: string): void {
    const overtaken = new Set(this.pending.values()); // the Board will not pause at their results
    this.isBatch = !this.isEmpty;
    this.pending.set(requestId, cellId);
    for (const cell of this.panel.content.widgets) {
      if (cell.model.id === cellId) cell.addClass(WATCHED_CLASS);
      else if (overtaken.has(cell.model.id)) cell.removeClass(WATCHED_CLASS);
    }
  }
}
