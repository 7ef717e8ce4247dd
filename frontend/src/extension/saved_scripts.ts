// Closes the ways in which a script that is saved in a notebook would run on opening. It could send any code to the kernel.

import type { INotebookModel } from "@jupyterlab/notebook";
import { filterLoadedContent } from "../private_api";
import { OUTPUT_TYPES, WIDGET_STATE_KEY } from "./backup_content";
import { listOutputs } from "./notebooks";

const STATE_MIME_TYPE = "application/vnd.jupyter.widget-state+json";

/** JupyterLite has no signatures, and believes a file that calls its own outputs trusted. Call this before it loads. */
export function distrustSavedOutputs(model: INotebookModel): void {
  filterLoadedContent(model, (content) => {
    const cells = content.cells.map((cell) => ({ ...cell, metadata: { ...cell.metadata, trusted: false } }));
    return { ...content, cells };
  });
}

/**
 * Remove the saved widget state unless it has only Jupyter's own widgets. ipywidgets restores it even in an untrusted
 * notebook, and anywidget, which hasim installs, then runs its script. This is not an edit that needs saving.
 */
export function removeScriptedWidgets(model: INotebookModel): void {
  const states: Record<string, { model_module?: unknown } | null> =
    model.getMetadata(WIDGET_STATE_KEY)?.[STATE_MIME_TYPE]?.state ?? {};
  if (Object.values(states).every((state) => String(state?.model_module).startsWith("@jupyter-widgets/"))) return;
  const wasDirty = model.dirty;
  model.deleteMetadata(WIDGET_STATE_KEY);
  model.dirty = wasDirty;
}

/** Clear the cells with an invalid type of output. Jupyter would take it for harmless, and sign the notebook at a save. */
export function removeInvalidOutputs(model: INotebookModel): void {
  const invalid = listOutputs(model).filter(({ output }) => !OUTPUT_TYPES.includes(output.type));
  for (const { cell } of invalid) cell.outputs.clear();
}
