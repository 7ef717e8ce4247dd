// Queries on an open notebook, and the creation of a new one.

import type { JupyterFrontEnd } from "@jupyterlab/application";
import type { Cell, ICellModel, ICodeCellModel } from "@jupyterlab/cells";
import { PathExt } from "@jupyterlab/coreutils";
import type { INotebookContent } from "@jupyterlab/nbformat";
import type { INotebookModel, NotebookPanel } from "@jupyterlab/notebook";
import type { Contents } from "@jupyterlab/services";
import { chooseLanguage, type Language } from "../texts";

export const WIDGET_MIME_TYPE = "application/vnd.jupyter.widget-view+json";
const VISIBILITY_POLL_MS = 200;

export const isCodeCell = (cell: ICellModel): cell is ICodeCellModel => cell.type === "code";
export const getSource = (cell: Cell): string => cell.model.sharedModel.getSource();

/** Whether a cell is running or queued. */
export const isRunning = (cell: Cell): boolean =>
  !cell.isDisposed && isCodeCell(cell.model) && cell.model.executionState === "running";

/** Whether a notebook was built as a lesson, or as another page of the course. */
export const isBuiltLesson = ({ context }: NotebookPanel): boolean => !!context.model.getMetadata("hasim");

/** Return the language of the notebook or its folder (`ja`, `ja-pcs`), or else that of the page. */
export function getLanguage(panel: NotebookPanel): Language {
  const declared = String(panel.context.model.getMetadata("hasim_language")); // set in an instructor's lesson
  const role = panel.context.model.getMetadata("hasim") as { language?: unknown } | undefined;
  const folder = panel.context.path.split("/").at(-2);
  return chooseLanguage(declared, String(role?.language), folder, document.documentElement.lang);
}

/** Return every output with its cell and its index in that cell. */
export function listOutputs(model: INotebookModel) {
  return [...model.cells]
    .filter(isCodeCell)
    .flatMap((cell) =>
      Array.from({ length: cell.outputs.length }, (_, index) => ({ cell, index, output: cell.outputs.get(index) })),
    );
}

/** Return a signal that is aborted when the notebook is closed. */
export function createCloseSignal(panel: NotebookPanel): AbortSignal {
  const controller = new AbortController();
  panel.disposed.connect(() => controller.abort());
  return controller.signal;
}

/** Save a notebook under an unused name that starts with `stem`, and return its path. */
export async function saveNewNotebook(
  contents: Contents.IManager,
  folder: string,
  stem: string,
  content: INotebookContent,
): Promise<string> {
  const files: Contents.IModel[] = (await contents.get(folder, { content: true })).content;
  const names = new Set(files.map((file) => file.name.toLowerCase()));
  let unused = `${stem}.ipynb`;
  for (let number = 2; names.has(unused.toLowerCase()); number++) unused = `${stem}-${number}.ipynb`;
  const path = PathExt.join(folder, unused);
  await contents.save(path, { type: "notebook", format: "json", content });
  return path;
}

/** Wait until a notebook is in front, which changes while Jupyter restores a workspace, or until it is closed. */
export async function waitUntilInFront(app: JupyterFrontEnd, panel: NotebookPanel): Promise<void> {
  await app.restored;
  while (!panel.isDisposed && app.shell.currentWidget !== panel)
    await new Promise((resolve) => setTimeout(resolve, VISIBILITY_POLL_MS));
}
