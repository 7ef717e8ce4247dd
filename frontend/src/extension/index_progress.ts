// Lets the course index count the work that only the browser has, as after a new launch of Binder.

import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import type { Contents } from "@jupyterlab/services";
import { askForLaunchesOnce } from "./backup_claim";
import { checkCopies, readOwnCopies } from "./backup_copies";
import type { Connection } from "./connection";
import { isCodeCell } from "./notebooks";
import { RECORD_KEY } from "./record_state";

export function isIndex({ context }: NotebookPanel): boolean {
  const first = [...context.model.cells].find(isCodeCell);
  return !!first?.sharedModel.getSource().endsWith("; show_progress()");
}

/** Send the answers in the copies of the notebooks beside the index. They mark the cards that are done. */
export async function sendProgress(panel: NotebookPanel, connection: Connection, contents: Contents.IManager) {
  if (panel.isDisposed || !isIndex(panel) || connection.isCutOff) return;
  const folder = PathExt.dirname(panel.context.path);
  await askForLaunchesOnce(panel);
  await checkCopies(contents);
  const records = [...(await readOwnCopies())]
    .filter(([path]) => PathExt.dirname(path) === folder)
    .map(([, { content }]) => ({ ...(content.metadata[RECORD_KEY] as object), sessions: {}, attempts: {} }));
  connection.call("set_browser_records", records);
}
