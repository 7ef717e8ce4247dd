// The text that replaces a docked Board in the output of its cell.

import type { INotebookModel } from "@jupyterlab/notebook";
import type { IRenderMime, IRenderMimeRegistry } from "@jupyterlab/rendermime";
import { Widget } from "@lumino/widgets";
import type { BoardPlaceholder } from "../generated/messages";
import { listOutputs } from "./notebooks";

const MIME_TYPE = "application/vnd.hasim.placeholder+json";

const readPlaceholder = ({ data }: IRenderMime.IMimeModel) =>
  data[MIME_TYPE] as unknown as BoardPlaceholder | undefined;

class Placeholder extends Widget implements IRenderMime.IRenderer {
  async renderModel(model: IRenderMime.IMimeModel): Promise<void> {
    this.addClass("hasim-dock-placeholder");
    this.node.textContent = readPlaceholder(model)?.text ?? "";
  }
}

export function registerPlaceholder(registry: IRenderMimeRegistry): void {
  registry.addFactory({ safe: true, mimeTypes: [MIME_TYPE], createRenderer: () => new Placeholder() }, -100);
}

/** Return the data of all placeholders, each with the ID of the cell that created its Board. */
export function listPlaceholders(model: INotebookModel): BoardPlaceholder[] {
  return listOutputs(model).flatMap(({ cell, output }) => {
    const placeholder = readPlaceholder(output);
    return placeholder ? [{ ...placeholder, cell: placeholder.cell || cell.id }] : [];
  });
}
