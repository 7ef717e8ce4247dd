// Carries the last moments of a lesson across a reload. A page that is unloading has no time to save the notebook.

import type { ICellModel } from "@jupyterlab/cells";
import type { ICodeCell } from "@jupyterlab/nbformat";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { isStale } from "./file_guard";
import { isOriginal, readProgress } from "./lesson_flow";
import { createCloseSignal, isCodeCell, isRunning } from "./notebooks";
import { getStorageKey } from "./real_file";

/** The metadata of a cell that was running, or whose question had just been answered, when the learner left. */
export const INTERRUPTED_KEY = "hasim_interrupted";
export interface Interruption {
  answer?: string;
}

interface UnsavedWork {
  leftAt: number;
  cells: ICodeCell[];
}

const MAX_AGE_MS = 120_000; // after that, the learner may have continued in another tab

/** The choice that was clicked in each question, and the run of its cell that asked. */
const answers = new WeakMap<ICellModel, { answer: string; executionCount: number | null }>();

const getKey = ({ context }: NotebookPanel) => getStorageKey("unsaved", context.path);

/** Mark the cell of a lesson whose result is still on its way from the kernel. */
export function markInterrupted({ content: notebook }: NotebookPanel): void {
  const running = notebook.widgets.filter(isRunning);
  if (running.length === 1 && isOriginal(running[0])) running[0].model.setMetadata(INTERRUPTED_KEY, {}); // not Run All
  for (const cell of notebook.widgets) {
    const { model } = cell;
    const clicked = answers.get(model);
    const isAnswered = clicked && isCodeCell(model) && clicked.executionCount === model.executionCount;
    if (isAnswered && readProgress(cell).state === "open")
      model.setMetadata(INTERRUPTED_KEY, { answer: clicked.answer });
  }
}

function rememberAnswer({ content: notebook }: NotebookPanel, { target }: Event): void {
  if (!(target instanceof HTMLButtonElement) || !target.matches(".hasim-predict-choice")) return;
  const model = notebook.widgets.find(({ node }) => node.contains(target))?.model;
  const answer = target.value.replace("choice:", "");
  if (model && isCodeCell(model)) answers.set(model, { answer, executionCount: model.executionCount });
}

function applyUnsavedWork(panel: NotebookPanel): void {
  const { model } = panel.context;
  const work: UnsavedWork | null = JSON.parse(sessionStorage.getItem(getKey(panel)) ?? "null");
  sessionStorage.removeItem(getKey(panel));
  if (!work || Date.now() - work.leftAt > MAX_AGE_MS) return;
  for (const cell of [...model.cells].filter(isCodeCell)) {
    const unsaved = work.cells.find(({ id, source }) => id === cell.id && source === cell.sharedModel.getSource());
    if (!unsaved) continue;
    cell.outputs.clear(); // trusting the cell would otherwise run the scripts in the outputs that the file has
    cell.sharedModel.setMetadata(unsaved.metadata);
    cell.trusted = !!unsaved.metadata.trusted;
    cell.outputs.fromJSON(unsaved.outputs);
    cell.executionCount = unsaved.execution_count;
  }
}

/** Apply the results that the previous page could not save, and pass on those of this page when it unloads. */
export function attachUnsavedWork(panel: NotebookPanel): void {
  const { context } = panel;
  const listCells = () => [...context.model.cells].filter(isCodeCell).map((cell) => cell.toJSON());
  const serializeCells = () => new Set(listCells().map((cell) => JSON.stringify(cell)));
  let saved = serializeCells();
  let saving = saved;
  context.saveState.connect((_, state) => {
    if (state === "started") saving = serializeCells();
    else if (state === "completed") saved = saving;
  }, panel);

  function store(): void {
    if (!panel.hasClass("hasim-lesson") || isStale(context)) return;
    markInterrupted(panel);
    const cells = listCells().filter((cell) => !saved.has(JSON.stringify(cell)));
    sessionStorage.setItem(getKey(panel), JSON.stringify({ leftAt: Date.now(), cells } satisfies UnsavedWork));
  }

  panel.node.addEventListener("click", (event) => rememberAnswer(panel, event), { capture: true });
  window.addEventListener("pagehide", store, { signal: createCloseSignal(panel) });
  try {
    applyUnsavedWork(panel);
  } catch (error) {
    console.warn(error); // the browser may block its storage
  }
}
