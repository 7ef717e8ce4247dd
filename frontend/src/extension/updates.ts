// Brings a lesson up to its installed version when it is opened. See `hasim.course.lessons.updates`.

import type { ICell, INotebookContent, IOutput } from "@jupyterlab/nbformat";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { Widget } from "@lumino/widgets";
import { createButton, createNotice } from "../dom";
import type { RecordData } from "../generated/messages";
import { TEXTS } from "../texts";
import type { Connection } from "./connection";
import { type LessonFlow, readProgress } from "./lesson_flow";
import { showCell } from "./notebook_state";
import { getLanguage } from "./notebooks";
import { RECORD_KEY } from "./record_state";

const BASE_KEY = "hasim_base";
const NOTE_KEY = "hasim_update";

export interface LessonUpdate {
  metadata: INotebookContent["metadata"];
  /** Null if the cells are up to date. */
  cells: ICell[] | null;
  backup: string;
}

function mapOutputs(cells: ICell[], convert: (output: IOutput) => IOutput): ICell[] {
  return cells.map((cell) =>
    cell.cell_type === "code" ? { ...cell, outputs: (cell.outputs as IOutput[]).map(convert) } : cell,
  );
}

export class LessonUpdater {
  private notice: Widget | undefined;

  constructor(
    private readonly panel: NotebookPanel,
    private readonly connection: Connection,
    private readonly flow: LessonFlow,
  ) {
    panel.context.model.contentChanged.connect(() => this.showNotes(), panel);
    this.showNotes();
  }

  /** Update the open notebook, and return whether its cells have changed. */
  async updateNotebook(): Promise<boolean> {
    const { content: notebook, context, sessionContext } = this.panel;
    const { model } = context;
    await sessionContext.ready;
    if (this.panel.isDisposed) return false;
    const sent = model.sharedModel.toJSON();
    const update = await this.request(sent, context.path);
    if (!update || this.panel.isDisposed) return false;
    if (!update.cells) {
      const wasDirty = model.dirty; // the merge base is saved with the learner's first work
      for (const [key, value] of Object.entries(update.metadata)) model.setMetadata(key, value);
      model.dirty = wasDirty;
      return false;
    }
    const current = model.sharedModel.toJSON();
    // The learner can edit and run cells while the kernel is starting.
    if (JSON.stringify(current.cells) !== JSON.stringify(sent.cells)) return this.updateNotebook();
    const activeId = notebook.activeCell?.model.id;
    model.fromJSON(this.apply(update, current));
    notebook.activeCellIndex = update.cells.findIndex(({ id }) => id === activeId);
    showCell(this.panel, this.flow.findSavedStop() ?? activeId);
    this.showNotes();
    return true;
  }

  /** Return the updated content of a notebook that comes from a file or from the browser's storage. */
  async updateContent(content: INotebookContent, path: string): Promise<INotebookContent> {
    const update = await this.request(content, path);
    return update ? this.apply(update, content) : content;
  }

  /** Ask the kernel for the merged notebook. Outputs are large, so it gets only their numbers and MIME types. */
  private async request(content: INotebookContent, path: string): Promise<LessonUpdate | undefined> {
    const { hasim, hasim_language, [BASE_KEY]: base } = content.metadata;
    if (!hasim) return;
    const outputs: IOutput[] = [];
    const cells = mapOutputs(content.cells, (output) => {
      outputs.push(output);
      return { output_type: "reference", index: outputs.length - 1, data: Object.keys(output.data ?? {}) };
    });
    // The answers say which tasks have been passed. This part of the record must not come back in place of the whole.
    const { version, answers } = (content.metadata[RECORD_KEY] ?? {}) as Partial<RecordData>;
    const metadata = { hasim, hasim_language, [BASE_KEY]: base, [RECORD_KEY]: { version, answers } };
    const update = await this.connection.request("update_lesson", path, { cells, metadata });
    delete update?.metadata[RECORD_KEY];
    if (!update?.cells) return update;
    return { ...update, cells: mapOutputs(update.cells, ({ index }) => outputs[index as number]) };
  }

  private apply({ cells, metadata, backup }: LessonUpdate, content: INotebookContent): INotebookContent {
    if (cells) this.showNotice(cells, backup);
    return { ...content, cells: cells ?? content.cells, metadata: { ...content.metadata, ...metadata } };
  }

  private showNotice(cells: ICell[], backup: string): void {
    const texts = TEXTS[getLanguage(this.panel)].update;
    const node = createNotice(backup ? texts.backedUp(backup) : texts.done);
    const changed = cells.find(({ metadata }) => metadata[NOTE_KEY] === "changed");
    const showChanged = () => showCell(this.panel, changed?.id as string);
    if (changed) node.append(createButton("hasim-show-changed", texts.showChanged, showChanged));
    node.append(createButton("", texts.close, () => this.notice?.dispose()));
    this.notice?.dispose();
    this.notice = new Widget({ node });
    this.notice.addClass("hasim-updated");
    this.panel.contentHeader.addWidget(this.notice);
  }

  /** Give the style sheet the line above a conflicting edit, and above a changed task until it is done again. */
  private showNotes(): void {
    const texts = TEXTS[getLanguage(this.panel)].update;
    for (const cell of this.panel.content.widgets) {
      const note = cell.model && !cell.model.isDisposed && cell.model.getMetadata(NOTE_KEY);
      if (note === "edited") cell.node.dataset.hasimNote = texts.edited;
      else if (note && readProgress(cell).state !== "finished") cell.node.dataset.hasimNote = texts.changed;
      else if (note) {
        delete cell.node.dataset.hasimNote;
        cell.model.deleteMetadata(NOTE_KEY);
      }
    }
  }
}
