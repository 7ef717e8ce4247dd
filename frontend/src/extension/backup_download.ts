// Downloads the learner's work without a server.

import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import { ARCHIVE_FOLDER, writeArchive } from "./backup_archive";
import { hasWork } from "./backup_content";
import { readLatestCopies } from "./backup_copies";
import { isIndex } from "./index_progress";

const DOWNLOAD_TIMEOUT_MS = 60_000;

function downloadFile(name: string, data: BlobPart, type: string): void {
  const href = URL.createObjectURL(new Blob([data], { type }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_TIMEOUT_MS);
}

/** Download a notebook, in an archive with the others if the browser has work for any. An open one replaces its copy. */
export async function downloadWork(panel: NotebookPanel, openPanels: NotebookPanel[]): Promise<void> {
  const { context } = panel;
  const texts = new Map<string, string>();
  for (const [path, { text }] of await readLatestCopies()) texts.set(path, text);
  for (const { context: open } of openPanels) if (hasWork(open.model)) texts.set(open.path, open.model.toString());
  // Even without work on a cluster, a notebook may have unsaved edits to its cells.
  const isWanted = !texts.size || !isIndex(panel);
  if (isWanted && !texts.has(context.path)) texts.set(context.path, context.model.toString());

  if (texts.size > 1 || !texts.has(context.path))
    return downloadFile(`${ARCHIVE_FOLDER}.zip`, writeArchive(texts), "application/zip");
  const [text] = texts.values();
  downloadFile(PathExt.basename(context.path), text, "application/x-ipynb+json");
}
