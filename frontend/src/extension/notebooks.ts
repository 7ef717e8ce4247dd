// Queries on an open notebook.

import type { ICellModel, ICodeCellModel } from "@jupyterlab/cells";
import type { INotebookModel, NotebookPanel } from "@jupyterlab/notebook";
import { chooseLanguage, type Language } from "../texts";

export const WIDGET_MIME_TYPE = "application/vnd.jupyter.widget-view+json";

export const isCodeCell = (cell: ICellModel): cell is ICodeCellModel => cell.type === "code";

/** Return the language of the notebook or its folder (`ja`, `ja-pcs`), or else that of the page. */
export function getLanguage(panel: NotebookPanel): Language {
  const declared = String(panel.context.model.getMetadata("hasim_language")); // set in an instructor's lesson
  return chooseLanguage(declared, panel.context.path.split("/").at(-2), document.documentElement.lang);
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
