// Decides which copies of notebooks are the learner's. The offer to continue, the download and the index all ask here.

import { PathExt } from "@jupyterlab/coreutils";
import type { INotebookContent } from "@jupyterlab/nbformat";
import type { Contents } from "@jupyterlab/services";
import { isEscaping } from "./backup_archive";
import { getLessonName, hasWork, parseNotebook } from "./backup_content";
import { type CopyKey, listCopies, readCopy } from "./backup_store";
import { getRealPath, getUser, isFolderTemporary } from "./real_file";

const EDITION_FOLDER = /^[a-z]{2}(-pcs)?$/;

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

export interface NotebookCopy {
  text: string;
  content: INotebookContent;
}

/** Read the learner's newest copy of each notebook, by its path on the server. This needs no server. */
export async function readLatestCopies(): Promise<Map<string, NotebookCopy>> {
  const latest = new Map<string, NotebookCopy>();
  for (const { key, path } of await listServerCopies()) {
    if (latest.has(path) || orphans.has(JSON.stringify(key))) continue;
    const text = await readCopy(key).catch(() => "");
    const content = parseNotebook(text);
    if (content) latest.set(path, { text, content });
  }
  return latest;
}

async function listFolder(contents: Contents.IManager, folder: string): Promise<Contents.IModel[]> {
  return (await contents.get(folder, { content: true })).content;
}

/** Read a notebook as a text, which the server need not validate. Return "" if the server refuses the file. */
async function readText(contents: Contents.IManager, path: string): Promise<string> {
  const file = await contents.get(path, { type: "file", format: "text", content: true }).catch((error) => {
    if (error?.response?.status < 500) return { content: "" };
    throw error;
  });
  return typeof file.content === "string" ? file.content : JSON.stringify(file.content); // JupyterLite may parse it
}

/** List a folder and, if it has an edition of the course, the folders of the other editions. */
async function listEditions(contents: Contents.IManager, folder: string): Promise<string[]> {
  if (!EDITION_FOLDER.test(PathExt.basename(folder))) return [folder];
  const siblings = await listFolder(contents, PathExt.dirname(folder));
  return siblings.filter(({ name, type }) => type === "directory" && EDITION_FOLDER.test(name)).map(({ path }) => path);
}

/** Read the lessons with work that the server has in a folder and its other editions, by their paths. */
export async function readServerLessons(contents: Contents.IManager, folder: string) {
  const lessons = new Map<string, NotebookCopy>();
  const read = async ({ path }: Contents.IModel) => {
    const text = await readText(contents, path);
    const content = parseNotebook(text);
    // The learner may have renamed the file, so only its metadata tells that it is a lesson.
    if (content && hasWork(content) && getLessonName(content)) lessons.set(path, { text, content });
  };
  for (const edition of await listEditions(contents, folder)) {
    const files = await listFolder(contents, edition);
    await Promise.all(files.filter(({ type }) => type === "notebook").map(read));
  }
  return lessons;
}
