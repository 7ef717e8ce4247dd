// Checks the content of a notebook that comes from a file or from the browser's storage.

import type { ICell, INotebookContent } from "@jupyterlab/nbformat";

/** Jupyter takes an output of any other type for harmless and signs its notebook, but some versions render it. */
export const OUTPUT_TYPES: unknown[] = ["display_data", "execute_result", "stream", "error"];
export const WIDGET_STATE_KEY = "widgets";
/** The metadata of a backup that lists the cells which were deleted together with the work. */
export const DELETED_CELLS_KEY = "hasim_deleted_cells";

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
const isText = (value: unknown) => [value].flat().every((line) => typeof line === "string");

function isOutput(output: unknown): boolean {
  if (!isObject(output) || !OUTPUT_TYPES.includes(output.output_type)) return false;
  if (output.output_type === "stream") return isText(output.text);
  return output.output_type === "error" ? Array.isArray(output.traceback) : isObject(output.data);
}

function isCell(cell: unknown): boolean {
  if (!isObject(cell) || !isObject(cell.metadata) || !isText(cell.source)) return false;
  if (cell.cell_type === "code") return Array.isArray(cell.outputs) && cell.outputs.every(isOutput);
  return cell.cell_type === "markdown" || cell.cell_type === "raw";
}

function isNotebook(data: unknown): data is INotebookContent {
  if (!isObject(data) || data.nbformat !== 4 || typeof data.nbformat_minor !== "number") return false;
  return isObject(data.metadata) && Array.isArray(data.cells) && data.cells.every(isCell);
}

/** On disk, text is split into lines. JupyterLab expects the server to have joined them. */
function joinLines(key: string, value: unknown): unknown {
  const isMultiline = /^(source|text|(text|image|application)\/.*)$/.test(key) && !key.endsWith("json");
  return isMultiline && Array.isArray(value) && isText(value) ? value.join("") : value;
}

/** Parse a notebook and disarm its outputs and widgets. Return null if the text is not a notebook. */
export function parseNotebook(text: string): INotebookContent | null {
  try {
    const data: unknown = JSON.parse(text, joinLines);
    if (!isNotebook(data)) return null;
    for (const cell of data.cells) cell.metadata.trusted = false; // a copy could inherit it from a key "__proto__"
    delete data.metadata[WIDGET_STATE_KEY];
    return data;
  } catch {
    return null;
  }
}

/** Whether a notebook has an input to a cluster or an answer. Until then, its record may have only the open Boards. */
export function hasWork({ metadata: { hasim_record: record } }: Pick<INotebookContent, "metadata">): boolean {
  return isObject(record) && ("changes" in record || !("screen" in record));
}

/** Return a notebook without any trace of its use, and without the cells that have these IDs. */
export function removeWork(notebook: INotebookContent, cellIds: unknown[]): INotebookContent {
  const { hasim_record, [WIDGET_STATE_KEY]: widgets, ...metadata } = notebook.metadata;
  const kept = notebook.cells.filter(({ id }) => !cellIds.includes(id));
  const cells = kept.map((cell) => {
    const { hasim_skipped, hasim_interrupted, hasim_update, execution, ...rest } = cell.metadata;
    return { ...cell, metadata: rest, ...(cell.cell_type === "code" && { outputs: [], execution_count: null }) };
  });
  return { ...notebook, metadata, cells };
}

/** Undo `removeWork`, given the notebook as it was before. Cells that were edited, added, or deleted since stay so. */
export function restoreWork(current: INotebookContent, saved: INotebookContent): INotebookContent {
  const blank = removeWork(current, []);
  const isSame = (cell: ICell, other: ICell) =>
    cell.id === other.id && cell.cell_type === other.cell_type && getSource(cell) === getSource(other);
  const cells = blank.cells.map((cell): ICell => {
    const earlier = saved.cells.find((other) => isSame(cell, other));
    if (!earlier) return cell;
    const trusted = earlier.metadata.trusted === true; // it applies to the outputs
    return { ...earlier, metadata: { ...earlier.metadata, ...cell.metadata, trusted } };
  });
  const deletedIds: unknown[] = [saved.metadata[DELETED_CELLS_KEY]].flat();
  let position = 0;
  for (const cell of saved.cells) {
    const index = cells.findIndex(({ id }) => id === cell.id);
    if (index >= 0) position = index + 1;
    else if (deletedIds.includes(cell.id)) cells.splice(position++, 0, cell);
  }
  const { hasim_record } = saved.metadata;
  return { ...blank, metadata: { ...blank.metadata, ...(hasim_record && { hasim_record }) }, cells };
}

/** Return the edition and the name of a lesson, such as "en/01-failover", or undefined for any other notebook. */
export const getLessonName = ({ metadata }: INotebookContent): unknown =>
  isObject(metadata.hasim) ? metadata.hasim.name : undefined;

function getVersion({ metadata: { hasim_record: record } }: INotebookContent): Record<string, unknown> {
  return isObject(record) && isObject(record.changes) ? record.changes : {};
}

/** Whether a notebook has all the work of another one, by their version vectors. See `hasim.course.learner.copies`. */
export function includesWork(notebook: INotebookContent, other: INotebookContent): boolean {
  if (!hasWork(other)) return true;
  const version = getVersion(notebook);
  const counts = Object.entries(getVersion(other)); // an edited or damaged record may have none
  return counts.length > 0 && counts.every(([writer, count]) => Number(version[writer]) >= Number(count));
}

/** Return the name of a lesson without its edition, such as "01-failover", or "" for any other notebook. */
export function getLessonStem(notebook: INotebookContent): string {
  const name = getLessonName(notebook);
  return typeof name === "string" ? name.slice(name.lastIndexOf("/") + 1) : "";
}

const getSource = (cell: ICell) => [cell.source].flat().join("");

/** List the cells of a notebook that are neither empty nor in another notebook. */
export function listExtraCells(notebook: INotebookContent, other: INotebookContent): ICell[] {
  const describe = (cell: ICell) => `${cell.cell_type} ${getSource(cell)}`;
  const known = new Set(other.cells.map(describe));
  return notebook.cells.filter((cell) => getSource(cell) && !known.has(describe(cell)));
}

/** Decide whether a saved notebook adds nothing to the server's copy, replaces it, or must be kept beside it. */
export function compareCopies(saved: INotebookContent, current: INotebookContent): "present" | "replace" | "separate" {
  if (includesWork(current, saved) && !listExtraCells(saved, current).length) return "present";
  return hasWork(saved) && includesWork(saved, current) ? "replace" : "separate";
}

/** Return what to keep of a notebook that a saved one replaces: its cells if any would be lost, but not its work. */
export function findReplacedCells(current: INotebookContent, saved: INotebookContent): INotebookContent | undefined {
  if (!listExtraCells(current, saved).length) return;
  const { hasim_record: _, ...metadata } = current.metadata;
  return { ...current, metadata };
}

/** Whether a notebook has most cells of a lesson, including its set-up cell. The learner may have edited some. */
export function isCopyOf(notebook: INotebookContent, lesson: INotebookContent): boolean {
  const missing = listExtraCells(lesson, notebook);
  const setup = lesson.cells.find((cell) => cell.cell_type === "code");
  return missing.length < lesson.cells.length / 3 && missing.every((cell) => cell !== setup);
}
