// Decides which of the browser's copies are the learner's. The offer to continue, the download and the index all ask here.

import type { INotebookContent } from "@jupyterlab/nbformat";
import type { Contents } from "@jupyterlab/services";
import { isEscaping } from "./backup_archive";
import { parseNotebook } from "./backup_content";
import { type CopyKey, listCopies, readCopy } from "./backup_store";
import { getRealPath, getUser, isFolderTemporary } from "./real_file";

/** The keys of the copies whose files had been replaced or deleted when this page last asked the server. */
const orphans = new Set<string>();

/** A folder that lasts keeps the learner's file. If another file has taken its place, the copy is not for that one. */
export const isCopyForFile = ([, , , , fileTime]: CopyKey, file: Pick<Contents.IModel, "last_modified"> | null) =>
  isFolderTemporary() || fileTime === file?.last_modified;

/** List the user's copies of this server's notebooks with their paths on it, newest first. */
async function listServerCopies(): Promise<{ key: CopyKey; path: string }[]> {
  const root = getRealPath("");
  const keys = await listCopies(getUser()).catch((): CopyKey[] => []); // the browser may block its storage
  return keys
    .filter(([, realPath]) => realPath.startsWith(root))
    .map((key) => ({ key, path: key[1].slice(root.length) }))
    .filter(({ path }) => !isEscaping(path));
}

/** Compare the copies with their files now, because a download may have to do without the server. */
export async function checkCopies(contents: Contents.IManager): Promise<void> {
  if (isFolderTemporary()) return;
  const copies = await listServerCopies();
  const paths = new Set(copies.map(({ path }) => path));
  const checks = [...paths].map(async (path) => {
    const file = await contents.get(path, { content: false }).catch((error) => {
      if (error?.response?.status === 404) return null;
      throw error;
    });
    for (const copy of copies)
      if (copy.path === path && !isCopyForFile(copy.key, file)) orphans.add(JSON.stringify(copy.key));
  });
  await Promise.allSettled(checks);
}

export interface BrowserCopy {
  text: string;
  content: INotebookContent;
}

/** Read the learner's newest copy of each notebook, by its path on the server. This needs no server. */
export async function readLatestCopies(): Promise<Map<string, BrowserCopy>> {
  const latest = new Map<string, BrowserCopy>();
  for (const { key, path } of await listServerCopies()) {
    if (latest.has(path) || orphans.has(JSON.stringify(key))) continue;
    const text = await readCopy(key).catch(() => "");
    const content = parseNotebook(text);
    if (content) latest.set(path, { text, content });
  }
  return latest;
}
