// Downloads the learner's work: that in the browser and, while the server answers, that on the server.

import { PathExt } from "@jupyterlab/coreutils";
import type { NotebookPanel } from "@jupyterlab/notebook";
import type { Contents } from "@jupyterlab/services";
import { ARCHIVE_FOLDER, writeArchive } from "./backup_archive";
import { askForLaunches } from "./backup_claim";
import { hasWork, includesWork } from "./backup_content";
import { checkCopies, type NotebookCopy, readOwnCopies, readServerLessons } from "./backup_copies";
import type { Connection } from "./connection";
import { isIndex } from "./index_progress";

const DOWNLOAD_TIMEOUT_MS = 60_000;
const SERVER_TIMEOUT_MS = 20_000; // without a network, a request may take minutes to fail

/** What a download contains. `hasServer` is false if the server's lessons could not be read. */
interface Download {
  name: string;
  paths: string[];
  hasServer: boolean;
}

function downloadFile(name: string, data: BlobPart, type: string): void {
  const href = URL.createObjectURL(new Blob([data], { type }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_TIMEOUT_MS);
}

/** Read the server's lessons with work. Return null if it does not answer, or is not the one that has sent the page. */
function askServer(connection: Connection, contents: Contents.IManager, folder: string) {
  async function read(): Promise<Map<string, NotebookCopy> | null> {
    if (connection.isCutOff || !(await connection.guard.confirmServer())) return null;
    await checkCopies(contents);
    return readServerLessons(contents, folder);
  }
  const timeout = new Promise<null>((resolve) => setTimeout(resolve, SERVER_TIMEOUT_MS, null));
  return Promise.race([read().catch(() => null), timeout]);
}

/** Download a notebook, in an archive with the others if any has work. An open one replaces its copies. */
export async function downloadWork(
  panel: NotebookPanel,
  openPanels: NotebookPanel[],
  connection: Connection,
  contents: Contents.IManager,
): Promise<Download> {
  const { context } = panel;
  await askForLaunches(panel);
  const onServer = await askServer(connection, contents, PathExt.dirname(context.path));
  const copies = await readOwnCopies();
  for (const [path, file] of onServer ?? []) {
    const inBrowser = copies.get(path); // it counts only if it continues the work in the file
    if (!inBrowser || !includesWork(inBrowser.content, file.content)) copies.set(path, file);
  }
  const texts = new Map([...copies].map(([path, { text }]) => [path, text]));
  for (const { context: open } of openPanels) if (hasWork(open.model)) texts.set(open.path, open.model.toString());
  // Even without work on a cluster, a notebook may have unsaved edits to its cells.
  const isWanted = !texts.size || !isIndex(panel);
  if (isWanted && !texts.has(context.path)) texts.set(context.path, context.model.toString());

  const single = texts.size === 1 ? texts.get(context.path) : undefined;
  const name = single ? PathExt.basename(context.path) : `${ARCHIVE_FOLDER}.zip`;
  if (single) downloadFile(name, single, "application/x-ipynb+json");
  else downloadFile(name, writeArchive(texts), "application/zip");
  return { name, paths: [...texts.keys()].sort(), hasServer: onServer !== null };
}
