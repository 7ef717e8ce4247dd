// Removes the outputs that make a lesson readable without a kernel. See `hasim.course.lessons.previews`.

import type { INotebookModel } from "@jupyterlab/notebook";
import { listOutputs } from "./notebooks";

/** Clear the cells that show a preview, which would count as finished. This is not an edit that needs saving. */
export function removePreviews(model: INotebookModel): void {
  const wasDirty = model.dirty;
  const previews = listOutputs(model).filter(({ output }) => output.metadata.hasim_preview);
  for (const { cell } of previews) cell.outputs.clear();
  model.dirty = wasDirty;
}
