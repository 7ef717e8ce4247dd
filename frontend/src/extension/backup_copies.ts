// Decides which copies of notebooks are the learner's. The offer to continue, the download and the index all ask here.

import { PathExt } from "@jupyterlab/coreutils";
import type { INotebookContent } from "@jupyterlab/nbformat";
import type { Contents } from "@jupyterlab/services";
import { isEscaping } from "./backup_archive";
import { getLessonName, hasWork, parseNotebook } from "./backup_content";
import { type CopyKey, listCopies, readCopy } from "./backup_store";
import { getLaunch, getRealPath, getUser, isFolderTemporary, isLite } from "./real_file";

const EDITION_FOLDER = /^[a-z]{2}(-pcs)?$/;

/** The keys of the copies whose files had been replaced or deleted when this page last asked the server. */
const orphans = new Set<string>();

/** The other launches of Binder that the learner has called their own. */
export const claimedLaunches = new Set<string>();

/** Return the launch that has made a copy. A copy that does not name it stands alone. */
const getLaunchOf = ([, , kernelId, , , launch]: CopyKey) => launch ?? kernelId;

/** Whether a copy counts as the learner's work without further questions. */
function isOwnCopy(key: CopyKey): boolean {
  if (!getLaunch()) return !orphans.has(JSON.stringify(key));
  return getLaunchOf(key) === getLaunch() || claimedLaunches.has(getLaunchOf(key));
}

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

/** Return a test for whether a copy continues the file that has a path now. */
async function inspectFile(contents: Contents.IManager, path: string): Promise<(key: CopyKey) => boolean> {
  if (isLite()) {
    // Its files are in the same storage as the copies, so a file without work has been deleted or started anew.
    const content = parseNotebook(await readText(contents, path).catch(() => ""));
    return () => !!content && hasWork(content);
  }
  const file = await contents.get(path, { content: false }).catch((error) => {
    if (error?.response?.status === 404) return null;
    throw error;
  });
  return (key) => isCopyForFile(key, file);
}

/** Compare the copies with their files now, because a download may have to do without the server. */
export async function checkCopies(contents: Contents.IManager): Promise<void> {
  if (getLaunch()) return;
  const copies = await listServerCopies();
  const paths = new Set(copies.map(({ path }) => path));
  const checks = [...paths].map(async (path) => {
    const continuesFile = await inspectFile(contents, path);
    for (const { key } of copies.filter((copy) => copy.path === path)) {
      if (continuesFile(key)) orphans.delete(JSON.stringify(key));
      else orphans.add(JSON.stringify(key));
    }
  });
  await Promise.allSettled(checks);
}

/** A launch of Binder, with the time of its last copy and the paths of its notebooks. */
export interface Launch {
  id: string;
  savedAt: number;
  paths: Set<string>;
}

/** List the unclaimed launches whose copies would count if the learner claimed them, newest first. */
export async function listUnclaimedLaunches(): Promise<Launch[]> {
  if (!getLaunch()) return [];
  const launches = new Map<string, Launch>();
  const ownPaths = new Set<string>();
  for (const { key, path } of await listServerCopies()) {
    if (isOwnCopy(key)) ownPaths.add(path);
    if (ownPaths.has(path)) continue;
    const id = getLaunchOf(key);
    const launch = launches.get(id) ?? { id, savedAt: key[3], paths: new Set() };
    launch.paths.add(path);
    launches.set(id, launch);
  }
  return [...launches.values()];
}

export interface NotebookCopy {
  text: string;
  content: INotebookContent;
}

/** Read the learner's newest copy of each notebook, by its path on the server. This needs no server. */
export const readOwnCopies = () => readLatestCopies(isOwnCopy);

/** Read the newest copy that each notebook offers when it is opened without work. It may be someone else's. */
export const readOfferedCopies = () => readLatestCopies((key) => isFolderTemporary() || isOwnCopy(key));

async function readLatestCopies(isWanted: (key: CopyKey) => boolean): Promise<Map<string, NotebookCopy>> {
  const latest = new Map<string, NotebookCopy>();
  for (const { key, path } of await listServerCopies()) {
    if (latest.has(path) || !isWanted(key)) continue;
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
